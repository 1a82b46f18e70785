#!/usr/bin/env python3
"""Checks that an upgrade moves nothing.

Wherever the old crm_simulate plans no start, stop, move or change of role, the new one must plan none either. The old one
plans with --strict, as its cluster does. The states are made by the old program: it carries out its own plans until nothing
is left to do. They come from seeded random clusters, and from Pacemaker's scheduler cases if --suite or SYSTOLE_SUITE names
them.

Exit status: 0 if nothing moves, 1 if something does, 2 if no state could be compared.
"""
import argparse
import collections
import concurrent.futures
import dataclasses
import json
import os
import pathlib
import re
import subprocess
import sys
import tempfile
import xml.etree.ElementTree as ET
from typing import Optional

from random_clusters import RandomCluster

ROOT = pathlib.Path(__file__).resolve().parents[2]
MOVE = re.compile(r"^\s*\* ((?:Start|Stop|Move|Migrate|Restart|Recover|Promote|Re-promote|Demote|Fence) .*)$", re.M)
ROUNDS = 5  # A cluster that still changes after so many transitions does not settle.


class Refused(Exception):
    """crm_simulate gave no plan."""


def moves(program: str, document: pathlib.Path, *options: str) -> list[str]:
    """What the plan starts, stops, moves, promotes, demotes or fences. What is blocked does not happen."""
    done = subprocess.run([program, "--xml-file", str(document), *options], capture_output=True, text=True, timeout=120,
                          check=False, env=dict(os.environ, LC_ALL="C", TZ="UTC"))
    if done.returncode != 0 or "Transition Summary:" not in done.stdout:
        raise Refused(f"{program} ended with status {done.returncode}: {done.stderr.strip()[-200:]}")
    summary = done.stdout.partition("Transition Summary:")[2].partition("Executing Cluster Transition:")[0]
    return [" ".join(line.split()) for line in MOVE.findall(summary) if not line.endswith("blocked)")]


@dataclasses.dataclass(frozen=True)
class Outcome:
    name: str
    compared: bool
    faults: tuple[str, ...] = ()


@dataclasses.dataclass(frozen=True)
class Check:
    old: str
    new: str
    keep: Optional[pathlib.Path]

    def settle(self, document: pathlib.Path, options: list[str], events: list[str]) -> None:
        for _ in range(ROUNDS):
            if not moves(self.old, document, "--simulate", "--save-output", str(document), *options, *events) and not events:
                return
            events = []

    def compare(self, name: str, document: pathlib.Path, options: list[str]) -> Outcome:
        if moves(self.old, document, "--run", "--strict", *options):
            return Outcome(name, False)
        try:
            faults = moves(self.new, document, "--run", *options)
        except Refused as error:
            faults = [str(error)]
        if faults and self.keep:
            self.keep.mkdir(parents=True, exist_ok=True)
            (self.keep / f"{name}.xml").write_bytes(document.read_bytes())
        return Outcome(name, True, tuple(faults))

    def case(self, source: pathlib.Path, options: list[str]) -> Outcome:
        with tempfile.TemporaryDirectory(prefix="upgrade-") as directory:
            document = pathlib.Path(directory) / "cib.xml"
            document.write_bytes(source.read_bytes())
            try:
                self.settle(document, [*options, "--strict"], [])
                return self.compare(source.stem, document, options)
            except Refused:
                return Outcome(source.stem, False)

    def seed(self, seed: int) -> Outcome:
        cluster = RandomCluster(seed)
        cib, events = cluster.document(), list[str]()
        with tempfile.TemporaryDirectory(prefix="upgrade-") as directory:
            document = pathlib.Path(directory) / "cib.xml"
            for remaining in range(seed % 3, -1, -1):
                ET.ElementTree(cib).write(document)
                self.settle(document, ["--strict"], events)
                if remaining:
                    cib = ET.parse(document).getroot()
                    events = cluster.disturb(cib)
            return self.compare(f"seed-{seed}", document, [])


def report(title: str, futures: list[concurrent.futures.Future[Outcome]]) -> collections.Counter[str]:
    counts = collections.Counter[str]()
    for number, future in enumerate(futures, 1):
        outcome = future.result()
        counts.update(compared=int(outcome.compared), moved=int(bool(outcome.faults)))
        if outcome.faults:
            print(f"{outcome.name}: {'; '.join(outcome.faults[:4])}", flush=True)
        if number % 200 == 0:
            print(f"{title}: {number} of {len(futures)}", file=sys.stderr, flush=True)
    print(f"{title}: {counts['compared']} of {len(futures)} settled, and in {counts['moved']} of them something would move")
    return counts


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("old", help="crm_simulate of the release that is upgraded")
    parser.add_argument("--new", default=str(ROOT / "build/release/bin/crm_simulate"))
    parser.add_argument("--suite", default=os.environ.get("SYSTOLE_SUITE"), help="directory with the scheduler cases")
    parser.add_argument("--first", type=int, default=1, help="the first seed")
    parser.add_argument("--count", type=int, default=1100, help="how many seeds; a few of them never settle")
    parser.add_argument("--jobs", type=int, default=os.cpu_count())
    parser.add_argument("--keep", type=pathlib.Path, help="directory for the states in which something would move")
    options = parser.parse_args()
    for program in (options.old, options.new):
        if not os.access(program, os.X_OK):
            parser.error(f"{program} is not a program")
    check = Check(options.old, options.new, options.keep)
    counts = collections.Counter[str]()
    with concurrent.futures.ThreadPoolExecutor(options.jobs) as pool:
        if options.suite:
            suite = pathlib.Path(options.suite)
            cases = json.loads((suite / "cases.json").read_text())["cases"]
            counts += report("cases", [pool.submit(check.case, suite / "xml" / f"{case['name']}.xml", case.get("args", []))
                                       for case in cases])
        counts += report("random clusters", [pool.submit(check.seed, options.first + i) for i in range(options.count)])
    return 1 if counts["moved"] else 0 if counts["compared"] else 2


if __name__ == "__main__":
    sys.exit(main())

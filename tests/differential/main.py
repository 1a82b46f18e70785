#!/usr/bin/env python3
"""Compares the decisions of Systole's crm_simulate with those of Debian's Pacemaker, on seeded clusters.

Both programs plan from the same CIB in each situation of a cluster. Every difference is printed, the harmful ones in capitals.
A seed fails if it has a harmful difference that accepted.txt does not list. docs/design/scheduler-conformance.md says more.
"""
import argparse
import collections
import dataclasses
import multiprocessing
import os
import pathlib
import re
import subprocess
import sys
import time
import xml.etree.ElementTree as ET

from documents import text_of
from judge import HARMLESS, judge
from lab.client import binaries
from lab.packages import PackageError, unpacked
from programs import Ours, Reference
from shrinking import shrink
from situations import Situations

HERE = pathlib.Path(__file__).resolve().parent

PROGRESS_SECONDS = 20


def seed_list(text):
    if not re.fullmatch(r"\d+(-\d+)?(,\d+(-\d+)?)*", text):
        raise argparse.ArgumentTypeError(f"{text} is not a list such as 7,20-30")
    ranges = [range(int(part.split("-")[0]), int(part.split("-")[-1]) + 1) for part in text.split(",")]
    if not all(ranges):
        raise argparse.ArgumentTypeError(f"{text} has a range that ends before it begins")
    return [seed for seeds in ranges for seed in seeds]


def read_accepted():
    text = re.sub(r"^#.*\n", "", (HERE / "accepted.txt").read_text(), flags=re.M)
    entry = re.compile(r"^(\d+) (\S+) (\S+)\n(?: +\S.*\n)+", re.M)
    if rest := entry.sub("", text).strip():
        sys.exit(f"accepted.txt: this is not an entry with a reason: {rest.splitlines()[0]}")
    return {(int(seed), situation, kind) for seed, names, kind in entry.findall(text) for situation in names.split(",")}


@dataclasses.dataclass
class Report:
    seed: int
    lines: list[str] = dataclasses.field(default_factory=list)
    kinds: list[str] = dataclasses.field(default_factory=list)
    compared: list[str] = dataclasses.field(default_factory=list)  # Names of situations.
    agreed: list[str] = dataclasses.field(default_factory=list)
    failed: bool = False
    asked: int = 0  # Answers of the reference.
    reused: int = 0


class Comparison:
    def __init__(self, options):
        self.options, self.accepted = options, read_accepted()
        self.ours, self.reference = Ours(options.programs), Reference(unpacked("pacemaker"), reuse=True)

    def find(self, cib, kind):
        return next((found for found in judge(cib, self.ours, self.reference).differences if found.kind == kind), None)

    def of_seed(self, seed):
        kept = self.reference.kept
        asked, reused = len(kept.asked), len(kept.reused)
        report, situations = Report(seed), Situations(seed, self.reference)
        unused = {entry for entry in self.accepted if entry[0] == seed and self.is_wanted(entry[1])}
        for situation in (situation for situation in situations if self.is_wanted(situation.name)):
            verdict = judge(situation.cib, self.ours, self.reference)
            report.compared += [situation.name] * (verdict.same_changes is not None)
            report.agreed += [situation.name] * bool(verdict.same_changes)
            for difference in verdict.differences:
                unused.discard((seed, situation.name, difference.kind))
                self.describe(report, situation, difference)
        report.lines += [f"seed {seed}: left out: {reason}" for reason in situations.left_out]
        report.lines += [f"seed {seed} {name}: accepted.txt lists {kind}, which did not occur" for _, name, kind in sorted(unused)]
        report.asked, report.reused = len(kept.asked) - asked, len(kept.reused) - reused
        return report

    def is_wanted(self, name):
        return not self.options.only or name in self.options.only.split(",")

    def describe(self, report, situation, difference):
        cib, kind = situation.cib, difference.kind
        label = kind
        if (report.seed, situation.name, kind) in self.accepted:
            label = f"accepted {kind}"
        elif difference.is_harmful:
            label, report.failed = kind.upper(), True
            if self.options.shrink:
                cib = shrink(cib, lambda smaller: self.find(smaller, kind))
                difference = self.find(cib, kind)
        report.kinds.append(label)
        story = f" ({situation.story})" if situation.story else ""
        report.lines.append(f"seed {report.seed} {situation.name}{story}: {label} {difference.details}".rstrip())
        if self.options.keep:
            cib = ET.fromstring(text_of(cib))
            ET.indent(cib)
            pathlib.Path(self.options.keep, f"{report.seed}-{situation.name}-{kind}.xml").write_bytes(ET.tostring(cib) + b"\n")


def summarize(reports):
    kinds, compared, agreed = (collections.Counter(item for report in reports for item in getattr(report, field))
                               for field in ("kinds", "compared", "agreed"))
    print("\nDifferences:" if kinds else "\nThere is no difference.")
    for kind, count in kinds.most_common():
        print(f"{count:6}  {kind:32}{HARMLESS.get(kind, '')}".rstrip())
    print("Plans with the same starts, stops, changes of role, migrations and fencing:")
    for name, count in compared.items():
        print(f"{agreed[name]:6} of {count:<6}{name}")
    print(f"{agreed.total():6} of {compared.total():<6}in all ({100 * agreed.total() / max(compared.total(), 1):.1f} %)")


def parse_options():
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("seeds", nargs="?", type=seed_list, default="1-600", help="a list such as 7,20-30 (default: 1-600)")
    parser.add_argument("--programs", metavar="DIR", default=binaries(), help="where our crm_simulate is (default: %(default)s)")
    parser.add_argument("--only", metavar="NAMES", help="judge only these situations, such as event,migration")
    parser.add_argument("--keep", metavar="DIR", help="write the CIB of each difference there")
    parser.add_argument("--shrink", action="store_true", help="first make the CIBs of harmful differences small")
    parser.add_argument("--jobs", type=int, default=len(os.sched_getaffinity(0)), metavar="N", help="seeds at a time")
    options = parser.parse_args()
    if options.jobs < 1:
        parser.error("--jobs must be at least 1")
    return options


def main():
    options = parse_options()
    try:
        if options.keep:
            os.makedirs(options.keep, exist_ok=True)
        comparison = Comparison(options)
    except (OSError, PackageError, subprocess.CalledProcessError) as error:
        sys.exit(f"The comparison cannot begin: {error}")
    print(f"Comparing {comparison.ours.path} with {comparison.reference.version}", flush=True)
    reports, shown = [], time.monotonic()
    with multiprocessing.Pool(options.jobs) as pool:
        for report in pool.imap(comparison.of_seed, options.seeds):
            reports.append(report)
            print("".join(line + "\n" for line in report.lines), end="", flush=True)
            if time.monotonic() - shown > PROGRESS_SECONDS:
                print(f"[{len(reports)} of {len(options.seeds)} seeds]", flush=True)
                shown = time.monotonic()
    summarize(reports)
    comparison.reference.kept.report(sum(report.reused for report in reports), sum(report.asked for report in reports))
    if not any(report.compared for report in reports):
        sys.exit("No plan was compared.")
    if not comparison.ours.verifies:
        print("skipped: verification of the plans: this crm_simulate has no --verify")
    failed = [report.seed for report in reports if report.failed]
    if failed:
        print(f"Seeds with a harmful difference: {','.join(map(str, failed))}")
    print(f"{len(reports) - len(failed)} passed, {len(failed)} failed, {int(not comparison.ours.verifies)} skipped")
    return 1 if failed else 0


if __name__ == "__main__":
    sys.exit(main())

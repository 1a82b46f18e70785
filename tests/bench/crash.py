#!/usr/bin/env python3
"""./dev bench crash: how long a crashed web server is down, with Systole and with Debian's Pacemaker.

nginx runs under a monitor of 10 s. At random moments of that interval, its master and both workers get SIGKILL. Each
setting has a lab of three nodes for each product, and all labs run at once. docs/benchmarks.md describes the method.

settings  program  nginx in the foreground, under ocf:systole:Process and under ocf:heartbeat:anything.
                   Target: Systole serves a client again in a twentieth of Pacemaker's mean time
          nginx    nginx as a daemon, under Debian's unchanged ocf:heartbeat:nginx on both products.
                   Target: Systole begins the recovery, by calling the agent's stop, in a twentieth of Pacemaker's mean time

The exit status is 1 if a run failed or a target is missed.
"""
import argparse
import concurrent.futures
import dataclasses
import json
import os
import statistics
import subprocess
import sys
import threading

from crash_runs import NGINX, SETTINGS, Crash, crashes
from lab import packages
from lab.client import LabError, binaries, end_orderly
from lab.products import PEER, SYSTOLE, Manager

KILLS = 12
FACTOR = 20
# The setting, the field of Crash, the title, and whether the target applies.
ROWS = (("program", "served", "Process beside anything: a client is served", True),
        ("nginx", "began", "Debian's nginx agent: the recovery begins", True),
        ("nginx", "served", "Debian's nginx agent: a client is served", False))
Results = dict[tuple[str, Manager], list[Crash]]


@dataclasses.dataclass(frozen=True)
class Row:
    setting: str
    until: str
    title: str
    has_target: bool
    ours: list[float]
    peer: list[float]

    @property
    def ratio(self) -> float:
        return statistics.mean(self.peer) / statistics.mean(self.ours)

    @property
    def met(self) -> bool | None:
        return self.ratio >= FACTOR if self.has_target else None

    def line(self) -> str:
        figures = (f"{statistics.mean(each):.3f} ({min(each):.3f} to {max(each):.3f})" for each in (self.ours, self.peer))
        verdict = f"  at least {FACTOR}: {'met' if self.met else 'MISSED'}" if self.has_target else ""
        return f"{self.title:45}{''.join(f'{each:27}' for each in figures)}{self.ratio:6.1f}{verdict}"

    def document(self) -> dict[str, object]:
        return {"setting": self.setting, "until": self.until, "ratio": self.ratio, "met": self.met,
                **{name: {"mean": statistics.mean(each), "seconds": each}
                   for name, each in (("systole", self.ours), ("peer", self.peer))}}


def parse() -> argparse.Namespace:
    arguments = argparse.ArgumentParser(prog="./dev bench crash", description=__doc__,
                                        formatter_class=argparse.RawDescriptionHelpFormatter)
    add = arguments.add_argument
    add("--setting", choices=SETTINGS, help="only this one")
    add("--kills", type=int, default=KILLS, metavar="N", help=f"in each lab; one takes about 25 s (default: {KILLS})")
    add("--json", type=argparse.FileType("w"), metavar="FILE", help="also write the figures to FILE")
    options = arguments.parse_args()
    if options.kills < 1:
        arguments.error("--kills must be 1 or more")
    if os.geteuid() != 0:
        arguments.error("Pacemaker needs root")
    for path in (f"{binaries()}/systoled", f"{os.path.dirname(binaries())}/resource.d/systole/Process", NGINX):
        if not os.access(path, os.X_OK):
            arguments.error(f"{path} is missing")
    return options


def measure(settings: list[str], kills: int) -> Results:
    """What failed is reported and left out."""
    def run(setting: str, product: Manager) -> None:
        title, found = f"{setting}, {product.name}", []
        try:
            for crash in crashes(setting, product, kills, stopping):
                found.append(crash)
                print(f"[{len(found)}/{kills}] {title}: served after {crash.served:.3f} s\n", end="", flush=True)
            results[setting, product] = found
        except (LabError, subprocess.TimeoutExpired) as error:
            print(f"{title}: FAILED: {error}", flush=True)

    results: Results = {}
    stopping = threading.Event()
    with concurrent.futures.ThreadPoolExecutor(2 * len(settings)) as pool:
        try:
            for job in [pool.submit(run, setting, product) for setting in settings for product in (PEER, SYSTOLE)]:
                job.result()
        finally:
            stopping.set()
    return results


def main() -> None:
    options = parse()
    end_orderly()
    for name in ("pacemaker", "crmsh"):
        packages.unpacked(name)
    settings, before = [options.setting] if options.setting else list(SETTINGS), os.getloadavg()[0]
    print(f"Killing the server {options.kills} times in each of {2 * len(settings)} labs. The load is {before:.1f}.", flush=True)
    results = measure(settings, options.kills)
    during = os.getloadavg()[1]
    failed = [name for name in settings if (name, SYSTOLE) not in results or (name, PEER) not in results]
    rows = [Row(name, until, title, has_target,
                *([getattr(crash, until) for crash in results[name, product]] for product in (SYSTOLE, PEER)))
            for name, until, title, has_target in ROWS if name in settings and name not in failed]
    print(f"\nMean seconds from the kill, with the shortest and the longest. The load of the last five minutes is {during:.1f}.\n")
    print(f"{'':45}{SYSTOLE.name:27}{PEER.name:27}{'ratio':>6}", *(row.line() for row in rows), sep="\n")
    if options.json:
        with options.json:
            json.dump({"processors": os.cpu_count(), "load_before": before, "load_during": during, "kills": options.kills,
                       "failed": failed, "results": [row.document() for row in rows]}, options.json, indent=1)
    if failed:
        sys.exit(f"./dev bench crash: these settings could not be measured: {', '.join(failed)}")
    sys.exit(1 if any(row.met is False for row in rows) else 0)


if __name__ == "__main__":
    try:
        main()
    except (LabError, packages.PackageError, OSError) as error:
        sys.exit(f"./dev bench crash: {error}")
    except KeyboardInterrupt:
        sys.exit(130)

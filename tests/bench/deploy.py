#!/usr/bin/env python3
"""./dev bench deploy: what a new version of a web application costs, with Systole and with Debian's Pacemaker.

Three instances run behind Debian's haproxy under steady requests, and one command gives their clone a new parameter.
docs/benchmarks.md describes the method.

rows  good         Target: Systole loses no request, and all instances serve the version
      unstartable  the version ends at its start. Target: Systole loses no request, and the version reaches one instance
      late         the version fails 8 s after its start. Target: on Systole it reaches one instance
      stop         the CPU time for stopping 100 and 1,000 Process resources, only on Systole. Target: at most 12-fold

The exit status is 1 if a run failed or a target is missed.
"""
import argparse
import concurrent.futures
import dataclasses
import functools
import json
import os
import shutil
import statistics
import subprocess
import sys
import threading
from collections.abc import Callable

from deploy_runs import GOOD, INSTANCES, LATE, UNSTARTABLE, Deployment, cost_of_stop, deploy
from lab import packages
from lab.client import LabError, binaries, end_orderly
from lab.products import PEER, SYSTOLE, Manager

FEW, MANY, GROWTH = 100, 1000, 12
STOP = "stop"
Figures = dict[str, object]
TARGETS: dict[str, tuple[str, Callable[[Deployment], bool]]] = {
    GOOD: ("none lost, all serve it", lambda run: run.lost == 0 and run.serving == INSTANCES),
    UNSTARTABLE: ("none lost, one reached", lambda run: run.lost == 0 and run.reached == 1),
    LATE: ("one reached", lambda run: run.reached == 1),
}


def summary(product: Manager, runs: list[Deployment]) -> str:
    lost, reached = (", ".join(str(getattr(run, field)) for run in runs) for field in ("lost", "reached"))
    return f"{product.name} lost {lost} of {runs[0].requests} requests, and reached {reached} of {INSTANCES} instances"


def version_row(version: str, options: argparse.Namespace) -> tuple[str, Figures]:
    """The products run at once, so that they meet the same load. Each run must meet the target."""
    found: dict[Manager, list[Deployment]] = {product: [] for product in ([SYSTOLE] if options.alone else [SYSTOLE, PEER])}
    packages.unpacked("haproxy")
    for name in () if options.alone else ("pacemaker", "crmsh"):
        packages.unpacked(name)
    stopping = threading.Event()
    with concurrent.futures.ThreadPoolExecutor(len(found)) as pool:
        try:
            for _ in range(options.runs):
                for product, job in [(product, pool.submit(deploy, version, product, stopping)) for product in found]:
                    found[product].append(job.result())
        finally:
            stopping.set()
    target, meets = TARGETS[version]
    figures = {"systole" if product is SYSTOLE else "peer": list(map(dataclasses.asdict, runs)) for product, runs in found.items()}
    return ("; ".join([*(summary(*each) for each in found.items()), target]), {**figures, "met": all(map(meets, found[SYSTOLE]))})


def stop_row(options: argparse.Namespace) -> tuple[str, Figures]:
    seconds = {count: [cost_of_stop(count) for _ in range(options.runs)] for count in (FEW, MANY)}
    few, many = map(statistics.median, seconds.values())
    return (f"{few:.2f} s of CPU time for {FEW}, {many:.2f} s for {MANY}, {many / few:.1f}-fold; at most {GROWTH}",
            {"seconds": seconds, "growth": many / few, "met": many / few <= GROWTH})


ROWS = {**{version: functools.partial(version_row, version) for version in TARGETS}, STOP: stop_row}


def parse() -> argparse.Namespace:
    arguments = argparse.ArgumentParser(prog="./dev bench deploy", description=__doc__,
                                        formatter_class=argparse.RawDescriptionHelpFormatter)
    add = arguments.add_argument
    add("--row", choices=ROWS, nargs="+", default=list(ROWS), help="only these")
    add("--runs", type=int, default=1, metavar="N", help="of each row; one takes about three minutes (default: 1)")
    add("--alone", action="store_true", help="without Pacemaker")
    add("--json", type=argparse.FileType("w"), metavar="FILE", help="also write the figures to FILE")
    options = arguments.parse_args()
    if options.runs < 1:
        arguments.error("--runs must be 1 or more")
    if os.geteuid() != 0:
        arguments.error("this benchmark needs root")
    for path in (f"{binaries()}/systoled", f"{os.path.dirname(binaries())}/resource.d/systole/Process"):
        if not os.access(path, os.X_OK):
            arguments.error(f"{path} is missing")
    if not options.alone and options.row != [STOP] and not shutil.which("curl"):
        arguments.error("Pacemaker's check of the instances needs curl")
    return options


def main() -> None:
    options = parse()
    end_orderly()
    load, results, failed = os.getloadavg()[0], {}, []
    print(f"Each row takes about {3 * options.runs} minutes. The load is {load:.1f}.", flush=True)
    for name in dict.fromkeys(options.row):
        try:
            line, results[name] = ROWS[name](options)
            print(f"{name:13}{line}: {'met' if results[name]['met'] else 'MISSED'}", flush=True)
        except (LabError, subprocess.TimeoutExpired) as error:
            failed.append(name)
            print(f"{name:13}FAILED: {error}", flush=True)
    if options.json:
        with options.json:
            json.dump({"processors": os.cpu_count(), "load_before": load, "load_during": os.getloadavg()[1], "failed": failed,
                       "results": results}, options.json, indent=1)
    sys.exit(0 if not failed and all(each["met"] for each in results.values()) else 1)


if __name__ == "__main__":
    try:
        main()
    except (LabError, packages.PackageError, OSError) as error:
        sys.exit(f"./dev bench deploy: {error}")
    except KeyboardInterrupt:
        sys.exit(130)

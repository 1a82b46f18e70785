#!/usr/bin/env python3
"""./dev bench postgresql: how long a client cannot write to PostgreSQL, and how many acknowledged rows it loses.

Each run has a new primary and replica, and one fault. docs/benchmarks.md describes the method.

products  systole       ocf:systole:PostgreSQL on Systole
          patroni       Debian's Patroni in synchronous mode, with etcd on a third node
          paf           Debian's PAF on Pacemaker, with asynchronous replication
faults    power         the node loses power, and its BMC reads it as off
          hang          all processes of the node stand still
          postmaster    PostgreSQL's main process is killed
          switchover    the administrator moves the primary
          primary-disk  the primary's disk turns read-only
          replica-disk  the replica's disk turns read-only; the figure is the longest pause of writes

The exit status is 1 if a run failed or a target is missed.
"""
import argparse
import dataclasses
import itertools
import json
import os
import statistics
import subprocess
import sys
from collections.abc import Callable

from database_products import OURS, PACKAGE, PAF, PATRONI, PRODUCTS, Database
from database_runs import FAULTS, PRIMARY_DISK, REPLICA_DISK, Run, Trial, run_together
from lab import packages
from lab.client import LabError, binaries, end_orderly
from lab.fencing.pair import NODES
from lab.fencing.power_lab import install_devices
from lab.paths import TESTS

REPLICA_TIMEOUT = 5  # Seconds. It is the agent's default.
Results = dict[tuple[str, Database], list[Run]]  # By the fault and the product.


def parse() -> argparse.Namespace:
    arguments = argparse.ArgumentParser(prog="./dev bench postgresql", description=__doc__,
                                        formatter_class=argparse.RawDescriptionHelpFormatter)
    for name, choices in (("product", PRODUCTS), ("fault", FAULTS)):
        arguments.add_argument(f"--{name}", nargs="+", action="extend", choices=choices, metavar="NAME", help=f"only these {name}s")
    arguments.add_argument("--runs", type=int, default=4, metavar="N",
                           help="runs of each fault; n1 and n2 are the primary in turns (default: 4)")
    arguments.add_argument("--json", type=argparse.FileType("w"), metavar="FILE", help="also write the figures to FILE")
    arguments.add_argument("--logs", metavar="DIR", help="keep the nodes' logs in DIR")
    options = arguments.parse_args()
    options.product = [PRODUCTS[name] for name in dict.fromkeys(options.product or PRODUCTS)]
    options.fault = list(dict.fromkeys(options.fault or FAULTS))
    if options.runs < 1:
        arguments.error("--runs must be 1 or more")
    if os.geteuid() != 0:
        arguments.error("the nodes need root, to run PostgreSQL as its own user")
    if OURS in options.product and not os.access(f"{binaries()}/systoled", os.X_OK):
        arguments.error(f"there is no systoled in {binaries()}")
    return options


def plan(options: argparse.Namespace) -> list[list[Trial]]:
    """The trials that run side by side. After a fault the products mostly wait, but a switchover keeps the processors busy."""
    groups: list[list[Trial]] = []
    for number, fault in itertools.product(range(options.runs), options.fault):
        trials = [Trial(product, fault, NODES[number % 2], number + 1) for product in options.product]
        groups += [[trial] for trial in trials] if fault == "switchover" else [trials]
    return groups


def measure(groups: list[list[Trial]], logs: str | None) -> tuple[Results, list[Trial]]:
    """The results, and the trials that failed."""
    results: Results = {}
    failed = []
    outcomes = (outcome for group in groups for outcome in run_together(group, logs).items())
    for done, (trial, run) in enumerate(outcomes, 1):
        if isinstance(run, Run):
            results.setdefault((trial.fault, trial.product), []).append(run)
            outcome = f"{run.successor} after {run.seconds:.2f} s, {run.lost} of {run.acknowledged} rows lost"
        else:
            failed.append(trial)
            outcome = f"FAILED: {run}"
        print(f"[{done}/{sum(map(len, groups))}] {trial}: {outcome}", flush=True)
    return results, failed


def table(results: Results, options: argparse.Namespace) -> list[str]:
    def spread(values: list[float]) -> str:
        return f"{statistics.median(values):.2f} ({min(values):.2f} – {max(values):.2f})"

    def line(title: str, fault: str, cell: Callable[[list[Run]], str]) -> list[str]:
        return [title, *(cell(results[fault, product]) if (fault, product) in results else "–" for product in options.product)]

    lines = [["", *(product.name for product in options.product)]]
    for fault in options.fault:
        lines.append(line(fault, fault, lambda runs: spread([run.seconds for run in runs])))
        if fault == "switchover":  # Writes go on for a while after the command.
            lines.append(line("… without writes", fault, lambda runs: spread([run.silence for run in runs])))
        lines.append(line("… rows lost", fault, lambda runs: str(sum(run.lost for run in runs))))
    widths = [max(map(len, column)) for column in zip(*lines)]
    return ["  ".join(cell.ljust(width) for cell, width in zip(cells, widths)).rstrip() for cells in lines]


def targets(results: Results) -> dict[str, bool]:
    """Those that the results can decide."""
    medians = {key: statistics.median(run.seconds for run in runs) for key, runs in results.items()}
    wanted = [(f"{fault}: Systole is shortest", fault, 1.0, (PATRONI, PAF)) for fault in FAULTS if fault != REPLICA_DISK]
    wanted += [("power: at most a tenth of Patroni's time", "power", 0.1, (PATRONI,)),
               *((f"{fault}: at most half of the better peer's time", fault, 0.5, (PATRONI, PAF))
                 for fault in ("switchover", PRIMARY_DISK))]
    met = {text: medians[fault, OURS] <= share * min(medians[fault, peer] for peer in peers)
           for text, fault, share, peers in wanted if all((fault, product) in medians for product in (OURS, *peers))}
    if pauses := [run.seconds for run in results.get((REPLICA_DISK, OURS), [])]:
        met[f"{REPLICA_DISK}: writes pause for at most replica_timeout plus 2 s"] = max(pauses) <= REPLICA_TIMEOUT + 2
    if ours := [run for (_, product), runs in results.items() if product is OURS for run in runs]:
        met["Systole loses no row"] = not any(run.lost for run in ours)
    return met


def main() -> None:
    options = parse()
    end_orderly()
    subprocess.run([f"{TESTS}/testbeds/install-packages", PACKAGE], check=True)
    install_devices()
    groups = plan(options)
    load = os.getloadavg()[0]
    print(f"Making {sum(map(len, groups))} runs in {len(groups)} groups of about a minute. The load is {load:.1f}.", flush=True)
    results, failed = measure(groups, options.logs)
    met = targets(results)
    print("\nSeconds from the fault until a write succeeds again: the median, and the range. Lost rows are those of all runs.\n")
    print(*table(results, options), "", *(f"{text}: {'met' if ok else 'MISSED'}" for text, ok in met.items()), sep="\n")
    if options.json:
        json.dump({"processors": os.cpu_count(), "load_before": load, "targets": met,
                   "failed": list(map(str, failed)),
                   "results": [{"fault": fault, "product": product.name, "runs": list(map(dataclasses.asdict, runs))}
                               for (fault, product), runs in results.items()]}, options.json, indent=1)
        options.json.close()
    if failed:
        sys.exit(f"./dev bench postgresql: these runs failed: {', '.join(map(str, failed))}")
    sys.exit(0 if all(met.values()) else 1)


if __name__ == "__main__":
    try:
        main()
    except (LabError, packages.PackageError, OSError, subprocess.CalledProcessError) as error:
        sys.exit(f"./dev bench postgresql: {error}")
    except KeyboardInterrupt:
        sys.exit(130)

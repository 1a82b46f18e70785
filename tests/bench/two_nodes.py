#!/usr/bin/env python3
"""./dev bench two-nodes: how long a client of a cluster of two nodes is not served, with Systole and with Debian's Pacemaker.

Both have the same timers, services and simulated devices, and the same protection against a double fencing. Each row is a
setting, a fault, and the node that runs the service and has the fault. docs/benchmarks.md describes the method.

settings  head-start   an IPMI BMC for each node; Pacemaker gets pcmk_delay_base=5s on n1's BMC for Systole's head start
          unprotected  no delay and no head start
          delay-base   pcmk_delay_base=10s on n1's BMC
          delay-max    pcmk_delay_max=15s on both BMCs
          agent-delay  the agent's delay=10 on n2's BMC
          priority     priority-fencing-delay=15s, which protects the node that runs the service
          topology     as head-start, with two PDUs as the second level
          redfish      as head-start, with Redfish BMCs that take 1 s for each answer, and stonith:redfish beside fence_redfish
faults    hang         all processes of the node stand still
          cable        it loses the cable to its peer and the client, and still reaches the BMCs
          power        it loses power, and its BMC reads it as off
          power+bmc    its BMC falls silent too, and a PDU is the second level
          split        only on request: the nodes lose each other, and the client reaches both

The exit status is 1 if a run failed or a target is missed.
"""
import argparse
import concurrent.futures
import itertools
import json
import os
import subprocess
import sys
import time

from lab import packages
from lab.benchmarks.two_node_runs import FAULTS, LEFT_OUT, SETTINGS, TOKEN, Row, Runner
from lab.benchmarks.two_node_table import HEAD, Comparison, summary, targets
from lab.client import LabError, binaries, end_orderly
from lab.fencing.pair import NODES
from lab.fencing.power_lab import install_devices
from lab.products import PEER, SYSTOLE
from pauses import longest_survived


def parse():
    arguments = argparse.ArgumentParser(prog="./dev bench two-nodes", description=__doc__,
                                        formatter_class=argparse.RawDescriptionHelpFormatter)
    for name, choices in (("setting", SETTINGS), ("fault", FAULTS), ("node", NODES)):
        arguments.add_argument(f"--{name}", nargs="+", action="extend", choices=choices, metavar="NAME",
                               help=f"only the rows with these {name}s")
    arguments.add_argument("--jobs", type=int, default=4 * os.cpu_count(), metavar="N",
                           help="labs at once (default: four for each processor)")
    arguments.add_argument("--patience", type=int, default=400, metavar="SECONDS",
                           help="a recovery that takes longer counts as never (default: 400)")
    arguments.add_argument("--json", type=argparse.FileType("w"), metavar="FILE", help="also write the figures to FILE")
    arguments.add_argument("--logs", metavar="DIR", help="keep the nodes' logs in DIR")
    options = arguments.parse_args()
    if options.jobs < 1 or options.patience < 1:
        arguments.error("--jobs and --patience must be 1 or more")
    if os.geteuid() != 0:
        arguments.error("Pacemaker needs root")
    if not os.access(f"{binaries()}/systoled", os.X_OK):
        arguments.error(f"there is no systoled in {binaries()}")
    return options


def rows_of(options):
    faults = options.fault or [fault for fault in FAULTS if fault != "split"]
    rows = [Row(*row) for row in dict.fromkeys(itertools.product(options.setting or SETTINGS, faults, options.node or NODES))]
    return [row for row in rows if row.fault not in LEFT_OUT.get(row.setting, ())]


def longest_pauses():
    """By the product's name."""
    with concurrent.futures.ThreadPoolExecutor() as pool:
        found = {product.name: pool.submit(longest_survived, product, TOKEN, len(NODES), 2.2 * TOKEN / 1000)
                 for product in (SYSTOLE, PEER)}
    return {name: future.result() for name, future in found.items()}


def measure(rows, options):
    """(row, product) -> its runs. What failed is reported and left out."""
    runner, results, began = Runner(options.patience, options.logs), {}, time.monotonic()
    with concurrent.futures.ThreadPoolExecutor(options.jobs) as pool:
        try:
            # The two runs of a row are neighbours, so that they meet the same load.
            jobs = {pool.submit(runner.runs, *job): job for job in itertools.product(rows, (PEER, SYSTOLE))}
            for done, future in enumerate(concurrent.futures.as_completed(jobs), 1):
                row, product = jobs[future]
                try:
                    results[row, product] = future.result()
                    served = results[row, product][-1].served
                    outcome = "never served again" if served is None else f"{served:.1f} s"
                except (LabError, subprocess.TimeoutExpired) as error:
                    outcome = f"FAILED: {error}"
                print(f"[{done}/{len(jobs)}, {time.monotonic() - began:.0f} s] {row}, {product.name}: {outcome}", flush=True)
        finally:
            runner.stopping.set()
    return results


def main():
    options = parse()
    end_orderly()
    install_devices()
    for name in ("pacemaker", "crmsh"):
        packages.unpacked(name)
    if options.logs:
        os.makedirs(options.logs, exist_ok=True)
    rows, load = rows_of(options), os.getloadavg()[0]
    if not rows:
        sys.exit("./dev bench two-nodes: there is no row with that setting and that fault")
    pauses = {}
    if not (options.setting or options.fault or options.node):
        print("Finding the longest pause that each product survives, which takes three minutes.", flush=True)
        pauses = longest_pauses()
    print(f"Running {len(rows)} rows on both products, in up to {options.jobs} labs at once. The load is {load:.1f}.", flush=True)
    results = measure(rows, options)
    failed = [row for row in rows if (row, SYSTOLE) not in results or (row, PEER) not in results]
    table = [Comparison(row, results[row, SYSTOLE], results[row, PEER]) for row in rows if row not in failed]
    print("\nSeconds from the fault until the client is served again. Pairs are Systole's and Pacemaker's.\n")
    print(HEAD, *(each.line() for each in table), "", *(summary(table) if table else ()), sep="\n")
    for name, seconds in pauses.items():
        print(f"The longest pause that {name} survived: {seconds:.2f} s")
    met = targets(table)
    if pauses:
        met["Systole survives as long a pause"] = patient = pauses[SYSTOLE.name] >= pauses[PEER.name]
        print(f"Systole survives as long a pause: {'met' if patient else 'MISSED'}")
    if options.json:
        json.dump({"processors": os.cpu_count(), "load_before": load, "jobs": options.jobs, "targets": met,
                   "longest_pause": pauses, "failed": list(map(str, failed)),
                   "results": [each.document() for each in table]}, options.json, indent=1)
        options.json.close()
    if failed:
        sys.exit(f"./dev bench two-nodes: these rows could not be measured: {', '.join(map(str, failed))}")
    sys.exit(0 if all(met.values()) else 1)


if __name__ == "__main__":
    try:
        main()
    except (LabError, packages.PackageError, OSError) as error:
        sys.exit(f"./dev bench two-nodes: {error}")
    except KeyboardInterrupt:
        sys.exit(130)

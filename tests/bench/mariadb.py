#!/usr/bin/env python3
"""./dev bench mariadb: how long writes stop when the node of MariaDB's primary is put in standby.

Systole and Debian's Pacemaker run the tutorial "MariaDB with replicas" at once. docs/benchmarks.md describes the method.
Target: Systole's mean time is not longer than Pacemaker's. The exit status is 1 if a run failed or the target is missed.
"""
import argparse
import concurrent.futures
import contextlib
import json
import os
import random
import statistics
import subprocess
import sys
import time

from lab import packages
from lab.client import LabError, binaries, end_orderly
from lab.clusters import recipes
from lab.cluster_view import wait_for
from lab.products import PEER, SYSTOLE
from lab.write_judge import longest_gap, lost

INTERVAL = 5  # Seconds between two monitors of a replica, as on the page.
PRODUCTS = (SYSTOLE, PEER)


def standby(site: recipes.Site) -> float:
    """The longest time between two acknowledged writes. Afterwards the node is a replica."""
    old, (other, _) = site.primary(), site.replicas()

    def set_standby(value: str) -> None:
        site.lab.exec(other, "crm_attribute", "--node", old, "--name", "standby", "--update", value, check=True)

    site.ask(old, "delete from shop.orders")  # Each client numbers its rows from 1.
    with site.writer(pause=0.1) as writer:
        # The agent chooses the next primary in a monitor, so the moment within their interval decides much of the time.
        time.sleep(1 + random.uniform(0, INTERVAL))
        wait_for(lambda: writer.writes, recipes.PATIENCE, "a write before the standby")
        set_standby("on")
        wait_for(lambda: site.cluster.holders(site.recipe.address) not in ([], [old]), recipes.PATIENCE, "the address", every=1,
                 last=lambda: site.cluster.text(other))
        moved = time.monotonic()
        wait_for(lambda: writer.since(moved), recipes.PATIENCE, "a write after the standby")
    if gone := lost(writer.writes, site.store.rows(site.recipe.address) or ()):
        raise LabError(f"{site.product.name} has lost {len(gone)} acknowledged rows")
    set_standby("off")
    site.wait_replicating()
    return longest_gap(writer.writes)


def set_up(site: recipes.Site) -> None:
    site.set_up()
    site.product.warm_up(site.lab)


def measure(runs: int) -> list[list[float]]:
    """The times of each product."""
    PEER.fetch()
    rounds = []
    with concurrent.futures.ThreadPoolExecutor() as pool, contextlib.ExitStack() as labs:
        sites = [labs.enter_context(recipes.empty(recipes.MARIADB, product=product)) for product in PRODUCTS]
        list(pool.map(set_up, sites))
        for _ in range(runs):
            rounds.append(list(pool.map(standby, sites)))
            print(", ".join(f"{product.name} {seconds:.1f} s" for product, seconds in zip(PRODUCTS, rounds[-1])), flush=True)
        for site in sites:
            site.product.check(site.lab)
    return [list(times) for times in zip(*rounds)]


def parse() -> argparse.Namespace:
    arguments = argparse.ArgumentParser(prog="./dev bench mariadb", description=__doc__,
                                        formatter_class=argparse.RawDescriptionHelpFormatter)
    arguments.add_argument("--runs", type=int, default=20, metavar="N", help="one takes about 25 s (default: 20)")
    arguments.add_argument("--json", type=argparse.FileType("w"), metavar="FILE", help="also write the figures to FILE")
    options = arguments.parse_args()
    if options.runs < 1:
        arguments.error("--runs must be 1 or more")
    if os.geteuid() != 0:
        arguments.error("this benchmark needs root")
    if not os.access(f"{binaries()}/systoled", os.X_OK):
        arguments.error(f"{binaries()}/systoled is missing")
    return options


def main() -> None:
    options = parse()
    end_orderly()
    load = os.getloadavg()[0]
    print(f"The longest time without an acknowledged write. The load is {load:.1f}.", flush=True)
    ours, peer = measure(options.runs)
    met = statistics.mean(ours) <= statistics.mean(peer)
    said = (f"{product.name} {statistics.mean(times):.1f} s ({min(times):.1f} to {max(times):.1f})"
            for product, times in zip(PRODUCTS, (ours, peer)))
    print(f"standby  {', '.join(said)}; not longer: {'met' if met else 'MISSED'}")
    if options.json:
        with options.json:
            json.dump({"processors": os.cpu_count(), "load_before": load, "load_during": os.getloadavg()[1],
                       "results": {"standby": {"systole": ours, "peer": peer, "met": met}}}, options.json, indent=1)
    sys.exit(0 if met else 1)


if __name__ == "__main__":
    try:
        main()
    except (LabError, packages.PackageError, OSError, subprocess.TimeoutExpired) as error:
        sys.exit(f"./dev bench mariadb: {error}")
    except KeyboardInterrupt:
        sys.exit(130)

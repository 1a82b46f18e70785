#!/usr/bin/env python3
"""./dev bench standbys: what the examination of standbys costs an idle cluster, and a planned standby.

Two clusters of three nodes idle at the same time, and one of them has examine-standbys=false.
"""
import argparse
import contextlib
import os
import statistics
import sys
import time

import probes
from lab import process
from lab.client import Lab, LabError, end_orderly
from lab.cluster_view import Cluster
from lab.harness import FENCING

PATIENCE = 900
MOVED, IDLE_GOAL, DELAY_GOAL_MS = 20, 2, 1000


@contextlib.contextmanager
def cluster_with(name, lines):
    with Lab.up(3, name=f"bench-standbys-{name}-{os.getpid()}", token=10000) as lab:
        cluster = Cluster(lab, every=1)
        cluster.wait_online(*lab.names, seconds=PATIENCE)
        lab.exec("n1", "crm", "-F", "configure", "load", "update", "-", check=True, timeout=PATIENCE,
                 input="\n".join([FENCING.format(nodes=" ".join(lab.names)), *lines]) + "\n")
        cluster.idle("n1", PATIENCE)
        yield cluster


def dummies(count):
    return [f"primitive r{i} ocf:heartbeat:Dummy op monitor interval=1h timeout=60s" for i in range(count)]


def used_ms(lab):
    """The processor time of all daemons, with the programs that they have run."""
    fields = [process.stat_fields(pid) for node in lab.names for pid in probes.daemons(lab, node)]
    return sum(int(each) for stat in fields for each in stat[11:15]) * 1000 / os.sysconf("SC_CLK_TCK")


def idle(count, seconds):
    with cluster_with("off", ["property examine-standbys=false", *dummies(count)]) as off, \
            cluster_with("on", ["property examine-standbys=false", *dummies(count)]) as on:
        on.load("n1", "property examine-standbys=true")
        before = used_ms(on.lab)
        on.lab.exec("n1", "crm", "cluster", "examine", check=True, timeout=PATIENCE)
        print(f"{count} resources: validating all of them on three nodes takes {used_ms(on.lab) - before:.0f} ms", flush=True)
        time.sleep(40)
        before = [used_ms(each.lab) for each in (off, on)]
        time.sleep(seconds)
        without, with_it = ((used_ms(each.lab) - first) * 60 / seconds for each, first in zip((off, on), before))
    print(f"an idle minute takes {without:.0f} ms without the examination and {with_it:.0f} ms with it: "
          f"{with_it / without:.2f} times; goal {IDLE_GOAL}: {'met' if with_it <= IDLE_GOAL * without else 'MISSED'}")


def standby(runs):
    times = {"false": [], "true": []}
    with cluster_with("move", [*dummies(MOVED), *(f"location l{i} r{i} 100: n1" for i in range(MOVED))]) as cluster:
        for examines in list(times) * runs:
            cluster.crm("n1", "-w", "configure", "property", f"examine-standbys={examines}")
            time.sleep(4)
            began = time.perf_counter()
            cluster.crm("n2", "node", "standby", "n1")
            times[examines].append((time.perf_counter() - began) * 1000)
            cluster.idle("n1")
            cluster.crm("n1", "-w", "node", "online", "n1")
    without, with_it = (statistics.median(each) for each in times.values())
    print(f"crm node standby with {MOVED} resources takes {without:.0f} ms without the examination and {with_it:.0f} ms with it; "
          f"goal {DELAY_GOAL_MS} ms more: {'met' if with_it - without <= DELAY_GOAL_MS else 'MISSED'}", flush=True)


def main():
    arguments = argparse.ArgumentParser(prog="./dev bench standbys", description=__doc__)
    arguments.add_argument("--runs", type=int, default=5, metavar="N", help="of the standby (default: 5)")
    arguments.add_argument("--resources", type=int, default=1000, metavar="N", help="of the idle clusters (default: 1000)")
    arguments.add_argument("--idle", type=int, default=600, metavar="SECONDS", help="0 leaves that out (default: 600)")
    options = arguments.parse_args()
    end_orderly()
    if options.runs:
        standby(options.runs)
    if options.idle:
        idle(options.resources, options.idle)


if __name__ == "__main__":
    try:
        main()
    except LabError as error:
        sys.exit(f"./dev bench standbys: {error}")

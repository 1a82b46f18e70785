#!/usr/bin/env python3
"""./dev bench cli: our crm on Systole beside crmsh on Pacemaker, and how loading grows with the number of resources.

Each cluster has one node in the laboratory, with the same CIB. Commands are timed inside the node, from their start to their
exit, while the cluster is at rest. All figures are medians of this run.
"""
import argparse
import contextlib
import json
import os
import statistics
import sys

from lab.client import Lab, LabError, end_orderly
from lab.cluster_view import Cluster
from lab.pacemaker import Pacemaker

COMMANDS = ("crm status", "crm configure show")
SPEED_GOAL, GROWTH_GOAL = 20, 12
PATIENCE = 900
PROPERTIES = "property stonith-enabled=false enable-startup-probes=false node-action-limit=16 load-threshold=0\n"


def resources(count):
    """Primitives, with a location for every fourth."""
    lines = [f"primitive r{i} ocf:pacemaker:Dummy params fake=value{i} op monitor interval=1h timeout=60s" for i in range(count)]
    return "\n".join(lines + [f"location l{i} r{i} 100: n1" for i in range(0, count, 4)]) + "\n"


def shell(lab, command, text=None):
    return lab.exec("n1", "bash", "-c", command, input=text, check=True, timeout=PATIENCE).stdout


def timed(lab, command):
    """Milliseconds."""
    began, ended = shell(lab, f'a=$EPOCHREALTIME; {command} >/tmp/output && echo "$a $EPOCHREALTIME"').replace(",", ".").split()
    return (float(ended) - float(began)) * 1000


@contextlib.contextmanager
def one_node(title, peer=False):
    with Lab.up(1, name=f"bench-cli-{title}-{os.getpid()}", software="pacemaker" if peer else None, start=not peer) as lab:
        if peer:
            Pacemaker(lab).start()
        Cluster(lab).wait_online("n1", seconds=PATIENCE)
        yield lab


def wait_running(lab, count):
    shell(lab, "crm_resource --wait")
    started = shell(lab, "crm_mon -1").count("Started n1")
    if started != count:
        raise LabError(f"{started} of {count} resources run in lab {lab.name}")


def compare(count, runs):
    with one_node("systole") as ours, one_node("peer", peer=True) as peer:
        shell(ours, "crm --force configure load update -", PROPERTIES + resources(count))
        shell(peer, "cibadmin --replace --xml-pipe", shell(ours, "cibadmin --query --scope configuration"))
        for lab in (ours, peer):
            wait_running(lab, count)
        for command in COMMANDS:
            samples = {ours: [], peer: []}
            for _ in range(runs + 1):  # The first run fills caches.
                for lab, times in samples.items():
                    times.append(timed(lab, command))
                    shell(lab, f"grep -qw r{count - 1} /tmp/output")
            mine, theirs = (statistics.median(times[1:]) for times in samples.values())
            yield {"command": command, "resources": count, "systole_ms": round(mine, 2), "peer_ms": round(theirs, 2),
                   "factor": round(theirs / mine, 1), "goal": SPEED_GOAL}


def load_time(count, runs):
    """Into an empty cluster that starts and probes nothing, so that the time is the shell's and the CIB's."""
    times = []
    for _ in range(runs):
        with one_node("load") as lab:
            shell(lab, "crm --force configure load update -", PROPERTIES + "property stop-all-resources=true\n")
            shell(lab, "crm_resource --wait; cat >/tmp/resources.crm", resources(count))
            times.append(timed(lab, "crm configure load update /tmp/resources.crm"))
            shell(lab, f"cibadmin --query --xpath \"//primitive[@id='r{count - 1}']\"")
    return statistics.median(times)


def verdict(met):
    return "met" if met else "MISSED"


def main():
    arguments = argparse.ArgumentParser(prog="./dev bench cli", description=__doc__)
    arguments.add_argument("--resources", type=int, default=200, metavar="N", help="loading is also timed with 10 N (default: 200)")
    arguments.add_argument("--runs", type=int, default=7, metavar="N", help="runs of each command (default: 7)")
    arguments.add_argument("--json", metavar="FILE", help="also write the figures to FILE")
    options = arguments.parse_args()
    if options.runs < 1 or options.resources < 1:
        arguments.error("--runs and --resources must be 1 or more")
    if os.geteuid() != 0:
        arguments.error("Pacemaker needs root")
    end_orderly()
    count, rows = options.resources, []
    print(f"Starting {count} resources on Systole and on Pacemaker...", flush=True)
    print(f"{'milliseconds':24}{'Systole':>9}{'crmsh':>10}{'factor':>8}")
    for row in compare(count, options.runs):
        rows.append(row)
        print(f"{row['command']:24}{row['systole_ms']:9.1f}{row['peer_ms']:10.1f}{row['factor']:8.1f}"
              f"  goal {SPEED_GOAL}: {verdict(row['factor'] >= SPEED_GOAL)}", flush=True)
    small, large = (load_time(n, min(options.runs, 5)) for n in (count, 10 * count))
    print(f"crm configure load: {count} resources {small:.1f} ms, {10 * count} resources {large:.1f} ms, "
          f"{large / small:.1f} times as long; goal at most {GROWTH_GOAL}: {verdict(large / small <= GROWTH_GOAL)}")
    if options.json:
        load = {"resources": count, "ms": round(small, 2), "tenfold_ms": round(large, 2), "goal": GROWTH_GOAL}
        with open(options.json, "w", encoding="utf-8") as file:
            json.dump({"processors": os.cpu_count(), "results": rows, "load": load}, file, indent=1)


if __name__ == "__main__":
    try:
        main()
    except LabError as error:
        sys.exit(f"./dev bench cli: {error}")

#!/usr/bin/env python3
"""./dev bench answers: how the times of what-if, explain, health and the console's overview grow with a cluster.

Half of the resources are in groups of five. Commands are timed inside a node, from their start to their end.
"""
import argparse
import os
import statistics
import sys
import time

import probes
from lab import process
from lab.client import Lab, LabError, end_orderly
from lab.harness import FENCING
from lab.web_console.console_lab import ConsoleLab

PATIENCE = 900
BASE, MANY_RESOURCES, MANY_NODES = (3, 100), (3, 1000), (12, 100)
COMMANDS = {"whatif": "crm whatif --all-single", "explain": "crm explain r3", "health": "crm cluster health"}
GROWTH_GOALS = [("whatif", MANY_RESOURCES, 12), ("overview", MANY_RESOURCES, 12), ("explain", MANY_NODES, 5)]
HEALTH_GOAL_MS = 2000


def configuration(lab, count):
    yield from (FENCING.format(nodes=" ".join(lab.names)), "rsc_defaults resource-stickiness=1")
    yield from (f"primitive r{i} ocf:pacemaker:Dummy op monitor interval=1h timeout=60s" for i in range(count))
    yield from (f"group g{i} {' '.join(f'r{j}' for j in range(i, i + 5))}" for i in range(count // 2, count, 5))


def command_ms(lab, command):
    script = f"a=$EPOCHREALTIME; {command} >/run/answer; echo $? $a $EPOCHREALTIME; cat /run/answer"
    said = lab.exec("n2", "env", "LC_ALL=C", "bash", "-c", script, check=True, timeout=PATIENCE).stdout
    code, began, ended = said.split()[:3]
    if code != "0" or "were not tried" in said:
        print(f"  {command} has left something out, or has failed:\n{said}", flush=True)
    return (float(ended) - float(began)) * 1000


def overview_ms(client):
    time.sleep(1.1)  # The server keeps an overview for a moment.
    began = time.perf_counter()
    client.request("GET", "/api/v1/overview")
    return (time.perf_counter() - began) * 1000


def idle_ms(lab, seconds):
    """The processor time in a minute of the DC's daemons, with the programs that they have run."""
    def used():
        fields = [process.stat_fields(pid) for pid in probes.daemons(lab, "n1")]
        return sum(int(each) for stat in fields for each in stat[11:15]) * 1000 / os.sysconf("SC_CLK_TCK")
    before = used()
    time.sleep(seconds)
    return (used() - before) * 60 / seconds


def measure(size, runs, idle):
    nodes, count = size
    with Lab.up(nodes, name=f"bench-answers-{os.getpid()}", token=10000) as lab, ConsoleLab(lab) as console:
        console.cluster.wait_online(*lab.names, seconds=PATIENCE)
        lab.exec("n1", "crm", "--force", "configure", "load", "update", "-", input="\n".join(configuration(lab, count)) + "\n",
                 check=True, timeout=PATIENCE)
        lab.exec("n1", "crm_resource", "--wait", check=True, timeout=PATIENCE)
        found = {"idle DC, a minute": idle_ms(lab, idle)} if idle else {}
        found |= {name: statistics.median(command_ms(lab, command) for _ in range(runs)) for name, command in COMMANDS.items()}
        console.start("n2")
        client = console.login("alice", "n2")
        found["overview"] = statistics.median(overview_ms(client) for _ in range(runs))
    print(f"{nodes} nodes, {count} resources: " + ", ".join(f"{name} {ms:.0f} ms" for name, ms in found.items()), flush=True)
    return found


def main():
    arguments = argparse.ArgumentParser(prog="./dev bench answers", description=__doc__)
    arguments.add_argument("--runs", type=int, default=5, metavar="N", help="of each command (default: 5)")
    arguments.add_argument("--idle", type=int, default=0, metavar="SECONDS", help="also measure an idle DC for so long")
    options = arguments.parse_args()
    end_orderly()
    found = {size: measure(size, options.runs, options.idle) for size in (BASE, MANY_RESOURCES, MANY_NODES)}
    for name, size, goal in GROWTH_GOALS:
        growth = found[size][name] / found[BASE][name]
        print(f"{name} grows {growth:.1f}-fold from {BASE} to {size}; goal {goal}: {'met' if growth <= goal else 'MISSED'}")
    slowest = max(each["health"] for each in found.values())
    print(f"health takes at most {slowest:.0f} ms; goal {HEALTH_GOAL_MS}: {'met' if slowest <= HEALTH_GOAL_MS else 'MISSED'}")


if __name__ == "__main__":
    try:
        main()
    except LabError as error:
        sys.exit(f"./dev bench answers: {error}")

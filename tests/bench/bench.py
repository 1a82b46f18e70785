#!/usr/bin/env python3
"""./dev bench: what the cluster takes, in time and memory, measured in the laboratory beside its targets.

Medians of several runs with their spread. Targets are the project's. With --peer, Debian's Pacemaker and Corosync are
measured in the same way. Absolute times move with the machine's load.
"""
import argparse
import collections
import json
import os
import statistics
import subprocess
import sys
import time

import arbitrator
import engine
import formation
import measures
import ring
import targets
from lab.client import LabError, binaries, end_orderly
from lab.products import PEER, SYSTOLE

TimesPeer = collections.namedtuple("TimesPeer", "factor")  # A target: a multiple of the peer's figure in the same run.
AS_PEER = TimesPeer(1)
# metric -> (what it is, unit, target, is less better)
METRICS = {
    "start.online": ("three nodes from start to quorum, DC and all online", "s", 2.0, True),
    "start.quorate": ("… of it until quorum", "s", None, True),
    "failover.dc": ("power loss of the DC to the address answering", "s", 2.7, True),
    "failover.other": ("power loss of another node to the address answering", "s", 2.7, True),
    "failover.dc.beyond": ("… of it after the membership change, the DC", "s", 0.150, True),
    "failover.other.beyond": ("… of it after the membership change, another node", "s", 0.150, True),
    "failover.default.dc": ("default timers, early power query: power loss of the DC", "s", 1.5, True),
    "failover.default.other": ("… of another node", "s", 1.5, True),
    "failover.default.token": ("… of another node, without the query", "s", None, True),
    "pause.token": ("the longest pause of a node that is survived", "s", None, False),
    "pause.default": ("… with default timers", "s", None, False),
    "standby.answers": ("crm node standby to the address answering elsewhere", "s", 0.150, True),
    "standby.gap": ("… the address silent meanwhile", "s", None, True),
    "recovery.running": ("a failed Dummy, from detected to running again", "s", 0.050, True),
    "bulk.heartbeat": ("200 ocf:heartbeat:Dummy in one commit to all running", "s", 10.0, True),
    "bulk.systole": ("200 of our own ocf:systole:Dummy, likewise", "s", 10.0, True),
    "changes.disk": ("syncs of the lab's disk, by one writer", "/s", None, False),
    "changes.connection": ("durable changes over one connection", "/s", None, False),
    "changes.share": ("… divided by the disk's syncs", "×", 0.25, False),
    "changes.concurrent": ("… over 8 connections at once, all together", "/s", None, False),
    "changes.processes": ("durable changes, a cibadmin process each", "/s", TimesPeer(6), False),
    "memory.pss": ("daemons of a node with 200 resources (PSS), the largest", "MiB", 40.0, True),
    "memory.idle": ("idle CPU of a node's daemons, the largest", "%", 0.5, True),
    "growth.start.200": ("200 resources, from one commit to all running", "s", None, True),
    "growth.start.2000": ("… 2,000 resources", "s", None, True),
    "growth.start": ("… the growth", "×", 11.0, True),
    "growth.node.200": ("200 resources, from the view without the DC to all running", "s", None, True),
    "growth.node.2000": ("… 2,000 resources", "s", None, True),
    "growth.node": ("… the growth", "×", 11.0, True),
    "growth.memory.200": ("200 resources, the daemons of a node (PSS), the largest", "MiB", None, True),
    "growth.memory.2000": ("… 2,000 resources", "MiB", None, True),
    "growth.memory": ("… the largest growth of a member", "×", 11.0, True),
    "growth.failure.20": ("one of 20 resources, from its failed monitor to running again", "s", None, True),
    "growth.failure.2000": ("… one of 2,000", "s", None, True),
    "growth.failure": ("… the growth", "×", 2.0, True),
    "growth.first.2000": ("… the first of these failures among 2,000", "s", None, True),
    "growth.whole.2000": ("… a failure among 2,000 where all must be planned again", "s", None, True),
    "churn.ceiling": ("anonymous memory of a node's daemons after a round, the most", "MiB", None, True),
    # The smallest block that malloc() can leak takes 32 bytes.
    "churn.slope": ("… its growth for each transition, in the second half", "B", 16.0, True),
    "churn.peak": ("… their peak resident size, with programs and libraries", "MiB", None, True),
    "remote.running": ("200 remote nodes with 5 resources each, one commit to all running", "s", 60.0, True),
    "remote.member": ("… the daemons of a member then (PSS), the largest", "MiB", 150.0, True),
    "remote.daemon": ("… of a remote node, with libraries shared among the 200", "MiB", None, True),
    "remote.resident": ("the daemons of a remote node, with all that they share (RSS)", "MiB", None, True),
    "remote.private": ("… without what they share", "MiB", AS_PEER, True),
    "remote.crm_attribute.20": ("crm_attribute reads one attribute on a remote node, 20 resources", "ms", AS_PEER, True),
    "remote.crm_attribute.2000": ("… 2,000 resources", "ms", AS_PEER, True),
    "remote.attrd_updater.20": ("attrd_updater reads it, 20 resources", "ms", AS_PEER, True),
    "remote.attrd_updater.2000": ("… 2,000 resources", "ms", AS_PEER, True),
    "remote.crash": ("a remote node's daemon killed, to its resources on members", "s", None, True),
    "remote.power": ("… its power lost", "s", None, True),
}


def number(value):
    return f"{value:.0f}" if value >= 100 else f"{value:.1f}" if value >= 10 else f"{value:.3f}"


def ratio(ours, peer, less):
    """How many times better our figure is. None if either is missing, or too small to measure."""
    if not ours or not peer:
        return None
    return peer / ours if less else ours / peer


class Report:
    def __init__(self):
        self.runs = {}
        self.peer_runs = {}
        self.ring = self.formation = self.engine = self.arbitrator = self.churn = None

    def add(self, metric, value):
        self.runs.setdefault(metric, []).append(value)
        print(f"   {metric} {number(value)} {METRICS[metric][1]}", flush=True)

    def rows(self):
        for metric, (text, unit, target, less) in METRICS.items():
            values = self.runs.get(metric)
            if values:
                median = statistics.median(values)
                peer_runs = self.peer_runs.get(metric, [])
                peer = statistics.median(peer_runs) if peer_runs else None
                if isinstance(target, TimesPeer):
                    target = None if peer is None else target.factor * peer
                met = None if target is None else median <= target if less else median >= target
                yield metric, {"what": text, "unit": unit, "median": median, "min": min(values), "max": max(values),
                               "runs": values, "target": target, "less_is_better": less, "met": met, "peer": peer,
                               "peer_runs": peer_runs, "ratio": ratio(median, peer, less)}

    def table(self):
        head = ("", "median", "spread", "target") + (("peer", "ratio") if self.peer_runs else ())
        lines = [(r["what"], f"{number(r['median'])} {r['unit']}", f"{number(r['min'])} – {number(r['max'])} ({len(r['runs'])})",
                  "" if r["target"] is None else f"{'<' if r['less_is_better'] else '>'} {number(r['target'])}"
                  + ("" if r["met"] else "  MISSED"),
                  "–" if r["peer"] is None else f"{number(r['peer'])} {r['unit']}",
                  "–" if r["ratio"] is None else f"{r['ratio']:.2f}") for _, r in self.rows()]
        widths = [max(len(line[i]) for line in [head, *lines]) for i in range(len(head))]
        for line in [head, *lines]:
            print("  ".join(cell.ljust(width) for cell, width in zip(line, widths)).rstrip())
        if self.peer_runs:
            print("Peer: the median of Debian's Pacemaker and Corosync in this run. A ratio above 1 favours Systole;\n"
                  "docs/benchmarks.md says what each includes.")

    def document(self):
        with open("/proc/loadavg", encoding="ascii") as file:
            load = float(file.read().split()[0])
        return {"when": time.strftime("%Y-%m-%dT%H:%M:%SZ", time.gmtime()), "cores": os.cpu_count(), "load_average": load,
                "binaries": binaries(), "metrics": dict(self.rows()), "ring": self.ring, "formation": self.formation, "engine": self.engine,
                "arbitrator": self.arbitrator, "churn": self.churn}


def main():
    alone = ["ring", "formation", "engine", "arbitrator"]  # Without a laboratory.
    names = [*measures.ALL, *alone]
    arguments = argparse.ArgumentParser(prog="./dev bench", description=__doc__.splitlines()[0],
                                        epilog="These run alone and have their own --help: address balancer cli deploy fencing "
                                               "postgresql two-nodes web.")
    arguments.add_argument("names", nargs="*", metavar="NAME", help=" ".join(names))
    arguments.add_argument("--json", metavar="FILE", help="also write the figures to FILE")
    arguments.add_argument("--peer", action="store_true",
                           help=f"also measure Debian's Pacemaker and Corosync (needs root): {' '.join(measures.ALL)}")
    arguments.add_argument("--runs", type=int, metavar="N", help="runs of each (default: what each finds enough)")
    arguments.add_argument("--token", type=int, default=1000, metavar="MS", help="corosync.conf's token (default 1000)")
    arguments.add_argument("--nodes", default="3,8", metavar="N,N", help="ring: rings of how many nodes (default 3,8)")
    arguments.add_argument("--part", action="append", metavar="PART", help=f"engine: only this part: {' '.join(engine.PARTS)}")
    arguments.add_argument("--baseline", metavar="DIR", help="engine: also run another release's programs from DIR")
    arguments.add_argument("--seconds", type=float, default=2.0, help="ring: length of each measurement (default 2)")
    arguments.add_argument("--clusters", type=int, default=1000, metavar="N", help="arbitrator: of how many clusters (default 1000)")
    arguments.add_argument("--transitions", type=int, default=50000, metavar="N", help="churn: how many (default 50000)")
    options = arguments.parse_args()
    end_orderly()
    wanted = options.names or [name for name in measures.ALL if name not in measures.LONG]
    unknown = [name for name in wanted if name not in names]
    if unknown:
        sys.exit(f"./dev bench: no such benchmark: {' '.join(unknown)}; there are: {' '.join(names)}")
    if options.peer and os.geteuid() != 0:
        sys.exit("./dev bench: --peer needs root")
    targets.build(wanted)
    if set(wanted) - set(alone) and not os.access(f"{binaries()}/systoled", os.X_OK):
        sys.exit(f"./dev bench: there is no systoled in {binaries()}")
    report, failed = Report(), []
    for name in wanted:
        print(f"== {name}", flush=True)
        try:
            if name == "ring":
                report.ring = ring.measure(options)
                report.formation = formation.measure(options)
            elif name == "formation":
                report.formation = formation.measure(options)
            elif name == "engine":
                report.engine = engine.measure(options)
            elif name == "arbitrator":
                report.arbitrator = arbitrator.measure(options)
            else:
                measures.ALL[name](report, options, SYSTOLE)
                if options.peer:
                    print(f"== {name}, peer", flush=True)
                    peer = Report()  # Apart, so that the figures of a failed or throttled run are dropped.
                    measures.ALL[name](peer, options, PEER)
                    report.peer_runs.update(peer.runs)
        except (LabError, subprocess.TimeoutExpired) as error:
            failed.append(name)
            print(f"   FAILED: {error}", flush=True)
    if report.runs:
        print()
        report.table()
    if options.json:
        with open(options.json, "w", encoding="utf-8") as file:
            json.dump(report.document(), file, indent=1)
            file.write("\n")
    if failed:
        sys.exit(f"./dev bench: failed: {' '.join(failed)}")


if __name__ == "__main__":
    main()

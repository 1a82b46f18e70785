#!/usr/bin/env python3
"""./dev bench holdups: how long a recovery takes while another action is slow. docs/benchmarks.md describes the method.

rows  slow-start       nginx is killed while an unrelated start takes 45 s on another node, with Systole and with Debian's
                       Pacemaker at once. Target: Systole serves a client again in a twentieth of Pacemaker's mean time
      broken-instance  the node of an address loses power while a third instance of its web server waits in vain for its
                       health check. Pacemaker has no such checks. Target: the address serves within 2 s of every fencing

The exit status is 1 if a run failed or a target is missed.
"""
import argparse
import concurrent.futures
import dataclasses
import json
import os
import pathlib
import statistics
import subprocess
import sys
import threading

from crash_runs import NGINX, SETTINGS, Server
from lab import packages, web
from lab.client import LabError, binaries, end_orderly
from lab.cluster_view import Cluster, wait_for
from lab.products import PEER, SYSTOLE, Manager
from lab.watch import Watch

SLOW = 45  # Seconds of the unrelated start, and the timeout of the start that waits for its check.
FACTOR, LIMIT = 20, 2.0
PATIENCE = 3 * SLOW
ADDRESS = "10.77.0.100"
Figures = dict[str, object]


def beside_slow_start(product: Manager, stopping: threading.Event) -> float:
    """Seconds from the kill until a client is served."""
    with product.cluster(f"holdups-{product.name.lower()}", None) as cluster:
        lab, server = cluster.lab, Server(cluster, dataclasses.replace(SETTINGS["nginx"], timed_stop=False), stopping)
        server.configure(product)
        product.warm_up(lab)
        other = next(node for node in lab.names if node != server.node)
        product.load(lab, [f"primitive slow ocf:heartbeat:Delay params startdelay={SLOW} stopdelay=0 mondelay=0 "
                           f"op start timeout={2 * SLOW}s", f"location slow-home slow inf: {other}"])
        wait_for(lambda: lab.exec(other, "pgrep", "-fx", f"sleep {SLOW}").returncode == 0, PATIENCE, "the slow start", 0.1)
        return server.kill(server.processes()).served


def _serve_with_clone(cluster: Cluster) -> None:
    """Each start of the server adds a line to the shared file `starts`."""
    lab = cluster.lab
    web.install(lab)
    for node in lab.names:
        lab.write(node, "/etc/init.d/httpd", web.INIT_SCRIPT.replace("start) ", "start) uname -n >>/run/lab/starts; ", 1), 0o755)
    cluster.load("n1", f'primitive fencing stonith:fence_bench params pcmk_host_list="{" ".join(lab.names)}"',
                 f"primitive web lsb:httpd op monitor interval=2s op start timeout={SLOW}s meta health-check=http://127.0.0.1/",
                 "clone webs web meta interleave=true",
                 f"primitive vip ocf:systole:IPaddr2 params ip={ADDRESS} op monitor interval=5s",
                 "order after Mandatory: webs vip", "colocation beside inf: vip webs", "location home vip 10: n2",
                 "rsc_defaults resource-stickiness=100")
    cluster.wait_running("vip", "n2")
    cluster.idle("n1")


def beside_broken_instance() -> float:
    """Seconds from the fencing of n2 until the address answers from n1."""
    with SYSTOLE.cluster("holdups-instance", None) as cluster:
        lab = cluster.lab
        _serve_with_clone(cluster)
        starts = pathlib.Path(lab.shared("starts"))
        starts.write_text("", encoding="utf-8")
        os.remove(lab.disk("n3", "/srv/index.html"))
        # The first start is the restart after the failed monitor. The second follows a start that has failed by its check.
        wait_for(lambda: starts.read_text(encoding="utf-8").split().count("n3") >= 2, PATIENCE, "the second start on n3", 0.1,
                 lambda: cluster.text("n1"))
        with Watch(lab, ADDRESS, "http") as client:
            wait_for(lambda: "n2" in (client.last_text() or ""), 5, "a page from n2", last=lambda: cluster.text("n1"))
            killed = lab.kill("n2")
            served = wait_for(lambda: next((when for when, page in list(client.answers) if "n1" in page), None), PATIENCE,
                              "a page from n1", 0.1, lambda: cluster.text("n1"))
        fencings = [event["time"] for event in lab.events()
                    if (event["what"], event.get("node")) == ("power", "n2") and killed <= event["time"] <= served]
        if not fencings:
            raise LabError("the address has moved, but the power switch got no order for n2")
        return served - fencings[0]


def spread(seconds: list[float]) -> str:
    return f"{statistics.mean(seconds):.3f} s ({min(seconds):.3f} to {max(seconds):.3f})"


def slow_start(runs: int) -> tuple[str, Figures]:
    for name in ("pacemaker", "crmsh"):
        packages.unpacked(name)
    stopping, ours, peer = threading.Event(), [], []
    with concurrent.futures.ThreadPoolExecutor(2) as pool:
        try:
            for _ in range(runs):
                jobs = [pool.submit(beside_slow_start, product, stopping) for product in (SYSTOLE, PEER)]
                ours.append(jobs[0].result())
                peer.append(jobs[1].result())
        finally:
            stopping.set()
    ratio = statistics.mean(peer) / statistics.mean(ours)
    return (f"{SYSTOLE.name} {spread(ours)}, {PEER.name} {spread(peer)}, ratio {ratio:.1f}; at least {FACTOR}",
            {"systole": ours, "peer": peer, "ratio": ratio, "met": ratio >= FACTOR})


def broken_instance(runs: int) -> tuple[str, Figures]:
    ours = [beside_broken_instance() for _ in range(runs)]
    return f"{SYSTOLE.name} {spread(ours)}; at most {LIMIT:.0f} s", {"systole": ours, "met": max(ours) <= LIMIT}


ROWS = {"slow-start": slow_start, "broken-instance": broken_instance}


def parse() -> argparse.Namespace:
    arguments = argparse.ArgumentParser(prog="./dev bench holdups", description=__doc__,
                                        formatter_class=argparse.RawDescriptionHelpFormatter)
    add = arguments.add_argument
    add("--row", choices=ROWS, help="only this one")
    add("--runs", type=int, default=3, metavar="N", help="of each row; one takes about 90 s (default: 3)")
    add("--json", type=argparse.FileType("w"), metavar="FILE", help="also write the figures to FILE")
    options = arguments.parse_args()
    if options.runs < 1:
        arguments.error("--runs must be 1 or more")
    if os.geteuid() != 0 and options.row != "broken-instance":
        arguments.error("Pacemaker needs root")
    for path in (f"{binaries()}/systoled", NGINX):
        if not os.access(path, os.X_OK):
            arguments.error(f"{path} is missing")
    return options


def main() -> None:
    options = parse()
    end_orderly()
    load, results, failed = os.getloadavg()[0], {}, []
    print(f"Mean seconds until a client is served, with the shortest and the longest. The load is {load:.1f}.", flush=True)
    for name in [options.row] if options.row else ROWS:
        try:
            line, results[name] = ROWS[name](options.runs)
            print(f"{name:17}{line}: {'met' if results[name]['met'] else 'MISSED'}", flush=True)
        except (LabError, subprocess.TimeoutExpired) as error:
            failed.append(name)
            print(f"{name:17}FAILED: {error}", flush=True)
    if options.json:
        with options.json:
            json.dump({"processors": os.cpu_count(), "load_before": load, "failed": failed, "results": results},
                      options.json, indent=1)
    sys.exit(0 if not failed and all(each["met"] for each in results.values()) else 1)


if __name__ == "__main__":
    try:
        main()
    except (LabError, packages.PackageError, OSError) as error:
        sys.exit(f"./dev bench holdups: {error}")
    except KeyboardInterrupt:
        sys.exit(130)

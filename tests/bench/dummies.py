"""Dummy resources for the benchmarks. Their state files, seen from outside the nodes, say whether they run."""
import os
import time

from lab.cluster_view import wait_for

STATES = "/run/resource-agents"  # Where the Dummies keep their state: their default differs between releases.
WATCHED = (f"primitive app ocf:systole:Dummy params envfile=/tmp/called state={STATES}/Dummy-app.state "
           "op monitor interval=1s meta migration-threshold=0")


def wait_running(lab, nodes, count):
    """Until so many of those that start() made run on these nodes. Returns the wall-clock second of the last start."""
    folders = [f"/proc/{lab.pid(node)}/root{STATES}" for node in nodes]

    def files():
        return {name: f"{folder}/{name}" for folder in filter(os.path.isdir, folders) for name in os.listdir(folder)
                if name.startswith("Dummy-r")}
    wait_for(lambda: len(files()) >= count, 600, f"{count} Dummies running", every=0.25, last=lambda: f"{len(files())} run")
    return max(map(os.path.getmtime, files().values()))


def start(cluster, count, agent="ocf:systole:Dummy", also=()):
    """Configures so many in one commit with the lines in `also`, and returns the seconds until all run."""
    lines = [f"primitive r{i} {agent} params state={STATES}/Dummy-r{i}.state "
             "op monitor interval=30s op start timeout=60s op stop timeout=60s" for i in range(count)]
    began = time.time()
    cluster.load("n1", *also, *lines)
    took = wait_running(cluster.lab, cluster.lab.names, count) - began
    cluster.idle("n1", seconds=120)
    return took


def recover_watched(cluster):
    """Removes the state file of WATCHED. Seconds from the monitor that finds it gone (seen by the file that the agent
    writes at each call) until the state file is back."""
    root = f"/proc/{cluster.lab.pid(cluster.wait_running('app'))}/root"
    cluster.idle("n1")
    state, called = f"{root}{STATES}/Dummy-app.state", f"{root}/tmp/called"

    def mtime():
        return os.stat(called).st_mtime_ns
    before = mtime()
    wait_for(lambda: mtime() != before, 10, "a monitor of the Dummy", every=0.001)
    time.sleep(0.2)
    before = mtime()
    os.unlink(state)
    wait_for(lambda: mtime() != before, 10, "the monitor that finds it gone", every=0.0005)
    detected = time.monotonic()
    wait_for(lambda: os.path.exists(state), 20, "the Dummy running again", every=0.0005)
    return time.monotonic() - detected

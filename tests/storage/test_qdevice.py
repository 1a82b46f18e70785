#!/usr/bin/env python3
"""Two nodes and Debian's corosync-qnetd: it votes through Corosync, and Systole's own ring names it."""
import pathlib
import re
import subprocess
import tempfile

from lab.harness import FENCING, Cluster, expect, main, rewrite, wait_for
from lab.packages import downloaded

NODES = ["n1", "n2"]
DEVICE = "device {\n model: net\n votes: 1\n net {\n host: 10.77.0.3\n tls: off\n algorithm: ffsplit\n }\n }\n"
SLOW_VOTE = 18  # Seconds. That is longer than a hanging loop is tolerated, and shorter than the device's sync_timeout.
HEURISTICS = " heuristics {\n mode: sync\n sync_timeout: 28000\n exec_slow: /bin/sh /run/lab/slow\n }\n"
SLOW_DEVICE = DEVICE.replace(" net {", HEURISTICS + " net {")


def start_with_arbitrator(lab, device=DEVICE):
    """The arbitrator runs on n3, which is no node."""
    with tempfile.TemporaryDirectory() as directory:
        for package in downloaded(["corosync-qnetd", "corosync-qdevice"], directory, alone=True):
            subprocess.run(["dpkg-deb", "--extract", package, lab.shared("debian")], check=True)
    start_program(lab, "n3", "bin/corosync-qnetd", "-s off")
    rewrite(lab, lambda text: re.sub(r"  node \{[^}]*name: n3[^}]*\}\n", "", text).replace("votequorum\n", f"votequorum\n{device}"))
    for node in NODES:
        lab.start(node)
    cluster = Cluster(lab, every=0.2)
    cluster.wait_online(*NODES)
    return cluster


def start_program(lab, node, path, options=""):
    name = path.rpartition("/")[2]
    lab.exec(node, "sh", "-c", f"mkdir /run/{name}; setsid /run/lab/debian/usr/{path} -f {options} >/var/log/{name}.log 2>&1 &",
             check=True)


def wait_for_health(lab, pattern):
    def health():
        return lab.exec("n1", "crm", "cluster", "health").stdout
    wait_for(lambda: re.search(pattern, health(), re.M), 60, f"health with {pattern}", every=0.5, last=health)


def start_voting(lab):
    for node in NODES:
        start_program(lab, node, "sbin/corosync-qdevice")
    wait_for_health(lab, r"\A(?!(?s:.*)quorum device)(?s:.*)^ok +quorum")


def split(lab, cluster):
    cluster.load("n1", FENCING.format(nodes="n1 n2"), "primitive app ocf:pacemaker:Dummy", "location there app 100: n2",
                 "primitive stays ocf:pacemaker:Dummy", "location here stays inf: n1")
    cluster.wait_running("stays", "n1", asking="n1")
    mark = len(lab.log("n1"))
    cluster.wait_running("app", "n2", asking="n1")
    lab.cut("n2", "n1")
    cluster.wait_running("app", "n1", asking="n1", seconds=90)
    expect([event["node"] for event in lab.events() if event["what"] == "off"] == ["n2"], lab.events())
    expect("stop of stays" not in (log := lab.log("n1")[mark:]) and "start of app" in log, log)


def state_files(lab):
    return lab.exec("n1", "find", "/run", "-xdev", "-name", "Dummy-*.state", check=True).stdout.split()


def over_corosync(suite):
    with suite.laboratory(3, provider="corosync", start=False) as lab:
        with suite.step("while corosync-qdevice does not run, health reports the missing vote"):
            cluster = start_with_arbitrator(lab)
            wait_for_health(lab, r"^WRONG +quorum.*device")
            wait_for_health(lab, r"^ok +files.*not compared")
        with suite.step("with it, the arbitrator votes, and our status of the quorum is Corosync's"):
            start_voting(lab)
            ours, theirs = (lab.exec("n1", path + "corosync-quorumtool", "-s").stdout.partition("Votequorum")[2]
                            for path in ("", "/usr/sbin/"))
            expect("Total votes:      3" in theirs and ours == theirs, f"{ours}\n{theirs}")
        with suite.step("in a split, the node with the vote fences the other and takes over"):
            split(lab, cluster)


def slow_vote(suite):
    """Corosync answers no call of the daemon while it waits for the vote."""
    with suite.laboratory(3, provider="corosync", start=False) as lab:
        heuristic = pathlib.Path(lab.shared("slow"))
        heuristic.write_text("true\n")
        cluster = start_with_arbitrator(lab, SLOW_DEVICE)
        start_voting(lab)
        with suite.step("the winner of a slow vote keeps its daemon, its quorum and its resources"):
            heuristic.write_text(f"sleep {SLOW_VOTE}\n")
            split(lab, cluster)
            silence = wait_for(lambda: re.search(r"responding again after (\d+) s", lab.log("n1")), 10, "the end of the wait")
            expect(int(silence[1]) >= 15 and "lost quorum" not in lab.log("n1"), lab.log("n1"))
        with suite.step("if Corosync hangs, health fails, a delayed fencing is cancelled, and quorum is given up later"):
            lab.exec("n1", "sh", "-c", "setsid stonith_admin --fence n2 --delay 25 >/dev/null 2>&1 &", check=True)
            wait_for(lambda: "delay of 25000 ms" in lab.log("n1"), 20, "the start of the delay")
            lab.exec("n1", "sh", "-c", "kill -STOP $(pidof corosync)", check=True)
            health = lab.exec("n1", "crm", "cluster", "health")
            expect(health.returncode != 0 and re.search(r"^WRONG +ring.*Corosync", health.stdout, re.M), health)
            wait_for(lambda: "Cancelled fencing of n2" in lab.log("n1"), 20, "the cancellation")
            wait_for(lambda: "partition has lost quorum" in lab.log("n1"), 60, "the loss of quorum")
            log = lab.log("n1").partition("delay of 25000 ms")[2]
            expect("sending off" not in log, log)
        with suite.step("the daemon can still be stopped, and stops its resources first"):
            expect(len(state_files(lab)) == 2, state_files(lab))
            lab.stop("n1")
            expect(not state_files(lab), state_files(lab))


def own_ring(suite):
    with suite.laboratory(3, provider="ring", start=False) as lab:
        with suite.step("health and the log name corosync-qnetd as the cause of the missing vote"):
            start_with_arbitrator(lab)
            wait_for_health(lab, "corosync-qnetd")
            wait_for(lambda: "corosync-qnetd" in lab.log("n2"), 20, "the cause in the log of n2")


if __name__ == "__main__":
    main("qdevice", over_corosync, slow_vote, own_ring)

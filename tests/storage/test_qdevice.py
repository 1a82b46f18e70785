#!/usr/bin/env python3
"""Two nodes and Debian's corosync-qnetd: it votes through Corosync, and Systole's own ring names it."""
import pathlib
import re
import subprocess
import sys
import tempfile

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1] / "system"))

from harness import FENCING, Cluster, expect, main, rewrite, wait_for  # noqa: E402
from lab.packages import downloaded  # noqa: E402

NODES = ["n1", "n2"]
DEVICE = "device {\n model: net\n votes: 1\n net {\n host: 10.77.0.3\n tls: off\n algorithm: ffsplit\n }\n }\n"


def start_with_arbitrator(lab):
    """The arbitrator runs on n3, which is no node."""
    with tempfile.TemporaryDirectory() as directory:
        for package in downloaded(["corosync-qnetd", "corosync-qdevice"], directory, alone=True):
            subprocess.run(["dpkg-deb", "--extract", package, lab.shared("debian")], check=True)
    start_program(lab, "n3", "bin/corosync-qnetd", "-s off")
    rewrite(lab, lambda text: re.sub(r"  node \{[^}]*name: n3[^}]*\}\n", "", text).replace("votequorum\n", f"votequorum\n{DEVICE}"))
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


def over_corosync(suite):
    with suite.laboratory(3, provider="corosync", start=False) as lab:
        with suite.step("while corosync-qdevice does not run, health reports the missing vote"):
            cluster = start_with_arbitrator(lab)
            wait_for_health(lab, r"^WRONG +quorum.*device")
            wait_for_health(lab, r"^ok +files.*not compared")
        with suite.step("with it, the arbitrator votes, and our status of the quorum is Corosync's"):
            for node in NODES:
                start_program(lab, node, "sbin/corosync-qdevice")
            wait_for_health(lab, r"\A(?!(?s:.*)quorum device)(?s:.*)^ok +quorum")
            ours, theirs = (lab.exec("n1", path + "corosync-quorumtool", "-s").stdout.partition("Votequorum")[2]
                            for path in ("", "/usr/sbin/"))
            expect("Total votes:      3" in theirs and ours == theirs, f"{ours}\n{theirs}")
        with suite.step("in a split, the node with the vote fences the other and takes over"):
            cluster.load("n1", FENCING.format(nodes="n1 n2"), "primitive app ocf:pacemaker:Dummy", "location there app 100: n2",
                         "primitive stays ocf:pacemaker:Dummy", "location here stays inf: n1")
            cluster.wait_running("stays", "n1", asking="n1")
            mark = len(lab.log("n1"))
            cluster.wait_running("app", "n2", asking="n1")
            lab.cut("n2", "n1")
            cluster.wait_running("app", "n1", asking="n1", seconds=90)
            expect([event["node"] for event in lab.events() if event["what"] == "off"] == ["n2"], lab.events())
            expect("stop of stays" not in (log := lab.log("n1")[mark:]) and "start of app" in log, log)


def own_ring(suite):
    with suite.laboratory(3, provider="ring", start=False) as lab:
        with suite.step("health and the log name corosync-qnetd as the cause of the missing vote"):
            start_with_arbitrator(lab)
            wait_for_health(lab, "corosync-qnetd")
            wait_for(lambda: "corosync-qnetd" in lab.log("n2"), 20, "the cause in the log of n2")


if __name__ == "__main__":
    main("qdevice", over_corosync, own_ring)

#!/usr/bin/env python3
"""Bad input, from files, the network, agents and people: each gets a clear error, and nothing is lost."""
import os
import re
import subprocess
import sys
import time

from lab.clusters.ring import key
from lab.harness import Cluster, expect, main, own_ring, rewrite, wait_for
from lab.scenarios.bad_input import agents, full_disk, people

# Runs in a node: hears the UDP frames that it sends for a while and sends each again as it was, several times. But without
# the UDP checksum, which a virtual network leaves unfinished: the other node's kernel would drop the frame.
REPLAY = r"""
import socket, time
s = socket.socket(socket.AF_PACKET, socket.SOCK_RAW, socket.htons(3)); s.bind(("eth0", 0)); s.settimeout(0.2)
frames, end = [], time.time() + 1.5
while time.time() < end:
    try: f, (_, _, kind, *_) = s.recvfrom(65535)
    except TimeoutError: continue
    if kind != socket.PACKET_OUTGOING: continue
    if f[12:15] == b"\x08\x00\x45" and f[23] == 17: frames.append(f[:40] + b"\0\0" + f[42:])
sent = 0
for turn in range(20):
    for f in frames:
        try: s.send(f); sent += 1
        except OSError: pass
print(sent)
"""

# Runs in the client's namespace, whose address no node knows, or in a node: noise of many sizes at the ring's port.
NOISE = r"""
import os, random, socket, sys
random.seed(7); s = socket.socket(socket.AF_INET, socket.SOCK_DGRAM); sent = 0
for i in range(5000):
    for to in sys.argv[1:]:
        try: s.sendto(os.urandom(random.choice((0, 1, 7, 28, 64, 200, 1400, 9000))), (to, 5405)); sent += 1
        except OSError: pass
print(sent)
"""

# Loaded before the C library it sets a program's clock 20 years ahead.
AHEAD = r"""
#include <sys/syscall.h>
#include <time.h>
#include <unistd.h>
int clock_gettime(clockid_t which, struct timespec* now) {
  int result = (int)syscall(SYS_clock_gettime, which, now);
  if (which == CLOCK_REALTIME) now->tv_sec += 20 * 365 * 86400;
  return result;
}
"""


def refuses_to_start(suite, lab, node, what, break_it, mend, words):
    with suite.step(f"{what}: the daemon refuses to start and says what is wrong"):
        break_it()
        size = len(lab.log(node))
        lab.start(node)
        wait_for(lambda: lab.ask("daemon", node=node)["daemon"] is None, 10, "the daemon's end", last=lambda: lab.log(node))
        text = lab.log(node)[size:]
        expect(lab.ask("daemon", node=node)["exit"] not in (0, None), "it exited with 0")
        for word in words:
            expect(re.search(word, text), f"'{word}' is not in:\n{text}")
        mend()


@own_ring("the key check")
def files(suite):
    with suite.laboratory(3, start=False) as lab:
        conf, key = "/etc/corosync/corosync.conf", "/etc/corosync/authkey"
        with open(lab.disk("n3", conf), encoding="utf-8") as file:
            good = file.read()
        lab.start("n1")
        lab.start("n2")
        Cluster(lab).wait("n1", lambda v: v.quorate, 20, "n1 and n2 with quorum")
        mend = lambda: lab.write("n3", conf, good)
        refuses_to_start(suite, lab, "n3", "a number that is none in corosync.conf",
                         lambda: lab.write("n3", conf, good.replace("version: 2", "version: 2\n  token: soon")), mend,
                         ["line 3", "soon"])
        refuses_to_start(suite, lab, "n3", "a section of corosync.conf that is not closed",
                         lambda: lab.write("n3", conf, good + "quorum {\n"), mend, ["line"])
        refuses_to_start(suite, lab, "n3", "a corosync.conf without this node",
                         lambda: lab.write("n3", conf, good.replace("name: n3", "name: n7").replace("10.77.0.3", "10.77.0.7")),
                         mend, ["n3"])
        path = lab.disk("n3", key)
        refuses_to_start(suite, lab, "n3", "a key that everybody can read", lambda: os.chmod(path, 0o644),
                         lambda: os.chmod(path, 0o400), ["authkey", "chmod|readable|mode"])
        with suite.step("a wrong key: the node stays alone, the others stay as they are"):
            with open(path, "rb") as file:
                right = file.read()
            lab.write("n3", key, os.urandom(len(right)), 0o400)
            lab.start("n3")
            cluster = Cluster(lab)
            cluster.wait("n1", lambda v: v.quorate and v.online == ["n1", "n2"], 10, "n1 and n2 alone")
            time.sleep(3)  # Long enough for a ring to form if the key were not looked at.
            expect(cluster.view("n1").online == ["n1", "n2"], cluster.text("n1"))
            expect(not cluster.view("n3").quorate, cluster.text("n3"))
            lab.stop("n3")
            lab.write("n3", key, right, 0o400)
            lab.start("n3")
            cluster.wait_online("n1", "n2", "n3")


@own_ring("the dropping of frames")
def network(suite):
    with suite.laboratory(3, token=1000) as lab:
        cluster = Cluster(lab)
        cluster.wait_online(*lab.names)
        ring = lambda: re.search(r"Ring ID:\s+(\S+)", lab.exec("n1", "corosync-quorumtool", "-s").stdout)
        before = ring()

        def undisturbed():
            cluster.wait_online(*lab.names, seconds=5)
            after = ring()
            expect(before and after and before[1] == after[1], f"the ring changed: {before} {after}")

        with suite.step("a burst of noise from a host that is no peer changes nothing"):
            sent = lab.exec("host", sys.executable, "-c", NOISE, *[lab.address(n) for n in lab.names], check=True).stdout
            expect(int(sent) > 1000, f"only {sent} datagrams were sent")
            undisturbed()
        with suite.step("a burst of noise from a peer's own address changes nothing"):
            lab.exec("n3", "python3", "-c", NOISE, lab.address("n1"), lab.address("n2"), check=True)
            undisturbed()
        with suite.step("frames recorded and sent again change nothing"):
            sent = lab.exec("n2", "python3", "-c", REPLAY, check=True).stdout
            expect(int(sent) > 100, f"only {sent} frames were sent again")
            refused = lambda: lab.exec("n1", "corosync-cmapctl", "-m", "stats", "stats.refused.replay").stdout
            wait_for(lambda: sum(int(n) for n in re.findall(r"= (\d+)", refused())) > 100, 5, "n1 dropping more than 100 of them",
                     last=refused)
            undisturbed()
            cluster.crm("n2", "configure", "property", "stonith-enabled=false")


def misconfigured(suite, lab, cluster, others):
    """n4's corosync.conf has a mistake: the others are to have no new view, and to say once what is wrong and with whom."""
    exchanged = lambda text: text.replace("nodeid: 3", "nodeid: x").replace("nodeid: 4", "nodeid: 3").replace("nodeid: x", "nodeid: 4")
    impostor, twin = ("impostor", "in the name of node 3, which has a different address"), ("twin", "uses this node's id, 3")
    stranger = ("cluster", "a different cluster_name")
    for what, change, told in (
            ("the node id of n3", exchanged, {"n1": impostor, "n2": impostor, "n3": twin}),
            ("another cluster_name", lambda text: text.replace("cluster_name: ", "cluster_name: x"), dict.fromkeys(others, stranger))):
        with suite.step(f"n4 is started with {what}: no new view, and each log says once what is wrong and with whom"):
            began = time.time()
            rewrite(lab, change, ["n4"])
            lab.start("n4")
            time.sleep(1.5)  # Longer than a token may be missing.
            for node, (reason, words) in told.items():
                refused = lambda at=node, why=reason: int(key(lab, at, f"stats.refused.{why}.node_4") or 0)
                wait_for(lambda count=refused: count() > 10, 10, f"{node} refusing more than 10 frames", last=refused)
                lines = [line for line in lab.log(node).splitlines() if words in line]
                expect(len(lines) == 1 and "node 4 (n4, 10.77.0.4)" in lines[0], f"{node} says {lines}")
                expect(not cluster.views(node, began), f"{node} had the views {cluster.views(node, began)}")
            lab.kill("n4")
            with open(lab.disk("n1", "/etc/corosync/corosync.conf"), encoding="utf-8") as file:
                lab.write("n4", "/etc/corosync/corosync.conf", file.read())


def wrong_clock(suite, lab, cluster, others):
    def told_once(words):
        for node in others:
            count = lambda at=node: len(re.findall(words, lab.log(at)))
            wait_for(count, 5, f"'{words}' in the log of {node}", last=lambda at=node: lab.log(at)[-2000:])
            expect(count() == 1, f"{node} says {count()} times: {words}")

    with suite.step("n4's clock is 20 years ahead: it joins and takes part, and each log says once whose clock is wrong"):
        began = time.time()
        subprocess.run(["gcc", "-shared", "-fPIC", "-x", "c", "-", "-o", lab.shared("ahead.so")], input=AHEAD, text=True, check=True)
        lab.start("n4", daemon=False)
        daemon = lab.spawn("n4", "sh", "-c", "LD_PRELOAD=/run/lab/ahead.so exec systoled 2>>/var/log/systole.log")
        cluster.wait_online(*lab.names)
        for value in ("1", "2", "3"):
            lab.exec("n4", "crm_attribute", "-t", "crm_config", "-n", "asked", "-v", value, check=True)
        told_once(r"the clock of n4 is 7\d{3} days ahead of this node's")
        shown = lab.exec("n1", "crm", "cluster", "health").stdout
        expect(re.search(r"WRONG +clock +the clock of n4 is \d+ s ahead", shown), shown)
        for node in others:
            expect([v.members for v in cluster.views(node, began)] == [lab.names], f"{node}: {cluster.views(node, began)}")
    with suite.step("its clock is set right, and it boots: it is let in though its last life began later"):
        began = time.time()
        lab.kill("n4")
        lab.end_of(daemon)
        cluster.wait_without("n4", "n1", began, 5)
        lab.start("n4")
        cluster.wait_online(*lab.names)
        told_once("the clock of n4 agrees with this node's again")


@own_ring("the refusal of frames")
def neighbours(suite):
    with suite.laboratory(4, token=1000, start=False) as lab:
        cluster, others = Cluster(lab), lab.names[:3]
        for node in others:
            lab.start(node)
        cluster.wait_online(*others)
        misconfigured(suite, lab, cluster, others)
        wrong_clock(suite, lab, cluster, others)


if __name__ == "__main__":
    main("bad-input", files, network, neighbours, people, agents, full_disk)

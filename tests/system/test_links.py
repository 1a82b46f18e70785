#!/usr/bin/env python3
"""Two networks under three daemons: what happens to one of them is not seen above. And the end of a process, told by its
host's refusals: known at once, never wrongly."""
import os
import re
import time

from lab.clusters.ring import all_links, counters, key, links
from lab.harness import Cluster, Suite, deadline, expect, main, own_ring, rewrite, wait_for
from lab.scenarios.links import work

FORGER = """
import socket, struct, sys, time
target, port, victim, seconds = sys.argv[1], int(sys.argv[2]), sys.argv[3], float(sys.argv[4])
def checksum(data):
    data += b"\\0" * (len(data) % 2)
    total = sum(struct.unpack("!%dH" % (len(data) // 2), data))
    total = (total >> 16) + (total & 0xffff)
    return ~(total + (total >> 16)) & 0xffff
sock = socket.socket(socket.AF_INET, socket.SOCK_RAW, socket.IPPROTO_RAW)
def address(text): return socket.inet_aton(text)
guess = bytes(64)
quoted = struct.pack("!BBHHHBBH4s4s", 0x45, 0, 28 + len(guess), 1, 0x4000, 64, 17, 0, address(target), address(victim))
quoted += struct.pack("!HHHH", port, port, 8 + len(guess), 0) + guess
icmp = struct.pack("!BBHI", 3, 3, 0, 0) + quoted
icmp = struct.pack("!BBHI", 3, 3, checksum(icmp), 0) + quoted
packet = struct.pack("!BBHHHBBH4s4s", 0x45, 0, 20 + len(icmp), 2, 0, 64, 1, 0, address(victim), address(target)) + icmp
end, sent = time.monotonic() + seconds, 0
while time.monotonic() < end:
    sock.sendto(packet, (target, 0))
    sent += 1
    time.sleep(0.002)
print(sent)
"""


def two_networks(suite: Suite, mode="passive"):
    with suite.laboratory(3, nets=2, token=1000, options={"totem.link_mode": mode}) as lab:
        cluster = Cluster(lab)
        with suite.step(f"{mode}: three nodes on two networks, all links connected"):
            cluster.wait_online(*lab.names)
            wait_for(lambda: all_links(lab, {0: True, 1: True}), 5, "all links connected",
                     last=lambda: lab.exec("n1", "corosync-cfgtool", "-n").stdout)
        work(lab, 1)
        if os.environ.get("SYSTOLE_LAB_PROVIDER") == "corosync":
            time.sleep(12)  # Just after its start, Corosync takes longer to give up a link than to give up a member.
        before = counters(lab)
        for net in (0, 1):
            with suite.step(f"{mode}: network {net} is cut for all: its links are told, changes go on, the view stays"):
                for node in lab.names:
                    lab.cut(node, net=net)
                work(lab, 3)
                wait_for(lambda: all_links(lab, {net: False, 1 - net: True}), 3, f"link {net} disconnected",
                         last=lambda: lab.exec("n1", "corosync-cfgtool", "-n").stdout)
                expect(counters(lab) == before, f"views or token losses: {before} before, {counters(lab)} now")
            with suite.step(f"{mode}: network {net} is mended: all links connected, the view stays"):
                lab.heal()
                wait_for(lambda: all_links(lab, {0: True, 1: True}), 5, "all links connected",
                         last=lambda: lab.exec("n1", "corosync-cfgtool", "-n").stdout)
                work(lab, 1)
                expect(counters(lab) == before, f"views or token losses: {before} before, {counters(lab)} now")
        with suite.step(f"{mode}: one node loses one network, another node the other; the third joins them"):
            lab.cut("n1", "n2", net=0)
            lab.cut("n2", "n3", net=1)
            work(lab, 3)
            expect(counters(lab) == before, f"views or token losses: {before} before, {counters(lab)} now")
            lab.heal()


def active(suite):
    two_networks(suite, "active")


def rr(suite):
    two_networks(suite, "rr")


@own_ring("the multicast transport")
def groups(suite):
    for extra in ("", "broadcast: yes", "mcastaddr: 239.7.7.7\n    ttl: 3"):
        with suite.laboratory(3, options={"totem.transport": "udp"}, start=False) as lab:
            name = extra.replace("\n   ", ",") or "the group made from cluster_name"
            with suite.step(f"transport udp, {name}: three nodes work together"):
                section = f"  interface {{\n    bindnetaddr: 10.77.0.0\n    mcastport: 5415\n    {extra}\n  }}\n"
                rewrite(lab, lambda text, more=section: text.replace("}\n", more + "}\n", 1))
                for node in lab.names:
                    lab.start(node)
                Cluster(lab).wait_online(*lab.names)
                work(lab, 1)
                expect(key(lab, "n1", "stats.knet.node2.link0.connected") == "1", "link 0 of n1 to n2 is not connected")


@own_ring("the IPv6 links")
def ipv6(suite):
    for how, options, section in (("unicast", {}, ""),
                                  ("the group ff15::77", {"totem.transport": "udp"}, "  interface {\n    mcastaddr: ff15::77\n  }\n")):
        with suite.laboratory(3, token=1000, options=options | {"systole.wait_for_consensus": "no"}, start=False) as lab:
            cluster = Cluster(lab)
            with suite.step(f"IPv6, {how}: three nodes form a view and work together"):
                rewrite(lab, lambda text, more=section: text.replace("10.77.0.", "fd77::").replace("}\n", more + "}\n", 1))
                for node in lab.names:
                    lab.start(node)
                cluster.wait_online(*lab.names)
                wait_for(lambda: all_links(lab, {0: True}), 5, "all links connected",
                         last=lambda: lab.exec("n1", "corosync-cfgtool", "-n").stdout)
                shown = lab.exec("n1", "corosync-cfgtool", "-n").stdout
                expect("(fd77::1->fd77::2)" in shown, shown)
                work(lab, 1)
            with suite.step(f"IPv6, {how}: a daemon is killed, a host loses its power: each is out of the view, and back"):
                for kill, bound in ((lab.kill_daemon, 0.5), (lab.kill, 2)):  # Known by its end, or by its silence.
                    began = time.time()
                    kill("n3")
                    taken = cluster.wait_without("n3", "n1", began, 5) - began
                    deadline(taken, bound, "the view without n3 came after")
                    lab.start("n3")
                    cluster.wait_online(*lab.names)


@own_ring("the failover between links that have just come up")
def eight_links(suite):
    with suite.laboratory(3, nets=8, token=1000) as lab:
        shown = lambda: lab.exec("n1", "corosync-cfgtool", "-s").stdout
        # Link -> whether each other node is connected by it.
        connected = lambda: {int(link): "disconnected" not in status
                             for link, status in re.findall(r"^LINK ID (\d) udp$(.*?)(?=^LINK|\Z)", shown(), re.M | re.S)}
        with suite.step("eight networks: corosync-cfgtool -s has all eight links connected"):
            Cluster(lab).wait_online(*lab.names)
            wait_for(lambda: connected() == dict.fromkeys(range(8), True), 5, "eight links", last=shown)
            before = counters(lab)
        with suite.step("seven are cut one after the other: each is told, changes go on by what is left, the view stays"):
            for net in (0, 1, 2, 3, 4, 6, 7):
                for node in lab.names:
                    lab.cut(node, net=net)
                work(lab, 0.2)
                wait_for(lambda cut=net: not connected()[cut], 3, f"link {net} disconnected", last=shown)
            expect(connected() == {net: net == 5 for net in range(8)}, shown())
            work(lab, 1)
            expect(counters(lab) == before, f"views or token losses: {before} before, {counters(lab)} now")


def late_addresses(suite):
    with suite.laboratory(3, nets=2, start=False) as lab:
        with suite.step("a node whose second interface has no address at boot works by the first one"):
            lab.exec("n1", "ip", "addr", "flush", "dev", "eth1", check=True)
            for node in lab.names:
                lab.start(node)
            Cluster(lab).wait_online(*lab.names)
            expect(f"does not have the address {lab.address('n1', 1)}" in lab.log("n1"), lab.log("n1"))
            # The ring may form before a link has had the first answer to its own question.
            wait_for(lambda: links(lab, "n1") == {(2, 0): True, (2, 1): False, (3, 0): True, (3, 1): False}, 5,
                     "link 0 connected, link 1 not", last=lambda: lab.exec("n1", "corosync-cfgtool", "-n").stdout)
        with suite.step("the second link comes up once the interface has its address"):
            before = counters(lab)
            lab.exec("n1", "ip", "addr", "add", f"{lab.address('n1', 1)}/24", "dev", "eth1", check=True)
            wait_for(lambda: all_links(lab, {0: True, 1: True}), 5, "all links connected")
            expect(counters(lab) == before, f"{before} before, {counters(lab)} now")


@own_ring("the multicast transport")
def new_interfaces(suite):
    """As ifdown and ifup do with a VLAN, a bond or a bridge."""
    with suite.laboratory(3, options={"totem.transport": "udp"}, start=False) as lab:
        make = ("ip link add link eth0 name new0 type macvlan mode bridge && ip link set new0 up && "
                f"ip addr add {lab.address('n1', 0)}/24 dev new0")
        with suite.step("multicast: a node whose interface is made after its start joins the others"):
            lab.exec("n1", "ip", "addr", "flush", "dev", "eth0", check=True)
            for node in lab.names:
                lab.start(node)
            wait_for(lambda: "will be retried" in lab.log("n1"), 5, "a word in the log")
            lab.exec("n1", "sh", "-c", make, check=True)
            Cluster(lab).wait_online(*lab.names)
        with suite.step("multicast: an interface that is deleted and made again works again"):
            lab.exec("n1", "sh", "-c", f"ip link del new0 && {make}", check=True)
            wait_for(lambda: not links(lab, "n1").get((2, 0)), 5, "the link down")
            wait_for(lambda: all_links(lab, {0: True}), 10, "all links connected")
            Cluster(lab).wait_online(*lab.names)
            work(lab, 1)


def ends_of_processes(suite):
    with suite.laboratory(3, nets=2) as lab:
        cluster = Cluster(lab)
        cluster.wait_online(*lab.names)
        with suite.step("SIGKILL of a daemon: the others' view is without it long before the token is lost"):
            for turn in range(5):
                victim = lab.names[turn % 3]
                asking = lab.names[(turn + 1) % 3]
                time.sleep(2)
                began = time.time()
                lab.kill_daemon(victim)
                taken = cluster.wait_without(victim, asking, began, 5) - began
                expect(taken < 3, f"the view of {asking} came {taken:.3f} s later: it waited for the token")
                deadline(taken, 0.1, f"the view without {victim} came after")
                lab.start(victim)
                cluster.wait_online(*lab.names)
        with suite.step("a daemon that is stopped for 400 ms is not taken for one that has ended"):
            time.sleep(2)
            before = counters(lab)
            for _ in range(4):
                lab.freeze("n3")
                time.sleep(0.4)
                lab.thaw("n3")
                time.sleep(0.5)
            expect(counters(lab) == before, f"views or token losses: {before} before, {counters(lab)} now")
        with suite.step("nor when somebody forges its host's refusals meanwhile"):
            forgers = [lab.spawn("host", "python3", "-c", FORGER, lab.address(node, net), str(5405 + net),
                                 lab.address("n3", net), "3") for node in ("n1", "n2") for net in (0, 1)]
            for _ in range(4):
                lab.freeze("n3")
                time.sleep(0.4)
                lab.thaw("n3")
                time.sleep(0.3)
            for forger in forgers:
                expect(forger.wait() == 0, "a forger failed")
            expect(counters(lab) == before, f"views or token losses: {before} before, {counters(lab)} now")


if __name__ == "__main__":
    main("links", two_networks, active, rr, groups, ipv6, eight_links, late_addresses, new_interfaces, ends_of_processes)

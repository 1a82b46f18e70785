#!/usr/bin/env python3
"""The ring is changed while it runs: corosync.conf read again, links and nodes added and removed, the key rotated. All the
while configuration changes are made, and no view comes or goes but by nodes that do."""
import os
import re
import subprocess
import threading
import time

from lab.clusters.ring import all_links, counters, key, reload
from lab.harness import Cluster, expect, main, own_ring, rewrite, wait_for
from lab.scenarios.links import work

# Prints the code points of the UDP packets that leave within a second, on any interface.
MARKS = r"""
import socket, time
s = socket.socket(socket.AF_PACKET, socket.SOCK_DGRAM, socket.htons(3)); s.settimeout(0.2)
marks, end = set(), time.time() + 1
while time.time() < end:
    try: p, (_, protocol, kind, *_) = s.recvfrom(65535)
    except TimeoutError: continue
    if kind != socket.PACKET_OUTGOING: continue
    if protocol == 0x0800 and p[9] == 17: marks.add(p[1] >> 2)
    if protocol == 0x86dd and p[6] == 17: marks.add(int.from_bytes(p[:2], "big") >> 6 & 63)
print(*sorted(marks))
"""


def sent_marks(lab):
    return lab.exec("n1", "python3", "-c", MARKS, check=True).stdout.strip()


class Working:
    """Changes of the configuration, one after another, until the block ends."""

    def __init__(self, lab, seconds):
        self.error = None
        self.thread = threading.Thread(target=self.run, args=(lab, seconds))

    def run(self, lab, seconds):
        try:
            work(lab, seconds)
        except Exception as error:  # pylint: disable=broad-except
            self.error = error

    def __enter__(self):
        self.thread.start()

    def __exit__(self, *_):
        self.thread.join()
        if self.error:
            raise self.error


@own_ring("the agreed reload")
def reloads(suite):
    with suite.laboratory(3, nets=2) as lab:
        cluster = Cluster(lab)
        cluster.wait_online(*lab.names)
        wait_for(lambda: all_links(lab, {0: True, 1: True}), 5, "all links connected")
        before = counters(lab)
        with suite.step("a file that differs on one node changes nothing, and the answer names the node"):
            rewrite(lab, lambda text: text.replace("version: 2", "version: 2\n  token: 3000"), ["n1", "n3"])
            refused = reload(lab)
            expect(refused.returncode != 0 and "n2" in refused.stderr, refused.stdout + refused.stderr)
        with suite.step("corosync-cfgtool -R: another token timeout, without a change of the view"):
            rewrite(lab, lambda text: text.replace("version: 2", "version: 2\n  token: 3000"), ["n2"])
            with Working(lab, 1):
                done = reload(lab)
            expect(done.returncode == 0 and done.stdout == "Reloading corosync.conf...\nDone\n", done.stdout + done.stderr)
            expect(counters(lab) == before, f"{before} before, {counters(lab)} now")
        with suite.step("a file that is wrong changes nothing, and the answer names the line"):
            rewrite(lab, lambda text: text.replace("token: 3000", "token: soon"))
            refused = reload(lab)
            expect(refused.returncode != 0 and "line" in refused.stderr and "soon" in refused.stderr, refused.stderr)
            rewrite(lab, lambda text: text.replace("token: soon", "token: 1000"))
        with suite.step("crm cluster reload: link 1 is removed"):
            rewrite(lab, lambda text: re.sub(r"(ring1_addr)", r"#\1", text))
            with Working(lab, 1):
                lab.exec("n2", "crm", "cluster", "reload", check=True)
            wait_for(lambda: all_links(lab, {0: True}), 3, "link 0 alone")
            expect(counters(lab) == before, f"{before} before, {counters(lab)} now")
        with suite.step("link 1 is added, and carries the ring when link 0 is cut"):
            rewrite(lab, lambda text: re.sub(r"#(ring1_addr)", r"\1", text))
            with Working(lab, 1):
                expect(reload(lab, "n3").returncode == 0, "the reload failed")
            wait_for(lambda: all_links(lab, {0: True, 1: True}), 3, "both links")
            for node in lab.names:
                lab.cut(node, net=0)
            work(lab, 2)
            expect(counters(lab) == before, f"{before} before, {counters(lab)} now")
            lab.heal()
        with suite.step("an address that its host does not have is refused, for it would cut that node off"):
            rewrite(lab, lambda text: text.replace("10.77.0.2\n", "10.77.0.99\n"))
            refused = reload(lab)
            expect(refused.returncode != 0 and "n2: this host does not have the address 10.77.0.99" in refused.stderr,
                   refused.stdout + refused.stderr)
            rewrite(lab, lambda text: text.replace("10.77.0.99\n", "10.77.0.2\n"))
        with suite.step("crm cluster reload: link 0 is removed, and added again"):
            rewrite(lab, lambda text: re.sub(r"(ring0_addr)", r"#\1", text))
            with Working(lab, 1):
                lab.exec("n2", "crm", "cluster", "reload", check=True)
            wait_for(lambda: all_links(lab, {1: True}), 3, "link 1 alone")
            rewrite(lab, lambda text: re.sub(r"#(ring0_addr)", r"\1", text))
            lab.exec("n2", "crm", "cluster", "reload", check=True)
            wait_for(lambda: all_links(lab, {0: True, 1: True}), 3, "both links")
            expect(counters(lab) == before, f"{before} before, {counters(lab)} now")
        with suite.step("all nodes are told at once, as Ansible does: all are done; the new node is known to the CIB"):
            rewrite(lab, lambda text: text.rstrip()[:-1] + "  node {\n    ring0_addr: 10.77.0.4\n    name: n4\n"
                                                           "    nodeid: 4\n  }\n}\n")
            asked = [lab.spawn(n, "corosync-cfgtool", "-R", stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True)
                     for n in lab.names]
            for node, process in zip(lab.names, asked):
                said = process.communicate(timeout=30)[0]
                expect(process.returncode == 0, f"{node}: {said}")
            wait_for(lambda: 'uname="n4"' in lab.exec("n2", "cibadmin", "-Ql", "-o", "nodes").stdout, 3, "n4 in the CIB")
            shown = lab.exec("n1", "crm_mon", "-1").stdout
            expect("n4" in shown and "UNCLEAN" not in shown, f"it would be fenced before it has joined:\n{shown}")
            rewrite(lab, lambda text: re.sub(r"  node \{[^}]*name: n4[^}]*\}\n", "", text))
            expect(reload(lab).returncode == 0, "n4 was not removed")
        with suite.step("packets become smaller with netmtu, and the log longer with debug"):
            wait_for(lambda: key(lab, "n1", "stats.knet.node2.link0.mtu") == "1500", 5, "packets of 1500 bytes")
            rewrite(lab, lambda text: text.replace("version: 2", "version: 2\n  netmtu: 1300")
                    .replace("timestamp: hires", "timestamp: hires\n  debug: on"))
            expect(reload(lab).returncode == 0, "the reload failed")
            wait_for(lambda: key(lab, "n1", "stats.knet.node2.link0.mtu") == "1300", 3, "packets of 1300 bytes")
            lab.exec("n1", "crm_attribute", "-t", "crm_config", "-n", "debugged", "-v", "1", check=True)
            wait_for(lambda: " debug: " in lab.log("n1"), 3, "what is logged for debugging")
        with suite.step("ip_dscp marks every packet on both links"):
            rewrite(lab, lambda text: text.replace("version: 2", "version: 2\n  ip_dscp: af41", 1))
            expect(reload(lab).returncode == 0, "the reload failed")
            wait_for(lambda: sent_marks(lab) == "34", 10, "only packets with the code point 34")
        with suite.step("a node that runs is not removed; once stopped it is, and expected votes follow"):
            without = lambda text: re.sub(r"  node \{[^}]*name: n3[^}]*\}\n", "", text)
            rewrite(lab, without, ["n1", "n2"])
            refused = reload(lab)
            expect(refused.returncode != 0 and "n3" in refused.stderr, refused.stdout + refused.stderr)
            lab.stop("n3")
            wait_for(lambda: reload(lab).returncode == 0, 5, "a reload without n3", every=0.2)
            votes = lab.exec("n1", "corosync-quorumtool", "-s").stdout
            expect(re.search(r"Expected votes:\s+2\b", votes), votes)


def write_key(lab, node, key):
    path = lab.disk(node, "/etc/corosync/authkey")
    with open(f"{path}.new", "wb") as file:
        file.write(key)
    os.chmod(f"{path}.new", 0o400)
    os.replace(f"{path}.new", path)


@own_ring("the key rotation")
def keys(suite):
    with suite.laboratory(3, token=1000) as lab:
        cluster = Cluster(lab)
        cluster.wait_online(*lab.names)
        before = counters(lab)
        read = lambda node: open(lab.disk(node, "/etc/corosync/authkey"), "rb").read()  # pylint: disable=consider-using-with
        old = read("n1")
        with suite.step("crm cluster rotate-key: every node has the new key, the view stays, changes go on"):
            with Working(lab, 2):
                lab.exec("n1", "crm", "cluster", "rotate-key", check=True)
            wait_for(lambda: len({read(n) for n in lab.names}) == 1 and read("n1") != old, 3, "the same new key everywhere")
            expect(counters(lab) == before, f"{before} before, {counters(lab)} now")
        with suite.step("a new authkey that was copied to all nodes comes into use by a reload"):
            other = os.urandom(256)
            for node in lab.names:
                write_key(lab, node, other)
            expect(reload(lab).returncode == 0 and {read(n) for n in lab.names} == {other}, "the key was not taken as it was")
            expect(counters(lab) == before, f"{before} before, {counters(lab)} now")
        with suite.step("a daemon that is killed and started joins with it"):
            lab.kill_daemon("n2")
            cluster.wait("n1", lambda v: "n2" not in v.online, 5, "n2 gone")
            lab.start("n2")
            cluster.wait_online(*lab.names)
        with suite.step("the key is not stored where a node's next start would not look for it"):
            now = read("n1")
            moved = lambda text: text.replace("version: 2", "version: 2\n  keyfile: /etc/corosync/other")
            rewrite(lab, moved)
            refused = reload(lab)
            expect(refused.returncode != 0 and "keyfile" in refused.stderr, refused.stdout + refused.stderr)
            refused = lab.exec("n1", "crm", "cluster", "rotate-key")
            expect(refused.returncode != 0 and "keyfile" in refused.stdout + refused.stderr, refused.stderr)
            rewrite(lab, lambda text: text.replace("\n  keyfile: /etc/corosync/other", ""))
            expect({read(n) for n in lab.names} == {now}, "a key was stored")
        with suite.step("while a node is away the key is not rotated, and the answer says why"):
            lab.stop("n3")
            cluster.wait("n1", lambda v: "n3" not in v.online, 5, "n3 gone")
            refused = lab.exec("n1", "crm", "cluster", "rotate-key")
            expect(refused.returncode != 0 and "2 of 3" in refused.stderr + refused.stdout, refused.stderr)
        with suite.step("a node that comes with the old key is refused, counted, and named in the log"):
            write_key(lab, "n3", old)
            wait_for(lambda: key(lab, "n1", "stats.refused.key.node_3") is None, 1, "nothing refused yet")
            time.sleep(11)  # Until the old key is forgotten.
            lab.start("n3")
            wait_for(lambda: int(key(lab, "n1", "stats.refused.key.node_3") or 0) > 0, 10, "refused frames of node 3")
            expect("a different cluster key" in lab.log("n1"), lab.log("n1")[-2000:])
            expect(cluster.view("n1").online == ["n1", "n2"], cluster.text("n1"))


@own_ring("the key rotation")
def key_elsewhere(suite):
    path = "/etc/ha.d/systole-test.key"
    with suite.laboratory(2, start=False) as lab:
        if lab.loopback:
            return suite.skip("a keyfile in another folder", "its nodes have no folders of their own but the usual ones")
        read = lambda node: open(lab.disk(node, path), "rb").read()  # pylint: disable=consider-using-with
        with suite.step("a keyfile in another folder is rotated too, on each node by itself"):
            for node in lab.names:
                lab.exec(node, "cp", "-p", "/etc/corosync/authkey", path, check=True)
            old = read("n1")
            rewrite(lab, lambda text: text.replace("version: 2", f"version: 2\n  keyfile: {path}"))
            for node in lab.names:
                lab.start(node)
            Cluster(lab).wait_online(*lab.names)
            lab.exec("n1", "crm", "cluster", "rotate-key", check=True)
            wait_for(lambda: read("n1") == read("n2") != old, 3, "the same new key on both")
        with suite.step("what a node writes is seen neither by the others nor by this host"):
            for written in ("/etc/systole-test", "/root/systole-test", "/var/lib/systole-test", "/opt/systole-test"):
                lab.exec("n1", "touch", written, check=True)
                expect(lab.exec("n2", "test", "-e", written).returncode == 1, f"n2 has {written}")
                expect(not os.path.exists(written), f"this host has {written}")
            expect(not os.path.exists(path), f"this host has {path}")
            expect(lab.exec("n1", "touch", "/usr/systole-test").returncode != 0, "n1 can write this host's /usr")
    return None


SILENT = "import socket, time; s = socket.socket(2, 2); s.bind(('10.77.0.1', 53)); print(flush=True); time.sleep(600)"


@own_ring("the agreed reload")
def silent_dns(suite):
    with suite.laboratory(3, token=1000) as lab:
        if lab.loopback:
            return suite.skip("names that DNS does not tell", "it needs namespaces")
        cluster = Cluster(lab)
        cluster.wait_online(*lab.names)
        before = counters(lab)
        server = lab.spawn("n1", "python3", "-c", SILENT, stdout=subprocess.PIPE)
        server.stdout.readline()
        for node in lab.names:
            lab.exec(node, "sh", "-c", "echo nameserver 10.77.0.1 >/run/resolv.conf && "
                                       "mount --bind /run/resolv.conf /etc/resolv.conf", check=True)
        with suite.step("a name that /etc/hosts has, with IPv4 alone, is not asked of a silent DNS"):
            rewrite(lab, lambda text: text.replace("ring0_addr: 10.77.0.2\n", "ring0_addr: n2\n"))
            began = time.monotonic()
            done = reload(lab)
            expect(done.returncode == 0, done.stdout + done.stderr)
            expect(time.monotonic() - began < 4, f"it took {time.monotonic() - began:.1f} s")
        with suite.step("a new node's name that only n1 knows: the reload is refused in time, and every daemon goes on"):
            lab.exec("n1", "sh", "-c", "echo 10.77.0.4 n4 >>/etc/hosts", check=True)
            rewrite(lab, lambda text: text.rstrip()[:-1] + "  node {\n    ring0_addr: n4\n    name: n4\n    nodeid: 4\n  }\n}\n")
            refused = reload(lab)
            expect(refused.returncode != 0 and "/etc/hosts" in refused.stderr, refused.stdout + refused.stderr)
            time.sleep(8)  # A main loop that hangs is ended after 15 s.
            expect(counters(lab) == before, f"{before} before, {counters(lab)} now")
        lab.end_of(server)
    return None


def warnings(suite):
    with suite.laboratory(1) as lab:
        Cluster(lab).wait_online("n1")
        with suite.step("an option that is mistyped is told to who asks for the reload"):
            rewrite(lab, lambda text: text.replace("version: 2", "version: 2\n  tokn: 3000"))
            for command in (["crm", "cluster", "reload"], ["corosync-cfgtool", "-R"]):
                done = lab.exec("n1", *command)
                expect(done.returncode == 0 and "tokn" in done.stderr, done.stdout + done.stderr)
        with suite.step("a node with an IPv6 address among IPv4 ones is refused"):
            rewrite(lab, lambda text: text.rstrip()[:-1] + "  node {\n    ring0_addr: fd00::4\n    name: n4\n    nodeid: 4\n  }\n}\n")
            done = reload(lab)
            expect(done.returncode != 0 and "link 0 node n4 has the IPv6 address" in done.stderr, done.stdout + done.stderr)


@own_ring("the comparison of node lists")
def longer_nodelist(suite):
    with suite.laboratory(5, start=False) as lab:
        if lab.loopback:
            return suite.skip("two nodelists in one cluster", "it needs namespaces")
        cluster = Cluster(lab)
        old, new = ["n1", "n2", "n3"], ["n3", "n4", "n5"]
        with open(lab.disk("n1", "/etc/corosync/corosync.conf"), encoding="utf-8") as file:
            of_five = file.read()
        rewrite(lab, lambda text: re.sub(r"  node \{[^}]*name: n[45][^}]*\}\n", "", text), old)
        for node in old:
            lab.start(node)
        cluster.wait_online(*old)
        with suite.step("two nodes are added to the file, and one node restarted: never do both sides of a cut have quorum"):
            rewrite(lab, lambda _: of_five)
            lab.stop("n3")
            lab.start("n3")
            cluster.wait_online(*old)
            expect("different nodelists" in lab.log("n1"), lab.log("n1")[-2000:])
            for node in ("n4", "n5"):
                lab.start(node)
            for node in ("n1", "n2"):
                for other in new:
                    lab.cut(node, other)
            wait_for(lambda: cluster.views("n3")[-1].members == new, 20, "n3 n4 n5 in one view")
            wait_for(lambda: cluster.views("n1")[-1].members == ["n1", "n2"], 20, "n1 n2 in the other")
            expect(not cluster.views("n3")[-1].quorate and not cluster.views("n1")[-1].quorate, lab.log("n1")[-2000:])
            expect("start-without n1 n2" in lab.log("n3"), lab.log("n3")[-2000:])
    return None


def renamed(suite):
    with suite.laboratory(3) as lab:
        cluster = Cluster(lab)
        cluster.wait_online(*lab.names)
        with suite.step("a node that was stopped comes back with a new name, and resources start there"):
            lab.stop("n3")
            cluster.wait("n1", lambda v: v.online == ["n1", "n2"], 10, "n3 gone")
            rewrite(lab, lambda text: text.replace("name: n3", "name: web3"))
            expect(reload(lab).returncode == 0, "the reload failed")
            lab.start("n3")
            cluster.wait("n1", lambda v: v.online == ["n1", "n2", "web3"], 10, "web3 online")
            cluster.load("n1", "property stonith-enabled=false", "primitive d ocf:pacemaker:Dummy", "location l d inf: web3")
            cluster.wait_running("d", "web3", seconds=10)
        with suite.step("it stops under that name"):
            lab.exec("n3", "crm", "cluster", "stop", check=True, timeout=30)
            cluster.wait("n1", lambda v: v.online == ["n1", "n2"], 5, "web3 gone")


@own_ring("the nodelist")
def outdated_file(suite):
    with suite.laboratory(3, options={"totem.config_version": "2"}, start=False) as lab:
        cluster = Cluster(lab)
        health = lambda node: lab.exec(node, "crm", "cluster", "health").stdout
        with open(lab.disk("n1", "/etc/corosync/corosync.conf"), encoding="utf-8") as file:
            newer = file.read()
        with suite.step("n1's file is from before n3 was added: n3 joins all the same, and n1 as DC gives it a service"):
            older = re.sub(r"  node \{[^}]*name: n3[^}]*\}\n", "", newer).replace("config_version: 2", "config_version: 1")
            rewrite(lab, lambda _: older, ["n1"])
            for node in ("n1", "n2"):
                lab.start(node)
            cluster.wait_online("n1", "n2")
            lab.start("n3")
            cluster.wait_online(*lab.names)
            cluster.load("n1", "property stonith-enabled=false", "primitive web ocf:pacemaker:Dummy", "location home web 100: n3")
            cluster.wait_running("web", "n3")
        with suite.step("every member's health check names n1, and gives no advice on votes"):
            for node in lab.names:
                # The versions are announced just after the view, and a daemon reuses the ring's status for 100 ms.
                wait_for(lambda n=node: "older corosync.conf" in health(n), 2, f"{node} to report an older file")
                text = health(node)
                expect("WRONG  nodes    n1 (1) runs with an older corosync.conf" in text, text)
                expect("quorumtool" not in text and "two_node" not in text, text)
        with suite.step("the advised reload ends that"):
            rewrite(lab, lambda _: newer, ["n1"])
            lab.exec("n1", "crm", "cluster", "reload", check=True)
            for node in lab.names:
                wait_for(lambda n=node: "older corosync.conf" not in health(n), 15, "no word of an older file", every=0.3)


if __name__ == "__main__":
    main("ring-changes", reloads, keys, key_elsewhere, silent_dns, warnings, longer_nodelist, renamed, outdated_file)

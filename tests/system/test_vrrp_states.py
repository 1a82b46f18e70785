#!/usr/bin/env python3
"""vrrp-notify with a name runs keepalived's scripts in keepalived's order. tests/keepalived compares the two."""
import os
import pathlib
import time

from lab.harness import Cluster, expect, main, rewrite, wait_for

ADDRESS, PATIENCE = "10.77.0.100", 60
LISTENING = 3 * 1  # Without the skew time. Corosync takes up to 2.5 s to rejoin, and the listening must outlast that.
NOTE = """#!/bin/sh
echo "$(date +%s.%N) $(uname -n) $3" >>/run/lab/scripts
while [ -e /srv/slow ]; do sleep 0.1; done
"""
RESOURCES = f"""
property stonith-enabled=false
primitive ip ocf:systole:IPaddr2 params ip={ADDRESS} nic=eth0 check_link_status=false op monitor interval=10s
group db ip
primitive check ocf:systole:vrrp-track params name=track-check script="test ! -e /srv/broken" op monitor interval=1s
clone check-clone check meta priority=INFINITY
primitive notify ocf:systole:vrrp-notify params name=vrrp-db advert_int=1 interfaces=eth0 fault_attributes=track-check \
    notify=/srv/note notify_master_rx_lower_pri="/srv/note - - RIVAL" \
    op monitor interval=3s role=Unpromoted op monitor interval=4s role=Promoted
clone notify-clone notify meta promotable=true priority=INFINITY
location needs-check db rule -inf: not_defined track-check or track-check eq 0
location needs-vrrp db rule -inf: not_defined vrrp-db or vrrp-db eq 0
location prefers-n1 db 150: n1
location prefers-n2 db 100: n2
colocation with-db inf: notify-clone:Promoted db
order after-db Mandatory: db:start notify-clone:promote symmetrical=false
"""
# As that of a sync group, this notifier follows the addresses that another one bans.
FOLLOWER = """
primitive together ocf:systole:vrrp-notify params name=vrrp-together type=GROUP fault_attributes=track-check notify=/srv/follow \
    op monitor interval=3s role=Unpromoted op monitor interval=4s role=Promoted
clone together-clone together meta promotable=true priority=INFINITY
colocation together-with-db inf: together-clone:Promoted db
order together-after-db Mandatory: db:start together-clone:promote symmetrical=false
"""
FOLLOW = """#!/bin/sh
echo "$3" >>/srv/followed
while [ -e /srv/slow-follower ]; do sleep 0.1; done
"""
# The tracker tells the keepers in the order of their names, and waits for this one in vain.
MUTE_KEEPER = """
import os, socket, time
mute = socket.socket(socket.AF_UNIX)
mute.bind("/run/resource-agents/vrrp-notify-silent.sock")
mute.listen()
if os.fork() == 0:
    os.closerange(0, 3)
    time.sleep(60)
"""


class Pair:
    def __init__(self, lab):
        self.lab, self.cluster, self.seen = lab, Cluster(lab), 0
        self.trace = pathlib.Path(lab.shared("scripts"))
        self.trace.touch()
        for node in lab.names:
            lab.write(node, "/srv/note", NOTE, 0o755)

    def news(self):
        return [line.split() for line in self.trace.read_text().splitlines()[self.seen:]]

    def states(self, node):
        return " ".join(state for _, where, state in self.news() if where == node)

    def rests(self, holder, n1="", n2=""):
        """Waits for exactly these scripts, and returns when each began."""
        def now():
            return self.cluster.holders(ADDRESS), self.states("n1"), self.states("n2")
        wanted = ([holder], n1, n2)
        wait_for(lambda: now() == wanted, PATIENCE, wanted, 0.1, lambda: f"{now()}\n{self.cluster.text(holder)}")
        self.cluster.idle(holder)
        expect(now() == wanted, now())
        news = self.news()
        self.seen += len(news)
        return {f"{node} {state}": float(began) for began, node, state in news}

    def wait_ready(self, node):
        wait_for(lambda: 'value="1"' in self.lab.exec(node, "attrd_updater", "-Q", "-n", "vrrp-db").stdout, PATIENCE,
                 f"the end of {node}'s listening", 0.1)

    def keeper(self, node):
        """Its process id inside the node."""
        return self.lab.exec(node, "pgrep", "-x", "systole-vrrp").stdout.strip()


def faults(suite, lab, pair):
    with suite.step("a failed check makes the holder FAULT, and its script does not delay the address"):
        lab.write("n1", "/srv/slow", "")
        lab.write("n1", "/srv/broken", "")
        pair.rests("n2", n1="FAULT", n2="MASTER")
        expect(lab.exec("n1", "pgrep", "-x", "note").stdout, "the script has ended")
        os.unlink(lab.disk("n1", "/srv/slow"))
    with suite.step("a recovered node is BACKUP and listens, and the old holder's script comes before its MASTER"):
        os.unlink(lab.disk("n1", "/srv/broken"))
        began = pair.rests("n1", n1="BACKUP MASTER", n2="BACKUP")
        expect(began["n1 BACKUP"] + LISTENING < began["n2 BACKUP"] < began["n1 MASTER"], began)
    with suite.step("a lost carrier is a FAULT before the other node takes over, and its return is a recovery"):
        cable = lab.unplug("n1")
        began = pair.rests("n2", n1="FAULT", n2="MASTER")
        expect(began["n1 FAULT"] < began["n2 MASTER"], began)
        lab.heal(cable)
        pair.rests("n1", n1="BACKUP MASTER", n2="BACKUP")
    with suite.step("after a split, the node that stays MASTER is told"):
        cut = lab.cut("n1")
        wait_for(lambda: pair.states("n2") == "MASTER", PATIENCE, "a second MASTER")
        lab.heal(cut)
        pair.rests("n1", n1="RIVAL", n2="MASTER BACKUP")
    with suite.step("the loser then withdraws its word, which a later MASTER would take for another split"):
        wait_for(lambda: "vrrp-db-yielded" not in lab.exec("n2", "cibadmin", "-Q", "--xpath", "//node_state[@uname='n2']",
                                                           check=True).stdout, PATIENCE,
                 "the end of the attribute", 0.2)
    with suite.step("a node whose check has recovered in a split does not take the other side's old result for news"):
        lab.write("n2", "/srv/broken", "")
        pair.rests("n1", n2="FAULT")
        lab.cut("n2")
        os.unlink(lab.disk("n2", "/srv/broken"))
        wait_for(lambda: pair.states("n2") == "BACKUP MASTER", PATIENCE, "a second MASTER")
        pair.cluster.crm("n1", "node", "attribute", "n1", "set", "newer", "yes")  # The CIB of n1 is then chosen.
        lab.slow("n2", 30)  # This cable ends the split, and keeps the old result in the CIB for long enough to be seen.
        pair.rests("n1", n1="RIVAL", n2="BACKUP MASTER BACKUP")
        lab.heal()


def chores(suite, lab, pair):
    with suite.step("changed parameters run no script and no second promotion, even if they cut each other's transitions short"):
        promotions = lab.log("n1").count("promote of notify")
        lab.exec("n1", "sh", "-ec", "for i in $(seq 10); do crm resource param notify set notify_stop true$i; done", check=True)
        pair.cluster.crm("n1", "-w", "resource", "param", "notify", "set", "notify_stop", "true")
        pair.rests("n1")
        expect(lab.log("n1").count("promote of notify") == promotions > 0, "the MASTER was promoted again")
    with suite.step("a keeper that is killed is replaced, and no script runs"):
        for node in lab.names:
            old = pair.keeper(node)
            lab.exec(node, "kill", "-KILL", old, check=True)
            wait_for(lambda node=node, old=old: pair.keeper(node) not in ("", old), PATIENCE, "a new keeper", 0.2)
        pair.wait_ready("n2")
        pair.rests("n1")
    with suite.step("a check with pgrep -f does not find the resource's name in the keeper's arguments"):
        expect("notify" not in (words := lab.exec("n1", "cat", f"/proc/{pair.keeper('n1')}/cmdline", check=True).stdout), words)
    with suite.step("a refresh runs no script, and in a maintenance neither does a lost carrier or a restart of the daemons"):
        pair.cluster.crm("n1", "-w", "resource", "refresh")
        pair.rests("n1")
        pair.cluster.load("n1", "property maintenance-mode=true")
        pair.rests("n1")
        cable = lab.unplug("n1")
        time.sleep(1.2)  # The kernel reports a carrier at most once a second.
        lab.heal(cable)
        for node in lab.names:
            lab.stop(node)
            lab.start(node)
            pair.cluster.wait_online(*lab.names)
        pair.cluster.load("n1", "property maintenance-mode=false")
        pair.rests("n1")
    with suite.step("a standby runs only STOP, and leaves no process"):
        pair.cluster.crm("n2", "node", "standby", "n1")
        pair.rests("n2", n1="STOP", n2="MASTER")
        wait_for(lambda: not pair.keeper("n1"), PATIENCE, "the end of the keeper", 0.2)
        pair.cluster.crm("n2", "node", "online", "n1")
        pair.rests("n1", n1="BACKUP MASTER", n2="BACKUP")


def slow_boot(suite, lab, pair):
    with suite.step("without preemption, a node that boots behind a slow switch port leaves the holder alone"):
        pair.cluster.load("n1", "rsc_defaults resource-stickiness=1000")
        pair.cluster.crm("n1", "-w", "resource", "param", "notify", "set", "advert_int", "3")
        lab.kill("n1")
        pair.rests("n2", n2="MASTER")
        port = lab.cut("n1")
        lab.start("n1")
        wait_for(lambda: pair.states("n1"), PATIENCE, "the first script of n1")
        time.sleep(1)
        lab.heal(port)
        pair.cluster.wait_online("n1", "n2")
        pair.wait_ready("n1")
        pair.rests("n2", n1="BACKUP")


def sync_group(suite, lab, pair):
    def followed():
        return lab.exec("n2", "cat", "/srv/followed").stdout.split()

    with suite.step("a notifier that hears of a failed check after another one is FAULT without being BACKUP first"):
        for node in lab.names:
            lab.write(node, "/srv/follow", FOLLOW, 0o755)
        pair.cluster.load("n2", FOLLOWER)
        wait_for(lambda: followed() == ["BACKUP", "MASTER"], PATIENCE, "the second notifier's MASTER", 0.1, followed)
        lab.exec("n2", "python3", "-c", MUTE_KEEPER, check=True)
        lab.write("n2", "/srv/broken", "")
        pair.rests("n1", n1="MASTER", n2="FAULT")
        wait_for(lambda: "FAULT" in followed(), PATIENCE, "the second notifier's FAULT", 0.1, followed)
        expect(followed() == ["BACKUP", "MASTER", "FAULT"], followed())
    with suite.step("after a lost carrier, a script for MASTER also waits for the scripts of the old holder's other notifier"):
        for node in lab.names:
            lab.exec(node, "sh", "-ec", "ip link add spare type veth peer name far; ip link set spare up; ip link set far up",
                     check=True)
        os.unlink(lab.disk("n2", "/srv/broken"))
        pair.wait_ready("n2")
        for notifier in ("notify", "together"):
            pair.cluster.crm("n1", "-w", "resource", "param", notifier, "set", "interfaces", "spare")
        pair.rests("n1", n2="BACKUP")
        lab.write("n1", "/srv/slow", "")
        lab.write("n1", "/srv/slow-follower", "")  # With the advert_int of slow_boot, MASTER waits for up to 9.6 s.
        lab.exec("n1", "ip", "link", "set", "far", "down", check=True)
        wait_for(lambda: 'value="MASTER"' in lab.exec("n2", "attrd_updater", "-Q", "-n", "vrrp-db-state").stdout, PATIENCE,
                 "the new MASTER", 0.1)
        os.unlink(lab.disk("n1", "/srv/slow"))
        time.sleep(1.5)
        released = time.time()
        os.unlink(lab.disk("n1", "/srv/slow-follower"))
        began = pair.rests("n2", n1="FAULT", n2="MASTER")
        expect(began["n2 MASTER"] > released, (began, released))


def states(suite):
    with suite.laboratory(2, two_node=True, start=False) as lab:
        if lab.loopback:
            return suite.skip("states", "the nodes have no namespaces of their own")
        pair = Pair(lab)
        with suite.step("both nodes are BACKUP first, and the preferred one listens before it is MASTER"):
            rewrite(lab, lambda text: text.replace("two_node: 1", "two_node: 1\n    wait_for_all: 0"))
            for node in lab.names:
                lab.start(node)
            pair.cluster.wait_online(*lab.names)
            pair.cluster.load("n1", RESOURCES)
            began = pair.rests("n1", n1="BACKUP MASTER", n2="BACKUP")
            expect(began["n1 BACKUP"] + LISTENING < began["n1 MASTER"], began)
        faults(suite, lab, pair)
        chores(suite, lab, pair)
        slow_boot(suite, lab, pair)
        return sync_group(suite, lab, pair)


if __name__ == "__main__":
    main("vrrp-states", states)

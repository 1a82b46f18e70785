#!/usr/bin/env python3
"""The long cases of tests/system/test_address_recovery.py. They run in namespaces, and need no IPVS."""
import time

from lab.clusters.address_pair import ADDRESS, PATIENCE, VIP, Pair, running_pair
from lab.harness import expect, main, wait_for
from lab.neighbour import neighbour_of

MONITORED, HOME = f"{VIP} op monitor interval=1s", "location home vip 100: n1"
MAC = "00:00:5e:00:01:07"


def flapping(suite):
    with running_pair(suite) as pair:
        if not pair:
            return
        with suite.step("the address and its service move to the node that has a carrier, and back when the carrier returns"):
            pair.cluster.load("n1", MONITORED, "primitive app ocf:pacemaker:Dummy", "group site vip app",
                              "location home site 100: n1")
            pair.settle("n1")
            pair.unplug("n1")
            pair.settle("n2")
            pair.lab.heal()
            pair.settle("n1")
            expect(not pair.cluster.view("n1").failures and pair.starts("app") == 3, pair.cluster.text("n1"))
        with suite.step("a link that goes on flapping costs one more move"):
            pair.unplug("n1")
            pair.settle("n2")
            for _ in range(6):
                pair.lab.heal()
                time.sleep(4)
                pair.unplug("n1")
                time.sleep(2)
            expect(pair.starts() == 4, pair.lab.log("n1"))
        with suite.step("the flapping node does not wait when the address runs nowhere"):
            pair.lab.heal()
            pair.unplug("n2")
            pair.held_by("n1", seconds=20)
        with suite.step("the other node is usable again when its carrier returns, and nothing restarts for that"):
            pair.cluster.idle("n1")
            starts = pair.starts("app")
            pair.lab.heal()
            pair.wait_count("0", "n1", "n2")
            pair.cluster.idle("n1")
            expect(pair.starts("app") == starts, pair.lab.log("n1"))


def restarted_in_place(suite):
    with running_pair(suite) as pair:
        if not pair:
            return
        with suite.step("clearing the failure of an address that runs there again restarts nothing"):
            pair.cluster.load("n1", MONITORED, "primitive app ocf:pacemaker:Dummy", "group site vip app",
                              "location only site -inf: n2")
            pair.settle("n1")
            pair.unplug("n1")
            wait_for(lambda: "monitor of vip on n1 failed" in pair.lab.log("n1"), PATIENCE, "the failure")
            pair.lab.heal()  # The start waits a second for the carrier.
            wait_for(lambda: pair.starts("app") == 2, PATIENCE, "the restart")
            pair.wait_count("0", "n1")
            pair.cluster.idle("n1")
            expect((pair.starts(), pair.starts("app")) == (2, 2), pair.lab.log("n1"))
        with suite.step("with on-fail=block, the failure stays"):
            pair.cluster.load("n1", f"{MONITORED} on-fail=block")
            pair.cluster.idle("n1")
            pair.unplug("n1")
            pair.wait_count("1", "n1")
            pair.lab.heal()
            time.sleep(4)
            expect(pair.count("n1") == "1", pair.cluster.text("n1"))


def whole_switch(suite):
    with suite.laboratory(2, two_node=True) as lab:
        if lab.loopback:
            return suite.skip("whole_switch", "this host permits no network namespaces")
        pair = Pair(lab)
        with suite.step("the address returns after the ring has been cut together with it"):
            pair.cluster.load("n1", MONITORED, HOME)
            pair.settle("n1")
            pair.unplug("n1", "n2")
            wait_for(lambda: all(f"start of vip on {node} failed" in lab.log(node) for node in lab.names), PATIENCE, "the failures")
            lab.heal()
            pair.cluster.wait_online("n1", "n2", seconds=PATIENCE)
            pair.wait_count("0", "n1", "n2")
            pair.settle("n1")


def lost_network(suite):
    with running_pair(suite) as pair:
        if not pair:
            return
        with suite.step("the address returns with its network, also if the daemon has crashed meanwhile"):
            pair.cluster.load("n1", f"{VIP} op monitor interval=1h", "location only vip -inf: n1")
            pair.settle("n2")
            pair.shell("n2", "ip -4 address flush dev eth0")
            pair.wait_count("INFINITY", "n2")
            pair.lab.kill_daemon("n2")
            pair.lab.start("n2")
            pair.cluster.wait_online("n1", "n2", seconds=PATIENCE)
            pair.cluster.idle("n1")
            pair.shell("n2", "ip address add 10.77.0.2/24 dev eth0")
            pair.settle("n2")
            pair.wait_count("0", "n2")


def repeated_deletion(suite):
    with running_pair(suite) as pair:
        if not pair:
            return
        pair.cluster.load("n1", f"{VIP} op monitor interval=1h", HOME)
        pair.settle("n1")
        enemy = pair.lab.spawn("n1", "sh", "-c", f"while :; do ip address delete {ADDRESS}/24 dev eth0 2>/dev/null; sleep 1; done")
        try:
            with suite.step("an address that is deleted again and again moves after its third failure"):
                pair.settle("n2")
                expect(pair.starts() == 4, pair.lab.log("n1"))
            with suite.step("if it cannot leave that node, it restarts there with growing pauses"):
                pair.shell("n1", "crm node standby n2")
                wait_for(lambda: pair.starts() >= 7, PATIENCE, "three more starts")
                starts = pair.starts()
                time.sleep(10)
                expect(pair.starts() <= starts + 2, pair.lab.log("n1"))
        finally:
            pair.lab.end_of(enemy)
        with suite.step("a cleanup ends the pause"):
            pair.shell("n1", "crm resource cleanup vip")
            pair.settle("n1")


def remote_node(suite):
    with running_pair(suite, remotes=1) as pair:
        if not pair:
            return
        with suite.step("on a remote node, a deleted address returns long before its next monitor"):
            pair.lab.write("r1", "/etc/corosync/remote-key", pair.shell("n1", "systole-remote --print-key r1"))
            pair.lab.start("r1")
            pair.cluster.load("n1", f"primitive r1 ocf:pacemaker:remote params server={pair.lab.address('r1', 1)}",
                              f"{VIP} op monitor interval=1h", "location only vip rule -inf: #uname ne r1")
            pair.settle("r1")
            pair.shell("r1", f"ip address delete {ADDRESS}/24 dev eth0")
            pair.settle("r1")
        with suite.step("it returns with the carrier, and the earlier failure still counts"):
            pair.shell("n1", "crm -w configure monitor vip 1s")
            pair.unplug("r1")
            pair.wait_count("INFINITY", "r1")
            pair.held_by()
            pair.lab.heal()
            pair.settle("r1")
            pair.wait_count("1", "r1")


def macvlan_parent(suite):
    with running_pair(suite) as pair:
        if not pair:
            return
        if pair.lab.exec("n1", *"ip link add link eth0 name upper up type macvlan mode bridge".split()).returncode != 0:
            return suite.skip("macvlan_parent", "the kernel has no macvlan")
        settings = "ip -o link | wc -l; cat /proc/sys/net/ipv4/conf/[eu]*/arp_ignore /proc/sys/net/ipv4/conf/[eu]*/arp_announce"
        before = pair.shell("n1", settings)
        with suite.step("with a macvlan as nic, only the virtual MAC address answers for the address"):
            pair.cluster.load("n1", f"{VIP} nic=upper cidr_netmask=24 virtual_mac={MAC} op monitor interval=1s",
                              "location only vip -inf: n2")
            pair.settle("n1")
            with neighbour_of(pair.lab) as client:
                pair.shell("host", "ip neighbour flush all")
                expect(client.ask(ADDRESS) == "n1", "there is no answer")
                expect({claim.mac for claim in client.claims(ADDRESS)} == {MAC}, client.claims(ADDRESS))
        with suite.step("the stop leaves no interface and no setting"):
            pair.shell("n1", "crm -w resource stop vip")
            expect(pair.shell("n1", settings) == before and not pair.cluster.view("n1").failures,
                   pair.shell("n1", "ip link; crm status"))


if __name__ == "__main__":
    main("address-troubles", flapping, restarted_in_place, whole_switch, lost_network, repeated_deletion, remote_node,
         macvlan_parent)

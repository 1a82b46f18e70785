#!/usr/bin/env python3
"""An address comes back without a command: after its deletion, a lost carrier, or a conflict. tests/lvs has the long cases."""
import re
import time

from lab.clusters.address_pair import ADDRESS, PATIENCE, VIP, running_pair
from lab.clusters.cib_file import cib_file
from lab.files import LAB_AGENTS
from lab.harness import expect, main


def deletions(suite, pair):
    with suite.step("deleted addresses of both families return long before their next monitors"):
        pair.cluster.load("n1", f"{VIP} op monitor interval=1h", "location home vip 100: n1", "location home6 vip6 100: n1",
                          "primitive vip6 ocf:systole:IPaddr2 params ip=fd77::100 nic=eth0 cidr_netmask=64 op monitor interval=1h")
        pair.settle("n1")
        pair.settle("n1", "fd77::100")
        pair.shell("n1", f"ip address delete {ADDRESS}/24 dev eth0; ip address delete fd77::100/64 dev eth0")
        pair.settle("n1")
        pair.settle("n1", "fd77::100")
        expect((pair.count("n1"), pair.count("n1", "vip6")) == ("1", "1"), pair.cluster.text("n1"))
    with suite.step("an orderly stop of an address is no failure"):
        pair.shell("n1", "crm -w resource stop vip6")
        expect(pair.count("n1", "vip6") == "1" and pair.starts() == 2, pair.cluster.text("n1"))


def obstacles(suite, pair):
    with suite.step("after both nodes have lost their carrier, it returns with the carrier, and the earlier failure still counts"):
        pair.shell("n1", "crm -w configure monitor vip 1s")
        pair.unplug("n1", "n2")
        pair.wait_count("INFINITY", "n1", "n2")
        pair.held_by()
        pair.lab.heal()
        pair.wait_count("0", "n2")
        pair.wait_count("1", "n1")
        pair.settle("n1")
    with suite.step("it is refused while another host has it, and starts when that host gives it up"):
        pair.shell("n1", "crm -w resource stop vip")
        pair.shell("host", f"ip address add {ADDRESS}/24 dev eth0")
        pair.shell("n1", "crm resource start vip")
        pair.wait_count("INFINITY", "n1", "n2")
        time.sleep(2)
        expect(pair.lab.log("n2").count(f"start of vip on n2 failed: rc 1 {ADDRESS}") == 1 and not pair.cluster.holders(ADDRESS),
               pair.lab.log("n2"))
        pair.shell("host", f"ip address delete {ADDRESS}/24 dev eth0")
        pair.cluster.wait_running("vip", seconds=PATIENCE)


def proxies(suite, pair):
    def start(address, before=""):
        """The MAC address for which the agent refuses the address on n1, if it does."""
        said = pair.shell("n1", f"{before}\nexport OCF_RESKEY_ip={address} OCF_RESKEY_nic=eth0 OCF_RESKEY_conflict_check=200\n"
                                f"{LAB_AGENTS}/systole/IPaddr2 start 2>&1 && echo started; {LAB_AGENTS}/systole/IPaddr2 stop")
        return "" if said.endswith("started\n") else re.search("with hardware address ([0-9a-f:]{17})", said)[1]

    def both():
        return {start("10.77.0.101"), start("fd77::101")}

    mac = {node: pair.shell(node, "ip -brief link show eth0").split()[2] for node in ("host", "n2")}
    with suite.step("the answer of a router counts as a conflict only while it is no gateway"):
        pair.shell("host", "ip route add local 10.77.0.96/28 dev lo; ip neighbour add proxy fd77::101 dev eth0\n"
                           "sysctl net.ipv6.conf.eth0.forwarding=1 net.ipv6.conf.eth0.proxy_ndp=1\n"
                           "sysctl net.ipv6.neigh.eth0.proxy_delay=0")
        expect(both() == {mac["host"]}, both())
        for route in ("default via 10.77.0.200", "default via fd77::200",
                      "default nexthop via 10.77.0.199 nexthop via 10.77.0.200"):
            pair.shell("n1", f"ip route add {route}")
            expect(both() == {""}, f"{route}: {both()}")
            pair.shell("n1", f"ip route delete {route}")
    with suite.step("the cluster starts an address behind a gateway that also answers for the members"):
        pair.shell("host", "sysctl net.ipv4.conf.eth1.arp_ignore=8; ip route add local 10.77.1.0/30 dev lo")
        pair.shell("n1", "ip route add default via 10.77.0.200; crm -w resource stop vip; crm -w resource move vip n1\n"
                         "crm resource start vip")
        pair.settle("n1")
    with suite.step("the gateway's own address, and another host's beside the gateway, are still refused"):
        expect(start("10.77.0.200") == mac["host"], start("10.77.0.200"))
        pair.shell("n2", "ip address add 10.77.0.101/24 dev eth0; ip address add fd77::101/64 dev eth0 nodad")
        expect(both() == {mac["n2"]}, both())
    with suite.step("so is the address of a gateway that is a member"):
        pair.shell("host", "ip link set eth0 down")
        pair.shell("n1", "ip route replace default via 10.77.0.2")
        expect(both() == {mac["n2"]}, both())
    with suite.step("it is also refused if the members cannot be listed, or the name of one does not resolve"):
        listed = "echo 'nodelist.node.0.ring0_addr (str) = 10.77.1.1'"
        unresolved = "echo 'nodelist.node.1.ring0_addr (str) = n2..invalid'"  # No name server is asked for it.
        for script in ("exit 1", "true", f"{listed}; exit 1", f"{listed}; {unresolved}"):
            pair.lab.write("n1", "/srv/corosync-cmapctl", f"#!/bin/sh\n{script}\n", 0o755)
            expect(start("10.77.0.101", "PATH=/srv:$PATH") == mac["n2"], f"the address is up twice after: {script}")
    with suite.step("only a remote node does without the members"):
        expect(start("10.77.0.101", "export PATH=/srv:$PATH SYSTOLE_REMOTE_NODE=1") == "", "the address is refused")


def recovery(suite):
    with running_pair(suite) as pair:
        if pair:
            deletions(suite, pair)
            obstacles(suite, pair)
            proxies(suite, pair)


def warnings(suite):
    director = "primitive web ocf:systole:LVS params ip={} port=80 real_servers=[fd77::21] method={}"
    address = "primitive vip ocf:systole:IPaddr2 params ip=fd77:0::100 {}"
    server = f"primitive real ocf:systole:LVSRealServer params ip={ADDRESS}\nprimitive httpd ocf:pacemaker:Dummy"
    shared = f"{VIP}\nclone vips vip meta globally-unique=true clone-max={{}} clone-node-max=2"

    def warns(words, *texts):
        with cib_file() as cib:
            for text in texts:
                cib.input.write_text(text + "\n")
                done = cib.call("crm", "-F", "configure", "load", "update", cib.input)
                expect(done.returncode == 0, done.stderr)
        return words in done.stderr
    with suite.step("a commit warns of an IPv6 address from which its director may send, because that knows only its network"):
        network = "fd77::/64 fwmark=1"
        found = [warns("set preferred_lft=0", f"{director.format(ip, method)}\n{address.format(option)}")
                 for ip, method, option in ((network, "dr", ""), (network, "tun", ""), (network, "nat", ""),
                                            (network, "dr", "preferred_lft=0"), (network, "dr", "lvs_ipv6_addrlabel=true"),
                                            ("fd77::100", "dr", ""), ("fd77::100 fwmark=1", "dr", ""))]
        expect(found == [True, True, *[False] * 5], found)
    with suite.step("it warns of a clone of LVSRealServer that nothing ties to the server"):
        found = [warns("drop its clients' packets", f"{server}\n{rest}")
                 for rest in ("clone reals real", "group both real httpd\nclone reals both",
                              "clone reals real\nclone httpds httpd\norder first Mandatory: reals httpds")]
        expect(found == [True, False, False], found)
    with suite.step("it warns that a shared address must restart for another clone-max"):
        found = [warns("crm resource restart vips", *map(shared.format, counts)) for counts in ((2, 3), (2, 2), (3,))]
        expect(found == [True, False, False], found)


if __name__ == "__main__":
    main("address-recovery", recovery, warnings)

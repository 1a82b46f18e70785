#!/usr/bin/env python3
"""The load balancer end to end: a director in a virtual machine, a client and two real servers. See also tests/lvs."""
import os

from lab.harness import expect, main
from lab.lvs.balancer_lab import AGENTS, VIP, VIP6, balancer_lab, equal, eventually

REAL1, REAL2 = "10.77.0.21", "10.77.0.22"
SERVICE = {"ip": VIP, "port": 80, "scheduler": "wrr", "real_servers": f"{REAL1},weight=3 {REAL2}", "check": "http",
           "check_interval": "1s"}


def balance(suite, lab):
    director, client = lab.guests["director"], lab.namespace("client", 50, 0)
    director.shell(f"ip addr add {VIP}/24 dev eth0")
    lab.direct_servers()
    with director.balancing(**SERVICE):
        with suite.step("requests are spread by weight"):
            eventually(director.weights, {REAL1: 3, REAL2: 1})
            equal(client.ask(8), {"real1": 6, "real2": 2})
        with suite.step("a dead real server gets no requests"):
            lab.servers["real1"].stop()
            eventually(director.weights, {REAL2: 1})
            equal(client.ask(4), {"real2": 4})
    with suite.step("stop leaves an empty table"):
        equal(director.table(), [])


def real_server(suite, lab):
    host, agent = lab.namespace("spare", 23, 0), AGENTS / "LVSRealServer"

    def state():
        return host.sysctls(), host.output("ip -o addr show lo; ip route show table all dev lo")

    before = state()
    with suite.step("a real server's ARP settings stay until its last address is stopped, and are then restored"):
        host.shell("\n".join(f"{agent} start ip={address}" for address in (VIP, "10.77.0.101", VIP6)) + f"\n{agent} stop ip={VIP}")
        equal(host.output("cat /proc/sys/net/ipv4/conf/{all,lo}/arp_{ignore,announce}").split(), ["1", "2", "1", "2"])
        equal(host.output(f"{agent} status ip=10.77.0.101; {agent} status ip={VIP} || echo $?"), "running\nstopped\n7")
        host.shell("sysctl -qw net.ipv4.conf.all.arp_ignore=0")
        expect("arp_ignore" in host.agent("LVSRealServer", "monitor", code=1, ip="10.77.0.101"), "the sysctl is not named")
        host.shell(f"{agent} stop ip=10.77.0.101; {agent} stop ip={VIP6}")
        equal(state(), before)
    with suite.step("bad parameters fail the start, but neither the probe nor the stop"):
        for name, code, bad in (("LVSRealServer", 6, {"ip": "10.77"}), ("LVSRealServer", 6, {"ip": VIP, "method": "nat"}),
                                ("LVSRealServer", 5, {"ip": VIP, "nic": "eth9"}), ("LVS", 6, SERVICE | {"scheduler": "best"}),
                                ("ldirectord", 5, {"configfile": "/nonexistent.cf"})):
            expect("ocf-exit-reason:" in host.agent(name, "start", code=code, **bad), f"{name} gives no reason for {bad}")
            host.agent(name, "monitor", code=7, **bad)
            host.agent(name, "stop", **bad)
        equal(state(), before)


def direct_routing(suite):
    if os.geteuid() != 0:
        return suite.skip("direct routing", "virtual machines need root")
    with balancer_lab("director") as lab:
        suite.lab = lab
        real_server(suite, lab)
        balance(suite, lab)


if __name__ == "__main__":
    main("direct-routing", direct_routing)

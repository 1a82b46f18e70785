#!/usr/bin/env python3
"""IPaddr2 with virtual_mac and with repeated announcements, run by hand on two hosts beside a switch and a client."""
import contextlib
import time

from lab.clusters.imported import ADDRESS, PATIENCE
from lab.harness import expect, main, wait_for
from lab.neighbour import neighbour_of

SECOND, FOREIGN, ADDRESS6, MAC, LINK = "10.77.0.101", "192.0.2.100", "fd77::100", "00:00:5e:00:01:07", "vmac.000107"
CONF = "/proc/sys/net/ipv4/conf"


class Host:
    def __init__(self, lab, name):
        self.lab, self.name = lab, name

    def shell(self, script):
        return self.lab.exec(self.name, "sh", "-ec", script, check=True).stdout.strip()

    def agent(self, action, ip=ADDRESS, code=0, **more):
        usual = {"nic": "eth0", "cidr_netmask": 64 if ":" in ip else 24, "virtual_mac": MAC, "arp_count": 1}
        parameters = {"ip": ip, **usual, **more}
        done = self.lab.exec(self.name, "env", *(f"OCF_RESKEY_{name}={value}" for name, value in parameters.items()),
                             "/usr/lib/systole/agents/systole/IPaddr2", action)
        expect(done.returncode == code, f"{action} of {parameters} on {self.name}: {done.returncode}, {done.stderr}")
        return done.stderr

    def state(self):
        return self.shell(f"ip -br link; ip -br addr; ip route; ip -6 route; grep -r . {CONF}; ls /run/resource-agents")

    @contextlib.contextmanager
    def unchanged(self):
        before = set(self.state().splitlines())
        yield
        difference = before ^ set(self.state().splitlines())
        expect(not difference, f"{self.name} differs in {difference}")


@contextlib.contextmanager
def two_hosts(suite):
    """They filter strictly, and their routes have the metric that NetworkManager gives."""
    with suite.laboratory(2, start=False) as lab:
        Host(lab, "host").shell("ip addr add fd77::50/64 dev eth0 nodad; ip addr add 192.0.2.50/24 dev eth0")
        hosts = [Host(lab, name) for name in lab.names]
        for number, host in enumerate(hosts, 1):
            host.shell(f"for each in all default eth0; do echo 1 >{CONF}/$each/rp_filter; done; mkdir -p /run/resource-agents\n"
                       f"ip addr replace fd77::{number}/64 dev eth0 nodad metric 1024; ip route del 10.77.0.0/24\n"
                       "ip route add 10.77.0.0/24 dev eth0 metric 100")
        with neighbour_of(lab) as client:
            yield lab, client, *hosts


def traffic(suite):
    addresses = (ADDRESS, SECOND, FOREIGN, ADDRESS6)
    with two_hosts(suite) as (lab, client, first, second), first.unchanged():
        def expect_server(name, *asked):
            answers = {address: client.ask(address) for address in asked}
            expect(set(answers.values()) == {name}, answers)
        with suite.step("addresses of both families and of two networks share the MAC, and no frame names another for them"):
            for address in addresses:
                first.agent("start", address)
                first.shell("ip neigh flush all")
                expect_server("n1", address)
                first.agent("monitor", address)
                claims = client.claims(address)
                expect(len(claims) > 1 and {claim.mac for claim in claims} == {MAC}, claims)
        with suite.step("the node's own addresses keep their MAC and their routes"):
            lab.exec("host", "ip", "neigh", "flush", "all", check=True)
            for own, other in ((lab.address("n1"), lab.address("n2")), ("fd77::1", "fd77::2")):
                expect_server("n1", own)
                expect(client.claims(own) and MAC not in {claim.mac for claim in client.claims(own)}, client.claims(own))
                route = first.shell(f"ip route get {other}")
                expect("dev eth0 " in route and f"src {own} " in route, route)
        with suite.step("a second host finds the holder, takes no traffic from it, and keeps nothing"), second.unchanged():
            for address in addresses:
                client.pin(address, MAC)
                said = second.agent("start", address, code=1)
                expect("already in use" in said and MAC in said, said)
                expect_server("n1", address)
        with suite.step("it also finds the holder while it has the MAC itself; the holder's monitor corrects the switch"):
            second.agent("start", "fd77::102")
            for address in (ADDRESS, ADDRESS6):
                expect("already in use" in second.agent("start", address, code=1), address)
            second.agent("start", "fd77::102")
            second.agent("stop", "fd77::102")
            client.forget()
            first.agent("monitor", CRM_meta_interval=10000)
            wait_for(lambda: any(frame[6:14].hex(":") == f"{MAC}:88:b5" for frame in client.frames()), PATIENCE, "a reminder")
            expect_server("n1", *addresses)
        with suite.step("a monitor restores the sysctls that another program has overwritten"):
            first.shell(f"echo 1 >{CONF}/{LINK}/rp_filter; echo 0 >{CONF}/eth0/arp_ignore")
            expect(client.ask(ADDRESS, 1) == "", "the strict filter lets the client pass")
            first.agent("monitor")
            expect_server("n1", ADDRESS)
            expect(first.shell(f"cat {CONF}/eth0/arp_ignore") == "1", "arp_ignore is not restored")
        with suite.step("each stop leaves the other addresses served"):
            for index, address in enumerate(addresses):
                expect_server("n1", *addresses[index:])
                first.agent("stop", address)
                first.agent("monitor", address, code=7)
        with suite.step("the client's fixed entries reach the next holder, which undoes what udev does to a new interface"):
            for address in addresses:
                second.agent("start", address, arp_count=100)
            second.shell(f"echo 1 >{CONF}/{LINK}/rp_filter")
            expect_server("n2", *addresses)


def faults(suite):
    with two_hosts(suite) as (_, _, host, _):
        own_mac = host.shell("ip -br link show eth0").split()[2]
        host.shell("ip link add link eth0 name taken type macvlan")
        for parameters, code, reason in (
                ({"virtual_mac": "01:00:5e:00:01:07"}, 6, "not a unicast"), ({"virtual_mac": "7"}, 6, "not a unicast"),
                ({"nic": ""}, 6, "needs nic"), ({"virtual_mac": "", "virtual_nic": "x"}, 6, "needs virtual_mac"),
                ({"virtual_nic": "a/b"}, 6, "has no '/'"), ({"virtual_nic": "eth0"}, 6, "nic itself"),
                ({"CRM_meta_clone_max": 2}, 6, "in a clone"),
                ({"virtual_mac": "", "arp_refresh_interval": 5}, 6, "needs arp_count_refresh"),
                ({"arp_refresh_interval": 5, "arp_count_refresh": "x"}, 6, "not a number"),
                ({"nic": "eth9"}, 5, "no network interface"),
                ({"nic": "lo"}, 1, "Ethernet"), ({"virtual_nic": "taken"}, 1, "another interface"),
                ({"virtual_mac": own_mac}, 1, "already in use"), ({"ip": "ff02::77"}, 5, "could not be set")):
            with suite.step(f"a start with a wrong {list(parameters)[-1]} says '{reason}', and leaves nothing"), host.unchanged():
                with host.unchanged():
                    said = host.agent("start", code=code, **parameters)
                expect(reason in said, said)
                host.agent("monitor", code=7, **parameters)
                host.agent("stop", **parameters)
        with suite.step("a host that would not answer ARP for the address refuses it"), host.unchanged():
            host.shell(f"echo 1 >{CONF}/all/arp_filter")
            expect("arp_filter" in host.agent("start", code=1), "the reason is missing")
            host.shell(f"echo 0 >{CONF}/all/arp_filter")
        for damage, code in ((f"ip link del {LINK}", 7), (f"ip link set {LINK} down", 1), (f"ip addr flush dev {LINK}", 7),
                             (f"ip addr add {ADDRESS}/32 dev eth0", 1), (f"ip link set {LINK} address 02:00:00:00:00:09", 1)):
            with suite.step(f"after `{damage}` the monitor fails, and the stops leave nothing"), host.unchanged():
                for address in (ADDRESS, SECOND):
                    host.agent("start", address)
                host.shell(damage)
                host.agent("monitor", code=code)
                for address in (SECOND, ADDRESS):
                    host.agent("stop", address)
        with suite.step("the interface that a killed keepalived has left is used, and then removed"), host.unchanged():
            host.shell(f"ip link add link eth0 name vrrp.7 address {MAC} up type macvlan mode private")
            for action in ("start", "monitor", "stop"):
                host.agent(action, virtual_nic="vrrp.7")
        with suite.step("the parent's settings stay until its last virtual MAC has gone"), host.unchanged():
            host.agent("start")
            host.agent("start", SECOND, virtual_mac="00:00:5e:00:01:08")
            host.agent("stop")
            expect(host.shell(f"cat {CONF}/eth0/arp_ignore") == "1", "arp_ignore was restored early")
            host.agent("stop", SECOND, virtual_mac="00:00:5e:00:01:08")
        with suite.step("a wrong arp_count_refresh, with which 0.2.0 starts, is named and does not keep the address down"):
            for action, code in (("validate-all", 6), ("start", 0)):
                expect("not a number" in host.agent(action, code=code, virtual_mac="", arp_count_refresh="5s"), action)


def broken_ledger(suite):
    addresses = (ADDRESS, SECOND, ADDRESS6)
    with two_hosts(suite) as (_, _, host, _):
        for state, damage in (("damaged", "echo x >ledger"), ("not writable", "mkdir ledger.new"), ("lost", "rm ledger")):
            with suite.step(f"with a ledger that is {state}, no monitor or stop fails, and the last address removes the MAC"):
                for address in addresses:
                    host.agent("start", address)
                host.shell(f"cd /run/systole-lvs/net-*; {damage}")
                for address in addresses:
                    expect(address in host.shell(f"ip addr show {LINK}"), f"{address} has gone with another address")
                    if state != "lost":  # A monitor would write it again.
                        host.agent("monitor", address)
                    host.agent("stop", address)
                expect(MAC not in host.shell("ip link"), "the interface is left")
                host.shell("rm -r /run/systole-lvs/net-*")


def refreshes(suite):
    with two_hosts(suite) as (_, client, host, _), host.unchanged():
        def announced(address, action, **parameters):
            client.forget()
            host.agent(action, address, virtual_mac="", noprefixroute="true", **parameters)
            host.agent("start", SECOND, virtual_mac="")  # Its announcement follows those that are counted.
            wait_for(lambda: client.announcements(SECOND), PATIENCE, "the last frame")
            return client.announcements(address)
        for address in (ADDRESS, ADDRESS6):
            with suite.step(f"{address} is announced by the monitors that are due, and by no probe"):
                counts = [announced(address, "start"), announced(address, "monitor", CRM_meta_interval=100),
                          announced(address, "monitor", arp_count_refresh=3)]
                for seconds, pause in ((3600, 0), (3600, 0), (1, 1)):
                    time.sleep(pause)
                    counts.append(announced(address, "monitor", CRM_meta_interval=100, arp_count_refresh=3,
                                            arp_refresh_interval=seconds))
                expect(counts == [1, 0, 0, 3, 0, 3], counts)
        with suite.step("an IPv6 router says that it is one, and a host does not"):
            for forwards in (True, False):
                host.shell(f"echo {forwards:d} >/proc/sys/net/ipv6/conf/eth0/forwarding")
                announced(ADDRESS6, "monitor", CRM_meta_interval=100, arp_count_refresh=1)
                expect([claim.router for claim in client.claims(ADDRESS6)] == [forwards], client.claims(ADDRESS6))
        for address in (ADDRESS, SECOND, ADDRESS6):
            host.agent("stop", address, virtual_mac="")


if __name__ == "__main__":
    main("virtual-mac", traffic, faults, broken_ledger, refreshes)

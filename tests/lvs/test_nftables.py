#!/usr/bin/env python3
"""What needs IPVS and nftables in one kernel: firewall marks, masquerading and full NAT."""
from lab.confinement import confined, silenced
from lab.harness import expect, main
from lab.lvs.balancer_lab import VIP, VIP6, balancer_lab, equal, eventually, scenarios_in

INSIDE, CLIENT = "10.77.1.11", "10.77.0.50"
PLAIN = {"ip": VIP, "port": 80, "scheduler": "rr", "check": "none"}


def marks(suite, lab):
    director, client = lab.guests["director"], lab.namespaces["client"]
    with director.balancing(**PLAIN | {"port": "80 23"}, fwmark=8, persistence=600, real_servers="10.77.0.21 10.77.0.22"):
        with suite.step("ports 80 and 23 get one mark and reach one server; other ports are not balanced"):
            equal(director.table()[0], "-A -f 8 -s rr -p 600")
            (server,) = client.ask(2)
            equal((server[:4], client.ask(2, port=23), client.ask(1, port=443)), ("real", {server: 2}, {"nobody": 1}))
        with suite.step("rules that somebody flushed are restored"):
            director.shell("nft flush ruleset")
            eventually(lambda: client.ask(1, port=23), {server: 1})


def masquerading(suite, lab):
    director, client = lab.guests["director"], lab.namespaces["client"]
    inside = lab.real_server("nat", 31, 1)
    inside.shell(f"ip route add default via {INSIDE}")
    with suite.step("a NAT real server sees the client, and reaches the outside with the director's address"):
        with director.balancing(**PLAIN, method="nat", real_servers="10.77.1.31", masquerade="10.77.1.0/24"):
            equal(client.connect().say()[:2], ("nat", CLIENT))
            equal(inside.connect("10.77.0.21").say().peer, "10.77.0.11")


def full_nat(suite, lab):
    director, client = lab.guests["director"], lab.namespaces["client"]
    lab.real_server("unrouted", 32, 1)
    service = PLAIN | {"method": "fullnat", "real_servers": "10.77.1.32:8080"}
    with director.balancing(**service):
        with suite.step("full NAT: a real server without a route to the client sees the director, on another port"):
            connection = client.connect()
            equal(connection.say()[:2], ("unrouted", INSIDE))
        with suite.step("a reload changes the source address for new connections and keeps the open one"):
            director.shell("ip addr add 10.77.1.200/24 dev eth1")
            director.lvs("reload-agent", **service, fullnat_source="10.77.1.200")
            equal((client.connect().say().peer, connection.say().peer), ("10.77.1.200", INSIDE))
    with suite.step("full NAT over IPv6, by mark"):
        with director.balancing(**service | {"ip": VIP6, "real_servers": "[fd77:1::32]:8080"}, fwmark=9):
            equal(client.connect(VIP6).say()[:2], ("unrouted", "fd77:1::11"))
    with suite.step("stop after kill -9 removes the rules and leaves another program's table"), director.balancing(**service):
        director.shell("nft add table inet firewall; kill -9 $(cat /run/systole/lvs/web.pid)")
        director.lvs("stop")
        equal(director.output("nft list tables; ipvsadm -Sn; cat /proc/sys/net/ipv4/vs/conntrack"), "table inet firewall\n0")


def confined_nft(suite, lab):
    director, wrapper = lab.guests["director"], "/usr/local/sbin/nft"
    service = PLAIN | {"fwmark": 8, "real_servers": "10.77.0.21"}
    try:
        with suite.step("an nft that SELinux confines gets the rules, and removes them"):
            director.write(wrapper, confined("/usr/sbin/nft"))
            director.shell(f"chmod +x {wrapper}")
            with director.balancing(**service):
                equal(lab.namespaces["client"].ask(1), {"real1": 1})
            director.shell("! /usr/sbin/nft list tables | grep systole")
        for lost, text, reason in (("input", '#!/bin/sh\nexec /usr/sbin/nft "$@" </dev/null\n', "cannot be listed"),
                                   ("output", silenced("/usr/sbin/nft"), "nft printed nothing")):
            with suite.step(f"if its {lost} is lost, the start fails and says so, and the stop leaves nothing"):
                director.write(wrapper, text)
                expect(reason in (said := director.lvs("start", code=1, **service)), said)
                director.lvs("stop", **service)
                equal(director.output("/usr/sbin/nft list tables | grep systole || true; ipvsadm -Sn"), "")
    finally:
        director.shell(f"rm -f {wrapper}")


def stock_kernel(suite):
    with balancer_lab("director", stock=True) as lab:
        lab.guests["director"].shell(f"ip addr add {VIP}/24 dev eth0; ip addr add {VIP6}/64 dev eth0 nodad")
        lab.namespace("client", 50, 0)
        lab.direct_servers()
        scenarios_in(suite, lab, marks, masquerading, full_nat, confined_nft)


if __name__ == "__main__":
    main("lvs-nftables", stock_kernel)

#!/usr/bin/env python3
"""Two clustered directors with direct routing: weights, health, drain, and a power loss under an open connection."""
from lab.harness import expect, main
from lab.lvs.balancer_lab import VIP, balancer_lab, equal, eventually, run
from lab.lvs.director_pair import DirectorPair, knows_connection

REAL1, REAL2 = "10.77.0.21", "10.77.0.22"


def director_pid(node):
    return node.output("cat /run/systole/lvs/web.pid")


def fail_over(suite, lab):
    client, pair = lab.namespace("client", 50, 0), DirectorPair(lab)
    lab.direct_servers()
    with suite.step("both directors have the table, and one has the address"):
        pair.form()
        pair.configure(f"{REAL1},weight=3 {REAL2}")
        active, standby = pair.active_and_standby()
        for node in pair.nodes:
            eventually(node.weights, {REAL1: 3, REAL2: 1})
    with suite.step("requests are spread by weight"):
        equal(client.ask(12), {"real1": 9, "real2": 3})
    with suite.step("a real server dies and returns"):
        lab.servers["real1"].stop()
        eventually(active.weights, {REAL2: 1})
        equal(client.ask(4), {"real2": 4})
        lab.servers["real1"].start()
        for node in pair.nodes:
            eventually(node.weights, {REAL1: 3, REAL2: 1})
    with suite.step("a drained server keeps its connection and gets no new one"):
        pid = director_pid(active)
        connection = client.connect(timeout=120)
        drained = connection.say().server
        address, other, other_address = (REAL1, "real2", REAL2) if drained == "real1" else (REAL2, "real1", REAL1)
        pair.crm(active, f"lvs drain {address}")
        eventually(lambda: active.weights().get(address), 0)
        equal(client.ask(4), {other: 4})
        equal(connection.say().server, drained)
    with suite.step("changed weights apply by reload, and the drain stays"):
        pair.crm(active, f"resource param web set real_servers '{REAL1},weight=5 {REAL2},weight=5'")
        for node in pair.nodes:
            eventually(node.weights, {address: 0, other_address: 5})
        equal(director_pid(active), pid)
        equal(connection.say().server, drained)
    with suite.step("a mistyped server is refused, and the directors go on"):
        said = pair.crm(active, f"resource param web set real_servers '{REAL1},wieght=2' 2>&1 || echo refused")
        expect("wieght" in said and said.strip().endswith("refused"), said)
        equal(director_pid(active), pid)
        equal(connection.say().server, drained)
    with suite.step("the active director loses power; the open connection goes on, and the drain stays"):
        eventually(lambda: knows_connection(standby), True)
        pair.cut_power(active)
        eventually(lambda: pair.holders(standby), [standby.name])
        equal(connection.say().server, drained)
        equal(client.ask(4), {other: 4})
    with suite.step("the lost director was fenced, and the client has learnt the other's hardware address"):
        expect(active.name in run(*pair.bmc, "log", "--dir", f"{lab.directory}/bmc").stdout, "its BMC had no request")
        expect(standby.output("cat /sys/class/net/eth0/address") in client.output(f"ip neigh show {VIP}"), "stale ARP entry")
    with suite.step("the director returns, gets the table, and leaves the address where it is"):
        run(*lab.vmlab, "start", active.name)
        pair.start_daemon(active)
        eventually(active.weights, {address: 0, other_address: 5})
        equal(pair.holders(standby), [standby.name])
    with suite.step("undrain gives the server its weight again"):
        pair.crm(standby, f"lvs undrain {address}")
        eventually(standby.weights, {REAL1: 5, REAL2: 5})


def two_directors(suite):
    with balancer_lab("dir1", "dir2") as lab:
        suite.lab = lab
        fail_over(suite, lab)


if __name__ == "__main__":
    main("lvs-failover", two_directors)

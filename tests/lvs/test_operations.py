#!/usr/bin/env python3
"""Daily operations on two clustered directors, under clients that ask without pause: no request may fail."""
import concurrent.futures
import contextlib
import json

from lab.harness import expect, main
from lab.lvs.balancer_lab import LOG, VIP, balancer_lab, equal, eventually, run, scenarios_in
from lab.lvs.director_pair import DirectorPair, knows_connection
from lab.lvs.traffic import Load

CLIENTS = [f"10.77.0.{number}" for number in range(50, 62)]
# These have no connections from before persistence. IPVS sends a reused source port to the server of its old entry.
NEW_CLIENTS = [f"10.77.0.{number}" for number in range(62, 66)]
SERVERS = {"dr": {"real1": "10.77.0.21", "real2": "10.77.0.22"}, "nat": {"nat1": "10.77.2.31", "nat2": "10.77.2.32"}}
GATEWAY = "10.77.2.100"
FILE = """checkinterval=1\nchecktimeout=20\nvirtual={vip}:443\n\treal=10.77.0.21:443 gate {weight}\n\treal=10.77.0.22:443 gate 1
\tchecktype=connect\n"""


class Cluster(DirectorPair):
    def __init__(self, lab):
        super().__init__(lab)
        self.client = lab.namespace("client", 50, 0)
        self.client.shell("\n".join(f"ip addr add {address}/24 dev eth0" for address in CLIENTS[1:] + NEW_CLIENTS))

    def refusal(self, node, command):
        said = self.crm(node, f"{command} 2>&1 || echo refused")
        expect(said.endswith("refused"), f"crm {command} succeeded: {said}")
        return said

    def change(self, **parameters):
        self.nodes[0].write("/run/change.crm", "cd configure\n" + "".join(
            f'set web.{name} "{value}"\n' for name, value in parameters.items()) + "commit\n")
        self.crm(self.nodes[0], "-w -f /run/change.crm")

    def servers_seen_on(self, node):
        service = json.loads(self.crm(node, "lvs status web --output-as=json"))["directors"][0]["services"][0]
        return service["node"], {server["address"]: server for server in service["servers"]}

    def load(self, port=80):
        return Load(lambda source: self.client.connect(port=port, source=source), CLIENTS)


def expect_no_failure(load):
    print(f"     {sum(load.answers.values())} requests were answered: {dict(load.answers)}", flush=True)
    expect(not load.failures, f"{len(load.failures)} failed: {load.failures[:5]}")


def reached(load, server):
    before = load.answers[server]
    eventually(lambda: load.answers[server] > before, True)


def maintain_each(pair, load, servers):
    active, standby = pair.active_and_standby()
    for (name, address), node in zip(servers.items(), (standby, active)):
        reached(load, name)
        expect(f"{address} is idle" in pair.crm(node, f"lvs drain --wait {address} 2>&1"), "it does not say so")
        pair.lab.servers[name].crash()
        eventually(lambda: address in active.weights(), False)
        pair.lab.servers[name].start()
        pair.crm(node, f"lvs undrain --wait {address}")
        equal(active.weights()[address], 1)
        reached(load, name)


def rolling_restarts(suite, lab):
    pair = lab.pair
    for method, servers in SERVERS.items():
        listed = " ".join(servers.values())
        for scheduler in ("wrr", "sh", "mh"):
            with suite.step(f"{scheduler}, {method}: each server is drained, restarted and returned, and a change is mistyped"):
                pair.change(method=method, scheduler=scheduler, real_servers=listed)
                for node in pair.nodes:
                    eventually(node.weights, dict.fromkeys(servers.values(), 1))
                with pair.load() as load:
                    maintain_each(pair, load, servers)
                    expect("wieght" in pair.refusal(pair.nodes[1], f"resource param web set real_servers '{listed},wieght=2'"),
                           "the mistake is not named")
                    reached(load, next(iter(servers)))
                expect_no_failure(load)
    pair.change(method="dr", scheduler="wrr", real_servers=" ".join(SERVERS["dr"].values()))


def changed_servers(suite, lab):
    pair, (one, two) = lab.pair, SERVERS["dr"].values()
    active, _ = pair.active_and_standby()
    with suite.step("a server is removed, replaced by another in one change, and added again"):
        eventually(active.weights, {one: 1, two: 1})
        with pair.load() as load:
            for servers in ([one], [two], [one, two]):
                pair.change(real_servers=" ".join(servers))
                eventually(active.weights, dict.fromkeys(servers, 1))
            reached(load, "real1")
        expect_no_failure(load)
    with suite.step("drain --wait also waits for a server that was removed"):
        connections = {connection.say().server: connection for connection in (pair.client.connect() for _ in range(2))}
        pair.change(real_servers=two)
        said = pair.refusal(active, f"lvs drain --wait --timeout=2 {one} directors")
        expect("it has 1 connection" in said, said)
        with concurrent.futures.ThreadPoolExecutor(1) as thread:
            waiting = thread.submit(pair.crm, active, f"lvs drain --wait {one} >/run/drain.log 2>&1")
            eventually(lambda: "Waiting" in active.output("cat /run/drain.log || true"), True)
            for connection in connections.values():
                connection.close()
            waiting.result()
        pair.change(real_servers=f"{one} {two}")
        eventually(active.weights, {one: 0, two: 1})
    with suite.step("undrain --wait says why a server is not back"):
        lab.servers["real1"].crash()
        said = pair.refusal(active, f"lvs undrain --wait --timeout=20 {one}")
        expect("is not back in service after 20 s" in said and "it is down" in said, said)
        lab.servers["real1"].start()
        pair.crm(active, f"lvs undrain --wait {one}")
    with suite.step("a mistake that is forced past crm leaves both directors running, is reported, and lets a drain pass"):
        with pair.load() as load:
            pair.crm(active, "-F -w resource param web set scheduler best")
            expect(pair.crm(active, "lvs status").count("keeps its previous configuration") == 2, pair.crm(active, "lvs status"))
            eventually(lambda: "web is degraded" in pair.crm(active, "cluster health || true"), True)
            pair.crm(active, f"lvs drain --wait {one}")
            equal(active.weights(), {one: 0, two: 1})
            pair.change(scheduler="wrr")
            pair.crm(active, f"lvs undrain {one}")
            eventually(lambda: "degraded" in pair.crm(active, "cluster health || true"), False)
        expect_no_failure(load)
        expect("Failed" not in pair.crm(active, "status"), pair.crm(active, "status"))


def changed_file(suite, lab):
    pair = lab.pair
    first, second = pair.nodes

    def weight(node):
        return node.output(f"ipvsadm -Ln -t {VIP}:443 | awk '/10.77.0.21/ {{print $4}}'")
    with suite.step("crm lvs reload applies a file on both directors, and names the one whose copy is wrong"):
        for node in pair.nodes:
            node.write("/run/web.cf", FILE.format(vip=VIP, weight=1))
        pair.crm(first, f"-w configure primitive filed ocf:systole:ldirectord params configfile=/run/web.cf logfile={LOG} "
                        "op monitor interval=10s")
        pair.crm(first, "-w configure clone filed-all filed")
        eventually(lambda: [weight(node) for node in pair.nodes], ["1", "1"])
        with pair.load(443) as load:
            first.write("/run/web.cf", FILE.format(vip=VIP, weight=4))
            second.write("/run/web.cf", FILE.format(vip=VIP, weight="four"))
            said = pair.refusal(first, "lvs reload")
            expect("dir1 has reloaded" in said and "dir2 keeps its previous configuration: /run/web.cf:4:" in said, said)
            equal([weight(node) for node in pair.nodes], ["4", "1"])
            second.write("/run/web.cf", FILE.format(vip=VIP, weight=4))
            for command in ("drain", "undrain"):
                pair.crm(first, f"-w lvs {command} 10.77.0.21:443")
            equal([weight(node) for node in pair.nodes], ["4", "1"])
            pair.crm(first, "lvs reload")
            equal([weight(node) for node in pair.nodes], ["4", "4"])
        expect_no_failure(load)
    with suite.step("crm lvs reload warns while the copies differ"):
        for text, differs in ((FILE.format(vip=VIP, weight=5), True), (FILE.format(vip=VIP, weight=4), False)):
            second.write("/run/web.cf", text)
            said = pair.crm(first, "lvs reload 2>&1")
            equal("/run/web.cf is not the same on dir1 as on dir2" in said, differs)
    with suite.step("a drain and its end neither apply an edit of the file nor fail on a mistake in it"):
        first.write("/run/web.cf", FILE.format(vip=VIP, weight="nine"))
        second.write("/run/web.cf", FILE.format(vip=VIP, weight=9))
        for command, expected in (("drain", "0"), ("undrain", "4")):
            pair.crm(first, f"-w lvs {command} 10.77.0.21:443")
            equal([weight(node) for node in pair.nodes], [expected, expected])
        pair.refusal(first, "resource param filed set drain 10.0.0.999")
        pair.crm(first, "-w resource stop filed-all")
        pair.crm(first, "configure delete filed-all filed")


def persistent_clients(suite, lab):
    pair, addresses = lab.pair, SERVERS["dr"]
    active, standby = pair.active_and_standby()

    def servers_of_clients():
        return [name for source in NEW_CLIENTS for name in pair.client.ask(2, source=source)]
    with suite.step("a drained server keeps its persistent clients, and the standby shows them and their connections"):
        pair.change(persistence="1h", scheduler="rr")
        eventually(active.weights, dict.fromkeys(addresses.values(), 1))
        pinned = servers_of_clients()
        equal(sorted(pinned), ["real1", "real1", "real2", "real2"])
        connection, drained = pair.client.connect(source=NEW_CLIENTS[0]), addresses[pinned[0]]
        connection.say()
        said = pair.refusal(standby, f"lvs drain --wait --timeout=5 {drained}")
        expect("it has 1 connection and 2 persistent clients" in said, said)
        equal((active.weights()[drained], servers_of_clients()), (0, pinned))
        node, servers = pair.servers_seen_on(standby)
        equal((node, servers[drained]["active_connections"]), (active.name, 1))
        connection.close()
    with suite.step("each client has its server after a failover, also the drained one"):
        eventually(lambda: standby.output("ipvsadm -Lnc | grep -cE 'ASSURED|NONE' || true"), "4")
        eventually(lambda: knows_connection(standby), False)  # One whose end it missed would count until tcp_timeout.
        pair.cut_power(active)
        eventually(lambda: pair.holders(standby), [standby.name])
        equal([name for source in reversed(NEW_CLIENTS) for name in pair.client.ask(2, source=source)], pinned[::-1])
    with suite.step("with --now they go elsewhere, and the server is idle"):
        pair.crm(standby, f"lvs drain --now --wait {drained}")
        equal(set(servers_of_clients()), set(addresses) - {pinned[0]})
        pair.crm(standby, f"lvs undrain {drained}")
        eventually(lambda: standby.output("cat /proc/sys/net/ipv4/vs/expire_quiescent_template"), "0")
        run(*lab.vmlab, "start", active.name)
        pair.start_daemon(active)
        eventually(lambda: pair.view(standby).online, list(pair.NAMES))
        pair.change(persistence="0", scheduler="wrr")


def directors_that_serve(suite, lab):
    pair = lab.pair
    with suite.step("both directors are real servers too, and each answers its share"):
        for node in pair.nodes:
            lab.serve_in(node.name)
            node.agent("LVSRealServer", "start", ip=VIP)
        pair.change(real_servers="10.77.0.11 10.77.0.12")
        active, standby = pair.active_and_standby()
        eventually(active.weights, {"10.77.0.11": 1, "10.77.0.12": 1})
        equal(pair.client.ask(16), {"dir1": 8, "dir2": 8})
    with suite.step("connections that end slowly leave nothing that counts as established"):
        def linger(_):
            with contextlib.closing(pair.client.connect()) as connection:
                connection.say("linger")
        eventually(lambda: "master" in standby.output("ipvsadm -L --daemon"), False)
        with concurrent.futures.ThreadPoolExecutor(2) as threads:
            list(threads.map(linger, range(600)))
        eventually(lambda: [knows_connection(node) for node in pair.nodes], [False, False])
    with suite.step("each is drained and returned, also with persistence"):
        for persistence in ("0", "1h"):
            pair.change(persistence=persistence)
            with pair.load() as load:
                for name, address in (("dir1", "10.77.0.11"), ("dir2", "10.77.0.12"))[:2 if persistence == "0" else 1]:
                    reached(load, name)
                    pair.crm(standby, f"lvs drain --now --wait {address}")
                    pair.crm(standby, f"lvs undrain --wait {address}")
            expect_no_failure(load)
        pair.change(persistence="0")
    with suite.step("the one with the address is drained, put in standby and returned, as the guide says"):
        address = {"dir1": "10.77.0.11", "dir2": "10.77.0.12"}[active.name]
        pair.crm(standby, f"lvs drain --wait --timeout=90 {address}")  # The clients that were persistent do not hold it up.
        pair.crm(standby, f"-w node standby {active.name}")  # Without load: the guide says what a move of the address can cost.
        with pair.load() as load:
            reached(load, standby.name)
            pair.crm(standby, f"-w node online {active.name}")
            pair.crm(standby, f"lvs undrain --wait {address}")
            reached(load, active.name)
        expect_no_failure(load)
        active, standby = pair.active_and_standby()
    with suite.step("a node in standby goes on answering its share"):
        pair.crm(active, f"-w node standby {standby.name}")
        equal(pair.client.ask(16), {"dir1": 8, "dir2": 8})
        pair.crm(active, f"-w node online {standby.name}")
        active, standby = pair.active_and_standby()
        eventually(lambda: len(standby.weights()), 2)
    with suite.step("the address moves, and both answer as before"):
        pair.crm(active, f"-w resource move vip {standby.name}")
        pair.crm(active, "-w resource clear vip")
        active, standby = standby, active
        equal((pair.holders(active), pair.client.ask(16)), ([active.name], {"dir1": 8, "dir2": 8}))
        eventually(lambda: ["master" in node.output("ipvsadm -L --daemon") for node in (active, standby)], [True, False])
    with suite.step("the active one loses power; the other keeps its connection, and answers everything"):
        connections = {connection.say().server: connection for connection in (pair.client.connect(timeout=120) for _ in range(2))}
        eventually(lambda: knows_connection(standby), True)
        pair.cut_power(active)
        eventually(lambda: pair.holders(standby), [standby.name])
        eventually(lambda: len(standby.weights()), 1)
        equal((connections[standby.name].say().server, pair.client.ask(8)), (standby.name, {standby.name: 8}))


def two_directors(suite):
    with balancer_lab("dir1", "dir2") as lab:
        lab.direct_servers()
        for name, number in (("nat1", 31), ("nat2", 32)):
            lab.real_server(name, number, 2).shell(f"ip route add default via {GATEWAY}")
        pair = lab.pair = Cluster(lab)
        pair.form()
        pair.configure(" ".join(SERVERS["dr"].values()), f"primitive gateway ocf:systole:IPaddr2 params ip={GATEWAY}\n"
                                                         "colocation gateway-with-vip inf: gateway vip\n")
        for name, value in (("method", "dr"), ("persistence", "0")):  # `configure set` changes only what is there.
            pair.crm(pair.nodes[0], f"-w resource param web set {name} {value}")
        pair.active_and_standby()
        scenarios_in(suite, lab, rolling_restarts, changed_servers, changed_file, persistent_clients, directors_that_serve)


if __name__ == "__main__":
    main("lvs-operations", two_directors)

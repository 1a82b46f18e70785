#!/usr/bin/env python3
"""A client that keeps sending from one UDP port, while its real server is removed or drained."""
import contextlib

from lab.harness import expect, main
from lab.lvs.balancer_lab import LOG, VIP, balancer_lab, equal, eventually, scenarios_in
from lab.lvs.director_pair import DirectorPair
from lab.lvs.traffic import UDP_PORT

SERVERS = {"nat1": "10.77.2.31", "nat2": "10.77.2.32"}
CHECKED = {"scheduler": "rr", "method": "nat", "check": "connect", "check_port": 8080, "check_interval": "1s", "logfile": LOG}
SERVICE = {"ip": VIP, "port": UDP_PORT, "protocol": "udp", **CHECKED}
BOTH = " ".join(SERVERS.values())
FILE = (f"checkinterval=1\nchecktimeout=20\nquiescent=yes\nlogfile=\"{LOG}\"\nvirtual={VIP}:{UDP_PORT}\n\tprotocol=udp\n"
        "\tscheduler=rr\n\tchecktype=negotiate\n\tservice=http\n\tcheckport=8080\n\treceive=\"GOOD\"\n")
ONE_NODE = ("totem {\nversion: 2\ncluster_name: flows\ntoken: 10000\n}\nquorum {\nprovider: corosync_votequorum\n}\n"
            "nodelist {\nnode {\nname: dir1\nnodeid: 1\nring0_addr: 10.77.1.11\n}\n}\n")


class LoneDirector(DirectorPair):
    NAMES = ("dir1",)


class Flow:
    def __init__(self, lab):
        eventually(lab.guests["dir1"].weights, dict.fromkeys(SERVERS.values(), 1))
        self.connection = lab.namespaces["client"].connect(port=UDP_PORT)
        self.first = self.connection.say().server
        self.other, = set(SERVERS) - {self.first}
        self.connection.socket.settimeout(5)

    def server(self):
        with contextlib.suppress(OSError):
            self.connection.socket.send(b"hello\n")
            return self.connection.socket.recv(200).split()[0].decode()
        return "nobody"


def removed_servers(suite, lab):
    director = lab.guests["dir1"]

    def by_parameters(action, servers):
        director.lvs(action, **SERVICE, real_servers=servers)

    def by_file(action, servers):
        director.write("/run/flows.cf", FILE + "".join(f"\treal={server}:{UDP_PORT} masq\n" for server in servers.split()))
        director.agent("ldirectord", action, configfile="/run/flows.cf")
    for agent, act in (("LVS", by_parameters), ("ldirectord", by_file)):
        with suite.step(f"{agent}: a removed server keeps its flow through a further reload, and loses it when it fails"):
            act("start", BOTH)
            flow = Flow(lab)
            for _ in range(2):
                act("reload-agent", SERVERS[flow.other])
            equal((director.weights(), flow.server()), ({SERVERS[flow.first]: 0, SERVERS[flow.other]: 1}, flow.first))
            lab.servers[flow.first].stop()
            eventually(flow.server, flow.other)  # This gives up long before the five minutes for which a server may stay.
            equal(director.weights(), {SERVERS[flow.other]: 1})
            lab.servers[flow.first].start()
        with suite.step(f"{agent}: a director that was killed and starts again keeps no server that it cannot check"):
            act("reload-agent", BOTH)
            flow = Flow(lab)
            act("reload-agent", SERVERS[flow.other])
            director.shell("pid=$(cat /run/systole/lvs/web.pid); kill -9 $pid; while [ -e /proc/$pid/fd/0 ]; do sleep 0.1; done")
            equal(flow.server(), flow.first)
            act("start", SERVERS[flow.other])
            equal(director.weights(), {SERVERS[flow.other]: 1})
            eventually(flow.server, flow.other)
            act("stop", SERVERS[flow.other])


def marked_flows(suite, lab):
    director, service = lab.guests["dir1"], {"fwmark": 7, "real_servers": BOTH, **CHECKED}
    director.shell("tc qdisc add dev eth0 ingress\n"  # This kernel has no nftables.
                   f"tc filter add dev eth0 ingress protocol ip u32 match ip dst {VIP} action skbedit mark 7")
    with suite.step("under a mark, an evicted server keeps its TCP connection, and loses its UDP flow after that"), \
            director.balancing(**service):
        flow = Flow(lab)
        connections = {each.say().server: each for each in [lab.namespaces["client"].connect() for _ in SERVERS]}
        director.lvs("reload-agent", **service, evict=SERVERS[flow.first])
        director.shell("sleep 10")  # Three of the director's inspections.
        equal(connections[flow.first].say().server, flow.first)
        connections[flow.first].close()
        eventually(flow.server, flow.other)
    director.shell("tc qdisc del dev eth0 ingress")


def drained_servers(suite, lab):
    cluster, director = LoneDirector(lab), lab.guests["dir1"]

    def refusal(command):
        said = cluster.crm(director, f"{command} 2>&1 || echo refused")
        expect(said.endswith("refused"), said)
        return said
    with suite.step("a drain leaves the flow where it is, and names it"):
        (lab.share / "corosync.conf").write_text(ONE_NODE)
        (lab.share / "authkey").write_bytes(bytes(range(256)))
        cluster.start_daemon(director)
        eventually(lambda: cluster.view(director).online, ["dir1"])
        words = " ".join(f"{name}={value}" for name, value in SERVICE.items())
        director.write("/run/flows.crm", "property stonith-enabled=false\nop_defaults timeout=120s\n"
                                         f'primitive logs ocf:systole:LVS params {words} real_servers="{BOTH}"\n')
        cluster.crm(director, "-w configure load update /run/flows.crm")
        flow = Flow(lab)
        said = refusal(f"lvs drain --wait --timeout=3s {SERVERS[flow.first]}")
        expect("--now moves it" in said and "tcp_timeout" not in said, said)
        equal(flow.server(), flow.first)
    with suite.step("with --now the wait ends, and the flow is on the other server"):
        cluster.crm(director, f"lvs drain --now --wait --timeout=100s {SERVERS[flow.first]}")
        equal(flow.server(), flow.other)
    with suite.step("the last server keeps the flow until another is back"):
        said = refusal(f"-w lvs drain --now --wait --timeout=3s {SERVERS[flow.other]}")
        expect("no other server can take them" in said, said)
        equal(flow.server(), flow.other)
        cluster.crm(director, f"lvs undrain --wait {SERVERS[flow.first]}")
        eventually(flow.server, flow.first)


def udp_flows(suite):
    with balancer_lab("dir1") as lab:
        lab.namespace("client", 50, 0)
        lab.guests["dir1"].agent("IPaddr2", "start", "vip", ip=VIP, nic="eth0", virtual_mac="00:00:5e:00:01:07")
        for name, address in SERVERS.items():
            lab.real_server(name, int(address.rpartition(".")[2]), 2).shell("ip route add default via 10.77.2.11")
        scenarios_in(suite, lab, removed_servers, marked_flows, drained_servers)


if __name__ == "__main__":
    main("lvs-udp-flows", udp_flows)

#!/usr/bin/env python3
"""One director, driven through its agent: each forwarding method, schedulers, persistence, and the host's settings."""
import collections
import socket

from lab.harness import expect, main
from lab.lvs.balancer_lab import VIP, VIP6, balancer_lab, equal, eventually, scenarios_in
from lab.lvs.traffic import TIMEOUT, UDP_PORT

REAL1, REAL2, NAT1, NAT2, FAR = "10.77.0.21", "10.77.0.22", "10.77.1.31", "10.77.1.32", "10.77.2.12"
CLIENTS = [f"10.77.0.{number}" for number in range(50, 58)]
DIRECT = {"ip": VIP, "port": 80, "real_servers": f"{REAL1} {REAL2}", "check": "none", "scheduler": "rr"}
NAT = {**DIRECT, "method": "nat", "real_servers": f"{NAT1} {NAT2}"}


def director_and_client(lab):
    return lab.guests["director"], lab.namespaces["client"]


def direct_routing(suite, lab):
    director, client = director_and_client(lab)
    with suite.step("only the director answers ARP for the virtual address"):
        replies = client.output(f"arping -b -c 2 -I eth0 {VIP} | grep -o '..:..:..:..:..:..' | sort -u")
        equal(replies.lower(), director.output("cat /sys/class/net/eth0/address"))
    with suite.step("wlc, the default, spreads open connections 2:1; replies bypass the director"):
        with director.balancing(ip=VIP, port=80, real_servers=f"{REAL1},weight=2 {REAL2}", check="none"):
            equal(director.table(), [f"-A -t {VIP}:80 -s wlc", f"-a -t {VIP}:80 -r {REAL1}:80 -g -w 2",
                                     f"-a -t {VIP}:80 -r {REAL2}:80 -g -w 1"])
            held = [(connection, connection.say()) for connection in (client.connect() for _ in range(9))]
            equal(sorted(answer.server for _, answer in held), ["real1"] * 6 + ["real2"] * 3)
            equal({answer.peer for _, answer in held}, {CLIENTS[0]})
            eventually(lambda: director.output("ipvsadm -Ln --stats | awk '$1 == \"TCP\" {print $3, $5}'"), "9 0")
    with suite.step("without checks, a dead server still gets requests"), director.balancing(**DIRECT):
        lab.servers["real1"].stop(80)
        answers = client.ask(4)
        lab.servers["real1"].start()
        equal(answers, {"nobody": 2, "real2": 2})
    with suite.step("direct routing over IPv6"):
        with director.balancing(**DIRECT | {"ip": VIP6, "real_servers": "fd77::21 fd77::22", "check": "connect"}):
            eventually(director.weights, {"fd77::21": 1, "fd77::22": 1})
            equal(client.ask(4, VIP6), {"real1": 2, "real2": 2})


def nat(suite, lab):
    director, client = director_and_client(lab)
    before = director.sysctls()
    with suite.step("NAT maps ports and keeps the client's address; forwarding is on and redirects are off"):
        with director.balancing(**NAT | {"port": 81, "real_servers": f"{NAT1}:8080 {NAT2}:80"}):
            equal(client.ask(4, port=81), {"nat1": 2, "nat2": 2})
            equal(client.connect(port=81).say().peer, CLIENTS[0])
            equal(director.output("cd /proc/sys/net/ipv4; cat ip_forward conf/{all,eth1}/send_redirects").split(), ["1", "0", "0"])
    with suite.step("a real server with a wrong gateway shows as SYN_RECV"), director.balancing(**NAT | {"real_servers": NAT1}):
        lab.namespaces["nat1"].shell("ip route replace default via 10.77.1.99")
        equal(client.ask(1, timeout=1), {"nobody": 1})
        eventually(lambda: "SYN_RECV" in director.output("ipvsadm -Lnc"), True)
        lab.namespaces["nat1"].shell("ip route replace default via 10.77.1.11")
    with suite.step("NAT over IPv6"), director.balancing(**NAT | {"ip": VIP6, "real_servers": "fd77:1::31 fd77:1::32"}):
        equal(client.ask(4, VIP6), {"nat1": 2, "nat2": 2})
    with suite.step("UDP flows expire by the configured timeout"):
        with director.balancing(**NAT | {"protocol": "udp", "port": UDP_PORT}, tcp_timeout=28800, tcpfin_timeout=30, udp_timeout=2):
            equal(director.output("ipvsadm -L --timeout").split()[-3:], ["28800", "30", "2"])
            equal(client.ask(4, port=UDP_PORT), {"nat1": 2, "nat2": 2})
            eventually(lambda: "UDP" in director.output("ipvsadm -Lnc"), False)
    with suite.step("stop has restored every sysctl and timeout"):
        equal(director.sysctls(), before)
        equal(director.output("ipvsadm -L --timeout").split()[-3:], ["900", "120", "300"])


def tunnel(suite, lab):
    (director, client), far = director_and_client(lab), lab.guests["far"]
    lab.namespace("router", 254, 0, 2).shell(
        "sysctl -qw net.ipv4.ip_forward=1 net.ipv6.conf.all.forwarding=1 net.ipv4.conf.{all,eth2}.rp_filter=0")
    director.shell("ip route add 10.77.2.0/24 via 10.77.0.254; ip route add fd77:2::/64 via fd77::254")
    far.shell("ip link set eth0 down; ip link set eth1 down; sysctl -qw net.ipv4.conf.all.rp_filter=1\n"
              "ip route add default via 10.77.2.254; ip route add default via fd77:2::254")
    lab.serve_in("far")
    for name, address, server, device, options in (("IP in IP", VIP, FAR, "tunl0", {}), ("IPv6", VIP6, "fd77:2::12", "ip6tnl0", {}),
                                                   ("GRE", VIP, FAR, "gre0", {"tunnel_type": "gre"})):
        with suite.step(f"a real server behind a router gets full-size packets through a tunnel: {name}"):
            far.agent("LVSRealServer", "start", ip=address, method="tun", nic=device if options else "")
            with director.balancing(**DIRECT | {"ip": address, "real_servers": server, "method": "tun"}, **options):
                equal(client.connect(address).say("x" * 50000).server, "far")
            far.agent("LVSRealServer", "stop", ip=address)
            equal(far.output(f"ip -o link show {device} up; ip -o addr show {device} to {address}"), "")
            client.shell("ip route flush cache; ip -6 route flush cache")


def schedulers(suite, lab):
    director, client = director_and_client(lab)

    def use(scheduler, first=1, second=1, **more):
        director.lvs("reload-agent", **DIRECT | {"scheduler": scheduler}
                     | {"real_servers": f"{REAL1},weight={first} {REAL2},weight={second}"} | more)
        expect(director.table()[0].split()[4] == scheduler, f"the table has {director.table()[0]}")

    def held(count):
        connections = [(connection, connection.say().server) for connection in (client.connect() for _ in range(count))]
        for connection, _ in connections:
            connection.close()
        eventually(lambda: director.output("ipvsadm -Ln | awk '/Route/ {print $5}'").split(), ["0", "0"])
        return [[name for _, name in connections].count(server) for server in ("real1", "real2")]

    with suite.step("each scheduler distributes as described, changed by reload under an open connection"):
        with director.balancing(**DIRECT):
            equal(client.ask(4), {"real1": 2, "real2": 2})
            for scheduler, wanted in (("lc", [4, 4]), ("wlc", [6, 2]), ("sed", [6, 2]), ("nq", [6, 2]), ("fo", [8, 0])):
                use(scheduler, 3, 1)
                equal((scheduler, held(8)), (scheduler, wanted))
            use("ovf", 5, 4)
            expect(0 not in held(8), "ovf did not overflow")
            connection = client.connect()
            server = connection.say().server
            use("wrr", 2, 5)
            equal(client.ask(14), {"real1": 4, "real2": 10})
            for scheduler in ("dh", "lblc", "lblcr", "sh", "mh"):
                use(scheduler, 100, 100)
                equal((scheduler, list(client.ask(6).values())), (scheduler, [6]))
            use("sh", scheduler_flags="sh-port sh-fallback")
            equal(director.table()[0], f"-A -t {VIP}:80 -s sh -b sh-fallback,sh-port")
            equal(list(client.ask(40)), ["real1", "real2"])
            equal(connection.say().server, server)
    with suite.step("SCTP, one-packet scheduling, thresholds, a netmask and GUE read back by ipvsadm"):
        with director.balancing(**DIRECT | {"protocol": "sctp", "real_servers": f"{REAL1},upper=100,lower=10"},
                                persistence=60, netmask=24), \
             director.balancing("other", **DIRECT | {"protocol": "udp", "real_servers": REAL1}, one_packet="true", method="tun",
                                tunnel_type="gue", tunnel_port=6080, tunnel_checksum="remcsum"):
            equal(director.table(), [
                f"-A --sctp-service {VIP}:80 -s rr -p 60 -M 255.255.255.0", f"-A -u {VIP}:80 -s rr -o",
                f"-a --sctp-service {VIP}:80 -r {REAL1}:80 -g -w 1",
                f"-a -u {VIP}:80 -r {REAL1}:80 -i -w 1 --tun-type gue --tun-port 6080 --tun-remcsum"])
            expect(f"{REAL1}:80 100 10" in " ".join(director.output("ipvsadm -Ln --thresholds").split()), "no thresholds")


def drains(suite, lab):
    director, client = director_and_client(lab)
    for scheduler in "rr wrr lc wlc lblc lblcr dh sh sed nq fo ovf mh".split():
        with suite.step(f"{scheduler}: a drained server keeps its connection, and every client reaches the other"):
            for service, servers in ((DIRECT, {"real1": REAL1, "real2": REAL2}), (NAT, {"nat1": NAT1, "nat2": NAT2})):
                service = service | {"scheduler": scheduler}
                with director.balancing(**service):
                    table, connection = director.table(), client.connect()
                    drained = connection.say().server
                    director.lvs("reload-agent", **service, drain=servers[drained])
                    equal({name for source in CLIENTS for name in client.ask(1, source=source)}, set(servers) - {drained})
                    director.lvs("reload-agent", **service)
                    equal((director.table(), connection.say().server), (table, drained))


def limits(suite, lab):
    director, client = director_and_client(lab)
    udp = NAT | {"protocol": "udp", "port": UDP_PORT}
    with suite.step("one-packet scheduling spreads the datagrams of one flow; NAT then leaves replies as they are, and says so"):
        client.shell("sysctl -qw net.ipv4.conf.{all,eth0}.rp_filter=0")
        for one_packet, counts, sources in (("false", [6], {VIP}), ("true", [3, 3], {NAT1, NAT2})):
            with director.balancing(**udp, one_packet=one_packet), client.make_socket(socket.AF_INET, socket.SOCK_DGRAM) as flow:
                flow.settimeout(TIMEOUT)
                replies = [flow.sendto(b"hello", (VIP, UDP_PORT)) and flow.recvfrom(100) for _ in range(6)]
            equal(list(collections.Counter(text.split()[0] for text, _ in replies).values()), counts)
            equal({source for _, (source, _) in replies}, sources)
            equal("does not translate replies" in director.lvs("validate-all", **udp, one_packet=one_packet), one_packet == "true")
    with suite.step("a server at its upper threshold gets no connection until it is below the lower one"):
        # The kernel counts a closed connection until its entry expires.
        with director.balancing(**NAT | {"port": 90, "scheduler": "fo", "real_servers": f"{NAT1},weight=9,upper=4,lower=2 {NAT2}"},
                                tcp_timeout=20):
            held = [(connection, connection.say().server) for connection in (client.connect(port=90) for _ in range(6))]
            equal([name for _, name in held], ["nat1"] * 4 + ["nat2"] * 2)

            def after_expiry_of_all_but(count):
                eventually(lambda: [connection.say() for connection, _ in held[:count]]
                           and director.output(f"ipvsadm -Ln | awk '/{NAT1}/ {{print $5 + $6}}'"), str(count))
                return client.ask(1, port=90)
            equal((after_expiry_of_all_but(3), after_expiry_of_all_but(1)), ({"nat2": 1}, {"nat1": 1}))
    with suite.step("with NAT, a fallback of 127.0.0.1 is the director's own server"):
        lab.serve_in("director")
        with director.balancing(**NAT | {"real_servers": "10.77.1.99", "check": "connect"}, fallback="127.0.0.1"):
            equal(client.ask(2), {"director": 2})
        director.shell("kill $(cat /run/web.pid)")


def persistence(suite, lab):
    director, client = director_and_client(lab)
    telnet = DIRECT | {"port": 23, "check": "connect", "check_interval": "1s", "quiescent": "true"}
    with director.balancing(**telnet):
        with suite.step("persistence added to a live service pins each client"):
            eventually(director.weights, {REAL1: 1, REAL2: 1})
            equal(client.ask(4, port=23), {"real1": 2, "real2": 2})
            director.lvs("reload-agent", **telnet, persistence=3600)
            (first,), (second,) = (client.ask(4, port=23, source=source) for source in CLIENTS[:2])
            equal({first, second}, {"real1", "real2"})
            equal(director.output("ipvsadm -Ln --persistent-conn | awk '/-> 10/ {print $4}'").split(), ["1", "1"])
        with suite.step("a pinned client leaves a dead server"):
            lab.servers[first].stop(23)
            eventually(lambda: sorted(director.weights().values()), [0, 1])
            answers = client.ask(2, port=23, source=CLIENTS[0])
            lab.servers[first].start()
            equal(answers, {second: 2})
    with suite.step("with port 0, all of a client's ports reach one server"):
        with director.balancing(**DIRECT | {"port": 0}, persistence=600):
            chosen = [{name for port in (22, 80, 443, 3306) for name in client.ask(1, port=port, source=source)}
                      for source in CLIENTS[2:4]]
            equal(sorted(map(sorted, chosen)), [["real1"], ["real2"]])


def host_settings(suite, lab):
    director, _ = director_and_client(lab)
    director.shell("sysctl -qw net.ipv4.conf.eth2.forwarding=1; ipvsadm -A -t 10.77.0.99:80 -s rr")
    before, foreign = director.sysctls(), director.table()
    with suite.step("two resources share forwarding and the sync daemons until the last one stops"):
        with director.balancing("other", **NAT | {"port": 81}, sync_interface="eth1", sync_id=7):
            with director.balancing(**NAT, sync_interface="eth1", sync_id=7):
                director.lvs("monitor")
            equal(director.output("cat /proc/sys/net/ipv4/ip_forward; ipvsadm -L --daemon | grep -c 'eth1, syncid=7'"), "1\n2")
        equal((director.sysctls(), director.output("ipvsadm -L --daemon")), (before, ""))
    with director.balancing(**NAT, sync_interface="eth1"):
        table = director.table()
        with suite.step("a second resource for the same service is refused, and its stop removes nothing"):
            expect("belongs to web" in director.lvs("start", "twin", code=1, **NAT), "the owner is not named")
            director.lvs("stop", "twin", **NAT)
            equal(director.table(), table)
        with suite.step("a reload with a bad parameter or a missing interface keeps the table and the sync daemons"):
            director.lvs("reload-agent", code=190, **NAT | {"scheduler": "best"})
            expect("best" in director.lvs("monitor", code=190), "monitor does not name the mistake")
            expect("eth9" in director.lvs("validate-all", code=5, **NAT, sync_interface="eth9"), "the interface is not named")
            expect("eth9" in director.lvs("reload-agent", code=190, **NAT, sync_interface="eth9"), "the interface is not named")
            equal((director.table(), director.output("ipvsadm -L --daemon | grep -c eth1")), (table, "2"))
        with suite.step("a service, sysctl and sync daemon that somebody changed are repaired"):
            director.shell(f"ipvsadm -D -t {VIP}:80; sysctl -qw net.ipv4.ip_forward=0; ipvsadm --stop-daemon backup")
            eventually(director.table, table)
            eventually(lambda: director.output("cat /proc/sys/net/ipv4/ip_forward; ipvsadm -L --daemon | wc -l"), "1\n2")
        with suite.step("after kill -9, monitor fails, and stop without parameters leaves only the foreign service"):
            director.shell("kill -9 $(cat /run/systole/lvs/web.pid)")
            director.lvs("monitor", code=1)
            director.lvs("stop")
            director.lvs("monitor", code=7)
            equal((director.table(), director.sysctls(), director.output("ipvsadm -L --daemon")), (foreign, before, ""))
    director.shell("ipvsadm -C")


def one_director(suite):
    with balancer_lab("director", "far") as lab:
        lab.guests["director"].shell(f"ip addr add {VIP}/24 dev eth0; ip addr add {VIP6}/64 dev eth0 nodad preferred_lft 0\n"
                                     "ip addr flush dev eth2; modprobe ip_vs")
        lab.namespace("client", 50, 0).shell("\n".join(f"ip addr add {address}/24 dev eth0" for address in CLIENTS[1:]))
        lab.direct_servers()
        for name, number in (("nat1", 31), ("nat2", 32)):
            lab.real_server(name, number, 1).shell("ip route add default via 10.77.1.11; ip route add default via fd77:1::11")
        scenarios_in(suite, lab, direct_routing, nat, tunnel, schedulers, drains, limits, persistence, host_settings)


if __name__ == "__main__":
    main("lvs-forwarding", one_director)

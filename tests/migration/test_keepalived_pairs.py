#!/usr/bin/env python3
"""Imported keepalived pairs whose nodes differ, whose scripts stop keepalived, or whose ring has another way."""
import pathlib

from lab.clusters.imported import ADDRESS, PATIENCE, import_and_start, wait_holder
from lab.harness import expect, main, wait_for

INSTANCE = """vrrp_instance site {{
    state BACKUP
    interface {interface}
    virtual_router_id 7
    priority {priority}
    virtual_ipaddress {{
        10.77.0.100/24
    }}
    {more}
}}
"""
FILES = ("keepalived", "/srv/n1.conf", "/srv/n2.conf", "--nodes")
STOPS = "systemctl stop keepalived"
GIVES_UP = f"{{ crm node standby || {STOPS}; }}"
RESTARTS = "{ setsid -w sh -c 'crm -w node standby && crm node online' >/dev/null 2>&1 || systemctl restart keepalived; }"


def write_files(lab, more=("", ""), head="", interfaces=("eth0", "eth0")):
    for node, priority, interface, own in zip(lab.names, (150, 100), interfaces, more):
        lab.write("n1", f"/srv/{node}.conf", head + INSTANCE.format(interface=interface, priority=priority, more=own))


def shell(lab, node, script):
    return lab.exec(node, "sh", "-ec", script, check=True).stdout


def expect_refusal(lab, nodes, reason):
    done = lab.exec("n1", "crm", "import", *FILES, nodes)
    expect(done.returncode == 1 and reason in done.stderr and done.stderr.splitlines()[-1].startswith("ERROR"), done.stderr)


def nodes_that_differ(suite):
    own = ('notify_master "/srv/note {peer}"\nvirtual_routes {{\ndefault via 10.77.0.200 dev {interface} metric {metric}\n'
           "192.0.2.0/24 via 10.77.0.200\n}}")
    with suite.laboratory(2, start=False) as lab:
        def expect_master(node, peer, route):
            wait_holder(cluster, node)
            noted = pathlib.Path(lab.disk(node, "/srv/noted"))
            wait_for(lambda: noted.exists() and noted.read_text() == f"{peer}\n", PATIENCE, f"the script of {node}")
            expect(route in shell(lab, node, "ip route"), shell(lab, node, "ip route"))
        with suite.step("n1 gets its route beside the host's default route, and runs its script"):
            shell(lab, "n2", "ip link set eth0 down; ip link set eth0 name ens3; ip link set ens3 up")
            for node in lab.names:
                lab.write(node, "/srv/note", '#!/bin/sh\necho "$1" >/srv/noted\n', 0o755)
                shell(lab, node, "ip route replace default via 10.77.0.201; ip route add 192.0.2.0/24 via 10.77.0.200")
            before = shell(lab, "n2", "ip route")
            write_files(lab, (own.format(peer="n2", interface="eth0", metric=50),
                              own.format(peer="n1", interface="ens3", metric=60)),
                        interfaces=("eth0", "ens3"))
            cluster = import_and_start(lab, *FILES, "n1,n2")
            expect_master("n1", "n2", "default via 10.77.0.200 dev eth0 proto 83 metric 50")
        with suite.step("n1 loses power: n2 uses its own interface, argument and metric"):
            lab.kill("n1")
            expect_master("n2", "n1", "default via 10.77.0.200 dev ens3 proto 83 metric 60")
        with suite.step("n1 returns: n2 has only the host's own routes again"):
            lab.start("n1")
            wait_holder(cluster, "n1")
            expect(shell(lab, "n2", "ip route") == before, shell(lab, "n2", "ip route"))


def labels(suite):
    with suite.laboratory(2, start=False) as lab:
        with suite.step("an address on an interface with a long name has the file's label"):
            nic = "enp0s31f6.1202"
            for node in lab.names:
                shell(lab, node, f"ip link set eth0 down; ip link set eth0 name {nic}; ip link set {nic} up")
            write_files(lab, ["virtual_ipaddress_excluded {\n10.77.0.101/24 label vip\n}"] * 2, interfaces=(nic, nic))
            cluster = import_and_start(lab, *FILES, "n1,n2")
            cluster.wait_running("ip-10.77.0.101", "n1", seconds=PATIENCE)
            expect("10.77.0.101/24" in shell(lab, "n1", "ip -4 address show label vip"), shell(lab, "n1", "ip address"))
        with suite.step("it takes the label to the other node"):
            shell(lab, "n1", "crm -w node standby n1")
            wait_for(lambda: "10.77.0.101/24" in shell(lab, "n2", "ip -4 address show label vip"), PATIENCE, "the label on n2")
            expect(cluster.holders("10.77.0.101") == ["n2"], cluster.text("n1"))
        with suite.step("a commit refuses an iflabel that is too long for the interface that the agent would choose"):
            done = lab.exec("n1", "crm", "configure", "primitive", "more", "ocf:systole:IPaddr2", "params", "ip=10.77.0.102",
                            "iflabel=vip")
            expect(done.returncode == 1 and f"the label {nic}:vip is longer than 15" in done.stderr, done)
            shell(lab, "n1", "crm configure primitive more ocf:systole:IPaddr2 params ip=10.77.0.102")
            done = lab.exec("n1", "crm", "resource", "param", "more", "set", "iflabel", "vip")
            expect(done.returncode == 1 and "is longer than 15" in done.stderr, done)


def changed_trackers(suite):
    scripts = "".join(f'vrrp_script {name} {{\nscript /srv/check\ninterval 10\n{more}\n}}\n'
                      for name, more in (("plain", ""), ("weighted", "weight -60")))
    with suite.laboratory(2, start=False) as lab:
        told = pathlib.Path(lab.shared("told"))

        def reload(tracked):
            write_files(lab, [f"notify /srv/note\n{tracked}"] * 2, scripts)
            shell(lab, "n1", f"crm import {' '.join(FILES)} n1,n2 >/srv/new.crm; crm -w configure load update /srv/new.crm")
        with suite.step("a pair runs without trackers"):
            for node, seconds in zip(lab.names, (5, 0)):
                lab.write(node, "/srv/note", '#!/bin/sh\necho "$(uname -n) $3" >>/run/lab/told\n', 0o755)
                lab.write(node, "/srv/check", f"#!/bin/sh\nsleep {seconds}\n", 0o755)
            write_files(lab, ["notify /srv/note"] * 2)
            cluster = import_and_start(lab, *FILES, "n1,n2")
            wait_for(lambda: told.exists() and "n1 MASTER" in told.read_text(), PATIENCE, "MASTER")
            before = told.read_text()
        with suite.step("trackers that are added run no script, although they are slow on the holder"):
            reload("track_script {\nplain\nweighted\n}")
            expect(told.read_text() == before and "stop of ip-" not in lab.log("n1"), told.read_text())
        with suite.step("the guide's commands remove them, and a node that starts then takes the address"):
            reload("")
            for name, rule in (("plain", "needs"), ("weighted", "follows")):
                shell(lab, "n1", f"crm configure delete site-{rule}-{name}; crm -w resource stop {name}-clone; "
                                 f"crm configure delete {name}-clone {name}")
            expect(told.read_text() == before and "stop of ip-" not in lab.log("n1"), told.read_text())
            shell(lab, "n1", "crm -w node standby n1; crm node online n1")
            wait_holder(cluster, "n1")


def route_agent(suite):
    with suite.laboratory(1, start=False) as lab:
        def agent(action, code=0, **parameters):
            done = lab.exec("n1", "env", *(f"OCF_RESKEY_{name}={value}" for name, value in parameters.items()),
                            "/usr/lib/systole/agents/systole/Route", action)
            expect(done.returncode == code, f"{action} of {parameters}: {done.returncode}, {done.stderr}")
            return done.stderr

        def routes():
            return shell(lab, "n1", "ip route show table all; ip -6 route show table main")
        shell(lab, "n1", "ip -6 route add default via fd77::201")
        for parameters, shown in (
                ({"destination": "default", "gateway": "fd77::200"}, "default via fd77::200 dev eth0 proto 83 metric 1023"),
                ({"destination": "192.0.2.0/24", "device": "eth0", "table": 7, "options": "mtu 1400"}, "table 7 proto 83"),
                ({"destination": "192.0.2.9", "gateway": "10.77.0.200", "source": "10.77.0.1"}, "src 10.77.0.1")):
            with suite.step(f"the route to {parameters['destination']} comes and goes"):
                for action, code in (("monitor", 7), ("start", 0), ("start", 0), ("monitor", 0)):
                    agent(action, code, **parameters)
                expect(shown in routes(), routes())
                for action, code in (("stop", 0), ("stop", 0), ("monitor", 7)):
                    agent(action, code, **parameters)
                expect("proto 83" not in routes(), routes())
        for parameters, code, reason in (({}, 6, "gateway or device"), ({"device": "eth0", "metric": "x"}, 6, "whole number"),
                                         ({"gateway": "198.51.100.1"}, 1, "could not be added"),
                                         ({"gateway": "fd77::200", "metric": 1024}, 1, "choose another")):
            with suite.step(f"a start says '{reason}', and leaves the host's routes"):
                said = agent("start", code, destination="default", **parameters)
                expect(reason in said, said)
                agent("stop", destination="default", **parameters)
                expect("default via fd77::201 dev eth0" in routes() and "::200" not in routes(), routes())


def scripts_that_stop_keepalived(suite):
    head = 'vrrp_script database {\nscript /srv/check\ninterval 1\ntimeout 5\nweight 2\n}\n'
    with suite.laboratory(2, start=False) as lab:
        def write_check(stop):
            for node in lab.names:
                lab.write(node, "/srv/check", f"#!/bin/sh\nif [ -e /srv/down ]; then {stop}; fi\n"
                                              f"if rm /srv/yield; then {RESTARTS}; fi\n", 0o755)
        with suite.step("the import ends with an error that names the line"):
            write_files(lab, ["nopreempt\ntrack_script {\ndatabase\n}"] * 2, head)
            write_check(STOPS)
            expect_refusal(lab, "n1,n2", 'line 2 of "/srv/check" stops keepalived')
        with suite.step("the advised command gives the address up, despite nopreempt and a weight"):
            write_check(GIVES_UP)
            cluster = import_and_start(lab, *FILES, "n1,n2")
            wait_holder(cluster, "n1")
            lab.write("n1", "/srv/down", "")
            wait_holder(cluster, "n2")
        with suite.step("the repaired node is taken back, and leaves the address where it is"):
            cluster.idle("n1")
            shell(lab, "n1", "rm /srv/down; crm node online")
            wait_ready(lab, "n1")
            cluster.idle("n1")
            expect(cluster.holders(ADDRESS) == ["n2"], cluster.text("n1"))
        with suite.step("the replacement of a restart hands the address over, and the node returns by itself"):
            lab.write("n2", "/srv/yield", "")
            wait_holder(cluster, "n1")
            wait_ready(lab, "n2")
            cluster.idle("n1")
            expect(cluster.holders(ADDRESS) == ["n1"] and not cluster.view("n1").failures, cluster.text("n1"))


def wait_ready(lab, node):
    wait_for(lambda: 'value="1"' in lab.exec(node, "attrd_updater", "-Q", "-n", "vrrp-site").stdout, PATIENCE, f"{node} to listen",
             0.2)


def links_of(lab, node):
    """What health says of the links, on one line."""
    return " ".join(lab.exec(node, "crm", "cluster", "health").stdout.split())


def ring_on_the_instances_network(suite):
    with suite.laboratory(2, start=False, nets=2) as lab:
        with suite.step("addresses on the management network are refused"):
            write_files(lab, ['notify_master_rx_lower_pri "/bin/touch /srv/won"'] * 2)
            expect_refusal(lab, "n1=10.77.1.1,n2=10.77.1.2", "the ring would use another network")
        with suite.step("health advises no second link"):
            cluster = import_and_start(lab, *FILES, "n1,n2")
            wait_holder(cluster, "n1")
            said = links_of(lab, "n1")
            expect("links" in said and "ring1_addr" not in said and "another way" not in said, said)
        with suite.step("the holder is cut off and keeps its carrier: the other node takes the address"):
            lab.cut("n1", net=0)
            wait_holder(cluster, "n1", "n2")
        with suite.step("after the cut the better node keeps the address, and runs notify_master_rx_lower_pri"):
            wait_for(lambda: 'value="MASTER"' in lab.exec("n2", "attrd_updater", "-Q", "-n", "vrrp-site-state").stdout, PATIENCE,
                     "MASTER")
            lab.heal()
            won = {node: pathlib.Path(lab.disk(node, "/srv/won")) for node in lab.names}
            wait_for(won["n1"].exists, PATIENCE, "the winner's script")
            cluster.idle("n1")
            expect(cluster.holders(ADDRESS) == ["n1"] and not won["n2"].exists(), cluster.text("n1"))


def ring_with_two_links(suite):
    with suite.laboratory(2, start=False, nets=2) as lab:
        with suite.step("health says that the address would stay"):
            write_files(lab)
            cluster = import_and_start(lab, *FILES, "n1=10.77.0.1+10.77.1.1,n2=10.77.0.2+10.77.1.2")
            wait_holder(cluster, "n1")
            expect("another way than eth0" in links_of(lab, "n1"), links_of(lab, "n1"))
        with suite.step("after a cut of the instance's network health fails on both nodes, and the address stays"):
            lab.cut("n1", net=0)
            for node in lab.names:
                wait_for(lambda node=node: "WRONG links link 0" in links_of(lab, node).replace(":", ""), PATIENCE,
                         f"health to fail on {node}", 0.5, lambda node=node: links_of(lab, node))
            expect(cluster.holders(ADDRESS) == ["n1"], cluster.text("n1"))


def networks_without_a_link(suite):
    more = "virtual_ipaddress_excluded {\n10.77.1.100/24 dev eth1\nfd77:2::100/64 dev eth2\n}"
    with suite.laboratory(2, start=False, nets=3) as lab:
        with suite.step("health notes the addresses' other networks, and finds them well"):
            write_files(lab, (more, more))
            cluster = import_and_start(lab, *FILES, "n1,n2")
            cluster.wait_running("ip-fd77-2-100", "n1", seconds=PATIENCE)
            cluster.idle("n1")
            for node in lab.names:
                said = links_of(lab, node)
                expect("than eth1" in said and "than eth2" in said and "than eth0" not in said and "not reach" not in said, said)
        for net, address in ((1, "10.77.1.100"), (2, "fd77:2::100")):
            with suite.step(f"while eth{net} is cut, the backup's health fails, and the addresses stay"):
                lab.cut("n1", net=net)
                said = links_of(lab, "n2")
                expect(f"does not reach {address} on eth{net}, although n1 holds it" in said and said.count("not reach") == 1, said)
                expect(cluster.holders(ADDRESS) == ["n1"], cluster.text("n1"))
                lab.heal()
                expect("not reach" not in links_of(lab, "n2"), links_of(lab, "n2"))


if __name__ == "__main__":
    main("keepalived-pairs", nodes_that_differ, labels, changed_trackers, route_agent, scripts_that_stop_keepalived,
         ring_on_the_instances_network, ring_with_two_links, networks_without_a_link)

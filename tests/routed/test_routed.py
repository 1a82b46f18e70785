#!/usr/bin/env python3
"""Follows docs/guide/routed-addresses.md with BIRD and with FRR, and causes the failures of its last table."""
import contextlib
import json
import os
import pathlib
import time

from lab.cluster_view import Cluster
from lab.clusters import remote_site
from lab.clusters.routed import (ANYCAST, DESCRIPTION, MOVING, NODES, PATIENCE, STAND_INS, SYSTOLED,
                                 install_daemons, routed_site)
from lab.harness import expect, main, switched_off, wait_for
from lab.roll.bed import systemd_layer

# What a router's restart could move would have moved by then: the dampening, and a monitor.
QUIET = 13


@contextlib.contextmanager
def site_by_the_guide(suite, daemon, systemd):
    install_daemons()
    with (systemd_layer() as layer,
          suite.laboratory(len(NODES), **DESCRIPTION, layers=[layer] if systemd else []) as lab,
          routed_site(lab, daemon, "/usr/bin/systemctl boot" if systemd else SYSTOLED) as site):
        with suite.step(f"{daemon}: the guide gives three nodes in three subnets their sessions"):
            site.start()
            site.follow("Watch the sessions")
            site.settle()
            shown = site.follow(daemon, 1)
            expect("10.77.0.200" in shown if daemon == "FRR" else shown.count("Established") == 2, shown)
        yield site


def others(node):
    return [each for each in NODES if each != node]


def routing_findings(site, node="n1"):
    done = site.lab.exec(node, "crm", "cluster", "health", "--skip=host,failover", "--output-as=json")
    return [each for each in json.loads(done.stdout)["findings"] if each["area"] == "routing"]


def wait_finding(site, grade, node, words):
    def found():
        return any((each["grade"], each["kind"], each["object"]) == (grade, "no-route", node) and words in each["text"]
                   for each in routing_findings(site))
    wait_for(found, PATIENCE, f"the finding '{words}' for {node}", 1, lambda: str(routing_findings(site)))


def starts_and_stops(site):
    return [line for node in NODES for line in site.lab.log(node).splitlines()
            if any(f"{action} of {name}" in line for action in ("start", "stop") for name in ("app", "cache"))]


def kill_routing_daemon(site, node):
    """Nothing restarts it."""
    files = "/run/bird/bird.pid" if site.daemon == "BIRD" else "/run/frr/watchfrr.pid /run/frr/bgpd.pid"
    site.shell(node, f"kill -KILL $(cat {files})")


def restart_routing_daemon(site, node):
    site.shell(node, f"{STAND_INS}systemctl restart {site.daemon.lower()}")


def kill_program(site, node, name):
    site.shell(node, f"kill -KILL $(pgrep -x {name})")  # The node has its own processes.


def start_services(suite, site):
    with suite.step("both families reach the group on one node, and follow the guide's move"):
        site.follow("An address that moves")
        site.cluster.idle("n1")
        site.shell("n1", "crm -w resource move shop n1; crm resource clear shop")
        site.wait_served(MOVING, "n1")
        said = site.follow("An address that moves", 1)
        expect("BGP sessions for IPv6: 1 on n1, 1 on n2, 1 on n3" in said, said)
        site.wait_served(MOVING, "n2")
    with suite.step("all nodes serve the anycast addresses, and health finds nothing to say about routing"):
        site.follow("Anycast")
        site.wait_served(ANYCAST, *NODES)
        site.cluster.idle("n1")
        expect([each["grade"] for each in routing_findings(site)] == ["ok", "ok"], routing_findings(site))


def planned_stops(suite, site):
    for name, stop, resume in (("standby", lambda: site.shell("n1", "crm -w node standby n3"),
                                lambda: site.shell("n1", "crm node online n3")),
                               ("stop of Systole", lambda: site.lab.stop("n3"), lambda: site.lab.start("n3"))):
        with suite.step(f"a {name} loses no new connection to the anycast addresses"):
            with site.connecting(ANYCAST[0], 0.5) as old, site.connecting(ANYCAST[1], 0.5) as new:
                stop()
                site.wait_served(ANYCAST, "n1", "n2")
            lost = [sum(not each.connected for each in attempts) for attempts in (old, new)]
            expect(min(len(old), len(new)) > 100 and lost == [0, 0], f"{lost} of {len(old)} and {len(new)} are lost")
            expect("n3" not in site.cluster.holders(ANYCAST[0]) + site.cluster.holders(ANYCAST[1]), "n3 still has an address")
            if name == "standby":
                wait_finding(site, "note", "n3", "while it is in standby")
            resume()
            site.wait_served(ANYCAST, *NODES)


def failed_programs(suite, site):
    with suite.step("a node withdraws the addresses of a program that has crashed and cannot start there"):
        site.shell("n2", "chmod -x /srv/app /srv/cache")
        kill_program(site, "n2", "app")
        kill_program(site, "n2", "cache")
        site.holder("n2")
        site.wait_served(ANYCAST, "n1", "n3")
        site.shell("n2", "chmod +x /srv/app /srv/cache; crm resource cleanup")
        site.wait_served(ANYCAST, *NODES)
        site.settle()


def lost_sessions(suite, site):
    holder = site.holder()
    before = starts_and_stops(site)
    with suite.step("without any session nothing is stopped, and health names each node"):
        expect(before, "the logs have no start")
        site.stop_router()
        site.wait_sessions("0", *NODES)
        wait_finding(site, "wrong", holder, "no client reaches app-ip4")
        for node in others(holder):
            wait_finding(site, "wrong", node, "has no BGP session for IPv6")
        expect(starts_and_stops(site) == before, starts_and_stops(site))
    with suite.step("the router's return moves nothing, although the holder is the last to have its sessions"):
        site.shell("host", f"ip rule add to {site.address(holder)} iif lo blackhole")
        site.start_router()
        time.sleep(3)
        site.shell("host", f"ip rule delete to {site.address(holder)} iif lo blackhole")
        site.settle()
        time.sleep(QUIET)
        site.wait_served(MOVING, holder)
        expect(starts_and_stops(site) == before, starts_and_stops(site))
    with suite.step("a holder that has lost the sessions of one family gives the group away, and does not take it back"):
        site.ask_router(f"disable {holder}_ipv6")
        left, holder = holder, site.holder(holder)
        wait_finding(site, "wrong", left, "has no BGP session for IPv6")
        site.ask_router(f"enable {left}_ipv6")
        site.settle()
        site.wait_served(MOVING, holder)
    with suite.step("when the holder's routing daemon dies, the group moves and the node gets no anycast clients"):
        kill_routing_daemon(site, holder)
        site.wait_served(ANYCAST, *others(holder))
        left, holder = holder, site.holder(holder)
        restart_routing_daemon(site, left)
        site.wait_served(ANYCAST, *NODES)
        site.settle()


def wrong_export(suite, site):
    holder, decoys = site.holder(), ("10.99.0.8", "10.99.0.5", "fd99::8", "fd99::5")
    with suite.step("health fails if one of the held addresses is not announced, and the others stay"):
        site.shell(holder, "ip address add 10.99.0.6/31 dev routed0")  # The examples export only /32.
        wait_finding(site, "wrong", holder, "do not announce all its IPv4 addresses")
        site.shell(holder, "ip address delete 10.99.0.6/31 dev routed0")
        wait_for(lambda: [each["grade"] for each in routing_findings(site)] == ["ok", "ok"], PATIENCE, "good health", 1,
                 lambda: str(routing_findings(site)))
        site.wait_served(MOVING, holder)
    with suite.step("a holder whose routing daemon exports as many other addresses in the place of its own gives the group away"):
        conf = "/etc/bird/bird.conf" if site.daemon == "BIRD" else "/etc/frr/frr.conf"
        site.shell(holder, "\n".join([f"sed -i s/routed0/routed9/ {conf}", "ip link add routed9 up type bridge",
                                      *(f"ip address add {each} dev routed9" for each in decoys)]))
        kill_routing_daemon(site, holder)
        restart_routing_daemon(site, holder)
        wait_for(lambda: all(site.routes(each) == [holder] for each in decoys), PATIENCE, "routes to the other addresses", 0.3)
        site.holder(holder)
        for family in ("IPv4", "IPv6"):
            wait_finding(site, "wrong", holder, f"announced none of its {family} addresses")
        expect(not switched_off(site.lab), site.lab.events())


def no_export(suite, site):
    def warned(command, node):
        done = site.lab.exec("n1", "sh", "-c", command, timeout=PATIENCE)
        return all(f"no client will reach app-ip{version} on {node}" in done.stdout + done.stderr for version in (4, 6))

    site.shell("n1", "crm -w resource stop caches")
    first = site.holder()
    with suite.step("a holder that exports nothing gives the group away, and is not trusted when it holds nothing"):
        site.shell(first, "birdc disable routed")
        holder = site.holder(first)
        wait_finding(site, "wrong", first, "when it last held one")
    spare, = set(NODES) - {first, holder}
    with suite.step("what-if and the check before a move or a standby name a node that could not announce the addresses"):
        expect(not any(warned(f"crm whatif '{holder} dies'", node) for node in NODES), "a node with sessions is named")
        site.ask_router(f'disable "{spare}_*"')
        site.wait_sessions("0", spare)
        for event in ("dies", "standby"):
            said = site.shell("n1", f"crm whatif '{holder} {event}'")
            expect("no client will reach app-ip6" in said and "see the dead ends" in said, said)
        expect(warned(f"crm -w resource move shop {spare}", spare), "the move has no warning")
        expect(not warned("crm -w resource clear shop", holder), "the way back has a warning")
        site.wait_served(MOVING, holder)
        expect(warned(f"crm -w node standby {holder}", ""), "the standby has no warning")
        site.shell("n1", f"crm -w node online {holder}")
        site.ask_router(f'enable "{spare}_*"')
        site.wait_sessions("1", holder, spare)
    with suite.step("if no node exports, the group tries each once, and then stays"):
        for node in (holder, spare):
            site.shell(node, "birdc disable routed")
        site.wait_sessions("0", *NODES)
        site.cluster.idle("n1")
        before = starts_and_stops(site)
        time.sleep(QUIET + 4)
        expect(starts_and_stops(site) == before, starts_and_stops(site))
    with suite.step("after the repair, the holder counts again by itself, and the others after the restart that health advises"):
        holder, = site.cluster.holders(MOVING[0])
        for node in NODES:
            site.shell(node, "birdc enable routed")
        site.wait_sessions("1", holder)
        for each in routing_findings(site):
            if each["grade"] == "wrong" and "IPv4" in each["text"]:
                site.shell("n1", each["remedy"].split("then run: ")[1])
        site.settle()
        site.wait_served(MOVING, holder)


def maintenance(suite, site):
    holder, before = site.holder(), starts_and_stops(site)
    with suite.step("maintenance leaves the addresses announced, and health says that it checks no sessions"):
        with site.connecting(MOVING[0], 0.9) as attempts:
            site.shell("n1", "crm -w maintenance on")
            for node in NODES:
                wait_finding(site, "note", node, "not checked during maintenance")
            expect("ok" not in [each["grade"] for each in routing_findings(site)], routing_findings(site))
            site.shell("n1", "crm -w maintenance off")
            site.settle()
        expect(attempts and all(each.connected for each in attempts), "connections are lost")
        site.wait_served(ANYCAST, *NODES)
        expect(starts_and_stops(site) == before, starts_and_stops(site))
    with suite.step("a session that is lost during maintenance moves the group only afterwards"):
        site.shell("n1", "crm -w maintenance on")
        site.ask_router(f"disable {holder}_ipv4")
        time.sleep(QUIET)
        expect(starts_and_stops(site) == before, starts_and_stops(site))
        site.shell("n1", "crm -w maintenance off")
        left, holder = holder, site.holder(holder)
        site.ask_router(f"enable {left}_ipv4")
        site.settle()
    with suite.step("the holder's standby moves the group, and its return moves nothing"):
        site.shell("n1", f"crm -w node standby {holder}")
        left, holder = holder, site.holder(holder)
        site.wait_sessions(None, left)
        site.shell("n1", f"crm -w node online {left}")
        site.settle()
        site.wait_served(ANYCAST, *NODES)
        site.wait_served(MOVING, holder)


def rolled(suite, site):
    with suite.step("a roll takes a node out only when it announces nothing, and the others are known to have sessions"):
        # Each node records what it holds, and the sessions of the other two.
        look = ("ip -o address show scope global | grep -E 'routed0|withdrawn0' >>/run/lab/held\n"
                "for n in n1 n2 n3; do [ $n = $(uname -n) ] || ssh $n crm_attribute -l reboot -n bgp-ipv4 -Gq; "
                "done >>/run/lab/known")
        done = site.lab.exec("n1", "crm", "cluster", "roll", "--prove", "0", "--run", look, timeout=4 * PATIENCE)
        expect(done.returncode == 0, done.stdout + done.stderr)
        held, known = (pathlib.Path(site.lab.shared(name)).read_text() for name in ("held", "known"))
        expect(not held and known.split() == ["1"] * 6, f"{held}\n{known}")
        site.settle()
        site.holder()
        site.wait_served(ANYCAST, *NODES)
        expect(not switched_off(site.lab), site.lab.events())


def lost_nodes(suite, site):
    lab = site.lab

    def part(node, verb):
        site.shell("host", "\n".join(f"ip rule {verb} from {site.address(one)} to {site.address(other)} blackhole"
                                     for peer in others(node) for one, other in ((node, peer), (peer, node))))

    with suite.step("a holder whose daemon restarts after a crash goes on announcing"):
        holder, before = site.holder(), starts_and_stops(site)
        with site.connecting(MOVING[0], 0.5) as attempts:
            lab.kill_daemon(holder)
            time.sleep(1)
            lab.start(holder)
            site.settle()
        expect(all(each.connected for each in attempts) and starts_and_stops(site) == before and not switched_off(lab),
               f"{sum(not each.connected for each in attempts)} connections are lost\n{lab.events()}")
    for name, strike, repair in (("whose daemon stays dead", lab.kill_daemon, lambda node: None),
                                 ("that loses power", lab.kill, lambda node: None),
                                 ("whose cable is cut", lab.cut, lambda node: lab.heal()),
                                 ("that reaches only its router", lambda node: part(node, "add"),
                                  lambda node: part(node, "delete"))):
        with suite.step(f"the addresses leave a holder {name}, and it announces only anycast after its boot"):
            left, began = site.holder(), time.time()
            strike(left)

            def taken_over(left=left):
                holders = site.cluster.holders(MOVING[0])
                # The nodes are asked one by one, so a takeover can fall between two of them.
                expect(len(holders) <= 1 or len(site.cluster.holders(MOVING[0])) <= 1, f"{holders} hold the address")
                return site.answer(MOVING[0]) in others(left)
            wait_for(taken_over, PATIENCE, "an answer from another node", 0.1)
            holder = site.holder(left)
            expect(switched_off(lab, began) == [left], lab.events())
            repair(left)
            lab.start(left)
            site.wait_served(ANYCAST, *NODES)
            site.settle()
            site.wait_served(MOVING, holder)


def follow_guide(suite, daemon, *parts, systemd=False):
    if os.geteuid() != 0:
        suite.skip(f"the guide with {daemon}", "the routing daemons need root")
        return
    with site_by_the_guide(suite, daemon, systemd) as site:
        for part in (start_services, *parts):
            part(suite, site)


def bird(suite):
    follow_guide(suite, "BIRD", planned_stops, failed_programs, lost_sessions)


def frr(suite):
    follow_guide(suite, "FRR", planned_stops, failed_programs, lost_sessions)


def location_rules(suite):
    addresses = "".join(f"primitive {name} ocf:systole:IPaddr2 params ip=10.99.0.{number} routed=true\n"
                        for number, name in enumerate(("one", "two"), 1))
    base = ("node 1: n1\nproperty stonith-enabled=false stop-all-resources=true enable-startup-probes=false\n"
            f"{addresses}primitive bgp ocf:systole:bgp\nclone sessions bgp\n"
            "primitive app ocf:pacemaker:Dummy\nprimitive db ocf:pacemaker:Stateful\n")
    rule = "location rule-{0} {0} rule 10000: bgp-ipv4 gt 0".format
    with suite.laboratory(1) as lab, suite.step("health names each address that no rule takes off a node without a session"):
        Cluster(lab).wait_online("n1")
        for staying, *lines in (
                ("one two",), ("two", rule("one")), ("", rule("one"), rule("two")), ("one two", rule("app")),
                ("one two", rule("one").replace("ipv4", "ipv6")),
                ("two", "group g app one", rule("g")), ("two", "group g app one", rule("app")), ("one", "group g one two"),
                ("", "location all /^(one|two)$/ rule 10000: bgp-ipv4 gt 0"), ("", "tag both one two", rule("both")),
                ("two", "colocation c inf: one app", rule("app")), ("two", "colocation c inf: app one", rule("app")),
                ("", "colocation c inf: one app", "colocation d inf: two app", rule("one")),
                ("two", "colocation c -inf: two one", rule("one")),
                ("two", "colocation c inf: one sessions", "colocation d inf: two sessions", rule("one")),
                ("", "clone dbs db meta promotable=true", "colocation c inf: one dbs:Promoted",
                 "colocation d inf: two dbs:Promoted", rule("one"))):
            lab.write("n1", "/srv/rules", base + "\n".join(lines))
            lab.exec("n1", "crm", "-F", "configure", "load", "replace", "/srv/rules", check=True)
            said = lab.exec("n1", "crm", "cluster", "health", "--skip=host,failover", "--output-as=json").stdout
            named = [each["object"] for each in json.loads(said)["findings"] if "no location rule" in each["text"]]
            expect(sorted(named) == staying.split(), f"{lines}: {named}")


def remote_node_behind_proxy(suite):
    with suite.laboratory(1, remotes=1) as lab:
        if lab.loopback:
            suite.skip("a remote node behind a proxy", "this host permits no network namespaces")
            return
        with suite.step("a remote node, which knows no members, starts an address for which its gateway answers"):
            site = remote_site.Site(lab)
            site.start_remote("r1")
            site.shell("host", "ip route add local 10.77.0.100 dev lo")
            site.shell("r1", "ip route add default via 10.77.0.200")
            site.cluster.load("n1", "property stonith-enabled=false", "primitive r1 ocf:pacemaker:remote",
                              "primitive vip ocf:systole:IPaddr2 params ip=10.77.0.100 nic=eth0 conflict_check=200",
                              "location far vip -inf: n1")
            site.settled("vip", "r1")
            wait_for(lambda: "which is no conflict" in lab.log("r1") + lab.log("n1"), 10, "the gateway's answer in the log", 0.2)


def bird_wrong_export(suite):
    follow_guide(suite, "BIRD", wrong_export)


def frr_wrong_export(suite):
    follow_guide(suite, "FRR", wrong_export)


def bird_no_export(suite):
    follow_guide(suite, "BIRD", no_export)


def planned_work(suite):
    follow_guide(suite, "BIRD", rolled, maintenance, systemd=True)


def bird_lost_nodes(suite):
    follow_guide(suite, "BIRD", lost_nodes)


def frr_lost_nodes(suite):
    follow_guide(suite, "FRR", lost_nodes)


if __name__ == "__main__":
    main("routed", location_rules, remote_node_behind_proxy, bird, frr, bird_wrong_export, frr_wrong_export, bird_no_export,
         planned_work, bird_lost_nodes, frr_lost_nodes)

#!/usr/bin/env python3
"""Imported cman services are placed as rgmanager's manuals say: exclusive services, and a script on each node."""
import collections
import contextlib
import itertools
import pathlib
import random
import subprocess
import tempfile

from lab.harness import expect, main
from lab.paths import TESTS
from offline import Simulated, cluster_conf, domain, tool

ADDRESSES = itertools.cycle(range(1, 255))


def service(name, attributes="", size=2):
    members = "".join(f"<ip address='192.0.2.{next(ADDRESSES)}'/>" for _ in range(size))
    return f"<service name='{name}' {attributes}>{members}</service>"


@contextlib.contextmanager
def simulated(nodes, *parts):
    with tempfile.TemporaryDirectory() as directory:
        yield Simulated(cluster_conf(nodes, "".join(parts)), pathlib.Path(directory))


def expect_places(cluster, **places):
    expect(cluster.places() == places, f"{cluster.places()} instead of {places}")


def exclusive_services(suite):
    pairs = {"an exclusive and another service": ("exclusive='1'", ""), "the same in the other order": ("", "exclusive='1'"),
             "two exclusive services": ("exclusive='1'", "exclusive='1'")}
    for (title, (first, second)), (lost, kept) in itertools.product(pairs.items(), ("ab", "ba")):
        with suite.step(f"{title}: {lost} loses its node and stays down until that returns, and {kept} is not touched"), \
                simulated(2, service("a", first), service("b", second)) as cluster:
            before = cluster.places()
            expect(sorted(before.values()) == ["n1", "n2"], before)
            steps = cluster.happen(f"--node-fail={before[lost]}")
            expect([action for action, _ in steps] == ["Stop", "Stop"], steps)
            expect_places(cluster, **{kept: before[kept]})
            cluster.happen(f"--node-up={before[lost]}")
            expect_places(cluster, **before)
    with suite.step("the other services leave a node empty, and an exclusive service recovers there"), \
            simulated(3, service("web"), service("mail"), service("dns"), service("db", "exclusive='1'")) as cluster:
        expect_places(cluster, db="n1", web="n2", mail="n2", dns="n2")
        cluster.happen("--node-fail=n1")
        expect_places(cluster, db="n3", web="n2", mail="n2", dns="n2")
    with suite.step("a service passes over the node of an exclusive one that it prefers, and fails back to an empty one"), \
            simulated(3, domain("d", "n1", "n2", "n3"), service("web", "domain='d'"), service("db", "exclusive='1'")) as cluster:
        expect_places(cluster, web="n1", db="n2")
        cluster.happen("--node-fail=n1")
        expect_places(cluster, web="n3", db="n2")
        cluster.happen("--node-up=n1")
        expect_places(cluster, web="n1", db="n2")
    with suite.step("an exclusive service fails back only when its node is empty"), \
            simulated(3, domain("d", "n1"), service("db", "exclusive='1' domain='d'"), service("web")) as cluster:
        cluster.crm("resource", "stop", "db")
        cluster.happen("--node-fail=n2")
        cluster.crm("resource", "start", "db")
        expect_places(cluster, db="n3", web="n1")
        cluster.crm("resource", "stop", "web")
        expect_places(cluster, db="n1")


def unequal_services(suite):
    shapes = {"one address each": lambda name, attributes: service(name, attributes, 1),
              "one and three addresses": lambda name, attributes: service(name, attributes, 1 if name == "db" else 3),
              "virtual machines": lambda name, attributes: f"<vm name='{name}' path='/srv' {attributes}/>"}
    for (title, shape), seeker in itertools.product(shapes.items(), ("db", "web", "neither")):
        parts = [shape(name, f"exclusive='{int(name == 'db')}'" + " domain='d'" * (name == seeker)) for name in ("web", "db")]
        with suite.step(f"{title}, of which {seeker} fails back: each keeps its node when the other's is lost or in standby"), \
                simulated(2, domain("d", "n1", "n2"), *parts) as cluster:
            before, saved = cluster.places(), cluster.cib.read_text()
            for (lost, kept), dies in itertools.product(itertools.permutations(("db", "web")), (True, False)):
                cluster.cib.write_text(saved)
                steps = cluster.happen(f"--node-fail={before[lost]}") if dies else cluster.crm("node", "standby", before[lost])
                expect({action for action, _ in steps} == {"Stop"}, steps)
                expect_places(cluster, **{kept: before[kept]})
    with suite.step("an exclusive virtual machine migrates live to an empty node"), \
            simulated(2, shapes["virtual machines"]("db", "exclusive='1'")) as cluster:
        steps = cluster.crm("node", "standby", cluster.places()["db"])
        expect("Migrate" in dict(steps), steps)


def failed_members(suite):
    cases = itertools.product(itertools.permutations(("db", "web")), (0, 1), ("monitor_10000", "start_0"))
    for (name, other), position, operation in cases:
        with suite.step(f"{operation} of member {position + 1} fails: all of {name} stops, and {other} is not touched"), \
                simulated(2, service("db", "exclusive='1' recovery='relocate'"), service("web", "recovery='relocate'")) as cluster:
            before = cluster.places()
            members = tool("crm", "configure", "show", name, CIB_file=str(cluster.cib)).stdout.split()[2:4]
            if operation == "start_0":
                cluster.crm("resource", "stop", name)
                tool("crm", "resource", "start", name, CIB_file=str(cluster.cib))
            option = "--op-fail" if operation == "start_0" else "--op-inject"
            steps = cluster.happen(f"{option}={members[position]}_{operation}@{before[name]}=1")
            expect({member for _, member in steps} <= set(members), steps)
            expect(dict(map(reversed, steps))[members[0]] == "Stop", steps)
            expect_places(cluster, **{other: before[other]})
            cluster.crm("resource", "cleanup", members[position])
            expect_places(cluster, **before)


def check_event(services, up, before, after):
    """`services` has (exclusive, preferred nodes, allowed nodes) by name."""
    def is_open(node, name):
        others = [other for other, place in after.items() if place == node and other != name]
        return not others or not any(services[each][0] for each in [name, *others])

    for name, (_, preferred, allowed) in services.items():
        ranks = collections.defaultdict(lambda: 99, zip(preferred, itertools.count()))
        if name in after:
            expect(after[name] in allowed and is_open(after[name], name), f"{name} must not be there")
        else:
            expect(not any(is_open(node, name) for node in up & allowed), f"{name} is down, and could run")
        if before.get(name) in up and after.get(name) != before[name]:
            expect(name in after and ranks[after[name]] < ranks[before[name]], f"{name} was displaced")


def changed_interval(suite):
    with suite.step("a commit that changes a member's interval warns of the rule that holds the old one"), \
            simulated(2, service("db", "exclusive='1' recovery='relocate'")) as cluster:
        text = tool("crm", "configure", "show", "type:primitive", CIB_file=str(cluster.cib)).stdout
        for interval, warns in (("10000ms", False), ("7s", True)):
            changed = cluster.cib.with_name("changed")
            changed.write_text(text.replace("interval=10s", f"interval={interval}"))
            said = tool("crm", "configure", "load", "update", changed, CIB_file=str(cluster.cib)).stderr
            expect(("#monitor_10000, but" in said) == warns, said)


def random_clusters(suite):
    with suite.step("in random clusters whose nodes come and go, a running service leaves its node only to fail back"):
        seen = collections.Counter()
        for seed in range(15):
            chance = random.Random(seed)
            nodes = [f"n{number}" for number in range(1, chance.randint(3, 4) + 1)]
            services, parts = {}, []
            for index in range(chance.randint(2, 4)):
                name, exclusive = f"s{index}", index == 1 or chance.random() < 0.3
                preferred = chance.sample(nodes, chance.randint(0, len(nodes)))
                restricted = bool(preferred) and chance.random() < 0.4
                services[name] = exclusive, preferred, set(preferred if restricted else nodes)
                parts += [domain(name, *preferred, restricted=int(restricted)),
                          service(name, f"domain='{name}' exclusive='{int(exclusive)}'", 1 + (seed + index) % 3)]
            with simulated(len(nodes), *parts) as cluster:
                up, after = set(nodes), cluster.places()
                for _ in range(8):
                    node = chance.choice(nodes if len(up) > 1 else sorted(set(nodes) - up))
                    up ^= {node}
                    cluster.happen(f"--node-{'up' if node in up else 'fail'}={node}")
                    before, after = after, cluster.places()
                    try:
                        check_event(services, up, before, after)
                    except Exception as error:
                        error.add_note(f"seed {seed}: {services}; {before} became {after} on {up}")
                        raise
                    seen["down"] += len(after) < len(services)
                    seen["back"] += any(before.get(name) in up and before[name] != place for name, place in after.items())
        expect(seen["down"] and seen["back"], seen)


def script_on_each_node(suite):
    def storage(inside):
        return [domain(node, node, restricted=1)
                + f"<service name='on-{node}' domain='{node}'>{inside.format(number=node[1])}</service>" for node in ("n1", "n2")]

    def probes_and_starts(cluster):
        tool("cibadmin", "--delete-all", "--force", "--xpath", "//lrm", CIB_file=str(cluster.cib))
        plan = tool("crm_simulate", "-x", cluster.cib, "-S", "-q", "true").stdout
        return [line.split()[3:] for line in plan.splitlines() if "Resource action: drbd" in line and "monitor=" not in line]

    script = "<script name='drbd' file='/etc/init.d/drbd'/>"
    with suite.step("the script runs on its two nodes, and the loss of one does not touch the other"), \
            simulated(3, *storage(script)) as cluster:
        starts = sorted(words[-1] for words in probes_and_starts(cluster) if words[1] == "start")
        expect(starts == ["n1", "n2"], starts)
        cluster.happen()
        steps = cluster.happen("--node-fail=n1")
        expect([action for action, _ in steps] == ["Stop"], steps)
    with suite.step("a script that follows each service's own address is looked for only on that service's node"), \
            simulated(3, *storage(script + "<ip address='192.0.2.{number}'/>")) as cluster:
        expect_places(cluster, **{"on-n1": "n1", "on-n2": "n2"})
        probes = sorted((words[0], words[-1]) for words in probes_and_starts(cluster) if words[1] == "monitor")
        expect(probes == [("drbd", "n1"), ("drbd-2", "n2")], probes)


if __name__ == "__main__":
    subprocess.run([TESTS / "testbeds" / "install-packages", "cluster-glue"], check=True)
    main("cman-placement", exclusive_services, unequal_services, failed_members, changed_interval, random_clusters,
         script_on_each_node)

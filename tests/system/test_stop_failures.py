#!/usr/bin/env python3
"""A resource that cannot be run gets nobody fenced; one that cannot be stopped gets one node fenced, once; and a
broken node does not disturb the service that has left it.

Real daemons in network namespaces, with a fencing device that really cuts their power.
"""
import os

from lab.clusters.breakage import DATABASE
from lab.harness import FENCING, Cluster, expect, files, main, switched_off, wait_for

PATIENCE = 60
AGENT = """#!/bin/sh
# An init script whose status and stop fail until /run/lab/repaired exists.
[ -e /run/lab/repaired ] || { [ "$1" = status ] && exit 4; exit 1; }
case $1 in
start) touch /run/stubborn ;;
stop) rm -f /run/stubborn ;;
status) [ -e /run/stubborn ] || exit 3 ;;
esac
"""
PRIMARY = """#!/bin/sh
# A promotable agent that prefers n1. /run/db has its monitor's exit code. While /srv/stuck exists, demote and stop fail.
case $1 in
meta-data)
  echo '<resource-agent name="Stuck"><version>1.1</version><parameters/><actions>'
  for action in start stop monitor promote demote; do echo "<action name=\\"$action\\" timeout=\\"20s\\"/>"; done
  echo '</actions></resource-agent>' ;;
start) echo 0 >/run/db; crm_attribute -l reboot -n master-db -v "$([ "$(uname -n)" = n1 ] && echo 100 || echo 10)" ;;
promote) echo 8 >/run/db ;;
demote) [ ! -e /srv/stuck ] || exit 1; echo 0 >/run/db ;;
stop) [ ! -e /srv/stuck ] || exit 1; rm -f /run/db ;;
monitor) [ -e /run/db ] || exit 7; exit "$(cat /run/db)" ;;
esac
"""


def probed(lab, resource):
    states = lab.exec("n1", "cibadmin", "-Q", "-o", "status").stdout.split("<node_state ")[1:]
    return len(states) == len(lab.names) and all(f'<lrm_resource id="{resource}' in state for state in states)


def start_cluster(lab):
    cluster = Cluster(lab)
    cluster.wait_online(*lab.names, seconds=PATIENCE)
    cluster.load("n1", FENCING.format(nodes=" ".join(lab.names)), "primitive bystander ocf:pacemaker:Dummy",
                 "location bystander-on-n1 bystander inf: n1")
    cluster.wait_running("bystander", "n1", seconds=PATIENCE)
    return cluster


def expect_bystander_undisturbed(lab, cluster):
    expect(cluster.view("n1").running_on("bystander") == ["n1"], cluster.text("n1"))
    expect("Stop       bystander" not in lab.log("n1"), "bystander was stopped")


def pairs(element, owner, **values):
    inside = "".join(f'<nvpair id="{owner}-{name}" name="{name.replace("__", "-")}" value="{value}"/>'
                     for name, value in values.items())
    return f'<{element} id="{owner}-{element}">{inside}</{element}>'


def primitive(name, agent, inside=""):
    kind, *provider, agent_type = agent.split(":")
    provided = f' provider="{provider[0]}"' if provider else ""
    return f'<primitive id="{name}" class="{kind}"{provided} type="{agent_type}">{inside}</primitive>'


def address_clone(name, **parameters):
    meta = pairs("meta_attributes", f"{name}-clone", globally__unique="true", clone__max=3)
    address = primitive(name, "ocf:systole:IPaddr2", pairs("instance_attributes", name, **parameters))
    return f'<clone id="{name}-clone">{meta}{address}</clone>'


def resources_that_cannot_run(suite):
    unrunnable = {
        "unit": primitive("unit", "systemd:no-such-unit"),
        "job": primitive("job", "upstart:cron"),
        "check": primitive("check", "nagios:check_tcp"),
        "shared": address_clone("shared", ip="10.77.0.120"),
        "no-address": primitive("no-address", "ocf:systole:IPaddr2"),
    }
    with suite.laboratory(3) as lab:
        cluster = start_cluster(lab)

        def create(xml, check=True):
            return lab.exec("n1", "cibadmin", "--create", "--force", "-o", "resources", "--xml-pipe", input=xml, check=check)

        with suite.step("a parameter that is too long for an agent's environment is refused"):
            huge = primitive("huge", "ocf:pacemaker:Dummy", pairs("instance_attributes", "huge", fake="x" * 140000))
            answer = create(huge, check=False)
            expect(answer.returncode != 0 and "cannot be passed to the agent" in answer.stderr, answer.stderr)
        for name, xml in unrunnable.items():
            with suite.step(f"the resource {name} stays stopped, and nobody is fenced"):
                create(xml)
                wait_for(lambda name=name: probed(lab, name), PATIENCE, f"{name} probed on all nodes")
                cluster.idle("n1", PATIENCE)
                expect(switched_off(lab) == [], f"fenced: {switched_off(lab)}")
                expect("FAILED" not in cluster.text("n1") and f"* {name}\t" not in cluster.text("n1"), cluster.text("n1"))
        with suite.step("with unique_clone_address each instance of a unique clone has its own address"):
            create(address_clone("own", ip="10.77.0.130", unique_clone_address="true"))
            addresses = [f"10.77.0.{last}" for last in (130, 131, 132)]
            wait_for(lambda: all(len(cluster.holders(a)) == 1 for a in addresses), PATIENCE, "three addresses",
                     last=lambda: cluster.text("n1"))
        with suite.step("deleting that clone while it runs removes all of its addresses"):
            lab.exec("n1", "cibadmin", "--delete", "--xml-text", '<clone id="own-clone"/>', check=True)
            wait_for(lambda: not any(cluster.holders(a) for a in addresses), PATIENCE, "no address left",
                     last=lambda: cluster.text("n1"))
        with suite.step("the unrelated resource has run all along"):
            expect_bystander_undisturbed(lab, cluster)
            expect(switched_off(lab) == [], f"fenced: {switched_off(lab)}")


def resource_that_cannot_stop(suite):
    def wait_blocked(node):
        wait_for(lambda: f"Resource stubborn is blocked on {node}" in cluster.text("n1"), PATIENCE,
                 f"stubborn blocked on {node}", last=lambda: cluster.text("n1"))
        wait_for(lambda: switched_off(lab), PATIENCE, "a fencing")
        cluster.wait_online("n1", "n2", seconds=PATIENCE)
        cluster.idle("n1", PATIENCE)
        expect(switched_off(lab) == ["n2"], f"fenced: {switched_off(lab)}")

    with suite.laboratory(2, two_node=True) as lab:
        for node in lab.names:
            lab.write(node, "/etc/init.d/stubborn", AGENT, 0o755)
        cluster = start_cluster(lab)
        with suite.step("probe and stop fail on both nodes: one is fenced, once, and the resource is blocked"):
            cluster.load("n1", "primitive stubborn lsb:stubborn")
            wait_blocked("n1")
            expect_bystander_undisturbed(lab, cluster)
        with suite.step("after a power loss of both nodes it is blocked again, without fencing"):
            for node in lab.names:
                lab.kill(node)
            for node in lab.names:
                lab.start(node)
            wait_blocked("n1")
        with suite.step("status, health and the log say why, and how to go on"):
            health = cluster.crm("n2", "cluster", "health", check=False)
            expect(health.returncode != 0, health.stdout)
            for text in (cluster.crm("n2", "status").stdout, health.stdout, lab.log("n1")):
                expect("n2 was already chosen for fencing" in text, text)
                expect("crm resource cleanup stubborn" in text, text)
        with suite.step("a cleanup without a repair fences nobody"):
            cluster.crm("n2", "resource", "cleanup", "stubborn")
            wait_blocked("n1")
        with suite.step("after a repair and a cleanup the resource runs"):
            files.write(lab.shared("repaired"), "")
            cluster.crm("n2", "resource", "cleanup", "stubborn")
            cluster.wait_running("stubborn", "n2", seconds=PATIENCE)
            wait_for(lambda: "stop-failure-stubborn" not in cluster.crm("n1", "configure", "show").stdout, PATIENCE,
                     "no record left")
            expect("Blocked" not in cluster.text("n1"), cluster.text("n1"))
        with suite.step("a new stop failure after that success fences again"):
            os.unlink(lab.shared("repaired"))
            cluster.crm("n1", "resource", "stop", "stubborn")
            wait_for(lambda: "stubborn is kept off n2" in cluster.text("n1"), PATIENCE, "stubborn kept off n2",
                     last=lambda: cluster.text("n1"))
            expect(switched_off(lab) == ["n2", "n2"], f"fenced: {switched_off(lab)}")
        with suite.step("deleting the resource leaves nothing of it behind"):
            cluster.crm("n1", "-F", "configure", "delete", "stubborn")
            wait_for(lambda: "stubborn" not in lab.exec("n1", "cibadmin", "-Q").stdout, PATIENCE, "stubborn gone from the CIB",
                     last=lambda: cluster.text("n1"))
            expect(switched_off(lab) == ["n2", "n2"], f"fenced: {switched_off(lab)}")


def broken_node(suite):
    def calls():
        return lab.exec("n1", "cat", "/run/lab/calls", check=True).stdout.splitlines()

    def wait_kept_off():
        wait_for(lambda: "Resource db is kept off n2" in cluster.text("n1"), PATIENCE, "db kept off n2",
                 last=lambda: cluster.text("n1"))
        cluster.idle("n1", PATIENCE)
        expect(cluster.view("n1").running_on("db") == ["n1"], cluster.text("n1"))
        expect("stop n1" not in calls(), "the healthy copy was stopped")
        expect(switched_off(lab) == ["n2"], f"fenced: {switched_off(lab)}")

    with suite.laboratory(2, two_node=True) as lab:
        for node in lab.names:
            lab.write(node, "/etc/init.d/db", DATABASE, 0o755)
        cluster = start_cluster(lab)
        cluster.load("n1", "primitive db lsb:db op monitor interval=1s", "location db-on-n2 db 100: n2")
        cluster.wait_running("db", "n2", seconds=PATIENCE)
        with suite.step("a node whose fault outlasts its reboot is fenced once, and the service stays on the other"):
            files.write(lab.shared("broken"), "n2\n")
            wait_kept_off()
            history = cluster.crm("n1", "fencing", "history").stdout
            expect("cause='db failed to stop'" in history, history)
        with suite.step("a cleanup without a repair changes nothing"):
            cluster.crm("n1", "resource", "cleanup", "db")
            wait_kept_off()
        with suite.step("a copy that the cluster did not start there, and whose probe fails, is stopped"):
            files.write(lab.shared("broken"), "status n2\n")
            lab.exec("n2", "/etc/init.d/db", "start", check=True)
            cluster.crm("n1", "resource", "cleanup", "db")
            wait_for(lambda: lab.exec("n2", "test", "-e", "/run/db").returncode != 0, PATIENCE, "the end of the second copy")
            wait_kept_off()
        with suite.step("after a repair and a cleanup the service returns"):
            os.unlink(lab.shared("broken"))
            cluster.crm("n1", "resource", "cleanup", "db")
            cluster.wait_running("db", "n2", seconds=PATIENCE)
            cluster.idle("n1", PATIENCE)
        with suite.step("a node that is shut down with a blocked resource is fenced, and the service recovers"):
            cluster.crm("n1", "resource", "unmanage", "db")
            files.write(lab.shared("broken"), "n2\n")
            cluster.wait("n1", lambda _: "FAILED" in cluster.text("n1"), PATIENCE, "db failed")
            # As if n2 had been fenced for db, and db had run nowhere else since.
            cluster.crm("n1", "node", "attribute", "n2", "set", "stop-failure-db", "fenced:earlier")
            cluster.crm("n1", "resource", "manage", "db")
            wait_for(lambda: "Resource db is blocked on n2" in cluster.text("n1"), PATIENCE, "db blocked on n2",
                     last=lambda: cluster.text("n1"))
            lab.exec("n2", "sh", "-c", "kill $(cat /run/systole/systoled.pid)", check=True)
            cluster.wait_running("db", "n1", seconds=PATIENCE, asking="n1")
            expect(switched_off(lab) == ["n2", "n2"], f"fenced: {switched_off(lab)}")


def broken_node_under_a_group(suite):
    with suite.laboratory(2, two_node=True) as lab:
        for node in lab.names:
            for name in ("fs", "db"):
                lab.write(node, f"/etc/init.d/{name}", DATABASE, 0o755)
        cluster = start_cluster(lab)
        cluster.load("n1", *(f"primitive {name} lsb:{name} op monitor interval=1s op stop on-fail=block" for name in ("fs", "db")),
                     "group service fs db", "location home service 100: n2")
        cluster.wait_running("db", "n2", seconds=PATIENCE)
        with suite.step("a broken node with a blocked group is fenced by hand, and the whole group stays on the other"):
            files.write(lab.shared("broken"), "n2\n")
            wait_for(lambda: "(blocked)" in cluster.text("n1"), PATIENCE, "db blocked", last=lambda: cluster.text("n1"))
            lab.exec("n1", "stonith_admin", "--fence", "n2", check=True)
            cluster.wait_running("db", "n1", seconds=PATIENCE, asking="n1")
            lab.start("n2")
            wait_for(lambda: cluster.text("n1").count("is kept off n2") == 2, PATIENCE, "both kept off n2",
                     last=lambda: cluster.text("n1"))
            cluster.idle("n1", PATIENCE)
            expect("stop n1" not in lab.exec("n1", "cat", "/run/lab/calls", check=True).stdout, "a healthy copy was stopped")
            expect(switched_off(lab) == ["n2"], f"fenced: {switched_off(lab)}")


def stop_fails_after_a_change(suite):
    with suite.laboratory(2, two_node=True) as lab:
        for node in lab.names:
            lab.write(node, "/etc/init.d/db", DATABASE, 0o755)
        cluster = start_cluster(lab)
        cluster.load("n1", "primitive db lsb:db op monitor interval=600s op stop on-fail=block", "location home db 100: n2")
        cluster.wait_running("db", "n2", seconds=PATIENCE)
        cluster.idle("n1", PATIENCE)
        with suite.step("a changed parameter erases the count of a failed stop, and a cleanup still ends the block"):
            files.write(lab.shared("broken"), "n2\n")
            lab.exec("n1", "crm_resource", "--force", "-r", "db", "-p", "size", "-v", "2", check=True)
            wait_for(lambda: "(blocked)" in cluster.text("n1"), PATIENCE, "db blocked", last=lambda: cluster.text("n1"))
            wait_for(lambda: "db_last_failure_0" not in lab.exec("n1", "cibadmin", "-Q").stdout, PATIENCE, "the erased failure")
            os.unlink(lab.shared("broken"))
            cluster.crm("n1", "resource", "cleanup", "db")
            cluster.idle("n1", PATIENCE)
            expect("blocked" not in cluster.text("n1") and cluster.view("n1").running_on("db") == ["n2"], cluster.text("n1"))
            expect(not switched_off(lab), f"fenced: {switched_off(lab)}")


def primary_that_cannot_stop(suite):
    with suite.laboratory(2, two_node=True) as lab:
        cluster = Cluster(lab)

        def primaries():
            return [node for node in lab.names if lab.exec(node, "cat", "/run/db").stdout.strip() == "8"]

        def expect_blocked():
            wait_for(lambda: "(blocked)" in cluster.text("n2"), PATIENCE, "db blocked", last=lambda: cluster.text("n2"))
            cluster.idle("n2", PATIENCE)
            expect(primaries() == ["n1"], f"the primaries are {primaries()}\n{cluster.text('n2')}")

        with suite.step("without fencing, a primary that fails its demotion and its stop gets no successor"):
            for node in lab.names:
                lab.exec(node, "install", "-D", "/dev/stdin", "/usr/lib/ocf/resource.d/local/Stuck", input=PRIMARY, check=True)
            cluster.wait_online(*lab.names, seconds=PATIENCE)
            cluster.load("n1", "property stonith-enabled=false", "primitive db ocf:local:Stuck",
                         "clone dbs db meta promotable=true", "location home dbs role=Promoted 1000: n1")
            wait_for(lambda: primaries() == ["n1"], PATIENCE, "the promotion", last=lambda: cluster.text("n1"))
            cluster.idle("n1", PATIENCE)
            lab.write("n1", "/srv/stuck", "")
            cluster.crm("n1", "resource", "move", "dbs", "n2")
            expect_blocked()
        with suite.step("the status shows its role, and health fails"):
            expect("FAILED Promoted n1" in cluster.text("n2"), cluster.text("n2"))
            health = cluster.crm("n2", "cluster", "health", check=False)
            expect(health.returncode != 0 and "the primary on n1 has failed and is blocked" in health.stdout, health.stdout)
        with suite.step("a cleanup before the repair changes nothing"):
            cluster.crm("n2", "resource", "cleanup", "db", check=False)
            expect_blocked()
        with suite.step("after the repair, a cleanup completes the move"):
            lab.exec("n1", "rm", "/srv/stuck", check=True)
            cluster.crm("n2", "resource", "cleanup", "db")
            wait_for(lambda: primaries() == ["n2"], PATIENCE, "the new primary", last=lambda: cluster.text("n2"))


if __name__ == "__main__":
    main("stop-failures", resources_that_cannot_run, resource_that_cannot_stop, broken_node, broken_node_under_a_group,
         stop_fails_after_a_change, primary_that_cannot_stop)

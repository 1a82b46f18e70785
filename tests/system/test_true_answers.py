#!/usr/bin/env python3
"""What health, what-if, explain, commits and the log say about a real cluster is what then happens in it."""
import json

from lab.harness import FENCING, Cluster, expect, main, wait_for

PATIENCE = 60
AGENT = """#!/bin/sh
if [ "$1" != meta-data ] && [ -e /run/uninstalled ]; then echo "ocf-exit-reason:no nfsd" >&2; exit 5; fi
if [ "$OCF_RESKEY_fake" = typo ] && [ "$1" != stop ]; then echo "ocf-exit-reason:fake is mistyped" >&2; exit 6; fi
/usr/lib/systole/agents/pacemaker/Dummy "$@" || exit
if [ "$1" = monitor ] && [ -e /run/degraded ]; then echo "ocf-exit-reason:one disk left" >&2; exit 190; fi
"""
DATABASE = """#!/bin/sh
if [ "$1" = promote ] && [ -e /run/diverged ]; then sleep 0.2; echo "ocf-exit-reason:timeline has diverged" >&2; exit 1; fi
if [ "$1" = monitor ] && [ -e /run/crashing ]; then sleep 0.2; exit 7; fi
exec /usr/lib/systole/agents/pacemaker/Stateful "$@"
"""


def install(lab):
    for node in lab.names:
        lab.exec(node, "sh", "-ec", "mount --no-mtab -t tmpfs tmpfs /usr/lib/ocf/resource.d; cd /usr/lib/ocf/resource.d; "
                 'mkdir test; printf %s "$1" >test/App; printf %s "$2" >test/Database; chmod +x */*',
                 "sh", AGENT, DATABASE, check=True)


def findings(cluster, kind):
    listed = json.loads(cluster.crm("n1", "cluster", "health", "--output-as=json", check=False).stdout)["findings"]
    return [f"{each['grade']}: {each['text']} -> {each['remedy']}" for each in listed if each["kind"] == kind]


def says(text, *parts):
    expect(all(part in str(text) for part in parts), f"{parts} in: {text}")


def services(suite):
    with suite.laboratory(3, token=3000) as lab:
        cluster = Cluster(lab)
        with suite.step("health and the DC's log name software that is missing on one node"):
            cluster.wait_online(*lab.names, seconds=PATIENCE)
            install(lab)
            lab.exec("n2", "touch", "/run/uninstalled", check=True)
            cluster.load("n1", FENCING.format(nodes="n1 n2 n3"), "primitive app ocf:test:App op monitor interval=1s",
                         "location home app 100: n3")
            cluster.wait_running("app", "n3", seconds=PATIENCE)
            cluster.idle("n1")
            says(findings(cluster, "missing-agent"), "app cannot run on n2", "no nfsd")
            says(lab.log("n1"), "app_monitor_0 on n2 failed: not installed (no nfsd)")
        with suite.step("a degraded monitor is a finding while it lasts, and causes no recovery"):
            lab.exec("n3", "touch", "/run/degraded", check=True)
            says(wait_for(lambda: findings(cluster, "degraded"), PATIENCE, "the finding", every=0.3), "n3: one disk left")
            lab.exec("n3", "rm", "/run/degraded", check=True)
            wait_for(lambda: not findings(cluster, "degraded"), PATIENCE, "its end", every=0.3)
        with suite.step("a parameter that the agent refuses is not committed"):
            for command in (["crm", "resource", "param", "app", "set", "fake", "typo"],
                            ["crm_resource", "-r", "app", "-p", "fake", "-v", "typo"]):
                done = lab.exec("n1", *command)
                expect(done.returncode != 0 and "fake is mistyped" in done.stderr, done.stderr)
        with suite.step("the log tells a cancelled monitor from a started one"):
            cluster.crm("n1", "maintenance", "on")
            cluster.idle("n1")
            says(lab.log("n1"), "cancelling app_monitor_1000 on n3")
            cluster.crm("n1", "maintenance", "off")
        with suite.step("a promotion that keeps failing is wrong at every look, and no longer once it succeeds"):
            for node in lab.names:
                lab.exec(node, "touch", "/run/diverged", check=True)
            cluster.load("n1", "primitive pg ocf:test:Database op monitor interval=1s role=Promoted",
                         "clone db pg meta promotable=true clone-max=2", "location two db -inf: n3")
            wait_for(lambda: "diverged" in str(findings(cluster, "no-primary")), PATIENCE, "the failure", every=0.2)
            for _ in range(20):
                says(findings(cluster, "no-primary"), "wrong: pg has no primary", "timeline has diverged")
            for node in lab.names:
                lab.exec(node, "rm", "/run/diverged", check=True)
            wait_for(lambda: not findings(cluster, "no-primary"), PATIENCE, "a primary", every=0.2)
            expect(not findings(cluster, "crash-loop"), findings(cluster, "crash-loop"))
        with suite.step("a resource that fails again and again is wrong"):
            for node in lab.names:
                lab.exec(node, "touch", "/run/crashing", check=True)
            found = wait_for(lambda: findings(cluster, "crash-loop"), PATIENCE, "the loop", every=0.2)
            says(found, "wrong: pg fails again and again")
            cluster.crm("n1", "-w", "resource", "stop", "db")
        with suite.step("with the device stopped, the commit, health and what-if say that n3 cannot be fenced"):
            says(cluster.crm("n1", "resource", "stop", "fencing").stderr, "no device can fence n3")
            cluster.idle("n1")
            says(findings(cluster, "unfenceable"), "wrong: no device can fence n3", "crm resource start fencing")
            says(cluster.crm("n1", "whatif", "n3 dies").stdout, "n3 cannot be fenced: device fencing is stopped")
        with suite.step("that is what happens, the log does not blame the network, and the remedy works"):
            lab.kill("n3")
            wait_for(lambda: "device fencing is stopped; crm resource start fencing" in lab.log("n1"), PATIENCE, "the failure")
            expect("no longer carries" not in lab.log("n1") + lab.log("n2"), lab.log("n2"))
            cluster.crm("n1", "resource", "start", "fencing")
            wait_for(lambda: "n3 is confirmed down" in lab.log("n1"), PATIENCE, "the fencing")


def cold_start(suite):
    with suite.laboratory(2, token=3000, two_node=True) as lab:
        cluster = Cluster(lab)
        with suite.step("the DC's log says that a node asked to shut down"):
            cluster.wait_online(*lab.names, seconds=PATIENCE)
            cluster.load("n1", FENCING.format(nodes="n1 n2"), "primitive app ocf:pacemaker:Dummy", "location home app 100: n2")
            cluster.idle("n1")
            lab.stop("n2")
            says(lab.log("n1"), "(n2 asked to shut down)")
        with suite.step("after a power cut, explain names wait_for_all and the way out"):
            for node in lab.names:
                lab.kill(node)
            lab.start("n2")

            def explain():
                return cluster.crm("n2", "explain", check=False).stdout
            wait_for(lambda: "Start n1;" in explain(), PATIENCE, "the explanation", every=0.3, last=explain)
            says(explain(), "n2 alone has no quorum", "crm cluster start-without n1")
            expect("two_node" not in explain() and "n2 is unclean" not in explain(), explain())


if __name__ == "__main__":
    main("answers", services, cold_start)

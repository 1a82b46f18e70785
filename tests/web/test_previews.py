#!/usr/bin/env python3
"""Each action's preview, compared with what the cluster then does: on members, remote nodes, guests and bundles."""
import re

import flagged_agent
from flagged_agent import DATABASE, SHOP, flag
from lab.clusters.remote_site import Site, promoted
from lab.harness import expect, main, wait_for
from lab.web_console.console_lab import PATIENCE, console_lab, refused
from lab.web_console.previews import Judge, device, of_node, on


def fail_once(cluster, resource, node):
    """Makes its monitor fail there, and waits for the failure to be recorded."""
    flag(cluster.lab, resource, "monitor", node).write_text("refused")
    cluster.wait("n1", lambda view: any(each.startswith(resource) for each in view.failures), PATIENCE, f"{resource} fails")
    flag(cluster.lab, resource, "monitor", node).unlink()
    cluster.idle("n1")


def start_shop(cluster):
    """On n3, after the database's primary. Their agent is not installed on n2."""
    flagged_agent.install(cluster.lab, "n1", "n3")
    cluster.load("n1", device("n1 n2 n3"), *SHOP, *DATABASE, "order db-first Mandatory: db:promote shop:start",
                 "location home shop 100: n3", "location spare shop 50: n2",
                 "location lead db role=Promoted 100: n3", "location near fencing 100: n1",
                 "rsc_defaults migration-threshold=1")
    cluster.wait_running("app", "n3", seconds=PATIENCE)
    cluster.idle("n1")


def members(suite):
    with console_lab(suite, fencing=False) as console:
        lab, cluster, judge = console.lab, console.cluster, Judge(console)
        start_shop(cluster)
        with suite.step("a probe that is repeated after the agent was installed starts the instance"):
            flagged_agent.install(lab, "n2")
            judge.check(on("refresh", "pg", node="n2"), "Start pg", assumes="the probe of pg on n2")
            judge.check(on("cleanup", "shop"), assumes="the probe of app on n2")
            judge.check({"action": "refresh"}, assumes="probes")
        with suite.step("stop, start, restart, demote and promote, with their steps in order"):
            judge.check(on("stop", "shop"), "Stop app", "Stop fs")
            judge.check(on("start", "shop"), "Start fs", "Start app")
            judge.check(on("restart", "shop"), "Restart fs", "Restart app")
            judge.check(on("demote", "db"), "Stop app", "Stop fs", "Demote pg")
            judge.check(on("promote", "db"), "Promote pg", "Start fs", "Start app")
        with suite.step("a promotable clone that starts has a primary only if its agent says so"):
            judge.check(on("stop", "db"), "Stop app", "Stop fs", "Stop pg")
            flag(lab, "pg", "score").touch()
            cluster.crm("n1", "configure", "delete", "lead")
            judge.check(on("start", "db"), "Start pg", assumes="promotion score")
            warnings = judge.check(on("promote", "db"))["warnings"]
            expect(re.search("will have no primary.*promotion score", str(warnings)), warnings)
            reasons = judge.check(on("promote", "db"))["unaffected"]
            expect(re.search("pg gets no primary.*promotion score", str(reasons)), reasons)
            flag(lab, "pg", "score").unlink()
            cluster.load("n1", "location lead db role=Promoted 100: n3")
            cluster.wait_running("app", "n3", seconds=PATIENCE)
            judge.check(on("restart", "db"), "Restart pg", "Restart app", assumes="same promotion scores")
        with suite.step("move, ban, clear, standby and online"):
            judge.check(on("move", "shop", node="n2"), "Move fs", "Move app")
            judge.check(on("clear", "shop"), "Move fs")
            judge.check(on("ban", "db", node="n2"), "Stop pg")
            judge.check(on("clear", "db"), "Start pg")
            judge.check(of_node("standby", "n3"), "Promote pg", "Move fs")
            judge.check(of_node("online", "n3"), "Promote pg", "Move fs")
        with suite.step("what was asked for during maintenance happens at its end"):
            judge.check({"action": "maintenance", "on": True})
            judge.check(on("stop", "app"))
            judge.check({"action": "maintenance", "on": False}, "Stop app", assumes="monitor")
            judge.check(on("unmanage", "shop"))
            judge.check(on("start", "app"))
            judge.check(on("manage", "shop"), "Start app")
        with suite.step("a cleanup lets a resource return"):
            fail_once(cluster, "fs", "n3")
            judge.check(on("cleanup", "fs"), "Move fs", assumes="the probe of fs on n3")


def lost_nodes(suite):
    with console_lab(suite, fencing=False) as console:
        lab, cluster, judge = console.lab, console.cluster, Judge(console)
        flagged_agent.install(lab, "n2")
        start_shop(cluster)
        with suite.step("a node is fenced, and another is confirmed to be off"):
            judge.check(of_node("fence", "n3"), "Promote pg", "Move fs", assumes="n3 stays down")
            lab.start("n3")
            cluster.wait_online("n1", "n2", "n3", seconds=PATIENCE)
            cluster.wait_running("app", "n2", seconds=PATIENCE)
            cluster.idle("n1")
            judge.check(on("stop", "fencing"), "Stop fencing")
            lab.kill("n2")
            cluster.wait("n1", lambda view: "n2" not in view.online, PATIENCE, "n2 is lost")
            judge.check(of_node("confirm-off", "n2"), "Start fs", "Start app")


def remote_node(suite):
    with console_lab(suite, 2, fencing=False, two_node=True, remotes=1, token=3000) as console:
        site, judge = Site(console.lab), Judge(console)
        lab, cluster = site.lab, site.cluster
        site.start_remote("r1")
        cluster.load("n1", device("n1 n2 r1"), "primitive r1 ocf:pacemaker:remote op monitor interval=2s op start timeout=4s",
                     "primitive app ocf:trial:Service op monitor interval=1s", "location home app 100: r1",
                     "location spare app 50: n2", "location near fencing 100: n1", "location link r1 100: n1")
        site.settled("app", "r1")
        with suite.step("standby, online, and a stop, start and move of the connection"):
            judge.check(of_node("standby", "r1"), "Move app")
            judge.check(of_node("online", "r1"), "Move app")
            judge.check(on("stop", "r1"), "Stop r1")
            judge.check(on("start", "r1"), "Start r1", "Move app")
            judge.check(on("move", "r1", node="n2"))
            judge.check(on("clear", "r1"))
            judge.check(on("refresh", "app"), assumes="probes")
        with suite.step("it is fenced"):
            judge.check(of_node("fence", "r1"), assumes="r1 stays down")
            expect(cluster.view("n1").running_on("app") == ["n2"], cluster.text("n1"))
        with suite.step("a cleanup connects it again"):
            site.start_remote("r1")
            site.install("r1")
            for member in lab.names:  # Else it takes them seconds to learn the new hardware address.
                site.shell(member, "ip neighbour flush all")
            judge.check(on("cleanup", "r1"), "Start r1", "Move app", assumes="the probe of r1")
        with suite.step("it is lost while no device can fence it, and is confirmed to be off"):
            judge.check(on("stop", "fencing"), "Stop fencing")
            refused(judge.alice.request("POST", "/api/v1/preview", of_node("confirm-off", "r1")), 422, "rejected")
            lab.kill("r1")
            wait_for(lambda: "UNCLEAN" in cluster.text("n1"), PATIENCE, "r1 is unclean")
            preview = judge.check(of_node("confirm-off", "r1"), "Start app")
            expect(not preview["warnings"] and not any(step["blocked"] for step in preview["transition"]), preview)
            expect(site.starts()[-1] == "n2", site.starts())


def guest_node(suite):
    with console_lab(suite, fencing=False, remotes=1, token=3000) as console:
        site, judge = Site(console.lab), Judge(console)
        lab, cluster = site.lab, site.cluster
        cluster.load("n1", device("n1 n2 n3"), "location host vm resource-discovery=exclusive 100: n2",
                     "location spare vm resource-discovery=exclusive 0: n3", "location near fencing 100: n1",
                     "primitive vm ocf:trial:Guest op monitor interval=60s meta remote-node=guest remote-addr=10.77.0.150",
                     "primitive inside ocf:trial:Service op monitor interval=1s", "location only inside rule -inf: #uname ne guest")
        cluster.wait_running("inside", "guest", seconds=PATIENCE, asking="n1")
        cluster.idle("n1")
        with suite.step("standby and online, and a stop, start, restart and move of its machine"):
            judge.check(of_node("standby", "guest"), "Stop inside")
            judge.check(of_node("online", "guest"), "Start inside")
            judge.check(on("stop", "vm"), "Stop inside", "Stop vm")
            judge.check(on("start", "vm"), "Start vm", "Start inside")
            judge.check(on("restart", "vm"), "Restart vm", "Restart inside")
            judge.check(on("move", "vm", node="n3"), "Move vm", "Restart inside")
            judge.check(on("clear", "vm"), "Move vm", "Restart inside")
            judge.check(on("refresh", "vm"), assumes="probes")
        with suite.step("a fencing that no device can do is refused, and changes nothing"):
            before = judge.operations()
            refused(judge.alice.request("POST", "/api/v1/preview", of_node("fence", "guest")), 422, "rejected")
            said = lab.exec("n1", "stonith_admin", "--reboot", "guest")
            expect(said.returncode != 0 and "crm resource restart vm" in said.stderr, said)
            cluster.idle("n1")
            expect(judge.operations() == before and not judge.alice.get("/api/v1/overview")["fencing"], cluster.text("n1"))
        with suite.step("its host is lost while no device can fence it, and is confirmed to be off"):
            judge.check(on("stop", "fencing"), "Stop fencing")
            lab.kill("n2")
            cluster.wait("n1", lambda view: "n2" not in view.online, PATIENCE, "n2 is lost")
            preview = judge.check(of_node("confirm-off", "n2"), "Start vm", "Restart inside")
            expect(not preview["warnings"], preview)
            expect(cluster.view("n1").running_on("inside") == ["guest"], cluster.text("n1"))


def bundle(suite):
    with console_lab(suite, fencing=False, remotes=1, token=3000) as console:
        site, judge = Site(console.lab, podman=True), Judge(console)
        cluster = site.cluster
        site.shell("n1", "mkdir /run/lab/primaries")
        cluster.load("n1", device("n1 n2 n3"), "op_defaults timeout=60s", "location near fencing 100: n1",
                     "primitive db ocf:trial:Primary op monitor interval=1s role=Promoted op monitor interval=2s",
                     "bundle box podman image=localhost/tiny replicas=2 promoted-max=1 network=host network control-port=3122 "
                     "storage storage-mapping source-dir=/run/lab target-dir=/run/lab primitive db "
                     "meta container-attribute-target=host", "location off box -inf: n1", "rsc_defaults migration-threshold=1")

        def primary():
            """The number of its replica, and its host."""
            (replica,) = wait_for(lambda: promoted(cluster.view("n1")), PATIENCE, "a primary")
            cluster.idle("n1")
            return replica[-1], cluster.view("n1").running_on(f"box-podman-{replica[-1]}")[0]

        with suite.step("standby and online of the primary's host"):
            number, host = primary()
            judge.check(of_node("standby", host), "Stop db", f"Stop box-podman-{number}", "Promote db")
            judge.check(of_node("online", host), f"Start box-podman-{number}", "Start db")
        with suite.step("stop and start"):
            judge.check(on("stop", "box"), "Stop db", "Stop box-podman-1")
            judge.check(on("start", "box"), "Start box-podman-0", "Start db", assumes="promotion score", unsure=["db"])
        with suite.step("a cleanup of the bundle covers the failures of its parts"):
            number, host = primary()
            site.shell(host, f"podman kill box-podman-{number}")
            wait_for(lambda: cluster.view("n1").failures, PATIENCE, "a failure")
            cluster.idle("n1")
            judge.check(on("cleanup", "box"), assumes="the probe of box-")
        with suite.step("the primary's host is fenced"):
            number, host = primary()
            judge.check(of_node("fence", host), "Promote db", assumes=f"{host} stays down")


if __name__ == "__main__":
    main("previews", members, lost_nodes, remote_node, guest_node, bundle)

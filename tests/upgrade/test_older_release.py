#!/usr/bin/env python3
"""Release 0.3.0 cannot be a member beside this one, and no service runs twice if somebody tries. The remote daemon, arbitrator
and tools of the previous release still work."""
import pathlib
import time

from lab import files, previous_release
from lab.clusters.quorum_devices import Qnetd, configure, quorum
from lab.harness import FENCING, Cluster, Lab, Suite, expect, main, wait_for
from lab.previous_release import OLDER, PREVIOUS, Release

PATIENCE = 120
WAY = f"upgrade all nodes to {PREVIOUS.version} first, or stop all nodes and upgrade them together"
SERVICE = "primitive app lsb:app op monitor interval=5s", "rsc_defaults resource-stickiness=1000", "location home app 10: n1"
INIT_SCRIPT = """#!/bin/sh
case $1 in
  start) touch /run/app; echo "start $(hostname)" >>/run/lab/actions ;;
  stop) [ ! -e /run/app ] || echo "stop $(hostname)" >>/run/lab/actions; rm -f /run/app ;;
  status) [ -e /run/app ] || exit 3 ;;
esac
"""


class Site(Cluster):
    def __init__(self, lab: Lab, release: Release | None, *properties: str) -> None:
        """All nodes run `release`, or this one, and n1 has the service."""
        super().__init__(lab, every=0.2)
        files.write(lab.shared("actions"), "", 0o666)
        for node in lab.names:
            lab.write(node, "/etc/init.d/app", INIT_SCRIPT, 0o755)
            self.start(node, release)
        self.wait_online(*lab.names, seconds=PATIENCE)
        self.load("n1", *(properties or [FENCING.format(nodes=" ".join(lab.names))]), *SERVICE)
        self.wait_running("app", "n1", seconds=PATIENCE)
        self.idle("n1")

    def start(self, node: str, release: Release | None) -> None:
        previous_release.install(self.lab, node, False)
        if release:
            previous_release.install(self.lab, node, release=release)
        self.lab.start(node)

    def restart(self, node: str, release: Release | None) -> None:
        expect(self.lab.stop(node, PATIENCE) == 0, f"the daemon on {node} ended with an error")
        self.start(node, release)

    def wait_given_way(self, node: str) -> None:
        wait_for(lambda: f"This daemon stops, so that no service runs twice: {WAY}" in self.lab.log(node)
                 and not self.lab.status()["daemons"].get(node), PATIENCE, f"the end of the daemon on {node}", 0.2,
                 lambda: self.lab.log(node)[-3000:])

    def expect_actions(self, *wanted: str) -> None:
        """Those starts and stops are all that has happened: no node was fenced."""
        actions = pathlib.Path(self.lab.shared("actions")).read_text().splitlines()
        expect(actions == list(wanted), actions)
        expect(not (fenced := [event for event in self.lab.events() if event["what"] == "power"]), fenced)


def skipped_release(suite: Suite, provider: str) -> None:
    with suite.laboratory(3, token=3000, provider=provider, start=False, daemon=previous_release.DAEMON) as lab:
        with suite.step(f"with the provider {provider}, a daemon that finds a cluster of {OLDER.version} names the way"):
            site = Site(lab, OLDER)
            site.restart("n3", None)
            if provider == "ring":  # It has no quorum there, so it can wait.
                wait_for(lambda: WAY in " ".join(site.crm("n3", "cluster", "health", check=False).stdout.split()), PATIENCE,
                         "the advice", 0.5, lambda: lab.log("n3")[-3000:])
                time.sleep(25)  # Longer than dc-deadtime, after which a node without quorum begins to act.
                expect(WAY in lab.log("n3") and lab.stop("n3", PATIENCE) == 0, lab.log("n3")[-3000:])
            else:
                site.wait_given_way("n3")
            site.idle("n1")
            site.expect_actions("start n1")
        with suite.step(f"the first way works: that node joins with {PREVIOUS.version}"):
            site.start("n3", PREVIOUS)
            site.wait_online(*lab.names, seconds=PATIENCE)
        with suite.step("the second way works: all nodes stop, and start with this release and their configuration"):
            for node in reversed(lab.names):
                lab.stop(node, PATIENCE)
            for node in lab.names:
                site.start(node, None)
            site.wait_online(*lab.names, seconds=PATIENCE)
            site.wait_running("app", "n1", seconds=PATIENCE)
            site.idle("n1")
            site.expect_actions("start n1", "stop n1", "start n1")


def late_node(suite: Suite, provider: str) -> None:
    with suite.laboratory(3, token=3000, provider=provider, start=False, daemon=previous_release.DAEMON) as lab:
        def health() -> str:
            return site.crm("n1", "cluster", "health", check=False).stdout

        with suite.step(f"with the provider {provider}, a running cluster keeps {OLDER.version} out, and says so once"):
            site = Site(lab, None)
            site.restart("n2", PREVIOUS)
            site.wait_online(*lab.names, seconds=PATIENCE)
            site.restart("n3", OLDER)
            wait_for(lambda: "n3 is kept out" in (said := health()) and WAY in " ".join(said.split()), PATIENCE, "the finding", 0.5,
                     health)
            time.sleep(25)  # Longer than dc-deadtime, after which a node without quorum begins to act.
            expect(lab.log("n1").count(WAY) == 1, lab.log("n1")[-3000:])
            site.expect_actions("start n1")
        with suite.step("meanwhile the service can move to a member of the previous release"):
            site.crm("n1", "node", "standby", "n1")
            site.wait_running("app", "n2", seconds=PATIENCE)
        with suite.step("the node joins once it is upgraded"):
            site.restart("n3", None)
            site.wait("n3", lambda view: "n3" in view.online, PATIENCE, "n3 online")
            expect("kept out" not in (said := health()), said)
            site.expect_actions("start n1", "stop n1", "start n2")


def nothing_protects_two_nodes(suite: Suite) -> None:
    with suite.laboratory(2, token=3000, two_node=True, options={"quorum.wait_for_all": "0"}, provider="ring", start=False,
                          daemon=previous_release.DAEMON) as lab:
        with suite.step("without fencing and wait_for_all, the new daemon stops before it starts the service again"):
            site = Site(lab, OLDER, "property stonith-enabled=false")
            site.restart("n2", None)
            site.wait_given_way("n2")
            site.expect_actions("start n1")


def other_programs_of_the_previous_release(suite: Suite) -> None:
    with suite.laboratory(2, token=3000, remotes=1, provider="ring", start=False, daemon=previous_release.DAEMON) as lab:
        cluster, qnetd = Cluster(lab, every=0.2), Qnetd(lab)
        try:
            with suite.step(f"the arbitrator of {PREVIOUS.version} gives its vote"):
                qnetd.certify()
                qnetd.start(previous_release.programs())
                configure(lab, f"    model: net\n    votes: 1\n    net {{\n      host: {lab.address('host')}\n    }}\n")
                for node in lab.names:
                    wait_for(lambda n=node: quorum(lab, n)[:2] == (True, 3), PATIENCE, f"three votes on {node}", last=qnetd.log)
            with suite.step("its remote daemon runs a service"):
                key = lab.exec("n1", "systole-remote", "--print-key", "r1", check=True).stdout
                lab.write("r1", "/etc/corosync/remote-key", key)
                previous_release.install(lab, "r1")
                lab.start("r1")
                cluster.load("n1", "property stonith-enabled=false", "primitive r1 ocf:pacemaker:remote",
                             "primitive app ocf:pacemaker:Dummy", "location home app inf: r1")
                cluster.wait_running("app", "r1", seconds=PATIENCE)
            with suite.step("its tools show and change the cluster through this release's daemon"):
                previous_release.install(lab, "n2")
                expect(PREVIOUS.version in (said := cluster.crm("n2", "--version").stdout), said)
                cluster.crm("n2", "-w", "resource", "stop", "app")
                expect(cluster.view("n2").running_on("app") == [] and "r1" in cluster.view("n2").online, cluster.text("n2"))
                # They plan with their own scheduler, which must find a member that can hold the connection.
                planned = lab.exec("n2", "crm_simulate", "--live-check", "--run", check=True).stdout
                expect("* Stop" not in planned, planned)
        finally:
            if qnetd.child:
                qnetd.kill()


def skipped_release_on_the_ring(suite: Suite) -> None:
    skipped_release(suite, "ring")


def skipped_release_over_corosync(suite: Suite) -> None:
    skipped_release(suite, "corosync")


def late_node_on_the_ring(suite: Suite) -> None:
    late_node(suite, "ring")


def late_node_over_corosync(suite: Suite) -> None:
    late_node(suite, "corosync")


if __name__ == "__main__":
    main("older-release", skipped_release_on_the_ring, skipped_release_over_corosync, late_node_on_the_ring,
         late_node_over_corosync, nothing_protects_two_nodes, other_programs_of_the_previous_release)

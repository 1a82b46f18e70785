#!/usr/bin/env python3
"""The keys of remote nodes in a cluster with a member and a systole-remote of the previous release."""
from lab import previous_release
from lab.harness import Cluster, Suite, expect, main

PATIENCE = 120
KEY = "/etc/corosync/remote-key"


def mixed(suite: Suite) -> None:
    with suite.laboratory(2, token=3000, two_node=True, remotes=1, start=False, daemon=previous_release.DAEMON) as lab:
        cluster = Cluster(lab, every=0.2)

        def health() -> str:
            return cluster.crm("n1", "cluster", "health", "--skip=failover", check=False).stdout

        with suite.step("health checks the keys of an older member and of an older remote node"):
            key = lab.exec("n1", "systole-remote", "--print-key", "r1", check=True).stdout
            lab.write("r1", KEY, key)
            for node in lab.names + lab.remotes:
                previous_release.install(lab, node, node != "n1")
                lab.start(node)
            cluster.wait_online(*lab.names, seconds=PATIENCE)
            cluster.load("n1", "property stonith-enabled=false", "location home r1 inf: n1", "primitive r1 ocf:pacemaker:remote")
            cluster.wait("n1", lambda view: "r1" in view.online, PATIENCE, "r1 online")
            expect("the members have the same key for remote nodes" in (said := health()), said)
            lab.write("r1", KEY, "systole-remote-key 1\n" + 64 * "0")
            expect("r1 would be fenced or restarted" in (said := health()), said)
            lab.write("r1", KEY, key)


if __name__ == "__main__":
    main("mixed-keys", mixed)

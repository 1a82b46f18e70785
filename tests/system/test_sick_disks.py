#!/usr/bin/env python3
"""One of two nodes has a disk that hangs, and later one that is read-only."""
import os

from lab.harness import FENCING, Cluster, expect, main, wait_for

# What agents write during a recovery.
WRITES = {"pgsql and PAF": "crm_attribute -l forever -N n1 -n db-data-status -v DISCONNECT",
          "redis and mysql": "crm_attribute --type crm_config --name db_REPL_INFO -s replication -v n2",
          "DRBD's fence handler": """cibadmin -C -o constraints -X '<rsc_location id="f" rsc="web" node="n1" score="1"/>'"""}


def expect_named(cluster, cause):
    for node in cluster.lab.names:
        wait_for(lambda n=node: f"Node n1 is sick: {cause}" in cluster.lab.log(n), 60, f"a line in the log of {node}")
    for node in cluster.lab.names:
        health = cluster.crm(node, "cluster", "health", check=False)
        expect(health.returncode != 0 and f"n1 is sick: {cause}" in health.stdout, health.stdout)
        expect(("MiB are free" in health.stdout) == (node != "n1"), health.stdout)
        status = cluster.crm(node, "status").stdout
        expect(f"SICK: n1, because {cause}" in status and "Online: [ n1 n2 ]" in status, status)


def one_of_two(suite):
    if os.geteuid() != 0:
        suite.skip("sick disks", "it needs root, for the nodes' file systems")
        return
    with suite.laboratory(2, mode="root", two_node=True, token=4000, losing_disks=200) as lab:
        cluster = Cluster(lab)
        cluster.wait_online(*lab.names)
        cluster.load("n1", FENCING.format(nodes="n1 n2"), "primitive web ocf:pacemaker:Dummy", "location home web 100: n1")
        cluster.wait_running("web", "n1")
        cluster.idle("n1")
        with suite.step("every member names a disk that hangs, and health passes again after the thaw"):
            lab.spoil_disk("n1", "hang")
            expect_named(cluster, "its disk does not answer")
            lab.thaw_disk("n1")
            wait_for(lambda: cluster.crm("n2", "cluster", "health", check=False).returncode == 0, 60, "good health", every=1)
        with suite.step("beside a read-only disk, what agents write is acknowledged at once"):
            lab.spoil_disk("n1", "readonly")
            for agents, command in WRITES.items():
                written = lab.exec("n2", "sh", "-c", command)
                expect(written.returncode == 0, f"{agents}: {written.stderr}")
            expect_named(cluster, "its disk refuses writes")
        with suite.step("a new service avoids the sick node, and explain says so"):
            cluster.load("n2", "primitive new ocf:pacemaker:Dummy", "location wish new 100: n1")
            cluster.wait_running("new", "n2")
            expect("the node is sick" in (said := cluster.crm("n2", "explain", "new").stdout), said)
        with suite.step("the healthy node restarts and is admitted; nothing was stopped or fenced for the sickness"):
            def stored(node):
                return int(lab.exec(node, "cat", f"/var/lib/systole/ring-{node[1]}", check=True).stdout.split()[3])
            wait_for(lambda: stored("n2") < stored("n1") - 20, 60, "a short lead of the healthy node", every=0.5)
            if lab.lab["provider"] == "corosync":  # Corosync itself ends if it cannot store a new membership.
                lab.kill_daemon("n2")
                wait_for(lambda: lab.ask("daemon", node="n2")["daemon"] is None, 10, "the daemon's end")
            else:
                lab.stop("n2")
            lab.start("n2")
            cluster.wait_online(*lab.names)
            expect(all(event["what"] != "off" for event in lab.events()), lab.events())
            expect("web_stop_0" not in lab.log("n1"), lab.log("n1")[-3000:])


if __name__ == "__main__":
    main("sick-disks", one_of_two)

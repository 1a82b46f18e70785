#!/usr/bin/env python3
"""Clusters whose corosync.conf leaves nodes or their names open: growth, partitions, restarts and upgrades."""
import os
import re

from lab.clusters.node_lists import MULTICAST, PATIENCE, wait_votes, without_names
from lab.harness import Cluster, expect, main, rewrite, wait_for


def start(lab, *nodes):
    for node in nodes:
        lab.start(node)


def growth(suite):
    with suite.laboratory(4, start=False) as lab:
        cluster = Cluster(lab)
        rewrite(lab, lambda _: MULTICAST)
        lab.write("n4", "/etc/corosync/authkey", os.urandom(256), 0o400)
        with suite.step("a third node with a lower id joins two that run a resource, and nothing restarts"):
            start(lab, "n2", "n3", "n4")
            cluster.wait_online("n2", "n3", seconds=PATIENCE)
            cluster.load("n2", "property stonith-enabled=false", "primitive app ocf:pacemaker:Dummy", "location here app 100: n3")
            cluster.wait_running("app", "n3", seconds=PATIENCE, asking="n2")
            start(lab, "n1")
            cluster.wait_online("n1", "n2", "n3", seconds=PATIENCE)
            wait_votes(lab, "n1", 3, True)
            expect("stop of app" not in lab.log("n3") and cluster.view("n1").running_on("app") == ["n3"], cluster.text("n1"))
        with suite.step("a host with another key is not taken"):
            expect("10.77.0.4 has another key" in lab.log("n2"), lab.log("n2"))
            wait_votes(lab, "n4", 2, False)
            lab.kill("n4")
        with suite.step("a node that restarts while it is cut off still expects three votes"):
            lab.kill("n3")
            lab.cut("n3")
            start(lab, "n3")
            wait_votes(lab, "n3", 3, False)
            cluster.wait_running("app", "n1", "n2", asking="n1", seconds=PATIENCE)
            lab.heal()
            cluster.wait_online("n1", "n2", "n3", seconds=PATIENCE)
        with suite.step("expected-quorum-votes in the CIB raises the expected votes"):
            cluster.load("n1", "property expected-quorum-votes=5")
            wait_votes(lab, "n2", 5, True)
            cluster.crm("n1", "configure", "property", "expected-quorum-votes=3")
            wait_votes(lab, "n2", 3, True)
        with suite.step("a nodelist takes the place of discovery, by a reload"):
            nodes = "".join(f"node {{\nring0_addr: {lab.address(node)}\n}}\n" for node in lab.names[:3])
            rewrite(lab, lambda text: text + f"nodelist {{\n{nodes}}}\n")
            cluster.crm("n1", "cluster", "reload")
            cluster.wait_online("n1", "n2", "n3", seconds=PATIENCE)
            wait_votes(lab, "n1", 3, True)


def first_start_apart(suite):
    with suite.laboratory(4, start=False) as lab:
        rewrite(lab, lambda _: MULTICAST + "quorum {\nprovider: corosync_votequorum\nexpected_votes: 4\n}\n")
        with suite.step("with expected_votes, two halves that start apart have no quorum"):
            for one in ("n1", "n2"):
                for other in ("n3", "n4"):
                    lab.cut(one, other)
            start(lab, *lab.names)
            for node in lab.names:
                wait_for(lambda: "Found node" in lab.log(node), PATIENCE, f"{node} to find its neighbour")
                wait_votes(lab, node, 4, False)
        with suite.step("they become one cluster when they meet"):
            lab.heal()
            Cluster(lab).wait_online(*lab.names, seconds=2 * PATIENCE)
            wait_votes(lab, "n4", 4, True)


def pair_that_expects_one_vote(suite):
    with suite.laboratory(3, start=False) as lab:
        cluster = Cluster(lab)
        rewrite(lab, lambda _: MULTICAST + "quorum {\nprovider: corosync_votequorum\nexpected_votes: 1\ntwo_node: 1\n}\n")
        with suite.step("with two_node and expected_votes: 1, the first node waits for the second"):
            start(lab, "n1")
            wait_votes(lab, "n1", 2, False)
            start(lab, "n2")
            cluster.wait_online("n1", "n2", seconds=PATIENCE)
        for lost, survivor in (("n1", "n2"), ("n2", "n1")):
            with suite.step(f"{survivor} takes over from {lost}"):
                if lost == "n1":
                    cluster.load("n1", "property stonith-enabled=false", "rsc_defaults resource-stickiness=1000",
                                 "primitive app ocf:pacemaker:Dummy", "location here app 100: n1")
                cluster.wait_running("app", lost, seconds=PATIENCE, asking=survivor)
                lab.kill(lost)
                cluster.wait_running("app", survivor, seconds=PATIENCE, asking=survivor)
                start(lab, lost)
                cluster.wait_online("n1", "n2", seconds=PATIENCE)
        with suite.step("a third node turns two_node off, and each node logs that"):
            expect("two_node is off" not in lab.log("n1"), lab.log("n1"))
            start(lab, "n3")
            cluster.wait_online(*lab.names, seconds=PATIENCE)
            for node in lab.names:
                wait_votes(lab, node, 3, True)
                expect("two_node is off" in lab.log(node), lab.log(node))


def names_that_are_addresses(suite):
    with suite.laboratory(3, token=3000, start=False) as lab:
        cluster, addresses = Cluster(lab), [lab.address(node) for node in lab.names]

        def wait_all():
            cluster.wait("n1", lambda view: view.online == addresses, PATIENCE, "three nodes that are called by their addresses")
        with suite.step("a cluster that calls its nodes by their addresses keeps those names"):
            rewrite(lab, lambda text: re.sub(r"name: n(\d)", r"name: 10.77.0.\1", text))
            start(lab, *lab.names)
            wait_all()
            rewrite(lab, without_names)
            lab.stop("n2")
            start(lab, "n2")
            wait_all()
        with suite.step("a node with an empty disk learns that name, ends, and has it at its next start"):
            lab.stop("n3")
            lab.exec("n3", "sh", "-c", "rm /var/lib/systole/journal* /var/lib/pacemaker/cib/* -f", check=True)
            start(lab, "n3")
            wait_for(lambda: "calls this node 10.77.0.3" in lab.log("n3") and not lab.status()["daemons"]["n3"],
                     PATIENCE, "its end")
            start(lab, "n3")
            wait_all()
            expect(cluster.view("n1").configured == addresses, cluster.text("n1"))


if __name__ == "__main__":
    main("old-corosync-conf", growth, first_start_apart, pair_that_expects_one_vote, names_that_are_addresses)

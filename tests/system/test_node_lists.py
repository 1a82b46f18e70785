#!/usr/bin/env python3
"""corosync.conf with nodes that have no names, and with no nodes at all."""
from lab.clusters.node_lists import MULTICAST, PATIENCE, wait_votes, without_names
from lab.harness import FENCING, Cluster, expect, main, rewrite


def nameless_nodes(suite):
    with suite.laboratory(3, token=2000, start=False) as lab:
        cluster = Cluster(lab)
        rewrite(lab, without_names)
        with suite.step("nodes without names are called by their hosts' names, and one that was never seen is not listed"):
            lab.start("n1")
            lab.start("n2")
            cluster.wait_online("n1", "n2", seconds=PATIENCE)
            expect(cluster.view("n2").configured == ["n1", "n2"], cluster.text("n2"))
        with suite.step("a constraint and a fencing list name a node that joins later"):
            cluster.load("n1", FENCING.format(nodes="n1 n2 n3"), "primitive app ocf:pacemaker:Dummy", "location here app 100: n3")
            lab.start("n3")
            cluster.wait_running("app", "n3", seconds=PATIENCE)
            lab.cut("n3")
            cluster.wait_running("app", "n1", "n2", asking="n1", seconds=PATIENCE)
            switched = [event["node"] for event in lab.events() if event["what"] == "off"]
            expect(switched == ["n3"], f"switched off: {switched}")


def no_nodelist(suite):
    with suite.laboratory(2, start=False) as lab:
        if lab.loopback:
            return suite.skip("discovery", "multicast needs network namespaces")
        rewrite(lab, lambda _: MULTICAST)
        with suite.step("with a Corosync 1 multicast file, one node starts without quorum and says what is missing"):
            lab.start("n1")
            wait_votes(lab, "n1", 2, False)
            expect("the cluster size is not configured" in lab.log("n1"), lab.log("n1"))
        with suite.step("the second node is found, and the two have quorum"):
            lab.start("n2")
            Cluster(lab).wait_online("n1", "n2", seconds=PATIENCE)
            wait_votes(lab, "n2", 2, True)


if __name__ == "__main__":
    main("node-lists", nameless_nodes, no_nodelist)

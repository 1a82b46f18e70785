#!/usr/bin/env python3
"""corosync.conf with nodes that have no names, and with no nodes at all."""
import re

from harness import FENCING, Cluster, expect, main, rewrite, wait_for

PATIENCE = 60
MULTICAST = """compatibility: whitetank
totem {
\tversion: 2
\tsecauth: on
\tinterface {
\t\tringnumber: 0
\t\tbindnetaddr: 10.77.0.0
\t\tmcastaddr: 239.255.77.1
\t\tmcastport: 5405
\t}
}
service {
\tname: pacemaker
\tver: 0
}
"""


def without_names(text):
    return re.sub(r"(?m)^ *name: .*\n", "", text)


def votes(lab, node):
    """(expected, quorate), or None while the daemon does not answer."""
    said = lab.exec(node, "corosync-quorumtool", "-s").stdout
    expected = re.search(r"Expected votes: +(\d+)", said)
    return expected and (int(expected[1]), bool(re.search(r"Quorate: +Yes", said)))


def wait_votes(lab, node, expected, quorate):
    wait_for(lambda: votes(lab, node) == (expected, quorate), PATIENCE, f"{expected} expected votes on {node}, quorate: {quorate}",
             every=0.2, last=lambda: str(votes(lab, node)))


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

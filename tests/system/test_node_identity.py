#!/usr/bin/env python3
"""Which host is which node: a node that was removed while the cluster was stopped, a twin, and a node that has lost its state."""
import re
import time

from lab.harness import FENCING, Cluster, expect, main, own_ring, rewrite, switched_off, wait_for

PATIENCE = 60


def without(name):
    return lambda text: re.sub(r"(?ms)^\s*node \{[^}]*name: " + name + r"\n[^}]*\}\n", "", text)


def health(lab, node):
    return " ".join(lab.exec(node, "crm", "cluster", "health").stdout.split())


def removed_node(suite):
    with suite.laboratory(3, token=4000) as lab:
        cluster, rest = Cluster(lab), ("n1", "n2")
        cluster.wait_online(*lab.names)
        cluster.load("n1", FENCING.format(nodes="n1 n2 n3"), "property dc-deadtime=3s", "primitive app ocf:pacemaker:Dummy")

        def restart(change=lambda text: text):
            for node in rest:
                lab.stop(node)
            rewrite(lab, change, rest)
            for node in rest:
                lab.start(node)
            cluster.wait_running("app", *rest, asking="n1", seconds=PATIENCE)

        with suite.step("a node that was removed while the cluster was stopped is fenced once, also after another start"):
            lab.stop("n3")
            lab.write("n3", "/etc/corosync/corosync.conf", "")  # The host has other work now.
            restart(without("n3"))
            cluster.load("n1", "primitive more ocf:pacemaker:Dummy")
            cluster.wait_running("more", *rest, asking="n1")
            restart()
            expect(switched_off(lab) == ["n3"], f"switched off: {switched_off(lab)}")
        with suite.step("it can be confirmed, and the command that health names deletes it"):
            lab.exec("n2", "stonith_admin", "--confirm", "n3", check=True)
            expect("crm node delete n3" in health(lab, "n1"), health(lab, "n1"))
            cluster.crm("n1", "node", "delete", "n3")
            expect(cluster.view("n1").configured == ["n1", "n2"], cluster.text("n1"))


@own_ring("the refusal of incarnations")
def twin(suite):
    with suite.laboratory(3, token=4000, start=False) as lab:
        cluster = Cluster(lab)
        rewrite(lab, lambda text: without("n3")(text).replace("quorum {", "quorum {\n    two_node: 1\n    wait_for_all: 0"))
        for node in ("n1", "n2"):
            lab.start(node)
        cluster.wait_online("n1", "n2")
        cluster.load("n1", "property stonith-enabled=false", "primitive app ocf:pacemaker:Dummy", "location here app inf: n2")
        cluster.wait_running("app", "n2")
        with suite.step("a host that starts with the name and address of n2 is named a twin, and runs nothing"):
            lab.start("n3", daemon=False)
            lab.exec("n3", "sh", "-ec", f"hostname n2; ip -4 addr flush dev eth0; ip addr add {lab.address('n2')}/24 dev eth0",
                     check=True)
            daemon = lab.spawn("n3", "sh", "-c", "exec systoled 2>>/var/log/systole.log")
            wait_for(lambda: "this host is a twin of n2" in health(lab, "n3"), PATIENCE, "the twin's health", every=0.5,
                     last=lambda: health(lab, "n3"))
            expect("This host is a twin of node n2" in lab.log("n3") and not cluster.views("n3"), lab.log("n3"))
            expect("Node n2 has a twin" in lab.log("n1") and "n2 has a twin" in health(lab, "n1"), health(lab, "n1"))
        with suite.step("the twin's daemon ends when it is asked to"):
            lab.exec("n3", "sh", "-c", "kill $(cat /run/systole/systoled.pid)", check=True)
            wait_for(lambda: "ended" in lab.log("n3"), 10, "the end of the daemon", last=lambda: lab.log("n3")[-2000:])
            lab.end_of(daemon)


@own_ring("the refusal of incarnations")
def lost_state(suite):
    with suite.laboratory(3, token=4000, start=False) as lab:
        cluster = Cluster(lab)
        lab.write("n3", "/var/lib/systole/ring-3", f"systole-ring 1 {int(time.time() + 7200) * 1000} 0 3\n")
        for node in lab.names:
            lab.start(node)
        cluster.wait_online(*lab.names)
        with suite.step("a node that once started with its clock ahead, and has lost its state, joins with its next daemon"):
            lab.stop("n3")
            lab.exec("n3", "rm", "/var/lib/systole/ring-3", check=True)
            ended = lab.exec("n3", "systoled")
            expect(ended.returncode == 1 and "has lost its ring state" in ended.stderr + lab.log("n3"), ended.stderr)
            lab.start("n3")
            cluster.wait_online(*lab.names)


if __name__ == "__main__":
    main("node-identity", removed_node, twin, lost_state)

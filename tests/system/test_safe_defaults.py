#!/usr/bin/env python3
"""A corosync.conf without timers, and a topology that names every node's device: only the right node loses power."""
import time

from lab.harness import Cluster, expect, main, switched_off, wait_for

# Like a BMC, each device switches its own node, whichever node is to be fenced.
DEVICE = ("primitive f-{0} stonith:fence_test params command='/run/lab/power %a {0}' "
          "status_command='/run/lab/power status {0}' pcmk_host_list={0}")


def pause_and_cut(suite):
    with suite.laboratory(3) as lab:
        cluster = Cluster(lab)
        with suite.step("three nodes with default timers, a device for each, and one topology for all"):
            cluster.wait_online(*lab.names)
            cluster.load("n1", *(DEVICE.format(node) for node in lab.names),
                         "fencing_topology pattern:n.*: f-n1 f-n2 f-n3",
                         "primitive app ocf:pacemaker:Dummy op monitor interval=1s", "location here app 100: n3")
            cluster.wait_running("app", "n3")
            cluster.idle("n1")
        with suite.step("a pause of 3 s, of the holder and of the DC, changes nothing"):
            began, history = time.time(), lab.exec("n1", "cibadmin", "-Q", "-o", "status", check=True).stdout
            for node in ("n3", "n1"):
                lab.freeze(node)
                time.sleep(3)
                lab.thaw(node)
                time.sleep(1)
            expect(not switched_off(lab), f"switched off: {switched_off(lab)}")
            for node in lab.names:
                expect(not cluster.views(node, began), f"{node} had the views {cluster.views(node, began)}")
            expect(lab.exec("n1", "cibadmin", "-Q", "-o", "status").stdout == history, "an operation ran or failed")
        with suite.step("the holder is cut off: its own device fences it, and no other device acts"):
            lab.cut("n3")
            cluster.wait_running("app", "n1", "n2", asking="n1", seconds=30)
            wait_for(lambda: switched_off(lab), 5, "a power action")
            expect(switched_off(lab) == ["n3"], f"switched off: {switched_off(lab)}")
        with suite.step("crm cluster health names a node whose topology has only another node's device"):
            cluster.load("n1", "fencing_topology n1: f-n1 n2: f-n3 n3: f-n3")
            said = lab.exec("n1", "crm", "cluster", "health").stdout
            expect("no device can fence n2" in said and "no device can fence n1" not in said, said)


if __name__ == "__main__":
    main("safe-defaults", pause_and_cut)

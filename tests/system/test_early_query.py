#!/usr/bin/env python3
"""With default timers, a node that loses power is recovered long before the token expires, and a pause still costs nothing."""
import time

from lab.harness import FENCING, Cluster, deadline, expect, main, switched_off, wait_for

VIP = "10.77.0.100"


def power_loss_and_pause(suite):
    with suite.laboratory(3) as lab:
        if lab.lab["provider"] != "ring":
            return suite.skip("the early power query", "Corosync does not report silent members", by_design=True)
        cluster = Cluster(lab)
        with suite.step("three nodes with default timers; the device reads the running nodes as on"):
            cluster.wait_online(*lab.names)
            cluster.load("n1", FENCING.format(nodes=" ".join(lab.names)), "property stonith-action=off",
                         f"primitive vip ocf:systole:IPaddr2 params ip={VIP}", "location here vip 100: n3")
            cluster.wait_running("vip", "n3")
            cluster.idle("n1")
            for node in ("n2", "n3"):
                wait_for(lambda: f"Early power query is ready for {node}" in lab.log("n1"), 45, f"a reading of {node}")
        with suite.step("a node pauses for 3 s: its device is asked, and nothing changes"):
            began = time.time()
            lab.freeze("n2")
            time.sleep(3)
            lab.thaw("n2")
            wait_for(lambda: "Node n2 fell silent, but does not read as off" in lab.log("n1"), 15, "a query about n2")
            time.sleep(1)
            expect(not switched_off(lab), f"switched off: {switched_off(lab)}")
            for node in lab.names:
                expect(not cluster.views(node, began), f"{node} had the views {cluster.views(node, began)}")
        with suite.step("the holder loses power: it is dropped early, and fenced before its address moves"):
            dead = lab.kill("n3")
            wait_for(lambda: set(cluster.holders(VIP)) & {"n1", "n2"}, 30, "the address on another node", every=0.01)
            deadline(time.time() - dead, 1.5, "the address was back after")
            expect(switched_off(lab) == ["n3"], f"switched off: {switched_off(lab)}")
            wait_for(lambda: "Node n3 is silent and reads as off" in lab.log("n1"), 5, "the early reading in n1's log")
        with suite.step("health does not take the fenced node for a running one"):
            health = cluster.crm("n1", "cluster", "health", check=False).stdout
            expect("WRONG  nodes    n3" in health and "running and reachable" not in health, health)
            expect("running nodes" not in health, health)


if __name__ == "__main__":
    main("early-query", power_loss_and_pause)

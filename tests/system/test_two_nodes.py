#!/usr/bin/env python3
"""The session that everyone who has met corosync and pacemaker knows: two nodes, an address, a web server.

Real daemons in network namespaces, driven by crm and crm_verify as a person types them, while a client in a
namespace of its own asks for the address and the page all along.
"""
import os
import time

from lab.harness import FENCING, Cluster, expect, files, main, wait_for
from lab.scenarios.two_nodes import session

# Hands the order to a switch outside the nodes, which carries it out even if the sender has died meanwhile.
ORDER = """#!/bin/sh
: >"/run/lab/order.$2"
while /run/lab/power status "$2" >/dev/null; do sleep 0.2; done
"""


def slow_switch(suite):
    with suite.laboratory(2, token=1000, two_node=True) as lab:
        cluster = Cluster(lab)
        with suite.step("two nodes share a switch that cuts power 2 s after the order"):
            files.write(lab.shared("order"), ORDER, 0o755)
            cluster.wait_online("n1", "n2")
            cluster.load("n1", FENCING.replace("/run/lab/power %a", "/run/lab/order %a").format(nodes="n1 n2"),
                         "property stonith-action=off")
            cluster.wait_running("fencing")
            cluster.idle("n1")
        with suite.step("when they lose each other, only n2 is switched off"):
            lab.cut("n1", "n2")
            wait_for(lambda: os.path.exists(lab.shared("order.n2")), 30, "the order to switch n2 off")
            wait_for(lambda: "to avoid a fence race" in lab.log("n2"), 30, "n2 giving n1 the head start")
            time.sleep(2)
            lab.power("off", "n2")
            wait_for(lambda: "n2 is confirmed down" in lab.log("n1"), 30, "n2 confirmed down", last=lambda: lab.log("n1")[-2000:])
            expect(not os.path.exists(lab.shared("order.n1")), "n2 has ordered the switch to cut n1's power")


if __name__ == "__main__":
    main("two-nodes", session, slow_switch)

#!/usr/bin/env python3
"""PCMK_node_start_state: beside Pacemaker, through the import, after a fencing, and on a remote node."""
import os

from lab import files
from lab.clusters.start_state import PATIENCE, fenced_member, install_agent, starts, wait_for_standby
from lab.harness import Cluster, expect, main
from lab.pacemaker import Pacemaker

STANDBY = ["env", "PCMK_node_start_state=standby"]


def beside_pacemaker(suite):
    if os.geteuid() != 0:
        suite.skip("the start state beside Pacemaker", "Pacemaker needs root")
        return
    with suite.laboratory(3, software="pacemaker", start=False, token=10000, daemon=[*STANDBY, f"{files.LAB_BIN}/systoled"]) as lab:
        def run(command):
            return lab.exec("n1", "sh", "-ec", command, check=True, timeout=PATIENCE).stdout

        with suite.step("Pacemaker gives each node a permanent standby"):
            install_agent(lab)
            pacemaker = Pacemaker(lab, {"stonith-enabled": "false"}, {"PCMK_node_start_state": "standby"})
            pacemaker.start()
            wait_for_standby(lab, *lab.names)
            run("cibadmin -C -o resources -X '<primitive id=\"app\" class=\"ocf\" provider=\"heartbeat\" type=\"Dummy\"/>'\n"
                "crm_attribute -N n3 -n standby -v off; crm_resource --wait\n"
                "crm_attribute -n maintenance-mode -v true; crm_resource --wait; cibadmin -Q >/root/pacemaker.xml")
            pacemaker.stop()
        with suite.step("so does Systole"):
            for node in lab.names:
                lab.start(node)
            wait_for_standby(lab, *lab.names, tools="systole ")
        with suite.step("the import restores what Pacemaker had, so the switch stops nothing"):
            expect("None will be started" in (said := run("systole crm import pacemaker /root/pacemaker.xml")), said)
            run("systole crm configure property maintenance-mode=false")
            wait_for_standby(lab, "n1", "n2", tools="systole ")
            expect("n3" in (said := run("systole crm_resource -r app --locate")), said)


def remote_node(suite):
    with suite.laboratory(1, remotes=1, start=False, remote_daemon=[*STANDBY, f"{files.LAB_BIN}/systole-remote"]) as lab:
        cluster = Cluster(lab, every=0.2)
        with suite.step("a plan that connects a remote node and starts a service there ends at its standby"):
            key = lab.exec("n1", "systole-remote", "--print-key", "r1", check=True).stdout
            lab.write("r1", "/etc/corosync/remote-key", key)
            lab.start("n1")
            lab.start("r1")
            install_agent(lab)
            cluster.wait_online("n1", seconds=PATIENCE)
            cluster.load("n1", "property stonith-enabled=false", "primitive r1 ocf:pacemaker:remote",
                         "primitive app ocf:site:Service", "location there app resource-discovery=exclusive 100: r1")
            wait_for_standby(lab, "r1")
            expect(starts(lab) == [], starts(lab))
        with suite.step("set online, it stays so through a new connection"):
            cluster.crm("n1", "node", "online", "r1")
            cluster.wait_running("app", "r1", seconds=PATIENCE)
            cluster.crm("n1", "resource", "restart", "r1")
            wait_for_standby(lab)
            cluster.wait_running("app", "r1", seconds=PATIENCE)
        with suite.step("after a restart of its daemon it starts nothing"):
            before = starts(lab)
            lab.stop("r1", PATIENCE)
            lab.start("r1")
            cluster.crm("n1", "resource", "cleanup", "r1")
            wait_for_standby(lab, "r1")
            expect(starts(lab) == before, starts(lab))


if __name__ == "__main__":
    main("start-state", beside_pacemaker, fenced_member, remote_node)

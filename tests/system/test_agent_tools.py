#!/usr/bin/env python3
"""An agent from `systole agent new` runs in a cluster, and our node attribute agents publish what they should."""
import os

from lab.harness import Cluster, expect, main, wait_for
from lab.scenarios.redis import promoted

PATIENCE = 120
AGENT = "/usr/lib/ocf/resource.d/local/shop"
CREATE = f"mount -t tmpfs tmpfs /usr/lib/ocf/resource.d; mkdir {os.path.dirname(AGENT)}; systole agent new --promotable {AGENT}"


def attribute(lab, node, name):
    return lab.exec(node, "crm_attribute", "-N", node, "-l", "reboot", "-n", name, "-Gq").stdout.strip()


def agents_in_a_cluster(suite):
    with suite.laboratory(2, token=5000, two_node=True) as lab:
        if lab.loopback or not os.path.isdir("/usr/lib/ocf/resource.d"):
            suite.skip("agent tools", "each node needs its own /usr/lib/ocf/resource.d")
            return
        cluster = Cluster(lab)
        with suite.step("a new promotable agent and the agents that come with Systole pass systole agent test"):
            cluster.wait_online(*lab.names, seconds=PATIENCE)
            for node in lab.names:
                lab.exec(node, "sh", "-ec", CREATE, check=True)
            for agent in (AGENT, *(f"ocf:pacemaker:{name}" for name in ("Stateful", "attribute", "SysInfo", "HealthCPU"))):
                said = lab.exec("n1", "systole", "agent", "test", agent, timeout=PATIENCE)
                expect(said.returncode == 0 and " 0 with a warning" in said.stdout, said.stdout + said.stderr)
            expect(attribute(lab, "n1", "opa-agent-test") == "", "the test changed the running cluster")
        with suite.step("an agent under test finds the daemon only with --use-daemon"):
            lab.write("n1", "/srv/asks", "#!/bin/sh\ntest -S $SYSTOLE_RUN_DIR/ipc\n")
            said = lab.exec("n1", "sh", "-c", "chmod +x /srv/asks; for option in '' --use-daemon; do "
                            "systole agent test /srv/asks -V $option 2>&1 | grep ^==; done")
            expect(said.stdout == "== meta-data returned 1\n== meta-data returned 0\n", said.stdout)
        with suite.step("the new agent is promoted in a cluster"):
            cluster.wait_online(*lab.names, seconds=PATIENCE)
            cluster.load("n1", "property stonith-enabled=false node-health-strategy=migrate-on-red",
                         "primitive shop ocf:local:shop op monitor interval=10s op monitor interval=9s role=Promoted",
                         "clone shops shop meta promotable=true",
                         "primitive flag ocf:pacemaker:attribute params name=busy", "location flag-on-n1 flag 10: n1",
                         "primitive info ocf:pacemaker:SysInfo params disks=/srv min_disk_free=1B",
                         "primitive cpu ocf:pacemaker:HealthCPU params yellow_limit=0 red_limit=0 dampening=0s",
                         "group health info cpu", "clone healths health meta allow-unhealthy-nodes=true")
            cluster.wait("n1", lambda view: len(promoted(view)) == 1, PATIENCE, "one instance promoted")
        with suite.step("attribute, SysInfo and HealthCPU set their attributes"):
            cluster.idle("n1", PATIENCE)
            found = {name: attribute(lab, "n1", name) for name in ("busy", "arch", "#health_disk", "#health-cpu")}
            expect(found == {"busy": "1", "arch": os.uname().machine, "#health_disk": "green", "#health-cpu": "green"}, str(found))
            expect(attribute(lab, "n1", "srv_free").isdigit(), "no free space for /srv")
        with suite.step("too little disk space turns the nodes red and stops the resources"):
            cluster.crm("n1", "resource", "param", "info", "set", "min_disk_free", "1000P")
            wait_for(lambda: attribute(lab, "n1", "busy") == "0", PATIENCE, "flag stopped", every=0.2,
                     last=lambda: cluster.text("n1"))


if __name__ == "__main__":
    main("agent-tools", agents_in_a_cluster)

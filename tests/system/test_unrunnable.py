#!/usr/bin/env python3
"""Resources that cannot be run get no node fenced, unless they may be active."""
from harness import FENCING, Cluster, expect, main, wait_for

AGENT = "/etc/init.d/vanishing"
SCRIPT = """#!/bin/sh
case $1 in
start) touch /run/vanishing ;;
stop) rm -f /run/vanishing ;;
status) test -e /run/vanishing || exit 3 ;;
esac
"""
PATIENCE = 60


def fenced(lab):
    return [event["node"] for event in lab.events() if event["what"] == "off"]


def create(lab, name, agent_class, agent_type, meta=""):
    lab.exec("n1", "cibadmin", "--force", "-C", "-o", "resources", "-X",
             f'<primitive id="{name}" class="{agent_class}" type="{agent_type}">{meta}<operations>'
             f'<op id="{name}-monitor" name="monitor" interval="1h" on-fail="fence"/></operations></primitive>', check=True)


def unrunnable_resources(suite):
    with suite.laboratory(3, token=5000) as lab:
        cluster = Cluster(lab)
        with suite.step("classes that cannot be run here are not installed, and nothing is stopped or fenced"):
            cluster.wait_online(*lab.names, seconds=PATIENCE)
            cluster.load("n1", FENCING.format(nodes=" ".join(lab.names)))
            for agent_class in ("systemd", "service", "upstart", "nagios"):
                create(lab, agent_class, agent_class, "no-such-service")
            cluster.idle("n1")
            history = lab.exec("n1", "cibadmin", "-Q", "-o", "status", check=True).stdout
            expect('rc-code="5"' in history and 'operation="stop"' not in history, history)
            expect("blocked" not in cluster.text("n1") and not fenced(lab), cluster.text("n1"))
        with suite.step("crm refuses a unit that cannot be run, as it does a missing agent"):
            result = cluster.crm("n1", "configure", "primitive", "app", "systemd:no-such-service", check=False)
            expect(result.returncode != 0 and "no-such-service" in result.stderr, result.stdout + result.stderr)
        with suite.step("an agent that vanishes between probe and start gets nobody fenced"):
            for node in lab.names:
                lab.write(node, AGENT, SCRIPT, 0o755)
            cluster.load("n1", "primitive late lsb:vanishing meta target-role=Stopped", "location late-n2 late 100: n2")
            cluster.idle("n1")
            lab.exec("n2", "rm", AGENT, check=True)
            cluster.crm("n1", "resource", "start", "late")
            holder = cluster.wait_running("late", "n1", "n3", seconds=PATIENCE)
            expect("late has not run on this node and needs no stop" in lab.log("n2"), lab.log("n2")[-2000:])
            expect(not fenced(lab), f"fenced: {fenced(lab)}")
        with suite.step("a running resource whose agent has vanished does not pass for stopped: its node is fenced"):
            other = "n3" if holder == "n1" else "n1"
            cluster.idle(other)
            lab.exec(holder, "rm", AGENT, check=True)
            lab.exec(other, "crm_resource", "--refresh", "-r", "late", "-N", holder)
            wait_for(lambda: lab.exec(other, "test", "-e", "/run/vanishing").returncode == 0, PATIENCE, f"late on {other}",
                     every=0.2, last=lambda: cluster.text(other))
            expect(fenced(lab) == [holder], f"fenced: {fenced(lab)}")


if __name__ == "__main__":
    main("unrunnable", unrunnable_resources)

#!/usr/bin/env python3
"""Resources that cannot be run get no node fenced, unless they may be active."""
import re

from lab.harness import FENCING, Cluster, expect, main, switched_off, wait_for

AGENT = "/etc/init.d/vanishing"
SCRIPT = """#!/bin/sh
case $1 in
start) touch /run/vanishing ;;
stop) rm -f /run/vanishing ;;
status) test -e /run/vanishing || exit 3 ;;
esac
"""
PICKY = """#!/bin/sh
[ "$OCF_RESKEY_fake" != bad ] || exit 2
exec /usr/lib/systole/agents/pacemaker/Dummy "$@"
"""
PROBED = """<cib validate-with="pacemaker-3.7" admin_epoch="0" epoch="1" num_updates="0" have-quorum="1" dc-uuid="1">
<configuration><crm_config/><nodes><node id="1" uname="n1"/></nodes><resources>
<primitive id="fencing" class="stonith" type="fence_test"/><primitive id="x" class="lsb" type="x"><operations>
<op id="m" name="monitor" interval="10s" on-fail="fence"/></operations></primitive></resources><constraints/></configuration>
<status><node_state id="1" uname="n1" in_ccm="true" crmd="online" join="member" expected="member"><lrm id="1"><lrm_resources>
<lrm_resource id="x" class="lsb" type="x"><lrm_rsc_op id="x_last_failure_0" operation_key="x_monitor_0" operation="monitor"
interval="0" call-id="1" rc-code="{rc}" op-status="{status}" transition-key="1:1:7:00000000-0000-0000-0000-000000000000"/>
</lrm_resource></lrm_resources></lrm></node_state></status></cib>"""
PATIENCE = 60


def create(lab, name, agent_class, agent_type):
    lab.exec("n1", "cibadmin", "--force", "-C", "-o", "resources", "-X",
             f'<primitive id="{name}" class="{agent_class}" type="{agent_type}"><operations>'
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
            expect("blocked" not in cluster.text("n1") and not switched_off(lab), cluster.text("n1"))
        with suite.step("so are unpassable parameters and an earlier release's \"not supported\", but not a probe that failed"):
            for rc, status, acts in ((6, 9, False), (3, 3, False), (1, 0, True)):
                plan = lab.exec("n1", "crm_simulate", "-R", "-p", input=PROBED.format(rc=rc, status=status), check=True).stdout
                expect(bool(re.search(r"\* (Fence|(Stop|Recover|Start) +x)", plan)) == acts, plan)
        with suite.step("crm refuses a unit that cannot be run, as it does a missing agent"):
            result = cluster.crm("n1", "configure", "primitive", "app", "systemd:no-such-service", check=False)
            expect(result.returncode != 0 and "no-such-service" in result.stderr, result.stdout + result.stderr)
        with suite.step("a resource starts once the parameter that its probe refused is corrected"):
            for node in lab.names:
                lab.exec(node, "install", "-D", "/dev/stdin", "/usr/lib/ocf/resource.d/test/picky", input=PICKY, check=True)
            cluster.load("n1", "primitive picky ocf:test:picky params fake=bad")
            cluster.idle("n1")
            expect("monitor of picky on n1 failed: rc 2" in lab.log("n1"), cluster.text("n1"))
            lab.exec("n1", "crm_resource", "-r", "picky", "-p", "fake", "-v", "good", check=True)
            cluster.wait_running("picky", seconds=PATIENCE)
        with suite.step("the health check fails for an agent that is not executable, because a copy there would not be seen"):
            cluster.load("n1", "location picky-not-n3 picky -inf: n3")
            cluster.idle("n1")
            lab.exec("n3", "chmod", "-x", "/usr/lib/ocf/resource.d/test/picky", check=True)
            cluster.load("n1", "primitive unseen ocf:test:picky")
            cluster.wait_running("unseen", seconds=PATIENCE)
            health = cluster.crm("n1", "cluster", "health", check=False)
            expect(health.returncode == 1 and "WRONG  resource the agent of unseen cannot be executed on n3" in health.stdout
                   and not switched_off(lab), health.stdout)
        with suite.step("an agent that vanishes between probe and start gets nobody fenced"):
            for node in lab.names:
                lab.write(node, AGENT, SCRIPT, 0o755)
            cluster.load("n1", "primitive late lsb:vanishing meta target-role=Stopped", "location late-n2 late 100: n2")
            cluster.idle("n1")
            lab.exec("n2", "rm", AGENT, check=True)
            cluster.crm("n1", "resource", "start", "late")
            holder = cluster.wait_running("late", "n1", "n3", seconds=PATIENCE)
            expect("late has not run on this node and needs no stop" in lab.log("n2"), lab.log("n2")[-2000:])
            expect(not switched_off(lab), f"fenced: {switched_off(lab)}")
        with suite.step("a running resource whose agent has vanished does not pass for stopped: its node is fenced"):
            other = "n3" if holder == "n1" else "n1"
            cluster.idle(other)
            lab.exec(holder, "rm", AGENT, check=True)
            lab.exec(other, "crm_resource", "--refresh", "-r", "late", "-N", holder)
            wait_for(lambda: lab.exec(other, "test", "-e", "/run/vanishing").returncode == 0, PATIENCE, f"late on {other}",
                     every=0.2, last=lambda: cluster.text(other))
            expect(switched_off(lab) == [holder], f"fenced: {switched_off(lab)}")


if __name__ == "__main__":
    main("unrunnable", unrunnable_resources)

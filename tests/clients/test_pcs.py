#!/usr/bin/env python3
"""Debian's pcs on our tools. Its exit status is not believed: each command's effect is checked."""
import contextlib
import re

from drop_in import drop_in
from lab import releases
from lab.harness import Failed, expect, main


# Effects. Each is a function of the site and of what pcs printed.

def prints(*patterns):
    return lambda site, said: expect(all(re.search(pattern, said, re.M) for pattern in patterns), f"not {patterns} in:\n{said}")


def omits(pattern):
    return lambda site, said: expect(not re.search(pattern, said), f"{pattern} in:\n{said}")


def has(path):
    return lambda site, _: expect(site.cib().find(f".//{path}") is not None, f"no {path} in:\n{site.ok('cibadmin -Q')}")


def lacks(path):
    return lambda site, _: expect(site.cib().find(f".//{path}") is None, f"the CIB still has {path}")


def pair(parent, name, value):
    return has(f"{parent}//nvpair[@name='{name}'][@value='{value}']")


def runs(resource, *nodes):
    return lambda site, _: site.wait(lambda view: view.running_on(resource) == list(nodes), f"{resource} on {nodes}")


def shows(path):
    return lambda site, _: site.wait(lambda view: view.root.find(f".//{path}") is not None, f"{path} in the status")


def then(command, *effects):
    return lambda site, _: [effect(site, site.ok(command)) for effect in effects]


DUMMY = "ocf:pacemaker:Dummy op monitor interval=10s"
FENCE = "fence_dummy pcmk_host_list='n1 n2' status_file=/tmp/power"
SESSION = [
    # pcs validates the output of our tools only if it finds this schema.
    ("test -s $(/usr/bin/python3 -c 'from pcs import settings; print(settings.pacemaker_api_result_schema)')",),
    ("pcs status", prints(r"Online: \[ n1 n2 \]", "partition with quorum")),
    ("pcs status nodes", prints("Online: n1 n2")),
    ("pcs status xml", prints('<node name="n2"')),
    ("pcs status corosync", prints(r"2 +1 n2")),
    ("pcs cluster status", prints("Current DC: n[12]")),
    ("pcs quorum status", prints(r"Quorate: +Yes")),
    ("pcs property set stonith-enabled=false", pair("crm_config", "stonith-enabled", "false")),
    ("pcs property set fencing-enabled=false", pair("crm_config", "fencing-enabled", "false")),
    ("pcs property unset fencing-enabled", lacks("nvpair[@name='fencing-enabled']")),
    ("! pcs property set no-quorum-policy=maybe", prints("freeze"), lacks("nvpair[@name='no-quorum-policy']")),
    ("pcs property set no-quorum-policy=freeze", pair("crm_config", "no-quorum-policy", "freeze")),
    ("pcs property config --all", prints("no-quorum-policy(: |=)freeze", "cluster-recheck-interval(: |=)15min")),
    ("pcs property unset no-quorum-policy", lacks("nvpair[@name='no-quorum-policy']")),
    ("pcs resource defaults update resource-stickiness=100", pair("rsc_defaults", "resource-stickiness", "100")),
    ("pcs resource op defaults update timeout=60s", pair("op_defaults", "timeout", "60s")),
    ("pcs resource standards", prints("^ocf$")),
    ("pcs resource providers", prints("^heartbeat$", "^pacemaker$")),
    ("pcs resource agents ocf", prints("^IPaddr2$", "^Stateful$")),
    ("pcs resource describe ocf:heartbeat:IPaddr2", prints(r"ip \(required\)")),
    (f"pcs resource create a {DUMMY} --wait=60", prints("is running on node 'n1'"), runs("a", "n1")),
    ("pcs resource create ip ocf:heartbeat:IPaddr2 ip=10.77.0.100 cidr_netmask=24 --wait=60", runs("ip", "n2")),
    ("pcs resource update a fake=new --wait=60", pair("primitive[@id='a']", "fake", "new")),
    ("pcs resource meta a priority=7", pair("primitive[@id='a']", "priority", "7")),
    ("pcs resource op add a monitor interval=33s OCF_CHECK_LEVEL=10", has("primitive[@id='a']//op[@interval='33s']")),
    ("pcs resource config a", prints("fake=new", "priority=7")),
    ("pcs resource disable a --simulate", prints(r"Stop +a"), runs("a", "n1")),
    ("pcs resource disable a --safe --wait=60", runs("a")),
    ("pcs resource enable a --wait=60", runs("a", "n1")),
    ("pcs resource move a n2", runs("a", "n2"), lacks("rsc_location")),
    ("pcs resource move-with-constraint a n1 lifetime=PT1H --wait=60", runs("a", "n1"), has("rsc_location//date_expression")),
    ("pcs resource clear a", lacks("rsc_location")),
    ("pcs resource ban a n1 --wait=60", runs("a", "n2")),
    ("pcs resource restart a", prints("successfully restarted"), runs("a", "n2")),
    ("pcs resource unmanage a", shows("resource[@id='a'][@managed='false']")),
    ("pcs resource manage a", shows("resource[@id='a'][@managed='true']")),
    ("attrd_updater -N n1 -n 'fail-count-a#monitor_10000' -U 2 && attrd_updater -N n1 -n 'last-failure-a#monitor_10000' -U 9 && "
     "pcs resource failcount show a", prints("n1: 2")),
    ("pcs resource cleanup a", then("pcs resource failcount show a", prints("No failcounts"))),
    ("pcs resource refresh a", prints("Cleaned up a"), runs("a", "n2")),
    ("pcs resource debug-monitor a; test $? = 7", prints("not running")),
    ("pcs resource group add g a ip --wait=60", has("group[@id='g']/primitive[@id='ip']"), runs("ip", "n2")),
    ("pcs resource clear a n1", lacks("rsc_location")),
    (f"pcs resource create c {DUMMY} clone --wait=60", shows("clone[@id='c-clone']/resource/node[@name='n2']")),
    ("pcs resource create s ocf:pacemaker:Stateful promotable", shows("resource[@id='s'][@role='Promoted']")),
    ("pcs resource status", prints("Resource Group: g", r"Promoted: \[ n[12] \]")),
    ("pcs constraint location g prefers n1=INFINITY", runs("a", "n1"), runs("ip", "n1")),
    ("pcs constraint order start c-clone then g", has("rsc_order[@first='c-clone'][@then='g']")),
    ("pcs constraint colocation add g with c-clone", has("rsc_colocation[@rsc='g'][@with-rsc='c-clone']")),
    ("pcs constraint location g rule id=old score=5 date lt 2001-01-01", has("rule[@id='old']")),
    ("pcs constraint config --full", prints("start (resource ')?c-clone'? then start (resource ')?g"), omits("2001-01-01")),
    ("pcs constraint config --all", prints(r"\(expired\)")),
    ("pcs constraint delete location-g-n1-INFINITY", lacks("rsc_location[@node='n1']")),
    ("pcs node standby n1 --wait=60", runs("a", "n2")),
    ("pcs node unstandby n1 --wait=60", shows("node[@name='n1'][@standby='false']")),
    ("pcs node maintenance n2", shows("node[@name='n2'][@maintenance='true']")),
    ("pcs node unmaintenance n2", shows("node[@name='n2'][@maintenance='false']")),
    ("pcs node attribute n1 rack=7", pair("node[@uname='n1']", "rack", "7")),
    ("pcs node utilization n1 cpu=4", pair("node[@uname='n1']/utilization", "cpu", "4")),
    ("pcs tag create web g", has("tag[@id='web']/obj_ref[@id='g']")),
    ("pcs alert create id=mail path=/bin/true && pcs alert recipient add mail value=root", has("alert/recipient[@value='root']")),
    ("pcs acl role create reader read xpath /cib", has("acl_role[@id='reader']/acl_permission")),
    ("pcs stonith describe fence_dummy", prints("status_file", "pcmk_host_list")),
    (f"pcs stonith create fence {FENCE} --wait=60", shows("resource[@id='fence'][@role='Started']")),
    ("pcs stonith level add 1 n2 fence", has("fencing-level[@target='n2'][@devices='fence']")),
    ("pcs stonith status", prints(r"fence\s.*Started")),
    ("pcs stonith history show", prints("0 events found")),
    ("pcs cluster cib /tmp/cib.xml && pcs -f /tmp/cib.xml resource create f ocf:pacemaker:Dummy",
     then("cat /tmp/cib.xml", prints('id="f"')), lacks("primitive[@id='f']")),
    ("pcs cluster cib-push /tmp/cib.xml --config --wait=60", shows("resource[@id='f'][@role='Started']")),
    ("pcs cluster verify --full", omits("Error")),
    ("pcs config", prints("Cluster Name: ", "Resource: a ", "Resource: fence ")),
    ("pcs status --full", prints("Node Attributes:", r"rack\s+: 7")),
    ("pcs config checkpoint", prints(r"checkpoint \d+: date")),
    ("pcs resource delete f", lacks("primitive[@id='f']"), then("crm_mon -1r", omits(r"\* f\s"))),
    ("for n in $(pcs config checkpoint | grep -o '[0-9]*: date' | cut -d: -f1 | tac); do "
     "pcs config checkpoint view $n | grep -q 'Resource: f ' && break; done; pcs config checkpoint restore $n",
     shows("resource[@id='f'][@role='Started']")),
]


def session(suite, release, version):
    with drop_in(suite, release=release) as site:
        for command, *effects in [("pcs --version", prints(f"^{version}")), *SESSION]:
            with contextlib.suppress(Failed), suite.step(f"{version}: {command}"):
                said = site.ok(command)
                for effect in effects:
                    effect(site, said)


def pcs_0_11(suite):
    session(suite, releases.BOOKWORM, "0.11")


def pcs_0_12(suite):
    session(suite, releases.TRIXIE, "0.12")


if __name__ == "__main__":
    main("pcs", pcs_0_11, pcs_0_12)

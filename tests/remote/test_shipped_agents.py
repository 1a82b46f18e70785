#!/usr/bin/env python3
"""Every OCF agent that Systole ships starts, monitors and stops on a remote node and in bundles, or says why it cannot."""
import dataclasses
import filecmp
import os
import pathlib
import shutil
import xml.etree.ElementTree as ET

from lab.clusters.remote_site import PATIENCE, Site
from lab.harness import expect, main, wait_for

ADDRESS = "10.77.0.120"
HAS_ADDRESS = f"ip -o address | grep -q ' {ADDRESS}/'"
HOSTS_NETWORK = "configures a host's network and cannot run in a bundle"
HOSTS_HEALTH = "may not change the cluster's own attributes of another"
NO_DRIVE = "smartctl has no self-assessment of /dev/sda"  # tests/clients runs the agent with the reports of drives.
NO_ROUTING = "neither BIRD nor FRR is installed"
HAS_ROUTING = shutil.which("birdc") or shutil.which("vtysh")  # tests/routed installs them.
MEMBERS_ONLY = "it runs only on members"
DIRECTOR = f"virtual={ADDRESS}:80\n\treal=10.77.0.1:80 gate\n\tchecktype=on\n"
BALANCES = "grep -q ^TCP /proc/net/ip_vs"


@dataclasses.dataclass(frozen=True)
class Case:
    parameters: str = ""
    sets: dict = dataclasses.field(default_factory=dict)  # Attributes and their possible values. {id} is the resource's.
    proof: str = ""  # A command that succeeds beside the resource only while that runs.
    promotes: bool = False
    not_on_remote: str = ""  # The reason with which its start fails there.
    not_in_bundle: str = ""
    not_for_host: str = ""  # In a bundle that uses its host's attributes.

    def refusal(self, place):
        if place.inside():
            return self.not_in_bundle or (self.not_for_host if place.attributes_of == place.host else "")
        if self.proof == BALANCES and not os.path.exists("/proc/net/ip_vs"):
            return "IPVS is not installed"  # In this host's kernel. tests/lvs runs the directors in virtual machines.
        return self.not_on_remote


CASES = {
    "Dummy": Case(proof="test -e /run/resource-agents/Dummy-{id}.state"),
    # The host of a bundle sees its processes, and so the proof is the agent's file.
    "Process": Case("command=sleep arguments=600 start_wait=100ms", proof="test -e /run/resource-agents/Process-{id}"),
    "Stateful": Case(sets={"master-{id}": ["10"]}, promotes=True),
    "ping": Case("host_list=127.0.0.1 multiplier=100", {"pingd": ["100"]}),
    "bgp": Case(sets={"bgp-ipv4": ["0"]}, not_on_remote="" if HAS_ROUTING else NO_ROUTING, not_in_bundle=NO_ROUTING),
    "HealthCPU": Case(sets={"#health-cpu": ["green", "yellow", "red"]}, not_for_host=HOSTS_HEALTH),
    "SysInfo": Case("min_disk_free=1B", {"arch": [os.uname().machine], "#health_disk": ["green"]}, not_for_host=HOSTS_HEALTH),
    "HealthIOWait": Case(sets={"#health-iowait": ["green", "yellow", "red"]}, not_for_host=HOSTS_HEALTH),
    "HealthSMART": Case("smartctl=/bin/false", not_on_remote=NO_DRIVE, not_in_bundle=NO_DRIVE),
    "ifspeed": Case("iface=lo", {"ifspeed": ["0"]}, proof="test -e /run/resource-agents/ifspeed-{id}"),
    "ClusterMon": Case("pidfile=/run/mon.pid htmlfile=/run/mon.html", proof="test -s /run/mon.pid && grep -q n1 /run/mon.html"),
    "attribute": Case("name=here active_value=yes", {"here": ["yes"]}),
    "vrrp-track": Case("name=tracked file=/run/absent", {"tracked": ["1"]}),
    "vrrp-preempt": Case("name=due delay=0", {"due": ["1"]}, proof="test -e /run/resource-agents/vrrp-preempt-{id}"),
    "vrrp-notify": Case(sets={"master-{id}": ["1"]}, proof="grep -q MASTER /run/resource-agents/vrrp-notify-{id}", promotes=True),
    "Route": Case("destination=192.0.2.0/24 device=lo", proof="grep -q '^lo.000200C0' /proc/net/route",
                  not_in_bundle=HOSTS_NETWORK),
    "IPaddr2": Case(f"ip={ADDRESS}", proof=HAS_ADDRESS, not_in_bundle=HOSTS_NETWORK),
    "LVSRealServer": Case(f"ip={ADDRESS}", proof=HAS_ADDRESS, not_in_bundle=HOSTS_NETWORK),
    "LVS": Case(f"ip={ADDRESS} port=80 real_servers=10.77.0.1 check=none", proof=BALANCES, not_in_bundle=HOSTS_NETWORK),
    "ldirectord": Case("configfile=/run/lab/ldirectord.cf", proof=BALANCES, not_in_bundle=HOSTS_NETWORK),
    "PostgreSQL": Case(not_on_remote=MEMBERS_ONLY, not_in_bundle=MEMBERS_ONLY),
    "controld": Case(not_on_remote=MEMBERS_ONLY, not_in_bundle=MEMBERS_ONLY),
}
CONNECTION = "remote"  # It has a step of its own.


@dataclasses.dataclass(frozen=True)
class Place:
    resource: str
    node: str
    host: str
    attributes_of: str
    provider: str  # For an agent that both providers have.

    def inside(self):
        return [] if self.node == self.host else ["podman", "exec", self.node.replace("-", "-podman-")]


PLACES = (Place("far", "r1", "r1", "r1", "pacemaker"), Place("boxed", "box-0", "r1", "box-0", "systole"),
          Place("hosted", "crate-0", "n1", "n1", "pacemaker"))
BUNDLE = ("bundle {} podman image=localhost/tiny promoted-max=1 network=host options=--cap-add=NET_RAW "
          "network control-port={} primitive {}")


def primitives(agents, name, parameters=""):
    for place in PLACES:
        provider = place.provider if (agents / place.provider / name).exists() else "systole"
        yield (f"primitive {place.resource} ocf:{provider}:{name} {'params ' + parameters if parameters else ''} "
               "op monitor interval=60s op monitor interval=61s role=Promoted")


def proof_holds(lab, place, case):
    return lab.exec(place.host, *place.inside(), "sh", "-c", case.proof.format(id=place.resource)).returncode == 0


def check_running(site, place, case, cib):
    history = {(op.get("operation"), op.get("interval")): op for op in
               cib.iterfind(f".//node_state[@uname='{place.node}']//lrm_resource[@id='{place.resource}']/lrm_rsc_op")}
    if reason := case.refusal(place):
        start = history.get(("start", "0"))
        expect(start is not None and start.get("rc-code") != "0" and reason in start.get("exit-reason", ""),
               f"its start on {place.node} does not say '{reason}'\n{site.cluster.text('n1')}")
        return
    interval, code = ("61000", "8") if case.promotes else ("60000", "0")
    monitor = history.get(("monitor", interval))
    expect(monitor is not None and monitor.get("rc-code") == code, f"no good monitor on {place.node}\n{site.cluster.text('n1')}")
    for name, values in case.sets.items():
        said = site.lab.exec("n1", "attrd_updater", "-Q", "-N", place.attributes_of, "-n", name.format(id=place.resource))
        expect(any(f'value="{value}"' in said.stdout for value in values), f"{name} of {place.attributes_of}: {said}")
    expect(not case.proof or proof_holds(site.lab, place, case), f"`{case.proof}` fails on {place.node}")


def try_agent(site, agents, name, case):
    lab, cluster = site.lab, site.cluster
    cluster.load("n1", *primitives(agents, name, case.parameters))
    cluster.idle("n1")
    cib = ET.fromstring(site.shell("n1", "cibadmin -Q"))
    for place in PLACES:
        check_running(site, place, case, cib)
    refused = [place for place in PLACES if case.refusal(place)]
    cluster.load("n1", *(line + " meta target-role=Stopped" for line in primitives(agents, name, case.parameters)))
    cluster.idle("n1")
    view = cluster.view("n1")
    expect(sorted(view.failures) == sorted(f"{place.resource}_start_0" for place in refused), cluster.text("n1"))
    for place in PLACES:
        expect(place.node in view.online and not view.running_on(place.resource), cluster.text("n1"))
        expect(not case.proof or place in refused or not proof_holds(lab, place, case), f"`{case.proof}` holds after the stop")
    if refused:
        site.shell("n1", "crm_resource --cleanup")


def shipped_agents(suite):
    with suite.laboratory(1, remotes=1) as lab:
        agents = pathlib.Path(lab.lab["agents"])
        with suite.step("every shipped agent has a case, and the two providers have the same scripts"):
            shipped = {path.name for path in agents.glob("*/*")}
            expect(shipped == {*CASES, CONNECTION}, f"agents without a case, or the reverse: {shipped ^ {*CASES, CONNECTION}}")
            expect(all(filecmp.cmp(path, agents / "systole" / path.name, shallow=False)
                       for path in agents.glob("pacemaker/*") if path.name != CONNECTION), "they differ")
        with suite.step("there is a remote node, a bundle on it, and a bundle that uses its host's attributes"):
            site = Site(lab, podman=True)
            site.start_remote("r1")
            pathlib.Path(lab.shared("ldirectord.cf")).write_text(DIRECTOR)
            site.cluster.load("n1", "property stonith-enabled=false", "op_defaults timeout=60s", *primitives(agents, "Dummy"),
                              "primitive r1 ocf:pacemaker:remote", "clone fars far meta promotable=true clone-max=1",
                              BUNDLE.format("box", 3122, "boxed"),
                              BUNDLE.format("crate", 3123, "hosted") + " meta container-attribute-target=host",
                              *(f"location {name}-place {name} resource-discovery=exclusive inf: {node}"
                                for name, node in (("fars", "r1"), ("box", "r1"), ("crate", "n1"))))
            wait_for(lambda: len(site.cluster.view("n1").online) == 4, PATIENCE, "the nodes", 0.2, lambda: site.cluster.text("n1"))
        for name, case in CASES.items():
            refusals = "".join(f'; not on {place.node}: "{case.refusal(place)}"' for place in PLACES if case.refusal(place))
            with suite.step(name + refusals):
                try_agent(site, agents, name, case)
        with suite.step("a health check runs on the remote node and in the bundles"):
            site.cluster.load("n1", *(f"{line} op start timeout=2s meta target-role=Started health-check=http://127.0.0.1:9/"
                                      for line in primitives(agents, "Dummy")))
            wait_for(lambda: site.cluster.text("n1").count("did not pass within 2 s: Connection refused") == 3,
                     PATIENCE, "three failed starts", 0.2, lambda: site.cluster.text("n1"))
            site.cluster.load("n1", *(line + " meta target-role=Stopped" for line in primitives(agents, "Dummy")))
        with suite.step("remote: a connection stays off remote nodes, and explain says so"):
            site.cluster.load("n1", "primitive r2 ocf:pacemaker:remote params server=127.0.0.1",
                              "location r2-place r2 resource-discovery=exclusive inf: r1")
            site.cluster.idle("n1")
            said = site.cluster.crm("n1", "explain", "r2").stdout
            expect(not site.cluster.view("n1").running_on("r2") and "run on cluster nodes only" in said, said)


if __name__ == "__main__":
    main("shipped-agents", shipped_agents)

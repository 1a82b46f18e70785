"""Remote nodes: how soon many of them run their resources, their memory, the reading of an attribute, and a recovery."""
import argparse
import glob
import time
from typing import Any

import probes
from lab.client import LabError
from lab.cluster_view import Cluster, wait_for
from lab.products import PATIENCE, SYSTOLE, Manager

MANY, FEW, EACH = 200, 6, 5  # Remote nodes of the two parts, and resources on each.
STATES = "/run/resource-agents"
READERS = {"crm_attribute": "--lifetime reboot --name rack --query", "attrd_updater": "--name rack --query"}
CALLS = 20  # Of one reader in one run, one after the other.


def _dummies(node: str, constraint: str) -> list[str]:
    names = [f"{node}-{number}" for number in range(EACH)]
    return [line for name in names for line in (
        f"primitive {name} ocf:systole:Dummy params state={STATES}/Dummy-{name}.state op monitor interval=30s",
        f"location on-{name} {name} {constraint} {node}")]


def _running(cluster: Cluster, hosts: list[str], pattern: str) -> int:
    return sum(len(glob.glob(f"/proc/{cluster.lab.pid(host)}/root{STATES}/Dummy-{pattern}.state")) for host in hosts)


def _many(report: Any) -> None:
    """The daemons share one lab host, each with its own port, key and run directory."""
    with SYSTOLE.cluster("many", None, remotes=1) as cluster:
        lab, nodes = cluster.lab, [f"far{number}" for number in range(MANY)]
        lab.exec("r1", "sh", "-ec", 'port=4000; for node; do systole-remote --print-key $node >/run/$node.key; '
                 "PCMK_authkey_location=/run/$node.key SYSTOLE_RUN_DIR=/run/$node setsid systole-remote -p $port "
                 "</dev/null >/dev/null 2>&1 & port=$((port + 1)); done", "sh", *nodes, check=True)
        lines = ["property stonith-enabled=false", "rsc_defaults resource-stickiness=100"]
        for number, node in enumerate(nodes):
            lines += [f"primitive {node} ocf:pacemaker:remote params server=r1 port={4000 + number} op monitor interval=60s",
                      *_dummies(node, "resource-discovery=exclusive 100:")]
        began = time.monotonic()
        cluster.load("n1", *lines)
        wait_for(lambda: _running(cluster, ["r1"], "*") == MANY * EACH, 300, "all resources running", every=0.25,
                 last=lambda: f"{_running(cluster, ['r1'], '*')} run")
        report.add("remote.running", time.monotonic() - began)
        cluster.idle("n1", seconds=PATIENCE)
        time.sleep(3)
        report.add("remote.member", max(probes.pss_mib(probes.daemons(lab, node)) for node in lab.names))
        report.add("remote.daemon", probes.pss_mib(probes.daemons(lab, "r1")) / MANY)


def _all_at_home(cluster: Cluster) -> None:
    wait_for(lambda: all(_running(cluster, [node], f"{node}-*") == EACH for node in cluster.lab.remotes), PATIENCE,
             "all resources on their nodes", every=0.25, last=lambda: cluster.text("n1"))
    cluster.idle("n1", seconds=PATIENCE)


def _bring_back(cluster: Cluster, product: Manager, node: str) -> None:
    lab = cluster.lab
    cluster.idle("n1", seconds=PATIENCE)
    wait_for(lambda: lab.status()["machines"][node]["on"], PATIENCE, f"the fencing switching {node} on again")
    for member in lab.names:  # It has a new network card.
        lab.exec(member, "ip", "neighbour", "flush", "all", check=True)
    product.start_remote(lab, node)
    lab.exec("n1", "crm_resource", "--cleanup", "--resource", node, check=True)
    _all_at_home(cluster)


def _recovery(report: Any, product: Manager) -> None:
    with product.cluster("remote", None, remotes=FEW) as cluster:
        lab = cluster.lab
        lines = [f'primitive fencing stonith:fence_bench params pcmk_host_list="{" ".join(lab.names + lab.remotes)}" '
                 "pcmk_early_query=true",
                 "rsc_defaults resource-stickiness=100"]
        for node in lab.remotes:
            product.start_remote(lab, node)
            lines += [f"primitive {node} ocf:pacemaker:remote params reconnect_interval=1h op monitor interval=10s timeout=10s",
                      *_dummies(node, "1000:"), f"location spare-{node} /^{node}-/ rule 10: #kind eq cluster"]
        cluster.load("n1", *lines)
        _all_at_home(cluster)
        product.warm_up(lab)
        report.add("remote.resident", probes.pss_mib(probes.daemons(lab, "r1"), "Rss:"))
        report.add("remote.private", sum(probes.pss_mib(probes.daemons(lab, "r1"), field)
                                         for field in ("Private_Clean:", "Private_Dirty:")))
        for number, node in enumerate(lab.remotes):
            if product is SYSTOLE:
                wait_for(lambda: any(f"query is ready for {node}" in lab.log(member) for member in lab.names), PATIENCE,
                         f"the early power query for {node}")
            silent = number % 2 == 0
            began = time.monotonic()
            if silent:
                lab.kill(node)
            else:
                probes.end_remote_daemon(lab, node)
            wait_for(lambda: _running(cluster, lab.names, f"{node}-*") == EACH, PATIENCE, f"the resources of {node} on members",
                     every=0.005, last=lambda: cluster.text("n1"))
            report.add("remote.power" if silent else "remote.crash", time.monotonic() - began)
            _bring_back(cluster, product, node)


def _reading(report: Any, product: Manager, runs: int) -> None:
    """The resources are stopped and not probed, so the CIB has no history of them."""
    with product.cluster("reading", None, remotes=1, count=2) as cluster:
        lab = cluster.lab
        product.start_remote(lab, "r1")
        cluster.load("n1", "property stonith-enabled=false enable-startup-probes=false", "primitive r1 ocf:pacemaker:remote")
        cluster.wait_running("r1", seconds=PATIENCE, asking="n1")
        cluster.idle("n1", seconds=PATIENCE)
        lab.exec("r1", "attrd_updater", "--name", "rack", "--update", "seven", check=True)
        for first, count in ((0, 20), (20, 2000)):
            primitives = "".join(
                f'<primitive id="s{number}" class="ocf" provider="systole" type="Dummy"><meta_attributes id="s{number}-meta">'
                f'<nvpair id="s{number}-role" name="target-role" value="Stopped"/></meta_attributes></primitive>'
                for number in range(first, count))
            lab.exec("n1", "cibadmin", "--create", "--scope", "resources", "--xml-pipe", check=True, timeout=PATIENCE,
                     input=f"<resources>{primitives}</resources>")
            cluster.idle("n1", seconds=PATIENCE)
            for tool, options in list(READERS.items()) * runs:
                began, *values, ended = lab.exec(
                    "r1", "sh", "-ec", f"date +%s.%N; for i in $(seq {CALLS}); do {tool} {options}; done; date +%s.%N",
                    check=True, timeout=PATIENCE).stdout.splitlines()
                if sum("seven" in value for value in values) != CALLS:
                    raise LabError(f"{tool} has not read the attribute: {values}")
                report.add(f"remote.{tool}.{count}", 1000 * (float(ended) - float(began)) / CALLS)


def measure(report: Any, options: argparse.Namespace, product: Manager) -> None:
    for _ in range((options.runs or 1) if product is SYSTOLE else 0):
        _many(report)
    _recovery(report, product)
    _reading(report, product, options.runs or 5)

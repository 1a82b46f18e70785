"""The benchmarks themselves. Each takes a report to add its runs to, the command's options, and the product to measure."""
import os
import time

import churn
import dummies
import growth
import pauses
import probes
import remote
from lab.cluster_view import Cluster, wait_for
from lab.watch import Watch
from lab.products import PATIENCE, SYSTOLE

VIP = "10.77.0.100"
DUMMIES = 200
DEFAULT_TOKEN = 3650  # Of both products, with three nodes.


def _service(cluster):
    nodes = " ".join(cluster.lab.names)
    cluster.load("n1", f'primitive fencing stonith:fence_bench params pcmk_host_list="{nodes}" pcmk_early_query=true '
                 "op monitor interval=60s",
                 f"primitive vip ocf:systole:IPaddr2 params ip={VIP} op monitor interval=10s",
                 "primitive app ocf:systole:Dummy op monitor interval=10s", "group service vip app",
                 "rsc_defaults resource-stickiness=100")
    cluster.wait_running("app")
    cluster.idle("n1")


def _settle(cluster, node):
    asking = next(n for n in cluster.lab.names if n != node)
    cluster.crm(asking, "configure", "location", "here", "service", "inf:", node)
    cluster.wait_running("app", node, asking=asking)
    cluster.crm(asking, "configure", "delete", "here")
    cluster.idle(asking)


def start(report, options, product):
    for _ in range(options.runs or 5):
        with product.lab("start", options.token) as lab:
            began = time.time()
            for node in lab.names:
                lab.start(node)
            wait_for(lambda: lab.exec("n1", "corosync-quorumtool", "-s").returncode == 0, PATIENCE, "quorum",
                     last=lambda: lab.log("n1")[-2000:])
            report.add("start.quorate", time.time() - began)
            Cluster(lab).wait("n1", lambda v: v.quorate and v.dc and v.online == lab.names, PATIENCE, "three nodes online")
            report.add("start.online", time.time() - began)


def failover(report, options, product):
    runs = options.runs or 3
    with product.cluster("failover", options.token) as cluster:
        _service(cluster)
        if product is SYSTOLE:
            cluster.load("n1", "property stonith-early-query=false")
        for label in ("dc", "other") * runs:
            total, after_view = _power_loss(product, cluster, _victim(cluster, label))
            report.add(f"failover.{label}", total)
            report.add(f"failover.{label}.beyond", after_view)
    with product.cluster("default", None) as cluster:
        _service(cluster)
        if product is SYSTOLE:
            for label in ("dc", "other") * runs:
                victim = _victim(cluster, label)
                _wait_for_early_query(cluster.lab, victim)
                report.add(f"failover.default.{label}", _power_loss(product, cluster, victim)[0])
            cluster.load("n1", "property stonith-early-query=false")
        for _ in range(runs):
            report.add("failover.default.token", _power_loss(product, cluster, _victim(cluster, "other"))[0])


def pause(report, options, product):
    for metric, token in (("pause.token", options.token), ("pause.default", None)):
        for _ in range(options.runs or 1):
            report.add(metric, pauses.longest_survived(product, token, 3, 2.2 * (token or DEFAULT_TOKEN) / 1000))


def _victim(cluster, label):
    """Chosen anew each time: on Pacemaker, a DC that returns does not get its role back."""
    dc = cluster.wait("n1", lambda view: view.dc, PATIENCE, "a DC").dc
    return dc if label == "dc" else next(n for n in cluster.lab.names if n != dc)


def _wait_for_early_query(lab, victim):
    """Until the victim's device has read it as on in the present view."""
    asker = next(n for n in lab.names if n != victim)
    wait_for(lambda: f"Early power query is ready for {victim}" in lab.log(asker).rpartition(" quorum)")[2], 45,
             f"{asker} reading the power state of {victim}")


def _power_loss(product, cluster, victim):
    """Seconds until the address answers from another node: from the victim's power loss, and from the first view without
    it. The victim is back after."""
    lab = cluster.lab
    _settle(cluster, victim)
    with Watch(lab, VIP, "ping", interval_ms=2) as ping, probes.AddressEvents(lab, VIP) as events:
        wait_for(lambda: len(ping.answers) > 20, 10, "the address answering before the power loss")
        dead = lab.kill(victim)
        moved = wait_for(lambda: [e for e in events.since(dead) if e[1] != victim], 30, "the address on another node")
        answer = wait_for(lambda: ping.answered_since(moved[0][0] - 0.005), 10, "the address answering again")
    changed = min(product.left(cluster, victim, node, dead) for node in lab.names if node != victim)
    wait_for(lambda: lab.status()["machines"][victim]["on"], 30, f"the fencing switching {victim} on again")
    lab.start(victim)
    cluster.wait_online(*lab.names, seconds=PATIENCE)
    return answer[0] - dead, answer[0] - changed


def standby(report, options, product):
    with product.cluster("standby", options.token) as cluster:
        lab = cluster.lab
        _service(cluster)
        for turn in range(options.runs or 5):
            victim = lab.names[turn % 3]
            asking = lab.names[(turn + 1) % 3]
            _settle(cluster, victim)
            with Watch(lab, VIP, "ping", interval_ms=2) as ping, probes.AddressEvents(lab, VIP) as events:
                wait_for(lambda: len(ping.answers) > 20, 10, "the address answering")
                began = time.time()
                cluster.crm(asking, "node", "standby", victim)
                moved = wait_for(lambda: events.since(began), 20, "the address on another node")
                answer = wait_for(lambda: ping.answered_since(moved[0][0] - 0.002), 10, "the address answering again")
                gap = ping.outage(began)[0]
            report.add("standby.answers", answer[0] - began)
            report.add("standby.gap", gap)
            cluster.crm(asking, "node", "online", victim)
            cluster.idle(asking)


def recovery(report, options, product):
    with product.cluster("recovery", options.token) as cluster:
        cluster.load("n1", "property stonith-enabled=false", dummies.WATCHED)
        for _ in range(options.runs or 5):
            report.add("recovery.running", dummies.recover_watched(cluster))


def _load_dummies(cluster, agent):
    return dummies.start(cluster, DUMMIES, agent, also=["property stonith-enabled=false"])


def bulk(report, options, product):
    agents = ["ocf:systole:Dummy"]
    if os.path.exists("/usr/lib/ocf/resource.d/heartbeat/Dummy"):
        agents.insert(0, "ocf:heartbeat:Dummy")
    for agent in agents:
        for _ in range(options.runs or 2):
            with product.cluster("bulk", options.token) as cluster:
                product.warm_up(cluster.lab)
                report.add(f"bulk.{agent.split(':')[1]}", _load_dummies(cluster, agent))


def memory(report, options, product):
    with product.cluster("memory", None) as cluster:
        lab = cluster.lab
        _load_dummies(cluster, "ocf:systole:Dummy")
        time.sleep(3)
        for _ in range(options.runs or 3):
            pids = {node: probes.daemons(lab, node) for node in lab.names}
            report.add("memory.pss", max(probes.pss_mib(p) for p in pids.values()))
    with product.cluster("idle", None) as cluster:
        lab = cluster.lab
        time.sleep(3)
        for _ in range(options.runs or 3):
            pids = {node: probes.daemons(lab, node) for node in lab.names}
            before, began = {n: probes.cpu_seconds(p) for n, p in pids.items()}, time.monotonic()
            time.sleep(10)
            took = time.monotonic() - began
            report.add("memory.idle", max((probes.cpu_seconds(p) - before[n]) / took * 100 for n, p in pids.items()))


def changes(report, options, product):
    with product.cluster("changes", options.token) as cluster:
        lab = cluster.lab
        cluster.crm("n1", "configure", "property", "stonith-enabled=false")
        cluster.idle("n1")
        dc = cluster.view("n1").dc
        for _ in range(options.runs or 3):
            for node in (dc, next(n for n in lab.names if n != dc)):
                if product is SYSTOLE:  # The program speaks only our protocol.
                    count = 1000
                    syncs = probes.disk_syncs(lab, node)
                    rate = count / float(probes.bench_program(lab, node, "changes", str(count)))
                    report.add("changes.disk", syncs)
                    report.add("changes.connection", rate)
                    report.add("changes.share", rate / syncs)
                    report.add("changes.concurrent",
                               8 * count / float(probes.bench_program(lab, node, "changes", str(count), "8")))
                report.add("changes.processes", _by_processes(lab, node, 60))


def _by_processes(lab, node, count):
    script = ('for i in $(seq "$1"); do cibadmin -M -c -o crm_config -X '
              '"<cluster_property_set id=\\"bench\\"><nvpair id=\\"bench-x\\" name=\\"x-bench\\" value=\\"p$i\\"/>'
              '</cluster_property_set>" || exit 1; done')
    began = time.monotonic()
    lab.exec(node, "sh", "-c", script, "sh", str(count), check=True, timeout=120)
    return count / (time.monotonic() - began)


ALL = {"start": start, "failover": failover, "pause": pause, "standby": standby, "recovery": recovery, "bulk": bulk,
       "changes": changes, "memory": memory, "growth": growth.measure, "churn": churn.measure, "remote": remote.measure}
LONG = ["churn"]  # They run only when they are named.

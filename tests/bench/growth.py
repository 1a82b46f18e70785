"""How the cost of a cluster of three grows with its resources. Times are taken from the Dummies' state files."""
import statistics

import dummies
import probes
from lab.products import SYSTOLE

FEW, SOME, MANY = 20, 200, 2000
FAILURES = 7
# Each figure among MANY resources is divided by that among so many.
COMPARED_WITH = {"start": SOME, "node": SOME, "failure": FEW}


def _recover_failures(cluster):
    cluster.load("n1", dummies.WATCHED)
    times = [dummies.recover_watched(cluster) for _ in range(FAILURES)]
    return {"failure": statistics.median(times), "first": times[0]}


def _recover_with_whole_plan(cluster):
    """A placement strategy is one of the settings with which the scheduler cannot plan one resource alone."""
    cluster.load("n1", "property placement-strategy=utilization")
    took = dummies.recover_watched(cluster)
    cluster.load("n1", "property placement-strategy=default")
    cluster.idle("n1")
    return took


def _recover_node(cluster, victim, count):
    """From the membership without the victim, so that no timer evens the sizes out, until all run on the other nodes."""
    lab = cluster.lab
    others = [node for node in lab.names if node != victim]
    dead = lab.kill(victim)
    recovered = dummies.wait_running(lab, others, count)
    return recovered - min(SYSTOLE.left(cluster, victim, node, dead) for node in others)


def costs(count, token):
    with SYSTOLE.cluster("growth", token) as cluster:
        lab = cluster.lab
        cluster.load("n1", f'primitive fencing stonith:fence_bench params pcmk_host_list="{" ".join(lab.names)}"',
                     "property stonith-early-query=false", "rsc_defaults resource-stickiness=100")
        cluster.idle("n1")
        found = {"start": dummies.start(cluster, count)}
        found |= _recover_failures(cluster)
        found["members"] = [probes.pss_mib(probes.daemons(lab, node)) for node in lab.names]
        found["whole"] = _recover_with_whole_plan(cluster)
        found["node"] = _recover_node(cluster, cluster.view("n1").dc, count)
        return found


def measure(report, options, product):
    if product is not SYSTOLE:
        return
    for _ in range(options.runs or 3):
        found = {count: costs(count, options.token) for count in (FEW, SOME, MANY)}
        for name, fewer in COMPARED_WITH.items():
            for count in (fewer, MANY):
                report.add(f"growth.{name}.{count}", found[count][name])
            report.add(f"growth.{name}", found[MANY][name] / found[fewer][name])
        for name in ("first", "whole"):
            report.add(f"growth.{name}.{MANY}", found[MANY][name])
        for count in (SOME, MANY):
            report.add(f"growth.memory.{count}", max(found[count]["members"]))
        report.add("growth.memory", max(many / some for many, some in zip(found[MANY]["members"], found[SOME]["members"])))

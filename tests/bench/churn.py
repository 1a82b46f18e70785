"""The memory of three daemons under a steady stream of transitions, administrators' changes and restarts of one node.

Every round brings resources and attributes with new names and removes them again, because what is kept by name is what leaks.
That also fills the availability record to its limit.
"""
import re
import statistics
import time

import probes
from lab.cluster_view import wait_for
from lab.products import PATIENCE, SYSTOLE

CHANGES = 1000  # In a round. Each causes a transition.
REST = 7  # Seconds after a round, in which the daemons return freed memory. The peak size covers the time before.
DUMMY = 'class="ocf" provider="systole" type="Dummy"'
STEADY, RESTARTING = ("n1", "n2"), "n3"  # n1 stays the DC.


def _changes(turn):
    """Lines for systole-bench-ipc: a cloned group stops and starts, and every tenth time a resource is added and deleted."""
    yield (f'modify <clone id="c{turn}"><meta_attributes id="meta"><nvpair id="max" name="clone-max" value="1"/>'
           f'</meta_attributes><group id="g{turn}"><primitive id="in{turn}" {DUMMY}/></group></clone>')
    for i in range(CHANGES // 2):
        if i % 10 == 0:
            yield f'modify <primitive id="new-{turn}-{i}" {DUMMY}/>'
            yield f'delete <primitive id="new-{turn}-{i}"/>'
            continue
        for role in ("Stopped", "Started"):
            yield (f'modify <clone id="c{turn}"><meta_attributes id="meta">'
                   f'<nvpair id="role" name="target-role" value="{role}"/></meta_attributes></clone>')
    yield f'delete <clone id="c{turn}"/>'


def _administer(cluster, turn):
    lab = cluster.lab
    lab.exec(cluster.wait_running("app"), "crm_resource", "--fail", "--resource", "app", check=True)
    for command in ("crm resource cleanup app", "crm resource ban app n1", "crm resource clear app", "crm node standby n2",
                    "crm node online n2", f"attrd_updater -n a{turn} -U 1", f"attrd_updater -n a{turn} -D", "crm explain app"):
        cluster.idle("n1")
        lab.exec(STEADY[turn % 2], *command.split(), check=True)


def _restart(cluster, turn):
    """By turns a shutdown, and a power loss that is fenced."""
    lab = cluster.lab
    if turn % 2 == 0:
        lab.stop(RESTARTING)
    else:
        lab.kill(RESTARTING)
        wait_for(lambda: lab.status()["machines"][RESTARTING]["on"], PATIENCE, "the fencing switching the node on again")
    lab.start(RESTARTING)
    cluster.wait_online(*lab.names, seconds=PATIENCE)
    cluster.idle("n1")


def _transitions(lab):
    log = lab.log("n1")
    return int(re.findall(r"transition (\d+) begins", log[-100_000:])[-1])


def _slope(points, node):
    """Bytes for each transition."""
    return statistics.linear_regression([p["transitions"] for p in points], [p[node] * 2**20 for p in points]).slope


def measure(report, options, product):
    if product is not SYSTOLE:
        return
    with SYSTOLE.cluster("churn", options.token) as cluster:
        lab, curve = cluster.lab, []
        cluster.load("n1", f'primitive fencing stonith:fence_bench params pcmk_host_list="{" ".join(lab.names)}"',
                     "primitive app ocf:systole:Dummy op monitor interval=1s", "rsc_defaults resource-stickiness=100")
        while len(curve) < 2 or curve[-1]["transitions"] < options.transitions:
            turn = len(curve)
            probes.bench_program(lab, STEADY[turn % 2], "transitions", input="\n".join(_changes(turn)), timeout=600)
            _administer(cluster, turn)
            _restart(cluster, turn)
            time.sleep(REST)
            memory = {node: probes.pss_mib(probes.daemons(lab, node), "Anonymous:") for node in lab.names}
            curve.append({"transitions": _transitions(lab), **memory})
            sizes = ", ".join(f"{node} {mib:.1f} MiB" for node, mib in memory.items())
            print(f"   {curve[-1]['transitions']:6} transitions: {sizes}", flush=True)
        report.add("churn.peak", max(probes.peak_mib(probes.daemons(lab, node)) for node in lab.names))
    report.churn = curve
    report.add("churn.ceiling", max(point[node] for point in curve for node in lab.names))
    report.add("churn.slope", max(_slope(curve[len(curve) // 2 - 1:], node) for node in STEADY))

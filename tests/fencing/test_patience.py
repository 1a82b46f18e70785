#!/usr/bin/env python3
"""Pauses and cuts on both sides of `token` plus `consensus` end alike under Systole and under Debian's Pacemaker."""
import concurrent.futures
import os
import signal
import time

from lab import products
from lab.client import LabError
from lab.harness import Cluster, expect, main, wait_for

TOKEN = 3000  # With the default `consensus`, the limit is 6.6 s.
SHORTER, LONGER = 3.8, 9.5  # Corosync survives only about 4.5 s. The benchmarks find how much each product does.
FAULTS = {"pause": ("freeze", lambda lab, node: lab.thaw(node)), "cut": ("cut", lambda lab, node: lab.heal())}


def silence(lab, fault, node, seconds):
    begin, end = FAULTS[fault]
    getattr(lab, begin)(node)
    time.sleep(seconds)
    try:
        end(lab, node)
    except LabError:
        pass  # It has been switched off.


def outcomes(product, count, fault):
    """For each length: who lost power, and whether the service was stopped or started."""
    with product.cluster(f"{product.__class__.__name__.lower()}-{count}-{fault}", TOKEN, count=count) as cluster:
        lab, victim = cluster.lab, cluster.lab.names[-1]
        # The delay decides the race of two nodes on both products.
        cluster.load("n1", f'primitive switch stonith:fence_bench params pcmk_host_list="{" ".join(lab.names)}" '
                     'pcmk_delay_base="n1:5s" pcmk_early_query=true',
                     "primitive web ocf:systole:Dummy params state=/run/web op monitor interval=60s",
                     f"location here web 100: {victim}")
        cluster.wait_running("web", victim, seconds=90)
        time.sleep(3)
        started = lab.exec(victim, "stat", "-c", "%y", "/run/web", check=True).stdout
        found = []
        for seconds in (SHORTER, LONGER):
            silence(lab, fault, victim, seconds)
            time.sleep(12)
            off = sorted({event["node"] for event in lab.events() if event["what"] == "off"})
            found.append((off, bool(off) or lab.exec(victim, "stat", "-c", "%y", "/run/web").stdout != started))
        return found


def beside_pacemaker(suite):
    if os.geteuid() != 0:
        suite.skip("pauses and cuts beside Pacemaker", "Pacemaker needs root")
        return
    for count in (2, 3):
        with concurrent.futures.ThreadPoolExecutor() as pool:
            runs = {fault: [pool.submit(outcomes, product, count, fault) for product in (products.SYSTOLE, products.PEER)]
                    for fault in FAULTS}
            for fault, both in runs.items():
                with suite.step(f"with {count} nodes, a {fault} of {SHORTER} s costs nothing and one of {LONGER} s a fencing"):
                    ours, peers = (run.result() for run in both)
                    expect(ours == peers == [([], False), ([f"n{count}"], True)], f"Systole: {ours}; Pacemaker: {peers}")


def rejecting_firewall(suite):
    with suite.laboratory(3, token=TOKEN) as lab:
        cluster = Cluster(lab)
        with suite.step("a firewall that rejects the ring's datagrams for 4 s changes nothing, and the health check tells of it"):
            cluster.wait_online(*lab.names, seconds=60)
            time.sleep(2)
            lab.exec("n3", "nft", "add table inet reject_ring; "
                     "add chain inet reject_ring in { type filter hook input priority 0; }; "
                     "add rule inet reject_ring in meta l4proto { udp, tcp } reject", check=True)
            time.sleep(4)
            lab.exec("n3", "nft", "delete table inet reject_ring", check=True)
            wait_for(lambda: "note   timers   a node survives a pause or a cut of up to 6.6 s; the longest that this node has "
                     "seen lately was 4." in cluster.crm("n3", "cluster", "health", check=False).stdout, 10, "the finding")
            expect(all("left the membership" not in lab.log(node) for node in lab.names), lab.log("n1"))
        with suite.step("while a node is paused, the tools that agents call answer on the others, and lose nothing"):
            lab.freeze("n3")
            calls = ["attrd_updater -n plain -U 1", "attrd_updater -n slow -U 2 -d 1", "crm_attribute -l reboot -n score -v 3",
                     "crm_node -l", "crm_mon -1", "cibadmin -Q"]
            with concurrent.futures.ThreadPoolExecutor(len(calls)) as pool:
                answers = list(pool.map(lambda call: lab.exec("n1", *call.split()), calls))
            expect(all(each.returncode == 0 for each in answers) and "left the membership" not in lab.log("n1"), answers)
            lab.thaw("n3")
            wait_for(lambda: all(name in lab.exec("n3", "cibadmin", "-Q").stdout for name in ("plain", "slow", "score")), 10,
                     "the attributes on n3")
        with suite.step("a daemon that is killed is still noticed at once"):
            lab.kill_daemon("n3")
            wait_for(lambda: "n3 left the membership" in lab.log("n1"), 3, "the loss of n3")


def cut_beside_a_remote_node(suite):
    with products.SYSTOLE.cluster("remote-cut", TOKEN, remotes=1) as cluster:
        lab = cluster.lab
        with suite.step("a member is cut off for longer than the timeout of its remote node's connection, and nobody is fenced"):
            products.SYSTOLE.start_remote(lab, "r1")
            cluster.load("n1", 'primitive switch stonith:fence_bench params pcmk_host_list="n1 n2 n3 r1" pcmk_early_query=true',
                         "primitive r1 ocf:pacemaker:remote op monitor interval=10s timeout=3s", "location through r1 inf: n3",
                         "primitive web ocf:systole:Dummy params state=/run/web", "location here web 100: r1")
            cluster.wait_running("web", "r1")
            cluster.idle("n1")
            lab.cut("n3", "r1")
            silence(lab, "cut", "n3", 5.5)
            time.sleep(12)
            expect(not [event for event in lab.events() if event["what"] == "off"], lab.log("n3"))
        with suite.step("a remote node that hangs afterwards is fenced"):
            lab.freeze("r1")
            wait_for(lambda: [event["node"] for event in lab.events() if event["what"] == "off"] == ["r1"], 10, "the fencing of r1")


def stalled_over_corosync(suite):
    os.environ["SYSTOLE_LAB_PROVIDER"] = "corosync"
    try:
        with suite.laboratory(3, token=TOKEN) as lab:
            with suite.step("over Corosync, a daemon that stands still for 7 s stays a member, and one that stays so does not"):
                Cluster(lab).wait_online(*lab.names, seconds=60)
                lab.ask("signal", node="n3", number=int(signal.SIGSTOP))
                time.sleep(7)  # With three nodes, Corosync's limit is 8 s.
                lab.ask("signal", node="n3", number=int(signal.SIGCONT))
                time.sleep(3)
                expect(all("left the membership" not in lab.log(node) for node in lab.names), lab.log("n1"))
                lab.ask("signal", node="n3", number=int(signal.SIGSTOP))
                wait_for(lambda: "n3 left the membership" in lab.log("n1"), 15, "the loss of n3")
    finally:
        del os.environ["SYSTOLE_LAB_PROVIDER"]


if __name__ == "__main__":
    main("patience", rejecting_firewall, cut_beside_a_remote_node, stalled_over_corosync, beside_pacemaker)

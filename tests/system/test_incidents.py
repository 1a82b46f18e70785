#!/usr/bin/env python3
"""Incidents that took real clusters down, with real daemons, a scenario each; the simulator has most by the same names (./dev
sim --list). What counts is what a client sees and whose power was cut, not what the daemons say."""
import os
import re
import signal
import subprocess
import threading
import time

from lab.harness import Cluster, Watch, deadline, expect, files, main, own_ring, switched_off, wait_for
from lab.scenarios.incidents import VIP, death_match, one_holder, serve

# Runs in a node: keeps one processor busy for some seconds, before all other processes or as an ordinary one, and prints how
# much of that time it had. Where the kernel weighs sessions (autogroup), the priority is the session's.
BUSY = """
import os, sys, time
processor, seconds, first = int(sys.argv[1]), float(sys.argv[2]), sys.argv[3] == "first"
os.sched_setaffinity(0, {processor})
if first:
    os.nice(-20)
    if os.path.exists("/proc/self/autogroup"):
        with open("/proc/self/autogroup", "w") as file: file.write("-20")
end = time.monotonic() + seconds
while time.monotonic() < end: pass
print(time.process_time() / seconds)
"""


def asked(lab, node):
    """Until the slow power switch was asked to cut `node` off; forgets it."""
    wait_for(lambda: os.path.exists(lab.shared(f"asked.{node}")), 15, f"a fencing of {node}", last=lambda: lab.log("n1")[-2000:])
    os.remove(lab.shared(f"asked.{node}"))


def no_shot_is_under_way(lab):
    """Until no fencing device is at work any more: what it was to do is done, or never will be."""
    shooting = lambda: [n for n in lab.names if "slow-power" in lab.exec(n, "ps", "ax").stdout]
    wait_for(lambda: not shooting(), 15, "the end of all fencing commands", every=0.1, last=lambda: str(shooting()))


class Asking:
    """A client of the cluster that changes the configuration all along, at each of `nodes` in turn."""

    def __init__(self, lab, nodes):
        self.lab, self.nodes, self.taken, self.refused, self.over = lab, nodes, [], [], threading.Event()
        self.thread = threading.Thread(target=self._ask, daemon=True)

    def _ask(self):
        while not self.over.is_set():
            node, began = self.nodes[len(self.taken) % len(self.nodes)], time.monotonic()
            result = self.lab.exec(node, "crm_attribute", "-t", "crm_config", "-n", "asked", "-v", str(len(self.taken)))
            self.taken.append(time.monotonic() - began)
            if result.returncode != 0:
                self.refused.append(f"{node}: {result.stderr.strip()}")
            self.over.wait(0.02)

    def __enter__(self):
        self.thread.start()
        return self

    def __exit__(self, *_):
        self.over.set()
        self.thread.join()


def join_and_die(suite):
    """Corosync 660 and 828: a node that joined and died in the same round took the others with it."""
    with suite.laboratory(5, token=1000, start=False) as lab, Watch(lab, VIP) as ping:
        cluster, survivors, joiners = Cluster(lab), lab.names[:3], lab.names[3:]
        with suite.step("three of five nodes serve an address"):
            for node in survivors:
                lab.start(node)
            serve(cluster, survivors, "property dc-deadtime=1s")
        began = time.time()
        with suite.step("the others join and die at 24 moments or more: one view of the three, answers for all clients"):
            with Asking(lab, survivors) as asking:
                # On a slow machine it takes longer until somebody has joined before it dies.
                for turn in range(60):
                    if turn >= 12 and any(len(view.members) > 3 for view in cluster.views("n1", began)):
                        break
                    for joiner in joiners:
                        lab.start(joiner)
                        time.sleep(0.008 * turn)
                        lab.kill_daemon(joiner)
                for joiner in joiners:
                    for node in survivors:
                        wait_for(lambda n=node: cluster.views(n)[-1].members == survivors, 10, f"{node} with the three alone")
            seen = [view for node in survivors for view in cluster.views(node, began)]
            joined = sum(len(view.members) > 3 for view in seen)
            print(f"     {joined} views with a joiner; {len(asking.taken)} changes, slowest {max(asking.taken):.2f} s")
            expect(joined > 0, "nobody joined before it died")
            expect(all(view.quorate and set(survivors) <= set(view.members) for view in seen), f"views: {seen}")
            expect(not asking.refused, f"refused: {asking.refused}")
            deadline(max(asking.taken), 3, "the slowest change took")
            expect(ping.outage(began)[0] < 0.5, f"the address was silent for {ping.outage(began)[0]:.2f} s")
        with suite.step("no ghost of them remains, and they join for good"):
            for node in survivors:
                shown = lab.exec(node, "corosync-quorumtool", "-l").stdout
                expect([n for n in lab.names if f" {n}" in shown] == survivors, f"members by {node}:\n{shown}")
            cluster.idle("n1")  # Who is shot from now on boots without a daemon here, and would stay away.
            for joiner in joiners:
                lab.start(joiner)
            cluster.wait_online(*lab.names, seconds=40)
            expect(set(switched_off(lab)) <= set(joiners), f"switched off: {switched_off(lab)}")


def network_freeze(suite):
    """GitHub 2012: all switches stood still for 90 s; then pairs of nodes shot each other by commands that had hung in them."""
    for count, seconds, two_node in ((4, 12, False), (2, 6, True)):
        with suite.laboratory(count, token=1000, two_node=two_node) as lab, Watch(lab, VIP) as ping:
            cluster = Cluster(lab)
            with suite.step(f"{count} nodes' networks freeze for {seconds} s, and thaw: nobody was shot, all runs once"):
                serve(cluster, lab.names, "property dc-deadtime=3s", slow=True)
                began = time.time()
                files.write(lab.shared("frozen"), "")
                for node in lab.names:
                    lab.cut(node)
                while time.time() < began + seconds:
                    one_holder(cluster, least=0)
                    time.sleep(0.2)
                lab.heal()
                cluster.wait_online(*lab.names)
                os.remove(lab.shared("frozen"))
                no_shot_is_under_way(lab)
                cluster.wait_running("vip")
                cluster.idle("n1")
                wait_for(lambda since=time.time(): ping.answered_since(since), 5, "an answer of the address")
                one_holder(cluster)
                expect(not switched_off(lab), f"switched off: {switched_off(lab)}")


def stalled_manager(suite):
    """Pacemaker 4176: the manager hung, so that it did not act, and nobody acted on it."""
    with suite.laboratory(3, token=1000) as lab, Watch(lab, VIP) as ping:
        cluster = Cluster(lab)
        with suite.step("the DC's daemon stops while it holds the address: fenced, and the address answers elsewhere, within 5 s"):
            serve(cluster, lab.names, "location home vip 10: n1")
            cluster.wait_running("vip", "n1")
            expect(cluster.view("n2").dc == "n1", "n1 is not the DC")
            cluster.crm("n2", "configure", "delete", "home")
            cluster.idle("n2")
            began = time.time()
            lab.ask("signal", node="n1", number=int(signal.SIGSTOP))
            where = cluster.wait_running("vip", "n2", "n3", asking="n2")
            wait_for(lambda: ping.answered_since(time.time() - 0.1), 5, "an answer of the address")
            deadline(time.time() - began, 5, f"answered by {where} after")
            expect(switched_off(lab) == ["n1"], f"switched off: {switched_off(lab)}")
            cluster.wait_online(*lab.names)
            cluster.idle("n2")
        with suite.step(f"{where} freezes, and thaws while it is about to be shot: it is spared, and the address stays on one node"):
            serve(cluster, lab.names, slow=True)
            began = time.time()
            lab.freeze(where)
            asked(lab, where)
            lab.thaw(where)
            cluster.wait_online(*lab.names)
            no_shot_is_under_way(lab)
            cluster.idle("n2")
            expect(not switched_off(lab, began), f"switched off: {switched_off(lab, began)}")
            expect(one_holder(cluster) == [where], "the address has moved")


@own_ring("the failure detection")
def many_nodes(suite):
    """Corosync needs 650 ms longer for each node to see that one is silent."""
    with suite.laboratory(8, token=1000, options={"systole.wait_for_consensus": "no"}) as lab, Watch(lab, VIP) as ping:
        cluster = Cluster(lab)
        with suite.step("eight nodes with a token of 1 s serve an address"):
            serve(cluster, lab.names)
        for turn in range(2):
            with suite.step("who holds it falls silent: out of all views within 2 s, and the address answers within 4 s"):
                victim, began = one_holder(cluster)[0], time.time()
                others = [n for n in lab.names if n != victim]
                lab.cut(victim)
                slowest = max(cluster.wait_without(victim, node, began, 10) - began for node in others)
                wait_for(lambda since=began: ping.answered_since(since + 0.5), 10, "an answer of the address")
                deadline(slowest, 2, f"the slowest view without {victim} came after")
                deadline(ping.outage(began)[0], 4, "the address was silent for")
                expect(switched_off(lab, began) == [victim], f"switched off: {switched_off(lab, began)}")
                lab.heal()
                cluster.wait_online(*lab.names)
                cluster.idle("n1")


@own_ring("the handling of one-way loss")
def one_way(suite):
    """Corosync 760: a node that hears the others, but is not heard, kept them from having any membership."""
    with suite.laboratory(4, token=1000) as lab, Watch(lab, VIP) as ping:
        cluster, others = Cluster(lab), ["n1", "n2", "n3"]
        with suite.step("four nodes serve an address"):
            serve(cluster, lab.names, "location away vip -inf: n4")
        with suite.step("what n4 sends is lost: the others have one view without it, and work on"):
            began = time.time()
            for node in others:
                lab.cut("n4", node, oneway=True)
            for node in others:
                cluster.wait_without("n4", node, began, 5)
            undisturbed(lab, cluster, others, 5)
            expect(set(switched_off(lab)) <= {"n4"}, f"switched off: {switched_off(lab)}")
        with suite.step("its cable is mended: it is back"):
            lab.heal()
            cluster.wait_online(*lab.names)
            cluster.idle("n1")
        with suite.step("n4 is three seconds away: the others soon go on without it, whatever it says"):
            slow = time.time()
            lab.slow("n4", 3000)
            for node in others:
                cluster.wait_without("n4", node, slow, 5)
            time.sleep(14)  # It is shot, boots, is heard, and hears that it is.
            undisturbed(lab, cluster, others, 5)
        with suite.step("its cable is mended: it is back, and the address was never silent"):
            lab.heal()
            cluster.wait_online(*lab.names)
            expect(ping.outage(began)[0] < 0.5, f"the address was silent for {ping.outage(began)[0]:.2f} s")


@own_ring("the quarantine")
def flapping(suite):
    """Corosync 760 again: whose network came and went had the ring formed anew each time, for ever."""
    with suite.laboratory(3, token=500) as lab:
        cluster = Cluster(lab)
        cluster.wait_online(*lab.names)

        def flap():
            """The others lose n3, and can hear it again. When they were without it."""
            began = time.time()
            lab.cut("n3")
            gone = cluster.wait_without("n3", "n1", began, 5)
            lab.heal()
            return gone

        def away(gone):
            let_in = lambda: next((v.time for v in cluster.views("n1", gone) if "n3" in v.members), None)
            seconds = wait_for(let_in, 20, "n3 in the view again", last=lambda: lab.log("n1")[-2000:]) - gone
            print(f"     back after {seconds:.2f} s")
            return seconds

        with suite.step("the network of n3 fails four times for a moment: each time it is back at once"):
            expect(all(away(flap()) < 1 for _ in range(4)), "it was kept out")
        with suite.step("the fifth time it is kept out for 2 s"):
            expect(away(flap()) > 1.5, "it was let in")
        with suite.step("the sixth time for 4 s, and the status tools and the log say so"):
            gone = flap()
            for tool, words in (("systole ring -1", r"n3 \(3\): LOST.* left 6 times lately, QUARANTINED for [\d.]+ s more"),
                                ("crm cluster health", r"WRONG +nodes +n3 left 6 times recently and is kept out for \d s")):
                shown = lambda command=tool.split(): lab.exec("n1", *command).stdout
                wait_for(lambda said=words, text=shown: re.search(said, text()), 2, f"{tool} telling of it", last=shown)
            expect(away(gone) > 3.5, "it was let in")
            log = lab.log("n1")
            for times, seconds in ((5, 2), (6, 4)):
                said = f"Node 3 has left the membership {times} times recently; not admitting it for {seconds} s"
                expect(log.count(said) == 1, f"not once in the log: {said}\n{log[-2000:]}")


def undisturbed(lab, cluster, nodes, seconds, most_views=0):
    """For so long: clients get their answers from `nodes`, and no more than so many new views come, all of the same nodes."""
    began = time.time()
    with Asking(lab, nodes) as asking:
        time.sleep(seconds)
    deadline(max(asking.taken), 2, f"the slowest of {len(asking.taken)} changes took")
    expect(not asking.refused, f"refused: {asking.refused}")
    for node in nodes:
        views = cluster.views(node, began)
        expect(len(views) <= most_views, f"{node} had {len(views)} views")
        expect(all(view.members == nodes for view in views), f"{node} had the views {views}")


@own_ring("the rejoining within 2 s")
def fenced_after_return(suite):
    """Red Hat 5644441: a node was shot for its old life after it had joined in a new one."""
    with suite.laboratory(3, token=1000) as lab:
        cluster = Cluster(lab)
        with suite.step("three nodes, and a power switch that takes its time"):
            serve(cluster, lab.names, slow=True)
        for victim in ("n3", "n1"):
            with suite.step(f"{victim} loses power and is back before the switch cuts it off: it is not shot any more"):
                lab.kill(victim)
                asked(lab, victim)
                lab.start(victim)
                cluster.wait_online(*lab.names)
                no_shot_is_under_way(lab)
                cluster.idle("n2")
                expect(not switched_off(lab), f"switched off: {switched_off(lab)}")
                one_holder(cluster)


def hung_main_loop(suite):
    """The manager's main loop hung while its ring went on: it kept its place, and nobody acted for it."""
    with suite.laboratory(3, token=1000) as lab, Watch(lab, VIP) as ping:
        cluster = Cluster(lab)
        with suite.step("three nodes serve an address on n3; the DC's main loop hangs for 5 s, which the log says and nobody minds"):
            serve(cluster, lab.names, "location home vip 10: n3")
            cluster.wait_running("vip", "n3")
            expect(cluster.view("n2").dc == "n1", "n1 is not the DC")
            began = time.time()
            with lab.main_thread_held("n1"):
                time.sleep(5)
            wait_for(lambda: "the main loop is responding again" in lab.log("n1"), 5, "a word of the log", last=lambda: lab.log("n1")[-500:])
            expect(not cluster.views("n2", began), f"views: {cluster.views('n2', began)}")
        with suite.step("it hangs, and n3 loses its power: the daemon ends itself, its next life has n3 shot, and the address answers"):
            began = time.time()
            with lab.main_thread_held("n1"):
                lab.kill("n3")
                cluster.wait_without("n1", "n2", began, 20)
                print(f"     the daemon has ended after {time.time() - began:.2f} s")
            wait_for(lambda: lab.ask("daemon", node="n1")["daemon"] is None, 5, "the daemon's end")
            expect("the main loop has not responded for 15 s" in lab.log("n1"), f"n1's last words:\n{lab.log('n1')[-1000:]}")
            lab.start("n1")  # As whoever supervises daemons does.
            cluster.wait_running("vip", "n1", "n2", asking="n2")
            wait_for(lambda: ping.answered_since(time.time() - 0.1), 5, "an answer of the address")
            print(f"     silence {ping.outage(began)[0]:.2f} s")
            expect(ping.outage(began)[0] < 25, f"the address was silent for {ping.outage(began)[0]:.2f} s")
            expect(switched_off(lab, began) == ["n3"], f"switched off: {switched_off(lab, began)}")
            one_holder(cluster)


def overload(suite):
    """What else runs on a host, or many of its own clients, takes all of the processor: the node is alive all the same."""
    processor = max(os.sched_getaffinity(0))
    with suite.laboratory(3, token=1000, daemon=["taskset", "-c", str(processor), "systoled"]) as lab:
        if lab.exec("n1", "chrt", "--rr", "1", "true").returncode != 0:
            return suite.skip("a processor that is taken by others", "it needs the right to raise priorities")
        cluster = Cluster(lab)
        cluster.wait_online(*lab.names)
        with suite.step("others take the processor of all three daemons for 5 s, by priority: no new view, no change refused"):
            began = time.time()
            with Asking(lab, lab.names) as asking:
                busy = [lab.spawn("n1", "python3", "-c", BUSY, str(processor), *how, stdout=subprocess.PIPE, text=True)
                        for how in [("5", "first")] * 4 + [("3", "ordinary")]]  # Which is to end before them.
                shares = [float(process.communicate(timeout=30)[0]) for process in busy]
            print(f"     an ordinary process had {shares[-1] * 100:.1f} % of it; {len(asking.taken)} changes, "
                  f"slowest {max(asking.taken):.2f} s")
            expect(shares[-1] < 0.1, f"the processor was not taken: {shares}")
            expect(not asking.refused, f"refused: {asking.refused}")
            for node in lab.names:
                expect(not cluster.views(node, began), f"{node} had the views {cluster.views(node, began)}")
    return None


if __name__ == "__main__":
    main("incidents", join_and_die, death_match, network_freeze, stalled_manager, many_nodes, one_way, flapping,
         fenced_after_return, hung_main_loop, overload)

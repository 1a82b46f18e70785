#!/usr/bin/env python3
"""Two nodes behind fence_ipmilan: who is switched off, how often, and what the fencing waits for."""
import contextlib
import math
import re
import time

from lab import previous_release
from lab.fencing.pair import LAB, NODES, PATIENCE, SERVICE_NET, Fencing, Pair, other
from lab.harness import expect, main, wait_for

HEAD_START, TURN, CONFIGURED = "(stonith-head-start)", "(stonith-head-start=turns)", "configured delay"
LATE = 3.5  # Seconds that a slow BMC takes. The default head start covers 4.
# It starts anywhere, and cannot stop on n2 while that node has a mark that its reboot removes.
STUBBORN = """#!/bin/sh
case $1 in
  start) touch /run/stubborn ;;
  stop) [ ! -e /run/stuck ] && rm -f /run/stubborn ;;
  status) [ -e /run/stubborn ] || exit 3 ;;
esac
"""


@contextlib.contextmanager
def case(suite, sentence, holder, fencing=Fencing(), old=None):
    """One step in a cluster of its own. The node `old` runs the previous release."""
    with suite.laboratory(2, daemon=previous_release.DAEMON if old else None, **LAB) as lab, suite.step(sentence):
        if old:
            previous_release.install(lab, old)
        with Pair(lab, fencing, holder) as pair:
            yield pair
            expect(not pair.active_twice(), "the service was active twice")


def waits(pair, node):
    """(kind, seconds) of each wait that the node's log names. A kind that is not known here is given as its line."""
    lines = re.findall(r"((?:Delaying fencing|waiting for the configured delay).*? (\d+) ms.*)", pair.lab.log(node))
    return [(next((kind for kind in (HEAD_START, TURN, CONFIGURED) if kind in line), line), math.ceil(int(milliseconds) / 1000))
            for line, milliseconds in lines]


def expect_waits(pair, node, *wanted):
    expect(waits(pair, node) == list(wanted), f"{node} waited for {waits(pair, node)}, and not for {list(wanted)}")


def expect_fenced(pair, victim, devices=("bmc",), actions=("off", "on")):
    """Waits until the victim is on again and the other node serves. Each device switched the victim off once, and nobody else."""
    survivor, wanted = other(victim), [(device, victim, action) for action in actions for device in devices]
    commands = pair.power.commands
    wait_for(lambda: set(wanted) <= set(commands()) or survivor not in pair.survivors(), 2 * PATIENCE, f"a reboot of {victim}", 0.2,
             last=lambda: str(commands()))
    expect(pair.survivors() == [survivor], f"left on: {pair.survivors()}; the devices got {commands()}")
    now = time.time()
    wait_for(lambda: pair.served(survivor, now), PATIENCE, f"a page from {survivor}", last=lambda: pair.cluster.text(survivor))
    pair.cluster.idle(survivor, PATIENCE)
    expect(sorted(commands()) == sorted(wanted), f"the devices got {commands()}")


def without_delays(suite):
    with case(suite, "n2 hangs: n1 fences it without a wait", "n2") as pair:
        pair.hang()
        expect_fenced(pair, "n2")
        expect_waits(pair, "n1")
    with case(suite, "n1 hangs: n2 gives it the head start, and no more", "n1") as pair:
        pair.hang()
        expect_fenced(pair, "n1")
        expect_waits(pair, "n2", (HEAD_START, 5))
    with case(suite, "n1 loses power: n2 does not wait out a head start of an hour", "n1",
              Fencing(properties="stonith-head-start=1h")) as pair:
        pair.lose_power()
        expect_fenced(pair, "n1", actions=("on",))  # The agent does not switch off what is off.


def lost_cable(suite):
    for node in NODES:
        with case(suite, f"{node} loses its cable and still reaches the BMCs: it is the one that is fenced", node) as pair:
            pair.lose_cable()
            expect_fenced(pair, node)
    with case(suite, "the same if a network manager removes n1's address with the carrier", "n1") as pair:
        pair.lose_cable()
        pair.lab.exec("n1", "ip", "address", "flush", "to", f"10.77.{SERVICE_NET}.1/32", check=True)
        expect_fenced(pair, "n1")


def configured_delays(suite):
    with case(suite, "pcmk_delay_base on n1's device, n1 hangs: n2 waits for that delay alone", "n1",
              Fencing(n1="pcmk_delay_base=10s")) as pair:
        pair.hang()
        expect_fenced(pair, "n1")
        expect_waits(pair, "n2", (CONFIGURED, 10))
    with case(suite, "pcmk_delay_max, n1 hangs: n2 waits for all of it", "n1",
              Fencing(n1="pcmk_delay_max=15s", n2="pcmk_delay_max=15s")) as pair:
        pair.hang()
        expect_fenced(pair, "n1")
        expect_waits(pair, "n2", (CONFIGURED, 15))
    with case(suite, "priority-fencing-delay, n2 runs the service and hangs: n1 waits for that delay alone", "n2",
              Fencing(properties="priority-fencing-delay=15s")) as pair:
        pair.hang()
        expect_fenced(pair, "n2")
        expect_waits(pair, "n1", (CONFIGURED, 15))
    for name, fencing in (("pcmk_delay_base", Fencing(n2="pcmk_delay_base=10s")), ("the agent's delay", Fencing(n2="delay=10")),
                          ("priority-fencing-delay", Fencing(properties="priority-fencing-delay=15s"))):
        with case(suite, f"{name} protects n2: in a split it fences n1 without a wait", "n2", fencing) as pair:
            pair.lose_peer()
            expect_fenced(pair, "n1")
            expect_waits(pair, "n2")


def turns(suite):
    fencing = Fencing(properties="stonith-head-start=turns")
    with case(suite, "with turns, n2 hangs: n1 fences it without a wait", "n2", fencing) as pair:
        pair.hang()
        expect_fenced(pair, "n2")
        expect_waits(pair, "n1")
    with case(suite, "with turns, n2 is cut off: it waits for its turn, and n1 wins", "n2", fencing) as pair:
        pair.power.act_late(LATE)  # So that n2 lives until it has noticed the loss.
        pair.lose_peer()
        expect_fenced(pair, "n2")
        expect_waits(pair, "n1")
        expect_waits(pair, "n2", (TURN, 62))
    with case(suite, "with turns, n2's daemon crashes: n1 fences it at once, and announces no wait", "n2", fencing) as pair:
        pair.lose_daemon()
        expect_fenced(pair, "n2")
        expect_waits(pair, "n1")
        log = pair.lab.log("n1")
        expect("Not waiting for the daemon of n2" in log and "Delaying" not in log, "n1 announces a wait for the daemon")
    with case(suite, "with turns, n1's daemon crashes: n2 waits for its turn, and for nothing else", "n1",
              Fencing(properties="stonith-head-start=turns stonith-timeout=20s")) as pair:
        pair.lose_daemon()
        expect_fenced(pair, "n1")
        expect_waits(pair, "n2", (TURN, 22))


def earlier_trouble(suite):
    with case(suite, "n1 stood still for 1.5 s, and later n2 hangs: n1 fences it without a wait", "n2") as pair:
        pair.lab.freeze("n1")
        time.sleep(1.5)
        pair.lab.thaw("n1")
        time.sleep(30)
        pair.hang()
        expect_fenced(pair, "n2")
        expect_waits(pair, "n1")
    with case(suite, "n2 hangs, and its BMC is silent at first: n1 tries again at its own next start", "n2") as pair:
        pair.power.silence_bmc("n2")
        pair.hang()
        pair.cluster.wait("n1", lambda view: view.root.find(".//fence_event[@status='failed']") is not None, PATIENCE,
                          "a failed fencing")
        pair.power.silence_bmc("n2", False)
        expect_fenced(pair, "n2")
        expect(all(kind == HEAD_START and seconds <= 10 for kind, seconds in waits(pair, "n1")), waits(pair, "n1"))


def topology(suite):
    levels = Fencing(feeds=("a", "b"))
    with case(suite, "the BMC, then two PDUs; n1 hangs: the second level does not lengthen the head start", "n1", levels) as pair:
        pair.hang()
        expect_fenced(pair, "n1")
        expect_waits(pair, "n2", (HEAD_START, 5))
    with case(suite, "n1 is dead with its BMC: after one head start both outlets go off, and then on", "n1", levels) as pair:
        reads_early = pair.lab.lab["provider"] == "ring"  # Only the early power query learns how fast a BMC answers.
        if reads_early:
            wait_for(lambda: "Early power query is ready" in pair.lab.log("n2"), PATIENCE, "a reading of n1's power")
        pair.lose_power_and_bmc()
        expect_fenced(pair, "n1", devices=("a", "b"))
        expect([action for _, _, action in pair.power.commands()] == ["off", "off", "on", "on"], str(pair.power.commands()))
        if reads_early:
            expect("device bmc-n1 off did not answer within" in pair.lab.log("n2"), "n2 waited until ipmitool gave up")
        expect_waits(pair, "n2", (HEAD_START, 5))


def expect_only_success(pair, node):
    events = [event.get("status") for event in pair.cluster.view(node).root.iter("fence_event")]
    history = pair.lab.exec(node, "stonith_admin", "--history", "*", "--output-as=xml", check=True).stdout
    expect(set(events) <= {"success"} and re.findall(r'<fence_event [^>]*status="(\w+)"', history) == ["success"], history)


def fencing_a_member(suite):
    """The agent returns only after the target's death has changed the membership."""
    slow = "power_wait=6"
    with case(suite, "an administrator has n2 fence n1: it succeeds without a wait, and n1 is switched off once", "n1",
              Fencing(n1=slow)) as pair:
        pair.begin()
        pair.lab.exec("n2", "stonith_admin", "--reboot", "n1", check=True, timeout=PATIENCE)
        expect_fenced(pair, "n1")
        expect_waits(pair, "n2")
        expect_only_success(pair, "n2")
    with case(suite, "a stop fails on n2, which a delay protects: it is switched off once", "n2",
              Fencing(n2=f"{slow} pcmk_delay_base=5s")) as pair:
        for node in NODES:
            pair.lab.write(node, "/etc/init.d/stubborn", STUBBORN, 0o755)
        pair.cluster.load("n1", "primitive stubborn lsb:stubborn", "location stubborn-home stubborn inf: n2")
        pair.cluster.wait_running("stubborn", "n2", seconds=PATIENCE)
        pair.lab.exec("n2", "touch", "/run/stuck", check=True)
        pair.begin()
        pair.cluster.crm("n1", "resource", "stop", "stubborn")
        expect_fenced(pair, "n2")
        expect_waits(pair, "n1", (CONFIGURED, 5))
        expect_only_success(pair, "n1")
    with case(suite, "an administrator ends the head start that n2 gives a hung n1", "n1",
              Fencing(properties="stonith-head-start=1h")) as pair:
        pair.hang()
        wait_for(lambda: waits(pair, "n2"), PATIENCE, "n2 waiting", 0.2)
        expect_waits(pair, "n2", (HEAD_START, 3600))
        pair.lab.exec("n2", "stonith_admin", "--reboot", "n1", check=True, timeout=PATIENCE)
        expect_fenced(pair, "n1")


def expect_one_survivor(pair):
    """Whoever wins. The loser has sent no order, which its death would not have taken back."""
    victim = wait_for(pair.power_cuts, 2 * PATIENCE, "a node being switched off", 0.2)[0][0]
    pair.lab.heal()  # So that the client reaches whoever is left.
    expect_fenced(pair, victim)


def slow_bmc(suite):
    for what, holder, fault in (("the nodes lose each other", "n2", Pair.lose_peer), ("n1 loses its cable", "n1", Pair.lose_cable),
                                ("n2 loses its cable", "n2", Pair.lose_cable)):
        with case(suite, f"the BMCs act after {LATE} s, and {what}: exactly one node stays on", holder) as pair:
            pair.power.act_late(LATE)
            fault(pair)
            expect_fenced(pair, holder)


def two_versions(suite):
    for old in NODES:
        for what, fencing in (("no delay", Fencing()), ("a delay that protects n2", Fencing(n2="pcmk_delay_base=5s")),
                              ("a priority that protects n2", Fencing(properties="priority-fencing-delay=5s"))):
            with case(suite, f"{old} is older, with slow BMCs and {what}: a split leaves one node on", "n2", fencing, old) as pair:
                pair.power.act_late(LATE)
                pair.lose_peer()
                expect_one_survivor(pair)
        with case(suite, f"{old} is older, with slow BMCs: n1's lost cable leaves one node on", "n2", old=old) as pair:
            pair.power.act_late(LATE)
            pair.begin()
            pair.lab.unplug("n1", SERVICE_NET)
            expect_one_survivor(pair)


if __name__ == "__main__":
    main("two-node-races", without_delays, lost_cable, configured_delays, turns, earlier_trouble, topology, fencing_a_member,
         slow_bmc, two_versions)

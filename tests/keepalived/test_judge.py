#!/usr/bin/env python3
"""The judge of the comparison with keepalived, on made-up steps. Each verdict must fire, and must spare its innocent neighbour."""
import dataclasses

from departures import faults_of
from files import LOWER_HEARD
from judge import Kind, Outcome, Scene, Script
from lab.harness import expect, main
from plan import NODES, Act, Fault, Setup, Step, draw

RECOVERY = Step(Act.END, "n1", Fault.TRACKER)
RETURN = "0 n1 BACKUP 150; 3.4 n2 BACKUP 100; 3.4 n1 MASTER 150"


def outcome(scripts, holders, **moves):
    """`scripts` has "SECOND NODE STATE PRIORITY [DURATION]" for each general script of the instance A, or LOWER for the state."""
    def script(began, node, state, priority, duration=0):
        hook, added = (LOWER_HEARD, ()) if state == "LOWER" else ("notify", ("INSTANCE", "A", state, priority))
        return Script(node, "A", hook, (node, *added), float(began), float(began) + float(duration), saw_address=True)
    return Outcome(0, tuple(script(*each.split()) for each in scripts.split(";") if each), {"A": tuple(holders.split())},
                   {(node, "A"): tuple(moves.get(node, "").split()) for node in NODES}, frozenset("A"))


def scene(step, theirs, ours, before="", **setup):
    """`before` names the holders under both products."""
    return Scene(Setup(**setup), step, theirs, ours, Scene(Setup(**setup), step, outcome("", before), outcome("", before)))


def verdict(suite, sentence, judged, *kinds):
    with suite.step(sentence):
        found = faults_of(judged)
        expect({each.kind for each in found} == set(kinds), f"the judge has found: {', '.join(map(str, found)) or 'nothing'}")


def recoveries(suite):
    def judge(sentence, ours, *kinds):
        verdict(suite, sentence, scene(RECOVERY, outcome(RETURN, "n1"), ours), *kinds)

    judge("small delays are no difference", outcome("0.9 n1 BACKUP 150; 4.5 n1 MASTER 150; 4.6 n2 BACKUP 100", "n1"))
    judge("a missing BACKUP is found", outcome("0 n2 BACKUP 100; 0.1 n1 MASTER 150", "n1"), Kind.STATES)
    judge("a short wait is found", outcome("0 n1 BACKUP 150; 2 n2 BACKUP 100; 2 n1 MASTER 150", "n1"), Kind.SHORT_WAIT)
    judge("a long wait is found", outcome("0 n1 BACKUP 150; 7 n2 BACKUP 100; 7 n1 MASTER 150", "n1"), Kind.LONG_WAIT)
    judge("the order across the nodes counts", outcome("0 n2 BACKUP 100; 0.1 n1 BACKUP 150; 3.5 n1 MASTER 150", "n1"), Kind.ORDER)
    judge("a wrong priority is found", outcome(RETURN.replace("100", "90"), "n1"), Kind.ARGUMENTS)
    judge("a second holder is found", outcome(RETURN, "n1 n2"), Kind.HOLDERS)
    judge("an address that was gone for a moment is found", outcome(RETURN, "n1", n1="removed added"), Kind.MOVES)
    ours = outcome(RETURN, "n1")
    judge("a new MASTER that the client does not reach is found", dataclasses.replace(ours, reached=frozenset()), Kind.UNREACHED)
    judge("a MASTER script without the address is found",
          dataclasses.replace(ours, scripts=tuple(dataclasses.replace(each, saw_address=False) for each in ours.scripts)),
          Kind.NO_ADDRESS)


def overlaps(suite):
    failure, ours = Step(Act.BEGIN, "n1", Fault.TRACKER), outcome("0 n1 FAULT 150 0.1; 0.05 n2 MASTER 100", "n2")
    verdict(suite, "MASTER may not begin during a script that had ended under keepalived",
            scene(failure, outcome("0 n1 FAULT 150 0.1; 0.6 n2 MASTER 100", "n2"), ours), Kind.OVERLAP)
    verdict(suite, "it may if it does under keepalived", scene(failure, outcome("0 n1 FAULT 150 2; 0.6 n2 MASTER 100", "n2"), ours))


def first_priorities(suite):
    def judge(sentence, step, priority, *kinds):
        verdict(suite, sentence, scene(step, outcome("0 n1 BACKUP 210", "n2"), outcome(f"0 n1 BACKUP {priority}", "n2"), weight=60),
                *kinds)

    judge("the first script may lack the weight", Step(Act.END, "n1", Fault.STOP), 150)
    judge("it may have no other priority", Step(Act.END, "n1", Fault.STOP), 100, Kind.ARGUMENTS)
    judge("a later script may not lack it", RECOVERY, 150, Kind.ARGUMENTS)


def splits(suite):
    def judge(sentence, ours, *kinds, **moves):
        theirs = outcome("0 n1 LOWER -; 0 n2 BACKUP 100; 0.1 n1 LOWER -", "n1")
        verdict(suite, sentence, scene(Step(Act.END, "n1", Fault.CUT), theirs, outcome(ours, "n1", **moves), before="n1 n2"),
                *kinds)

    judge("the winner of a split is told once", "0 n2 BACKUP 100; 1 n1 LOWER -")
    judge("the winner may restart the address once", "0 n2 BACKUP 100; 1 n1 LOWER -", n1="removed added")
    judge("but not twice", "0 n2 BACKUP 100; 1 n1 LOWER -", Kind.MOVES, n1="removed added removed added")
    judge("a winner that is not told is found", "0 n2 BACKUP 100", Kind.WINNER)
    judge("a loser that is told is found", "0 n2 LOWER -; 0 n2 BACKUP 100; 1 n1 LOWER -", Kind.STATES)


def hangs(suite):
    def judge(sentence, fault, ours, *kinds):
        theirs = outcome("3.6 n2 MASTER 100", "n1 n2", n2="added")
        verdict(suite, sentence, scene(Step(Act.BEGIN, "n1", fault), theirs, ours, before="n1"), *kinds)

    judge("a hanging holder may keep the address", Fault.HANG, outcome("", "n1"))
    judge("the other node may run no script meanwhile", Fault.HANG, outcome("3 n2 FAULT 100", "n1"), Kind.STATES)
    judge("a silent holder may not keep it", Fault.PAUSE, outcome("", "n1"), Kind.STATES, Kind.HOLDERS, Kind.MOVES)


def plans(suite):
    drawn = [draw(seed) for seed in range(200)]
    with suite.step("a seed always draws the same plan"):
        expect(drawn == [draw(seed) for seed in range(200)], "the plans differ")
    with suite.step("every fault begins and ends, with and without preemption and a sync group"):
        seen = {(step.act, step.fault, plan.setup.preempt, plan.setup.sync_group) for plan in drawn for step in plan.steps}
        wanted = [(act, fault) for act in (Act.BEGIN, Act.END) for fault in Fault]
        wanted += [(Act.SLOW_BOOT, Fault.POWER), (Act.STUTTER, None), (Act.RELOAD, None), (Act.SWAP, None)]
        missing = {(*each, preempt, group) for each in wanted for preempt in (False, True) for group in (False, True)} - seen
        expect(not missing, f"never drawn: {missing}")


if __name__ == "__main__":
    main("keepalived-judge", recoveries, overlaps, first_priorities, splits, hangs, plans, needs_programs=False)

#!/usr/bin/env python3
"""What a fence agent receives from Systole and from Debian's Pacemaker, in each case of agent_cases.py."""
import concurrent.futures
import contextlib
import pathlib
import re

from lab import packages
from lab.fencing import agent_calls
from lab.fencing.agent_cases import CASES, Case, device
from lab.harness import Failed, expect, main
from lab.peer_results import LAB, PeerResults

REFERENCE = pathlib.Path(__file__).parents[2] / "docs/reference"
LABS = 2  # For each fencer. They mostly wait.
CHOICE = "Several devices without a topology"  # The difference that choice() tests.


def coverage(suite):
    with suite.step("each pcmk_ parameter of the manual is in a case"):
        documented = set(re.findall(r"^\| `(pcmk_\w+)`", (REFERENCE / "options.md").read_text(), re.M))
        missing = documented - {name for case in CASES for each in case.devices for name in each.parameters}
        expect(documented and not missing, f"no case has {missing}")
    with suite.step("the manual lists the deliberate differences, and no others"):
        section = (REFERENCE / "fencer.md").read_text().partition("### Differences from Pacemaker")[2].partition("\n#")[0]
        documented = set(re.findall(r"^\| ([A-Z][^|]*) \|", section, re.M))
        tested = {difference.title for case in CASES for difference in case.differs} | {CHOICE}
        expect(documented == tested, f"only one of them has {documented ^ tested}")


def outcomes(fencer, cases):
    with fencer(cases) as running:
        return [running.run(case) for case in cases]


def compare(case, theirs, ours):
    expected = agent_calls.summary(case, theirs)
    for difference in case.differs:
        expect(difference.pacemaker in expected, f"Pacemaker has no '{difference.pacemaker}' in: {expected}")
        expected = expected.replace(difference.pacemaker, difference.systole, 1)
    found = agent_calls.summary(case, ours)
    expect(found == expected, f"expected: {expected}\n     found:    {found}")
    # Pacemaker's delays can end a fraction of a second early.
    for name, outcome, least in (("Pacemaker", theirs, case.waits - 1), ("Systole", ours, case.waits)):
        agent_calls.expect_environment(outcome)
        waited = outcome.calls[-1].time - outcome.asked
        expect(not case.waits or waited >= least, f"{name} waited only {waited:.2f} s")


def choice(suite):
    """Pacemaker's choice changes from run to run, so Systole's is compared with the manual."""
    used, unused = "monitor() reboot(nodename=n3 port=n3)", "monitor()"
    cases = [Case("by priority", [device("a"), device("b", meta={"priority": "5"})]), Case("by name", [device("b"), device("a")])]
    wanted = [f"a: {unused} | b: {used}", f"a: {used} | b: {unused}"]
    for case, calls, outcome in zip(cases, wanted, outcomes(agent_calls.systole, cases), strict=True):
        with suite.step(f"{CHOICE}: {case.title}"):
            found = agent_calls.summary(case, outcome)
            expect(found == f"{calls} => started, fenced", found)
            agent_calls.expect_environment(outcome)


def comparison(suite):
    shares = [CASES[i::LABS] for i in range(LABS)]
    kept, failed = PeerResults("agent-input", [packages.unpacked("pacemaker"), LAB, __file__]), suite.failed

    def of_pacemaker(cases):
        return kept.get([case.title for case in cases], lambda: outcomes(agent_calls.pacemaker, cases))

    with concurrent.futures.ThreadPoolExecutor(2 * LABS) as pool:
        runs = [(pool.submit(of_pacemaker, cases), pool.submit(outcomes, agent_calls.systole, cases)) for cases in shares]
    kept.report()
    for cases, (theirs, ours) in zip(shares, runs):
        for case, *both in zip(cases, theirs.result(), ours.result(), strict=True):
            with contextlib.suppress(Failed), suite.step(case.title):
                compare(case, *both)
    if suite.failed > failed:
        kept.forget()


if __name__ == "__main__":
    main("agent-input", coverage, choice, comparison)

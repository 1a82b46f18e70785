#!/usr/bin/env python3
"""The chaos test's judge, plans and table, on made-up records. Each verdict must fire, and must spare its innocent neighbour."""
import argparse
import dataclasses
import fcntl
import math
import os
import pathlib
import tempfile
import time
from unittest import mock

import locks
import table
from campaign import Campaign, Result
from chores import Chore, Task, Update
from draw import KINDS, OF_OTHER_MODES, draw, with_app
from draw_chores import CHORE_STORIES, draw_with_chores
from draw_past import CALM, EVENTS, draw_with_past
from draw_restarts import about_restarts, with_restarts
from draw_sickness import STORIES, draw_with_sickness
from events import Disk
from faults import APP_VICTIMS, Faults
from journal import Journal
from judge import Evidence, Offence, Outcome, Verdict, Violation, judge
from lab import process
from lab.client import LabError
from lab.harness import Suite, expect, main
from lab.products import PEER, SYSTOLE
from machines import Machines
from main import confirmations, failures, without_extras
from patience import losses
from plan import (BRIEF, FAILOVER, KILLS, MIXED, OF_COROSYNC, SECONDS, SICKNESSES, TOKEN, USUAL_COMMANDS, WATCHING, Command,
                  Fault, Step)
from records import Record, What
from shapes import SHAPES
from stalls import StallWatch
from truth import Truth

BUSY_CRASHES = "; ".join(f"0.5 {node} began cache stop; 1 {node} struck crash; 2 {node} launched" for node in ("n2", "n3"))
REJOINED = "5 n2 began cache start; 5 n3 began cache start"


def whole(nodes: list[str], at: int) -> list[str]:
    """The group and the primary run on n1, the clones everywhere, and all are monitored."""
    copies = [("n1", "address"), ("n1", "db"), *((node, clone) for node in nodes for clone in ("store", "cache"))]
    return [*(f"{at} {node} serving {name}" for node, name in copies), f"{at} n1 primary store",
            *(f"{at} {node} monitored {name}" for node, name in copies)]


def verdict(story: str, shape: str = "three", without: str = "?", has: dict[str, str] | None = None, reported: str | None = "",
            stall: float = 0, end: int = 90) -> Verdict:
    """Of a round in which the records of `story` happen. At `end` all starts anew, except for the lines that contain `without`."""
    nodes = SHAPES[shape].nodes
    ending = [*(f"{end} {node} asked standby" for node in nodes), *(f"{end} {node} settled standby" for node in nodes),
              *(f"{end} {node} ended {name}" for node in nodes for name in ("address", "db", "store", "cache")),
              *(f"{end} {node} on" for node in nodes), f"{end} - challenged", *whole(nodes, end), f"{end + 5} - closed"]
    lines = [*whole(nodes, -5), "0 - opened", *filter(None, story.split("; ")), *(line for line in ending if without not in line)]
    records = sorted(map(Record.parse, lines), key=lambda record: record.time)
    return judge(Evidence(SHAPES[shape], records, has or dict.fromkeys(nodes, "<configuration/>"), reported, stall))


def check(suite: Suite, sentence: str, wanted: Offence | None, story: str, **more: object) -> None:
    """These stories end a service without saying why, so needless stops are left to those of `stops`."""
    with suite.step(f"{wanted.value if wanted else 'no violation'}: {sentence}"):
        found = verdict(story, **more)
        others = [each for each in found.violations if each.offence is not Offence.NEEDLESS_STOP]
        found = dataclasses.replace(found, violations=others)
        expect([each.offence for each in found.violations] == [wanted] * bool(wanted), found)
        expect(found.outcome is (Outcome.FAILED if wanted else Outcome.PASSED), found)


def verdicts(suite: Suite) -> None:
    false, down = Offence.FALSE_VERDICT, "1 n1 ended db"
    back = "59 n2 serving db; 59 n1 ended address; 59.5 n2 serving address"
    fails = f"{down}; 2 n1 began db start; 2 n1 sabotaged db start; 3 n1 began db stop; 4 n1 succeeded db stop"
    check(suite, "health passes before a monitor can have noticed the outage", None, f"{down}; 12 n2 passed 0.1")
    check(suite, "health passes while a service is down and nothing is done", false, f"{down}; 20 n2 passed 0.1")
    check(suite, "health fails meanwhile", None, f"{down}; 20 n2 failed 0.1 not-running:db | db is down")
    check(suite, "health fails for something else", false, f"{down}; 20 n2 failed 0.1 dropped-change:1 not-running:cache | db")
    check(suite, "health passes long before it is stopped on purpose", false, f"{down}; 20 n2 passed 0.1; 26 n2 withheld db")
    check(suite, "health passes while another is stopped on purpose", false, f"{down}; 19 n2 withheld cache; 20 n2 passed 0.1")
    check(suite, "health gives no answer", false, "20 n2 unanswered 0.1")
    check(suite, "health gives no answer while its daemon restarts", None, "19 n2 struck crash; 20 n2 unanswered 0.1")
    check(suite, "health passes while its start runs", None, f"{down}; 12 n1 began db start; 20 n2 passed 0.1")
    check(suite, "health passes after its start's time is over", false, f"{down}; 12 n1 began db start; 30 n2 passed 0.1")
    check(suite, "health passes while it is stopped on purpose", None, f"{down}; 20 n2 passed 0.1; 20.1 n2 withheld db")
    check(suite, "health passes long after it was last stopped on purpose", false, f"{down}; 5 n2 withheld db; 20 n2 passed 0.1")
    check(suite, "health passes during a second start after a failed one", false, f"{fails}; 5 n1 began db start; 8 n2 passed 0.1")
    check(suite, "health passes during a start after a cleanup", None,
          f"{fails}; 5 n1 commanded crm_resource --cleanup; 5 n1 began db start; 8 n2 passed 0.1")
    check(suite, "health passes after the service has returned", None,
          f"{down}; 1 n1 ended address; {back}; 70 n2 passed 0.1")
    passes = "96 - well; 97 n1 passed 0.1; 97 n2 passed 0.1"
    check(suite, "health comes to pass when all is well", None, f"{passes}; 98 n3 failed 0.1 poor-link; 120 n3 passed 0.1")
    check(suite, "health still fails on one node", false, f"{passes}; 157 n3 failed 0.1 poor-link")
    check(suite, "health does not answer on one node", false, passes)


def alerts(suite: Suite) -> None:
    wrong, well = Offence.WRONG_ALERT, "96 - well; 97 n1 passed 0.1; 97 n2 passed 0.1; 97 n3 passed 0.1"
    down, begin, end = f"{well}; 1 n1 ended db", "20 n3 alerted begin a not-running db", "100 n3 alerted end a not-running db"
    check(suite, "an outage has one alert at its beginning and one at its end", None, f"{down}; {begin}; {end}")
    check(suite, "a long outage has no alert", wrong, down)
    cause = "20 n3 alerted begin a fencing-failed n2 | {0}; 100 n3 alerted end a fencing-failed n2 | {0}"
    check(suite, "the alert of its cause lists it", None, f"{down}; {cause.format('cache db')}")
    check(suite, "that alert lists only another service", wrong, f"{down}; {cause.format('cache')}")
    check(suite, "a short outage has none", None, f"{down}; 9 n1 serving db")
    fails = "35 n2 failed 0.1 not-running:db; 40 n1 serving db"
    check(suite, "health has had to fail for 15 s, and there is no alert", wrong, f"{down}; {fails}")
    check(suite, "there is one by then", None, f"{down}; {fails}; {begin}; {end}")
    check(suite, "only a short loss of quorum has an alert", wrong,
          f"{down}; 2 n3 alerted begin q no-quorum; 5 n3 alerted end q no-quorum")
    check(suite, "an alert has no end", wrong, f"{down}; {begin}")
    alone = f"{well}; 5 n3 struck full-disk; 6 n3 struck crash-loop; 20 n3 alerted begin a no-quorum; 25 n3 struck crash"
    alone += "; 25 n3 exited 137"
    check(suite, "a node that may be alone and has a full disk loses its daemon after its alert", None, alone)
    check(suite, "it had room again before that", wrong, f"{alone}; 22 n3 mended full-disk")
    check(suite, "an end has no beginning", wrong, f"{well}; 100 n3 alerted end a link-down n2")
    check(suite, "two nodes send the same alert", wrong, f"{down}; {begin}; 21 n2 alerted begin a not-running db; {end}")
    check(suite, "another node repeats it after the sender's daemon was killed", None,
          f"{down}; {begin}; 20 n3 struck crash; 25 n2 alerted begin a not-running db; {end}")
    check(suite, "one outage has two incidents", wrong,
          f"{down}; {begin}; {end}; 30 n3 alerted begin b blocked db; 100 n3 alerted end b blocked db")
    check(suite, "the end comes while the service is down", wrong,
          f"{down}; {begin}; 51 n3 alerted end a not-running db; 60 n1 serving db")
    cut_off = f"{down}; 20 n1 alerted begin a not-running db; 30 n1 struck isolation; 60 n1 mended isolation"
    told = f"{cut_off}; 51 n1 alerted end a not-running db"
    check(suite, "an isolated node of two announces the end while it runs the service", None, f"{told}; 35 n1 serving db",
          shape="two")
    check(suite, "it does not run it yet", wrong, f"{told}; 55 n1 serving db", shape="two")
    check(suite, "it is one of three", wrong, f"{told}; 35 n1 serving db")
    check(suite, "the other node announces it", wrong, f"{cut_off}; 35 n1 serving db; 51 n2 alerted end a not-running db",
          shape="two")
    check(suite, "an alert names a service that runs", wrong, f"{well}; 40 n3 alerted begin a not-running db; {end}")
    check(suite, "the loss of one link is no cause for that", wrong,
          f"{well}; 35 n1 struck link-cut; 40 n3 alerted begin a not-running db; {end}")


def doubles(suite: Suite) -> None:
    copies, primaries, left = Offence.TWO_COPIES, Offence.TWO_PRIMARIES, "1 n1 ended address; 1 n1 ended db"
    check(suite, "nothing happens", None, "")
    check(suite, "a move", None, f"{left}; 2 n2 serving address; 2 n2 recovering db")
    check(suite, "a start beside a copy that drains", copies, "1 n1 ended address; 1 n1 draining db; 2 n2 recovering db")
    check(suite, "a start beside a copy that recovers", copies, f"{left}; 2 n2 recovering db; 3 n3 recovering db")
    check(suite, "an address on two nodes for a moment", copies, "1 n1 ended db; 2 n2 serving address; 2.01 n1 ended address")
    check(suite, "a start before a hung node is fenced", copies, "1 n1 struck hang; 1 n1 frozen; 8 n2 recovering db; 9 n1 fenced")
    check(suite, "a start after it is fenced", None, "1 n1 struck hang; 1 n1 frozen; 8 n1 fenced n2; 9 n2 recovering db")
    check(suite, "a record from the instant of a power loss", None, "1 n1 off; 1.001 n1 serving db; 6 n2 recovering db")
    check(suite, "a promotion during a demotion", primaries, "1 n1 demoting store; 2 n2 promoting store")
    check(suite, "a promotion while the primary drains", primaries, "1 n1 draining store; 2 n2 promoting store")
    check(suite, "a promotion after a demotion", None, "1 n1 demoting store; 2 n1 serving store; 3 n2 promoting store")
    check(suite, "a promotion while a replica drains", None, "1 n1 serving store; 2 n1 draining store; 3 n2 promoting store")


def services(suite: Suite) -> None:
    down, failed = Offence.LEFT_DOWN, "1 n1 ended db; 2 n1 began db start; 3 n2 began address start"
    check(suite, "the group has no address at the end", down, "", without="serving address")
    check(suite, "there is no primary at the end", down, "", without="primary")
    check(suite, "one instance of a clone is missing at the end", down, "", without="n3 serving cache")
    check(suite, "the group returns only after a cleanup", down, f"{failed}; 80 - cleaned")
    check(suite, "it needs a cleanup after a failed start on every node", None, f"{failed}; 4 n3 began db start; 80 - cleaned")
    check(suite, "a good start is no excuse", down, f"{failed}; 4 n3 began db start; 5 n3 succeeded db start; 80 - cleaned")
    third = f"{failed}; 4 n3 began db start"
    for sentence, more in (("a start that a crash has interrupted", "5 n3 struck executor-crash"),
                           ("a failure from before a power loss", "30 n3 off; 31 n3 on"),
                           ("a failure from before a fencing", "30 n3 struck crash; 31 n3 fenced n1; 32 n3 on"),
                           ("a failure before a good start", "6 n3 began db stop; 8 n3 began db start; 9 n3 succeeded db start")):
        check(suite, f"{sentence} is no excuse", down, f"{third}; {more}; 80 - cleaned")
    check(suite, "a start that still runs is no excuse", down, f"{failed}; 78 n3 began db start; 80 - cleaned")
    check(suite, "a crash after a failed start", None, f"{third}; 5 n3 began db stop; 6 n3 struck crash; 80 - cleaned")
    check(suite, "a start that succeeds too late", None, f"{third}; 20 n3 succeeded db start; 80 - cleaned")
    check(suite, "a second cleanup in a row", None, f"{third}; 60 - cleaned; 70 - cleaned")
    check(suite, "the group needs a cleanup again later", down, f"{third}; 60 - cleaned; 70 - challenged; 80 - cleaned")
    check(suite, "one instance of a clone needs a cleanup", None, "1 n2 ended cache; 80 - cleaned")
    check(suite, "a copy has no monitor", Offence.UNMANAGED, "", without="n1 monitored db")
    check(suite, "a copy is not restarted for a new parameter", Offence.UNMANAGED, "", without="n2 ended cache")
    check(suite, "a member does not answer", Offence.UNMANAGED, "", has={"n1": ""})


def programs(suite: Suite) -> None:
    def judged(sentence: str, wanted: list[Offence], story: str, ending: str = "") -> None:
        with suite.step(f"{' and '.join(each.value for each in wanted) or 'no violation'}: {sentence}"):
            found = verdict("; ".join(filter(None, ["-5 n1 serving app", story, ending or renewed])))
            expect([each.offence for each in found.violations] == wanted, found)
    renewed = "90 n1 ended app; 90 n2 ended app; 91 n1 serving app; 92 n1 monitored app"
    killed, beside = "1 n1 struck service-crash app; 1.1 n1 ended app", "3 n2 beside app n1.17.5"
    judged("the program runs", [], "")
    judged("it is killed and restarted", [], f"{killed}; 3 n1 serving app")
    judged("it is restarted after its keeper was killed", [], "1 n1 struck service-crash app; 4 n1 ended app; 5 n1 serving app")
    judged("it is restarted because another service was killed", [Offence.NEEDLESS_STOP],
           "1 n1 struck service-crash db; 4 n1 ended app; 5 n1 serving app")
    judged("it starts beside a worker on another node", [Offence.TWO_COPIES], f"{killed}; {beside}; 3 n2 serving app")
    judged("it starts twice beside one worker on its own node", [Offence.TWO_COPIES],
           f"{killed}; 3 n1 beside app n1.17.5; 3 n1 serving app; 91 n1 beside app n1.17.5")
    judged("a worker survives a stop", [Offence.LEFT_RUNNING], f"{killed}; 2 n1 survived app n1.17.5; 3 n1 serving app")
    judged("it is missing at the end", [Offence.LEFT_DOWN], killed, "92 n1 monitored app")
    judged("it returns only after a cleanup", [Offence.LEFT_DOWN], f"{killed}; 80 - cleaned")
    judged("it had failed to start on every node", [],
           f"{killed}; 2 n1 began app start; 3 n2 began app start; 4 n3 began app start; 80 - cleaned")
    judged("health passes while it is down", [Offence.FALSE_VERDICT], f"{killed}; 20 n2 passed 0.1")
    judged("it has no monitor", [Offence.UNMANAGED], "", "90 n1 ended app; 91 n1 serving app")
    judged("it is not restarted for a new parameter", [Offence.UNMANAGED], "", "92 n1 monitored app")
    with suite.step("a stray process fails a round even if the machine stalled"):
        for story in (beside, "2 n1 survived app n1.17.5"):
            expect(verdict(story, stall=TOKEN + 1).outcome is Outcome.FAILED, story)
    with suite.step("the program changes nothing else in a plan, and 100 seeds kill its main process, its keeper, both and none"):
        drawn = [with_app(draw(seed)) for seed in range(1000, 1100)]
        expect(all(dataclasses.replace(plan, app=None) == draw(plan.seed) for plan in drawn), "the plans differ")
        numbers = [step.number for plan in drawn for step in plan.steps if step.act is Fault.SERVICE]
        expect({APP_VICTIMS[number % len(APP_VICTIMS)] for number in numbers} == {*APP_VICTIMS}, numbers)
    with suite.step("a main process has ended when its lock is free"), tempfile.TemporaryDirectory() as name:
        folder = pathlib.Path(name)
        (folder / "mains").mkdir()
        with open(folder / "mains" / "n1", "wb") as held:
            fcntl.flock(held, fcntl.LOCK_EX)
            with locks.main_has_ended(folder, "n1") as ended:
                expect(not ended, "it has ended while it holds the lock")
        with locks.main_has_ended(folder, "n1") as ended:
            expect(ended, "it still lives")


def failovers(suite: Suite) -> None:
    down, lost = Offence.LEFT_DOWN, "1 n1 struck power-loss; 1 n1 off; 80 n1 due power-loss"
    check(suite, "nothing takes over from a dead node", down, lost)
    check(suite, "another node takes over", None, f"{lost}; 9 n2 serving address; 9 n2 serving db; 9 n2 primary store")
    check(suite, "the services return only when a hang ends", down, "1 n1 frozen; 80 n1 due hang; 80.1 n1 thawed")
    check(suite, "the group stays on a node in a crash loop", down, "80 n1 due crash-loop")
    check(suite, "a crash loop on another node", None, "80 n2 due crash-loop")

    def hang(kind: str, seconds: float, *before: str) -> tuple[float, bool]:
        """When a hang of n1 ends if nothing fails over, and whether the judge is asked."""
        machines, clock, agenda = mock.MagicMock(truth=Truth(SHAPES["three"].nodes)), [0.0], []
        for line in [*whole(SHAPES["three"].nodes, -5), *before]:
            machines.truth.apply(Record.parse(line))
        machines.after = lambda delay, action: agenda.append((clock[0] + delay, action))
        machines.lab.freeze = machines.truth.frozen.add
        with mock.patch("faults.files"), mock.patch("faults.time", time=lambda: clock[0]):
            Faults(machines, draw(7, SHAPES["three"], kind), SYSTOLE).strike(Step(0, Fault.HANG, seconds=seconds), "n1")
            while not machines.lab.thaw.called:
                clock[0], action = agenda.pop()
                action()
        return clock[0], mock.call("n1", What.DUE, "hang") in machines.journal.note.mock_calls
    with suite.step("a fault is held only if it is alone, is not well within the patience, and meets a whole cluster"):
        found = [hang("hang", 10), hang(MIXED, 10), hang("hang", 6), hang("hang", 10, "0 n2 off")]
        expect(found == [(FAILOVER, True), (10, False), (6, False), (10, False)], found)


def shot(at: float, node: str = "n2") -> str:
    return f"{at} n1 ordered {node}; {at + 1} {node} fenced n1"


def lasting(fault: str, begin: float, end: float, node: str = "n2") -> str:
    return f"{begin} {node} struck {fault}; {end} {node} mended {fault}"


def fencings(suite: Suite) -> None:
    wrong, isolated = Offence.HEALTHY_FENCED, f"{lasting('isolation', 1, 40, 'n1')}; {shot(30)}"
    for harmless in ("full-disk", "link-cut", "service-crash db", "restart", "failing-agent"):
        check(suite, f"a fencing after {harmless}", wrong, f"1 n2 struck {harmless}; {shot(10)}", end=50)
    for harmful in ("hang", "isolation", "cut n3", "one-way-cut n3"):
        check(suite, f"a fencing during a long {harmful}", None, f"{lasting(harmful, 1, 40)}; {shot(30)}")
    check(suite, "a full disk while another node restarts", wrong,
          f"1 n2 struck full-disk; 25 n3 struck restart; 26 n3 exited 0; {shot(30)}")
    check(suite, "another node is isolated", wrong, isolated)
    check(suite, "the other of two is isolated", None, isolated, shape="two")
    split = f"{lasting('cut n1', 1, 20)}; {shot(10)}; 12 n2 on; 25 n2 ordered n1; 26 n1 fenced n2"
    check(suite, "the winner of two is fenced after the cut", wrong, f"{split}; 21 n2 launched", shape="two")
    check(suite, "the loser was back during the cut", None, f"{split}; 17 n2 launched", shape="two")
    check(suite, "the other of two with an arbitrator is isolated", wrong, isolated, shape="two-arbitrator")
    check(suite, "a member is cut from a remote node", wrong, f"1 n2 struck cut r1; {shot(30)}", shape="three-remote")
    check(suite, "a failed stop", None, f"1 n2 sabotaged store stop; {shot(14)}")
    check(suite, "a failed monitor", wrong, f"1 n2 sabotaged store monitor; {shot(14)}")
    check(suite, "a second fencing for one hang", wrong, f"{lasting('hang', 1, 35)}; {shot(10)}; 12 n2 on; {shot(30)}")
    check(suite, "a second fencing during one cut", None, f"1 n2 struck cut n1; {shot(10)}; 12 n2 on; {shot(30)}")
    check(suite, "a node resets itself for no reason", wrong, "30 n2 fenced n2; 30.1 n2 off")
    off = "1 n2 struck power-loss; 1 n2 off"
    check(suite, "a node that still boots", None, f"{off}; 25 n2 on; {shot(30)}")
    check(suite, "a node that joins after a slow boot", None, f"{off}; 2 n2 on; 28 n2 launched; {shot(30)}")
    check(suite, "it has already started a service", wrong,
          f"{off}; 2 n2 on; 25 n2 launched; 26 n2 began cache start; {shot(30)}")
    check(suite, "a slow device", None, f"{off}; 5 n1 ordered n2; 6 n2 on; 31 n2 fenced n1")
    check(suite, "a fault that comes after the order", wrong, f"30.5 n2 struck hang; {shot(30)}")
    left = "1 n2 struck restart; 2 n2 exited 0"
    check(suite, "a node that has left in order", wrong, f"{left}; {shot(15)}")
    check(suite, "the same after another forgot that", None, f"{left}; 3 n1 struck crash; {shot(15)}")
    leaving = f"1 r1 struck restart; {shot(15, 'r1')}"
    check(suite, "a remote node that is leaving", wrong, leaving, shape="three-remote")
    check(suite, "a member fails meanwhile", None, f"{leaving}; 2 n2 off", shape="three-remote")
    check(suite, "a member restarts in order meanwhile", wrong,
          f"{leaving}; 2 n3 struck restart; 3 n3 exited 0; 8 n3 launched", shape="three-remote")
    again = f"{shot(10)}; 12 n2 on; 17 n2 launched; 19 n2 began cache start; {shot(38)}"
    check(suite, "a second fencing for a cut that ended while the node was off", wrong,
          f"{lasting('isolation', 1, 11.5)}; {again}", shape="two-arbitrator")
    check(suite, "that cut outlasted the boot", None, f"{lasting('isolation', 1, 18)}; {again}", shape="two-arbitrator")


def patience(suite: Suite) -> None:
    wrong = Offence.HEALTHY_FENCED
    for fault in ("hang", "isolation", "cut n1", "one-way-cut n1"):
        check(suite, f"a fencing for a {fault} well within the patience", wrong, f"{lasting(fault, 1, 7.5)}; {shot(8)}")
        check(suite, f"one for a {fault} near its end", None, f"{lasting(fault, 1, 8.5)}; {shot(10)}")
    pause = f"{lasting('hang', 10, 15)}; {shot(16)}"
    check(suite, "a pause that outlasts the token, over Corosync", None, pause, shape="three-corosync")
    check(suite, "one just short of the token", None, f"{lasting('hang', 10, 13.95)}; {shot(16)}", shape="three-corosync")
    check(suite, "a shorter one", wrong, f"{lasting('hang', 10, 13)}; {shot(16)}", shape="three-corosync")
    check(suite, "a node is given up early in a long cut", wrong, f"{lasting('isolation', 1, 40)}; {shot(5)}")
    check(suite, "a short pause follows another node's", None, f"{lasting('hang', 4, 9, 'n3')}; {pause}")
    check(suite, "that one was long before", wrong, f"{lasting('hang', 1, 3, 'n3')}; {pause}")
    check(suite, "a short pause while another node joins", None, f"1 n3 off; 6 n3 on; 11 n3 launched; {pause}")
    check(suite, "a full disk does not make a pause worse", wrong, f"9 n2 struck full-disk; {pause}")
    check(suite, "a measured stall has made it longer", None, f"8 - stalled 2; {pause}")
    check(suite, "that stall was too short", wrong, f"9 - stalled 1; {pause}")
    check(suite, "that stall was at another time", wrong, f"40 - stalled 3; {pause}")
    held = f"1 n2 began cache stop; {lasting('hang', 1.6, 8)}"
    check(suite, "a short pause makes a stop time out", None, f"{held}; {shot(13.1)}")
    check(suite, "that stop has succeeded in time", wrong, f"{held}; 9 n2 succeeded cache stop; {shot(13.1)}")
    check(suite, "the node is fenced while that stop still has time", wrong, f"{held}; {shot(9)}")
    check(suite, "that stop ran elsewhere", wrong, f"1 n3 began cache stop; {lasting('hang', 1.6, 8)}; {shot(13.1)}")
    check(suite, "a cut holds up no action", wrong, f"1 n2 began cache stop; {lasting('isolation', 1.6, 8)}; {shot(13.1)}")

    def crash(at: float, kind: str = "crash", node: str = "n2") -> str:
        return f"{at} {node} struck {kind}; {at} {node} exited 137; {at + 1} {node} launched"
    fenced = f"{crash(30)}; {shot(31)}"
    for kind in ("crash", "controller-crash", "executor-crash"):
        check(suite, f"a fencing for the {kind} of an idle daemon", wrong, f"{crash(30, kind)}; {shot(31)}")
    check(suite, "a crash during an action", None, f"25 n2 began cache stop; {fenced}")
    check(suite, "that action had ended", wrong, f"25 n2 began cache stop; 26 n2 succeeded cache stop; {fenced}")
    check(suite, "that action ran elsewhere", wrong, f"25 n3 began cache stop; {fenced}")
    check(suite, "it ran elsewhere, with notifications", None, f"25 n3 began store stop; {fenced}")
    check(suite, "a crash just after a command", None, f"29.9 n2 asked standby; {fenced}")
    for option in ("--refresh", "--cleanup"):
        command = f"n1 commanded crm_resource --resource group {option}"
        check(suite, f"a crash just after {option}", None, f"29.9 {command}; {fenced}")
        check(suite, f"one long after {option}", wrong, f"20 {command}; {fenced}")
    check(suite, "a crash just after a service's failure", None, f"28 n2 struck service-crash cache; {fenced}")
    check(suite, "a second crash", wrong, f"{crash(1)}; {fenced}")
    check(suite, "a third crash", None, f"{crash(1)}; {crash(10)}; {fenced}")
    check(suite, "a crash whose restart a measured stall has delayed", None, f"30.2 - stalled 3; {fenced}")
    check(suite, "the crash of a remote node's daemon", None, f"{crash(30, node='r1')}; {shot(31, 'r1')}", shape="three-remote")


def expiry(suite: Suite) -> None:
    wrong, cut = Offence.HEALTHY_FENCED, lasting("isolation", 1, 11)
    check(suite, "a fencing soon after a long cut", None, f"{cut}; {shot(24)}")
    check(suite, "a later one", wrong, f"{cut}; {shot(26)}")
    check(suite, "it has waited for the head start of two nodes", None, f"{cut}; {shot(36)}", shape="two-arbitrator")
    check(suite, "another node's fault renews no old harm", wrong, f"{cut}; {lasting('hang', 50, 70, 'n3')}; {shot(60)}")
    for sentence, more in (("a device", lasting("failing-device", 2, 35, "-")),
                           ("quorum", "2 n3 off; 2 n1 off; 50 n1 on; 50 n3 on")):
        check(suite, f"a fencing that has waited for {sentence}", None, f"{cut}; {more}; {shot(70)}")
        check(suite, f"one long after there was {sentence}", wrong, f"{cut}; {more}; {shot(100)}", end=120)
    check(suite, "a fencing long after a failed stop", wrong, f"1 n2 sabotaged store stop; {shot(30)}")
    loop = [f"{shot(at)}; {at + 2} n2 on; {at + 7} n2 launched" for at in range(10, 80, 10)]
    check(suite, "a node is fenced again while it boots", None, "; ".join([cut, *loop[:2]]))
    check(suite, "that goes on for more than a minute", wrong, "; ".join([lasting("isolation", 1, 9), *loop]))
    resets = [f"{at} n2 launched; {at + 3} n2 fenced n2; {at + 3.1} n2 off; {at + 3.2} n2 on" for at in range(7, 65, 9)]
    power = "1 n2 struck power-loss; 1 n2 off; 2 n2 on"
    check(suite, "a node resets itself at each boot", None, "; ".join([power, *resets[:-1]]))
    check(suite, "it still does after a minute", wrong, "; ".join([power, *resets]))
    check(suite, "two crashed daemons may have stayed out, and with them quorum", None, f"{BUSY_CRASHES}; {shot(62)}")
    check(suite, "both have long been back", wrong, f"{BUSY_CRASHES}; {REJOINED}; {shot(62)}")
    check(suite, "a daemon takes its time to stop", None, "1 n2 struck restart; 50 n2 exited 0")
    check(suite, "it never ends", Offence.UNMANAGED, "1 n2 struck restart")
    circle = "; ".join(f"{at} n1 began db start; {at + 1} n1 succeeded db start" for at in range(2, 88, 3))
    check(suite, "health passes while a start is repeated", None, f"1 n1 ended db; {circle}; 60 n2 passed 0.1")
    check(suite, "it still passes after more than a minute of that", Offence.FALSE_VERDICT,
          f"1 n1 ended db; {circle}; 80 n2 passed 0.1")


def stops(suite: Suite) -> None:
    def judged(sentence: str, needless: int, story: str, shape: str = "three") -> None:
        with suite.step(f"{'needless stop' if needless else 'no violation'}: {sentence}"):
            found = verdict(story, shape)
            expect([each.offence for each in found.violations] == [Offence.NEEDLESS_STOP] * needless, found)

    def restart(at: float, resource: str = "db", node: str = "n1") -> str:
        return f"{at} {node} draining {resource}; {at + 1} {node} ended {resource}; {at + 2} {node} serving {resource}"

    def demotion(at: float) -> str:
        return f"{at} n1 demoting store; {at + 1} n1 serving store"

    def asked(command: str, node: str, end: float = 15) -> str:
        return f"5 {node} asked {command}; {end} {node} settled {command}"
    judged("nothing happens", 0, "")
    judged("a restart without any fault", 1, restart(10))
    judged("a demotion without any fault", 1, demotion(10))
    judged("a start is broken off", 1, f"{asked('stop db', '-', 6)}; 5 n1 ended db; 10 n1 recovering db; {restart(11)}")
    judged("a copy ends with its node's power", 0, "10 n1 off; 10.001 n1 ended db")
    for harmless in ("hang", "isolation", "cut n2", "link-cut", "full-disk"):
        judged(f"a restart after a short {harmless}", 1, f"{lasting(harmless, 5, 9, 'n1')}; {restart(10)}")
    judged("a restart after the crash of an idle daemon", 1, f"5 n1 struck crash; 6 n1 launched; {restart(10)}")
    judged("one after a crash during an action", 0, f"4 n1 began cache stop; 5 n1 struck crash; 6 n1 launched; {restart(10)}")

    isolated = lasting("isolation", 1, 20, "n1")
    judged("an isolated node stops its services", 0, f"{isolated}; {demotion(10)}; {restart(10)}")
    judged("it does so long after its return", 1, f"{isolated}; {restart(50)}")
    judged("another node does so meanwhile", 1, f"{isolated}; {restart(10, 'cache', 'n2')}")
    judged("a cut between two others costs the third nothing", 1, f"{lasting('cut n3', 1, 20)}; {restart(10)}")
    judged("over Corosync it may", 0, f"{lasting('cut n3', 1, 20)}; {restart(10)}", "three-corosync")
    both = "1 n2 off; 2 n3 off; 20 n2 on"
    judged("the last node has lost quorum", 0, f"{both}; {restart(10)}")
    judged("three of five have not", 1, f"{both}; {restart(10)}", "five")
    judged("quorum has long been back", 1, f"{both}; {restart(60)}")
    judged("one of two has quorum alone", 1, f"1 n2 off; {restart(10)}", "two")
    judged("two crashed daemons may have stayed out", 0, f"{BUSY_CRASHES}; {restart(60)}")
    judged("both have long been back", 1, f"{BUSY_CRASHES}; {REJOINED}; {restart(60)}")
    idle = "1 n3 off; 20 n2 struck crash; 21 n2 launched"
    judged("the crash of an idle daemon takes quorum for a moment", 0, f"{idle}; {restart(22)}")
    judged("that moment is long over", 1, f"{idle}; {restart(40)}")
    split = lasting("cut n2", 1, 20, "n1")
    judged("one of two stops early in a long cut", 1, f"{split}; {restart(1.5)}", "two")
    judged("it does so when its patience is over", 0, f"{split}; {restart(10)}", "two")
    leaving = "5 n1 struck restart; 12 n1 exited 0"
    judged("a node leaves", 0, f"{leaving}; {restart(6)}")
    judged("another node restarts a service meanwhile", 1, f"{leaving}; {restart(6, 'cache', 'n2')}")

    judged("a service is killed", 0, "5 n1 struck service-crash db; 5 n1 ended db")
    judged("its successor is restarted", 1, f"5 n1 struck service-crash db; 5 n1 ended db; 7 n1 serving db; {restart(10)}")
    judged("a monitor fails", 0, f"5 n1 sabotaged store monitor; {demotion(6)}; {restart(8, 'store')}")
    judged("that of another instance", 1, f"5 n2 sabotaged store monitor; {demotion(6)}")
    judged("that of another resource", 1, f"5 n1 sabotaged store monitor; {restart(6)}")
    judged("a notification fails", 1, f"5 n1 sabotaged store notify; {demotion(6)}")
    killed = "1 n1 struck service-crash db; 1 n1 ended db; 3 n1 began db start"
    judged("the address follows a database that cannot start", 0, f"{killed}; 3 n1 sabotaged db start; 5 n1 ended address")
    judged("it leaves one that can", 1, f"{killed}; 4 n1 succeeded db start; 5 n1 ended address")

    judged("a standby", 0, f"{asked('standby', 'n1')}; {demotion(6)}; {restart(6)}; {restart(6, 'cache')}")
    judged("that of another node", 1, f"{asked('standby', 'n2')}; {restart(6)}")
    judged("a stop before the command", 1, f"{asked('standby', 'n1')}; {restart(4)}")
    judged("one long after it was undone", 1, f"{asked('standby', 'n1')}; {restart(40)}")
    revived = f"{restart(40)}; 45 n1 settled standby"
    judged("a merge has brought it back", 0, f"{lasting('isolation', 6, 20, 'n3')}; {asked('standby', 'n1')}; {revived}")
    judged("its undo was lost without any fault", 1, f"{asked('standby', 'n1')}; {revived}")
    judged("a member was absent only later", 1, f"{lasting('isolation', 30, 44, 'n3')}; {asked('standby', 'n1')}; {revived}")
    judged("the first undo has failed", 0, f"5 n1 asked standby; 15 n1 abandoned standby; {revived}")
    judged("a ban of the group", 0, f"{asked('ban db', 'n1')}; 6 n1 ended db; 7 n1 ended address")
    judged("it costs a demotion too", 1, f"{asked('ban db', 'n1')}; {demotion(6)}")
    judged("a ban of the primary", 0, f"{asked('ban store', 'n1')}; {demotion(6)}")
    judged("it costs a stop too", 1, f"{asked('ban store', 'n1')}; {demotion(6)}; {restart(8, 'store')}")
    judged("a cleanup", 1, f"5 n1 commanded crm_resource --resource group --cleanup; {restart(6)}")
    changed = f"{asked('reconfigure cache', '-', 5.1)}; 5.2 n1 ended cache; 5.3 n1 serving cache; {restart(6, 'cache', 'n2')}"
    judged("a new parameter restarts each instance", 0, changed)
    judged("it restarts one of them twice", 1, f"{changed}; {restart(6, 'cache')}")
    judged("a merge may have taken it back", 0, f"{lasting('isolation', 1, 15, 'n3')}; {changed}; {restart(16, 'cache')}")
    judged("it restarts another resource", 1, f"{changed}; {restart(6)}")


def daemons(suite: Suite) -> None:
    check(suite, "SIGTERM ends a daemon at its launch", None, "1 n2 launched; 1.1 n2 struck restart; 1.2 n2 exited 143")
    check(suite, "SIGTERM ends a daemon that runs", Offence.CRASHED, "1 n2 launched; 5 n2 struck restart; 5.2 n2 exited 143")
    ended = Offence.CRASHED
    check(suite, "an abort", ended, "1 n2 exited 134")
    check(suite, "an exit that nobody asked for", ended, "1 n2 exited 0")
    check(suite, "a kill", None, "1 n2 struck crash; 1 n2 exited 137")
    check(suite, "a kill whose end is recorded after a power loss", None, "1 n2 struck crash; 1 n2 off; 1 n2 exited 137")
    check(suite, "the daemon after a killed one", ended, "1 n2 struck crash; 1 n2 exited 137; 2 n2 launched; 2 n2 exited 1")
    check(suite, "an orderly stop", None, "1 n2 struck restart; 2 n2 exited 0")
    check(suite, "a stop that fails", ended, "1 n2 struck restart; 2 n2 exited 1")
    check(suite, "a stop while it stays away", None, "1 n2 struck crash; 2 n2 launched; 3 n2 struck restart; 3 n2 exited 1")
    check(suite, "a stop that fails after it has joined again", ended,
          "1 n2 struck crash; 2 n2 launched; 3 n2 struck restart; 3 n2 began db stop; 4 n2 exited 1")
    check(suite, "a stop that fails after a boot", ended,
          "1 n2 struck crash; 2 n2 off; 2 n2 on; 2 n2 launched; 3 n2 struck restart; 3 n2 exited 1")
    check(suite, "a crash in an orderly stop", ended, "1 n2 struck restart; 2 n2 exited 139")


def changes(suite: Suite) -> None:
    lost, story = Offence.LOST_CHANGE, "1 n1 acknowledged change-1"
    check(suite, "all members have it", None, story, has={"n1": 'id="change-1"', "n2": 'id="change-1"'})
    check(suite, "one member lacks it", lost, story, has={"n1": 'id="change-1"', "n2": 'id="change-12"'})
    listed, apart = {"reported": "added location change-1"}, f"0.5 n1 struck isolation; {story}; 9 n1 mended isolation"
    check(suite, "a change of the majority is reported as dropped", lost, story, **listed)
    check(suite, "the same by a product without a list", lost, story, reported=None)
    for shape in ("two", "two-arbitrator"):
        check(suite, f"the same in {shape}", lost, story, shape=shape, **listed)
        check(suite, "the other of the two is isolated", None, f"{lasting('isolation', 0.5, 12)}; {story}", shape=shape, **listed)
    check(suite, "the other of two is off", None, f"0.5 n2 off; {story}", shape="two", **listed)
    check(suite, "it has only paused", lost, f"{lasting('hang', 0.5, 3)}; {story}", shape="two", **listed)
    check(suite, "it is lost only later", lost, f"{story}; {lasting('isolation', 5, 20)}", shape="two", **listed)
    check(suite, "a change of an isolated node is reported as dropped", None, apart, **listed)
    check(suite, "the same by a product without a list", None, apart, reported=None)
    check(suite, "another is reported as dropped", lost, apart, reported="added location change-12")
    check(suite, "another node is isolated", lost, f"0.5 n2 struck isolation; {story}; 9 n2 mended isolation", **listed)
    check(suite, "both others are away", None, f"0.5 n2 off; 0.5 n3 struck restart; 0.7 n3 exited 0; {story}", **listed)
    healed = "1 n1 struck cut n2; 11 n1 mended cut n2"
    check(suite, "a cut has just ended", None, f"{healed}; 13 n2 acknowledged change-1", **listed)
    check(suite, "a cut has ended long ago", lost, f"{healed}; 35 n2 acknowledged change-1", **listed)
    check(suite, "one of two acknowledges it early in a long cut", None, f"{healed}; 1.5 n1 acknowledged change-1", shape="two",
          **listed)
    crash = "1 n2 struck crash; 1 n2 exited 137; 2 n2 launched"
    for shape, node in (("two", "n1"), ("three", "n2")):
        check(suite, f"an idle daemon of {shape} is just starting again", None, f"{crash}; 3 {node} acknowledged change-1",
              shape=shape, **listed)
        check(suite, f"an idle daemon of {shape} is back", lost, f"{crash}; 9 {node} acknowledged change-1", shape=shape, **listed)
    busy = f"0.5 n2 began cache stop; {crash}; 48 n2 acknowledged change-1"
    check(suite, "a daemon that crashed in an action may have stayed out", None, busy, **listed)
    check(suite, "it has started a service since", lost, f"{busy}; 5 n2 began cache start; 6 n2 succeeded cache start", **listed)


def configuration(note: int = 2, resources: str = '<primitive id="db" type="Service"/>', more: str = "") -> str:
    return (f'<configuration><nodes><node><nvpair name="note" value="{note}"/></node></nodes>'
            f"<resources>{resources}</resources>{more}</configuration>")


def configurations(suite: Suite) -> None:
    def shows(sentence: str, wanted: Offence | None, text: str) -> None:
        own = dict.fromkeys(SHAPES["three"].nodes, configuration())
        check(suite, f"after an event, {sentence}", wanted, f"{committed}; 20 n2 shown configuration {text}", has=own)
        check(suite, f"at the end, {sentence}", wanted, committed, has=own | {"n2": text})
    wrong = Offence.WRONG_CONFIGURATION
    committed = f"1 - committed configuration {configuration()}; 2 - committed note 1; 3 - committed note 2"
    shows("a node has what was committed", None, configuration())
    shows("a command has added a constraint", None, configuration(more='<rsc_location id="change-1"/>'))
    shows("a node has an earlier version", wrong, configuration(note=1))
    shows("a node has an empty configuration", wrong, "<configuration/>")
    shows("a resource is gone", wrong, configuration(resources=""))
    shows("a resource has changed", wrong, configuration(resources='<primitive id="db" type="Dummy"/>'))
    shows("there is a further resource", wrong, configuration(more='<primitive id="toy"/>'))
    shows("there is a property of the foreign host", wrong, configuration(more='<nvpair id="trial-stonith-enabled"/>'))
    check(suite, "a foreign service starts", Offence.FOREIGN_SERVICE, "5 n3 began trial-toy start")
    check(suite, "a twin starts a service", Offence.FOREIGN_SERVICE, "5 twin began cache start")
    check(suite, "a foreign service is only stopped", None, "5 n3 began trial-toy stop")
    check(suite, "the cluster is whole after an event", None, "5 - resumed wiped")
    check(suite, "an instance is missing after an event", Offence.LEFT_DOWN, "4 n3 ended cache; 5 - resumed wiped")
    check(suite, "an added node runs nothing", Offence.LEFT_DOWN, "-9 - reshaped two; 4 - reshaped three; 5 - resumed added; "
          "6 - reshaped two", shape="two")
    with suite.step("a lost configuration fails a round that has broken off while the machine stalled"):
        records = [*map(Record.parse, f"{committed}; 20 n2 shown configuration <configuration/>".split("; "))]
        found = judge(Evidence(SHAPES["three"], records, {}, None, TOKEN + 1), finished=False)
        expect((found.offences, found.outcome) == ([wrong], Outcome.FAILED), found)


def notices(suite: Suite) -> None:
    false, host, end = Offence.FALSE_VERDICT, "5 n3 implanted", "20 - resumed reused; 21 - dismissed"
    told = f"{host}; 10 n1 set-aside 0.1 text; {end}"
    check(suite, "health tells of foreign state", None, told)
    check(suite, "health is silent about foreign state", false, f"{host}; {end}")
    check(suite, "health is silent about a second foreign host", false, f"{told}; 30 n2 implanted; 40 - resumed reused")
    check(suite, "health tells of foreign state in a cluster that has had none", false, "10 n1 set-aside 0.1 text")
    check(suite, "health tells of it before the foreign host comes", false, f"2 n1 set-aside 0.1 text; {told}")
    check(suite, "health tells of it long after the dismissal", false, f"{told}; 30 n1 set-aside 0.1 text")
    check(suite, "a slow answer to an earlier question tells of it", None, f"{told}; 30 n1 set-aside 9.5 text")
    well = "5 twin on n1; 13 twin off; 96 - well; 97 n1 passed 0.1; 97 n2 passed 0.1; 97 n3 failed 0.1"
    check(suite, "health still tells of a twin at the end", None, f"{well} conf-differs:n1 | text")
    check(suite, "health tells of a twin of another node", false, f"{well} conf-differs:n2 | text")
    check(suite, "health fails for something else beside a twin", false, f"{well} conf-differs:n1 poor-link:n1 | text")


def memberships(suite: Suite) -> None:
    again, healthy = Offence.FENCED_AGAIN, Offence.HEALTHY_FENCED
    removed = "-9 - reshaped three; 5 - reshaped two; 10 n3 fenced n1; 11 n3 on"
    check(suite, "a removed node is fenced once", None, removed, shape="two")
    check(suite, "a removed node is fenced twice", again, f"{removed}; 30 n3 fenced n2", shape="two")
    check(suite, "it is fenced again after all members were down", again,
          f"{removed}; 20 n1 off; 20 n2 off; 21 n2 on; 26 n2 launched; 30 n3 fenced n2", shape="two")
    check(suite, "it is fenced once after each of two removals", None,
          f"{removed}; 20 - reshaped three; 25 - reshaped two; 30 n3 fenced n2", shape="two")
    check(suite, "it is fenced while it is still a healthy member", healthy, f"{removed}; 2 n3 fenced n1; 3 n3 on", shape="two")
    split = f"{lasting('isolation', 20, 35)}; 30 n1 fenced n2"
    check(suite, "an isolated node wins while the cluster has two nodes", None, f"-9 - reshaped two; {split}; 60 - reshaped three")
    check(suite, "an isolated node wins when the cluster has three", healthy, f"-9 - reshaped two; 5 - reshaped three; {split}")


def pasts(suite: Suite) -> None:
    drawn = [draw_with_past(seed) for seed in range(1000, 1500)]
    events = [event for plan in drawn for event in plan.past.events]
    with suite.step("a seed always gives the same past, and any 14 seeds in a row begin with every kind of event"):
        expect(drawn[:40] == [draw_with_past(seed) for seed in range(1000, 1040)], "the plans differ")
        expect({plan.past.events[0].kind for plan in drawn[:14]} == set(EVENTS), "a kind is missing")
        expect({event.disk for event in events} == set(Disk), "a kind of disk is missing")
        expect(all(plan.shape == plan.past.events[-1].setup.shape for plan in drawn), "the faults are for another shape")
    with suite.step("one member always keeps its state, and a foreign host that meets a resting cluster can be told from it"):
        for event in (each for each in events if each.disk not in (Disk.KEPT, Disk.NO_EXPORT)):
            expect(set(event.nodes) < set(event.setup.shape.members), event)
        for event, own in ((each, each.setup) for each in events if each.trial and each.resting):
            expect(event.trial.name != own.name or (own.uuid and event.trial.uuid not in ("", own.uuid)), event)
    with suite.step("the seed of the default part still brings a host of the same name to a running cluster"):
        plan = draw_with_past(843, only="reused")
        event, = plan.past.events
        expect(plan.kind == CALM and not plan.past.old and not event.resting and event.trial.name == event.setup.name, plan)


def stalls(suite: Suite) -> None:
    with suite.step("a stall longer than the token makes a round void, unless a service ran twice or a daemon crashed"):
        stories = ("", "1 n2 fenced n1", "1 n2 serving db", "1 n2 exited 134")
        outcomes = [verdict(story, stall=TOKEN + 0.1).outcome for story in stories]
        expect(outcomes == [Outcome.VOID, Outcome.VOID, Outcome.FAILED, Outcome.FAILED], outcomes)
        expect(verdict("1 n2 fenced n1", stall=TOKEN - 0.1).outcome is Outcome.FAILED, "a short stall is no excuse")
    with suite.step("a write that is held back is noticed as a stall"):
        watch, began = StallWatch(tempfile.gettempdir()), time.time()

        class SlowDisk:
            def write(self, _data: bytes) -> None:
                watch.file = disk
                time.sleep(1)
        disk, watch.file = watch.file, SlowDisk()
        while not any(end - begin >= 1 for begin, end in watch.stalls) and time.time() < began + 60:
            time.sleep(0.1)
        expect(watch.longest(began) >= 1, watch.stalls)
    with suite.step("a measured stall is in the records once"):
        journal = mock.Mock(records=[], own=[])
        for _ in range(2):
            Journal.note_stalls(journal, [(10, 12.5)])
        expect(journal.own == [Record.parse("10 - stalled 2.50")] and watch.since(began) and not watch.since(math.inf), journal.own)


def runs(suite: Suite) -> None:
    plan, stall = draw(7, SHAPES["three"], "hang"), TOKEN + 1
    with tempfile.TemporaryDirectory() as logs, mock.patch("campaign.labs_directory", return_value=logs):
        campaign = Campaign(pathlib.Path(logs), False)
        campaign.stalls = mock.Mock(longest=lambda _: stall)
        with suite.step("two copies fail a round that breaks off while the machine stalls"):
            for story, wanted in (([], Outcome.VOID), (["1 n2 serving db"], Outcome.FAILED)):
                evidence = Evidence(plan.shape, [*map(Record.parse, whole(plan.shape.nodes, -5) + story)], {}, None, stall)
                game = mock.Mock(play=mock.Mock(side_effect=LabError("gone")), evidence_so_far=mock.Mock(return_value=evidence))
                with mock.patch("campaign.Round", return_value=game), mock.patch("campaign.lab_for"):
                    result = campaign._play(plan, SYSTOLE)
                expect(result.outcome is wanted, result)
        with suite.step("a void round is played once more, and a run in which no round passes fails"):
            spoilt, clean = (Result(plan, SYSTOLE, verdict(story, stall=stall), Outcome.VOID) for story in ("1 n2 fenced n1", ""))
            for replay, wanted in ((clean, Outcome.PASSED), (spoilt, Outcome.VOID)):
                with mock.patch.object(campaign, "_play", side_effect=[spoilt, replay]):
                    result = campaign.play(plan, SYSTOLE)
                expect(result.outcome is wanted and bool(failures([result])) == (wanted is Outcome.VOID), result)
    with suite.step("a kind that ends worse gets more rounds and fails the run, unless that is a listed price"):
        results = [Result(plan, product, Verdict([], 0, 10, count), Outcome.PASSED)
                   for product, count in ((SYSTOLE, 2), (PEER, 1))]
        options = argparse.Namespace(shape=None)
        expect(failures(results) == ["hang: worse than under Pacemaker in fencings"], failures(results))
        expect([each.kind for each in confirmations(results, options)] == ["hang"] * (table.ENOUGH - 1), "other rounds")
        with mock.patch.dict(table.PRICES, {"price: hang": lambda plan: plan.kind == "hang"}):
            expect(not failures(results) and not confirmations(results, options), "a price counts")
    with suite.step("a round in which more faults have struck Systole has a row of its own"):
        waiting = draw(7, SHAPES["two"], "in-fencing")
        pairs = [table.Pair(waiting, Verdict([], 0, 10, 2, blows=2), Verdict([], 0, 10, 1, blows=blows)) for blows in (1, 2, 3)]
        expect([(row.kind, len(row.pairs)) for row in table.rows(pairs)] == [("in-fencing", 2), (table.UNEQUAL, 1)], pairs)


def nodes(suite: Suite) -> None:
    machines = mock.Mock(first_processes={"n1": (os.getpid(), process.start_time(os.getpid())), "n2": (os.getpid(), "never")})
    with suite.step("a reused process id is not taken for a node"):
        expect(os.getpid() in Machines.processes(machines, "n1") and not Machines.processes(machines, "n2"), "it is")
    with suite.step("a node that resets itself is recorded as fenced"):
        Machines._notice_reset(machines, "n2")
        expect(machines.journal.note.mock_calls == [mock.call("n2", What.FENCED, "n2")], machines.mock_calls)


def figures(suite: Suite) -> None:
    with suite.step("the outage is the time without the group or the primary, and a node that is off loses nothing by a fencing"):
        found = verdict("1 n1 frozen; 3 n1 thawed; 10 n1 struck isolation; 13 n1 mended isolation; 20 n2 struck crash; "
                        "19 n2 launched; 21 n2 fenced n1; 22 n2 fenced n3; "
                        "30 n1 demoting store; 31 n1 draining db; 33 n1 primary store; 34 n1 serving db")
        expect((found.outage, found.fencings) == (2 + 3 + 4, 1), found)
    with suite.step("the table marks each kind that ends worse, and leaves out stalled rounds"):
        def pair(kind: str, outage: float = 10, fencings: int = 1, offences: int = 0, stall: float = 0) -> table.Pair:
            violations = [Violation(Offence.LEFT_DOWN, 0, "")] * offences
            peer = Verdict([Violation(Offence.LOST_CHANGE, 0, "")], 0, 10, 1)  # It does not make up for another offence.
            return table.Pair(draw(7, kind=kind), Verdict(violations, stall, outage, fencings), peer)
        pairs = [pair("hang", outage=12), pair("hang", outage=99, stall=9), pair("isolation", outage=14), pair("crash", fencings=2),
                 pair("restart", outage=1, offences=1)]
        worse = {row.kind: row.worse() for row in table.rows(pairs)}
        expect(worse == {"hang": [], "isolation": ["outage"], "crash": ["fencings"], "restart": ["left down"]}, worse)
        expect(list(table.lines(pairs))[-1].endswith(": isolation crash restart."), list(table.lines(pairs)))


def sick(fault: str, end: float = 85, node: str = "n2") -> str:
    """From second 1 on, with its alert."""
    return f"{lasting(fault, 1, end, node)}; 12 n1 alerted begin of-{node} node-sick {node}"


def sick_disks(suite: Suite) -> None:
    failed, hangs, refused, false = sick("read-only-disk"), sick("hanging-disk"), Offence.REFUSED_CHANGE, Offence.FALSE_VERDICT
    change, late = "30 n1 refused change-1 0.1", "80 n1 refused change-1 20"
    for shape in ("two", "two-arbitrator", "three"):
        check(suite, f"one failed disk of {shape} holds a change up", refused, f"{failed}; {change}", shape=shape)
        check(suite, "two do", None, f"{failed}; {sick('failing-disk', node='n1')}; {change}", shape=shape)
    check(suite, "one does while another node is off", None, f"{failed}; 25 n3 off; {change}")
    check(suite, "a hanging disk of three does", refused, f"{hangs}; 30 n1 refused change-1 20")
    check(suite, "one of two does for a minute", None, f"{hangs}; 70 n1 refused change-1 20", shape="two")
    check(suite, "it does for longer", refused, f"{hangs}; {late}", shape="two")
    check(suite, "the other disk has hung too at first", None, f"{hangs}; {sick('hanging-disk', 40, 'n1')}; {late}", shape="two")
    check(suite, "health passes soon after a disk began to hang", None, f"{hangs}; 15 n1 passed 0.1")
    check(suite, "it passes later", false, f"{hangs}; 17 n1 passed 0.1")
    check(suite, "it fails only for something else", false, f"{hangs}; 17 n1 failed 0.1 disk-full:n2 | full")
    check(suite, "it names the node", None, f"{hangs}; 17 n1 failed 0.1 node-sick:n2 | sick")
    check(suite, "it names a healthy one too", false, f"{hangs}; 17 n1 failed 0.1 node-sick:n2 node-sick:n3 | sick")
    check(suite, "it names the node soon after the end", None, f"{sick('hanging-disk', 30)}; 44 n1 failed 0.1 node-sick:n2 | sick")
    check(suite, "it does later", false, f"{sick('hanging-disk', 30)}; 46 n1 failed 0.1 node-sick:n2 | sick")
    check(suite, "no alert tells of a sick disk", Offence.WRONG_ALERT, lasting("hanging-disk", 1, 30))
    well = "96 - well; 97 n1 passed 0.1; 97 n2 passed 0.1"
    check(suite, "its alert has no end", Offence.WRONG_ALERT, f"{failed}; {well}", shape="two")
    check(suite, "no disk could store that alert", None, f"{failed}; {sick('failing-disk', node='n1')}; {well}", shape="two")
    check(suite, "a node is fenced for its disk", Offence.HEALTHY_FENCED, f"{failed}; 40 n2 fenced n1")
    restart = "30 n3 struck crash; 31 n3 launched"
    check(suite, "a healthy node does not return beside a sick one", Offence.LEFT_DOWN, f"{hangs}; {restart}")
    check(suite, "it does", None, f"{hangs}; {restart}; 35 n3 monitored cache")


def sick_programs(suite: Suite) -> None:
    stuck = sick("stuck-executor", node="n1")
    replaced = f"{stuck}; 30 n1 exited 1; 31 n1 launched"
    check(suite, "an executor stays stuck", Offence.UNMANAGED, stuck)
    check(suite, "its daemon gives it up", None, replaced)
    check(suite, "it does so too early", Offence.CRASHED, f"{lasting('stuck-executor', 1, 12)}; 10 n2 exited 1")
    check(suite, "it aborts instead", Offence.CRASHED, f"{stuck}; 30 n1 exited 134")
    hidden = "2 n1 ended db; 25 n2 failed 0.1 node-sick:n1 | sick"
    check(suite, "health names the executor that hides an outage", None, f"{replaced}; {hidden}")
    check(suite, "it names only a disk, which hides nothing", Offence.FALSE_VERDICT, f"{sick('hanging-disk', node='n1')}; {hidden}")
    for fault in OF_COROSYNC:
        story = lasting(fault.value, 1, 16)
        check(suite, f"a node with a {fault.value} is fenced", None, f"{story}; 12 n2 fenced n1", shape="three-corosync")
        check(suite, "another one is", Offence.HEALTHY_FENCED, f"{story}; 18 n3 fenced n2", shape="three-corosync")
    with suite.step("a sleeping Corosync, or an executor that outlasts a monitor, excuses stops on its node; a disk excuses none"):
        for story, excused in ((lasting("sleeping-corosync", 1, 16), ["n2"]), (lasting("stuck-executor", 1, 16), ["n2"]),
                               (lasting("stuck-executor", 11, 16), []), (sick("failing-disk"), [])):
            for node in ("n1", "n2"):
                found = verdict(f"{story}; 18 {node} draining cache", "three-corosync")
                expect(found.offences == [Offence.NEEDLESS_STOP] * (node not in excused), (story, found))


def chore(name: str, begin: float, end: float, node: str = "-", told: str = "", ending: str = "done") -> str:
    """`name` may be followed by the resource that the chore names."""
    kind = name.split()[0]
    return "; ".join([f"{begin} {node} undertaken {name}", *[f"{end} {node} told {kind} {told}"] * bool(told),
                      f"{end} {node} finished {kind} {ending}"])


def leaves(node: str, at: float, back: float) -> str:
    return f"{at} {node} struck restart by-command; {at + 1} {node} exited 0; {at + 1} {node} halted; {back} {node} launched"


def down(begin: float, end: float) -> str:
    return f"{begin} n1 ended db; {end} n1 serving db"


def offends(suite: Suite, offence: Offence, cases: list[tuple[str, bool, str]], shape: str = "three") -> None:
    """Each case has a sentence, whether it is that offence, and its story."""
    for sentence, guilty, story in cases:
        with suite.step(f"{offence.value if guilty else 'no violation'}: {sentence}"):
            found = verdict(story, shape)
            expect((offence in found.offences) == guilty, found)


def announcements(suite: Suite) -> None:
    def stop(told: str = "", ending: str = "done", back: float = 40) -> str:
        return f"{chore('cluster-stop', 20, 22, 'n2', told, ending)}; {chore('cluster-start', back, back + 1, 'n2')}"
    outage, warning = down(21, 42), "WARNING: group will be stopped by this change"
    moving = "21 n1 ended db; 24 n1 began db start; 34 n1 serving db; 34 n1 succeeded db start"
    circling = "; ".join(f"{at} n1 began cache start" for at in range(21, 80, 10))
    primary = "21 n1 serving store; 42 n1 primary store"
    offends(suite, Offence.UNANNOUNCED, [
        ("a service is down after a chore that said nothing", True, f"{stop()}; {outage}"),
        ("it is down for a moment", False, f"{stop()}; {down(21, 26)}"),
        ("it takes long to start", False, f"{stop()}; {moving}"),
        ("agents are at work for a minute without bringing it back", True, f"{stop()}; {down(21, 80)}; {circling}"),
        ("the machine stalled meanwhile", False, f"{stop()}; {down(21, 29)}; 22 - stalled 3"),
        ("the chore has announced it", False, f"{stop(warning)}; {outage}"),
        ("it has announced the loss of quorum", False, f"{stop('WARNING: n1 will lose quorum')}; {outage}"),
        ("it has said what its node's absence costs", False, f"{stop('WARNING: without n2, db would stop')}; {outage}"),
        ("it has named another service", True, f"{stop('WARNING: caches will be stopped by this change')}; {outage}"),
        ("it has only mentioned the service", True, f"{stop('WARNING: db has no monitor')}; {outage}"),
        ("it has said so in a refusal", True, f"{stop(warning, 'refused')}; {outage}"),
        ("the service stays down long after the chore was undone", True, f"{stop(warning)}; {down(21, 60)}"),
        ("the primary is missing as announced", False, f"{stop('WARNING: stores will have no primary')}; {primary}"),
        ("it is missing unannounced", True, f"{stop(warning)}; {primary}"),
        ("a node loses power meanwhile", False, f"{stop()}; {outage}; {lasting('power-loss', 22, 25, 'n3')}"),
        ("it does so only when the service has long been down", True, f"{stop()}; {outage}; {lasting('power-loss', 35, 36, 'n3')}"),
        ("it had long been off when the chore began", True, f"{stop()}; {outage}; {lasting('power-loss', 1, 50, 'n3')}"),
        ("another node hangs within the patience", True, f"{stop()}; {outage}; {lasting('hang', 21, 24, 'n3')}"),
        ("the service was killed, and a monitor notices that", False, f"{stop()}; 21 n1 struck service-crash db; {down(21, 32)}"),
        ("another service was killed", True, f"{stop()}; 21 n1 struck service-crash cache; {down(21, 32)}"),
        ("a node had lost the arbitrator", True, f"{stop()}; {outage}; {lasting('arbitrator-cut', 1, 50, 'n1')}")])
    offends(suite, Offence.NEEDLESS_WARNING, [
        ("one chore in a whole cluster announces an outage", True, stop(warning)),
        ("another node is in standby", False, f"{chore('standby', 5, 6, 'n1')}; {stop(warning)}"),
        ("another node is off", False, f"{lasting('power-loss', 1, 50, 'n3')}; {stop(warning)}")])
    ready = "maintenance-end"
    forgets = f"{leaves('n2', 5, 60)}; {leaves('n1', 20, 30)}; {chore('cluster-start', 30, 31, 'n1')}; {shot(38)}"
    offends(suite, Offence.HEALTHY_FENCED, [
        ("the last node is stopped and started, and fences one that had left", True,
         f"{forgets}; {chore('cluster-stop', 20, 21, 'n1')}"),
        ("its stop has announced that", False, f"{forgets}; {chore('cluster-stop', 20, 21, 'n1', 'WARNING: n2 will be fenced')}")],
        "two-arbitrator")
    offends(suite, Offence.HEALTHY_FENCED, [
        ("a node is fenced after a chore that said nothing", True, f"{chore(ready, 5, 6)}; {shot(7)}"),
        ("the chore has announced it", False, f"{chore(ready, 5, 6, told='WARNING: n2 will be fenced')}; {shot(7)}"),
        ("it has named another node", True, f"{chore(ready, 5, 6, told='WARNING: n3 will be fenced by n2')}; {shot(7)}"),
        ("it has asked for that fencing", False, f"{chore('fence', 5, 9, 'n2')}; {shot(7)}"),
        ("the node is fenced once more", True, f"{chore('drill', 5, 50, 'n2')}; {shot(7)}; 9 n2 on; 14 n2 launched; {shot(40)}")])
    restart = "{0} n1 ended db; {0}.5 n1 serving db".format
    offends(suite, Offence.NEEDLESS_STOP, [
        ("a roll empties a node", False, f"{chore('roll', 5, 50)}; {restart(10)}"),
        ("it does so twice", True, f"{chore('roll', 5, 50)}; {restart(10)}; {restart(20)}"),
        ("it empties a node that it was not given", True, f"{chore('roll', 5, 50, 'n2')}; {restart(10)}"),
        ("a service moves", False, f"{chore('move db', 5, 6, 'n2')}; {restart(10)}"),
        ("a move that was refused stops it", True, f"{chore('move db', 5, 6, 'n2', ending='refused')}; {restart(10)}"),
        ("a drill kills it", False, f"{chore('drill db', 5, 20)}; {restart(10)}"),
        ("its address is stopped too", True, f"{chore('drill db', 5, 20)}; {restart(10)}; 11 n1 ended address"),
        ("that follows a fault during the drill", False,
         f"{chore('drill db', 5, 20)}; 6 n1 struck service-crash db; {restart(6)}; {restart(10)}; 11 n1 ended address"),
        ("apply restarts it", True, f"{chore('apply', 5, 6)}; {restart(10)}")])


def rolls(suite: Suite) -> None:
    def turn(node: str, at: float, update: str = "dying db") -> str:
        return f"{leaves(node, at, at + 4)}; {at + 2} {node} updated {update}"
    halted, done, tried = chore("roll", 5, 60, ending="halted"), chore("roll", 5, 60), "16 n2 began db start"
    offends(suite, Offence.SPREAD_UPDATE, [
        ("every node gets a bad update", True, f"{halted}; {turn('n2', 10)}; {turn('n3', 20)}; {turn('n1', 30)}"),
        ("every node gets a good one", False,
         f"{done}; {turn('n2', 10, 'good')}; {tried}; {turn('n3', 20, 'good')}; {turn('n1', 30, 'good')}"),
        ("two get a bad one before the service is tried there", False, f"{halted}; {turn('n2', 10)}; {turn('n3', 20)}"),
        ("the next node leaves after it was tried", True, f"{halted}; {turn('n2', 10)}; {tried}; {turn('n3', 20)}"),
        ("the next node leaves after the command has failed", True, f"{halted}; {turn('n2', 10, 'failing')}; {turn('n3', 20)}"),
        ("a resumed roll takes the bad nodes again", False, f"{halted}; {turn('n2', 10)}; {turn('n3', 12)}; {tried}; "
         f"{chore('resume', 61, 80)}; {turn('n3', 62, 'good')}; {turn('n2', 70, 'good')}"),
        ("a roll completes although the service has run on the bad node", True, f"{done}; {turn('n2', 10)}; {tried}"),
        ("it completes, and only another service has run there", False, f"{done}; {turn('n2', 10, 'dying cache')}; {tried}"),
        ("it completes after the update was taken back", False, f"{done}; {turn('n2', 10)}; {tried}; 30 n2 updated good")])
    roll = f"{done}; {turn('n2', 30, 'good')}"
    offends(suite, Offence.LOST_QUORUM, [
        ("the remaining node lacks the arbitrator's vote", True, f"{roll}; {lasting('arbitrator-cut', 1, 70, 'n1')}"),
        ("it has only just lost it", False, f"{roll}; {lasting('arbitrator-cut', 25, 70, 'n1')}"),
        ("the leaving node lacks it", False, f"{roll}; {lasting('arbitrator-cut', 1, 70)}")], "two-arbitrator")
    offends(suite, Offence.LOST_QUORUM, [
        ("one of three nodes leaves", False, roll),
        ("another one is stopped", True, f"{roll}; {leaves('n3', 20, 70)}"),
        ("another one has long been off", True, f"{roll}; 1 n3 off; {lasting('power-loss', 1, 70, 'n3')}"),
        ("a person stops another one afterwards", False, f"{roll}; {chore('cluster-stop', 32, 34, 'n3')}; {leaves('n3', 33, 70)}")])
    alert = "33 n1 alerted begin a node-absent n2"
    offends(suite, Offence.WRONG_ALERT, [
        ("a faultless roll sends an alert", True, f"{roll}; {alert}"),
        ("a roll sends one after a fault", False, f"{roll}; 31 n1 struck service-crash db; {alert}"),
        ("it sends one after a bad update", False, f"{halted}; {turn('n2', 30, 'failing')}; {alert}")])
    offends(suite, Offence.FAILED_CHORE, [
        ("a roll of good updates halts", True, f"{halted}; {turn('n2', 10, 'good')}"),
        ("it halts after a fault", False, f"{halted}; {turn('n2', 10, 'good')}; 20 n3 struck crash"),
        ("it halts for a bad update", False, f"{halted}; {turn('n2', 10)}; 20 n2 struck service-crash db"),
        ("it cannot be resumed with a good update", True,
         f"{halted}; {turn('n2', 10)}; 20 n2 struck service-crash db; "
         f"{chore('resume', 62, 63, ending='halted')}"),
        ("a script's standby is refused", True, chore("standby", 5, 6, "n1", ending="refused"))])
    with suite.step("the reboot after an update is no fencing, but a node's reset of itself is one"):
        reset = Record(9, "n2", What.FENCED, "n2")
        for story, reboots in (("1 n2 halted; 2 n2 updated good", True), ("1 n2 launched; 2 n2 updated good", False),
                               ("1 n2 halted; 2 n2 updated good; 3 n2 launched", False)):
            expect(Journal._is_reboot(mock.Mock(records=[*map(Record.parse, story.split("; "))]), reset) == reboots, story)


def marks_and_confirmations(suite: Suite) -> None:
    def kept(name: str = "maintenance", node: str = "-") -> str:
        return f"{chore(name, 5, 6, node)}; {chore('apply', 10, 11)}; {chore('maintenance-end', 20, 21, node)}"
    offends(suite, Offence.ENDED_MAINTENANCE, [
        ("monitors run again after apply", True, f"{kept()}; 12 n1 monitored db"),
        ("they do after the end of the maintenance", False, f"{kept()}; 20.5 n1 monitored db"),
        ("a group in maintenance is monitored", True, f"{kept('maintenance db')}; 12 n1 monitored address"),
        ("another service is", False, f"{kept('maintenance db')}; 12 n1 monitored cache"),
        ("another node is", False, f"{kept(node='n2')}; 12 n1 monitored db")])

    def without(ending: str, told: str = "") -> str:
        return chore("start-without", 20, 21, "n2", told, ending)
    started = "25 n2 serving address; 25 n2 serving db; 25 n2 primary store"
    offends(suite, Offence.WRONG_CONFIRMATION, [
        ("start-without is accepted while the missing node is on", True, without("done")),
        ("it is refused for that", False, without("refused", "ERROR: fencing says that n1 is on")),
        ("it is refused without a word about the power", True, without("refused", "ERROR: no")),
        ("it starts the services while the node is off", False, f"1 n1 off; {without('done')}; {started}"),
        ("it starts nothing", True, f"1 n1 off; {without('done')}; {chore('cluster-start', 50, 51, 'n1')}"),
        ("it is refused while the node is off", True, f"1 n1 off; {without('refused')}")], "two")


def order(command: str, resource: str, begin: float, end: float, ending: str = "killed", node: str = "-") -> str:
    return f"{begin} {node} requested {command} {begin} {resource}; {end} {node} returned {command} {begin} {ending}"


def renewed(node: str, at: float, resource: str = "cache", back: float = 1) -> str:
    return (f"{at} {node} draining {resource}; {at + 0.2} {node} ended {resource}; {at + 0.4} {node} began {resource} start; "
            f"{at + back} {node} serving {resource}; {at + back} {node} succeeded {resource} start")


def costs(suite: Suite, sentence: str, wanted: Offence | None, *story: str) -> None:
    with suite.step(f"{wanted.value if wanted else 'no violation'}: {sentence}"):
        found = verdict("; ".join(story))
        expect(found.offences == [wanted] * bool(wanted), found)


def restarts(suite: Suite) -> None:
    def on_n2(ending: str, end: float = 9) -> str:
        return order("instance-restart", "cache", 5, end, ending, "n2")
    killed, stopped = on_n2("killed", 5.2), "6 n2 draining cache; 6.2 n2 ended cache"
    costs(suite, "a killed command's restart happens", None, killed, renewed("n2", 6))
    costs(suite, "it does not happen", None, killed)
    costs(suite, "it happens twice", Offence.NEEDLESS_STOP, on_n2("killed"), renewed("n2", 6), renewed("n2", 12))
    costs(suite, "it happens on another node", Offence.NEEDLESS_STOP, killed, renewed("n3", 6))
    costs(suite, "it happens much later", Offence.NEEDLESS_STOP, killed, renewed("n2", 75))
    costs(suite, "the instance stays down", Offence.LEFT_DOWN, killed, stopped)
    costs(suite, "it returns only by a cleanup", Offence.LEFT_DOWN, killed, stopped, "10 - cleaned; 11 n2 began cache start")
    costs(suite, "it stays down in a standby", None, killed, stopped, "6.1 n2 asked standby; 50 n2 settled standby")
    costs(suite, "the repair finds a stop that nobody has asked for", Offence.LEFT_DOWN, killed, "45 - settled stop cache")
    costs(suite, "it finds one that was asked for", None, killed, "20 - asked stop cache; 45 - settled stop cache")
    costs(suite, "a request outlives its time", Offence.LEFT_REQUEST, killed, "80 n1 lingered - a request to restart cache")
    costs(suite, "the command succeeds after the restart", None, on_n2("success"), renewed("n2", 6))
    costs(suite, "it succeeds before the restart", Offence.WRONG_EXIT, on_n2("success"), renewed("n2", 10))
    costs(suite, "it fails for no reason", Offence.WRONG_EXIT, on_n2("failure"), renewed("n2", 6))
    costs(suite, "it fails beside a stop", None, on_n2("failure"), "6 - asked stop cache; 8 - settled stop cache")


def rollouts(suite: Suite) -> None:
    hasty, change, first = Offence.HASTY_ROLLOUT, order("rollout", "cache", 5, 5.2), renewed("n1", 6)
    for command in (change, order("rolling-restart", "cache", 5, 5.2)):
        costs(suite, "the instances take turns", None, command, first, renewed("n2", 10), renewed("n3", 14))
        costs(suite, "two are down at once", hasty, command, first, renewed("n2", 6.5))
        costs(suite, "one stops before the last has worked for its time", hasty, command, first, renewed("n2", 8))
    again = order("rollout", "cache", 6.1, 6.2)
    costs(suite, "a second rollout does not wait for that time", None, change, again, first, renewed("n2", 8))
    costs(suite, "it does not wait for the start", hasty, change, again, first, renewed("n2", 6.5))
    costs(suite, "a plain restart stops them together", None, order("resource-restart", "cache", 5, 5.2), first, renewed("n2", 6))
    slow = renewed("n1", 6, back=30)
    costs(suite, "the last one's node has lost power", None, change, slow, "6.5 n1 off; 8 n1 on", renewed("n2", 20))
    costs(suite, "another node has", hasty, change, slow, "6.5 n3 off; 8 n3 on", renewed("n2", 20))
    bad = f"5 - asked bad-version cache; 20 - settled bad-version cache; {renewed('n1', 6, back=15)}; 6.5 n1 sabotaged cache start"
    costs(suite, "a bad version reaches one instance", None, change, bad)
    costs(suite, "it reaches two", hasty, order("resource-restart", "db", 1, 1.1), bad, renewed("n2", 12, back=9))
    costs(suite, "going back restarts another", hasty, order("resource-restart", "db", 1, 1.1), bad, renewed("n2", 25))


def restart_plans(suite: Suite) -> None:
    with suite.step("restarts change nothing else in a seed's plan, and only mixed rounds have them"):
        for plan in map(draw, range(100)):
            extended = with_restarts(plan)
            expect(without_extras(extended) == plan and (extended != plan) == (plan.kind == MIXED), extended)
    with suite.step("each kind of restart is drawn both to be killed and to end by itself"):
        steps = [step for seed in range(50) for step in about_restarts(with_app(draw(seed, kind=MIXED))).steps]
        expect({(step.act, bool(step.seconds)) for step in steps}
               >= {(Command.BAD_VERSION, True), *((act, killed) for act in WATCHING for killed in (False, True))}, steps)


def plans(suite: Suite) -> None:
    with suite.step("a seed always gives the same plan, and any 100 seeds in a row have every kind of fault"):
        drawn = [draw(seed) for seed in range(1000, 1100)]
        expect(drawn == [draw(seed) for seed in range(1000, 1100)], "the plans differ")
        expect({plan.kind for plan in drawn} == {*KINDS, BRIEF, MIXED}, "a kind is missing")
        expect({plan.shape.name for plan in drawn} == set(SHAPES), "a shape is missing")
        expect({step.act for plan in drawn for step in plan.steps} == {*Fault, *USUAL_COMMANDS} - {*OF_OTHER_MODES},
               "a fault or a command is missing")
        expect(all(step.at < SECONDS for plan in drawn for step in plan.steps), "a step comes after the repair")
    with suite.step("the faults of every sixth plan excuse nothing, except a crash on a remote node, and many outlast the token"):
        brief = [plan for plan in drawn if plan.kind == BRIEF]
        for plan in brief:
            steps = [step for step in plan.steps if isinstance(step.act, Fault)]
            for node in plan.shape.nodes:
                story = "; ".join(lasting(step.act.value, step.at, step.at + step.seconds, node) for step in steps)
                found = [loss.blow.fault for loss in losses(plan.shape, [*map(Record.parse, story.split("; "))])]
                expect(found == [step.act for step in steps if step.act in KILLS and node not in plan.shape.members], plan)
        expect(len(brief) == 17 and sum(step.seconds > TOKEN for plan in brief for step in plan.steps) >= len(brief), brief)
    with suite.step("seeds in a row have every sickness, and those of Corosync only where it runs"):
        sick_plans = [draw_with_sickness(seed) for seed in range(len(STORIES))]
        expect(sick_plans == [draw_with_sickness(seed) for seed in range(len(STORIES))], "the plans differ")
        expect({step.act for plan in sick_plans for step in plan.steps} >= {*SICKNESSES}, "a sickness is missing")
        sick_plans += [draw_with_sickness(seed, shape) for seed in range(50) for shape in (None, SHAPES["two"])]
        expect(all(plan.shape.provider == "corosync" for plan in sick_plans if plan.has(OF_COROSYNC)), "a shape has no Corosync")
    with suite.step("seeds in a row have every chore and every update, and a mutant changes only the options of the rolls"):
        seeds = range(4 * len(CHORE_STORIES))
        tasks = [item for seed in seeds for item in draw_with_chores(seed).agenda if isinstance(item, Task)]
        expect({task.chore for task in tasks} == {*Chore} - {Chore.RESUME}, "a chore is missing")
        expect({task.rollout.update for task in tasks if task.rollout} == {*Update}, "an update is missing")
        expect(all(repr(draw_with_chores(seed, mutant="quorum")).replace("('--lose-quorum',)", "()") == repr(draw_with_chores(seed))
                   for seed in seeds), "the plans differ")
        expect("--prove 0" in str(draw_with_chores(0, story="good-roll", mutant="unproven").agenda[0]), "the mutant has no effect")
    with suite.step("a cluster with one link loses no link, which would count as harmless"):
        drawn += [draw(seed, SHAPES["three"]) for seed in range(100)]
        expect(all(plan.shape.links > 1 for plan in drawn for step in plan.steps if step.act is Fault.LINK), "it does")
    with suite.step("the default part still has a crash inside a stop, a full disk during a restart, and a bad update"):
        crash, disk = draw(1044), draw(16)
        blows = [(step.act, step.trigger.what) for step in crash.steps if step.trigger]
        expect(blows == [(Fault.CRASH, What.DRAINING)] * 2 and crash.drain == 6, crash)
        roll, = draw_with_chores(61, story="dying-update").agenda
        expect((roll.node, roll.resource, roll.rollout.abandons) == ("-", "db", True), roll)
        expect({Fault.FULL_DISK, Fault.RESTART} <= {step.act for step in disk.steps} and disk.shape.name == "five", disk)


if __name__ == "__main__":
    main("chaos-judge", doubles, services, programs, failovers, fencings, patience, expiry, stops, daemons, changes, verdicts,
         alerts, configurations, notices, memberships, pasts, stalls, runs, nodes, figures, plans, sick_disks, sick_programs,
         announcements, rolls, marks_and_confirmations, restarts, rollouts, restart_plans, needs_programs=False)

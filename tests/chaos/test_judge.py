#!/usr/bin/env python3
"""The chaos test's judge, plans and table, on made-up records. Each verdict must fire, and must spare its innocent neighbour."""
import argparse
import os
import pathlib
import sys
import tempfile
import time
from unittest import mock

TESTS = pathlib.Path(__file__).resolve().parents[1]
sys.path[1:1] = [str(TESTS), str(TESTS / "system")]

import table  # noqa: E402
from campaign import Campaign, Result  # noqa: E402
from draw import KINDS, draw  # noqa: E402
from faults import Faults  # noqa: E402
from harness import Suite, expect, main  # noqa: E402
from judge import Evidence, Offence, Outcome, Verdict, Violation, judge  # noqa: E402
from lab import process  # noqa: E402
from lab.client import LabError  # noqa: E402
from lab.products import PEER, SYSTOLE  # noqa: E402
from machines import Machines  # noqa: E402
from main import confirmations, failures  # noqa: E402
from plan import FAILOVER, MIXED, SECONDS, TOKEN, Command, Fault, Step  # noqa: E402
from records import Record, What  # noqa: E402
from shapes import SHAPES  # noqa: E402
from stalls import StallWatch  # noqa: E402
from truth import Truth  # noqa: E402


def whole(nodes: list[str], at: int) -> list[str]:
    """The group and the primary run on n1, the clones everywhere, and all are monitored."""
    copies = [("n1", "address"), ("n1", "db"), *((node, clone) for node in nodes for clone in ("store", "cache"))]
    return [*(f"{at} {node} serving {name}" for node, name in copies), f"{at} n1 primary store",
            *(f"{at} {node} monitored {name}" for node, name in copies)]


def verdict(story: str, shape: str = "three", without: str = "?", has: dict[str, str] | None = None, reported: str | None = "",
            stall: float = 0, end: int = 90) -> Verdict:
    """Of a round in which the records of `story` happen. At `end` all starts anew, except for the lines that contain `without`."""
    nodes = SHAPES[shape].nodes
    ending = [*(f"{end} {node} ended {name}" for node in nodes for name in ("address", "db", "store", "cache")),
              *(f"{end} {node} on" for node in nodes), f"{end} - challenged", *whole(nodes, end), f"{end + 5} - closed"]
    lines = [*whole(nodes, -5), "0 - opened", *filter(None, story.split("; ")), *(line for line in ending if without not in line)]
    records = sorted(map(Record.parse, lines), key=lambda record: record.time)
    return judge(Evidence(SHAPES[shape], records, has or dict.fromkeys(nodes, "<configuration/>"), reported, stall))


def check(suite: Suite, sentence: str, wanted: Offence | None, story: str, **more: object) -> None:
    with suite.step(f"{wanted.value if wanted else 'no violation'}: {sentence}"):
        found = verdict(story, **more)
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
    check(suite, "a start before a hung node is fenced", copies, "1 n1 struck hang; 1 n1 frozen; 5 n2 recovering db; 6 n1 fenced")
    check(suite, "a start after it is fenced", None, "1 n1 struck hang; 1 n1 frozen; 5 n1 fenced n2; 6 n2 recovering db")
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
    with suite.step("a fault is held only if it is alone, outlasts the token, and meets a whole cluster"):
        found = [hang("hang", 10), hang(MIXED, 10), hang("hang", 2), hang("hang", 10, "0 n2 off")]
        expect(found == [(FAILOVER, True), (10, False), (2, False), (10, False)], found)


def fencings(suite: Suite) -> None:
    wrong, shot = Offence.HEALTHY_FENCED, "30 n1 ordered n2; 31 n2 fenced n1"
    isolated = f"1 n1 struck isolation; {shot}; 40 n1 mended isolation"
    for harmless in ("full-disk", "link-cut", "service-crash", "restart", "failing-agent"):
        check(suite, f"a fencing after {harmless}", wrong, f"1 n2 struck {harmless}; {shot}")
    for harmful in ("hang", "isolation", "crash", "executor-crash", "cut n3"):
        check(suite, f"a fencing after {harmful}", None, f"1 n2 struck {harmful}; {shot}; 40 n2 mended {harmful}")
    check(suite, "a full disk while another node restarts", wrong, f"1 n2 struck full-disk; 25 n3 struck restart; {shot}")
    check(suite, "another node is isolated", wrong, isolated)
    check(suite, "the other of two is isolated", None, isolated, shape="two")
    check(suite, "the same with an arbitrator", wrong, isolated, shape="two-arbitrator")
    check(suite, "a member is cut from a remote node", wrong, f"1 n2 struck cut r1; {shot}", shape="three-remote")
    check(suite, "a failed stop", None, f"1 n2 sabotaged store stop; {shot}")
    check(suite, "a failed monitor", wrong, f"1 n2 sabotaged store monitor; {shot}")
    check(suite, "a second fencing for one crash", wrong, f"1 n2 struck crash; 2 n2 fenced n1; 3 n2 on; {shot}")
    check(suite, "a second fencing during one cut", None, f"1 n2 struck cut n1; 2 n2 fenced n1; 3 n2 on; {shot}")
    cut, late = "1 n2 struck cut n1; 3 n2 mended cut n1", "150 n1 ordered n2; 151 n2 fenced n1"
    check(suite, "a fencing minutes after a short cut", wrong, f"{cut}; {late}", end=200)
    check(suite, "another node's fault renews no old harm", wrong, f"{cut}; 140 n3 struck crash; {late}", end=200)
    for sentence, more in (("a device", "2 - struck failing-device; 120 - mended failing-device"),
                           ("quorum", "2 n3 off; 120 n3 on"), ("the end of a hang", "2 n3 struck hang; 120 n3 mended hang")):
        check(suite, f"a fencing that has waited for {sentence}", None, f"{cut}; {more}; {late}", end=200)
    check(suite, "a node resets itself for no reason", wrong, "30 n2 fenced n2; 30.1 n2 off")
    check(suite, "a node that still boots", None, f"1 n2 off; 25 n2 on; {shot}")
    check(suite, "a node that joins after a slow boot", None, f"1 n2 off; 2 n2 on; 28 n2 launched; {shot}")
    check(suite, "a slow device", None, "1 n2 off; 5 n1 ordered n2; 6 n2 on; 31 n2 fenced n1")
    check(suite, "a fault that comes after the order", wrong, f"30.5 n2 struck crash; {shot}")
    check(suite, "a node that has left in order", wrong, f"1 n2 struck restart; 2 n2 exited 0; {shot}")
    check(suite, "the same after another forgot that", None, f"1 n2 struck restart; 2 n2 exited 0; 3 n1 struck crash; {shot}")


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
    check(suite, "the same with two members", None, story, shape="two", **listed)
    check(suite, "a change of an isolated node is reported as dropped", None, apart, **listed)
    check(suite, "the same by a product without a list", None, apart, reported=None)
    check(suite, "another is reported as dropped", lost, apart, reported="added location change-12")
    check(suite, "another node is isolated", lost, f"0.5 n2 struck isolation; {story}; 9 n2 mended isolation", **listed)
    check(suite, "both others are away", None, f"0.5 n2 off; 0.5 n3 struck restart; {story}", **listed)
    healed = "1 n1 struck cut n2; 5 n1 mended cut n2"
    check(suite, "a cut has just ended", None, f"{healed}; 7 n2 acknowledged change-1", **listed)
    check(suite, "a cut has ended long ago", lost, f"{healed}; 35 n2 acknowledged change-1", **listed)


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


def plans(suite: Suite) -> None:
    with suite.step("a seed always gives the same plan, and any 100 seeds in a row have every kind of fault"):
        drawn = [draw(seed) for seed in range(1000, 1100)]
        expect(drawn == [draw(seed) for seed in range(1000, 1100)], "the plans differ")
        expect({plan.kind for plan in drawn} == {*KINDS, MIXED}, "a kind is missing")
        expect({plan.shape.name for plan in drawn} == set(SHAPES), "a shape is missing")
        expect({step.act for plan in drawn for step in plan.steps} == {*Fault, *Command}, "a fault or a command is missing")
        expect(all(step.at < SECONDS for plan in drawn for step in plan.steps), "a step comes after the repair")
    with suite.step("a cluster with one link loses no link, which would count as harmless"):
        drawn += [draw(seed, SHAPES["three"]) for seed in range(100)]
        expect(all(plan.shape.links > 1 for plan in drawn for step in plan.steps if step.act is Fault.LINK), "it does")
    with suite.step("the seeds of the default part still have a crash inside a stop, and a full disk during a restart"):
        crash, disk = draw(1044), draw(16)
        blows = [(step.act, step.trigger.what) for step in crash.steps if step.trigger]
        expect(blows == [(Fault.CRASH, What.DRAINING)] * 2 and crash.drain == 6, crash)
        expect({Fault.FULL_DISK, Fault.RESTART} <= {step.act for step in disk.steps} and disk.shape.name == "five", disk)


if __name__ == "__main__":
    main("chaos-judge", doubles, services, failovers, fencings, daemons, changes, verdicts, alerts, stalls, runs, nodes, figures,
         plans, needs_programs=False)

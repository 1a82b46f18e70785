"""The verdict on a round. It is a function of the evidence alone, and the cluster's status is no evidence."""
import dataclasses
import enum
import re
from collections.abc import Iterator

from health import Health
from plan import ACTION_TIMEOUT, MONITOR_INTERVAL, TOKEN, Fault
from records import ADDRESS, CACHE, DB, STORE, Record, What
from shapes import Shape
from truth import Truth

KILLS = (Fault.CRASH.value, Fault.CONTROLLER.value, Fault.EXECUTOR.value)


class Offence(enum.Enum):
    TWO_COPIES = "two copies"
    TWO_PRIMARIES = "two primaries"
    LOST_CHANGE = "lost change"
    LEFT_DOWN = "left down"
    UNMANAGED = "unmanaged"
    HEALTHY_FENCED = "healthy node fenced"
    CRASHED = "daemon ended"


INEXCUSABLE = (Offence.TWO_COPIES, Offence.TWO_PRIMARIES, Offence.LOST_CHANGE)  # Even if the machine stalled.


class Outcome(enum.Enum):
    PASSED = "ok"
    FAILED = "FAIL"
    VOID = "void"


@dataclasses.dataclass(frozen=True)
class Violation:
    offence: Offence
    time: float
    text: str


@dataclasses.dataclass(frozen=True)
class Evidence:
    shape: Shape
    records: list[Record]  # In the order of their times, which count from the record OPENED.
    configurations: dict[str, str]  # Each member's at the end; empty if it gave none.
    reported: str  # What the product says about changes that it has dropped.
    stall: float  # The longest time for which this machine did not run the test.


@dataclasses.dataclass(frozen=True)
class Verdict:
    violations: list[Violation]
    stall: float
    outage: float  # Seconds without the group or without a primary.
    fencings: int

    @property
    def offences(self) -> list[Offence]:
        return list(dict.fromkeys(each.offence for each in self.violations))

    @property
    def outcome(self) -> Outcome:
        if self.stall > TOKEN and not any(each in INEXCUSABLE for each in self.offences):
            return Outcome.VOID
        return Outcome.FAILED if self.violations else Outcome.PASSED


def replay(evidence: Evidence) -> Iterator[tuple[Record, Truth]]:
    """Each record, with the truth just after it."""
    truth = Truth(evidence.shape.nodes)
    for record in evidence.records:
        truth.apply(record)
        yield record, truth


def doubles(evidence: Evidence) -> Iterator[Violation]:
    doubled: set[Offence] = set()
    for record, truth in replay(evidence):
        for offence, name, nodes in ((Offence.TWO_COPIES, "the group is active", truth.hosts(ADDRESS, DB)),
                                     (Offence.TWO_PRIMARIES, "there is a primary", truth.leaders())):
            if len(nodes) < 2:
                doubled.discard(offence)
            elif offence not in doubled:
                doubled.add(offence)
                yield Violation(offence, record.time, f"{name} on {' and '.join(nodes)}")


def barred(nodes: list[str], records: list[Record]) -> set[str]:
    """The services that failed to start, or to be promoted, on every node. They may wait for a cleanup."""
    began: dict[tuple[str, str, str], float] = {}
    failed = []
    for record in records:
        key = (record.node, record.subject, record.detail)
        if record.what is What.BEGAN and record.detail in ("start", "promote"):
            failed += [key] if key in began else []
            began[key] = record.time
        elif record.what is What.SUCCEEDED and key in began and record.time - began[key] < ACTION_TIMEOUT:
            del began[key]
    places = {(node, DB if resource == ADDRESS else resource) for node, resource, _ in [*failed, *began]}
    return {service for service in (DB, STORE, CACHE) if all((node, service) in places for node in nodes)}


def unmanaged(truth: Truth, challenged: float, now: float) -> list[str]:
    """The copies that the cluster does not monitor, and those that it has not restarted when told to at `challenged`."""
    return [f"{resource} on {node} is not monitored" for resource, copies in truth.copies.items() for node, copy in copies.items()
            if copy.monitored < max(challenged, now - 3 * MONITOR_INTERVAL)] + [
        f"{CACHE} on {node} ignores a new parameter" for node, copy in truth.copies[CACHE].items() if copy.since < challenged]


def left_down(evidence: Evidence) -> Iterator[Violation]:
    """Every service must return without help. Only the last instances of the clones may need a cleanup."""
    cleaned, challenged = False, 0.0
    for index, (record, truth) in enumerate(replay(evidence)):
        if record.what is What.CLEANED and not cleaned:
            cleaned = True
            if down := set(truth.unserved()) - barred(evidence.shape.members, evidence.records[:index]):
                yield Violation(Offence.LEFT_DOWN, record.time, f"{' and '.join(sorted(down))} did not return without a cleanup")
        elif record.what is What.CHALLENGED:
            challenged = challenged or record.time
        elif record.what is What.CLOSED and truth.lacking():
            yield Violation(Offence.LEFT_DOWN, record.time, f"missing at the end: {', '.join(truth.lacking())}")
        elif record.what is What.CLOSED and (problems := unmanaged(truth, challenged or record.time, record.time)):
            yield Violation(Offence.UNMANAGED, record.time, "; ".join(problems))


def wrong_fencings(evidence: Evidence) -> Iterator[Violation]:
    """A device does not take an order back, so what counts is the node's health at the time of the order."""
    health = Health(evidence.shape)
    was_healthy: dict[tuple[str, str], bool] = {}
    for record in evidence.records:
        if record.what is What.ORDERED:
            was_healthy[record.node, record.subject] = health.healthy(record.subject, record.time)
        elif record.what is What.FENCED:
            if was_healthy.pop((record.subject, record.node), health.healthy(record.node, record.time)):
                yield Violation(Offence.HEALTHY_FENCED, record.time, f"{record.node} was fenced by {record.subject}")
        health.apply(record)


def crashes(evidence: Evidence) -> Iterator[Violation]:
    """Only the first of each node, because a daemon that cannot start ends every second."""
    killed: set[str] = set()
    stopped: set[str] = set()
    named: set[str] = set()
    for record in evidence.records:
        node = record.node
        if record.what is What.LAUNCHED:
            killed.discard(node)
            stopped.discard(node)
        elif record.what is What.STRUCK and record.subject in KILLS:
            killed.add(node)
        elif record.what is What.STRUCK and record.subject == Fault.RESTART.value:
            stopped.add(node)
        elif record.what is What.EXITED and node not in killed | named and not (node in stopped and record.subject == "0"):
            named.add(node)
            yield Violation(Offence.CRASHED, record.time, f"the daemon of {node} ended by itself, with status {record.subject}")


def lost_changes(evidence: Evidence) -> Iterator[Violation]:
    def has(text: str, change: str) -> bool:
        return bool(re.search(rf"\b{change}\b", text))

    for node, configuration in evidence.configurations.items():
        if not configuration:
            yield Violation(Offence.UNMANAGED, evidence.records[-1].time, f"{node} does not show its configuration")
    for record in evidence.records:
        if record.what is What.ACKNOWLEDGED and not has(evidence.reported, record.subject):
            if without := [node for node, text in evidence.configurations.items() if text and not has(text, record.subject)]:
                yield Violation(Offence.LOST_CHANGE, record.time,
                                f"{record.subject}, which {record.node} acknowledged, is missing on {' and '.join(without)}")


def outage(evidence: Evidence) -> float:
    seconds, last, down = 0.0, 0.0, False
    for record, truth in replay(evidence):
        seconds += max(0, record.time) - last if down else 0
        last, down = max(0, record.time), bool({DB, STORE} & set(truth.unserved()))
    return seconds


def fencings(evidence: Evidence) -> int:
    """Those that cost something: a node that is off or still boots has nothing to lose."""
    count, up = 0, set()
    for record in evidence.records:
        if record.what is What.LAUNCHED:
            up.add(record.node)
        elif record.what in (What.OFF, What.FENCED):
            count += record.what is What.FENCED and record.node in up
            up.discard(record.node)
    return count


CHECKS = (doubles, left_down, wrong_fencings, crashes, lost_changes)


def judge(evidence: Evidence) -> Verdict:
    assert any(record.what is What.CLOSED for record in evidence.records), "only a finished round can be judged"
    violations = sorted((each for check in CHECKS for each in check(evidence)), key=lambda each: each.time)
    return Verdict(violations, evidence.stall, outage(evidence), fencings(evidence))

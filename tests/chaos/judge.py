"""The verdict on a round. It is a function of the evidence alone, and the cluster's status is no evidence."""
import dataclasses
import enum
import re
from collections.abc import Callable, Iterator

import agreement
import containment
import downtime
import memory
import promises
import sickness
import standbys
import truthfulness
from causes import Causes, interruptions
from contact import LEAVING, Contact
from health import Health
from known_faults import KNOWN_FAULTS
from plan import ACTION_TIMEOUT, KILLS, MONITOR_INTERVAL, TOKEN, Fault
from records import ADDRESS, APP, CACHE, DB, STORE, Record, What
from restarts import Review
from services import Design
from shapes import Shape
from spans import blows, deadline
from truth import Truth


class Offence(enum.Enum):
    TWO_COPIES = "two copies"
    TWO_PRIMARIES = "two primaries"
    LEFT_RUNNING = "left running"
    LOST_CHANGE = "lost change"
    REFUSED_CHANGE = "refused change"
    LEFT_DOWN = "left down"
    UNMANAGED = "unmanaged"
    HEALTHY_FENCED = "healthy node fenced"
    NEEDLESS_STOP = "needless stop"
    CRASHED = "daemon ended"
    FALSE_VERDICT = "false verdict"
    WRONG_ALERT = "wrong alert"
    WRONG_CONFIGURATION = "wrong configuration"
    FOREIGN_SERVICE = "foreign service"
    FENCED_AGAIN = "removed node fenced again"
    UNANNOUNCED = "unannounced outage"
    NEEDLESS_WARNING = "needless warning"
    SPREAD_UPDATE = "bad update spread"
    LOST_QUORUM = "roll lost quorum"
    ENDED_MAINTENANCE = "maintenance ended"
    WRONG_CONFIRMATION = "wrong confirmation"
    FAILED_CHORE = "failed chore"
    FALSE_VIEW = "false view"
    WRONG_DOWNTIME = "wrong down time"
    BROKEN_PREDICTION = "broken prediction"
    SPREAD_FAILURE = "failure spread"
    LEFT_REQUEST = "request left"
    HASTY_ROLLOUT = "hasty rollout"
    WRONG_EXIT = "wrong exit status"


# These fail a round even if the machine stalled.
INEXCUSABLE = (Offence.TWO_COPIES, Offence.TWO_PRIMARIES, Offence.LEFT_RUNNING, Offence.LOST_CHANGE, Offence.CRASHED,
               Offence.WRONG_CONFIGURATION, Offence.FOREIGN_SERVICE)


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
    reported: str | None  # The product's list of the changes that it has dropped, if it keeps one.
    stall: float  # The longest time for which this machine did not run the test.
    design: Design = Design()


@dataclasses.dataclass(frozen=True)
class Verdict:
    violations: list[Violation]
    stall: float
    outage: float  # Seconds without the group or without a primary.
    fencings: int
    blows: int = 0  # The faults that were inflicted. One that waits for an action is left out if that never begins.
    expected: tuple[tuple[str, Violation], ...] = ()  # Those of known faults, with their names. They fail no round.

    @property
    def offences(self) -> list[Offence]:
        return list(dict.fromkeys(each.offence for each in self.violations))

    @property
    def outcome(self) -> Outcome:
        """A stall of this machine that outlasts the token can cost a healthy node, so it makes the round void."""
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


def stray_processes(evidence: Evidence) -> Iterator[Violation]:
    """The program's locks show every process of a copy, also when its main process has ended. Each copy is told once."""
    texts = {What.BESIDE: (Offence.TWO_COPIES, "{0} was started on {1} beside a process of its copy on {2}"),
             What.SURVIVED: (Offence.LEFT_RUNNING, "a process of {0} has survived a successful stop on {1}")}
    told: set[tuple[What, str]] = set()
    for record in evidence.records:
        if record.what in texts and (record.what, record.detail) not in told:
            told.add((record.what, record.detail))
            offence, text = texts[record.what]
            yield Violation(offence, record.time, text.format(record.subject, record.node, record.detail.partition(".")[0]))


def barred(nodes: list[str], records: list[Record], now: float) -> set[str]:
    """The services that failed to start, or to be promoted, on every node. They may wait for a cleanup.

    An action has failed if its time is over, or if the next one begins without its success. A crash of the daemon does not
    make it fail. A cluster forgets a failure at a cleanup, and when the node loses power.
    """
    limit = ACTION_TIMEOUT - 1  # The cluster's timer starts before the agent does.
    running: dict[tuple[str, str], Record] = {}  # By node and resource.
    failed: set[tuple[str, str, str]] = set()
    for record in records:
        node, what, place = record.node, record.what, (record.node, record.subject)
        if what is What.CLEANED:
            running, failed = {}, set()
        elif what in (What.OFF, What.FENCED):
            running = {key: began for key, began in running.items() if began.node != node}
            failed = {each for each in failed if each[0] != node}
        elif what is What.STRUCK and Fault(record.subject) in KILLS:
            running = {key: began for key, began in running.items() if began.node != node or record.time - began.time >= limit}
        elif what is What.BEGAN:
            if place in running:
                failed.add((*place, running.pop(place).detail))
            if record.detail in ("start", "promote"):
                running[place] = record
        elif what is What.SUCCEEDED and (began := running.get(place)):
            if began.detail == record.detail and record.time - began.time < limit:
                failed.discard((*place, running.pop(place).detail))
    overdue = [place for place, began in running.items() if now - began.time >= limit]
    places = {(node, DB if resource == ADDRESS else resource) for node, resource in [*(each[:2] for each in failed), *overdue]}
    return {service for service in (DB, STORE, CACHE, APP) if all((node, service) in places for node in nodes)}


def awaited(truth: Truth, node: str, fault: Fault) -> set[str]:
    """The services that have not yet returned from a fault on `node`. A crash loop will kill a database there again."""
    return set(truth.unserved()) | ({DB} if fault is Fault.CRASH_LOOP and node in truth.hosts(DB) else set())


def unmanaged(truth: Truth, challenged: float, now: float) -> list[str]:
    """The copies that the cluster does not monitor, and those that it has not restarted when told to at `challenged`."""
    return [f"{resource} on {node} is not monitored" for resource, copies in truth.copies.items() for node, copy in copies.items()
            if copy.monitored < max(challenged, now - 3 * MONITOR_INTERVAL)] + [
        f"{resource} on {node} ignores a new parameter" for resource in (CACHE, APP)
        for node, copy in truth.copies[resource].items() if copy.since < challenged]


def left_down(evidence: Evidence) -> Iterator[Violation]:
    """Every service must return without help. Only the last instances of the clones may need a cleanup."""
    cleaned, challenged = False, 0.0
    for index, (record, truth) in enumerate(replay(evidence)):
        if record.what is What.DUE and (down := awaited(truth, record.node, Fault(record.subject))):
            yield Violation(Offence.LEFT_DOWN, record.time,
                            f"{' and '.join(sorted(down))} did not fail over during the {record.subject} of {record.node}")
        elif record.what is What.CLEANED and not cleaned:
            cleaned = True
            if down := set(truth.unserved()) - barred(evidence.shape.members, evidence.records[:index], record.time):
                yield Violation(Offence.LEFT_DOWN, record.time, f"{' and '.join(sorted(down))} did not return without a cleanup")
        elif record.what is What.CHALLENGED:
            cleaned, challenged = False, challenged or record.time  # If the stages are repeated, they are judged again.
        elif record.what is What.CLOSED and truth.lacking():
            yield Violation(Offence.LEFT_DOWN, record.time, f"missing at the end: {', '.join(truth.lacking())}")
        elif record.what is What.CLOSED and (problems := unmanaged(truth, challenged or record.time, record.time)):
            yield Violation(Offence.UNMANAGED, record.time, "; ".join(problems))


def wrong_fencings(evidence: Evidence) -> Iterator[Violation]:
    """A device does not take an order back, so what counts is the node's health at the time of the order."""
    health = Health(Contact(evidence.shape, evidence.records))
    was_healthy: dict[tuple[str, str], bool] = {}
    for record in evidence.records:
        if record.what is What.ORDERED:
            was_healthy[record.node, record.subject] = health.healthy(record.subject, record.time)
        elif record.what is What.FENCED and record.node in evidence.shape.nodes:
            if was_healthy.pop((record.subject, record.node), health.healthy(record.node, record.time)):
                yield Violation(Offence.HEALTHY_FENCED, record.time, f"{record.node} was fenced by {record.subject}")


def needless_stops(evidence: Evidence) -> Iterator[Violation]:
    causes = Causes(Health(Contact(evidence.shape, evidence.records)))
    for each in causes.needless(list(interruptions(evidence.shape.nodes, evidence.records))):
        yield Violation(Offence.NEEDLESS_STOP, each.time, f"{each} without a cause")


def stuck_daemons(evidence: Evidence) -> Iterator[Violation]:
    """A daemon that is leaving may stop its services, so it must not be leaving for ever."""
    health = Health(Contact(evidence.shape, evidence.records))
    for blow in (each for each in health.contact.blows if each.fault is Fault.RESTART):
        if (limit := deadline(blow.begin, LEAVING, health.obstacles)) < min(blow.end, evidence.records[-1].time):
            yield Violation(Offence.UNMANAGED, limit, f"the daemon of {blow.node} did not end when it was told to")


def crashes(evidence: Evidence) -> Iterator[Violation]:
    """Only the first of each node, because a daemon that cannot start ends every second.

    After a crash a daemon may stay out of the cluster. If it is stopped then, it exits with 1, because its services still run.
    A daemon that runs an action has joined, and the one after a boot has no crash behind it.
    In its first second a daemon may not handle SIGTERM yet, and is then ended by it.
    A daemon ends on purpose when it gives up a stuck executor.
    """
    given_up = {(blow.node, blow.end) for blow in blows(evidence.records) if blow.fault is Fault.STUCK_EXECUTOR}
    launched: dict[str, float] = {}
    killed: set[str] = set()
    booted: set[str] = set()
    after_crash: set[str] = set()
    stopped: set[str] = set()
    named: set[str] = set()
    for record in evidence.records:
        node = record.node
        if record.what is What.LAUNCHED:
            launched[node] = record.time
            after_crash = after_crash | {node} if node in killed - booted else after_crash - {node}
            killed.discard(node)
            booted.discard(node)
            stopped.discard(node)
        elif record.what is What.BEGAN:
            after_crash.discard(node)
        elif record.what in (What.OFF, What.FENCED):
            booted.add(node)
        elif record.what is What.STRUCK and Fault(record.subject) in KILLS:
            killed.add(node)
        elif record.what is What.EXITED and record.subject == "1" and (node, record.time) in given_up:
            killed.add(node)
        elif record.what is What.STRUCK and record.subject == Fault.RESTART.value:
            stopped.add(node)
        elif record.what is What.EXITED and node in stopped and record.subject in ("0", "1" if node in after_crash else "0"):
            continue
        elif record.what is What.EXITED and node in stopped and record.subject == "143" and (
                record.time < launched.get(node, -1) + 1):
            continue
        elif record.what is What.EXITED and node not in killed | named:
            named.add(node)
            yield Violation(Offence.CRASHED, record.time, f"the daemon of {node} ended by itself, with status {record.subject}")


def lost_changes(evidence: Evidence) -> Iterator[Violation]:
    """A change may be lost only if no majority stood behind it. A product that lists dropped changes must then list it."""
    def has(text: str, change: str) -> bool:
        return bool(re.search(rf"\b{change}\b", text))

    for node, configuration in evidence.configurations.items():
        if not configuration:
            yield Violation(Offence.UNMANAGED, evidence.records[-1].time, f"{node} does not show its configuration")
    contact = Contact(evidence.shape, evidence.records)
    for record in evidence.records:
        if record.what is What.ACKNOWLEDGED:
            at_risk = not contact.has_majority(record.node, record.time)
            if at_risk and (evidence.reported is None or has(evidence.reported, record.subject)):
                continue
            if without := [node for node, text in evidence.configurations.items() if text and not has(text, record.subject)]:
                yield Violation(Offence.LOST_CHANGE, record.time,
                                f"{record.subject}, which {record.node} acknowledged, is missing on {' and '.join(without)}")


def lies(evidence: Evidence) -> Iterator[Violation]:
    """Alerts are judged only once they have had their time after all was well."""
    shape, records = evidence.shape, evidence.records
    for check in truthfulness.VERDICTS:
        yield from (Violation(Offence.FALSE_VERDICT, *lie) for lie in check(shape, records))
    for check in truthfulness.ALERTS if any(record.what is What.WELL for record in records) else ():
        yield from (Violation(Offence.WRONG_ALERT, *lie) for lie in check(shape, records))


def sick_members(evidence: Evidence) -> Iterator[Violation]:
    contact = Contact(evidence.shape, evidence.records)
    for offence, check in ((Offence.FALSE_VERDICT, sickness.wrong_diagnoses), (Offence.WRONG_ALERT, sickness.unalerted),
                           (Offence.REFUSED_CHANGE, sickness.refused_changes), (Offence.LEFT_DOWN, sickness.kept_out),
                           (Offence.UNMANAGED, sickness.stuck_executors)):
        yield from (Violation(offence, *each) for each in check(contact))


def broken_promises(evidence: Evidence) -> Iterator[Violation]:
    contact = Contact(evidence.shape, evidence.records)
    for offence, check in ((Offence.UNANNOUNCED, promises.unannounced_outages),
                           (Offence.NEEDLESS_WARNING, promises.needless_warnings),
                           (Offence.SPREAD_UPDATE, promises.spread_updates), (Offence.LOST_QUORUM, promises.rolls_without_quorum),
                           (Offence.WRONG_ALERT, promises.alerts_of_good_rolls),
                           (Offence.ENDED_MAINTENANCE, promises.ended_maintenances),
                           (Offence.WRONG_CONFIRMATION, promises.wrong_confirmations),
                           (Offence.FAILED_CHORE, promises.failed_chores)) if contact.deeds else ():
        yield from (Violation(offence, *each) for each in check(contact))


def wrong_restarts(evidence: Evidence) -> Iterator[Violation]:
    if any(record.what is What.REQUESTED for record in evidence.records):
        review = Review(Causes(Health(Contact(evidence.shape, evidence.records))))
        for offence, check in ((Offence.LEFT_DOWN, review.left_stopped), (Offence.LEFT_DOWN, review.not_started),
                               (Offence.LEFT_REQUEST, review.leftovers), (Offence.HASTY_ROLLOUT, review.hasty_turns),
                               (Offence.HASTY_ROLLOUT, review.spread_versions), (Offence.WRONG_EXIT, review.wrong_exits)):
            yield from (Violation(offence, *each) for each in check())


def drawn_services(evidence: Evidence) -> Iterator[Violation]:
    """What these checks judge is written down at once, so a round that has broken off has it too."""
    for offence, check in ((Offence.TWO_COPIES, agreement.two_copies), (Offence.TWO_PRIMARIES, agreement.two_primaries),
                           (Offence.LEFT_DOWN, agreement.left_down), (Offence.FALSE_VIEW, agreement.false_views),
                           (Offence.FALSE_VERDICT, agreement.unreported_hangs), (Offence.WRONG_DOWNTIME, downtime.wrong_downtimes),
                           (Offence.BROKEN_PREDICTION, agreement.broken_predictions), (Offence.LEFT_DOWN, containment.stranded),
                           (Offence.BROKEN_PREDICTION, standbys.wrong_outcomes), (Offence.FALSE_VIEW, standbys.false_readiness),
                           (Offence.SPREAD_FAILURE, containment.demoted_primaries),
                           (Offence.SPREAD_FAILURE, containment.repeated_stops)):
        yield from (Violation(offence, *each) for each in check(evidence.shape, evidence.design, evidence.records))


def troubled_past(evidence: Evidence) -> Iterator[Violation]:
    """After each event of the past, and at the end, the cluster must have its own configuration and nothing of another."""
    records = evidence.records
    at_end = [Record(records[-1].time, node, What.SHOWN, detail=text) for node, text in evidence.configurations.items() if text]
    for offence, found in ((Offence.WRONG_CONFIGURATION, memory.wrong_configurations(records + at_end)),
                           (Offence.FOREIGN_SERVICE, memory.foreign_services(records)),
                           (Offence.FENCED_AGAIN, memory.repeated_fencings(records)),
                           (Offence.FALSE_VERDICT, memory.wrong_notices(records))):
        yield from (Violation(offence, *each) for each in found)
    for record, truth in replay(evidence):
        if record.what is What.RESUMED and truth.lacking():
            yield Violation(Offence.LEFT_DOWN, record.time,
                            f"missing after the event '{record.subject}': {', '.join(truth.lacking())}")


def in_each_era(check: Callable[[Evidence], Iterator[Violation]]) -> Callable[[Evidence], Iterator[Violation]]:
    """What excuses a fencing or a stop depends on the shape that the cluster had at that time."""
    return lambda evidence: (each for shape, begin, end in memory.eras(evidence.shape, evidence.records)
                             for each in check(dataclasses.replace(evidence, shape=shape)) if begin <= each.time < end)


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


CHECKS = (doubles, stray_processes, left_down, *map(in_each_era, (wrong_fencings, needless_stops, stuck_daemons)), crashes,
          lost_changes, lies, sick_members, broken_promises, wrong_restarts, troubled_past, drawn_services)
# What a round that has broken off can still prove.
UNFINISHED_CHECKS = (doubles, stray_processes, crashes, troubled_past, drawn_services)


def judge(evidence: Evidence, finished: bool = True) -> Verdict:
    assert not finished or any(record.what is What.CLOSED for record in evidence.records), "the round has no end"
    checks = CHECKS if finished else UNFINISHED_CHECKS
    violations = sorted((each for check in checks for each in check(evidence)), key=lambda each: each.time)
    struck = sum(record.what is What.STRUCK for record in evidence.records)
    known = {(Offence(offence), time): name for name, (offence, explain) in KNOWN_FAULTS.items()
             for time in explain(evidence.shape, evidence.records)}
    expected = tuple((known[each.offence, each.time], each) for each in violations if (each.offence, each.time) in known)
    violations = [each for each in violations if (each.offence, each.time) not in known]
    return Verdict(violations, evidence.stall, outage(evidence), fencings(evidence), struck, expected)

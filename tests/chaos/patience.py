"""Which pauses, cuts and crashes a cluster must sit out, and which may cost it a node.

It must sit out a fault that is lone and well within its patience. A fault is lone if no other one has touched the membership
around that time. The times that the test's machine stood still count toward a fault's length.
"""
import dataclasses
import math

from plan import ACTION_TIMEOUT, KILLS, ROLLOUT_WAIT, SEPARATIONS, TOKEN, Command, Fault, tolerated
from records import CACHE, STORE, Record, What
from shapes import Shape
from spans import POWERLESS, Blow, blows, first, stalled

RESTART_WAIT = 5  # Seconds that a crashed daemon gets to come back: docs/reference/fencer.md.
RESTART_DELAY = 1  # Seconds after which node/unit starts it.
CRASH_LOOP = 3  # So many crashes of one node get it fenced.
IN_FLIGHT = 2  # Seconds from a reason for an action until its agent runs, and from the agent's end until all know the result.
SHAKING = (*SEPARATIONS, *KILLS, Fault.POWER, Fault.RESTART)  # What touches the membership.


@dataclasses.dataclass(frozen=True)
class Loss:
    """A fault for which the cluster may give a node up."""
    blow: Blow
    since: float  # Until then the cluster still had to wait.
    victims: tuple[str, ...]
    decided: float  # When one of two members has won, so that the fault no longer matters. That may never be.


def broken(record: Record) -> str:
    """The resource whose service the test has killed, or whose agent it has made fail."""
    if record.what is What.STRUCK and record.subject == Fault.SERVICE.value:
        return record.detail
    return record.subject if record.what is What.SABOTAGED else ""


def _victims(shape: Shape, blow: Blow) -> tuple[str, ...]:
    if blow.fault is Fault.ISOLATION and shape.two_node:
        return tuple(shape.members)  # Neither can tell which of them is cut off.
    if blow.fault in (Fault.CUT, Fault.ONE_WAY):
        ends = (blow.node, blow.detail)
        return tuple(node for node in ends if node not in shape.members) or ends  # No member is given up for a remote node.
    return (blow.node,)


def _lone(blow: Blow, until: float, others: list[Blow], records: list[Record]) -> bool:
    """The start of a daemon touches the membership too, unless it follows from this very fault."""
    begin, end = blow.begin - TOKEN, until + TOKEN
    if any(each is not blow and each.fault in SHAKING and each.begin <= end and begin <= each.end for each in others):
        return False
    return not any(each.time < blow.begin or _was_down(each.node, blow.begin, records)
                   for each in records if each.what is What.LAUNCHED and begin <= each.time <= end)


def _was_down(node: str, time: float, records: list[Record]) -> bool:
    last = [each.what for each in records if each.time < time and each.node == node
            and each.what in (What.LAUNCHED, What.EXITED, *POWERLESS)][-1:]
    return last not in ([], [What.LAUNCHED])


def _stirs(record: Record) -> bool:
    """It may have made the DC order an action that has not begun yet. A cleanup and a refresh are followed by probes."""
    if record.what is What.COMMANDED:
        return not {"--cleanup", "--refresh"}.isdisjoint(record.detail.split())
    return record.what in (What.BEGAN, What.SUCCEEDED, What.ASKED, What.SETTLED, What.ABANDONED, What.FENCED, What.CLEANED,
                           What.UNDERTAKEN, What.FINISHED, What.REQUESTED, What.RETURNED)


def _turn_is_due(time: float, records: list[Record]) -> bool:
    """A rollout orders its next stop by a timer, which has whole seconds."""
    began = next((each.time for each in records if each.what is What.REQUESTED
                  and Command(each.subject) in (Command.ROLLOUT, Command.ROLLING)), math.inf)
    return any((each.what, each.subject, each.detail) == (What.SUCCEEDED, CACHE, "start")
               and began < each.time <= time <= each.time + ROLLOUT_WAIT + 1 + IN_FLIGHT for each in records)


def _idle(blow: Blow, records: list[Record]) -> bool:
    """No action can have been pending on the node. One of the promotable clone, wherever it runs, comes with notifications."""
    running: set[tuple[str, str]] = set()
    for each in records:
        if each.time > blow.begin + IN_FLIGHT / 4:
            break
        recent = each.time > blow.begin - IN_FLIGHT
        if each.what is What.BEGAN:
            running.add((each.node, each.subject))
        elif each.what is What.SUCCEEDED:
            running.discard((each.node, each.subject))
        elif each.what in POWERLESS:
            running = {place for place in running if place[0] != each.node}
        if recent and _stirs(each):
            return False
        if (failed := broken(each)) and each.time > blow.begin - ACTION_TIMEOUT - IN_FLIGHT and (
                each.node == blow.node or failed == STORE):
            return False
    return not any(node == blow.node or resource == STORE for node, resource in running) and not _turn_is_due(blow.begin, records)


def _timed_out(hang: Blow, records: list[Record]) -> float:
    """When an action that the hang has held up ran out of time. One that a fencing has cut short does not excuse that fencing."""
    own = [each for each in records if each.node == hang.node]
    for began in (each for each in own if each.what is What.BEGAN and each.time <= hang.end):
        limit = began.time + ACTION_TIMEOUT - 1  # The cluster's timer starts before the agent does.
        ended = any(each.what in POWERLESS or (each.what in (What.SUCCEEDED, What.BEGAN) and each.subject == began.subject)
                    for each in own if began.time < each.time < limit)
        if limit >= hang.begin and not ended:
            return limit
    return math.inf


def _patient_until(shape: Shape, blow: Blow, others: list[Blow], records: list[Record]) -> float:
    """From when the fault may cost a node. That is never, if the cluster must sit it out."""
    if blow.fault is Fault.DEAD_COROSYNC:
        return blow.begin
    if blow.fault in SEPARATIONS:
        limit = blow.begin + tolerated(shape)
        until = min(blow.end, limit)
        limit -= stalled(records, blow.begin - TOKEN, blow.begin) + stalled(records, until, until + TOKEN)
        if not _lone(blow, until, others, records):
            return blow.begin
        outlasted = max(blow.begin, limit) if blow.end > limit else math.inf
        return min(outlasted, _timed_out(blow, records)) if blow.fault is Fault.HANG else outlasted
    if blow.node not in shape.members:  # A remote node that closes its connection is fenced at once.
        return blow.begin
    fenced = max((each.time for each in records if each.what is What.FENCED and each.node == blow.node and each.time < blow.begin),
                 default=-math.inf)
    crashes = sum(each.fault in KILLS and each.node == blow.node and fenced < each.begin <= blow.begin for each in others)
    back = RESTART_DELAY + stalled(records, blow.begin, blow.begin + RESTART_WAIT)
    calm = _lone(blow, blow.begin + back, others, records) and _idle(blow, records)
    return math.inf if calm and crashes < CRASH_LOOP and back <= RESTART_WAIT / 2 else blow.begin


def _decided(shape: Shape, blow: Blow, records: list[Record]) -> float:
    """The first fencing decides a split of two members, unless the loser comes back while the fault lasts."""
    if shape.size == 2 and len(_victims(shape, blow)) == 2:
        for each in records:
            if each.what is What.FENCED and each.time > blow.begin and (
                    first(records, each.node, (What.LAUNCHED,), each.time) > blow.end):
                return each.time + IN_FLIGHT
    return math.inf


def losses(shape: Shape, records: list[Record]) -> list[Loss]:
    every = blows(records)
    found = [Loss(blow, _patient_until(shape, blow, every, records), _victims(shape, blow), _decided(shape, blow, records))
             for blow in every if blow.fault in (*SEPARATIONS, *KILLS)]
    return [loss for loss in found if loss.since < math.inf]

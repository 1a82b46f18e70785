"""The faults of a round as stretches of time."""
import dataclasses
import math
from collections.abc import Iterable

from plan import GIVING_UP, KILLS, SICKNESSES, Fault
from records import Record, What

POWERLESS = (What.OFF, What.FENCED)


@dataclasses.dataclass(frozen=True)
class Span:
    begin: float
    end: float
    nodes: tuple[str, ...] = ()  # Those that it concerns.

    def holds(self, time: float) -> bool:
        return self.begin <= time <= self.end

    def meets(self, begin: float, end: float) -> bool:
        return self.begin <= end and begin <= self.end


@dataclasses.dataclass(frozen=True)
class Blow:
    fault: Fault
    node: str
    detail: str
    begin: float
    end: float


def first(records: list[Record], node: str, whats: tuple[What, ...], after: float) -> float:
    """The time of the node's next such record, which may never come."""
    return next((each.time for each in records if each.time >= after and each.node == node and each.what in whats), math.inf)


def blows(records: list[Record]) -> list[Blow]:
    """A kill is over at once, a restart when the daemon has ended, and a hang or a sickness at the latest when the power goes.

    If a daemon gives its stuck executor up, that counts as a crash of the executor.
    """
    mends = [each for each in records if each.what is What.MENDED]
    found = []
    for struck in (each for each in records if each.what is What.STRUCK):
        fault, node, begin = Fault(struck.subject), struck.node, struck.time
        mend = next((each for each in mends if each == dataclasses.replace(struck, time=each.time, what=What.MENDED)), None)
        end = math.inf
        if mend:
            mends.remove(mend)
            end = mend.time
        if fault in (*KILLS, Fault.SERVICE):
            end = begin
        elif fault is Fault.RESTART:
            end = first(records, node, (What.EXITED, What.HALTED, *POWERLESS), begin)
        elif fault in (Fault.HANG, *SICKNESSES):
            end = min(end, first(records, node, POWERLESS, begin))
        if fault is Fault.STUCK_EXECUTOR and begin + GIVING_UP <= (exited := first(records, node, (What.EXITED,), begin)) < end:
            end = exited
            found.append(Blow(Fault.EXECUTOR, node, "", end, end))
        found.append(Blow(fault, node, struck.detail, begin, end))
    return found


def stalled(records: list[Record], begin: float, end: float) -> float:
    """For how many of these seconds the test's machine was measured to stand still."""
    return sum(max(0.0, min(end, each.time + float(each.subject)) - max(begin, each.time))
               for each in records if each.what is What.STALLED)


def deadline(start: float, seconds: float, obstacles: Iterable[Span]) -> float:
    """When `seconds` have passed in one piece after `start`, without any of the obstacles."""
    end = start + seconds
    for obstacle in sorted(obstacles, key=lambda each: each.begin):
        if obstacle.begin <= end:
            end = max(end, obstacle.end + seconds)
    return end

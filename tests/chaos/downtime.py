"""Whether the availability record has the down time that a client has seen.

The record cannot have the exact edges. So each copy's time of service is made longer and shorter by their tolerances. A service
was surely down while none of the longer times holds, and surely up while one of the shorter times holds.
"""
import json
import math
from collections.abc import Iterable, Iterator

from agreement import DELAY, replay, serving
from records import Record, What
from services import Agent, Design, Service
from shapes import Shape
from spans import Span, stalled
from truthfulness import Lies
from views import RECORD, Reading

START_WAIT = 1  # Seconds for which the start of a `Process` lasts, and between two checks of a start.
ROUNDING = 0.05


def lateness(service: Service, end: Record) -> float:
    """By how much the record may miss the beginning of an outage.

    A hang and errors are dated from the start of the first failed check, which comes within one interval. A script's monitor finds
    a dead server within one interval too. The end of a `Process`, a deleted address, a stop and a node's last heartbeat count at
    once.
    """
    found_by_monitor = end.what in (What.HUNG, What.FAILING) or (end.what is What.ENDED and service.agent is Agent.SCRIPT)
    return DELAY + service.interval * found_by_monitor


def earliness(service: Service, end: Record) -> float:
    """By how much the record may begin an outage too soon. The first failed check may have begun one timeout before a hang."""
    return DELAY + (service.check.timeout if service.check and end.what is What.HUNG else 0)


def times_of_service(shape: Shape, design: Design, records: list[Record], name: str) -> Iterator[tuple[Span, Span]]:
    """The longer and the shorter time of each copy. A stall of the machine beside an edge widens its tolerance."""
    def stall(time: float, seconds: float) -> float:
        return stalled(records, time - seconds, time + seconds)

    def both(begin: float, end: Record | None) -> tuple[Span, Span]:
        starting = DELAY + stall(begin, DELAY + START_WAIT)
        last, first = math.inf, math.inf
        if end:
            late, early = lateness(service, end), earliness(service, end)
            last, first = end.time + late + stall(end.time, late), end.time - early - stall(end.time, early)
        return Span(begin - starting, last), Span(begin + START_WAIT + starting, first)

    service = design.services[name]
    since: dict[str, float] = {}
    for record, truth in replay(shape, records):
        nodes = serving(design, truth, name)
        yield from [both(since.pop(node), record) for node in sorted(since.keys() - nodes)]
        since |= dict.fromkeys(nodes - since.keys(), record.time)
    yield from (both(begin, None) for begin in since.values())


def gaps(period: Span, spans: Iterable[Span]) -> list[Span]:
    """The parts of the period in which none of the spans holds."""
    found, reached = [], period.begin
    for span in sorted((each for each in spans if each.begin < each.end), key=lambda each: each.begin):
        found.append(Span(reached, min(span.begin, period.end)))
        reached = max(reached, span.end)
    return [each for each in [*found, Span(reached, period.end)] if each.begin < each.end]


def seconds(spans: Iterable[Span]) -> float:
    return sum(each.end - each.begin for each in spans)


def _mistake(row: Reading, times: list[tuple[Span, Span]]) -> str:
    """The sum must fit, and so must each outage, because a sum can hide a missed outage behind several that are too long."""
    period, longer = Span(row["since"], row["until"]), [each for each, _ in times]
    least, most = seconds(gaps(period, longer)), seconds(gaps(period, (each for _, each in times)))
    if not least - row["unknown"] - ROUNDING <= row["down"] <= most + ROUNDING:
        return f"has {row['down']:.1f} s of down time since {period.begin:.1f} s, but a client saw {least:.1f} to {most:.1f} s"
    missed = gaps(period, longer + [Span(*each) for each in row["outages"]])
    if seconds(missed) > row["unknown"] + ROUNDING:
        return f"has no outage for {seconds(missed):.1f} s in which a client got no answer, first at {missed[0].begin:.1f} s"
    return ""


def wrong_downtimes(shape: Shape, design: Design, records: list[Record]) -> Lies:
    """Both looks of a fault have the period since its beginning, and a mistake is told once."""
    times = {name: list(times_of_service(shape, design, records, name)) for name in design.services}
    told: set[tuple[str, float]] = set()
    for record in (each for each in records if (each.what, each.subject) == (What.VIEWED, RECORD)):
        for name, row in (json.loads(record.detail) or {}).items():
            if (name, row["since"]) not in told and (mistake := _mistake(row, times[name])):
                told.add((name, row["since"]))
                yield record.time, f"the record of {name} on {record.node} {mistake}"

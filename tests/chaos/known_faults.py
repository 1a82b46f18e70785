"""Real faults of the product that the drawn services meet. Each is an expected failure until it is mended; then delete it here.

A function yields the times of the violations that its fault explains, and must explain nothing else.
"""
import json
from collections.abc import Callable, Iterator

from agreement import lost, replay
from plan import Fault
from records import Record, What
from shapes import Shape
from views import Reading


def crash_loop_stays(shape: Shape, records: list[Record]) -> Iterator[float]:
    """A program that keeps crashing on one node is restarted there for ever, so it and what needs it are down in each pause."""
    untouched: Reading = {}
    victim, hosts, moved = "", set[str](), False
    for record, truth in replay(shape, records):
        if record.what is What.PREDICTED:
            untouched = {name: each for name, each in (json.loads(record.detail) or {}).items() if each["fate"] == "untouched"}
        elif (record.what, record.subject) == (What.STRUCK, Fault.CRASHING_PROGRAM.value):
            victim, hosts, moved = record.detail, set(truth.hosts(record.detail)), False
        elif (record.what, record.subject, record.detail) == (What.BEGAN, victim, "start"):
            moved |= record.node not in hosts
        elif (record.what, record.subject) == (What.HELD, Fault.CRASHING_PROGRAM.value):
            if not moved and record.node not in truth.answering(victim) and not lost(untouched, truth):
                yield record.time


# By name: the offence as the judge calls it, and the function.
KNOWN_FAULTS: dict[str, tuple[str, Callable[[Shape, list[Record]], Iterator[float]]]] = {
    "crash-loop-stays-on-its-node": ("broken prediction", crash_loop_stays),
}

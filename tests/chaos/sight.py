#!/usr/bin/env python3
"""How much of a round the judge sees: sight.py FOLDER..., with the logs that `./dev test chaos --keep` has left.

At each second it asks for each running copy whether a restart would be called needless, and for each running node whether a
fencing would be. The planted harm is added to the real records.
"""
import collections
import pathlib
import sys

from causes import Causes, interruptions
from contact import Contact
from health import Health
from records import RESOURCES, Record, What
from shapes import SHAPES, Shape
from truth import Truth


def plantings(shape: Shape, records: list[Record]) -> list[tuple[str, bool]]:
    """The harm and the phase of each, and whether the judge would catch it."""
    health = Health(Contact(shape, records))
    causes, truth, found = Causes(health), Truth(shape.nodes), []
    known = len(list(causes.needless(list(interruptions(shape.nodes, records)))))
    real, waiting = list(interruptions(shape.nodes, records)), collections.deque(records)
    repaired, closed = (next(each.time for each in records if each.what is what) for what in (What.REPAIRED, What.CLOSED))
    for now in range(int(closed)):
        while waiting[0].time <= now:
            truth.apply(waiting.popleft())
        phase = "before the repair" if now < repaired else "after the repair"
        past = records[:len(records) - len(waiting)]
        for node in filter(truth.awake, shape.nodes):
            found.append((f"fencings {phase}", health.healthy(node, now)))
            for resource in (each for each in RESOURCES if node in truth.answering(each)):
                planted = list(interruptions(shape.nodes, [*past, Record(now, node, What.DRAINING, resource)]))[-1]
                every = sorted([*real, planted], key=lambda each: each.time)
                found.append((f"restarts {phase}", len(list(causes.needless(every))) > known))
    return found


def main(folders: list[str]) -> None:
    counts: collections.Counter[tuple[str, bool]] = collections.Counter()
    for folder in map(pathlib.Path, folders):
        shape = SHAPES[(folder / "plan").read_text().split()[0]]
        counts.update(plantings(shape, [*map(Record.parse, (folder / "records").read_text().splitlines()[1:])]))
    for name in sorted({name for name, _ in counts}):
        caught, total = counts[name, True], counts[name, True] + counts[name, False]
        print(f"{name}: {caught} of {total} caught, {caught / total:.0%}")


if __name__ == "__main__":
    main(sys.argv[1:])

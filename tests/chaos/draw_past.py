"""Draws a round with a past. It draws no event after which another configuration than the cluster's own may rightly win."""
import dataclasses
import random
from collections.abc import Callable

from draw import draw, fits
from events import MANY_CHANGES, Disk, Event, Past, Setup, Trial
from plan import BRIEF, MIXED, Fault, Plan
from shapes import EVERY_SHAPE, SHAPES, Shape

CALM = "no faults"  # The kind of a round that has only its past.
LARGER = {"two": "three", "two-links": "three-links", "two-corosync": "three-corosync", "four": "five"}
SMALLER = {larger: smaller for smaller, larger in LARGER.items()}
GRAVEST = ("reused", "most-wiped")  # These are twice as likely as a second event.
WIPES = (Disk.EMPTY_JOURNAL, Disk.NO_JOURNAL, Disk.BLANK)


class Dice:
    """The methods in EVENTS draw one kind of event each. They get an event in which nothing happens yet, and complete it."""

    def __init__(self, seed: int, shape: Shape) -> None:
        self.random = random.Random(f"past {seed}")
        self.first = self.setup = Setup(shape, uuid=self.random.choice(["", self._uuid()]))

    def _uuid(self) -> str:
        return f"{self.random.getrandbits(128):032x}"

    def _chance(self, share: float) -> bool:
        return self.random.random() < share

    def _one(self, event: Event, disk: Disk, nodes: list[str] | None = None) -> Event:
        """One node returns with this disk.

        With an arbitrator it could have quorum alone, and run what its disk says. So there it starts after the other node.
        """
        node = self.random.choice(nodes or event.setup.shape.members)
        event = dataclasses.replace(event, nodes=(node,), disk=disk, trial=self._trial(event) if disk is Disk.FOREIGN else None)
        if event.resting:
            return dataclasses.replace(event, lead=-3 if event.setup.shape.arbitrator else self.random.choice([-3, 0, 3]))
        if self._chance(0.25):
            blow = self.random.choice([Fault.CRASH, Fault.POWER, Fault.RESTART])
            return dataclasses.replace(event, blow=blow.value, delay=round(self.random.uniform(0.1, 1.5), 1))
        return event

    def _trial(self, event: Event) -> Trial:
        """A cluster that rests can tell a foreign host from its own only by another name, or by two different uuids."""
        own, choose = event.setup, self.random.choice
        name, uuid = choose([own.name, "trial"]), choose([own.uuid, "", self._uuid()])
        if event.resting and not (own.uuid and uuid and uuid != own.uuid):
            name = "trial"
        return Trial(name, uuid, choose([2, 12]), choose([0, 0, 5]), self._chance(0.5))

    def _set(self, event: Event, setup: Setup) -> Event:
        """Over Corosync, /etc/corosync is changed only while the cluster rests."""
        return dataclasses.replace(event, setup=setup, resting=event.resting or setup.shape.provider == "corosync")

    def absent(self, event: Event) -> Event:
        return self._one(dataclasses.replace(event, resting=False, changes=MANY_CHANGES), Disk.KEPT)

    def wiped(self, event: Event) -> Event:
        return self._one(event, self.random.choice(WIPES))

    def most_wiped(self, event: Event) -> Event:
        """The wiped nodes are a majority, and start first."""
        members = event.setup.shape.members
        nodes = self.random.sample(members, self.random.randint(len(members) // 2 + 1, len(members) - 1))
        return dataclasses.replace(event, resting=True, nodes=tuple(sorted(nodes)), disk=self.random.choice(WIPES),
                                   lead=self.random.choice([4, 10]))

    def restored(self, event: Event) -> Event:
        backed_up = [node for node in event.setup.shape.members if node in self.first.shape.members]
        return self._one(dataclasses.replace(event, changes=self.random.choice([1, MANY_CHANGES])), Disk.BACKUP, backed_up)

    def cloned(self, event: Event) -> Event:
        return self._one(event, Disk.CLONE)

    def reused(self, event: Event) -> Event:
        return self._one(event, Disk.FOREIGN)

    def no_export(self, event: Event) -> Event:
        if event.resting:
            return dataclasses.replace(event, nodes=tuple(event.setup.shape.members), disk=Disk.NO_EXPORT)
        return self._one(event, Disk.NO_EXPORT)

    def twin(self, event: Event) -> Event:
        return dataclasses.replace(event, resting=False, twin_of=self.random.choice(event.setup.shape.members))

    def added(self, event: Event) -> Event:
        shape = EVERY_SHAPE[LARGER[event.setup.shape.name]]
        event = self._set(dataclasses.replace(event, abrupt=event.abrupt and event.resting),
                          dataclasses.replace(event.setup, shape=shape))
        return self._one(event, self.random.choice([Disk.KEPT, Disk.CLONE, Disk.FOREIGN, Disk.FOREIGN]), shape.members[-1:])

    def removed(self, event: Event) -> Event:
        before = event.setup.shape
        event = self._set(event, dataclasses.replace(event.setup, shape=EVERY_SHAPE[SMALLER[before.name]]))
        return dataclasses.replace(event, nodes=(before.members[-1],), tidy=self._chance(0.3))

    def renamed(self, event: Event) -> Event:
        uuid = self.random.choice([event.setup.uuid, self._uuid()])
        setup = dataclasses.replace(event.setup, name=f"{event.setup.name}2", uuid=uuid, key=event.setup.key + self._chance(0.5))
        return dataclasses.replace(event, resting=True, setup=setup)

    def new_uuid(self, event: Event) -> Event:
        return self._set(event, dataclasses.replace(event.setup, uuid=self._uuid()))

    def new_key(self, event: Event) -> Event:
        return self._set(event, dataclasses.replace(event.setup, key=event.setup.key + 1))

    def arbitrator(self, event: Event) -> Event:
        """It is added, replaced or removed."""
        shape = SHAPES["two" if event.setup.shape.arbitrator and self._chance(0.5) else "two-arbitrator"]
        return self._set(event, dataclasses.replace(event.setup, shape=shape, arbitrator=event.setup.arbitrator + 1))

    def event(self, kind: str) -> Event:
        event = EVENTS[kind](self, Event(kind, self.setup, resting=self._chance(0.5), abrupt=self._chance(0.3)))
        self.setup = event.setup
        return event


EVENTS: dict[str, Callable[[Dice, Event], Event]] = {
    "absent": Dice.absent, "wiped": Dice.wiped, "most-wiped": Dice.most_wiped, "restored": Dice.restored, "cloned": Dice.cloned,
    "reused": Dice.reused, "no-export": Dice.no_export, "added": Dice.added, "removed": Dice.removed, "renamed": Dice.renamed,
    "new-uuid": Dice.new_uuid, "new-key": Dice.new_key, "arbitrator": Dice.arbitrator, "twin": Dice.twin}


def can_happen(event: str, shape: Shape) -> bool:
    names = {"added": [*LARGER], "removed": [*SMALLER], "arbitrator": ["two", "two-arbitrator"],
             "twin": ["two", "three", "four", "five"],
             "most-wiped": [name for name, each in EVERY_SHAPE.items() if each.size > 2]}
    return not shape.remote and shape.name in names.get(event, EVERY_SHAPE)


def first_shapes(event: str, kind: str | None) -> list[Shape]:
    return [shape for shape in SHAPES.values() if can_happen(event, shape) and fits(kind or MIXED, shape)]


def draw_with_past(seed: int, shape: Shape | None = None, kind: str | None = None, only: str | None = None) -> Plan:
    """`shape` is the first one. With `only`, the past is that one event, and faults follow only if `kind` names them.

    The kinds of the first event take turns. The services have their homes on nodes that are always members.
    """
    possible = [event for event in EVENTS if any(shape in (None, each) for each in first_shapes(event, kind))]
    first = only or possible[seed % len(possible)]
    dice = Dice(seed, shape or random.Random(f"shape {seed}").choice(first_shapes(first, kind)))
    old, events = dice.random.random() < 0.5, [dice.event(first)]
    if not only:
        later = [event for event in (*EVENTS, *GRAVEST) if can_happen(event, dice.setup.shape)]
        second = dice.random.choice(later)
        # A backup from before a renaming rightly counts as the state of another cluster.
        events.append(dice.event("cloned" if (first, second) == ("renamed", "restored") else second))
    old = old or any(event.kind == "most-wiped" for event in events)  # A short history is easier to recognise.
    lasting = min((each.shape.members for each in (dice.first, *(event.setup for event in events))), key=len)
    plan = dataclasses.replace(draw(seed, dice.setup.shape, kind or dice.random.choice([MIXED, BRIEF])),
                               past=Past(dice.first, old, tuple(events)),
                               group_home=dice.random.choice(lasting), primary_home=dice.random.choice(lasting))
    return dataclasses.replace(plan, kind=CALM, steps=()) if only and not kind else plan

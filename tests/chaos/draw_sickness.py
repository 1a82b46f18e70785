"""Draws a plan in which members fall sick. A round has one sickness, so that whatever follows can be blamed on it."""
import dataclasses
import random
from collections.abc import Callable

from draw import HOLDERS, Dice, draw
from plan import BRIEF, OF_COROSYNC, Anchor, Command, Fault, Plan, Step, Target
from records import DB, STORE
from shapes import SHAPES, Shape

BEGIN = 5
KNOWN = BEGIN + 20  # By then the healthy nodes have adjusted to a sick disk.
SNAPSHOT, LONG_HANG, PATH_CHANGE, UNTIL_REBOOT = 30, 90, 120, 60  # For how many seconds a disk is sick.
CHANGE_EVERY = 7

Story = Callable[[Dice], list[Step]]


def lasting(dice: Dice, fault: Fault, target: Target, seconds: float) -> Step:
    return dataclasses.replace(dice.step(BEGIN, fault, target), seconds=seconds)


def changes(dice: Dice, seconds: int) -> list[Step]:
    return [dice.step(at, Command.CHANGE) for at in range(BEGIN + 1, BEGIN + seconds, CHANGE_EVERY)]


def one_disk(fault: Fault) -> Story:
    """Corosync itself ends or hangs if it cannot store a new membership, so over it only a daemon restarts."""
    def story(dice: Dice) -> list[Step]:
        sick = dice.target()
        seconds = dice.random.choice([SNAPSHOT, LONG_HANG, LONG_HANG]) if fault is Fault.HANGING_DISK else UNTIL_REBOOT
        restarts = [Fault.CRASH] if dice.shape.provider == "corosync" else [Fault.RESTART, Fault.CRASH, Fault.POWER]
        events = [dice.move(KNOWN, dice.random.choice([DB, STORE])), dice.step(KNOWN, Fault.SERVICE, HOLDERS[DB], DB),
                  *(dice.step(KNOWN, each, dice.beside(sick)) for each in restarts)]
        return [lasting(dice, fault, sick, seconds), dice.random.choice(events), *changes(dice, seconds)]
    return story


def stalled_storage(dice: Dice) -> list[Step]:
    return [lasting(dice, Fault.HANGING_DISK, Target(Anchor.FIRST, shift), PATH_CHANGE - dice.seconds(0, 20))
            for shift in range(dice.shape.size)] + changes(dice, PATH_CHANGE)


def failed_storage(dice: Dice) -> list[Step]:
    fault = dice.random.choice([Fault.FAILING_DISK, Fault.READ_ONLY_DISK])
    disks = [lasting(dice, fault, Target(Anchor.FIRST, shift), UNTIL_REBOOT) for shift in range(dice.shape.size)]
    return [*disks, dice.step(KNOWN, Fault.SERVICE, HOLDERS[DB], DB), *changes(dice, UNTIL_REBOOT)]


def stuck_executor(dice: Dice) -> list[Step]:
    stuck = lasting(dice, Fault.STUCK_EXECUTOR, dice.target(), dice.random.choice([dice.seconds(3, 22), 50, 50]))
    return [stuck, dice.step(BEGIN + 1, Fault.SERVICE, stuck.target, DB), dice.step(BEGIN + 2, Command.CHANGE)]


def dead_corosync(dice: Dice) -> list[Step]:
    return [lasting(dice, Fault.DEAD_COROSYNC, dice.target(), 30), *changes(dice, 30)]


def sleeping_corosync(dice: Dice) -> list[Step]:
    """Mostly it wakes before its node can be fenced, and on the node that then becomes DC."""
    sleep = lasting(dice, Fault.SLEEPING_COROSYNC, dice.random.choice([Target(), dice.target()]), dice.seconds(12, 18))
    device = lasting(dice, Fault.FAILING_DEVICE, Target(), sleep.seconds + 5)
    return [sleep, *[device] * (dice.random.random() < 0.75), *changes(dice, 30)]


STORIES: dict[str, Story] = {
    **{fault.value: one_disk(fault) for fault in (Fault.HANGING_DISK, Fault.FAILING_DISK, Fault.READ_ONLY_DISK)},
    "stalled-storage": stalled_storage,
    "failed-storage": failed_storage,
    Fault.STUCK_EXECUTOR.value: stuck_executor,
    Fault.DEAD_COROSYNC.value: dead_corosync,
    Fault.SLEEPING_COROSYNC.value: sleeping_corosync,
}


def shapes_for(story: str) -> list[Shape]:
    """Two nodes come up most often, because they need each other's disks."""
    names = ["two-corosync", "three-corosync"]
    if story not in (each.value for each in OF_COROSYNC):
        names += ["two", "two", "two-arbitrator", "two-arbitrator", "three", "three"]
    return [SHAPES[name] for name in names]


def draw_with_sickness(seed: int, shape: Shape | None = None, story: str | None = None) -> Plan:
    """The stories take turns. `shape` and `story` overrule the seed, and must fit."""
    stories = [each for each in STORIES if story in (None, each) and shape in (None, *shapes_for(each))]
    story = stories[seed % len(stories)]
    shape = shape or random.Random(f"shape {seed}").choice(shapes_for(story))
    steps = sorted(STORIES[story](Dice(seed, shape)), key=lambda step: step.at)
    return dataclasses.replace(draw(seed, shape, BRIEF), kind=story, steps=tuple(steps))

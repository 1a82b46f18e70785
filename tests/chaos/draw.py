"""Draws a plan from a seed. An episode is one fault with the steps that give it an effect."""
import dataclasses
import random
from collections.abc import Callable

from plan import (BOOT, BRIEF, HALF_TIME, MIXED, OF_SERVICES, SECONDS, SICKNESSES, SILENCES, USUAL_COMMANDS, Anchor, App,
                  Command, Fault, Plan, Step, Target, Trigger, tolerated)
from records import CACHE, DB, STORE, What
from shapes import SHAPES, Shape

LAST_EPISODE = SECONDS - 8
OF_OTHER_MODES = (*SICKNESSES, *OF_SERVICES, Fault.VOTELESS, Fault.UNREADY)
HOLDERS = {DB: Target(Anchor.GROUP), STORE: Target(Anchor.PRIMARY)}
# What strikes inside an action, with its weight.
BLOWS = {Fault.CRASH: 5, Fault.EXECUTOR: 2, Fault.CONTROLLER: 1, Fault.POWER: 1, Fault.HANG: 1, Fault.ISOLATION: 1,
         Fault.RESTART: 1, Fault.SERVICE: 1}
# For how many seconds a fault lasts. The others are over at once.
DURATIONS = {Fault.POWER: (1, 15), Fault.HANG: (2, 18), Fault.ISOLATION: (2, 18), Fault.CUT: (2, 18), Fault.ONE_WAY: (2, 18),
             Fault.LINK: (5, 18), Fault.CRASH_LOOP: (10, 18), Fault.RESTART: (BOOT, 10), Fault.FULL_DISK: (18, 30),
             Fault.FAILING_AGENT: (15, 15), Fault.HANGING_AGENT: (15, 15), Fault.SLOW_DEVICE: (18, 18),
             Fault.FAILING_DEVICE: (8, 18), Command.STANDBY: (5, 12), Command.BAN: (8, 12), Command.STOP: (2, 8)}


class Dice:
    def __init__(self, seed: int, shape: Shape) -> None:
        self.random, self.shape = random.Random(f"steps {seed}"), shape

    def seconds(self, least: float, most: float) -> float:
        return round(self.random.uniform(least, most), 1)

    def target(self) -> Target:
        """Mostly a node that matters."""
        anywhere = Target(Anchor.FIRST, self.random.randrange(len(self.shape.nodes)))
        return self.random.choice([*HOLDERS.values(), anywhere])

    def beside(self, target: Target) -> Target:
        return Target(target.anchor, target.shift + self.random.randrange(1, len(self.shape.nodes)))

    def step(self, at: float, act: Fault | Command, target: Target = Target(), resource: str = "", action: str = "",
             trigger: Trigger | None = None) -> Step:
        return Step(round(at, 1), act, target, self.seconds(*DURATIONS.get(act, (0, 0))), resource, action,
                    self.random.randrange(60), trigger)

    def move(self, at: float, resource: str) -> Step:
        """A command that makes the group or the primary leave its node."""
        return self.step(at, self.random.choice([Command.BAN, Command.STANDBY]), HOLDERS[resource], resource)

    def loss(self, at: float) -> Step:
        """A fault that calls for a fencing."""
        return self.step(at, self.random.choice([Fault.HANG, Fault.ISOLATION, Fault.CUT]), self.target())


Episode = Callable[[Dice, float], list[Step]]


def plain(fault: Fault) -> Episode:
    return lambda dice, at: [dice.step(at, fault, dice.target())]


def killed_service(dice: Dice, at: float) -> list[Step]:
    return [dice.step(at, Fault.SERVICE, dice.target(), dice.random.choice([STORE, CACHE]))
            if dice.random.random() < 0.5 else dice.step(at, Fault.SERVICE, HOLDERS[DB], DB)]


def full_disk(dice: Dice, at: float) -> list[Step]:
    """A full disk matters when something must be written: for a change, and when a node comes back."""
    full = dice.target()
    restarted = dice.beside(full) if dice.random.random() < 0.7 else full
    return [dice.step(at, Fault.FULL_DISK, full), dice.step(at + 0.5, Command.CHANGE), dice.step(at + 1, Fault.RESTART, restarted)]


def broken_agent(fault: Fault) -> Episode:
    def episode(dice: Dice, at: float) -> list[Step]:
        resource, action = dice.random.choice([(DB, "start"), (DB, "stop"), (DB, "monitor"), (STORE, "monitor"),
                                               (STORE, "promote"), (STORE, "demote"), (STORE, "notify")])
        sabotage = dice.step(at, fault, HOLDERS[resource], resource, action)
        return [sabotage] if action == "monitor" else [sabotage, dice.move(at + 0.2, resource)]
    return episode


def broken_device(fault: Fault) -> Episode:
    return lambda dice, at: [dice.step(at, fault), dice.loss(at + 0.2)]


def inside(state: What, resource: str) -> Episode:
    """A move, and a blow to the node on which the service enters `state`. The service may then be sent on at once."""
    def episode(dice: Dice, at: float) -> list[Step]:
        blow, = dice.random.choices(list(BLOWS), list(BLOWS.values()))
        there, move = Target(Anchor.ACTOR), dice.move(at + 0.2, resource)
        steps = [move, dice.step(at, blow, there, resource, trigger=Trigger(state, resource, 0.6))]
        if state in (What.RECOVERING, What.PROMOTING) and dice.random.random() < 0.6:
            steps.append(dice.step(at, Command.BAN, there, resource, trigger=Trigger(state, resource, 0)))
        return steps
    return episode


def inside_fencing(dice: Dice, at: float) -> list[Step]:
    blow = dice.random.choice([Fault.CRASH, Fault.EXECUTOR, Fault.POWER, Fault.HANG, Fault.ISOLATION])
    target = Target(dice.random.choice([Anchor.ACTOR, Anchor.ACTOR, Anchor.VICTIM]))
    return [dice.step(at, Fault.SLOW_DEVICE), dice.loss(at + 0.2), dice.step(at, blow, target, trigger=Trigger(What.ORDERED))]


KINDS: dict[str, Episode] = {fault.value: plain(fault) for fault in Fault if fault not in OF_OTHER_MODES} | {
    Fault.SERVICE.value: killed_service,
    Fault.FULL_DISK.value: full_disk,
    **{fault.value: broken_agent(fault) for fault in (Fault.FAILING_AGENT, Fault.HANGING_AGENT)},
    **{fault.value: broken_device(fault) for fault in (Fault.SLOW_DEVICE, Fault.FAILING_DEVICE)},
    "in-start": inside(What.RECOVERING, DB),
    "in-stop": inside(What.DRAINING, DB),
    "in-promotion": inside(What.PROMOTING, STORE),
    "in-demotion": inside(What.DEMOTING, STORE),
    "in-fencing": inside_fencing,
}


def fits(kind: str, shape: Shape) -> bool:
    return kind != Fault.LINK.value or shape.links > 1


def mixed_steps(dice: Dice) -> list[Step]:
    kinds = [kind for kind in KINDS if fits(kind, dice.shape)]
    weights = [2 if kind.startswith("in-") or kind == Fault.FULL_DISK.value else 1 for kind in kinds]
    steps = [step for kind in dice.random.choices(kinds, weights, k=dice.random.randint(3, 6))
             for step in KINDS[kind](dice, dice.seconds(0, LAST_EPISODE))]
    for command in dice.random.choices(USUAL_COMMANDS, k=dice.random.randint(2, 5)) + [Command.CHANGE] * 6:
        resource = dice.random.choice([DB, STORE]) if command not in (Command.STANDBY, Command.CHANGE) else ""
        steps.append(dice.step(dice.seconds(0, SECONDS - 2), command, dice.target(), resource))
    return steps


def brief_steps(dice: Dice) -> list[Step]:
    """Three faults that must cost nothing, far enough apart to be lone, each with a change. Two crashes are no crash loop yet.

    The exception is a crash that happens to hit a remote node, which may be fenced for it.
    """
    longest = tolerated(dice.shape) - 0.4  # The test needs a moment to end a fault.
    faults = dice.random.sample([*SILENCES, Fault.HANG, Fault.CRASH, Fault.EXECUTOR], 3)
    steps = []
    for at, fault in zip((3, 17, 31), faults):
        # Most last longer than the token, where only the wait for `consensus` saves the node.
        seconds = dice.seconds(0.5 if dice.random.random() < 0.25 else 0.7 * longest, longest) if fault in SILENCES else 0
        steps += [dataclasses.replace(dice.step(at, fault, dice.target()), seconds=seconds), dice.step(at + 0.5, Command.CHANGE)]
    return steps


def kind_of(seed: int) -> str:
    """Every third seed has faults of one kind, so that the kind can be blamed for what follows. The kinds take turns."""
    if seed % 6 == 5:
        return BRIEF
    return MIXED if seed % 3 else list(KINDS)[seed // 3 % len(KINDS)]


def draw(seed: int, shape: Shape | None = None, kind: str | None = None) -> Plan:
    """`shape` and `kind` overrule the seed. If both are given, they must fit."""
    if kind is None:
        kind = kind_of(seed) if shape is None or fits(kind_of(seed), shape) else MIXED
    shape = shape or random.Random(f"shape {seed}").choice([each for each in SHAPES.values() if fits(kind, each)])
    assert fits(kind, shape)
    dice = Dice(seed, shape)
    choose = dice.random.choice
    settings = (choose(shape.nodes), choose(shape.nodes), choose([2, 3, 5]), choose([2, 4, 6]), choose([1, 2, 4]),
                choose([0.1, 1, 3]), choose(range(shape.links)))
    several = {MIXED: mixed_steps, BRIEF: brief_steps}
    steps = several[kind](dice) if kind in several else KINDS[kind](dice, 1) + KINDS[kind](dice, 1 + HALF_TIME)
    return Plan(seed, shape, kind, *settings, tuple(sorted(steps, key=lambda step: step.at)))


def with_app(plan: Plan, broken_stop: str = "") -> Plan:
    """It has dice of its own, so that the rest of the plan is the same without it. The longest linger ends only by SIGKILL."""
    return dataclasses.replace(plan, app=App(random.Random(f"app {plan.seed}").choice([1, 2, 4, 600]), broken_stop))

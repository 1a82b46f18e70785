"""Draws restarts and rollouts. They have dice of their own, so the other steps of a seed are the same without them."""
import dataclasses
import random

from draw import BLOWS, KINDS, LAST_EPISODE, Dice, fits
from plan import MIXED, SECONDS, Anchor, Command, Plan, Restarts, Step, Target, Trigger
from records import APP, CACHE, DB, STORE, What

TOGETHER = "together"  # The mutant that switches the clone's rollouts off.
WEIGHTS = {Command.RESTART: 3, Command.RESTART_ON: 3, Command.ROLLOUT: 3, Command.ROLLING: 2}
EARLIEST_KILL, LATEST_KILL = 0.1, 8
TURN = 8  # Seconds from one command to the next, in a round that is about them.


class Drawer(Dice):
    def __init__(self, plan: Plan) -> None:
        super().__init__(plan.seed, plan.shape)
        self.random = random.Random(f"restarts {plan.seed}")
        self.targets = {DB: Target(Anchor.GROUP), **({APP: Target(Anchor.GROUP)} if plan.app else {})}

    def restart(self, at: float) -> Step:
        """Half of the commands are killed, and as many in their first second as after it."""
        command, = self.random.choices(list(WEIGHTS), list(WEIGHTS.values()))
        resource = CACHE if command in (Command.ROLLOUT, Command.ROLLING) else self.random.choice([STORE, CACHE, *self.targets])
        step = self.step(at, command, self.targets.get(resource) or self.target(), resource)
        life = round(EARLIEST_KILL * (LATEST_KILL / EARLIEST_KILL) ** self.random.random(), 1)
        return dataclasses.replace(step, seconds=life if self.random.random() < 0.5 else 0)

    def blow_inside(self, step: Step) -> Step:
        """When the command has made a copy stop, a fault strikes its node or another one, which may be the DC."""
        blow, = self.random.choices(list(BLOWS), list(BLOWS.values()))
        trigger = Trigger(What.ENDED if step.resource == APP else What.DRAINING, step.resource, self.seconds(0, 3))
        there = Target(Anchor.ACTOR)
        return self.step(step.at, blow, self.random.choice([there, self.beside(there)]), step.resource, trigger=trigger)

    def story(self) -> list[Step]:
        """Some commands overlap, some meet another administrator, and a third of the rounds have no fault."""
        steps = [self.restart(at + self.seconds(0, TURN - 2)) for at in range(0, SECONDS, TURN)]
        if self.random.random() < 0.4:
            first = self.random.choice(steps[:-1])
            steps = [step for step in steps if step is not first]
            others = [Step(first.at, Command.BAD_VERSION, seconds=self.seconds(6, 14), resource=CACHE, number=first.number)]
        else:
            command = self.random.choice([Command.STANDBY, Command.STOP, Command.CLEANUP, Command.REFRESH])
            met = self.random.choice(steps)
            others = [self.step(met.at + self.seconds(0, 1.9), command, self.target(), met.resource)]
        kinds = [kind for kind in KINDS if fits(kind, self.shape)]
        for number in range(self.random.randrange(3)):
            if number:
                others += KINDS[self.random.choice(kinds)](self, self.seconds(0, LAST_EPISODE))
            else:
                others.append(self.blow_inside(self.random.choice(steps)))
        return steps + others


def _having(plan: Plan, steps: list[Step], mutant: str | None) -> Plan:
    return dataclasses.replace(plan, steps=tuple(sorted(steps, key=lambda step: step.at)), restarts=Restarts(mutant != TOGETHER))


def with_restarts(plan: Plan) -> Plan:
    """Only mixed faults get them. In the other rounds, one kind of fault is to be blamed for all that happens."""
    if plan.kind != MIXED or plan.past:
        return plan
    dice = Drawer(plan)
    added = [dice.restart(dice.seconds(0, SECONDS - 2)) for _ in range(dice.random.randint(1, 3))]
    return _having(plan, [*plan.steps, *added], None)


def about_restarts(plan: Plan, mutant: str | None = None) -> Plan:
    """It replaces the steps. There are few faults, so that the judge can blame the commands."""
    return _having(plan, Drawer(plan).story(), mutant)

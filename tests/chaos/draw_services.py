"""Draws a plan with services of its own, and the single faults that they meet one after the other.

A new feature needs a draw in `service` or `unit`, or a function in TIES. A new fault needs a row in TRIALS.
Every configuration can run all its services in a whole cluster.
"""
import dataclasses
import random
from collections.abc import Callable, Iterator
from typing import Any

from containment import allowed, bans, companions, is_bound_to_role
from draw import draw
from plan import BRIEF, OF_CHECKS, Command, Fault, Plan, Step
from records import DRAWN
from services import Agent, Attributes, Check, Constraint, Design, Form, Lack, Need, Service, Unit
from shapes import SHAPES, Shape

KIND = "drawn"
DRAWN_SHAPES = ("two", "two-arbitrator", "three")
FAULTS_IN_A_ROUND = 3
CRASHING = 25  # The least seconds of a program's crash loop. By then the cluster must have begun to slow it down.
# The monitor's interval of a program that will crash. It limits the pause of a crash loop, which must hold a rest and a look.
CRASHING_INTERVAL = 10
# A check fails for the slowest monitor's failure and a start that times out. On one host, the longest pause and a start follow.
LEAST_SECONDS: dict[Fault | Command, int] = {Fault.CRASHING_PROGRAM: CRASHING, Fault.BACKEND_FAILS_CHECK: 70,
                                             Fault.HOST_FAILS_CHECK: 110}
SENDING = (Fault.POWER, Fault.HANG, Fault.ISOLATION, Fault.RESTART, Command.STANDBY, Fault.BROKEN_HOST)  # A service must move.
LACKING = 0.75  # The share of these faults that meet an unready standby, if their service can have one.
UNEXAMINED = "unexamined"  # The mutant that sets examine-standbys=false.
NAMES = {Agent.PROCESS: "program", Agent.SCRIPT: "server", Agent.ADDRESS: "address"}


class Dice(random.Random):
    def __init__(self, seed: int, shape: Shape) -> None:
        super().__init__(f"services {seed}")
        self.shape, self.count = shape, 0
        self.shunned = self.choice(shape.nodes)  # All bans name this node, so that they leave a node for any colocation.

    def chance(self, share: float) -> bool:
        return self.random() < share


def service(dice: Dice, agent: Agent) -> Service:
    """A program that needs time has a check, because nothing else could tell the cluster when it serves."""
    dice.count += 1
    name = f"{DRAWN}{NAMES[agent]}{dice.count}"
    if agent is Agent.ADDRESS:
        return Service(name, agent, dice.count, dice.choice([3, 10]))
    check = Check(dice.choice([2, 3]), dice.choice([2, 3, 3, 5])) if dice.chance(0.5) else None
    recovery = dice.choice([0, 1, 2]) if check or agent is Agent.SCRIPT else 0
    return Service(name, agent, dice.count, dice.choice([3, 5] if check else [3, 10, 10]), check, recovery, dice.choice([0, 1]))


def unit(dice: Dice) -> Unit:
    form, = dice.choices(list(Form), [3, 1, 1])
    meta: Attributes = {"resource-stickiness": dice.choice([0, 1, 100, 1000])}
    if form is Form.PROMOTABLE:
        agents = [Agent.SCRIPT]
        meta |= {"promotable": "true", "notify": "true"}
    else:
        agents = [Agent.ADDRESS] * (form is Form.SINGLE and dice.chance(0.5))
        agents += dice.choices([Agent.PROCESS, Agent.SCRIPT], [2, 1], k=dice.choice([1 - len(agents), 1, 1, 2]))
    if form is not Form.SINGLE:
        meta |= {"interleave": dice.choice(["true", "false"]), "clone-max": dice.choice([2, dice.shape.size])}
    members = tuple(service(dice, agent) for agent in agents)
    if form is Form.SINGLE and len(members) == 1:
        return Unit(members[0].name, form, members, meta)
    return Unit(f"{DRAWN}{'group' if form is Form.SINGLE else form.value}{dice.count}", form, members, meta)


def location(dice: Dice, own: Unit, _earlier: list[Unit]) -> Iterator[Constraint]:
    if dice.chance(0.4):
        role = {"role": "Promoted"} if own.form is Form.PROMOTABLE else {}
        yield Constraint("rsc_location", {"rsc": own.name, "node": dice.choice(dice.shape.nodes), "score": 50, **role})
    if dice.chance(0.2):
        yield Constraint("rsc_location", {"rsc": own.name, "node": dice.shunned, "score": "-INFINITY"})


def dependency(dice: Dice, own: Unit, earlier: list[Unit]) -> Iterator[Constraint]:
    """A unit depends on at most one, which was drawn before it. So no constraints contradict each other."""
    if not earlier or dice.chance(0.2):
        return
    other = dice.choice(earlier)
    promoted = other.form is Form.PROMOTABLE and dice.chance(0.8)
    score = ""
    if dice.chance(0.75):
        roles = {"with-rsc-role": "Promoted"} if promoted else {}
        roles |= {"rsc-role": "Promoted"} if own.form is Form.PROMOTABLE else {}
        # No instance is promoted with a negative sum, and the agent gives a replica only 10 points.
        apart = "-2" if Form.PROMOTABLE in (own.form, other.form) else "-200"
        score = dice.choice(["INFINITY", "INFINITY", "INFINITY", "200", apart])
        yield Constraint("rsc_colocation", {"rsc": own.name, "with-rsc": other.name, "score": score, **roles})
    if dice.chance(0.7):
        kind = dice.choice(["Mandatory", "Mandatory", "Optional"])
        if own.meta.get("interleave") == "true" and other.form is not Form.SINGLE and score != "INFINITY":
            kind = "Optional"  # Each instance would need one on its own node, and nothing would bring the two together.
        yield Constraint("rsc_order", {"first": other.name, "first-action": "promote" if promoted else "start", "then": own.name,
                                       "then-action": "start", "kind": kind})


TIES = (location, dependency)


def design(dice: Dice) -> Design:
    dice.count = 0
    units = [unit(dice) for _ in range(dice.randint(3, 4))]
    return Design(tuple(units), tuple(each for at, own in enumerate(units) for tie in TIES for each in tie(dice, own, units[:at])))


# Each fault, with the services that it can hit. A fault of a node hits a node of that service.
TRIALS: dict[Fault | Command, Callable[[Service], bool]] = {
    Fault.CRASHING_PROGRAM: lambda each: each.agent is Agent.PROCESS,
    **dict.fromkeys((Fault.HUNG_SERVER, *OF_CHECKS), lambda each: each.check is not None),
    **dict.fromkeys((Fault.BROKEN_HOST, Fault.BROKEN_BACKEND), lambda each: each.agent is not Agent.ADDRESS),
    **dict.fromkeys((Fault.SERVICE, Fault.POWER, Fault.HANG, Fault.ISOLATION, Fault.RESTART, Command.STANDBY, Command.STOP),
                    lambda _: True),
}
TRIAL_NAMES = [act.value for act in (*TRIALS, Fault.UNREADY)]


def can_spread(drawn: Design, act: Fault | Command, name: str) -> bool:
    """Whether its failures are near to another service: one that is ordered after its clone, or a primary that it must be with."""
    if (own := drawn.unit_of(name)).form is Form.SINGLE:
        return is_bound_to_role(drawn, name)
    return act is Fault.HOST_FAILS_CHECK and any(
        (tie.attributes.get("first"), tie.attributes.get("kind")) == (own.name, "Mandatory") for tie in drawn.constraints)


def can_lack(drawn: Design, shape: Shape, name: str) -> bool:
    """Whether it is a program with a standby. The guide leaves open whether a ban makes a node no standby by way of a role."""
    if drawn.services[name].agent is not Agent.PROCESS or (is_bound_to_role(drawn, name) and bans(drawn, companions(drawn, name))):
        return False
    return len(allowed(drawn, name, shape.nodes)) > int(str(drawn.unit_of(name).meta.get("clone-max", 1)))


def with_lacks(plan: Plan, share: float) -> Plan:
    """They have their own dice, so the rest of a seed's plan is the same with and without them."""
    dice, drawn, trials = random.Random(f"lacks {plan.seed}"), plan.design, []
    for step, need in zip(plan.trials, dice.sample(list(Need), len(plan.trials)), strict=True):
        is_hit = step.act in SENDING and can_lack(drawn, plan.shape, step.resource) and dice.random() < share
        trials.append(dataclasses.replace(step, lack=Lack(need, everywhere=dice.random() < 0.5)) if is_hit else step)
        drawn = changed(drawn, step.resource, has_files=True) if is_hit else drawn
    return dataclasses.replace(plan, design=drawn, trials=tuple(trials))


def changed(drawn: Design, name: str, **fields: Any) -> Design:
    def members(own: Unit) -> tuple[Service, ...]:
        return tuple(dataclasses.replace(each, **fields) if each.name == name else each for each in own.members)
    return dataclasses.replace(drawn, units=tuple(dataclasses.replace(own, members=members(own)) for own in drawn.units))


def acts_for(shape: Shape, only: str | None = None) -> list[Fault | Command]:
    """Nobody can predict which of two nodes without an arbitrator wins after an isolation."""
    acts = SENDING if only == Fault.UNREADY.value else [act for act in TRIALS if only in (None, act.value)]
    return [act for act in acts if shape.name in DRAWN_SHAPES and not (act is Fault.ISOLATION and shape.two_node)]


def draw_with_services(seed: int, shape: Shape | None = None, only: str | None = None) -> Plan:
    """`only` makes that fault the only one, or puts an unready standby before each. Otherwise the faults take turns as first."""
    is_unready = only == Fault.UNREADY.value
    shape = shape or random.Random(f"shape {seed}").choice([each for each in SHAPES.values() if acts_for(each, only)])
    dice, acts = Dice(seed, shape), acts_for(shape, only)
    first = acts.pop(seed % len(acts))
    chosen = [first, *dice.sample(acts, min(len(acts), FAULTS_IN_A_ROUND - 1))]
    entangled = [act for act in chosen if act in OF_CHECKS and dice.chance(0.6)]  # Left to chance, few such faults could spread.

    def victims(act: Fault | Command) -> list[str]:
        return [name for name, each in drawn.services.items()
                if TRIALS[act](each) and (act not in entangled or can_spread(drawn, act, name))
                and (not is_unready or can_lack(drawn, shape, name))]
    drawn = design(dice)
    while not all(map(victims, chosen)):
        drawn = design(dice)
    trials = tuple(Step(0, act, seconds=LEAST_SECONDS.get(act, 0), number=dice.randrange(60),
                        resource=dice.choice(victims(act)))
                   for act in chosen)
    # A rest always ends at the same point between two monitors, so each fault waits a little.
    trials = tuple(dataclasses.replace(step, at=round(dice.uniform(0, 4), 1)) for step in trials)
    for step in (each for each in trials if each.act is Fault.CRASHING_PROGRAM):
        drawn = changed(drawn, step.resource, interval=CRASHING_INTERVAL)
    plan = dataclasses.replace(draw(seed, shape, BRIEF), kind=only or KIND, recovery=1, drain=1, promotion=1, latency=0.1,
                               steps=(), design=drawn, trials=trials)
    return with_lacks(plan, 1 if is_unready else 0 if only else LACKING)

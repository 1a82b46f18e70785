"""Draws a plan with chores. A round tells one story, and some stories have a fault at a random moment."""
import dataclasses
import random
from collections.abc import Callable

from chores import KNOWN, SLOW_MONITOR, UNDONE_BY, Chore, Rollout, Task, Update
from draw import Dice
from plan import Anchor, Fault, Plan, Step, Target
from records import CACHE, DB, STORE
from shapes import SHAPES, Shape

UNTIL_REPAIR = 3600
LATER = KNOWN + 3  # Seconds from a fault to a chore whose check must know of it.
MUTANTS = {"unproven": ("--prove", "0"), "quorum": ("--lose-quorum",)}  # Each switches one of the roll's safeguards off.
TWO, ARBITRATED, THREE = (SHAPES[name] for name in ("two", "two-arbitrator", "three"))

Agenda = list[Task | Step]


class Planner(Dice):
    def __init__(self, seed: int, shape: Shape) -> None:
        super().__init__(seed, shape)
        self.home = self.random.choice(shape.members)  # Of the group.

    def toss(self) -> bool:
        return self.random.random() < 0.5

    def node(self) -> str:
        """Mostly the one with the group."""
        return self.random.choice([self.home, self.random.choice(self.shape.members)])

    def other(self, *nodes: str) -> str:
        return self.random.choice([node for node in self.shape.members if node not in nodes])

    def task(self, chore: Chore, node: str = "-", resource: str = "", delay: float = 0) -> Task:
        return Task(chore, node, resource, delay, self.random.randrange(60))

    def undo(self, task: Task, delay: float = 0) -> Task:
        return self.task(UNDONE_BY[task.chore], task.node, task.resource, delay)

    def roll(self, update: Update = Update.GOOD, resource: str = "", node: str = "-", seconds: int = 1, delay: float = 0,
             meanwhile: tuple[Task, ...] = ()) -> Task:
        rollout = Rollout(update, seconds, reboots=self.random.random() < 0.3, abandons=self.toss())
        return dataclasses.replace(self.task(Chore.ROLL, node, resource, delay), rollout=rollout, meanwhile=meanwhile)

    def lasting(self, fault: Fault, node: str, seconds: float = UNTIL_REPAIR) -> Step:
        return Step(0, fault, Target(Anchor.FIRST, self.shape.members.index(node)), seconds)

    def fault(self, within: float) -> Step:
        fault = self.random.choice([Fault.POWER, Fault.POWER, Fault.HANG, Fault.ISOLATION, Fault.CRASH, Fault.SERVICE])
        return self.step(self.seconds(3, within), fault, self.target(), DB if fault is Fault.SERVICE else "")


def good_roll(dice: Planner) -> Agenda:
    """Each node is away for longer than health waits with an alert."""
    return [dice.roll(seconds=11)]


def troubled_roll(dice: Planner) -> Agenda:
    return [dice.fault(30), dice.roll(seconds=4, meanwhile=(dice.task(Chore.APPLY),))]


def bad_roll(update: Update) -> Callable[[Planner], Agenda]:
    """A clone starts on each node that returns, so a roll of a single node must notice its failure too."""
    def story(dice: Planner) -> Agenda:
        resource = "" if update is Update.FAILING else dice.random.choice([DB, DB, DB, STORE, CACHE])
        node = dice.node() if resource in (STORE, CACHE) and dice.toss() else "-"
        return [*[dice.fault(30)] * (dice.random.random() < 0.25), dice.roll(update, resource, node)]
    return story


def voteless_roll(dice: Planner) -> Agenda:
    """The command is typed on the other node, whose own health is good."""
    voteless = dice.node()
    roll = dataclasses.replace(dice.roll(seconds=10, delay=LATER), via=dice.shape.members.index(dice.other(voteless)))
    return [dice.lasting(Fault.VOTELESS, voteless), roll]


def voteless_stop(dice: Planner) -> Agenda:
    """The node that would stay lacks the arbitrator's vote."""
    staying = dice.node()
    task = dice.task(dice.random.choice([Chore.STOP, Chore.STOP, Chore.RESTART, Chore.FENCE]), dice.other(staying), delay=LATER)
    return [dice.lasting(Fault.VOTELESS, staying), task, *([dice.undo(task, 10)] if task.chore is Chore.STOP else [])]


def routine(dice: Planner) -> Agenda:
    """Three chores, none of which costs more than a move. A move comes first, while it is known where the group runs."""
    agenda: Agenda = [dice.fault(30)] if dice.toss() else []
    tasks = [dice.task(Chore.STOP, dice.node()), dice.task(Chore.RESTART, dice.node()), dice.task(Chore.STANDBY, dice.node()),
             dice.task(Chore.MOVE, dice.other(dice.home), DB), dice.task(Chore.FENCE, dice.node()),
             dice.random.choice([dice.task(Chore.DRILL, dice.node()), dice.task(Chore.DRILL, resource=DB)])]
    for task in sorted(dice.random.sample(tasks, 3), key=lambda task: task.chore is not Chore.MOVE):
        agenda += [task, dice.task(Chore.APPLY), dice.undo(task, dice.seconds(0, 4))] if task.chore in UNDONE_BY else [task]
    return agenda


def one_too_many(dice: Planner) -> Agenda:
    """Two administrators each take a node out. That costs quorum or the last node that can run the services."""
    first = dice.task(dice.random.choice([Chore.STOP, Chore.STANDBY]), dice.node())
    second = dice.task(dice.random.choice([Chore.STOP, Chore.STOP, Chore.STANDBY]), dice.other(first.node), delay=2)
    if first.chore is Chore.STANDBY and dice.shape.size == 3:
        first = dataclasses.replace(first, chore=Chore.STOP)
    return [first, second, dice.undo(second, 10), dice.undo(first)]


def stop_during_roll(dice: Planner) -> Agenda:
    away = dice.node()
    stop = dice.task(Chore.STOP, dice.other(away))
    return [dice.roll(node=away, seconds=25, meanwhile=(stop, dice.undo(stop, 10)))]


def nightly_apply(dice: Planner) -> Agenda:
    maintenances = [dice.task(Chore.MAINTENANCE), dice.task(Chore.MAINTENANCE, resource=DB),
                    dice.task(Chore.MAINTENANCE, dice.node())]
    dice.random.shuffle(maintenances)
    return [each for task in maintenances for each in (task, dice.task(Chore.APPLY, delay=1), dice.undo(task, 5))]


def early_ready(dice: Planner) -> Agenda:
    """A maintenance ends while a node is stopped whose services still run, which gets that node fenced."""
    maintenance, stop = dice.task(Chore.MAINTENANCE), dice.task(Chore.STOP, dice.node())
    return [maintenance, stop, dice.undo(maintenance, 2), dice.undo(stop, 10)]


def held_move(dice: Planner) -> Agenda:
    """A node is lost and cannot be fenced, so a service that is moved would stop and not start."""
    lost = dice.other(dice.home)
    move = dice.task(Chore.MOVE, dice.other(dice.home, lost), DB, LATER)
    return [dice.lasting(Fault.FAILING_DEVICE, lost), dice.lasting(Fault.POWER, lost), move, dice.undo(move, 10)]


def cut_off_start(dice: Planner) -> Agenda:
    """A node boots behind a broken network, while the others run the services."""
    node = dice.node()
    return [dice.lasting(Fault.ISOLATION, node), dice.lasting(Fault.POWER, node, 1),
            dice.task(Chore.START_WITHOUT, node, delay=LATER)]


def cold_start(dice: Planner) -> Agenda:
    """After a power cut one node returns. The others are switched on later, one at a time."""
    node = dice.node()
    missing = [each for each in dice.shape.members if each != node]
    return [*(dice.lasting(Fault.POWER, each) for each in missing), dice.lasting(Fault.POWER, node, 1),
            dice.task(Chore.START_WITHOUT, node, delay=LATER), *(dice.task(Chore.START, each) for each in missing)]


@dataclasses.dataclass(frozen=True)
class Story:
    agenda: Callable[[Planner], Agenda]
    shapes: tuple[Shape, ...] = (TWO, ARBITRATED, THREE)


CHORE_STORIES = {
    "good-roll": Story(good_roll),
    "dying-update": Story(bad_roll(Update.DYING)),
    "routine": Story(routine),
    "voteless-roll": Story(voteless_roll, (ARBITRATED,)),
    "one-too-many": Story(one_too_many),
    "unstartable-update": Story(bad_roll(Update.UNSTARTABLE)),
    "nightly-apply": Story(nightly_apply),
    "cut-off-start": Story(cut_off_start),
    "troubled-roll": Story(troubled_roll),
    "voteless-stop": Story(voteless_stop, (ARBITRATED,)),
    "failing-update": Story(bad_roll(Update.FAILING)),
    "early-ready": Story(early_ready),
    "stop-during-roll": Story(stop_during_roll),
    "held-move": Story(held_move, (THREE,)),
    "cold-start": Story(cold_start, (TWO, THREE)),
}


def stories_for(shape: Shape | None, story: str | None) -> list[str]:
    return [name for name, each in CHORE_STORIES.items() if story in (None, name) and shape in (None, *each.shapes)]


def mutated(item: Task | Step, options: tuple[str, ...]) -> Task | Step:
    if isinstance(item, Step) or not item.rollout:
        return item
    return dataclasses.replace(item, rollout=dataclasses.replace(item.rollout, options=options))


def draw_with_chores(seed: int, shape: Shape | None = None, story: str | None = None, mutant: str | None = None) -> Plan:
    """The stories take turns. `shape` and `story` overrule the seed, and must fit. The services are quick, to keep rolls short."""
    stories = stories_for(shape, story)
    story = stories[seed % len(stories)]
    dice = Planner(seed, shape or random.Random(f"shape {seed}").choice(CHORE_STORIES[story].shapes))
    agenda = tuple(mutated(item, MUTANTS[mutant] if mutant else ()) for item in CHORE_STORIES[story].agenda(dice))
    slow = {item.resource: SLOW_MONITOR for item in agenda
            if isinstance(item, Task) and item.rollout and item.rollout.update is Update.DYING}
    choose = dice.random.choice
    return Plan(seed, dice.shape, story, dice.home, dice.node(), recovery=choose([1, 2]), drain=choose([1, 2]), promotion=1,
                latency=choose([0.1, 1]), link=0, steps=(), agenda=agenda, intervals=slow)

"""What a seed decides: the configuration of a pair, and the steps that both products go through."""
import dataclasses
import enum
import random

NODES = ("n1", "n2")
HIGH, LOW = 150, 100
WEIGHT = 60  # More than the gap between the priorities, and never equal to it: a tie would be a race.


class Fault(enum.Enum):
    """It lasts until a step ends it."""
    TRACKER = "a failed tracker"
    WEIGHT = "a failed tracker with a weight"
    CARRIER = "a lost carrier"
    CUT = "a cut"  # The carrier stays.
    PAUSE = "a pause of the machine"  # Its kernel is silent too.
    HANG = "a hang of all processes"  # Its kernel answers.
    POWER = "a power loss"
    STOP = "a stop"


ABSENCES = {Fault.PAUSE, Fault.HANG, Fault.POWER, Fault.STOP}
TRACKERS = {Fault.TRACKER, Fault.WEIGHT}


class Act(enum.Enum):
    BEGIN = "begins"
    END = "ends"
    SLOW_BOOT = "ends with a slow switch port"
    STUTTER = "a pause that is shorter than the timers"
    RELOAD = "a reload with a changed tracker and changed scripts"
    SWAP = "a reload that swaps the priorities"


@dataclasses.dataclass(frozen=True)
class Step:
    act: Act
    node: str
    fault: Fault | None = None
    network: int = 0  # Of a lost carrier.
    others: frozenset[tuple[str, Fault]] = frozenset()  # The other faults that last meanwhile, with their nodes.

    def __str__(self) -> str:
        if self.fault is None:
            return f"{self.act.value}, on {self.node}" if self.act is Act.STUTTER else self.act.value
        link = f" of eth{self.network}" if self.fault is Fault.CARRIER else ""
        others = " and ".join(sorted(f"{fault.value} on {node}" for node, fault in self.others))
        return f"{self.fault.value}{link} on {self.node} {self.act.value}" + (f", during {others}" if others else "")


@dataclasses.dataclass(frozen=True)
class Setup:
    preferred: str = "n1"  # It has the higher priority.
    preempt: bool = True
    backup_preempts: bool = False  # Only the preferred node's file has nopreempt.
    state_master: bool = False  # In the preferred node's file.
    weight: int = 0  # Of a second tracker, if there is one.
    sync_group: bool = False  # With a second instance, on eth1.
    advert_int: int = 1
    script_seconds: float = 0  # How long each notify script runs.
    revision: int = 0  # The number of reloads so far.

    @property
    def master_down(self) -> float:
        """The longest time for which a node listens."""
        return 3 * self.advert_int + 1

    def after(self, step: Step) -> "Setup":
        if step.act not in (Act.RELOAD, Act.SWAP):
            return self
        preferred = other(self.preferred) if step.act is Act.SWAP else self.preferred
        return dataclasses.replace(self, preferred=preferred, revision=self.revision + 1)

    def __str__(self) -> str:
        words = [f"{self.preferred} preferred", "preemption" if self.preempt else "nopreempt" + " there" * self.backup_preempts,
                 "state MASTER" * self.state_master, f"weight {self.weight}" * bool(self.weight), "sync group" * self.sync_group,
                 f"advert_int {self.advert_int}", f"scripts of {self.script_seconds} s" * bool(self.script_seconds)]
        return ", ".join(filter(None, words))


@dataclasses.dataclass(frozen=True)
class Plan:
    seed: int
    setup: Setup
    steps: tuple[Step, ...]

    def title(self) -> str:
        return f"seed {self.seed} ({self.setup})"


def other(node: str) -> str:
    return NODES[1 - NODES.index(node)]


class _Author:
    """Writes steps. At most two faults last at once, and nothing happens to a node while it is absent."""

    def __init__(self, dice: random.Random, setup: Setup) -> None:
        self.dice, self.setup, self.steps = dice, setup, list[Step]()
        self.lasting = {(node, Fault.STOP): 0 for node in NODES}  # With the network of each.

    def add(self, act: Act, node: str, fault: Fault | None = None, network: int = 0) -> None:
        self.steps.append(Step(act, node, fault, network, frozenset(self.lasting) - {(node, fault)}))
        self.setup = self.setup.after(self.steps[-1])

    def absent(self, node: str) -> bool:
        return any((node, fault) in self.lasting for fault in ABSENCES)

    def victim(self) -> str:
        node = self.setup.preferred if self.dice.random() < 0.65 else other(self.setup.preferred)
        return other(node) if self.absent(node) else node

    def begin(self, *choices: Fault) -> None:
        node = self.victim()
        fault = self.dice.choice([each for each in choices if (node, each) not in self.lasting])
        network = self.dice.randrange(2) if fault is Fault.CARRIER and self.setup.sync_group else 0
        self.add(Act.BEGIN, node, fault, network)
        self.lasting[node, fault] = network

    def end(self) -> None:
        node, fault = self.dice.choice([(node, fault) for node, fault in self.lasting if fault in ABSENCES
                                        or not self.absent(node)])
        slow = fault is Fault.POWER and self.dice.random() < 0.7
        self.add(Act.SLOW_BOOT if slow else Act.END, node, fault, self.lasting.pop((node, fault)))

    def go_on(self) -> None:
        chance = self.dice.random()
        if len(self.lasting) == 2 or (self.lasting and chance < 0.6):
            self.end()
        elif chance > 0.85 and all(fault in TRACKERS for _, fault in self.lasting):
            self.add(self.dice.choice([Act.RELOAD, Act.RELOAD, Act.SWAP, Act.STUTTER]), self.victim())
        else:
            self.begin(Fault.TRACKER, Fault.TRACKER, Fault.CARRIER, Fault.CUT, Fault.PAUSE, Fault.POWER, Fault.POWER, Fault.STOP,
                       *[Fault.WEIGHT] * (4 if self.setup.weight else 0))


def draw(seed: int) -> Plan:
    """Both nodes are stopped at first. A hang comes only at the end, because the products may differ for good after it."""
    dice = random.Random(seed)
    preempt = dice.random() < 0.55
    setup = Setup(preferred=dice.choice(NODES), preempt=preempt, state_master=preempt and dice.random() < 0.4,
                  weight=dice.choice([0, 0, 0, -WEIGHT, WEIGHT]), sync_group=dice.random() < 0.3,
                  advert_int=2 if dice.random() < 0.1 else 1, script_seconds=dice.choice([0, 0.1, 0.1, 2]))
    setup = dataclasses.replace(setup, backup_preempts=not preempt and dice.random() < 0.4)
    author, hang = _Author(dice, setup), dice.random() < 0.15
    author.end()
    author.end()
    length = (10 if setup.advert_int == 1 else 7) - 2 * hang
    while len(author.steps) + len(author.lasting) < length:
        author.go_on()
    while author.lasting:
        author.end()
    if hang:
        author.begin(Fault.HANG)
        author.end()
    return Plan(seed, setup, tuple(author.steps))

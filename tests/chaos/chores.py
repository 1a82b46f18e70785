"""The chores of a round: planned work that an administrator does with `crm`, one command after the other."""
import dataclasses
import enum

SLOW_MONITOR = 8  # The interval for a service that an update makes die. node/server then dies 5 s after each start.
KNOWN = 15  # Seconds after which the check before a chore must know of a fault.


class Chore(enum.Enum):
    ROLL = "roll"
    RESUME = "resume"  # Of a halted roll, with a good update.
    STOP = "cluster-stop"
    START = "cluster-start"
    RESTART = "cluster-restart"
    STANDBY = "standby"
    ONLINE = "online"
    MOVE = "move"
    CLEAR = "clear"
    MAINTENANCE = "maintenance"  # Of the node or the resource that it names, or else of the cluster.
    READY = "maintenance-end"
    FENCE = "fence"
    DRILL = "drill"  # It fences the node or kills the resource that it names.
    APPLY = "apply"
    START_WITHOUT = "start-without"  # On the node that it names, and without all other members.


ROLLS = (Chore.ROLL, Chore.RESUME)
UNDONE_BY = {Chore.STOP: Chore.START, Chore.STANDBY: Chore.ONLINE, Chore.MOVE: Chore.CLEAR, Chore.MAINTENANCE: Chore.READY}


class Update(enum.Enum):
    """What node/update does to a node."""
    GOOD = "good"  # It also takes a bad one back.
    DYING = "dying"  # The service dies there after each start.
    UNSTARTABLE = "unstartable"
    FAILING = "failing"  # The command fails, and the services are not affected.


class Ending(enum.Enum):
    DONE = "done"
    REFUSED = "refused"  # The command has failed. A roll has not begun.
    HALTED = "halted"  # A roll needs a person.
    UNKNOWN = "unknown"  # The command had no node to run on, lost it, or did not end in time.


@dataclasses.dataclass(frozen=True)
class Rollout:
    update: Update = Update.GOOD
    seconds: int = 1  # That the update takes.
    reboots: bool = False
    abandons: bool = False  # If the roll halts. Otherwise it is resumed.
    options: tuple[str, ...] = ()  # Of a mutant. The judge does not learn of them.

    def __str__(self) -> str:
        remedy = "abandoned" if self.abandons else "resumed"
        return " ".join([f"with the {self.update.value} update for {self.seconds} s", *["and a reboot"] * self.reboots,
                         *self.options]) + f", {remedy} if it halts"


@dataclasses.dataclass(frozen=True)
class Task:
    chore: Chore
    node: str = "-"  # The one that it names. A roll without one takes all.
    resource: str = ""  # The one that it names, or that a bad update breaks.
    delay: float = 0  # Seconds from the end of the task before it.
    via: int = 0  # Chooses the member that takes the command, unless that must be `node`.
    rollout: Rollout | None = None
    meanwhile: tuple["Task", ...] = ()  # These follow as soon as a roll's first update has begun.

    def __str__(self) -> str:
        words = [f"after {self.delay} s:", self.chore.value, self.resource, self.node.strip("-"), str(self.rollout or "")]
        return " ".join(filter(None, words)) + "".join(f"; meanwhile {task}" for task in self.meanwhile)

"""A round's plan: its cluster, and the faults and commands that meet it. Nothing in it depends on the product."""
import dataclasses
import enum

from chores import Task
from events import Past
from records import What
from services import Design, Lack
from shapes import Shape

SECONDS = 40  # From the beginning of a round to its repair.
HALF_TIME = SECONDS / 2
MIXED = "mixed"  # The kind of a round whose faults are of several kinds.
BRIEF = "brief"  # The kind of a round that has only lone faults within the patience.
TOKEN = 4  # Every round's corosync.conf is written from it.
SILENCE_LIMIT = 2.2 * TOKEN  # With the default `consensus`.
MONITOR_INTERVAL = 3
MONITOR_TIMEOUT = 8
ACTION_TIMEOUT = 12
ROLLOUT_WAIT = 2  # Seconds for which a new instance of the clone must work before the next one stops.
GIVING_UP = 15  # Seconds after an action's timeout at which a daemon with a stuck executor ends.
FAILOVER = 90  # Seconds in which the services must return while a fault is held.
BOOT = 5  # From "power on" to the start of the daemons. Corosync must not be back sooner: docs/guide/providers.md.
WELL_WITHIN = 0.75  # Of a limit. The rest is left for the token's rotation and for a busy machine.


def tolerated(shape: Shape) -> float:
    """The seconds of a pause or a cut that are well within the patience, and so must cost nothing.

    Corosync may give a node up after the token alone. A remote node is lost when its connection's monitor times out.
    """
    if shape.provider == "corosync":
        return WELL_WITHIN * TOKEN
    return WELL_WITHIN * (min(SILENCE_LIMIT, MONITOR_TIMEOUT) if shape.remote else SILENCE_LIMIT)


class Fault(enum.Enum):
    POWER = "power-loss"
    HANG = "hang"
    ISOLATION = "isolation"
    CUT = "cut"
    ONE_WAY = "one-way-cut"
    LINK = "link-cut"
    CRASH = "crash"
    CONTROLLER = "controller-crash"
    EXECUTOR = "executor-crash"
    CRASH_LOOP = "crash-loop"
    RESTART = "restart"
    FULL_DISK = "full-disk"
    SERVICE = "service-crash"
    FAILING_AGENT = "failing-agent"
    HANGING_AGENT = "hanging-agent"
    SLOW_DEVICE = "slow-device"
    FAILING_DEVICE = "failing-device"
    HANGING_DISK = "hanging-disk"
    FAILING_DISK = "failing-disk"
    READ_ONLY_DISK = "read-only-disk"
    STUCK_EXECUTOR = "stuck-executor"
    DEAD_COROSYNC = "dead-corosync"
    SLEEPING_COROSYNC = "sleeping-corosync"
    VOTELESS = "arbitrator-cut"  # The node does not reach the arbitrator. Only draw_chores.py draws it.
    CRASHING_PROGRAM = "crashing-program"  # On one node, it exits some seconds after each start.
    HUNG_SERVER = "hung-server"  # It gets SIGSTOP.
    BROKEN_HOST = "broken-host"  # The service is killed, and cannot start on that node.
    BROKEN_BACKEND = "broken-backend"  # The same on all nodes.
    HOST_FAILS_CHECK = "host-fails-check"  # On one node, the server lives and answers every request with an error.
    BACKEND_FAILS_CHECK = "backend-fails-check"  # The same on all nodes.
    UNREADY = "unready-standby"  # A node lacks something that a service needs. It comes before the fault of a step with a Lack.


SILENCES = (Fault.HANG, Fault.ISOLATION, Fault.CUT, Fault.ONE_WAY)
KILLS = (Fault.CRASH, Fault.CONTROLLER, Fault.EXECUTOR)
SICK_DISKS = (Fault.HANGING_DISK, Fault.FAILING_DISK, Fault.READ_ONLY_DISK)
OF_COROSYNC = (Fault.DEAD_COROSYNC, Fault.SLEEPING_COROSYNC)
SICKNESSES = (*SICK_DISKS, Fault.STUCK_EXECUTOR, *OF_COROSYNC)  # Only draw_sickness.py draws them.
OF_CHECKS = (Fault.HOST_FAILS_CHECK, Fault.BACKEND_FAILS_CHECK)
OF_BACKENDS = (Fault.BROKEN_BACKEND, Fault.BACKEND_FAILS_CHECK)
# Only for drawn services.
OF_SERVICES = (Fault.CRASHING_PROGRAM, Fault.HUNG_SERVER, Fault.BROKEN_HOST, Fault.BROKEN_BACKEND, *OF_CHECKS)
SEPARATIONS = (*SILENCES, *OF_COROSYNC)  # The other nodes do not hear the node.
BROKEN_STOPS = ("main-only", "group-only")  # The mutants of node/Process. They end the main process, or its process group.
BY_COMMAND = "by-command"  # The detail of a RESTART that a chore has made.


class Command(enum.Enum):
    STANDBY = "standby"
    BAN = "ban"  # Of the group, or of the primary.
    STOP = "stop"
    RECONFIGURE = "reconfigure"
    CLEANUP = "cleanup"
    REFRESH = "refresh"
    CHANGE = "change"  # One that is looked for at the end.
    # Only draw_restarts.py draws the rest.
    RESTART = "resource-restart"
    RESTART_ON = "instance-restart"  # On one node.
    ROLLING = "rolling-restart"
    ROLLOUT = "rollout"  # A new parameter for the clone.
    BAD_VERSION = "bad-version"  # A parameter with which the clone cannot start, until it is undone.


WATCHING = (Command.RESTART, Command.RESTART_ON, Command.ROLLING, Command.ROLLOUT)  # They wait for the cluster, and may be killed.
USUAL_COMMANDS = [command for command in Command if command not in (*WATCHING, Command.BAD_VERSION)]
UNTARGETED = (Fault.SLOW_DEVICE, Fault.FAILING_DEVICE, Command.STOP, Command.RECONFIGURE, Command.CLEANUP, Command.REFRESH,
              Command.CHANGE, Command.RESTART, Command.ROLLING, Command.ROLLOUT, Command.BAD_VERSION)


class Anchor(enum.Enum):
    FIRST = "n1"
    GROUP = "the group's node"
    PRIMARY = "the primary's node"
    ACTOR = "that node"  # Where the trigger was seen.
    VICTIM = "the fencing's target"


@dataclasses.dataclass(frozen=True)
class Target:
    """A node by its role when the step is due, so that a step hits the same thing wherever a product has put it."""
    anchor: Anchor = Anchor.FIRST
    shift: int = 0  # So many nodes further.

    def __str__(self) -> str:
        return self.anchor.value + (f" + {self.shift}" if self.shift else "")


@dataclasses.dataclass(frozen=True)
class Trigger:
    """The step waits for the first such record after its time, and then for `delay` seconds."""
    what: What
    subject: str = ""  # Any, if it is empty.
    delay: float = 0.3


@dataclasses.dataclass(frozen=True)
class Step:
    at: float
    act: Fault | Command
    target: Target = Target()
    seconds: float = 0  # Until it is undone, or until a command that watches gets SIGKILL.
    resource: str = ""
    action: str = ""
    number: int = 0  # Chooses the other end of a cut, the member that takes a command, or the pace of a fault.
    trigger: Trigger | None = None
    lack: Lack | None = None  # Of the standbys of a drawn service.

    def __str__(self) -> str:
        words = [f"{self.at:5.1f} s:", self.act.value, self.resource, self.action]
        words += [] if self.act in UNTARGETED else [f"on {self.target}"]
        words += [f"{'killed after' if self.act in WATCHING else 'for'} {self.seconds} s"] if self.seconds else []
        words += [f"once {self.trigger.subject or 'a fencing'} is {self.trigger.what.value}"] if self.trigger else []
        return " ".join(filter(None, words))


@dataclasses.dataclass(frozen=True)
class App:
    """The program with workers that ocf:systole:Process runs."""
    linger: int  # Seconds for which its slow worker outlives SIGTERM.
    broken_stop: str = ""  # One of BROKEN_STOPS.


@dataclasses.dataclass(frozen=True)
class Restarts:
    """The round has restarts, and a new parameter for the clone is a rollout."""
    in_turns: bool = True  # A mutant switches the rollouts off, and the judge does not learn of it.


@dataclasses.dataclass(frozen=True)
class Plan:
    seed: int
    shape: Shape
    kind: str  # Of all its faults, or MIXED or BRIEF.
    group_home: str
    primary_home: str
    # Seconds that the services and the fence device need.
    recovery: int
    drain: int
    promotion: int
    latency: float
    link: int  # The one that link cuts affect. Two different ones could add up to a whole cut.
    steps: tuple[Step, ...]
    past: Past | None = None  # `shape` is the one that the cluster has after it.
    # Chores in their order. A fault among them strikes `at` seconds after the chore before it has ended.
    agenda: tuple[Task | Step, ...] = ()
    intervals: dict[str, float] = dataclasses.field(default_factory=dict)  # Of the monitors that do not have the usual one.
    app: App | None = None
    restarts: Restarts | None = None
    design: Design = Design()  # The drawn services.
    trials: tuple[Step, ...] = ()  # Their faults. Each hits its resource or a node of that, `at` seconds after a rest.
    examines: bool = True  # A mutant switches the examination of standbys off, and the judge does not learn of it.

    def has(self, faults: tuple[Fault, ...]) -> bool:
        return any(step.act in faults for step in self.steps)

    @property
    def hosts(self) -> Shape:
        """What the lab must have."""
        return self.past.hosts if self.past else self.shape

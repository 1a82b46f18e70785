"""The past of a round: what administrators do to the hosts and to corosync.conf before the round's faults begin."""
import dataclasses
import enum

from shapes import Shape

NAME = "production"  # Of every cluster with a past, until it is renamed.
MANY_CHANGES = 520  # Nodes compare their last 512 versions.
OLD_AGE = 11100  # Changes in an old journal. The commands see its newest 10,000 entries.


class Disk(enum.Enum):
    """What is done to the state of a stopped node."""
    KEPT = "keeps its state"
    EMPTY_JOURNAL = "has its journal truncated"
    NO_JOURNAL = "loses its journal"
    BLANK = "loses all its state"
    NO_EXPORT = "loses its cib.xml"
    BACKUP = "gets its state from the beginning of the round"
    CLONE = "gets the state of another member"
    FOREIGN = "gets the state of a trial cluster"


@dataclasses.dataclass(frozen=True)
class Setup:
    """What is in /etc/corosync. The key and the arbitrator have numbers, which rise when they are replaced."""
    shape: Shape
    name: str = NAME
    uuid: str = ""
    key: int = 0
    arbitrator: int = 0

    def __str__(self) -> str:
        arbitrator = f", arbitrator {self.arbitrator}" * self.shape.arbitrator
        return f"{self.shape.name}, named {self.name}, uuid {self.uuid or 'none'}, key {self.key}{arbitrator}"


@dataclasses.dataclass(frozen=True)
class Trial:
    """A cluster that a host once formed alone. Its starts and its admin_epoch can make its CIB look like the newer one."""
    name: str
    uuid: str
    starts: int
    admin_epoch: int
    export: bool  # Its cib.xml is still there.


@dataclasses.dataclass(frozen=True)
class Event:
    kind: str
    setup: Setup  # After the event.
    resting: bool  # The whole cluster is down for it. Otherwise only `nodes` are.
    abrupt: bool  # They lose power, and are not stopped in order.
    nodes: tuple[str, ...] = ()
    disk: Disk = Disk.KEPT
    trial: Trial | None = None
    changes: int = 1  # Committed while `nodes` are down, or before the cluster rests.
    lead: float = 0  # After a rest, `nodes` start so many seconds before the others. It may be negative.
    blow: str = ""  # A fault that strikes the returning node,
    delay: float = 0  # so many seconds after the start of its daemon.
    tidy: bool = False  # A removed node is also deleted from the CIB.
    twin_of: str = ""  # A clone of this running node is started on a spare host.

    def __str__(self) -> str:
        words = [f"{self.kind} while the cluster {'rests' if self.resting else 'runs'}"]
        words += ["after a power loss"] * (self.abrupt and (self.resting or bool(self.nodes)))
        words += [f"{node} {self.disk.value}" for node in self.nodes]
        words += [f"{self.trial}"] * bool(self.trial) + [f"changes: {self.changes}"] + [f"lead: {self.lead} s"] * bool(self.lead)
        words += [f"{self.blow} after {self.delay} s"] * bool(self.blow) + ["deleted from the CIB"] * self.tidy
        words += [f"of {self.twin_of}"] * bool(self.twin_of)
        return f"{'; '.join(words)}. Then: {self.setup}"


@dataclasses.dataclass(frozen=True)
class Past:
    setup: Setup  # At the beginning.
    old: bool  # The first members begin with a journal of OLD_AGE changes.
    events: tuple[Event, ...]

    @property
    def hosts(self) -> Shape:
        """The lab: every host that is a member at some time, and then one for a twin."""
        largest = max((each.shape for each in (self.setup, *(event.setup for event in self.events))), key=lambda each: each.size)
        spare = any(event.twin_of for event in self.events)
        return dataclasses.replace(largest, size=largest.size + spare, arbitrator=False)

    def lines(self) -> list[str]:
        return [f"At first: {self.setup}{', with an old journal' * self.old}", *map(str, self.events)]

"""The services that a seed draws beside the usual ones: what they are, and how they are tied to each other."""
import dataclasses
import enum
from collections.abc import Iterator

Attributes = dict[str, object]  # As the CIB names them.


class Agent(enum.Enum):
    PROCESS = "ocf:systole:Process"
    SCRIPT = "ocf:chaos:Service"
    ADDRESS = "ocf:systole:IPaddr2"


class Form(enum.Enum):
    SINGLE = "single"
    CLONE = "clone"
    PROMOTABLE = "promotable"


class Need(enum.Enum):
    """What a `Process` with files of its own must find on a node. The value is its name there."""
    PROGRAM = "responder"
    DIRECTORY = "work"
    FILE = "settings.conf"  # It is among the arguments.


@dataclasses.dataclass(frozen=True)
class Lack:
    need: Need
    everywhere: bool  # On all nodes that do not run the service, or else on the one to which it would go.

    def __str__(self) -> str:
        return f"while {'all other nodes lack' if self.everywhere else 'one node lacks'} its {self.need.name.lower()}"


@dataclasses.dataclass(frozen=True)
class Check:
    timeout: int
    failures: int


@dataclasses.dataclass(frozen=True)
class Service:
    """A primitive: an address, or else node/responder."""
    name: str
    agent: Agent
    number: int
    interval: int  # Of its monitor.
    check: Check | None = None
    recovery: int = 0  # Seconds from its start until it answers.
    drain: int = 0  # Seconds from SIGTERM until it ends.
    has_files: bool = False  # Each node has its own copy of every Need.

    def path(self, need: Need) -> str:
        return f"/srv/{self.name}/{need.value}"

    @property
    def port(self) -> int:
        return 8100 + self.number

    @property
    def address(self) -> str:
        return f"10.77.0.{110 + self.number}"


@dataclasses.dataclass(frozen=True)
class Unit:
    """What constraints name. Several members are a group, also inside a clone."""
    name: str
    form: Form
    members: tuple[Service, ...]
    meta: Attributes = dataclasses.field(default_factory=dict)


@dataclasses.dataclass(frozen=True)
class Constraint:
    tag: str
    attributes: Attributes


@dataclasses.dataclass(frozen=True)
class Design:
    units: tuple[Unit, ...] = ()
    constraints: tuple[Constraint, ...] = ()

    @property
    def services(self) -> dict[str, Service]:
        return {service.name: service for unit in self.units for service in unit.members}

    def unit_of(self, name: str) -> Unit:
        return next(unit for unit in self.units for service in unit.members if service.name == name)

    def has_primary(self, name: str) -> bool:
        return self.unit_of(name).form is Form.PROMOTABLE

    def lines(self) -> Iterator[str]:
        for unit in self.units:
            yield f"{unit.form.value} {unit.name} {unit.meta}"
            yield from (f"  {service}" for service in unit.members)
        yield from (f"{each.tag} {each.attributes}" for each in self.constraints)

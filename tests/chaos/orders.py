"""The commands of a round that have asked for a restart or a rollout, as the records tell them."""
import dataclasses
import enum
import math

from plan import Command
from records import Record, What

IN_TURNS = (Command.ROLLOUT, Command.ROLLING)


class Exit(enum.Enum):
    SUCCESS = "success"
    FAILURE = "failure"
    KILLED = "killed"  # Also if it had no node to run on, or has not ended.


@dataclasses.dataclass(frozen=True)
class Order:
    command: Command
    resource: str
    nodes: tuple[str, ...]  # All, if it is empty.
    begin: float
    end: float
    exit: Exit

    def __str__(self) -> str:
        return f"the {self.command.value} of {self.resource}" + "".join(f" on {node}" for node in self.nodes)


def orders(records: list[Record]) -> list[Order]:
    returns = {each.detail.split()[0]: each for each in records if each.what is What.RETURNED}
    found = []
    for record in (each for each in records if each.what is What.REQUESTED):
        number, resource = record.detail.split()
        last = returns.get(number)
        found.append(Order(Command(record.subject), resource, () if record.node == "-" else (record.node,), record.time,
                           last.time if last else math.inf, Exit(last.detail.split()[1]) if last else Exit.KILLED))
    return found

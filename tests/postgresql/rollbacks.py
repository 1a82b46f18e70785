"""Which acknowledged rows a database owes its clients after an administrator has given some up. Pure."""
import dataclasses
from collections.abc import Collection, Iterable, Mapping, Sequence

from lab.write_judge import Offence, Violation, Write, missing_rows


@dataclasses.dataclass(frozen=True)
class Rollback:
    """A restore to an earlier state. The times are on the clients' clock, and that state lies between the first two."""
    earliest: float
    latest: float
    stopped: float  # By then the database that was given up had stopped.

    def excuses(self, write: Write) -> bool:
        return write.acknowledged >= self.earliest and write.sent <= self.stopped

    def removes(self, write: Write) -> bool:
        return write.sent > self.latest and write.acknowledged <= self.stopped


def owed(writes: Iterable[Write], rollbacks: Sequence[Rollback]) -> list[Write]:
    return [write for write in writes if not any(each.excuses(write) for each in rollbacks)]


def undone(writes: Iterable[Write], rollbacks: Sequence[Rollback], rows: Mapping[str, Collection[int]]) -> list[Violation]:
    """`rows` has the numbers on each node. One that a restore has removed shows that the former database has prevailed."""
    removed = [write.number for write in writes if any(each.removes(write) for each in rollbacks)]
    return [Violation(Offence.UNDONE, f"{node} has {len(back)}, from row {back[0]} to row {back[-1]}")
            for node, numbers in rows.items() if (back := [number for number in removed if number in numbers])]


def archive_faults(writes: Sequence[Write], rollbacks: Sequence[Rollback], rows: Collection[int]) -> list[Violation]:
    """A backup has these rows after its recovery to the end of the archive. PostgreSQL takes a hole for that end."""
    restored = {"the restored backup": rows}
    return [Violation(Offence.HOLE, each.text)
            for each in missing_rows(owed(writes, rollbacks), restored) + undone(writes, rollbacks, restored)]

"""Judges what a Writer was told beside the rows that the servers return. It knows nothing of the cluster or its agents."""
import collections
import dataclasses
import enum
import itertools
from collections.abc import Collection, Iterable, Mapping


class Offence(enum.Enum):
    LOST = "acknowledged rows are missing"
    TWO_WRITERS = "two nodes acknowledged writes at once"
    STALE = "a stale replica acknowledged writes"
    NO_SERVICE = "writes did not resume during a single fault"
    UNSETTLED = "the replicas do not all stream"
    FALSE_HEALTH = "health or the status contradicts what the clients saw"
    HARM = "a stall that would have passed cost a node or the primary"
    HOLE = "a backup cannot be recovered to the end of the archive"
    UNDONE = "rows are back that a restore has given up"
    IMPOSTOR = "a copy of the database has taken a member's place"
    BLOAT = "vacuum keeps dead rows although health passes"
    UNHEALTHY = "health still fails after its advice was followed"
    SETTING = "a changed setting is not in force, or has cost a restart"


@dataclasses.dataclass(frozen=True)
class Violation:
    offence: Offence
    text: str


@dataclasses.dataclass(frozen=True)
class Write:
    """One that was acknowledged. The commit happened between the two times, which are on the clients' one clock."""
    number: int
    sent: float
    acknowledged: float
    node: str
    timeline: int = 0  # 0 if the store does not tell.
    through_address: bool = False
    session: int = 0  # Each use of a server, until its first failure, has a number of its own.


def lost(writes: Iterable[Write], rows: Collection[int]) -> list[Write]:
    """A row that was never acknowledged may be there or not."""
    return [write for write in writes if write.number not in rows]


def missing_rows(writes: Iterable[Write], rows: Mapping[str, Collection[int]]) -> list[Violation]:
    """`rows` has the numbers on each node."""
    found, writes = [], list(writes)
    for node, numbers in rows.items():
        if gone := lost(writes, numbers):
            found.append(Violation(Offence.LOST, f"{node} lacks {len(gone)}, from row {gone[0].number} ({_origin(gone[0])}) "
                                                 f"to row {gone[-1].number} ({_origin(gone[-1])})"))
    return found


def two_writers(writes: Iterable[Write]) -> list[Violation]:
    """Two primaries overlap if each has acknowledged a write that was sent after the other's first acknowledgement.

    A node that is promoted again has a new timeline, and counts as another primary. An acknowledgement that only arrives late
    proves no overlap; if its row did not reach the next primary, missing_rows() finds it.
    """
    by_primary = collections.defaultdict(list)
    for write in writes:
        by_primary[write.node, write.timeline].append(write)
    spans = [(min(own, key=lambda write: write.acknowledged), max(own, key=lambda write: write.sent))
             for own in by_primary.values()]
    return [Violation(Offence.TWO_WRITERS, f"{_origin(first)} from row {first.number} to row {last.number}, and "
                                           f"{_origin(other_first)} from row {other_first.number} to row {other_last.number}")
            for (first, last), (other_first, other_last) in itertools.combinations(spans, 2)
            if last.sent > other_first.acknowledged and other_last.sent > first.acknowledged]


def stale_writers(writes: Iterable[Write], stale: Collection[str], since: float) -> list[Violation]:
    """The nodes in `stale` have lacked acknowledged rows since that time."""
    counts = collections.Counter(write.node for write in writes if write.node in stale and write.sent > since)
    return [Violation(Offence.STALE, f"{node} acknowledged {count}") for node, count in counts.items()]


def longest_gap(writes: Iterable[Write], *moments: float) -> float:
    """The longest time between two acknowledgements. The `moments`, such as the ends of an observation, count like them."""
    times = sorted([*moments, *(write.acknowledged for write in writes)])
    return max(later - earlier for earlier, later in itertools.pairwise(times))


def _origin(write: Write) -> str:
    return f"{write.node} on timeline {write.timeline}" if write.timeline else write.node

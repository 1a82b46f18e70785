"""What a seed decides beforehand: the cluster, and the stories that it goes through."""
import dataclasses
import enum
import itertools
import random

from lab.postgresql.archiver import Archiver
from lab.postgresql.installation import RELEASES, Installation


class Shape(enum.Enum):
    TWO = "two"  # two_node, which implies wait_for_all.
    TWO_EAGER = "two-eager"  # two_node without wait_for_all: a node that boots alone has quorum.
    TWO_ARBITRATOR = "two-arbitrator"
    THREE = "three"


class Story(enum.Enum):
    SINGLE = "single"
    OVERLAP = "overlap"
    BLACKOUT = "blackout"
    FULL_STOP = "full-stop"
    PROMOTION = "promotion"
    REWIND = "rewind"
    COPY = "copy"
    OUTRUN = "outrun"
    STALE = "stale"
    SICK = "sick"
    STALL = "stall"


class Task(enum.Enum):
    """A story that only a round with an administrator has."""
    RESTORE = "restore"
    RESTORE_TEST = "restore-test"
    OUTSIDER = "outsider"
    BACKLOG = "backlog"
    SNAPSHOT = "snapshot"
    TYPO = "typo"
    RECONFIGURE = "reconfigure"
    REPORT = "report"
    SLOTS = "slots"


class Chore(enum.Enum):
    """The administrator begins it just before a story, and it lasts through the story's faults."""
    BACKUP = "backup"
    SLOW_ARCHIVE = "slow archive"
    FAILING_ARCHIVE = "failing archive"
    OUTSIDE_REPLICA = "outside replica"
    LONG_QUERY = "long query"
    SLOT = "slot"
    SETTING = "setting"
    PARAMETER = "parameter"


STORIES_IN_A_ROUND = 3
DISK_TIMEOUT = 20  # Seconds. It is the least that the agent accepts.
OWN_SETTINGS = "/etc/postgresql/own.conf"  # The file in which the administrator changes a node's settings.
_WEIGHTS = {Story.SINGLE: 3, Story.OVERLAP: 3, Story.PROMOTION: 3, Story.REWIND: 2, Story.COPY: 2, Story.STALE: 2,
            Story.SICK: 4}
_TASK_WEIGHTS = {Task.RESTORE: 6, Task.RESTORE_TEST: 4, Task.BACKLOG: 6, Task.SNAPSHOT: 5, Task.TYPO: 4}
_BESIDE_TASKS = (Chore.OUTSIDE_REPLICA, Chore.SLOT, Chore.PARAMETER)  # The others would change what a task may expect.
_SHAPES = (Shape.TWO, Shape.THREE, Shape.TWO_EAGER, Shape.THREE, Shape.TWO_ARBITRATOR)


@dataclasses.dataclass(frozen=True)
class Plan:
    seed: int
    shape: Shape
    installation: Installation
    strict: bool
    stories: tuple[Story | Task, ...]
    chores: tuple[tuple[Chore, ...], ...] = ()  # For each story, if the round has an administrator.

    def parameters(self) -> dict[str, str]:
        return ({"disk_timeout": f"{DISK_TIMEOUT}s"} | ({"replication": "strict"} if self.strict else {})
                | ({"wal_limit": "8MB"} if Story.OUTRUN in self.stories else {}))

    def title(self) -> str:
        archiver = f", {self.installation.archiver.value}" if self.installation.archiver else ""
        turns = (" + ".join(each.value for each in (story, *chores))
                 for story, chores in itertools.zip_longest(self.stories, self.chores, fillvalue=()))
        return (f"seed {self.seed} ({self.shape.value}, PostgreSQL {self.installation.version}{', strict' * self.strict}"
                f"{archiver}: {', '.join(turns)})")


def _installation(seed: int, dice: random.Random, segment: int, more: str = "", archiver: Archiver | None = None) -> Installation:
    settings = f"shared_buffers = 8MB\nmin_wal_size = {2 * segment}MB\nmax_wal_size = {6 * segment}MB\n"
    return Installation(list(RELEASES)[seed % len(RELEASES)], dice.random() < 0.6, segment, settings + more, archiver)


def draw(seed: int, only: Story | None = None) -> Plan:
    """Any ten seeds in a row have each shape with each version of PostgreSQL."""
    dice = random.Random(seed)
    stories = [only] if only else dice.choices(list(Story), [_WEIGHTS.get(story, 1) for story in Story], k=STORIES_IN_A_ROUND)
    segment = 16 if dice.random() < 0.15 and Story.OUTRUN not in stories else 1
    installation = _installation(seed, dice, segment)
    strict = dice.random() < 0.15 and Story.STALE not in stories  # A strict primary never goes on alone.
    return Plan(seed, _SHAPES[seed % len(_SHAPES)], installation, strict, tuple(stories))


def draw_with_administrator(seed: int, only: Story | Task | None = None) -> Plan:
    """It has the shape and the version that draw() gives this seed."""
    dice = random.Random(f"administrator {seed}")
    weights: dict[Story | Task, int] = {story: _WEIGHTS.get(story, 1) for story in Story}
    weights.update((task, _TASK_WEIGHTS.get(task, 3)) for task in Task)
    stories = [only] if only else dice.choices(list(weights), list(weights.values()), k=STORIES_IN_A_ROUND)
    chores = [tuple(dice.sample(list(Chore), 2) if isinstance(story, Story) else dice.sample(_BESIDE_TASKS, dice.randint(0, 1)))
              for story in stories]
    drawn = {*stories, *itertools.chain(*chores)}
    feedback = dice.random() < 0.5 or Task.SLOTS in drawn
    settings = (f"hot_standby_feedback = {'on' if feedback else 'off'}\nwal_receiver_status_interval = 1s\n"
                + "wal_level = logical\n" * bool(drawn & {Task.SLOTS, Chore.SLOT})
                + "max_standby_streaming_delay = -1\n" * bool(drawn & {Task.REPORT, Chore.LONG_QUERY})
                + f"include_if_exists = '{OWN_SETTINGS}'\n")
    installation = _installation(seed, dice, 1, settings, dice.choice(list(Archiver)))
    # A replica whose replay is blocked cannot follow a new primary, and a strict one would wait for it.
    strict = dice.random() < 0.15 and not drawn & {Story.STALE, Task.REPORT, Chore.LONG_QUERY}
    return Plan(seed, _SHAPES[seed % len(_SHAPES)], installation, strict, tuple(stories), tuple(chores))

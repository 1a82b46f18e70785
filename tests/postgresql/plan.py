"""What a seed decides beforehand: the cluster, and the stories that it goes through."""
import dataclasses
import enum
import random

from .installation import RELEASES, Installation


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


STORIES_IN_A_ROUND = 3
DISK_TIMEOUT = 20  # Seconds. It is the least that the agent accepts.
_WEIGHTS = {Story.SINGLE: 3, Story.OVERLAP: 3, Story.PROMOTION: 3, Story.REWIND: 2, Story.COPY: 2, Story.STALE: 2,
            Story.SICK: 4}
_SHAPES = (Shape.TWO, Shape.THREE, Shape.TWO_EAGER, Shape.THREE, Shape.TWO_ARBITRATOR)


@dataclasses.dataclass(frozen=True)
class Plan:
    seed: int
    shape: Shape
    installation: Installation
    strict: bool
    stories: tuple[Story, ...]

    def parameters(self) -> dict[str, str]:
        return ({"disk_timeout": f"{DISK_TIMEOUT}s"} | ({"replication": "strict"} if self.strict else {})
                | ({"wal_limit": "8MB"} if Story.OUTRUN in self.stories else {}))

    def title(self) -> str:
        return (f"seed {self.seed} ({self.shape.value}, PostgreSQL {self.installation.version}{', strict' * self.strict}: "
                f"{', '.join(story.value for story in self.stories)})")


def draw(seed: int, only: Story | None = None) -> Plan:
    """Any ten seeds in a row have each shape with each version of PostgreSQL."""
    dice = random.Random(seed)
    stories = [only] if only else dice.choices(list(Story), [_WEIGHTS.get(story, 1) for story in Story], k=STORIES_IN_A_ROUND)
    segment = 16 if dice.random() < 0.15 and Story.OUTRUN not in stories else 1
    settings = f"shared_buffers = 8MB\nmin_wal_size = {2 * segment}MB\nmax_wal_size = {6 * segment}MB\n"
    installation = Installation(list(RELEASES)[seed % len(RELEASES)], dice.random() < 0.6, segment, settings)
    strict = dice.random() < 0.15 and Story.STALE not in stories  # A strict primary never goes on alone.
    return Plan(seed, _SHAPES[seed % len(_SHAPES)], installation, strict, tuple(stories))

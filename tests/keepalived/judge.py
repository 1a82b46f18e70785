"""Compares what keepalived and Systole did in one step. departures.py has the differences that are accepted."""
import dataclasses
import enum
import itertools
import math
from collections.abc import Iterator

from files import LOWER_HEARD
from plan import HIGH, LOW, NODES, Act, Fault, Setup, Step

CLEARLY = 0.2  # Seconds. What is closer than this under keepalived has no order.
SOONER, LATER = 0.5, 3.0  # Seconds by which Systole's wait may differ from keepalived's.
TRACKER_INTERVAL = 1.0


@dataclasses.dataclass(frozen=True)
class Script:
    """One run of a notify script."""
    node: str
    owner: str  # An instance or the sync group.
    hook: str
    arguments: tuple[str, ...]  # One from the file, and then those that the product adds.
    began: float
    ended: float = math.inf
    saw_address: bool = False

    @property
    def state(self) -> str:
        return "".join(self.arguments[3:4]) if self.hook == "notify" else self.hook.removeprefix("notify_").upper()

    @property
    def series(self) -> "Series":
        return Series(self.node, self.owner, self.hook if self.hook in ("notify", LOWER_HEARD) else "notify_STATE")

    def __str__(self) -> str:
        return f"{self.node}'s {self.hook} of {self.owner}" + (f" for {self.state}" if self.hook == "notify" else "")


@dataclasses.dataclass(frozen=True, order=True)
class Series:
    """Scripts that come in a fixed order. keepalived starts those of different series side by side."""
    node: str
    owner: str
    hooks: str

    def __str__(self) -> str:
        return f"{self.node}'s {self.hooks} of {self.owner}"


def scripts_in(trace: str) -> list[Script]:
    lines = [line.split() for line in trace.split("\n")[:-1]]
    ends = {(words[1], words[2]): float(words[3]) for words in lines if words[0] == "end"}
    return sorted((Script(node, owner, hook, tuple(arguments), float(began), ends.get((began, node), math.inf), address == "held")
                   for _, began, node, address, owner, hook, *arguments in (words for words in lines if words[0] == "begin")),
                  key=lambda script: script.began)


@dataclasses.dataclass(frozen=True)
class Outcome:
    """What one product did in one step."""
    began: float
    scripts: tuple[Script, ...]
    holders: dict[str, tuple[str, ...]]  # At rest, by instance.
    moves: dict[tuple[str, str], tuple[str, ...]]  # By node and instance: each time that its address was added or removed.
    reached: frozenset[str]  # The instances whose addresses a client reaches at rest.

    def of(self, series: Series) -> list[Script]:
        return [script for script in self.scripts if script.series == series]

    def states(self, series: Series) -> tuple[str, ...]:
        return tuple(script.state for script in self.of(series))

    def __str__(self) -> str:
        """Without the scripts for single states, which come with the general one."""
        shown = [f"{script.began - self.began:.2f} {script.node} {script.owner} {' '.join(script.arguments[3:]) or script.state}"
                 for script in self.scripts if script.hook in ("notify", LOWER_HEARD)]
        held = (f"{name} on {' and '.join(nodes) or 'no node'}" for name, nodes in self.holders.items())
        return f"{', '.join(shown) or 'no script'}; {', '.join(held)}"


@dataclasses.dataclass(frozen=True)
class Scene:
    setup: Setup
    step: Step
    theirs: Outcome
    ours: Outcome
    earlier: "Scene | None" = None
    control: bool = False  # Both are keepalived's.

    def held_before(self, product: str) -> tuple[str, ...]:
        """`product` is "theirs" or "ours"."""
        return getattr(self.earlier, product).holders["A"] if self.earlier else ()

    def last_states(self, product: str) -> dict[Series, str]:
        """What the scripts have been told last, in this step or before."""
        told = {script.series: script.state for script in getattr(self, product).scripts if script.hook != LOWER_HEARD}
        return (self.earlier.last_states(product) if self.earlier else {}) | told

    def ends_alike(self) -> bool:
        return self.theirs.holders == self.ours.holders and self.last_states("theirs") == self.last_states("ours")


class Kind(enum.Enum):
    HOLDERS = "holders"
    MOVES = "moves"
    UNREACHED = "unreached"
    STATES = "states"
    ARGUMENTS = "arguments"
    NO_ADDRESS = "address"
    ORDER = "order"
    OVERLAP = "overlap"
    SHORT_WAIT = "short wait"
    LONG_WAIT = "long wait"
    WINNER = "winner"


@dataclasses.dataclass(frozen=True)
class Difference:
    kind: Kind
    text: str
    series: Series | None = None
    theirs: tuple[str, ...] = ()  # The holders, states or arguments.
    ours: tuple[str, ...] = ()

    def __str__(self) -> str:
        return f"{self.kind.value}: {self.text}"


def _unequal(kind: Kind, what: object, theirs: tuple[str, ...], ours: tuple[str, ...],
             series: Series | None = None) -> Iterator[Difference]:
    if theirs != ours:
        yield Difference(kind, f"{what}: {' '.join(theirs) or 'none'} under keepalived, {' '.join(ours) or 'none'} under Systole",
                         series, theirs, ours)


def _order(twins: list[tuple[Script, Script]]) -> Iterator[Difference]:
    for (first, our_first), (second, our_second) in itertools.permutations(twins, 2):
        if first.began + CLEARLY < second.began and our_second.began < our_first.began:
            yield Difference(Kind.ORDER, f"{second} began before {first}", second.series)
        elif second.state == "MASTER" and first.ended + CLEARLY < second.began and our_second.began < our_first.ended:
            yield Difference(Kind.OVERLAP, f"{second} began while {first} ran", second.series)


def _wait(scene: Scene, series: Series) -> Iterator[Difference]:
    """From BACKUP to MASTER. A node whose weight returns runs no BACKUP, so there the wait counts from the repair."""
    states, outcomes = scene.theirs.states(series), (scene.theirs, scene.ours)
    if states[-2:] == ("BACKUP", "MASTER"):
        theirs, ours = (each.of(series)[-1].began - each.of(series)[-2].began for each in outcomes)
        chance = 0.0
    elif states == ("MASTER",) and (scene.step.act, scene.step.fault) == (Act.END, Fault.WEIGHT):
        theirs, ours = (each.of(series)[-1].began - each.began for each in outcomes)
        chance = TRACKER_INTERVAL + scene.setup.advert_int  # The phases of the tracker and of the advertisements.
    else:
        return
    if not theirs - SOONER - chance <= ours <= theirs + LATER + chance:
        yield Difference(Kind.SHORT_WAIT if ours < theirs else Kind.LONG_WAIT,
                         f"{series}: MASTER after {theirs:.1f} s under keepalived, {ours:.1f} s under Systole", series)


def winner_of_split(scene: Scene) -> str | None:
    """The node that keeps Systole's address, if both nodes had it and they have met in this step."""
    kept = scene.ours.holders["A"]
    met = scene.step.act is Act.END and scene.step.fault in (Fault.CUT, Fault.PAUSE, Fault.HANG)
    return kept[0] if met and scene.held_before("ours") == NODES and len(kept) == 1 else None


def _winner(scene: Scene) -> Iterator[Difference]:
    """keepalived tells the winner once for each advertisement of the loser that it happens to hear. Systole must tell it once."""
    if (winner := winner_of_split(scene)) and not scene.control:
        for series in (Series(winner, owner, LOWER_HEARD) for owner in scene.ours.holders):
            if (runs := len(scene.ours.of(series))) != 1:
                yield Difference(Kind.WINNER, f"{series} ran {runs} times after that node had won a split", series)


def _announcements(scene: Scene) -> Iterator[Difference]:
    """A new MASTER must draw the clients to itself. So must the winner of a split, though keepalived's does that only by chance."""
    new_masters = {each.owner for each in scene.ours.scripts if each.state == "MASTER"}
    due = set(scene.ours.holders) if winner_of_split(scene) and not scene.control else new_masters & scene.theirs.reached
    for name in sorted(due - scene.ours.reached):
        yield Difference(Kind.UNREACHED, f"a client does not reach the address of {name}")


def _arguments(scene: Scene, their: Script, our: Script) -> Iterator[Difference]:
    """keepalived's first script races with the first result of a weighted tracker, and gets the priority with or without it."""
    step, setup = scene.step, scene.setup
    starts = step.act is not Act.BEGIN and step.fault in (Fault.POWER, Fault.STOP) and step.node == their.node
    plain = HIGH if their.node == setup.preferred else LOW
    by_chance = (starts and their == scene.theirs.of(their.series)[0] and their.arguments[:-1] == our.arguments[:-1]
                 and {their.arguments[-1], our.arguments[-1]} == {str(plain), str(plain + setup.weight)})
    if not by_chance:
        yield from _unequal(Kind.ARGUMENTS, their, their.arguments, our.arguments, their.series)


def differences(scene: Scene) -> list[Difference]:
    theirs, ours = scene.theirs, scene.ours
    found, twins = [*_winner(scene), *_announcements(scene)], list[tuple[Script, Script]]()
    for name, holders in theirs.holders.items():
        found += _unequal(Kind.HOLDERS, f"the address of {name}", holders, ours.holders[name])
    for (node, name), moves in theirs.moves.items():
        found += _unequal(Kind.MOVES, f"the address of {name} on {node}", moves, ours.moves[node, name],
                          Series(node, name, "address"))
    for series in sorted({script.series for script in theirs.scripts + ours.scripts}):
        if (series.node, series.hooks) == (winner_of_split(scene), LOWER_HEARD):
            continue
        if unequal := list(_unequal(Kind.STATES, series, theirs.states(series), ours.states(series), series)):
            found += unequal
            continue
        found += _wait(scene, series)
        for their, our in zip(theirs.of(series), ours.of(series)):
            found += _arguments(scene, their, our)
            if their.state == "MASTER" and their.saw_address and not our.saw_address:
                found.append(Difference(Kind.NO_ADDRESS, f"{our} began before the address was there", series))
            twins.append((their, our))
    return found + list(_order(twins))

"""Compares the two products by kind of fault. A kind's row has only the rounds that had no other kind, and ran on both."""
import dataclasses
from collections.abc import Callable, Iterator

from draw import KINDS
from judge import Offence, Verdict
from plan import BRIEF, MIXED, MONITOR_INTERVAL, SILENCE_LIMIT, TOKEN, Fault, Plan

# A round has two faults, and where each falls between two monitors is luck. So much more outage for each round is not worse.
TOLERANCE = MONITOR_INTERVAL
ENOUGH = 6  # Rounds of a kind. With fewer, a fault that lasts about as long as the token can decide the comparison by luck.
# The rounds in which Systole may fence more or take longer on purpose. docs/reference/departures.md gives the reasons.
PRICES: dict[str, Callable[[Plan], bool]] = {
    "price: one daemon": lambda plan: any(step.act in (Fault.CONTROLLER, Fault.EXECUTOR) and step.trigger and step.resource
                                          for step in plan.steps),
    "price: partial cut": lambda plan: plan.shape.size > 2 and any(
        step.act in (Fault.CUT, Fault.ONE_WAY) and step.seconds >= SILENCE_LIMIT for step in plan.steps),
}
UNEQUAL = "unequal faults"  # The rounds in which more faults have struck Systole than Pacemaker.
HEAD = f"{'kind of fault':18}{'rounds':>6}{'outage in s':>18}{'fencings':>12}{'violations':>12}"


@dataclasses.dataclass(frozen=True)
class Pair:
    plan: Plan
    ours: Verdict
    peer: Verdict

    def row(self) -> str:
        if self.plan.kind == MIXED:
            return MIXED
        price = next((name for name, applies in PRICES.items() if applies(self.plan)), None)
        unequal = any(step.trigger for step in self.plan.steps) and self.ours.blows > self.peer.blows
        return price or (UNEQUAL if unequal else self.plan.kind)


@dataclasses.dataclass(frozen=True)
class Row:
    kind: str
    pairs: list[Pair]

    def totals(self) -> dict[str, tuple[float, float]]:
        """Systole's and Pacemaker's. Violations count the rounds that had any."""
        measures = {"outage": lambda verdict: verdict.outage, "fencings": lambda verdict: verdict.fencings,
                    "violations": lambda verdict: bool(verdict.violations)}
        return {name: (sum(of(pair.ours) for pair in self.pairs), sum(of(pair.peer) for pair in self.pairs))
                for name, of in measures.items()}

    def worse(self) -> list[str]:
        """Each offence is compared by itself, so that the peer's lost change does not make up for two copies."""
        totals = self.totals()
        allowed = {"outage": TOLERANCE * len(self.pairs), "fencings": 0}
        return [name for name, more in allowed.items() if totals[name][0] > totals[name][1] + more] + [
            offence.value for offence in Offence
            if sum((offence in pair.ours.offences) - (offence in pair.peer.offences) for pair in self.pairs) > 0]

    def faults(self) -> list[str]:
        """The measures that fail the run. Only a kind's own row has any. A violation fails its round in every row."""
        return self.worse() if self.kind in KINDS else []

    def worse_seeds(self) -> list[int]:
        return [pair.plan.seed for pair in self.pairs if Row(self.kind, [pair]).worse()]

    def line(self) -> str:
        (ours, peer), *counts = self.totals().values()
        text = f"{self.kind:18}{len(self.pairs):6}{ours / len(self.pairs):11.1f}{peer / len(self.pairs):7.1f}"
        text += "".join(f"{ours:8}{peer:4}" for ours, peer in counts)
        seeds = " ".join(map(str, self.worse_seeds()))
        if self.worse():
            return f"{text}   WORSE in {' and '.join(self.worse())}: seeds {seeds}"
        return f"{text}   worse only in seeds {seeds}" if seeds else text


def rows(pairs: list[Pair]) -> list[Row]:
    valid = [pair for pair in pairs if max(pair.ours.stall, pair.peer.stall) <= TOKEN]
    every = [Row(kind, [pair for pair in valid if pair.row() == kind]) for kind in [*KINDS, BRIEF, *PRICES, UNEQUAL, MIXED]]
    return [row for row in every if row.pairs]


def lines(pairs: list[Pair]) -> Iterator[str]:
    table = rows(pairs)
    yield "Each pair of figures is Systole's and Pacemaker's. The outage is the mean of a round; the others are sums."
    yield HEAD
    yield from (row.line() for row in table)
    if missing := [kind for kind in KINDS if kind not in {row.kind for row in table}]:
        yield f"Not compared, for lack of rounds: {' '.join(missing)}."
    yield f"Kinds that end worse than under Pacemaker: {' '.join(row.kind for row in table if row.faults()) or 'none'}."

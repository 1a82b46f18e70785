"""What the runs of ./dev bench address amount to: its tables, and whether the targets are met."""
import dataclasses
import itertools
import math
import statistics
from collections.abc import Iterator
from typing import Any

from .address_pair import Run
from .address_products import PRODUCTS
from .address_routed import routed_lines, routed_targets

Figures = dict[str, dict[str, Any]]  # By the row's name, and then by the product's.
QUICK_ROWS = ("default script", "default notify", "default move")


def _complete(figures: Figures) -> dict[str, list[Any]]:
    """Systole's and keepalived's figure, of the rows that have both."""
    return {row: [sides[product.name] for product in PRODUCTS] for row, sides in figures.items() if len(sides) == len(PRODUCTS)}


def _mean(runs: list[Run], field: str) -> float | None:
    values = [getattr(run, field) for run in runs if getattr(run, field) is not None]
    return statistics.mean(values) if values else None


def ratio(ours: list[Run], theirs: list[Run]) -> float:
    own, other = (statistics.mean(run.gap for run in runs) for runs in (ours, theirs))
    return own / other if other else math.inf if own else 1


def always_survived(pauses: dict[int, list[bool]]) -> int:
    """The longest pause up to which every one was survived."""
    return max(itertools.takewhile(lambda length: all(pauses[length]), sorted(pauses)), default=0)


def _ms(seconds: float | None) -> str:
    return "-" if seconds is None else f"{seconds * 1000:.0f}"


@dataclasses.dataclass
class Results:
    gaps: Figures = dataclasses.field(default_factory=dict)  # The runs.
    connections: Figures = dataclasses.field(default_factory=dict)  # How many were lost.
    pauses: Figures = dataclasses.field(default_factory=dict)  # By the milliseconds, whether each was survived.
    load: Figures = dataclasses.field(default_factory=dict)  # The number of false takeovers.
    routed: Figures = dataclasses.field(default_factory=dict)  # The outages, by the routing daemon.
    failed: list[str] = dataclasses.field(default_factory=list)

    def ratios(self) -> dict[str, float]:
        return {row: ratio(*sides) for row, sides in _complete(self.gaps).items()}

    def targets(self) -> dict[str, bool]:
        """A target that no row bears on is left out."""
        met = {}
        if ratios := self.ratios().values():
            met["Systole's gap is not longer in any row"] = max(ratios) <= 1
            met["The median ratio is at most a half"] = statistics.median(ratios) <= 0.5
        if quick := [value for row, value in self.ratios().items() if row in QUICK_ROWS]:
            met["With default timers, a failed script and a planned move cost at most a tenth"] = max(quick) <= 0.1
        if pauses := _complete(self.pauses).values():
            met["Systole survives the pauses that keepalived always survives"] = all(
                always_survived(ours) >= max(always_survived(theirs), 1) for ours, theirs in pauses)
        for sentence, figures in (("Systole loses no more connections in any row", self.connections),
                                  ("Load causes no more false takeovers", self.load)):
            if counts := _complete(figures).values():
                met[sentence] = all(ours <= theirs for ours, theirs in counts)
        return met | routed_targets(self.routed)

    def lines(self) -> Iterator[str]:
        yield "\nTimes are in milliseconds. Pairs are Systole's and keepalived's."
        if self.ratios():
            yield from self._gap_lines()
        for title, figures in (("Lost connections", self.connections), ("False takeovers under load", self.load)):
            if counts := _complete(figures):
                yield f"\n{title}"
                yield from (f"{row:16}{ours}, {theirs}" for row, (ours, theirs) in counts.items())
        for row, sides in _complete(self.pauses).items():
            yield f"\nPauses of the holder that were survived, with {row} timers"
            for length in sides[0]:
                yield f"{length:<16}" + ", ".join(f"{sum(side[length])} of {len(side[length])}" for side in sides)
            yield f"{'always':16}" + ", ".join(str(always_survived(side)) for side in sides)
        if self.routed:
            yield from routed_lines(self.routed)
        yield ""
        yield from (f"{sentence}: {'met' if met else 'MISSED'}" for sentence, met in self.targets().items())

    def _gap_lines(self) -> Iterator[str]:
        form = "{:16}{:>12}{:>7}{:>13}{:>13}{:>13}{:>15}{:>12}"
        yield "\n" + form.format("row", "mean gap", "ratio", "shortest", "longest", "moved after", "gap at return", "both hold")
        for row, sides in _complete(self.gaps).items():
            gap, *others = (", ".join(_ms(_mean(runs, field)) for runs in sides)
                            for field in ("gap", "moved", "return_gap", "both"))
            extremes = (", ".join(_ms(pick(run.gap for run in runs)) for runs in sides) for pick in (min, max))
            yield form.format(row, gap, f"{ratio(*sides):.2f}", *extremes, *others) + ("  LONGER" if ratio(*sides) > 1 else "")
        yield f"The median of {len(self.ratios())} ratios is {statistics.median(self.ratios().values()):.2f}."

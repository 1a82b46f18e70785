"""What the runs of ./dev bench two-nodes amount to: a line for each row, and whether the targets are met."""
import dataclasses
import math
import statistics

from .two_node_runs import Row

POWER_GOAL, REDFISH_GOAL = 1 / 5, 1 / 3  # The most of Pacemaker's outage after a power loss.
HEAD = (f"{'setting':13}{'fault':11}{'node':6}{'Systole':>8}{'Pacemaker':>11}{'ratio':>7}   {'first order':15}"
        f"{'left on':13}remarks")


def _figure(seconds):
    return "never" if seconds is None else f"{seconds:.1f}"


def _left_on(run):
    return "both" if len(run.survivors) == 2 else "".join(run.survivors) or "none"


@dataclasses.dataclass
class Comparison:
    """The runs of a row on each product. The last ones are compared."""
    row: Row
    ours: list
    peers: list

    @property
    def outages(self):
        return [math.inf if runs[-1].seconds is None else runs[-1].seconds for runs in (self.ours, self.peers)]

    @property
    def undecided(self):
        """The holder won every draw of a random race on one product, so there is no recovery to compare."""
        return any(self.row.won_by_luck(runs[-1]) for runs in (self.ours, self.peers))

    @property
    def compared(self):
        """False also where the client is never served again by either product, or is served by both all along."""
        return not self.undecided and self.outages not in ([0, 0], [math.inf, math.inf])

    @property
    def longer(self):
        ours, peer = self.outages
        return ours > peer

    @property
    def ratio(self):
        """None where only the outcome of a race favours us: such a row must not improve the median."""
        ours, peer = self.outages
        if not self.compared or ours == 0 or peer == math.inf:
            return None
        return ours / peer if peer else math.inf

    def remarks(self):
        if not self.compared:
            yield "not compared"
        elif self.longer:
            yield "LONGER"
        for name, runs in (("Systole", self.ours), ("Pacemaker", self.peers)):
            if any(run.active_twice for run in runs):
                yield f"{name}: ACTIVE TWICE"
            if any(not run.survivors for run in runs):
                yield f"{name}: BOTH OFF"
            if runs[-1].drawn and runs[-1].served:
                yield f"{name} drew {' and '.join(map(_figure, runs[-1].drawn))} s and took {runs[-1].served:.1f} s"
            if len(runs) > 1:
                yield f"{name}: {self.row.node} won {sum(run.survivors == [self.row.node] for run in runs)} of {len(runs)} races"

    def line(self):
        ours, peer = self.ours[-1], self.peers[-1]
        ratio = "" if self.ratio in (None, math.inf) else f"{self.ratio:.2f}"
        orders = f"{_figure(ours.first_order)}, {_figure(peer.first_order)}"
        return (f"{self.row.setting:13}{self.row.fault:11}{self.row.node:6}{_figure(ours.seconds):>8}{_figure(peer.seconds):>11}"
                f"{ratio:>7}   {orders:15}{_left_on(ours) + ', ' + _left_on(peer):13}{'; '.join(self.remarks())}").rstrip()

    def document(self):
        sides = {name: [dataclasses.asdict(run) | {"seconds": run.seconds} for run in runs]
                 for name, runs in (("systole", self.ours), ("pacemaker", self.peers))}
        return dataclasses.asdict(self.row) | sides | {"compared": self.compared, "longer": self.longer,
                                                       "ratio": None if self.ratio == math.inf else self.ratio}


def median_ratio(table):
    ratios = [each.ratio for each in table if each.ratio is not None]
    return statistics.median(ratios) if ratios else None


def power_losses(table, redfish):
    return [each for each in table if each.row.fault == "power" and each.ratio is not None
            and (each.row.setting == "redfish") == redfish]


def targets(table):
    """Each target's sentence, and whether it is met. A target that no row bears on is left out."""
    ours = [run for each in table for run in each.ours]
    compared = [each for each in table if each.compared]
    median, redfish = median_ratio(power_losses(table, redfish=False)), power_losses(table, redfish=True)
    met = {"The service is never active twice": not any(run.active_twice for run in ours),
           "Both nodes are never off": all(run.survivors for run in ours)}
    if compared:
        met["Systole is not longer in any compared row"] = not any(each.longer for each in compared)
    if median is not None:
        met["The median power loss takes at most a fifth of Pacemaker's time"] = median <= POWER_GOAL
    if redfish:
        met["With Redfish, each power loss takes at most a third"] = all(each.ratio <= REDFISH_GOAL for each in redfish)
    return met


def summary(table):
    """The lines below the table."""
    compared = [each for each in table if each.compared]
    rated = sorted((each for each in table if each.ratio is not None), key=lambda each: each.ratio)
    recovered = [each for each in table if each.ours[-1].seconds]
    if rated:
        yield f"Median row:\n{rated[len(rated) // 2].line()}\nWorst ratio:\n{rated[-1].line()}"
        yield f"Longest recovery of Systole:\n{max(recovered, key=lambda each: each.outages[0]).line()}\n" if recovered else ""
        yield f"The median of {len(rated)} ratios is {median_ratio(table):.2f}."
    if losses := power_losses(table, redfish=False):
        yield f"The median of {len(losses)} power losses with IPMI is {median_ratio(losses):.2f}."
    yield f"Systole is longer in {sum(each.longer for each in compared)} of {len(compared)} compared rows."
    if len(compared) < len(table):
        yield f"Rows that are not compared: {len(table) - len(compared)}."
    for sentence, met in targets(table).items():
        yield f"{sentence}: {'met' if met else 'MISSED'}"

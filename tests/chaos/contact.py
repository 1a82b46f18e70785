"""When members may have been out of the cluster, and when it may have had no quorum, as far as the faults tell.

In doubt a member counts as absent. Every absence ends a fixed time after a start of the daemon or the end of a fault.
"""
import math

from deeds import deeds
from patience import IN_FLIGHT, losses
from plan import BOOT, KILLS, SEPARATIONS, SILENCE_LIMIT, Fault
from records import Record, What
from shapes import Shape
from spans import POWERLESS, Span, blows, first

JOINING = SILENCE_LIMIT + 1  # Seconds that a new membership may take.
DOUBT = 5  # Further seconds over Corosync, in which its links come up and a node trusts its quorum again.
STAYING_OUT = 40  # Seconds for which a crashed daemon may wait to be fenced: docs/reference/fencer.md.
LEAVING = 60  # Seconds in which a daemon must stop its services and end, unless something is in its way.


class Contact:
    def __init__(self, shape: Shape, records: list[Record]) -> None:
        self.shape, self.records = shape, records
        self.joining = JOINING + DOUBT * (shape.provider == "corosync")
        self.blows, self.losses, self.deeds = blows(records), losses(shape, records), deeds(records)
        # From a power loss, or from the end of a daemon that was told to stop, until the node is a member again.
        self.down = [Span(each.time, self._joined(each.node, self._booted(each)), (each.node,))
                     for each in records if each.what in POWERLESS]
        self.away = [Span(blow.end, self._joined(blow.node, first(records, blow.node, (What.LAUNCHED, *POWERLESS), blow.end)),
                          (blow.node,))
                     for blow in self.blows if blow.fault is Fault.RESTART and blow.end < math.inf]
        # A span with two nodes is a cut, which leaves one of them out.
        self.absences = self._absences(patient=False)
        # Two members keep their quorum for as long as they must wait for each other.
        self.missing_votes = self._absences(patient=shape.size == 2)

    def _absences(self, patient: bool) -> list[Span]:
        every = [*self.down, *self.away, *self._crashed(), *self._separated(patient)]
        return [span for span in every if set(span.nodes) <= set(self.shape.members)]

    def _booted(self, off: Record) -> float:
        on = first(self.records, off.node, (What.ON,), off.time)
        launched = first(self.records, off.node, (What.LAUNCHED,), on)
        return launched if launched < math.inf else on + BOOT

    def _joined(self, node: str, launched: float) -> float:
        return min(launched + self.joining, self._seen_back(node, launched))

    def _seen_back(self, node: str, launched: float) -> float:
        """A node that starts a service has joined, even if its time for that is not over."""
        started = next((each.time for each in self.records
                        if each.time > launched and (each.node, each.what, each.detail) == (node, What.BEGAN, "start")), math.inf)
        return started + IN_FLIGHT

    def _crashed(self) -> list[Span]:
        """After a crash that the cluster must sit out the daemon is back at once. After any other it may wait to be fenced."""
        serious, found = [loss.blow for loss in self.losses], []
        for blow in (each for each in self.blows if each.fault in KILLS):
            launched = first(self.records, blow.node, (What.LAUNCHED,), blow.begin)
            if blow in serious:
                back = min(blow.begin + self.joining + STAYING_OUT, self._seen_back(blow.node, launched))
            else:
                back = min(blow.begin + self.joining, launched + IN_FLIGHT)
            found.append(Span(blow.begin, min(back, first(self.records, blow.node, POWERLESS, blow.begin)), (blow.node,)))
        return found

    def _separated(self, patient: bool) -> list[Span]:
        return [Span(loss.since if patient else blow.begin, min(blow.end + self.joining, loss.decided),
                     tuple(filter(None, (blow.node, blow.detail))))
                for loss in self.losses if (blow := loss.blow).fault in SEPARATIONS]

    def has_majority(self, node: str, now: float) -> bool:
        """Of two members, each needs the other for that."""
        absent = {each for span in self.absences if span.holds(now) for each in span.nodes}
        return node not in absent and 2 * len(absent) < self.shape.size

    def _lacks_quorum(self, now: float) -> bool:
        """One of two members has quorum alone, or with the arbitrator. A cut can keep Corosync from forming any membership."""
        spans = [set(span.nodes) for span in self.missing_votes if span.holds(now)]
        if self.shape.size == 2:
            return len({node for nodes in spans for node in nodes}) == 2
        if self.shape.provider == "corosync" and any(len(nodes) == 2 for nodes in spans):
            return True
        gone = {node for nodes in spans if len(nodes) == 1 for node in nodes}
        cuts = {frozenset(nodes) for nodes in spans if not nodes & gone}
        return 2 * (len(gone) + len(cuts)) >= self.shape.size

    def without_quorum(self) -> list[Span]:
        """When even the members that no fault has touched may have had none."""
        edges = sorted({edge for span in self.missing_votes for edge in (span.begin, span.end)})
        found: list[Span] = []
        for begin, end in zip(edges, edges[1:]):
            if self._lacks_quorum(min((begin + end) / 2, begin + 1)):
                found.append(Span(found.pop().begin if found and found[-1].end == begin else begin, end))
        return found

"""Which nodes a cluster had no reason to fence.

One fault pays for one fencing, and only for a bounded time. A fault that the cluster must sit out, a full or sick disk, a lost link
of two, a killed service and an agent that fails in anything but a stop pay for none.
"""
import itertools

from contact import Contact
from deeds import all_undone
from patience import RESTART_WAIT
from plan import ACTION_TIMEOUT, BY_COMMAND, SILENCE_LIMIT, Fault
from records import What
from spans import POWERLESS, Span, deadline, first

HEAD_START = 8  # The longest: 1 s more than the slowest device of a round needs.
NOTICE = SILENCE_LIMIT + RESTART_WAIT  # Seconds from the end of a fault until a fencing for it must have been ordered.
LONGEST_PAUSE = 60  # Between two attempts to fence. The pauses double, so none is longer than the device has failed.
PROVOCATIONS = (What.STRUCK, What.MENDED, What.SABOTAGED, What.REPAIRED)


class Health:
    def __init__(self, contact: Contact) -> None:
        self.contact, self.records = contact, contact.records
        self.obstacles = self._obstacles()
        self.seconds = NOTICE + 2 * HEAD_START * (contact.shape.size == 2)  # The first of two nodes may let the second go ahead.
        self.harms = self._harms()

    def _obstacles(self) -> list[Span]:
        """What a fencing may have to wait for: quorum, a new membership, and a device."""
        found = self.contact.without_quorum()
        for blow in self.contact.blows:
            if blow.fault is Fault.FAILING_DEVICE:
                found.append(Span(blow.begin, blow.end + min(blow.end - blow.begin, LONGEST_PAUSE)))
            elif blow.fault is Fault.SLOW_DEVICE:
                found.append(Span(blow.begin, blow.end))
            elif blow.fault is Fault.POWER:
                found.append(Span(blow.begin, blow.begin + SILENCE_LIMIT))
        return found + [Span(loss.blow.begin, min(loss.blow.end, loss.blow.begin + SILENCE_LIMIT)) for loss in self.contact.losses]

    def until(self, end: float) -> float:
        """By when a fencing for something that ended then must have been ordered."""
        return deadline(end, self.seconds, self.obstacles)

    def _harms(self) -> list[Span]:
        """The reasons to fence a node: a failed stop, a chore that has announced it, and a fault beyond the patience.

        A loss of power makes a node healthy again, unless the fault outlasts it.
        """
        def off(node: str, after: float) -> float:
            switched = [each.what for each in self.records
                        if each.node == node and each.time <= after and each.what in (What.ON, *POWERLESS)]
            return after if switched and switched[-1] in POWERLESS else first(self.records, node, POWERLESS, after)

        stops = [Span(each.time, min(self.until(each.time + ACTION_TIMEOUT), off(each.node, each.time)), (each.node,))
                 for each in self.records if each.what is What.SABOTAGED and each.detail == "stop"]
        deeds = self.contact.deeds
        chores = [Span(deed.begin, min(self.until(all_undone(deeds, deed.end)), first(self.records, node, POWERLESS, deed.begin)),
                       (node,)) for deed in deeds for node in deed.fenced]
        return stops + chores + [
            Span(loss.since, min(self.until(loss.blow.end), off(node, loss.blow.end), loss.decided), (node,))
            for loss in self.contact.losses for node in loss.victims]

    def _booting(self, node: str, now: float) -> bool:
        """That is a reason only for a while after the test's last fault, or each fencing would excuse the next."""
        return any(each.what in PROVOCATIONS and each.time <= now <= each.time + LONGEST_PAUSE for each in self.records) and any(
            node in span.nodes and span.begin < now <= span.end for span in self.contact.down)

    def _forgotten(self, node: str, now: float) -> bool:
        """A node that has left in order is healthy while all others are there to remember that.

        A remote node that is still leaving is fenced too if the member that holds its connection fails. A member that leaves in
        order has not failed. A chore that makes the cluster forget a node must announce its fencing.
        """
        contact = self.contact
        leaving = [Span(blow.begin, blow.end, (blow.node,)) for blow in contact.blows
                   if blow.fault is Fault.RESTART and blow.node not in contact.shape.members]
        failures = [span for span in contact.absences if span not in contact.away]
        by_chores = {(blow.end, (blow.node,)) for blow in contact.blows if blow.detail == BY_COMMAND}
        absences = [span for span in contact.absences if (span.begin, span.nodes) not in by_chores]
        pairs = [*itertools.product(contact.away, absences), *itertools.product(leaving, failures)]
        return any(node in away.nodes and away.holds(now) and other.nodes != (node,) and other.meets(away.begin, now)
                   and now <= self.until(other.end) for away, other in pairs)

    def healthy(self, node: str, now: float) -> bool:
        return not (any(node in span.nodes and span.holds(now) for span in self.harms)
                    or self._booting(node, now) or self._forgotten(node, now))

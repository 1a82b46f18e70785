"""Why a cluster may stop or demote a healthy copy. A cause names the nodes and the resources that it concerns, and it expires.

A cleanup or a refresh is no cause. Neither is a better placement, because the configuration's stickiness outweighs its preferences.
"""
import dataclasses
import math
from collections.abc import Iterator

from chores import ROLLS, Chore, Ending
from contact import LEAVING, STAYING_OUT
from deeds import all_undone
from health import Health
from orders import IN_TURNS, orders
from patience import IN_FLIGHT, SHAKING, broken
from plan import ACTION_TIMEOUT, BY_COMMAND, KILLS, MONITOR_TIMEOUT, SILENCES, Command, Fault
from records import ADDRESS, CACHE, DB, RESOURCES, STORE, Record, What
from spans import Span, deadline
from truth import Truth

# Seconds after the end of a cause in which its stop may still come.
ORDERED = ACTION_TIMEOUT  # The cause is gone, but an action that it has ordered waits for another one.
OWED = 5 * ACTION_TIMEOUT  # The stop is still due, after a monitor, a demotion and their notifications, which all may time out.
GROUP = (ADDRESS, DB)


@dataclasses.dataclass(frozen=True)
class Interruption:
    time: float
    node: str
    resource: str
    demotion: bool
    since: float  # When the copy was started, or for a demotion when it was promoted.

    def __str__(self) -> str:
        return f"{self.resource} on {self.node} was {'demoted' if self.demotion else 'stopped'}"


@dataclasses.dataclass(frozen=True)
class Cause:
    begin: float
    end: float  # It does not concern a copy that is started or promoted later.
    expiry: float
    nodes: tuple[str, ...]  # All, if it is empty.
    resources: tuple[str, ...] = RESOURCES
    only_demotion: bool = False
    once: bool = False  # It pays for one stop and one demotion of each resource on each node.
    command: Command | None = None  # If the cause is a restart or a rollout.

    def covers(self, each: Interruption) -> bool:
        return (self.begin <= each.time <= self.expiry and each.since <= self.end and each.node in (self.nodes or (each.node,))
                and each.resource in self.resources and (each.demotion or not self.only_demotion))


def interruptions(nodes: list[str], records: list[Record]) -> Iterator[Interruption]:
    """By the services' own records. A copy that ends with its node's power is not among them."""
    truth, promoted = Truth(nodes), dict.fromkeys(nodes, -math.inf)
    for record in records:
        node, what = record.node, record.what
        copy = truth.copies[record.subject].get(node) if record.subject in RESOURCES else None
        if copy and copy.state is not What.DRAINING:
            leading = copy.state in (What.PROMOTING, What.PRIMARY)
            if what in (What.DRAINING, What.ENDED):
                yield Interruption(record.time, node, record.subject, False, copy.since)
            elif leading and what in (What.DEMOTING, What.SERVING):
                yield Interruption(record.time, node, record.subject, True, promoted[node])
            elif not leading and what in (What.PROMOTING, What.PRIMARY):
                promoted[node] = record.time
        truth.apply(record)


class Causes:
    def __init__(self, health: Health) -> None:
        self.health, self.contact, self.records = health, health.contact, health.records
        self.orders = orders(self.records)
        self.every = [*self._of_nodes(), *self._of_quorum(), *self._of_failures(), *self._of_commands(), *self._of_chores(),
                      *self._of_restarts()]

    def _expiry(self, end: float, seconds: float) -> float:
        return deadline(end, seconds, self.health.obstacles)

    def _of_nodes(self) -> Iterator[Cause]:
        """A node that may be fenced may as well stop its services, and one that is told to leave must."""
        remotes = tuple(node for node in self.contact.shape.nodes if node not in self.contact.shape.members)
        yield from (Cause(harm.begin, harm.end, harm.end, harm.nodes) for harm in self.health.harms)
        for loss in self.contact.losses:
            if loss.blow.fault in KILLS:  # An interrupted action is followed by a stop when the daemon has joined again.
                yield Cause(loss.since, loss.since + IN_FLIGHT, self._expiry(loss.since + STAYING_OUT, ORDERED), loss.victims)
            if remotes and len(loss.victims) == 2:  # The member that is left out stops what it reaches through its connections.
                end = loss.blow.end + self.contact.joining
                yield Cause(loss.since, end, end + ORDERED, remotes)
        for blow in self.contact.blows:
            if blow.fault is Fault.RESTART:
                end = min(blow.end, self._expiry(blow.begin, LEAVING))
                yield Cause(blow.begin, end, end, (blow.node,))
            elif blow.fault is Fault.STUCK_EXECUTOR and (timed_out := blow.begin + MONITOR_TIMEOUT - 1) < blow.end:
                yield Cause(timed_out, blow.end, self._expiry(blow.end, OWED), (blow.node,))

    def _of_quorum(self) -> Iterator[Cause]:
        return (Cause(span.begin, span.end, span.end + ORDERED, ()) for span in self.contact.without_quorum())

    def _of_failures(self) -> Iterator[Cause]:
        """A failed copy is stopped, and a failed start of the database also takes its address off that node."""
        starting: set[str] = set()
        for record in self.records:
            node, time = record.node, record.time
            if record.what in (What.BEGAN, What.SUCCEEDED) and record.subject == DB:
                (starting.add if (record.what, record.detail) == (What.BEGAN, "start") else starting.discard)(node)
            if not (resource := broken(record)) or record.detail == "notify":
                continue
            yield Cause(time, time, self._expiry(time, OWED), (node,), GROUP if resource == ADDRESS else (resource,))
            if resource == DB and node in starting:
                cured = next((each.time for each in self.records if each.time > time and
                              (each.node, each.what, each.subject) == (node, What.SERVING, DB)), math.inf)
                end = min(cured, self._expiry(time, OWED))
                yield Cause(time, end, end, (node,), (ADDRESS,))

    def _of_commands(self) -> Iterator[Cause]:
        for asked in (each for each in self.records if each.what is What.ASKED):
            command, nodes = Command(asked.subject), () if asked.node == "-" else (asked.node,)
            same = [each for each in self.records if each.time >= asked.time and each is not asked
                    and (each.node, each.subject, each.detail) == (asked.node, asked.subject, asked.detail)]
            if command is Command.RECONFIGURE:
                yield self._of_parameter(asked, next((each.time for each in same if each.what is What.SETTLED), math.inf))
                continue
            end = self._undone(asked, same)
            if command is Command.BAD_VERSION:  # Going back is no cause, because it restarts no instance that works.
                yield Cause(asked.time, end, self._expiry(end, ORDERED), (), (CACHE,), command=command)
                continue
            resources = RESOURCES if command is Command.STANDBY else GROUP if asked.detail == DB else (asked.detail,)
            only_demotion = command is Command.BAN and asked.detail == STORE
            yield Cause(asked.time, end, self._expiry(end, ORDERED), nodes, resources, only_demotion)

    def _of_restarts(self) -> Iterator[Cause]:
        """A killed command may have left its request with a node that is silent.

        A request restarts a copy once. A rolling one also waits for absent members. A new parameter is owed to the older copies
        for however long its rollout is held up, and a merge can take it back.
        """
        absences, obstacles = self.contact.absences, self.health.obstacles
        silences = [Span(blow.begin, blow.end + IN_FLIGHT) for blow in self.contact.blows if blow.fault in SILENCES]
        for order in self.orders:
            apart = [span.end for span in absences if span.meets(order.begin, order.end)]
            end = max([order.end + IN_FLIGHT, *apart, *(span.end for span in silences if span.meets(order.begin, order.end))])
            changes = order.command is Command.ROLLOUT
            expiry = math.inf if changes else deadline(end, OWED, obstacles + absences * (order.command in IN_TURNS))
            yield Cause(order.begin, end, expiry, order.nodes, GROUP if order.resource == DB else (order.resource,),
                        once=not (changes and apart), command=order.command)

    def _of_chores(self) -> Iterator[Cause]:
        """A chore may stop what it names, and what it has announced. A roll empties each node once, unless it loses a node."""
        for deed in self.contact.deeds:
            begin, end, nodes = deed.begin, deed.undone, () if deed.node == "-" else (deed.node,)
            if deed.chore is Chore.DRILL and deed.resource:
                # If a fault has just restarted the database, the drill's kill may make that start fail.
                collides = deed.resource == DB and any(begin <= blow.begin <= end for blow in self.contact.blows)
                yield Cause(begin, end if collides else begin, self._expiry(end, ORDERED), (),
                            GROUP if collides else (deed.resource,), once=True)
            elif deed.ending is Ending.REFUSED:
                continue
            elif deed.chore in ROLLS:
                whole = not any(blow.fault in SHAKING and blow.detail != BY_COMMAND and blow.begin <= end
                                for blow in self.contact.blows)
                yield Cause(begin, end, self._expiry(end, ORDERED), nodes, once=whole)
            elif deed.chore is Chore.STANDBY:
                yield Cause(begin, end, self._expiry(end, ORDERED), nodes)
            elif deed.chore is Chore.MOVE:
                others = tuple(node for node in self.contact.shape.nodes if node != deed.node)
                yield Cause(begin, end, self._expiry(end, ORDERED), others, GROUP)
            if deed.stopped:
                end = all_undone(self.contact.deeds, deed.end)
                announced = tuple(each for service in deed.stopped for each in (GROUP if service == DB else (service,)))
                yield Cause(begin, end, self._expiry(end, ORDERED), (), announced)

    def _undone(self, asked: Record, later: list[Record]) -> float:
        """When a setting was undone. A further undo counts only if the one before has failed, or a member may have missed it."""
        since, time = asked.time, math.inf
        for record in later:
            if record.what is What.ASKED and time < math.inf:
                break
            if record.what in (What.SETTLED, What.ABANDONED):
                time = record.time
                if record.what is What.SETTLED and not any(span.meets(since, time) for span in self.contact.absences):
                    break
                since = time
        return time

    def _of_parameter(self, asked: Record, ended: float) -> Cause:
        """If a member may have missed it, a merge can bring the parameter late, or take it back."""
        apart = [span.end for span in self.contact.absences if span.meets(asked.time, ended)]
        end = max([ended + IN_FLIGHT, *apart])
        return Cause(asked.time, end, self._expiry(end, OWED), (), (asked.detail,), once=not apart)

    def explained(self, found: list[Interruption]) -> Iterator[tuple[Interruption, list[Cause]]]:
        """Each with the causes that it can have had."""
        spent: set[tuple[int, str, str, bool]] = set()
        for each in found:
            place = (each.node, each.resource, each.demotion)
            fitting = [cause for cause in self.every if cause.covers(each) and (id(cause), *place) not in spent]
            yield each, fitting
            if fitting and all(cause.once for cause in fitting):
                spent.add((id(min(fitting, key=lambda cause: cause.end)), *place))

    def needless(self, found: list[Interruption]) -> Iterator[Interruption]:
        return (each for each, fitting in self.explained(found) if not fitting)

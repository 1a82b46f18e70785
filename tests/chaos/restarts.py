"""Whether restarts and rollouts did what was asked, and no more. Each check yields the time and the text of what it finds."""
import itertools
import math
from collections.abc import Iterator

from causes import GROUP, Cause, Causes, Interruption, interruptions
from orders import IN_TURNS, Exit, Order
from patience import IN_FLIGHT
from plan import ACTION_TIMEOUT, ROLLOUT_WAIT, Command, Fault
from records import CACHE, DB, RESOURCES, STORE, What
from spans import Span
from truth import Truth

Findings = Iterator[tuple[float, str]]
RESTARTING = 2 * ACTION_TIMEOUT  # Seconds from a stop until the start must have begun. In a group, other actions lie between.


class Review:
    def __init__(self, causes: Causes) -> None:
        self.causes, self.contact, self.records, self.orders = causes, causes.contact, causes.records, causes.orders
        found = causes.explained(list(interruptions(self.contact.shape.nodes, self.records)))
        self.stops = [(each, fitting) for each, fitting in found if fitting and not each.demotion]

    def _troubles(self, resources: tuple[str, ...] = RESOURCES) -> list[Span]:
        """When and where anything but a restart may have stopped these resources, or kept them from starting."""
        contact = self.contact
        return [*contact.down, *contact.away, *contact.absences,
                *(Span(blow.begin, blow.end + contact.joining, tuple({blow.node, blow.detail} & set(contact.shape.nodes)))
                  for blow in contact.blows if blow.fault is not Fault.LINK),
                *(Span(cause.begin, cause.expiry, cause.nodes) for cause in self.causes.every
                  if not cause.command and set(cause.resources) & set(resources))]

    def _bad_versions(self) -> list[Cause]:
        return [cause for cause in self.causes.every if cause.command is Command.BAD_VERSION]

    def _calm(self, begin: float, end: float, resources: tuple[str, ...] = RESOURCES) -> bool:
        bad = [Span(cause.begin, cause.expiry) for cause in self._bad_versions() if CACHE in resources]
        return not any(span.meets(begin, end) for span in self._troubles(resources) + bad)

    def _next(self, after: float, what: What, subject: str, detail: str = "", node: str = "") -> float:
        return next((each.time for each in self.records if each.time > after and node in ("", each.node)
                     and (each.what, each.subject, each.detail) == (what, subject, detail)), math.inf)

    def left_stopped(self) -> Findings:
        """The repair undoes every stop and ban that it finds, which would hide one that a killed command has left."""
        asked: set[tuple[str, str, str]] = set()
        for each in self.records:
            setting = (each.node, each.subject, each.detail)
            if each.what in (What.ASKED, What.SETTLED, What.ABANDONED) and setting not in asked:
                asked.add(setting)
                if each.what is not What.ASKED:
                    yield each.time, f"a {each.subject} of {each.detail or each.node} was left that nobody had asked for"

    def not_started(self) -> Findings:
        """The cleanup after the repair would also hide an instance that a restart has left down."""
        for stop, fitting in self.stops:
            due = min(stop.time + RESTARTING, self._next(stop.time + IN_FLIGHT, What.CLEANED, ""))
            started = self._next(stop.time, What.BEGAN, stop.resource, "start", stop.node * (stop.resource in (STORE, CACHE)))
            related = GROUP if stop.resource in GROUP else (stop.resource,)
            if all(cause.command for cause in fitting) and due < min(started, self.records[-1].time) and self._calm(
                    stop.time, due, related):
                yield due, f"{stop.resource} on {stop.node} was stopped for a restart, and was not started again"

    def leftovers(self) -> Findings:
        return ((each.time, f"{each.node} still had {each.detail}") for each in self.records if each.what is What.LINGERED)

    def _has_reason_to_go_on(self, last: Interruption, stop: Interruption) -> bool:
        """Something else has happened to the instance that had the last turn. Its own failure to start is no reason."""
        failed = {each.time for each in self.records if each.what is What.SABOTAGED and each.subject == CACHE}
        return any(span.begin not in failed and last.node in (span.nodes or (last.node,)) and span.meets(last.time, stop.time)
                   for span in self._troubles((CACHE,)))

    def hasty_turns(self) -> Findings:
        """A turn is a stop that nothing but a rollout explains. A later command begins a new rollout, which need not wait.

        It must still not stop an instance while the last one is on its way back.
        """
        turns = [stop for stop, fitting in self.stops if {cause.command for cause in fitting} <= {*IN_TURNS, Command.BAD_VERSION}]
        commands = sorted([*(order.begin for order in self.orders if order.command in IN_TURNS),
                           *(time for cause in self._bad_versions() for time in (cause.begin, cause.end))])
        for last, stop in itertools.pairwise(turns):
            if last.node == stop.node or self._has_reason_to_go_on(last, stop):
                continue
            anew = any(last.time - IN_FLIGHT <= time <= stop.time for time in commands[1:])
            served = self._next(last.time, What.SERVING, CACHE, node=last.node)
            failed = self._next(last.time, What.SABOTAGED, CACHE, "start", last.node)
            if stop.time < served and not (anew and failed < stop.time):
                yield stop.time, f"{stop} while the instance on {last.node} was not back from its turn"
            elif stop.time < served + ROLLOUT_WAIT and not anew:
                yield stop.time, f"{stop} when the instance on {last.node} had served for only {stop.time - served:.1f} s"

    def spread_versions(self) -> Findings:
        """Neither a bad version nor the way back from it may stop a second instance, unless the first has met something else."""
        for cause in self._bad_versions():
            own = [stop for stop, fitting in self.stops if fitting == [cause]]
            for last, stop in itertools.pairwise(own):
                if last.node != stop.node and not self._has_reason_to_go_on(last, stop):
                    yield stop.time, f"{stop} for a bad version that had already reached {last.node}"

    def _copies_at(self, order: Order, time: float) -> set[tuple[str, str, float]]:
        """Those that the command names, and that answer."""
        truth = Truth(self.contact.shape.nodes)
        for record in itertools.takewhile(lambda each: each.time <= time, self.records):
            truth.apply(record)
        return {(resource, node, truth.copies[resource][node].since)
                for resource in (GROUP if order.resource == DB else (order.resource,))
                for node in truth.answering(resource) if node in (order.nodes or (node,))}

    def wrong_exits(self) -> Findings:
        """A command may succeed only if the copies that it found are gone, and must if nothing else happens meanwhile."""
        for order in (each for each in self.orders if each.exit is not Exit.KILLED):
            begin = order.begin - IN_FLIGHT
            found = self._copies_at(order, begin) & self._copies_at(order, order.begin)
            whole = not any(span.meets(begin, order.end) for span in (*self.contact.absences, *self.contact.down))
            if order.exit is Exit.SUCCESS and whole and (kept := found & self._copies_at(order, order.end)):
                resource, node, _ = min(kept)
                yield order.end, f"{order} has succeeded, but {resource} on {node} was not restarted"
            alone = not any(other is not order and other.begin <= order.end and begin - RESTARTING <= other.end
                            and other.resource == order.resource for other in self.orders)
            tidied = any(each.what is What.COMMANDED and begin - IN_FLIGHT <= each.time <= order.end
                         and {"--cleanup", "--refresh"} & set(each.detail.split()) for each in self.records)
            if order.exit is Exit.FAILURE and found and alone and not tidied and self._calm(begin, order.end):
                yield order.end, f"{order} has failed, although nothing was disturbed"

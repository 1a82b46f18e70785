"""Whether a drawn service that keeps failing finds a node that works, and harms no other service meanwhile.

Each check yields the time and the text of what is wrong. What a service can do follows from the design, and not from what-if.
"""
import collections
import math
from collections.abc import Callable, Iterable, Iterator

from agreement import replay
from plan import OF_CHECKS, Fault
from records import STORE, Record, What
from services import Constraint, Design, Form
from shapes import Shape
from spans import Blow, blows, stalled
from truth import Truth
from truthfulness import Lies

OF_HOSTS = (Fault.BROKEN_HOST, Fault.CRASHING_PROGRAM, Fault.HOST_FAILS_CHECK)
# These never end in a start that fails by its agent, after which a service may take a primary along, as under Pacemaker.
REPEATING = (Fault.CRASHING_PROGRAM, *OF_CHECKS)
# How often the failures of one instance may stop another service: for each failure that may restart it, and once to move it.
# A crash may do so until the third in a row, and a check until a start has failed by it.
TOLERATED_STOPS = {Fault.CRASHING_PROGRAM: 3, Fault.HOST_FAILS_CHECK: 2}
SETTLING = 20  # Seconds after a start that has failed by its check, in which other services may still move. Later starts stop none.


def _ends(tie: Constraint) -> tuple[object, object]:
    """The unit that depends, and the one that it depends on."""
    return tie.attributes.get("rsc", tie.attributes.get("then")), tie.attributes.get("with-rsc", tie.attributes.get("first"))


def _binds(tie: Constraint) -> bool:
    return tie.tag == "rsc_colocation" and tie.attributes["score"] == "INFINITY"


def _reached(design: Design, name: str, joins: Callable[[Constraint, set[object]], bool]) -> set[object]:
    """The service's unit, and all that constraints join to it in turn."""
    units: set[object] = {design.unit_of(name).name}
    while further := {end for tie in design.constraints if joins(tie, units) for end in _ends(tie)} - units:
        units |= further
    return units


def companions(design: Design, name: str) -> set[object]:
    """The units that must be on one node with the service, its own included."""
    return _reached(design, name, lambda tie, units: _binds(tie) and not units.isdisjoint(_ends(tie)))


def dependents(design: Design, name: str) -> set[object]:
    return _reached(design, name, lambda tie, units: _ends(tie)[1] in units)


def is_bound_to_role(design: Design, name: str) -> bool:
    together = companions(design, name)
    return any(_binds(tie) and _ends(tie)[0] in together and {"rsc-role", "with-rsc-role"} & tie.attributes.keys()
               for tie in design.constraints)


def bans(design: Design, units: set[object]) -> set[object]:
    """The nodes from which one of the units is banned."""
    return {tie.attributes["node"] for tie in design.constraints
            if tie.tag == "rsc_location" and tie.attributes["rsc"] in units and tie.attributes["score"] == "-INFINITY"}


def allowed(design: Design, name: str, nodes: Iterable[str]) -> set[str]:
    """Those of the nodes from which neither the service is banned, nor anything that it must follow."""
    return set(nodes) - bans(design, _reached(design, name, lambda tie, units: _binds(tie) and _ends(tie)[0] in units))


def refuges(design: Design, truth: Truth, name: str, broken: str) -> set[str]:
    """The nodes on which the service can surely serve without the broken one. `truth` is that before the fault."""
    if design.unit_of(name).form is not Form.SINGLE:
        return truth.answering(name) - {broken}
    if is_bound_to_role(design, name):
        return set()
    together = companions(design, name)
    nodes = set(truth.nodes) - {broken, *truth.lacks.get(name, ())} - bans(design, together)
    for unit in design.units:
        if unit.name in together and unit.form is not Form.SINGLE:
            nodes &= truth.answering(unit.members[-1].name)
    return nodes


def stranded(shape: Shape, design: Design, records: list[Record]) -> Lies:
    """A service on a broken host must serve elsewhere, if it can."""
    victim, could = "", set[str]()
    for record, truth in replay(shape, records):
        if record.subject not in (fault.value for fault in OF_HOSTS):
            continue
        if record.what is What.STRUCK:
            victim, could = record.detail, refuges(design, truth, record.detail, record.node)
        elif record.what is What.HELD and could and not truth.answering(victim) - {record.node}:
            yield record.time, (f"{victim} served on no other node during the {record.subject} on {record.node}, "
                                f"although {' and '.join(sorted(could))} could run it")


def _lasting(records: list[Record], faults: tuple[Fault, ...]) -> Iterator[tuple[Blow, list[Record]]]:
    for blow in (each for each in blows(records) if each.fault in faults):
        yield blow, [each for each in records if blow.begin <= each.time < blow.end]


def demoted_primaries(_shape: Shape, design: Design, records: list[Record]) -> Lies:
    """A primary is healthy unless the fault has hit it, or something that it depends on. Each is told once."""
    for blow, during in _lasting(records, REPEATING):
        affected = dependents(design, blow.detail)
        healthy = {STORE, *(name for name in design.services if design.unit_of(name).name not in affected)}
        for record in (each for each in during if each.what is What.DEMOTING):
            is_spared = blow.fault is not Fault.BACKEND_FAILS_CHECK and record.node != blow.node
            if record.subject in healthy or (record.subject == blow.detail and is_spared):
                yield record.time, (f"the healthy primary of {record.subject} on {record.node} was demoted "
                                    f"for the {blow.fault.value} of {blow.detail}")
                break


def repeated_stops(shape: Shape, design: Design, records: list[Record]) -> Lies:
    """While another instance of a clone serves. Clones on the broken node are left out, because they may need its instance."""
    for blow, during in _lasting(records, tuple(TOLERATED_STOPS)):
        before = Truth(shape.nodes)
        for record in (each for each in records if each.time < blow.begin):
            before.apply(record)
        if design.unit_of(blow.detail).form is Form.SINGLE or not refuges(design, before, blow.detail, blow.node):
            continue
        stops = [each for each in during if (each.what, each.detail) == (What.BEGAN, "stop") and each.subject in design.services]
        own = [each.time for each in stops if (each.node, each.subject) == (blow.node, blow.detail)]
        # The first stop follows the failed monitor, and the second the failed start.
        settled = own[1] + SETTLING if blow.fault is Fault.HOST_FAILS_CHECK and len(own) > 1 else math.inf
        counts: collections.Counter[tuple[str, str]] = collections.Counter()
        told: set[str] = set()
        for stop in stops:
            is_single = design.unit_of(stop.subject).form is Form.SINGLE
            if stop.subject in told or (stop.node == blow.node and not is_single):
                continue
            counts[place := (stop.subject, "" if is_single else stop.node)] += 1
            is_late = stop.time > settled + stalled(records, settled - SETTLING, stop.time)
            if is_late or counts[place] > TOLERATED_STOPS[blow.fault]:
                told.add(stop.subject)
                how = "for a further start" if is_late else f"{counts[place]} times for the failures"
                yield stop.time, (f"{stop.subject} on {stop.node} was stopped {how} of {blow.detail} on {blow.node}, "
                                  "although another instance served")

"""Whether a cluster with a past has kept what people committed, and nothing else. Each check yields times and texts."""
import itertools
import math
import xml.etree.ElementTree as ET
from collections.abc import Iterator

from records import FOREIGN, TWIN, Record, What
from shapes import EVERY_SHAPE, Shape

Findings = Iterator[tuple[float, str]]
WHOLE, NOTE = "configuration", "note"  # The subjects of COMMITTED: the configuration as XML, and the value of one attribute.
SPREADING = 3  # Seconds in which a dismissal must have reached all members.


def eras(last: Shape, records: list[Record]) -> list[tuple[Shape, float, float]]:
    """Each shape that the cluster has had, with its beginning and its end."""
    changes = [each for each in records if each.what is What.RESHAPED]
    shapes, times = [EVERY_SHAPE[each.subject] for each in changes] or [last], [each.time for each in changes[1:]]
    return list(zip(shapes, [-math.inf, *times], [*times, math.inf]))


def _objects(root: ET.Element) -> dict[str, tuple[str, dict[str, str]]]:
    return {each.attrib["id"]: (each.tag, each.attrib) for each in root.iter() if "id" in each.attrib}


def _difference(committed: dict[str, str], text: str) -> str:
    """The round's later commands only add objects, and none of those is a resource."""
    root = ET.fromstring(text)
    wanted, shown = _objects(ET.fromstring(committed[WHOLE])), _objects(root)
    missing = [name for name in wanted if shown.get(name) != wanted[name]]
    strange = [name for name, (tag, _) in shown.items() if name not in wanted and (tag == "primitive" or name.startswith(FOREIGN))]
    notes = [each.get("value", "") for each in root.iterfind(f"nodes//nvpair[@name='{NOTE}']")]
    parts = [f"lacks {len(missing)} committed objects, such as {missing[0]}"] if missing else []
    parts += [f"has {strange[0]}, which nobody committed"] if strange else []
    if NOTE in committed and notes != [committed[NOTE]]:
        parts.append(f"has the {NOTE} {' '.join(notes) or 'of nobody'} instead of {committed[NOTE]}")
    return ", and ".join(parts)


def wrong_configurations(records: list[Record]) -> Findings:
    """Only the first, because the other members mostly have the same."""
    committed: dict[str, str] = {}
    for record in records:
        if record.what is What.COMMITTED:
            committed[record.subject] = record.detail
        elif record.what is What.SHOWN and committed and (difference := _difference(committed, record.detail)):
            yield record.time, f"the configuration on {record.node} {difference}"
            return


def foreign_services(records: list[Record]) -> Findings:
    """The first start of a trial cluster's service, or of any service on a twin."""
    started = (each for each in records if each.what is What.BEGAN and each.detail == "start"
               and (each.subject.startswith(FOREIGN) or each.node == TWIN))
    return ((each.time, f"{each.subject} was started on {each.node}") for each in itertools.islice(started, 1))


def broken_promises(records: list[Record]) -> Findings:
    """After one of these a round cannot go on."""
    return itertools.chain(wrong_configurations(records), foreign_services(records))


def repeated_fencings(records: list[Record]) -> Findings:
    """A node that is no member may be fenced once."""
    members: list[str] = []
    fenced: set[str] = set()
    for record in records:
        node = record.node
        if record.what is What.RESHAPED:
            members = EVERY_SHAPE[record.subject].nodes
            fenced.difference_update(members)
        elif record.what is What.FENCED and members and node not in members:
            if node in fenced:
                yield record.time, f"{node} is no member, and was fenced again by {record.subject}"
                return
            fenced.add(node)


def wrong_notices(records: list[Record]) -> Findings:
    """Health must tell of a foreign host's state by the end of its event, and of no other state until the next such host.

    What counts is when the question was asked.
    """
    host, told, until = "", False, -math.inf
    for record in records:
        if record.what is What.IMPLANTED:
            host, told, until = record.node, False, math.inf
        elif record.what is What.DISMISSED:
            until = record.time + SPREADING
        elif record.what is What.RESUMED and until == math.inf and not told:
            yield record.time, f"health did not say that the foreign state of {host} was set aside"
        elif record.what is What.SET_ASIDE:
            if record.time - float(record.subject) > until:
                yield record.time, f"health on {record.node} called the cluster's own state foreign: {record.detail}"
                return
            told = True

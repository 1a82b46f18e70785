"""What a cluster owes while a member is sick. Each check yields the time and the text of what it finds."""
import math
from collections.abc import Iterator

from contact import Contact
from plan import GIVING_UP, MONITOR_INTERVAL, MONITOR_TIMEOUT, SICK_DISKS, Fault
from records import CACHE, What
from spans import Blow
from truthfulness import SICK, SLACK, answers, incidents

Found = Iterator[tuple[float, str]]
KNOWN = 15  # Seconds in which every member must know of a sickness, and of its end.
HANG_LIMIT = 60 + KNOWN  # Seconds for which a change may wait for a hanging disk.
KILL_WAIT = 5  # Seconds between SIGTERM and SIGKILL for an agent that has timed out.
LONGEST_STUCK = MONITOR_INTERVAL + MONITOR_TIMEOUT + KILL_WAIT + GIVING_UP + SLACK
RETURNING = 20  # Seconds from the start of a daemon until its node runs the clone.


def _sicknesses(contact: Contact) -> list[Blow]:
    return [blow for blow in contact.blows if blow.fault in (*SICK_DISKS, Fault.STUCK_EXECUTOR)]


def _whole_since(contact: Contact, time: float) -> float:
    """Since when all members must have been together. If one may be absent, that is later than `time`."""
    return max((span.end for span in contact.absences if span.begin <= time), default=-math.inf)


def wrong_diagnoses(contact: Contact) -> Found:
    """Health names the sick members, and no others. Only the first wrong answer is told."""
    blows = _sicknesses(contact)
    for answer in answers(contact.records) if blows else []:
        since = answer.time - float(answer.subject) - KNOWN
        for node in contact.shape.members:
            named = f"{SICK}:{node}" in answer.detail.partition(" | ")[0].split()
            own = [blow for blow in blows if blow.node == node and blow.begin <= answer.time and since <= blow.end]
            whole = _whole_since(contact, answer.time) <= since
            due = whole and any(blow.begin <= since and answer.time < blow.end for blow in own)
            if (due and not named) or (named and not own):
                yield answer.time, f"health on {answer.node} wrongly took {node} for {'sick' if named else 'well'}"
                return


def unalerted(contact: Contact) -> Found:
    for blow in _sicknesses(contact):
        due = blow.begin + KNOWN + SLACK
        told = any((each.kind, each.subject) == (SICK, blow.node) and each.first("begin") <= due < each.first("end")
                   for each in incidents(contact.records))
        if due < blow.end and _whole_since(contact, due) <= blow.begin and not told:
            yield due, f"no alert told of the {blow.fault.value} of {blow.node}"


def refused_changes(contact: Contact) -> Found:
    """A change must be acknowledged if the healthy members would have quorum alone. Only the first that was not is told."""
    size = contact.shape.size
    for record in (each for each in contact.records if each.what is What.REFUSED):
        asked, whole = record.time - float(record.detail), _whole_since(contact, record.time + SLACK)
        disks = [blow for blow in contact.blows if blow.fault in SICK_DISKS and blow.begin <= record.time and asked <= blow.end]
        sick = sorted({blow.node for blow in disks})
        # A hang counts only while the other member is there and can write.
        since = max([whole, *(blow.end for blow in contact.blows if blow.fault in SICK_DISKS and blow.end < asked)])
        waits = any(blow.fault is Fault.HANGING_DISK and record.time < max(blow.begin, since) + HANG_LIMIT for blow in disks)
        if sick and whole <= asked and (2 * len(sick) < size or (size == 2 and len(sick) == 1 and not waits)):
            yield record.time, f"{record.node} did not acknowledge {record.subject} while the disk of {' and '.join(sick)} was sick"
            return


def kept_out(contact: Contact) -> Found:
    """A healthy node that starts beside a sick disk has joined when it monitors the clone."""
    for start in (each for each in contact.records if each.what is What.LAUNCHED):
        due = start.time + RETURNING
        sick = {blow.node for blow in contact.blows if blow.fault in SICK_DISKS and blow.begin < start.time and due < blow.end}
        back = any((each.node, each.what, each.subject) == (start.node, What.MONITORED, CACHE)
                   for each in contact.records if start.time < each.time <= due)
        if sick and start.node not in sick and not back:
            yield due, f"{start.node} did not return while the disk of {' and '.join(sorted(sick))} was sick"


def stuck_executors(contact: Contact) -> Found:
    for blow in contact.blows:
        if blow.fault is Fault.STUCK_EXECUTOR and blow.end > blow.begin + LONGEST_STUCK:
            yield blow.begin + LONGEST_STUCK, f"the stuck executor of {blow.node} was not replaced"

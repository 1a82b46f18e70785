"""What a cluster owes to an administrator who does chores. Each check yields the time and the text of what it finds."""
import math
import re
from collections.abc import Iterator

from chores import KNOWN, ROLLS, SLOW_MONITOR, Chore, Ending, Update
from contact import Contact
from deeds import Deed, all_undone, rolls
from health import Health
from patience import broken
from plan import ACTION_TIMEOUT, BY_COMMAND, Fault
from records import Record, What
from spans import POWERLESS, Blow, Span, deadline, stalled
from truth import Truth
from truthfulness import SLACK, Outage, outages, service_of

Found = Iterator[tuple[float, str]]
GAP = 2 * SLACK  # Seconds for which a move may rest between two actions.
LONGEST_MOVE = 4 * ACTION_TIMEOUT
GIVING_BACK = 30 + GAP  # Seconds in which a roll ends its standby when a service cannot start anywhere else.


def _update_on(records: list[Record], node: str, time: float) -> Record | None:
    """The bad update that the node has."""
    last = [each for each in records if each.what is What.UPDATED and each.node == node and each.time <= time][-1:]
    return next((each for each in last if Update(each.subject) is not Update.GOOD), None)


def _drawn(contact: Contact) -> list[Blow]:
    """The faults of the plan. A stop by a command is none, nor is a service that an update has made die."""
    return [blow for blow in contact.blows if blow.detail != BY_COMMAND
            and not (blow.fault is Fault.SERVICE and _update_on(contact.records, blow.node, blow.begin))]


def _faultless(contact: Contact, until: float) -> bool:
    return not any(blow.begin <= until for blow in _drawn(contact))


def _alone(contact: Contact, deed: Deed) -> bool:
    """No other chore has taken a node out meanwhile."""
    return not any(other.chore in (Chore.STOP, Chore.STANDBY, Chore.MAINTENANCE, *ROLLS) and other is not deed
                   and other.begin < deed.end and deed.begin < other.undone for other in contact.deeds)


def _actions(records: list[Record]) -> list[Span]:
    """When agents were at work, for at most their timeout."""
    def ends(began: Record, each: Record) -> bool:
        return each.node == began.node and (
            each.what in POWERLESS or (each.what in (What.SUCCEEDED, What.SABOTAGED) and each.subject == began.subject))
    return [Span(began.time, min(began.time + ACTION_TIMEOUT,
                                 next((each.time for each in records[index:] if ends(began, each)), math.inf)))
            for index, began in enumerate(records) if began.what is What.BEGAN]


def _recovered(health: Health, time: float) -> float:
    """When the cluster must be at work again, if it may have had to wait for the end of the chores and for absent members."""
    contact = health.contact
    return deadline(all_undone(contact.deeds, time), GAP, [*health.obstacles, *contact.absences])


def _explained(health: Health, outage: Outage) -> Iterator[Span]:
    """When the outage was announced, or a fault explains it.

    A fault explains it only if it may cost a node or hits that service, which a lost arbitrator never does. It explains nothing
    after a chore that began KNOWN seconds later, because the chore's check had to know of the fault.
    """
    contact = health.contact
    for deed in contact.deeds:
        if outage.service in deed.stopped and deed.begin <= outage.begin <= deed.undone + LONGEST_MOVE:
            yield Span(deed.begin, _recovered(health, deed.end))
        elif deed.chore is Chore.DRILL and deed.resource == outage.service:
            yield Span(deed.begin, min(deed.end, outage.begin + SLOW_MONITOR))
    for blow in (*(loss.blow for loss in contact.losses), *(each for each in contact.blows if each.fault is Fault.POWER)):
        known = any(blow.begin + KNOWN <= deed.begin <= outage.begin for deed in contact.deeds)
        if not known and outage.begin <= (noticed := health.until(blow.end)):
            yield Span(blow.begin, _recovered(health, noticed))
    for blow in contact.blows:
        if blow.fault in (Fault.HANG, Fault.ISOLATION) and blow.begin <= outage.begin < blow.begin + KNOWN:
            yield Span(blow.begin, blow.end)  # It may be within the patience.
    for record in contact.records:
        if service_of(broken(record)) == outage.service:
            yield Span(record.time, record.time + (GIVING_BACK if record.what is What.SABOTAGED else SLOW_MONITOR))


def _uncovered(whole: Span, covers: list[Span]) -> Iterator[Span]:
    begin = whole.begin
    for cover in sorted(covers, key=lambda each: each.begin):
        if begin < min(cover.begin, whole.end):
            yield Span(begin, min(cover.begin, whole.end))
        begin = max(begin, cover.end)
    if begin < whole.end:
        yield Span(begin, whole.end)


def unannounced_outages(contact: Contact) -> Found:
    """A move keeps agents at work, and ends. Any other outage must have been announced, or be explained by a fault."""
    def longer(span: Span, limit: float) -> bool:
        return span.end - span.begin - stalled(records, span.begin, span.end) > limit
    health, records = Health(contact), contact.records
    repaired = next((each.time for each in records if each.what is What.REPAIRED), records[-1].time)
    actions = _actions(records)
    for outage in outages(contact.shape, records):
        if not (before := [deed for deed in contact.deeds if deed.begin <= outage.begin < repaired]):
            continue
        whole, explained = Span(outage.begin, min(outage.end, records[-1].time)), list(_explained(health, outage))
        if any(longer(span, GAP) for span in _uncovered(whole, explained + actions)) or any(
                longer(span, LONGEST_MOVE) for span in _uncovered(whole, explained)):
            yield outage.begin, (f"{outage.service} was down for {whole.end - whole.begin:.1f} s after '{before[-1]}', "
                                 "which had not announced that")


def needless_warnings(contact: Contact) -> Found:
    """A check that warned of everything would excuse everything. One chore in a whole cluster costs no service."""
    for deed in contact.deeds:
        if deed.stopped and _faultless(contact, deed.end) and _alone(contact, deed):
            yield deed.end, f"'{deed}' announced an outage of {' and '.join(sorted(deed.stopped))} in a whole cluster"
        asked = {deed.node} if deed.chore in (Chore.FENCE, Chore.DRILL) else set()
        if deed.fenced - asked and _faultless(contact, deed.end) and _alone(contact, deed):
            yield deed.end, f"'{deed}' announced a fencing of {' and '.join(sorted(deed.fenced - asked))} in a whole cluster"


def _departures(contact: Contact, roll: Deed) -> list[Blow]:
    """The stops of daemons that the roll has made."""
    by_hand = [deed for deed in contact.deeds if deed.chore in (Chore.STOP, Chore.RESTART)]
    return [blow for blow in contact.blows if blow.detail == BY_COMMAND and roll.begin <= blow.begin <= roll.end
            and not any(deed.node == blow.node and deed.begin <= blow.begin <= deed.end for deed in by_hand)]


def rolls_without_quorum(contact: Contact) -> Found:
    """The votes that a roll must know to be missing: those of stopped daemons, and what has been off or cut off for a while."""
    shape = contact.shape
    for blow in (each for roll in rolls(contact.deeds) for each in _departures(contact, roll)):
        lasting = [each for each in contact.blows if each.begin + KNOWN <= blow.begin < each.end]
        gone = {each.node for each in lasting if each.fault is Fault.POWER and each.node in _truth(contact, blow.begin).off}
        last = {each.node: each for each in contact.records if each.time < blow.begin and each.what in (What.LAUNCHED, What.HALTED)}
        gone |= {node for node, each in last.items() if each.what is What.HALTED and each.time + SLACK < blow.begin}
        staying = set(shape.members) - gone - {blow.node}
        voting = staying - {each.node for each in lasting if each.fault is Fault.VOTELESS}
        if not (voting if shape.size == 2 else 2 * len(staying) > shape.size):
            yield blow.begin, f"the roll stopped {blow.node}, which left the cluster without quorum"


def _truth(contact: Contact, time: float) -> Truth:
    truth = Truth(contact.shape.nodes)
    for record in (each for each in contact.records if each.time <= time):
        truth.apply(record)
    return truth


def _exposed(contact: Contact, time: float, since: float = -math.inf) -> list[str]:
    """The nodes whose update has shown that it is bad, or will show it: its command has failed, or its service was started."""
    updates = [each for node in contact.shape.members if (each := _update_on(contact.records, node, time)) and each.time > since]
    return [update.node for update in updates if Update(update.subject) is Update.FAILING or any(
        (each.node, each.what, each.subject, each.detail) == (update.node, What.BEGAN, update.detail, "start")
        for each in contact.records if update.time < each.time < time)]


def spread_updates(contact: Contact) -> Found:
    """A fault may start a service on an updated node just as the next one leaves, but a good node is always left."""
    records, members = contact.records, contact.shape.members
    for record in (each for each in records if each.what is What.UPDATED):
        if all(_update_on(records, node, record.time) for node in members):
            yield record.time, f"every node has the {record.subject} update"
    for roll in rolls(contact.deeds):
        for blow in _departures(contact, roll):
            if (bad := _exposed(contact, blow.begin, roll.begin)) and _faultless(contact, blow.begin):
                yield blow.begin, f"the roll stopped {blow.node} before it had proven the bad update of {' and '.join(bad)}"
        if roll.ending is Ending.DONE and (bad := _exposed(contact, roll.end)):
            yield roll.end, f"the roll was complete with a bad update on {' and '.join(bad)}"


def alerts_of_good_rolls(contact: Contact) -> Found:
    """Only of a round's first chore, because the alert for an earlier one may come late."""
    for roll in rolls(contact.deeds[:1]):
        others = [deed.begin for deed in contact.deeds[1:] if deed.chore is not Chore.APPLY]
        bad = [each.time for each in contact.records if each.what is What.UPDATED and Update(each.subject) is not Update.GOOD]
        until = min([roll.end + KNOWN, *others, *bad, *(blow.begin for blow in _drawn(contact))])
        for alert in (each for each in contact.records if (each.what, each.subject) == (What.ALERTED, "begin")):
            if roll.begin <= alert.time <= until:
                yield alert.time, f"a faultless roll sent an alert for {alert.detail.partition(' ')[2]}"


def ended_maintenances(contact: Contact) -> Found:
    """The cluster monitors nothing that is in maintenance."""
    for deed in (each for each in contact.deeds if (each.chore, each.ending) == (Chore.MAINTENANCE, Ending.DONE)):
        later = [each for each in contact.deeds if deed.end <= each.begin]
        until = next((each.begin for each in later if each.chore is Chore.READY), math.inf)
        applied = next((each.begin for each in later if each.chore is Chore.APPLY), math.inf)
        for record in (each for each in contact.records if each.what is What.MONITORED and applied < each.time < until):
            if deed.node in ("-", record.node) and deed.resource in ("", service_of(record.subject)):
                yield record.time, f"apply has ended '{deed}': {record.subject} on {record.node} was monitored"
                break


def wrong_confirmations(contact: Contact) -> Found:
    """start-without is refused for a node that is on, and says so. Without such a node it starts the services."""
    for deed in (each for each in contact.deeds if each.chore is Chore.START_WITHOUT and each.ending is not Ending.UNKNOWN):
        missing = set(contact.shape.members) - {deed.node}
        before, after = (_truth(contact, time).off for time in (deed.begin, deed.end))
        on = sorted(missing - before - after)
        if on and deed.ending is Ending.DONE:
            yield deed.end, f"start-without was accepted while {' and '.join(on)} had power"
        elif on and not any(re.search(rf"\b{node} is on\b", line) for node in on for line in deed.told):
            yield deed.end, f"start-without did not say that {' or '.join(on)} is on"
        elif missing <= before & after and deed.ending is Ending.REFUSED:
            yield deed.end, "start-without was refused although the missing nodes were off"
        elif missing <= before & after:
            until = next((each.begin for each in contact.deeds if each.begin >= deed.end), contact.records[-1].time)
            if down := _truth(contact, until).unserved():
                yield until, f"{' and '.join(down)} did not start after start-without"


def failed_chores(contact: Contact) -> Found:
    """Without a fault a script's command succeeds, and so does a roll of good updates or with a corrected command.

    A drill's verdict depends on the machine's load.
    """
    for deed in contact.deeds:
        if deed.ending is Ending.DONE or deed.chore is Chore.DRILL or not _faultless(contact, deed.end):
            continue
        spoiled = any(_update_on(contact.records, node, deed.end) for node in contact.shape.members)
        if deed.chore is not Chore.ROLL or (_alone(contact, deed) and not spoiled):
            yield deed.end, f"'{deed}' ended as {deed.ending.value} without any fault: {' '.join(deed.told)}"

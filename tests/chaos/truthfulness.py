"""Whether health and its alerts told the truth. Each function yields the time and the text of every lie that it finds."""
import collections
import dataclasses
import math
from collections.abc import Iterator

from plan import ACTION_TIMEOUT, MONITOR_INTERVAL, MONITOR_TIMEOUT, SICK_DISKS, Fault
from records import ADDRESS, APP, CACHE, DB, DRAWN, STORE, TWIN, Record, What
from shapes import Shape
from spans import blows
from truth import Truth

Lies = Iterator[tuple[float, str]]
SERVICES = (DB, STORE, CACHE, APP)
OUTAGE_KINDS = ("not-running", "no-primary", "blocked")
SICK = "node-sick"
BLIND_KINDS = ("no-quorum", "no-dc")  # The node cannot know how the services are, and says so.
# A finding of one of these kinds counts as a report of every service that is down.
UNKNOWN_KINDS = (*BLIND_KINDS, "no-membership", "not-synchronised", "unclean")
SLACK = 3  # Seconds between one step of a recovery and the next, on a busy machine.
NOTICING = MONITOR_INTERVAL + MONITOR_TIMEOUT + SLACK  # Also longer than a silent node is waited for.
RECOVERY = 60  # Seconds after which health must pass again, and then again for the last alerts.
ANNOUNCING = 30  # Seconds in which another node must have taken over from one that was lost before it could send an alert.
ALERTING = 15  # Seconds from when health must fail until the alert must have been sent.
LONG_OUTAGE = NOTICING + 2 * ACTION_TIMEOUT + ANNOUNCING  # Seconds after which nothing that the cluster does excuses its silence.
UPSETS = (What.STRUCK, What.MENDED, What.SABOTAGED, What.OFF, What.FENCED, What.LAUNCHED, What.EXITED, What.THAWED)
# No node loses sight of a service by these.
HARMLESS = tuple(each.value for each in (Fault.LINK, Fault.FULL_DISK, *SICK_DISKS, Fault.SLOW_DEVICE, Fault.FAILING_DEVICE))


@dataclasses.dataclass
class Outage:
    service: str
    begin: float
    end: float = math.inf
    withheld: float = -math.inf  # When it was last seen to be stopped on purpose.
    unwatched: str = ""  # The node on which it ended while the executor there was stuck.


def service_of(resource: str) -> str:
    return DB if resource == ADDRESS else resource


def outages(shape: Shape, records: list[Record]) -> list[Outage]:
    truth, found = Truth(shape.nodes), []
    stuck = [blow for blow in blows(records) if blow.fault is Fault.STUCK_EXECUTOR]
    ongoing: dict[str, Outage] = {}
    for record in records:
        truth.apply(record)
        down = truth.unserved()
        for service in SERVICES:
            if service in down and service not in ongoing:
                unwatched = any(blow.node == record.node and blow.begin <= record.time < blow.end for blow in stuck)
                ongoing[service] = Outage(service, record.time, unwatched=record.node * unwatched)
                found.append(ongoing[service])
            elif service not in down and service in ongoing:
                ongoing.pop(service).end = record.time
        if record.what is What.WITHHELD and record.subject in ongoing:
            ongoing[record.subject].withheld = record.time
    return found


def is_withheld(outage: Outage, record: Record) -> bool:
    return record.what is What.WITHHELD and record.subject == outage.service


def excused_until(outage: Outage, records: list[Record]) -> float:
    """The cluster may not know of the outage yet, or an action that may be part of its recovery has not used up its time.

    The cluster's own actions count only for a while after the test's last fault or command, because it may go round in a circle.
    """
    until, provoked = outage.begin + NOTICING, outage.begin
    running: dict[tuple[str, str], float] = {}
    for record in records:
        if record.what in (What.STRUCK, What.MENDED, What.COMMANDED) or is_withheld(outage, record):
            provoked = max(provoked, record.time)
        if record.what is What.BEGAN:
            running[record.node, record.subject] = record.time
        elif record.what in (What.SUCCEEDED, What.COMMANDED) or is_withheld(outage, record):
            running.pop((record.node, record.subject), None)
            until = max(until, record.time + SLACK)
        elif record.what in UPSETS and record.what is not What.SABOTAGED:
            until = max(until, record.time + NOTICING)
    return min(provoked + LONG_OUTAGE, max([until, *(began + ACTION_TIMEOUT + SLACK for began in running.values())]))


def failed_attempt(outage: Outage, records: list[Record]) -> Record | None:
    """A start or promotion of this outage that the cluster has seen fail, and that nothing has made it forget."""
    action, sabotaged, failed = "promote" if outage.service == STORE else "start", None, None
    for record in records:
        if record.time < outage.begin:
            continue
        if record.what is What.SABOTAGED and service_of(record.subject) == outage.service and record.detail == action:
            sabotaged = record
        elif record.what is What.BEGAN and sabotaged and (record.node, record.subject) == (sabotaged.node, sabotaged.subject):
            failed, sabotaged = sabotaged, None
        elif record.what in (What.OFF, What.FENCED, What.EXITED) or is_withheld(outage, record) or (
                record.what is What.COMMANDED and ("--cleanup" in record.detail or "--refresh" in record.detail)):
            sabotaged = failed = None
    return failed


def unexcused(outage: Outage, records: list[Record], begin: float, end: float) -> str:
    """Why health must have failed for the outage from `begin` to `end`; empty if it need not have."""
    if not (outage.begin < begin and end + 1 < outage.end) or any(
            is_withheld(outage, each) and begin - SLACK < each.time < end + SLACK for each in records):
        return ""
    before = [each for each in records if each.time < end]
    if (failed := failed_attempt(outage, before)) and failed is failed_attempt(
            outage, [each for each in before if each.time < begin - 1]):
        return f"its {failed.detail} had failed on {failed.node}"
    return "no action was under way that could still excuse it" if begin > excused_until(outage, before) else ""


def answers(records: list[Record]) -> list[Record]:
    return [each for each in records if each.what in (What.PASSED, What.FAILED)]


def tells_of(outage: Outage, kind: str, subject: str) -> bool:
    return (kind in OUTAGE_KINDS and service_of(subject) == outage.service) or (kind, subject) == (SICK, outage.unwatched)


def false_passes(shape: Shape, records: list[Record]) -> Lies:
    """Health did not report a service that was down for the whole check, and nothing excused that."""
    for outage in outages(shape, records):
        for answer in answers(records):
            found = [each.partition(":") for each in answer.detail.partition(" | ")[0].split()]
            if answer.what is What.FAILED and any(kind in UNKNOWN_KINDS or tells_of(outage, kind, name) for kind, _, name in found):
                continue
            if why := unexcused(outage, records, answer.time - float(answer.subject), answer.time):
                yield answer.time, f"health on {answer.node} did not report that {outage.service} was down, and {why}"
                break


def silences(_shape: Shape, records: list[Record]) -> Lies:
    for each in (each for each in records if each.what is What.UNANSWERED):
        if not upset_between(records, each.time - float(each.subject) - NOTICING, each.time + SLACK):
            yield each.time, f"health gave no answer on {each.node}, although nothing was disturbed"
            return


def only_of_twins(topics: list[str], records: list[Record]) -> bool:
    """Health fails for ten minutes after a node has had a twin, which is longer than a round. A topic is "KIND:OBJECT"."""
    return bool(topics) and set(topics) <= {f"conf-differs:{each.subject}" for each in records if each.node == TWIN}


def false_alarms(shape: Shape, records: list[Record]) -> Lies:
    """The last answer of each member, which was asked again and again once all was well."""
    well = next((record.time for record in records if record.what is What.WELL), math.inf)
    last = {each.node: each for each in answers(records) if each.time > well}
    for node in shape.members if well < math.inf else []:
        if node not in last:
            yield well, f"health gave no answer on {node}"
        elif last[node].what is What.FAILED and not only_of_twins(last[node].detail.partition(" | ")[0].split(), records):
            yield last[node].time, f"health still failed on {node} when all was well: {last[node].detail}"


@dataclasses.dataclass
class Incident:
    kind: str = ""
    subject: str = ""
    affects: list[str] = dataclasses.field(default_factory=list)
    alerts: dict[str, list[Record]] = dataclasses.field(default_factory=lambda: {"begin": [], "end": []})

    def first(self, state: str) -> float:
        return self.alerts[state][0].time if self.alerts[state] else math.inf

    def __str__(self) -> str:
        return f"{self.kind} {self.subject}".strip()


def incidents(records: list[Record]) -> list[Incident]:
    by_id: dict[str, Incident] = collections.defaultdict(Incident)
    for record in records:
        if record.what is What.ALERTED:
            own, _, affects = record.detail.partition(" | ")
            name, kind, *subject = own.split(maxsplit=2)
            by_id[name].affects += affects.split()
            by_id[name].kind, by_id[name].subject = kind, "".join(subject)
            by_id[name].alerts[record.subject].append(record)
    return list(by_id.values())


def lost_with_its_sender(incident: Incident, records: list[Record]) -> bool:
    """The documented limit: a node with a full disk announced it when it may have been alone, and ended before it had room."""
    if not incident.alerts["begin"]:
        return False
    begin, full, apart = incident.alerts["begin"][0], 0, False
    for record in records:
        own = record.node == begin.node
        if own and record.what in (What.STRUCK, What.MENDED) and record.subject == Fault.FULL_DISK.value:
            full += 1 if record.what is What.STRUCK else -1
        apart = apart or (record.time < begin.time and record.what in UPSETS and record.subject not in HARMLESS)
        if record.time >= begin.time and (full <= 0 or (own and record.what in (What.OFF, What.FENCED, What.EXITED))):
            return full > 0 and apart
    return False


def stored_nowhere(incident: Incident, records: list[Record]) -> bool:
    """It began when the disks of all nodes had failed, which only their reboot repairs."""
    failed = {blow.node for blow in blows(records) if blow.fault in (Fault.FAILING_DISK, Fault.READ_ONLY_DISK)
              and blow.begin <= incident.first("begin") <= blow.end}
    return bool(failed) and failed >= {each.node for each in records if each.what is What.SERVING}


def open_incidents(records: list[Record]) -> list[Incident]:
    return [each for each in incidents(records) if not each.alerts["end"] and not lost_with_its_sender(each, records)
            and not stored_nowhere(each, records) and not only_of_twins([f"{each.kind}:{each.subject}"], records)]


def upset_between(records: list[Record], begin: float, end: float) -> bool:
    return any(record.what in UPSETS and begin <= record.time <= end for record in records)


def unpaired_alerts(_shape: Shape, records: list[Record]) -> Lies:
    """An alert may be repeated, with its id, only if a node may have been lost before it could tell the others."""
    for incident in open_incidents(records):
        yield incident.first("begin"), f"the alert for {incident} has no end"
    for incident in incidents(records):
        if incident.first("end") < incident.first("begin"):
            yield incident.first("end"), f"the end of {incident} came without its beginning"
        for state, alerts in incident.alerts.items():
            if len(alerts) > 1 and not upset_between(records, alerts[0].time - NOTICING, alerts[-1].time):
                yield alerts[1].time, f"the alert '{state}' for {incident} was sent {len(alerts)} times"


def unalerted_outages(shape: Shape, records: list[Record]) -> Lies:
    """An incident must be open, if only for the loss of quorum, once health has had to fail for a while, and in a long outage."""
    told = incidents(records)
    for outage in outages(shape, records):
        own = [each for each in told if each.kind in BLIND_KINDS or tells_of(outage, each.kind, each.subject)
               or (outage.service in map(service_of, each.affects) and outage.begin <= each.first("begin") + SLACK)]
        latest = max(outage.begin, outage.withheld, 0) + LONG_OUTAGE
        due = [each.time for each in answers(records) if unexcused(outage, records, each.time - ALERTING, each.time)]
        for time in due + [latest] * (latest < min(outage.end, records[-1].time)):
            if not any(each.first("begin") <= time < each.first("end") for each in own):
                yield time, f"no incident was open while {outage.service} was down"
                break


def served_by_sender(shape: Shape, records: list[Record], alert: Record, service: str) -> bool:
    """With two_node, an isolated node keeps its quorum and its services. It cannot know that no client reaches them."""
    truth = Truth(shape.nodes)
    for record in records:
        if record.time <= alert.time:
            truth.apply(record)
    truth.isolations[alert.node] = 0
    return shape.two_node and service not in truth.unserved()


def wrong_alerts(shape: Shape, records: list[Record]) -> Lies:
    """Of the alerts that name a service: each needs a cause, lasts as long as the outage, and is the only one.

    The outages are those of the usual services, so they can say nothing about an alert for a drawn one.
    """
    downs = outages(shape, records)
    told = sorted((each for each in incidents(records) if each.kind in OUTAGE_KINDS and not each.subject.startswith(DRAWN)),
                  key=lambda each: each.first("begin"))
    for number, incident in enumerate(told):
        begin, end = incident.first("begin"), incident.first("end")
        own = [each for each in downs if each.service == service_of(incident.subject)]
        if not upset_between([each for each in records if each.subject not in HARMLESS], begin - ANNOUNCING, begin) and not any(
                each.begin < begin < each.end + ANNOUNCING for each in own):
            yield begin, f"an alert for {incident} was sent without a cause"
        # The address can run while the database, and so the group, is down.
        if incident.subject != ADDRESS and any(
                each.begin < min(begin, end - ANNOUNCING) and end < each.end and each.withheld < each.begin for each in own):
            if not served_by_sender(shape, records, incident.alerts["end"][0], incident.subject):
                yield end, f"the end of {incident} was announced while the service was down"
        # Each of two nodes that have lost each other has quorum, and speaks for the cluster.
        for other in told[:number] if not shape.two_node else []:
            if other.subject == incident.subject and other.first("end") > begin:
                yield begin, f"a second alert for {incident} was sent before the first had ended"


VERDICTS = (false_passes, silences, false_alarms)
ALERTS = (unpaired_alerts, unalerted_outages, wrong_alerts)

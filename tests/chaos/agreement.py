"""Whether the views and the predictions agree with what a client gets from the drawn services.

Each check yields the time and the text of what is wrong. downtime.py judges the seconds of the availability record.
"""
import json
from collections.abc import Iterator

from plan import Command
from records import DRAWN, Record, What
from services import Design, Form
from shapes import Shape
from spans import stalled
from truth import Truth
from truthfulness import OUTAGE_KINDS, Lies, answers
from views import BEFORE, EXPLAIN, FINDINGS, STATUS, Reading, places

DELAY = 2  # Seconds that an agent's run and the news of its result may take, on a busy machine.
REST = 2 * DELAY  # Seconds without an action or a change of a service, after which every view must be up to date.
ALARMING_CHECKS = 2  # Health fails when every instance has failed so many checks in a row.


def replay(shape: Shape, records: list[Record]) -> Iterator[tuple[Record, Truth]]:
    truth = Truth(shape.nodes)
    for record in records:
        truth.apply(record)
        yield record, truth


def serving(design: Design, truth: Truth, name: str) -> set[str]:
    """The nodes that make the service count as up."""
    return truth.answering(name, What.PRIMARY) if design.has_primary(name) else truth.answering(name)


def unserved(design: Design, truth: Truth) -> list[str]:
    return [name for name in design.services if not serving(design, truth, name)]


def lost(promised: Reading, truth: Truth) -> list[str]:
    """What a prediction has promised, and a client does not get. The node does not matter."""
    return [name if not truth.answering(name) else f"the primary of {name}" for name, after in promised.items()
            if (after["on"] and not truth.answering(name)) or (after["primary"] and not truth.answering(name, What.PRIMARY))]


def _words(where: Reading) -> str:
    return (f"on {' '.join(where['on'])}" if where["on"] else "nowhere") + "".join(
        f" with the primary on {node}" for node in where["primary"])


def _wrong_places(reading: Reading, truth: Truth) -> Iterator[str]:
    for name, shown in reading.items():
        real = places(truth.answering(name), truth.answering(name, What.PRIMARY))
        if places(shown["on"], shown["primary"]) != real:
            yield f"says that {name} works {_words(shown)}, but it answers {_words(real)}"


def _wrong_findings(reading: Reading, design: Design, truth: Truth, on_purpose: bool) -> Iterator[str]:
    """While the administrator has stopped a service, neither it nor what needs it has to be reported."""
    down, findings = unserved(design, truth), reading["findings"]
    for name in design.services:
        kinds = {kind for _, kind, subject in findings if subject in (name, design.unit_of(name).name)}
        if name in down and not kinds and not on_purpose:
            yield f"does not name {name}, which is down"
        elif name not in down and any(kind in OUTAGE_KINDS and subject == name for _, kind, subject in findings):
            yield f"says that {name} is down, but it answers"
    if down and not on_purpose and not any(grade == "wrong" for grade, _, _ in findings):
        yield f"passes without {' and '.join(down)}"


def _wrong_states(reading: Reading, design: Design, truth: Truth) -> Iterator[str]:
    for name, shown in reading.items():
        if shown["up"] != bool(serving(design, truth, name)):
            yield f"says that {name} is {'up, but it does not answer' if shown['up'] else 'not up, but it answers'}"


def is_fair(records: list[Record], look: Record) -> bool:
    """A look is passed over if the machine stood still for so long that the cluster may not have had its rest."""
    return stalled(records, look.time - 2 * REST, look.time) <= DELAY


def false_views(shape: Shape, design: Design, records: list[Record]) -> Lies:
    on_purpose = False
    for record, truth in replay(shape, records):
        if record.what in (What.ASKED, What.SETTLED) and record.subject == Command.STOP.value:
            on_purpose = record.what is What.ASKED
        elif record.what is What.RESTLESS:
            yield record.time, "the cluster did not come to rest, so its views could not be compared"
        elif record.what is What.VIEWED and is_fair(records, record):
            if (reading := json.loads(record.detail)) is None:
                found = iter(["gave no answer"])
            elif record.subject in (STATUS, EXPLAIN, BEFORE):
                found = _wrong_places(reading, truth)
            elif record.subject == FINDINGS:
                found = _wrong_findings(reading, design, truth, on_purpose)
            else:
                found = _wrong_states(reading, design, truth)
            yield from ((record.time, f"{record.subject} on {record.node} {text}") for text in found)


def unreported_hangs(shape: Shape, design: Design, records: list[Record]) -> Lies:
    """Health must fail from the second failed check of a service's only copy until the recovery begins.

    Each check begins at most one interval after the one before has ended, and a hung server makes it last its whole timeout.
    """
    for hang, truth in replay(shape, records):
        if hang.what is not What.HUNG or truth.answering(hang.subject):
            continue
        service = design.services[hang.subject]
        assert service.check
        due = hang.time + ALARMING_CHECKS * (service.interval + service.check.timeout) + DELAY
        recovery = next((each.time for each in records if each.time > hang.time and (
            (each.what is What.BEGAN and each.subject.startswith(DRAWN)) or each.what is What.MENDED)), records[-1].time)
        for answer in answers(records):
            named = {topic.partition(":")[2] for topic in answer.detail.partition(" | ")[0].split()}
            if (due + stalled(records, hang.time, answer.time) < answer.time - float(answer.subject)
                    and answer.time < recovery - DELAY and not named & {service.name, design.unit_of(service.name).name}):
                yield answer.time, f"health on {answer.node} did not fail for {service.name}, which had failed two checks"
                break


def broken_predictions(shape: Shape, _design: Design, records: list[Record]) -> Lies:
    promised: Reading = {}
    for record, truth in replay(shape, records):
        if record.what is What.PREDICTED:
            if (said := json.loads(record.detail)) is None:
                yield record.time, f"what-if gave no answer on {record.node} before the {record.subject}"
            promised = said or {}
        elif record.what is What.HELD and (missing := lost(promised, truth)):
            yield record.time, f"what-if said that {' and '.join(missing)} would survive the {record.subject} on {record.node}"


def left_down(shape: Shape, design: Design, records: list[Record]) -> Lies:
    for record, truth in replay(shape, records):
        if record.what is What.RESTORED and (missing := truth.lacking() + unserved(design, truth)):
            yield record.time, f"missing without a fault: {', '.join(missing)}"


def _doubled(shape: Shape, records: list[Record], names: list[str], leading: bool) -> Lies:
    for record, truth in replay(shape, records):
        if record.what is (What.PROMOTING if leading else What.SERVING) and record.subject in names:
            if len(nodes := truth.leaders(record.subject) if leading else truth.hosts(record.subject)) > 1:
                yield record.time, f"{record.subject} is {'a primary' if leading else 'active'} on {' and '.join(nodes)}"


def two_copies(shape: Shape, design: Design, records: list[Record]) -> Lies:
    return _doubled(shape, records, [name for name in design.services if design.unit_of(name).form is Form.SINGLE], False)


def two_primaries(shape: Shape, design: Design, records: list[Record]) -> Lies:
    return _doubled(shape, records, list(design.services), True)

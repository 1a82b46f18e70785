"""Whether health and what-if tell the truth about a standby that lacks something. docs/guide/standbys.md has the rules.

Which nodes are standbys follows from the design, and what they lack from the test's own records.
"""
import json
from collections.abc import Iterator

from agreement import is_fair, replay
from containment import allowed
from records import CACHE, Record, What
from services import Design
from shapes import Shape
from truth import Truth
from truthfulness import Lies
from views import FINDINGS, NOT_READY


def _wrong_findings(found: list[list[str]], design: Design, truth: Truth) -> Iterator[str]:
    """The usual clone runs on each node that is online. A service that runs nowhere has no node to be compared with."""
    for name, paths in truth.lacks.items():
        hosts = truth.answering(name)
        standbys = allowed(design, name, truth.answering(CACHE)) - hosts if hosts else set()
        due = "wrong" if len(hosts) == 1 and standbys <= paths.keys() else "note"
        for node in sorted(standbys & paths.keys()):
            own = [each for each in found if each[1:3] == [NOT_READY, name] and f"on {node}, " in each[3]
                   and paths[node] in each[3]]
            found = [each for each in found if each not in own]
            if not own:
                yield f"does not say that {node} lacks {paths[node]} for {name}"
            elif any(grade != due for grade, *_ in own):
                yield f"{'does not fail' if due == 'wrong' else 'fails'} because {node} is not ready for {name}"
    yield from (f"has a finding without a cause: {text}" for *_, text in found)


def false_readiness(shape: Shape, design: Design, records: list[Record]) -> Lies:
    for record, truth in replay(shape, records):
        if (record.what, record.subject) == (What.VIEWED, FINDINGS) and is_fair(records, record):
            if reading := json.loads(record.detail):
                yield from ((record.time, f"health on {record.node} {text}")
                            for text in _wrong_findings(reading["standbys"], design, truth))


def wrong_outcomes(shape: Shape, _design: Design, records: list[Record]) -> Lies:
    """agreement.py holds what-if to its promises. Here it must also avoid an unready node, and give up no service that survives."""
    promised = None
    for record, truth in replay(shape, records):
        if record.what is What.PREDICTED:
            promised = json.loads(record.detail)
        elif record.what is What.HELD and promised is not None:
            for name, paths in truth.lacks.items():
                nodes = promised[name]["on"] if name in promised else []
                if unready := [node for node in nodes if node in paths]:
                    yield record.time, f"what-if put {name} on {unready[0]}, which lacks {paths[unready[0]]}"
                elif name not in promised:
                    yield record.time, f"what-if claimed nothing of {name} before the {record.subject} on {record.node}"
                elif not nodes and truth.answering(name):
                    yield record.time, f"what-if said that {name} would not survive the {record.subject} on {record.node}"

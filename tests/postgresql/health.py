"""Compares what health and the status say of the database with what the clients see."""
import concurrent.futures
import contextlib
import dataclasses
import itertools
import json
import re
import threading
import time
from collections.abc import Iterator

from lab.client import LabError
from lab.postgresql.site import Site
from lab.write_judge import Offence, Violation, Write, longest_gap

LAG = 15  # Seconds by which health and the status may be behind the clients, in either direction.


@dataclasses.dataclass(frozen=True)
class Answer:
    node: str
    asked: float
    answered: float
    passes: bool  # Health finds nothing wrong with the database. A finding about a node's disk does not count.
    writable: bool


def _wrong(site: Site, node: str) -> list[dict[str, str]]:
    found = json.loads(site.lab.exec(node, "crm", "cluster", "health", "--output-as=json").stdout)["findings"]
    return [each for each in found if each["grade"] == "wrong" and each.get("object") in ("db", "db-clone")]


def complaints(site: Site, node: str) -> str:
    """What health finds wrong with the database."""
    return "\n".join(each["text"] for each in _wrong(site, node))


def advice(site: Site, node: str) -> str | None:
    """The complaints with their remedies. None if the node is off, or has no daemon."""
    with contextlib.suppress(LabError, json.JSONDecodeError):
        return "\n".join(f"{each['text']}. Remedy: {each.get('remedy', '')}" for each in _wrong(site, node))
    return None


def advised_node(text: str, attribute: str) -> str | None:
    """The node on which advice() says to set this attribute, unless it leaves the choice to the reader."""
    nodes = set(re.findall(rf"crm node status-attr (\S+) set {attribute} true", text))
    return nodes.pop() if len(nodes) == 1 and "NODE" not in nodes else None


def ask(site: Site, node: str) -> Answer | None:
    """None if the node is off, or has no daemon. A command that hangs fails the round."""
    asked = time.monotonic()
    with contextlib.suppress(LabError, json.JSONDecodeError):
        passes = not complaints(site, node)
        [database] = json.loads(site.lab.exec(node, "crm", "status", "json", check=True).stdout)["replication"]
        return Answer(node, asked, time.monotonic(), passes, database["writable"])
    return None


@contextlib.contextmanager
def asking(site: Site, nodes: list[str]) -> Iterator[list[Answer]]:
    """The nodes are asked in turn, and the list grows, until the context ends."""
    answers, ended = list[Answer](), threading.Event()

    def keep_asking() -> None:
        for node in itertools.cycle(nodes):
            answers.extend(filter(None, [ask(site, node)]))
            if ended.wait(2):
                return

    with concurrent.futures.ThreadPoolExecutor(1) as pool:
        asker = pool.submit(keep_asking)
        try:
            yield answers
        finally:
            ended.set()
        asker.result()
    if not answers:
        raise LabError(f"health has never answered on {' or '.join(nodes)}")


def contradictions(answers: list[Answer], writes: list[Write]) -> list[Violation]:
    """The first one, if there is any."""
    for answer in answers:
        # A client that was turned away needs a moment to find that writes have returned.
        begin, end = answer.asked - LAG, answer.answered + 2
        around = [write for write in writes if begin <= write.acknowledged <= end]
        if not around and (answer.passes or answer.writable):
            return [Violation(Offence.FALSE_HEALTH, f"nothing was acknowledged for {LAG} s before {answer}")]
        if not answer.writable and longest_gap(around, begin, end) < 2 and len({write.timeline for write in around}) == 1:
            return [Violation(Offence.FALSE_HEALTH, f"writes were acknowledged for {LAG} s before {answer}")]
    return []

"""A monitoring system: asks the members for their health all the time, and writes the answers down for the judge."""
import itertools
import json
import re
import time
import xml.etree.ElementTree as ET

from commands import HEALTH, QUERY, Administrator, Answer
from configuration import TOPS
from machines import Machines
from records import What
from truthfulness import RECOVERY, only_of_twins, open_incidents

INTERVAL = 2
# A finding of the kind set-aside may also tell of a lost journal or cib.xml. One about foreign state names its file.
SET_ASIDE_FILE = re.compile(r"/set-aside-\w+\.xml")
# What health rightly reports until a person acts.
REMEDIES = {"too-many-failures": ["crm_resource", "--cleanup"], "kept-off": ["crm_resource", "--cleanup"],
            "dropped-change": ["crm", "-F", "history", "dismiss"], "fencing-failed": ["crm", "fencing", "cleanup"]}


def findings(answer: Answer, key: str = "grade", value: str = "wrong") -> list[dict[str, str]] | None:
    """None if the daemon has not answered."""
    try:
        return [each for each in json.loads(answer.output)["findings"] if each[key] == value]
    except (ValueError, KeyError):
        return None


def stopped_on_purpose(configuration: str) -> list[str]:
    root = ET.fromstring(configuration)
    return [service for service, top in TOPS.items()
            if root.find(f"resources/*[@id='{top}']//nvpair[@name='target-role'][@value='Stopped']") is not None]


class Monitoring:
    def __init__(self, machines: Machines, administrator: Administrator) -> None:
        self.machines, self.administrator, self.turns = machines, administrator, itertools.count()
        self.polling = False

    def start(self) -> None:
        self.polling = True
        self._poll()

    def _poll(self) -> None:
        if self.polling:
            began = time.time()
            self.administrator.run(HEALTH, next(self.turns), lambda answer: self._record(answer, began))
            self.machines.after(INTERVAL, self._poll)

    def _record(self, answer: Answer, began: float) -> None:
        if answer.node == "-":
            return
        wrong = findings(answer)
        verdict = What.PASSED if answer.succeeded else What.UNANSWERED if wrong is None else What.FAILED
        topics = " ".join(f"{each['kind']}:{each['object']}" for each in wrong or [])
        self.machines.journal.note(answer.node, verdict, f"{time.time() - began:.2f}",
                                   f"{topics} | {'; '.join(each['text'] for each in wrong)}" if wrong else "")
        for each in findings(answer, "kind", "set-aside") or []:
            if SET_ASIDE_FILE.search(each["text"]):
                self.machines.journal.note(answer.node, What.SET_ASIDE, f"{time.time() - began:.2f}", each["text"])
        if self.machines.truth.unserved():
            self.administrator.run_on(answer.node, QUERY, self._record_intent)

    def _record_intent(self, answer: Answer) -> None:
        for service in stopped_on_purpose(answer.output) if answer.succeeded else []:
            self.machines.journal.note(answer.node, What.WITHHELD, service)

    def await_calm(self) -> None:
        """All is well: health must come to pass on every member, and every incident must end."""
        self.polling = False
        self.machines.journal.note("-", What.WELL)
        end = time.time() + RECOVERY
        for node in self.machines.shape.members:
            while not self._passes(node) and time.time() < end:
                self.machines.run_until(lambda: False, INTERVAL)
        self.machines.run_until(lambda: not open_incidents(self.machines.journal.records), RECOVERY)

    def check(self, node: str) -> Answer:
        """Asks at once, and waits for the answer."""
        began = time.time()
        answer = self.administrator.ask(HEALTH, node)
        self._record(answer, began)
        return answer

    def _passes(self, node: str) -> bool:
        answer = self.check(node)
        for kind in {each["kind"] for each in findings(answer) or []} & REMEDIES.keys():
            self.administrator.ask(REMEDIES[kind], node)
        topics = [f"{each['kind']}:{each['object']}" for each in findings(answer) or []]
        return answer.succeeded or only_of_twins(topics, self.machines.journal.records)

"""The administrator of a round. The commands are Pacemaker's low-level tools, which both products have."""
import dataclasses
import itertools
import subprocess
import tempfile
import time
import xml.etree.ElementTree as ET
from collections.abc import Callable, Sequence

from configuration import TOPS
from lab.client import LabError
from machines import Machines
from plan import Command, Step
from records import CACHE, STORE, What

PATIENCE = 20  # Seconds after which the administrator gives a command up.
QUERY = ("cibadmin", "--query", "--scope", "configuration")
HEALTH = ("crm", "cluster", "health", "--output-as=json", "--skip=failover")


@dataclasses.dataclass(frozen=True)
class Answer:
    node: str
    succeeded: bool
    output: str


def standby(node: str, value: str) -> list[str]:
    return ["crm_attribute", "--node", node, "--lifetime", "forever", "--name", "standby", "--update", value]


def meta(top: str, *change: str) -> list[str]:
    return ["crm_resource", "--resource", top, "--meta", *change]


def start(top: str) -> list[str]:
    return meta(top, "--delete-parameter", "target-role")


def clear(top: str, node: str) -> list[str]:
    return ["crm_resource", "--resource", top, "--clear", "--node", node]


def leftovers(configuration: str) -> list[list[str]]:
    """The commands that undo what still keeps a service down on purpose. A merge can bring such a setting back."""
    root = ET.fromstring(configuration)
    return ([standby(node.attrib["uname"], "off") for node in root.iterfind("nodes/node")
             if node.find(".//nvpair[@name='standby'][@value='on']") is not None]
            + [clear(ban.attrib["rsc"], ban.attrib["node"]) for ban in root.iterfind(".//rsc_location[@score='-INFINITY']")]
            + [start(top.attrib["id"]) for top in root.iterfind("resources/*")
               if top.find(".//nvpair[@name='target-role']") is not None])


class Administrator:
    """Commands run beside the round's clock, because a node may hang while it has one."""

    def __init__(self, machines: Machines) -> None:
        self.machines, self.numbers = machines, itertools.count(1)
        self.children: list[subprocess.Popen[bytes]] = []

    def obey(self, step: Step, node: str) -> None:
        top, undo = TOPS.get(step.resource, ""), None
        if step.act is Command.CHANGE:
            return self._change(step.number)
        if step.act is Command.RECONFIGURE:
            return self.reconfigure(step.resource, step.number)
        if step.act is Command.STANDBY:
            argv, undo = standby(node, "on"), standby(node, "off")
        elif step.act is Command.BAN:
            argv = ["crm_resource", "--resource", top, "--ban", "--node", node, *["--promoted"] * (step.resource == STORE)]
            undo = clear(top, node)
        elif step.act is Command.STOP:
            argv, undo = meta(top, "--set-parameter", "target-role", "--parameter-value", "Stopped"), start(top)
        else:
            argv = ["crm_resource", "--resource", top, f"--{step.act.value}"]
        self.run(argv, step.number)
        if undo:
            self.machines.after(step.seconds, lambda: self._insist(undo, step.number))
        return None

    def reconfigure(self, resource: str, via: int, then: Callable[[Answer], object] = lambda _: None) -> None:
        """A new parameter restarts the resource."""
        self.run(["crm_resource", "--resource", resource, "--set-parameter", "generation", "--parameter-value",
                  str(next(self.numbers))], via, then)

    def _change(self, via: int) -> None:
        name = f"change-{next(self.numbers)}"
        self.run(["cibadmin", "--create", "--scope", "constraints", "--xml-text",
                  f'<rsc_location id="{name}" rsc="{TOPS[CACHE]}" node="n1" score="0"/>'], via,
                 lambda answer: answer.succeeded and self.machines.journal.note(answer.node, What.ACKNOWLEDGED, name))

    def _insist(self, argv: list[str], via: int, tries: int = 5) -> None:
        self.run(argv, via, lambda answer: answer.succeeded or tries == 1
                 or self.machines.after(1, lambda: self._insist(argv, via + 1, tries - 1)))

    def run(self, argv: Sequence[str], via: int = 0, then: Callable[[Answer], object] = lambda _: None) -> None:
        """On one of the members that seem to be up, which `via` chooses. It may be one without quorum."""
        machines = self.machines
        usable = [node for node in machines.shape.members if machines.truth.awake(node) and node in machines.running]
        if usable:
            self.run_on(usable[via % len(usable)], argv, then)
        else:
            then(Answer("-", False, ""))

    def run_on(self, node: str, argv: Sequence[str], then: Callable[[Answer], object]) -> None:
        output, errors, end = tempfile.TemporaryFile(), tempfile.TemporaryFile(), time.time() + PATIENCE

        def tell(text: str) -> None:
            if argv[0] != "crm_mon" and argv not in (QUERY, HEALTH):
                self.machines.journal.note(node, What.COMMANDED, argv[0], text[:200])

        def finish(status: int | None) -> None:
            with output, errors:
                output.seek(0)
                errors.seek(0)
                said, complaint = (file.read().decode(errors="replace") for file in (output, errors))
            tell(f"has ended with {status}. {' '.join(complaint.split())}")
            then(Answer(node, status == 0, said))

        def poll() -> None:
            if child.poll() is None and time.time() < end:
                return self.machines.after(0.05, poll)
            if child.returncode is None:
                self.machines.lab.end_of(child)
            self.children.remove(child)
            return finish(child.returncode)

        tell(" ".join(argv[1:]))
        try:
            child = self.machines.lab.spawn(node, *argv, stdin=subprocess.DEVNULL, stdout=output, stderr=errors)
        except LabError:  # It has just lost its power.
            return finish(None)
        self.children.append(child)
        return self.machines.after(0.05, poll)

    def ask(self, argv: Sequence[str], node: str = "", via: int = 0) -> Answer:
        """Waits for the answer, while the round's clock goes on."""
        answers: list[Answer] = []
        if node:
            self.run_on(node, argv, answers.append)
        else:
            self.run(argv, via, answers.append)
        self.machines.run_until(lambda: answers, 10 * PATIENCE)
        return answers[0]

    def leave(self) -> None:
        for child in self.children:
            self.machines.lab.end_of(child)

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
from products import HERE
from records import APP, CACHE, DRAWN, STORE, What

PATIENCE = 20  # Seconds after which the administrator gives a command up.
QUERY = ("cibadmin", "--query", "--scope", "configuration")
HEALTH = ("crm", "cluster", "health", "--output-as=json", "--skip=failover")
ROLL_STATUS = ("crm", "cluster", "roll", "--status", "--output-as=json")
# The beginnings of the commands that only read. The records leave them out.
QUESTIONS = (QUERY, HEALTH, ROLL_STATUS, ("crm_mon",), ("crm", "explain"), ("crm", "whatif"), ("crm", "availability"),
             (f"{HERE}/scrape",))


@dataclasses.dataclass(frozen=True)
class Answer:
    node: str
    status: int | None  # None if it could not be started.
    output: str = ""
    complaint: str = ""  # Its standard error.

    @property
    def succeeded(self) -> bool:
        return self.status == 0


@dataclasses.dataclass(frozen=True)
class Setting:
    """A standby, a ban or a stop. It keeps a service down on purpose until it is undone."""
    command: Command
    node: str = "-"
    resource: str = ""

    def argv(self, wanted: bool) -> list[str]:
        """The command that makes it, or that undoes it."""
        if self.command is Command.STANDBY:
            return ["crm_attribute", "--node", self.node, "--lifetime", "forever", "--name", "standby", "--update",
                    "on" if wanted else "off"]
        if self.command is Command.BAN:
            words = ["--ban", *["--promoted"] * (self.resource == STORE)] if wanted else ["--clear"]
            return ["crm_resource", "--resource", TOPS[self.resource], *words, "--node", self.node]
        return ["crm_resource", "--resource", TOPS.get(self.resource, self.resource), "--meta",
                "--set-parameter" if wanted else "--delete-parameter", "target-role", *["--parameter-value", "Stopped"] * wanted]


def leftovers(configuration: str) -> list[Setting]:
    """What still keeps a service down on purpose. A merge can bring such a setting back. The drawn services keep their bans."""
    root, services = ET.fromstring(configuration), {top: service for service, top in TOPS.items()}
    return ([Setting(Command.STANDBY, node.attrib["uname"]) for node in root.iterfind("nodes/node")
             if node.find(".//nvpair[@name='standby'][@value='on']") is not None]
            + [Setting(Command.BAN, ban.attrib["node"], services[ban.attrib["rsc"]])
               for ban in root.iterfind(".//rsc_location[@score='-INFINITY']") if not ban.attrib["id"].startswith(DRAWN)]
            + [Setting(Command.STOP, "-", services.get(top.attrib["id"], top.attrib["id"])) for top in root.iterfind("resources/*")
               if top.find(".//nvpair[@name='target-role']") is not None])


class Administrator:
    """Commands run beside the round's clock, because a node may hang while it has one."""

    def __init__(self, machines: Machines) -> None:
        self.machines, self.numbers = machines, itertools.count(1)
        self.children: list[subprocess.Popen[bytes]] = []

    def obey(self, step: Step, node: str) -> None:
        if step.act is Command.CHANGE:
            self._change(step.number)
        elif step.act is Command.RECONFIGURE:
            self.reconfigure(step.resource, step.number)
        elif step.act in (Command.STANDBY, Command.BAN, Command.STOP):
            setting = Setting(step.act, "-" if step.act is Command.STOP else node,
                              "" if step.act is Command.STANDBY else step.resource)
            self.impose(setting, step.number)
            self.machines.after(step.seconds, lambda: self.insist(setting, step.number))
        else:
            self.run(["crm_resource", "--resource", TOPS[step.resource], f"--{step.act.value}"], step.number)

    def impose(self, setting: Setting, via: int) -> None:
        self._note(What.ASKED, setting)
        self.run(setting.argv(True), via)

    def _note(self, what: What, setting: Setting) -> None:
        self.machines.journal.note(setting.node, what, setting.command.value, setting.resource)

    def reconfigure(self, resource: str, via: int) -> None:
        """A new parameter restarts the resource."""
        note = self.machines.journal.note
        note("-", What.ASKED, Command.RECONFIGURE.value, resource)
        number = next(self.numbers)
        name, value = ("environment", f"GENERATION={number}") if resource == APP else ("generation", str(number))
        self.run(["crm_resource", "--resource", resource, "--set-parameter", name, "--parameter-value", value], via,
                 lambda _: note("-", What.SETTLED, Command.RECONFIGURE.value, resource))

    def undo(self, setting: Setting, node: str) -> None:
        """Waits for the answer."""
        answer = self.ask(setting.argv(False), node)
        self._note(What.SETTLED if answer.succeeded else What.ABANDONED, setting)

    def _change(self, via: int) -> None:
        def record(answer: Answer) -> None:
            what = What.ACKNOWLEDGED if answer.succeeded else What.REFUSED
            self.machines.journal.note(answer.node, what, name, f"{time.time() - began:.2f}")
        name, began = f"change-{next(self.numbers)}", time.time()
        self.run(["cibadmin", "--create", "--scope", "constraints", "--xml-text",
                  f'<rsc_location id="{name}" rsc="{TOPS[CACHE]}" node="n1" score="0"/>'], via, record)

    def insist(self, setting: Setting, via: int, tries: int = 5) -> None:
        """Undoes it, through another member if one fails."""
        def then(answer: Answer) -> None:
            if answer.succeeded or tries == 1:
                self._note(What.SETTLED if answer.succeeded else What.ABANDONED, setting)
            else:
                self.machines.after(1, lambda: self.insist(setting, via + 1, tries - 1))
        self.run(setting.argv(False), via, then)

    def run(self, argv: Sequence[str], via: int = 0, then: Callable[[Answer], object] = lambda _: None) -> None:
        """On one of the members that seem to be up, which `via` chooses. It may be one without quorum."""
        machines = self.machines
        usable = [node for node in machines.shape.members if machines.truth.awake(node) and node in machines.running]
        if usable:
            self.run_on(usable[via % len(usable)], argv, then)
        else:
            then(Answer("-", None))

    def run_on(self, node: str, argv: Sequence[str], then: Callable[[Answer], object], seconds: float = PATIENCE) -> None:
        output, errors, end = tempfile.TemporaryFile(), tempfile.TemporaryFile(), time.time() + seconds

        def tell(text: str) -> None:
            if not any(tuple(argv[:len(each)]) == each for each in QUESTIONS):
                self.machines.journal.note(node, What.COMMANDED, argv[0], text[:200])

        def finish(status: int | None) -> None:
            with output, errors:
                output.seek(0)
                errors.seek(0)
                said, complaint = (file.read().decode(errors="replace") for file in (output, errors))
            tell(f"has ended with {status}. {' '.join(complaint.split())}")
            then(Answer(node, status, said, complaint))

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

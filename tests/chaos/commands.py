"""The administrator of a round. The commands are Pacemaker's low-level tools, which both products have, except for restarts."""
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
from orders import Exit
from plan import WATCHING, Command, Step
from products import HERE
from records import APP, CACHE, DRAWN, STORE, What

PATIENCE = 20  # Seconds after which the administrator gives a command up.
WATCHING_PATIENCE = 60  # The same for one that waits for a restart or a rollout.
STATUS = ("cibadmin", "--query", "--scope", "status")
QUERY = ("cibadmin", "--query", "--scope", "configuration")
HEALTH = ("crm", "cluster", "health", "--output-as=json", "--skip=failover")
ROLL_STATUS = ("crm", "cluster", "roll", "--status", "--output-as=json")
# The beginnings of the commands that only read. The records leave them out.
QUESTIONS = (QUERY, STATUS, HEALTH, ROLL_STATUS, ("crm_mon",), ("crm", "explain"), ("crm", "whatif"), ("crm", "availability"),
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
    """A standby, a ban, a stop or a bad version. It keeps a service down until it is undone."""
    command: Command
    node: str = "-"
    resource: str = ""

    def argv(self, wanted: bool) -> list[str]:
        """The command that makes it, or that undoes it."""
        if self.command is Command.STANDBY:
            return ["crm_attribute", "--node", self.node, "--lifetime", "forever", "--name", "standby", "--update",
                    "on" if wanted else "off"]
        if self.command is Command.BAD_VERSION:
            words = ["--set-parameter", "broken", "--parameter-value", "true"] if wanted else ["--delete-parameter", "broken"]
            return ["crm_resource", "--resource", self.resource, *words]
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
               if top.find(".//nvpair[@name='target-role']") is not None]
            + [Setting(Command.BAD_VERSION, "-", CACHE) for _ in root.iterfind(".//nvpair[@name='broken']")])


def restart_notes(status: str) -> list[str]:
    """The requests and the rollouts in the status section."""
    root = ET.fromstring(status)
    return ([f"a request to restart {each.get('instance')} on {each.get('node')}" for each in root.iter("restart_request")]
            + [f"a rollout of {each.get('clone')} in the state {each.get('state')}: {each.get('reason')}"
               for each in root.iter("rollout")])


class Administrator:
    """Commands run beside the round's clock, because a node may hang while it has one."""

    def __init__(self, machines: Machines) -> None:
        self.machines, self.numbers = machines, itertools.count(1)
        self.children: list[subprocess.Popen[bytes]] = []
        self.watching: set[int] = set()  # The numbers of the commands that still wait for a restart or a rollout.

    def obey(self, step: Step, node: str) -> None:
        if step.act is Command.CHANGE:
            self._change(step.number)
        elif step.act is Command.RECONFIGURE:
            self.reconfigure(step.resource, step.number)
        elif step.act in WATCHING:
            self.restart(step, node if step.act is Command.RESTART_ON else "-")
        elif step.act in (Command.STANDBY, Command.BAN, Command.STOP, Command.BAD_VERSION):
            setting = Setting(step.act, node if step.act in (Command.STANDBY, Command.BAN) else "-",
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

    def restart(self, step: Step, node: str = "-") -> None:
        """The step's number also chooses between the shell and crm_resource."""
        def record(answer: Answer) -> None:
            self.watching.remove(number)
            ending = Exit.SUCCESS if answer.succeeded else Exit.FAILURE if (answer.status or 0) > 0 else Exit.KILLED
            note(node, What.RETURNED, step.act.value, f"{number} {ending.value}")
        note, number, top = self.machines.journal.note, next(self.numbers), TOPS[step.resource]
        shell, tool = ["crm", "resource", "restart", top], ["crm_resource", "--restart", "--resource", top]
        argv = {Command.RESTART: shell if step.number < 30 else tool, Command.RESTART_ON: [*tool, "--node", node],
                Command.ROLLING: [*shell, "--rolling"],
                Command.ROLLOUT: ["crm", "-w", "resource", "param", step.resource, "set", "generation", str(number)]}[step.act]
        self.watching.add(number)
        note(node, What.REQUESTED, step.act.value, f"{number} {step.resource}")
        self.run(argv, step.number, record, step.seconds or WATCHING_PATIENCE)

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

    def run(self, argv: Sequence[str], via: int = 0, then: Callable[[Answer], object] = lambda _: None,
            seconds: float = PATIENCE) -> None:
        """On one of the members that seem to be up, which `via` chooses. It may be one without quorum."""
        machines = self.machines
        usable = [node for node in machines.shape.members if machines.truth.awake(node) and node in machines.running]
        if usable:
            self.run_on(usable[via % len(usable)], argv, then, seconds)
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

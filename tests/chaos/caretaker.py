"""Does the chores of a round as a script would, and writes down what each command has announced and how it has ended."""
import dataclasses
import json
import math
import time
from collections.abc import Callable

from chores import UNDONE_BY, Chore, Ending, Rollout, Task, Update
from commands import ROLL_STATUS, Administrator, Answer
from configuration import TOPS
from lab import files
from lab.client import LabError
from machines import Machines
from plan import BY_COMMAND, FAILOVER, Fault, Plan, Step
from products import HERE
from records import What

PATIENCE = 120  # Seconds for a command, and for each node of a roll.
SETTLING = 2  # Seconds without an action after which the next chore may begin.
ON_ITS_NODE = (Chore.STOP, Chore.START, Chore.RESTART, Chore.START_WITHOUT)
SAVED = f"{HERE}/cluster.crm"


def update_command(update: Update, resource: str = "", seconds: int = 0) -> list[str]:
    return [f"{HERE}/update", update.value, str(seconds), *filter(None, [resource])]


def maintenance(task: Task, wanted: bool) -> list[str]:
    if task.node != "-":
        return ["node", "maintenance" if wanted else "ready", task.node]
    return [*(["resource", "maintenance", TOPS[task.resource]] if task.resource else ["maintenance"]), "on" if wanted else "off"]


def command(task: Task, members: list[str]) -> list[str]:
    """Only a drill and start-without get -F, which the guide demands of a script."""
    node, top, rollout = task.node, TOPS.get(task.resource, ""), task.rollout or Rollout()
    run = ["--run", " ".join(update_command(rollout.update, task.resource, rollout.seconds))]
    return ["crm", *{
        Chore.ROLL: ["cluster", "roll", *run, *["--reboot"] * rollout.reboots, *rollout.options, *[node] * (node != "-")],
        Chore.RESUME: ["cluster", "roll", "--resume", *run],
        Chore.STOP: ["cluster", "stop"],
        Chore.START: ["cluster", "start"],
        Chore.RESTART: ["cluster", "restart"],
        Chore.STANDBY: ["node", "standby", node],
        Chore.ONLINE: ["node", "online", node],
        Chore.MOVE: ["resource", "move", top, node],
        Chore.CLEAR: ["resource", "clear", top],
        Chore.MAINTENANCE: ["-w", *maintenance(task, True)],
        Chore.READY: maintenance(task, False),
        Chore.FENCE: ["node", "fence", node],
        Chore.DRILL: ["-F", "cluster", "drill", *(["kill", task.resource] if task.resource else ["fence", node])],
        Chore.APPLY: ["configure", "apply", SAVED],
        Chore.START_WITHOUT: ["-F", "cluster", "start-without", *(each for each in members if each != node)],
    }[task.chore]]


class Caretaker:
    def __init__(self, plan: Plan, machines: Machines, administrator: Administrator, begin: Callable[[Step], None]) -> None:
        """`begin` strikes a fault."""
        self.plan, self.machines, self.administrator, self.begin = plan, machines, administrator, begin
        self.truth, self.note, self.members = machines.truth, machines.journal.note, plan.shape.members
        self.in_force = 0  # The chores that are yet to be undone.
        self.broken = False  # A fault lasts until the repair, so it is no use to wait for a whole cluster.

    def play(self) -> None:
        self._save_configuration()
        for item in self.plan.agenda:
            if isinstance(item, Step):
                self.broken |= item.seconds > FAILOVER and item.act is not Fault.VOTELESS
                self.machines.after(item.at, lambda step=item: self.begin(step))
            else:
                self._do(item)

    def _save_configuration(self) -> None:
        """For the nightly apply. Half of the files also say that the cluster is not in maintenance."""
        saved = self.administrator.ask(["crm", "configure", "show"])
        if not saved.succeeded:
            raise LabError(f"the configuration could not be saved: {saved.complaint}")
        ordinary = "maintenance-mode=false " * (self.plan.seed % 2)
        files.write(str(self.machines.folder / "cluster.crm"), saved.output.replace("dc-deadtime=", ordinary + "dc-deadtime="))

    def _pause(self, seconds: float) -> None:
        self.machines.run_until(lambda: False, seconds)

    def _do(self, task: Task, settles: bool = True) -> None:
        self._pause(task.delay)
        self.in_force += (task.chore in UNDONE_BY) - (task.chore in UNDONE_BY.values())
        special = {Chore.ROLL: self._roll, Chore.START: self._start, Chore.START_WITHOUT: self._start_without}
        special.get(task.chore, self._insist if task.chore in UNDONE_BY.values() else self._perform)(task)
        if settles:
            self._settle()

    def _settle(self) -> None:
        def settled() -> bool:
            quiet = time.time() - self.machines.last_change >= SETTLING
            return quiet and bool(self.in_force > 0 or self.broken or not self.truth.lacking())
        self.machines.run_until(settled, FAILOVER / 2)

    def _member(self, task: Task) -> str:
        """The one that takes the command. It is empty if none can."""
        awake = [node for node in self.members if self.truth.awake(node)]
        if task.chore in ON_ITS_NODE:
            return task.node if task.node in awake else ""
        shuns = task.node if task.chore in (Chore.FENCE, Chore.DRILL) else ""
        usable = [node for node in awake if node in self.machines.running and node != shuns]
        return usable[task.via % len(usable)] if usable else ""

    def _launch(self, task: Task) -> list[Answer]:
        """The list gets the answer when the command has ended."""
        answers: list[Answer] = []
        self.note(task.node, What.UNDERTAKEN, task.chore.value, task.resource)
        if member := self._member(task):
            if task.chore is Chore.STOP and member in self.machines.running:  # It asks the daemon, so the unit cannot tell.
                self.note(member, What.STRUCK, Fault.RESTART.value, BY_COMMAND)
            self.administrator.run_on(member, command(task, self.members), answers.append, PATIENCE * len(self.members))
        else:
            answers.append(Answer("-", None))
        return answers

    def _finish(self, task: Task, answer: Answer, ending: Ending | None = None) -> Ending:
        verdict = answer.output if task.chore is Chore.DRILL else ""  # For whoever reads the records.
        for line in (verdict + answer.complaint).splitlines():
            if line.strip() and not line.startswith("INFO: "):
                self.note(task.node, What.TOLD, task.chore.value, line.strip())
        ending = ending or {0: Ending.DONE, 1: Ending.REFUSED}.get(answer.status, Ending.UNKNOWN)
        self.note(task.node, What.FINISHED, task.chore.value, ending.value)
        return ending

    def _ask(self, task: Task) -> Answer:
        answers = self._launch(task)
        self.machines.run_until(lambda: answers, math.inf)
        return answers[0]

    def _perform(self, task: Task) -> Ending:
        return self._finish(task, self._ask(task))

    def _insist(self, task: Task) -> None:
        """What undoes a chore is tried on one member after the other, because a fault may be in its way."""
        end = time.time() + FAILOVER
        while self._perform(task) is not Ending.DONE and time.time() < end:
            task = dataclasses.replace(task, via=task.via + 1)
            self._pause(3)

    def _start(self, task: Task) -> None:
        """A node that was fenced or has lost power starts the cluster when it boots."""
        node, machines = task.node, self.machines
        if node not in self.truth.off and node not in machines.running and machines.start_at[node] == math.inf:
            self._perform(task)
            return
        self.note(node, What.UNDERTAKEN, task.chore.value)
        if node in self.truth.off:
            machines.power_on(node)
            machines.run_until(lambda: node in self.truth.hosts(*TOPS), FAILOVER / 2)
        self.note(node, What.FINISHED, task.chore.value, Ending.DONE.value)

    def _start_without(self, task: Task) -> None:
        """A node that has just booted has no DC yet, and asks for patience."""
        self.machines.run_until(lambda: task.node in self.machines.running, FAILOVER)
        end = time.time() + FAILOVER
        while "Try again" in (answer := self._ask(task)).complaint and time.time() < end:
            self._finish(task, answer, Ending.UNKNOWN)
            self._pause(3)
        if self._finish(task, answer) is Ending.DONE:
            self.machines.run_until(lambda: not self.truth.unserved() and task.node in self.truth.leaders(), FAILOVER / 3)

    def _roll_status(self, via: int) -> dict[str, object]:
        """It is empty if the member does not know."""
        try:
            return json.loads(self.administrator.ask(ROLL_STATUS, via=via).output)
        except ValueError:
            return {}

    def _follow(self, task: Task) -> tuple[Ending, str]:
        """Returns how the roll has ended, and at which node. It goes on if its command is lost, as in a reboot."""
        def updates() -> int:
            return sum(record.what is What.UPDATED for record in self.machines.journal.records)
        before, answers, end = updates(), self._launch(task), time.time() + PATIENCE * len(self.members)
        self.machines.run_until(lambda: answers or updates() > before, math.inf)
        for other in task.meanwhile if not answers else ():
            self._do(other, settles=False)
        self.machines.run_until(lambda: answers, math.inf)
        answer, via = answers[0], task.via
        if answer.succeeded:
            return self._finish(task, answer), ""
        while time.time() < end:
            status = self._roll_status(via := via + 1)
            if status.get("needs_person"):
                return self._finish(task, answer, Ending.HALTED), str(status["node"])
            if status and not status["under_way"]:
                return self._finish(task, answer, Ending.DONE if updates() > before else Ending.REFUSED), ""
            self._pause(1)
        return self._finish(task, answer, Ending.UNKNOWN), ""

    def _roll(self, task: Task) -> None:
        """A roll that has halted is resumed once with a good update, or abandoned. No bad update stays."""
        assert task.rollout
        ending, node = self._follow(task)
        if ending is Ending.HALTED and not task.rollout.abandons:
            ending, node = self._follow(Task(Chore.RESUME, via=task.via, rollout=Rollout()))
        if ending in (Ending.HALTED, Ending.UNKNOWN):
            self._until_done(["crm", "cluster", "roll", "--abandon"])
        self._take_updates_back()
        for each in [node] if node else self.members * (ending is Ending.UNKNOWN):
            self._insist(Task(Chore.ONLINE, each))

    def _until_done(self, argv: list[str]) -> None:
        for via in range(10):
            if self.administrator.ask(argv, via=via).succeeded:
                return
            self._pause(3)

    def _take_updates_back(self) -> None:
        """By hand, on the nodes on which a service dies or cannot start. The failures are then cleaned up."""
        def spoiled() -> list[str]:
            last = {each.node: each.subject for each in self.machines.journal.records if each.what is What.UPDATED}
            return [node for node, update in last.items() if Update(update) in (Update.DYING, Update.UNSTARTABLE)]
        if not spoiled():
            return
        end = time.time() + FAILOVER
        while spoiled() and time.time() < end:
            for node in filter(self.truth.awake, spoiled()):
                self.administrator.ask(update_command(Update.GOOD), node)
            self._pause(1)
        self._until_done(["crm_resource", "--cleanup"])

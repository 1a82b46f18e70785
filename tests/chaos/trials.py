"""Plays the faults of a round with drawn services. Each is predicted, held until the cluster is at rest, and then repaired."""
import itertools
import json
import os
import shutil
import time
from collections.abc import Callable

import visitor
from agreement import REST, lost, unserved
from commands import Administrator, Answer, Setting
from containment import OF_HOSTS, is_bound_to_role, refuges
from faults import Faults
from lab import files
from lab.client import LabError
from machines import Machines
from plan import FAILOVER, OF_BACKENDS, OF_SERVICES, Command, Fault, Plan, Step
from records import What
from services import Agent, Design, Form, Lack, Need
from views import Reading, View, every_view, prediction

LOSSES = (Fault.POWER, Fault.HANG, Fault.ISOLATION)
FAILURES = (Fault.SERVICE, *OF_SERVICES)
LOOKING = 45  # Seconds in which a look must succeed. They hold two pauses of a crash loop.


def event(design: Design, step: Step, node: str, stopped: str) -> str:
    """The fault in the words of what-if. That has none for a service that can work nowhere, and a stop costs the same.

    That is also the lot of one that keeps crashing beside a healthy primary, which is not demoted for it.
    """
    is_kept = design.unit_of(step.resource).form is Form.SINGLE and is_bound_to_role(design, step.resource)
    for_good = f"{step.resource} fails for good on {node}"
    words: dict[Fault | Command, str] = {
        **dict.fromkeys(LOSSES, f"{node} dies"), Fault.RESTART: f"{node} leaves", Command.STANDBY: f"{node} standby",
        **dict.fromkeys((Command.STOP, *OF_BACKENDS), f"{stopped} stops"), Fault.BROKEN_HOST: for_good,
        Fault.CRASHING_PROGRAM: f"{stopped} stops" if is_kept else for_good,
        Fault.HOST_FAILS_CHECK: f"{step.resource} fails its check on {node}"}
    return words.get(step.act, f"{step.resource} fails on {node}")


def returns_by_itself(design: Design, step: Step) -> bool:
    """The cluster never gives up a start that has failed by its check. A checked `Process` that exits at once counts as such."""
    service = design.services[step.resource]
    return step.act is Fault.BACKEND_FAILS_CHECK or (
        step.act is Fault.BROKEN_BACKEND and service.check is not None and service.agent is Agent.PROCESS)


class Trials:
    def __init__(self, plan: Plan, machines: Machines, faults: Faults, administrator: Administrator) -> None:
        self.steps, self.design = plan.trials, plan.design
        self.machines, self.faults, self.administrator = machines, faults, administrator
        self.truth, self.journal = machines.truth, machines.journal
        self.turns = itertools.count()
        self.transcript: list[str] = []  # The views' whole outputs, for whoever looks for a cause.

    def install(self) -> None:
        """Gives each node the files of the services that have their own."""
        for service, node in itertools.product(self.design.services.values(), self.truth.nodes):
            if service.has_files:
                paths = {need: self.machines.lab.disk(node, service.path(need)) for need in Need}
                os.makedirs(paths[Need.DIRECTORY])
                shutil.copy(self.machines.folder / "responder", paths[Need.PROGRAM])
                files.write(paths[Need.FILE], f"{service.name}\n")

    def play(self) -> None:
        """It ends after a repair that has not brought all services back."""
        whole = self._await_whole()
        self._look(int(time.time()) - 1)
        for step in self.steps:
            whole = whole and self._try(step)

    def _at_rest(self) -> bool:
        return time.time() - self.machines.last_change >= REST

    def _await_whole(self) -> bool:
        def whole() -> bool:
            return not self.truth.lacking() and not unserved(self.design, self.truth)
        self.machines.run_until(lambda: whole() and self._at_rest(), FAILOVER)
        self.journal.note("-", What.RESTORED)
        return whole()

    def _ask(self, views: list[View]) -> list[tuple[View, Answer]]:
        """All at once, and of the members in turn."""
        answers: list[list[Answer]] = [[] for _ in views]
        for view, place, via in zip(views, answers, itertools.count(next(self.turns))):
            self.administrator.run(view.argv, via, place.append)
        self.machines.run_until(lambda: all(answers), FAILOVER)
        found = [(view, answer) for view, (answer,) in zip(views, answers)]
        self.transcript += [f"== {time.time() - self.journal.origin():.3f} {answer.node}: {' '.join(view.argv)}\n"
                            f"{answer.output}{answer.complaint}" for view, answer in found]
        return found

    def _look(self, since: int) -> None:
        """Writes down the views of a moment at rest. A look during which something has happened is taken again."""
        end = time.time() + LOOKING
        while time.time() < end and self.machines.run_until(self._at_rest, end - time.time()):
            before = self.machines.last_change
            answers = self._ask(every_view(self.design, since, self.journal.origin()))
            surprises = visitor.surprises(self.machines.lab, self.design, self.truth)
            self.machines.read()
            if self.machines.last_change == before:
                if surprises:
                    raise LabError(f"the records are not what a client sees: {', '.join(surprises)}")
                for view, answer in answers:
                    self.journal.note(answer.node, What.VIEWED, view.name, json.dumps(view.read(answer.output)))
                return
        self.journal.note("-", What.RESTLESS)

    def _node_of(self, step: Step) -> str:
        """Of a service with a primary, that is mostly the primary's node."""
        primaries = self.truth.answering(step.resource, What.PRIMARY) if step.number % 4 else set()
        hosts = sorted(primaries or self.truth.answering(step.resource))
        return hosts[step.number % len(hosts)]

    def _predict(self, step: Step, said: str) -> Reading:
        (view, answer), = self._ask([prediction(self.design, said)])
        promised = view.read(answer.output)
        self.journal.note(answer.node, What.PREDICTED, step.act.value, json.dumps(promised))
        return promised or {}

    def _deprive(self, name: str, lack: Lack, said: str) -> None:
        """What-if only helps to aim here. If it sends the service to no other node, the first of them is taken."""
        others = [node for node in self.truth.nodes if node not in self.truth.hosts(name)]
        if not lack.everywhere:
            (view, answer), = self._ask([prediction(self.design, said)])
            goals = (view.read(answer.output) or {}).get(name, {}).get("on", [])
            others = ([node for node in others if node in goals] or others)[:1]
        for node in others:
            self.faults.take_away(self.design.services[name], lack.need, node)

    def _handled(self, step: Step, node: str) -> Callable[[], bool]:
        """Tells whether the cluster has acted on the fault that is about to strike. Until then, a rest is only its ignorance.

        After a crash loop, the start that follows a failure may wait for longer than a rest lasts.
        """
        def seen(*wanted: object) -> bool:
            return any((each.node, each.what, each.subject, each.detail)[:len(wanted)] == wanted
                       for each in self.journal.records[first:])

        def handled() -> bool:
            if step.act in LOSSES:
                return seen(node, What.FENCED)
            if step.act is Fault.RESTART:
                return seen(node, What.HALTED)
            if step.act in FAILURES and not any(seen(each, What.BEGAN, step.resource, "start") for each in self.truth.nodes):
                return False
            return time.time() >= began + step.seconds and all(seen(each, What.SUCCEEDED, step.resource, "stop") for each in hit)
        first, began = len(self.journal.records), time.time()
        hit = self.truth.hosts(step.resource) if step.act in (*OF_BACKENDS, Command.STOP) else [node]
        return handled

    def _try(self, step: Step) -> bool:
        self.machines.run_until(lambda: False, step.at)
        since, node, unit = int(time.time()), self._node_of(step), self.design.unit_of(step.resource)
        stopped = step.resource if unit.form is Form.SINGLE else unit.name
        settings: dict[Fault | Command, Setting] = {Command.STANDBY: Setting(Command.STANDBY, node),
                                                    Command.STOP: Setting(Command.STOP, "-", stopped)}
        said = event(self.design, step, node, stopped)
        if step.lack:
            self._deprive(step.resource, step.lack, said)
        promised = self._predict(step, said)  # At once, so that what-if cannot rely on the next regular examination.
        if step.lack:
            self._look(since)
        must_move = step.act in OF_HOSTS and bool(refuges(self.design, self.truth, step.resource, node))
        handled = self._handled(step, node)
        self.machines.slow_boots.add(node)
        if setting := settings.get(step.act):
            self.administrator.impose(setting, step.number)
        else:
            self.faults.keep(step, node)
        self.machines.run_until(lambda: handled() and self._at_rest() and not lost(promised, self.truth)
                                and not (must_move and self.truth.answering(step.resource) <= {node}), FAILOVER + step.seconds)
        self.journal.note(node, What.HELD, step.act.value)
        self._look(since)

        self.faults.mend_all()
        self.machines.slow_boots.discard(node)
        if setting:
            self.administrator.insist(setting, step.number)
        if step.act in FAILURES or step.lack:
            if returns_by_itself(self.design, step):
                self._await_whole()  # The judge wants all services back here. The cleanup is only for the next fault.
            self.administrator.ask(["crm_resource", "--cleanup", "--resource", unit.name], via=step.number)
        self.machines.run_until(lambda: False, REST)
        whole = self._await_whole()
        self._look(since)
        return whole

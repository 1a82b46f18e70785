"""One round on one product: a new lab, the plan's faults and commands, the repair, and the evidence for the judge."""
import itertools
import os
import pathlib
import threading
import time

from caretaker import Caretaker
from commands import QUERY, STATUS, Administrator, leftovers, restart_notes
from configuration import SERVICE_ADDRESS, configuration, health_alert
from faults import Faults
from judge import Evidence, barred, unmanaged
from lab import files
from lab.client import Lab, LabError
from lab.cluster_view import Cluster, View
from lab.products import Manager
from machines import Machines
from memory import WHOLE
from monitoring import Monitoring
from past import Chronicle
from plan import ACTION_TIMEOUT, FAILOVER, HALF_TIME, MIXED, ROLLOUT_WAIT, SECONDS, SICKNESSES, Anchor, Command, Fault, Plan, Step
from products import HERE, device
from records import ADDRESS, APP, CACHE, DB, STORE, Record, What
from stalls import StallWatch
from trials import Trials

SETUP_PATIENCE = 120
PATIENCE = 60  # Seconds for each of the stages of the recovery.
APP_ROLES = ("main", "plain", "escaped", "slow")
QUIET = 3  # Seconds without an action after which a cluster seems to have done what it will.


class Round:
    def __init__(self, lab: Lab, plan: Plan, product: Manager, interrupted: threading.Event) -> None:
        self.lab, self.plan, self.product = lab, plan, product
        self.machines = Machines(lab, plan.hosts, interrupted)
        self.truth, self.journal = self.machines.truth, self.machines.journal
        self.faults, self.administrator = Faults(self.machines, plan, product), Administrator(self.machines)
        self.monitoring = Monitoring(self.machines, self.administrator)
        self.chronicle = plan.past and Chronicle(plan.past, self.machines, self.faults, self.monitoring)
        self.trials = Trials(plan, self.machines, self.faults, self.administrator)
        self.holders = {Anchor.FIRST: "n1", Anchor.GROUP: plan.group_home, Anchor.PRIMARY: plan.primary_home}
        self.machines.listeners.append(self._follow_holders)
        self.repaired = False
        self.turns = itertools.count()

    def _follow_holders(self, record: Record) -> None:
        if record.what is What.SERVING and record.subject == ADDRESS:
            self.holders[Anchor.GROUP] = record.node
        elif record.what is What.PROMOTING:
            self.holders[Anchor.PRIMARY] = record.node

    def _pause(self, seconds: float) -> None:
        self.machines.run_until(lambda: False, seconds)

    def _quiet(self, seconds: float = QUIET) -> bool:
        return time.time() - self.machines.last_change >= seconds

    def _configuration(self) -> str:
        return configuration(self.plan, self.product.properties, device(self.product, self.plan.shape),
                             health_alert(f"{HERE}/alert") if self.product.has_health else "")

    def set_up(self) -> None:
        """The status only tells when to load the configuration."""
        if self.chronicle:
            self.chronicle.prepare()
        if self.plan.app and self.plan.app.broken_stop:
            files.write(str(self.machines.folder / "broken-stop"), self.plan.app.broken_stop)
        self.trials.install()
        self.truth.has_app = bool(self.plan.app)
        shape, end = self.machines.shape, time.time() + SETUP_PATIENCE
        while True:
            self._pause(1)
            view = View(self.administrator.ask(["crm_mon", "-1", "--output-as=xml"]).output)
            if view.online == shape.members and view.dc and view.quorate:
                break
            if time.time() > end:
                raise LabError("the cluster did not form")
        self.lab.exec("n1", "cibadmin", "--modify", "--allow-create", "--scope", "configuration", "--xml-pipe",
                      input=self._configuration(), check=True)
        if not self.machines.run_until(lambda: not self.truth.lacking() and self._quiet(1), SETUP_PATIENCE):
            raise LabError(f"missing before the first fault: {', '.join(self.truth.lacking())}")

    def _take(self, step: Step, cause: Record | None = None) -> None:
        if self.repaired:
            return
        anchors = self.holders | ({Anchor.ACTOR: cause.node, Anchor.VICTIM: cause.subject} if cause else {})
        nodes = self.plan.shape.nodes
        node = nodes[(nodes.index(anchors[step.target.anchor]) + step.target.shift) % len(nodes)]
        (self.faults.strike if isinstance(step.act, Fault) else self.administrator.obey)(step, node)

    def _begin(self, step: Step) -> None:
        if not (trigger := step.trigger):
            return self._take(step)

        def listen(record: Record) -> None:
            if record.what is trigger.what and trigger.subject in ("", record.subject):
                self.machines.listeners.remove(listen)
                self.machines.after(record.time + trigger.delay - time.time(), lambda: self._take(step, record))
        return self.machines.listeners.append(listen)

    def _play_between(self, begin: float, end: float) -> None:
        for step in self.plan.steps:
            if begin <= step.at < end:
                self.machines.after(step.at - begin, lambda step=step: self._begin(step))
        self._pause(end - begin)
        self.machines.run_until(lambda: not self.faults.held, 2 * FAILOVER)

    def play(self) -> None:
        """With faults of one kind the second waits for the recovery from the first, or it would hit the slower product harder."""
        self.journal.note("-", What.OPENED)
        if self.product.has_health:
            self.monitoring.start()
        if self.chronicle:
            self.chronicle.play(self._configuration())
        if self.plan.agenda:
            Caretaker(self.plan, self.machines, self.administrator, self._begin).play()
        elif self.plan.trials:
            self.trials.play()
        elif self.plan.kind == MIXED:
            self._play_between(0, SECONDS)
        elif self.plan.has(SICKNESSES):
            self._play_between(0, max(step.at + step.seconds for step in self.plan.steps) + QUIET)
        elif self.plan.steps:
            self._play_between(0, HALF_TIME)
            self.machines.run_until(lambda: not self.truth.lacking(), HALF_TIME)
            self._play_between(HALF_TIME, SECONDS)
        self.repaired = True
        self.faults.mend_all()
        self.journal.note("-", What.REPAIRED)
        self._keep_nodes_on()

    def _keep_nodes_on(self) -> None:
        self.machines.start_all()
        self.machines.after(2, self._keep_nodes_on)

    def _undo_settings(self) -> None:
        answer = self.administrator.ask(QUERY, via=next(self.turns))
        for setting in leftovers(answer.output) if answer.succeeded else []:
            self.administrator.undo(setting, answer.node)

    def _served(self) -> bool:
        return set(self.truth.unserved()) <= barred(self.plan.shape.members, self.journal.records, time.time())

    def _all_up(self) -> bool:
        """A daemon that has been told to stop is waited for, so that the judge sees whether it ever does."""
        return self.machines.running == set(self.plan.shape.nodes) and not self.machines.downtime

    def _at_rest(self) -> bool:
        """A device may take longer than QUIET to act on an order, which then ends the services of a node."""
        ordered = max((record.time for record in self.journal.records if record.what is What.ORDERED), default=0.0)
        return self._all_up() and self._quiet() and time.time() - ordered >= 3 * QUIET

    def _await_services(self) -> None:
        """Without a cleanup."""
        end = time.time() + PATIENCE
        while time.time() < end:
            self._undo_settings()
            if self.machines.run_until(lambda: self._at_rest() and self._served(), QUIET):
                return

    def _await_all_instances(self) -> None:
        end = time.time() + PATIENCE
        while self.truth.lacking() and time.time() < end:
            self.journal.note("-", What.CLEANED)
            self.administrator.ask(["crm_resource", "--cleanup"], via=next(self.turns))
            self._undo_settings()
            self.machines.run_until(lambda: not self.truth.lacking(), 10)

    def _await_restarts(self) -> None:
        """Every instance runs, so no rollout has a reason to pause or to halt. The challenge would spend what is left."""
        if not self.plan.restarts or self.truth.lacking():
            return
        end = time.time() + PATIENCE
        self.machines.run_until(lambda: not self.administrator.watching, PATIENCE)
        for node in self.plan.shape.members:
            while (notes := self._restart_notes(node)) and time.time() < end:
                self._pause(1)
            for text in notes:
                self.journal.note(node, What.LINGERED, "-", text)
        self.machines.run_until(lambda: not self.truth.lacking(), PATIENCE)

    def _restart_notes(self, node: str) -> list[str]:
        answer = self.administrator.ask(STATUS, node)
        return restart_notes(answer.output) if answer.succeeded else ["no answer about its status"]

    def _challenge(self) -> bool:
        """Services also run on under a cluster that is stuck. One that is not restarts the clone and the program when told to."""
        def done() -> bool:
            return not self.truth.lacking() and not unmanaged(self.truth, began, time.time())

        began = time.time()
        self.journal.note("-", What.CHALLENGED)
        via = next(self.turns)
        for resource in (CACHE, APP) if self.plan.app else (CACHE,):
            if resource == CACHE and self.plan.restarts:
                self.administrator.restart(Step(0, Command.ROLLOUT, resource=CACHE, number=via))
            else:
                self.administrator.reconfigure(resource, via)
        turns = len(self.plan.shape.nodes) * (ROLLOUT_WAIT + QUIET) if self.plan.restarts else 0
        return self.machines.run_until(lambda: done() and self._quiet(),
                                       PATIENCE / 3 + ACTION_TIMEOUT * bool(self.plan.app) + turns)

    def recover(self) -> None:
        """A fencing can still come after all seemed well, so the stages may be repeated."""
        for _ in range(3):
            self._await_services()
            self._await_all_instances()
            self._await_restarts()
            if self.truth.lacking() or self._challenge():
                break
        self._await_restarts()
        self.journal.note("-", What.CLOSED)
        self.machines.read()

    def check_records(self) -> None:
        """The judge relies on the records, so at the end they are compared with the processes and the interfaces."""
        nodes, before = self.plan.shape.nodes, self.machines.last_change
        found = {name: [node for node in nodes if self.machines.server(node, name)] for name in (DB, STORE, CACHE)}
        found[ADDRESS] = Cluster(self.lab).holders(SERVICE_ADDRESS)
        found[APP] = [node for node in nodes if all(self.machines.app(node)[role] for role in APP_ROLES)]
        self.machines.read()
        for name, hosts in found.items():
            if hosts != self.truth.hosts(name) and self.machines.last_change == before and self._quiet(1):
                raise LabError(f"{name} is on {hosts}, but its records say {self.truth.hosts(name)}")

    def evidence(self, stalls: StallWatch, began: float) -> Evidence:
        members, ask = self.plan.shape.members, self.administrator.ask
        answers = [ask(QUERY, node) for node in members]
        reported = "".join(ask(self.product.dropped, node).output for node in members) if self.product.dropped else None
        self.journal.note_stalls(stalls.since(began))
        self.machines.read()
        return Evidence(self.plan.shape, self.journal.so_far(), {each.node: each.output * each.succeeded for each in answers},
                        reported, stalls.longest(began), self.plan.design)

    def evidence_so_far(self, stalls: StallWatch, began: float) -> Evidence:
        """Of a round that has broken off. It asks nothing of the lab."""
        self.journal.news()
        return Evidence(self.plan.shape, self.journal.so_far(), {}, None, stalls.longest(began), self.plan.design)

    def watch_health_recover(self) -> None:
        """It may dismiss dropped changes, so it comes after the evidence of those was taken."""
        if self.product.has_health and not self.truth.lacking():
            self.monitoring.await_calm()
            self.machines.read()

    def keep_logs(self, folder: pathlib.Path) -> None:
        folder.mkdir(parents=True)
        origin = self.journal.origin()
        clock = time.strftime("%H:%M:%S", time.localtime(origin)) + f"{origin % 1:.3f}"[1:]
        records = [record for record in self.journal.so_far() if record.what is not What.MONITORED and record.subject != WHOLE]
        (folder / "records").write_text(f"Time 0 is {clock} in the logs.\n" + "".join(f"{record}\n" for record in records))
        past = self.plan.past.lines() if self.plan.past else []
        lines = (self.plan.shape.name, *past, *self.plan.steps, *self.plan.agenda,
                 *filter(None, [self.plan.app, self.plan.restarts]), *self.plan.design.lines(),
                 *(f"{step.act.value} {step.resource} {step.lack or ''}".rstrip() for step in self.plan.trials))
        (folder / "plan").write_text("".join(f"{line}\n" for line in lines))
        if self.trials.transcript:
            (folder / "views").write_text("\n".join(self.trials.transcript))
        for node in self.plan.hosts.nodes:
            for program in {"systole", "corosync", self.product.log}:
                if text := self.lab.log(node, program):
                    (folder / f"{node}-{os.path.basename(program)}.log").write_text(text)

    def keep_state(self, folder: pathlib.Path) -> None:
        """The cluster's own account, for whoever looks for the cause."""
        for node in self.machines.shape.members:
            for name, argv in (("status", ["crm_mon", "-1rfA"]), ("cib.xml", ["cibadmin", "--query"])):
                (folder / f"{node}-{name}").write_text(self.administrator.ask(argv, node).output)

    def close(self) -> None:
        self.administrator.leave()
        if self.chronicle:
            self.chronicle.close()
        self.journal.close()

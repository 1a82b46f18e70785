"""Inflicts the faults of a plan on the nodes, and ends them."""
import dataclasses
import errno
import os
import signal
import time
from collections.abc import Callable

from judge import awaited
from lab import files, process
from lab.client import HOST, LabError
from lab.products import Manager
from machines import Machines
from plan import FAILOVER, OF_BACKENDS, OF_CHECKS, TOKEN, Fault, Plan, Step, tolerated
from products import victims
from records import APP, DB, What
from services import Agent, Need, Service

Mend = Callable[[], object]
HELD = (Fault.POWER, Fault.HANG, Fault.CRASH_LOOP, Fault.DEAD_COROSYNC)  # The other nodes must take the services over.
SPOILED = {Fault.HANGING_DISK: "hang", Fault.FAILING_DISK: "eio", Fault.READ_ONLY_DISK: "readonly"}  # As the lab calls them.
# What dies of the program together with a killed service. The step's number chooses.
APP_VICTIMS = ((), ("main",), ("keeper",), ("main",), ("keeper",), ("keeper", "main"))
NAME_LENGTH = 15  # Of a process, as the kernel keeps it.


class Faults:
    """Each method that inflicts a fault returns what ends it, or None if the fault is over at once or found nothing to hit."""

    def __init__(self, machines: Machines, plan: Plan, product: Manager) -> None:
        self.machines, self.lab, self.truth, self.plan, self.product = machines, machines.lab, machines.truth, plan, product
        self.open: list[Mend] = []
        self.held: list[Mend] = []
        self.device_faults: list[Step] = []
        self.fillers = 0
        self._set_device()

    def _inflict(self, step: Step, node: str) -> Mend | None:
        inflict = {Fault.POWER: self._cut_power, Fault.HANG: self._freeze, Fault.CRASH_LOOP: self._crash_loop,
                   Fault.RESTART: self._restart, Fault.FULL_DISK: self._fill_disk, Fault.SERVICE: self._kill_services,
                   Fault.STUCK_EXECUTOR: self._suspend, Fault.SLEEPING_COROSYNC: self._suspend,
                   Fault.DEAD_COROSYNC: self._kill_corosync, Fault.VOTELESS: self._cut_from_arbitrator,
                   Fault.HUNG_SERVER: self._suspend_server,
                   **dict.fromkeys((Fault.CRASHING_PROGRAM, Fault.BROKEN_HOST, Fault.BROKEN_BACKEND, *OF_CHECKS),
                                   self._break_service),
                   **dict.fromkeys(SPOILED, self._spoil_disk),
                   **dict.fromkeys((Fault.ISOLATION, Fault.CUT, Fault.ONE_WAY, Fault.LINK), self._cut),
                   **dict.fromkeys(victims(self.product), lambda step, node: self._kill(step.act, node)),
                   **dict.fromkeys((Fault.FAILING_AGENT, Fault.HANGING_AGENT), self._sabotage),
                   **dict.fromkeys((Fault.SLOW_DEVICE, Fault.FAILING_DEVICE), self._break_device)}[step.act]
        return inflict(step, node)

    def keep(self, step: Step, node: str) -> None:
        """The fault lasts until mend_all()."""
        if mend := self._inflict(step, node):
            self.open.append(mend)

    def take_away(self, service: Service, need: Need, node: str) -> None:
        """The node lacks it until mend_all()."""
        path = self.lab.disk(node, service.path(need))
        os.rename(path, hidden := f"{path}.away")
        self.open.append(self._lasting(Step(0, Fault.UNREADY), node, lambda: os.rename(hidden, path),
                                       f"{service.name} {service.path(need)}"))

    def strike(self, step: Step, node: str) -> None:
        # In a whole cluster without other faults, the remaining nodes have quorum and a working device.
        long = step.seconds > (tolerated(self.plan.shape) if step.act is Fault.HANG else TOKEN)
        hold = step.act in HELD and self.plan.kind == step.act.value and long and not self.truth.lacking()
        if not (mend := self._inflict(step, node)):
            return
        self.open.append(mend)
        if hold:
            self._hold(mend, step, node)
        else:
            self.machines.after(step.seconds, lambda: self._mend(mend))

    def _hold(self, mend: Mend, step: Step, node: str) -> None:
        """Ends the fault only when the services have returned, or when their time is over.

        A fencing switches the node on again. Its boot then lasts until the end, or the services could simply wait for it.
        """
        def look() -> None:
            if awaited(self.truth, node, step.act):
                if time.time() < end:
                    return self.machines.after(0.5, look)
                self.machines.journal.note(node, What.DUE, step.act.value)
            self.held.remove(mend)
            self.machines.slow_boots.discard(node)
            return self._mend(mend)
        end = time.time() + FAILOVER
        self.held.append(mend)
        self.machines.slow_boots.add(node)
        self.machines.after(step.seconds, look)

    def mend_all(self) -> None:
        for mend in list(self.open):
            self._mend(mend)

    def _mend(self, mend: Mend) -> None:
        if mend in self.open:
            self.open.remove(mend)
            mend()

    def _lasting(self, step: Step, node: str, undo: Mend, detail: str = "") -> Mend:
        def mend() -> None:
            undo()
            self.machines.journal.note(node, What.MENDED, step.act.value, detail)
        self.machines.journal.note(node, What.STRUCK, step.act.value, detail)
        return mend

    def _cut_power(self, step: Step, node: str) -> Mend | None:
        if node in self.truth.off:
            return None
        self.lab.kill(node)
        return self._lasting(step, node, lambda: self.machines.power_on(node))

    def _freeze(self, step: Step, node: str) -> Mend | None:
        if not self.truth.awake(node):
            return None
        self.lab.freeze(node)
        return self._lasting(step, node, lambda: self.lab.thaw(node))

    def _cut(self, step: Step, node: str) -> Mend:
        others = [other for other in self.plan.shape.nodes if other != node]
        peer = others[step.number % len(others)] if step.act in (Fault.CUT, Fault.ONE_WAY) else None
        cut = self.lab.cut(node, peer, self.plan.link if step.act is Fault.LINK else None, step.act is Fault.ONE_WAY)
        return self._lasting(step, node, lambda: self.lab.heal(cut), peer or "")

    def _cut_from_arbitrator(self, step: Step, node: str) -> Mend:
        cut = self.lab.cut(node, HOST)
        return self._lasting(step, node, lambda: self.lab.heal(cut))

    def _find(self, programs: tuple[str, ...], node: str) -> list[int]:
        """A process that one of them has forked, and that still has its name, is left out."""
        wanted = {name[:NAME_LENGTH] for name in programs}
        names = {pid: name for pid in self.machines.processes(node) if (name := process.name(pid)) in wanted}
        return [pid for pid, name in names.items() if (stat := process.stat_fields(pid)) and names.get(int(stat[1])) != name]

    def _kill(self, fault: Fault, node: str) -> None:
        if (found := self._find(victims(self.product)[fault], node)) and self.truth.awake(node):
            self.machines.journal.note(node, What.STRUCK, fault.value)
            process.send(found, signal.SIGKILL)

    def _signal(self, programs: tuple[str, ...], node: str, number: int) -> None:
        if not (found := self._find(programs, node)):
            raise LabError(f"{node} does not run {' or '.join(programs)}")
        process.send(found, number)

    def _suspend(self, step: Step, node: str) -> Mend:
        programs = self.product.executor if step.act is Fault.STUCK_EXECUTOR else ("corosync",)
        self._signal(programs, node, signal.SIGSTOP)
        return self._lasting(step, node, lambda: process.send(self._find(programs, node), signal.SIGCONT))

    def _until_reboot(self, step: Step, node: str) -> Mend:
        """The administrator ends the fault with the power switch, unless the node has been fenced."""
        def reboot() -> None:
            if self.machines.first_processes.get(node) == boot:
                self.strike(Step(0, Fault.POWER, seconds=1), node)
        boot = self.machines.first_processes.get(node)
        return self._lasting(step, node, reboot)

    def _kill_corosync(self, step: Step, node: str) -> Mend:
        mend = self._until_reboot(step, node)
        self._signal(("corosync",), node, signal.SIGKILL)
        return mend

    def _spoil_disk(self, step: Step, node: str) -> Mend:
        self.lab.spoil_disk(node, SPOILED[step.act])
        if step.act is Fault.HANGING_DISK:
            return self._lasting(step, node, lambda: self.lab.thaw_disk(node))
        return self._until_reboot(step, node)

    def _crash_loop(self, step: Step, node: str) -> Mend:
        """As the only kind of fault it also kills the node's database each time, so that the group must move."""
        def crash() -> None:
            if mend in self.open:
                self._kill(Fault.CRASH, node)
                if self.plan.kind == step.act.value:
                    self._kill_service(dataclasses.replace(step, act=Fault.SERVICE, resource=DB), node)
                self.machines.after(2 + step.number % 3, crash)
        mend = self._lasting(step, node, lambda: None)
        self.machines.after(0, crash)
        return mend

    def _restart(self, step: Step, node: str) -> None:
        if self.truth.awake(node) and node in self.machines.running and node not in self.machines.downtime:
            self.machines.journal.note(node, What.STRUCK, step.act.value)
            self.machines.downtime[node] = step.seconds
            self.lab.ask("signal", node=node, number=int(signal.SIGTERM))

    def _fill_disk(self, step: Step, node: str) -> Mend:
        """As with a flood of logs, space that becomes free is soon taken too."""
        self.fillers += 1
        path = self.lab.disk(node, f"/var/lib/corosync/filler{self.fillers}")

        def fill() -> None:
            try:
                with open(path, "ab", buffering=0) as filler:
                    while True:
                        filler.write(bytes(1 << 20))
            except OSError as error:
                if error.errno != errno.ENOSPC:
                    raise

        def refill() -> None:
            if mend in self.open:
                fill()
                self.machines.after(1, refill)
        fill()
        mend = self._lasting(step, node, lambda: os.remove(path))
        self.machines.after(1, refill)
        return mend

    def _kill_service(self, step: Step, node: str) -> None:
        """A drawn address is deleted instead."""
        if (drawn := self.plan.design.services.get(step.resource)) and drawn.agent is Agent.ADDRESS:
            self.machines.journal.note(node, What.STRUCK, step.act.value, step.resource)
            self.machines.journal.note(node, What.ENDED, step.resource)
            self.lab.exec(node, "ip", "address", "flush", "to", f"{drawn.address}/32", check=True)
        elif self.truth.awake(node) and (victims := self.machines.server(node, step.resource)):
            self.machines.journal.note(node, What.STRUCK, step.act.value, step.resource)
            process.send(victims, signal.SIGKILL)
            self.machines.journal.note(node, What.ENDED, step.resource)

    def _kill_services(self, step: Step, node: str) -> None:
        """The program is hit wherever it runs. Its workers are spared, so that the agent has to find them."""
        self._kill_service(step, node)
        for host in filter(self.truth.awake, self.truth.hosts(APP)):
            roles, found = APP_VICTIMS[step.number % len(APP_VICTIMS)], self.machines.app(host)
            if victims := [pid for role in roles for pid in found[role]]:
                self.machines.journal.note(host, What.STRUCK, step.act.value, APP)
                self.machines.journal.note(host, What.KILLED, APP, " ".join(roles))
                process.send(victims, signal.SIGKILL)

    def _suspend_server(self, step: Step, node: str) -> Mend:
        """The cluster's stop ends the server. If none has come, the repair wakes it."""
        def wake() -> None:
            if (copy := self.truth.copies[step.resource].get(node)) and copy.state is What.HUNG:
                process.send(self.machines.server(node, step.resource), signal.SIGCONT)
                self.machines.journal.note(node, What.PRIMARY if copy.leads else What.SERVING, step.resource)
        mend = self._lasting(step, node, wake, step.resource)
        process.send(self.machines.server(node, step.resource), signal.SIGSTOP)
        self.machines.journal.note(node, What.HUNG, step.resource)
        return mend

    def _break_service(self, step: Step, node: str) -> Mend:
        """node/responder looks for the file."""
        everywhere = step.act in OF_BACKENDS
        path = self.machines.folder / "sabotage" / f"{'any' if everywhere else node}.{step.resource}.{step.act.value}"
        path.touch()
        mend = self._lasting(step, node, path.unlink, step.resource)
        if step.act in (Fault.BROKEN_HOST, Fault.BROKEN_BACKEND):
            for host in self.truth.hosts(step.resource) if everywhere else [node]:
                self._kill_service(dataclasses.replace(step, act=Fault.SERVICE), host)
        return mend

    def _sabotage(self, step: Step, node: str) -> Mend:
        """A start or a promotion is hit wherever it happens."""
        where = "any" if step.action in ("start", "promote") else node
        path = self.machines.folder / "sabotage" / f"{where}.{step.resource}.{step.action}"
        files.write(str(path), "hang\n" if step.act is Fault.HANGING_AGENT else "fail\n")
        return self._lasting(step, node, lambda: path.unlink(missing_ok=True), f"{step.resource} {step.action}")

    def _break_device(self, step: Step, _node: str) -> Mend:
        def undo() -> None:
            self.device_faults.remove(step)
            self._set_device()
        self.device_faults.append(step)
        self._set_device()
        return self._lasting(step, "-", undo)

    def _set_device(self) -> None:
        seconds = max([self.plan.latency, *(3 + step.number % 5 for step in self.device_faults if step.act is Fault.SLOW_DEVICE)])
        fails = any(step.act is Fault.FAILING_DEVICE for step in self.device_faults)
        files.write(str(self.machines.folder / "device"), f"{seconds} {'fails' if fails else 'works'}\n")

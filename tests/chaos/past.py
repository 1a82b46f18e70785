"""Plays the past of a round, as an administrator would. After each event the cluster must become whole without a command."""
import dataclasses
import pathlib
import time
from collections.abc import Callable

from commands import QUERY
from disks import Disks
from etc_corosync import EtcCorosync
from events import Disk, Event, Past, Setup
from faults import Faults
from lab import files
from lab.client import LabError
from machines import Machines
from memory import NOTE, WHOLE, broken_promises
from monitoring import Monitoring
from plan import FAILOVER, Fault, Step
from products import HERE
from records import CACHE, TWIN, What

BATCH = 130  # Changes in one command, which must end within the administrator's patience.
TWIN_SECONDS = 8  # A twin is told after 3 s that it is one.
SETTLING = 2  # Seconds without an action after which an event is over.


class Chronicle:
    def __init__(self, past: Past, machines: Machines, faults: Faults, monitoring: Monitoring) -> None:
        self.past, self.machines, self.faults = past, machines, faults
        self.administrator, self.monitoring = monitoring.administrator, monitoring
        self.lab, self.truth, self.note = machines.lab, machines.truth, machines.journal.note
        self.etc = EtcCorosync(self.lab)
        self.disks = Disks(self.lab, self.etc)
        self.setup, self.commits = past.setup, 0

    def _saved(self, name: object) -> pathlib.Path:
        """A backup is named after its node. Any other state is named after the number of its event."""
        return self.disks.shelf / str(name)

    def prepare(self) -> None:
        """Before any daemon of the round has started. A host that is no member yet is switched off."""
        for number, event in enumerate(self.past.events):
            if event.trial:
                self.disks.make_trial(event.nodes[0], event.trial, self._saved(number))
        if self.past.old:
            self.disks.age(self.setup.shape.members)
        self.etc.write(self.setup)
        self.machines.reshape(self.setup.shape)
        for node in self.past.hosts.members[self.setup.shape.size:]:
            self.lab.kill(node)

    def play(self, configuration: str) -> None:
        self.note("-", What.COMMITTED, WHOLE, configuration)
        self._commit(1)
        for node in {event.nodes[0] for event in self.past.events if event.disk is Disk.BACKUP}:
            self.disks.snapshot(node, self._saved(node))
        for number, event in enumerate(self.past.events):
            self._happen(number, event)
            self._inspect(event)

    def _await(self, condition: Callable[[], object], what: str) -> None:
        if not self.machines.run_until(condition, FAILOVER):
            raise LabError(f"not within {FAILOVER} s: {what}")

    def _pause(self, seconds: float) -> None:
        self.machines.run_until(lambda: False, seconds)

    def _command(self, *argv: str) -> None:
        """It is tried again, because the members may not have noticed yet that a node has gone."""
        for attempt in range(4):
            if self.administrator.ask(argv, via=self.commits + attempt).succeeded:
                return
            self._pause(2)
        raise LabError(f"{' '.join(argv)} has failed")

    def _commit(self, count: int) -> None:
        """The changes count one value up, so that any earlier configuration differs. They then get time to reach every disk."""
        end = self.commits + count
        while self.commits < end:
            values = range(self.commits + 1, min(end, self.commits + BATCH) + 1)
            files.write(self.lab.shared("chaos/changes"), "".join(f"node attribute n1 set {NOTE} {value}\n" for value in values))
            self._command("crm", "--file", f"{HERE}/changes")
            self.commits = values[-1]
            self.note("-", What.COMMITTED, NOTE, str(self.commits))
        self._pause(1)

    def _take_down(self, nodes: list[str], event: Event) -> None:
        """The nodes stay down until they are released. A running cluster first gets the time to fence one that lost power."""
        began = time.time()
        self.machines.slow_boots.update(nodes)
        for node in nodes:
            self.faults.strike(Step(0, Fault.POWER if event.abrupt else Fault.RESTART), node)
        self._await(lambda: self.machines.running.isdisjoint(nodes) and not self.faults.open, f"the end of {' '.join(nodes)}")
        if nodes and event.abrupt and not event.resting:
            self._await(lambda: any(each.what is What.FENCED and each.time > began for each in self.machines.journal.records),
                        f"the fencing of {nodes[0]}")

    def _change_disks(self, number: int, event: Event) -> None:
        saved = self._saved(event.nodes[0] if event.disk is Disk.BACKUP else number)
        if event.disk is Disk.CLONE:
            original = next(node for node in self.setup.shape.members if node not in event.nodes)
            (self.disks.save if event.resting else self.disks.snapshot)(original, saved)
        for node in event.nodes:
            self.disks.change(node, event.disk, saved)
            if event.trial:
                self.note(node, What.IMPLANTED)

    def _change_setup(self, setup: Setup, resting: bool) -> None:
        if setup.key != self.setup.key and resting:
            self.etc.replace_key(self.setup.shape.members)
        elif setup.key != self.setup.key:
            self._command("crm", "cluster", "rotate-key")
        if dataclasses.replace(setup, key=self.setup.key) != self.setup:
            self.etc.write(setup)
            self.machines.reshape(setup.shape)
            if not resting:
                self._command("crm", "cluster", "reload")
            self.etc.end_arbitrators(except_for=setup)
        self.setup = setup

    def _release(self, nodes: list[str]) -> None:
        self.machines.slow_boots.difference_update(nodes)
        self._await(lambda: self.machines.running.issuperset(nodes), f"the start of {' '.join(nodes)}")

    def _bring_up(self, event: Event) -> None:
        members = self.setup.shape.members
        first = [node for node in members if not event.lead or (node in event.nodes) == (event.lead > 0)]
        self.machines.start_all()
        self._release(first)
        self._pause(abs(event.lead))
        self._release([node for node in members if node not in first])
        if event.blow:
            self._pause(event.delay)
            self.faults.strike(Step(0, Fault(event.blow), seconds=1), event.nodes[0])

    def _run_twin(self, number: int, node: str) -> None:
        """A twin can take the traffic that is meant for the node, so it counts as a cut between that and each other member."""
        host, address = self.past.hosts.members[-1], self.lab.address(node)
        self.disks.snapshot(node, self._saved(number))
        self.disks.change(host, Disk.CLONE, self._saved(number))
        self.etc.copy(node, host)
        self.note(TWIN, What.ON, node)
        self.machines.power_on(host)
        peers = [peer for peer in self.setup.shape.members if peer != node]
        for peer in peers:
            self.note(node, What.STRUCK, Fault.ONE_WAY.value, peer)
        daemon = self.lab.spawn(host, f"{HERE}/twin", node, address)
        try:
            self._pause(TWIN_SECONDS)
            if daemon.poll() is not None:
                raise LabError(f"the twin's daemon has ended with {daemon.returncode}")
            self.lab.kill(host)
        finally:
            self.lab.end_of(daemon)
        self.note(TWIN, What.OFF)
        self.administrator.ask(["arping", "-q", "-U", "-c", "1", "-I", "eth0", address], node)
        for peer in peers:
            self.note(node, What.MENDED, Fault.ONE_WAY.value, peer)

    def _happen(self, number: int, event: Event) -> None:
        self.note("-", What.HAPPENED, event.kind)
        if event.resting:
            self._commit(event.changes)
        self.machines.slow_boots.update(event.nodes)
        self._take_down([node for node in self.setup.shape.members if event.resting or node in event.nodes], event)
        if not event.resting:
            self._commit(event.changes)
        self._change_disks(number, event)
        self._change_setup(event.setup, event.resting)
        self._bring_up(event)
        if event.twin_of:
            self._run_twin(number, event.twin_of)

    def _broken(self) -> bool:
        return any(broken_promises(self.machines.journal.records))

    def _whole(self) -> bool:
        """Services also run on under a daemon that has crashed and waits to be fenced. Only one that has joined monitors them."""
        machines = self.machines
        if machines.running != set(machines.shape.nodes) or machines.downtime or self.truth.lacking():
            return False
        launched = {each.node: each.time for each in machines.journal.records if each.what is What.LAUNCHED}
        return time.time() - machines.last_change >= SETTLING and all(
            copy.monitored > launched[node] for node, copy in self.truth.copies[CACHE].items())

    def _inspect(self, event: Event) -> None:
        """Collects the judge's evidence. If the cluster has lost its configuration or its services, the round ends here."""
        end = time.time() + FAILOVER
        while not self.machines.run_until(self._whole, 3) and not self._broken() and time.time() < end:
            self.machines.start_all()
        for node in self.setup.shape.members:
            if (answer := self.administrator.ask(QUERY, node)).succeeded:
                self.note(node, What.SHOWN, WHOLE, " ".join(answer.output.split()))
            if event.trial:
                self.monitoring.check(node)
        self.note("-", What.RESUMED, event.kind)
        self.machines.read()
        if self._broken() or self.truth.lacking():
            raise LabError(f"the cluster has not survived the event '{event.kind}'")
        if event.trial:
            self._command("crm", "-F", "history", "dismiss")
            self.note("-", What.DISMISSED)
        if event.tidy:
            self._command("crm", "node", "delete", event.nodes[0])
        self._commit(1)

    def close(self) -> None:
        self.etc.end_arbitrators()

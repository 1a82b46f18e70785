"""The running lab of a round, and its clock. Like a real machine, a node starts its daemons some seconds after it got power."""
import collections
import contextlib
import heapq
import itertools
import math
import os
import pathlib
import shutil
import threading
import time
from collections.abc import Callable

import locks
from journal import Journal
from lab import process
from lab.client import Lab, LabError
from plan import BOOT
from records import APP, OBSERVATIONS, Record, What
from shapes import Shape
from truth import Truth

TICK = 0.1


def _first_argument(script: int) -> str:
    try:
        return "".join(pathlib.Path(f"/proc/{script}/cmdline").read_text().split("\0")[2:3])
    except OSError:
        return ""


class Machines:
    def __init__(self, lab: Lab, shape: Shape, interrupted: threading.Event) -> None:
        self.lab, self.shape, self.interrupted = lab, shape, interrupted
        self.folder = pathlib.Path(lab.shared("chaos"))
        shutil.copytree(pathlib.Path(__file__).with_name("node"), self.folder)
        for name in ("sabotage", *locks.FOLDERS):
            (self.folder / name).mkdir()
        (self.folder / "records").touch()
        (self.folder / "records").chmod(0o666)  # The alert agent has no privileges.
        os.mkfifo(self.folder / "silent")
        self.journal, self.truth = Journal(lab), Truth(shape.nodes)
        self.listeners: list[Callable[[Record], None]] = []
        self.agenda: list[tuple[float, int, Callable[[], object]]] = []
        self.numbers = itertools.count()
        self.running: set[str] = set()  # The nodes whose unit is active.
        self.start_at = dict.fromkeys(shape.nodes, 0.0)  # When it is started, if it is not.
        self.downtime: dict[str, float] = {}  # Of the nodes that are being stopped in order.
        self.slow_boots: set[str] = set()  # The nodes whose unit is not started for now.
        self.first_processes: dict[str, tuple[int, str]] = {}
        self.last_change = time.time()

    def reshape(self, shape: Shape) -> None:
        """No daemon is started on a host that the shape lacks."""
        self.shape = shape
        self.journal.note("-", What.RESHAPED, shape.name)

    def after(self, seconds: float, action: Callable[[], object]) -> None:
        heapq.heappush(self.agenda, (time.time() + seconds, next(self.numbers), action))

    def run_until(self, condition: Callable[[], object], seconds: float) -> bool:
        end = time.time() + seconds
        while True:
            self.read()
            if condition():
                return True
            if time.time() >= end:
                return False
            while self.agenda and self.agenda[0][0] <= time.time():
                heapq.heappop(self.agenda)[2]()
                self.read()
            self._start_those_due()
            if self.interrupted.wait(TICK):
                raise LabError("the test was interrupted")

    def read(self) -> None:
        self._notice_killed_app()
        for record in self.journal.news():
            self._follow(record)
            self.truth.apply(record)
            for listener in list(self.listeners):
                listener(record)

    def _notice_killed_app(self) -> None:
        """A main process that gets SIGKILL cannot write down its end."""
        for node in self.truth.hosts(APP):
            with locks.main_has_ended(self.folder, node) as ended:
                if ended:
                    self.journal.note(node, What.ENDED, APP)

    def _follow(self, record: Record) -> None:
        node, what = record.node, record.what
        if what not in OBSERVATIONS:
            self.last_change = record.time
        if what in (What.OFF, What.FENCED):
            self.running.discard(node)
            self.downtime.pop(node, None)
            self.first_processes.pop(node, None)
        elif what is What.ON and node in self.truth.off:
            self.start_at[node] = record.time + BOOT
        elif what is What.LAUNCHED and node not in self.truth.off:
            self.running.add(node)
            with contextlib.suppress(LabError):  # It has just been fenced.
                self.first_processes[node] = (pid := self.lab.pid(node), process.start_time(pid))
        elif what is What.HALTED and node not in self.truth.off:
            self.running.discard(node)
            self.start_at[node] = record.time + self.downtime.pop(node, math.inf)

    def _start_those_due(self) -> None:
        for node in self.shape.nodes:
            if node in self.first_processes and not process.alive(*self.first_processes[node]):
                self._notice_reset(node)
            elif self.truth.awake(node) and node not in self.running | self.slow_boots and self.start_at[node] <= time.time():
                self.start_at[node] = time.time() + 2  # Again, if the old unit had not quite ended.
                self.lab.start(node)

    def _notice_reset(self, node: str) -> None:
        """A node may reboot itself, which the warden does not record. That costs as much as a fencing, and counts as one."""
        self.read()
        if node in self.first_processes:
            self.journal.note(node, What.FENCED, node)
            self.lab.kill(node)
            self.power_on(node)

    def power_on(self, node: str) -> None:
        self.lab.start(node, daemon=False)

    def start_all(self) -> None:
        """What an administrator does about nodes that are off, and daemons that have given up."""
        for node in self.shape.nodes:
            if node in self.truth.off:
                self.power_on(node)
            elif self.start_at[node] == math.inf:
                self.start_at[node] = time.time() + BOOT

    def processes(self, node: str) -> list[int]:
        """By their ids on this host. The id of a first process that has ended may belong to a stranger by now."""
        first = self.first_processes.get(node)
        return process.in_pid_namespace(first[0]) if first and process.alive(*first) else []

    def server(self, node: str, resource: str) -> list[int]:
        """The process of a service, if it lives."""
        return [pid for pid in self.processes(node)
                if process.name(pid) in ("server", "responder") and _first_argument(pid) == resource]

    def app(self, node: str) -> dict[str, list[int]]:
        """The living processes of the program by their roles: "main", "keeper", and the names of the workers."""
        found = collections.defaultdict(list)
        for pid in filter(process.has_memory, self.processes(node)):
            if (name := process.name(pid)) == "systole-keeper":
                found["keeper"].append(pid)
            elif name == "app" and (role := _first_argument(pid)):
                found["main" if role.isdigit() else role].append(pid)
        return found

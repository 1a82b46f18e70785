"""Inflicts faults and administrators' commands on a site, and ends them."""
import contextlib
import enum
import os
import shutil
import signal
import time
from collections.abc import Callable

from lab import files
from lab.client import LabError
from lab.postgresql_connection import PORT

from .site import Site

Mend = Callable[[], object]


class Fault(enum.Enum):
    POWER = "power loss"
    BLACKOUT = "power loss of all nodes"
    FREEZE = "freeze"
    ISOLATION = "cut from the other nodes"  # Clients and the arbitrator still reach it.
    UNPLUGGED = "cut from everything"
    PORT = "cut of PostgreSQL's port from the other nodes"
    POSTMASTER = "killed postmaster"
    KEEPER = "killed keeper"
    DAEMON = "killed daemon"
    SHUTDOWN = "orderly stop of the daemon"
    STANDBY = "standby"
    MOVE = "move away"
    STOP = "stop of the resource"
    HANG = "hanging disk"
    EIO = "disk that returns EIO"
    READ_ONLY = "read-only disk"


SICKNESS = {Fault.HANG: "hang", Fault.EIO: "eio", Fault.READ_ONLY: "readonly"}


def is_postmaster(argv: list[str]) -> bool:
    return argv[0].endswith("/postgres") and not {"--single", "-C", "-V", "--version"} & set(argv)


def is_keeper(argv: list[str]) -> bool:
    return argv[0].endswith("PostgreSQL") and argv[1:2] == ["keep"]


def is_sentry(argv: list[str]) -> bool:
    return argv[0].endswith("PostgreSQL") and argv[1:2] == ["watch"]


class Faults:
    def __init__(self, site: Site, note: Callable[[str], None]) -> None:
        self.site, self.lab, self.note = site, site.lab, note
        self.open: list[Mend] = []
        self.undoing: list[tuple[str, ...]] = []  # The commands that take back those given.
        self.powerless: set[str] = set()
        self.to_start: dict[str, tuple[int, int]] = {}  # Once its orderly stop has ended. The machine and the unit that stops.
        self.off_since: dict[str, float] = {}

    def strike(self, fault: Fault, node: str) -> Mend:
        """Returns what ends the fault. A fault may find nothing to hit, because another has come first."""
        others = [other for other in self.site.nodes if other != node]
        inflict: Callable[[], Mend | None] = {
            **dict.fromkeys(SICKNESS, lambda: self._spoil_disk(node, fault)),
            Fault.POWER: lambda: self._cut_power([node]),
            Fault.BLACKOUT: lambda: self._cut_power([node, *others]),
            Fault.FREEZE: lambda: self._freeze(node),
            Fault.ISOLATION: lambda: self._cut(node, others),
            Fault.UNPLUGGED: lambda: self._cut(node, [None]),
            Fault.PORT: lambda: self._cut_port(node),
            Fault.POSTMASTER: lambda: self._kill(node, is_postmaster),
            Fault.KEEPER: lambda: self._kill(node, is_keeper),
            Fault.DAEMON: lambda: self._kill(node, lambda argv: argv == ["systoled"]),
            Fault.SHUTDOWN: lambda: self._shut_down(node),
            Fault.STANDBY: lambda: self._command(("node", "standby", node), ("node", "online", node)),
            Fault.MOVE: lambda: self._command(("resource", "move", "db-clone", others[0]), ("resource", "clear", "db-clone")),
            Fault.STOP: lambda: self._command(("resource", "stop", "db-clone"), ("resource", "start", "db-clone"))}[fault]
        self.note(f"{node}: {fault.value}")
        undo = inflict()

        def mend() -> None:
            if undo and mend in self.open:
                self.open.remove(mend)
                self.note(f"{node}: end of the {fault.value}")
                undo()
        self.open += [mend] if undo else []
        return mend

    def mend_all(self) -> None:
        for mend in list(self.open):
            mend()

    def take_commands_back(self) -> bool:
        """Once all nodes are members, since an earlier attempt may have failed or been dropped when partitions merged."""
        if self.undoing and self.site.cluster.view("n1").online == self.site.nodes:
            self.undoing = [words for words in self.undoing if not self._crm(words)]
        return not self.undoing

    def empty(self, node: str) -> None:
        """PostgreSQL must not be running there."""
        self.note(f"{node}: its data directory is emptied")
        for entry in list(os.scandir(self.lab.disk(node, self.site.installation.stored_data))):
            (shutil.rmtree if entry.is_dir(follow_symlinks=False) else os.remove)(entry.path)

    def tend(self) -> None:
        """Powers on what has switched itself off, and starts the daemons whose stop is over. A fenced node boots by itself."""
        status, now = self.lab.status(), time.monotonic()
        self.off_since = {node: self.off_since.get(node, now) for node in self.site.nodes
                          if not status["machines"][node]["on"] and node not in self.powerless}
        stopped = set()
        for node, stopping in list(self.to_start.items()):
            machine, unit = status["machines"][node], status["daemons"][node]
            if not machine["frozen"] and not (unit and (machine["pid"], unit) == stopping):
                del self.to_start[node]
                if not unit and node not in self.powerless:  # Otherwise a boot has started it, or will.
                    stopped.add(node)
        self._power_on(sorted(stopped | {node for node, since in self.off_since.items() if now > since + 3}))

    def _power_on(self, nodes: list[str]) -> None:
        for node in nodes:
            self.powerless.discard(node)
            if self.lab.status()["machines"][node]["frozen"]:
                self.lab.thaw(node)
            self.site.power_on(node)

    def _cut_power(self, nodes: list[str]) -> Mend:
        self.powerless.update(nodes)
        for node in nodes:
            self.site.power_off(node)
        return lambda: self._power_on(nodes)

    def _spoil_disk(self, node: str, fault: Fault) -> Mend | None:
        """As its administrator would, it repairs a failed disk by a reboot, and cleans up after a start that has failed."""
        try:
            self.lab.spoil_disk(node, SICKNESS[fault])
        except LabError as error:  # The node is off, or its disk has failed already.
            self.note(str(error))
            return None
        self.undoing.append(("resource", "cleanup", "db-clone"))

        def repair() -> None:
            if fault is Fault.HANG:
                self.lab.thaw_disk(node)
            elif node not in self.powerless:
                self._cut_power([node])()
        return repair

    def _freeze(self, node: str) -> Mend:
        self.lab.freeze(node)
        return lambda: self.lab.thaw(node)

    def _cut(self, node: str, peers: list[str] | list[None]) -> Mend:
        cuts = [self.lab.cut(node, peer) for peer in peers]
        return lambda: [self.lab.heal(cut) for cut in cuts]

    def _cut_port(self, node: str) -> Mend:
        peers = ", ".join(self.lab.address(other) for other in self.site.nodes if other != node)
        chains = "".join(f"chain {hook} {{ type filter hook {hook} priority 0\n"
                         + "".join(f"ip {side} {{ {peers} }} tcp {port} {PORT} drop\n" for port in ("sport", "dport")) + "}\n"
                         for hook, side in (("input", "saddr"), ("output", "daddr")))
        self._set_firewall(node, f"table ip cut {{\n{chains}}}\n")
        return lambda: self._set_firewall(node, "")

    def _set_firewall(self, node: str, rules: str) -> None:
        """A node that is off loads the rules when it boots."""
        files.write(self.lab.shared(f"firewall.{node}"), "flush ruleset\n" + rules)
        if self.site.run(node, "flock", "/run/lock/firewall", "nft", "-f", f"/run/lab/firewall.{node}") is None:
            self.note(f"{node}: its firewall cannot be set now")

    def _kill(self, node: str, wanted: Callable[[list[str]], bool]) -> None:
        if victims := [str(pid) for pid, argv in self.site.processes(node).items() if wanted(argv)]:
            self.site.run(node, "kill", "-KILL", *victims)
        else:
            self.note(f"{node}: there is no such process")

    def _shut_down(self, node: str) -> Mend | None:
        with contextlib.suppress(LabError):  # It is off or frozen.
            stopping = self.lab.pid(node), self.lab.ask("signal", node=node, number=int(signal.SIGTERM))["daemon"]
            return lambda: self.to_start.update({node: stopping})
        return None

    def _command(self, words: tuple[str, ...], undoing: tuple[str, ...]) -> Mend:
        self.undoing.append(undoing)
        self._crm(words)
        return lambda: self._crm(undoing)

    def _crm(self, words: tuple[str, ...]) -> bool:
        daemons = self.lab.status()["daemons"]
        awake = [node for node in self.site.nodes if daemons[node] and node not in self.powerless]
        done = any(self.site.run(node, "crm", "--force", *words, seconds=3) is not None for node in awake)
        self.note(f"crm {' '.join(words)}{'' if done else ' has failed'}")
        return done

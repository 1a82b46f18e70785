"""Two nodes in namespaces that share an address, and the faults of its holder that ./dev bench address times."""
import contextlib
import dataclasses
import os
import pathlib
import re
import signal
import socket
import time
from collections.abc import Callable, Iterator

from lab import kernel, process
from lab.client import Lab
from lab.cluster_view import Cluster, wait_for

from .address_client import Client, punctual, seconds_while
from .address_products import (ADDRESS, BACKUP, BROKEN, CHECK, CHECKED, CHECK_TEXT, FILE, HOLDER, INTERVALS, KEEPALIVED, LOAD,
                               NODES, NOTIFY, NOTIFY_TEXT, SCRIPT_INTERVAL, SYSTOLE, AddressKeeper, import_command, keepalived_conf)

CONNECTION_FAULTS = ("power", "cut", "daemon", "script", "move")
FAULTS = (*CONNECTION_FAULTS, "deleted", "notify")
BURST, BURST_PERIOD = 5, 60  # Systole backs off after so many deletions within so many seconds.
PATIENCE = 60
STEADY = 0.3  # Seconds of service after which an outage counts as over.
_VRRP, _ETH_P_IP, _PROTOCOL_OFFSET = 112, 0x800, 9


@dataclasses.dataclass
class Run:
    """Seconds."""
    gap: float  # Without an answer, between the fault and the repair.
    moved: float | None  # From the fault until the backup held the address, if it did.
    return_gap: float  # Without an answer, from the repair until the address is back.
    both: float  # The client could reach two holders.


class Pair:
    def __init__(self, lab: Lab, product: AddressKeeper, timers: str, notifies: bool) -> None:
        self.notifies = notifies
        self.deletions: list[float] = []
        self.lab, self.product, self.timers, self.interval = lab, product, timers, INTERVALS[timers]
        self.cluster = Cluster(lab)
        self.reachable = {node: lab.pid(node) for node in NODES}

    def start(self) -> None:
        for node in NODES:
            self.lab.write(node, FILE, keepalived_conf(self.timers, notifies=self.notifies))
            self.lab.write(node, NOTIFY, NOTIFY_TEXT, 0o755)
            self.lab.write(node, CHECK, CHECK_TEXT, 0o755)
            if self.product is SYSTOLE:
                self.lab.exec(node, "sh", "-c", import_command([self.lab.address(each) for each in NODES]), check=True)
            self.lab.start(node)
        if self.product is SYSTOLE:
            self.cluster.wait_online(*NODES, seconds=PATIENCE)
            self.lab.exec(HOLDER, *LOAD.split(), check=True)
        self.settle()

    def holders(self) -> list[str]:
        found = []
        for node, pid in list(self.reachable.items()):
            with contextlib.suppress(OSError), open(f"/proc/{pid}/net/fib_trie", "rb") as routes:  # It may have lost power.
                if f" {ADDRESS}\n".encode() in routes.read():
                    found.append(node)
        return found

    def takeovers(self) -> int:
        return len(re.findall(self.product.takeover, self.lab.log(BACKUP)))

    def settle(self) -> None:
        if self.product is SYSTOLE:
            self.cluster.wait_online(*NODES, seconds=PATIENCE)
            self.cluster.idle(BACKUP)
        self._wait(lambda: self.holders() == [HOLDER], f"the address on {HOLDER} alone")
        # A script may wait for the one before it, so one moment without a script is not enough.
        while self.notifies and self._wait_for_scripts():
            pass

    def run(self, fault: str, phase: float) -> Run:
        """One fault and its repair. `phase`, from 0 to 1, is its place between two advertisements or runs of the script."""
        restarts = fault == "daemon" and self.product.restart_after is not None
        stays = restarts or fault == "deleted"
        if fault == "deleted" and len(self.deletions) >= BURST:
            time.sleep(max(0.0, self.deletions[-BURST] + BURST_PERIOD + 1 - time.monotonic()))
        fault = "script" if fault == "notify" else fault
        with Client(self._socket(socket.AF_INET, socket.SOCK_RAW, socket.IPPROTO_ICMP), self.holders) as client:
            self._wait(lambda: client.served_by(HOLDER, STEADY), "service before the fault")
            with punctual():
                self._await_script(phase) if fault == "script" else self._await_advertisement(phase)
                first, struck = len(client.requests), time.monotonic()
                self._strike(fault)
            self._wait(lambda: client.served_by(HOLDER if stays else BACKUP, STEADY), "service after the fault")
            repaired = len(client.requests)
            self._repair(fault)
            self.settle()
            self._wait(lambda: client.served_by(HOLDER, STEADY), "service after the repair")
        if restarts:  # Another crash in the same boot would be part of a crash loop.
            self.lab.stop(HOLDER)
            self.lab.kill(HOLDER)
            self._repair("power")
            self.settle()
        away, back = client.requests[first:repaired], client.requests[repaired:]
        return Run(gap=seconds_while(away, lambda each: not each.answered),
                   moved=next((each.sent - struck for each in away if BACKUP in each.holders), None),
                   return_gap=seconds_while(back, lambda each: not each.answered),
                   both=seconds_while(away + back, lambda each: len(each.holders) > 1))

    def survives_pause(self, seconds: float, phase: float) -> bool:
        """The holder's kernel answers meanwhile, which keeps Systole from setting the address. So the backup's log decides."""
        before, pids = self.takeovers(), process.in_pid_namespace(self.lab.pid(HOLDER))
        with punctual():
            self._await_advertisement(phase)
            try:
                process.send(pids, signal.SIGSTOP)
                time.sleep(seconds)
            finally:
                process.send(pids, signal.SIGCONT)
        time.sleep(STEADY)
        self.settle()
        return self.takeovers() == before

    def _wait_for_scripts(self) -> bool:
        """Whether a notify script ran within a second."""
        def running() -> bool:
            return any(process.name(pid) == os.path.basename(NOTIFY)
                       for node in NODES for pid in process.in_pid_namespace(self.lab.pid(node)))
        time.sleep(1)
        ran = running()
        self._wait(lambda: not running(), "the end of the notify scripts", every=0.2)
        return ran

    def _wait(self, condition: Callable[[], bool], what: str, every: float = 0.05) -> None:
        wait_for(condition, PATIENCE, what, every, lambda: "\n".join(self.lab.log(node)[-1500:] for node in NODES))

    def _socket(self, family: int, kind: int, protocol: int) -> socket.socket:
        with kernel.in_network_of(self.lab.pid("host")):
            return socket.socket(family, kind, protocol)

    def _holders_file(self, path: str) -> pathlib.Path:
        return pathlib.Path(f"/proc/{self.lab.pid(HOLDER)}/root{path}")

    def _await_advertisement(self, phase: float) -> None:
        """Systole has none. Its token comes several times in that interval, so the same waits meet it at different phases."""
        heard = time.monotonic()
        if self.product is KEEPALIVED:
            with self._socket(socket.AF_PACKET, socket.SOCK_DGRAM, socket.htons(_ETH_P_IP)) as wire:
                wire.settimeout(PATIENCE)
                self._wait(lambda: wire.recv(100)[_PROTOCOL_OFFSET] == _VRRP, "an advertisement", every=0)
                heard = time.monotonic()
        time.sleep((heard + phase * self.interval - time.monotonic()) % self.interval)

    def _await_script(self, phase: float) -> None:
        mark = self._holders_file(CHECKED)
        mark.unlink(missing_ok=True)
        self._wait(mark.exists, "a run of the track script", every=0.002)
        time.sleep(phase * SCRIPT_INTERVAL)

    def _strike(self, fault: str) -> None:
        if fault in ("power", "cut"):
            (self.lab.kill if fault == "power" else self.lab.cut)(HOLDER)
            del self.reachable[HOLDER]
        elif fault == "script":
            self._holders_file(BROKEN).touch()
        elif fault == "deleted":
            self.lab.exec(HOLDER, "ip", "address", "delete", f"{ADDRESS}/24", "dev", "eth0", check=True)
            self.deletions.append(time.monotonic())
            time.sleep(STEADY)  # The service before the fault must not be taken for that after it.
        elif fault == "move":
            self.lab.stop(HOLDER)
        else:
            self.lab.kill_daemon(HOLDER)
            self._act_as_systemd()

    def _act_as_systemd(self) -> None:
        if self.product.restart_after is None:
            def left() -> list[int]:
                inside = process.in_pid_namespace(self.lab.pid(HOLDER))
                return [pid for pid in inside if process.name(pid) == self.product.command[0]]
            process.send(left(), signal.SIGTERM)
            self._wait(lambda: not left(), "the end of the daemon's children", every=0.2)
        else:
            time.sleep(self.product.restart_after)
            self.lab.start(HOLDER)
            self.settle()

    def _repair(self, fault: str) -> None:
        if fault == "cut":
            self.lab.heal()
        elif fault == "script":
            self._holders_file(BROKEN).unlink()
        elif fault != "deleted":
            self.lab.start(HOLDER)
        self.reachable[HOLDER] = self.lab.pid(HOLDER)
        self._wait(lambda: self.holders() == [HOLDER], "the address's return")


@contextlib.contextmanager
def running_pair(product: AddressKeeper, timers: str, logs: str | None = None, notifies: bool = False) -> Iterator[Pair]:
    """`logs` is how the paths begin under which the nodes' logs are kept."""
    with product.up(2, f"address-{os.getpid()}-{product.name}-{timers}", mode="root", provider="ring", start=False,
                    daemon=list(product.command)) as lab:
        try:
            pair = Pair(lab, product, timers, notifies)
            pair.start()
            yield pair
        finally:
            for node in NODES if logs else ():
                pathlib.Path(f"{logs}-{node}.log").write_text(lab.log(node), encoding="utf-8")

"""Two directors in guests, with IPVS and connection sync: how many established connections a fault of the holder costs."""
import concurrent.futures
import contextlib
import os
import shlex
import threading
import time
from collections.abc import Iterator

from lab import packages
from lab.cluster_view import View
from lab.lvs.balancer_lab import BUILD, BalancerLab, Node, balancer_lab, eventually, run
from lab.lvs.traffic import Connection

from .address_products import (ADDRESS, BACKUP, BROKEN, CHECK, CHECK_TEXT, FILE, HOLDER, LOAD, NODES, SYSTOLE, AddressKeeper,
                               import_command, keepalived_conf)

CONNECTIONS = 10
AGE = 3  # Seconds for which they are open before the fault. The kernel sends its sync messages in batches.
PACE = 0.1
_REAL_SERVERS = ("10.77.0.21", "10.77.0.22")
_VIRTUAL_SERVER = (f"virtual_server {ADDRESS} 80 {{\nlvs_sched rr\nlvs_method DR\nprotocol TCP\n"
                   + "".join(f"real_server {real} 80 {{\nTCP_CHECK {{\n}}\n}}\n" for real in _REAL_SERVERS) + "}\n")
_DAEMON = "$(cat /run/daemon.pid)"


def _lasts(connection: Connection, over: threading.Event) -> bool:
    with contextlib.closing(connection), contextlib.suppress(OSError):
        while not over.wait(PACE):
            connection.say()
        connection.say()
        return True
    return False


class Directors:
    def __init__(self, lab: BalancerLab, product: AddressKeeper) -> None:
        self.lab, self.product = lab, product
        self.holder, self.backup = lab.guests[HOLDER], lab.guests[BACKUP]
        self.client = lab.namespace("client", 50, 0)
        words = list(product.command)
        if product is not SYSTOLE:
            words[:1] = packages.command(packages.unpacked("keepalived"), "/usr/sbin/keepalived")
        self.launch = (f"SYSTOLE_AGENTS_DIR={BUILD}/resource.d setsid {shlex.join(words)} >>/run/systole.log 2>&1 &\n"
                       "echo $! >/run/daemon.pid")

    def start(self, timers: str) -> None:
        self.lab.direct_servers()
        (self.lab.share / "conf").write_text(keepalived_conf(timers, _VIRTUAL_SERVER))
        (self.lab.share / "check").write_text(CHECK_TEXT)
        (self.lab.share / "authkey").write_bytes(os.urandom(256))
        steps = ["modprobe ip_vs", "cd /run/vmlab/share", f"install -m 644 conf {FILE}", f"install check {CHECK}"]
        if self.product is SYSTOLE:
            steps += ["rm -rf /var/lib/systole", "install -D -m 400 authkey /etc/corosync/authkey",
                      import_command(["10.77.0.11", "10.77.0.12"])]
        for node in (self.holder, self.backup):
            node.shell("\n".join([*steps, "cd /", self.launch]))
        if self.product is SYSTOLE:
            self._await_cluster()
            self.holder.shell(f"SYSTOLE_AGENTS_DIR={BUILD}/resource.d {LOAD}")

    def lost_connections(self, fault: str) -> int:
        """A power loss is not repaired, so it must come last."""
        self._settle()
        # After a healed cut, keepalived leaves the client with the backup's hardware address for some seconds.
        self.client.shell("ip neighbour flush all")
        over = threading.Event()
        with concurrent.futures.ThreadPoolExecutor(CONNECTIONS) as pool:
            try:
                lasted = [pool.submit(_lasts, self.client.connect(), over) for _ in range(CONNECTIONS)]
                time.sleep(AGE)
                eventually(lambda: self._holds(self.holder), True)  # In a slow guest, the script may have timed out.
                repair = self._strike(fault)
            finally:
                over.set()
        if fault == "cut":
            run(*self.lab.vmlab, "heal")
        if repair:
            self.holder.shell(repair)
        return sum(not each.result() for each in lasted)

    def _strike(self, fault: str) -> str:
        """Waits for the recovery. Returns the holder's commands for the repair."""
        if fault == "daemon" and self.product.restart_after is not None:
            self.holder.shell(f"kill -KILL {_DAEMON}; sleep {self.product.restart_after}; {self.launch}")
            self._settle()
            return ""
        repair = ""
        if fault in ("power", "cut"):
            run(*self.lab.vmlab, "kill" if fault == "power" else "cut", HOLDER)
        elif fault == "script":
            self.holder.shell(f"touch {BROKEN}")
            repair = f"rm {BROKEN}"
        else:
            self.holder.shell(f"kill {_DAEMON}" if fault == "move" else f"kill -KILL {_DAEMON}; kill -- -{_DAEMON} || true")
            repair = f"while kill -0 -- -{_DAEMON} 2>/dev/null; do sleep 0.2; done; {self.launch}"
        eventually(lambda: self._holds(self.backup), True)
        return repair

    @staticmethod
    def _holds(node: Node) -> bool:
        return f" {ADDRESS}/" in node.output("ip -o -4 address show")

    def _await_cluster(self) -> None:
        eventually(lambda: View(self.holder.shell("crm_mon -1 --output-as=xml 2>/dev/null", check=False).stdout).online,
                   list(NODES))
        self.holder.shell("crm_resource --wait")

    def _settle(self) -> None:
        if self.product is SYSTOLE:
            self._await_cluster()
        eventually(lambda: [(self._holds(node), sum(node.weights().values())) for node in (self.holder, self.backup)],
                   [(True, len(_REAL_SERVERS)), (False, len(_REAL_SERVERS))])


@contextlib.contextmanager
def running_directors(product: AddressKeeper, timers: str, logs: str | None = None) -> Iterator[Directors]:
    """`logs` is how the path begins under which the backup's log is kept."""
    with balancer_lab(*NODES) as lab:
        directors = Directors(lab, product)
        try:
            directors.start(timers)
            yield directors
        finally:
            if logs:
                with open(f"{logs}-{BACKUP}.log", "w", encoding="utf-8") as log:
                    log.write(directors.backup.shell("cat /run/systole.log", check=False).stdout)

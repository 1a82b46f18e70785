"""A pair of either product in a lab, and how a step is done to it."""
import contextlib
import errno
import os
import pathlib
import signal
import socket
import time
from collections.abc import Callable, Iterator

import files
from address_log import AddressLog
from judge import Outcome, scripts_in
from lab import kernel
from lab.benchmarks.address_products import FILE, KEEPALIVED, SYSTOLE, AddressKeeper
from lab.client import HOST, Lab
from lab.cluster_view import Cluster
from plan import NODES, Act, Fault, Setup, Step

PATIENCE = 60
SLOW_PORT, STUTTER = 1.8, 1.3  # In advertisement intervals.
_LINK_NEWS = 1.2  # Seconds after which the kernel has reported a change of a carrier.
_CONF = "/etc/corosync/corosync.conf"
Mutation = Callable[[Lab, str], str]  # Edits what the import has written.


def laboratory(product: AddressKeeper, title: str) -> Lab:
    return product.up(2, f"{title}-{os.getpid()}-{product.name}", mode="root", provider="ring", nets=2, start=False,
                      daemon=list(product.command))


class Pair:
    """Under keepalived."""
    product = KEEPALIVED

    def __init__(self, lab: Lab, setup: Setup) -> None:
        self.lab, self.setup, self.cluster = lab, setup, Cluster(lab, every=0.3)
        self.cuts: dict[tuple[str, Fault], object] = {}
        self.began = 0.0  # When the latest step did.
        self.trace = pathlib.Path(lab.shared(files.TRACE))
        self.trace.touch()
        self.address_logs = {node: AddressLog(lab.pid(node)) for node in NODES}  # Of the nodes that have power.
        for node in NODES:
            lab.write(node, files.NOTE, files.note_text(setup), 0o755)
            lab.write(node, files.CHECK, files.CHECK_TEXT, 0o755)
        self.configure()

    def configure(self) -> None:
        for node in NODES:
            self.lab.write(node, FILE, files.keepalived_conf(self.setup, node))

    def reload(self) -> None:
        for node in NODES:
            self.lab.ask("signal", node=node, number=int(signal.SIGHUP))

    def start(self, node: str) -> None:
        self.lab.start(node)

    def outcome(self) -> Outcome:
        """Of the latest step, so far. At a power loss the lab takes the carrier first, and a node may live to report that."""
        scripts = tuple(each for each in scripts_in(self.trace.read_text()) if each.began >= self.began
                        and each.node in self.address_logs)
        addresses = {name: files.ADDRESSES[name] for name in files.instances(self.setup)}
        return Outcome(self.began, scripts, {name: tuple(self.cluster.holders(address)) for name, address in addresses.items()},
                       {(node, name): log.changes(address) for node, log in self.address_logs.items()
                        for name, address in addresses.items()},
                       frozenset(name for name, address in addresses.items() if self._answers(address)))

    def _answers(self, address: str) -> bool:
        """To the lab's client, which remembers a hardware address between steps. Nothing listens, so a refusal is the answer."""
        with kernel.in_network_of(self.lab.pid(HOST)), socket.socket() as client:
            client.settimeout(0.5)
            return client.connect_ex((address, 9)) == errno.ECONNREFUSED

    def take(self, step: Step) -> None:
        self.began, self.setup = time.time(), self.setup.after(step)
        for log in self.address_logs.values():
            log.forget()
        if step.act is Act.BEGIN:
            self._begin(step)
        elif step.act is Act.STUTTER:
            self.lab.freeze(step.node)
            time.sleep(STUTTER * self.setup.advert_int)
            self.lab.thaw(step.node)
        elif step.fault is None:
            self.configure()
            self.reload()
        elif step.fault is Fault.POWER:
            self._boot(step.node, slow=step.act is Act.SLOW_BOOT)
        else:
            self._end(step)

    def _begin(self, step: Step) -> None:
        lab, node, fault = self.lab, step.node, step.fault
        if fault in files.BROKEN:
            lab.write(node, files.BROKEN[fault], "")
        elif fault is Fault.CARRIER:
            self.cuts[node, fault] = lab.unplug(node, step.network)
        elif fault is Fault.POWER:
            lab.kill(node)
            self.address_logs.pop(node).close()
        elif fault is Fault.STOP:
            lab.stop(node)
        if fault in (Fault.PAUSE, Fault.HANG):
            lab.freeze(node)
        if fault in (Fault.PAUSE, Fault.CUT):
            self._cut(node, fault)

    def _cut(self, node: str, fault: Fault) -> None:
        """The lab connects a node for a moment when one of two cuts ends, so a node that is cut gets no second one."""
        if (node, Fault.CUT) not in self.cuts:
            self.cuts[node, fault] = self.lab.cut(node)

    def _heal(self, node: str, fault: Fault | None) -> None:
        if fault and (node, fault) in self.cuts:
            self.lab.heal(self.cuts.pop((node, fault)))

    def _end(self, step: Step) -> None:
        lab, node, fault = self.lab, step.node, step.fault
        self._heal(node, fault)
        if fault in files.BROKEN:
            os.unlink(lab.disk(node, files.BROKEN[fault]))
        elif fault is Fault.STOP:
            self.start(node)
        elif fault is Fault.HANG:
            lab.thaw(node)
        elif fault is Fault.PAUSE:
            # A packet of the other node waits for it. Otherwise keepalived's expired timer would race with the next one.
            time.sleep(1.2 * self.setup.advert_int)
            lab.thaw(node)

    def _boot(self, node: str, slow: bool) -> None:
        if slow:
            self._cut(node, Fault.POWER)
        self.lab.start(node, daemon=False)
        self.address_logs[node] = AddressLog(self.lab.pid(node))
        time.sleep(_LINK_NEWS)
        self.start(node)
        if slow:
            time.sleep(SLOW_PORT * self.setup.advert_int)
            self._heal(node, Fault.POWER)

    def close(self) -> None:
        for log in self.address_logs.values():
            log.close()

    def keep_logs(self, folder: pathlib.Path) -> None:
        folder.mkdir(parents=True, exist_ok=True)
        for node in NODES:
            (folder / f"{self.product.name}-{node}.log").write_text(self.lab.log(node))
            (folder / f"{node}.conf").write_text(files.keepalived_conf(self.setup, node))


class ImportedPair(Pair):
    """Under Systole. A reload imports the changed files, and loads the result over the running configuration."""
    product = SYSTOLE

    def __init__(self, lab: Lab, setup: Setup, mutate: Mutation | None) -> None:
        self.mutate, self.imported, self.loaded = mutate, "", False
        super().__init__(lab, setup)
        lab.write("n2", _CONF, pathlib.Path(lab.disk("n1", _CONF)).read_text())

    def configure(self) -> None:
        for node in NODES:
            self.lab.write("n1", f"/srv/{node}.conf", files.keepalived_conf(self.setup, node))
        nodes = ",".join(f"{node}={self.lab.address(node)}" for node in NODES)
        ring = [] if self.loaded else ["--corosync-conf", _CONF]
        text = self.cluster.crm("n1", "--force", "import", "keepalived", "/srv/n1.conf", "/srv/n2.conf", "--nodes", nodes,
                                *ring).stdout
        self.imported = self.mutate(self.lab, text) if self.mutate else text

    def reload(self, node: str = "n1") -> None:
        self.lab.exec(node, "crm", "configure", "load", "update", "-", input=self.imported, check=True)
        self.loaded = True

    def start(self, node: str) -> None:
        super().start(node)
        if not self.loaded:
            self.cluster.wait_online(node, seconds=PATIENCE)
            self.reload(node)

    def keep_logs(self, folder: pathlib.Path) -> None:
        super().keep_logs(folder)
        (folder / "imported.crm").write_text(self.imported)


@contextlib.contextmanager
def both_pairs(title: str, setup: Setup, mutate: Mutation | None, control: bool) -> Iterator[tuple[Pair, Pair]]:
    """keepalived's and Systole's, with their daemons stopped. In a control, both are keepalived's."""
    with laboratory(KEEPALIVED, f"{title}-a") as theirs, laboratory(KEEPALIVED if control else SYSTOLE, f"{title}-b") as ours:
        with (contextlib.closing(Pair(theirs, setup)) as first,
              contextlib.closing(Pair(ours, setup) if control else ImportedPair(ours, setup, mutate)) as second):
            yield first, second

"""Systole and Debian's Pacemaker: how each is set up in a lab, and which of its processes a fault kills."""
import contextlib
from collections.abc import Iterator
from typing import Any

from harness import rewrite
from lab import packages
from lab.client import Lab
from lab.files import LAB_BIN
from lab.pacemaker import UNTHROTTLED, Pacemaker
from plan import TOKEN, Fault
from shapes import Shape
from test_quorum_devices import Qnetd

HERE = "/run/lab/chaos"  # Where the nodes see the files of node/.


class Product:
    name: str
    log: str
    processes: dict[Fault, tuple[str, ...]]
    properties: dict[str, str] = {}
    dropped: tuple[str, ...] = ()  # The command that lists the changes which were dropped at a merge.
    has_health = False  # A check of the cluster's health, with alerts.

    def lacks(self, shape: Shape) -> str:
        """Why it cannot run the shape, or nothing."""
        return ""

    def device(self, shape: Shape) -> dict[str, object]:
        return {}

    def description(self, shape: Shape) -> dict[str, Any]:
        raise NotImplementedError

    def prepared(self, lab: Lab, shape: Shape) -> contextlib.AbstractContextManager[None]:
        raise NotImplementedError

    @contextlib.contextmanager
    def lab(self, name: str, shape: Shape) -> Iterator[Lab]:
        """Its nodes are on, and their daemons have not started. Corosync would lengthen the token for each further node.

        On a smaller disk, health would always fail for lack of space.
        """
        with Lab.up(shape.size, name=name, mode="root", nets=shape.links, token=TOKEN * 1000, two_node=shape.two_node,
                    options={"totem.token_coefficient": "0"}, remotes=int(shape.remote), state_size="80m", start=False,
                    boot_delay=0, **self.description(shape)) as lab, self.prepared(lab, shape):
            yield lab


class Systole(Product):
    name, log = "Systole", "systole"
    _DAEMONS = ("systoled", "systole-remote")
    processes = {Fault.CRASH: _DAEMONS, Fault.CONTROLLER: _DAEMONS, Fault.EXECUTOR: ("systole-execd",)}
    dropped = ("crm", "history", "dropped")
    has_health = True

    def description(self, shape: Shape) -> dict[str, Any]:
        unit = [f"{HERE}/unit", "0,64,65,78,105,108", "env", f"SYSTOLE_FENCE_DIR={HERE}"]
        return {"provider": shape.provider, "daemon": [*unit, f"{LAB_BIN}/systoled"],
                "remote_daemon": [*unit, f"{LAB_BIN}/systole-remote"]}

    @contextlib.contextmanager
    def prepared(self, lab: Lab, shape: Shape) -> Iterator[None]:
        for node in lab.remotes:
            lab.write(node, "/etc/corosync/remote-key", lab.exec("n1", "systole-remote", "--print-key", node, check=True).stdout)
        with contextlib.ExitStack() as stack:
            if shape.arbitrator:
                arbitrator = Qnetd(lab)
                arbitrator.certify()
                arbitrator.start()
                stack.callback(arbitrator.kill)
                device = f"  device {{\n model: net\n votes: 1\n net {{\n host: {lab.address('host')}\n }}\n }}\n"
                rewrite(lab, lambda text: text.replace("quorum {\n", "quorum {\n" + device))
            yield


class Peer(Product):
    name, log = "Pacemaker", "pacemaker/pacemaker"
    _REMOTE = "pacemaker-remoted"
    processes = {Fault.CRASH: ("pacemakerd", _REMOTE, *(f"pacemaker-{part}" for part in
                                                        ("based", "fenced", "execd", "attrd", "schedulerd", "controld"))),
                 Fault.CONTROLLER: ("pacemaker-controld", _REMOTE), Fault.EXECUTOR: ("pacemaker-execd", _REMOTE)}
    properties = {**UNTHROTTLED, "node-action-limit": "64"}  # Otherwise a slow start would hold back those beside it.

    def __init__(self) -> None:
        for name in ("pacemaker", "crmsh"):
            packages.unpacked(name)
        self.remoted = f"{packages.unpacked('pacemaker-remote')}/usr/sbin/{self._REMOTE}"

    def lacks(self, shape: Shape) -> str:
        return "the lab has no corosync-qnetd" if shape.arbitrator else ""

    def device(self, shape: Shape) -> dict[str, object]:
        """Without a delay two nodes would fence each other. This one equals Systole's head start."""
        return {"pcmk_delay_base": "n1:5s;n2:0s"} if shape.two_node else {}

    def description(self, shape: Shape) -> dict[str, Any]:
        return {"provider": "ring", "software": "pacemaker", "daemon": [f"{HERE}/unit", "--corosync", "0,100", "pacemakerd"],
                "remote_daemon": [f"{HERE}/unit", "0,100", self.remoted]}

    @contextlib.contextmanager
    def prepared(self, lab: Lab, shape: Shape) -> Iterator[None]:
        Pacemaker(lab, self.properties)
        yield

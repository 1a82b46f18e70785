"""Systole and Debian's Pacemaker, each in a lab whose hosts boot into the product again after a fencing."""
import contextlib
import os
import pathlib
import re
import shutil
from collections.abc import Iterator, Sequence

from lab import packages
from lab.client import ROOT, Lab
from lab.cluster_view import Cluster
from lab.pacemaker import UNTHROTTLED, Pacemaker

TOKEN = 10000  # Milliseconds, as OpenStack sets it.
# The lab keeps only a few folders through a loss of power, so each boot sets up the others.
BOOT = """until [ -e /run/lab/ready ]; do sleep 0.1; done
. /run/lab/prepare
install -D -m 640 -g haclient "$PCMK_authkey_location" /etc/pacemaker/authkey
"""


class Product:
    name: str
    member: str  # The commands that start a host's daemons.
    remote: str
    log: str
    software: str | None = None

    def first_start(self, lab: Lab) -> None:
        """Prepares the hosts' disks."""
        raise NotImplementedError

    def load(self, lab: Lab, lines: Sequence[str]) -> None:
        raise NotImplementedError

    def refusals(self, lab: Lab, member: str) -> list[str]:
        """What the product says that it has refused, or would refuse, to an agent."""
        return []

    @contextlib.contextmanager
    def lab(self, title: str, members: int, remotes: int, layers: Sequence[str]) -> Iterator[Lab]:
        """Its daemons wait for boot()."""
        with Lab.up(members, name=f"{title}-{self.name.lower()}-{os.getpid()}", mode="root", provider="ring", token=TOKEN,
                    two_node=members == 2, remotes=remotes, software=self.software, layers=layers, boot_delay=5000,
                    daemon=["sh", "-ec", BOOT + self.member], remote_daemon=["sh", "-ec", BOOT + self.remote]) as lab:
            yield lab

    def boot(self, lab: Lab, prepare: str) -> None:
        """Each host runs the script `prepare` now and at every later boot."""
        shutil.copy(f"{ROOT}/tests/bench/fence_bench", lab.shared("fence_bench"))
        pathlib.Path(lab.shared("prepare")).write_text(prepare)
        self.first_start(lab)
        pathlib.Path(lab.shared("ready")).touch()


class Systole(Product):
    name, log = "Systole", "systole"
    member, remote = "SYSTOLE_FENCE_DIR=/run/lab exec systoled", "exec systole-remote"

    def first_start(self, lab: Lab) -> None:
        for node in lab.remotes:
            lab.write(node, "/etc/corosync/remote-key", lab.exec("n1", "systole-remote", "--print-key", node, check=True).stdout)

    def load(self, lab: Lab, lines: Sequence[str]) -> None:
        Cluster(lab).load("n1", *lines)

    def refusals(self, lab: Lab, member: str) -> list[str]:
        said = lab.exec(member, "crm", "cluster", "health", timeout=120).stdout + "".join(map(lab.log, lab.names))
        return re.findall(r"^.*(?:refused a call|cannot replicate).*$", said, re.M | re.I)


class Peer(Product):
    name, log, software = "Pacemaker", "pacemaker/pacemaker", "pacemaker"
    member = "ln -s /run/lab/fence_bench /usr/sbin/; setpriv --bounding-set=-sys_nice corosync; exec pacemakerd"

    def __init__(self) -> None:
        for name in ("pacemaker", "crmsh"):
            packages.unpacked(name)
        self.remote = f"exec {packages.unpacked('pacemaker-remote')}/usr/sbin/pacemaker-remoted"

    def first_start(self, lab: Lab) -> None:
        Pacemaker(lab, {**UNTHROTTLED, "node-action-limit": "64"})

    def load(self, lab: Lab, lines: Sequence[str]) -> None:
        """Debian 12's crmsh knows no podman, so our shell turns the lines into XML."""
        lab.exec("n1", "sh", "-ec", "cibadmin -Q >/run/new.xml; CIB_file=/run/new.xml systole crm -F configure load update -\n"
                 "cibadmin --replace --scope configuration --xml-file /run/new.xml", input="\n".join(lines) + "\n", check=True)

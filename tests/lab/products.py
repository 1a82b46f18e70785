"""The software under test and its peers: how each is brought up in a lab, where it logs, and what its processes are."""
import abc
import contextlib
import datetime
import os
import re
import shutil
import subprocess
from collections.abc import Iterator, Sequence
from typing import Any

from . import packages
from .client import Lab, LabError
from .cluster_view import Cluster, wait_for
from .files import LAB_AGENTS, LAB_BIN, corosync_conf
from .pacemaker import THROTTLED, UNTHROTTLED, Pacemaker

PATIENCE = 120
FENCE_AGENT = os.path.join(os.path.dirname(os.path.abspath(__file__)), "fence_bench")


class Product:
    """A peer that only one test has, such as keepalived or Patroni, extends this class beside that test."""
    name: str
    log = "systole"  # For Lab.log(). The lab gives this name to the output of a node's daemon.
    software: str | None = None  # See software.py.
    package_sets: tuple[str, ...] = ()  # Further sets of packages.py that its nodes have.

    def up(self, count: int, name: str, layers: Sequence[str] = (), **description: Any) -> Lab:
        """As Lab.up(), with the product on the nodes. The nodes see the agent for the lab's power switch in /run/lab."""
        if self.software:  # It brings its own Corosync, so the lab must not start one.
            description["provider"] = "ring"
        lab = Lab.up(count, name=name, software=self.software, layers=[*layers, *map(packages.unpacked, self.package_sets)],
                     **description)
        shutil.copy(FENCE_AGENT, lab.shared("fence_bench"))
        return lab

    def check(self, lab: Lab, nodes: Sequence[str] = ()) -> None:
        """Raises LabError if the run that has just ended was unfair to the product, on these nodes or else on any member."""


class Manager(Product, abc.ABC):
    """A cluster manager that has Pacemaker's tools and configuration."""
    final_statuses: str  # The exit statuses after which its systemd unit does not restart a daemon.
    # The names of all its processes, and of those that hold the controller and the executor, on members and on remote nodes.
    daemons: tuple[str, ...]
    controller: tuple[str, ...]
    executor: tuple[str, ...]
    properties: dict[str, str] = {}  # With these, a slow action does not hold back those beside it.
    dropped: tuple[str, ...] = ()  # The command that lists the changes which were dropped at a merge.
    has_health = False  # A check of the cluster's health, with alerts.

    @abc.abstractmethod
    def daemon(self, real_time: bool = False) -> list[str]:
        """The command that runs a member, with the agents ocf:systole:* and stonith:fence_bench.

        Only a benchmark allows real-time priority, with which a node could starve the labs beside it.
        """

    @abc.abstractmethod
    def remote_daemon(self) -> str:
        """The program of a remote node."""

    @abc.abstractmethod
    def prepare(self, lab: Lab) -> None:
        """Writes what the disks need before the daemons first start."""

    def start(self, lab: Lab) -> None:
        """For a lab that was built with start=False and no daemon of its own. Returns when all members are online."""
        _start_daemons(lab, every=0.5)

    @abc.abstractmethod
    def start_remote(self, lab: Lab, node: str) -> None:
        """For a lab from lab() or cluster()."""

    def load(self, lab: Lab, lines: Sequence[str]) -> None:
        """Commits lines in the syntax of our shell."""
        Cluster(lab).load("n1", *lines)

    def warm_up(self, lab: Lab) -> None:
        """Waits until the nodes run as many actions at once as they ever will."""

    @abc.abstractmethod
    def has_lost(self, lab: Lab, node: str) -> bool:
        """Whether `node` has ever logged the loss of a member."""

    @abc.abstractmethod
    def left(self, cluster: Cluster, victim: str, node: str, since: float) -> float:
        """The wall-clock second at which `node` logged a membership without `victim`."""

    def refusals(self, lab: Lab, member: str) -> list[str]:
        """What the product says that it has refused, or would refuse, to an agent."""
        return []

    @contextlib.contextmanager
    def lab(self, title: str, token: int | None, remotes: int = 0, count: int = 3) -> Iterator[Lab]:
        """A lab for measuring, in which Lab.start() starts the product on a node. A token of None is the default."""
        # Corosync would add 650 ms for the third node, and Systole nothing. Their default timeouts are equal.
        options = {"totem.token_coefficient": "0"} if token else {}
        with self.up(count, f"bench-{title}-{os.getpid()}", token=token, options=options, start=False, two_node=count == 2,
                     remotes=remotes, daemon=self.daemon(real_time=True)) as lab:
            yield lab

    @contextlib.contextmanager
    def cluster(self, title: str, token: int | None, remotes: int = 0, count: int = 3) -> Iterator[Cluster]:
        """The same with its members online."""
        with self.lab(title, token, remotes, count) as lab:
            yield _start_daemons(lab, every=0.2)


def _start_daemons(lab: Lab, every: float) -> Cluster:
    for node in lab.names:
        lab.start(node)
    cluster = Cluster(lab, every)
    cluster.wait_online(*lab.names, seconds=PATIENCE)
    return cluster


class Systole(Manager):
    name, final_statuses = "Systole", "0,64,65,78,105,108"
    daemons = controller = ("systoled", "systole-remote")
    executor = ("systole-execd",)
    dropped = ("crm", "history", "dropped")
    has_health = True

    def daemon(self, real_time: bool = False) -> list[str]:
        return ["env", "SYSTOLE_FENCE_DIR=/run/lab", f"{LAB_BIN}/systoled"]

    def remote_daemon(self) -> str:
        return f"{LAB_BIN}/systole-remote"

    def _give_key(self, lab: Lab, node: str) -> None:
        lab.write(node, "/etc/corosync/remote-key", lab.exec("n1", "systole-remote", "--print-key", node, check=True).stdout)

    def prepare(self, lab: Lab) -> None:
        for node in lab.remotes:
            self._give_key(lab, node)

    def start_remote(self, lab: Lab, node: str) -> None:
        self._give_key(lab, node)
        lab.start(node)

    def has_lost(self, lab: Lab, node: str) -> bool:
        return "left the membership" in lab.log(node)

    def left(self, cluster: Cluster, victim: str, node: str, since: float) -> float:
        return cluster.wait_without(victim, node, since, 10)

    def refusals(self, lab: Lab, member: str) -> list[str]:
        said = lab.exec(member, "crm", "cluster", "health", timeout=120).stdout + "".join(map(lab.log, lab.names))
        return re.findall(r"^.*(?:refused a call|cannot replicate).*$", said, re.M | re.I)


class Peer(Manager):
    """Debian's Pacemaker, Corosync and crmsh."""
    name, log, software, final_statuses = "Pacemaker", "pacemaker/pacemaker", "pacemaker", "0,100"
    daemons = ("pacemakerd", *(f"pacemaker-{part}" for part in
                               ("remoted", "based", "fenced", "execd", "attrd", "schedulerd", "controld")))
    controller, executor = ("pacemaker-controld", "pacemaker-remoted"), ("pacemaker-execd", "pacemaker-remoted")
    properties = {**UNTHROTTLED, "node-action-limit": "64"}
    _LINK_AGENTS = f"ln -sf {LAB_AGENTS}/systole /usr/lib/ocf/resource.d/"

    def remote_daemon(self) -> str:
        return f"{packages.unpacked('pacemaker-remote')}/usr/sbin/pacemaker-remoted"

    def fetch(self) -> None:
        """Unpacks its packages now, so that this disturbs no lab later."""
        for name in ("pacemaker", "crmsh", "pacemaker-remote"):
            packages.unpacked(name)

    def daemon(self, real_time: bool = False) -> list[str]:
        # The symbolic links do not survive a power loss. Corosync's command returns when its daemon is ready.
        corosync = "corosync" if real_time else "setpriv --bounding-set=-sys_nice corosync"
        return ["sh", "-ec", f"{self._LINK_AGENTS}; ln -sf /run/lab/fence_bench /usr/sbin/; {corosync}; exec pacemakerd"]

    def prepare(self, lab: Lab) -> None:
        Pacemaker(lab, self.properties)

    def start(self, lab: Lab) -> None:
        Pacemaker(lab, UNTHROTTLED).start()

    def start_remote(self, lab: Lab, node: str) -> None:
        lab.exec(node, *self._LINK_AGENTS.split(), check=True)
        command = packages.command(packages.unpacked("pacemaker-remote"), "/usr/sbin/pacemaker-remoted")
        lab.spawn(node, "setsid", "--fork", *command, stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL).wait()

    def load(self, lab: Lab, lines: Sequence[str]) -> None:
        """Debian 12's crmsh knows no podman, so our shell turns the lines into XML."""
        lab.exec("n1", "sh", "-ec", "cibadmin -Q >/run/new.xml; CIB_file=/run/new.xml systole crm -F configure load update -\n"
                 "cibadmin --replace --scope configuration --xml-file /run/new.xml", input="\n".join(lines) + "\n", check=True)

    def warm_up(self, lab: Lab) -> None:
        """A node runs fewer actions at once until it first reads its load, 30 s after its start."""
        wait_for(lambda: all("New throttle mode" in lab.log(node, self.log) for node in lab.names), PATIENCE,
                 "Pacemaker's first reading of the load", every=0.5)

    def check(self, lab: Lab, nodes: Sequence[str] = ()) -> None:
        if any(THROTTLED in lab.log(node, self.log) for node in nodes or lab.names):
            raise LabError("Pacemaker held its actions back because of this machine's load; "
                           "run fewer labs at once, on an idle machine")

    def has_lost(self, lab: Lab, node: str) -> bool:
        # Corosync also logs a member as having left when it joins again in the same step.
        return bool(re.search(r"Node \w+ state is now lost", lab.log(node, self.log)))

    def left(self, cluster: Cluster, victim: str, node: str, since: float) -> float:
        line = re.compile(rf"^(\w+ +\d+ [0-9:.]+) .* Members left: {cluster.lab.names.index(victim) + 1}$", re.M)

        def logged() -> float | None:
            year = datetime.date.today().year
            times = (datetime.datetime.strptime(f"{year} {stamp}", "%Y %b %d %H:%M:%S.%f").timestamp()
                     for stamp in line.findall(cluster.lab.log(node, "corosync")))
            return next((when for when in times if when >= since), None)
        return wait_for(logged, 10, f"a membership without {victim} on {node}",
                        last=lambda: cluster.lab.log(node, "corosync")[-2000:])

    @contextlib.contextmanager
    def lab(self, title: str, token: int | None, remotes: int = 0, count: int = 3) -> Iterator[Lab]:
        with super().lab(title, token, remotes, count) as lab:
            conf = corosync_conf(lab.lab).replace("to_logfile: no", "to_logfile: yes\n  logfile: /var/log/corosync.log")
            for node in lab.names:
                lab.write(node, "/etc/corosync/corosync.conf", conf)
            yield lab

    @contextlib.contextmanager
    def cluster(self, title: str, token: int | None, remotes: int = 0, count: int = 3) -> Iterator[Cluster]:
        with self.lab(title, token, remotes, count) as lab:
            Pacemaker(lab, UNTHROTTLED)  # Writes a first CIB, whose short dc-deadtime holds only for the start.
            cluster = _start_daemons(lab, every=0.2)
            lab.exec("n1", "crm_attribute", "--name", "dc-deadtime", "--delete", check=True)
            yield cluster
            self.check(lab)


SYSTOLE, PEER = Systole(), Peer()

"""Systole and its peer in labs of two or three nodes. Both run the agents ocf:systole:* and fence_bench."""
import contextlib
import datetime
import os
import re
import shutil
import subprocess

from lab import packages
from lab.client import Lab, LabError
from lab.cluster_view import Cluster, wait_for
from lab.files import LAB_AGENTS, LAB_BIN, corosync_conf
from lab.pacemaker import THROTTLED, UNTHROTTLED, Pacemaker

PATIENCE = 120
FENCE_AGENT = os.path.join(os.path.dirname(os.path.abspath(__file__)), "fence_bench")


@contextlib.contextmanager
def _lab(title, token, count, **description):
    # Corosync would add 650 ms for the third node, and Systole nothing. Their default timeouts are equal.
    options = {"totem.token_coefficient": "0"} if token else {}
    with Lab.up(count, name=f"bench-{title}-{os.getpid()}", token=token, options=options, start=False, two_node=count == 2,
                **description) as lab:
        shutil.copy(FENCE_AGENT, lab.shared("fence_bench"))
        yield lab


def _start(lab):
    for node in lab.names:
        lab.start(node)
    cluster = Cluster(lab, every=0.2)
    cluster.wait_online(*lab.names, seconds=PATIENCE)
    return cluster


class Systole:
    def lab(self, title, token, remotes=0, count=3):
        """A context with a lab in which Lab.start() starts the product on a node. A token of None is the default."""
        return _lab(title, token, count, remotes=remotes, daemon=["env", "SYSTOLE_FENCE_DIR=/run/lab", f"{LAB_BIN}/systoled"])

    @contextlib.contextmanager
    def cluster(self, title, token, remotes=0, count=3):
        """A context with a Cluster whose nodes are online."""
        with self.lab(title, token, remotes, count) as lab:
            yield _start(lab)

    def warm_up(self, lab):
        """Waits until the nodes run as many actions at once as they ever will. Ours do from the start."""

    def start_remote(self, lab, node):
        lab.write(node, "/etc/corosync/remote-key", lab.exec("n1", "systole-remote", "--print-key", node, check=True).stdout)
        lab.start(node)

    def left(self, cluster, victim, node, since):
        """The wall-clock second at which `node` logged a membership without `victim`."""
        return cluster.wait_without(victim, node, since, 10)

    def has_lost(self, lab, node):
        """Whether `node` has ever logged the loss of a member."""
        return "left the membership" in lab.log(node)


class Peer:
    """Debian's Pacemaker, Corosync and crmsh, with the interface of Systole."""
    _LOG = "pacemaker/pacemaker"
    # The symbolic links do not survive a power loss. Corosync's command returns when its daemon is ready.
    _BOOT = f"""ln -sf {LAB_AGENTS}/systole /usr/lib/ocf/resource.d/
                ln -sf /run/lab/fence_bench /usr/sbin/
                corosync
                exec pacemakerd"""

    @contextlib.contextmanager
    def lab(self, title, token, remotes=0, count=3):
        with _lab(title, token, count, remotes=remotes, software="pacemaker", provider="ring",
                  daemon=["sh", "-ec", self._BOOT]) as lab:
            conf = corosync_conf(lab.lab).replace("to_logfile: no", "to_logfile: yes\n  logfile: /var/log/corosync.log")
            for node in lab.names:
                lab.write(node, "/etc/corosync/corosync.conf", conf)
            yield lab

    @contextlib.contextmanager
    def cluster(self, title, token, remotes=0, count=3):
        with self.lab(title, token, remotes, count) as lab:
            Pacemaker(lab, UNTHROTTLED)  # Writes a first CIB, whose short dc-deadtime holds only for the start.
            cluster = _start(lab)
            lab.exec("n1", "crm_attribute", "--name", "dc-deadtime", "--delete", check=True)
            yield cluster
            if any(THROTTLED in lab.log(node, self._LOG) for node in lab.names):
                raise LabError("Pacemaker held its actions back because of this machine's load; run it on an idle machine")

    def warm_up(self, lab):
        """A node runs fewer actions at once until it first reads its load, 30 s after its start."""
        wait_for(lambda: all("New throttle mode" in lab.log(node, self._LOG) for node in lab.names), PATIENCE,
                 "Pacemaker's first reading of the load", every=0.5)

    def start_remote(self, lab, node):
        lab.exec(node, "ln", "-sf", f"{LAB_AGENTS}/systole", "/usr/lib/ocf/resource.d/", check=True)
        command = packages.command(packages.unpacked("pacemaker-remote"), "/usr/sbin/pacemaker-remoted")
        lab.spawn(node, "setsid", "--fork", *command, stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL).wait()

    def has_lost(self, lab, node):
        # Corosync also logs a member as having left when it joins again in the same step.
        return bool(re.search(r"Node \w+ state is now lost", lab.log(node, self._LOG)))

    def left(self, cluster, victim, node, since):
        line = re.compile(rf"^(\w+ +\d+ [0-9:.]+) .* Members left: {cluster.lab.names.index(victim) + 1}$", re.M)

        def logged():
            year = datetime.date.today().year
            times = (datetime.datetime.strptime(f"{year} {stamp}", "%Y %b %d %H:%M:%S.%f").timestamp()
                     for stamp in line.findall(cluster.lab.log(node, "corosync")))
            return next((when for when in times if when >= since), None)
        return wait_for(logged, 10, f"a membership without {victim} on {node}",
                        last=lambda: cluster.lab.log(node, "corosync")[-2000:])


SYSTOLE, PEER = Systole(), Peer()

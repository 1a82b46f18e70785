"""Nodes with sshd and a stand-in for systemd, nginx behind an address, and a writer that an outside observer reads."""
import contextlib
import json
import os
import pathlib
import shutil
import subprocess
import tempfile

from lab import web
from lab.client import LabError
from lab.cluster_view import FENCING, Cluster, wait_for
from lab.fencing.observer import Observer
from lab.watch import Watch

ADDRESS, PATIENCE = "10.77.0.100", 90
SERVICE = ("primitive writer lsb:writer op monitor interval=2s",
           f"primitive address ocf:heartbeat:IPaddr2 params ip={ADDRESS} cidr_netmask=24 op monitor interval=10s",
           "primitive server lsb:httpd {server}", "group web writer address server")
UPDATE = "systemctl pass command; test ! -e /srv/broken"
# With this file, nginx starts and dies so many seconds later.
DIES = '[ ! -e /srv/dies ] || setsid -f sh -c "sleep $(cat /srv/dies); kill $(sleep 0.1; cat $pid)" >/dev/null 2>&1'

CHECK = "meta health-check=http://127.0.0.1:8099/"
CHECKED = f"primitive app ocf:systole:Process params command=/srv/app op monitor interval={{interval}} {CHECK}"


class Bed(Cluster):
    def __init__(self, lab):
        super().__init__(lab, every=0.2)
        self.observer, self.client = Observer(lab), None
        web.install(lab)
        gated = web.INIT_SCRIPT.replace("start) ", "start) systemctl pass serving; ", 1)
        gated = gated.replace('nginx -c "$conf" ;;', f'nginx -c "$conf" || exit\n  {DIES} ;;', 1)
        for node in lab.names:
            lab.write(node, "/etc/init.d/httpd", gated.replace("stop)\n", "stop)\n  systemctl pass emptying\n", 1), 0o755)
            lab.write(node, "/srv/app", pathlib.Path(__file__).with_name("fails-late").read_text(), 0o755)
        self.wait_online(*lab.names)

    def serve(self, *lines, fencing=None, server="op monitor interval=2s"):
        self.load("n1", *(fencing or [FENCING.format(nodes=" ".join(self.lab.names))]),
                  *(line.format(server=server) for line in SERVICE), *lines)
        self.client = Watch(self.lab, ADDRESS, "http", interval_ms=50)
        self.idle("n1")

    def says(self, node, command, *phrases, code=0):
        result = self.lab.exec(node, "sh", "-c", command, timeout=2 * PATIENCE)
        said = result.stdout + result.stderr
        if result.returncode != code or not all(phrase in said for phrase in phrases):
            raise LabError(f"{command} ended with {result.returncode}:\n{said}")
        return result.stdout

    def passed(self, *points):
        """(node, point) of each time that a node came to one of the points, since forget()."""
        lines = pathlib.Path(self.lab.shared("passed")).read_text().splitlines()
        return [tuple(line.split()) for line in lines if line.split()[1] in points]

    def forget(self):
        pathlib.Path(self.lab.shared("passed")).write_text("")

    @contextlib.contextmanager
    def held(self, node, point):
        """Gives a function that waits until the node has come there."""
        hold = pathlib.Path(self.lab.shared(f"hold.{node}.{point}"))
        hold.touch()
        try:
            yield lambda: wait_for(lambda: (node, point) in self.passed(point), PATIENCE, f"{node} at {point}", 0.05)
        finally:
            self.release(node, point)

    def release(self, node, point):
        pathlib.Path(self.lab.shared(f"hold.{node}.{point}")).unlink(missing_ok=True)

    def roll(self, node):
        try:
            return json.loads(self.lab.exec(node, "crm", "cluster", "roll", "--status", "--output-as=json").stdout)
        except (LabError, ValueError):
            return {"under_way": True}

    def wait_served(self, *nodes):
        """A client gets a new page from one of the nodes, and the service has never run twice."""
        count = len(self.client.answers)
        wait_for(lambda: any(node in page for _, page in self.client.answers[count + 1:] for node in nodes), PATIENCE,
                 f"a page from {' or '.join(nodes)}", 0.05, lambda: self.text(nodes[0]))
        if self.observer.overlaps():
            raise LabError(f"the service ran twice: {self.observer.overlaps()}")

    def wait_started(self, resource, node):
        self.wait(node, lambda view: view.running_on(resource) == [node], PATIENCE, f"{resource} on {node}")

    def wait_clean(self):
        """Nothing of a roll is left in the cluster or on the nodes."""
        left = ("/var/lib/systole/roll-job", "/srv/enabled.systole-roll.service")
        wait_for(lambda: not any(os.path.exists(self.lab.disk(node, path)) for node in self.lab.names for path in left),
                 PATIENCE, "the end of all jobs", 0.1)
        self.wait_online(*self.lab.names)
        if "systole-roll" in (shown := self.says("n1", "crm configure show")) or "standby=yes" in shown:
            raise LabError(shown)


@contextlib.contextmanager
def systemd_layer():
    """A layer for a lab, with the stand-in for systemd and the key with which the nodes log in to each other."""
    with tempfile.TemporaryDirectory(prefix="systole-roll-") as layer:
        for folder in ("bin", "share"):
            os.makedirs(f"{layer}/usr/{folder}")
        shutil.copy(pathlib.Path(__file__).with_name("systemctl"), f"{layer}/usr/bin")
        subprocess.run(["ssh-keygen", "-q", "-t", "ed25519", "-N", "", "-f", f"{layer}/usr/share/lab-key"], check=True)
        yield layer


@contextlib.contextmanager
def bed(suite, count, device=None, **description):
    """`device` takes a lab whose nodes have not started, and is a context in which they have a quorum device."""
    with systemd_layer() as layer:
        with suite.laboratory(count, token=1500, two_node=count == 2 and not device, provider="ring", layers=[layer],
                              start=not device,
                              daemon=["/usr/bin/systemctl", "boot"], **description) as lab, (device or contextlib.nullcontext)(lab):
            for node in lab.names if device else ():
                lab.start(node)
            site = Bed(lab)
            try:
                yield site
            finally:
                if site.client:
                    site.client.stop()

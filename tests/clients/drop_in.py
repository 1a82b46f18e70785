"""What the tests of other projects' clients share: a drop-in cluster, and questions about its state."""
import contextlib
from xml.etree import ElementTree

from lab import harness
from lab.harness import Cluster, expect

PATIENCE = 60
harness.LOG_LINES = 5  # Many steps of a session may fail.


class NodeShell:
    """Shell commands on n1."""

    def __init__(self, lab):
        self.lab, self.cluster = lab, Cluster(lab)

    def run(self, command):
        """(exit status, all that it printed)"""
        done = self.lab.exec("n1", "env", "COLUMNS=200", "LC_ALL=C.UTF-8", "bash", "-c", command, timeout=2 * PATIENCE)
        return done.returncode, done.stdout + done.stderr

    def ok(self, command):
        code, said = self.run(command)
        expect(code == 0 and "Traceback" not in said, f"{command} ended with {code}:\n{said}")
        return said

    def cib(self):
        return ElementTree.fromstring(self.ok("cibadmin --query"))

    def wait(self, condition, what):
        return self.cluster.wait("n1", condition, PATIENCE, what)


@contextlib.contextmanager
def drop_in(suite, count=2, release=None):
    """With the crmsh and pcs of that release of Debian; by default of this host's."""
    with suite.laboratory(count, software="drop-in", release=release, two_node=count == 2, token=10000) as lab:
        site = NodeShell(lab)
        site.cluster.wait_online(*lab.names, seconds=PATIENCE)
        yield site

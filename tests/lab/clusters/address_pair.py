"""Two nodes on which an address is taken away and must come back."""
import contextlib

from lab.harness import Cluster, wait_for

ADDRESS, PATIENCE = "10.77.0.100", 60
VIP = f"primitive vip ocf:systole:IPaddr2 params ip={ADDRESS}"


class Pair:
    """Two nodes whose ring uses the second network, so that the first can lose its carrier."""

    def __init__(self, lab):
        self.lab, self.cluster = lab, Cluster(lab, every=0.1)
        self.cluster.wait_online("n1", "n2", seconds=PATIENCE)
        self.cluster.load("n1", "property stonith-enabled=false")

    def shell(self, node, command):
        return self.lab.exec(node, "sh", "-ec", command, check=True).stdout

    def held_by(self, *nodes, address=ADDRESS, seconds=PATIENCE):
        wait_for(lambda: self.cluster.holders(address) == list(nodes), seconds, f"{address} on {nodes}", 0.1,
                 lambda: self.cluster.text("n1"))

    def settle(self, node, address=ADDRESS):
        self.held_by(node, address=address)
        self.cluster.idle("n1")

    def count(self, node, resource="vip"):
        return self.shell("n1", f"crm_failcount -G -q -r {resource} -N {node}").strip()

    def wait_count(self, count, *nodes, resource="vip"):
        wait_for(lambda: all(self.count(node, resource) == count for node in nodes), PATIENCE,
                 f"the fail count {count} on {nodes}", 0.2, lambda: self.cluster.text("n1"))

    def starts(self, resource="vip"):
        return sum(self.lab.log(node).count(f"start of {resource} on {node}: rc 0") for node in ("n1", "n2"))

    def unplug(self, *nodes):
        for node in nodes:
            self.lab.unplug(node, net=0)


@contextlib.contextmanager
def running_pair(suite, **description):
    with suite.laboratory(2, two_node=True, nets=2, links=[1], **description) as lab:
        if lab.loopback:
            suite.skip("the recovery of an address", "this host permits no network namespaces")
        yield None if lab.loopback else Pair(lab)

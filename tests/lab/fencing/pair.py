"""Two nodes behind Debian's fence agents, a web server that one of them runs, and a client that polls it.

Network 0 leads to the BMCs and PDUs. Network 1 carries the cluster's traffic and the client's, so a node that has lost it can
still fence. All timers have their defaults. A node that is switched on again starts no cluster software, because a server
takes longer to boot than a recovery lasts.

    with Lab.up(2, name="mine", **LAB) as lab, Pair(lab, Fencing(), "n1") as pair:
        pair.hang()
"""
import dataclasses
import time

from lab import web
from lab.cluster_view import Cluster, wait_for
from lab.products import PEER, SYSTOLE
from lab.watch import Watch

from .observer import RESOURCE, Observer
from .power_lab import PDUS, PowerLab, bmc_address
from .redfish_lab import RedfishLab

NODES = ("n1", "n2")
SERVICE_NET, ADDRESS = 1, "10.77.1.100"
LAB = {"nets": 2, "links": [SERVICE_NET], "two_node": True, "start": False}
PATIENCE = 120


def other(node):
    return NODES[1 - NODES.index(node)]


@dataclasses.dataclass(frozen=True)
class Fencing:
    """Further parameters of the BMC that powers each node, cluster properties, and the PDUs of a second level.
    `redfish` names the agent for Redfish BMCs that take a second for each answer. Without it the BMCs speak IPMI."""
    n1: str = ""
    n2: str = ""
    properties: str = ""
    feeds: tuple = ()
    redfish: str = ""

    def devices(self, lab):
        return RedfishLab(lab, "--conflict", "--latency", "1") if self.redfish else PowerLab(lab, self.feeds)

    def lines(self):
        agent = f"{self.redfish} params ssl_insecure=1" if self.redfish else "fence_ipmilan params lanplus=1 cipher=3"
        lines = [f"primitive bmc-{node} stonith:{agent} ip={bmc_address(node)} username=admin "
                 f"password=secret pcmk_host_list={node} {getattr(self, node)} op monitor interval=60s" for node in NODES]
        lines += [f"primitive pdu-{feed} stonith:fence_apc_snmp params ip={PDUS[feed]} community=private "
                  'pcmk_host_map="n1:1;n2:2" op monitor interval=60s' for feed in self.feeds]
        if self.feeds:
            outlets = ",".join(f"pdu-{feed}" for feed in self.feeds)
            lines.append("fencing_topology " + " ".join(f"{node}: bmc-{node} {outlets}" for node in NODES))
        # The lab starts Pacemaker with a shorter dc-deadtime than this default.
        return [*lines, f"property dc-deadtime=20s {self.properties}"]


def service(holder):
    return [RESOURCE,
            f"primitive address ocf:heartbeat:IPaddr2 params ip={ADDRESS} cidr_netmask=24 op monitor interval=10s",
            "primitive server lsb:httpd op monitor interval=10s meta priority=10",
            "group service writer address server",
            f"location home service 50: {holder}"]


class Pair:
    """Starts the cluster software of the lab, and waits until `holder` serves the client."""

    def __init__(self, lab, fencing, holder):
        self.lab, self.holder, self.peer = lab, holder, other(holder)
        self.cluster, self.power, self.observer = Cluster(lab, every=0.5), fencing.devices(lab), Observer(lab)
        web.install(lab)
        (PEER if lab.lab["software"] == PEER.software else SYSTOLE).start(lab)
        self.cluster.load("n1", *fencing.lines(), *service(holder))
        self.cluster.wait_running("server", holder, asking="n1", seconds=PATIENCE)
        self.cluster.idle("n1", PATIENCE)
        self.client = Watch(lab, ADDRESS, "http", interval_ms=50)
        self.began = time.time()

    def __enter__(self):
        return self

    def __exit__(self, *_):
        self.client.stop()

    # Faults of the holder. Each sets `began`.

    def begin(self):
        now = time.time()
        wait_for(lambda: self.served(self.holder, now), PATIENCE, f"a page from {self.holder}")
        self.began = time.time()

    def hang(self):
        self.begin()
        self.lab.freeze(self.holder)

    def lose_cable(self):
        self.begin()
        self.lab.unplug(self.holder, SERVICE_NET)

    def lose_peer(self):
        """The client still reaches both nodes, and both have carrier."""
        self.begin()
        self.lab.cut(self.holder, self.peer, SERVICE_NET)

    def lose_daemon(self):
        """It crashes and is not restarted. Its services run on."""
        self.begin()
        self.lab.kill_daemon(self.holder)

    def lose_power(self):
        self.begin()
        self.lab.kill(self.holder)

    def lose_power_and_bmc(self):
        self.power.silence_bmc(self.holder)
        self.lose_power()

    # What happened since

    def served(self, node, since=None):
        """The wall-clock second of the first page from that node, or None."""
        return next((when for when, page in list(self.client.answers) if when > (since or self.began) and node in page), None)

    def power_cuts(self):
        """(node, wall-clock second) of each time that a device or a fault took a node's power."""
        return [(event["node"], event["time"]) for event in self.lab.events()
                if event["what"] in ("off", "kill") and event["time"] >= self.began]

    def survivors(self):
        lost = {node for node, _ in self.power_cuts()}
        return [node for node in NODES if node not in lost]

    def active_twice(self):
        """Two copies wrote in turns, or one began on the peer while the holder had power: a hung node may wake up."""
        lost = min((when for node, when in self.power_cuts() if node == self.holder), default=float("inf"))
        early = any(node == self.peer and self.began < when < lost for node, when in self.observer.starts())
        return early or bool(self.observer.overlaps())

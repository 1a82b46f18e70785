"""A cluster of the guests dir1 and dir2, which fence each other by IPMI and balance VIP:80 by direct routing."""
import os
import pathlib
import shlex

from lab.cluster_view import View
from lab.paths import TESTBEDS

from .balancer_lab import AGENTS, LOG, VIP, BalancerLab, Node, eventually, run

COROSYNC_CONF = """totem {{
  version: 2
  cluster_name: directors
  token: 10000
}}
quorum {{
  provider: corosync_votequorum
  two_node: 1
}}
nodelist {{
{nodes}}}
"""
NODE = "  node {{\n    name: {name}\n    nodeid: {number}\n    ring0_addr: 10.77.1.{number}\n  }}\n"
FENCING = ("primitive fence-{name} stonith:ipmi params ip=10.77.0.{bmc} username=admin password=secret cipher=3 "
           "pcmk_host_list={name}\n")
# vmlab takes seconds to start on a busy machine, and a BMC that waits for it falls behind its client's retransmissions.
POWER = """state=off; [ ! -e {guests}/"$2"/pid ] || state=on
case $1 in status) echo $state ;; "$state") ;; *) exec {vmlab} power "$@" ;; esac
"""
SERVICE = f"""primitive web ocf:systole:LVS \\
    params ip={VIP} port=80 scheduler=wrr real_servers="{{servers}}" \\
        check=http check_receive=GOOD check_interval=1s sync_interface=eth1 logfile={LOG} \\
    op monitor interval=10s
clone directors web
primitive vip ocf:systole:IPaddr2 params ip={VIP} cidr_netmask=24 op monitor interval=10s
colocation vip-with-director inf: vip directors
order director-first Optional: directors vip
"""


class DirectorPair:
    NAMES = ("dir1", "dir2")

    def __init__(self, lab: BalancerLab) -> None:
        self.lab = lab
        self.nodes = [lab.guests[name] for name in self.NAMES]
        self.bmc = [str(TESTBEDS / "ipmi-bmc")]

    def form(self) -> None:
        numbers = {name: 11 + self.lab.names.index(name) for name in self.NAMES}
        nodes = "".join(NODE.format(name=name, number=number) for name, number in numbers.items())
        (self.lab.share / "corosync.conf").write_text(COROSYNC_CONF.format(nodes=nodes))
        (self.lab.share / "authkey").write_bytes(os.urandom(256))
        power = pathlib.Path(self.lab.directory, "power")
        power.write_text(POWER.format(guests=self.lab.share.parent / "g", vmlab=shlex.join(self.lab.vmlab)))
        # The controllers run in the lab's namespace, and end with it.
        run(*self.bmc, "start", "--dir", f"{self.lab.directory}/bmc", "--netns", f"vmlab-{self.lab.name}", "--command",
            f"sh {power}", "dir1=10.77.0.201", "dir2=10.77.0.202")
        for node in self.nodes:
            self.start_daemon(node)
        eventually(lambda: self.view(self.nodes[0]).online, list(self.NAMES))

    def start_daemon(self, node: Node) -> None:
        node.shell("rm -rf /var/lib/systole; mkdir -p /etc/corosync; cd /run/vmlab/share\n"
                   "cp corosync.conf /etc/corosync; install -m 400 authkey /etc/corosync\n"
                   f"cd /; SYSTOLE_AGENTS_DIR={AGENTS.parent} setsid systoled >/run/systole.log 2>&1 &")

    def configure(self, servers: str, more: str = "") -> None:
        fencing = "".join(FENCING.format(name=name, bmc=201 + index) for index, name in enumerate(self.NAMES))
        defaults = "property stonith-action=off\nrsc_defaults resource-stickiness=100\nop_defaults timeout=120s\n"
        self.nodes[0].write("/run/cluster.crm", fencing + defaults + SERVICE.format(servers=servers) + more)
        self.crm(self.nodes[0], "configure load update /run/cluster.crm")

    def crm(self, node: Node, command: str) -> str:
        return node.output(f"SYSTOLE_AGENTS_DIR={AGENTS.parent} crm {command}")

    def view(self, node: Node) -> View:
        return View(node.shell("crm_mon -1 --output-as=xml 2>/dev/null", check=False).stdout)  # type: ignore[no-untyped-call]

    def holders(self, asking: Node) -> list[str]:
        return list(self.view(asking).running_on("vip"))  # type: ignore[no-untyped-call]

    def active_and_standby(self) -> tuple[Node, Node]:
        first, second = self.nodes
        eventually(lambda: len(self.holders(first)), 1)
        return (first, second) if self.holders(first) == [first.name] else (second, first)

    def cut_power(self, node: Node) -> None:
        run(*self.lab.vmlab, "kill", node.name)


def knows_connection(director: Node) -> bool:
    return "ESTABLISHED" in director.output("ipvsadm -Lnc")

"""Nodes in different subnets, a router between them and a client behind it, set up by docs/guide/routed-addresses.md.

The lab's host is the router, and runs BIRD. Node nK uses only the network K-1, so the ring passes the router too.
"""
import contextlib
import dataclasses
import errno
import re
import select
import socket
import subprocess
import textwrap
import threading
import time
from collections.abc import Callable, Iterator

from lab import kernel
from lab.client import Lab
from lab.cluster_view import FENCING, Cluster, wait_for
from lab.files import LAB_BIN
from lab.paths import ROOT

DAEMONS = ("BIRD", "FRR")
NODES = ("n1", "n2", "n3")
PATIENCE = 90
SYSTOLED = f"{LAB_BIN}/systoled"
BFD_DETECTION = 0.9
PACE = 0.005
MOVING, ANYCAST = ("10.99.0.80", "fd99::80"), ("10.99.0.53", "fd99::53")
PORTS = {**dict.fromkeys(MOVING, 8080), **dict.fromkeys(ANYCAST, 8053)}
Priority = Callable[[], contextlib.AbstractContextManager[None]]  # A context in which a thread runs.

# It tells each client the name of its node.
_SERVER = """#!/usr/bin/python3
import contextlib, socket
listener = socket.create_server(("", {}), family=socket.AF_INET6, dualstack_ipv6=True, backlog=4096)
while True:
    with listener.accept()[0] as client, contextlib.suppress(OSError):
        client.send(socket.gethostname().encode())
"""
# A node has no systemd, and its packages are this host's. These do what the units do.
STAND_INS = """apt() { :; }
systemctl() {
  case "$1 $2" in
  "restart bird") /usr/lib/bird/prepare-environment; bird -u bird -g bird -P /run/bird/bird.pid ;;
  "restart frr") /usr/lib/frr/frrinit.sh restart ;;
  esac </dev/null >>/var/log/routing.log 2>&1
}
"""
# A node forgets its network and /etc with its power.
_BOOT = """#!/bin/sh -e
if mkdir /run/booted 2>/dev/null; then
  for net in 0 1 2; do [ $net = {net} ] || {{ ip address flush dev eth$net; ip link set eth$net down; }}; done
  ip route add default via 10.77.{net}.200
  ip route add default via fd77:{net}::200
  mkdir -p /usr/share/doc/systole/examples
  cp /srv/routed-*.conf /usr/share/doc/systole/examples
  sh -e /srv/guide
  hosts=$(sed -E 's/^10.77.0.2\\b/10.77.1.2/; s/^10.77.0.3\\b/10.77.2.3/' /etc/hosts)
  echo "$hosts" >/etc/hosts
fi
exec {first}
"""
_ROUTER = """router id 10.77.0.200;
log stderr all;
protocol device {}
protocol bfd { interface "*" { interval 300 ms; multiplier 3; }; }
protocol kernel { ipv4 { export all; }; merge paths on; }
protocol kernel { ipv6 { export all; }; merge paths on; }
template bgp node { local as 65000; bfd on; passive on; error wait time 1, 2; }
"""


def install_daemons() -> None:
    subprocess.run([f"{ROOT}/tests/testbeds/install-packages", "bird2", "frr"], check=True)


def guide_blocks(heading: str) -> list[str]:
    """The commands below a heading of the guide, with the lab's addresses in the place of the routed ones."""
    with open(f"{ROOT}/docs/guide/routed-addresses.md", encoding="utf-8") as page:
        text = page.read().replace("203.0.113.", "10.99.0.").replace("2001:db8:80::", "fd99::")
    section = re.split(r"^#+ ", text.split(f"# {heading}\n")[1], flags=re.M)[0]
    return [textwrap.dedent(block) for block in re.findall(r"(?:^    .*\n)+", section, re.M)]


@dataclasses.dataclass
class Attempt:
    began: float
    connected: bool


class Site:
    def __init__(self, lab: Lab, daemon: str, children: contextlib.ExitStack, first_program: str) -> None:
        self.lab, self.daemon, self.children, self.cluster = lab, daemon, children, Cluster(lab, every=0.2)
        self.router: subprocess.Popen[bytes] | None = None
        self.first_program = first_program
        self.client = 0  # A process in the client's network namespace.

    def shell(self, node: str, command: str) -> str:
        return self.lab.exec(node, "sh", "-ec", command, check=True, timeout=PATIENCE).stdout

    def address(self, node: str) -> str:
        return self.lab.address(node, NODES.index(node))

    def prepare(self) -> None:
        sessions = ""
        for net, node in enumerate(NODES):
            self._prepare_node(net, node)
            for family, address in (("ipv4", self.address(node)), ("ipv6", f"fd77:{net}::{net + 1}")):
                sessions += (f"protocol bgp {node}_{family} from node {{ neighbor {address} as 65001; "
                             f"{family} {{ import all; export none; }}; }}\n")
        with open(self.lab.shared("router.conf"), "w", encoding="utf-8") as file:
            file.write(_ROUTER + sessions)
        self._connect_client()
        self.children.callback(self.stop_router)
        self.start_router()

    def _prepare_node(self, net: int, node: str) -> None:
        lab = self.lab
        with open(lab.disk(node, "/etc/corosync/corosync.conf"), encoding="utf-8") as file:
            conf = re.sub(r"10\.77\.0\.(\d)", lambda found: self.address(f"n{found[1]}"), file.read())
        lab.write(node, "/etc/corosync/corosync.conf", conf)
        for name in ("routed-bird.conf", "routed-frr.conf"):
            with open(f"{ROOT}/packaging/examples/{name}", encoding="utf-8") as file:
                lab.write(node, f"/srv/{name}", file.read())
        names = guide_blocks("Set up the routing daemon")[0]
        for example, own in (("192.0.2.11", self.address(node)), ("192.0.2.1", f"10.77.{net}.200"),
                             ("2001:db8:1::1", f"fd77:{net}::200")):
            names = names.replace(example, own)
        lab.write(node, "/srv/guide", STAND_INS + names + guide_blocks(self.daemon)[0])
        lab.write(node, "/srv/boot", _BOOT.format(net=net, first=self.first_program), 0o755)
        lab.write(node, "/srv/app", _SERVER.format(PORTS[MOVING[0]]), 0o755)
        lab.write(node, "/srv/cache", _SERVER.format(PORTS[ANYCAST[0]]), 0o755)

    def _connect_client(self) -> None:
        child = subprocess.Popen(["unshare", "--net", "sh", "-c", "echo; exec sleep infinity"], stdout=subprocess.PIPE,
                                 start_new_session=True, preexec_fn=kernel.die_with_parent)
        self.children.callback(Lab.end_of, child)
        assert child.stdout
        with child.stdout:
            child.stdout.readline()
        self.client = child.pid
        subprocess.run(["nsenter", "-t", str(child.pid), "-n", "sh", "-ec", f"""
            ip link add eth0 type veth peer name client netns {self.lab.pid("host")}
            ip address add 10.78.0.2/24 dev eth0; ip address add fd78::2/64 dev eth0 nodad; ip link set eth0 up
            ip route add default via 10.78.0.1; ip route add default via fd78::1"""], check=True)
        # Without a route, the router drops a packet silently, as one with a default route would.
        self.shell("host", """
            ip address add 10.78.0.1/24 dev client; ip address add fd78::1/64 dev client nodad; ip link set client up
            sysctl -qw net.ipv4.ip_forward=1 net.ipv6.conf.all.forwarding=1
            sysctl -qw net.ipv4.fib_multipath_hash_policy=1 net.ipv6.fib_multipath_hash_policy=1
            ip route add blackhole 10.99.0.0/24; ip route add blackhole fd99::/64""")

    def start_router(self) -> None:
        with open(self.lab.shared("router.log"), "ab") as log:
            self.router = self.lab.spawn("host", "bird", "-f", "-c", self.lab.shared("router.conf"), "-s",
                                         self.lab.shared("router.ctl"), stdout=log, stderr=log)

    def stop_router(self) -> None:
        """Only its BGP ends. It goes on forwarding between the subnets."""
        if self.router:
            self.lab.exec("host", "birdc", "-s", self.lab.shared("router.ctl"), "down")
            with contextlib.suppress(subprocess.TimeoutExpired):
                self.router.wait(10)
            Lab.end_of(self.router)
        self.router = None

    def ask_router(self, command: str) -> str:
        return self.shell("host", f"birdc -s {self.lab.shared('router.ctl')} '{command}'")

    def start(self) -> None:
        for node in NODES:
            self.lab.start(node)
        self.cluster.wait_online(*NODES, seconds=PATIENCE)
        self.cluster.load("n1", FENCING.format(nodes=" ".join(NODES)))

    def follow(self, heading: str, block: int = 0) -> str:
        return self.shell("n1", guide_blocks(heading)[block])

    def wait_sessions(self, count: str | None, *nodes: str, families: tuple[str, ...] = ("ipv4", "ipv6"),
                      asking: str = "n1") -> None:
        """Until the CIB has that number, which is after the dampening."""
        def counts() -> set[str | None]:
            root = self.cluster.view(asking).root
            found = (root.find(f"./node_attributes/node[@name='{node}']/attribute[@name='bgp-{family}']")
                     for node in nodes for family in families)
            return {None if each is None else each.get("value") for each in found}
        wait_for(lambda: counts() == {count}, PATIENCE, f"{count} sessions on {nodes}", 0.5, lambda: str(counts()))

    def settle(self, asking: str = "n1") -> None:
        """Until all nodes are back, with their sessions and BFD."""
        self.cluster.wait_online(*NODES, seconds=PATIENCE)
        self.wait_sessions("1", *NODES, asking=asking)
        wait_for(lambda: len(re.findall(r"\sUp\s", self.ask_router("show bfd sessions"))) == 2 * len(NODES), PATIENCE,
                 "BFD with all nodes", 0.3, lambda: self.ask_router("show bfd sessions"))
        self.cluster.idle(asking)

    def routes(self, address: str) -> list[str]:
        """The nodes to which the router's kernel sends the address."""
        shown = self.shell("host", f"ip -{6 if ':' in address else 4} route show {address}")
        return sorted(NODES[int(net)] for net in re.findall(r"dev eth(\d)", shown))

    def _socket(self, address: str) -> socket.socket:
        with kernel.in_network_of(self.client):
            return socket.socket(socket.AF_INET6 if ":" in address else socket.AF_INET)

    def answer(self, address: str) -> str:
        """The node that answers the client, or an empty text."""
        with self._socket(address) as client, contextlib.suppress(OSError):
            client.settimeout(0.5)
            client.connect((address, PORTS[address]))
            return client.recv(100).decode()
        return ""

    def wait_served(self, addresses: tuple[str, ...], *nodes: str) -> None:
        """Until the router has routes to just these nodes, and each of them answers the client."""
        for address in addresses:
            answered: set[str] = set()

            def served(address: str = address, answered: set[str] = answered) -> bool:
                if self.routes(address) != sorted(nodes):
                    return False
                answered.update(self.answer(address) for _ in nodes)
                return answered >= set(nodes)
            wait_for(served, PATIENCE, f"{address} served by {nodes}", 0.1,
                     lambda address=address: f"routes to {self.routes(address)}\n{self.ask_router('show protocols')}")

    def holder(self, *without: str) -> str:
        """Waits until one node but these serves the moving addresses."""
        node = wait_for(lambda: (found := self.answer(MOVING[0])) not in without and found, PATIENCE,
                        f"an answer from another node than {without}", 0.1)
        self.wait_served(MOVING, node)
        return str(node)

    @contextlib.contextmanager
    def connecting(self, address: str, patience: float,
                   priority: Priority = contextlib.nullcontext) -> Iterator[list[Attempt]]:
        """Opens one connection after another. One counts if it is accepted within `patience`, which is less than TCP's
        second until it tries again."""
        attempts: list[Attempt] = []
        ending = threading.Event()

        def connect() -> None:
            while not ending.is_set():
                began = time.monotonic()
                with self._socket(address) as client:
                    client.setblocking(False)
                    client.connect_ex((address, PORTS[address]))
                    ended = select.select([], [client], [], patience)[1]
                    # A reset after the handshake has hit an open connection. One in its place is ECONNREFUSED.
                    error = client.getsockopt(socket.SOL_SOCKET, socket.SO_ERROR)
                    attempts.append(Attempt(began, bool(ended) and error in (0, errno.ECONNRESET, errno.EPIPE)))
                time.sleep(max(0.0, began + PACE - time.monotonic()))

        def run() -> None:
            with priority():
                connect()
        thread = threading.Thread(target=run)
        thread.start()
        try:
            yield attempts
        finally:
            ending.set()
            thread.join()


@contextlib.contextmanager
def routed_site(lab: Lab, daemon: str, first_program: str = SYSTOLED) -> Iterator[Site]:
    """For a lab of DESCRIPTION. The nodes are not started yet."""
    with contextlib.ExitStack() as children:
        site = Site(lab, daemon, children, first_program)
        site.prepare()
        yield site


DESCRIPTION = {"nets": len(NODES), "links": [0], "start": False, "daemon": ["/srv/boot"], "provider": "ring", "mode": "root"}

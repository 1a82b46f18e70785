"""Directors in virtual machines (tests/testbeds/vmlab), with clients and real servers in network namespaces beside them."""
import concurrent.futures
import contextlib
import ctypes
import itertools
import os
import pathlib
import re
import shlex
import shutil
import socket
import subprocess
import tempfile
from collections.abc import Callable, Iterator, Sequence
from typing import Any

from lab.client import LabError, agents_directory, binaries
from lab.cluster_view import wait_for
from lab.paths import TESTBEDS

from .traffic import TIMEOUT, Connection, Server, spread

BUILD = pathlib.Path(binaries()).parent  # type: ignore[no-untyped-call]
AGENTS = pathlib.Path(agents_directory(), "systole")  # type: ignore[no-untyped-call]
VIP, VIP6 = "10.77.0.100", "fd77::100"
LOG = "/run/lvs.log"
PATIENCE = 240  # Seconds. Guests are slow, and slower on a busy machine.
# For connections that are counted. IPVS does not schedule one whose source port it has seen in the last two minutes,
# so these ports are taken in turn, and lie below those that the kernel gives to other connections.
UNUSED_PORTS = itertools.cycle(range(12000, 32768))
CLONE_NEWNET = 0x40000000
Finished = subprocess.CompletedProcess[str]


def run(*words: object, check: bool = True) -> Finished:
    command = [str(word) for word in words]
    result = subprocess.run(command, stdin=subprocess.DEVNULL, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True,
                            timeout=2 * PATIENCE)
    if check and result.returncode != 0:
        raise LabError(f"{command[-1]}\nexited with {result.returncode}:\n{result.stdout[-3000:]}")
    return result


def equal(found: object, wanted: object) -> None:
    if found != wanted:
        raise LabError(f"expected {wanted!r}\n     found    {found!r}")


def eventually(read: Callable[[], object], wanted: object) -> None:
    wait_for(lambda: read() == wanted, PATIENCE / 2, repr(wanted), every=0.5,  # type: ignore[no-untyped-call]
             last=lambda: f"found {read()!r}")


class Node:
    """A guest or a namespace. `prefix` runs a command in it."""

    def __init__(self, name: str, prefix: Sequence[object]) -> None:
        self.name, self.prefix = name, prefix

    def shell(self, script: str, check: bool = True) -> Finished:
        return run(*self.prefix, "bash", "-ec", f"PATH={BUILD}/bin:$PATH; {script}", check=check)

    def output(self, script: str) -> str:
        return self.shell(script).stdout.strip()

    def write(self, path: str, text: str) -> None:
        self.shell(f"printf %s {shlex.quote(text)} >{path}")

    def agent(self, agent: str, action: str, resource: str = "web", code: int = 0, **parameters: object) -> str:
        """Runs an agent as the cluster does, expects its exit code, and returns its output."""
        variables = [f"OCF_RESOURCE_INSTANCE={resource}", *(f"OCF_RESKEY_{name}={value}" for name, value in parameters.items())]
        result = self.shell(shlex.join(["env", *variables, str(AGENTS / agent), action]), check=False)
        if result.returncode != code:
            raise LabError(f"{agent} {action} on {self.name} exited with {result.returncode}, not {code}:\n{result.stdout}")
        return result.stdout

    def lvs(self, action: str, resource: str = "web", code: int = 0, **parameters: Any) -> str:
        return self.agent("LVS", action, resource, code, **{"logfile": LOG, **parameters})

    @contextlib.contextmanager
    def balancing(self, resource: str = "web", **parameters: Any) -> Iterator[None]:
        try:
            self.lvs("start", resource, **parameters)
            yield
        finally:
            self.lvs("stop", resource, **parameters)

    def table(self) -> list[str]:
        return sorted(self.output("ipvsadm -Sn").splitlines())

    def weights(self) -> dict[str, int]:
        """Of the real servers in the table, by address."""
        rules = [line.split() for line in self.table() if line.startswith("-a")]
        return {rule[rule.index("-r") + 1].rpartition(":")[0].strip("[]"): int(rule[rule.index("-w") + 1]) for rule in rules}

    def sysctls(self) -> str:
        return self.output("cd /proc/sys/net; grep -rs . ipv4/ip_forward ipv4/conf ipv4/vs ipv6/conf/*/forwarding | sort")


class Namespace(Node):
    def __init__(self, name: str, netns: str, directory: str) -> None:
        super().__init__(name, ["ip", "netns", "exec", netns, "env", f"SYSTOLE_LVS_DIR={directory}"])
        self.netns = netns

    def make_socket(self, family: int, kind: int) -> socket.socket:
        def inside() -> socket.socket:
            with open(f"/run/netns/{self.netns}", "rb") as handle:
                if ctypes.CDLL(None).setns(handle.fileno(), CLONE_NEWNET) != 0:
                    raise LabError(f"could not enter the namespace {self.netns}")
            return socket.socket(family, kind)
        with concurrent.futures.ThreadPoolExecutor(1) as thread:
            return thread.submit(inside).result()

    def connect(self, address: str = VIP, port: int = 80, source: str = "", timeout: float = TIMEOUT) -> Connection:
        return Connection(address, port, self.make_socket, source, timeout)

    def ask(self, count: int, address: str = VIP, port: int = 80, source: str = "", timeout: float = TIMEOUT) -> dict[str, int]:
        return spread(count, lambda: Connection(address, port, self.make_socket, source, timeout, next(UNUSED_PORTS)))


class BalancerLab:
    """Guest i (from 1) has 10.77.K.(10+i) on network K. Suite.show_logs() uses names, running() and log()."""

    def __init__(self, guests: Sequence[str], directory: str) -> None:
        self.names, self.directory, self.name = list(guests), directory, f"lvs{os.getpid()}"
        self.vmlab = [str(TESTBEDS / "vmlab"), "--lab", self.name]
        self.share = pathlib.Path(os.environ.get("VMLAB_STATE", "/run/vmlab"), self.name, "share")
        self.guests = {name: Node(name, [*self.vmlab, "exec", name, "--"]) for name in guests}
        self.namespaces: dict[str, Namespace] = {}
        self.servers: dict[str, Server] = {}

    def boot(self, options: Sequence[str]) -> None:
        # --rw also shows the build to the guests if it is under /tmp.
        run(*self.vmlab, "up", "--names", ",".join(self.names), "--nets", 3, "--mem", "256M", "--rw", BUILD,
            "--timeout", PATIENCE, *options)
        shutil.copy(pathlib.Path(__file__).with_name("traffic.py"), self.share)

    def namespace(self, name: str, number: int, *nets: int) -> Namespace:
        """A host with the addresses 10.77.K.`number` and fd77:K::`number` on ethK."""
        node = self.namespaces[name] = Namespace(name, f"{self.name}-{name}", self.directory)
        run("ip", "netns", "add", node.netns)
        for net in nets:
            port = f"v{net}.{number}"
            node.shell(f"ip link set lo up; ip link add eth{net} type veth peer name {port} netns vmlab-{self.name}\n"
                       f"ip -n vmlab-{self.name} link set {port} master br{net} up; ip link set eth{net} up\n"
                       f"ip addr add 10.77.{net}.{number}/24 dev eth{net}\n"
                       f"ip addr add fd77:{net}::{number}/64 dev eth{net} nodad")
        return node

    def real_server(self, name: str, number: int, net: int) -> Namespace:
        node = self.namespace(name, number, net)
        self.servers[name] = Server(name, node.make_socket)
        return node

    def direct_servers(self) -> None:
        """real1 (10.77.0.21) and real2 (10.77.0.22), which accept VIP and VIP6."""
        for name, number in (("real1", 21), ("real2", 22)):
            node = self.real_server(name, number, 0)
            for address in (VIP, VIP6):
                node.agent("LVSRealServer", "start", ip=address)

    def serve_in(self, guest: str) -> None:
        self.guests[guest].shell(f"setsid python3 /run/vmlab/share/traffic.py serve {guest} >/dev/null 2>&1 &\n"
                                 "echo $! >/run/web.pid; until [ $(ss -Hltn | wc -l) -ge 7 ]; do sleep 0.2; done")

    def running(self) -> bool:
        return True

    def log(self, name: str, program: str) -> str:
        return self.guests[name].shell(f"tail -qn 12 /run/{program}.log {LOG if program == 'systole' else ''} 2>/dev/null",
                                       check=False).stdout

    def down(self) -> None:
        for server in self.servers.values():
            server.stop()
        for node in self.namespaces.values():
            run("ip", "netns", "delete", node.netns, check=False)
        run(*self.vmlab, "down")


@contextlib.contextmanager
def balancer_lab(*guests: str, stock: bool = False) -> Iterator[BalancerLab]:
    with tempfile.TemporaryDirectory(prefix="systole-lvs-") as directory:
        lab = BalancerLab(guests, directory)
        try:
            lab.boot(["--stock", ",".join(guests)] if stock else [])
            yield lab
        finally:
            lab.down()


def scenarios_in(suite: Any, lab: BalancerLab, *scenarios: Callable[..., None]) -> None:
    """Runs them in one boot. $LVS_ONLY, a regular expression, chooses some by name."""
    suite.lab = lab
    for scenario in scenarios:
        if re.search(os.environ.get("LVS_ONLY", ""), scenario.__name__):
            suite.scenario(scenario, lab)
    suite.lab = None

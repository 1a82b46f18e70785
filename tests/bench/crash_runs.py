"""One web server under one product for ./dev bench crash: its lab, the kills, and the client."""
import contextlib
import dataclasses
import os
import pathlib
import random
import signal
import threading
import time
from collections.abc import Iterator

from lab import kernel, process, web
from lab.benchmarks.address_client import punctual
from lab.client import HOST, Lab, LabError
from lab.cluster_view import Cluster
from lab.products import PEER, SYSTOLE, Manager
from lab.watch import http_once

INTERVAL = 10
REST = 13  # Seconds between a recovery and the next interval with a kill.
PACE = 0.002
PATIENCE = 60
NGINX, CONF = "/usr/sbin/nginx", "/srv/nginx.conf"
WORKERS = 2


@dataclasses.dataclass(frozen=True)
class Setting:
    agents: dict[Manager, str]
    foreground: bool
    timed_stop: bool  # The agent is a script whose stop lasts long enough to be seen among the processes.


_DEBIANS = f"ocf:heartbeat:nginx params configfile={CONF} httpd={NGINX}"
SETTINGS = {
    "program": Setting({SYSTOLE: f'ocf:systole:Process params command={NGINX} arguments="-c {CONF}"',
                        PEER: f'ocf:heartbeat:anything params binfile={NGINX} cmdline_options="-c {CONF}"'}, True, False),
    "nginx": Setting({SYSTOLE: _DEBIANS, PEER: _DEBIANS}, False, True),
}


@dataclasses.dataclass(frozen=True)
class Crash:
    """Seconds from the kill."""
    served: float
    began: float | None  # Until the agent was called to stop the resource, if the setting times that.


def offsets(count: int) -> list[float]:
    """One from each equal part of the interval, in random order. Each is uniform, and their mean depends little on luck."""
    return random.sample([(part + random.random()) * INTERVAL / count for part in range(count)], count)


def _words(entry: pathlib.Path) -> list[bytes]:
    try:
        return (entry / "cmdline").read_bytes().rstrip(b"\0").split(b"\0")
    except OSError:
        return []


class Server:
    """It runs on a member that is not the DC, as two of three do."""

    def __init__(self, cluster: Cluster, setting: Setting, stopping: threading.Event) -> None:
        self.cluster, self.setting, self.stopping = cluster, setting, stopping
        self.lab: Lab = cluster.lab
        dc = cluster.view("n1").dc
        self.counts_crashes = False
        self.node = next(node for node in self.lab.names if node != dc)
        self.proc = pathlib.Path(f"/proc/{self.lab.pid(self.node)}/root/proc")  # It lists only the node's processes.

    def configure(self, product: Manager) -> None:
        self.counts_crashes = product is SYSTOLE
        conf = web.NGINX_CONF.replace("worker_processes 1", f"worker_processes {WORKERS}")
        for node in self.lab.names:
            self.lab.write(node, CONF, "daemon off;\n" * self.setting.foreground + conf)
        product.load(self.lab, ["property stonith-enabled=false", f"location web-home web 100: {self.node}",
                                f"primitive web {self.setting.agents[product]} op monitor interval={INTERVAL}s timeout=30s "
                                "op start timeout=60s op stop timeout=60s"])
        self.cluster.wait_running("web", self.node, seconds=PATIENCE, asking=self.node)

    def _pause_until(self, moment: float) -> None:
        if self.stopping.wait(max(0, moment - time.monotonic())):
            raise LabError("the benchmark was interrupted")

    def processes(self) -> dict[int, str]:
        """The start times of the master and then of the workers, by their ids on this host."""
        titles = {pid: b"".join(_words(pathlib.Path(f"/proc/{pid}"))) for pid in process.in_pid_namespace(self.lab.pid(self.node))}
        masters, workers = ([pid for pid, title in titles.items() if title.startswith(role)]
                            for role in (b"nginx: master", b"nginx: worker"))
        if (len(masters), len(workers)) != (1, WORKERS):
            raise LabError(f"{self.node} runs {len(masters)} masters and {len(workers)} workers of nginx")
        return {pid: process.start_time(pid) for pid in masters + workers}

    def _answers(self) -> bool:
        try:
            return bool(http_once(self.lab.address(self.node), 1))
        except OSError:
            return False

    def _stops(self, old: set[str]) -> bool:
        new = (_words(self.proc / name) for name in os.listdir(self.proc) if name.isdigit() and name not in old)
        return any(words[-1:] == [b"stop"] and words[-2].endswith(b"/heartbeat/nginx") for words in new)

    @contextlib.contextmanager
    def _as_client(self) -> Iterator[None]:
        with kernel.in_network_of(self.lab.pid(HOST)), punctual():
            yield

    def crash(self, offset: float) -> Crash:
        """The rest is counted from the call, which must come just after the server has begun to answer."""
        due = time.monotonic() + REST + offset
        self._pause_until(due - offset - INTERVAL)
        if self.counts_crashes:  # Each kill is to be a first one: after the third in a row, the server would leave its node.
            self.cluster.crm(self.node, "resource", "cleanup", "web")
        self._pause_until(due - offset - INTERVAL / 2)
        self.cluster.wait_running("web", self.node, seconds=INTERVAL // 2 - 1, asking=self.node)
        victims = self.processes()
        self._pause_until(due)
        return self.kill(victims)

    def kill(self, victims: dict[int, str]) -> Crash:
        """Returns when a client is served again."""
        with self._as_client():
            if not self._answers() or not all(process.alive(*each) for each in victims.items()):
                raise LabError("the server has failed before it was killed")
            old, began, killed = set(os.listdir(self.proc)), None, time.monotonic()
            process.send(victims, signal.SIGKILL)
            while any(process.alive(*each) for each in victims.items()) or not self._answers():
                if self.setting.timed_stop and began is None and self._stops(old):
                    began = time.monotonic() - killed
                if time.monotonic() > killed + PATIENCE:
                    raise LabError(f"no client was served within {PATIENCE} s of a kill")
                self._pause_until(time.monotonic() + PACE)
            served = time.monotonic() - killed
        if self.setting.timed_stop and began is None:
            raise LabError("the server has returned, but the agent's stop was not seen")
        return Crash(served, began)


def crashes(name: str, product: Manager, count: int, stopping: threading.Event) -> Iterator[Crash]:
    with product.cluster(f"crash-{name}-{product.name.lower()}", None) as cluster:
        server = Server(cluster, SETTINGS[name], stopping)
        server.configure(product)
        yield from map(server.crash, offsets(count))

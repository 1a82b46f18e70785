"""The runs of ./dev bench deploy: a new version of a shop behind haproxy, and the stop of many programs."""
import concurrent.futures
import contextlib
import dataclasses
import os
import pathlib
import shutil
import subprocess
import threading
import time
from collections.abc import Iterator

from lab import kernel, packages, process
from lab.client import HOST, Lab, LabError
from lab.cluster_view import wait_for
from lab.products import PATIENCE, PEER, SYSTOLE, Manager
from lab.watch import http_once

SITE = pathlib.Path(__file__).resolve().with_name("deploy_site")
FIRST, GOOD, UNSTARTABLE, LATE = "first", "good", "unstartable", "late"  # The versions of deploy_site/shop.
INSTANCES = 3
RATE = 20  # Requests in a second.
TIMEOUT = 5  # Seconds after which a request is lost.
WINDOW = 120  # Seconds from the change for which requests are counted. A rollout of three instances fits in.
HEALTH = "http://127.0.0.1:8080/health"
# The agent with its parameters and its check, and the parameter that names the version.
AGENTS = {SYSTOLE: (f"ocf:systole:Process params command=/run/lab/shop arguments={FIRST} meta health-check={HEALTH}", "arguments"),
          PEER: (f"ocf:heartbeat:anything params binfile=/run/lab/shop cmdline_options={FIRST} "
                 f'monitor_hook="curl -fsS -m 5 --retry 2 --retry-connrefused {HEALTH}"', "cmdline_options")}


@dataclasses.dataclass(frozen=True)
class Deployment:
    requests: int
    lost: int
    reached: int  # The instances on which the version was started.
    serving: int  # Those that answered with it in the last seconds.


def _ask(lab: Lab, network: int) -> str | None:
    """The version and the node that have answered."""
    with kernel.in_network_of(network), contextlib.suppress(OSError):
        return http_once(lab.address(HOST), TIMEOUT)
    return None


def _visit(lab: Lab, seconds: float, stopping: threading.Event) -> list[str | None]:
    """A request is sent when it is due, whether or not the earlier ones have been answered."""
    began, network, answers = time.monotonic(), lab.pid(HOST), []
    with concurrent.futures.ThreadPoolExecutor(RATE * TIMEOUT) as pool:
        for number in range(round(seconds * RATE)):
            if stopping.wait(max(0, began + number / RATE - time.monotonic())):
                raise LabError("the benchmark was interrupted")
            answers.append(pool.submit(_ask, lab, network))
    return [answer.result() for answer in answers]


@contextlib.contextmanager
def _proxy(lab: Lab) -> Iterator[None]:
    """It runs beside the client, so that only the instances are the cluster's."""
    command = packages.command(packages.unpacked("haproxy"), "/usr/sbin/haproxy")
    with open(lab.shared("haproxy.log"), "wb") as log:
        child = lab.spawn(HOST, *command, "-db", "-n", "500", "-f", str(SITE / "haproxy.cfg"), stdin=subprocess.DEVNULL,
                          stdout=log, stderr=log)
    try:
        yield
    finally:
        lab.end_of(child)


def deploy(version: str, product: Manager, stopping: threading.Event) -> Deployment:
    def steady() -> bool:
        return set(_visit(lab, 3, stopping)) == {f"{FIRST} {node}" for node in lab.names}

    with product.cluster(f"deploy-{version}-{product.name.lower()}", None, count=INSTANCES) as cluster:
        lab, (agent, parameter) = cluster.lab, AGENTS[product]
        shutil.copy(SITE / "shop", lab.shared("shop"))
        starts = pathlib.Path(lab.shared("starts"))
        starts.touch()
        starts.chmod(0o666)
        product.load(lab, ["property stonith-enabled=false", "clone shops shop",
                           f"primitive shop {agent} op monitor interval=10s timeout=30s op start timeout=60s op stop timeout=60s"])
        product.warm_up(lab)
        cluster.idle("n1")
        with _proxy(lab), concurrent.futures.ThreadPoolExecutor(1) as pool:
            wait_for(steady, PATIENCE, "pages from all instances",
                     last=lambda: cluster.text("n1") + pathlib.Path(lab.shared("haproxy.log")).read_text(encoding="utf-8"))
            visits = pool.submit(_visit, lab, WINDOW, stopping)
            lab.exec("n1", "crm_resource", "--resource", "shop", "--set-parameter", parameter, "--parameter-value", version,
                     check=True)
            answers = visits.result()
        new = {f"{version} {node}" for node in lab.names}
        return Deployment(len(answers), answers.count(None), len(new & set(starts.read_text(encoding="utf-8").splitlines())),
                          len(new & set(answers[-3 * RATE:])))


def _processes(lab: Lab) -> list[int]:
    return [pid for node in lab.names for pid in process.in_pid_namespace(lab.pid(node))]


def _cpu_seconds(lab: Lab) -> float:
    """Of all that runs or has run on the nodes. A process that has ended counts for the parent that has waited for it.

    /proc would round the time of each keeper down to nothing, so a process's own time comes from its clock.
    """
    seconds = 0.0
    for pid in _processes(lab):
        with contextlib.suppress(OSError):
            if fields := process.stat_fields(pid):
                seconds += time.clock_gettime(~pid << 3 | 2) + (int(fields[13]) + int(fields[14])) / os.sysconf("SC_CLK_TCK")
    return seconds


def cost_of_stop(count: int) -> float:
    """Seconds of CPU time, from the one change that stops all programs until the cluster is idle."""
    def await_programs(wanted: int) -> None:
        wait_for(lambda: sum(process.name(pid) == "sleep" for pid in _processes(lab)) == wanted, 600, f"{wanted} programs", 1)
        cluster.idle("n1", PATIENCE)

    with SYSTOLE.cluster("deploy-stop", None) as cluster:
        lab = cluster.lab
        cluster.load("n1", "property stonith-enabled=false",
                     *(f"primitive p{number} ocf:systole:Process params command=/bin/sleep arguments=1d op monitor interval=1h "
                       "op start timeout=120s op stop timeout=120s" for number in range(count)))
        await_programs(count)
        before = _cpu_seconds(lab)
        lab.exec("n1", "crm_attribute", "--name", "stop-all-resources", "--update", "true", check=True)
        await_programs(0)
        return _cpu_seconds(lab) - before

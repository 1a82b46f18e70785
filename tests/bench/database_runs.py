"""The faults of ./dev bench postgresql, and the runs of a fault on the products."""
import concurrent.futures
import contextlib
import dataclasses
import itertools
import os
import random
import subprocess
import time
from collections.abc import Callable

from database_products import DATA, Database, store
from lab.client import Lab, LabError
from lab.cluster_view import wait_for
from lab.fencing.pair import NODES, PATIENCE, other
from lab.write_judge import Write, longest_gap, lost
from lab.writer import Writer

REST = 6  # Seconds between the end of the setup and the earliest fault, in which the checks that follow a change come to an end.
AFTERMATH = 3  # Seconds for which writes must go on succeeding before a recovery counts.
PAUSE = 0.01  # Seconds between two statements on a connection.
RECONNECT = 0.025  # Seconds between two attempts to connect. Each costs the server a process.
PRIMARY_DISK, REPLICA_DISK = "primary-disk", "replica-disk"
WATCHED = 20  # Seconds after the replica's fault in which a pause can begin. Each product checks its replica in that time.
FAULTS: dict[str, Callable[[Database, Lab, str], object]] = {
    "power": lambda _, lab, node: lab.kill(node),
    "hang": lambda _, lab, node: lab.freeze(node),
    "postmaster": lambda _, lab, node: lab.exec(node, "sh", "-c", f"read -r pid <{DATA}/postmaster.pid && kill -KILL $pid",
                                                check=True),
    "switchover": lambda product, lab, node: product.switch_over(lab, node),
    PRIMARY_DISK: lambda _, lab, node: lab.spoil_disk(node, "readonly"),
    REPLICA_DISK: lambda _, lab, node: lab.spoil_disk(other(node), "readonly"),
}


@dataclasses.dataclass(frozen=True)
class Trial:
    product: Database
    fault: str
    node: str  # The primary.
    number: int

    def __str__(self) -> str:
        return f"{self.product.name} {self.fault} {self.node} run {self.number}"


@dataclasses.dataclass(frozen=True)
class Run:
    node: str
    successor: str
    began: float  # The wall-clock second of the fault, by which it can be found in the logs.
    seconds: float  # From the fault until a write succeeds again. After the replica's fault, the same as `silence`.
    silence: float  # The longest time between two acknowledgements.
    acknowledged: int
    lost: int


def _recovery(writes: list[Write], before: Write) -> Write | None:
    """The first write on the latest connection, if that is a new one and has lasted."""
    last = writes[-1]
    first = next(write for write in writes if write.session == last.session)
    return first if last.session != before.session and last.acknowledged >= first.acknowledged + AFTERMATH else None


def _steady(writes: list[Write], since: float) -> Write | None:
    """The latest write, if writes have succeeded after that moment and have lasted. They may never have failed."""
    later = [write for write in writes if write.sent > since]
    return later[-1] if later and later[-1].acknowledged >= later[0].acknowledged + AFTERMATH else None


def _measure(lab: Lab, trial: Trial) -> Run:
    """The client keeps a connection to every server, and writes to whichever is a primary.

    So it finds a new primary equally fast under every product, without waiting for a floating address, a proxy or a timeout.
    """
    with Writer(store(lab), *([node] for node in NODES), pause=PAUSE, retry=RECONNECT) as client:
        time.sleep(REST + random.uniform(0, trial.product.period))
        writes = client.writes
        if not writes or writes[-1].node != trial.node or writes[-1].acknowledged < time.monotonic() - 1:
            raise LabError(f"the client does not write to {trial.node} before the fault")
        before, began, wall_clock = writes[-1], time.monotonic(), time.time()
        FAULTS[trial.fault](trial.product, lab, trial.node)
        first = wait_for(lambda: _steady(writes, began + WATCHED) if trial.fault == REPLICA_DISK else _recovery(writes, before),
                         PATIENCE, "writes that succeed again", every=0.5)
    trial.product.check(lab)
    if trial.fault == "switchover" and first.node == trial.node:
        raise LabError(f"{trial.node} is still the primary")
    if (rows := client.store.rows(first.node)) is None:
        raise LabError(f"the rows cannot be read from {first.node}")
    silence = longest_gap(writes[writes.index(before):])
    seconds = silence if trial.fault == REPLICA_DISK else first.acknowledged - began
    return Run(trial.node, first.node, wall_clock, seconds, silence, len(writes), len(lost(writes, rows)))


def _keep_logs(lab: Lab, directory: str) -> None:
    for node in NODES:
        os.makedirs(f"{directory}/{node}", exist_ok=True)
        subprocess.run(["find", lab.disk(node, "/var/log"), lab.disk(node, "/srv"), "-name", "*.log",
                        "-exec", "cp", "-t", f"{directory}/{node}", "{}", "+"], check=False)


def run_together(trials: list[Trial], logs: str | None) -> dict[Trial, Run | str]:
    """Each trial's run, or why it has failed. No lab is set up or taken down while another is measured."""
    outcomes: dict[Trial, Run | str] = {}
    labs: dict[Trial, Lab] = {}

    def attempt(trial: Trial, step: Callable[[Trial], None]) -> None:
        try:
            if trial not in outcomes:
                step(trial)
        except (LabError, subprocess.TimeoutExpired) as error:
            outcomes[trial] = str(error)

    def create(trial: Trial) -> None:
        disks = {"mode": "root", "losing_disks": 512} if trial.fault in (PRIMARY_DISK, REPLICA_DISK) else {}
        labs[trial] = stack.enter_context(trial.product.new_lab(f"bench-pg-{os.getpid()}-{len(labs)}", **disks))
        if logs:
            stack.callback(_keep_logs, labs[trial], f"{logs}/{str(trial).replace(' ', '_')}")

    def set_up(trial: Trial) -> None:
        trial.product.set_up(labs[trial], trial.node)

    def measure(trial: Trial) -> None:
        outcomes[trial] = _measure(labs[trial], trial)

    with concurrent.futures.ThreadPoolExecutor(len(trials)) as pool, contextlib.ExitStack() as stack:
        for trial in trials:
            attempt(trial, create)
        for step in (set_up, measure):
            list(pool.map(attempt, trials, itertools.repeat(step)))
    return {trial: outcomes[trial] for trial in trials}

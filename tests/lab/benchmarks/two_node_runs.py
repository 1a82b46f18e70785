"""The rows of ./dev bench two-nodes, and one run of a row on one product."""
import dataclasses
import os
import re
import threading
import time

from lab.client import LabError
from lab.cluster_view import wait_for
from lab.fencing.pair import LAB, NODES, Fencing, Pair
from lab.products import PEER, SYSTOLE

RANDOM_LIMIT = 15
RANDOM_DELAY = f"pcmk_delay_max={RANDOM_LIMIT}s"
TOKEN = 3000  # Corosync's default for two nodes. Systole's is longer.
HEAD_START = "pcmk_delay_base=5s"  # On n1's BMC, it protects Pacemaker as Systole's head start does.
# What Systole gets, and what Pacemaker gets if that differs.
SETTINGS = {
    "head-start": (Fencing(), Fencing(n1=HEAD_START)),
    "unprotected": (Fencing(properties="stonith-head-start=1ms"), Fencing()),
    "delay-base": (Fencing(n1="pcmk_delay_base=10s"),),
    "delay-max": (Fencing(n1=RANDOM_DELAY, n2=RANDOM_DELAY),),
    "agent-delay": (Fencing(n2="delay=10"),),
    "priority": (Fencing(properties="priority-fencing-delay=15s"),),
    "topology": (Fencing(feeds=("a", "b")), Fencing(n1=HEAD_START, feeds=("a", "b"))),
    "redfish": (Fencing(redfish="redfish"), Fencing(n1=HEAD_START, redfish="fence_redfish")),
}
# Chance decides a race without protection, and the Redfish BMCs have no second level.
LEFT_OUT = {"unprotected": ("cable", "split"), "redfish": ("power+bmc",)}
FAULTS = {"hang": Pair.hang, "cable": Pair.lose_cable, "power": Pair.lose_power, "power+bmc": Pair.lose_power_and_bmc,
          "split": Pair.lose_peer}
REST = 6  # Seconds between the end of the setup and the fault, in which the checks that follow a change come to an end.
AFTERMATH = 6  # Seconds after the outcome in which a late order may still switch the survivor off.
DRAWS = 5  # The most runs of a race that a random delay decides.
# Matches the log's line about a device's delay; the groups are its number and unit.
DELAYS = {SYSTOLE: r"configured delay of (\d+) (ms)", PEER: r"Delaying '\w+' action targeting .*? for (\d+)(s)"}
# What a product drew if its log names no delay. In a race of two nodes Systole draws nothing. Pacemaker does not log a draw of 0.
UNLOGGED = {SYSTOLE: (), PEER: (0,)}


@dataclasses.dataclass(frozen=True)
class Row:
    setting: str
    fault: str
    node: str

    def __str__(self):
        return f"{self.setting} {self.fault} {self.node}"

    @property
    def random(self):
        return RANDOM_DELAY in SETTINGS[self.setting][0].n1

    def won_by_luck(self, run):
        """The node with the fault has fenced the other, because its random delay was the shorter."""
        return bool(run.drawn) and run.survivors == [self.node]

    def fencing(self, product):
        """Without its BMC a node can be fenced only by a PDU, so that fault brings one as the second level."""
        fencing = SETTINGS[self.setting][0 if product is SYSTOLE else -1]
        return dataclasses.replace(fencing, feeds=fencing.feeds or ("a",)) if self.fault == "power+bmc" else fencing


@dataclasses.dataclass
class Run:
    """Times are seconds from the fault."""
    served: float | None  # None: never. 0: the holder won the race, and the client still reached it.
    survivors: list
    active_twice: bool = False
    first_order: float | None = None  # When a device got its first command.
    drawn: tuple = ()  # The random delays that the survivor waited for.
    dc: str = ""

    @property
    def seconds(self):
        """`served`, with each random delay replaced by half its limit, so that luck does not decide a comparison."""
        return self.served and self.served + sum(RANDOM_LIMIT / 2 - delay for delay in self.drawn)


class Runner:
    """Its runs may be made by several threads. Setting a lab up takes processor time, so only a few do that at once."""

    def __init__(self, patience, logs=None):
        self.patience, self.logs = patience, logs
        self.setups, self.stopping = threading.Semaphore(os.cpu_count() + 1), threading.Event()

    def runs(self, row, product):
        """One run. A race that a random delay decides is repeated until the holder loses it, so that the service moves."""
        runs = [self._run(row, product, 1)]
        while row.won_by_luck(runs[-1]) and len(runs) < DRAWS:
            runs.append(self._run(row, product, len(runs) + 1))
        return runs

    def _pause(self, seconds):
        if self.stopping.wait(seconds):
            raise LabError("the benchmark was interrupted")

    def _run(self, row, product, number):
        self._pause(0)
        name = f"bench-two-{os.getpid()}-{threading.get_native_id()}"
        with product.up(2, name, token=TOKEN, **LAB) as lab:
            try:
                with self.setups:
                    self._pause(0)
                    pair = Pair(lab, row.fencing(product), row.node)
                with pair:
                    return self._measure(pair, row, product)
            finally:
                self._keep_logs(lab, product, f"{row} {product.name} {number}".replace(" ", "_"))

    def _measure(self, pair, row, product):
        dc = pair.cluster.view("n1").dc
        self._pause(REST)
        if pair.power.orders():
            raise LabError(f"a node was fenced before the fault: {pair.power.orders()}")
        FAULTS[row.fault](pair)
        while not pair.served(pair.peer) and pair.peer in pair.survivors() and time.time() < pair.began + self.patience:
            self._pause(0.2)
        self._pause(AFTERMATH)
        orders = pair.power.orders(pair.began)
        product.check(pair.lab, [pair.peer])
        run = Run(_served(pair), pair.survivors(), pair.active_twice(), orders[0].time - pair.began if orders else None, dc=dc)
        if row.random and len(run.survivors) == 1:
            logged = re.findall(DELAYS[product], pair.lab.log(run.survivors[0], product.log))
            run.drawn = tuple(int(number) / (1000 if unit == "ms" else 1) for number, unit in logged) or UNLOGGED[product]
        return run

    def _keep_logs(self, lab, product, title):
        for node in NODES if self.logs else ():
            with open(f"{self.logs}/{title}_{node}.log", "w", encoding="utf-8") as file:
                file.write(lab.log(node, product.log))


def _served(pair):
    """A recovery counts only if the client is still served at the end."""
    now = time.time()
    try:
        wait_for(lambda: pair.client.answered_since(now), 2, "a page")
    except LabError:
        return None
    moved = pair.served(pair.peer)
    return moved - pair.began if moved else 0.0

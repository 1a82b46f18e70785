"""The rows of ./dev bench address for a routed address. keepalived has none, so they have targets of their own."""
import contextlib
import dataclasses
import os
import time
from collections.abc import Callable, Iterator

from lab.client import Lab, LabError
from lab.clusters.routed import (ANYCAST, BFD_DETECTION, DESCRIPTION, MOVING, NODES, PATIENCE, Attempt, Site, install_daemons,
                                 routed_site)

from .address_client import punctual

ROWS = ("move", "anycast stop", "anycast power")
MOST_MOVE, MOST_POWER = 0.2, BFD_DETECTION + 0.2
_ANSWER_TIME, _STEADY = 0.01, 0.5


@dataclasses.dataclass
class Outage:
    gap: float  # Seconds from the first connection that was lost to the one that followed the last.
    lost: int
    tried: int


def outage_of(attempts: list[Attempt]) -> Outage:
    lost = [index for index, each in enumerate(attempts) if not each.connected]
    if not attempts or not attempts[0].connected or not attempts[-1].connected:
        raise LabError("the client was not served before the fault, or after it")
    return Outage(attempts[lost[-1] + 1].began - attempts[lost[0]].began if lost else 0, len(lost), len(attempts))


class RoutedRuns:
    def __init__(self, site: Site) -> None:
        self.site = site
        site.start()
        site.follow("Watch the sessions")
        site.follow("Anycast")
        # As in the other rows, the address moves alone, and its server runs on all nodes.
        site.cluster.load("n1", "primitive app ocf:systole:Process params command=/srv/app", "clone apps app",
                          *(f"primitive ip{index} ocf:systole:IPaddr2 params ip={address} routed=true meta resource-stickiness=100"
                            for index, address in enumerate(MOVING)))

    def run(self, row: str) -> list[Outage]:
        """One run, with an outage for each family."""
        site = self.site
        site.settle()
        site.wait_served(ANYCAST, *NODES)
        if row == "move":
            return [self._move(index, address) for index, address in enumerate(MOVING)]
        if row == "anycast stop":
            outages = self._measure(ANYCAST, lambda: site.shell("n1", "crm -w node standby n3"), "n1", "n2")
            site.shell("n1", "crm node online n3")
            return outages
        outages = self._measure(ANYCAST, lambda: site.lab.kill("n3"), "n1", "n2")
        site.cluster.wait_online("n1", "n2", seconds=PATIENCE)
        site.cluster.idle("n1")  # It has been fenced.
        site.lab.start("n3")
        return outages

    def _move(self, index: int, address: str) -> Outage:
        site = self.site
        here = site.cluster.wait_running(f"ip{index}")
        site.wait_served((address,), here)
        there = "n2" if here == "n1" else "n1"
        return self._measure((address,), lambda: site.shell("n1", f"crm -w resource move ip{index} {there}"), there)[0]

    def _measure(self, addresses: tuple[str, ...], fault: Callable[[], object], *nodes: str) -> list[Outage]:
        with contextlib.ExitStack() as clients:
            attempts = [clients.enter_context(self.site.connecting(address, _ANSWER_TIME, punctual)) for address in addresses]
            time.sleep(_STEADY)
            fault()
            self.site.wait_served(addresses, *nodes)
            time.sleep(_STEADY)
        return [outage_of(each) for each in attempts]


@contextlib.contextmanager
def routed_runs(daemon: str) -> Iterator[RoutedRuns]:
    install_daemons()
    with Lab.up(len(NODES), name=f"bench-routed-{os.getpid()}", **DESCRIPTION) as lab, routed_site(lab, daemon) as site:
        yield RoutedRuns(site)


def routed_targets(figures: dict[str, dict[str, list[Outage]]]) -> dict[str, bool]:
    """`figures` are by row and daemon."""
    targets: dict[str, tuple[str, Callable[[Outage], bool]]] = {
        "move": (f"A planned move of a routed address costs at most {MOST_MOVE} s", lambda each: each.gap <= MOST_MOVE),
        "anycast stop": ("With anycast, a planned stop loses no new connection", lambda each: each.lost == 0),
        "anycast power": ("With anycast, a power loss costs at most BFD's detection time plus 0.2 s",
                          lambda each: each.gap <= MOST_POWER)}
    return {sentence: all(is_met(each) for outages in figures[row].values() for each in outages)
            for row, (sentence, is_met) in targets.items() if row in figures}


def routed_lines(figures: dict[str, dict[str, list[Outage]]]) -> Iterator[str]:
    form = "{:22}{:>10}{:>10}{:>10}{:>20}"
    yield "\n" + form.format("routed, both families", "mean gap", "shortest", "longest", "lost connections")
    for row, daemons in figures.items():
        for daemon, outages in daemons.items():
            gaps = [each.gap * 1000 for each in outages]
            yield form.format(f"{row}, {daemon}", *(f"{value:.0f}" for value in (sum(gaps) / len(gaps), min(gaps), max(gaps))),
                              f"{sum(each.lost for each in outages)} of {sum(each.tried for each in outages)}")

"""The load on a cluster that is being upgraded, and the judges of it. None of them asks the cluster what happened.

Redis keeps its data on a disk that all nodes share, behind a floating address. One client writes numbers there, and
another changes the cluster's configuration.
"""
import itertools
import os
import re
import threading

from lab.client import Lab
from lab.stores import Redis
from lab.write_judge import lost
from lab.writer import Writer

ADDRESS = "10.77.0.100"
RESOURCES = ("primitive store lsb:store op monitor interval=2s",
             f"primitive address ocf:heartbeat:IPaddr2 params ip={ADDRESS} cidr_netmask=24 op monitor interval=2s",
             "group service store address", "rsc_defaults resource-stickiness=100", "op_defaults timeout=60s")
# Redis inherits a lock on the shared disk. The kernel releases it only when that process has ended, so a start that cannot
# get the lock would have made a second copy.
INIT_SCRIPT = """#!/bin/sh
running() { [ "$(redis-cli ping 2>/dev/null)" = PONG ]; }
case $1 in
start)
    running && exit 0
    exec 9>>/run/lab/store.lock
    flock --nonblock 9 || { uname -n >>/run/lab/second-copies; exit 1; }
    mkdir -p /run/lab/store
    redis-server --daemonize yes --pidfile /run/store.pid --protected-mode no --save '' --dir /run/lab/store \\
        --appendonly yes --appendfsync always >/dev/null
    until running; do sleep 0.05; done ;;
stop)
    [ -s /run/store.pid ] || exit 0
    read -r pid </run/store.pid
    kill "$pid"
    while kill -0 "$pid" 2>/dev/null; do sleep 0.05; done ;;
status) running || exit 3 ;;
*) exit 2 ;;
esac
"""


class Load(Writer):
    """Runs both clients from entering the context until close()."""

    def __init__(self, lab: Lab) -> None:
        super().__init__(Redis(lab, "redis-cli", seconds=1), [ADDRESS], pause=0.04)
        self.lab = lab
        self.changed: list[int] = []
        self.spared = ""  # A node that is about to go down, and is not asked for changes.
        self.threads.append(threading.Thread(target=self._change, daemon=True))

    def _change(self) -> None:
        for number, node in enumerate(itertools.cycle(self.lab.names)):
            if self.ended.wait(0.5):
                return
            if node == self.spared:
                continue
            try:
                done = self.lab.exec(node, "crm_attribute", "--name", f"change-{number}", "--update", "1", timeout=120)
            except Exception:  # The node is off, so nothing was acknowledged.
                continue
            if done.returncode == 0 and not done.stderr:  # A partition without quorum warns that its change may be dropped.
                self.changed.append(number)

    def second_copies(self) -> list[str]:
        """The nodes that started Redis while it ran elsewhere."""
        if not os.path.exists(self.lab.shared("second-copies")):
            return []
        with open(self.lab.shared("second-copies"), encoding="utf-8") as file:
            return file.read().split()

    def lost_writes(self) -> list[int]:
        """If Redis does not answer, all count as lost."""
        return [write.number for write in lost(self.writes, Redis(self.lab, "redis-cli").rows(ADDRESS) or ())]

    def lost_changes(self, node: str) -> list[int]:
        stored = self.lab.exec(node, "cibadmin", "--query", "--scope", "crm_config", check=True).stdout
        return sorted(set(self.changed) - set(map(int, re.findall(r'name="change-(\d+)"', stored))))

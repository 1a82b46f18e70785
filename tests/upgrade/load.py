"""The load on a cluster that is being upgraded, and the judges of it. None of them asks the cluster what happened.

Redis keeps its data on a disk that all nodes share, behind a floating address. One client appends numbers to a list there, and
another changes the cluster's configuration. As a program, this file is the first of them: load.py ADDRESS.
"""
import itertools
import os
import re
import socket
import subprocess
import sys
import threading
import time
from typing import TYPE_CHECKING, NoReturn

if TYPE_CHECKING:
    from lab.client import Lab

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


def append_forever(address: str) -> NoReturn:
    """Prints each number that Redis has acknowledged."""
    numbers = itertools.count()
    while True:
        try:
            with socket.create_connection((address, 6379), timeout=0.5) as connection:
                for number in numbers:
                    connection.sendall(f"RPUSH numbers {number}\r\n".encode())
                    if not connection.recv(64).startswith(b":"):
                        break
                    print(number, flush=True)
                    time.sleep(0.05)
        except OSError:
            pass  # The service is moving.
        time.sleep(0.05)


class Load:
    """Runs both clients from entering the context until stop()."""

    def __init__(self, lab: "Lab") -> None:
        self.lab = lab
        self.written: list[int] = []
        self.changed: list[int] = []
        self.spared = ""  # A node that is about to go down, and is not asked for changes.
        self._ending = threading.Event()
        self._writer = lab.spawn("host", sys.executable, "-", ADDRESS, stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True)
        with open(__file__, encoding="utf-8") as source:
            self._writer.stdin.write(source.read())
        self._writer.stdin.close()
        self._threads = [threading.Thread(target=target, daemon=True) for target in (self._read_acknowledgements, self._change)]

    def __enter__(self) -> "Load":
        for thread in self._threads:
            thread.start()
        return self

    def __exit__(self, *_: object) -> None:
        self.stop()

    def stop(self) -> None:
        if self._ending.is_set():
            return
        self._ending.set()
        self.lab.end_of(self._writer)
        for thread in self._threads:
            thread.join()

    def _read_acknowledgements(self) -> None:
        for line in self._writer.stdout:
            self.written.append(int(line))

    def _change(self) -> None:
        for number, node in enumerate(itertools.cycle(self.lab.names)):
            if self._ending.wait(0.5):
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
        stored = self.lab.exec("host", "redis-cli", "-h", ADDRESS, "lrange", "numbers", "0", "-1", check=True).stdout
        return sorted(set(self.written) - set(map(int, stored.split())))

    def lost_changes(self, node: str) -> list[int]:
        stored = self.lab.exec(node, "cibadmin", "--query", "--scope", "crm_config", check=True).stdout
        return sorted(set(self.changed) - set(map(int, re.findall(r'name="change-(\d+)"', stored))))


if __name__ == "__main__":
    append_forever(sys.argv[1])

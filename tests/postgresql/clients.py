"""Clients that write numbered rows all the time: one to each node, and one to the address."""
import contextlib
import itertools
import socket
import threading
import time

from .connection import Connection
from .judge import Write
from .site import ADDRESS, NODE_NAME, Site

PAUSE, RETRY = 0.05, 0.2
INSERT = "insert into numbers values ({}, repeat('x', 500)) returning left(pg_walfile_name(pg_current_wal_lsn()), 8)"


class Clients:
    def __init__(self, site: Site) -> None:
        self.site, self.numbers, self.ended = site, itertools.count(1), threading.Event()
        self.writes: list[Write] = []
        self.hurry_until = 0.0
        self.connections: dict[str, Connection] = {}
        self.threads = [threading.Thread(target=self._keep_writing, args=[target], name=target, daemon=True)
                        for target in (*site.nodes, ADDRESS)]
        for thread in self.threads:
            thread.start()

    def close(self) -> None:
        self.ended.set()
        for connection in list(self.connections.values()):
            with contextlib.suppress(OSError):
                connection.sock.shutdown(socket.SHUT_RDWR)
        for thread in self.threads:
            thread.join()

    def hurry(self, seconds: float) -> None:
        """They write without pauses for so long, so that a fault meets commits that are under way."""
        self.hurry_until = time.monotonic() + seconds

    def ended_early(self) -> list[str]:
        """The targets whose client has crashed. The judge would not see what they acknowledge."""
        return [] if self.ended.is_set() else [thread.name for thread in self.threads if not thread.is_alive()]

    def since(self, moment: float) -> list[Write]:
        """The acknowledged writes that were sent after it."""
        return [write for write in list(self.writes) if write.sent > moment]

    def rows(self, node: str) -> set[int] | None:
        answer = self.site.query(node, "select string_agg(id::text, ' ') from numbers")
        return None if answer is None else set(map(int, answer[0][0].split()))

    def _keep_writing(self, target: str) -> None:
        while not self.ended.is_set():
            with contextlib.suppress(OSError), contextlib.closing(self.site.connect(target)) as connection:
                self.connections[target] = connection
                self._write(connection, target)
            self.ended.wait(RETRY)

    def _write(self, connection: Connection, target: str) -> None:
        """It waits for a commit as long as the server's machine lives, since a late acknowledgement counts like any other."""
        [[node]] = connection.query(f"select {NODE_NAME}")
        connection.sock.settimeout(None)
        while not self.ended.is_set() and connection.query("select pg_is_in_recovery()") == [["t"]]:
            if target == ADDRESS:
                return  # The address may move on.
            self.ended.wait(PAUSE)
        while not self.ended.is_set():
            number, sent = next(self.numbers), time.monotonic()
            [[timeline]] = connection.query(INSERT.format(number))
            self.writes.append(Write(number, sent, time.monotonic(), node, int(timeline, 16), target == ADDRESS))
            self.ended.wait(0.001 if sent < self.hurry_until else PAUSE)

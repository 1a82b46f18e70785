"""PostgreSQL, Galera and Redis as writer.py uses them, from the lab's client. A server is a node's name or a floating address."""
import abc
import contextlib
import re
import socket
from collections.abc import Callable, Iterator
from typing import NamedTuple

from . import kernel
from .client import HOST, Lab
from .postgresql_connection import Connection, Rows

NODE_NAME = "rtrim(pg_read_file('/proc/sys/kernel/hostname'), E'\\n')"  # In PostgreSQL's SQL: the node that answers.


class Session(NamedTuple):
    """The use of one server until its first failure. Each function raises OSError if it fails."""
    node: str  # That answers. A store that cannot tell gives the server as it was named.
    write: Callable[[int], int]  # Returns the timeline, or 0, once the row is acknowledged.
    through_address: bool = False
    is_replica: Callable[[], bool] = lambda: False
    abort: Callable[[], None] = lambda: None  # Ends a call that waits in another thread.


class Store(abc.ABC):
    @abc.abstractmethod
    def session(self, server: str) -> contextlib.AbstractContextManager[Session]:
        """Raises OSError."""

    @abc.abstractmethod
    def rows(self, server: str) -> set[int] | None:
        """None if the server does not answer."""


def _address(lab: Lab, server: str, net: int = 0) -> str:
    return lab.address(server, net) if server in lab.names + lab.remotes else server


class PostgreSQL(Store):
    """Over a lasting connection, which needs root. The table's numbers are in the column `id`.

    `values` follows "insert into TABLE values", with {} for the number. It may return the timeline in hexadecimal digits.
    A write waits `patience` seconds, or with None as long as the server's machine lives.
    """

    def __init__(self, lab: Lab, table: str, values: str = "({})", net: int = 0, patience: float | None = 5) -> None:
        self.lab, self.table, self.values, self.net, self.patience = lab, table, values, net, patience
        self.client_pid = lab.pid(HOST)

    def connect(self, server: str) -> contextlib.closing[Connection]:
        """Raises OSError."""
        with kernel.in_network_of(self.client_pid):
            sock = socket.socket()
        return contextlib.closing(Connection(sock, _address(self.lab, server, self.net)))

    def query(self, server: str, statement: str) -> Rows | None:
        """None after an error, or without an answer in 5 s."""
        with contextlib.suppress(OSError), self.connect(server) as connection:
            return connection.query(statement)
        return None

    @contextlib.contextmanager
    def session(self, server: str) -> Iterator[Session]:
        def write(number: int) -> int:
            answer = connection.query(f"insert into {self.table} values {self.values.format(number)}")
            return int(answer[0][0], 16) if answer else 0

        with self.connect(server) as connection:
            floating = server == _address(self.lab, server)
            node = connection.query(f"select {NODE_NAME}")[0][0] if floating else server
            connection.sock.settimeout(self.patience)
            yield Session(node, write, floating, lambda: connection.query("select pg_is_in_recovery()") == [["t"]],
                          lambda: connection.sock.shutdown(socket.SHUT_RDWR))

    def rows(self, server: str) -> set[int] | None:
        answer = self.query(server, f"select string_agg(id::text, ' ') from {self.table}")
        return None if answer is None else set(map(int, answer[0][0].split()))


class Shell(Store):
    """Runs the store's own client for each statement, and ends that after `seconds`."""

    def __init__(self, lab: Lab, program: str, seconds: float = 10) -> None:
        self.lab, self.program, self.seconds = lab, program, seconds

    def run(self, *arguments: str, text: str = "") -> str | None:
        """The client's output, or None if it has failed."""
        done = self.lab.exec(HOST, "timeout", str(self.seconds), self.program, *arguments, input=text)
        return done.stdout.strip() if done.returncode == 0 else None

    @abc.abstractmethod
    def query(self, server: str, statement: str, /) -> str | None:
        """What the server answers."""

    @abc.abstractmethod
    def write(self, server: str, number: int) -> bool:
        """Whether the server acknowledged the row."""

    @abc.abstractmethod
    def copies(self, server: str) -> int:
        """The number of servers that a primary keeps up to date, including itself. 0 if it is no primary."""

    @contextlib.contextmanager
    def session(self, server: str) -> Iterator[Session]:
        def write(number: int) -> int:
            if not self.write(server, number):
                raise ConnectionError(f"{server} has not acknowledged row {number}")
            return 0
        yield Session(server, write)


class Sql(Shell):
    """The table's numbers are in its only column, `id`."""
    table, before_reading = "orders", ""

    def write(self, server: str, number: int) -> bool:
        return self.query(server, f"insert into {self.table} values ({number})") is not None

    def rows(self, server: str) -> set[int] | None:
        said = self.query(server, f"{self.before_reading}select id from {self.table}")
        return None if said is None else set(map(int, said.split()))


class Psql(Sql):
    options = "user=postgres connect_timeout=2"

    def query(self, server: str, statement: str) -> str | None:
        return self.run("-XqAtc", statement, f"host={_address(self.lab, server)} {self.options}")

    def copies(self, server: str) -> int:
        return int(self.query(server, "select 1 + count(*) from pg_stat_replication where sync_state = 'sync' "
                                      "having not pg_is_in_recovery()") or 0)


class Galera(Sql):
    table, before_reading = "shop.orders", "set wsrep_sync_wait=1; "

    def query(self, server: str, statement: str) -> str | None:
        return self.run("--no-defaults", "--connect-timeout=2", "--user=client", "-h", _address(self.lab, server), "-Ne", statement)

    def copies(self, server: str) -> int:
        status = dict(re.findall(r"(\w+)\t(.*)", self.query(server, "show status like 'wsrep%'") or ""))
        synced = status.get("wsrep_cluster_status") == "Primary" and status.get("wsrep_local_state_comment") == "Synced"
        return int(status["wsrep_cluster_size"]) if synced else 0


class Redis(Shell):
    """One server, with the set `orders`."""

    def query(self, server: str, commands: str) -> str:
        return self.run("-h", _address(self.lab, server), text=commands + "\n") or ""

    def write(self, server: str, number: int) -> bool:
        return self.query(server, f"sadd orders {number}") == "1"

    def rows(self, server: str) -> set[int] | None:
        answers = self.query(server, "scard orders\nsmembers orders").split()
        return set(map(int, answers[1:])) if answers and all(map(str.isdigit, answers)) else None

    def copies(self, server: str) -> int:
        said = self.query(server, "info replication")
        return 1 + said.count("state=online") if "role:master" in said else 0


class ReplicatedRedis(Redis):
    def write(self, server: str, number: int) -> bool:
        """Replication is asynchronous, so a row counts only when every connected replica, and at least one, has it."""
        replicas = max(1, self.copies(server) - 1)
        answers = self.query(server, f"sadd orders {number}\nwait {replicas} 2000").split()
        return len(answers) == 2 and answers[0] == "1" and answers[1].isdigit() and int(answers[1]) >= replicas

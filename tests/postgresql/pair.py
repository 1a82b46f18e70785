"""Two nodes with a database, and what a test does to them by hand."""
import contextlib
import os
from collections.abc import Callable, Iterator
from typing import Any, TypeVar

from lab.client import LabError
from lab.cluster_view import wait_for

from .faults import Fault, Faults
from .installation import HOME, LOGS, Installation
from .site import Site

T = TypeVar("T")
PATIENCE = 60
SMALL_WAL = "shared_buffers = 8MB\nmin_wal_size = 2MB\nmax_wal_size = 6MB\n"  # For segments of 1 MB.
_FILLER = "/srv/filler"


class Pair:
    def __init__(self, site: Site) -> None:
        self.site, self.lab, self.data = site, site.lab, site.installation.data
        self.faults = Faults(site, lambda _: None)
        self.acknowledged: list[int] = []

    @classmethod
    @contextlib.contextmanager
    def up(cls, installation: Installation, size: int = 2, token: int = 1500, **description: Any) -> Iterator["Pair"]:
        """The daemons run, and have no resources yet."""
        with Site.up(f"pg-hardships-{os.getpid()}", size, installation, token=token, provider="ring", **description) as site:
            yield cls(site)

    def other(self, node: str) -> str:
        return next(each for each in self.site.nodes if each != node)

    def state(self) -> str:
        return self.site.state() + "".join(self.site.run(node, "sh", "-c", f"tail -n 12 {LOGS}/*.log") or ""
                                           for node in self.site.nodes)

    def wait(self, condition: Callable[[], T], what: str) -> T:
        return wait_for(condition, PATIENCE, what, 0.2, self.state)

    def wait_report(self, node: str, field: str, part: str = "") -> None:
        self.wait(lambda: any(name == field and part in value for name, value in self.site.reports(node).get(node, {}).items()),
                  f"{field}={part} in the report of {node}")

    def shell(self, node: str, script: str) -> str:
        return self.lab.exec(node, "sh", "-ec", script, check=True, timeout=PATIENCE).stdout

    def as_owner(self, node: str, script: str) -> str:
        """In the owner's home, with PostgreSQL's programs in the PATH."""
        return self.lab.exec(node, "su", "postgres", "-c", f"set -e; cd {HOME}; PATH={self.site.installation.bin}:$PATH; {script}",
                             check=True, timeout=PATIENCE).stdout

    def sql(self, node: str, *statements: str) -> None:
        """Each must be acknowledged."""
        with self.site.store.connect(node) as connection:
            connection.sock.settimeout(PATIENCE)
            for statement in statements:
                connection.query(statement)

    def write(self, node: str) -> None:
        """One more row, which every later primary must have."""
        number = max(self.acknowledged, default=0) + 1
        self.sql(node, f"insert into numbers values ({number})")
        self.acknowledged.append(number)

    def rows(self, node: str) -> list[int] | None:
        answer = self.site.query(node, "select id from numbers order by id")
        return None if answer is None else [int(row[0]) for row in answer]

    def wait_whole(self, primary: str | None = None) -> str:
        """The replica could take over, and both nodes have exactly the acknowledged rows. Returns the primary."""
        found = self.wait(self.site.ready_primary, "a primary whose replica could take over")
        if primary and found != primary:
            raise LabError(f"the primary is {found}, and not {primary}\n{self.state()}")
        self.write(found)
        wait_for(lambda: all(self.rows(node) == self.acknowledged for node in self.site.nodes), PATIENCE,
                 f"the rows {self.acknowledged}", 0.2, lambda: f"{[self.rows(node) for node in self.site.nodes]}\n{self.state()}")
        return found

    def kept(self, node: str) -> list[str]:
        """The oldest first."""
        return self.shell(node, f"find {os.path.dirname(self.data)} -maxdepth 1 -name '*.kept-*' | sort").split()

    def lose_diverged(self, primary: str) -> str:
        """It loses power with WAL that the replica has not got, so it will need a rewind. Returns the new primary."""
        reconnect = self.faults.strike(Fault.PORT, primary)
        self.sql(primary, "set synchronous_commit = local", "insert into numbers values (-1)", "checkpoint")
        self.site.power_off(primary)
        reconnect()
        self.wait(self.site.primaries, "the failover")
        self.write(self.other(primary))
        return self.other(primary)

    def outrun(self, replica: str) -> None:
        """It is left in standby, and will need a copy. This needs wal_limit=8MB and SMALL_WAL."""
        primary = self.other(replica)
        self.shell(primary, f"crm -w node standby {replica}")
        self.write(primary)
        self.sql(primary, *["select pg_logical_emit_message(false, '', ''), pg_switch_wal();" * 8 + "checkpoint"] * 4)

    def fill_disk(self, node: str, spare: int = 0) -> None:
        """All but root then have so many megabytes. The node must have a losing disk, and may be off."""
        with open(self.lab.disk(node, _FILLER), "wb") as file:
            space = os.fstatvfs(file.fileno())
            os.posix_fallocate(file.fileno(), 0, space.f_bavail * space.f_frsize - (spare << 20))
            os.fsync(file.fileno())

    def free_disk(self, node: str) -> None:
        self.shell(node, f"rm {_FILLER}; sync --file-system /srv")

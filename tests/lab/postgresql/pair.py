"""Two or three nodes with a database, and what a test does to them by hand."""
import contextlib
import json
import os
import time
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
BALLAST = "create table {} as select repeat('x', 1000) from generate_series(1, {} * 1000)"  # Of so many megabytes.
COMMIT = "select pg_logical_emit_message(true, '', '')"  # It waits for the replicas like any write, and changes no table.
_FILLER = "/srv/filler"


class Pair:
    def __init__(self, site: Site) -> None:
        self.site, self.lab, self.data = site, site.lab, site.installation.data
        version = site.installation.version
        self.etc, self.ctl = f"/etc/postgresql/{version}/main", f"pg_ctlcluster {version} main"  # Of Debian's layout.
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

    def hold(self, condition: Callable[[], object], seconds: float, what: str) -> None:
        """The condition must be true at every look for so long."""
        end = time.monotonic() + seconds
        while condition():
            if time.monotonic() > end:
                return
            time.sleep(0.3)
        raise LabError(f"not for {seconds} s: {what}\n{self.state()}")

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

    def value(self, node: str, statement: str) -> str | None:
        """The first column of the first row. None without one, and after an error."""
        answer = self.site.query(node, statement)
        return answer[0][0] if answer else None

    def wait_value(self, node: str, statement: str, wanted: str) -> None:
        wait_for(lambda: self.value(node, statement) == wanted, PATIENCE, f"{wanted} from {node} for: {statement}", 0.2,
                 lambda: f"it says {self.value(node, statement)}\n{self.state()}")

    def commits(self, node: str) -> bool:
        """Whether it acknowledges a commit within 5 s."""
        return self.site.query(node, COMMIT) is not None

    def timeline(self, primary: str) -> int:
        return int(self.value(primary, "select left(pg_walfile_name(pg_current_wal_lsn()), 8)") or "0", 16)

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

    def begin(self, **parameters: str) -> None:
        self.site.configure(**parameters)
        self.wait_whole("n1")

    def remake_table(self, primary: str) -> None:
        """The lab has made it in single-user mode, with an OID so low that it can be neither published nor upgraded."""
        self.sql(primary, "alter table numbers rename to old", "create table numbers (like old including all)",
                 "insert into numbers table old", "drop table old")

    def wait_primary(self, node: str) -> None:
        """It has been promoted, and acknowledges a row."""
        self.wait(lambda: self.site.primaries() == [node], f"{node} as the primary")
        self.write(node)

    def switch_over(self, node: str) -> None:
        self.shell(node, f"crm -w resource move db-clone {node}; crm resource clear db-clone")
        self.wait_whole(node)

    def maintenance(self, word: str, node: str = "n1") -> None:
        self.shell(node, f"crm -w resource maintenance db-clone {word}")

    def process(self, node: str, wanted: Callable[[list[str]], bool]) -> int:
        """The oldest, because a child has its parent's command line until it runs its own program."""
        return min(pid for pid, argv in self.site.processes(node).items() if wanted(argv))

    def set_in_file(self, node: str, lines: str, reload: bool = True) -> None:
        """They replace the lines of the last call for this node."""
        self.lab.exec(node, "sh", "-ec", f"cat >{self.etc}/conf.d/own.conf; sync --file-system {self.etc}"
                      + f"; {self.ctl} reload" * reload, input=lines + "\n", check=True)

    def findings(self, node: str, grade: str) -> str:
        """Those of health with this grade, one on each line, with all their fields."""
        found = json.loads(self.lab.exec(node, "crm", "cluster", "health", "--output-as=json").stdout)["findings"]
        return "\n".join(" | ".join(map(str, each.values())) for each in found if each["grade"] == grade)

    def health(self, node: str) -> str:
        return self.lab.exec(node, "crm", "cluster", "health").stdout

    def wait_finding(self, node: str, *words: str, grade: str = "wrong") -> str:
        """One finding has all these words. Returns it."""
        def found() -> str | None:
            return next((line for line in self.findings(node, grade).splitlines() if all(word in line for word in words)), None)
        return wait_for(found, PATIENCE, f"a finding ({grade}) with {words}", 0.5, lambda: self.health(node) + self.state()) or ""

    def wait_healthy(self, node: str = "n1") -> None:
        wait_for(lambda: not self.findings(node, "wrong"), PATIENCE, "a health check that passes", 0.5,
                 lambda: self.health(node) + self.state())

    def is_called_writable(self, node: str) -> bool:
        return bool(json.loads(self.shell(node, "crm status json"))["replication"][0]["writable"])

    def kept(self, node: str) -> list[str]:
        """The oldest first."""
        return self.shell(node, f"find {os.path.dirname(self.data)} -maxdepth 1 -name '*.kept-*' | sort").split()

    def rows_in(self, node: str, directory: str) -> list[int]:
        """It runs a kept or a restored directory by hand, as the guide says."""
        options = f"-p 5433 -c config_file={HOME}/empty.conf -c hba_file={HOME}/hba.conf -c ident_file={HOME}/empty.conf"
        said = self.as_owner(node, f"""
            : >empty.conf; echo local all all peer >hba.conf; rm -f {directory}/standby.signal
            sed -i /synchronous_standby_names/d {directory}/postgresql.auto.conf
            pg_ctl -s -D {directory} -o '{options} -c hot_standby=off' -l by-hand.log start || {{ cat by-hand.log; exit 1; }}
            until pg_isready -q -p 5433; do pg_ctl -s -D {directory} status >/dev/null; sleep 0.1; done
            psql -p 5433 -XAtc 'select id from numbers order by id'; pg_ctl -s -D {directory} stop""")
        return [int(word) for word in said.split()]

    def start_outsider(self, node: str, directory: str, port: int) -> None:
        """Starts a server of which the cluster knows nothing. Only its node's owner reaches it, with ask_outsider()."""
        self.as_owner(node, f"""cd {directory}; echo local all all peer >pg_hba.conf
            printf '%s\\n' port={port} shared_buffers=8MB wal_retrieve_retry_interval=500ms >postgresql.conf
            pg_ctl -s -D . -l {LOGS}/outsider-{port}.log start || {{ cat {LOGS}/outsider-{port}.log; exit 1; }}""")

    def ask_outsider(self, node: str, port: int, statement: str) -> list[str]:
        return self.lab.exec(node, "runuser", "-u", "postgres", "--", f"{self.site.installation.bin}/psql", "-XAt", "-p", str(port),
                             "-c", statement, check=True).stdout.split()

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

"""PostgreSQL on the nodes of a lab, as an administrator prepares it for the agent: a stopped database on n1, and none elsewhere."""
import dataclasses
import os
import pathlib
import subprocess
import tempfile
import threading

from lab import packages, releases
from lab.client import Lab

from .archiver import Archiver

RELEASES = {15: releases.BOOKWORM, 17: releases.TRIXIE}
HOSTS_VERSION = 17 if releases.of_host() == releases.TRIXIE else 15
HOME, LOGS = "/var/lib/postgresql", "/var/log/postgresql"
_MOUNTS = {"/srv/postgresql": HOME, "/srv/etc": "/etc/postgresql"}  # Of a node's files, only those in /srv outlast a power loss.
_ACCOUNT = {"passwd": f"postgres:x:900:900::{HOME}:/bin/sh\n", "group": "postgres:x:900:\n"}
_SCHEMA = """create role replicator replication login password 'secret'
create table numbers (id bigint primary key, filler text)
"""
_templates: dict[tuple[int, int], tempfile.TemporaryDirectory[str]] = {}
_templates_lock = threading.Lock()


@dataclasses.dataclass(frozen=True)
class Installation:
    version: int = HOSTS_VERSION
    debian: bool = True  # The agent finds Debian's layout by itself. In the other, postgresql.conf is in the data directory.
    segment: int = 16  # Megabytes in a file of the WAL.
    settings: str = "shared_buffers = 16MB\n"  # Further lines of postgresql.conf.
    archiver: Archiver | None = None  # With one, the WAL is archived, and backups.py can be used.

    @property
    def bin(self) -> str:
        return f"/usr/lib/postgresql/{self.version}/bin"

    @property
    def data(self) -> str:
        return f"{HOME}/{self.version}/main" if self.debian else f"{HOME}/data"

    @property
    def stored_data(self) -> str:
        """The data directory as Lab.disk() knows it."""
        return self.data.replace(HOME, "/srv/postgresql")

    def parameters(self) -> dict[str, str]:
        return {} if self.debian else {"data_directory": self.data, "bin_directory": self.bin, "log_file": f"{LOGS}/server.log"}

    def layers(self) -> list[str]:
        found = []
        if not os.path.exists(f"{self.bin}/postgres"):
            found.append(packages.unpacked(f"postgresql-{self.version}", RELEASES[self.version]))
        if self.archiver is Archiver.PGBACKREST:  # It knows no PostgreSQL that is newer than its own release of Debian.
            found.append(packages.unpacked("pgbackrest", RELEASES[self.version] if self.version > HOSTS_VERSION else None))
        return found

    def mounts(self) -> str:
        """A script for each boot. The keeper's log is kept apart from the data, so that a power loss leaves it whole."""
        return ("install -d -o postgres -g postgres /run/postgresql\n"
                + "".join(f"mkdir -p {target}; mount --bind {source} {target}\n" for source, target in _MOUNTS.items())
                + f"mount --bind {LOGS}/keeper.log {self.data}.log\n")

    def install(self, lab: Lab) -> None:
        for node in (*lab.names, *lab.remotes):  # Copies of the database may run on machines outside the cluster.
            for name, line in _ACCOUNT.items():
                with open(f"{lab.directory}/nodes/{node}/{name}", "r+", encoding="utf-8", errors="replace") as file:
                    file.write("" if "\npostgres:" in file.read() else line)
        for node in lab.names:
            for path in ("/srv/etc", LOGS, self.stored_data):
                os.makedirs(lab.disk(node, path), mode=0o700 if path == self.stored_data else 0o755)
            lab.write(node, "/srv/postgresql/.pgpass", "*:*:*:replicator:secret\n", 0o600)
            for path in (f"{LOGS}/keeper.log", f"{self.stored_data}.log"):
                lab.write(node, path, "")
        self._copy_template(lab)
        for node in lab.names:
            if self.debian or node == "n1":
                self._configure(lab, node)
            lab.exec(node, "sh", "-ec", f"chown -R postgres: /srv/postgresql /srv/etc {LOGS}"
                     + "; sync --file-system /srv" * bool(lab.lab["losing_disks"]), check=True)
        if self.archiver:
            self.archiver.install(lab, self.data, self.stored_data)

    def _copy_template(self, lab: Lab) -> None:
        """The first lab of a process runs initdb, and later ones copy its result."""
        data = lab.disk("n1", self.stored_data)
        with _templates_lock:
            if template := _templates.get((self.version, self.segment)):
                subprocess.run(["cp", "--archive", f"{template.name}/.", data], check=True)
                return
            lab.exec("n1", "chown", "postgres:", self.stored_data, check=True)
            as_postgres = ("setpriv", "--reuid=postgres", "--regid=postgres", "--clear-groups")
            lab.exec("n1", *as_postgres, f"{self.bin}/initdb", "--no-sync", "--locale=C", "--encoding=UTF8", "--auth=trust",
                     f"--wal-segsize={self.segment}", self.stored_data, check=True)
            lab.exec("n1", *as_postgres, f"{self.bin}/postgres", "--single", "-F", "-c", "exit_on_error=on", "-D",
                     self.stored_data, "postgres", input=_SCHEMA, check=True)
            template = tempfile.TemporaryDirectory(prefix="systole-postgresql-")
            for path in pathlib.Path(data).glob("*.conf"):
                if path.name != "postgresql.auto.conf":
                    path.unlink()
            subprocess.run(["cp", "--archive", f"{data}/.", template.name], check=True)
            _templates[self.version, self.segment] = template

    def _configure(self, lab: Lab, node: str) -> None:
        directory, settings = self.stored_data, "listen_addresses = '*'\nlog_line_prefix = '%m [%p] '\n"
        if self.debian:
            directory, seen = (f"{top}/{self.version}/main" for top in ("/srv/etc", "/etc/postgresql"))
            os.makedirs(lab.disk(node, f"{directory}/conf.d"))
            lab.write(node, f"{directory}/start.conf", "manual\n")
            settings += (f"data_directory = '{self.data}'\nhba_file = '{seen}/pg_hba.conf'\nident_file = '{seen}/pg_ident.conf'\n"
                         f"external_pid_file = '/var/run/postgresql/{self.version}-main.pid'\nport = 5432\n"
                         f"unix_socket_directories = '/var/run/postgresql'\ncluster_name = '{self.version}/main'\n"
                         "include_dir = 'conf.d'\n")
        settings += self.archiver.settings() if self.archiver else ""
        lab.write(node, f"{directory}/postgresql.conf", settings + self.settings)
        lab.write(node, f"{directory}/pg_ident.conf", "")
        lab.write(node, f"{directory}/pg_hba.conf", f"local all postgres peer\nhost all postgres {lab.address('host')}/32 trust\n"
                  "host replication,postgres replicator 10.77.0.0/24 scram-sha-256\n")

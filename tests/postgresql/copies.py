"""Servers that an administrator runs beside the cluster from a copy of its database, on a node or on another machine."""
import contextlib
import itertools
import shlex

from lab.client import LabError
from lab.postgresql.archiver import TOP
from lab.postgresql.backups import BASE_BACKUP, Backups

OUTSIDE = "r1"  # A machine that is no part of the cluster. Site.up() provides it with the arguments WITH_OUTSIDE.
WITH_OUTSIDE = {"remotes": 1, "remote_daemon": ["/bin/sleep", "infinity"]}
# It reconnects sooner than a member does, and allows more connections than any primary of a round.
_SETTINGS = ("port = 5440\nlisten_addresses = ''\nshared_buffers = 2MB\nfsync = off\nmax_connections = 140\n"
             "log_line_prefix = '%m [%p] '\nwal_retrieve_retry_interval = 300ms\n")
_numbers = itertools.count(1)


class Copy:
    def __init__(self, backups: Backups, machine: str, source: str, follows: bool) -> None:
        """It keeps the postgresql.auto.conf of its source. If it `follows`, pg_basebackup adds how to stream from there."""
        self.backups, self.machine, self.directory = backups, machine, f"{TOP}/copy-{next(_numbers)}"
        backups.as_owner(machine, f"""{BASE_BACKUP} {'--write-recovery-conf' * follows} -h {source} -D {self.directory}
            cd {self.directory}
            printf %s {shlex.quote(_SETTINGS)} >postgresql.conf
            echo 'local all postgres peer' >pg_hba.conf
            pg_ctl -D . -l {self.directory}.log -o '-k {self.directory}' start""")

    def slot(self) -> str:
        """The replication slot through which it streams, if there is one."""
        with contextlib.suppress(LabError):
            return self.backups.as_owner(self.machine, f"psql -XAt -h {self.directory} -p 5440 -c \"select slot_name "
                                                       "from pg_stat_wal_receiver where status = 'streaming'\"").strip()
        return ""

    def stop(self) -> None:
        """A power loss may have ended it, and another process may have its id since. So it is asked whether it runs."""
        with contextlib.suppress(LabError):
            self.backups.as_owner(self.machine, f"pg_isready -q -h {self.directory} -p 5440 || [ $? = 1 ]; "
                                                f"pg_ctl -D {self.directory} -m immediate stop")

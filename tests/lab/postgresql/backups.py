"""Backups and restores, with pgBackRest or with pg_basebackup and a plain archive.

    with Site.up("mine", 2, Installation(archiver=Archiver.PGBACKREST)) as site:
        site.configure()
        backups, primary = Backups(site), site.wait_ready()
        first = backups.take(primary)
        backups.slow_down(2)
        ...
        backups.mend()
        backups.flush(primary)
        rows = backups.rows(first, primary)
"""
import dataclasses
import itertools
import json
import os
import re
import shlex
import subprocess

from lab import files
from lab.client import LabError
from lab.cluster_view import wait_for

from .archiver import FOLDER, PGBACKREST, TOP, Archiver
from .installation import HOME, LOGS
from .site import Site

PATIENCE = 90
BASE_BACKUP = "pg_basebackup --checkpoint=fast --no-sync --no-manifest -U replicator"
TRIAL = f"{HOME}/trial"  # Where rows() restores.
_TRIAL_SETTINGS = "port = 5439\nlisten_addresses = ''\nhot_standby = off\nfsync = off\nshared_buffers = 8MB\n"


@dataclasses.dataclass(frozen=True)
class Backup:
    name: str  # The label that pgBackRest has given it, or the directory that pg_basebackup has filled.
    by_pgbackrest: bool


class Backups:
    def __init__(self, site: Site) -> None:
        if not site.installation.archiver:
            raise LabError("this site archives no WAL")
        self.site, self.archiver, self._numbers = site, site.installation.archiver, itertools.count(1)

    def as_owner(self, node: str, script: str) -> str:
        """In the owner's home, with PostgreSQL's programs in the PATH. Raises LabError if it fails."""
        return self.site.lab.exec(node, *self._owners_shell(node, script), check=True, timeout=2 * PATIENCE).stdout

    def _owners_shell(self, node: str, script: str) -> list[str]:
        """A machine outside the cluster has no home for the owner, and so no .pgpass."""
        login = f"HOME={HOME}" if node in self.site.nodes else f"HOME={TOP} PGPASSWORD=secret"
        return ["setpriv", "--reuid=postgres", "--regid=postgres", "--clear-groups", "sh", "-ec",
                f"export {login} PATH={self.site.installation.bin}:$PATH; cd; {script}"]

    # The archive ------------------------------------------------------------------------------------------

    def slow_down(self, seconds: float) -> None:
        """Each file takes so much longer, until mend()."""
        self._set_gate(f"sleep {seconds}\n")

    def fail(self) -> None:
        """Until mend()."""
        self._set_gate("echo 'the archive is out of order' >&2; exit 1\n")

    def mend(self) -> None:
        self._set_gate("")

    def _set_gate(self, script: str) -> None:
        files.write(self.site.lab.shared(f"{FOLDER}/gate"), script)

    def archived(self) -> set[str]:
        """The names of the WAL's segments and history files in the archive."""
        top = self.site.lab.shared(f"{FOLDER}/{'repository/archive' if self.archiver is Archiver.PGBACKREST else 'wal'}")
        matches = (re.fullmatch(r"([0-9A-F]{24}|[0-9A-F]{8}\.history)(-[0-9a-f]{40}\.lz4)?", name)
                   for _, _, names in os.walk(top) for name in names)
        return {match[1] for match in matches if match}

    def switch(self, primary: str) -> str | None:
        """Ends the present segment, and returns its name."""
        answer = self.site.query(primary, "select pg_logical_emit_message(false, '', '');"
                                          "select pg_walfile_name(pg_switch_wal() - 1)")
        return answer[-1][0] if answer else None

    def flush(self, primary: str) -> None:
        """Returns when the primary has archived all that it has written so far."""
        name = wait_for(lambda: self.switch(primary), PATIENCE, f"a new segment on {primary}", 0.2)
        wait_for(lambda: name in self.archived(), PATIENCE, f"{name} in the archive", 0.1)

    # Backups ----------------------------------------------------------------------------------------------

    def take(self, node: str, tool: Archiver | None = None) -> Backup:
        """By default with the archive's own tool. Only Archiver.PLAIN works on a replica, and its backups need no archive."""
        if (tool or self.archiver) is Archiver.PGBACKREST:
            said = self.as_owner(node, f"{PGBACKREST} --type=full backup >&2; {PGBACKREST} --output=json info")
            return Backup(json.loads(said)[0]["backup"][-1]["label"], True)
        directory = f"{TOP}/base-{next(self._numbers)}"
        self.as_owner(node, f"{BASE_BACKUP} -h {node} -D {directory}")
        return Backup(directory, False)

    def begin(self, node: str, tool: Archiver) -> subprocess.Popen[bytes]:
        """Starts a backup that takes a few seconds, and that nobody will restore. Lab.end_of() ends it."""
        script = (f"{PGBACKREST} --type=full backup" if tool is Archiver.PGBACKREST
                  else f"{BASE_BACKUP} --max-rate=8M -h {node} -D {TOP}/base-{next(self._numbers)}")
        return self.site.lab.spawn(node, *self._owners_shell(node, script), stdin=subprocess.DEVNULL, stdout=subprocess.DEVNULL,
                                   stderr=subprocess.DEVNULL)

    def restore(self, backup: Backup, node: str, directory: str, until: str | None = None, action: str = "promote") -> None:
        """Replaces the directory's content. A server that is started there recovers from the archive, and becomes a primary.

        It recovers to the archive's end, or to `until`, which is a time as PostgreSQL's now() gives it. There it takes `action`.
        """
        if backup.by_pgbackrest:
            target = f"--type=time --target={shlex.quote(until)} --target-action={action}" if until else ""
            self.as_owner(node, f"mkdir -p -m 700 {directory}; "
                                f"{PGBACKREST} --pg1-path={directory} --set={backup.name} --delta {target} restore")
            return
        lines = [f"restore_command = '{self.archiver.restore_command(directory)}'"]
        lines += [f"recovery_target_time = '{until}'", f"recovery_target_action = '{action}'"] if until else []
        self.as_owner(node, f"mkdir -p {directory}; cd {directory}; find . -mindepth 1 -delete; cp -a {backup.name}/. .; "
                            f"rm -f standby.signal; touch recovery.signal; sync --file-system .; "
                            f"printf '%s\\n' {shlex.join(lines)} >>postgresql.auto.conf")

    def rows(self, backup: Backup, node: str) -> set[int]:
        """Restores it beside the node's database, to the archive's end. Raises LabError with the server's log if that fails."""
        log = f"{LOGS}/trial.log"
        self.as_owner(node, f"rm -rf {TRIAL}")
        self.restore(backup, node, TRIAL)
        said = self.as_owner(node, f"""cd {TRIAL}
            printf %s {shlex.quote(_TRIAL_SETTINGS)} >postgresql.conf
            echo 'local all postgres peer' >pg_hba.conf
            trap 'pg_ctl -D . -m immediate stop >&2 || tail -n 8 {log} >&2; rm -rf {TRIAL}' EXIT
            pg_ctl -D . -l {log} -o '-c archive_mode=off -c hot_standby=off -c synchronous_standby_names=' start >&2
            until grep -q ^ready postmaster.pid; do test -e postmaster.pid; sleep 0.1; done
            psql -XAt -p 5439 -c 'select id from numbers'""")
        return set(map(int, said.split()))

"""The two ways in which a site archives its WAL. All nodes reach the archive, and it outlasts their power losses."""
import enum
import os

from lab import files
from lab.client import Lab

FOLDER = "backups"  # In the lab's shared directory.
TOP = f"/run/lab/{FOLDER}"
PGBACKREST = f"pgbackrest --config={TOP}/pgbackrest.conf --stanza=db"
# A file appears whole or not at all. As PostgreSQL's manual asks, a repetition succeeds, and other content is refused.
_STORE = f"""#!/bin/sh -e
stored={TOP}/wal/$2
[ ! -e "$stored" ] || exec cmp "$1" "$stored"
cp "$1" "$stored.$$.tmp"
ln "$stored.$$.tmp" "$stored"
rm "$stored.$$.tmp"
"""
_CONFIGURATION = f"""[global]
repo1-path={TOP}/repository
repo1-bundle=y
repo1-retention-full=99
compress-type=lz4
start-fast=y
log-level-file=off
lock-path=/run/postgresql/pgbackrest
spool-path=/run/postgresql/pgbackrest-spool
[db]
pg1-socket-path=/run/postgresql
"""


class Archiver(enum.Enum):
    PGBACKREST = "pgBackRest"
    PLAIN = "cp"  # Its backups are made with pg_basebackup.

    def restore_command(self, data: str) -> str:
        """For a server with this data directory."""
        return f"{PGBACKREST} --pg1-path={data} archive-get %f %p" if self is Archiver.PGBACKREST else f"cp {TOP}/wal/%f %p"

    def settings(self) -> str:
        """The script `gate` comes first, so that a test can make the archive slow or fail."""
        command = f"{PGBACKREST} archive-push %p" if self is Archiver.PGBACKREST else f"{TOP}/store %p %f"
        return f"archive_mode = on\narchive_command = 'sh {TOP}/gate && {command}'\n"

    def install(self, lab: Lab, data: str, stored_data: str) -> None:
        """n1 has the stopped database in `stored_data`, which will be mounted as `data`."""
        top = lab.shared(FOLDER)
        os.makedirs(f"{top}/wal")
        files.write(f"{top}/gate", "")
        files.write(f"{top}/store", _STORE, 0o755)
        files.write(f"{top}/pgbackrest.conf", f"{_CONFIGURATION}pg1-path={data}\n")
        lab.exec("n1", "chown", "-R", "postgres:", TOP, check=True)
        if self is Archiver.PGBACKREST:
            lab.exec("n1", "setpriv", "--reuid=postgres", "--regid=postgres", "--clear-groups", *PGBACKREST.split(), "--no-online",
                     f"--pg1-path={stored_data}", f"--lock-path={TOP}/first-lock", "stanza-create", check=True)

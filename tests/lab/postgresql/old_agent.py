"""Gives a node the agent of an earlier release."""
import os
import pathlib

from lab import files, previous_release

AGENT = f"{files.LAB_AGENTS}/systole/PostgreSQL"


def install_agent(pair, node, previous, release=previous_release.PREVIOUS):
    """As a package does, it replaces the file and restarts nothing. The choice outlasts a power loss."""
    if not os.path.exists(pair.lab.shared("old-agent")):
        old = pathlib.Path(previous_release.programs(release)).with_name("resource.d") / "systole/PostgreSQL"
        files.write(pair.lab.shared("old-agent"), old.read_bytes(), 0o755)
        with open(pair.lab.shared("mounts"), "a", encoding="utf-8") as file:
            file.write(f"[ ! -e /srv/old-agent ] || mount --bind /run/lab/old-agent {AGENT}\n")
    pair.shell(node, f"touch /srv/old-agent; mount --bind /run/lab/old-agent {AGENT}" if previous else
               f"rm /srv/old-agent; umount --lazy {AGENT}")

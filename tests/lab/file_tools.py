"""Pacemaker's tools and ours, run on this host on a CIB file."""
import functools
import subprocess

from . import packages
from .client import binaries

_pacemaker = functools.cache(functools.partial(packages.unpacked, "pacemaker"))


def run(release, words, cib):
    """A tool of the Pacemaker in that release of Debian; None: ours. `cib` is a pathlib.Path."""
    environment = {"CIB_file": str(cib), "CIB_shadow_dir": str(cib.parent), "TZ": "UTC", "LC_ALL": "C.UTF-8",
                   "PATH": "/usr/bin:/bin"}
    program = [f"{binaries()}/{words[0]}"]
    if release:
        environment["PCMK_schema_directory"] = f"{_pacemaker(release)}/usr/share/pacemaker"
        program = packages.command(_pacemaker(release), f"/usr/sbin/{words[0]}")
    return subprocess.run([*program, *words[1:]], env=environment, text=True, capture_output=True, check=False, timeout=60)

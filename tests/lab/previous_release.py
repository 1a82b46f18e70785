"""Earlier releases of Systole: built once from this checkout's history, and installed on single nodes of a lab.

    python3 -m lab.previous_release      builds them unless they are cached, and prints where their programs are

PREVIOUS can be a member beside this release. OLDER must be kept out, and health must name its PostgreSQL agent.
SYSTOLE_OLD_BIN and SYSTOLE_OLDER_BIN name other directories of their programs instead.
"""
import fcntl
import os
import shutil
import subprocess
from typing import NamedTuple

from . import files, packages
from .client import Lab, LabError
from .paths import ROOT


class Release(NamedTuple):
    commit: str
    version: str
    variable: str  # Of the environment.
    agents: tuple[str, ...] = ()  # Those that tests need, and that the target `node` lacks.


PREVIOUS = Release("aa109139", "0.4.0", "SYSTOLE_OLD_BIN", ("PostgreSQL",))
OLDER = Release("7153e374", "0.3.0", "SYSTOLE_OLDER_BIN", ("PostgreSQL",))
_PARTS = {"bin": files.LAB_BIN, "resource.d": files.LAB_AGENTS}  # Of a build directory, and where a node has them.
_CHOICE, _INSTALL = "/srv/previous-release", "/srv/install-release"
# The lab has mounted this checkout's programs. The previous release's are mounted over them while the node has chosen it.
_INSTALL_SCRIPT = """#!/bin/sh -e
if [ -e {choice} ] && [ ! -e /run/previous-release ]; then
    {mount}
    touch /run/previous-release
elif [ ! -e {choice} ] && [ -e /run/previous-release ]; then
    umount --lazy {targets}
    rm /run/previous-release
fi
"""
# For Lab.up(daemon=...). The choice is on the node's disk, so it outlasts a reboot.
DAEMON = ["/bin/sh", "-ec", f"[ ! -e {_INSTALL} ] || {_INSTALL}; exec {files.LAB_BIN}/systoled"]


def _build(release: Release, target: str) -> None:
    source = f"{target}.source"
    shutil.rmtree(source, ignore_errors=True)
    os.makedirs(source)
    archive = subprocess.run(["git", "archive", release.commit], cwd=ROOT, capture_output=True, check=False)
    if archive.returncode != 0:
        raise LabError(f"release {release.version} is built from commit {release.commit}, which this checkout lacks: run  git fetch"
                       f" --unshallow, or set {release.variable}. {archive.stderr.decode(errors='replace').strip()}")
    subprocess.run(["tar", "-x", "-C", source], input=archive.stdout, check=True)
    targets = ["node", "systole-remote", "systole-qnetd", *(f"agent_{name}" for name in release.agents)]
    # A release is built as it was published: with Debian's compiler and CMake.
    debians_first = os.environ | {"PATH": f"/usr/bin:{os.environ['PATH']}"}
    built = subprocess.run(["./dev", "build", "release", *targets], cwd=source, text=True, env=debians_first,
                           stdout=subprocess.PIPE, stderr=subprocess.STDOUT, check=False)
    if built.returncode != 0:
        raise LabError(f"release {release.version} cannot be built in {source}:\n{built.stdout[-3000:]}")
    for part in _PARTS:
        shutil.copytree(f"{source}/build/release/{part}", f"{source}/result/{part}", symlinks=True)
    os.rename(f"{source}/result", target)
    shutil.rmtree(source)


def programs(release: Release = PREVIOUS) -> str:
    """The directory of its programs. The first call on a machine builds them, which takes as long as ./dev build."""
    if given := os.environ.get(release.variable):
        return os.path.abspath(given)
    target = f"{os.path.dirname(packages.cache_directory())}/release-{release.commit}"
    os.makedirs(os.path.dirname(target), exist_ok=True)
    with open(f"{target}.lock", "w", encoding="utf-8") as lock:
        fcntl.flock(lock, fcntl.LOCK_EX)
        needed = ["bin/systole-qnetd", *(f"resource.d/systole/{name}" for name in release.agents)]
        if not all(os.path.exists(f"{target}/{path}") for path in needed):
            shutil.rmtree(target, ignore_errors=True)
            _build(release, target)
    return f"{target}/bin"


def install(lab: Lab, node: str, previous: bool = True, release: Release = PREVIOUS) -> None:
    """Gives the node an earlier release's programs and agents, or this checkout's again.

    As with a package, a running daemon is not restarted. The lab must have been made with daemon=DAEMON. To change from
    one earlier release to the other, install this checkout's in between.
    """
    build = os.path.dirname(programs(release))
    mount = "\n    ".join(f"mount --bind '{build}/{part}' {target}" for part, target in _PARTS.items())
    lab.write(node, _INSTALL, _INSTALL_SCRIPT.format(choice=_CHOICE, mount=mount, targets=" ".join(_PARTS.values())), 0o755)
    if previous:
        lab.write(node, _CHOICE, "")
    elif os.path.exists(lab.disk(node, _CHOICE)):
        os.remove(lab.disk(node, _CHOICE))
    lab.exec(node, _INSTALL, check=True)


if __name__ == "__main__":
    try:
        print(programs(PREVIOUS), programs(OLDER), sep="\n")
    except LabError as error:
        raise SystemExit(str(error)) from None

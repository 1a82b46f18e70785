"""What the nodes of a lab have besides Systole's build: directories laid over this host's, and files hidden from them.

  drop-in     what systole-compat installs, with Debian's crmsh and pcs and Pacemaker's schemas for the tools' output;
              Pacemaker's and Corosync's programs are hidden
  pacemaker   Debian's Pacemaker, Corosync and crmsh

In both, the usual names lead to /usr/sbin, and `systole TOOL` runs our tools: `systole crm status`.
The packages are those of this host's Debian, or of the release that the lab names.
"""
import os
import shutil
import subprocess

from . import files, packages

KINDS = ("drop-in", "pacemaker")
# Where the packages have files that the nodes need.
DIRECTORIES = ("/etc", "/usr/bin", "/usr/lib", "/usr/sbin", "/usr/share")
_SCHEMAS = "/usr/share/pacemaker"
_REPLACED = ("corosync", "pacemaker", "pacemaker-cli-utils", "pacemaker-common", "pacemaker-resource-agents")


def _install_compat(bin_directory: str, root: str) -> None:
    build = os.path.dirname(bin_directory)
    done = subprocess.run(["cmake", "--install", build, "--prefix", "/usr", "--component", "compat"],
                          env={**os.environ, "DESTDIR": root}, text=True, capture_output=True, check=False)
    if done.returncode != 0:
        raise packages.PackageError(f"systole-compat cannot be installed from {build}, which must be a build directory "
                                    f"(./dev build): {done.stderr.strip()}")


def _add_schemas(root: str, release: str | None) -> None:
    """On RPM systems Pacemaker's schemas stay installed, and pcs then checks the output of our tools against them."""
    theirs = packages.unpacked("pacemaker", release) + _SCHEMAS
    shutil.copytree(f"{theirs}/api", f"{root}{_SCHEMAS}/api")
    for name in os.listdir(theirs):
        if name.endswith(".rng") and not name.startswith("pacemaker"):  # The parts that those schemas include.
            shutil.copy(f"{theirs}/{name}", root + _SCHEMAS)


def prepare(kind: str, bin_directory: str, root: str, release: str | None) -> tuple[list[str], list[str]]:
    """(layers, the uppermost first; files to hide). `root` is a new directory for the lab's own layer."""
    os.makedirs(f"{root}/usr/sbin")
    os.symlink(f"{files.LAB_BIN}/systole", f"{root}/usr/sbin/systole")
    if kind == "pacemaker":
        return [packages.unpacked("crmsh", release), packages.unpacked("pacemaker", release), root], []
    _install_compat(bin_directory, root)
    _add_schemas(root, release)
    hidden = [path for path in packages.installed_files(*_REPLACED) if not os.path.lexists(root + path)]
    return [packages.unpacked("crmsh", release), packages.unpacked("pcs", release), root], hidden

"""Systole's Debian packages, and the README's commands that build and install them.

The packages of a commit are built once, and stay in build/commit-packages.
SYSTOLE_PACKAGES=DIRECTORY uses the packages in that directory instead.
"""
import atexit
import fcntl
import functools
import os
import pathlib
import re
import shutil
import tempfile

from lab.harness import expect
from lab.paths import ROOT, TESTBEDS

from .servers import NETWORK, run

HOST_PACKAGES = """user-mode-linux kmod nftables ipvsadm openipmi ipmitool fence-agents resource-agents
    openssh-server dbus systemd nginx redis-server corosync sbd curl""".split()
README_NETWORK = "192.0.2."


def readme_commands():
    """The commands of "On real servers" as (hosts, command). Each has a prompt such as "build$" or "n1,n2#"."""
    section = re.search(r"^## On real servers\n(.*?)(?=^## |\Z)", (ROOT / "README.md").read_text(), re.M | re.S)
    expect(section, 'README.md has no section "On real servers"')
    lines = [line for line in section[1].replace("\\\n", " ").splitlines() if line.startswith("    ")]
    matches = [re.fullmatch(r" +([\w,]+)[$#] +(.*)", line) for line in lines]
    expect(all(matches), f"a command in the README has no prompt: {lines}")
    expect(0 < len(matches) <= 10, f"the README has {len(matches)} commands")
    return [(match[1].split(","), match[2]) for match in matches]


def scratch_directory():
    directory = tempfile.mkdtemp(prefix="systole-servers-")
    atexit.register(shutil.rmtree, directory, ignore_errors=True)
    return pathlib.Path(directory)


def packages_of_the_commit():
    """Runs the README's commands for the build machine in a fresh clone, once for each commit. Returns the packages' directory."""
    kept = ROOT / "build" / "commit-packages"
    kept.mkdir(parents=True, exist_ok=True)
    with open(f"{kept}.lock", "w", encoding="utf-8") as lock:
        fcntl.flock(lock, fcntl.LOCK_EX)  # Another script may be building them.
        directory = kept / run("git", "rev-parse", "HEAD", cwd=ROOT).stdout.strip()
        if directory.exists():
            print(f"     the packages in {directory} are reused", flush=True)
        else:
            clone = scratch_directory() / "systole"
            run("git", "clone", "--quiet", ROOT.as_uri(), clone)
            for hosts, command in readme_commands():
                if hosts == ["build"]:
                    run("bash", "-ec", command, cwd=clone, timeout=None)
            shutil.rmtree(kept)
            shutil.copytree(clone / "build" / "packages", kept / "new").rename(directory)
        return shutil.copytree(directory, scratch_directory() / "packages")  # A build of a later commit deletes the original.


@functools.cache
def build_packages():
    """Returns the packages by name."""
    run(TESTBEDS / "install-packages", *HOST_PACKAGES, timeout=None)
    directory = os.environ.get("SYSTOLE_PACKAGES") or packages_of_the_commit()
    packages = {path.name.split("_")[0]: path for path in pathlib.Path(directory).resolve().glob("*.deb")}
    expect(sorted(packages) == ["systole", "systole-compat", "systole-pacemaker", "systole-qnetd", "systole-remote"],
           f"{directory} has {sorted(packages)}")
    return packages


def files_of(package):
    listing = run("dpkg-deb", "--contents", package).stdout.splitlines()
    return {line.split()[5][1:] for line in listing if not line.startswith("d")}


def page(lab):
    return lab.shell("host", f"curl --silent --noproxy '*' --max-time 2 http://{NETWORK}100/", check=False).stdout.strip()


def follow_readme(suite, lab):
    # Each server's page is its name. nginx runs, as it does after its package has been installed.
    lab.on_each(lab.names, "hostname >/var/www/html/index.html; systemctl enable --now nginx")
    for hosts, command in readme_commands():
        if hosts != ["build"]:
            with suite.step(f"{','.join(hosts)}# {' '.join(command.split())[:90]}"):
                lab.on_each(hosts, command.replace(README_NETWORK, NETWORK))


def needs_root(suite):
    suite.skip("real servers", "the virtual machines need root")


COROSYNC_CONF = """totem {\n version: 2\n cluster_name: units\n token: 10000\n}\nquorum {\n provider: corosync_votequorum\n}
nodelist {\n node {\n  name: n1\n  nodeid: 1\n  ring0_addr: 10.77.0.11\n }\n}\n"""

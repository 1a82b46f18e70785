"""Debian packages for the nodes of a lab: unpacked into a cache directory, and never installed on this host."""
import fcntl
import glob
import os
import re
import shutil
import subprocess
import sys
import tempfile
from collections.abc import Sequence

from . import releases

# Set -> (its packages, how the names of their needed dependencies begin). The whole names differ between Debian's releases.
# Of those dependencies only what this host lacks is unpacked, with what it needs in turn.
SETS = {
    # With another release's Python, fence agents need its pycurl.
    "crmsh": (["crmsh", "python3-pycurl"], ("gawk", "python3", "libcurl")),
    "ansible": (["ansible-core"], ()),  # It runs with the Python modules that this host's own Ansible has brought.
    "haproxy": (["haproxy"], ("lib",)),
    "pcs": (["pcs"], ("python3-",)),
    "pacemaker": (["pacemaker", "pacemaker-cli-utils", "pacemaker-common", "pacemaker-resource-agents", "corosync"], ("lib",)),
    "pacemaker-remote": (["pacemaker-remote"], ("lib",)),
    # Installed, it would make a database and start its server on this host.
    "galera": (["mariadb-server", "mariadb-server-core", "mariadb-client", "mariadb-client-core", "galera-4", "rsync", "lsof",
                "mariadb-backup", "bc"], ("lib",)),
    **{f"postgresql-{version}": ([f"postgresql-{version}", f"postgresql-client-{version}"], ("lib",)) for version in (15, 17)},
    "pgbackrest": (["pgbackrest"], ("lib",)),
    "paf": (["resource-agents-paf"], ()),  # Installed, it would bring Pacemaker.
    "patroni": (["patroni", "python3-etcd", "etcd-server"], ("python3-",)),  # Installed, etcd would listen on this host.
    "firewalld": (["firewalld", "python3-firewall"], ("python3-", "gir1.2-", "dbus")),  # Installed, it would filter on this host.
    "keepalived": (["keepalived"], ("lib",)),
    "prometheus": (["prometheus"], ()),
    "alertmanager": (["prometheus-alertmanager"], ()),  # Installed, it would listen on this host.
    "snmptrapd": (["snmptrapd"], ("lib",)),  # Installed, it would listen on this host.
    "sos": (["sos"], ("python3",)),  # Debian 12 calls it sosreport.
    "exim": (["exim4-daemon-light"], ("lib",)),  # Installed, it would replace this host's mail server.
}
_RUNTIME = ("lib", "zlib", "python3", "gawk")
PYTHON = "/usr/bin/python3"  # Debian's, which crmsh and pcs run with.


class PackageError(Exception):
    """A package cannot be fetched or unpacked."""


def cache_directory() -> str:
    cache = os.environ.get("XDG_CACHE_HOME") or os.path.expanduser("~/.cache")
    return f"{cache}/systole/packages"


def _run(*argv: str, cwd: str = "/") -> str:
    try:
        done = subprocess.run(argv, cwd=cwd, text=True, capture_output=True, check=False, env={**os.environ, "LC_ALL": "C"})
    except FileNotFoundError:
        raise PackageError(f"{argv[0]} is missing: Debian's packages can be unpacked only on Debian") from None
    if done.returncode != 0:
        raise PackageError(f"{' '.join(argv)} failed (is `apt-get update` needed?): {done.stderr.strip()}")
    return done.stdout


def _dependencies(names: list[str], apt: Sequence[str] = ()) -> list[str]:
    return re.findall(r"^ +Depends: (\S+)$", _run("apt-cache", *apt, "depends", *names), re.M)


def postgresql() -> tuple[str, str]:
    """The package of this Debian release's PostgreSQL server, and the directory of its programs."""
    package = next(name for name in _dependencies(["postgresql"]) if re.fullmatch(r"postgresql-\d+", name))
    return package, f"/usr/lib/{package.replace('-', '/')}/bin"


def _host_has(name: str, version: str) -> bool:
    """In this version or a later one."""
    asked = subprocess.run(["dpkg-query", "--show", "--showformat=${db:Status-Status} ${Version}\\n", name],
                           text=True, capture_output=True, check=False)
    there = re.match(r"installed (\S+)", asked.stdout)
    return bool(there and subprocess.run(["dpkg", "--compare-versions", there[1], "ge", version], check=False).returncode == 0)


def _missing_on_host(names: list[str], apt: Sequence[str] = ()) -> list[str]:
    if not names:
        return []
    plan = _run("apt-get", *apt, "--simulate", "--no-install-recommends", "--no-upgrade", "install", *names)
    planned = re.findall(r"^Inst (\S+) [^(]*\((\S+)", plan, re.M)
    if not apt:
        return [name for name, _ in planned]
    # Of another release only libraries and interpreters: its shell and its administration tools would replace the host's.
    return [name for name, version in planned if name.startswith(_RUNTIME) and not _host_has(name, version)]


def _download(names: list[str], directory: str, apt: Sequence[str] = ()) -> list[str]:
    _run("apt-get", *apt, "-o", "APT::Sandbox::User=root", "download", *names, cwd=directory)
    return glob.glob(f"{directory}/*.deb")


def downloaded(names: list[str], directory: str, alone: bool = False) -> list[str]:
    """The files of these packages and, unless `alone`, of the dependencies that this host lacks."""
    return _download(names if alone else sorted({*names, *_missing_on_host(names)}), directory)


def _unpack(names: list[str], root: str, apt: Sequence[str]) -> None:
    with tempfile.TemporaryDirectory(dir=os.path.dirname(root)) as work:
        for package in _download(names, work, apt):
            _run("dpkg-deb", "--extract", package, root)
    for merged in ("bin", "sbin", "lib"):  # These are links into /usr on the host.
        if os.path.isdir(f"{root}/{merged}"):
            os.makedirs(f"{root}/usr", exist_ok=True)
            _run("cp", "--archive", "--remove-destination", f"{root}/{merged}", f"{root}/usr/")
            shutil.rmtree(f"{root}/{merged}")
    if modules := glob.glob(f"{root}/usr/lib/python3*"):  # As an installation does; every start would compile them otherwise.
        python = command(root, PYTHON) if os.path.exists(root + PYTHON) else [PYTHON]
        subprocess.run([*python, "-m", "compileall", "-qq", *modules], check=False, capture_output=True)


def command(root: str, program: str) -> list[str]:
    """The words that run a compiled program of `root` on this host, with the libraries of `root`."""
    libraries = [f"{root}/usr/lib", *glob.glob(f"{root}/usr/lib/*-linux-*")]
    loader = glob.glob(f"{root}/usr/lib/*-linux-*/ld-linux*.so.*")[:1]  # A later release has brought its own C library.
    path = ":".join(libraries)
    return [*loader, "--library-path", path, root + program] if loader else ["env", f"LD_LIBRARY_PATH={path}", root + program]


def unpacked(name: str, release: str | None = None) -> str:
    """The directory that holds the files of a set, laid out as /. Fetches what is not there yet.

    `release` is one of Debian's, by default this host's.
    """
    own, prefixes = SETS[name]
    other = release if release != releases.of_host() else None
    root = f"{cache_directory()}/{name}" + (f"-{other}" if other else "")
    os.makedirs(root, exist_ok=True)
    with open(f"{root}.list", "a+", encoding="utf-8") as present:
        fcntl.flock(present, fcntl.LOCK_EX)
        present.seek(0)
        there = set(present.read().split())
        # Asking apt takes seconds, and its answer changes only with this host's packages or with SETS.
        changed = max(os.path.getmtime(path) for path in ("/var/lib/dpkg/status", __file__) if os.path.exists(path))
        if there.issuperset(own) and os.path.getmtime(present.name) > changed:
            return root
        apt = releases.apt_options(other, f"{cache_directory()}/apt-{other}") if other else []
        if other:
            _run("apt-get", *apt, "update")
        needed = [package for package in _dependencies(own, apt) if package.startswith(prefixes)]
        wanted = sorted({*own, *_missing_on_host(needed, apt)} - there)
        if wanted:
            print(f"Unpacking {' '.join(wanted)} into {root}", file=sys.stderr, flush=True)
            _unpack(wanted, root, apt)
            present.write("\n".join(wanted) + "\n")
        os.utime(present.name)
    return root


def pacemaker_environment(root: str) -> dict[str, str]:
    """The variables with which Pacemaker's tools, unpacked in `root`, run on this host."""
    libraries = [f"{root}/usr/lib", *glob.glob(f"{root}/usr/lib/*-linux-*")]
    return {"LD_LIBRARY_PATH": ":".join(libraries), "PCMK_schema_directory": f"{root}/usr/share/pacemaker"}


def installed_files(*names: str) -> list[str]:
    """The files below /usr of those of the packages that this host has installed."""
    listed = subprocess.run(["dpkg-query", "--listfiles", *names], text=True, capture_output=True, check=False).stdout
    return [path for path in listed.splitlines() if path.startswith("/usr/") and not os.path.isdir(path)]

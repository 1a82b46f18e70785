"""A container image from this host's Debian and from unpacked packages, so that no registry is needed.

Like OpenStack's images, it has the service, its agent, and Pacemaker's remote daemon and tools. Both products run the same image.
"""
import glob
import io
import os
import re
import subprocess
import tarfile
from collections.abc import Iterable, Sequence

from lab import packages

# The agents and the services' own scripts call the programs of these packages.
UTILITIES = ("bash", "coreutils", "dash", "debianutils", "diffutils", "findutils", "grep", "hostname", "procps", "sed")
SYSTEM = ("/usr/bin/awk", "/usr/bin/getent", "/usr/bin/getopt", "/usr/bin/logger", "/usr/bin/pidof", "/usr/bin/ss",
          "/usr/bin/su", "/usr/bin/which", "/usr/sbin/runuser", "/usr/lib/*/security/pam_permit.so", "/usr/lib/ocf/lib/heartbeat/*")
PACEMAKER = ("/usr/sbin/pacemaker[-_]remoted", "/usr/sbin/pacemakerd", "/usr/sbin/crm_*", "/usr/sbin/cibadmin",
             "/usr/sbin/attrd_updater", "/usr/share/pacemaker/*.rng", "/usr/share/pacemaker/*.xsl")
FOLDERS = ("/run/resource-agents", "/var/lib/pacemaker/cores", "/var/log", "/root", "/tmp", "/var/tmp")
LINKS = {"/bin": "usr/bin", "/sbin": "usr/sbin", "/lib": "usr/lib", "/lib64": "usr/lib64", "/var/run": "../run"}
SETTINGS = {"pam.d/other": b"auth required pam_permit.so\naccount required pam_permit.so\nsession required pam_permit.so\n",
            # On the host's network, Pacemaker's abstract sockets would collide with those of the host's own daemons.
            "libqb/force-filesystem-sockets": b""}


def _merged(path: str) -> str:
    return path if path.startswith(("/usr/", "/etc/")) else "/usr" + path


def _utilities() -> list[str]:
    listed = subprocess.check_output(["dpkg-query", "--listfiles", *UTILITIES], text=True).splitlines()
    return [_merged(path) for path in listed if re.match(r"(/usr)?/bin/", path)]


def _find(patterns: Iterable[str], roots: Sequence[str]) -> dict[str, str]:
    """The source of each file of the image. The first root that has a file supplies it."""
    found: dict[str, str] = {}
    for pattern in patterns:
        matches = [(root, path) for root in roots for path in glob.glob(root + pattern, recursive=True) if os.path.isfile(path)]
        if not matches:
            raise packages.PackageError(f"{pattern} is needed for the image, and is neither installed nor unpacked")
        for root, path in matches:
            found.setdefault(path.removeprefix(root), path)
    return found


def _libraries(programs: Iterable[str], roots: Sequence[str]) -> dict[str, str]:
    path = ":".join(folder for root in roots for folder in glob.glob(f"{root}/usr/lib/*-linux-*"))
    listed = subprocess.run(["ldd", *programs], env={**os.environ, "LD_LIBRARY_PATH": path}, text=True, capture_output=True).stdout
    if missing := set(re.findall(r"(\S+) => not found", listed)):
        raise packages.PackageError(f"the image would lack {' '.join(missing)}")
    return {_merged(next(source.removeprefix(root) for root in roots if source.startswith(root))): source
            for source in re.findall(r"(/\S+) \(0x", listed)}


def _is_compiled(path: str) -> bool:
    with open(path, "rb") as file:
        return file.read(4) == b"\x7fELF"


def write_image(path: str, patterns: Iterable[str], layers: Sequence[str], accounts: dict[str, bytes]) -> None:
    """`patterns` name the service's files, which are looked for in `layers` and then on this host."""
    roots = [*layers, packages.unpacked("pacemaker-remote"), packages.unpacked("pacemaker"), ""]
    files = _find([*map(glob.escape, _utilities()), *SYSTEM, *PACEMAKER, *patterns], roots)
    files |= _libraries(filter(_is_compiled, files.values()), roots)
    with tarfile.open(path, "w") as image:
        def add(name: str, kind: bytes = tarfile.REGTYPE, content: bytes = b"", target: str = "", mode: int = 0o755) -> None:
            entry = tarfile.TarInfo(name.lstrip("/"))
            entry.type, entry.mode, entry.size, entry.linkname = kind, mode, len(content), target
            image.addfile(entry, io.BytesIO(content))

        for name in FOLDERS:
            add(name, tarfile.DIRTYPE, mode=0o1777 if name.endswith("/tmp") else 0o755)
        for name, target in LINKS.items():
            add(name, tarfile.SYMTYPE, target=target)
        for name, content in (accounts | SETTINGS).items():
            add(f"/etc/{name}", content=content, mode=0o644)
        stored: dict[str, str] = {}
        for name, source in files.items():
            first = stored.setdefault(os.path.realpath(source), name)
            if first != name:
                add(name, tarfile.LNKTYPE, target=first.lstrip("/"))
                continue
            with open(source, "rb") as file:
                add(name, content=file.read())

"""Remembers which batches of sources clang-tidy has passed, as the compiler cache remembers objects."""
import functools
import hashlib
import os
import pathlib
import subprocess
from typing import Optional

from .history import ROOT

DIRECTORY = pathlib.Path(os.environ.get("XDG_CACHE_HOME") or pathlib.Path.home() / ".cache") / "systole" / "clang-tidy"


@functools.cache
def digest_of(path: str) -> str:
    return hashlib.sha256(pathlib.Path(path).read_bytes()).hexdigest()


@functools.cache
def tool_version() -> str:
    return subprocess.run(["clang-tidy-22", "--version"], capture_output=True, text=True).stdout


def entry_for(unit: str, options: list[str], flags: tuple[str, ...]) -> Optional[pathlib.Path]:
    """The file that exists if this unit has passed: its name covers every header that the unit reads, the options, the
    checks and the tool. None if the headers cannot be listed."""
    listed = subprocess.run(["clang++-22", "-M", "-MT", "unit", *flags, unit], capture_output=True, text=True)
    read = [word for word in listed.stdout.split()[1:] if word not in ("\\", unit)]
    if listed.returncode != 0 or not all(map(os.path.isfile, read)):
        return None
    inputs = [tool_version(), *options, *flags, *(f"{path} {digest_of(path)}" for path in [str(ROOT / ".clang-tidy"), *read])]
    return DIRECTORY / hashlib.sha256("\n".join(inputs).replace(str(ROOT), "").encode()).hexdigest()


def remember(entry: pathlib.Path) -> None:
    DIRECTORY.mkdir(parents=True, exist_ok=True)
    entry.touch()

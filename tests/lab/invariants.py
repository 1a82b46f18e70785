"""Daemons in tests check their invariants, and record violations outside their node: see docs/design/testing.md."""
import os
import pathlib
import re
from typing import Iterable

VARIABLE = "SYSTOLE_TEST_INVARIANTS"  # It names the file for a daemon's violations.
FILE = "violations"  # In a lab's shared folder.
FOUND: list[str] = []  # By this process. They fail it even if a test has caught the error of its lab.


def wanted() -> bool:
    """False under ./dev bench."""
    return not os.environ.get("SYSTOLE_BENCHMARK")


def collect(paths: Iterable[str | pathlib.Path]) -> list[str]:
    """The violations in those of the files that exist. A file may have other lines too, as a guest's console has."""
    texts = [path.read_text(errors="replace") for path in map(pathlib.Path, paths) if path.exists()]
    found = [line for text in texts for line in re.findall(r"invariant violated on .*", text)]
    FOUND.extend(found)
    return found

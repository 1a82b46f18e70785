"""The portable packages under test. SYSTOLE_PORTABLE_PACKAGES names another directory than ./dev package --portable fills."""
import os
import pathlib

from lab.harness import expect
from lab.paths import ROOT

DIRECTORY = pathlib.Path(os.environ.get("SYSTOLE_PORTABLE_PACKAGES", ROOT / "build/packages/portable")).resolve()


def package(pattern):
    found = list(DIRECTORY.glob(pattern))
    expect(len(found) == 1, f"{DIRECTORY} has {len(found)} files {pattern}; run ./dev package --portable")
    return found[0]

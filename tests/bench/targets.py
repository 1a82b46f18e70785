"""Builds the programs that the chosen benchmarks run, and no others."""
import os
import subprocess
import sys

from lab.paths import ROOT
from ring import COROSYNC

_RING = ["systole-bench-ring", "ring_formation", "systole-sim", *(["systole-bench-cpg"] if os.path.exists(COROSYNC) else [])]
# Every other benchmark needs only the target `node`.
_TARGETS = {
    "changes": ["node", "systole-bench-ipc"],
    "churn": ["node", "systole-bench-ipc"],
    "remote": ["node", "systole-remote"],
    "ring": _RING,
    "formation": _RING,
    "engine": ["systole", "systole-bench-engine"],
    "arbitrator": ["systole-qnetd", "systole-bench-qnetd"],
}


def build(benchmarks):
    """Builds nothing if SYSTOLE_BIN names the programs."""
    if os.environ.get("SYSTOLE_BIN"):
        return
    targets = sorted({target for name in benchmarks for target in _TARGETS.get(name, ["node"])})
    if subprocess.run([f"{ROOT}/dev", "build", "release", *targets], stdout=sys.stderr, check=False).returncode != 0:
        sys.exit(f"./dev bench: could not build {' '.join(targets)}")

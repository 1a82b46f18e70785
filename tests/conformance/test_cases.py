#!/usr/bin/env python3
"""Runs Pacemaker's scheduler cases through crm_simulate, and checks the shares in floors.txt.

SYSTOLE_SUITE names the directory with the cases and their compare.py; without it the test is skipped.
SYSTOLE_BIN names the directory with crm_simulate (default: build/release/bin).
"""
import json
import os
import pathlib
import subprocess
import sys
import tempfile
from typing import Any, Iterable

HERE = pathlib.Path(__file__).resolve().parent


def floors() -> dict[str, float]:
    lines = [line.split() for line in (HERE / "floors.txt").read_text().splitlines() if line and not line.startswith("#")]
    return {level: float(percent) for level, percent in lines}


def compare(suite: pathlib.Path, command: str, levels: str) -> Any:
    with tempfile.NamedTemporaryFile(suffix=".json") as file:
        status = subprocess.run([sys.executable, str(suite / "compare.py"), "--cmd", command, "--levels", levels,
                                 "--report", file.name], check=False).returncode
        if status not in (0, 1):
            sys.exit(f"compare.py ended with status {status}")
        return json.loads(pathlib.Path(file.name).read_text())


def none_of(what: str, names: Iterable[str]) -> tuple[bool, str]:
    listed = " ".join(names)
    return not listed, f"{what}: {listed or 'none'}"


def checks(suite: pathlib.Path, program: pathlib.Path) -> list[tuple[bool, str]]:
    report = compare(suite, str(program), ",".join(floors()))
    verified = compare(suite, f"{program} --verify", "L1")  # The verdict is printed where L2 expects only decisions.
    results = [none_of("cases that crash or do not end", report["not_finished"]),
               none_of("cases whose plan the verifier refuses", verified["not_finished"]),
               none_of("cases in which an order is missing",
                       (name for name, case in report["cases"].items()
                        if case["levels"]["L4"].get("relation") not in ("equal", "over")))]
    for level, floor in floors().items():
        reached = report["levels"][level]["percent"]
        results.append((reached >= floor, f"{level}: {reached} % of the cases hold, and {floor} % must"))
    return results


def main() -> int:
    if "SYSTOLE_SUITE" not in os.environ:
        print("skipped: scheduler cases: SYSTOLE_SUITE does not name their directory\n0 passed, 0 failed, 1 skipped")
        return 0
    programs = pathlib.Path(os.environ.get("SYSTOLE_BIN", HERE.parents[1] / "build/release/bin"))
    results = checks(pathlib.Path(os.environ["SYSTOLE_SUITE"]), programs / "crm_simulate")
    for passed, text in results:
        print("ok  " if passed else "FAIL", text)
    failed = sum(not passed for passed, _ in results)
    print(f"{len(results) - failed} passed, {failed} failed")
    return 1 if failed else 0


if __name__ == "__main__":
    sys.exit(main())

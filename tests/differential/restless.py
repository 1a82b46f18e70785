#!/usr/bin/env python3
"""Checks that the clusters that never rest under Systole do not rest under Debian's Pacemaker either.

The inputs are those that `./dev sim --save-restless DIR` writes. Each program plans from an input, carries out its own plan,
and plans again. An input fails if Systole keeps moving a resource that Pacemaker leaves alone in the end.
"""
import argparse
import datetime
import pathlib
import subprocess
import sys
import xml.etree.ElementTree as ET

from lab.client import binaries
from lab.packages import PackageError, unpacked
from plans import Plan
from programs import Ours, Program, ProgramError, Reference

HERE = pathlib.Path(__file__).resolve().parent

SETTLING_PLANS, JUDGED_PLANS = 6, 6
FEATURE_SET = "3.16.1"  # Pacemaker 2.1.5 records no result in a CIB with a later one.


def moment(text: str, later: int) -> str:
    """The time at which the input was saved, and `later` seconds."""
    seconds = int(ET.fromstring(text).get("execution-date", "0")) + later
    return datetime.datetime.fromtimestamp(seconds, datetime.timezone.utc).strftime("%Y-%m-%d %H:%M:%SZ")


def keeps_moving(program: Program, text: str) -> set[str]:
    """The resources that the program still starts, stops, migrates, promotes or demotes when it should have settled."""
    moving: set[str] = set()
    cib = ET.fromstring(text)
    cib.set("crm_feature_set", FEATURE_SET)
    start, text = text, ET.tostring(cib, encoding="unicode")
    for number in range(SETTLING_PLANS + JUDGED_PLANS):
        now = moment(start, number)
        plan = Plan(program.answer(text, "-G", "--run", now=now))
        if plan.is_idle:
            return set()
        if number >= SETTLING_PLANS:
            moving |= {change.resource for change in plan.changes}
        text = program.answer(text, "-O", "--simulate", now=now)
    return moving


def judge(text: str, ours: Program, reference: Program) -> tuple[bool, str]:
    try:
        if not Plan(ours.answer(text, "-G", "--run", now=moment(text, 0))).changes:
            return False, "Systole's crm_simulate moves nothing, so this is not the input of a cluster that never rests"
        own, theirs = keeps_moving(ours, text), keeps_moving(reference, text)
    except (ProgramError, ET.ParseError) as error:
        return False, str(error)
    if not own:
        return True, "it comes to rest under Systole after some more plans"
    if own - theirs:
        return False, f"only Systole keeps moving {', '.join(sorted(own - theirs))}"
    return True, f"both keep moving {', '.join(sorted(own))}"


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("inputs", nargs="*", type=pathlib.Path, default=[HERE.parent / "inputs/restless"],
                        help="files, or directories with *.xml (default: tests/inputs/restless)")
    parser.add_argument("--programs", metavar="DIR", default=binaries(), help="where our crm_simulate is (default: %(default)s)")
    options = parser.parse_args()
    try:
        texts = {file: file.read_text() for path in options.inputs
                 for file in (sorted(path.glob("*.xml")) if path.is_dir() else [path])}
        ours, reference = Ours(options.programs), Reference(unpacked("pacemaker"))
    except (OSError, PackageError, subprocess.CalledProcessError) as error:
        sys.exit(f"The comparison cannot begin: {error}")
    if not texts:
        sys.exit("There is no input to compare.")
    print(f"Comparing {ours.path} with {reference.version}", flush=True)
    failed = 0
    for file, text in texts.items():
        passed, verdict = judge(text, ours, reference)
        failed += not passed
        print(f"{'ok  ' if passed else 'FAIL'} {file}: {verdict}", flush=True)
    print(f"{len(texts) - failed} passed, {failed} failed")
    return 1 if failed else 0


if __name__ == "__main__":
    sys.exit(main())

#!/usr/bin/env python3
"""Runs the default parts and every part with real programs, and records the commit on which each job has passed.

A job is due until it has passed. After a fix, the default parts, system-long and sim-long are due again, and those that
tests/tools/touched.py names for the changed module. The run can be interrupted at any moment.
The exit status is 0 only if all jobs that were asked for have passed. docs/design/testing.md has the rules.
"""
import argparse
import dataclasses
import fnmatch
import sys
from typing import Iterator

import run
from tools import history, results
from tools.jobs import ROOT, Job, exit_on_signals
from tools.release_record import Check, Lane, Record, call_of
from tools.release_report import Report
from tools.release_run import PLACES_PER_CORE, run_due
from tools.touched import RUNNER, Scripts

OUTSIDE = ["asan", "fuzz", *run.BUILDS]
# The deadlines are judged in the jobs of the other parts.
PARTS = [part for part in run.DEFAULT + run.NAMED if part not in [*OUTSIDE, "deadlines"]]
# Each of these is one job. Only a build knows the suites, and the comparison with Pacemaker judges what the simulator has saved.
UNDIVIDED = {"unit": Lane.ALONE, "asan-core": Lane.ALONE, "tsan": Lane.ALONE, "unit-long": Lane.BACKGROUND, "sim": Lane.BACKGROUND,
             "sim-long": Lane.BACKGROUND}
# Every change of the product makes these parts due.
ALWAYS_DUE = [*run.DEFAULT, "system-long", "sim-long"]
READ_ALL = ("layout", "fmt", "lint")
READ_SUITE = ("conformance", "unit", "asan-core", "tsan")
DRAW_SEEDS = ("chaos", "chaos-past", "chaos-sick", "chaos-chores", "chaos-drawn", "chaos-restarts", "postgresql",
              "postgresql-administrator", "keepalived", "sbd")
GUEST_JOBS = 1  # So many jobs with guests run at once, unless --guests names another number.
# These jobs with guests fill their lane, because they run several clusters themselves.
MANY_GUESTS = ("sbd",)
# Guests need more processor time than namespaces, so their jobs have a lane of their own.
HAS_GUESTS = r"(^|/)(vmlab|debian-root)$|qemu-system"
# These parts and jobs share packages, measure times, or run several labs themselves.
ALONE = ("portable-*", "chaos", "chaos-past", "chaos-sick", "chaos-chores", "chaos-drawn", "chaos-restarts", "postgresql",
         "postgresql-administrator", "postgresql-stale-unrecorded", "postgresql-old-record-trusted", "postgresql-archive-forgotten",
         "postgresql-identity-in-data", "fencing-test_patience", "fencing-test_two_node_bench", "clients-test_remote_load",
         "keepalived", "keepalived-no-*")
# These jobs compute more than they wait, so each takes a whole core of the shared lane.
COMPUTING = ("conformance-*", "browser-*", "web-*", "chaos-few", "clients-test_command_lines", "clients-test_crm*",
             "clients-test_pcs", "replicas-*")


def is_among(name: str, patterns: tuple[str, ...]) -> bool:
    return any(fnmatch.fnmatch(name, pattern) for pattern in patterns)


def checks_of(part: str, scripts: Scripts) -> Iterator[Check]:
    default = part in ALWAYS_DUE
    if part in UNDIVIDED:
        build = Job(f"build-{part}", [sys.executable, RUNNER, "--build-only", part], results.of_build, 6 * 3600)
        yield Check(part, Job(part, [sys.executable, RUNNER, part], results.of_script, 6 * 3600), (build,), UNDIVIDED[part],
                    default, reads_suite=part in READ_SUITE)
        return
    planned = [(stage, job) for stage in run.plan_parts([part]).stages for job in stage.jobs()]
    builds = [job for _, job in planned if job.count is results.of_build]
    for stage, job in planned:
        if job in builds:
            continue
        name = job.name if job.name.startswith(part) else f"{part}-{job.name}"
        used = scripts.used_by(job.command)
        lane = (Lane.BACKGROUND if stage.background else Lane.GUESTS if scripts.mention(HAS_GUESTS, used) else
                Lane.ALONE if is_among(name, ALONE) else Lane.SHARED)
        needed = tuple(build for build in builds if build.name != "build-previous" or "tests/lab/previous_release.py" in used)
        places = sys.maxsize if is_among(name, MANY_GUESTS) else PLACES_PER_CORE if is_among(name, COMPUTING) else 1
        # A job takes longer beside others, or if it is the first to fetch what it unpacks.
        job = dataclasses.replace(job, name=name, timeout=2 * job.timeout, places=places)
        # The limits of the deadlines are those of Systole's own ring.
        yield Check(part, job, needed, lane, default, has_deadlines=part != "corosync" and run.has_deadlines(job.command[1]),
                    reads_all=part in READ_ALL, reads_suite=part in READ_SUITE, draws_seeds=name in DRAW_SEEDS)


def all_checks(scripts: Scripts) -> list[Check]:
    """A job that two parts have belongs to the first."""
    checks: dict[str, Check] = {}
    for part in PARTS:
        for check in checks_of(part, scripts):
            checks.setdefault(call_of(check.job), check)
    return list(checks.values())


def main(scripts: Scripts, checks: list[Check]) -> int:
    parts = list(dict.fromkeys(check.part for check in checks))
    parser = argparse.ArgumentParser("./dev test release", description=__doc__, epilog=f"Outside it are: {' '.join(OUTSIDE)}.")
    parser.add_argument("parts", nargs="*", metavar="PART", help=f"only these parts: {' '.join(parts)}")
    parser.add_argument("--status", action="store_true", help="show each part with its commit, and run nothing")
    parser.add_argument("--json", action="store_true", help="as --status, but in JSON and with each job")
    parser.add_argument("--exact", action="store_true", help="count only passes on HEAD")
    parser.add_argument("--overlap", action="store_true", help="run the jobs with guests beside the shared lane, not after it")
    parser.add_argument("--guests", type=int, default=GUEST_JOBS, metavar="N",
                        help=f"run so many jobs with guests at once (default: {GUEST_JOBS})")
    options = parser.parse_intermixed_args()
    if options.guests < 1:
        parser.error("--guests takes a number from 1")
    asked = list(dict.fromkeys(options.parts or parts))
    for part in asked:
        if part == "deadlines":
            parser.error("the deadlines are judged in the jobs of the other parts")
        if part not in parts:
            parser.error(f"{part} is not a part of the release test, so run ./dev test {part}" if part in OUTSIDE else
                         f"{part} is not a part of the release test; there are: {' '.join(parts)}")
    chosen = [check for part in asked for check in checks if check.part == part]
    exit_on_signals()
    try:
        record = Record(scripts)
        if not (options.status or options.json):
            run_due(record, chosen, options.exact, options.overlap, options.guests)
        report = Report(record, chosen, options.exact, [part for part in parts if part not in asked], OUTSIDE)
    except history.GitError as error:
        sys.exit(f"./dev test release: {error}")
    print(report.as_json() if options.json else "\n".join(report.lines()))
    return 0 if report.passed else 1


if __name__ == "__main__":
    ours = Scripts(ROOT)
    sys.exit(main(ours, all_checks(ours)))

#!/usr/bin/env python3
"""Runs the default parts and every part with real programs, and records the commit on which each job has passed.

A job is due until it has passed, and again when a commit touches it. The run can be interrupted at any moment.
The exit status is 0 only if all jobs that were asked for have passed. docs/design/testing.md has the rules.
"""
import argparse
import dataclasses
import sys
from typing import Iterator

import run
from tools import history, results
from tools.jobs import CORES, ROOT, Job, exit_on_signals
from tools.release_record import Check, Record, call_of
from tools.release_report import Report
from tools.release_run import run_due
from tools.touched import RUNNER, Scripts

OUTSIDE = ["asan", "mutants", "fuzz", *run.BUILDS]
WITHIN = {"unit-long": "unit", "differential-few": "differential", "browser": "web", "readme": "servers"}
PARTS = [part for part in run.DEFAULT + run.NAMED if part not in [*OUTSIDE, *WITHIN]]
# Each of these is one job. Only a build knows the suites, and the comparison with Pacemaker judges what the simulator has saved.
UNDIVIDED = {"unit": ["unit"], "asan-core": ["asan-core"], "tsan": ["tsan"], "sim": ["sim", "differential-few"]}
# All of their scenarios test Systole's own ring, so they can never pass.
ALWAYS_SKIPPED = ("corosync-test_early_query", "corosync-test_quorum_devices")
READ_ALL = ("layout", "fmt", "lint")
READ_SUITE = ("conformance", "unit", "asan-core", "tsan")
DRAW_SEEDS = ("chaos", "postgresql")
# Guests see this machine's root, which another job's apt would change under them. They also share build/packages and a kernel.
HAS_GUESTS = r"(^|/)(vmlab|debian-root)$|qemu-system"
# These parts and jobs share packages, measure times, or run several labs themselves.
ALONE_PARTS = ("portable", "deadlines", "chaos")
ALONE_JOBS = ("postgresql", "postgresql-stale-unrecorded", "postgresql-old-record-trusted", "fencing-test_patience",
              "fencing-test_two_node_bench", "clients-test_remote_load")


def checks_of(part: str, scripts: Scripts) -> Iterator[Check]:
    if part in UNDIVIDED:
        yield Check(part, Job(part, [sys.executable, RUNNER, *UNDIVIDED[part]], results.of_script, 6 * 3600),
                    reads_suite=part in READ_SUITE)
        return
    planned = [(stage, job) for stage in run.plan_parts([part]).stages for job in stage.jobs()]
    builds = [job for _, job in planned if job.count is results.of_build]
    for stage, job in planned:
        name = job.name if job.name.startswith(part) else f"{part}-{job.name}"
        if job in builds or name in ALWAYS_SKIPPED:
            continue
        used = scripts.used_by(job.command)
        alone = part in ALONE_PARTS or name in ALONE_JOBS or scripts.mention(HAS_GUESTS, used)
        needed = tuple(build for build in builds if build.name != "build-previous" or "tests/lab/previous_release.py" in used)
        # A job takes longer beside others, or if it is the first to install its packages.
        yield Check(part, dataclasses.replace(job, name=name, timeout=2 * job.timeout), needed,
                    1 if alone else max(stage.at_once, CORES), reads_all=part in READ_ALL, reads_suite=part in READ_SUITE,
                    draws_seeds=name in DRAW_SEEDS)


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
    parser.add_argument("parts", nargs="*", metavar="PART", help=f"only these parts, in this order: {' '.join(parts)}")
    parser.add_argument("--status", action="store_true", help="show each part with its commit, and run nothing")
    parser.add_argument("--json", action="store_true", help="as --status, but in JSON and with each job")
    parser.add_argument("--exact", action="store_true", help="count only passes on HEAD")
    options = parser.parse_intermixed_args()
    asked = list(dict.fromkeys(options.parts or parts))
    for part in asked:
        if part in WITHIN:
            parser.error(f"{part} runs within the part {WITHIN[part]}")
        if part not in parts:
            parser.error(f"{part} is not a part of the release test; there are: {' '.join(parts)}")
    chosen = [check for part in asked for check in checks if check.part == part]
    exit_on_signals()
    try:
        record = Record(scripts)
        if not (options.status or options.json):
            run_due(record, chosen, options.exact)
        report = Report(record, chosen, options.exact, [part for part in parts if part not in asked], [*OUTSIDE, *ALWAYS_SKIPPED])
    except history.GitError as error:
        sys.exit(f"./dev test release: {error}")
    print(report.as_json() if options.json else "\n".join(report.lines()))
    return 0 if report.passed else 1


if __name__ == "__main__":
    ours = Scripts(ROOT)
    sys.exit(main(ours, all_checks(ours)))

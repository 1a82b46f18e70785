"""Runs the jobs that are due for a release, and records each result that is known to belong to HEAD."""
import dataclasses
import fcntl
import os
import pathlib
import re
import shutil
import subprocess
import sys
from typing import Callable

from . import history, results
from .jobs import CORES, Job, Runner, Stage
from .release_packages import PACKAGES
from .release_record import Check, Lane, Record, State

# Variables that substitute programs, build them differently, or choose among the cases.
SUBSTITUTING = re.compile(r"(SYSTOLE|LVS|GTEST)_.*|LD_(PRELOAD|LIBRARY_PATH)|(CPP|CXX|LD)FLAGS|\w+SAN_OPTIONS|PYTHONOPTIMIZE")
HARMLESS = ("SYSTOLE_SUITE", "SYSTOLE_LAB_DIR", "SYSTOLE_TEST_LOG")
PLACES_PER_CORE = 3  # A test with real daemons mostly waits, and takes one place.


def uncommitted(root: pathlib.Path) -> list[str]:
    return history.git("--no-optional-locks", "status", "--porcelain", "--untracked-files=normal", root=root)


def install_packages(root: pathlib.Path) -> None:
    """From now on this machine's root stays as it is, because the guests of any job may see it."""
    if subprocess.run([root / "tests/testbeds/install-packages", *PACKAGES], check=False).returncode != 0:
        sys.exit("./dev test release: the packages of its jobs could not be installed")
    os.environ["INSTALL_PACKAGES_FORBIDDEN"] = "1"


def write_times(root: pathlib.Path) -> dict[str, int]:
    """They also show a change that has been undone."""
    return {name: (root / name).lstat().st_mtime_ns for name in history.git("ls-files", root=root)}


class RecordingRunner(Runner):
    def __init__(self, record: Record, checks: list[Check]) -> None:
        super().__init__(record.root / "build" / "test-logs" / "release")
        self.kept, self.times = record, write_times(record.root)
        self.changed: list[str] = []
        self.checks = {check.job.name: check for check in checks}
        self.late: list[Check] = []

    def run_job(self, job: Job, background: bool) -> bool:
        if job.name in self.checks and self.checks[job.name].draws_seeds and not self.interrupted:
            job = dataclasses.replace(job, command=[*job.command, "--first", self.kept.first_seed(job)])
        return super().run_job(job, background)

    def changes(self) -> list[str]:
        root = self.kept.root
        if history.git("rev-parse", "HEAD", root=root) != [self.kept.head]:
            return ["HEAD"]
        return uncommitted(root) or [name for name, time in write_times(root).items() if time != self.times.get(name)]

    def record(self, job: Job, counts: results.Counts, ending: str, seconds: float) -> None:
        self.changed = self.changed or self.changes()
        if self.changed:
            self.interrupted = True  # No further job begins, because the built programs may be another tree's.
        if self.interrupted:
            print(f"     {job.name} is not recorded, and is due in the next run", flush=True)
            return
        ran = counts.passed or counts.skipped or job.count is results.of_build
        complete = ran and all(case.endswith(results.BY_DESIGN) for case in counts.skipped)
        state = State.FAILED if counts.failed else State.PASSED if complete else State.INCOMPLETE
        check = self.checks.get(job.name)  # A build has none.
        if check and check.has_deadlines and state is State.PASSED and results.missed_a_deadline(self.log_of(job.name)):
            state = State.LATE
            self.late.append(check)
            print(f"     {job.name} missed a deadline, and will be repeated alone", flush=True)
        self.kept.add(check.job if check else job, state, counts, seconds, self.log_of(job.name))
        super().record(job, counts, ending, seconds)

    def show_summary(self, stages: list[Stage]) -> None:
        print()  # The report of all sittings follows instead.


def build_stages(checks: list[Check]) -> dict[str, Stage]:
    """The builds that shared jobs need come first. The others follow in the background, one at a time."""
    stages: dict[str, Stage] = {}
    for check in sorted(checks, key=lambda check: check.lane is not Lane.SHARED):
        for number, build in enumerate(check.builds):
            if build.name not in stages:
                needs = tuple(stages[earlier.name] for earlier in check.builds[:number])
                stages[build.name] = Stage(build.name, [build].copy, needs, background=check.lane is not Lane.SHARED,
                                           after=tuple(stages.values()))
    return stages


def stages_of(checks: list[Check], late: list[Check], overlap: bool, guest_jobs: int) -> list[Stage]:
    """The jobs of all parts, lane by lane. `late` grows while they run, and its jobs are repeated last."""
    builds = build_stages(checks)

    def built(among: list[Check]) -> list[Job]:
        return [check.job for check in among if all(builds[build.name].succeeded for build in check.builds)]

    def jobs_in(lane: Lane) -> Callable[[], list[Job]]:
        chosen = [check for check in checks if check.lane is lane and check not in late and check.job not in check.builds]
        return lambda: built(chosen)

    def repetitions() -> list[Job]:
        return [dataclasses.replace(job, environment=job.environment | {"SYSTOLE_DEADLINES": "1"}) for job in built(late)]

    background = Stage("background", jobs_in(Lane.BACKGROUND), background=True, after=tuple(builds.values()))
    # It comes after the builds, because guests also see the build directories.
    guests = Stage("guests", jobs_in(Lane.GUESTS), at_once=guest_jobs, after=tuple(builds.values()), own_lane=overlap)
    return [*builds.values(), background,
            Stage("shared", jobs_in(Lane.SHARED), at_once=PLACES_PER_CORE * CORES),
            guests,
            Stage("alone", jobs_in(Lane.ALONE), at_once=1, after=(background, guests)),
            Stage("late", repetitions, at_once=1)]


def run_due(record: Record, checks: list[Check], exact: bool, overlap: bool, guest_jobs: int) -> None:
    if os.geteuid() != 0:
        sys.exit("./dev test release: run it as root, because many cases are skipped otherwise")
    if names := sorted(name for name in os.environ if SUBSTITUTING.fullmatch(name) and name not in HARMLESS):
        sys.exit(f"./dev test release: unset {', '.join(names)}. Only this commit's own programs and all of its cases count")
    if files := uncommitted(record.root):
        sys.exit("\n".join(["./dev test release: results are recorded for a commit. Commit or remove these changes:", *files]))
    record.directory.mkdir(exist_ok=True)
    with open(record.directory / "lock", "w") as lock:
        try:
            fcntl.flock(lock, fcntl.LOCK_EX | fcntl.LOCK_NB)
        except BlockingIOError:
            sys.exit("./dev test release: it is already running in a worktree of this repository. --status shows how far it is")
        shutil.rmtree(record.root / "build" / "commit-packages", ignore_errors=True)  # They may have been built with other flags.
        runner = RecordingRunner(record, checks)
        standings = record.standings(checks, exact)
        due = [standing.check for standing in standings if standing.state is not State.PASSED]
        runner.late = [standing.check for standing in standings if standing.state is State.LATE]
        readers = [check.job.name for check in due if check.reads_suite]
        if readers and not os.path.isdir(os.environ.get("SYSTOLE_SUITE", "")):
            sys.exit(f"./dev test release: SYSTOLE_SUITE must name the directory of the scheduler cases for {', '.join(readers)}")
        failed_builds = [build.check for build in record.builds(checks) if build.state is State.FAILED]
        print(f"{len(due)} of {len(checks)} jobs are due on {record.head[:8]}.", flush=True)
        if due or failed_builds:
            install_packages(record.root)
        runner.run(stages_of(due + failed_builds, runner.late, overlap, guest_jobs))
    if runner.changed:
        sys.exit("\n".join(["./dev test release: stopped, with the earlier results kept, because this changed during a job:",
                            *runner.changed]))

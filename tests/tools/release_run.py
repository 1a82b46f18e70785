"""Runs the jobs that are due for a release, and records each result that is known to belong to HEAD."""
import collections
import dataclasses
import fcntl
import os
import pathlib
import re
import sys

from . import history, results
from .jobs import Job, Runner, Stage
from .release_record import Check, Record, State

# Variables that substitute programs, build them differently, or choose among the cases.
SUBSTITUTING = re.compile(r"(SYSTOLE|LVS|GTEST)_.*|LD_(PRELOAD|LIBRARY_PATH)|(CPP|CXX|LD)FLAGS|\w+SAN_OPTIONS|PYTHONOPTIMIZE")
HARMLESS = ("SYSTOLE_SUITE", "SYSTOLE_LAB_DIR", "SYSTOLE_TEST_LOG")


def uncommitted(root: pathlib.Path) -> list[str]:
    return history.git("--no-optional-locks", "status", "--porcelain", "--untracked-files=normal", root=root)


def write_times(root: pathlib.Path) -> dict[str, int]:
    """They also show a change that has been undone."""
    return {name: (root / name).lstat().st_mtime_ns for name in history.git("ls-files", root=root)}


class RecordingRunner(Runner):
    def __init__(self, record: Record, checks: list[Check]) -> None:
        super().__init__(record.root / "build" / "test-logs" / "release")
        self.kept, self.times = record, write_times(record.root)
        self.changed: list[str] = []
        self.campaigns = {check.job.name: check.job for check in checks if check.draws_seeds}

    def run_job(self, job: Job, background: bool) -> bool:
        if job.name in self.campaigns and not self.interrupted:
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
            print(f"     {job.name} is not recorded", flush=True)
            return
        ran = counts.passed or job.count is results.of_build
        complete = ran and all(case.endswith(results.BY_DESIGN) for case in counts.skipped)
        state = State.FAILED if counts.failed else State.PASSED if complete else State.INCOMPLETE
        self.kept.add(self.campaigns.get(job.name, job), state, counts, seconds, self.log_of(job.name))
        super().record(job, counts, ending, seconds)

    def show_summary(self, stages: list[Stage]) -> None:
        print()  # The report of all sittings follows instead.


def stages_of(checks: list[Check]) -> list[Stage]:
    """One part after the other, each preceded by the builds that it is the first to need."""
    groups = collections.defaultdict(list)
    for check in checks:
        groups[check.part, check.at_once].append(check)
    stages: list[Stage] = []
    builds: dict[str, Stage] = {}
    for (part, at_once), group in groups.items():
        needs: list[Stage] = []
        for name, build in {build.name: build for check in group for build in check.builds}.items():
            if name not in builds:
                builds[name] = Stage(name, [build].copy, tuple(needs))
                stages.append(builds[name])
            needs.append(builds[name])
        stages.append(Stage(part, [check.job for check in group if check.job not in check.builds].copy, tuple(needs), at_once))
    return stages


def run_due(record: Record, checks: list[Check], exact: bool) -> None:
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
        runner = RecordingRunner(record, checks)
        due = [standing.check for standing in record.standings(checks, exact) if standing.state is not State.PASSED]
        readers = [check.job.name for check in due if check.reads_suite]
        if readers and not os.path.isdir(os.environ.get("SYSTOLE_SUITE", "")):
            sys.exit(f"./dev test release: SYSTOLE_SUITE must name the directory of the scheduler cases for {', '.join(readers)}")
        failed_builds = [build.check for build in record.builds(checks) if build.state is State.FAILED]
        print(f"{len(due)} of {len(checks)} jobs are due on {record.head[:8]}.", flush=True)
        runner.run(stages_of(due + failed_builds))
    if runner.changed:
        sys.exit("\n".join(["./dev test release: stopped, with the earlier results kept, because this changed during a job:",
                            *runner.changed]))

"""The record of ./dev test release: how each job has ended on which commit, and which of that holds for HEAD."""
import collections
import dataclasses
import enum
import json
import os
import pathlib
import random
import shlex
import shutil
import sys
import time
from typing import Iterator, Optional

from . import history
from .jobs import Job
from .results import Counts, of_build
from .touched import Scripts, Subject


class State(str, enum.Enum):
    """The worst comes first."""
    FAILED = "failed"
    INCOMPLETE = "incomplete"  # No case ran, or one was skipped other than by design.
    LATE = "late"  # It has passed beside other jobs but missed a deadline, and is to be repeated alone.
    DUE = "due"
    PASSED = "passed"


class Lane(enum.Enum):
    """What may run beside a job."""
    BACKGROUND = enum.auto()  # It has no real clock, and takes the processor time that the others leave.
    SHARED = enum.auto()  # It runs beside other shared jobs.
    GUESTS = enum.auto()  # The background runs beside it, and as many jobs of its own lane as --guests allows.
    ALONE = enum.auto()


@dataclasses.dataclass
class Check:
    """A job that a release must pass."""
    part: str
    job: Job
    builds: tuple[Job, ...] = ()  # Each needs those before it.
    lane: Lane = Lane.SHARED
    default: bool = False  # Every change of the product touches it.
    has_deadlines: bool = False
    reads_all: bool = False  # Every file touches it.
    reads_suite: bool = False  # It needs SYSTOLE_SUITE.
    draws_seeds: bool = False  # It plays new seeds, unless --first names one.

    @property
    def subject(self) -> Subject:
        return Subject(self.part, self.default, self.job.command)


@dataclasses.dataclass
class Entry:
    call: str
    commit: str
    state: State
    passed: int
    skipped: list[str]
    seconds: int
    log: str  # Only a failed job's log is kept.

    def __post_init__(self) -> None:
        self.state = State(self.state)


@dataclasses.dataclass
class Flake:
    """Nothing that touches the job has changed between these two runs."""
    failed: Entry
    passed: Entry


@dataclasses.dataclass
class Standing:
    """A job's entries that hold for HEAD. The last one decides."""
    check: Check
    entries: list[Entry]
    flakes: list[Flake]  # Of all commits.

    @property
    def state(self) -> State:
        return self.entries[-1].state if self.entries else State.DUE


def call_of(job: Job) -> str:
    """What identifies a job: with other arguments or variables it is another one."""
    return shlex.join([*(f"{name}={value}" for name, value in sorted(job.environment.items())),
                       *("python3" if word == sys.executable else word for word in job.command)])


class Record:
    """One line of JSON for each job that has ended, in the directory that all worktrees share."""

    def __init__(self, scripts: Scripts) -> None:
        self.scripts, self.root = scripts, scripts.root
        common, self.head = history.git("rev-parse", "--git-common-dir", "HEAD", root=self.root)
        self.directory = self.root / common / "release-tests"
        self.file = self.directory / "record.jsonl"
        self.differences: dict[tuple[str, str], Optional[set[str]]] = {}

    def seed_file(self, job: Job) -> pathlib.Path:
        """It exists from a campaign's start until its pass, because an interrupted campaign may have had a failed round too."""
        return self.directory / f"{job.name}.seed"

    def first_seed(self, job: Job) -> str:
        file = self.seed_file(job)
        if not file.exists() or not file.read_text():  # A crash may have left it empty.
            file.write_text(str(random.randrange(10**6, 10**9)))
        return file.read_text()

    def add(self, job: Job, state: State, counts: Counts, seconds: float, log: pathlib.Path) -> None:
        kept = shutil.copy(log, self.directory / f"{job.name}.{time.time_ns()}.log") if state is State.FAILED else ""
        entry = Entry(call_of(job), self.head, state, counts.passed, counts.skipped, round(seconds), str(kept))
        with open(self.file, "ab+") as file:
            file.seek(0)
            file.truncate(file.read().rfind(b"\n") + 1)  # A crash may have left a part of a line.
            file.write(json.dumps(dataclasses.asdict(entry)).encode() + b"\n")
            file.flush()
            os.fsync(file.fileno())
        if state is State.PASSED:
            self.seed_file(job).unlink(missing_ok=True)

    def entries(self) -> list[Entry]:
        entries = []
        for number, line in enumerate(self.file.read_bytes().split(b"\n")[:-1] if self.file.exists() else [], 1):
            try:
                entries.append(Entry(**json.loads(line)))
            except (TypeError, ValueError) as error:
                sys.exit(f"./dev test release: line {number} of {self.file} is damaged ({error}). Mend it, or remove the file")
        return entries

    def version(self, commit: str) -> list[str]:
        """The line of CMakeLists.txt that has the project's version."""
        return [line for line in history.git("show", f"{commit}:CMakeLists.txt", root=self.root) if line.startswith("project(")]

    def difference(self, old: str, new: str) -> Optional[set[str]]:
        """The files that differ. None means that no pass carries over: the commits are of two releases, or one is gone."""
        try:
            files = set(history.git("diff", "--name-only", "--no-renames", old, new, "--", root=self.root))
            return None if "CMakeLists.txt" in files and self.version(old) != self.version(new) else files
        except history.GitError:
            return None

    def untouched(self, check: Check, old: str, new: str) -> bool:
        """Whether nothing that differs between these commits touches the job."""
        if old == new:
            return True
        if (old, new) not in self.differences:
            self.differences[old, new] = self.difference(old, new)
        files = self.differences[old, new]
        return files is not None and not (files if check.reads_all else self.scripts.made_due(check.subject, files))

    def flakes(self, check: Check, runs: list[Entry]) -> Iterator[Flake]:
        for number, run in enumerate(runs):
            passes = (later for later in runs[number:]
                      if later.state is State.PASSED and self.untouched(check, run.commit, later.commit))
            if run.state is State.FAILED and (passed := next(passes, None)):
                yield Flake(run, passed)

    def standing(self, check: Check, runs: list[Entry], exact: bool) -> Standing:
        holding = [run for run in runs if self.untouched(check, run.commit, self.head)
                   and (not exact or run.commit == self.head or run.state is not State.PASSED)]
        if holding and holding[-1].state is State.PASSED and self.seed_file(check.job).exists():
            holding = []  # That pass was with other seeds.
        if check.job.count is of_build:
            holding = holding or runs[-1:]  # Every commit touches a build, but need not make a job due that repeats it.
        return Standing(check, holding, list(self.flakes(check, runs)))

    def standings(self, checks: list[Check], exact: bool) -> list[Standing]:
        runs = collections.defaultdict(list)
        for entry in self.entries():
            runs[entry.call].append(entry)
        return [self.standing(check, runs[call_of(check.job)], exact) for check in checks]

    def builds(self, checks: list[Check]) -> list[Standing]:
        """The builds that these jobs need. Each is the last of its own `builds`."""
        builds = {build.name: Check(build.name, build, check.builds[:number], reads_all=True)
                  for check in checks for number, build in enumerate(check.builds, 1)}
        return self.standings(list(builds.values()), exact=False)

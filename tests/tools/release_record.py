"""The record of ./dev test release: how each job has ended on which commit, and which of that holds for HEAD."""
import dataclasses
import enum
import json
import os
import pathlib
import shlex
import shutil
import sys
import time
from typing import Optional

from . import history
from .jobs import Job
from .results import Counts
from .touched import Scripts


class State(str, enum.Enum):
    """The worst comes first."""
    FAILED = "failed"
    SKIPPED = "skipped"  # No case ran.
    DUE = "due"
    PASSED = "passed"


@dataclasses.dataclass
class Check:
    """A job that a release must pass."""
    part: str
    job: Job
    builds: tuple[Job, ...] = ()  # Each needs those before it.
    at_once: int = 1  # How many jobs of its part may run together.
    reads_all: bool = False  # Every file touches it.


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
class Standing:
    """A job's entries that hold for HEAD. The last one decides."""
    check: Check
    entries: list[Entry]

    @property
    def state(self) -> State:
        return self.entries[-1].state if self.entries else State.DUE

    @property
    def flakes(self) -> list[Entry]:
        return [entry for entry in self.entries if entry.state is State.FAILED and self.state is State.PASSED]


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
        self.differences: dict[str, Optional[set[str]]] = {}

    def add(self, job: Job, state: State, counts: Counts, seconds: float, log: pathlib.Path) -> None:
        kept = shutil.copy(log, self.directory / f"{job.name}.{time.time_ns()}.log") if state is State.FAILED else ""
        entry = Entry(call_of(job), self.head, state, counts.passed, counts.skipped, round(seconds), str(kept))
        with open(self.file, "ab+") as file:
            file.seek(0)
            file.truncate(file.read().rfind(b"\n") + 1)  # A crash may have left a part of a line.
            file.write(json.dumps(dataclasses.asdict(entry)).encode() + b"\n")
            file.flush()
            os.fsync(file.fileno())

    def entries(self) -> list[Entry]:
        entries = []
        for number, line in enumerate(self.file.read_bytes().split(b"\n")[:-1] if self.file.exists() else [], 1):
            try:
                entries.append(Entry(**json.loads(line)))
            except (TypeError, ValueError) as error:
                sys.exit(f"./dev test release: line {number} of {self.file} is damaged ({error}). Mend it, or remove the file")
        return entries

    def holds(self, commit: str, check: Check) -> bool:
        """Whether nothing that differs between this commit and HEAD touches the job."""
        if commit not in self.differences:
            try:
                self.differences[commit] = set(history.git("diff", "--name-only", "--no-renames", commit, self.head, "--",
                                                           root=self.root))
            except history.GitError:  # The commit no longer exists.
                self.differences[commit] = None
        files = self.differences[commit]
        return files is not None and not (files if check.reads_all else self.scripts.possibly_touched(check.job.command, files))

    def standings(self, checks: list[Check], exact: bool) -> list[Standing]:
        entries = [entry for entry in self.entries() if not exact or entry.commit == self.head or entry.state is State.FAILED]
        return [Standing(check, [entry for entry in entries if entry.call == call and self.holds(entry.commit, check)])
                for check in checks for call in [call_of(check.job)]]

"""What ./dev test release says about the record, as text or as JSON."""
import collections
import dataclasses
import json
from typing import Iterator

from .release_record import Check, Record, Standing, State
from .release_run import uncommitted
from .results import BY_DESIGN


def state_of(jobs: list[Standing]) -> State:
    return min((job.state for job in jobs), key=list(State).index)


def passes_of(jobs: list[Standing]) -> dict[str, list[str]]:
    """The names of the jobs that have passed, by commit."""
    names = collections.defaultdict(list)
    for job in jobs:
        if job.state is State.PASSED:
            names[job.entries[-1].commit].append(job.check.job.name)
    return dict(names)


def remarks_on(job: Standing) -> Iterator[str]:
    name = job.check.job.name
    if job.state is State.FAILED:
        yield f"failed: {name} on {job.entries[-1].commit[:8]}: {job.entries[-1].log}"
    if job.state is State.INCOMPLETE:
        missing = [case for case in job.entries[-1].skipped if not case.endswith(BY_DESIGN)]
        yield f"incomplete: {name} skipped {'; '.join(missing)}" if missing else f"incomplete: {name} ran no case"
    if job.state is State.LATE:
        yield f"late: {name} missed a deadline, and has not yet been repeated alone"
    for flake in job.flakes:
        yield f"flake: {name} failed on {flake.failed.commit[:8]} and then passed on {flake.passed.commit[:8]}: {flake.failed.log}"


def described(job: Standing) -> dict[str, object]:
    return {"name": job.check.job.name, "state": job.state, "commit": job.entries[-1].commit if job.entries else None,
            "flakes": list(map(dataclasses.asdict, job.flakes)), "runs": list(map(dataclasses.asdict, job.entries))}


class Report:
    def __init__(self, record: Record, checks: list[Check], exact: bool, unasked: list[str], outside: list[str]) -> None:
        self.head, self.unasked, self.outside = record.head, unasked, outside
        self.jobs = record.standings(checks, exact)
        self.parts = {check.part: [job for job in self.jobs if job.check.part == check.part] for check in checks}
        self.builds = record.builds(checks)
        self.dirty = bool(uncommitted(record.root))
        built = all(build.state is not State.FAILED for build in self.builds)
        self.passed = state_of(self.jobs) is State.PASSED and built and not self.dirty

    def as_json(self) -> str:
        parts = {part: {"state": state_of(jobs), "commits": list(passes_of(jobs)), "jobs": list(map(described, jobs))}
                 for part, jobs in self.parts.items()}
        return json.dumps({"commit": self.head, "passed": self.passed, "dirty": self.dirty, "parts": parts,
                           "builds": [described(build) for build in self.builds if build.entries],
                           "not_asked_for": self.unasked, "outside": self.outside}, indent=2)

    def lines(self) -> Iterator[str]:
        everything = self.builds + self.jobs
        skipped = [f"skipped: {job.check.job.name}: {case}" for job in self.jobs if job.entries for case in job.entries[-1].skipped]
        yield from skipped
        yield f"{'part':<18}{'state':<11}{'passed':>7}  on"
        for part, jobs in self.parts.items():
            share = f"{sum(job.state is State.PASSED for job in jobs)}/{len(jobs)}"
            yield f"{part:<18}{state_of(jobs).value:<11}{share:>7}  {' '.join(commit[:8] for commit in passes_of(jobs))}".rstrip()
        for part, jobs in self.parts.items():
            due = [job.check.job.name for job in jobs if job.state is State.DUE]
            if 0 < len(due) < len(jobs):
                yield f"due in {part}: {' '.join(due)}"
        for job in everything:
            yield from remarks_on(job)
        yield f"Outside the release test: {' '.join(self.outside)}"
        if self.dirty:
            yield "The tree has uncommitted changes, for which these results do not hold."
        passes = passes_of(self.jobs)
        here = len(passes.pop(self.head, []))
        for commit in passes:
            yield f"Passed on {commit[:8]}, and still valid: {' '.join(self.passed_on(commit))}"
        subject = f"The selection ({' '.join(self.parts)})" if self.unasked else "The release test"
        yield (f"{subject} has {'passed' if self.passed else 'NOT passed'} for {self.head[:8]}: of {len(self.jobs)} jobs, "
               f"{here} passed on this commit and {sum(map(len, passes.values()))} on another. "
               f"Flakes: {sum(bool(job.flakes) for job in everything)}. Skipped cases: {len(skipped)}.")

    def passed_on(self, commit: str) -> Iterator[str]:
        """Whole parts by their names. Of the others, a few jobs are named and more are counted."""
        for part, jobs in self.parts.items():
            names = passes_of(jobs).get(commit, [])
            yield from [part] if len(names) == len(jobs) else names if len(names) < 6 else [f"{part} ({len(names)} jobs)"]

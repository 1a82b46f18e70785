"""Reads how many test cases passed, failed and were skipped from what a test program left behind."""
import dataclasses
import pathlib
import re
from xml.etree import ElementTree

WARNING = re.compile(r": warning: .*\[-W")  # Of a compiler.
BY_DESIGN = " (by design)"  # It ends the reason for skipping a case that does not apply. A release allows no other skip.
MISSED = " (missed)"  # It ends the line of a measured time that is over its deadline.


@dataclasses.dataclass
class Counts:
    passed: int = 0
    failed: int = 0
    skipped: list[str] = dataclasses.field(default_factory=list)  # Each is "case: reason".

    def __str__(self) -> str:
        return f"{self.passed} passed, {self.failed} failed, {len(self.skipped)} skipped"


def excerpt(log: pathlib.Path) -> list[str]:
    """What to show of a failed job: its first failed step with what follows, and the end of its log."""
    lines = log.read_text(errors="replace").splitlines()
    end = max(0, len(lines) - 60)
    first = next((number for number, line in enumerate(lines[:end]) if line.startswith("FAIL ") or WARNING.search(line)), None)
    if first is None:
        return lines[end:]
    return lines[first:] if first + 30 >= end else lines[first:first + 30] + ["..."] + lines[end:]


def of_build(succeeded: bool, log: pathlib.Path) -> Counts:
    """A build is not a test case, but its failure counts as one. So does a warning, which does not stop the release build."""
    return Counts(failed=int(not succeeded or bool(WARNING.search(log.read_text(errors="replace")))))


def of_command(succeeded: bool, _log: pathlib.Path) -> Counts:
    """A command that is one test case."""
    return Counts(int(succeeded), int(not succeeded))


def of_script(succeeded: bool, log: pathlib.Path) -> Counts:
    """A program that prints "skipped: CASE: REASON" for each skip and ends with "N passed, N failed[, N skipped]"."""
    output = log.read_text(errors="replace")
    closing = re.findall(r"^(\d+) passed, (\d+) failed(?:, (\d+) skipped)?", output, re.M)
    if not closing:
        return Counts(failed=1)
    passed, failed, skipped = (int(number or 0) for number in closing[-1])
    named = re.findall(r"^skipped: (.*)", output, re.M)
    return Counts(passed, failed or int(not succeeded), (named + ["a case that gave no name"] * skipped)[:skipped])


def missed_a_deadline(log: pathlib.Path) -> bool:
    return any(line.endswith(MISSED) for line in log.read_text(errors="replace").splitlines())


def gtest_report(log: pathlib.Path) -> pathlib.Path:
    """Where GoogleTest writes its XML report for the job with this log."""
    return log.with_suffix(".xml")


def of_gtest(succeeded: bool, log: pathlib.Path) -> Counts:
    """A command that ctest knows: a GoogleTest program, or else one test case."""
    try:
        cases = list(ElementTree.parse(gtest_report(log)).iter("testcase"))
    except (OSError, ElementTree.ParseError):
        return of_command(succeeded, log)
    counts = Counts()
    for case in cases:
        name, skip = f"{case.get('classname')}.{case.get('name')}", case.find("skipped")
        if case.find("failure") is not None:
            counts.failed += 1
        elif skip is not None:
            reason = " ".join(skip.get("message", "").splitlines()[1:])  # The first line is the place in the source.
            counts.skipped.append(f"{name}: {reason or 'no reason given'}")
        elif case.get("status") == "notrun":
            counts.skipped.append(f"{name}: disabled")
        else:
            counts.passed += 1
    counts.failed = counts.failed or int(not succeeded)  # A sanitizer may report a leak after the last case.
    return counts

#!/usr/bin/env python3
"""A violated invariant fails a test that would otherwise pass."""
import contextlib
import os
import pathlib
import subprocess
import sys

from lab import invariants, process
from lab.harness import LabError, expect, main, wait_for

VIOLATION = "invariant violated on n1: the test has planted it"


def wait_for_start(lab, number):
    wait_for(lambda: lab.log("n1").count("node n1 (id 1) of cluster") == number, 60, f"start {number} of the daemon")


def violate(lab):
    """Writes as the daemon would, to the file that it holds open. invariant_watch_test.cc tests the daemon's own write."""
    daemon = next(pid for pid in process.descendants(lab.pid("n1")) if process.name(pid) == "systoled")
    for descriptor in pathlib.Path(f"/proc/{daemon}/fd").iterdir():
        with contextlib.suppress(FileNotFoundError):
            if descriptor.samefile(lab.shared(invariants.FILE)):
                with descriptor.open("a") as file:
                    print(VIOLATION, file=file)


def restarts_after_a_violation(suite):
    with suite.laboratory(1) as lab, suite.step("the node is back after a power loss"):
        wait_for_start(lab, 1)
        violate(lab)
        lab.kill("n1")
        lab.start("n1")
        wait_for_start(lab, 2)


def expects_an_error(suite):
    with contextlib.suppress(LabError):
        restarts_after_a_violation(suite)


def play(scenario, **environment):
    program = f"import test_invariants as test; test.main('violating', test.{scenario.__name__})"
    return subprocess.run([sys.executable, "-c", program], cwd=os.path.dirname(os.path.abspath(__file__)), text=True,
                          env=os.environ | environment, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, check=False)


def violations(suite):
    for scenario, sentence in ((restarts_after_a_violation, "whose steps all pass"), (expects_an_error, "that expects an error")):
        with suite.step(f"a violation before a power loss fails a test {sentence}"):
            done = play(scenario)
            expect(done.returncode == 1 and VIOLATION in done.stdout and "1 passed, 1 failed" in done.stdout, done.stdout)
    with suite.step("the daemons of a benchmark do not check"):
        done = play(restarts_after_a_violation, SYSTOLE_BENCHMARK="1")
        expect(done.returncode == 0 and "1 passed, 0 failed" in done.stdout, done.stdout)


if __name__ == "__main__":
    main("invariants", violations)

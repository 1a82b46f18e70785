"""What all test scripts share: steps that are counted, a lab of their own, and what is shown when a step fails.

Each test_*.py is a program: test_x.py [--repeat N] [--only TEXT]. It ends with "N passed, N failed, N skipped".
"""
import argparse
import contextlib
import functools
import os
import sys
import time
import traceback

from tools.results import BY_DESIGN, MISSED

from . import accounts, files, invariants, web  # noqa: F401
from .client import Lab, LabError, binaries, end_orderly
from .cluster_view import FENCING, Cluster, WaitError, wait_for  # noqa: F401
from .watch import Watch  # noqa: F401

LOG_LINES = 25


class Failed(Exception):
    """A step failed, and was reported."""


def expect(condition, what):
    if not condition:
        raise LabError(what)


def deadline(seconds, limit, what):
    """A time that depends on the machine's speed. A miss fails only in ./dev test deadlines, and when a release repeats it."""
    print(f"     {what} {seconds:.3f} s (deadline: {limit} s){'' if seconds < limit else MISSED}", flush=True)
    if os.environ.get("SYSTOLE_DEADLINES"):
        expect(seconds < limit, f"{what} {seconds:.3f} s, which is not below {limit} s")


def own_ring(what):
    """Marks a scenario that is skipped over Corosync (./dev test corosync), because it tests `what` of Systole's ring."""
    def mark(scenario):
        @functools.wraps(scenario)
        def run(suite, *arguments):
            if os.environ.get("SYSTOLE_LAB_PROVIDER") == "corosync":
                return suite.skip(scenario.__name__, f"it tests {what} of Systole's own ring", by_design=True)
            return scenario(suite, *arguments)
        return run
    return mark


def rewrite(lab, change, nodes=None):
    """corosync.conf on the disks of `nodes`, or of all: `change(text)` is its new text."""
    for node in nodes or lab.names:
        path = lab.disk(node, "/etc/corosync/corosync.conf")
        with open(path, encoding="utf-8") as file:
            text = file.read()
        with open(path, "w", encoding="utf-8") as file:
            file.write(change(text))


def switched_off(lab, since=0.0):
    """The nodes whose power was cut by a fencing device, in order."""
    return [event["node"] for event in lab.events() if event["what"] == "off" and event["time"] >= since]


class Suite:
    def __init__(self, title):
        self.title, self.passed, self.failed, self.skipped, self.lab = title, 0, 0, [], None

    @contextlib.contextmanager
    def step(self, sentence):
        """One counted check. A failed one ends its scenario: the steps after it would tell nothing."""
        began = time.monotonic()
        try:
            yield
        except Exception as error:  # pylint: disable=broad-except
            self.failed += 1
            print(f"FAIL {sentence} ({time.monotonic() - began:.2f} s)\n     {error}", flush=True)
            if not isinstance(error, LabError):
                traceback.print_exc(file=sys.stdout)
            self.show_logs()
            raise Failed(sentence) from error
        self.passed += 1
        print(f"ok   {sentence} ({time.monotonic() - began:.2f} s)", flush=True)

    def skip(self, sentence, why, by_design=False):
        self.skipped.append(sentence)
        print(f"skipped: {sentence}: {why}{BY_DESIGN if by_design else ''}", flush=True)

    def show_logs(self):
        if self.lab is None or not self.lab.running():
            return
        for node in self.lab.names + getattr(self.lab, "remotes", []):
            for program in ("systole", "corosync"):
                if lines := self.lab.log(node, program).splitlines()[-LOG_LINES:]:
                    print(f"---- {node}'s log of {program}\n" + "\n".join(lines), flush=True)

    @contextlib.contextmanager
    def laboratory(self, count, options=None, **description):
        name = f"{self.title}-{os.getpid()}"
        self.lab = Lab.up(count, name=name, options=options, **description)
        try:
            yield self.lab
        finally:
            self.lab.down()
            self.lab = None

    def scenario(self, function, *arguments):
        """Runs it; a failure in it was counted by its step, or is counted here."""
        try:
            function(self, *arguments)
        except Failed:
            pass
        except Exception as error:  # pylint: disable=broad-except
            self.failed += 1
            print(f"FAIL {function.__name__}: {error}", flush=True)
            if not isinstance(error, LabError):
                traceback.print_exc(file=sys.stdout)


def main(title, *scenarios, needs_programs=True):
    arguments = argparse.ArgumentParser(description=title)
    arguments.add_argument("--repeat", type=int, default=1, metavar="N", help="run all of it N times")
    arguments.add_argument("--only", metavar="TEXT", help="only scenarios with TEXT in their name")
    arguments.add_argument("--scenario", metavar="NAME", help="only this scenario")
    arguments.add_argument("--except", dest="without", nargs="+", default=[], metavar="NAME", help="all but these scenarios")
    options = arguments.parse_args()
    end_orderly()
    suite = Suite(title)
    chosen = [s for s in scenarios if (options.only or "") in s.__name__ and options.scenario in (None, s.__name__)
              and s.__name__ not in options.without]
    unknown = set(options.without) - {s.__name__ for s in scenarios}
    if not chosen and os.geteuid() != 0:  # A script that needs root offers none of its scenarios to another user.
        suite.skip(title, "no such scenario runs without root")
    elif not chosen or (unknown and os.geteuid() == 0):
        arguments.error(f"{'no such scenario' if unknown else 'no scenario is chosen'}; there are: {' '.join(s.__name__ for s in scenarios)}")
    if needs_programs and not os.access(f"{binaries()}/systoled", os.X_OK):
        suite.skip(title, f"there is no systoled in {binaries()}: ./dev build")
        chosen = []
    for turn in range(options.repeat):
        if options.repeat > 1:
            print(f"== {turn + 1} of {options.repeat}", flush=True)
        for scenario in chosen:
            suite.scenario(scenario)
    if invariants.FOUND and not suite.failed:
        suite.failed = 1
        print(f"FAIL {invariants.FOUND[0]}")
    print(f"{suite.passed} passed, {suite.failed} failed, {len(suite.skipped)} skipped")
    sys.exit(1 if suite.failed else 0)

"""Runs the two crm_simulate programs: Systole's, and Debian's build of Pacemaker's, which is the reference."""
import functools
import os
import pathlib
import re
import subprocess
import tempfile
import xml.etree.ElementTree as ET

from documents import text_of
from history import BEGINNING
from lab.packages import pacemaker_environment
from lab.peer_results import PeerResults
from plans import Plan

NOW = "2026-03-04 12:00:00Z"
TIME_LIMIT = 300  # Seconds. It ends a program that hangs, and is no limit on speed.
TIMES = re.compile(r'(last-rc-change="|name="last-failure-[^"]*" value=")(\d+)')


class ProgramError(Exception):
    """A program failed, or gave a plan that cannot finish."""


class UnsafePlan(ProgramError):
    """crm_simulate --verify refused the plan."""


class Program:
    def __init__(self, path, environment=None):
        self.path, self.environment = path, {**os.environ, "TZ": "UTC", **(environment or {})}

    def says(self, option):
        return subprocess.run([self.path, option], env=self.environment, capture_output=True, text=True, check=True).stdout

    def run(self, text, output, *options, now=NOW):
        """Returns (what the program wrote to the file that the option `output` names, None), or (None, its complaint)."""
        with tempfile.TemporaryDirectory(prefix="systole-differential-") as directory:
            source, result = pathlib.Path(directory, "input"), pathlib.Path(directory, "result")
            source.write_text(text)
            try:
                done = subprocess.run([self.path, "-Q", "-t", now, "-x", source, output, result, *options], text=True,
                                      env={**self.environment, "TMPDIR": directory, "CIB_shadow_dir": directory},
                                      capture_output=True, timeout=TIME_LIMIT, check=False)
            except subprocess.TimeoutExpired:
                return None, f"crm_simulate did not end within {TIME_LIMIT} s"
            if done.returncode or not result.exists():
                return None, f"crm_simulate ended with {done.returncode}: {' '.join((done.stdout + done.stderr).split())[-300:]}"
            return result.read_text(), None

    def answer(self, text, output, *options, now=NOW):
        result, complaint = self.run(text, output, *options, now=now)
        if complaint:
            raise ProgramError(complaint)
        return result

    def plan(self, cib):
        plan = self.plan_of_text(text_of(cib))
        if not plan.can_finish:
            raise ProgramError("some actions of the plan wait for ever")
        return plan

    @functools.lru_cache(maxsize=64)
    def plan_of_text(self, text):
        return Plan(self.graph(text))


class Ours(Program):
    def __init__(self, directory):
        super().__init__(os.path.join(directory, "crm_simulate"))
        self.verifies = "--verify" in self.says("--help")  # Those of earlier releases do not.

    def graph(self, text):
        if not self.verifies:
            return self.answer(text, "-G", "--run")
        graph, complaint = self.run(text, "-G", "--run", "--verify")
        if complaint:
            self.answer(text, "-G", "--run")  # If this fails too, the fault is not one that the verifier found.
            raise UnsafePlan(complaint)
        return graph


class Reference(Program):
    def __init__(self, root, reuse=False):
        """`root` holds the unpacked packages. With `reuse`, an answer from an earlier run saves running the program."""
        super().__init__(f"{root}/usr/sbin/crm_simulate", pacemaker_environment(root))
        self.version = self.says("--version").splitlines()[0]
        self.kept = PeerResults("crm_simulate", [root, __file__]) if reuse else None

    def run(self, text, output, *options, now=NOW):
        run = functools.partial(super().run, text, output, *options, now=now)
        return self.kept.get((text, output, options, now), run, lambda answer: not answer[1]) if self.kept else run()

    def graph(self, text):
        # Loading the schema would take two thirds of the time. simulate() validates each cluster.
        return self.answer(re.sub(r'validate-with="[^"]*"', 'validate-with="none"', text, 1), "-G", "--run")

    def simulate(self, cib, *options):
        """The CIB that the reference leaves. It writes the real time there, which is replaced so that runs repeat exactly."""
        text = text_of(cib)
        known = {int(time) for _, time in TIMES.findall(text)}
        now = max(known, default=BEGINNING) + 1
        after = self.answer(text, "-O", *options)
        return ET.fromstring(TIMES.sub(lambda match: match[0] if int(match[2]) in known else f"{match[1]}{now}", after))

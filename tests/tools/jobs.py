"""Runs the builds and tests of ./dev test in two lanes, and prints progress and results.

Tests with real daemons mostly wait, but need the processor at once when they want it. So they run in the
foreground lane. Compilers and simulations, which only need processor time, run beside them in the background lane with
the lowest priority.
"""
import collections
import concurrent.futures
import contextlib
import dataclasses
import os
import pathlib
import re
import signal
import subprocess
import sys
import threading
import time
from typing import Callable, Iterable

from . import results

ROOT = pathlib.Path(__file__).resolve().parents[2]
PROGRESS_SECONDS = 30
CORES = len(os.sched_getaffinity(0))
# Where the kernel shares the processor between sessions first (autogroup), the session needs a low priority too.
IDLE = ["sh", "-c", '{ echo 19 >/proc/self/autogroup; } 2>/dev/null; exec chrt --idle 0 "$@"', "sh"]


@dataclasses.dataclass
class Job:
    name: str
    command: list[str]
    count: Callable[[bool, pathlib.Path], results.Counts] = results.of_command
    timeout: int = 3600  # Seconds. It ends a job that hangs, and is no limit on speed.
    environment: dict[str, str] = dataclasses.field(default_factory=dict)
    places: int = 1  # How many of its stage's `at_once` it takes.


@dataclasses.dataclass(eq=False)
class Stage:
    """Jobs that may run in any order. `jobs` is called once `needs` have succeeded and `after` have ended."""
    name: str
    jobs: Callable[[], Iterable[Job]]
    needs: tuple["Stage", ...] = ()
    at_once: int = CORES
    background: bool = False
    after: tuple["Stage", ...] = ()
    own_lane: bool = False
    ended: threading.Event = dataclasses.field(default_factory=threading.Event)
    succeeded: bool = False
    seconds: float = 0.0


class Runner:
    def __init__(self, logs: pathlib.Path) -> None:
        self.logs = logs
        self.total = results.Counts()
        self.began = time.monotonic()
        self.lock = threading.Lock()
        self.running: dict[str, subprocess.Popen[bytes]] = {}
        self.interrupted = False

    def run(self, stages: list[Stage]) -> results.Counts:
        """Each lane runs its stages in the order given; a stage comes after those that it needs."""
        self.logs.mkdir(parents=True, exist_ok=True)
        lanes = collections.defaultdict(list)
        for stage in stages:
            lanes[stage if stage.own_lane else stage.background].append(stage)
        with concurrent.futures.ThreadPoolExecutor(len(lanes) or 1) as pool:
            futures = [pool.submit(self.run_lane, lane) for lane in lanes.values()]
            try:
                while concurrent.futures.wait(futures, PROGRESS_SECONDS).not_done:
                    self.show_progress()
            finally:
                self.interrupt()
        for future in futures:
            future.result()
        self.show_summary(stages)
        return self.total

    def run_lane(self, stages: list[Stage]) -> None:
        try:
            for stage in stages:
                self.run_stage(stage)
                stage.ended.set()
        finally:
            for stage in stages:
                stage.ended.set()

    def run_stage(self, stage: Stage) -> None:
        for earlier in stage.after:
            earlier.ended.wait()
        for needed in stage.needs:
            needed.ended.wait()
            if not needed.succeeded:
                self.total.skipped.append(f"{stage.name}: {needed.name} failed")
                return
        began = time.monotonic()
        free, futures = threading.Semaphore(stage.at_once), []

        def run_and_free(job: Job, places: int) -> bool:
            try:
                return self.run_job(job, stage.background)
            finally:
                free.release(places)

        with concurrent.futures.ThreadPoolExecutor(stage.at_once) as pool:
            for job in stage.jobs():
                places = min(job.places, stage.at_once)
                for _ in range(places):
                    free.acquire()
                futures.append(pool.submit(run_and_free, job, places))
        stage.succeeded = all([future.result() for future in futures])
        stage.seconds = time.monotonic() - began

    def run_job(self, job: Job, background: bool) -> bool:
        log, began = self.log_of(job.name), time.monotonic()
        results.gtest_report(log).unlink(missing_ok=True)
        environment = os.environ | job.environment
        if job.count is results.of_gtest:
            environment["GTEST_OUTPUT"] = f"xml:{results.gtest_report(log)}"
        with self.lock, open(log, "wb") as out:
            if self.interrupted:
                return False
            process = self.running[job.name] = subprocess.Popen(
                (IDLE if background else []) + job.command, cwd=ROOT, env=environment, stdin=subprocess.DEVNULL, stdout=out,
                stderr=subprocess.STDOUT, start_new_session=True)
        timeout = job.timeout * (3 if background else 1)  # In the background it gets only the time that the others leave.
        try:
            ending = f"exit status {process.wait(timeout)}"
        except subprocess.TimeoutExpired:
            ending = f"did not end within {timeout} s"
            end(process)
        counts = job.count(process.returncode == 0, log)
        with self.lock:
            del self.running[job.name]
            self.record(job, counts, ending, time.monotonic() - began)
        return counts.failed == 0

    def log_of(self, name: str) -> pathlib.Path:
        return self.logs / f"{name}.log"

    def record(self, job: Job, counts: results.Counts, ending: str, seconds: float) -> None:
        self.total.passed += counts.passed
        self.total.failed += counts.failed
        self.total.skipped += [f"{job.name}: {case}" for case in counts.skipped]
        cases = "" if job.count is results.of_build else str(counts)
        print(f"{'FAIL' if counts.failed else 'ok  '} {job.name:<50} {cases:<34} {seconds:6.1f} s", flush=True)
        if counts.failed and not self.interrupted:
            log = self.log_of(job.name)
            print(f"---- {job.name}: {ending}; from {os.path.relpath(log, ROOT)}")
            print("\n".join(results.excerpt(log)), flush=True)

    def show_progress(self) -> None:
        with self.lock:
            jobs = [name + progress_in(self.log_of(name)) for name in self.running]
            print(f"     {(time.monotonic() - self.began) / 60:.1f} min: {', '.join(jobs)}", flush=True)

    def show_summary(self, stages: list[Stage]) -> None:
        print("\nminutes  part (* ran in the background, beside the others)")
        for stage in stages:
            print(f"{stage.seconds / 60:7.1f}  {stage.name}{' *' if stage.background else ''}")
        print(f"{(time.monotonic() - self.began) / 60:7.1f}  in all")
        print(f"{(os.times().children_user + os.times().children_system) / 60:7.1f}  of processor time, without labs and guests")
        for case in self.total.skipped:
            print(f"skipped: {case}")
        print(self.total)

    def interrupt(self) -> None:
        with self.lock:
            self.interrupted = True
            processes = list(self.running.values())
        for process in processes:
            end(process)


def exit_on_signals() -> None:
    """Lets Runner.run() end its jobs when this program is told to end."""
    for number in (signal.SIGINT, signal.SIGTERM, signal.SIGHUP):
        signal.signal(number, lambda received, _: sys.exit(128 + received))


def end(process: subprocess.Popen[bytes]) -> None:
    """Ends a job's process group. SIGTERM comes first, so that a test can take its lab down."""
    for number in (signal.SIGTERM, signal.SIGKILL):
        with contextlib.suppress(ProcessLookupError, subprocess.TimeoutExpired):
            os.killpg(process.pid, number)
            process.wait(30)


def progress_in(log: pathlib.Path) -> str:
    """How far a job is: its last "[done/all]", or the number of steps that passed."""
    output = log.read_text(errors="replace")
    if shares := re.findall(r"^\[(\d+/\d+)", output, re.M):
        return f" ({shares[-1]})"
    steps = len(re.findall(r"^ok ", output, re.M))
    return f" (step {steps + 1})" if steps else ""

"""Drives a campaign: its options and seeds, rounds side by side, their progress and logs, and the closing line."""
import argparse
import concurrent.futures
import os
import pathlib
import random
import subprocess
import sys
import threading
import time
from collections.abc import Callable, Sequence
from typing import NoReturn, TypeVar

from . import invariants, packages
from .client import LabError, binaries, end_orderly

PROGRESS_SECONDS = 30
BREAKDOWNS = (LabError, OSError, subprocess.SubprocessError)  # They end a round, and the campaign goes on.
Round = TypeVar("Round")
Result = TypeVar("Result")


def parser(name: str, description: str | None, rounds: object, jobs_per_core: int) -> argparse.ArgumentParser:
    """Has the options of every campaign. `rounds` is shown as the default of --rounds."""
    arguments = argparse.ArgumentParser(prog=f"./dev test {name}", description=description,
                                        formatter_class=argparse.RawDescriptionHelpFormatter)
    add = arguments.add_argument
    add("--rounds", type=int, metavar="N", help=f"so many seeds in a row (default: {rounds})")
    add("--first", type=int, metavar="SEED", help="the first of them (default: a new one)")
    add("--seed", type=int, nargs="+", action="extend", metavar="S", help="only these seeds")
    add("--jobs", type=int, default=jobs_per_core * len(os.sched_getaffinity(0)), metavar="J",
        help=f"rounds at once (default: {jobs_per_core} for each processor)")
    add("--keep", action="store_true", help="keep the logs of the rounds that pass, too")
    return arguments


def parse(arguments: argparse.ArgumentParser) -> argparse.Namespace:
    options = arguments.parse_args()
    if options.seed and (options.rounds is not None or options.first is not None):
        arguments.error("--seed cannot be combined with --rounds or --first")
    if options.jobs < 1 or (options.rounds is not None and options.rounds < 1):
        arguments.error("--jobs and --rounds must be 1 or more")
    if not os.access(f"{binaries()}/systoled", os.X_OK):
        arguments.error(f"there is no systoled in {binaries()}")
    return options


def first_seed(options: argparse.Namespace) -> int:
    return random.SystemRandom().randrange(10**6, 10**9) if options.first is None else options.first


def seeds(options: argparse.Namespace, rounds: int) -> list[int]:
    """`rounds` is the default of --rounds."""
    if options.seed:
        return list(dict.fromkeys(options.seed))
    first = first_seed(options)
    drawn = list(range(first, first + (options.rounds or rounds)))
    print(f"The seeds are {drawn[0]} to {drawn[-1]}.")
    return drawn


class Driver:
    """It serves one call of run(). A round must end soon once `interrupted` is set."""

    def __init__(self, logs: pathlib.Path, keep_all: bool) -> None:
        self.logs, self.keep_all, self.interrupted = logs, keep_all, threading.Event()

    def folder_for(self, name: str, failed: bool) -> pathlib.Path | None:
        """Where a round that has ended keeps its logs, or None if they are not wanted."""
        wanted = (self.keep_all or failed) and not self.interrupted.is_set()
        return self.logs / f"{name}-{time.strftime('%Y%m%d-%H%M%S')}" if wanted else None

    def run(self, rounds: Sequence[Round], jobs: int, play: Callable[[Round], Result],
            describe: Callable[[Result], list[str]]) -> list[Result]:
        """Prints the lines of each round as it ends, without the empty ones. The results are in the order of `rounds`."""
        def say(text: str) -> None:
            print(f"[{ended}/{len(rounds)}, {time.monotonic() - began:.0f} s] {text}", flush=True)

        print(f"Running {len(rounds)} rounds, up to {jobs} at once.", flush=True)
        ended, began, pool = 0, time.monotonic(), concurrent.futures.ThreadPoolExecutor(jobs)
        try:
            futures = [pool.submit(play, each) for each in rounds]
            waiting = set(futures)
            while waiting:
                done, waiting = concurrent.futures.wait(waiting, PROGRESS_SECONDS, concurrent.futures.FIRST_COMPLETED)
                for future in done:
                    ended += 1
                    say("\n     ".join(filter(None, describe(future.result()))))
                if not done:
                    say(f"{min(jobs, len(waiting))} rounds are running")
        finally:
            self.interrupted.set()
            pool.shutdown(cancel_futures=True)
        return [future.result() for future in futures]


def conclude(passed: int, failed: Sequence[str], skipped: Sequence[str] = ()) -> int:
    """Prints the closing lines, which tests/tools/results.py reads, and returns the exit status."""
    failed = failed or invariants.FOUND
    for failure in failed:
        print(f"FAIL {failure}")
    for reason in skipped:
        print(f"skipped: {reason}")
    print(f"{passed} passed, {len(failed)} failed, {len(skipped)} skipped")
    return 1 if failed else 0


def conclude_mutant(name: str, caught: int, rounds: int) -> int:
    """As conclude(), for rounds with a known mistake. One that finds it is enough."""
    found = f"with {name}, {caught} of {rounds} rounds find the mistake"
    if not caught:
        return conclude(0, [found])
    print(f"ok   {found}")
    return conclude(1, [])


def main(name: str, options: argparse.Namespace, campaign: Callable[[argparse.Namespace], int]) -> NoReturn:
    if os.geteuid() != 0:
        sys.exit(conclude(0, [], [f"{name}: its labs need root"]))
    end_orderly()
    try:
        sys.exit(campaign(options))
    except packages.PackageError as error:
        sys.exit(f"./dev test {name}: {error}")
    except KeyboardInterrupt:
        sys.exit(130)

#!/usr/bin/env python3
"""./dev test postgresql: random faults against real PostgreSQL under our agent. See docs/design/testing.md."""
import argparse
import collections
import concurrent.futures
import contextlib
import dataclasses
import os
import pathlib
import random
import subprocess
import sys
import threading
import time

TESTS = pathlib.Path(__file__).resolve().parents[1]
sys.path[0] = str(TESTS)

from lab import files, packages  # noqa: E402
from lab.client import LabError, binaries, end_orderly  # noqa: E402
from postgresql.game import Game  # noqa: E402
from postgresql.judge import Offence, Violation  # noqa: E402
from postgresql.plan import Plan, Shape, Story, draw  # noqa: E402
from postgresql.site import Site  # noqa: E402
from postgresql.stories import Teller  # noqa: E402
from postgresql.work import Work  # noqa: E402

ROUNDS, MUTANT_ROUNDS = 100, 10
MUTATIONS = ("stale-unrecorded", "old-record-trusted")
CORES = len(os.sched_getaffinity(0))
LOGS = TESTS.parent / "build" / "postgresql"


@dataclasses.dataclass
class Result:
    plan: Plan
    passed: bool = False
    violations: list[Violation] = dataclasses.field(default_factory=list)
    problem: str = ""
    rows: int = 0
    hits: collections.Counter[Work] = dataclasses.field(default_factory=collections.Counter)
    logs: pathlib.Path | None = None


def parse() -> argparse.Namespace:
    arguments = argparse.ArgumentParser(prog="./dev test postgresql", description=__doc__)
    add, stories = arguments.add_argument, [story.value for story in Story]
    add("--rounds", type=int, metavar="N", help=f"so many seeds in a row (default: {ROUNDS}, or {MUTANT_ROUNDS} with --mutant)")
    add("--first", type=int, metavar="SEED", help="the first of them (default: a new one)")
    add("--seed", type=int, nargs="+", action="extend", metavar="S", help="only these seeds")
    add("--jobs", type=int, default=3 * CORES, metavar="J", help="rounds at once (default: three for each processor)")
    add("--story", choices=stories, metavar="X", help=f"only this story in each round: {', '.join(stories)}")
    add("--mutant", choices=MUTATIONS, metavar="M",
        help=f"play the story `stale` with this mistake in the agent, and pass if a round finds lost rows: {', '.join(MUTATIONS)}")
    add("--keep", action="store_true", help="keep the logs of the rounds that pass, too")
    options = arguments.parse_args()
    if options.seed and (options.rounds is not None or options.first is not None):
        arguments.error("--seed cannot be combined with --rounds or --first")
    if options.jobs < 1 or (options.rounds is not None and options.rounds < 1):
        arguments.error("--jobs and --rounds must be 1 or more")
    if options.mutant and options.story:
        arguments.error("--mutant cannot be combined with --story")
    build = os.path.dirname(binaries())
    options.agent = f"{build}/mutants/PostgreSQL" if options.mutant else None
    for program in (f"{binaries()}/systoled", options.agent or f"{build}/resource.d/systole/PostgreSQL"):
        if not os.access(program, os.X_OK):
            arguments.error(f"{program} is not built")
    return options


def plans_of(options: argparse.Namespace) -> list[Plan]:
    first = random.SystemRandom().randrange(10**6, 10**9) if options.first is None else options.first
    seeds = options.seed or range(first, first + (options.rounds or (MUTANT_ROUNDS if options.mutant else ROUNDS)))
    story = Story.STALE if options.mutant else options.story and Story(options.story)
    return [draw(seed, story) for seed in dict.fromkeys(seeds)]


def go_through(game: Game) -> None:
    game.site.configure(**game.plan.parameters())
    for number, story in enumerate(game.plan.stories):
        if not (primary := game.recover()):
            return
        Teller(game, primary, random.Random(f"{game.plan.seed}.{number}")).tell(story)
    if game.recover():
        game.clients.close()
        game.judge_writes(game.site.nodes)


def play(plan: Plan, options: argparse.Namespace, interrupted: threading.Event) -> Result:
    result = Result(plan)
    quorum = {"quorum.wait_for_all": "0"} if plan.shape is Shape.TWO_EAGER else {}
    try:
        with (Site.up(f"postgresql-{os.getpid()}-{plan.seed}", 3 if plan.shape is Shape.THREE else 2, plan.installation,
                      plan.shape is Shape.TWO_ARBITRATOR, options.agent, losing_disks=2048, token=1500, options=quorum,
                      provider="ring") as site,
              contextlib.closing(Game(site, plan, interrupted)) as game):
            result.violations, result.hits = game.violations, game.hits
            files.write(site.lab.shared("mutation"), options.mutant or "")
            try:
                go_through(game)
                result.passed = not game.violations
            finally:
                result.rows = len(game.clients.writes)
                if (options.keep or not (result.passed or options.mutant)) and not interrupted.is_set():
                    result.logs = LOGS / f"{plan.seed}-{time.strftime('%Y%m%d-%H%M%S')}"
                    game.keep_logs(result.logs)
    except (LabError, OSError, subprocess.SubprocessError) as error:
        result.passed, result.problem = False, f"the round could not be played: {error}"
    return result


def describe(result: Result, options: argparse.Namespace) -> str:
    word = "ok" if result.passed else "seen" if options.mutant and result.violations else "FAIL"
    lines = [f"{word:4} {result.plan.title()}: {result.rows} rows", result.problem]
    lines += [f"{each.offence.value}: {each.text}" for each in result.violations]
    if not result.passed:
        chosen = f" --mutant {options.mutant}" if options.mutant else f" --story {options.story}" if options.story else ""
        lines.append(f"replay: ./dev test postgresql --seed {result.plan.seed}{chosen}")
    return "\n     ".join(filter(None, [*lines, result.logs and f"logs: {result.logs}"]))


def play_all(plans: list[Plan], options: argparse.Namespace) -> list[Result]:
    results, began, interrupted = [], time.monotonic(), threading.Event()
    print(f"Running {len(plans)} rounds from seed {plans[0].seed}, up to {options.jobs} at once.", flush=True)
    pool = concurrent.futures.ThreadPoolExecutor(options.jobs)
    try:
        for future in concurrent.futures.as_completed([pool.submit(play, plan, options, interrupted) for plan in plans]):
            results.append(future.result())
            print(f"[{len(results)}/{len(plans)}, {time.monotonic() - began:.0f} s] {describe(results[-1], options)}", flush=True)
    finally:
        interrupted.set()
        pool.shutdown(cancel_futures=True)
    return results


def main() -> int:
    options = parse()
    if os.geteuid() != 0:
        print("skipped: postgresql: its labs need root\n0 passed, 0 failed, 1 skipped")
        return 0
    end_orderly()
    results = play_all(plans_of(options), options)
    if options.mutant:
        caught = sum(any(each.offence is Offence.LOST for each in result.violations) for result in results)
        print(f"{'ok  ' if caught else 'FAIL'} with {options.mutant}, {caught} of {len(results)} rounds find lost rows")
        print(f"{int(caught > 0)} passed, {int(not caught)} failed, 0 skipped")
        return 0 if caught else 1
    hits = sum((result.hits for result in results), collections.Counter())
    print(f"{sum(result.rows for result in results)} rows were acknowledged. Power losses and freezes during a "
          + ", a ".join(f"{work.value}: {hits[work]}" for work in Work))
    failed = [result for result in results if not result.passed]
    for result in failed:
        print(f"FAIL {result.plan.title()}")
    missed = [work for work in Work if not hits[work] and len(results) >= ROUNDS and not options.story]
    for work in missed:
        print(f"FAIL no fault has struck during a {work.value}")
    print(f"{len(results) - len(failed)} passed, {len(failed) + len(missed)} failed, 0 skipped")
    return 1 if failed or missed else 0


if __name__ == "__main__":
    try:
        sys.exit(main())
    except packages.PackageError as error:
        sys.exit(f"./dev test postgresql: {error}")
    except KeyboardInterrupt:
        sys.exit(130)

#!/usr/bin/env python3
"""./dev test postgresql: random faults against real PostgreSQL under our agent. See docs/design/testing.md."""
import argparse
import collections
import contextlib
import dataclasses
import os
import pathlib
import random
import sys

TESTS = pathlib.Path(__file__).resolve().parents[1]
sys.path[0] = str(TESTS)

from lab import campaigns, files  # noqa: E402
from lab.client import binaries  # noqa: E402
from lab.write_judge import Offence, Violation  # noqa: E402
from postgresql.game import Game  # noqa: E402
from postgresql.plan import Plan, Shape, Story, draw  # noqa: E402
from postgresql.site import Site  # noqa: E402
from postgresql.stories import Teller  # noqa: E402
from postgresql.work import Work  # noqa: E402

ROUNDS, MUTANT_ROUNDS = 100, 10
MUTATIONS = ("stale-unrecorded", "old-record-trusted")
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
    arguments = campaigns.parser("postgresql", __doc__, f"{ROUNDS}, or {MUTANT_ROUNDS} with --mutant", jobs_per_core=3)
    add, stories = arguments.add_argument, [story.value for story in Story]
    add("--story", choices=stories, metavar="X", help=f"only this story in each round: {', '.join(stories)}")
    add("--mutant", choices=MUTATIONS, metavar="M",
        help=f"play the story `stale` with this mistake in the agent, and pass if a round finds lost rows: {', '.join(MUTATIONS)}")
    options = campaigns.parse(arguments)
    if options.mutant and options.story:
        arguments.error("--mutant cannot be combined with --story")
    build = os.path.dirname(binaries())
    options.agent = f"{build}/mutants/PostgreSQL" if options.mutant else None
    if not os.access(agent := options.agent or f"{build}/resource.d/systole/PostgreSQL", os.X_OK):
        arguments.error(f"{agent} is not built")
    return options


def plans_of(options: argparse.Namespace) -> list[Plan]:
    story = Story.STALE if options.mutant else options.story and Story(options.story)
    return [draw(seed, story) for seed in campaigns.seeds(options, MUTANT_ROUNDS if options.mutant else ROUNDS)]


def go_through(game: Game) -> None:
    game.site.configure(**game.plan.parameters())
    for number, story in enumerate(game.plan.stories):
        if not (primary := game.recover()):
            return
        Teller(game, primary, random.Random(f"{game.plan.seed}.{number}")).tell(story)
    if game.recover():
        game.clients.close()
        game.judge_writes(game.site.nodes)


def play(plan: Plan, options: argparse.Namespace, driver: campaigns.Driver) -> Result:
    result = Result(plan)
    quorum = {"quorum.wait_for_all": "0"} if plan.shape is Shape.TWO_EAGER else {}
    try:
        with (Site.up(f"postgresql-{os.getpid()}-{plan.seed}", 3 if plan.shape is Shape.THREE else 2, plan.installation,
                      plan.shape is Shape.TWO_ARBITRATOR, options.agent, losing_disks=2048, token=1500, options=quorum,
                      provider="ring") as site,
              contextlib.closing(Game(site, plan, driver.interrupted)) as game):
            result.violations, result.hits = game.violations, game.hits
            files.write(site.lab.shared("mutation"), options.mutant or "")
            try:
                go_through(game)
                result.passed = not game.violations
            finally:
                result.rows = len(game.clients.writes)
                result.logs = driver.folder_for(str(plan.seed), failed=not (result.passed or options.mutant))
                if result.logs:
                    game.keep_logs(result.logs)
    except campaigns.BREAKDOWNS as error:
        result.passed, result.problem = False, f"the round could not be played: {error}"
    return result


def describe(result: Result, options: argparse.Namespace) -> list[str]:
    word = "ok" if result.passed else "seen" if options.mutant and result.violations else "FAIL"
    lines = [f"{word:4} {result.plan.title()}: {result.rows} rows", result.problem]
    lines += [f"{each.offence.value}: {each.text}" for each in result.violations]
    if not result.passed:
        chosen = f" --mutant {options.mutant}" if options.mutant else f" --story {options.story}" if options.story else ""
        lines.append(f"replay: ./dev test postgresql --seed {result.plan.seed}{chosen}")
    return [*lines, f"logs: {result.logs}" if result.logs else ""]


def main(options: argparse.Namespace) -> int:
    driver = campaigns.Driver(LOGS, options.keep)
    results = driver.run(plans_of(options), options.jobs, lambda plan: play(plan, options, driver),
                         lambda result: describe(result, options))
    if options.mutant:
        caught = sum(any(each.offence is Offence.LOST for each in result.violations) for result in results)
        found = f"with {options.mutant}, {caught} of {len(results)} rounds find lost rows"
        if caught:
            print(f"ok   {found}")
        return campaigns.conclude(1, []) if caught else campaigns.conclude(0, [found])
    hits = sum((result.hits for result in results), collections.Counter())
    print(f"{sum(result.rows for result in results)} rows were acknowledged. Power losses and freezes during a "
          + ", a ".join(f"{work.value}: {hits[work]}" for work in Work))
    failed = [result.plan.title() for result in results if not result.passed]
    missed = [f"no fault has struck during a {work.value}" for work in Work
              if not hits[work] and len(results) >= ROUNDS and not options.story]
    return campaigns.conclude(len(results) - len(failed), failed + missed)


if __name__ == "__main__":
    campaigns.main("postgresql", parse(), main)

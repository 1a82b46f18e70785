#!/usr/bin/env python3
"""./dev test postgresql: random faults against real PostgreSQL under our agent. See docs/design/testing.md."""
import argparse
import collections
import contextlib
import dataclasses
import os
import pathlib
import random
import time

from administrator import Administrator
from copies import WITH_OUTSIDE
from game import Game
from lab import campaigns, files
from lab.client import binaries
from lab.paths import TESTS
from lab.postgresql.site import Site
from lab.write_judge import Offence, Violation
from plan import Plan, Shape, Story, Task, draw, draw_with_administrator
from stories import Teller
from tasks import TaskTeller
from work import Work

ROUNDS, ADMINISTRATOR_ROUNDS, MUTANT_ROUNDS = 100, 60, 10
STORIES: dict[str, Story | Task] = {story.value: story for story in (*Story, *Task)}
# The story that shows each mistake, and the offences that count as finding it.
MUTATIONS: dict[str, tuple[Story | Task, set[Offence]]] = {
    "stale-unrecorded": (Story.STALE, {Offence.LOST}),
    "old-record-trusted": (Story.STALE, {Offence.LOST}),
    "archive-forgotten": (Task.BACKLOG, {Offence.HOLE}),
    "identity-in-data": (Task.RESTORE_TEST, {Offence.LOST})}
LOGS = TESTS.parent / "build" / "postgresql"


@dataclasses.dataclass
class Result:
    plan: Plan
    passed: bool = False
    violations: list[Violation] = dataclasses.field(default_factory=list)
    problem: str = ""
    rows: int = 0
    seconds: float = 0
    hits: collections.Counter[Work] = dataclasses.field(default_factory=collections.Counter)
    logs: pathlib.Path | None = None


def parse() -> argparse.Namespace:
    rounds = f"{ROUNDS}, or {ADMINISTRATOR_ROUNDS} with --administrator, or {MUTANT_ROUNDS} with --mutant"
    arguments = campaigns.parser("postgresql", __doc__, rounds, jobs_per_core=3)
    add = arguments.add_argument
    add("--administrator", action="store_true", help="archive the WAL, and draw an administrator's work among the faults")
    add("--story", choices=STORIES, metavar="X",
        help=f"only this story in each round: {', '.join(story.value for story in Story)}; "
             f"these imply --administrator: {', '.join(task.value for task in Task)}")
    add("--mutant", choices=MUTATIONS, metavar="M",
        help=f"put this mistake into the agent, play the story that shows it, and pass if a round finds it: {', '.join(MUTATIONS)}")
    options = campaigns.parse(arguments)
    if options.mutant and options.story:
        arguments.error("--mutant cannot be combined with --story")
    build = os.path.dirname(binaries())
    options.agent = f"{build}/mutants/PostgreSQL" if options.mutant else None
    if not os.access(agent := options.agent or f"{build}/resource.d/systole/PostgreSQL", os.X_OK):
        arguments.error(f"{agent} is not built")
    return options


def plans_of(options: argparse.Namespace) -> list[Plan]:
    story = MUTATIONS[options.mutant][0] if options.mutant else STORIES.get(options.story)
    if options.administrator or isinstance(story, Task):
        seeds = campaigns.seeds(options, MUTANT_ROUNDS if options.mutant else ADMINISTRATOR_ROUNDS)
        return [draw_with_administrator(seed, story) for seed in seeds]
    return [draw(seed, story) for seed in campaigns.seeds(options, MUTANT_ROUNDS if options.mutant else ROUNDS)]


def go_through(game: Game) -> None:
    for number, story in enumerate(game.plan.stories):
        if not (primary := game.recover()):
            return
        assert isinstance(story, Story)
        Teller(game, primary, random.Random(f"{game.plan.seed}.{number}")).tell(story)
    if game.recover():
        game.clients.close()
        game.judge_writes(game.site.nodes)


def go_through_with(administrator: Administrator) -> None:
    game = administrator.game
    if not (primary := game.recover()):
        return
    administrator.take_office(primary)
    for number, (story, chores) in enumerate(zip(game.plan.stories, game.plan.chores)):
        dice = random.Random(f"{game.plan.seed}.{number}")
        administrator.prepare(story, chores, primary, dice)
        if isinstance(story, Task):
            TaskTeller(administrator, primary, dice).perform(story)
        else:
            Teller(game, primary, dice).tell(story)
        if not (primary := administrator.recover()):
            return
    game.clients.close()
    game.judge_writes(game.site.nodes)
    administrator.judge_archive(primary)


def play(plan: Plan, options: argparse.Namespace, driver: campaigns.Driver) -> Result:
    result, began = Result(plan), time.monotonic()
    quorum = {"quorum.wait_for_all": "0"} if plan.shape is Shape.TWO_EAGER else {}
    try:
        with (Site.up(f"postgresql-{os.getpid()}-{plan.seed}", 3 if plan.shape is Shape.THREE else 2, plan.installation,
                      plan.shape is Shape.TWO_ARBITRATOR, options.agent, losing_disks=2048, token=1500, options=quorum,
                      provider="ring", **(WITH_OUTSIDE if plan.chores else {})) as site,
              contextlib.closing(Game(site, plan, driver.interrupted)) as game):
            result.violations, result.hits = game.violations, game.hits
            files.write(site.lab.shared("mutation"), options.mutant or "")
            try:
                site.configure(**plan.parameters())
                if plan.chores:
                    with contextlib.closing(Administrator(game)) as administrator:
                        go_through_with(administrator)
                else:
                    go_through(game)
                result.passed = not game.violations
            finally:
                result.rows = len(game.clients.writes)
                result.logs = driver.folder_for(str(plan.seed), failed=not (result.passed or options.mutant))
                if result.logs:
                    game.keep_logs(result.logs)
    except campaigns.BREAKDOWNS as error:
        result.passed, result.problem = False, f"the round could not be played: {error}"
    result.seconds = time.monotonic() - began
    return result


def describe(result: Result, options: argparse.Namespace) -> list[str]:
    word = "ok" if result.passed else "seen" if options.mutant and result.violations else "FAIL"
    lines = [f"{word:4} {result.plan.title()}: {result.rows} rows in {result.seconds:.0f} s", result.problem]
    lines += [f"{each.offence.value}: {each.text}" for each in result.violations]
    if not result.passed:
        chosen = f" --mutant {options.mutant}" if options.mutant else f" --story {options.story}" if options.story else ""
        chosen += " --administrator" * options.administrator
        lines.append(f"replay: ./dev test postgresql --seed {result.plan.seed}{chosen}")
    return [*lines, f"logs: {result.logs}" if result.logs else ""]


def main(options: argparse.Namespace) -> int:
    driver = campaigns.Driver(LOGS, options.keep)
    results = driver.run(plans_of(options), options.jobs, lambda plan: play(plan, options, driver),
                         lambda result: describe(result, options))
    if options.mutant:
        _, signs = MUTATIONS[options.mutant]
        caught = sum(any(each.offence in signs for each in result.violations) for result in results)
        return campaigns.conclude_mutant(options.mutant, caught, len(results))
    hits = sum((result.hits for result in results), collections.Counter())
    print(f"{sum(result.rows for result in results)} rows were acknowledged. Power losses and freezes during a "
          + ", a ".join(f"{work.value}: {hits[work]}" for work in Work))
    failed = [result.plan.title() for result in results if not result.passed]
    missed = [f"no fault has struck during a {work.value}" for work in Work
              if not hits[work] and len(results) >= ROUNDS and not (options.story or options.administrator)]
    return campaigns.conclude(len(results) - len(failed), failed + missed)


if __name__ == "__main__":
    campaigns.main("postgresql", parse(), main)

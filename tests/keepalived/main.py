#!/usr/bin/env python3
"""./dev test keepalived: the same faults against Debian's keepalived and against an import of its files.

A round is one sequence of steps, which both products take side by side. See docs/design/testing.md.
"""
import argparse
import collections
import concurrent.futures
import dataclasses
import itertools
import pathlib
import threading
import time

from departures import faults_of, rule_for
from judge import TRACKER_INTERVAL, Scene, differences
from lab import campaigns, packages
from lab.client import LabError
from lab.paths import TESTS
from mutants import MUTANTS
from pairs import Pair, both_pairs
from plan import Plan, Step, draw

ROUNDS, MUTANT_ROUNDS = 40, 3
GRACE = 10  # Further seconds in which the products may come to the same end.
LOGS = TESTS.parent / "build" / "keepalived"


@dataclasses.dataclass
class Result:
    plan: Plan
    scenes: list[Scene] = dataclasses.field(default_factory=list)
    problem: str = ""
    seconds: float = 0
    logs: pathlib.Path | None = None

    @property
    def passed(self) -> bool:
        return not self.problem and len(self.scenes) == len(self.plan.steps) and not any(map(faults_of, self.scenes))


def parse() -> argparse.Namespace:
    # With five rounds on a core, keepalived's scripts for one transition can begin more than judge.CLEARLY apart, and the judge
    # takes that for an order.
    arguments = campaigns.parser("keepalived", __doc__, f"{ROUNDS}, or {MUTANT_ROUNDS} with --mutant", jobs_per_core=3)
    add = arguments.add_mutually_exclusive_group().add_argument
    add("--mutant", choices=MUTANTS, metavar="M",
        help=f"put this mistake into the import, use seeds in which it can show, and pass if it is found: {', '.join(MUTANTS)}")
    add("--control", action="store_true",
        help="run keepalived in Systole's place too, to show that the judge raises no false alarm")
    return campaigns.parse(arguments)


def plans_of(options: argparse.Namespace) -> list[Plan]:
    if not options.mutant or options.seed:
        return [draw(seed) for seed in campaigns.seeds(options, ROUNDS)]
    first = campaigns.first_seed(options)
    fitting = filter(MUTANTS[options.mutant].may_show_in, map(draw, itertools.count(first)))
    return list(itertools.islice(fitting, options.rounds or MUTANT_ROUNDS))


def take(step: Step, pairs: tuple[Pair, Pair], earlier: Scene | None, interrupted: threading.Event) -> Scene:
    """Both pairs take the step, and come to rest: no script runs for longer than a node listens."""
    with concurrent.futures.ThreadPoolExecutor() as pool:
        list(pool.map(lambda pair: pair.take(step), pairs))
    setup, taken = pairs[0].setup, time.time()
    quiet = setup.master_down + TRACKER_INTERVAL
    while not interrupted.wait(0.5):
        still = time.time() - max(taken, *(pair.trace.stat().st_mtime - setup.script_seconds for pair in pairs))
        restless = time.time() > taken + 6 * quiet + GRACE
        if still > quiet or restless:
            scene = Scene(setup, step, pairs[0].outcome(), pairs[1].outcome(), earlier, pairs[1].product is pairs[0].product)
            if scene.ends_alike() or not faults_of(scene) or still > quiet + GRACE or restless:
                return scene
    raise LabError("it was interrupted")


def play(plan: Plan, options: argparse.Namespace, driver: campaigns.Driver) -> Result:
    result, began, scene = Result(plan), time.monotonic(), None
    try:
        mutate = MUTANTS[options.mutant].edit if options.mutant else None
        with both_pairs(f"keepalived-{plan.seed}", plan.setup, mutate, options.control) as pairs:
            try:
                for step in plan.steps:
                    scene = take(step, pairs, scene, driver.interrupted)
                    result.scenes.append(scene)
                    if faults_of(scene) and not scene.ends_alike() and not options.mutant:
                        break  # Every later step would differ too.
            finally:
                result.logs = driver.folder_for(str(plan.seed), failed=not (result.passed or options.mutant))
                if result.logs:
                    for pair in pairs:
                        pair.keep_logs(result.logs)
                    (result.logs / "steps.txt").write_text("".join(f"{line}\n" for line in story(result.scenes, whole=True)))
    except campaigns.BREAKDOWNS as error:
        result.problem = f"the round could not be played: {error}"
    result.seconds = time.monotonic() - began
    return result


def story(scenes: list[Scene], whole: bool = False) -> list[str]:
    """The steps that differ, or all. One mistake shows in every series of scripts, so the first of each kind stands for them."""
    lines = []
    for number, scene in enumerate(scenes, 1):
        found = faults_of(scene)
        if found or whole:
            clock = time.strftime("%H:%M:%S", time.localtime(scene.ours.began))
            lines += [f"step {number}, at {clock}: {scene.step}", f"  keepalived: {scene.theirs}", f"  Systole:    {scene.ours}"]
            lines += [f"  {each}" for each in (found if whole else {each.kind: each for each in reversed(found)}.values())]
    return lines


def catches(result: Result, mutant: str) -> list[Scene]:
    return [scene for scene in result.scenes if any(MUTANTS[mutant].shows(scene, each) for each in faults_of(scene))]


def describe(result: Result, mutant: str | None) -> list[str]:
    summary = f"{result.plan.title()}: {len(result.scenes)} of {len(result.plan.steps)} steps in {result.seconds:.0f} s"
    logs = f"logs: {result.logs}" if result.logs else ""
    if mutant:
        caught = catches(result, mutant)
        seen = [f"{caught[0].step}", f"  keepalived: {caught[0].theirs}", f"  Systole:    {caught[0].ours}"] if caught else []
        return [f"{'seen' if caught else 'miss'} {summary}", result.problem, *seen, logs]
    if result.passed:
        return [f"ok   {summary}", logs]
    return [f"FAIL {summary}", result.problem, *story(result.scenes), f"replay: ./dev test keepalived --seed {result.plan.seed}",
            logs]


def main(options: argparse.Namespace) -> int:
    packages.unpacked("keepalived")
    driver = campaigns.Driver(LOGS, options.keep)
    results = driver.run(plans_of(options), options.jobs, lambda plan: play(plan, options, driver),
                         lambda result: describe(result, options.mutant))
    if options.mutant:
        return campaigns.conclude_mutant(options.mutant, sum(bool(catches(each, options.mutant)) for each in results), len(results))
    scenes = [scene for result in results for scene in result.scenes]
    used = collections.Counter(rule for scene in scenes for rule in {rule_for(scene, each) for each in differences(scene)} if rule)
    scripts = sum(len(scene.theirs.scripts) for scene in scenes)
    print(f"{len(scenes)} steps were compared, in which keepalived ran {scripts} scripts. "
          f"Steps with an accepted difference: {', '.join(f'{count} {rule}' for rule, count in used.most_common()) or 'none'}.")
    failed = [result.plan.title() for result in results if not result.passed]
    return campaigns.conclude(len(results) - len(failed), failed)


if __name__ == "__main__":
    campaigns.main("keepalived", parse(), main)

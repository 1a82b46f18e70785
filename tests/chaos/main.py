#!/usr/bin/env python3
"""./dev test chaos: random faults and administrators' commands against real daemons. See docs/design/chaos.md.

The exit status is 1 if a round on Systole has failed, if none has passed, if a round on Pacemaker could not be played, or if
a kind of fault ends worse than under Pacemaker.
"""
import argparse
import itertools
import json
import os
import pathlib
import random
import sys

TESTS = pathlib.Path(__file__).resolve().parents[1]
sys.path[1:1] = [str(TESTS), str(TESTS / "system")]

import table  # noqa: E402
from campaign import Campaign, Result  # noqa: E402
from draw import KINDS, draw, fits  # noqa: E402
from judge import Outcome  # noqa: E402
from lab import packages  # noqa: E402
from lab.client import binaries, end_orderly  # noqa: E402
from plan import MIXED, Plan  # noqa: E402
from products import Peer, Product, Systole  # noqa: E402
from shapes import SHAPES  # noqa: E402

ROUNDS = 20
CORES = len(os.sched_getaffinity(0))


def parse() -> argparse.Namespace:
    arguments = argparse.ArgumentParser(prog="./dev test chaos", description=__doc__,
                                        formatter_class=argparse.RawDescriptionHelpFormatter)
    add = arguments.add_argument
    add("--rounds", type=int, metavar="N", help=f"so many seeds in a row (default: {ROUNDS})")
    add("--first", type=int, metavar="SEED", help="the first of them (default: a new one)")
    add("--seed", type=int, nargs="+", action="extend", metavar="S", help="only these seeds")
    add("--shape", choices=SHAPES, metavar="X", help=f"this cluster in every round: {', '.join(SHAPES)}")
    add("--kind", choices=[*KINDS, MIXED], metavar="K", help=f"these faults in every round: {', '.join([*KINDS, MIXED])}")
    add("--jobs", type=int, default=6 * CORES, metavar="J", help="rounds at once (default: six for each processor)")
    add("--peer", action="store_true", help="run the same seeds on Debian's Pacemaker, and compare")
    add("--json", type=argparse.FileType("w"), metavar="FILE", help="also write the results to FILE")
    add("--keep", action="store_true", help="keep the logs of the rounds that pass, too")
    options = arguments.parse_args()
    if options.seed and (options.rounds is not None or options.first is not None):
        arguments.error("--seed cannot be combined with --rounds or --first")
    if options.jobs < 1 or (options.rounds is not None and options.rounds < 1):
        arguments.error("--jobs and --rounds must be 1 or more")
    if options.shape and options.kind and not fits(options.kind, SHAPES[options.shape]):
        arguments.error(f"{options.kind} needs a shape with two links")
    if not os.access(f"{binaries()}/systoled", os.X_OK):
        arguments.error(f"there is no systoled in {binaries()}")
    return options


def seeds_of(options: argparse.Namespace) -> list[int]:
    if options.seed:
        return list(dict.fromkeys(options.seed))
    first = random.SystemRandom().randrange(10**6, 10**9) if options.first is None else options.first
    seeds = list(range(first, first + (options.rounds or ROUNDS)))
    print(f"The seeds are {seeds[0]} to {seeds[-1]}.")
    return seeds


def report(result: Result, options: argparse.Namespace) -> None:
    """Pacemaker's violations are shown, but they are not failures of this test."""
    verdict, ours = result.verdict, isinstance(result.product, Systole)
    figures = f": outage {verdict.outage:.1f} s, fencings {verdict.fencings}" if verdict else ""
    stall = f"; this machine stalled for {verdict.stall:.1f} s" if verdict and verdict.stall > 1 else ""
    word = "peer" if verdict and not ours and result.outcome is Outcome.FAILED else result.outcome.value
    lines = [f"{word:4} {result.title()}{figures}{stall}", result.problem]
    lines += [f"at {each.time:.1f} s, {each.offence.value}: {each.text}" for each in verdict.violations] if verdict else []
    if result.outcome is not Outcome.PASSED:
        chosen = f" --shape {options.shape}" if options.shape else ""
        if result.plan != draw(result.plan.seed, SHAPES.get(options.shape)):
            chosen += f" --kind {result.plan.kind}"
        lines.append(f"replay: ./dev test chaos --seed {result.plan.seed}{chosen}{'' if ours else ' --peer'}")
    lines.append(f"logs: {result.logs}" if result.logs else "")
    print("\n     ".join(filter(None, lines)), flush=True)


def pairs_of(results: list[Result]) -> list[table.Pair]:
    results = [result for result in results if not result.problem]
    peers = {result.plan.seed: result.verdict for result in results if isinstance(result.product, Peer) and result.verdict}
    return [table.Pair(result.plan, result.verdict, peers[result.plan.seed]) for result in results
            if isinstance(result.product, Systole) and result.verdict and result.plan.seed in peers]


def confirmations(results: list[Result], options: argparse.Namespace) -> list[Plan]:
    """Further plans for each kind that looks worse, but has had too few rounds to tell."""
    seeds = itertools.count(max(result.plan.seed for result in results) + 1)
    plans: list[Plan] = []
    for row in table.rows(pairs_of(results)):
        drawn = (draw(seed, SHAPES.get(options.shape), row.kind) for seed in seeds)
        comparable = (plan for plan in drawn if not plan.shape.arbitrator)
        plans += itertools.islice(comparable, max(0, table.ENOUGH - len(row.pairs)) if row.faults() else 0)
    return plans


def failures(results: list[Result]) -> list[str]:
    found = []
    for each in results:
        if each.outcome is Outcome.FAILED and (isinstance(each.product, Systole) or each.problem):
            offences = [offence.value for offence in each.verdict.offences] if each.verdict else []
            found.append(f"{each.title()}: {', '.join(offences) or each.problem}")
    found += [f"{row.kind}: worse than under Pacemaker in {' and '.join(row.faults())}"
              for row in table.rows(pairs_of(results)) if row.faults()]
    if not found and not any(each.outcome is Outcome.PASSED and isinstance(each.product, Systole) for each in results):
        found.append("the whole run: no round has passed, because this machine stalled")
    return found


def play(plans: list[Plan], products: list[Product], options: argparse.Namespace) -> list[Result]:
    """The two rounds of a seed are neighbours, so that they meet the same load."""
    rounds = [(plan, product) for plan in plans for product in products if not product.lacks(plan.shape)]
    print(f"Running {len(rounds)} rounds, up to {options.jobs} at once. Each takes one or two minutes.", flush=True)
    return Campaign(TESTS.parent / "build" / "chaos", options.keep).run(rounds, options.jobs, lambda each: report(each, options))


def main() -> int:
    options = parse()
    if os.geteuid() != 0:
        print("skipped: chaos: its labs need root\n0 passed, 0 failed, 1 skipped")
        return 0
    end_orderly()
    products: list[Product] = [Systole(), *([Peer()] if options.peer else [])]
    plans = [draw(seed, SHAPES.get(options.shape), options.kind) for seed in seeds_of(options)]
    skipped = [f"seed {plan.seed} ({plan.shape.name}) on {product.name}: {reason}"
               for plan in plans for product in products if (reason := product.lacks(plan.shape))]
    results = play(plans, products, options)
    if not options.seed and (further := confirmations(results, options)):
        print("Some kinds look worse than under Pacemaker, and get more rounds.")
        results += play(further, products, options)

    if options.peer:
        print("", *table.lines(pairs_of(results)), "", sep="\n")
    skipped += [f"{each.title()}: void, because this machine stalled" for each in results if each.outcome is Outcome.VOID]
    passed = [each for each in results if each.outcome is Outcome.PASSED and isinstance(each.product, Systole)]
    failed = failures(results)
    if options.json:
        kinds = [{"kind": row.kind, "rounds": len(row.pairs), **row.totals(), "worse": row.worse()}
                 for row in table.rows(pairs_of(results))]
        with options.json:
            json.dump({"rounds": [each.document() for each in results], "kinds": kinds, "skipped": skipped}, options.json, indent=1)
    for failure in failed:
        print(f"FAIL {failure}")
    for reason in skipped:
        print(f"skipped: {reason}")
    print(f"{len(passed)} passed, {len(failed)} failed, {len(skipped)} skipped")
    return 1 if failed else 0


if __name__ == "__main__":
    try:
        sys.exit(main())
    except packages.PackageError as error:
        sys.exit(f"./dev test chaos: {error}")
    except KeyboardInterrupt:
        sys.exit(130)

#!/usr/bin/env python3
"""./dev test chaos: random faults and administrators' commands against real daemons. See docs/design/chaos.md.

The exit status is 1 if a round on Systole has failed, if none has passed, if a round on Pacemaker could not be played, or if
a kind of fault ends worse than under Pacemaker.
"""
import argparse
import dataclasses
import itertools
import json

import table
from campaign import Campaign, Result
from draw import KINDS, draw, fits, with_app
from draw_chores import CHORE_STORIES, MUTANTS, draw_with_chores, stories_for
from draw_past import EVENTS, draw_with_past, first_shapes
from draw_restarts import TOGETHER, about_restarts, with_restarts
from draw_services import DRAWN_SHAPES, TRIAL_NAMES, UNEXAMINED, acts_for, draw_with_services
from draw_sickness import STORIES, draw_with_sickness, shapes_for
from judge import Outcome
from lab import campaigns
from lab.paths import TESTS
from lab.products import PEER, SYSTOLE, Manager
from plan import BRIEF, BROKEN_STOPS, MIXED, WATCHING, Plan
from products import has_process_agent, has_rollouts, lacks
from shapes import SHAPES

ROUNDS = 20
ANY = "any"  # The value of --past, --sick, --chores and --drawn that leaves the choice to the seed.


def runs_app(options: argparse.Namespace) -> bool:
    """Beside Pacemaker, both products do without the program, so that they have the same work. Drawn services replace it."""
    return not options.peer and not options.drawn and has_process_agent()


def parse() -> argparse.Namespace:
    arguments = campaigns.parser("chaos", __doc__, ROUNDS, jobs_per_core=6)
    add = arguments.add_argument
    add("--shape", choices=SHAPES, metavar="X", help=f"this cluster in every round: {', '.join(SHAPES)}")
    kinds = [*KINDS, BRIEF, MIXED]
    add("--kind", choices=kinds, metavar="K", help=f"these faults in every round: {', '.join(kinds)}")
    add("--past", nargs="?", const=ANY, choices=[ANY, *EVENTS], metavar="EVENT",
        help=f"give every cluster a past of two events; or only this event, and no faults without --kind: {', '.join(EVENTS)}")
    add("--sick", nargs="?", const=ANY, choices=[ANY, *STORIES], metavar="STORY",
        help=f"draw a sickness for every round instead of the other faults; or only this one: {', '.join(STORIES)}")
    add("--chores", nargs="?", const=ANY, choices=[ANY, *CHORE_STORIES], metavar="STORY",
        help=f"draw an administrator's chores for every round, some beside faults; or only this story: {', '.join(CHORE_STORIES)}")
    add("--drawn", nargs="?", const=ANY, choices=[ANY, *TRIAL_NAMES], metavar="FAULT",
        help=f"draw services too, and judge the views and what-if at three faults; or only at this one: {', '.join(TRIAL_NAMES)}")
    add("--restarts", action="store_true", help="draw restarts, rollouts and bad versions for every round, beside few faults")
    add("--mutant", choices=[*MUTANTS, *BROKEN_STOPS, TOGETHER, UNEXAMINED], metavar="M",
        help=f"a mistake that the judge must notice: a broken stop of the program ({', '.join(BROKEN_STOPS)}), "
             f"with --chores a roll without a safeguard ({', '.join(MUTANTS)}), with --restarts no rollouts ({TOGETHER}), "
             f"or with --drawn no examination of standbys ({UNEXAMINED})")
    add("--peer", action="store_true", help="run the same seeds on Debian's Pacemaker, and compare")
    add("--json", type=argparse.FileType("w"), metavar="FILE", help="also write the results to FILE")
    options = campaigns.parse(arguments)
    if options.shape and options.kind and not fits(options.kind, SHAPES[options.shape]):
        arguments.error(f"{options.kind} needs a shape with two links")
    if options.past and options.peer:
        arguments.error("--past cannot be combined with --peer")
    if options.past:
        events = EVENTS if options.past == ANY else [options.past]
        if not any(options.shape in (None, shape.name) for event in events for shape in first_shapes(event, options.kind)):
            arguments.error("this past does not fit the shape or the kind of faults")
    if options.sick and (options.past or options.peer or options.kind):
        arguments.error("--sick cannot be combined with --past, --peer or --kind")
    if options.sick and options.shape:
        fitting = {shape.name for story in STORIES if options.sick in (ANY, story) for shape in shapes_for(story)}
        if options.shape not in fitting:
            arguments.error(f"this sickness needs one of the shapes {', '.join(sorted(fitting))}")
    if options.chores and (options.past or options.sick or options.peer or options.kind):
        arguments.error("--chores cannot be combined with --past, --sick, --peer or --kind")
    if options.chores and not stories_for(SHAPES.get(options.shape), None if options.chores == ANY else options.chores):
        arguments.error("these chores do not fit the shape")
    if options.drawn and (options.past or options.sick or options.chores or options.peer or options.kind):
        arguments.error("--drawn cannot be combined with --past, --sick, --chores, --peer or --kind")
    if options.mutant and bool(options.drawn) != (options.mutant == UNEXAMINED):
        arguments.error(f"--mutant {UNEXAMINED} needs --drawn, which takes no other mutant")
    if options.drawn and options.shape and not acts_for(SHAPES[options.shape], None if options.drawn == ANY else options.drawn):
        arguments.error(f"--drawn needs one of the shapes {', '.join(DRAWN_SHAPES)}, and an isolation needs three votes")
    if options.drawn and not has_process_agent():
        arguments.error("--drawn needs the agent ocf:systole:Process")
    if options.restarts and (options.past or options.sick or options.chores or options.drawn or options.peer or options.kind):
        arguments.error("--restarts cannot be combined with --past, --sick, --chores, --drawn, --peer or --kind")
    if options.restarts and not has_rollouts():
        arguments.error("--restarts needs programs that have rollouts")
    if options.mutant == TOGETHER and not options.restarts:
        arguments.error(f"--mutant {TOGETHER} needs --restarts")
    if options.mutant in MUTANTS and not options.chores:
        arguments.error(f"--mutant {options.mutant} needs --chores")
    if options.mutant in BROKEN_STOPS and not runs_app(options):
        arguments.error(f"--mutant {options.mutant} needs the agent ocf:systole:Process, and cannot be combined with --peer")
    return options


def without_app(seed: int, options: argparse.Namespace) -> Plan:
    if options.drawn:
        plan = draw_with_services(seed, SHAPES.get(options.shape), None if options.drawn == ANY else options.drawn)
        return dataclasses.replace(plan, examines=options.mutant != UNEXAMINED)
    if options.chores:
        return draw_with_chores(seed, SHAPES.get(options.shape), None if options.chores == ANY else options.chores,
                                options.mutant if options.mutant in MUTANTS else None)
    if options.sick:
        return draw_with_sickness(seed, SHAPES.get(options.shape), None if options.sick == ANY else options.sick)
    if options.past:
        return draw_with_past(seed, SHAPES.get(options.shape), options.kind, None if options.past == ANY else options.past)
    return draw(seed, SHAPES.get(options.shape), MIXED if options.restarts else options.kind)


def plan_of(seed: int, options: argparse.Namespace) -> Plan:
    plan = without_app(seed, options)
    plan = with_app(plan, options.mutant if options.mutant in BROKEN_STOPS else "") if runs_app(options) else plan
    if options.restarts:
        return about_restarts(plan, options.mutant)
    return with_restarts(plan) if not options.peer and has_rollouts() else plan


def without_extras(plan: Plan) -> Plan:
    return dataclasses.replace(plan, app=None, restarts=None, steps=tuple(step for step in plan.steps if step.act not in WATCHING))


def describe(result: Result, options: argparse.Namespace) -> list[str]:
    """Pacemaker's violations are shown, but they are not failures of this test."""
    verdict, ours = result.verdict, result.product is SYSTOLE
    figures = f": outage {verdict.outage:.1f} s, fencings {verdict.fencings}" if verdict else ""
    stall = f"; this machine stalled for {verdict.stall:.1f} s" if verdict and verdict.stall > 1 else ""
    word = "peer" if verdict and not ours and result.outcome is Outcome.FAILED else result.outcome.value
    lines = [f"{word:4} {result.title()}{figures}{stall}", result.problem]
    lines += [f"at {each.time:.1f} s, {each.offence.value}: {each.text}" for each in verdict.violations] if verdict else []
    lines += [f"at {each.time:.1f} s, expected failure {name}: {each.text}" for name, each in verdict.expected] if verdict else []
    if result.outcome is not Outcome.PASSED:
        chosen = f" --shape {options.shape}" if options.shape else ""
        if options.past:
            chosen += f" --past {options.past}" + f" --kind {options.kind}" * bool(options.kind)
        elif options.sick:
            chosen += f" --sick {options.sick}"
        elif options.chores:
            chosen += f" --chores {options.chores}"
        elif options.drawn:
            chosen += f" --drawn {options.drawn}"
        elif options.restarts:
            chosen += " --restarts"
        elif without_extras(result.plan) != draw(result.plan.seed, SHAPES.get(options.shape)):
            chosen += f" --kind {result.plan.kind}"
        chosen += f" --mutant {options.mutant}" * bool(options.mutant) + " --peer" * options.peer
        lines.append(f"replay: ./dev test chaos --seed {result.plan.seed}{chosen}")
    return [*lines, f"logs: {result.logs}" if result.logs else ""]


def pairs_of(results: list[Result]) -> list[table.Pair]:
    results = [result for result in results if not result.problem]
    peers = {result.plan.seed: result.verdict for result in results if result.product is PEER and result.verdict}
    return [table.Pair(result.plan, result.verdict, peers[result.plan.seed]) for result in results
            if result.product is SYSTOLE and result.verdict and result.plan.seed in peers]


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
        if each.outcome is Outcome.FAILED and (each.product is SYSTOLE or each.problem):
            offences = [offence.value for offence in each.verdict.offences] if each.verdict else []
            found.append(f"{each.title()}: {', '.join(offences) or each.problem}")
    found += [f"{row.kind}: worse than under Pacemaker in {' and '.join(row.faults())}"
              for row in table.rows(pairs_of(results)) if row.faults()]
    if not found and not any(each.outcome is Outcome.PASSED and each.product is SYSTOLE for each in results):
        found.append("the whole run: no round has passed, because this machine stalled")
    return found


def play(plans: list[Plan], products: list[Manager], options: argparse.Namespace) -> list[Result]:
    """The two rounds of a seed are neighbours, so that they meet the same load."""
    rounds = [(plan, product) for plan in plans for product in products if not lacks(product, plan.shape)]
    campaign = Campaign(TESTS.parent / "build" / "chaos", options.keep)
    results = campaign.run(rounds, options.jobs, lambda each: campaign.play(*each), lambda result: describe(result, options))
    return sorted(results, key=lambda result: result.plan.seed)


def main(options: argparse.Namespace) -> int:
    products = [SYSTOLE, PEER] if options.peer else [SYSTOLE]
    if options.peer:
        PEER.fetch()
    elif not has_process_agent():
        print("These programs lack the agent ocf:systole:Process, so the rounds run without it.")
    if not options.peer and not has_rollouts():
        print("These programs lack rollouts, so the rounds have no restarts.")
    plans = [plan_of(seed, options) for seed in campaigns.seeds(options, ROUNDS)]
    skipped = [f"seed {plan.seed} ({plan.shape.name}) on {product.name}: {reason}"
               for plan in plans for product in products if (reason := lacks(product, plan.shape))]
    results = play(plans, products, options)
    if not options.seed and (further := confirmations(results, options)):
        print("Some kinds look worse than under Pacemaker, and get more rounds.")
        results += play(further, products, options)

    if options.peer:
        print("", *table.lines(pairs_of(results)), "", sep="\n")
    skipped += [f"{each.title()}: void, because this machine stalled" for each in results if each.outcome is Outcome.VOID]
    passed = [each for each in results if each.outcome is Outcome.PASSED and each.product is SYSTOLE]
    if options.json:
        kinds = [{"kind": row.kind, "rounds": len(row.pairs), **row.totals(), "worse": row.worse()}
                 for row in table.rows(pairs_of(results))]
        with options.json:
            json.dump({"rounds": [each.document() for each in results], "kinds": kinds, "skipped": skipped}, options.json, indent=1)
    return campaigns.conclude(len(passed), failures(results), skipped)


if __name__ == "__main__":
    campaigns.main("chaos", parse(), main)

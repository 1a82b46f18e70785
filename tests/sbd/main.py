#!/usr/bin/env python3
"""Random faults against virtual machines that fence through shared disks (docs/design/testing.md). Needs root."""
import argparse
import concurrent.futures
import dataclasses
import random
import sys
import time

from lab.guests.sbd_lab import WATCHDOG, Shape, install, sbd_guests
from lab.guests.servers import PATIENCE, run
from lab.harness import Suite, end_orderly, expect, wait_for
from lab.paths import TESTBEDS

# A seed plays on the shape at its remainder. The seeds of one shape share their guests.
SHAPES = (Shape(2, 1), Shape(3, 3), Shape(2, 1, with_sbd="n2"), Shape(3, 1, with_sbd="n3"), Shape(2, 3, corosync=True),
          Shape(3, 1, corosync=True))
INCIDENTS = ("nothing", "cut", "hang", "kill", "failed stop")


@dataclasses.dataclass
class Round:
    incident: str  # It hits the node that runs the service.
    outage: str    # Who loses the disks: nobody, the victim, all, or (of three disks) all lose one.
    state: str     # Of the lost paths.
    victim: str
    restarted: bool  # The victim's daemon has stopped in good order since the boot, and so has disarmed the watchdog once.

    def __str__(self):
        disks = "all work" if self.outage == "nobody" else f"{self.outage} {self.state}"
        return f"{self.incident} on {self.victim}{' after a restart' * self.restarted}, disks: {disks}"


def draw(seed):
    """Any five seeds of a shape that follow each other have each incident once."""
    chance, shape = random.Random(seed), SHAPES[seed % len(SHAPES)]
    incident = INCIDENTS[seed // len(SHAPES) % len(INCIDENTS)]
    outages = ["nobody", "victim", "victim", "all"] + ["one"] * (shape.disks == 3)
    return Round(incident, "all" if incident == "nothing" else chance.choice(outages), chance.choice(("fails", "hangs")),
                 chance.choice([f"n{number}" for number in range(1, shape.nodes + 1)] + [shape.with_sbd] * bool(shape.with_sbd)),
                 incident == "kill" or chance.random() < 0.5)


def bring_about(lab, drawn):
    losers = {"nobody": [], "victim": [drawn.victim]}.get(drawn.outage, lab.names)
    lab.each(lambda name: lab.set_paths(name, drawn.state, [1] if drawn.outage == "one" else None), losers)
    if drawn.incident == "cut":
        lab.vmlab("cut", drawn.victim)
    elif drawn.incident == "failed stop":
        lab.shell(drawn.victim, "touch /run/stuck", check=False)
    elif drawn.incident != "nothing":
        lab.signal(drawn.victim, "STOP" if drawn.incident == "hang" else "KILL")


def judge_outage(lab, drawn, copies):
    """Nobody can fence, so nothing may start. Debian's sbd resets its node, and then one of two nodes cannot stay."""
    time.sleep(lab.msgwait + 2 * WATCHDOG)
    if drawn.incident == "nothing":
        doomed = lab.names if lab.shape.with_sbd and len(lab.names) == 2 else [lab.shape.with_sbd]
        expect(lab.living() == [name for name in lab.names if name not in doomed], f"these nodes run: {lab.living()}")
    elif len(lab.names) == 3 and not lab.shape.with_sbd:
        expect(set(lab.living()) | {drawn.victim} == set(lab.names), f"only these nodes run: {lab.living()}")
    expect(len(lab.copies()) == copies, "the service has started although no node could be fenced")
    if drawn.incident == "nothing" and drawn.victim in lab.living():
        expect(time.time() - lab.copies()[-1][1] < WATCHDOG, "the service has stopped")


def judge_failover(lab, drawn, copies):
    if drawn.incident == "cut" and len(lab.names) == 2:  # Either node may win.
        wait_for(lambda: len(lab.living()) < 2, PATIENCE, "a node is reset", every=1)
        if drawn.victim in lab.living():
            time.sleep(lab.msgwait)
            expect(lab.living() == [drawn.victim] and len(lab.copies()) == copies, "the holder did not keep the service")
            return
    lab.wait_new_copy(copies)
    expect(lab.living() == [name for name in lab.names if name != drawn.victim], f"these nodes run: {lab.living()}")


def play(lab, drawn):
    if drawn.restarted:
        lab.stop_daemon(drawn.victim)
        lab.settle()
    lab.move_to(drawn.victim)
    copies = len(lab.copies())
    bring_about(lab, drawn)
    (judge_outage if drawn.outage == "all" else judge_failover)(lab, drawn, copies)
    lab.expect_never_twice()
    lab.repair()
    lab.expect_never_twice()


def play_shape(suite, number, seeds):
    with sbd_guests(suite, SHAPES[number], f"r{number}x") as lab:
        with suite.step(f"the service runs: {lab.shape}"):
            lab.form()
        for seed in seeds:
            with suite.step(f"seed {seed} ({lab.shape}): {draw(seed)}"):
                play(lab, draw(seed))


def campaign():
    arguments = argparse.ArgumentParser(description=__doc__)
    arguments.add_argument("--rounds", type=int, default=30, metavar="N", help="so many seeds (default: 30)")
    arguments.add_argument("--first", type=int, metavar="SEED", help="the first of them (default: a new one)")
    arguments.add_argument("--seed", type=int, nargs="+", help="only these")
    arguments.add_argument("--jobs", type=int, default=3, metavar="N", help="clusters at once (default: 3)")
    options = arguments.parse_args()
    first = random.randrange(10**9) if options.first is None else options.first
    seeds = options.seed or range(first, first + options.rounds)
    end_orderly()
    install()
    run(TESTBEDS / "install-packages", "corosync", timeout=None)
    suites = {number: Suite("sbd") for number in sorted({seed % len(SHAPES) for seed in seeds})}
    with concurrent.futures.ThreadPoolExecutor(options.jobs) as pool:
        for number, suite in suites.items():
            pool.submit(suite.scenario, play_shape, number, [seed for seed in seeds if seed % len(SHAPES) == number])
    failed = sum(suite.failed for suite in suites.values())
    print(f"{sum(suite.passed for suite in suites.values())} passed, {failed} failed, 0 skipped")
    return 1 if failed else 0


if __name__ == "__main__":
    sys.exit(campaign())

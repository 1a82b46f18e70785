"""Plays and judges the rounds of a campaign, and plays a void one again."""
import contextlib
import dataclasses
import os
import pathlib
import time

from judge import Outcome, Verdict, judge
from lab.campaigns import BREAKDOWNS, Driver
from lab.client import labs_directory
from lab.products import Manager
from plan import TOKEN, Plan
from products import lab_for
from rounds import Round
from stalls import StallWatch


@dataclasses.dataclass(frozen=True)
class Result:
    plan: Plan
    product: Manager
    verdict: Verdict | None  # None if the round broke off without a proven violation.
    outcome: Outcome
    problem: str = ""
    logs: pathlib.Path | None = None

    def title(self) -> str:
        past = [event.kind for event in self.plan.past.events] if self.plan.past else []
        faults = [step.act.value + " with a lack" * bool(step.lack) for step in self.plan.trials] or [self.plan.kind]
        return f"seed {self.plan.seed} ({', '.join([*past, self.plan.shape.name, *faults])}) on {self.product.name}"

    def document(self) -> dict[str, object]:
        figures = {} if not self.verdict else {
            "outage": round(self.verdict.outage, 2), "fencings": self.verdict.fencings, "stall": round(self.verdict.stall, 2),
            "violations": [{"offence": each.offence.value, "time": round(each.time, 2), "text": each.text}
                           for each in self.verdict.violations],
            "expected": [name for name, _ in self.verdict.expected]}
        return {"seed": self.plan.seed, "shape": self.plan.shape.name, "kind": self.plan.kind, "product": self.product.name,
                "outcome": self.outcome.name.lower(), "problem": self.problem, "logs": self.logs and str(self.logs), **figures}


class Campaign(Driver):
    def __init__(self, logs: pathlib.Path, keep_all: bool) -> None:
        super().__init__(logs, keep_all)
        os.makedirs(labs_directory(), exist_ok=True)
        self.stalls = StallWatch(labs_directory())

    def _play(self, plan: Plan, product: Manager) -> Result:
        mode = "past" if plan.past else "chores" if plan.agenda else "drawn" if plan.trials else product.name.lower()
        name, began = f"{plan.seed}-{mode}", time.time()
        verdict, problem, kept, spotless = None, "", None, False
        try:
            with (lab_for(product, f"chaos-{os.getpid()}-{name}", plan) as lab,
                  contextlib.closing(Round(lab, plan, product, self.interrupted)) as game):
                try:
                    game.set_up()
                    game.play()
                    game.recover()
                    verdict = judge(evidence := game.evidence(self.stalls, began))
                    game.check_records()
                    if not verdict.violations:
                        game.watch_health_recover()
                        records, stall = game.journal.so_far(), self.stalls.longest(began)
                        verdict = judge(dataclasses.replace(evidence, records=records, stall=stall))
                    spotless = not verdict.violations
                finally:
                    verdict = verdict or judge(game.evidence_so_far(self.stalls, began), finished=False)
                    if kept := self.folder_for(name, failed=not spotless):
                        game.keep_logs(kept)
                        game.keep_state(kept)
        except BREAKDOWNS as error:
            problem = f"the round could not be played: {error}"
        if problem and not (verdict and verdict.outcome is Outcome.FAILED):
            stalled = self.stalls.longest(began) > TOKEN
            return Result(plan, product, None, Outcome.VOID if stalled else Outcome.FAILED, problem, kept)
        assert verdict
        return Result(plan, product, verdict, verdict.outcome, problem, kept)

    def play(self, plan: Plan, product: Manager) -> Result:
        """A void round gets one replay. That passes if it has no violation, so that a busy machine alone fails no run."""
        result = self._play(plan, product)
        if result.outcome is not Outcome.VOID or self.interrupted.is_set():
            return result
        print(f"This machine stalled, so {result.title()} is played again.", flush=True)
        result = self._play(plan, product)
        if result.verdict and not result.verdict.violations:
            return dataclasses.replace(result, outcome=Outcome.PASSED)
        return result

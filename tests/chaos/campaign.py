"""Runs rounds side by side, and reports each as it ends."""
import concurrent.futures
import contextlib
import dataclasses
import os
import pathlib
import shutil
import subprocess
import threading
import time
from collections.abc import Callable

from judge import Outcome, Verdict, judge
from lab.client import LabError, labs_directory
from plan import TOKEN, Plan
from products import Product
from rounds import Round
from stalls import StallWatch

PROGRESS_SECONDS = 30


@dataclasses.dataclass(frozen=True)
class Result:
    plan: Plan
    product: Product
    verdict: Verdict | None  # None if the round broke off without a proven violation.
    outcome: Outcome
    problem: str = ""
    logs: pathlib.Path | None = None

    def title(self) -> str:
        return f"seed {self.plan.seed} ({self.plan.shape.name}, {self.plan.kind}) on {self.product.name}"

    def document(self) -> dict[str, object]:
        figures = {} if not self.verdict else {
            "outage": round(self.verdict.outage, 2), "fencings": self.verdict.fencings, "stall": round(self.verdict.stall, 2),
            "violations": [{"offence": each.offence.value, "time": round(each.time, 2), "text": each.text}
                           for each in self.verdict.violations]}
        return {"seed": self.plan.seed, "shape": self.plan.shape.name, "kind": self.plan.kind, "product": self.product.name,
                "outcome": self.outcome.name.lower(), "problem": self.problem, "logs": self.logs and str(self.logs), **figures}


class Campaign:
    def __init__(self, logs: pathlib.Path, keep_all: bool) -> None:
        self.logs, self.keep_all = logs, keep_all
        os.makedirs(labs_directory(), exist_ok=True)
        self.stalls, self.interrupted = StallWatch(labs_directory()), threading.Event()

    def _play(self, plan: Plan, product: Product) -> Result:
        name, began = f"{plan.seed}-{product.name.lower()}", time.time()
        folder = self.logs / f"{name}-{time.strftime('%Y%m%d-%H%M%S')}"
        verdict, problem, kept, spotless = None, "", None, False
        try:
            with (product.lab(f"chaos-{os.getpid()}-{name}", plan.shape) as lab,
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
                    if (self.keep_all or not spotless) and not self.interrupted.is_set():
                        shutil.rmtree(folder, ignore_errors=True)
                        game.keep_logs(kept := folder)
                        game.keep_state(folder)
        except (LabError, OSError, subprocess.SubprocessError) as error:
            problem = f"the round could not be played: {error}"
        if problem and not (verdict and verdict.outcome is Outcome.FAILED):
            stalled = self.stalls.longest(began) > TOKEN
            return Result(plan, product, None, Outcome.VOID if stalled else Outcome.FAILED, problem, kept)
        assert verdict
        return Result(plan, product, verdict, verdict.outcome, problem, kept)

    def _play_or_replay(self, plan: Plan, product: Product) -> Result:
        """A void round gets one replay. That passes if it has no violation, so that a busy machine alone fails no run."""
        result = self._play(plan, product)
        if result.outcome is not Outcome.VOID or self.interrupted.is_set():
            return result
        print(f"This machine stalled, so {result.title()} is played again.", flush=True)
        result = self._play(plan, product)
        if result.verdict and not result.verdict.violations:
            return dataclasses.replace(result, outcome=Outcome.PASSED)
        return result

    def run(self, rounds: list[tuple[Plan, Product]], jobs: int, report: Callable[[Result], None]) -> list[Result]:
        results, began = [], time.monotonic()
        pool = concurrent.futures.ThreadPoolExecutor(jobs)
        try:
            waiting = {pool.submit(self._play_or_replay, *each) for each in rounds}
            while waiting:
                done, waiting = concurrent.futures.wait(waiting, PROGRESS_SECONDS, concurrent.futures.FIRST_COMPLETED)
                for future in done:
                    results.append(future.result())
                    print(f"[{len(results)}/{len(rounds)}, {time.monotonic() - began:.0f} s]", end=" ")
                    report(results[-1])
                if not done:
                    print(f"[{len(results)}/{len(rounds)}, {time.monotonic() - began:.0f} s] "
                          f"{min(jobs, len(waiting))} rounds are running", flush=True)
        finally:
            self.interrupted.set()
            pool.shutdown(cancel_futures=True)
        return sorted(results, key=lambda result: result.plan.seed)

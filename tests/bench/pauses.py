"""The longest pause of a node that costs it neither its power nor its place in the membership."""
import contextlib
import time

from lab.client import LabError
from lab.products import Manager

STEP = 0.25
AFTERMATH = 4  # Seconds beyond the limit in which a fencing would have begun.


def longest_survived(product: Manager, token: int | None, count: int, limit: float) -> float:
    """Pauses the last node for longer and longer, from half of `limit`, which is `token` plus `consensus` in seconds."""
    with product.cluster(f"pause-{type(product).__name__.lower()}-{count}", token, count=count) as cluster:
        lab, victim = cluster.lab, cluster.lab.names[-1]
        # With the delay, the paused one of two nodes cannot win the race.
        cluster.load("n1", f'primitive switch stonith:fence_bench params pcmk_host_list="{" ".join(lab.names)}" '
                     'pcmk_delay_base="n1:5s" pcmk_early_query=true')
        cluster.wait_running("switch")
        cluster.idle("n1")
        first = round(limit / 2 / STEP)
        for steps in range(first, 4 * first):
            began = time.monotonic()
            lab.freeze(victim)
            time.sleep(steps * STEP)
            with contextlib.suppress(LabError):  # It may have been switched off.
                lab.thaw(victim)
            time.sleep(max(began + limit - time.monotonic(), 0) + AFTERMATH)
            if product.has_lost(lab, "n1") or any(event["what"] == "off" for event in lab.events()):
                if steps == first:
                    raise LabError(f"a pause of {steps * STEP} s, half of the limit, was not survived")
                return (steps - 1) * STEP
    raise LabError(f"a pause of {2 * limit} s, twice the limit, was not noticed")

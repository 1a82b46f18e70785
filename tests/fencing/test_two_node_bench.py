#!/usr/bin/env python3
"""./dev bench two-nodes: its verdicts on given runs, and one real row."""
import json
import os
import subprocess
import sys
import tempfile

from lab.benchmarks.two_node_runs import Row, Run
from lab.benchmarks.two_node_table import Comparison, median_ratio, summary, targets
from lab.harness import expect, main
from lab.paths import TESTS


def row(ours, peer, setting="head-start", fault="cable"):
    """Each side is a Run, or the seconds until n2 served the client; None: n1 won, and the client never reached it."""
    runs = [[side if isinstance(side, Run) else Run(side, ["n2" if side else "n1"])] for side in (ours, peer)]
    return Comparison(Row(setting, fault, "n1"), *runs)


def missed(*table):
    expect(all(isinstance(line, str) for line in summary(table)), "the summary has no lines")
    return " ".join(sentence for sentence, met in targets(table).items() if not met)


def verdicts(suite):
    good = row(4, 10)
    with suite.step("one row that is longer misses a target, and so do power losses above a fifth, or with Redfish above a third"):
        expect(not missed(good), missed(good))
        for bad in (row(10.1, 10), row(None, 10), row(None, 10, "delay-max"), row(5, 0)):
            expect("any" in missed(good, good, bad) and "LONGER" in bad.line(), bad.line())
        fast, slow = row(1, 10, fault="power"), row(3, 10, fault="power")
        expect("median" in missed(fast, slow, slow, row(1, 10), row(1, 10)), "a median of 0.3 passes")
        expect(not missed(fast, fast, slow, row(3, 10, "redfish", "power")), "a median of 0.1 fails")
        expect("Redfish" in missed(row(1, 10, "redfish", "power"), row(4, 10, "redfish", "power")), "0.4 passes with Redfish")
    with suite.step("a race that only Pacemaker lost does not improve the median"):
        expect(median_ratio([row(6, 10), row(5, None), row(0, 10)]) == 0.6, "it does")
    with suite.step("a row without a recovery on either side is not compared"):
        for same in (row(None, None), row(0, 0), row(5, Run(None, ["n1"], drawn=(3,)), "delay-max")):
            expect(not missed(good, same) and "not compared" in same.line(), same.line())
    with suite.step("a lucky draw of a random delay does not decide a row"):
        lucky = row(Run(12, ["n2"], drawn=(1,)), Run(24, ["n2"], drawn=(14,)), "delay-max", "hang")
        expect(lucky.outages == [18.5, 17.5] and lucky.longer, lucky.line())
    with suite.step("two active copies and two nodes off miss a target, whatever the times are"):
        expect("twice" in missed(row(Run(4, ["n2"], active_twice=True), 10)), "two copies pass")
        expect("off" in missed(row(Run(None, []), None)), "two nodes off pass")


def real_row(suite):
    if os.geteuid() != 0:
        suite.skip("a row of the benchmark", "Pacemaker needs root")
        return
    with suite.step("n2 hangs: both products recover on n1, after their order to the BMC"):
        with tempfile.NamedTemporaryFile("r") as figures:
            done = subprocess.run([sys.executable, f"{TESTS}/bench/two_nodes.py", "--setting", "delay-max", "--fault", "hang",
                                   "--node", "n2", "--json", figures.name], text=True, capture_output=True, check=False)
            results = json.loads(figures.read() or "{}").get("results")
        expect(results, done.stdout + done.stderr)
        for product in ("systole", "pacemaker"):
            (run,) = results[0][product]
            expect(run["survivors"] == ["n1"] and not run["active_twice"], f"{product}: {run}")
            expect(sum(run["drawn"]) < run["first_order"] < run["served"], f"{product}: {run}")


if __name__ == "__main__":
    main("two-node-bench", verdicts, real_row)

#!/usr/bin/env python3
"""./dev bench address: its verdicts on given figures, one real row, and that it notices lost connections."""
import json
import re
import sys
import tempfile

from lab.benchmarks.address_client import Request, seconds_while
from lab.benchmarks.address_directors import CONNECTIONS, running_directors
from lab.benchmarks.address_pair import Run
from lab.benchmarks.address_products import KEEPALIVED, SYSTOLE
from lab.benchmarks.address_table import Results
from lab.harness import expect, main
from lab.lvs.balancer_lab import equal, eventually, run
from lab.paths import ROOT


def rows(*pairs):
    return {str(row): {SYSTOLE.name: ours, KEEPALIVED.name: theirs} for row, (ours, theirs) in enumerate(pairs)}


def gaps(*pairs):
    return rows(*([[Run(gap, None, 0, 0)] for gap in pair] for pair in pairs))


def missed(**figures):
    return [line.removesuffix(": MISSED") for line in Results(**figures).lines() if line.endswith("MISSED")]


def verdicts(suite):
    with suite.step("a longer row misses a target, and so does a median above a half"):
        equal(missed(gaps=gaps((0, 2), (1, 2), (2, 2))), [])
        equal(missed(gaps=gaps((0, 2), (1, 2), (1, 0))), ["Systole's gap is not longer in any row"])
        equal(missed(gaps=gaps((0, 2), (1.1, 2), (0, 0))), ["The median ratio is at most a half"])
    with suite.step("a failed script or a planned move misses one above a tenth, but only with default timers"):
        fifth, tenth = gaps((2, 10), (1, 10)).values()
        equal(missed(gaps={"fast move": fifth, "default move": tenth, "default deleted": fifth}), [])
        for row in ("default script", "default notify", "default move"):
            equal(len(missed(gaps={row: fifth})), 1)
    with suite.step("more lost connections, more false takeovers, and less patience miss one each"):
        patient, hasty = {1: [True, True], 2: [True, True]}, {1: [True, False], 2: [True, True]}
        equal(missed(connections=rows((1, 1)), load=rows((0, 1)), pauses=rows((patient, patient))), [])
        equal(len(missed(connections=rows((1, 0)), load=rows((2, 1)), pauses=rows((hasty, patient)))), 3)
    with suite.step("all outages of a run add up"):
        requests = [Request(sent, [], answered) for sent, answered in ((0, True), (1, False), (3, True), (4, False), (8, True))]
        equal(seconds_while(requests, lambda each: not each.answered), 6)
    with suite.step("a loss with its start is one takeover, and a start without a loss is another"):
        log = "Node n1 left the membership\nstart of ip-a\nview 4.1: n1 n2 (with quorum)\nstart of ip-a\n"
        equal(len(re.findall(SYSTOLE.takeover, log)), 2)


def real_row(suite):
    with suite.step("after a power loss, both products leave a gap of at least two advertisements"):
        with tempfile.NamedTemporaryFile() as file:
            done = run(sys.executable, ROOT / "tests/bench/address.py", *"--part gaps --timers fast --fault power --runs 1".split(),
                       "--json", file.name, check=False)
            figures = json.load(file)
        expect(not figures["failed"], done.stdout)
        equal([runs[0]["gap"] > 0.2 for runs in figures["gaps"]["fast power"].values()], [True, True])
        equal(done.returncode, 0 if all(figures["targets"].values()) else 1)


def without_sync(suite):
    with suite.step("a backup without connection sync loses every connection"):
        with running_directors(KEEPALIVED, "default") as directors:
            eventually(lambda: directors.backup.shell("ipvsadm --stop-daemon backup", check=False).returncode, 0)
            equal(directors.lost_connections("power"), CONNECTIONS)


if __name__ == "__main__":
    main("address-bench", verdicts, real_row, without_sync)

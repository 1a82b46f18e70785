#!/usr/bin/env python3
"""The shipped Prometheus rules, judged by promtool and against the metrics of a real cluster."""
import pathlib
import re
import subprocess

from lab import packages
from lab.harness import expect, main, wait_for
from lab.web_console.console_lab import PATIENCE, console_lab

HERE = pathlib.Path(__file__).resolve().parent
RULES = HERE.parents[1] / "packaging/prometheus/systole.rules.yml"
FINDINGS = HERE.parents[1] / "docs/reference/findings.md"


def promtool(suite):
    for command in (["check", "rules", RULES], ["test", "rules", HERE / "rules_test.yml"]):
        with suite.step(f"promtool {command[0]} rules"):
            done = subprocess.run([f"{packages.unpacked('prometheus')}/usr/bin/promtool", *command], text=True, capture_output=True,
                                  check=False)
            expect(done.returncode == 0, done.stdout + done.stderr)


def real_scrape(suite):
    rules = RULES.read_text(encoding="utf-8")
    selectors = set(re.findall(r"(?<![:\w])((?:systole|ha_cluster)_\w+)(?:\{(.*?)\})?", rules))
    with console_lab(suite, 3, token=1000) as console, suite.step("a real scrape has each metric and label that the rules name"):
        def missing():
            scrape = console.metrics().text
            return [name for name, label in selectors if not re.search(rf"^{name}\b.*{label}", scrape, re.M)]

        console.cluster.load("n1", "primitive db ocf:pacemaker:Dummy", "location nowhere db rule -inf: defined #uname")
        console.lab.kill("n3")
        wait_for(lambda: not missing(), PATIENCE, "the metrics", every=0.5, last=lambda: str(missing()))
        scrape = console.metrics().text
        samples = "\n".join(line for line in scrape.splitlines() if line.startswith(tuple(name for name, _ in selectors)))
        labels = {label for names in re.findall(r"max by \((.*?)\)", rules) for label in names.split(", ")}
        expect(len(selectors) >= 7 and labels <= set(re.findall(r'(\w+)="', samples)), f"{labels} of {selectors}")
        expect('kind="not-running",object="db"' in samples, samples)
        kinds = {kind for names in re.findall(r'kind[=!]~?"(.*?)"', rules) for kind in names.split("|")}
        expect(kinds and kinds <= set(re.findall(r"`([\w-]+)`", FINDINGS.read_text(encoding="utf-8"))), kinds)


if __name__ == "__main__":
    main("rules", promtool, real_scrape)

"""Reads an answer of /metrics."""
import re
import subprocess

from lab import packages
from lab.harness import expect
from lab.paths import ROOT

REFERENCE = ROOT / "docs/reference/metrics.md"
SECRET = "hunter22"


class Scrape:
    def __init__(self, answer):
        expect(answer.status == 200, f"{answer.status} {answer.text}")
        expect(answer.headers["Content-Type"].startswith("text/plain; version=0.0.4"), answer.headers)
        self.text, self.samples = answer.text, []
        for name, labels, value in re.findall(r"^(\w+)(?:\{(.*)\})? (\S+)$", answer.text, re.M):
            pairs = re.findall(r'(\w+)="((?:[^"\\]|\\.)*)"', labels)
            self.samples.append((name, {k: re.sub(r"\\(.)", r"\1", v) for k, v in pairs}, float(value)))

    def values(self, metric, **labels):
        return [value for name, own, value in self.samples if name == metric and labels.items() <= own.items()]

    def has(self, metric, value, /, **labels):
        expect(self.values(metric, **labels) == [value], f"{metric} {labels} is {self.values(metric, **labels)}, not {value}")

    def check(self):
        promtool = f"{packages.unpacked('prometheus')}/usr/bin/promtool"
        done = subprocess.run([promtool, "check", "metrics"], input=self.text, text=True, capture_output=True, check=False)
        expect(done.returncode == 0, f"promtool: {done.stdout}{done.stderr}")
        documented = set(re.findall(r"`(\w+)`", REFERENCE.read_text(encoding="utf-8")))
        missing = {name for name, _, _ in self.samples if re.sub("^(ha_cluster|systole)_", "", name) not in documented}
        expect(not missing, f"not in {REFERENCE.name}: {missing}")
        expect(SECRET not in self.text, "a password is shown")

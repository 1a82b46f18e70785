#!/usr/bin/env python3
"""The steps of crmsh-smoke.txt, with Debian's crmsh on our tools, and with our own crm."""
import contextlib
import dataclasses
import os
import re
import time

from drop_in import PATIENCE, drop_in
from lab import releases
from lab.harness import Failed, expect, main

# Before it waits, crmsh 5 asks systemd for pacemaker.service, which systole-compat makes a name of our unit. The lab
# has no systemd, so this stands for it; tests/servers/test_pacemaker_unit.py tries the real name.
SYSTEMCTL = '#!/bin/sh\n[ "$*" = "is-active pacemaker.service" ] && echo active\n'


@dataclasses.dataclass
class Step:
    title: str
    command: str = ""
    code: str = "any"
    waits: bool = False
    wanted: list = dataclasses.field(default_factory=list)
    refused: list = dataclasses.field(default_factory=lambda: ["Traceback"])

    def faults(self, code, said):
        found = [] if self.code in ("any", str(code)) else [f"exit status {code}, not {self.code}"]
        found += [f"not found: {pattern}" for pattern in self.wanted if not re.search(pattern, said, re.M)]
        return found + [f"found: {pattern}" for pattern in self.refused if re.search(pattern, said, re.M)]


def read_steps(version):
    steps = []
    with open(os.path.join(os.path.dirname(os.path.abspath(__file__)), "crmsh-smoke.txt"), encoding="utf-8") as file:
        for key, _, value in (line.rstrip("\n").removeprefix(f"{version} ").partition(" ") for line in file):
            if key == "==":
                steps.append(Step(value))
            elif key == "$":
                steps[-1].command = value
            elif key == "rc":
                steps[-1].code = value
            elif key == "wait":
                steps[-1].waits = True
            elif key in ("+", "-"):
                (steps[-1].wanted if key == "+" else steps[-1].refused).append(value)
            else:
                expect(key in ("", "#", "4", "5"), f"crmsh-smoke.txt: unknown line: {key} {value}")
    return steps


def run_steps(suite, site, shell, prefix, version=4):
    """A step that fails does not end the session: most others do not depend on it."""
    for step in read_steps(version):
        with contextlib.suppress(Failed), suite.step(f"{shell}: {step.title}"):
            until = time.monotonic() + (PATIENCE if step.waits else 0)
            while (faults := step.faults(*(result := site.run(prefix + step.command)))) and time.monotonic() < until:
                time.sleep(0.5)
            expect(not faults, "\n     ".join([f"$ {step.command}", *faults, result[1]]))


def debians_crmsh(suite, release, version):
    with drop_in(suite, release=release) as site:
        with suite.step(f"crm is crmsh {version}, and the tools are ours"):
            expect(f"crm {version}" in (said := site.ok("crm --version")), said)
            expect("Systole" in (said := site.ok("cibadmin --version")), said)
            expect(site.run("command -v corosync fence_legacy")[1] == "", "Corosync's or Pacemaker's programs are visible")
        if version == 5:
            site.lab.exec("n1", "sh", "-c", "cat >/usr/local/bin/systemctl; chmod +x /usr/local/bin/systemctl",
                          input=SYSTEMCTL, check=True)
        run_steps(suite, site, f"crmsh {version}", "", version)
        restore(suite, site, version)


def restore(suite, site, version):
    def agent_sets(value):
        site.ok(f"OCF_RESOURCE_INSTANCE=db crm_attribute --type crm_config --set-name db-state --name db-copy -v {value}")

    def stored():
        return site.ok("crm_attribute --type crm_config --name db-copy -G -q").strip()

    with suite.step(f"a restore through crmsh {version} keeps an agent's state, and a command that names the value sets it"):
        site.ok("crm configure primitive db ocf:heartbeat:Dummy")
        agent_sets("SYNC")
        site.ok("crm configure save /tmp/backup.crm && crm resource param db set fake later")
        agent_sets("DISCONNECT")
        site.ok("crm configure load update /tmp/backup.crm")
        expect(stored() == "DISCONNECT" and "later" not in site.ok("crm configure show db"), site.ok("crm configure show"))
        site.ok("crm configure property db-state: db-copy=SYNC")
        expect(stored() == "SYNC", stored())


def crmsh_4(suite):
    debians_crmsh(suite, releases.BOOKWORM, 4)


def crmsh_5(suite):
    debians_crmsh(suite, releases.TRIXIE, 5)


def our_crm(suite):
    with drop_in(suite) as site:
        run_steps(suite, site, "our crm", "PATH=/usr/lib/systole/bin:$PATH; ")


if __name__ == "__main__":
    main("crmsh", crmsh_4, crmsh_5, our_crm)

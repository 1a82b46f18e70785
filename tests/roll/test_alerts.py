#!/usr/bin/env python3
"""A faultless roll sends no health alert, and a roll hides no failure."""
import os
import pathlib
import time

from lab.harness import expect, files, main, wait_for
from lab.roll.bed import PATIENCE, UPDATE, bed

ALERT = "alert log /usr/share/systole/alerts/alert_file meta select-health=only to /run/lab/alerts"
DATABASE = ("primitive db ocf:pacemaker:Stateful op monitor interval=2s role=Promoted op monitor interval=3s",
            "clone copies db meta promotable=true")
LONG_ABSENCE = 17  # Seconds. An absent node is announced after 10 s, and health is checked every 5 s.


def quiet_roll(suite, count):
    with bed(suite, count) as site:
        log = pathlib.Path(site.lab.shared("alerts"))
        files.write(str(log), "", 0o666)
        site.serve(*DATABASE, ALERT)
        with suite.step(f"each of {count} nodes is only a note while it is away, and the roll sends no alert"):
            site.forget()
            site.says("n1", f"crm cluster roll --run '{UPDATE}; sleep {LONG_ABSENCE}' --reboot --no-wait")
            for turn in range(count):
                node = wait_for(lambda turn=turn: site.passed("command")[turn:], 2 * PATIENCE, "the next turn")[0][0]
                time.sleep(LONG_ABSENCE / 3)
                said = site.says("n2" if node == "n1" else "n1", "crm cluster health", f"{node} is away for its turn in the roll")
                expect("cluster start" not in said and "bring the missing" not in said, said)
            wait_for(lambda: not site.roll("n1")["under_way"], 2 * PATIENCE, "the end of the roll", 0.5)
            site.wait_clean()
            expect(log.read_text() == "", log.read_text())
        with suite.step("a service that goes down while a node is away is announced, and nothing else"):
            site.forget()
            with site.held("n2", "command") as arrival:
                site.says("n1", f"crm cluster roll --run '{UPDATE}' --no-wait n2")
                arrival()
                site.load("n1", "primitive other ocf:pacemaker:Dummy params state=/dev/null/state")
                wait_for(log.read_text, PATIENCE, "the alert")
                time.sleep(LONG_ABSENCE)
                lines = log.read_text().splitlines()
                expect(len(lines) == 1 and "Problem (resource): other is down" in lines[0], lines)


def three_nodes(suite):
    quiet_roll(suite, 3)


def two_nodes(suite):
    quiet_roll(suite, 2)


def without_root(suite):
    suite.skip("alerts of a roll", "sshd needs root")


if __name__ == "__main__":
    SCENARIOS = (three_nodes, two_nodes)
    main("roll-alerts", *(SCENARIOS if os.geteuid() == 0 else (without_root,)))

#!/usr/bin/env python3
"""The power that a daemon of release 0.5.0 has left owed (tests/fixtures) is given by this release's."""
import contextlib
import re
import sqlite3
import time

from lab.fencing.switch_lab import device, switch_lab
from lab.harness import Suite, expect, main, wait_for
from lab.paths import TESTS

PATIENCE = 60


def made_recent(record: str) -> str:
    """A debt lapses within minutes, so its times are moved to the present."""
    shift = int(time.time() * 1000) - max(map(int, re.findall(r"^\w+ (\d{13})", record, re.M)))
    return re.sub(r"(?m)^(\w+) (\d{13})", lambda line: f"{line[1]} {int(line[2]) + shift}", record)


def owed_power(suite: Suite) -> None:
    with switch_lab(suite) as site, suite.step("n3 is switched on, because the journal of n1 says that a reboot has left it off"):
        lab = site.lab
        site.load("n1", device("switch", "n3"))
        site.idle("n1", PATIENCE)
        lab.stop("n3")
        lab.kill("n3")
        lab.stop("n1")
        with contextlib.closing(sqlite3.connect(lab.disk("n1", "/var/lib/systole/journal.sqlite"))) as journal, journal:
            record = made_recent((TESTS / "fixtures" / "f1406bde" / "owed-power").read_text())
            journal.execute("INSERT OR REPLACE INTO record VALUES ('owed-power', ?)", (record,))
        expect(lab.power("status", "n3")[1] == "off", "n3 has power")
        lab.start("n1")
        wait_for(lambda: lab.power("status", "n3")[1] == "on", PATIENCE, "power for n3", 0.5, lambda: lab.log("n1")[-2000:])
        expect(lab.events() and not [event for event in lab.events() if event.get("action") in ("off", "reboot")], lab.events())


if __name__ == "__main__":
    main("stored-debts", owed_power)

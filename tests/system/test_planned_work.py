#!/usr/bin/env python3
"""crm cluster roll and drill with nginx and a client."""
import json
import os

from lab.harness import expect, main, wait_for
from lab.roll.bed import CHECKED, PATIENCE, UPDATE, bed

ROLL = f"crm cluster roll --run '{UPDATE}' --reboot --prove 2s"


def roll(suite):
    with bed(suite, 2) as site:
        lab = site.lab
        site.serve("location home web 10: n1", "rsc_defaults resource-stickiness=100")
        with suite.step("a roll does not go on while a health check fails"):
            # It counts as down from the second failed check, so both commands must fit into one interval.
            site.load("n1", CHECKED.format(interval="8s") + " health-check-failures=1000", "location at app 10: n1")
            site.idle("n1")
            site.says("n1", "touch /srv/ill")
            wait_for(lambda: "degraded" in site.text("n1"), PATIENCE, "a failed check", 0.2)
            site.says("n1", "crm cluster roll --check", "app is degraded on n1", "--ignore degraded", code=1)
            site.says("n1", "crm cluster roll --check --ignore degraded")
            site.says("n1", "crm -w resource stop app && crm -w configure delete app")
        with suite.step("the plan takes the idle node first, and a roll that would stop a service is refused"):
            site.says("n1", f"{ROLL} --dry-run", "1. n2: no interruption", "2. n1\n", "server moves to n2; its start alone took")
            site.says("n1", "crm -w resource ban web n2")
            site.says("n1", ROLL, "without n1, server would stop", code=1)
            site.says("n1", "crm cluster roll --check n1 --may-stop web")
            for wrong in ("--may-stop nothing", "--ignore nothing", "--timeout never", "--prove never", "--prove 2h",
                          "--resume --run true",
                          "--status --reboot", "n9", "--run ''",
                          "--may-stop web --run --dry-run"):
                site.says("n1", f"crm cluster roll {wrong}", "ERROR", code=1)
            site.says("n1", "crm -w resource clear web")
        with suite.step("a failing update halts the roll and keeps its node in standby, and there is no second roll"):
            site.forget()
            lab.write("n2", "/srv/broken", "")
            site.says("n1", ROLL, "the command has ended with status 1", "--resume", code=1)
            site.says("n1", "crm status", "Node n2: standby", "halted")
            expect("crm node online" not in (said := site.says("n1", "crm cluster health", "--resume", code=1)), said)
            site.says("n2", ROLL, "[roll]", "n2 is in standby", code=1)
            expect(site.passed("rebooting", "emptying") == [], site.passed("rebooting", "emptying"))
        with suite.step("it is resumed, goes on through both reboots, and moves the service once"):
            os.remove(lab.disk("n2", "/srv/broken"))
            site.forget()
            site.says("n1", "crm cluster roll --resume --no-wait")
            wait_for(lambda: not site.roll("n2")["under_way"], PATIENCE, "the end of the roll", 0.5, lambda: site.roll("n2"))
            site.wait_clean()
            site.wait_served("n2")
            steps = site.passed("command", "rebooting", "serving")
            expect(steps == [("n2", "command"), ("n2", "rebooting"), ("n2", "serving"),
                             ("n1", "command"), ("n1", "rebooting")], steps)
            site.says("n1", "stonith_admin --history '*'; crm cluster roll --status", "0 events found", "is complete")
        with suite.step("undo passes over the roll's steps"):
            site.says("n2", "crm configure undo --dry-run", "cli-ban-web-on-n2")
        with suite.step("a service that dies on the updated node halts the roll while the other is good, and the outcome is kept"):
            site.forget()
            site.says("n2", "crm cluster roll --run 'systemctl pass command; echo 1 >/srv/dies'",
                      "monitor of server on n1 failed", code=1)
            expect(site.passed("command") == [("n1", "command")], site.passed("command"))
            expect("standby" not in (said := site.says("n2", "crm node show")).replace("standby=off", ""), said)
            site.says("n2", "crm cluster roll --abandon")
            site.says("n1", "crm cluster roll --status", "was abandoned", "It had finished n1")


def drill(suite):
    with bed(suite, 2) as site:
        site.serve("location home web 10: n2")
        site.lab.write("n2", "/srv/slow-boot", "")  # A server takes longer to boot than a recovery lasts.
        with suite.step("a drill needs consent, and refuses what would not be survived or could not be watched"):
            site.says("n1", "crm cluster drill all", "kill server", "fence n2", "cut n2", "no failure was caused", code=1)
            site.says("n1", "crm -F cluster drill fence n1", "on another node", code=1)
            site.says("n1", "crm -w resource ban web n1; crm -F cluster drill fence n2", "would stop", code=1)
            site.says("n1", "crm -F cluster drill cut n2", "without a network", code=1)  # The lab's power switch needs none.
            site.says("n1", "crm -w resource clear web; stonith_admin --history '*'", "0 events found")
        with suite.step("a killed service and a fenced node recover as predicted, in the time that a client has seen"):
            for failure, node in (("kill server", "n2"), ("fence n2", "n1")):
                site.wait_served("n2")
                began = site.client.answers[-1][0]
                [entry] = json.loads(site.says("n1", f"crm -F cluster drill {failure} --output-as=json"))["failures"]
                [measured] = [each["measured"] for each in entry["services"] if each["service"] == "server"]
                expect(entry["verdict"] == "as predicted" and measured["node"] == node, entry)
                seen, _, _ = site.client.outage(began)
                expect(abs(seen - measured["outage_ms"] / 1000) < 3, f"the client has seen {seen} s: {entry}")
                moved_back = [each["measured"]["node"] for each in entry["return"] if each["service"] == "server"]
                expect(moved_back == ([] if node == "n2" else ["n2"]), entry)
            site.says("n1", "crm resource failcount server show n2", "value=0")
            site.says("n2", "crm availability", "a drill caused a failure: kill server", "a drill caused a failure: fence n2",
                      "as predicted  the longest outage")


def without_root(suite):
    suite.skip("planned work", "sshd needs root")


if __name__ == "__main__":
    main("planned-work", *((roll, drill) if os.geteuid() == 0 else (without_root,)))

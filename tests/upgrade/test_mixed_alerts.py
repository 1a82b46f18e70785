#!/usr/bin/env python3
"""Health alerts in a cluster with the previous release."""
import pathlib
import re

from lab import previous_release
from lab.harness import FENCING, Cluster, Suite, expect, files, main, wait_for

PATIENCE = 120


def mixed(suite: Suite) -> None:
    with suite.laboratory(3, token=3000, start=False, daemon=previous_release.DAEMON) as lab:
        cluster, log = Cluster(lab, every=0.2), pathlib.Path(lab.shared("alerts"))

        def told(*wanted: str) -> None:
            wait_for(lambda: tuple(re.findall(r"(\w+) \(resource\): .*?db (?:should|is down)", log.read_text())) == wanted,
                     PATIENCE,
                     "the alert", 0.2, log.read_text)

        def restart(node: str, previous: bool) -> None:
            previous_release.install(lab, node, previous)
            expect(lab.stop(node, PATIENCE) == 0, f"the daemon on {node} ended with an error")
            lab.start(node)
            cluster.wait_online(*lab.names, seconds=PATIENCE)

        with suite.step("members of both releases agree on one that announces"):
            files.write(str(log), "", 0o666)
            for node in lab.names:
                previous_release.install(lab, node, node != "n2")
                lab.start(node)
            cluster.wait_online(*lab.names, seconds=PATIENCE)
            cluster.load("n1", FENCING.format(nodes=" ".join(lab.names)), "primitive db ocf:pacemaker:Dummy",
                         "location nowhere db rule -inf: defined #uname",
                         "alert log /usr/share/systole/alerts/alert_file meta select-health=only to /run/lab/alerts")
            lab.exec("n1", "crm_verify", "--live-check", check=True)
            told("Problem")
        with suite.step("each release has the other send a test alert"):
            for asked in ("n1", "n2"):
                said = cluster.crm(asked, "cluster", "test-alert", "--all").stdout
                expect(all(f"ok     {node}" in said for node in lab.names), said)
        with suite.step("the incident outlasts an upgrade and a downgrade, and ends once"):
            restart("n3", previous=False)
            restart("n2", previous=True)
            cluster.crm("n1", "configure", "delete", "nowhere")
            told("Problem", "Resolved")


if __name__ == "__main__":
    main("mixed-alerts", mixed)

#!/usr/bin/env python3
"""One failure that takes thirty services down is one alert and one resolution (docs/guide/alerts.md)."""
import json
import pathlib

from lab.harness import FENCING, Cluster, expect, files, main, wait_for

PATIENCE = 120
SITES = [f"site{number}" for number in range(1, 31)]


def flood(suite):
    with suite.laboratory(2, token=5000, two_node=True) as lab:
        cluster, log = Cluster(lab, every=0.5), pathlib.Path(lab.shared("alerts"))

        def on_all(*command):
            for node in lab.names:
                lab.exec(node, *command, check=True)

        def alert(number):
            wait_for(lambda: len(log.read_text().splitlines()) > number, PATIENCE, "the alert", 0.2, log.read_text)
            return log.read_text().splitlines()[number]

        with suite.step("thirty services start after their store"):
            files.write(str(log), "", 0o666)
            cluster.wait_online(*lab.names, seconds=PATIENCE)
            on_all("ln", "-s", "/run", "/run/store")
            cluster.load("n1", FENCING.format(nodes=" ".join(lab.names)),
                         "primitive store ocf:pacemaker:Dummy params state=/run/store/state op monitor interval=1s",
                         *(f"primitive {site} ocf:pacemaker:Dummy\norder {site}-after Mandatory: store {site}" for site in SITES),
                         "alert log /usr/share/systole/alerts/alert_file meta select-health=only to /run/lab/alerts")
            cluster.idle("n1")
        with suite.step("the store fails everywhere, and one alert names it and what it affects"):
            on_all("sh", "-c", "ln -sfT /dev/null /run/store && rm -f /run/state")
            said = alert(0)
            expect(all(part in said for part in ("Problem (resource): store is down", "affects site1, ", "and 20 more")), said)
            findings = json.loads(cluster.crm("n2", "cluster", "health", "--output-as=json", check=False).stdout)["findings"]
            causes = {each["object"]: each["follows"] for each in findings if each["grade"] == "wrong"}
            expect(causes == {"store": "", **dict.fromkeys(SITES, "resource/not-running/store")}, causes)
        with suite.step("after its repair there is one resolution"):
            on_all("ln", "-sfT", "/run", "/run/store")
            cluster.crm("n1", "resource", "cleanup", "store")
            expect("Resolved (resource): health no longer reports that store is down" in alert(1), log.read_text())
            cluster.crm("n1", "cluster", "health")
            expect(len(log.read_text().splitlines()) == 2, log.read_text())


if __name__ == "__main__":
    main("one-cause", flood)

#!/usr/bin/env python3
"""/metrics of a real cluster, judged by Prometheus's promtool; and the timeline of the same events."""
import math

from lab.harness import expect, main, wait_for
from lab.web_console.console_lab import PATIENCE, console_lab
from lab.web_console.metrics import SECRET, Scrape

AWKWARD = 'a"b\\c} 1 é'


def scrape_when(console, condition, what):
    def attempt():
        scrape = Scrape(console.metrics())
        return condition(scrape) and scrape
    return wait_for(attempt, PATIENCE, what, every=0.2, last=lambda: console.metrics().text)


def recovered(console, outages):
    return scrape_when(console, lambda s: s.values("systole_resource_outages", resource="app", kind="unplanned") == [outages] and
                       s.values("systole_resource_up", resource="app") == [1], f"the end of app's outage {outages}")


def metrics(suite):
    with console_lab(suite, 3, token=1000) as console:
        lab, cluster = console.lab, console.cluster
        with suite.step("a healthy cluster's metrics have the exporter's names and pass promtool"):
            cluster.load("n1", "primitive app ocf:pacemaker:Dummy params state=/run/app.state "
                         f"passwd={SECRET} op monitor interval=1s meta migration-threshold=5", "group site app",
                         "primitive db ocf:pacemaker:Stateful", "clone dbs db meta promotable=true",
                         "location here site 100: n3", "location never site -inf: n1", "rsc_defaults resource-stickiness=1000")
            lab.exec("n1", "crm_attribute", "--node", "n2", "--name", "rack", "--update", AWKWARD, check=True)
            lab.exec("n1", "crm_attribute", "--node", "n2", "--name", "password", "--update", SECRET, check=True)
            scrape = scrape_when(console, lambda s: s.values("systole_resource_up") == [1] * 5, "all resources up")
            scrape.check()
            expect(set(scrape.values("ha_cluster_scrape_success")) == {1}, scrape.text)
            scrape.has("ha_cluster_pacemaker_resources", 1, resource="app", group="site", node="n3", role="started",
                       status="active")
            scrape.has("ha_cluster_pacemaker_resources", 1, resource="db", clone="dbs", role="master", status="active")
            newer = console.login("alice").request("GET", "/metrics?roles=promoted").text
            expect('role="promoted"' in newer and 'role="unpromoted"' in newer and 'role="master"' not in newer, newer)
            scrape.has("ha_cluster_pacemaker_maintenance_mode_enabled", 0)
            scrape.has("ha_cluster_pacemaker_nodes", 1, node=cluster.view("n1").dc, status="dc")
            scrape.has("ha_cluster_pacemaker_migration_threshold", 5, resource="app")
            scrape.has("ha_cluster_pacemaker_location_constraints", -math.inf, constraint="never", node="n1")
            scrape.has("ha_cluster_pacemaker_node_attributes", 1, node="n2", name="rack", value=AWKWARD)
            scrape.has("ha_cluster_corosync_quorum_votes", 3, type="total_votes")
            scrape_when(console, lambda s: s.values("systole_link_up", link="0") == [1, 1], "the first heartbeats on both links")
        with suite.step("nothing is served without the token or a login"):
            answer = console.client().request("GET", "/metrics")
            expect(answer.status == 401 and "ha_cluster" not in answer.text, f"{answer.status} {answer.text}")
        with suite.step("a failure and a lost node show in fail counts, fencing and availability"):
            lab.exec("n3", "rm", "/run/app.state", check=True)
            scrape = recovered(console, 1)
            scrape.has("ha_cluster_pacemaker_fail_count", 1, resource="app", node="n3")
            lab.kill("n3")
            scrape = recovered(console, 2)
            scrape.check()
            expect(scrape.values("systole_fencing_last_timestamp_seconds", target="n3", result="succeeded"), scrape.text)
            expect(0 < scrape.values("systole_resource_availability_ratio", resource="app")[0] < 1, scrape.text)
        with suite.step("the timeline has the change, the failure, the fencing and the move, without passwords"):
            console.enable_acls()
            bob = console.login("bob")
            events = bob.get("/api/v1/history")["events"]
            texts = [event["text"] for event in reversed(events)]
            wanted = ["app failed on n3 (monitor: not running)", "n3 was fenced (reboot) because it was lost",
                      "site moved from n3 to n2"]
            expect([text for text in texts if text in wanted][:3] == wanted, texts)
            change = next(event for event in events if "primitive:app" in event.get("objects", []))
            difference = str(bob.get(f"/api/v1/history/change?entry={change['entry']}"))
            expect(change["user"] == "root" and "******" in difference and SECRET not in difference, f"{change} {difference}")
            expect(bob.get("/api/v1/availability?resource=site")["resources"][1]["unplanned_outages"] >= 2, "no outages")
        with suite.step("a login sees only the resources that its ACLs allow"):
            cluster.load("n1", "role observer read xpath:/cib deny ref:site")
            scrape = Scrape(bob.request("GET", "/metrics"))
            expect(scrape.values("systole_resource_up", resource="db") and not scrape.values("systole_resource_up", resource="app"),
                   scrape.text)
            expect(bob.request("GET", "/api/v1/availability?resource=app").status == 403, "app's outages were served")
        with suite.step("without the daemon the metrics say so"):
            lab.stop("n1")
            scrape = Scrape(console.metrics())
            scrape.check()
            scrape.has("systole_up", 0)
            expect(set(scrape.values("ha_cluster_scrape_success")) == {0}, scrape.text)


def silent_corosync(suite):
    with console_lab(suite, 3, fencing=False, provider="corosync", token=1000) as console:
        with suite.step("the links of a silent Corosync are left out, and health and quorum fail"):
            scrape_when(console, lambda s: set(s.values("systole_link_up")) == {1}, "all links up")
            console.lab.exec("n1", "sh", "-c", "kill -STOP $(pidof corosync)", check=True)
            scrape = scrape_when(console, lambda s: s.values("ha_cluster_corosync_quorate") == [0], "the loss of quorum")
            scrape.check()
            scrape.has("ha_cluster_scrape_success", 0, collector="corosync")
            scrape.has("systole_healthy", 0)
            scrape.has("systole_info", 1)
            expect(not scrape.values("systole_link_up") + scrape.values("ha_cluster_corosync_rings"), scrape.text)
        with suite.step("they return when it answers"):
            console.lab.exec("n1", "sh", "-c", "kill -CONT $(pidof corosync)", check=True)
            scrape_when(console, lambda s: set(s.values("systole_link_up")) == {1}, "all links up")


if __name__ == "__main__":
    main("metrics", metrics, silent_corosync)

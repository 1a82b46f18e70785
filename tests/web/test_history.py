#!/usr/bin/env python3
"""The history in the console and in the shell: the same on every member. SYSTOLE_SCREENSHOTS=DIRECTORY saves each page."""
import io
import json
import os
import re
import tarfile
import time

from console_user import CLEANUP, inspect_page, visiting
from lab import previous_release
from lab.harness import Cluster, expect, files, main, wait_for
from lab.web_console.browser import PATIENCE

# A start lasts while /run/lab/hold exists, and fails with v=bad.
AGENT = """#!/bin/sh
state=/run/held-$OCF_RESOURCE_INSTANCE
case $1 in
meta-data) echo '<resource-agent name="Held"><version>1.1</version><parameters><parameter name="v"/></parameters><actions/>
  </resource-agent>' ;;
start) while [ -e /run/lab/hold ]; do touch /run/lab/starting; sleep 0.05; done; [ "$OCF_RESKEY_v" != bad ] && touch $state ;;
stop) rm -f $state ;;
monitor) [ -e $state ] || exit 7 ;;
esac
"""
TIMELINE = "[aria-label=Timeline] li"


def change(cluster, node, name):
    """Returns the new version."""
    cluster.crm(node, "configure", "primitive", name, "ocf:pacemaker:Dummy", "meta", "target-role=Stopped")
    return next(entry["version"] for entry in log(cluster, node) if f"primitive:{name}" in entry["objects"])


def log(cluster, node, most=1000):
    return json.loads(cluster.crm(node, "history", "log", str(most), "--output-as=json").stdout)["versions"]


def told(entries):
    return [(entry["version"], entry["time"], entry["author"], entry["objects"]) for entry in entries if not entry.get("lost")]


def expect_same_log(cluster):
    logs = [told(log(cluster, node)) for node in cluster.lab.names]
    expect(all(each == logs[0] for each in logs), "\n\n".join("\n".join(map(str, each)) for each in logs))


def rejoin(cluster, *nodes):
    for node in nodes:
        cluster.lab.start(node)
    cluster.wait_online(*cluster.lab.names, seconds=PATIENCE)
    cluster.idle("n1")


def wait_until_recorded_as_up(cluster, resource):
    wait_for(lambda: re.search(rf"^{resource} +up", cluster.crm("n1", "availability").stdout, re.M), PATIENCE,
             f"{resource} is on record as up", last=lambda: cluster.crm("n1", "availability").stdout)


def timeline(browser):
    return [row.replace("\n", " ") for row in browser.run(
        "return [...document.querySelectorAll(arguments[0])].map((row) => row.innerText)", TIMELINE)]


def expect_order(browser, *texts):
    """The timeline has rows with these texts, from the top down."""
    browser.find(TIMELINE, texts[0])
    rows = iter(timeline(browser))
    expect(all(any(text in row for row in rows) for text in texts), "\n".join(timeline(browser)))


def two_losses(suite, user, browser, cluster):
    with suite.step("an incident's title names both nodes that were lost"):
        for node in ("n2", "n3"):
            cluster.lab.kill(node)
            cluster.wait("n1", lambda view, lost=node: lost not in view.online, PATIENCE, f"the loss of {node}")
            rejoin(cluster, node)
        user.visit("history")
        browser.find(".incident summary", "n2 and n3 were lost")


def stopped_node(suite, user, browser, cluster):
    lab = cluster.lab
    with suite.step("a node that was stopped twice has the same log as the others"):
        for names in (["first", "second"], ["third"]):
            lab.stop("n1")
            versions = [change(cluster, "n2", name) for name in names]
            rejoin(cluster, "n1")
        expect_same_log(cluster)
        expect(told(log(cluster, "n1", 2)) == told(log(cluster, "n2", 2)), log(cluster, "n1", 2))
    with suite.step("diff and the report have the changes that it missed, and undo takes the newest one back"):
        for option in ([], ["--xml"]):
            shown = [cluster.crm(node, "history", "diff", *option, versions[0]).stdout for node in ("n1", "n2")]
            expect("third" in shown[0] and shown[0] == shown[1], shown)
        with tarfile.open(fileobj=io.BytesIO(user.console.login("alice").download("/api/v1/report"))) as report:
            text = report.extractfile(next(name for name in report.getnames() if name.endswith("history.txt"))).read().decode()
            expect('id="second"' in text and any(name.endswith(".bz2") for name in report.getnames()), (text, report.getnames()))
        cluster.crm("n1", "configure", "undo")
        expect("third" not in user.configuration() and "second" in user.configuration(), user.configuration())
    with suite.step("its console shows such a change with its author, and takes it back"):
        user.visit("history?kind=change&search=second")
        browser.find(TIMELINE, "root@n2 via crm configure primitive")
        browser.click(f"{TIMELINE} summary", "Difference")
        browser.find(TIMELINE, "primitive second")
        inspect_page(browser, "history-missed")
        browser.click("button", "Undo this change")
        user.confirm("crm configure undo")
        expect("second" not in user.configuration() and "first" in user.configuration(), user.configuration())


def absent_holders(suite, user, browser, cluster):
    lab = cluster.lab
    with suite.step("while no member has a change, the shell and the console say who may have it"):
        version = next(entry["version"] for entry in log(cluster, "n2") if entry["objects"] == ["primitive:first"])
        lab.stop("n2")
        lab.stop("n3")
        cluster.wait("n1", lambda view: list(view.online) == ["n1"], PATIENCE, "n1 alone")
        where = "They may be on n2 (it is not a member) or n3 (it is not a member)"
        listed = cluster.crm("n1", "history", "log", "100")
        expect("no member that answered has the changes of" in listed.stdout and where in listed.stderr, listed)
        for command in (["history", "diff"], ["configure", "undo"]):
            refused = cluster.crm("n1", *command, version, check=False)
            expect(refused.returncode != 0 and where in refused.stderr, refused)
        user.visit("history?kind=change")
        browser.find("[aria-label=Timeline] .notice", where)
        inspect_page(browser, "history-missing")
    with suite.step("one member is enough, although the change was made on another"):
        lab.start("n3")
        cluster.wait_online("n1", "n3", seconds=PATIENCE)
        cluster.idle("n1")
        expect("primitive first" in cluster.crm("n1", "history", "diff", version).stdout, "no difference")
        rejoin(cluster, "n2")


def members_and_constraints(suite, user, browser, cluster):
    with suite.step("a member's events have its group's move, above the change that has caused it"):
        cluster.load("n1", "primitive app ocf:local:Held", "primitive tail ocf:pacemaker:Dummy", "group site app tail",
                     "location home site 100: n1")
        cluster.wait_running("tail", "n1", seconds=PATIENCE)
        wait_until_recorded_as_up(cluster, "site")
        cluster.crm("n2", "-w", "resource", "move", "site", "n2")
        user.visit("history?resource=app")
        expect_order(browser, "site moved from n1 to n2", "created location:cli-prefer-site", "primitive:app")
    with suite.step("the events of both have the deletion of a constraint that has moved them, but not a change of another member"):
        cluster.crm("n1", "-w", "resource", "clear", "site")
        cluster.load("n1", "location spare site 50: n2", "location last site 10: n3")
        cluster.crm("n1", "-w", "configure", "delete", "home")
        cluster.crm("n1", "resource", "meta", "tail", "set", "priority", "1")
        for resource in ("site", "app"):
            user.visit(f"history?resource={resource}")
            browser.find("h1 ~ *", resource)
            expect_order(browser, "deleted location:home")
            expect_order(browser, "site moved from n1 to n2", "deleted location:home", "site moved from n2 to n1")
        expect(not browser.visible(TIMELINE, "changed primitive:tail"), timeline(browser))
        inspect_page(browser, "history-member")
    with suite.step("a change is listed above a cleanup that came just before it, in the same second"):
        api = user.console.login("alice")
        for _ in range(3):
            time.sleep(1.05 - time.time() % 1)
            cluster.lab.exec("n1", "sh", "-ec", "crm_resource -C -r tail; crm_attribute -n beat -v $$", check=True)
            kinds = [event["kind"] for event in api.get("/api/v1/history?kind=all&limit=2")["events"]]
            expect(kinds == ["change", "cleanup"], kinds)


def why_there(user, browser, resource="site"):
    """Follows the link at the newest move."""
    user.visit(f"history?resource={resource}&kind=move")
    browser.click(f"{TIMELINE} a", "Why there?")
    browser.find("h1", "Past decision")


def primary(suite, user, browser, cluster):
    with suite.step("the events of a clone's member have the move of the primary, and its link shows the promotion"):
        cluster.load("n1", "primitive db ocf:pacemaker:Stateful", "clone dbs db meta promotable=true",
                     "location lead dbs role=Promoted 100: n1")
        wait_until_recorded_as_up(cluster, "dbs")
        cluster.idle("n1")
        cluster.crm("n1", "-w", "resource", "move", "dbs", "n3")
        why_there(user, browser, "db")
        browser.find("[aria-label='What was planned'] tbody tr:last-child", "Promoted n3 )")


def cut_node(suite, cluster):
    lab = cluster.lab
    with suite.step("after a cut, the log has the changes of the side that won, and marks the node's own"):
        cluster.load("n1", "property no-quorum-policy=freeze", "location home site 100: n1")
        cluster.wait_running("tail", "n1", seconds=PATIENCE)
        cluster.idle("n1")
        files.write(lab.shared("hold"), "")
        lab.cut("n1")
        wait_for(lambda: os.path.exists(lab.shared("starting")), PATIENCE, "the start on n2")
        cluster.wait("n1", lambda view: view.dc == "n1" and not view.quorate, PATIENCE, "n1 without quorum")
        cluster.crm("n1", "-w", "resource", "stop", "site")  # So its plan is newer than the one that moves the group.
        os.unlink(lab.shared("hold"))
        cluster.wait_running("tail", "n2", seconds=PATIENCE, asking="n2")
        moved, planner = int(time.time()) + 1, cluster.view("n2").dc
        cluster.crm("n2", "configure", "rsc_defaults", "resource-stickiness=1000")
        lab.heal()
        rejoin(cluster)
        expect_same_log(cluster)
        expect(re.search(r"crm resource stop .*made on the side that lost a merge", cluster.crm("n1", "history", "log").stdout),
               cluster.crm("n1", "history", "log").stdout)
        expect("resource-stickiness" in cluster.crm("n1", "configure", "undo", "--dry-run").stdout, "undo chose another change")
    return moved, planner


def decisions(suite, user, browser, cluster, moved, planner):
    with suite.step("the link at the move and crm explain show the plan that was carried out"):
        why_there(user, browser)
        browser.find("[aria-label='What was planned'] tbody tr:last-child", "Start tail ( n2 )")
        inspect_page(browser, "decision")
        said = cluster.crm("n1", "explain", "--at", f"@{moved}", "site")
        expect(re.search(r"Planned: Start +tail +\( +n2 \)", said.stdout) and "The cluster was split" in said.stderr, said)
    with suite.step("while the node that planned it is off, the link shows no other decision"):
        cluster.crm("n1", "resource", "maintenance", "site", "on")
        cluster.lab.stop(planner)
        why_there(user, browser)
        browser.find(".notice", f"has the decision that moved site to n2. The inputs that {planner} saved")
        expect(not browser.visible("[aria-label='What was planned']"), browser.page_text())
        inspect_page(browser, "decision-absent")
        rejoin(cluster, planner)
        cluster.crm("n1", "-w", "resource", "maintenance", "site", "off")
    with suite.step("an error about a past decision has no time in the server's zone"):
        user.visit("decision?resource=site&at=1000")
        browser.find(".notice", "No scheduler input from that time or earlier is saved")
        said = browser.run("return arguments[0].innerText", browser.find(".loader .notice"))
        expect(not re.search(r"\d\d:\d\d:\d\d", said), said)


def unknown_time(suite, user, browser, cluster):
    def titles(kind):
        return browser.run("return [...document.querySelectorAll(arguments[0])].map((each) => each.textContent)",
                           f".padded > .strip .{kind} title")

    with suite.step("the bar shows when a past maintenance was"):
        wait_until_recorded_as_up(cluster, "site")
        user.visit("availability?resource=site")
        browser.find(".padded > .strip .up")
        expect(any("because of a maintenance" in title for title in titles("unknown")) and not titles("uncertain"),
               titles("unknown"))
        inspect_page(browser, "availability")


def restarts(suite, user, browser, cluster):
    with suite.step("the timeline tells who restarted a resource, and how a rollout halted and ended"):
        cluster.load("n1", "primitive shop ocf:local:Held params v=1 op monitor interval=1s",
                     "clone shops shop meta rollout=true rollout-wait=1s")
        cluster.idle("n1")
        user.console.login("alice").act({"action": "restart", "resource": "tail"})
        cluster.idle("n1")
        user.visit("history?kind=restart")
        cluster.crm("n1", "resource", "param", "shop", "set", "v", "bad")
        browser.find(TIMELINE, "The rollout of shops halted")
        cluster.crm("n1", "resource", "param", "shop", "set", "v", "2")
        expect_order(browser, "The rollout of shops ended", "The rollout of shops halted", "The rollout of shops began",
                     "alice asked to restart tail")
        user.visit("history")
        browser.find(".incident", "The rollout of shops halted")
        inspect_page(browser, "history-rollout")


def reversed_period(suite, user, browser, _):
    with suite.step("with To before From, the page names those fields, and recovers"):
        user.visit("history?since=2000000000&until=1900000000")
        browser.find(".notice", "“To” is before “From”")
        expect("query parameter" not in browser.page_text(), browser.page_text())
        inspect_page(browser, "history-reversed")
        browser.run("const [field] = arguments; field.value = ''; field.dispatchEvent(new Event('input'))",
                    browser.find("[name=since]"))
        browser.find(TIMELINE)


def rights(suite, user, _, cluster):
    with suite.step("ACLs hide the same of another member's entries as of the node's own"):
        user.console.enable_acls()
        cluster.load("n1", "role observer read xpath:/cib deny ref:first")
        alice, bob = user.console.login("alice"), user.console.login("bob")
        [entry] = alice.get("/api/v1/history?kind=change&search=primitive:first")["events"]
        seen = bob.get("/api/v1/history?kind=change&limit=1000")["events"]
        expect(entry["journal"] and "first" not in json.dumps(seen) and entry["version"] in [each["version"] for each in seen],
               seen)
        path = f"/api/v1/history/change?entry={entry['journal_entry']}&journal={entry['journal']}"
        expect(alice.get(path)["difference"] and bob.request("GET", path).status == 403, bob.request("GET", path))
        expect(alice.request("GET", path + "9").status == 404, "an unknown node")


def history(suite):
    with visiting(suite, "property stonith-enabled=false", fencing=False, token=3000) as (user, browser, cluster):
        if cluster.lab.loopback:
            return suite.skip("the history", "it needs network namespaces")
        user.log_in("alice")
        two_losses(suite, user, browser, cluster)  # First, because a power loss removes the agent.
        for node in cluster.lab.names:
            cluster.lab.exec(node, "install", "-D", "/dev/stdin", "/usr/lib/ocf/resource.d/local/Held", input=AGENT, check=True)
        for part in (stopped_node, absent_holders, members_and_constraints, primary, restarts, reversed_period):
            part(suite, user, browser, cluster)
        decisions(suite, user, browser, cluster, *cut_node(suite, cluster))
        unknown_time(suite, user, browser, cluster)
        return rights(suite, user, browser, cluster)


def previous_release_as_member(suite):
    with suite.laboratory(3, token=3000, start=False, daemon=previous_release.DAEMON) as lab:
        if lab.loopback:
            return suite.skip("a member of the previous release", "it needs mount namespaces")
        cluster = Cluster(lab)
        with suite.step("a member of the previous release does not answer, and another one does"):
            previous_release.install(lab, "n2")
            rejoin(cluster, *lab.names)
            cluster.load("n1", "property stonith-enabled=false")
            lab.stop("n1")
            cluster.crm("n2", "configure", "primitive", "missed", "ocf:pacemaker:Dummy")
            rejoin(cluster, "n1")
            expect("created primitive:missed" in cluster.crm("n1", "history", "log").stdout, "n3 was not asked")
            lab.stop("n3")
            said = cluster.crm("n1", "history", "log")
            expect("primitive:missed" not in said.stdout and "They may be on n2 (its daemon does not know" in said.stderr, said)
    return None


if __name__ == "__main__":
    with CLEANUP:
        main("history", history, previous_release_as_member)

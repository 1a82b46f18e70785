#!/usr/bin/env python3
"""The console in Chromium when quorum, a primary or a fencing device is missing: what it says, and which buttons it offers."""
import glob
import re
import tarfile
import tempfile
import time

import flagged_agent
from console_user import CLEANUP, inspect_page, visiting
from flagged_agent import DATABASE, SHOP, flag
from lab.harness import FENCING, expect, main, wait_for
from lab.web_console.browser import ENTER, ESCAPE, PATIENCE
from lab.web_console.console_lab import refused

GROUPS = 8
SPACE = " "
TEXTS = "return [...arguments].map((selector) => document.querySelector(selector)?.innerText ?? '')"


def text_of(browser, selector, text=""):
    return browser.run("return arguments[0].innerText", browser.find(selector, text))


def groups_on(node):
    for number in range(GROUPS):
        yield from (f"primitive {part}{number} ocf:pacemaker:Dummy" for part in "abc")
        yield f"group g{number} a{number} b{number} c{number}"
        yield f"location home{number} g{number} 100: {node}"


def lost_quorum(suite):
    with visiting(suite, *groups_on("n2"), "location away /^g/ -inf: n3") as (user, browser, cluster):
        lab, alice, action = cluster.lab, user.console.login("alice"), {"action": "expect-votes", "votes": 1}

        def refusal():
            answer = alice.request("POST", "/api/v1/preview", action)
            return answer.text if answer.status == 422 else ""

        user.log_in("alice")
        with suite.step("a preview folds the steps that are alike, and still has each of them"):
            user.pick("node n2", "Standby")
            browser.find(".transition tr", f"{3 * GROUPS} resources: g0 (3), g1 (3), g2 (3) and {GROUPS - 3} more")
            expect(len(browser.visible(".transition tbody tr")) <= 2, text_of(browser, ".transition"))
            inspect_page(browser, "folded-preview")
            browser.click(".transition summary", "in their order")
            browser.find(".transition tr", f"c{GROUPS - 1}")
            browser.press(ESCAPE)
        with suite.step("the votes are not lowered with quorum, nor while a node that was confirmed off is still heard"):
            expect("has quorum" in refusal(), refusal())
            cluster.crm("n1", "-w", "resource", "stop", "fencing")
            lab.kill("n2")
            lab.cut("n1", "n3", oneway=True)
            browser.find(".banners [role=alert]", "n1 does not reach n2, n3")
            warnings = alice.act({"action": "confirm-off", "node": "n3"})["warnings"]
            expect("n3 was heard" in warnings[0], warnings)
            wait_for(lambda: "n3 is still heard" in refusal(), PATIENCE, "the refusal names n3", last=refusal)
            browser.gone("[data-node=n3][data-state=unclean]")
            expect("does not reach n2, n3" in text_of(browser, ".banners"), browser.page_text())
            browser.gone(".findings button", "Start without")
        with suite.step("services that are down for one cause are one problem"):
            lab.kill("n3")
            browser.find("[data-finding=no-quorum] .effects summary", f"{3 * GROUPS} resources")
            problems = text_of(browser, "[aria-label=Health] header .badge")
            expect(int(problems.split()[0]) < 2 * GROUPS, problems)
            inspect_page(browser, "folded-problems")
        with suite.step("the votes are not lowered until each missing node is confirmed to be off"):
            wait_for(lambda: "n2 may still be running" in refusal(), PATIENCE, "the refusal names n2", last=refusal)
            user.pick("node n2", "Confirm that n2 is off")
            user.pledge()
            user.confirm("clearstate n2")
            browser.find(".banners [role=alert]", "confirmed to be off, and not seen since: n2, n3")
            expect("may be running" not in text_of(browser, ".banners"), browser.page_text())
        with suite.step("a user who may change only resources cannot lower the votes"):
            user.console.enable_acls()
            cluster.load("n1", "role observer read xpath:/cib write xpath:/cib/configuration/resources")
            bob = user.console.login("bob")
            token = bob.post("/api/v1/preview", action)["token"]
            refused(bob.request("POST", "/api/v1/confirm", action | {"token": token}), 403, "forbidden")
            expect(not cluster.view("n1").quorate, cluster.text("n1"))
        with suite.step("the keyboard alone ends the outage, and the focus stays in the page"):
            browser.click("nav a", "Overview")
            browser.tab_to(".findings button", "Start without n2, n3")
            browser.press(ENTER)
            browser.find("dialog .notice.warn", "data can be corrupted")
            browser.find(".command pre", "start-without n2 n3")
            browser.find(".transition tr", f"{3 * GROUPS} resources")
            inspect_page(browser, "start-without")
            browser.tab_to("input[name=pledge]")
            browser.press(SPACE)
            browser.tab_to("button[name=confirm]")
            browser.press(ENTER)
            browser.find(".status-bar", "1 of 1 votes")
            for number in range(GROUPS):
                user.sees(f"g{number}", "started", "n1")
            browser.gone(".findings button", "Start without")
            expect(browser.run("return document.querySelector('main').contains(document.activeElement)"), "the focus was lost")
        with suite.step("the incident's first event is on the first screen"):
            browser.click("nav a", "History")
            browser.find(".incident[open] tr", "resources: ")
            top = browser.run("return arguments[0].getBoundingClientRect().top", browser.find(".incident[open] .timeline li"))
            expect(top < 900 and len(browser.visible(".incident[open] [data-kind=move]")) < GROUPS, text_of(browser, ".incident"))
            inspect_page(browser, "folded-incident")
        with suite.step("the expected votes rise when the nodes are back"):
            lab.heal()
            for node in ("n2", "n3"):
                lab.start(node)
            browser.find(".status-bar", "3 of 3 votes")


def cold_start(suite):
    with visiting(suite, "primitive app ocf:pacemaker:Dummy", "property dc-deadtime=1s") as (user, browser, cluster):
        lab = cluster.lab
        with suite.step("after a power cut, one button starts the service on the only node that has returned"):
            browser.open("about:blank")
            for node in lab.names:
                lab.kill(node)
            lab.start("n1")
            cluster.wait_online("n1")
            user.console.start("n1")
            user.visit("overview")
            user.log_in("alice")
            browser.click(".findings button", "Start without n2, n3")
            browser.find("dialog .notice.warn", "data can be corrupted")
            user.pledge()
            user.confirm("start-without n2 n3", step="app")
            user.sees("app", "started", "n1")
        with suite.step("the account's menu saves a report"), tempfile.TemporaryDirectory() as directory:
            browser.devtools("Browser.setDownloadBehavior", behavior="allow", downloadPath=directory)
            browser.click("button.account")
            browser.click("[role=menuitem]", "Download a report")
            [path] = wait_for(lambda: glob.glob(f"{directory}/*.tar.gz"), PATIENCE, "the download")
            with tarfile.open(path) as report:
                [cib] = [name for name in report.getnames() if name.endswith("cib.xml")]
                expect(b'id="app"' in report.extractfile(cib).read(), report.getnames())


def no_primary(suite):
    with visiting(suite) as (user, browser, cluster):
        lab = cluster.lab
        flagged_agent.install(lab)
        flag(lab, "pg", "score").touch()
        cluster.load("n1", *DATABASE)
        user.log_in("alice")
        with suite.step("without a promotion score, Promote warns, and there is no primary to move"):
            browser.find("tr[data-resource=db] .badge", "No primary")
            cluster.idle("n1")
            user.pick("db", "Promote")
            browser.find("dialog .harms", "will have no primary")
            browser.press(ESCAPE)
            browser.click("button[aria-label='Actions for db']")
            browser.find("[role=menuitem]", "Move an instance")
            expect(not browser.visible("[role=menuitem]", "Move the primary"), browser.page_text())
            browser.press(ESCAPE)
        with suite.step("while every promotion fails, each look shows the problem and the same state"):
            flag(lab, "pg", "score").unlink()
            flag(lab, "pg", "promote").write_text("timeline has diverged")
            cluster.crm("n1", "node", "status-attr", "n1", "set", "master-pg", "10")
            browser.find("[aria-label=Failures]", "timeline has diverged")
            for _ in range(40):
                state, heading, problems = browser.run(TEXTS, "tr[data-resource=db] .state", ".page-heading", "[aria-label=Health]")
                expect("No primary" in state and "1 of 2 resources started · 1 without a primary" in heading, (state, heading))
                expect("problem" in problems and "pg has no primary" in problems, problems)
                time.sleep(0.1)
        with suite.step("each fail count stands beside its node"):
            cluster.crm("n1", "node", "status-attr", "n2", "set", "master-pg", "100")
            wait_for(lambda: len(cluster.view("n1").failures) > 1, PATIENCE, "failures on two nodes")
            cluster.crm("n1", "resource", "demote", "db")  # With -w, a promotion that fails just then would fail it.
            cluster.idle("n1")
            counts = {"n1": "7", "n2": "300", "n3": "7"}
            for node, amount in counts.items():
                cluster.crm("n1", "node", "status-attr", node, "set", "fail-count-pg#promote_0", amount)
            failed = {each.get("node") for each in cluster.view("n1").root.iterfind("failures/failure")}
            browser.wait(lambda: dict(re.findall(r"(n\d): (\d+)", text_of(browser, "[data-label='Fail count']"))) ==
                         {node: counts[node] for node in failed}, "each node's own count")
            inspect_page(browser, "fail-counts")


def failing_fencing(suite):
    with visiting(suite) as (user, browser, cluster):
        lab = cluster.lab
        flagged_agent.install(lab)
        cluster.load("n1", *SHOP, "location home shop 100: n3", "location spare shop 50: n1")
        user.log_in("alice")
        user.sees("shop", "started", "n3")
        with suite.step("a resource that is kept off a node after a failed stop has Clean up and Explain"):
            for action in ("stop", "monitor"):
                flag(lab, "fs", action, "n3").write_text("busy")
            line = text_of(browser, "[data-finding=kept-off]", "fs")
            expect(line.startswith("Resource") and line.count("Explain") == 1 and "Clean up fs" in line, line)
            for action in ("stop", "monitor"):
                flag(lab, "fs", action, "n3").unlink()
            flagged_agent.install(lab, "n3")
            browser.click("[data-finding=kept-off] button", "Clean up fs")
            browser.find(".assumption", "the probe of fs on n3")
            user.confirm("crm resource cleanup fs")
            browser.gone("[data-finding=kept-off]", "Resource fs")
        with suite.step("a fencing that fails offers to edit its device, and the waiting group's page names it"):
            cluster.load("n1", *DATABASE, "location lead db role=Promoted 100: n2", "order first Mandatory: db:promote shop:start",
                         "location home shop -inf: n3",
                         FENCING.format(nodes="n1 n2 n3").replace("/run/lab/power %a %n", "/bin/false"))
            browser.find("[title='db on n2: promoted']")
            cluster.idle("n1")
            lab.kill("n2")
            browser.click("[data-finding=fencing-failed] button", "Edit fencing")
            expect(browser.value("input[name=command]") == "/bin/false", browser.page_text())
            user.visit("resource?id=shop")
            browser.find("[data-key='What the cluster is about to do'] li:first-child", "fencing (reboot) of n2")
        with suite.step("a lost connection says how to reach another node's console, by name or through a tunnel"):
            port = user.console.port("n1")
            user.console.start("n1", "--host-names", "n1.localhost")
            browser.open(f"http://n1.localhost:{port}/#/history")
            user.log_in("alice")
            user.console.stop("n1")
            browser.find(f".banners a[href='http://n3.localhost:{port}/#/history']", "n3")
            user.console.start("n1")
            user.visit("overview")
            user.log_in("alice")
            user.console.stop("n1")
            browser.find(".banners code", f"ssh -L {port + 1}:127.0.0.1:7630 n3")
            browser.find(f".banners a[href='http://localhost:{port + 1}/#/overview']")


if __name__ == "__main__":
    with CLEANUP:
        main("remedies", lost_quorum, cold_start, no_primary, failing_fencing)

#!/usr/bin/env python3
"""The console in Chromium on the night of an outage, and its forms. SYSTOLE_SCREENSHOTS=DIRECTORY saves each page."""
from console_user import CLEANUP, inspect_page, visiting
from lab.harness import expect, main, wait_for
from lab.web_console.browser import ENTER, ESCAPE, PATIENCE

POWER = {"command": "/run/lab/power %a %n", "status_command": "/run/lab/power status %n", "pcmk_host_list": "n1 n2 n3"}
PAGES = {"overview": ".findings", "resource?id=site": "main:has(.graph):has(.group) [aria-label=Definition] pre",
         "node?name=n3": "[aria-label=Attributes]", "whatif?events=n2 dies": "main:not(:has([aria-busy=true])) .loader",
         "history": ".incident", "decision?resource=site": "main .group", "availability": "tbody .strip .unknown",
         "availability?resource=site": "main .strip", "settings": "tbody code",
         "configuration": "textarea:not([readonly])", "values": "form", "levels?node=n3": "form", "group?id=site": "form",
         "clone": "form", "constraint?kind=colocation": "form", "create": "form", "edit?id=pdu": "form"}


def add(user, what):
    user.browser.click("nav a", "Overview")
    user.browser.find("h1", "Overview")
    if what == "Resource":
        user.browser.click("a", "Create resource")
    else:
        user.browser.click("button", "Add")
        user.browser.click("[role=menuitem]", what)


def submit(user, command, **choices):
    for name, value in choices.items():
        user.browser.choose(f"select[name='{name}']", value)
    user.browser.click("button", "Preview")
    user.confirm(command)
    user.browser.gone("button", "Preview")


def create(user, name, agent, parameters=None, **choices):
    add(user, "Fencing device" if agent.startswith("stonith") else "Resource")
    user.browser.fill("input[name=id]", name)
    user.browser.fill("input[name=agent]", agent)
    user.browser.click("summary", "Optional parameters")
    for key, value in (parameters or {}).items():
        user.browser.fill(f"input[name={key}]", value)
    submit(user, f"primitive {name}", **choices)


def build_by_forms(suite, user):
    browser = user.browser
    with suite.step("a new cluster asks for a fencing device, and forms make devices and levels"):
        browser.find(".findings button", "Add a fencing device")
        create(user, "pdu", "stonith:fence_test", POWER)
        create(user, "bmc", "stonith:fence_test", POWER | {"command": "/bin/false", "pcmk_host_list": "n3"})
        browser.click("nav a", "Overview")
        browser.click("[data-node=n3] a")
        browser.click("[aria-label='Fencing levels'] a")
        submit(user, "fencing_topology", device="bmc")
        browser.find("[aria-label='Fencing levels']", "bmc")
    with suite.step("forms make a promotable database, and a group that follows its primary"):
        create(user, "db", "ocf:pacemaker:Stateful", container="clone promotable")
        create(user, "address", "ocf:systole:IPaddr2", {"ip": "10.77.0.100"})
        add(user, "Group")
        browser.fill("input[name=id]", "site")
        submit(user, "group site address", member="address")
        create(user, "shop", "ocf:pacemaker:Dummy", container="group site")
        add(user, "Colocation")
        submit(user, "site db-clone:Promoted", resource="site", with_role="Promoted", **{"with": "db-clone"})
        add(user, "Order")
        submit(user, "db-clone:promote site:start", first="db-clone", first_action="promote", next="site")
        add(user, "Location")
        submit(user, "100: n3", resource="db-clone", role="Promoted", node="n3")
        browser.click("nav a", "Overview")
        user.sees("site", "started", "n3")


def night(suite):
    with visiting(suite, fencing=False) as (user, browser, cluster):
        user.log_in("alice")
        build_by_forms(suite, user)
        with suite.step("what-if names the node that the group would go to"):
            browser.click("nav a", "What if")
            browser.fill("input[name=event]", "n3 dies" + ENTER)
            cell = browser.find("tr[data-key=shop] [data-label=Afterwards]")
            predicted = browser.run("return arguments[0].innerText", cell).strip()
            inspect_page(browser, "whatif-before")
        with suite.step("n3 is lost and its fencing fails: the first screen says why nothing is recovered"):
            browser.click("nav a", "Overview")
            cluster.lab.kill("n3")
            for selector, text in ((".findings li:first-child", "recovery is blocked"), (".findings li", "n3 could not be fenced"),
                                   (".findings li", "bmc"), (".findings button", "Confirm that n3 is off")):
                expect(browser.run("return arguments[0].getBoundingClientRect().bottom < 700", browser.find(selector, text)), text)
            browser.find("tr[data-resource=db-clone] .badge.bad", "No primary")
            browser.find("[aria-label=Fencing] .badge.bad", "Failing")
        with suite.step("every other page tells of it too, and fits the window"):
            for page, content in PAGES.items():
                user.visit(page)
                browser.find(content)
                browser.find("body", "recovery is blocked")
                inspect_page(browser, f"outage-{page.replace(' ', '-')}")
        with suite.step("confirming that n3 is off takes a tick, and ends the outage as predicted"):
            browser.click("nav a", "Overview")
            browser.click(".findings button", "Confirm that n3 is off")
            browser.find(".transition tr", "Promote")
            inspect_page(browser, "outage-confirm")
            browser.click("button[name=confirm]")
            expect(browser.has_focus("input[name=pledge]") and "UNCLEAN" in cluster.text("n1"), "it was confirmed without the tick")
            user.pledge()
            user.confirm("crm -F node clearstate n3")
            user.sees("site", "started", predicted)
            browser.find("tr[data-resource=db-clone] .badge.warn", "Degraded")
            browser.gone("[data-finding=unclean]")
            expect(cluster.holders("10.77.0.100") == [predicted], cluster.holders("10.77.0.100"))
        with suite.step("the outage links to one incident, which tells it from the loss to the cleanup"):
            user.pick("site", "Clean up")
            user.confirm("crm resource cleanup site")
            browser.click("nav a", "Availability")
            browser.click("main a[href*='availability?']", "site")
            browser.click("tr:has(.badge.bad) a", "Events")
            story = browser.run("return arguments[0].innerText", browser.find(".incident", "alice cleaned up site"))
            parts = ("Lasted", "node n3 was lost", "As seen by n1, n2", "of n3 failed", "alice confirmed that n3 is off",
                     f"site moved from n3 to {predicted}\nCause: node n3 was lost", "alice cleaned up site")
            places = [story.find(part) for part in parts]
            expect(-1 not in places and places == sorted(places) and len(browser.visible(".incident")) == 1, story)
            inspect_page(browser, "incident")
            for tone, text in (("bad", "of n3 failed"), ("good", "is off")):
                browser.find(f".incident [data-kind=fencing]:has(.badge.{tone})", text)
        with suite.step("a move links to its decision, and the search narrows the history"):
            browser.click(".incident a[href*='decision?resource=site']")
            browser.find("[aria-label='What was planned']", "shop")
            browser.click("nav a", "History")
            browser.fill("input[type=search]", "confirmed")
            browser.find("[aria-label=Timeline] [data-kind=fencing]")
            browser.gone("[aria-label=Timeline] [data-kind=change]")
        with suite.step("the incident is found from a member of the group, but not before its date"):
            user.visit("resource?id=shop")
            browser.click("main a", "Events")
            browser.find(".incident", "n3 was lost")
            browser.run("arguments[0].value = '2020-01-01T00:00'; for (const type of ['input', 'change']) "
                        "arguments[0].dispatchEvent(new Event(type))", browser.find("input[name=until]"))
            browser.find("[aria-label=Incidents]", "No incident was found")


def remedies(suite):
    with visiting(suite, "primitive app ocf:pacemaker:Dummy") as (user, browser, cluster):
        user.log_in("alice")
        with suite.step("a stopped device is enabled from its finding, and the lost node is then fenced"):
            user.pick("fencing", "Stop")
            user.confirm("crm resource stop fencing")
            cluster.idle("n1")
            cluster.lab.kill("n3")
            browser.find("[data-finding=unclean]")
            browser.click(".findings button", "Enable fencing")
            user.confirm("crm resource start fencing")
            browser.find("[aria-label=Fencing] tr", "Succeeded")
            cluster.wait_online("n1", "n2", "n3", seconds=PATIENCE)
        with suite.step("a change that was dropped at a merge is applied again from its finding"):
            cluster.load("n1", "property stonith-enabled=false")
            browser.find(".findings li", "stonith-enabled=false")
            cluster.lab.cut("n1", "n2")
            cluster.lab.cut("n1", "n3")
            browser.find(".status-bar", "No quorum")
            user.pick("app", "Enter maintenance")
            user.confirm("crm resource maintenance app")
            cluster.lab.heal()
            browser.click(".findings button", "Reapply")
            user.confirm("crm history reapply")
            browser.gone("[data-finding=dropped-change]")
            expect("maintenance=true" in user.configuration(), user.configuration())
        with suite.step("the history has both sides of the split, and says what stopped the device"):
            browser.click("nav a", "History")
            for text in ("partition of n1 lost quorum", "partition of n1 regained quorum", "n1 was lost", "n1 joined",
                         "primitive:fencing (target-role=Stopped)"):
                browser.find("[aria-label=Timeline] li", text)
            expect("n2 was lost" not in browser.page_text(), browser.page_text())


def power_cut(suite):
    configuration = ("primitive app ocf:pacemaker:Dummy", "property dc-deadtime=3s")
    with visiting(suite, *configuration, count=2, two_node=True) as (user, browser, cluster):
        with suite.step("one of two nodes comes back alone, and its console gets the service running"):
            for node in ("n1", "n2"):
                cluster.lab.kill(node)
            cluster.lab.start("n1")
            user.console.start("n1")
            user.log_in("alice")
            browser.click("[data-finding=no-quorum] .effects summary", "app")
            browser.find("[data-finding=not-running]", "app")
            browser.find("[data-finding=unclean]")
            user.pick("node n2", "Confirm that n2 is off")
            user.pledge()
            user.confirm("clearstate n2")
            browser.gone("[data-finding=unclean]")
            browser.click(".findings button", "Start without n2")
            user.pledge()
            user.confirm("start-without n2", "Start")
            user.sees("app", "started", "n1")
            expect(cluster.view("n1").online == ["n1"], "n2 was switched on")
        with suite.step("History and Availability have the same outage, and a maintenance is not drawn as up"):
            api = user.console.login("alice")

            def record():
                return api.get("/api/v1/availability?resource=app")["resources"][0]
            [outage] = wait_for(lambda: record()["state"] == "up" and record()["outages"], PATIENCE, "the outage's end")
            [told] = [each for incident in api.get("/api/v1/incidents")["incidents"] for each in incident["outages"]]
            expect(told["unknown_seconds"] == outage["unknown_seconds"] > 1, (told, outage))
            unknown = record()["unknown_seconds"]
            cluster.crm("n1", "resource", "maintenance", "app", "on")
            wait_for(lambda: record()["unknown_seconds"] > unknown + 2, PATIENCE, "two seconds of maintenance")
            user.visit("availability?resource=app")
            browser.find(".figures dd", "≥")
            titles = browser.run("return arguments[0].textContent", browser.find(".padded > .strip"))
            expect("unknown, because of a maintenance" in titles, titles)
            cluster.crm("n1", "resource", "maintenance", "app", "off")
            browser.click("nav a", "Overview")
        with suite.step("a confirmation that a proxy gave up on is not called a failure"):
            user.pick("app", "Stop")
            browser.find(".command pre", "crm resource stop app")
            browser.run("window.fetch = async () => new Response('<html>', {status: 504})")
            browser.click("button[name=confirm]")
            browser.find("dialog", "may have been applied")


def daily_work(suite):
    dummies = (f"primitive {name} ocf:pacemaker:Dummy" for name in ("b", "a"))
    with visiting(suite, *dummies, "primitive db ocf:pacemaker:Stateful", "location home a 100: n1") as (user, browser, cluster):
        def on_both(verb):
            for name in "ab":
                browser.click("[role=checkbox]", f"Select {name}")
            browser.click(".selection button", verb)
            user.confirm(f"crm resource {verb.lower()} a b")

        user.log_in("alice")
        with suite.step("several resources are restarted, unmanaged and managed at once"):
            before = user.configuration()
            on_both("Restart")
            browser.find(".toasts", "Restart a, b: done")
            user.sees("a", "started", "n1")
            record = user.console.login("alice").get("/api/v1/availability?resource=a")["resources"][0]
            expect(record["planned_outages"] == 1 and user.configuration() == before, (record, user.configuration()))
            on_both("Unmanage")
            browser.find("tr[data-resource=b] .tag", "unmanaged")
            on_both("Manage")
        with suite.step("a resource is cloned, demoted and promoted"):
            add(user, "Clone")
            submit(user, "clone db-clone db", resource="db", promotable="true")
            browser.find("tr[data-resource=db-clone]", "Promoted")
            user.pick("db-clone", "Demote")
            user.confirm("crm resource demote db-clone", "Demote")
            browser.gone("tr[data-resource=db-clone]", "Promoted")
            browser.find("tr[data-resource=db-clone] .badge.warn", "Demoted")
            user.pick("db-clone", "Promote")
            user.confirm("crm resource promote db-clone", "Promote")
        with suite.step("a running resource is stopped and deleted"):
            user.pick("b", "Stop and delete")
            user.confirm("crm configure delete b", "Stop")
            browser.gone("tr[data-resource=b]")
        with suite.step("forms edit a constraint, a property and a node's attribute"):
            browser.click("nav a", "Configuration")
            user.pick("home", "Edit")
            submit(user, "location home a 100: n2", node="n2")
            browser.click("[aria-label='Cluster properties'] a")
            submit(user, "no-quorum-policy=freeze", **{"no-quorum-policy": "freeze"})
            user.visit("values?node=n2")
            browser.fill("input[placeholder='Another attribute']", "rack" + ENTER)
            browser.fill("input[name=rack]", "7")
            submit(user, "rack=7")
            browser.find("[aria-label=Attributes] tr", "rack")
            cluster.wait_running("a", "n2")
        with suite.step("the editor marks a faulty line, and a preview warns of what the agent refuses"):
            user.visit("configuration?id=home")
            browser.fill("textarea:not([readonly])", "location home a 100: n2\n\nlocation other a sometimes: n2")
            browser.click("button", "Preview")
            browser.find("dialog [role=alert]")
            browser.press(ESCAPE)
            browser.find(".code-editor mark", "3")
            inspect_page(browser, "editor-error")
            browser.fill("textarea", "primitive vip ocf:systole:IPaddr2 params ip=not-an-address")
            browser.click("button", "Preview")
            browser.find("dialog .notice.warn", "vip may fail to start")
            browser.press(ESCAPE)
            browser.fill("textarea", "primitive plain ocf:pacemaker:Dummy")
            browser.click("button", "Preview")
            browser.find(".transition tr", "plain")
            expect("may fail to start" not in browser.page_text(), browser.page_text())
            browser.press(ESCAPE)
            browser.click("button", "Discard edits")


def many_nodes(suite):
    database = ("primitive db ocf:pacemaker:Stateful", "clone database db meta promotable=true",
                "primitive app ocf:pacemaker:Dummy")
    with visiting(suite, *database, count=32) as (user, browser, cluster):
        with suite.step("with 32 nodes, the lost one leads the findings, and the pages fit the window"):
            user.log_in("alice")
            cluster.crm("n1", "-w", "resource", "stop", "fencing")
            cluster.lab.kill("n32")
            browser.find(".findings li:first-child", "n32 is unclean")
            browser.find(".findings li", "no device can fence n32")
            for page, content in (("overview", ".matrix"), ("resource?id=app", "main .group"), ("node?name=n1", "tbody"),
                                  ("settings", "tbody")):
                user.visit(page)
                browser.find(content)
                inspect_page(browser, f"32-{page.partition('?')[0]}")


if __name__ == "__main__":
    with CLEANUP:
        main("outage", night, remedies, power_cut, daily_work, many_nodes)

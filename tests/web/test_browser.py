#!/usr/bin/env python3
"""The web console in Chromium, against real three-node clusters.

With SYSTOLE_SCREENSHOTS=DIRECTORY, the scenario every_page saves each page there: light, dark and narrow.
"""
from console_user import CLEANUP, inspect_page, visiting
from lab.harness import expect, main
from lab.web_console.browser import DOWN, ENTER, ESCAPE, PATIENCE

APP = "primitive app ocf:pacemaker:Dummy op monitor interval=10s"
ON_N1 = "location app-on-n1 app 100: n1"
MARKUP = "<img src=x onerror=alert(1)><b>bold</b>"


def failover(suite):
    with visiting(suite) as (user, browser, cluster):
        with suite.step("a wrong password is refused, and the right one shows whose view it is"):
            browser.fill("input[name=user]", "alice")
            browser.fill("input[name=password]", "wrong" + ENTER)
            browser.find("dialog [role=alert]", "Wrong name or password")
            user.log_in("alice")
            browser.find(".status-bar", "View of n1")
            browser.find(".status-bar", "3 of 3 votes")
        with suite.step("a resource is created in a form made from its agent's metadata"):
            browser.click("a", "Create resource")
            browser.fill("input[name=id]", "app")
            browser.fill("input[name=agent]", "ocf:pacemaker:Dummy")
            browser.click("summary", "Optional parameters")
            browser.fill("input[name=fake]", "two words" + ENTER)
            user.confirm("crm configure primitive app", "Start")
            browser.find(".facts", "Started")
            expect('fake="two words"' in user.configuration(), user.configuration())
        with suite.step("a move is previewed without effect, and then carried out"):
            before = cluster.wait_running("app")
            victim = "n3" if before == "n2" else "n2"
            browser.click("nav a", "Overview")
            user.pick("app", "Move")
            browser.choose("dialog select[name=node]", victim)
            browser.find(".transition tr", f"{before} → {victim}")
            expect("cli-prefer" not in user.configuration(), "the preview changed the configuration")
            user.confirm(f"crm resource move app {victim}")
            user.sees("app", "started", victim)
        with suite.step("its node is killed: the page shows the fencing and the failover without a reload"):
            # Else it returns as soon as the node has booted again, which can be before the page is looked at.
            cluster.load("n1", "rsc_defaults resource-stickiness=100")
            cluster.crm("n1", "-w", "resource", "clear", "app")
            cluster.lab.kill(victim)
            browser.find("[aria-label=Fencing] tr", "Succeeded")
            browser.find("[aria-label=Fencing] tr", victim)
            user.sees("app", "started", cluster.wait_running("app", *{"n1", "n2", "n3"} - {victim}, seconds=PATIENCE))
        with suite.step("the outage is on record as unplanned, and the history names the author"):
            browser.click("nav a", "Availability")
            browser.click("main a", "app")
            browser.find("tr:has(.badge.bad) [data-label=Cause]", f"node {victim} was lost")
            browser.find("[data-label=Kind]", "Planned")
            browser.click("nav a", "History")
            browser.find("[data-kind=change]", "alice")
            browser.find("[data-kind=fencing]", victim)
            browser.find("[data-kind=move]", f"from {victim}")
        with suite.step("a read-only user sees the cluster, and is refused a change"):
            user.console.enable_acls()
            browser.click("nav a", "Overview")
            user.log_out()
            user.log_in("bob")
            browser.find(".status-bar", "Read-only")
            expect(not browser.visible("button", "Actions for"), browser.page_text())
            user.visit("edit?id=app")
            browser.fill("input[name=description]", "by bob" + ENTER)
            browser.find("dialog [role=alert]", "Permission denied")
            browser.click("button[name=confirm][aria-disabled=true]")
            expect("by bob" not in user.configuration(), user.configuration())


def keyboard_only(suite):
    with visiting(suite, APP, ON_N1) as (user, browser, cluster):
        menu = "button[aria-label='Actions for app']"
        with suite.step("the keyboard alone logs in and searches"):
            browser.tab_to("input[name=user]")
            browser.press("alice")
            browser.tab_to("input[name=password]")
            browser.press(user.console.password + ENTER)
            user.sees("app", "started", "n1")
            browser.press("/dummy")
            browser.gone("tr[data-resource]:not([data-resource=app])")
        with suite.step("a live update keeps the focus, the search and an open menu"):
            browser.tab_to(menu)
            cluster.load("n1", "primitive aaa ocf:pacemaker:Dummy")
            browser.find("tr[data-resource=aaa]")
            expect(browser.has_focus(menu), "the focus was lost")
            browser.press(ENTER + DOWN)
            cluster.crm("n1", "resource", "stop", "aaa")
            user.sees("aaa", "stopped", "")
            expect(browser.has_focus("[role=menuitem]", "Move"), "the menu lost the focus")
            expect(browser.value("input[type=search]") == "dummy", "the search was lost")
        with suite.step("Escape cancels a dialog and returns the focus"):
            browser.press(ENTER)
            browser.find(".command pre", "crm resource move app n2")
            browser.press(ESCAPE)
            browser.gone("dialog")
            expect(browser.has_focus(menu), "the focus did not return")
        with suite.step("the keyboard alone moves a resource"):
            browser.press(ENTER + "m" + ENTER)
            browser.tab_to("dialog select[name=node]")
            browser.press(DOWN)
            browser.find(".command pre", "crm resource move app n3")
            browser.tab_to("button[name=confirm]")
            browser.press(ENTER)
            user.sees("app", "started", "n3")
        with suite.step("the keyboard alone reaches another page"):
            browser.tab_to("nav a", "What if")
            browser.press(ENTER)
            browser.find("tr", "n3 dies")


def markup_stays_text(suite):
    broken = f'primitive app ocf:pacemaker:Dummy description="{MARKUP}" params op_sleep="{MARKUP}"'
    with visiting(suite, broken) as (user, browser, _):
        def shows_as_text(selector):
            browser.find(selector, MARKUP)
            expect(not browser.run("return document.querySelector('img[src=x], b')"), "the markup became elements")

        with suite.step("a description and an exit reason stay text in the overview and in a preview"):
            user.log_in("alice")
            shows_as_text("tr[data-resource=app]")
            shows_as_text("[aria-label=Failures] [data-label=Reason]")
            user.pick("app", "Stop")
            shows_as_text(".difference")
            browser.press(ESCAPE)
        with suite.step("they stay text on the resource's page, in its form and in the history"):
            user.visit("resource?id=app")
            for selector in (".page-heading", "[aria-label=Explanation]", "[aria-label=Definition]"):
                shows_as_text(selector)
            user.visit("edit?id=app")
            expect(browser.value("input[name=description]") == MARKUP, "the form changed the description")
            user.visit("history")
            shows_as_text("[data-kind=failure]")
            browser.click("li:has(details)[data-kind=change] summary")
            shows_as_text(".difference")
        with suite.step("markup in the address stays text"):
            user.visit(f"resource?id={MARKUP}")
            shows_as_text("h1")


def editing_and_conflicts(suite):
    with visiting(suite, APP.replace(" op ", " params fake=first passwd=hunter2 op "), ON_N1) as (user, browser, cluster):
        def set_parameter(name, value):
            cluster.crm("n2", "resource", "param", "app", "set", name, value)

        with suite.step("a form masks the password, and keeps what was typed while another page is visited"):
            user.log_in("alice")
            user.visit("edit?id=app")
            expect(browser.value("input[name=passwd]") == "", "the password is not masked")
            browser.fill("input[name=fake]", "mine")
            browser.click("nav a", "Overview")
            user.sees("app", "started", "n1")
            browser.command("back")
            expect(browser.value("input[name=fake]") == "mine", "the input was lost")
        with suite.step("a change between preview and confirmation is a conflict, and both changes survive it"):
            browser.click("button", "Preview")
            browser.find(".difference ins", "fake=mine")
            set_parameter("op_sleep", "0")
            browser.click("button[name=confirm]")
            browser.find("dialog .notice", "Someone else has changed primitive:app")
            expect("fake=first" in user.configuration(), user.configuration())
            user.confirm("crm configure")
            text = user.configuration()
            expect(all(word in text for word in ("fake=mine", "op_sleep=0", "passwd=hunter2")), text)
        with suite.step("faulty crm text is rejected, and stays in the editor"):
            user.visit("configuration?id=app-on-n1")
            browser.fill("textarea:not([readonly])", "location app-on-n1 app sometimes: n2")
            browser.click("button", "Preview")
            browser.find("dialog [role=alert]", "sometimes")
            browser.click("button", "Cancel")
            expect("sometimes" in browser.value("textarea"), "the text was lost")
        with suite.step("crm text that someone else changed meanwhile is a conflict"):
            cluster.load("n2", "location app-on-n1 app 200: n1")
            browser.fill("textarea", "location app-on-n1 app inf: n2")
            browser.click("button", "Preview")
            browser.find("dialog [role=alert]", "score was set to 'INFINITY' here and to '200' meanwhile")
        with suite.step("crm text is applied, and the history undoes it"):
            browser.click("dialog button", "Preview with my values")
            user.confirm("crm configure", "n1 → n2")
            cluster.wait_running("app", "n2", seconds=PATIENCE)
            user.visit("history?kind=change")
            browser.click("summary", "Difference")
            browser.find(".difference del", "200: n1")
            browser.click("button", "Undo")
            user.confirm("crm configure undo", "n2 → n1")
            cluster.wait_running("app", "n1", seconds=PATIENCE)


def every_action(suite):
    pool = ('primitive pool ocf:systole:LVS params ip=10.77.0.100 port=80 real_servers="10.77.0.21 10.77.0.22" '
            'op monitor interval=10s op start timeout=60s op stop timeout=60s meta target-role=Stopped')
    app = "primitive app ocf:pacemaker:Dummy params state=/run/app.state op monitor interval=1s"
    with visiting(suite, app, ON_N1, pool) as (user, browser, cluster):
        row = "tr[data-resource=app]"
        with suite.step("stop and start"):
            user.log_in("alice")
            user.pick("app", "Stop")
            user.confirm("crm resource stop app", "Stop")
            user.sees("app", "stopped", "")
            user.pick("app", "Start")
            user.confirm("crm resource start app", "Start")
            user.sees("app", "started", "n1")
        with suite.step("move for a time, and clear"):
            user.pick("app", "Move")
            browser.choose("select[name=lifetime]", "PT1H")
            user.confirm("crm resource move app n2 PT1H", "n1 → n2")
            user.sees("app", "started", "n2")
            user.pick("app", "Clear move")
            user.confirm("crm resource clear app", "n2 → n1")
            user.sees("app", "started", "n1")
        with suite.step("clean up a failure"):
            cluster.lab.exec("n1", "rm", "/run/app.state", check=True)
            browser.click("[aria-label=Failures] button", "Clean up app on n1")
            user.confirm("crm resource cleanup app n1")
            browser.gone("[aria-label=Failures]")
        with suite.step("standby and online"):
            user.pick("node n1", "Standby")
            user.confirm("crm node standby n1", "n1 → ")
            browser.find("[data-node=n1]", "Standby")
            user.pick("node n1", "Bring online")
            user.confirm("crm node online n1")
            user.sees("app", "started", "n1")
        with suite.step("maintenance of a resource, a node and the cluster"):
            for subject, command, shown in (("app", "crm resource", row), ("node n2", "crm node", "[data-node=n2]")):
                user.pick(subject, "Enter maintenance")
                user.confirm(command)
                browser.find(shown, "aintenance")
                user.pick(subject, "End maintenance")
                user.confirm(command)
                browser.gone(shown, "aintenance")
            browser.click("button", "Cluster")
            browser.click("[role=menuitem]", "Enter maintenance")
            user.confirm("maintenance-mode=true")
            browser.click(".banners button", "End maintenance")
            user.confirm("maintenance-mode=false")
            browser.gone(".banners button")
        with suite.step("drain and undrain a real server"):
            browser.click("button", "Drain 10.77.0.21:80")
            user.confirm("crm lvs drain")
            browser.click("button", "Undrain 10.77.0.21:80")
            user.confirm("crm lvs undrain")
            browser.gone("tr", "Drained")
        with suite.step("delete"):
            user.pick("pool", "Delete")
            user.confirm("crm configure delete pool")
            browser.gone("tr[data-resource=pool]")
        with suite.step("fence"):
            user.pick("node n3", "Fence")
            user.confirm("crm node fence n3", "Fence")
            browser.find("[aria-label=Fencing] tr", "Succeeded")
            expect([event["node"] for event in cluster.lab.events() if event["what"] == "off"] == ["n3"], cluster.lab.events())


def lost_connection(suite):
    with visiting(suite, APP, ON_N1, "property stonith-enabled=false") as (user, browser, cluster):
        with suite.step("a partition without quorum says so"):
            user.log_in("alice")
            cluster.lab.cut("n1", "n2")
            cluster.lab.cut("n1", "n3")
            browser.find(".status-bar", "No quorum")
            browser.find(".banners [role=alert]", "n1 does not reach n2, n3")
            cluster.lab.heal()
            browser.find(".status-bar", "3 of 3 votes")
        with suite.step("a server that falls silent is noticed, and the page recovers by itself"):
            cluster.lab.freeze("n1")
            browser.find(".banners [role=alert]", "The connection to n1 is lost")
            browser.find(".status-bar", "Quorum unknown")
            cluster.lab.thaw("n1")
            browser.find(".status-bar", "Live")
            cluster.wait_online("n1", "n2", "n3", seconds=PATIENCE)
        with suite.step("a restart of the server ends the session; what was typed is still there after the login"):
            user.visit("edit?id=app")
            browser.fill("input[name=description]", "half done")
            user.console.stop("n1")
            browser.find(".status-bar", "Connection lost")
            user.console.start("n1")
            browser.find("dialog.login", "Your session has ended")
            expect("View of n1" not in browser.page_text(), browser.page_text())
            browser.fill("input[name=password]", user.console.password + ENTER)
            browser.click("button", "Preview")
            user.confirm("half done")
        with suite.step("a stopped daemon is not shown as a live cluster"):
            cluster.lab.stop("n1")
            browser.find(".banners [role=alert]", "The cluster is not available")
            browser.find(".status-bar", "Quorum unknown")


def many_resources(suite):
    idle = [f"primitive r{number:03} ocf:pacemaker:Dummy meta target-role=Stopped" for number in range(150)]
    with visiting(suite, "property enable-startup-probes=false", *idle, APP, ON_N1) as (user, browser, cluster):
        def rows():
            return browser.run("return [...document.querySelectorAll('tr[data-resource]')].map((row) => row.dataset.resource)")

        with suite.step("a long list has pages, and a live update keeps the page and its scroll position"):
            user.log_in("alice")
            browser.click("button", "Next")
            browser.find(".pager", "101–")
            scroller = browser.find(".scroller:has(.matrix)")
            browser.run("arguments[0].scrollTop = 500", scroller)
            cluster.crm("n1", "resource", "move", "app", "n2")
            cluster.crm("n1", "resource", "unmanage", "r120")
            browser.find("tr[data-resource=r120] .tag", "unmanaged")
            expect(browser.run("return arguments[0].scrollTop", scroller) == 500, "the scroll position changed")
        with suite.step("search and filters narrow the list, and survive a reload"):
            browser.fill("input[type=search]", "r14")
            expect(rows() == [f"r14{digit}" for digit in range(10)], rows())
            browser.fill("input[type=search]", "dummy")
            browser.choose("select[name=state]", "started")
            browser.choose("select[name=node]", "n2")
            browser.command("refresh")
            user.sees("app", "started", "n2")
            expect(rows() == ["app"], rows())
            browser.choose("select[name=node]", "n3")
            browser.find(".empty", "No resource matches")


EDGES_THROUGH_BOXES = """
    const boxes = [...document.querySelectorAll(".graph .box rect")].map((rect) => rect.getBBox());
    const isInside = ({x, y}) => boxes.some((b) => x > b.x + 1 && x < b.x + b.width - 1 && y > b.y && y < b.y + b.height);
    return [...document.querySelectorAll(".graph .edge path:not(.head)")]
        .filter((path) => Array.from({length: path.getTotalLength()}, (_, at) => path.getPointAtLength(at)).some(isInside))
        .map((path) => path.parentNode.textContent);
"""


def explanations(suite):
    configuration = (
        "rsc_template model ocf:pacemaker:Dummy params fake=shared", "primitive t1 @model", "primitive t2 @model",
        "primitive last ocf:pacemaker:Dummy", "primitive each ocf:pacemaker:Dummy", "clone everywhere each",
        "order chain Mandatory: everywhere ( t1 t2 ) last", "order loose Optional: t1 t2", "location t1-on-n1 t1 100: n1",
        "primitive db ocf:pacemaker:Stateful op monitor interval=10s role=Promoted", "clone database db meta promotable=true",
        "primitive broken ocf:pacemaker:Dummy params op_sleep=never")
    with visiting(suite, *configuration) as (user, browser, cluster):
        with suite.step("a resource that cannot start is not shown as one that waits"):
            user.log_in("alice")
            browser.find("tr[data-resource=broken] .badge.bad", "Stopped (failed)")
        with suite.step("a narrow window shows the DC, the votes and each failure whole"):
            browser.resize(390, 700)
            browser.find(".status-bar [data-key=dc]")
            browser.find(".status-bar .muted", "3 of 3 votes")
            hidden = browser.run("return arguments[0].scrollHeight - arguments[0].clientHeight",
                                 browser.find("[aria-label=Failures] .scroller"))
            expect(hidden == 0, f"{hidden} pixels of the failures are cut off")
            browser.resize(1280, 900)
        with suite.step("a clone that runs everywhere can be moved off a node, also from its member's menu"):
            browser.click("button", "Members of everywhere")
            user.pick("each", "Move")
            browser.choose("dialog select[name=node]", "off n3")
            user.confirm("crm resource ban everywhere n3", "Stop")
        with suite.step("a move to a node in standby warns, and the explanation names the standby"):
            cluster.crm("n1", "node", "standby", "n3")
            browser.find("[data-node=n3]", "Standby")
            user.pick("t1", "Move")
            browser.choose("dialog select[name=node]", "n3")
            browser.find("dialog .notice.warn", "t1 will not move to n3: the node is in standby")
            browser.find("dialog .notes", "Afterwards")
            user.visit("resource?id=t1")
            browser.find("[data-label=Decision]", "Standby")
            browser.find("[data-label=Reasons]", "the node is in standby")
        with suite.step("no edge passes behind a box, and an optional order says so"):
            browser.find(".graph .edge.optional", "optional: starts before")
            expect(not browser.run(EDGES_THROUGH_BOXES), browser.run(EDGES_THROUGH_BOXES))
            inspect_page(browser, "picture")
        with suite.step("a promotion has a score and reasons of its own"):
            user.visit("resource?id=database")
            browser.find("tr:has([data-label='Promotion score'])", "the promotion score that its agent has set")
            inspect_page(browser, "promotion")
        with suite.step("a form names the template, and shows what it supplies"):
            user.visit("edit?id=t1")
            browser.find(".notice", "made from the template model")
            browser.find("input[name=fake][placeholder='From model: shared']")
        with suite.step("another agent drops the first one's parameters, and only passwords keep their blanks"):
            user.visit("create")
            browser.fill("input[name=id]", "new")
            browser.fill("input[name=agent]", "ocf:systole:IPaddr2")
            browser.fill("input[name=ip]", "192.0.2.1")
            browser.fill("input[name=agent]", "ocf:pacemaker:Dummy")
            browser.gone("input[name=ip]")
            browser.click("summary", "Optional parameters")
            browser.fill("input[name=passwd]", " secret ")
            browser.fill("input[name=fake]", " word " + ENTER)
            user.confirm("First replace each ******")
            text = user.configuration()
            expect("fake=word" in text and 'passwd=" secret "' in text and "192.0.2.1" not in text, text)
        with suite.step("what-if promises nothing while nothing runs"):
            cluster.crm("n1", "-w", "configure", "property", "stop-all-resources=true")
            user.visit("whatif")
            browser.find(".notice.warn", "No service is running")
            expect("urvives" not in browser.page_text(), browser.page_text())


SHOP = (
    'primitive address ocf:systole:IPaddr2 description="Service address" params ip=10.77.0.100 op monitor interval=10s',
    'primitive shop ocf:pacemaker:Dummy description="Web shop" op monitor interval=10s',
    "group site address shop",
    "primitive db ocf:pacemaker:Stateful op monitor interval=10s role=Promoted op monitor interval=11s role=Unpromoted",
    "clone database db meta promotable=true",
    "primitive reports ocf:pacemaker:Dummy params fail_start_on=n3 op monitor interval=10s",
    "colocation site-with-db inf: site database:Promoted", "order db-then-site Mandatory: database:promote site:start",
    "colocation reports-apart -inf: reports site", "location reports-on-n3 reports 100: n3",
    "location site-on-n1 site 100: n1")
PAGES = {"overview": "[aria-label=Failures]", "resource?id=site": "main:has(.graph):has(.group) [aria-label=Definition] pre",
         "whatif": "tbody tr", "history": ".timeline", "availability": "tbody tr", "availability?resource=reports": ".figures",
         "create": "form", "edit?id=address": "input[name=ip]", "configuration": "textarea:not([readonly])"}


def every_page(suite):
    with visiting(suite, *SHOP) as (user, browser, _):
        with suite.step("the login form fits the window, and its controls have names"):
            browser.find("dialog.login")
            inspect_page(browser, "login")
            user.log_in("alice")
        with suite.step("so does a preview"):
            user.pick("site", "Stop")
            browser.find(".command")
            inspect_page(browser, "preview")
            browser.press(ESCAPE)
        for page, content in PAGES.items():
            with suite.step(f"so does {page}"):
                user.visit(page)
                browser.find(content)
                inspect_page(browser, page)


if __name__ == "__main__":
    with CLEANUP:
        main("browser", failover, keyboard_only, markup_stays_text, editing_and_conflicts, every_action, lost_connection,
             many_resources, explanations, every_page)

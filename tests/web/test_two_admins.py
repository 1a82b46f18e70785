#!/usr/bin/env python3
"""Two administrators at once, each in a Chromium of their own: Alice on n1's console, and Bob on n2's."""
import contextlib

from console_user import CLEANUP, User, inspect_page, visiting
from lab.harness import expect, main
from lab.web_console.browser import BACKSPACE, ENTER

APP = ('primitive app ocf:pacemaker:Dummy params fake="PORT=8080 DB_PASSWORD=hunter11" passwd=hunter22 '
       "op monitor interval=10s op monitor interval=60s OCF_CHECK_LEVEL=20 op stop timeout=20s")
END = "\ue010"


@contextlib.contextmanager
def two_admins(suite, *configuration):
    with visiting(suite, *configuration, serving=("n1", "n2")) as (alice, _, cluster):
        bob = User(alice.console, "n2")
        bob.visit("overview")
        alice.log_in("alice")
        bob.log_in("bob")
        try:
            yield alice, bob, cluster
        finally:
            bob.browser.open("about:blank")


def operation(position, field):
    return f".operation:nth-child({position}) input[name=op-{field}]"


def apply(user, *shown):
    user.browser.click("button", "Preview")
    for text in shown:
        user.browser.find("dialog", text)
    user.confirm("crm configure")


def has(user, *parts):
    text = " ".join(user.configuration().replace("\\\n", " ").split())
    expect(all(part in text for part in parts), f"{parts} are not all in {text}")


def stale_preview(suite):
    site = "primitive site ocf:pacemaker:Dummy params state=/run/site/state op monitor interval=1s"
    looping = "primitive looping ocf:systole:Process params command=/bin/sleep arguments=2 op monitor interval=1s"
    places = ("location home site 100: n1", "location next site 50: n3")
    with two_admins(suite, *places, site + " meta target-role=Stopped") as (alice, bob, cluster):
        def on(node, *command):
            cluster.lab.exec(node, *command, check=True)

        for node in cluster.lab.names:
            on(node, "mkdir", "/run/site")
        with suite.step("a standby that a failover has made harmful is previewed anew"):
            bob.pick("site", "Start")
            bob.confirm("crm resource start site")
            alice.sees("site", "started", "n1")
            alice.pick("node n2", "Standby")
            alice.browser.find(".command pre", "crm node standby n2")
            expect(not alice.browser.visible(".harms"), alice.browser.page_text())
            for node in ("n3", "n1"):
                on(node, "sh", "-c", "rm -r /run/site && touch /run/site")
            bob.sees("site", "started", "n2")
            cluster.idle("n1")
            alice.browser.click("button[name=confirm]")
            alice.browser.find("dialog [role=alert]", "Not applied")
            alice.browser.find(".transition tr", "Stop")
            expect("standby" not in alice.configuration(), alice.configuration())
            inspect_page(alice.browser, "stale-preview")
            alice.browser.click("button", "Cancel")
        with suite.step("another service's crash loop keeps nobody from acting"):
            cluster.load("n1", looping, "location apart looping inf: n1")
            bob.browser.find("[aria-label=Failures]", "looping")
            for _ in range(4):
                alice.pick("node n3", "Standby")
                alice.confirm("crm node standby n3")
                bob.browser.find("[data-node=n3]", "Standby")
                bob.pick("node n3", "Bring online")
                bob.confirm("crm node online n3")
                alice.browser.gone("[data-node=n3]", "Standby")
        with suite.step("and that service can be stopped"):
            bob.pick("looping", "Stop")
            bob.confirm("crm resource stop looping")
            alice.sees("looping", "stopped", "")


def forms(suite):
    with two_admins(suite, APP) as (alice, bob, _):
        with suite.step("edits of two operations both stay, and so does the check level of the edited monitor"):
            for user in (alice, bob):
                user.visit("edit?id=app")
            alice.browser.fill(operation(2, "interval"), "90s")
            bob.browser.fill(operation(3, "timeout"), "90s")
            apply(bob)
            apply(alice, "That change stays")
            has(alice, "interval=10s op monitor interval=90s op_params OCF_CHECK_LEVEL=20 op stop interval=0s timeout=90s",
                "passwd=hunter22")
        with suite.step("two values for one field conflict, and the choice keeps the other changes of both"):
            for user, timeout, position in ((alice, "30s", 1), (bob, "40s", 2)):
                user.visit("edit?id=app")
                user.browser.fill(operation(3, "timeout"), timeout)
                user.browser.fill(operation(position, "timeout"), timeout)
            apply(bob)
            alice.browser.click("button", "Preview")
            alice.browser.find("dialog [role=alert]", "timeout was set to '30s' here and to '40s' meanwhile")
            inspect_page(alice.browser, "conflict")
            alice.browser.click("dialog button", "Preview with their values")
            alice.confirm("crm configure")
            has(alice, "interval=10s timeout=30s", "interval=90s timeout=40s", "op stop interval=0s timeout=40s")
        with suite.step("two values for one cluster property conflict"):
            for user, limit in ((alice, "5"), (bob, "4")):
                user.visit("values")
                user.browser.fill("input[name=batch-limit]", limit)
            apply(bob)
            alice.browser.click("button", "Preview")
            alice.browser.find("dialog [role=alert]", "batch-limit was set to '5' here and to '4' meanwhile")
            alice.browser.click("dialog button", "Preview with my values")
            alice.confirm("crm configure")
            has(alice, "batch-limit=5")
        with suite.step("a value is edited around its password"):
            alice.visit("edit?id=app")
            expect(alice.browser.value("input[name=fake]") == "PORT=8080 DB_PASSWORD=******", alice.browser.page_text())
            inspect_page(alice.browser, "password")
            alice.browser.fill("input[name=fake]", "PORT=9090 DB_PASSWORD=******")
            apply(alice)
            has(alice, "PORT=9090 DB_PASSWORD=hunter11", "passwd=hunter22")
        with suite.step("typing into a password's field gives what was typed, and the preview says that it changes"):
            alice.visit("edit?id=app")
            alice.browser.act("input[name=passwd]", "", "value", text=END + BACKSPACE + "8")
            apply(alice, "A password of primitive:app changes")
            has(alice, "passwd=8 ")
        with suite.step("a password is removed only on request"):
            alice.visit("edit?id=app")
            alice.browser.fill("input[name=passwd]", "x" + BACKSPACE)
            alice.browser.click("button", "Preview")
            alice.browser.find(".command pre", "Nothing changes")
            alice.browser.click("dialog button", "Cancel")
            alice.browser.click("input[name=remove-passwd]")
            apply(alice)
            expect("passwd" not in alice.configuration(), alice.configuration())


def text_editor(suite):
    others = ("location home app 100: n1", "primitive other ocf:pacemaker:Dummy params fake=1")
    with two_admins(suite, APP, *others) as (alice, bob, _):
        def type_over(user, *replacements, end=""):
            user.visit("configuration")
            text = user.browser.value("textarea:not([readonly])")
            for old, new in replacements:
                expect(old in text, text)
                text = text.replace(old, new)
            user.browser.fill("textarea", "")
            user.browser.devtools("Input.insertText", text=text + end)
            return user.browser.value("textarea")

        with suite.step("the text survives a conflict and a visit to another page"):
            typed = type_over(alice, ("100: n1", "50: n1"), ("fake=1", "fake=2"), end="# Ask Bob before a move\n")
            type_over(bob, ("100: n1", "200: n1"), ("timeout=20s", "timeout=90s"))
            apply(bob)
            alice.browser.click("button", "Preview")
            alice.browser.find("dialog [role=alert]", "location:home")
            alice.browser.click("dialog button", "Cancel")
            alice.browser.click("nav a", "Overview")
            alice.browser.find("tr[data-resource=app]")
            alice.browser.command("back")
            expect(alice.browser.value("textarea") == typed, alice.browser.value("textarea"))
        with suite.step("discarding asks first"):
            alice.browser.click("button", "Discard edits and reload")
            inspect_page(alice.browser, "discard")
            alice.browser.click("dialog button", "Cancel")
            expect(alice.browser.value("textarea") == typed, alice.browser.value("textarea"))
        with suite.step("the conflicting object costs no other edit, and the comment at the end is stored"):
            alice.browser.click("button", "Preview")
            alice.browser.click("dialog button", "Preview with their values")
            alice.confirm("crm configure")
            has(alice, "200: n1", "fake=2", "timeout=90s", "# Ask Bob before a move", "passwd=hunter22")
        with suite.step("a partly edited mask is refused, with its line"):
            alice.browser.wait(lambda: "200: n1" in alice.browser.value("textarea"), "the editor has the new text")
            type_over(alice, ('passwd="******"', 'passwd="*****8"'))
            alice.browser.click("button", "Preview")
            alice.browser.find("dialog [role=alert]", "type it in")
            alice.browser.click("dialog button", "Cancel")
            alice.browser.find(".code-editor mark")
            alice.browser.click("button", "Discard edits and reload")
            alice.browser.click("dialog button", "Discard")
            alice.browser.wait(lambda: "*8" not in alice.browser.value("textarea"), "the edits are discarded")


def two_tabs(suite):
    with visiting(suite, APP) as (user, browser, _):
        def log_in_with_another_tab(name):
            script = """return fetch("/api/v1/login", {method: "POST", headers: {"Content-Type": "application/json"},
                                                       body: JSON.stringify(arguments[0])}).then((answer) => answer.status)"""
            expect(browser.run(script, {"user": name, "password": user.console.password}) == 200, "the login failed")

        with suite.step("a tab goes on working after its user has logged in anew in another one"):
            user.log_in("alice")
            user.pick("app", "Stop")
            browser.find(".command pre")
            log_in_with_another_tab("alice")
            user.confirm("crm resource stop app")
        with suite.step("it does not act as another user, and keeps what was typed"):
            user.visit("edit?id=app")
            browser.fill("input[name=description]", "half done")
            log_in_with_another_tab("bob")
            browser.run("document.querySelector('main form').requestSubmit()")
            browser.find("dialog.login", "Your session has ended")
            browser.fill("input[name=password]", user.console.password + ENTER)
            browser.click("dialog button", "Preview again")
            user.confirm("half done")
            log = user.console.cluster.crm("n1", "history", "log").stdout
            expect("alice" in log and "bob" not in log, log)


if __name__ == "__main__":
    with CLEANUP:
        main("two administrators", stale_preview, forms, text_editor, two_tabs)

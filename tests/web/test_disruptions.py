#!/usr/bin/env python3
"""The console in Chromium during a roll, and before an action that does harm. SYSTOLE_SCREENSHOTS=DIRECTORY saves each state."""
import os
import pathlib
import time

import flagged_agent
from console_user import CLEANUP, inspect_page, visiting
from lab.harness import expect, main, wait_for
from lab.web_console.browser import ESCAPE, PATIENCE
from lab.web_console.console_lab import refused
from roll_record import set_roll, words

SITES = [f"site{number}" for number in range(1, 5)]
MARKUP = "<b>dpkg</b> has failed"
# The switch cannot cut the power, and it tells the true state until the file `mute` exists.
SWITCH = '#!/bin/sh\n[ $1 = status ] && [ ! -e /run/lab/mute ] && exec /run/lab/power "$@"\necho "no route to host" >&2\nexit 1\n'
DEVICE = ('primitive pdu stonith:fence_test params command="/run/lab/switch %a %n" status_command="/run/lab/switch status %n" '
          'pcmk_host_list="n1 n2 n3"')
BANNER = ".banners [data-finding=roll]"


def picture(browser, name):
    """For the states that are too like others to be inspected in each run."""
    if "SYSTOLE_SCREENSHOTS" in os.environ:
        inspect_page(browser, name)


def show_a_roll(suite, user):
    browser, cluster = user.browser, user.console.cluster
    with suite.step("a roll is at the top of each page, with its turn and what it waits for"):
        set_roll(cluster, phase="emptying")
        report = words(phase="emptying", waits_for="app still runs on n2")
        cluster.lab.exec("n2", "attrd_updater", "-n", "systole-roll", "-U", report, check=True)
        for text in ("A roll is under way", "n2 (2 of 3) is being emptied", "because app still runs on n2", "n3: done"):
            browser.find(f"{BANNER} .notice.info", text)
        expect(not browser.visible(f"{BANNER} button"), browser.page_text())
        picture(browser, "roll")
        browser.click("nav a", "History")
        browser.find(BANNER, "A roll is under way")
        browser.click("nav a", "Overview")
    with suite.step("an action that interferes with it says so"):
        user.pick("node n1", "Standby")
        browser.find("dialog .harms", "roll")
        browser.find("button.danger[name=confirm]", "anyway")
        picture(browser, "roll-standby")
        browser.press(ESCAPE)
    with suite.step("an overdue roll is red"):
        set_roll(cluster, phase="away", since=int(time.time()) - 7200)
        browser.find(f"{BANNER} [role=alert]", "The roll is overdue")
        picture(browser, "roll-overdue")
    with suite.step("a halted roll says why, as text, and its buttons resume and abandon it"):
        set_roll(cluster, phase="failed", halted=MARKUP)
        browser.find(f"{BANNER} [role=alert]", f"because {MARKUP}")
        inspect_page(browser, "roll-halted")
        browser.click(f"{BANNER} button", "Resume the roll")
        browser.find(".transition", "goes on with the same command")
        browser.find("dialog .notice.warn", "accepts the failures so far")
        picture(browser, "roll-resume")
        user.confirm("crm cluster roll --resume")
        browser.find(BANNER, "A roll is under way")
        set_roll(cluster, phase="failed", halted=MARKUP)
        browser.click(f"{BANNER} button", "Abandon the roll")
        user.confirm("crm cluster roll --abandon")
        browser.gone(BANNER)
        expect("systole-roll" not in user.configuration(), user.configuration())
    with suite.step("a drill is at the top too"):
        cluster.lab.exec("n2", "attrd_updater", "-n", "systole-drill", "-U", str(int(time.time()) + 100), check=True)
        browser.find(".banners [data-finding=drill]", "A drill is under way that was begun on n2")
        picture(browser, "drill")
        cluster.lab.exec("n2", "attrd_updater", "-n", "systole-drill", "-D", check=True)
        browser.gone("[data-finding=drill]")


def show_one_cause(suite, user):
    browser = user.browser
    with suite.step("what a failure takes down is listed under it, as one problem"):
        for action in ("start", "monitor"):
            flagged_agent.flag(user.console.lab, "store", action).write_text("the disk is gone")
        browser.find("[data-key$=' store'] > .effects summary", f"Affects {len(SITES)} resources")
        browser.find("[aria-label=Health] header .badge", "1 problem")
        picture(browser, "incident-folded")
        browser.click(".effects summary")
        browser.find(".effects li", SITES[-1])
        inspect_page(browser, "incident-open")


def refuse_harm(suite, user):
    browser, lab, alice = user.browser, user.console.lab, user.console.login("alice")
    with suite.step("the confirmation of a node that is only cut off shows that it is on, and offers no fencing"):
        for node in ("n1", "n2"):
            lab.cut(node, "n3")
        browser.click(".findings button", "Confirm that n3 is off")
        browser.find(".power tr:has(.badge.bad)", "pdu")
        browser.find(".harms", "newest data")
        expect(not browser.visible("button", "Fence"), browser.page_text())
        picture(browser, "power-on")
        browser.press(ESCAPE)
    with suite.step("a move whose start would wait for that fencing is refused, unless its stop is accepted"):
        user.pick("app", "Move")
        browser.find("dialog [role=alert]", "Refused")
        browser.find("button[name=confirm][aria-disabled=true]")
        picture(browser, "move-refused")
        browser.click("button", "although it stops")
        browser.find(".command pre", "--may-stop")
        picture(browser, "move-may-stop")
        browser.press(ESCAPE)
    action = {"action": "start-without", "nodes": ["n2", "n3"]}
    with suite.step("without quorum, the one way on is refused while a device says that a node is on"):
        lab.kill("n2")
        wait_for(lambda: "power-on" in alice.request("POST", "/api/v1/preview", action).text, PATIENCE, "the refusal")
        refused(alice.request("POST", "/api/v1/preview", action), 422, "rejected")
        browser.find("[data-finding=no-quorum] button", "Start without n2, n3")
        expect(len(browser.visible("[data-finding=no-quorum] button")) == 1, browser.page_text())
        picture(browser, "no-quorum")
        browser.click("[data-finding=no-quorum] button", "Start without")
        browser.find("dialog [role=alert]", "Refused")
        browser.find(".power tr:has(.badge.good)", "n2")
        browser.find(".power tr:has(.badge.bad)", "n3")
        inspect_page(browser, "start-without-refused")
        browser.click("button", "I have seen that it is down")
        browser.find(".command pre", "--ignore-power")
        browser.press(ESCAPE)
    with suite.step("if no device answers, the person's word counts, and the checkbox stands beside its label"):
        lab.kill("n3")
        pathlib.Path(lab.shared("mute")).touch()
        browser.click("[data-finding=no-quorum] button", "Start without")
        browser.find(".power", "your word counts")
        box, label = (browser.run("return arguments[0].getBoundingClientRect().toJSON()", browser.find(f".pledge {part}"))
                      for part in ("input", "strong"))
        expect(box["right"] <= label["left"] and box["bottom"] > label["top"], (box, label))
        picture(browser, "power-no-answer")
        user.pledge()
        user.confirm("start-without n2 n3")
        browser.find(".status-bar", "1 of 1 votes")
        user.sees("app", "started", "n1")


def disruptions(suite):
    with visiting(suite, fencing=False, token=1000) as (user, _, cluster):
        switch = pathlib.Path(cluster.lab.shared("switch"))
        switch.write_text(SWITCH)
        switch.chmod(0o755)
        flagged_agent.install(cluster.lab)
        cluster.load("n1", DEVICE, "primitive app ocf:pacemaker:Dummy", "location home app 100: n1",
                     "primitive store ocf:trial:Flagged op monitor interval=1s",
                     *(f"primitive {site} ocf:pacemaker:Dummy" for site in SITES),
                     *(f"order after-{site} Mandatory: store {site}" for site in SITES))
        user.log_in("alice")
        user.sees("app", "started", "n1")
        show_a_roll(suite, user)
        show_one_cause(suite, user)
        refuse_harm(suite, user)


def absent_node(suite):
    with visiting(suite, "primitive app ocf:pacemaker:Dummy") as (user, browser, cluster):
        user.log_in("alice")
        with suite.step("the node that a roll has stopped is no problem, until it is overdue"):
            cluster.crm("n1", "-w", "node", "standby", "n2")
            set_roll(cluster, phase="away", holds_standby=1)
            cluster.lab.stop("n2")
            browser.find("[data-node=n2] .badge.info", "Away")
            browser.find(f"{BANNER} .effects summary", "n2")
            expect(not browser.visible(".badge.bad", "problem"), browser.page_text())
            inspect_page(browser, "roll-away")
            set_roll(cluster, phase="away", holds_standby=1, since=int(time.time()) - 7200)
            browser.find("[data-node=n2] .badge.bad", "Offline")
            browser.find("[data-finding=node-absent] .badge.bad")
            inspect_page(browser, "roll-away-overdue")


if __name__ == "__main__":
    with CLEANUP:
        main("disruptions", disruptions, absent_node)

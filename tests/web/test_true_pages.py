#!/usr/bin/env python3
"""What the console says in Chromium, against what the cluster does. SYSTOLE_SCREENSHOTS=DIRECTORY saves them."""
import contextlib
import os
import pathlib
import time

import flagged_agent
from console_user import CLEANUP, User, inspect_page, visiting
from lab.harness import expect, main, wait_for
from lab.scenarios import redis
from lab.web_console.browser import ESCAPE, PATIENCE
from lab.web_console.metrics import Scrape
from roll_record import set_roll, words

# It does not end before the file `may-end` exists.
SLOW = "#!/bin/sh\ntrap 'until [ -e /run/lab/may-end ]; do sleep 0.1; done; exit' TERM\nwhile :; do sleep 0.2; done\n"
# As nginx's agent does for a mistake in nginx.conf.
MISTYPED = """#!/bin/sh
case $1 in
meta-data) echo '<resource-agent name="Mistyped"><version>1.0</version><parameters/><actions/></resource-agent>' ;;
start) echo 'unknown directive "lisen" in line 7' >&2; exit 5 ;;
monitor) exit 7 ;;
esac
"""
SWITCH = '#!/bin/sh\n[ ! -e /run/lab/broken ] && exec /run/lab/power "$@"\necho "no route to host" >&2\nexit 1\n'
DEVICE = ('primitive pdu stonith:fence_test params command="/run/lab/switch %a %n" status_command="/run/lab/switch status %n" '
          'monitor_command="/run/lab/switch status n1" pcmk_host_list="n1 n2 n3" op monitor interval=1s')
SITE = ("primitive ip ocf:trial:Flagged op monitor interval=1s", "primitive web ocf:trial:Flagged op monitor interval=1s",
        "group site ip web", "location home site 100: n1")
FENCING = "[aria-label=Fencing]"


def picture(browser, name):
    if "SYSTOLE_SCREENSHOTS" in os.environ:
        inspect_page(browser, name)


def script(lab, name, text):
    path = pathlib.Path(lab.shared(name))
    path.write_text(text)
    path.chmod(0o755)


def crm(user, *arguments):
    done = user.console.cluster.crm("n1", *arguments)
    user.console.cluster.idle("n1")
    return done


@contextlib.contextmanager
def configured(user, *definitions):
    """The overview is on show with these objects, which are deleted afterwards."""
    user.console.cluster.load("n1", *definitions)
    user.console.cluster.idle("n1")
    user.visit("overview")
    try:
        yield
    finally:
        user.browser.press(ESCAPE)
        ids = [each.split()[1] for each in definitions if each.startswith("primitive")]
        user.console.lab.exec("n1", "crm", "-F", "configure", "delete", *ids, check=True)
        user.console.cluster.idle("n1")
        crm(user, "resource", "cleanup")


def restarts(suite, alice):
    lab = alice.console.lab
    script(lab, "slow", SLOW)
    may_end = pathlib.Path(lab.shared("may-end"))
    processes = [f"primitive {name} ocf:systole:Process params command=/run/lab/slow op stop timeout=120s"
                 for name in ("fs", "slow")]
    with configured(alice, *processes, "group app fs slow", "location there app 100: n3"):
        bob = User(alice.console, "n2")
        browser = bob.browser
        bob.visit("overview")
        bob.log_in("bob")
        try:
            with suite.step("a second administrator sees a restart as one, and neither a start nor another restart fails it"):
                alice.pick("slow", "Restart")
                alice.confirm("crm resource restart slow")
                browser.find("tr[data-resource=slow] .badge", "Being restarted")
                browser.find(".banners [data-finding=restart]", "slow is being restarted on n3")
                expect(not browser.visible(".tag", "disabled"), browser.page_text())
                picture(browser, "restart")
                browser.click("[aria-label='Select slow']")
                browser.click(".selection button", "Start")
                bob.confirm("crm resource start slow")
                bob.pick("fs", "Restart")
                bob.confirm("crm resource restart fs")
                browser.find("tr[data-resource=fs] .badge", "Being restarted")
                may_end.touch()
                alice.browser.find(".toasts .notice", "Restart slow: done")
                browser.find(".toasts .notice", "Restart fs: done")
                browser.gone("[data-finding=restart]")
                bob.sees("app", "started", "n3")
        finally:
            may_end.touch()
            browser.open("about:blank")


def rollouts(suite, user):
    browser = user.browser
    with configured(user, "primitive shop ocf:systole:Process params command=/bin/sleep arguments=1000 op monitor interval=1s",
                    "clone shops shop meta rollout-wait=10min"), suite.step("a rollout is shown, and so is its halt"):
        user.console.cluster.crm("n1", "resource", "param", "shop", "set", "arguments", "2000")
        browser.find(".banners [data-finding=restart] .notice.info", "The new version runs on")
        browser.find("tr[data-resource=shops] .badge", "Rollout")
        picture(browser, "rollout")
        user.console.cluster.crm("n1", "resource", "param", "shop", "set", "arguments", "no-number")
        browser.find(".banners [data-finding=restart] [role=alert]", "The rollout of shops has halted")
        browser.find("tr[data-resource=shops] .badge.bad", "Rollout halted")
        browser.find("[data-finding=restart] button", "Clean up shops")
        picture(browser, "rollout-halted")


def move(user, resource, node):
    user.pick(resource, "Move")
    user.browser.choose("select[name=node]", node)
    user.browser.find(".command pre", f"crm resource move {resource} {node}")


def moves(suite, user):
    browser = user.browser
    with configured(user, *SITE):
        with suite.step("a group offers to clear its member's move, and its own move replaces that"):
            move(user, "web", "n2")
            user.confirm("crm resource move web n2")
            user.sees("site", "started", "n2")
            user.pick("site", "Clear move of web")
            browser.find(".command pre", "crm resource clear web")
            browser.press(ESCAPE)
            move(user, "site", "n3")
            user.confirm("crm resource move site n3", "n2 → n3")
            user.sees("site", "started", "n3")
            expect("cli-prefer-web" not in user.configuration(), user.configuration())
        with suite.step("a move that a constraint defeats names that constraint"):
            crm(user, "configure", "location", "pin", "web", "inf:", "n3")
            user.sees("site", "started", "n3")
            move(user, "site", "n2")
            browser.find("dialog .notice.warn", "it is held on n3, because location constraint pin requires it there")
            picture(browser, "move-held")


def idle_actions(suite, user):
    browser, lab = user.browser, user.console.lab
    with configured(user, *SITE):
        with suite.step("the standby of a node in maintenance says why nothing moves, in the shell too"):
            why = "stays on n1, because n1 is in maintenance. The same holds for"
            crm(user, "node", "maintenance", "n1")
            try:
                browser.find("[data-node=n1][data-state=maintenance]")
                user.pick("node n1", "Standby")
                browser.find("dialog .notice.warn", why)
                picture(browser, "standby-in-vain")
                browser.press(ESCAPE)
                expect(why in (said := crm(user, "node", "standby", "n1").stderr), said)
            finally:
                crm(user, "node", "online", "n1")
                crm(user, "node", "ready", "n1")
        with suite.step("so do the standby of an idle node, and the start of a member whose group is stopped"):
            crm(user, "configure", "location", "device", "pdu", "inf:", "n1")
            user.pick("node n3", "Standby")
            browser.find(".transition li", "No resource runs on n3")
            picture(browser, "standby-idle")
            browser.press(ESCAPE)
            crm(user, "resource", "stop", "site")
            user.sees("site", "stopped", "")
            user.pick("web", "Start")
            browser.find("dialog .notice.warn", "web stays stopped, because")
            browser.find("dialog .notice.warn", "the target-role of site is Stopped")
            picture(browser, "start-in-vain")
            browser.press(ESCAPE)
        with suite.step("a predicted outage is worded as a prediction"):
            flags = [flagged_agent.flag(lab, "web", "start", node) for node in ("n1", "n3")]
            for flag in flags:
                flag.write_text("no port")
            crm(user, "resource", "stop", "site")
            crm(user, "configure", "location", "last", "site", "50:", "n3")
            crm(user, "resource", "start", "site")
            for flag in flags:
                flag.unlink()
            user.sees("site", "started", "n2")
            user.pick("node n2", "Standby")
            browser.find(".harms", "web will be stopped by this change: it has failed on n1, n3")
            picture(browser, "standby-harm")


def deletions(suite, user):
    with suite.step("the undo of a deletion says that the resource comes back stopped"):
        alice = user.console.login("alice")
        crm(user, "configure", "primitive", "old", "ocf:pacemaker:Dummy")
        alice.act({"action": "delete", "resource": "old", "stop": True})
        reasons = alice.post("/api/v1/preview", {"action": "undo"})["unaffected"]
        expect(reasons == ["old stays stopped, because its target-role is Stopped"], reasons)


def rolls(suite, user):
    browser, cluster = user.browser, user.console.cluster
    flag = flagged_agent.flag(cluster.lab, "web", "start", "n1")
    flag.write_text("no port")
    with configured(user, *SITE):
        flag.unlink()
        set_roll(cluster, phase="syncing", halted="the start of web has failed on n1")
        try:
            with suite.step("the dialogs of a halted roll name the cleanup that it needs, and the nodes that keep the update"):
                browser.click(".banners button", "Resume the roll")
                warning = browser.run("return arguments[0].innerText", browser.find("dialog .notice.warn", "will halt again"))
                expect("crm resource cleanup web" in warning and not browser.visible("dialog", "halted="), browser.page_text())
                picture(browser, "roll-resume-in-vain")
                browser.press(ESCAPE)
                crm(user, "resource", "cleanup", "web")
                browser.click(".banners button", "Resume the roll")
                browser.find(".command pre", "--resume")
                expect(not browser.visible("dialog", "will halt again"), browser.page_text())
                browser.press(ESCAPE)
                browser.click(".banners button", "Abandon the roll")
                browser.find("dialog .notice.warn", "what the command has changed on n3, n2 stays")
                expect(not browser.visible("dialog", "halted="), browser.page_text())
                picture(browser, "roll-abandon")
        finally:
            crm(user, "cluster", "roll", "--abandon")


def drills(suite, user):
    with suite.step("the banner of a drill names the node that it fences"):
        hold = f"{int(time.time()) + 100} {words(id=1, failure='fence', node='n3', resource='', stage='began', result='')}"
        user.console.lab.exec("n2", "attrd_updater", "-n", "systole-drill", "-U", hold, check=True)
        try:
            user.browser.find(".banners [data-finding=drill]", "fences n3")
        finally:
            user.console.lab.exec("n2", "attrd_updater", "-n", "systole-drill", "-D", check=True)


def node_entries(suite, user):
    browser = user.browser
    with suite.step("the text editor cannot delete the entry of a member"):
        user.visit("configuration?id=n3")
        browser.wait(lambda: "n3" in browser.value("textarea"), "the entry is in the editor")
        browser.fill("textarea", "")
        browser.click("button", "Preview")
        browser.find("dialog [role=alert]", "n3")
        browser.find("button[name=confirm][aria-disabled=true]")
        picture(browser, "delete-member")
        browser.press(ESCAPE)
        browser.run("location.reload()")
        browser.find(".status-bar", "Live")


def advice(suite, user):
    browser, lab = user.browser, user.console.lab
    with configured(user, *SITE), suite.step("the command that would bring a resource to a node works each time"):
        for node in ("n2", "n3", "n2"):
            user.visit("overview")
            user.visit("resource?id=site")
            browser.click("details summary", f"What would bring it to {node}")
            commands = browser.run("return [...arguments[0].closest('li').querySelectorAll('code')].map((each) => each.innerText)",
                                   browser.find("td code", f"location prefer-site-{node}"))
            lab.exec("n1", "sh", "-ec", "\n".join(commands), check=True)
            user.visit("overview")
            user.sees("site", "started", node)
            user.console.cluster.idle("n1")
    for node in lab.names:
        lab.exec(node, "sh", "-ec", 'printf %s "$1" >$0; chmod +x $0', "/usr/lib/ocf/resource.d/trial/Mistyped", MISTYPED,
                 check=True)
    with configured(user, "primitive proxy ocf:trial:Mistyped"), suite.step("a mistyped file is not called missing software"):
        user.visit("resource?id=proxy")
        browser.find("[aria-label=Failures] td", 'unknown directive "lisen" in line 7')
        browser.find("[aria-label=Explanation] .notice", "Correct the reported fault")
        picture(browser, "mistyped")


def primaries(suite, user):
    browser = user.browser
    with configured(user, *flagged_agent.DATABASE, "location lead db role=Promoted 5: n1",
                    "location never db role=Promoted -inf: n3"), suite.step("a clone's page says what would move its primary"):
        user.visit("resource?id=db")
        browser.find("[data-key='What would move the primary'] li", "It cannot go to n3 now")
        picture(browser, "primary")
        browser.click("button", "Make primary on n2")
        user.confirm("crm resource move db n2", "Promote")
        browser.find(".facts", "n2 (promoted)")


def standbys(suite, user):
    browser, lab = user.browser, user.console.lab
    for node in lab.names:
        lab.write(node, "/srv/worker", "#!/bin/sh\nexec sleep 1000\n", 0o755)
    with configured(user, "primitive worker ocf:systole:Process params command=/srv/worker", "location first worker 100: n1"):
        with suite.step("a resource's page shows which nodes are ready for it"):
            user.visit("resource?id=worker")
            for node in ("n2", "n3"):
                browser.find(f"[aria-label=Standbys] tr[data-key={node}] .badge.good", "Ready")
            lab.exec("n3", "rm", "/srv/worker", check=True)
            browser.click("button", "Examine again")
            browser.find("[aria-label=Standbys] tr[data-key=n3]:has(.badge.bad)", "/srv/worker is missing")
            picture(browser, "standbys")
        with suite.step("a move's preview knows of a file that has just gone"):
            lab.exec("n2", "rm", "/srv/worker", check=True)
            user.visit("overview")
            move(user, "worker", "n2")
            browser.find(".harms", "worker will fail to start on n2")


def single_failures(suite, user):
    browser = user.browser
    with configured(user, *SITE, *flagged_agent.DATABASE), suite.step("a survived failure has a cost, and a search finds it"):
        user.visit("whatif")
        browser.find("tr[data-key='n1 dies'] [data-label='Is interrupted']", "web")
        picture(browser, "single-failures")
        browser.fill("input[type=search]", "site")
        browser.gone("tr[data-key='n2 dies']")
        for failure in ("n1 dies", "web fails for good"):
            browser.find(f"tr[data-key='{failure}']", "Survives")


def fencing(suite, user):
    browser, lab = user.browser, user.console.lab
    broken = pathlib.Path(lab.shared("broken"))
    user.visit("overview")
    with suite.step("a failed device shows in the badge, and the dialog of a fencing warns of it"):
        broken.touch()
        browser.find(f"{FENCING} header .badge.bad", "A device has failed")
        browser.find("tr[data-resource=pdu] .badge", "Stopped (failed)")
        user.pick("node n3", "Fence")
        browser.find("dialog .notice.warn", "The fencing of n3 is expected to fail")
        picture(browser, "fence-doubt")
        browser.press(ESCAPE)
    with suite.step("the retries of a fencing share a row, and a confirmation does not make the badge green"):
        lab.kill("n3")
        browser.find(f"{FENCING} tr", "times")
        expect(len(browser.visible(f"{FENCING} tr:has(.badge.bad)")) == 1, browser.page_text())
        browser.find(f"{FENCING} header .badge.bad", "Failing")
        browser.click(".findings button", "Confirm that n3 is off")
        user.pledge()
        user.confirm("clearstate n3")
        browser.find("[data-node=n3][data-state=offline]")
        browser.find(f"{FENCING} header .badge.bad", "A device has failed")
        picture(browser, "fencing-failed")
    with suite.step("after the repair, the old failures do not count at the next loss"):
        broken.unlink()
        lab.start("n3")
        user.console.cluster.wait_online(*lab.names, seconds=PATIENCE)
        crm(user, "resource", "param", "pdu", "set", "pcmk_delay_base", "5s")
        crm(user, "resource", "cleanup", "pdu")
        browser.find(f"{FENCING} header .badge.good", "Enabled")
        lab.kill("n3")
        browser.find("[data-node=n3][data-state=unclean]")
        expect(browser.visible(f"{FENCING} header .badge.good"), browser.page_text())
        browser.find("[data-node=n3][data-state=offline]")


def split(suite, user):
    browser, cluster = user.browser, user.console.cluster
    with suite.step("without quorum, a service on the other side is not called failed"):
        cluster.load("n1", "primitive far ocf:pacemaker:Dummy", "location away far 100: n2")
        user.visit("overview")
        user.sees("far", "started", "n2")
        crm(user, "resource", "param", "pdu", "set", "pcmk_delay_base", "300s")
        cluster.lab.cut("n1")
        browser.find(".status-bar", "No quorum")
        browser.find("tr[data-resource=far] .state .badge", "Unknown")
        picture(browser, "split")


PARTS = (restarts, rollouts, moves, idle_actions, deletions, rolls, drills, advice, primaries, standbys, single_failures,
         node_entries, fencing, split)


def true_pages(suite):
    with visiting(suite, serving=("n1", "n2"), fencing=False, token=1000) as (user, _, cluster):
        script(cluster.lab, "switch", SWITCH)
        flagged_agent.install(cluster.lab)
        cluster.load("n1", DEVICE)
        user.log_in("alice")
        for part in PARTS:
            part(suite, user)


def redis_replicas(suite):
    if os.geteuid() != 0 or not all(map(os.path.exists, redis.NEEDED)):
        suite.skip("redis", "it needs root, and the packages resource-agents and redis-server")
        return
    with visiting(suite, token=5000) as (user, browser, cluster):
        lab = cluster.lab
        for node in lab.names:
            lab.write(node, "/srv/redis.conf", redis.CONFIG)
        cluster.load("n1", *redis.RESOURCES)
        user.log_in("alice")
        primary = redis.promoted(cluster.wait("n1", redis.promoted, redis.PATIENCE, "a primary"))[0]
        replicas = [node for node in lab.names if node != primary]

        def show(state, name):
            for node in replicas:
                browser.find(f"[aria-label=Replication] tr[data-key={node}] .badge", name)
            browser.find(f"[aria-label=Replication] tr[data-key={primary}] .badge", "Primary")
            scrape = Scrape(user.console.metrics())
            scrape.check()
            for node in lab.names:
                scrape.has("systole_server_copy_info", 1, resource="redis", node=node,
                           state="primary" if node == primary else state)
            picture(browser, f"redis-{state}")
            return scrape

        with suite.step("the table and the metrics show the replicas of Redis, with their lag"):
            wait_for(lambda: len(Scrape(user.console.metrics()).values("systole_server_copy_lag_bytes")) >= 2, PATIENCE, "lags")
            scrape = show("replicating", "Replicating")
            for node in replicas:
                expect(0 <= scrape.values("systole_server_copy_lag_bytes", node=node)[0] < 1000, scrape.text)
            expect(not scrape.values("systole_server_copy_lag_seconds"), scrape.text)
        with suite.step("a change that would promote a copy which has just ceased to replicate is refused"):
            lab.exec(primary, "redis-cli", input="acl setuser default -psync -sync\nclient kill type replica\n", check=True)
            user.pick(f"node {primary}", "Standby")
            browser.find("dialog [role=alert]", "Refused")
            browser.find(".harms", "redis will lose data")
            browser.find("button[name=confirm][aria-disabled=true]")
            picture(browser, "data-loss-refused")
            browser.press(ESCAPE)
            show("not-replicating", "Not replicating")
        with suite.step("the move is carried out once the loss is accepted"):
            user.pick("redis-clone", "Move the primary")
            browser.choose("select[name=node]", replicas[1])
            browser.find("dialog [role=alert]", f"its copy on {replicas[1]} will be promoted")
            browser.click("button", "although it loses data")
            browser.find("button.danger[name=confirm]", "anyway")
            user.confirm(f"crm --may-lose-data resource move redis-clone {replicas[1]}")
            cluster.wait("n1", lambda view: redis.promoted(view) == [replicas[1]], redis.PATIENCE, "the new primary")


if __name__ == "__main__":
    with CLEANUP:
        main("true-pages", true_pages, redis_replicas)

#!/usr/bin/env python3
"""The actions of a podman bundle and its replicas: what the console offers, and what the cluster then does."""
from console_user import inspect_page, visiting
from lab.clusters.remote_site import Observer, Site, hosts, promoted
from lab.harness import expect, main, wait_for
from lab.web_console.console_lab import PATIENCE, refused
from lab.web_console.previews import Judge, device, of_node, on

BUNDLE = ("bundle box podman image=localhost/tiny replicas=2 promoted-max=1 network=host network control-port=3122 "
          "storage storage-mapping source-dir=/run/lab target-dir=/run/lab primitive db meta container-attribute-target=host")


def texts(browser, container, items):
    browser.find(container)
    script = "return [...document.querySelectorAll(arguments[0])].map((each) => each.textContent)"
    return browser.run(script, f"{container} {items}")


def menu(browser, subject):
    browser.click(f"button[aria-label='Actions for {subject}']")
    return texts(browser, "[role=menu]", "[role=menuitem]")


def actions(suite):
    with visiting(suite, fencing=False, remotes=1, token=3000) as (user, browser, cluster), Observer(cluster.lab) as observer:
        lab, site, judge = cluster.lab, Site(cluster.lab, podman=True), Judge(user.console)
        cluster.load("n1", device("n1 n2 n3"), "op_defaults timeout=60s", "location near fencing 100: n1",
                     "primitive db ocf:trial:Primary op monitor interval=1s role=Promoted op monitor interval=2s", BUNDLE,
                     "location off box -inf: n1")
        user.log_in("alice")

        def replicas():
            """The name and the host of the primary, and those of the other replica."""
            cluster.wait("n1", lambda view: len(hosts(view, "db")) == 2 and promoted(view), PATIENCE, "both replicas")
            cluster.idle("n1")
            view = cluster.view("n1")
            names = sorted(hosts(view, "db"), key=lambda name: name not in promoted(view))
            return [(name, view.running_on(f"box-podman-{name[-1]}")[0]) for name in names]

        def leads(name):
            wait_for(lambda: observer.now() == [name], PATIENCE, f"{name} as the primary", last=lambda: cluster.text("n1"))
            cluster.idle("n1")

        (first, first_host), (second, second_host) = replicas()
        with suite.step("the bundle's menu moves the primary to the other replica's host"):
            browser.find("tr[data-resource=box][data-state=started]")
            offered = menu(browser, "box")
            expect({"Move the primary", "Move a replica", "Demote"} <= set(offered), offered)
            browser.click("[role=menuitem]", "Move the primary")
            choices = texts(browser, "dialog select[name=node]", "option")
            expect(choices == [second_host, f"Any node but {first_host}"], choices)
            browser.find(".transition tr", "Promote")
            inspect_page(browser, "bundle-move")
            user.confirm(f"crm resource move box {second}", "Promote")
            leads(second)
        with suite.step("a replica has no Fence, and can be made the primary"):
            user.visit(f"node?name={first}")
            browser.find(".page-heading", f"A replica of box, on {first_host}")
            browser.find(".page-heading button", "Make primary")
            inspect_page(browser, "bundle-replica")
            user.visit("overview")
            offered = menu(browser, f"node {first}")
            expect(offered == ["Standby", "Enter maintenance", "Make primary", f"Move off {first_host}"], offered)
            browser.click("[role=menuitem]", "Make primary")
            user.confirm(f"crm resource move box {first}", "Promote")
            leads(first)
        with suite.step("the previews of moves, demotion and promotion come true"):
            judge.check(on("move", "box", node=second, lifetime="PT1H"), "Demote db", "Promote db")
            leads(second)
            judge.check(on("demote", "box"), "Demote db")
            expect(not observer.now(), observer.seen)
            browser.find("tr[data-resource=box]", "Demoted")
            user.pick("box", "Promote")
            user.confirm("crm resource promote box", "Promote")
            (primary, _), _ = replicas()
            leads(primary)
            expect("cli-prefer" not in user.configuration(), "the move has outlasted a second promotion")
        with suite.step("a move does not keep the primary on a replica whose agent withdraws its score"):
            for name in (first, second) if primary == second else (second,):
                judge.check(on("move", "box", node=name), "Demote db", "Promote db")
                leads(name)
            site.shell("n1", f"crm_attribute -l reboot -N {second_host} -n master-db -D")
            leads(first)
            refused(judge.alice.request("POST", "/api/v1/preview", on("move", "box", node=second)), 422, "rejected")
            judge.check(on("clear", "box"))
            site.shell("n1", f"crm_attribute -l reboot -N {second_host} -n master-db -v 10")
        with suite.step("the previews of a replica's standby and maintenance come true"):
            judge.check(of_node("standby", second), "Stop db")
            judge.check(of_node("online", second), "Start db")
            judge.check(of_node("maintenance", second) | {"on": True})
            judge.check(of_node("maintenance", second) | {"on": False}, assumes="monitor")
        with suite.step("what cannot work is refused, and leaves no trace"):
            before = judge.operations(), user.configuration()
            for command, reason in ((f"crm node fence {second}", "no fencing device can fence it"),
                                    (f"stonith_admin --reboot {second}", f"crm resource ban box {second_host}"),
                                    (f"stonith_admin --fence {second}", "nothing was done"),
                                    (f"crm resource move box {first}", "already promoted"),
                                    (f"crm resource ban box {first}", "is a replica of box"),
                                    (f"crm_resource --ban -r box -N {first}", "is a replica of box")):
                said = lab.exec("n1", *command.split())
                expect(said.returncode != 0 and reason in said.stderr, said)
            expect((judge.operations(), user.configuration()) == before, cluster.text("n1"))
            expect(not judge.alice.get("/api/v1/overview")["fencing"], cluster.text("n1"))
        with suite.step("the primitive is restarted in one replica"):
            before = judge.operations()
            site.shell("n1", f"crm_resource --restart -r db -N {second}")
            expect({name for name, _ in judge.operations() - before} == {"db"} and observer.now() == [first], cluster.text("n1"))
        with suite.step("what-if and health find that the bundle survives the loss of either host"):
            said = cluster.crm("n1", "cluster", "health", check=False).stdout
            expect("WRONG" not in said and "not recovered" not in said, said)
            user.visit(f"whatif?events={first_host} dies")
            browser.find(".notice.good", "survives any single failure")
            browser.find("tr", f"{second} (primary)")
            expect("box-podman" not in browser.page_text(), browser.page_text())
            inspect_page(browser, "bundle-whatif")
        with suite.step("a replica is moved to a host that has none, and off that host again"):
            cluster.crm("n1", "configure", "delete", "off")
            cluster.idle("n1")
            user.visit("overview")
            user.pick("box", "Move a replica")
            choices = texts(browser, "dialog select[name=node]", "option")
            expect(sorted(choices) == ["Away from n2", "Away from n3", "n1"], choices)
            browser.click("dialog button", "Cancel")
            judge.check(on("move", "box", node="n1"), "Restart db")
            expect("n1" in dict(replicas()).values(), cluster.text("n1"))
            judge.check(on("ban", "box", node="n1"))
            expect("n1" not in dict(replicas()).values(), cluster.text("n1"))
            observer.check()


if __name__ == "__main__":
    main("bundle actions", actions)

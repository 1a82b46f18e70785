#!/usr/bin/env python3
"""The move of a primary waits for nothing, and the history says who changed what with which command."""
import json

from lab.harness import Cluster, expect, main, wait_for

PATIENCE = 90
# As redis does, it gives each copy a promotion score as soon as it runs. Its demotion waits while /run/lab/hold exists.
EAGER = """#!/bin/sh
case $1 in
meta-data) echo '<resource-agent name="Eager"><version>1.1</version><parameters/><actions><action name="promote" timeout="20"/>
  <action name="demote" timeout="60"/></actions></resource-agent>' ;;
start) touch /run/eager; crm_attribute --promotion -v $([ $(crm_node -n) = n1 ] && echo 10 || echo 5) ;;
stop) rm -f /run/eager /run/primary ;;
promote) [ -e /run/eager ] || exit 7; touch /run/primary; crm_node -n >>/run/lab/promotions ;;
demote) touch /run/lab/demoting; while [ -e /run/lab/hold ]; do sleep 0.1; done; rm -f /run/primary ;;
monitor) [ -e /run/eager ] || exit 7; [ ! -e /run/primary ] || exit 8 ;;
esac
"""


def said(cluster, line, code=0):
    done = cluster.lab.exec("n1", "sh", "-ec", line, timeout=PATIENCE)
    expect(code in (None, done.returncode), f"`{line}` returned {done.returncode}: {done.stdout}{done.stderr}")
    return done.stdout + done.stderr


def has(cluster, line, text, code=0):
    expect(text in (output := said(cluster, line, code)), f"`{line}` has not said '{text}': {output}")


def primary_moves(suite):
    def expect_promotions(*nodes):
        cluster.idle("n1", PATIENCE)
        expect((made := said(cluster, "cat /run/lab/promotions; : >/run/lab/promotions").split()) == list(nodes), made)

    def expect_no_move():
        expect("cli-prefer" not in (shown := said(cluster, "crm configure show")), shown)

    with suite.laboratory(2, token=3000, two_node=True) as lab:
        cluster = Cluster(lab, every=0.2)
        for node in lab.names:
            lab.exec(node, "install", "-D", "/dev/stdin", "/usr/lib/ocf/resource.d/local/Eager", input=EAGER, check=True)
        cluster.wait_online(*lab.names, seconds=PATIENCE)
        cluster.load("n1", "property stonith-enabled=false", "node n2 attributes standby=on",
                     "primitive db ocf:local:Eager op monitor interval=1s role=Unpromoted", "clone dbs db meta promotable=true",
                     "primitive vip ocf:systole:Dummy", "primitive app ocf:systole:Dummy", "primitive other ocf:systole:Dummy",
                     "colocation vip-with-primary inf: vip dbs:Promoted", "colocation app-with-vip inf: app vip")
        cluster.wait_running("app", "n1", seconds=PATIENCE)
        expect_promotions("n1")
        with suite.step("a move to a node without a replica is refused, also through colocations"):
            for command in ("crm resource move dbs n2", "crm -F resource move db n2 force", "crm resource move vip n2",
                            "crm resource move app n2", "crm_resource -M -r dbs --promoted -N n2", "crm_resource -M -r vip -N n2"):
                has(cluster, f"! {command}", "would draw the primary of dbs to n2, where no replica")
            expect_no_move()
            said(cluster, "crm resource move other n2; crm resource clear other")
        with suite.step("health fails for such a constraint of another tool, and names the command that clears it"):
            left = '<rsc_location id="cli-prefer-vip" rsc="vip" node="n2" score="INFINITY"/>'
            said(cluster, f"cibadmin -C -o constraints -X '{left}'")
            for text in ("cli-prefer-vip draws the primary of dbs to n2, where no replica works", "crm resource clear vip"):
                has(cluster, "! crm cluster health", text)
            said(cluster, "crm resource clear vip; crm -w node online n2")
            expect_promotions()
        with suite.step("a move to a replica that cannot be promoted now is refused"):
            said(cluster, "crm_attribute -N n2 -l reboot -n master-db -v -INFINITY")
            for resource in ("dbs", "vip"):
                has(cluster, f"! crm_resource -M -r {resource} -N n2", "the move of a primary does not wait")
            expect_no_move()
            said(cluster, "crm_attribute -N n2 -l reboot -n master-db -v 5")
        with suite.step("the move of an address takes the primary along, and promotes that node only once"):
            said(cluster, "crm_resource -M -r vip -N n2")
            expect_promotions("n2")
            has(cluster, "crm configure show", "cli-prefer-vip")
            said(cluster, "crm -w node standby n2; crm -w node online n2")
            expect_promotions("n1")
            expect_no_move()
        with suite.step("a move ends if its replica fails before it is promoted"):
            said(cluster, "touch /run/lab/hold; rm /run/lab/demoting; crm resource move dbs n2")
            wait_for(lambda: said(cluster, "ls /run/lab").count("demoting"), PATIENCE, "the demotion")
            lab.exec("n2", "rm", "/run/eager", check=True)
            said(cluster, "rm /run/lab/hold")
            expect_promotions("n1")
            expect_no_move()


def history(suite):
    def newest():
        return said(cluster, "crm history log 1").rstrip()

    def expect_newest(command, ending):
        said(cluster, command)
        expect(newest().endswith("Z " + ending), newest())

    with suite.laboratory(1) as lab:
        cluster = Cluster(lab, every=0.2)
        cluster.wait_online("n1", seconds=PATIENCE)
        cluster.load("n1", "property stonith-enabled=false")
        with suite.step("the log names the command and its objects, and no argument"):
            expect_newest("crm configure primitive web ocf:systole:Dummy params passwd=PLANTED",
                          "root@n1 via crm configure primitive  created primitive:web")
            expect_newest("crm res stop web", "root@n1 via crm resource stop  changed primitive:web")
            expect_newest("crm node standby n1", "root@n1 via crm node standby  changed node:n1")
            expect_newest("printf 'primitive a ocf:systole:Dummy\\ngroup g a\\nshow\\n' | crm configure",
                          "root@n1 via crm configure commit  created group:g, primitive:a")
        with suite.step("a difference is crm text, or with --xml a patch, and both hide passwords"):
            said(cluster, "crm resource param web set passwd PLANTED2; crm resource meta web set priority 3")
            meta, password = (line.split()[0] for line in said(cluster, "crm history log 2").splitlines())
            has(cluster, f"crm history diff {meta} | grep '^+'", "meta target-role=Stopped priority=3")
            has(cluster, f"crm history diff --xml {meta}", 'name="priority"')
            has(cluster, f"crm history diff {password}", "A hidden password of this object changes")
            shown = said(cluster, f"crm history log; crm history diff {password}; crm history diff --xml {password}")
            expect("PLANTED" not in shown, shown)
        with suite.step("without a login uid, root's SUDO_USER is recorded as a claim, and undo still finds the change"):
            expect_newest("SUDO_USER=alice crm resource start web",
                          "alice (SUDO_USER) as root@n1 via crm resource start  changed primitive:web")
            undone = newest().split()[0]
            expect_newest("SUDO_USER=bob crm configure undo",
                          f"bob (SUDO_USER) as root@n1 via crm undo {undone}  changed primitive:web")
        # A login uid can be set only once, and only to a user that the namespace has.
        if said(cluster, "echo 65534 >/proc/self/loginuid && echo settable", None) != "settable\n":
            return
        with suite.step("the kernel's login uid outweighs the claim"):
            expect_newest("echo 65534 >/proc/self/loginuid; SUDO_USER=alice crm_resource -r web --meta -p priority -v 4",
                          "nobody as root@n1 via crm_resource  changed primitive:web")
            entry = json.loads(said(cluster, "crm history log 1 --output-as=json"))["versions"][0]
            expect((entry["user"], entry["login"], entry["objects"]) == ("root", "nobody", ["primitive:web"]), entry)


if __name__ == "__main__":
    main("moves-and-history", primary_moves, history)

#!/usr/bin/env python3
"""A roll that meets a bad update, or that would cost quorum."""
import json
import os
import pathlib
import re
import time

from lab.cluster_view import FENCING
from lab.clusters.quorum_devices import with_arbitrator
from lab.harness import expect, main, wait_for
from lab.roll.bed import CHECK, CHECKED, PATIENCE, bed

STICKY = "location home web 10: n1", "rsc_defaults resource-stickiness=100"


def roll(command, options=""):
    return f"crm cluster roll {options} --run 'systemctl pass command; {command}'"


def updated(site):
    return [node for node, _ in site.passed("command")]


def with_flagged(site, *lines):
    agent = pathlib.Path(__file__).with_name("Flagged").read_text()
    for node in site.lab.names:
        site.lab.exec(node, "install", "-D", "/dev/stdin", "/usr/lib/ocf/resource.d/trial/Flagged", input=agent, check=True)
    site.load("n1", FENCING.format(nodes=" ".join(site.lab.names)), *lines)
    site.idle("n1")
    site.forget()


def dying_service(suite):
    with bed(suite, 2) as site:
        site.serve(*STICKY, "rsc_defaults migration-threshold=3", server="op monitor interval=12s")  # Longer than the address's.
        with suite.step("a service that dies 5 s after its start halts the roll, and returns to the good node"):
            site.forget()
            site.says("n1", roll("echo 5 >/srv/dies"), "server has yet to run for 12s on the updated n2",
                      "monitor of server on n2 failed", code=1)
            site.wait_started("server", "n1")
            site.wait_served("n1")
            expect(updated(site) == ["n2"], updated(site))
        with suite.step("a corrected command repairs the node that its failures ban, and then updates the other"):
            site.says("n1", roll("rm -f /srv/dies", "--resume"), "the new command is for n2, n1", "the roll is complete")
            site.wait_clean()
            site.wait_served("n2")
            expect(updated(site) == ["n2", "n2", "n1"], updated(site))
        with suite.step("the outcome outlasts a restart of the whole cluster"):
            for node in site.lab.names:
                site.lab.kill(node)
            for node in site.lab.names:
                site.lab.start(node)
            site.wait_online(*site.lab.names)
            for node in site.lab.names:
                site.says(node, "crm cluster roll --status", "is complete. It took n2, n1")


def way_back(suite):
    with bed(suite, 3) as site:
        site.serve(*STICKY, server="op monitor interval=6s")
        with suite.step("a service that dies on an updated node goes to the one without the update, after one failure"):
            site.forget()
            site.says("n1", roll("echo 3 >/srv/dies"), "so server goes back to n1", code=1)
            site.wait_started("server", "n1")
            site.wait_served("n1")
            starts = [node for node, _ in site.passed("serving")]
            expect(sorted(updated(site)) == ["n2", "n3"] and len(set(starts)) == 2 and starts[-1] == "n1", starts)
        with suite.step("it stays there while a corrected command repairs the others, and no constraint is left"):
            site.forget()
            site.says("n1", "crm configure rsc_defaults resource-stickiness=0; crm -w configure delete home")
            site.says("n1", roll("rm -f /srv/dies", "--resume"), "the roll is complete")
            steps = [point for _, point in site.passed("command", "serving")]
            expect(steps[:3] == ["command", "command", "serving"], steps)
            site.wait_clean()


def rare_monitors(suite):
    with bed(suite, 2) as site:
        site.serve(*STICKY, server="op monitor interval=1h meta failure-timeout=1s")
        with suite.step("a monitor that is not due for an hour is run now, and a failure that expires is not forgotten"):
            site.forget()
            site.says("n1", "crm cluster roll --dry-run", "one monitor interval (1m at most)")
            site.says("n1", roll("echo 2 >/srv/dies", "--prove 5s"), "monitor of server on n2 failed", code=1)
            expect(updated(site) == ["n2"], updated(site))
            site.says("n1", "rm -f /srv/dies; crm cluster roll --abandon; crm -w resource move web n1; crm -w resource clear web")
            site.wait_clean()
        with suite.step("the plan names a resource without a monitor, which is left alone"):
            site.says("n2", "rm /srv/dies")
            with_flagged(site, "primitive plain ocf:trial:Flagged", "colocation beside inf: plain web")
            site.says("n1", roll("true", "--prove 2s"), "only the start is checked: plain", "the roll is complete")
            expect(site.passed("serving") == [("n2", "serving")], site.passed("serving"))


def crashing_node(suite):
    with bed(suite, 2) as site, suite.step("an updated node that is lost and fenced halts the roll, although it is soon back"):
        site.serve(*STICKY)
        site.forget()
        site.says("n1", roll("true", "--prove 2min --no-wait"))
        site.wait_started("server", "n2")
        site.lab.kill("n2")
        site.says("n1", "crm cluster roll --follow", "n2 was fenced after its update", code=1)
        site.wait_served("n1", "n2")
        expect(updated(site) == ["n2"], updated(site))


def crippled_nodes(suite):
    with bed(suite, 3) as site:
        site.serve(*STICKY)
        with suite.step("an update that removes a service's script halts the roll at an idle node"):
            site.forget()
            site.says("n1", roll("mv /etc/init.d/httpd /srv/"), "server is no longer installed on", code=1)
            expect(len(updated(site)) == 1, updated(site))
            site.says("n1", roll("true", "--resume"), "server is no longer installed on", code=1)
            expect(len(set(updated(site))) == 1, updated(site))
            site.says("n1", roll("test ! -e /srv/httpd || mv /srv/httpd /etc/init.d/", "--resume"), "the roll is complete")
            site.wait_clean()
        with suite.step("a node that comes back only after the roll was overdue halts it"):
            site.forget()
            site.says("n1", roll('echo "totem {" >>/etc/corosync/corosync.conf', "--timeout 15s"), "overdue", code=1)
            [node] = updated(site)
            site.says(node, "sed -i '$d' /etc/corosync/corosync.conf")
            wait_for(lambda: "was overdue before" in json.dumps(site.roll("n1")), PATIENCE, "the halt")
            expect(updated(site) == [node], updated(site))


def excused_service(suite):
    with bed(suite, 2) as site:
        with_flagged(site, "primitive dns1 ocf:trial:Flagged op monitor interval=5s", "location only1 dns1 -inf: n2",
                     "primitive dns2 ocf:trial:Flagged op monitor interval=5s", "location only2 dns2 -inf: n1")
        with suite.step("a service that may stop, and then does not start, halts the roll"):
            site.says("n1", "crm cluster roll", "--may-stop dns1,dns2", code=1)
            breaks = "for r in dns1 dns2; do touch /run/lab/fail-$r-start-$(uname -n); done"
            site.says("n1", roll(breaks, "--may-stop dns1,dns2"), "start of dns2 on n2 failed", code=1)
            site.wait_started("dns1", "n1")
            expect(updated(site) == ["n2"], updated(site))
        with suite.step("it holds a resumed roll too, until a corrected command has repaired it"):
            site.says("n1", "crm cluster roll --resume --timeout 5s", "halted, because dns2 ", code=1)
            site.says("n1", roll("rm -f /run/lab/fail-*", "--resume --timeout 5min"), "the roll is complete")
            expect(updated(site) == ["n2", "n2", "n1"], updated(site))
            site.says("n1", "crm cluster health")


def failing_promotion(suite):
    with bed(suite, 3) as site:
        with_flagged(site,
                     "primitive db ocf:trial:Flagged op monitor interval=3s role=Unpromoted op monitor interval=2s role=Promoted",
                     "clone dbs db meta promotable=true", "location first dbs role=Promoted 50: n1")
        with suite.step("a primary that fails on an updated node halts the roll, although the replicas have passed"):
            site.says("n1", roll("touch /run/lab/fail-db-promote-$(uname -n)"), "db has yet to run for 3s", "promote of db", code=1)
            expect(sorted(updated(site)) == ["n2", "n3"], updated(site))
            wait_for(lambda: site.lab.exec("n1", "grep", "-qs", "primary", "/run/flagged-db").returncode == 0, PATIENCE,
                     "the primary on n1", 0.2)
        with suite.step("a corrected command repairs both updated nodes"):
            site.says("n1", roll("rm -f /run/lab/fail-db-promote-$(uname -n)", "--resume"), "the roll is complete")
            site.says("n1", "crm cluster health")


def failing_check(suite):
    with bed(suite, 3) as site:
        with_flagged(site, CHECKED.format(interval="6s"), "location home app 10: n1", "rsc_defaults resource-stickiness=100")
        with suite.step("a service that fails its health check on an updated node halts the roll, and the good node is online"):
            site.says("n1", roll("touch /srv/updated"), "its health check", "so app goes back to n1", code=1)
            expect(sorted(updated(site)) == ["n2", "n3"], updated(site))
            site.wait_online(*site.lab.names)
            expect("standby" not in site.text("n1"), site.text("n1"))
            site.wait_started("app", "n1")
        with suite.step("a corrected command repairs it"):
            site.says("n1", roll("rm -f /srv/updated", "--resume"), "the roll is complete")
            site.says("n1", "crm cluster health")


def failing_check_of_a_clone(suite):
    with bed(suite, 2) as site:
        with_flagged(site, CHECKED.format(interval="1h"), "clone apps app")
        with suite.step("an instance whose check has failed halts the roll, although its next monitor is an hour away"):
            site.says("n1", roll("touch /srv/updated", "--prove 5s"), "halted, because app is degraded on", code=1)
            expect(len(updated(site)) == 1, updated(site))
        with suite.step("a corrected command runs on that node, but is no success unless the check passes"):
            site.says("n1", roll("true", "--resume"), "halted, because app is degraded on", code=1)
            expect(len(updated(site)) == 2 and len(set(updated(site))) == 1, updated(site))
        with suite.step("whoever accepts the degraded monitor can complete the roll"):
            site.says("n1", "crm cluster roll --resume --ignore degraded", "the roll is complete")


def failing_check_of_a_primary(suite):
    with bed(suite, 2) as site:
        for node in site.lab.names:
            site.says(node, "setsid -f /srv/app </dev/null >/dev/null 2>&1")
        with_flagged(site, "primitive db ocf:trial:Flagged op monitor interval=4s role=Unpromoted "
                     f"op monitor interval=3s role=Promoted {CHECK} health-check-failures=1000",
                     "clone dbs db meta promotable=true", "location first dbs role=Promoted 50: n1")
        with suite.step("the roll halts if the check of the primary on the updated node fails, and the primary returns"):
            site.says("n1", roll("true", "--no-wait --prove 10s"))
            wait_for(lambda: site.lab.exec("n2", "grep", "-qs", "primary", "/run/flagged-db").returncode == 0, PATIENCE,
                     "the primary on n2", 0.1)
            site.says("n2", "touch /srv/ill")
            site.says("n1", "crm cluster roll --follow", "halted, because db is down: on n2, its health check", code=1)
            wait_for(lambda: site.lab.exec("n1", "grep", "-qs", "primary", "/run/flagged-db").returncode == 0, PATIENCE,
                     "the primary on n1")
            expect(updated(site) == ["n2"], updated(site))
        with suite.step("it can be resumed when the check passes again"):
            site.says("n2", "rm /srv/ill; crm cluster roll --resume", "the roll is complete")
            expect(updated(site) == ["n2", "n1"], updated(site))


def second_copy(suite):
    with bed(suite, 2) as site:
        site.serve(*STICKY)
        with suite.step("a copy that the update starts is stopped before its node joins, and the serving one is left alone"):
            site.forget()
            site.says("n1", roll("/etc/init.d/httpd start"), "server ran twice", code=1)
            site.idle("n1")
            steps = site.passed("serving", "emptying")
            expect(steps == [("n2", "serving"), ("n2", "emptying")], steps)
        with suite.step("one that the cluster's own probe finds is told of too"):
            site.forget()
            with site.held("n2", "starting") as arrival:
                site.says("n1", roll("true", "--resume --no-wait"))
                arrival()
                site.says("n2", "/etc/init.d/httpd start")
                site.says("n2", "crm cluster roll --status", "n2 (1 of 2) runs the command", "the roll has stopped the cluster")
            site.says("n2", "crm cluster roll --follow", "server ran twice", code=1)
            site.says("n1", "crm cluster roll --resume", "the roll is complete")
        with suite.step("a report has the command's log"):
            site.says("n2", "crm report -S -d /tmp/report; cat /tmp/report/logs/*systole-roll.log", "httpd start")


def missing_vote(suite):
    def has_vote(node):
        """As the other node sees it."""
        said = site.lab.exec("n2" if node == "n1" else "n1", "sh", "-c", "corosync-quorumtool -s; crm cluster health").stdout
        return re.search(r"Total votes: *3", said) and "does not get the quorum device's vote" not in said

    def cut_arbitrator(node):
        site.lab.exec(node, "nft", "table inet vote { chain out { type filter hook output priority 0; tcp dport 5403 drop; }; }",
                      check=True)
        wait_for(lambda: not has_vote(node), PATIENCE, "the loss of the vote", 0.5)

    with bed(suite, 2, device=with_arbitrator) as site:
        site.serve(*STICKY)
        wait_for(lambda: has_vote("n1") and has_vote("n2"), PATIENCE, "the arbitrator's vote", 0.5)
        with suite.step("a node does not leave when the other has lost the arbitrator's vote since the roll began"):
            site.forget()
            site.says("n2", roll("true", "--no-wait --prove 50s"))
            site.wait_started("server", "n2")  # n1 waits in standby for the proof.
            cut_arbitrator("n2")
            site.says("n2", "crm cluster roll --follow", "will lose quorum", code=1)
            expect(updated(site) == ["n2"], updated(site))
            site.forget()
            site.says("n2", "nft delete table inet vote; crm cluster roll --abandon")
            site.says("n2", "crm -w resource move web n1; crm -w resource clear web")
            site.wait_clean()
            wait_for(lambda: has_vote("n2"), PATIENCE, "the arbitrator's vote", 0.5)
        with suite.step("a roll that costs quorum is refused, whatever else is accepted"):
            cut_arbitrator("n1")
            began = time.time()
            for options in ("", "--may-stop web --ignore no-quorum,no-device-vote,not-survived"):
                site.says("n2", f"crm -F cluster roll {options} --run 'sleep 40'", "will lose quorum", "--lose-quorum", code=1)
            site.wait_served("n1")
            expect(not site.passed("stopping") and site.client.outage(began)[0] < 5, site.client.outage(began))
        with suite.step("its own option accepts that"):
            plan = json.loads(site.says("n2", "crm cluster roll --lose-quorum --dry-run --output-as=json n2"))
            expect(plan["objections"] == [], plan)


def without_root(suite):
    suite.skip("bad updates", "sshd needs root")


if __name__ == "__main__":
    SCENARIOS = (dying_service, way_back, rare_monitors, crashing_node, crippled_nodes, excused_service, failing_promotion,
                 failing_check, failing_check_of_a_clone, failing_check_of_a_primary, second_copy, missing_vote)
    main("roll-updates", *(SCENARIOS if os.geteuid() == 0 else (without_root,)))

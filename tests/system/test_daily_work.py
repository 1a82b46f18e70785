#!/usr/bin/env python3
"""Follows docs/guide/daily-work.md with the commands of its text, and looks for the messages of troubleshooting.md in the source.

A lab has neither systemd, apt nor ssh. So the lab starts and reboots the nodes, and nothing is installed.
"""
import os
import re
import shutil
import signal
import threading
import time

from lab.examination import EXAMINE, expect_no_finding
from lab.harness import FENCING, Cluster, expect, main, wait_for
from lab.paths import ROOT
from lab.postgresql import site as postgresql
from lab.write_judge import missing_rows

GUIDE = ROOT / "docs" / "guide"
WEB = "primitive web ocf:pacemaker:Dummy op monitor interval=1s"
WEB_STATE = "/run/resource-agents/Dummy-web.state"
BACKUP = ("cluster.crm", "cluster-files.tar.gz")
NEEDS_A_SERVER = re.compile(r"apt |crm cluster enable$")
PLACEHOLDER = re.compile(r"\b(?:NODE|RESOURCE|DEVICE|ADDRESS|N)\b|…")
SOURCES = ("admin", "base", "cib", "cli", "controller", "daemon", "ipc", "lrmd", "membership", "pengine", "report", "stonith")


def blocks_under(heading):
    """The indented blocks between a heading and the next, each as a list of (nodes, command)."""
    text = re.sub(r" *\\\n *", " ", (GUIDE / "daily-work.md").read_text())
    section = re.search(rf"^#+ {re.escape(heading)}\n(.*?)(?=^#|\Z)", text, re.M | re.S)
    expect(section, f'daily-work.md has no section "{heading}"')
    return [[((nodes or "n1").split(","), command) for nodes, command in re.findall(r"^    (?:([n\d,]+)# )?(.*)", block, re.M)]
            for block in re.findall(r"(?:^    .*\n)+", section[1], re.M)]


def maintenance_commands(scope):
    """The commands that begin and end a maintenance, from the row of the page's table."""
    row = re.search(rf"^\| {scope} \| `(.*?)` \| `(.*?)` \|", (GUIDE / "daily-work.md").read_text(), re.M)
    expect(row, f'daily-work.md has no row "{scope}"')
    return [(["n1"], row[1])], [(["n1"], row[2])]


class GuidedCluster(Cluster):
    def configure(self):
        self.wait_online(*self.lab.names)
        self.load("n1", FENCING.format(nodes=" ".join(self.lab.names)), WEB, "location home web 10: n1")
        self.idle("n1")

    def shell(self, node, command):
        return self.lab.exec(node, "sh", "-ec", command, check=True).stdout

    def follow(self, block):
        for nodes, command in block:
            for node in nodes:
                if command == "reboot":
                    self.lab.kill(node)
                if command == "crm cluster restart":
                    self.stop_cluster(node)
                if command in ("reboot", "crm cluster start", "crm cluster restart"):
                    self.lab.start(node)
                elif command == "crm cluster stop":
                    self.stop_cluster(node)
                elif "start-without" in command:  # It asks first.
                    expect(self.lab.exec(node, *command.split()).returncode == 1, "it has gone ahead without an answer")
                    expect("web runs on n" in (said := self.shell(node, command.replace("crm ", "crm -F "))), said)
                elif not NEEDS_A_SERVER.match(command):
                    self.shell(node, command)

    def stop_cluster(self, node):
        """On a server, crm also waits for the end of the unit. A start before the daemon's exit would do nothing."""
        self.shell(node, "crm cluster stop")
        wait_for(lambda: not self.lab.status()["daemons"].get(node), 20, f"the end of {node}'s daemon")

    def health(self):
        return self.shell("n1", "crm cluster health")

    def is_on(self, node):
        return self.lab.status()["machines"][node]["on"]

    def serving(self):
        """The nodes on which web really runs, whatever the cluster believes."""
        powered = filter(self.is_on, self.lab.names)
        return [node for node in powered if self.lab.exec(node, "test", "-e", WEB_STATE).returncode == 0]

    def expect_web(self, *nodes):
        serving = self.serving()
        expect(serving == list(nodes), f"web runs on {serving}, and not on {list(nodes)}")

    def expect_no_fencing(self):
        history = self.shell("n1", "stonith_admin --history '*'")
        expect("0 events found" in history, history)

    def power_cut(self, *returning):
        for node in filter(self.is_on, self.lab.names):
            self.lab.kill(node)
        for node in returning:
            self.lab.start(node)
        self.wait_online(*returning)


def move(suite, site):
    with suite.step("a move lasts until it is cleared, and stickiness keeps the resource there afterwards"):
        there, clear = blocks_under("Moving a resource")
        [stickiness] = blocks_under("Stickiness")
        site.follow(there)
        site.expect_web("n2")
        expect("cli-prefer-web" in site.health(), "the health check does not name the constraint")
        site.follow(clear)
        site.expect_web("n1")
        site.follow(stickiness + there + clear)
        site.expect_web("n2")
    with suite.step("a ban empties the node, and is cleared in the same way"):
        site.follow(*blocks_under("Keeping a resource off a node"))
        site.expect_web("n1")
        site.follow(clear + there + clear)
        site.expect_web("n2")
    with suite.step("standby empties a node, and a sticky resource does not return"):
        standby, online = blocks_under("Standby")
        site.follow(standby)
        site.expect_web("n1")
        site.follow(online)
        site.expect_web("n1")
        site.follow(there + clear)
        site.expect_web("n2")


def maintain(suite, site):
    with suite.step("a service that was stopped in maintenance is started afterwards, without a failure"):
        begin, end = blocks_under("Maintenance")
        site.follow(begin)
        site.shell("n2", f"rm {WEB_STATE}; sleep 1.5")
        site.expect_web()
        site.follow(end)
        expect(len(site.serving()) == 1 and not site.view("n1").failures, site.text("n1"))
    for scope in ("One resource", "All resources on a node", "The whole cluster"):
        with suite.step(f"a node that leaves does not stop or give up what is in maintenance: {scope.lower()}"):
            begin, end = maintenance_commands(scope)
            site.shell("n1", "crm -w resource move web n2 force; crm -w resource clear web")
            site.follow(begin)
            site.stop_cluster("n2")
            site.idle("n1")
            site.expect_web("n2")
            site.lab.start("n2")
            site.wait_online(*site.lab.names)
            site.follow(end)
            site.idle("n1")
            site.expect_web("n2")


def patch(suite, site):
    check, leave, update, come_back = blocks_under("Patching and rebooting a node")
    for title, work in (("patched and rebooted", update), ("upgraded", [(["n2"], "crm cluster start")])):
        with suite.step(f"a node is {title} while its service runs elsewhere, and is not fenced"):
            site.shell("n1", "crm -w resource move web n2 force; crm -w resource clear web")
            site.follow(check + leave)
            site.expect_web("n1")
            site.follow(work + come_back[:1])
            site.wait_online(*site.lab.names)
            expect("Node n2: standby" in site.text("n1"), site.text("n1"))
            site.follow(come_back[1:])
            expect("standby" not in site.text("n1"), site.text("n1"))
            site.expect_web("n1")
            site.expect_no_fencing()


def restore(suite, site):
    lab = site.lab
    with suite.step("a backup brings the configuration, the key and a secret back to nodes with empty disks"):
        site.shell("n1", "echo hidden | crm -w resource secret web set passwd")
        before = site.shell("n1", "crm configure show")
        site.follow(*blocks_under("Backing up"))
        for name in BACKUP:
            expect(site.shell("n1", f"stat -c %a /root/{name}").strip() == "600", f"others may read {name}")
            site.shell("n1", f"cp /root/{name} /srv/")
        for node in lab.names:
            lab.kill(node)
        for node in lab.names:
            lab.start(node, daemon=False)
            site.shell(node, "find /etc/corosync /var/lib/systole /var/lib/pacemaker -type f -delete")
            for name in BACKUP:
                if node != "n1":
                    shutil.copy(lab.disk("n1", f"/srv/{name}"), lab.disk(node, "/srv"))
                site.shell(node, f"cp /srv/{name} /root/")
        start, load = blocks_under("Restoring into an empty cluster")
        site.follow(start)
        site.wait_online(*lab.names)
        expect(site.view("n1").resource("web") is None, "the cluster is not empty")
        site.follow(load)
        site.expect_web("n1")
        after = site.shell("n1", "crm configure show")
        expect(sorted(after.split()) == sorted(before.split()), f"before:\n{before}\nafter:\n{after}")
        expect(site.shell("n3", "crm resource secret web show passwd").strip() == "hidden", "n3 lacks the secret")


def start_without(site, *missing):
    site.expect_web()
    expect(all(f"Node {node}: UNCLEAN (offline)" in site.text("n1") for node in missing), site.text("n1"))
    [[(nodes, command)]] = blocks_under("A cold start with a node missing")
    site.follow([(nodes, command.replace("n2 n3", " ".join(missing)))])
    wait_for(lambda: site.serving() == ["n1"], 20, "web runs on n1", last=lambda: site.text("n1"))
    expect(not any(map(site.is_on, missing)), "a missing node was switched on")


def cold_starts(suite, site):
    site.shell("n1", "crm configure property dc-deadtime=1s")
    with suite.step("one node of three starts the service when the others are confirmed, and expects their votes when they return"):
        site.power_cut("n1")
        start_without(site, "n2", "n3")
        site.lab.start("n2")
        site.wait_online("n1", "n2")
        site.lab.start("n3")
        site.wait_online(*site.lab.names)
        votes = site.shell("n1", "corosync-quorumtool -s")
        expect(re.search(r"Expected votes: +3", votes), votes)
    with suite.step("two nodes of three that cannot fence the third start the service when it is confirmed"):
        site.shell("n1", "crm -w configure set fencing.pcmk_host_list 'n1 n2'")
        site.power_cut("n1", "n2")
        start_without(site, "n3")


def three_nodes(suite):
    with suite.laboratory(3, token=2000) as lab:
        site = GuidedCluster(lab)
        with suite.step("three nodes run web"):
            site.configure()
            expect_no_finding(lab.exec("n1", *EXAMINE.split()), "web")
        for part in (move, maintain, patch, restore, cold_starts):
            part(suite, site)


def two_nodes(suite):
    with suite.laboratory(2, token=2000, two_node=True) as lab:
        site = GuidedCluster(lab)
        with suite.step("one node of two starts the service when its wait is ended, and the other joins later"):
            site.configure()
            site.shell("n1", "crm configure property dc-deadtime=1s")
            site.power_cut("n1")
            start_without(site, "n2")
            lab.start("n2")
            site.wait_online("n1", "n2")
            site.idle("n1")
            site.health()
            site.expect_web("n1")


def waiting_for_all(suite):
    with suite.laboratory(3, options={"quorum.wait_for_all": "1"}, token=2000) as lab:
        site = GuidedCluster(lab)
        with suite.step("one node of three that waits for all starts the service, also if it has no DC yet"):
            site.configure()
            site.shell("n1", "crm configure property dc-deadtime=4s")
            for node in lab.names:
                lab.kill(node)
            lab.start("n1")
            wait_for(lambda: "n1" in site.text("n1"), 20, "the daemon")
            site.shell("n1", "crm -F -w cluster start-without n2 n3")
            site.expect_web("n1")
            expect(not site.is_on("n2") and not site.is_on("n3"), "a missing node was switched on")


def waiting_for_startup(suite):
    with suite.laboratory(3, token=2000) as lab:
        site = GuidedCluster(lab)
        site.wait_online(*lab.names)
        site.stop_cluster("n2")
        lab.cut("n2")
        lab.start("n2")
        wait_for(lambda: "n2" in site.text("n2"), 20, "the daemon")
        with suite.step("wait_for_startup warns of a node that stays alone, and succeeds as a cold start needs"):
            said = site.shell("n2", "crm cluster wait_for_startup 3 2>&1")
            expect("has not joined other nodes" in said, f"no warning: {said}")
        with suite.step("wait_for_startup outlasts the time in which the node is alone"):
            healing = threading.Timer(2, lab.heal)
            healing.start()
            said = site.shell("n2", "crm cluster wait_for_startup 2>&1; crm_mon -1")
            healing.join()
            expect("Online: [ n1 n2 n3 ]" in said and "WARNING" not in said, said)


def restart_under_a_database(suite):
    if os.geteuid() != 0:
        suite.skip("PostgreSQL", "it runs as a user of its own: run as root")
        return
    with postgresql.Site.up(f"daily-work-{os.getpid()}", 2, token=3000) as database, database.writer() as clients:
        suite.lab = database.lab
        site = GuidedCluster(database.lab)

        def servers():
            return [database.query(node, "select pg_postmaster_start_time(), pg_is_in_recovery()") for node in database.nodes]

        def await_write():
            now = time.monotonic()
            wait_for(lambda: any(write.through_address for write in clients.since(now)), postgresql.PATIENCE, "a write")

        with suite.step("a restart outside maintenance moves the primary"):
            database.configure()
            expect(database.wait_ready() == "n1", "n2 is the primary")
            site.follow([(["n1"], "crm cluster restart")])
            expect(database.wait_ready() == "n2", "n1 is still the primary")
            expect("stop of db-address" in database.lab.log("n1"), "the log does not show the address's stop")
        with suite.step("during a restart as the page describes it, the database takes writes"):
            before = servers()
            restart, end = blocks_under("Restarting the daemon")
            site.follow(restart)
            await_write()
        with suite.step("n2 has kept its score, and the end of the maintenance leaves both servers and the address alone"):
            shown = site.shell("n1", "crm_mon -1A")
            expect(re.search(r"Node: n2\b.*\n(    .*\n)*?    \* master-db\s+: \d", shown), shown)
            site.follow(end)
            expect(database.wait_ready() == "n2" and all(before) and servers() == before, f"{before} became {servers()}")
            expect("stop of db-address" not in database.lab.log("n2"), "the address was stopped")
            site.expect_no_fencing()
        with suite.step("writes go on, and both nodes have every acknowledged row"):
            await_write()
            clients.check()
            clients.close()
            wait_for(lambda: not missing_rows(clients.writes, {node: database.store.rows(node) or () for node in database.nodes}),
                     postgresql.PATIENCE, "all rows on both nodes", 0.1)


def unfinished_restarts(suite):
    with suite.laboratory(1) as lab:
        site = GuidedCluster(lab)
        site.wait_online("n1")
        site.load("n1", "property stonith-enabled=false", "primitive web ocf:pacemaker:Dummy params op_sleep=2 "
                  "meta target-role=Started", "group site web")

        def during(restart, script):
            """Runs the script while the restart stops web. Returns what the restart said, with its exit status."""
            site.idle("n1")
            expect(site.view("n1").running_on("web") == ["n1"], site.text("n1"))
            said = site.shell("n1", f"""{restart} >/run/said 2>&1 &
                until crm status | grep -q Stopping; do sleep 0.05; done
                {script}; wait $! && echo exit 0 || echo exit $?; cat /run/said""")
            site.idle("n1")
            return said

        for restart, ending in (("crm resource restart", signal.SIGHUP), ("crm_resource --restart -r", signal.SIGTERM)):
            with suite.step(f"{restart} gets {ending.name}: the service runs again, and the tool ends by that signal"):
                configured = site.shell("n1", "crm configure show")
                said = during(f"{restart} site", f"kill -{ending.value} $!")
                expect(f"exit {128 + ending.value}" in said, said)
                expect(site.shell("n1", f"test -e {WEB_STATE}; crm configure show") == configured, site.text("n1"))
            for restarted in ("site", "web"):
                with suite.step(f"a stop of the group during {restart} {restarted} holds, and the restart says so"):
                    said = during(f"{restart} {restarted}", "crm resource stop site")
                    expect(("stays stopped" in said or "has lapsed" in said) and "exit 0" not in said, said)
                    site.shell("n1", f"test ! -e {WEB_STATE}; crm resource start site")


def fail_counts_by_hand(suite):
    with suite.laboratory(1) as lab:
        site = GuidedCluster(lab)
        site.wait_online("n1")
        site.load("n1", "property stonith-enabled=false", f"{WEB} meta migration-threshold=3")
        with suite.step("a fail count that is set without an operation counts against migration-threshold"):
            for count, state in ((2, "-e"), (3, "! -e"), (0, "-e")):
                site.shell("n1", f"crm -w resource failcount web set n1 {count}; test {state} {WEB_STATE}")


def product_texts():
    """The text of each source file that is shipped, with adjacent string literals joined."""
    paths = [path for top in SOURCES for path in (ROOT / top).rglob("*") if path.suffix in (".cc", ".h")]
    paths += (ROOT / "packaging" / "systemd").iterdir()
    return [re.sub(r'"\s*\n\s*"', "", path.read_text()) for path in paths
            if "testing" not in path.relative_to(ROOT).parts and not path.stem.endswith("_test")]


def messages(suite):
    with suite.step("each message in the tables of troubleshooting.md occurs in the source"):
        cells = re.findall(r"^\| (`.*?`) \|", (GUIDE / "troubleshooting.md").read_text(), re.M)
        quoted = [message for cell in cells for message in re.findall(r"`(.*?)`", cell)]
        expect(quoted, "the page quotes no message")
        texts = product_texts()
        gone = [message for message in quoted
                if not any(all(piece in text for piece in PLACEHOLDER.split(message)) for text in texts)]
        expect(not gone, "no source file has all the words of:\n" + "\n".join(gone))


if __name__ == "__main__":
    main("daily-work", messages, three_nodes, two_nodes, waiting_for_all, waiting_for_startup, restart_under_a_database,
         unfinished_restarts, fail_counts_by_hand)

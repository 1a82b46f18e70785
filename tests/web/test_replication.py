#!/usr/bin/env python3
"""What status, health, alerts, the metrics and the console say of a real PostgreSQL, and that health's remedies work."""
import contextlib
import json
import os
import pathlib
import re
import shlex
import shutil

from console_user import CLEANUP, User, inspect_page
from lab.harness import expect, main, wait_for
from lab.postgresql.installation import Installation
from lab.postgresql.site import ADDRESS, Site
from lab.web_console.console_lab import PATIENCE, ConsoleLab
from lab.web_console.metrics import Scrape

ALERT_FILE = pathlib.Path(__file__).resolve().parents[2] / "agents/alerts/alert_file"


class Watched:
    def __init__(self, site):
        self.site, self.lab = site, site.lab

    def crm(self, node, *words):
        return self.site.cluster.crm(node, *words).stdout

    def findings(self, node):
        answer = self.site.cluster.crm(node, "cluster", "health", "--output-as=json", check=False).stdout
        return [each for each in json.loads(answer)["findings"] if each["object"] == "db" and each["area"] == "resource"]

    def only_problem(self, node, kind, text):
        def found():
            wrong = [each for each in self.findings(node) if each["grade"] == "wrong"]
            return len(wrong) == 1 and wrong[0]["kind"] == kind and text in wrong[0]["text"] and wrong[0]
        return wait_for(found, PATIENCE, f"the one finding {kind}: {text}", 0.5, lambda: self.findings(node))

    def follow(self, node, finding, command):
        """Runs the command of a remedy."""
        self.lab.exec(node, *shlex.split(re.search(command, finding["remedy"])[0]), check=True)

    def predicted_primary(self, node, *events):
        return re.search(r"\* db .*\(promoted: (\w+)\)$", self.crm(node, "whatif", *events), re.M)[1]

    def signal(self, node, name, *programs):
        pids = [str(pid) for pid, words in self.site.processes(node).items() if any(each in words[0] for each in programs)]
        self.lab.exec(node, "sh", "-c", f"kill -{name} {' '.join(pids)}", check=True)


@contextlib.contextmanager
def database(suite):
    with Site.up(f"replication-{os.getpid()}", 2, Installation(), token=1000) as site:
        suite.lab = site.lab
        try:
            site.configure()
            site.wait_ready()
            yield site, Watched(site)
        finally:
            suite.lab = None


@contextlib.contextmanager
def console_of(lab):
    """The console's accounts are added to those of PostgreSQL."""
    files = [pathlib.Path(lab.directory, "nodes", node, name) for node in lab.names for name in ("passwd", "group")]
    accounts = {file: re.search(r"^postgres:.*\n", file.read_text(), re.M)[0] for file in files}
    with ConsoleLab(lab) as console:
        for file, line in accounts.items():
            if line not in file.read_text():
                file.write_text(file.read_text() + line)
        console.start("n1")
        yield console


def displays(suite):
    with database(suite) as (site, watched), console_of(site.lab) as console:
        alerts = pathlib.Path(site.lab.shared("alerts"))
        with suite.step("status, the metrics and the console show the replica, and that a failover is possible"):
            wait_for(lambda: "a failover to n2 is possible" in site.cluster.text("n1"), PATIENCE, "a possible failover")
            status = watched.crm("n2", "status")
            expect(re.search(r"n1: primary\n.*n2: streaming, in sync, lag \d", status), status)
            expect(json.loads(watched.crm("n2", "status", "json"))["replication"][0]["successor"] == "n2", "the JSON")
            expect(not watched.findings("n1"), watched.findings("n1"))
            scrape = Scrape(console.metrics())
            scrape.check()
            scrape.has("systole_replication_failover_possible", 1, resource="db")
            user = User(console)
            user.visit("overview")
            user.log_in("alice")
            user.browser.find("[aria-label=Replication]", "Can fail over to n2")
            user.browser.find("[aria-label=Replication] tr[data-key=n2]", "Streaming")
            inspect_page(user.browser, "replication")
        with suite.step("writes that wait are an incident, although only a private attribute changes"):
            alerts.touch()
            alerts.chmod(0o666)
            shutil.copy(ALERT_FILE, site.lab.shared("alert_file"))
            site.cluster.load("n1", "alert log /run/lab/alert_file meta select-health=only to /run/lab/alerts")
            watched.crm("n1", "configure", "save", "/srv/backup")
            watched.signal("n2", "STOP", "walreceiver", "PostgreSQL")
            expect(site.query(ADDRESS, "insert into numbers values (1)") is None, "the write was acknowledged")
            wait_for(lambda: "writes to db wait: n2 does not confirm" in alerts.read_text(), PATIENCE, "the alert", 0.5,
                     lambda: watched.findings("n1"))
            user.browser.find("[aria-label=Replication]", "Takes no writes")
            user.browser.find("[aria-label=Replication]", "Cannot fail over")
            inspect_page(user.browser, "replication-waits")
            user.browser.open("about:blank")
            watched.signal("n2", "CONT", "walreceiver", "PostgreSQL")
            site.wait_ready()
        with suite.step("what-if predicts that a primary that fails is not promoted again"):
            expect(watched.predicted_primary("n1", "db fails") == "n2", watched.crm("n1", "whatif", "db fails"))
            watched.signal("n1", "KILL", "bin/postgres")
            wait_for(lambda: site.ready_primary() == "n2", PATIENCE, "the failover", 0.5, site.state)
        with suite.step("undo and load keep the record, and the history names its agent"):
            def record():
                return site.run("n1", "crm_attribute", "--query", "--quiet", "--name", "db-record")
            before = record()
            expect("db-record stays as it is now" in site.cluster.crm("n1", "configure", "load", "replace", "/srv/backup").stderr,
                   "no warning")
            watched.crm("n1", "configure", "undo")
            expect("alert_file" not in watched.crm("n1", "configure", "show"), "the alert was not undone")
            expect("primary=n2" in before and record() == before, f"{before} became {record()}")
            expect("agent=db" in watched.crm("n1", "history", "log"), watched.crm("n1", "history", "log"))


def remedies(suite):
    with database(suite) as (site, watched):
        data = site.installation.data
        with suite.step("health says how to move another database away, and the node then takes a copy"):
            def make_other_database():
                watched.crm("n1", "-w", "node", "standby", "n2")
                site.lab.exec("n2", "su", "postgres", "-c", f"rm -r {data} && {site.installation.bin}/initdb --no-sync {data}",
                              check=True)
                watched.crm("n1", "node", "online", "n2")
                return watched.only_problem("n1", "no-takeover", f"n2 has another database in {data}")
            watched.follow("n2", make_other_database(), r"mv -T [^)]*")
            site.wait_ready()
        with suite.step("a stale copy waits, and the choice that health names promotes it"):
            watched.crm("n1", "-w", "node", "standby", "n2")
            expect(site.query(ADDRESS, "insert into numbers values (1) returning id"), "no write")
            watched.crm("n1", "-w", "node", "standby", "n1")
            watched.crm("n1", "node", "online", "n2")
            finding = watched.only_problem("n1", "no-primary", "the newest data may be on n1, and db does not run on n1")
            expect(watched.predicted_primary("n1", "n1 online") == "n1", watched.crm("n1", "whatif", "n1 online"))
            watched.follow("n1", finding, r"crm node status-attr .*? true")
            wait_for(lambda: site.primaries() == ["n2"], PATIENCE, "the promotion", 0.5, site.state)
            watched.crm("n1", "node", "online", "n1")
            site.wait_ready()
            expect(any(each["grade"] == "note" and ".kept-*" in each["text"] for each in watched.findings("n1")), site.state())
        with suite.step("another database can be chosen as health says"):
            finding = make_other_database()
            watched.crm("n1", "-w", "node", "standby", "n1")
            watched.follow("n1", finding, r"crm node status-attr .*? true")
            wait_for(lambda: site.primaries() == ["n2"], PATIENCE, "the promotion", 0.5, site.state)
            watched.crm("n1", "node", "online", "n1")
            watched.only_problem("n1", "no-takeover", "n1 has another database")


def without_root(suite):
    suite.skip("replication", "PostgreSQL's own account needs root")


if __name__ == "__main__":
    with CLEANUP:
        main("replication", *((displays, remedies) if os.geteuid() == 0 else (without_root,)))

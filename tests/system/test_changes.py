#!/usr/bin/env python3
"""No change is lost in silence, and stored state from a newer release is left alone."""
import pathlib
import re
import sqlite3
import subprocess

from lab.harness import Cluster, binaries, expect, main, wait_for

WARNING = "has no quorum"


def change(lab, node, *argv):
    """Runs a tool that must succeed. Returns its standard error."""
    return lab.exec(node, *argv, check=True).stderr


def value(lab, name):
    return lab.exec("n1", "crm_attribute", "-n", name, "-G", "-q").stdout.strip()


def findings(lab, node):
    return re.findall(r"^WRONG +changes +(.*)", lab.exec(node, "crm", "cluster", "health").stdout, re.M)


def wait_for_findings(lab, count):
    for node in lab.names:
        wait_for(lambda n=node: len(findings(lab, n)) == count, 60, f"{count} dropped changes on {node}", every=0.3,
                 last=lambda n=node: str(findings(lab, n)))


def dropped_changes(suite):
    with suite.laboratory(3, token=3000) as lab:
        if lab.loopback:
            return suite.skip("changes in a partition", "it needs network namespaces")
        cluster = Cluster(lab)
        cluster.wait_online(*lab.names, seconds=90)
        cluster.load("n1", "property stonith-enabled=false", "primitive web ocf:pacemaker:Dummy")
        harmless_rejoin(suite, lab, cluster)
        lose_changes(suite, lab, cluster)
        recover_changes(suite, lab, cluster)
    return None


def harmless_rejoin(suite, lab, cluster):
    with suite.step("a node that was away reports no loss, and its history has what it missed"):
        lab.stop("n3")
        expect(WARNING not in change(lab, "n2", "crm_attribute", "-n", "away", "-v", "1"), "a warning with quorum")
        missed = cluster.crm("n2", "history", "log", "1").stdout.split()[0]
        change(lab, "n2", "crm_attribute", "-n", "away", "-v", "2")
        lab.start("n3")
        cluster.wait_online(*lab.names, seconds=90)
        expect("dropped" not in lab.log("n3") and not findings(lab, "n3"), lab.log("n3"))
        shown = cluster.crm("n3", "history", "diff", missed).stdout
        expect("away=1" in shown, shown)


def lose_changes(suite, lab, cluster):
    with suite.step("without quorum every tool succeeds and warns"):
        lab.cut("n3")
        cluster.wait("n3", lambda view: view.online and not view.quorate, 60, "n3 without quorum")
        for argv in (["crm_attribute", "-n", "minor", "-v", "1"], ["crm_attribute", "-n", "both", "-v", "minority"],
                     ["crm", "configure", "primitive", "extra", "ocf:pacemaker:Dummy"],
                     ["crm_resource", "-r", "web", "--meta", "-p", "priority", "-v", "5"]):
            errors = change(lab, "n3", *argv)
            expect(errors.count(WARNING) == 1, f"{argv}: {errors}")
        change(lab, "n1", "crm_attribute", "-n", "both", "-v", "majority")
    with suite.step("after the loser's power loss and the merge, every node names the dropped changes"):
        lab.kill("n3")
        lab.heal()
        lab.start("n3")
        wait_for_findings(lab, 4)
        for node in lab.names:
            expect(re.search(r"warning.*was dropped.*added primitive extra", lab.log(node)), lab.log(node))


def recover_changes(suite, lab, cluster):
    with suite.step("the loser's history has true times, and every entry can be shown"):
        log = cluster.crm("n3", "history", "log", "100").stdout
        expect("1970" not in log and "not recorded" not in log, log)
        shown = {version: cluster.crm("n3", "history", "diff", "--xml", version).stdout
                 for version in set(re.findall(r"^\S+", log, re.M))}
        expect(all("<diff" in text for text in shown.values()), str(shown))
        loser = re.search(r"^(\S+) .*superseded by", log, re.M)[1]
        expect('id="extra"' in shown[loser], shown[loser])
        texts = {version: cluster.crm("n3", "history", "diff", version).stdout for version in shown}
        expect("+ primitive extra" in texts[loser].partition("superseded by")[2], texts[loser])
    with suite.step("reapply on another node restores three changes and reports the one that conflicts"):
        result = cluster.crm("n1", "history", "reapply", check=False)
        expect(result.returncode != 0 and "conflicts" in result.stderr, result.stdout + result.stderr)
        expect((value(lab, "minor"), value(lab, "both")) == ("1", "majority"), result.stdout + result.stderr)
        shown = cluster.crm("n1", "configure", "show").stdout
        expect("primitive extra" in shown and "priority=5" in shown, shown)
        wait_for_findings(lab, 1)
    with suite.step("dismiss clears the rest on every node"):
        cluster.crm("n2", "history", "dismiss")
        wait_for_findings(lab, 0)


def snapshot(directory):
    return {path.name: (path.stat().st_mode, path.read_bytes()) for path in pathlib.Path(directory).iterdir() if path.is_file()}


def newer_formats(suite):
    with suite.laboratory(1) as lab:
        Cluster(lab).wait_online("n1", seconds=90)
        state = lab.disk("n1", "/var/lib/systole")
        with suite.step("the journal's files are readable by their owner only"):
            modes = {name: mode & 0o777 for name, (mode, _) in snapshot(state).items() if name.startswith("journal")}
            expect(set(modes.values()) == {0o600}, str(modes))
        with suite.step("the daemon refuses a newer journal and changes no file"):
            lab.stop("n1")
            database = sqlite3.connect(f"{state}/journal.sqlite")
            database.execute("PRAGMA user_version = 2")
            database.close()
            before = snapshot(state)
            result = lab.exec("n1", "systoled")
            expect(result.returncode != 0 and "journal.sqlite has format version 2" in result.stderr, result.stderr)
            expect(snapshot(state) == before, "a file has changed")
        with suite.step("the arbitrator refuses newer votes and leaves them unchanged"):
            votes = pathlib.Path(lab.directory, "votes")
            votes.write_text("systole-votes 2\n")
            result = subprocess.run([f"{binaries()}/systole-qnetd", "--tls", "off", "--listen", "127.0.0.1", "--port", "0",
                                     "--state", votes, "--socket", f"{lab.directory}/qnetd"],
                                    capture_output=True, text=True, timeout=60, check=False)
            expect(result.returncode != 0 and "format version 2" in result.stderr, result.stderr)
            expect(votes.read_text() == "systole-votes 2\n", votes.read_text())


if __name__ == "__main__":
    main("changes", dropped_changes, newer_formats)

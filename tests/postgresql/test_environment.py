#!/usr/bin/env python3
"""The server, the agent's archiver and its copies get the variables of Debian's file and of the parameter."""
import os
import shlex

from lab.harness import expect, main
from lab.postgresql.archiver import TOP
from lab.postgresql.archiving import FAIL, up
from lab.postgresql.installation import HOME, LOGS

SECRET = "hunter2-of-the-archive"
FILE = rf"""# As pg_ctlcluster reads it.
STORE = '{TOP}/store'  # A comment with a quote's mark.
PGPASSFILE '{HOME}/passwords'
QUOTED='it''s \'so\' # and \\ $HOME'
EMPTY = ''
BOTH = file
include 'more'
include_if_exists = 'nothing'
"""
COMMAND = f"archive_command = 'sh {TOP}/gate && test -n \"${{ARCHIVE_TOKEN:?}}\" && ${{STORE:?}} %p %f'"


def variables(pair, node):
    text = pair.shell(node, f"cat /proc/$(head -n 1 {pair.data}/postmaster.pid)/environ")
    return dict(each.split("=", 1) for each in text.split("\0") if each)


def environment(suite):
    with up() as pair:
        def set_file(node, text):
            pair.lab.exec(node, "sh", "-c", f"cat >{pair.etc}/environment", input=text, check=True)

        for node in pair.site.nodes:
            set_file(node, FILE)
            pair.shell(node, f"echo 'INCLUDED = 1.5' >{pair.etc}/more; cp -p {HOME}/.pgpass {HOME}/passwords")
            pair.override(node, COMMAND)
        pair.shell("n2", f"rm {HOME}/.pgpass")
        with suite.step("the file gives the server what pg_ctlcluster gives it, and the first copy finds its password there"):
            pair.shell("n1", f"{pair.ctl} start")
            debians = variables(pair, "n1")
            pair.shell("n1", f"{pair.ctl} stop")
            pair.begin(environment=f"\"ARCHIVE_TOKEN={SECRET} BOTH='the parameter'\"")
            for node in pair.site.nodes:
                found = variables(pair, node)
                for name in ("STORE", "PGPASSFILE", "QUOTED", "EMPTY", "INCLUDED"):
                    expect(found.get(name) == debians[name], f"{name} differs: {found} and {debians}")
        with suite.step("the parameter takes precedence, and the server archives"):
            expect(variables(pair, "n1")["BOTH"] == "the parameter", f"{variables(pair, 'n1')}")
            expect("STORE" in pair.value("n1", "show archive_command"), "the command needs no variable")
            pair.expect_complete("n1")
        with suite.step("the agent's archiver has the variables, and masks a secret that the command prints"):
            pair.hinder("n1", f'echo "$ARCHIVE_TOKEN is refused by $STORE" >&2; {FAIL}')
            owed = pair.fill_segments("n1", 3)
            pair.switch_over("n2")
            pair.wait_finding("n2", "has yet to archive", f"*** is refused by {TOP}/store")
            shown = pair.health("n2") + pair.site.state() + pair.shell("n1", f"cat {LOGS}/keeper.log; ps -eww -o args")
            expect(SECRET not in shown, shown)
        with suite.step("an archiver that outlasts a restart takes the changed parameter"):
            pair.hinder("n1", '[ "$ARCHIVE_TOKEN" = renewed ] || exit 1')
            pair.shell("n2", "crm -w resource param db set environment ARCHIVE_TOKEN=renewed")
            pair.wait_archived(owed)
            primary = pair.wait_whole()
            pair.expect_complete(primary)
        with suite.step("the archiver of a node in standby takes it at a refresh"):
            former, primary = primary, pair.other(primary)
            pair.hinder(former, '[ "$ARCHIVE_TOKEN" = third ] || exit 1')
            owed = pair.fill_segments(former, 2)
            pair.shell(primary, f"crm -w node standby {former}; crm -w resource param db set environment ARCHIVE_TOKEN=third")
            pair.wait_finding(primary, "has yet to archive")
            pair.shell(primary, f"crm resource refresh db-clone {former}")
            pair.wait_archived(owed)
            pair.shell(primary, f"crm node online {former}")
            primary = pair.wait_whole()
        with suite.step("an invalid line fails health and the next start, and is not quoted"):
            replica = pair.other(primary)
            set_file(replica, f"\nexport PASSWORD={SECRET}\n")
            error = f"line 2 of {pair.etc}/environment is not"
            expect(SECRET not in pair.wait_finding(primary, "would fail at its next start", error), "the value is shown")
            pair.shell(primary, f"crm -w node standby {replica}; crm node online {replica}")
            pair.wait(lambda: error in pair.shell(primary, "crm_mon -1 --show-detail"), "the failed start")
            set_file(replica, FILE)
            pair.shell(primary, "crm resource cleanup db-clone")
            pair.wait_whole(primary)
        with suite.step("a line break separates variables, or is part of a quoted value, and the other parameters stay"):
            value = "ARCHIVE_TOKEN=third\n  PEM='one\n\n\treplication=async\n'\nLAST=1\n"
            pair.shell(primary, "crm -w resource param db set replication strict; "
                       f"crm -w resource param db set environment {shlex.quote(value)}")
            primary = pair.wait_whole()
            for node in pair.site.nodes:
                found = variables(pair, node)
                expect([found.get(name) for name in ("ARCHIVE_TOKEN", "PEM", "LAST")]
                       == ["third", "one\n\n\treplication=async\n", "1"], f"{found}")
            pair.wait_report(primary, "mode", "strict")
        with suite.step("a stored value that is invalid fails health, and the other parameters stay"):
            pair.shell(primary, "echo environment=nonsense >>/run/resource-agents/PostgreSQL-db/parameters")
            pair.wait_finding(primary, "word 1 of the parameter environment")
            pair.wait_report(primary, "mode", "strict")


def without_root(suite):
    suite.skip("environment", "PostgreSQL's own account needs root")


if __name__ == "__main__":
    main("postgresql-environment", environment if os.geteuid() == 0 else without_root)

#!/usr/bin/env python3
"""Unlogged tables outlast the first start by the cluster, and each clean stop after which the same node is the primary."""
import os
import signal

from lab.harness import expect, main
from lab.postgresql.faults import is_postmaster
from lab.postgresql.installation import Installation
from lab.postgresql.pair import SMALL_WAL, Pair

DEBIAN = Installation(segment=1, settings=SMALL_WAL)
FILL, COUNT = "create unlogged table sessions as select generate_series(1, 1000)", "select count(*) from sessions"


def expect_kept(pair):
    pair.wait_whole("n1")
    expect((found := pair.value("n1", COUNT)) == "1000", f"the table has {found} rows\n{pair.state()}")
    expect(not any(map(pair.kept, pair.site.nodes)) and "Failed" not in pair.site.state(), pair.state())


def clean_stops(suite):
    with Pair.up(DEBIAN) as pair:
        site = pair.site

        def wal_of(node):
            return pair.shell(node, f"cd {pair.data}/pg_wal; cksum 0*")

        with suite.step("an unlogged table outlasts the first start of a stopped server"):
            pair.shell("n1", f"{pair.ctl} start")
            pair.sql("n1", FILL)
            pair.shell("n1", f"{pair.ctl} stop")
            site.configure()
            expect_kept(pair)
        with suite.step("it outlasts a restart of the resource"):
            pair.shell("n1", "crm -w resource restart db-clone")
            expect_kept(pair)
        with suite.step("it outlasts a stop and a start"):
            pair.shell("n1", "crm -w resource stop db-clone; crm resource start db-clone")
            expect_kept(pair)
        with suite.step("it outlasts a stop of the whole cluster, and a reboot"):
            for node in site.nodes:
                pair.lab.ask("signal", node=node, number=int(signal.SIGTERM))
            pair.wait(lambda: not any(pair.lab.status()["daemons"].get(node) for node in site.nodes), "the daemons' end")
            for node in site.nodes:
                site.power_off(node)
            for node in reversed(site.nodes):
                site.power_on(node)
            expect_kept(pair)
        with suite.step("a demoted primary stays stopped and writes no WAL, and has the table when it is promoted again"):
            pair.shell("n1", "crm -w resource demote db-clone")
            before = wal_of("n1")
            pair.hold(lambda: not any(map(is_postmaster, site.processes("n1").values())), 13, "no server runs on n1")
            expect(wal_of("n1") == before, "its WAL has changed")
            pair.shell("n1", "crm resource promote db-clone")
            expect_kept(pair)
        with suite.step("the preview of a switchover says that it empties unlogged tables, and it does"):
            said = pair.lab.exec("n1", "crm", "-f", "-", check=True, input="configure\n"
                                 "location there db-clone role=Promoted inf: n2\ncommit --dry-run\nrefresh\n")
            expect("unlogged" in (said.stdout + said.stderr).lower(), said.stdout + said.stderr)
            expect_kept(pair)
            pair.switch_over("n2")
            expect(pair.value("n2", COUNT) == "0" and not pair.kept("n1"), pair.state())


def running_server(suite):
    with Pair.up(DEBIAN) as pair:
        pair.shell("n1", f"{pair.ctl} start")
        pair.sql("n1", FILL)
        with suite.step("a running primary with an unsuitable setting is left running, and health names the setting"):
            pair.set_in_file("n1", "full_page_writes = off")
            before = pair.site.postmasters()["n1"]
            pair.site.configure()
            pair.wait_finding("n1", "full_page_writes")
            pair.hold(lambda: pair.commits("n1") and pair.site.postmasters()["n1"] == before, 13, "the server goes on")
        with suite.step("after the correction the cluster takes it over, and its unlogged table is whole"):
            pair.set_in_file("n1", "")
            expect_kept(pair)


def without_root(suite):
    suite.skip("unlogged", "PostgreSQL's own account needs root")


if __name__ == "__main__":
    SCENARIOS = (clean_stops, running_server)
    main("postgresql-unlogged", *(SCENARIOS if os.geteuid() == 0 else (without_root,)))

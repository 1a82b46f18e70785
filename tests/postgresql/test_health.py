#!/usr/bin/env python3
"""Health, the status and the availability record tell what is in force, and the checks behind them cost nothing."""
import json
import os
import subprocess
import time

from lab.harness import expect, main, wait_for
from lab.leases import writers_held
from lab.postgresql.faults import Fault, is_keeper, is_postmaster
from lab.postgresql.installation import LOGS, Installation
from lab.postgresql.pair import BALLAST, SMALL_WAL, Pair

DEBIAN = Installation(segment=1, settings=SMALL_WAL)
MISTYPED = "log_min_duration_statment"


def availability(pair, node):
    resources = json.loads(pair.shell(node, "crm availability db-clone --output-as=json"))["resources"]
    return next(each for each in resources if each["id"] == "db-clone")


def expect_refused_move(pair, primary):
    """A move to the other node leaves the primary running."""
    before = pair.site.postmasters()[primary]
    pair.lab.exec(primary, "crm", "resource", "move", "db-clone", pair.other(primary))
    pair.hold(lambda: pair.commits(primary), 5, "the primary takes writes")
    pair.shell(primary, "crm -w resource clear db-clone")
    expect(pair.site.postmasters()[primary] == before and pair.site.primaries() == [primary], pair.state())
    expect("a failover to" not in (status := pair.shell(primary, "crm status")), status)


def mistyped_setting(suite):
    with Pair.up(DEBIAN) as pair:
        site = pair.site
        pair.begin()
        with suite.step("health names a mistyped setting on the primary before any reload, while commits still work"):
            pair.set_in_file("n1", f"{MISTYPED} = 500", reload=False)
            pair.wait_finding("n2", MISTYPED, "n1")
            expect(pair.commits("n1") and pair.is_called_writable("n2"), pair.state())
            expect(availability(pair, "n2")["state"] == "up", f"{availability(pair, 'n2')}")
        with suite.step("commits wait once the replica has left, and the status says so"):
            pair.shell("n1", "crm -w node standby n2")
            expect(not pair.commits("n1"), "PostgreSQL has accepted the reload")
            pair.wait(lambda: not pair.is_called_writable("n2"), "a status that says so")
            pair.wait_finding("n2", "wait", MISTYPED)
        with suite.step("the availability record counts that time as an outage"):
            pair.wait(lambda: availability(pair, "n2")["state"] == "unplanned", "an outage in the record")
            time.sleep(5)
        with suite.step("the correction of the file is enough to end both"):
            # The worst moment: the postmaster has just refused a reload, and the agent's idle session has yet to read the file.
            pair.shell("n1", f"""count() {{ cat {LOGS}/*.log | grep -c 'received SIGHUP'; }}
                before=$(count); while [ $(count) = $before ]; do sleep 0.01; done
                sleep 0.05; : >{pair.etc}/conf.d/own.conf""")
            pair.write("n1")
            pair.wait(lambda: availability(pair, "n2")["state"] == "up" and pair.is_called_writable("n2"), "the outage's end")
            record = availability(pair, "n2")
            expect(record["unplanned_outages"] == 1 and record["unplanned_seconds"] >= 5, f"{record}")
            pair.shell("n1", "crm node online n2")
            pair.wait_whole("n1")
            pair.wait_healthy()
        with suite.step("with the mistake on the replica, health names it, and a move does not stop the primary"):
            pair.set_in_file("n2", f"{MISTYPED} = 500")
            pair.wait_finding("n1", MISTYPED, "n2", "refuses every reload")
            expect_refused_move(pair, "n1")
        with suite.step("after the primary's loss, health names it again, and writes return with its correction"):
            site.power_off("n1")
            site.cluster.wait_online("n2")
            pair.wait_finding("n2", MISTYPED, "n2")
            pair.wait(lambda: pair.commits("n2") == pair.is_called_writable("n2"), "a status that agrees with a commit")
            pair.set_in_file("n2", "", reload=False)
            pair.wait_primary("n2")
            site.power_on("n1")
            pair.wait_whole("n2")


def hindered_promotions(suite):
    with Pair.up(Installation(segment=1, settings=SMALL_WAL + "max_standby_streaming_delay = -1\n")) as pair:
        site = pair.site

        def block_replay(primary, replica):
            """Returns the client of a query that never ends by itself."""
            pair.sql(primary, "create table report as select 1")
            pair.wait_value(replica, "select * from report", "1")
            client = pair.lab.spawn(replica, "runuser", "-u", "postgres", "--", "psql", "-Xc", "select pg_sleep(3600) from report",
                                    stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL)
            pair.wait_value(replica, "select count(*) from pg_stat_activity where wait_event = 'PgSleep'", "1")
            pair.sql(primary, "drop table report", BALLAST.format("ballast", 4), "drop table ballast")
            pair.write(primary)
            return client

        def copy_line(node):
            return next(line for line in pair.shell(node, "crm status").splitlines() if f"* {node}: " in line)

        pair.begin()
        with suite.step("health fails if the agent could not log in anew on the replica, and a move does not stop the primary"):
            pair.shell("n2", f"sed -i s/peer/scram-sha-256/ {pair.etc}/pg_hba.conf; {pair.ctl} reload")
            pair.wait_finding("n1", "n2", "password")
            expect_refused_move(pair, "n1")
        with suite.step("once the login works again, so does a switchover"):
            pair.shell("n2", f"sed -i /^local/s/scram-sha-256/peer/ {pair.etc}/pg_hba.conf; {pair.ctl} reload")
            pair.wait_healthy()
            pair.switch_over("n2")
        with suite.step("the status shows the WAL that a long query keeps a replica from replaying"):
            client = block_replay("n2", "n1")
            pair.wait(lambda: "MiB" in copy_line("n1") and "replay" in copy_line("n1"), "the replay lag")
            expect(client.poll() is None, "the query was ended without a promotion")
        with suite.step("a switchover ends that query"):
            pair.switch_over("n1")
            expect(client.wait(10) != 0, "the query has succeeded")
        with suite.step("so does a failover"):
            client = block_replay("n1", "n2")
            site.power_off("n1")
            pair.wait_primary("n2")
            expect(client.wait(10) != 0, "the query has succeeded")
            site.power_on("n1")
            pair.wait_whole("n2")


def idle_database(suite):
    with Pair.up(Installation(segment=1, settings=SMALL_WAL + "autovacuum = off\n")) as pair:
        pair.begin()

        def is_quiet():
            """For longer than two rounds of the checks."""
            where = "select pg_current_wal_insert_lsn(), pg_snapshot_xmax(pg_current_snapshot())"
            before, end = pair.site.query("n1", where), time.monotonic() + 25
            while before and pair.site.query("n1", where) == before:
                if time.monotonic() > end:
                    return True
                pair.health("n1")
                time.sleep(1)
            return False

        with suite.step("an idle database writes no WAL under the checks"):
            for node in pair.site.nodes:
                pair.wait_report(node, "checked")
            wait_for(is_quiet, 60, "25 s without new WAL", last=pair.state)
        with suite.step("the checks have added no object"):
            catalogs = {"pg_class": "relname", "pg_proc": "proname", "pg_namespace": "nspname", "pg_extension": "extname",
                        "pg_database": "datname"}
            added = pair.site.query("n1", " union ".join(f"select {name} from {catalog} where oid >= 16384"
                                                         for catalog, name in catalogs.items()))
            expect(added == [], f"there are {added}")


def interruptions(suite):
    with Pair.up(DEBIAN) as pair:
        site = pair.site
        pair.begin()
        for turn, node in enumerate(("n1", "n1", "n2", "n1")):
            with suite.step(f"maintenance ends right after a restart of the daemon on {node}, and nothing stops ({turn + 1})"):
                before = site.postmasters()
                pair.shell("n1", "crm -w maintenance on")
                pair.lab.stop(node)
                site.power_on(node)
                pair.wait(lambda: site.run(node, "crm", "maintenance", "off") is not None, "the end of the maintenance")
                site.cluster.wait_online(*site.nodes)
                site.cluster.idle(node)
                pair.wait_whole("n1")
                expect(site.postmasters() == before, f"a server was restarted\n{pair.state()}")
        with suite.step("a keeper that is killed in maintenance returns, so that the primary goes on without a lost replica"):
            pair.maintenance("on")
            keeper = pair.process("n1", is_keeper)
            pair.shell("n1", f"kill -KILL {keeper}")
            reconnect = pair.faults.strike(Fault.PORT, "n2")
            pair.write("n1")
            reconnect()
            pair.wait_whole("n1")
            pair.maintenance("off")
        with suite.step("a crash of PostgreSQL is shown as such, and no person is blamed"):
            pair.faults.strike(Fault.POSTMASTER, "n1")
            pair.wait(lambda: site.cluster.view("n2").failures, "the failure")
            pair.wait_whole()
            failures = pair.shell("n2", "crm_mon -1").partition("Failed Resource Actions")[2]
            expect("PostgreSQL" in failures and "crm_resource" not in failures, failures)


def recoveries(suite):
    with Pair.up(Installation(segment=1, settings=SMALL_WAL + "autovacuum = off\n")) as pair:
        site = pair.site

        def black_out(primary):
            """Returns the file of a table that the primary's recovery has to write. Both nodes have the same WAL."""
            pair.write(primary)
            table = pair.value(primary, "select pg_relation_filepath('numbers')")
            for node in site.nodes:
                site.power_off(node)
            return pair.lab.disk(primary, f"{site.installation.stored_data}/{table}")

        def boot():
            for node in site.nodes:
                site.power_on(node)

        pair.begin()
        with suite.step("a recovery that outlasts the start's timeout is left alone"):
            pair.shell("n1", "crm -w configure op_defaults timeout=8s")
            with writers_held(black_out("n1")) as is_waiting:
                boot()
                pair.wait(is_waiting, "the recovery")
                server = pair.process("n1", is_postmaster)
                pair.hold(lambda: server in site.processes("n1"), 25, "the same server recovers")
            primary = pair.wait_whole()
            expect("Failed" not in site.state(), pair.state())
            pair.shell("n1", "crm -w configure op_defaults timeout=20s")
        with suite.step("a former primary that keeps dying in recovery gives way to the replica, and health names it"):
            table = black_out(primary)
            os.chmod(table, 0)
            boot()
            pair.wait_primary(pair.other(primary))
            pair.wait_finding(pair.other(primary), primary)
            pair.wait(lambda: "INFINITY" in pair.shell(primary, f"crm resource failcount db show {primary}"), "the last restart")
        with suite.step("after its repair and a cleanup it follows"):
            os.chmod(table, 0o600)
            pair.shell(primary, "crm resource cleanup db-clone")
            pair.wait_whole(pair.other(primary))
            pair.wait_healthy()


def without_root(suite):
    suite.skip("health", "PostgreSQL's own account needs root")


if __name__ == "__main__":
    SCENARIOS = (mistyped_setting, hindered_promotions, idle_database, interruptions, recoveries)
    main("postgresql-health", *(SCENARIOS if os.geteuid() == 0 else (without_root,)))

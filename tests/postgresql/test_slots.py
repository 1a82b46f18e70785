#!/usr/bin/env python3
"""Replication slots: none that a former primary leaves holds back vacuum unseen, and failover slots follow the primary."""
import os

from lab.harness import expect, main
from lab.postgresql.faults import is_keeper
from lab.postgresql.installation import Installation
from lab.postgresql.pair import SMALL_WAL, Pair
from lab.postgresql.site import ADDRESS

FEEDBACK = SMALL_WAL + "hot_standby_feedback = on\nwal_receiver_status_interval = 1s\nwal_level = logical\nautovacuum = off\n"
SUBSCRIBER = 5440  # Its port.


def vacuum_works(pair, primary, table):
    pair.sql(primary, f"vacuum {table}")
    return pair.value(primary, f"select dead_tuple_count from pgstattuple('{table}')") == "0"


def wait_for_vacuum(pair, primary):
    pair.sql(primary, "update numbers set filler = 'changed'", "create table brief (); drop table brief")
    for table in ("numbers", "pg_class"):
        pair.wait(lambda: vacuum_works(pair, primary, table), f"a vacuum that removes the dead rows of {table}")


def left_slots(suite):
    with Pair.up(Installation(segment=1, settings=FEEDBACK), size=3) as pair:
        pair.begin()
        pair.sql("n1", "create extension pgstattuple")
        for primary, successor in (("n1", "n2"), ("n2", "n3")):
            with suite.step(f"with three nodes and hot_standby_feedback, vacuum works after a switchover to {successor}"):
                pair.wait_value(primary, "select count(*) from pg_replication_slots where xmin is not null", "2")
                pair.switch_over(successor)
                wait_for_vacuum(pair, successor)
                pair.wait_healthy()
        with suite.step("a user's logical slot stays on the former primary, and health fails with the command that drops it"):
            pair.sql("n3", "select pg_create_logical_replication_slot('audit', 'test_decoding')",
                     "select pg_create_physical_replication_slot('harmless')")
            pair.wait_healthy()
            pair.switch_over("n1")
            finding = pair.wait_finding("n1", "audit", "n3", "pg_drop_replication_slot")
            expect("harmless" not in finding, finding)
            pair.sql("n1", "create table brief (); drop table brief")
            expect(not vacuum_works(pair, "n1", "pg_class"), "the slot holds nothing back")
        with suite.step("once the user has dropped it, vacuum works and health passes; the user's other slot is still there"):
            pair.sql("n3", "select pg_drop_replication_slot('audit')")
            wait_for_vacuum(pair, "n1")
            pair.wait_healthy()
            expect(pair.value("n3", "select count(*) from pg_replication_slots where slot_name = 'harmless'") == "1", "it is gone")


def old_slot(suite):
    with Pair.up(Installation(segment=1, settings=SMALL_WAL)) as pair:
        pair.begin()
        with suite.step("a slot that release 0.3.0 has left for a stopped replica is renamed, and keeps its WAL"):
            pair.shell("n1", "crm -w node standby n2")
            slots = "select string_agg(slot_name || ' ' || restart_lsn, ' ') from pg_replication_slots where slot_name ~ '_n2'"
            pair.write("n1")
            before, keeper = pair.value("n1", slots), pair.process("n1", is_keeper)
            pair.shell("n1", f"kill -STOP {keeper}")
            pair.sql("n1", "checkpoint", "select pg_copy_physical_replication_slot('systole_n2_node', 'systole_n2')",
                     "select pg_drop_replication_slot('systole_n2_node')")
            pair.shell("n1", f"kill -CONT {keeper}")
            pair.wait_value("n1", slots, before)
            pair.shell("n1", "crm node online n2")
            pair.wait_whole("n1")


def failover_slots(suite):
    with Pair.up(Installation(version=17, segment=1, settings=FEEDBACK + "sync_replication_slots = on\n")) as pair:
        def subscribe(statement):
            return pair.ask_outsider("n1", SUBSCRIBER, statement)

        def wait_subscriber():
            pair.wait(lambda: subscribe("select id from numbers order by id") == list(map(str, pair.acknowledged)),
                      "every row on the subscriber")

        def wait_synchronized(primary):
            def is_synchronized():
                pair.write(primary)  # The first copy of a slot lasts only once the original has advanced.
                pair.sql(primary, "select pg_log_standby_snapshot()")
                return pair.value(pair.other(primary), "select count(*) from pg_replication_slots "
                                  "where synced and not temporary and invalidation_reason is null") == "1"
            pair.wait(is_synchronized, "the slot on the replica")
            wait_subscriber()
            pair.wait_healthy()

        pair.begin()
        pair.remake_table("n1")
        with suite.step("a subscriber follows the address, and its slot is synchronized to the replica"):
            pair.sql("n1", "create extension pgstattuple", "create publication everything for table numbers",
                     "grant select on numbers to replicator")
            pair.as_owner("n1", "initdb --no-sync --locale=C --encoding=UTF8 subscriber")
            pair.start_outsider("n1", "subscriber", SUBSCRIBER)
            subscribe("create table numbers (id bigint primary key, filler text)")
            subscribe(f"create subscription everything connection 'host={ADDRESS} user=replicator dbname=postgres' "
                      "publication everything with (failover = true)")
            wait_synchronized("n1")
        with suite.step("it has every row after a switchover, and the former primary has a synchronized slot in place of its own"):
            pair.switch_over("n2")
            wait_synchronized("n2")
        with suite.step("it gets the rows that it had not fetched before a second switchover, and vacuum works"):
            subscribe("alter subscription everything disable")
            pair.wait_value("n2", "select active from pg_replication_slots where slot_name = 'everything'", "f")
            pair.write("n2")
            pair.switch_over("n1")
            subscribe("alter subscription everything enable")
            wait_synchronized("n1")
            wait_for_vacuum(pair, "n1")
        with suite.step("it goes on while the replica is in standby"):
            pair.shell("n1", "crm -w node standby n2")
            pair.write("n1")
            wait_subscriber()


def without_root(suite):
    suite.skip("slots", "PostgreSQL's own account needs root")


if __name__ == "__main__":
    SCENARIOS = (left_slots, old_slot, failover_slots)
    main("postgresql-slots", *(SCENARIOS if os.geteuid() == 0 else (without_root,)))

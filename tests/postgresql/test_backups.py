#!/usr/bin/env python3
"""Backups are restored as the guide says, and copies of the database run beside the cluster without passing for a member."""
import os

from lab.harness import expect, main
from lab.postgresql.archiver import Archiver
from lab.postgresql.backups import Backups
from lab.postgresql.faults import Fault
from lab.postgresql.installation import Installation
from lab.postgresql.pair import SMALL_WAL, Pair
from lab.postgresql.site import ADDRESS

CONFIRMERS = "select count(*) from pg_stat_replication where sync_state <> 'async'"


def restore(pair, backups, backup, primary, until=None):
    pair.maintenance("on")
    pair.shell(primary, f"{pair.ctl} stop")
    backups.restore(backup, primary, pair.data, until, "pause")
    pair.shell(primary, f"{pair.ctl} start")
    if until:
        pair.wait_value(primary, "select pg_get_wal_replay_pause_state()", "paused")
        pair.sql(primary, "select pg_wal_replay_resume()")
    pair.wait_value(primary, "select pg_is_in_recovery()", "f")
    timeline = pair.timeline(primary)
    pair.shell(primary, f"crm node status-attr {primary} set db-chosen true")
    pair.wait(lambda: "db-chosen" not in pair.shell(primary, "cibadmin -Q -o status"), "the agent to accept the choice")
    pair.maintenance("off")
    pair.wait_whole(primary)
    pair.wait_healthy()
    backups.flush(primary)
    newest = max(backups.archived())
    expect(int(newest[:8], 16) == timeline == pair.timeline(primary), f"the restore began timeline {timeline}, not {newest}")
    expect("Failed" not in pair.site.state(), pair.state())


def restores(suite, archiver):
    with Pair.up(Installation(segment=1, settings=SMALL_WAL, archiver=archiver)) as pair:
        site, backups = pair.site, Backups(pair.site)
        pair.begin()
        first = backups.take("n1")
        with suite.step(f"a backup is restored to a point in time from the archive of {archiver.value}, and the pair is healthy"):
            pair.write("n1")
            moment = pair.value("n1", "select now()")
            pair.sql("n1", "delete from numbers")
            restore(pair, backups, first, "n1", moment)
        with suite.step("a restart of the resource then works"):
            pair.shell("n1", "crm -w resource restart db-clone")
            primary = pair.wait_whole()
        with suite.step("so do a failover and a rewind"):
            successor = pair.lose_diverged(primary)
            site.power_on(primary)
            pair.wait_whole(successor)
            pair.wait_healthy()
        with suite.step("the same backup is restored to the archive's end on the other node, and has every row"):
            restore(pair, backups, first, successor)
        with suite.step("after a switchover and a restart, a restore test still finds every row"):
            pair.switch_over(primary)
            pair.shell("n1", "crm -w resource restart db-clone")
            backups.flush(pair.wait_whole())
            pair.wait_healthy()
            expect((rows := backups.rows(first, "n1")) == set(pair.acknowledged), f"it has {rows} of {pair.acknowledged}")


def mistaken_restores(suite):
    with Pair.up(Installation(segment=1, settings=SMALL_WAL, archiver=Archiver.PGBACKREST)) as pair:
        backups = Backups(pair.site)
        pair.begin()
        first = backups.take("n1")

        def recover_by_hand(node):
            pair.maintenance("on")
            pair.shell(node, f"{pair.ctl} stop")
            backups.restore(first, node, pair.data)
            pair.shell(node, f"{pair.ctl} start")
            pair.wait_value(node, "select pg_is_in_recovery()", "f")
            pair.wait_report(node, "obstacle", "unrecorded")

        def expect_whole_archive(primary):
            backups.flush(pair.wait_whole(primary))
            pair.wait_healthy()
            expect((rows := backups.rows(first, "n1")) == set(pair.acknowledged), f"it has {rows} of {pair.acknowledged}")

        with suite.step("a restored copy that is chosen while it is stopped is promoted, and not the replica"):
            recover_by_hand("n1")
            pair.shell("n1", f"{pair.ctl} stop; crm node status-attr n1 set db-chosen true")
            pair.maintenance("off")
            expect_whole_archive("n1")
        with suite.step("after a restore on the replica by mistake, health fails until a switchover has passed its timeline"):
            recover_by_hand("n2")
            pair.shell("n2", f"{pair.ctl} stop; find {pair.data} -mindepth 1 -delete")
            pair.maintenance("off")
            pair.wait_finding("n1", "promoted by hand")
            pair.wait_whole("n1")
            pair.switch_over("n2")
            expect_whole_archive("n2")
        with suite.step("a restore on the primary is given up, and the replica goes on with a later timeline"):
            recover_by_hand("n2")
            abandoned = pair.timeline("n2")
            pair.shell("n2", f"{pair.ctl} stop; find {pair.data} -mindepth 1 -delete")
            pair.maintenance("off")
            pair.wait_whole("n1")
            expect(pair.timeline("n1") > abandoned, pair.state())
            pair.shell("n1", "crm node status-attr n1 set db-dismiss-holes true")
            expect_whole_archive("n1")


def restores_with_pgbackrest(suite):
    restores(suite, Archiver.PGBACKREST)


def restores_with_pg_basebackup(suite):
    restores(suite, Archiver.PLAIN)


def restore_without_archive(suite):
    with Pair.up(Installation(segment=1, settings=SMALL_WAL)) as pair:
        pair.begin()
        for source, role in (("n1", "primary"), ("n2", "replica")):
            with suite.step(f"a backup of the {role} replaces the data while the resource is stopped"):
                pair.as_owner("n1", f"pg_basebackup -c fast -h {source} -U replicator -D backup")
                in_backup = list(pair.acknowledged)
                pair.wait_whole("n1")
                pair.shell("n1", "crm -w resource stop db-clone")
                pair.as_owner("n1", f"rm -r {pair.data}; mv backup {pair.data}")
                pair.shell("n1", "crm node status-attr n1 set db-chosen true; crm -w resource start db-clone")
                on_replica, pair.acknowledged = pair.acknowledged, in_backup
                pair.wait_whole("n1")
                pair.wait_healthy()
                expect((rows := pair.rows_in("n2", pair.kept("n2")[-1])) == on_replica, f"the replica has kept {rows}")
        with suite.step("a failover then works"):
            pair.lose_diverged("n1")
            pair.site.power_on("n1")
            pair.wait_whole("n2")
            pair.wait_healthy()


def outside_copies(suite):
    """They run on n1, so that a cut between the nodes hits only the member."""
    with Pair.up(Installation(segment=1, settings=SMALL_WAL + "wal_keep_size = 32MB\n")) as pair:
        site = pair.site

        def copy(port, options, lines=""):
            pair.as_owner("n1", f'pg_basebackup -c fast -U replicator {options} -D copy-{port}; '
                                f'echo "{lines}" >>copy-{port}/postgresql.auto.conf')
            pair.start_outsider("n1", f"copy-{port}", port)

        def wait_following(port):
            pair.wait(lambda: pair.ask_outsider("n1", port, "select max(id) from numbers") == [str(pair.acknowledged[-1])],
                      f"the last row in the copy on port {port}")

        pair.begin(replica_timeout="1h")
        pair.switch_over("n2")
        with suite.step("an outside replica does not keep a member from streaming after its standby"):
            copy(5441, f"-R -h {ADDRESS}")
            pair.write("n2")
            wait_following(5441)
            pair.shell("n1", "crm -w node standby n2")
            pair.wait_primary("n1")
            wait_following(5441)
            pair.shell("n1", "crm node online n2")
            pair.wait_whole("n1")
            pair.wait_healthy()
        with suite.step("copies of the replica confirm no commit, not even with the name and slot that release 0.3.0 gave it"):
            old_name = "primary_conninfo = 'host=n1 user=replicator application_name=systole_n2'"
            copy(5442, "-h n2")
            copy(5443, "-h n2", f"{old_name}\nprimary_slot_name = 'systole_n2'")
            copy(5444, "-h n2", old_name)
            pair.write("n1")
            wait_following(5444)
            reconnect = pair.faults.strike(Fault.PORT, "n2")
            pair.sql("n1", "select pg_terminate_backend(pid) from pg_stat_replication")
            pair.wait_value("n1", "select count(*) >= 2 from pg_stat_replication where state = 'streaming'", "t")
            pair.hold(lambda: pair.value("n1", CONFIRMERS) == "0", 3, "no copy counts as synchronous")
            expect(not pair.commits("n1"), f"a commit was acknowledged without the member\n{pair.state()}")
        with suite.step("the primary then loses power, and the member has every acknowledged row"):
            site.power_off("n1")
            reconnect()
            pair.wait_primary("n2")
            site.power_on("n1")
            pair.wait_whole("n2")
        with suite.step("health fails while another server streams under a name that a person has taken from the member"):
            pair.switch_over("n1")
            name = pair.value("n1", "select application_name from pg_stat_replication where sync_state <> 'async'")
            copy(5445, "-h n2", f"primary_conninfo = 'host=n1 user=replicator application_name={name}'")
            pair.wait_finding("n2", "name of n2", pair.lab.address("n1"))
            pair.as_owner("n1", "pg_ctl -s -D copy-5445 stop")
            pair.wait_whole("n1")
            pair.wait_healthy()


def without_root(suite):
    suite.skip("backups", "PostgreSQL's own account needs root")


if __name__ == "__main__":
    SCENARIOS = (restores_with_pgbackrest, restores_with_pg_basebackup, restore_without_archive, mistaken_restores,
                 outside_copies)
    main("postgresql-backups", *(SCENARIOS if os.geteuid() == 0 else (without_root,)))

#!/usr/bin/env python3
"""Copies that have gone back in time, as after the restore of a snapshot, cost no row without a person's choice."""
import os
import subprocess
import tempfile
import time

from lab.harness import expect, main
from lab.postgresql.faults import Fault
from lab.postgresql.installation import Installation
from lab.postgresql.pair import SMALL_WAL, Pair

QUIET = 10  # Seconds in which a wrong promotion or repair would have happened.
_DISKS = ("/srv/postgresql", "/var/lib/systole")


class Snapshots(Pair):
    def snapshot(self, node):
        """Of the database and of all that the agent and the cluster store. Returns what puts it back while the node is off."""
        store = tempfile.TemporaryDirectory(prefix="systole-snapshot-")
        places = [self.lab.disk(node, path) for path in _DISKS]
        self.lab.freeze(node)
        try:
            subprocess.run(["cp", "--archive", *places, store.name], check=True)
        finally:
            self.lab.thaw(node)

        def put_back():
            with store:
                for place in places:
                    subprocess.run(["find", place, "-mindepth", "1", "-delete"], check=True)
                    subprocess.run(["cp", "--archive", f"{store.name}/{os.path.basename(place)}/.", place], check=True)
        return put_back

    def write_for_a_while(self, primary):
        """The keepers have time to see these rows."""
        for _ in range(3):
            self.wait_whole(primary)
        time.sleep(3)

    def expect_no_primary(self):
        self.hold(lambda: not self.site.primaries(), QUIET, "no node is promoted")

    def write_alone(self, primary):
        """A row for which no replica was asked. It is expected all the same, because it is in the longest WAL."""
        number = max(self.acknowledged) + 1
        self.sql(primary, "set synchronous_commit = local", f"insert into numbers values ({number})")
        self.acknowledged.append(number)


def up(**description):
    return Snapshots.up(Installation(segment=1, settings=SMALL_WAL), token=4000, **description)


def restored_snapshots(suite):
    with up() as pair:
        site = pair.site
        pair.begin()
        with suite.step("a restored primary is not promoted over a banned replica, which keeps its rows"):
            pair.shell("n1", "crm_resource --ban -r db-clone --promoted -N n2")
            put_back = pair.snapshot("n1")
            pair.write_for_a_while("n1")
            site.power_off("n1")
            put_back()
            site.power_on("n1")
            pair.wait_report("n1", "gone-back")
            pair.expect_no_primary()
            expect(pair.rows("n2") == pair.acknowledged and not pair.kept("n2"), pair.state())
            pair.wait_finding("n2", "n1", "restore")
        with suite.step("without the ban the replica is promoted, and the restored node follows it"):
            pair.shell("n2", "crm resource clear db-clone")
            pair.wait_whole("n2")
            pair.wait_healthy()
        with suite.step("after a blackout, a restored replica is not promoted while the primary's node cannot start its server"):
            put_back = pair.snapshot("n1")
            pair.write_for_a_while("n2")
            pair.set_in_file("n2", "no_such_setting = 1", reload=False)
            power_on = pair.faults.strike(Fault.BLACKOUT, "n2")
            put_back()
            power_on()
            pair.wait(lambda: "no_such_setting" in (site.run("n2", "crm_mon", "-1") or ""), "the failed start")
            pair.wait(lambda: pair.rows("n1") is not None, "the start of the restored copy")
            pair.expect_no_primary()
        with suite.step("once that server starts, both nodes have every row"):
            pair.set_in_file("n2", "", reload=False)
            pair.shell("n2", "crm resource cleanup db-clone")
            pair.wait_whole("n2")
            pair.wait_healthy()


def restored_replica(suite):
    """The primary is away, so only what the agent has stored beside the data directory shows that the copy has gone back."""
    with up() as pair:
        site, data = pair.site, pair.data
        pair.begin()
        with suite.step("a restored replica is not promoted by a new keeper"):
            pair.as_owner("n2", f"pg_basebackup -c fast -h n2 -U replicator -D {data}.backup")
            pair.write_for_a_while("n1")
            pair.maintenance("on")
            site.power_off("n1")
            agent = " ".join(str(pid) for pid, argv in site.processes("n2").items() if argv[0].endswith("PostgreSQL"))
            site.run("n2", "sh", "-c", f"kill -KILL {agent}")
            pair.shell("n2", f"{pair.ctl} stop; rm -r {data}; mv {data}.backup {data}; {pair.ctl} start")
            pair.shell("n2", "crm resource maintenance db-clone off")  # With -w, it would fail for the refused promotion.
            pair.wait_report("n2", "gone-back")
            pair.expect_no_primary()
        with suite.step("nor after a restart of the resource, nor by a promotion that is forced"):
            pair.shell("n2", "crm -w resource stop db-clone")
            started = pair.lab.exec("n2", "crm", "-w", "resource", "start", "db-clone", timeout=180)
            expect(started.returncode == 1 and "db-clone does not work" in started.stderr, started.stdout + started.stderr)
            pair.wait_report("n2", "gone-back")
            forced = pair.lab.exec("n2", "crm_resource", "--force", "-r", "db", "--force-promote")
            expect(forced.returncode != 0 and "db-clone" not in forced.stderr, forced.stdout + forced.stderr)
            pair.expect_no_primary()
        with suite.step("the primary returns, and the replica is as good as new"):
            site.power_on("n1")
            pair.wait_whole("n1")
            pair.switch_over("n2")
            pair.wait_healthy()


def dispute(pair, restored, returning):
    """A majority is restored and goes on, and then the node with all rows returns. Returns the primary and the restored rows."""
    site = pair.site
    put_backs, in_snapshots = [pair.snapshot(node) for node in restored], list(pair.acknowledged)
    pair.write_for_a_while("n1")
    for node in site.nodes:
        site.power_off(node)
    for node, put_back in zip(restored, put_backs):
        put_back()
        site.power_on(node)
    [primary] = pair.wait(site.primaries, "a primary among the restored nodes")
    pair.sql(primary, "create table afterwards ()")
    site.power_on(returning)
    pair.wait_report(returning, "disputes")
    pair.wait_finding(primary, returning, "db-chosen")
    pair.hold(lambda: not pair.kept(returning), QUIET, f"the data of {returning} is left alone")
    return primary, in_snapshots


def disputing_replica(suite):
    with up(size=3) as pair:
        pair.begin()
        with suite.step("a replica with rows that the restored primary lacks is left alone, and health says so"):
            primary, in_snapshots = dispute(pair, ("n1", "n2"), "n3")
        with suite.step("a person confirms the primary, and that replica's directory is kept whole"):
            pair.shell(primary, f"crm node status-attr {primary} set db-chosen true")
            disputed, pair.acknowledged = pair.acknowledged, in_snapshots
            pair.wait_whole(primary)
            expect((rows := pair.rows_in("n3", pair.kept("n3")[-1])) == disputed, f"it has kept {rows}")
            pair.wait_healthy()


def disputing_primary(suite):
    with up(size=3) as pair:
        pair.begin()
        with suite.step("a former primary with acknowledged rows that the restored replicas lack is left alone"):
            dispute(pair, ("n2", "n3"), "n1")
        with suite.step("a person chooses it instead, and all nodes have those rows again"):
            pair.shell("n1", "crm -w node standby n2 n3; crm node status-attr n1 set db-chosen true")
            pair.wait_primary("n1")
            pair.shell("n1", "crm node online n2 n3")
            pair.wait_whole("n1")
            pair.wait_healthy()


def banned_primary(suite):
    with up(losing_disks=256) as pair:
        pair.begin(replica_timeout="1h")
        with suite.step("after a blackout, a ban on the former primary needs no command although it has the most WAL"):
            pair.maintenance("on")
            pair.shell("n1", "crm_resource --ban -r db-clone --promoted -N n1")
            reconnect = pair.faults.strike(Fault.PORT, "n2")
            pair.write_alone("n1")
            power_on = pair.faults.strike(Fault.BLACKOUT, "n1")
            reconnect()
            power_on()
            pair.site.cluster.wait_online("n1", "n2")
            pair.maintenance("off")
            pair.wait_whole("n2")


def banned_replica(suite):
    with up(size=3) as pair:
        site = pair.site
        pair.begin(replica_timeout="1h")
        with suite.step("after a blackout from which the primary does not return, the replica with the most WAL may be banned"):
            pair.shell("n1", "crm_resource --ban -r db-clone --promoted -N n2")
            reconnect = pair.faults.strike(Fault.PORT, "n3")
            pair.write_alone("n1")
            pair.wait(lambda: pair.rows("n2") == pair.acknowledged, "that row on n2")
            for node in site.nodes:
                site.power_off(node)
            reconnect()
            for node in ("n2", "n3"):
                site.power_on(node)
            pair.wait_primary("n3")
        with suite.step("the former primary follows when it returns"):
            site.power_on("n1")
            pair.wait_whole("n3")


def without_root(suite):
    suite.skip("snapshots", "PostgreSQL's own account needs root")


if __name__ == "__main__":
    SCENARIOS = (restored_snapshots, restored_replica, disputing_replica, disputing_primary, banned_primary, banned_replica)
    main("postgresql-snapshots", *(SCENARIOS if os.geteuid() == 0 else (without_root,)))

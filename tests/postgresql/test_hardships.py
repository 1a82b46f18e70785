#!/usr/bin/env python3
"""The agent with real PostgreSQL in cases that the random rounds lack: settings, backups, archives, links and full disks."""
import contextlib
import os
import time

from lab.harness import expect, main
from lab.postgresql.faults import Fault, is_keeper, is_sentry
from lab.postgresql.installation import HOME, HOSTS_VERSION, LOGS, Installation
from lab.postgresql.pair import BALLAST, SMALL_WAL, Pair

DEBIAN = Installation(segment=1, settings=SMALL_WAL)
OWN_FILES = Installation(debian=False, segment=1, settings=SMALL_WAL)  # Its postgresql.conf is in the data directory.
CONF_D, CTL = f"/etc/postgresql/{HOSTS_VERSION}/main/conf.d", f"pg_ctlcluster {HOSTS_VERSION} main"
SPACE, WAL = f"{HOME}/space", f"{HOME}/disk/wal"
SUBTRANSACTIONS = ("do $$ begin for i in 1..100 loop begin insert into numbers values (-i); "
                   "exception when others then null; end; end loop; end $$")


def expect_refusal(pair, node, cause):
    pair.wait(lambda: cause in pair.shell(node, "crm_mon -1 --show-detail"), f"a failure that says: {cause}")


def settings(suite):
    with Pair.up(Installation()) as pair:
        site = pair.site
        site.configure()
        pair.wait_whole()
        with suite.step("max_connections can be lowered"):
            pair.shell("n1", "crm -w resource stop db-clone")
            for node in site.nodes:
                pair.shell(node, f"echo max_connections=15 >{CONF_D}/limit.conf")
            pair.shell("n1", "crm -w resource start db-clone")
            primary = pair.wait_whole()
            expect(site.query(primary, "show max_connections") == [["15"]], pair.state())
        with suite.step("a replica follows a primary that has raised it"):
            replica = pair.other(primary)
            pair.maintenance("on")
            pair.shell(primary, f"echo max_connections=200 >{CONF_D}/limit.conf; {CTL} restart")
            pair.maintenance("off")
            pair.wait(lambda: site.query(replica, "show max_connections") == [["200"]], "its restart")
            pair.wait_whole(primary)
        with suite.step("a primary on which it was lowered since its start follows after a switchover"):
            pair.shell(primary, f"echo max_connections=15 >{CONF_D}/limit.conf; crm_resource --move -r db-clone --promoted "
                       f"-N {replica}; crm_resource --wait; crm_resource --clear -r db-clone")
            primary, replica = pair.wait_whole(replica), primary
            expect("Failed" not in site.state(), pair.state())
        with suite.step("after a power cut during a transaction with many subtransactions, a node is promoted"):
            with site.store.connect(primary) as session:
                session.query("begin")
                session.query(SUBTRANSACTIONS)
                pair.sql(primary, "checkpoint")
                pair.write(primary)
                pair.sql(replica, "checkpoint")
                pair.faults.strike(Fault.BLACKOUT, replica)()
            primary = pair.wait_whole()
            expect(not any(map(pair.kept, site.nodes)), pair.state())
        with suite.step("weakened settings are put back"):
            in_files = "select setting from pg_file_settings where applied and name = 'synchronous_commit' and setting <> 'on'"
            in_force = "select current_setting('synchronous_commit'), current_setting('max_slot_wal_keep_size') <> '-1'"
            pair.sql(primary, "alter system reset all", "alter system set synchronous_commit = off", "select pg_reload_conf()")
            pair.wait(lambda: site.query(primary, in_files) == [] and site.query(primary, in_force) == [["on", "t"]],
                      "the settings")
            pair.wait_whole(primary)
        with suite.step("a directory that was emptied just before the stop wrote its two files gets its copy"):
            replica = pair.other(primary)
            pair.shell(replica, f"crm -w node standby {replica}; cd {pair.data}; "
                       "find . -mindepth 1 ! -name standby.signal ! -name postgresql.auto.conf -delete; "
                       f"sed -i '/^synchronous_standby_names/!d' postgresql.auto.conf; crm node online {replica}")
            pair.wait_whole(primary)
        with suite.step("a second resource leaves the data directory alone"):
            said = pair.shell("n1", "crm -F configure primitive twin ocf:systole:PostgreSQL meta target-role=Stopped; "
                              "crm_resource --wait; crm_resource -r twin -W 2>&1; crm configure delete twin")
            expect("NOT running" in said, said)
            pair.wait_whole(primary)


def slow_node(suite):
    with Pair.up(DEBIAN) as pair:
        site, server = pair.site, f"{DEBIAN.bin}/postgres"
        site.configure()
        pair.wait_whole("n1")
        with suite.step("an unsuitable setting is found in a file that an included file includes"):
            pair.shell("n2", f"crm -w node standby n2; echo \"Include_If_Exists '../deep'\" >{CONF_D}/own.conf; "
                       f"echo '  FSync off' >{CONF_D}/../deep; crm node online n2")
            expect_refusal(pair, "n2", "fsync is 'off'")
        with suite.step("a node on which each answer of PostgreSQL takes 3 s still refuses it"):
            pair.lab.write("n2", "/srv/slow", '#!/bin/sh\ncase "$*" in *" -C "*) flock /srv/slow sleep 3; esac\n'
                           f'exec /srv/lib/{HOSTS_VERSION}/bin/postgres "$@"\n', 0o755)
            pair.shell("n2", f"crm -w node standby n2; mkdir /srv/lib; mount --bind /usr/lib/postgresql /srv/lib; "
                       f"mount --bind /srv/slow {server}; crm resource cleanup db-clone; crm node online n2")
            pair.wait(lambda: "fsync is 'off'" in pair.shell("n2", f"cat {pair.data}.log"), "the keeper's refusal")
            pair.wait(lambda: "INFINITY" in pair.shell("n2", "crm resource failcount db show n2"), "the end of the restarts")
            expect_refusal(pair, "n2", "fsync is 'off'")
            expect(site.query("n2", "select 1") is None, "it runs")
        with suite.step("with a suitable configuration it starts, and streams"):
            pair.shell("n2", f"crm -w node standby n2; rm {CONF_D}/own.conf; crm resource cleanup db-clone; crm node online n2")
            pair.wait_whole("n1")
            expect("Failed" not in site.state(), pair.state())


def restored_backups(suite):
    with Pair.up(DEBIAN) as pair:
        site, data = pair.site, pair.data
        take, put_back = f"{CTL} stop; cp -a {data} {data}.backup; {CTL} start", f"rm -r {data}; mv {data}.backup {data}"
        site.configure()
        pair.wait_whole("n1")
        with suite.step("a replica that was started by hand streams, but is in sync only after the maintenance"):
            pair.maintenance("on")
            pair.shell("n2", take)
            pair.write("n1")
            pair.wait(lambda: pair.rows("n2") == pair.acknowledged, "that row on the replica")
            pair.wait_report("n2", "by-hand")
            pair.hold(lambda: "promotable" not in site.reports()["n2"], 3, "the replica may not be promoted")
            pair.maintenance("off")
            pair.wait_whole("n1")
        with suite.step("a replica with a restored backup is not promoted over the stopped primary"):
            pair.maintenance("on")
            pair.shell("n1", f"{CTL} stop")
            # The keeper sees the directory half removed, and looks again only when the server runs.
            pair.shell("n2", f"{CTL} stop; rm {data}/global/pg_control")
            pair.wait_report("n2", "obstacle", "other-database")
            keeper = pair.process("n2", is_keeper)
            pair.shell("n2", f"kill -STOP {keeper}; {put_back}; {CTL} start; kill -CONT {keeper}")
            pair.maintenance("off")
            pair.wait_whole("n1")
        with suite.step("a primary with a restored backup takes no writes"):
            pair.maintenance("on")
            pair.shell("n1", take)
            in_backup = list(pair.acknowledged)
            pair.wait_whole("n1")
            pair.sql("n1", BALLAST.format("ballast", 1))
            pair.shell("n1", f"sleep 1; {CTL} stop; {put_back}; {CTL} start")
            pair.wait_report("n1", "obstacle", "unrecorded")
            expect(pair.rows("n1") == in_backup, f"it has {pair.rows('n1')}")
            expect(site.query("n1", "create table waits ()") is None, "it was acknowledged")
        with suite.step("once it is chosen, the replica is replaced, and its rows are kept aside"):
            pair.shell("n1", "crm node status-attr n1 set db-chosen true")
            on_replica, pair.acknowledged = pair.acknowledged, in_backup
            pair.sql("n1", "create table goes_on ()")
            pair.maintenance("off")
            pair.wait_whole("n1")
            expect(pair.rows_in("n2", pair.kept("n2")[-1]) == on_replica, "the kept copy has other rows")
        with suite.step("a choice on a stopped node is removed, so that it does not promote a stale copy later"):
            pair.shell("n1", "crm -w node standby n2; crm node status-attr n2 set db-chosen true")
            pair.wait(lambda: "db-chosen" not in pair.shell("n1", "cibadmin -Q -o status"), "the removal of the choice")
            pair.write("n1")
            pair.shell("n1", "crm -w node standby n1; crm node online n2")
            pair.wait_report("n2", "obstacle", "stale")
            pair.shell("n1", "crm node online n1")
            pair.wait_whole("n1")


def recent_backups(suite):
    """The record has not changed since these backups, so it cannot show that they lack commits."""
    with Pair.up(DEBIAN) as pair:
        site, data = pair.site, pair.data
        site.configure()
        pair.wait_whole("n1")
        pair.shell("n2", f"echo local replication postgres peer >>{CONF_D}/../pg_hba.conf; {CTL} reload")

        def restore_replica(sees_stop):
            """The primary is left stopped, and the replica lacks the last row."""
            pair.as_owner("n2", f"pg_basebackup -c fast -D {data}.backup")
            pair.wait_whole("n1")
            pair.maintenance("on")
            pair.shell("n1", f"sleep 2; {CTL} stop")
            keeper = pair.process("n2", is_keeper)
            if sees_stop:
                pair.shell("n2", f"{CTL} stop")
                pair.wait(lambda: "n2: stopped" in pair.shell("n2", "crm_mon -1"), "the report of the stop")
            else:
                pair.shell("n2", f"kill -STOP {keeper}; {CTL} stop")
            pair.shell("n2", f"rm -r {data}; mv {data}.backup {data}; {CTL} start; kill -CONT {keeper}")
            pair.wait_report("n2", "obstacle", "stale")

        for sees_stop in (True, False):
            with suite.step(f"a restored replica is not promoted if its keeper has {'seen' if sees_stop else 'missed'} the stop"):
                restore_replica(sees_stop)
                pair.maintenance("off")
                pair.wait_whole("n1")
        with suite.step("if it is restored in the guide's order, a new keeper does not promote it either"):
            pair.as_owner("n2", f"pg_basebackup -c fast -D {data}.backup")
            pair.wait_whole("n1")
            pair.maintenance("on")
            pair.shell("n2", f"{CTL} stop")
            pair.wait(lambda: "n2: stopped, not in sync" in pair.shell("n2", "crm status"), "its removal from the record")
            pair.shell("n1", f"{CTL} stop; crm node standby n1")
            keeper = pair.process("n2", is_keeper)
            pair.shell("n2", f"kill -KILL {keeper}; rm -r {data}; mv {data}.backup {data}; {CTL} start")
            pair.maintenance("off")
            pair.wait_report("n2", "obstacle", "stale")
            pair.shell("n2", "crm node online n1")
            pair.wait_whole("n1")
        with suite.step("if it is chosen, the former primary's rows are kept aside"):
            restore_replica(False)
            on_primary, pair.acknowledged = pair.acknowledged, pair.acknowledged[:-1]
            pair.shell("n2", "crm node status-attr n2 set db-chosen true; crm node standby n1")
            pair.maintenance("off")
            pair.wait(site.primaries, "the promotion")
            pair.shell("n2", "crm node online n1")
            pair.wait_whole("n2")
            expect(pair.rows_in("n1", pair.kept("n1")[-1]) == on_primary, "the kept copy has other rows")


def archive(suite):
    commands = ("archive_mode = on\narchive_command = 'test ! -f /run/lab/archive/%f && cp %p /run/lab/archive/%f'\n"
                "restore_command = 'cp /run/lab/archive/%f %p'\n")
    with Pair.up(Installation(segment=1, settings=SMALL_WAL + commands)) as pair:
        site = pair.site

        def archive_all(node):
            [[name]] = site.query(node, "select pg_walfile_name(pg_switch_wal())")
            pair.wait(lambda: site.query(node, f"select last_archived_wal >= '{name}' from pg_stat_archiver") == [["t"]], name)

        pair.shell("n1", "install -d -o postgres /run/lab/archive")
        site.configure()
        pair.wait_whole("n1")
        with suite.step("with a shared WAL archive, a former primary is rewound"):
            pair.as_owner("n1", "pg_basebackup --checkpoint=fast -h n1 -U replicator -D backup")
            pair.write("n1")
            archive_all("n1")
            archive_all(pair.lose_diverged("n1"))
            site.power_on("n1")
            pair.wait_whole("n2")
            expect([name[-4:] for name in pair.kept("n1")] == ["-wal"], pair.state())
        with suite.step("it archives again after a switchover, and a backup from before the failover recovers every row"):
            pair.shell("n1", "crm -w resource move db-clone n1")
            archive_all(pair.wait_whole("n1"))
            pair.as_owner("n1", "touch backup/recovery.signal; "
                          "echo \"restore_command = 'cp /run/lab/archive/%f %p'\" >>backup/postgresql.auto.conf")
            expect((rows := pair.rows_in("n1", "backup")) == pair.acknowledged, f"it has {rows}")


def running_servers(suite):
    with Pair.up(DEBIAN) as pair:
        site = pair.site
        pair.shell("n1", f"{CTL} start")
        pair.as_owner("n2", f"pg_basebackup --checkpoint=fast -R -h n1 -U replicator -D {pair.data}")
        pair.shell("n2", f"echo \"recovery_target_name = 'here'\" >{CONF_D}/own.conf; {CTL} start")
        pair.write("n1")
        with suite.step("a running replica that would stop replaying is refused with the cause"):
            site.configure()
            expect_refusal(pair, "n2", "recovery_target_name is 'here'")
        with suite.step("a running primary and its replica are restarted with the agent's settings, and nothing is copied"):
            pair.shell("n1", "crm -w resource stop db-clone; crm configure delete db-address db-clone db")
            pair.shell("n2", f"rm {CONF_D}/own.conf")
            for node in site.nodes:
                pair.as_owner(node, f": >{pair.data}/postgresql.auto.conf")
            pair.as_owner("n1", f"rm -f {pair.data}/standby.signal")
            pair.shell("n1", f"{CTL} start -o '-c synchronous_commit=local'; crm resource refresh")
            pair.shell("n2", f"{CTL} start")
            pair.write("n1")
            site.configure()
            pair.wait_whole()
            for node in site.nodes:
                found = site.query(node, "select current_setting('wal_log_hints'), current_setting('synchronous_commit')")
                expect(found == [["on", "on"]] and not pair.kept(node), f"{node} has {found}\n{pair.state()}")


def asynchronous(suite):
    with Pair.up(DEBIAN) as pair:
        site = pair.site
        site.configure(replication="async", max_lag="2MB", replica_timeout="1h")
        pair.wait_whole("n1")
        with suite.step("within max_lag a replica takes over, and the row that it lacks is in the WAL that is kept aside"):
            reconnect = pair.faults.strike(Fault.PORT, "n1")
            pair.sql("n1", "insert into numbers values (-1, 'only on n1')")
            site.power_off("n1")
            reconnect()
            pair.wait(site.primaries, "the failover")
            site.power_on("n1")
            pair.wait_whole("n2")
            expect(pair.shell("n1", f"grep -rl 'only on n1' {pair.kept('n1')[0]}"), "it is gone")
        with suite.step("beyond max_lag it does not, and the primary returns with every row"):
            reconnect = pair.faults.strike(Fault.PORT, "n2")
            pair.sql("n2", BALLAST.format("ballast", 4))
            pair.wait(lambda: "promotable" not in site.reports()["n1"], "a replica that may not be promoted")
            pair.write("n2")
            site.power_off("n2")
            reconnect()
            pair.wait(lambda: site.reports().get("n1", {}).get("obstacle") in ("stale", "unheard"), "a replica that waits")
            site.power_on("n2")
            pair.wait_whole("n2")
        with suite.step("beyond max_lag, commits wait for a replica that cannot hear that it is behind"):
            listeners = f"{pair.process('n1', is_keeper)} {pair.process('n1', is_sentry)}"
            pair.shell("n1", f"kill -STOP {listeners}")
            reconnect = pair.faults.strike(Fault.PORT, "n2")
            pair.sql("n2", "set synchronous_commit = local", BALLAST.format("more", 4))
            pair.wait_report("n2", "obstacle", "writes-wait")
            pair.wait(lambda: site.query("n2", "show synchronous_standby_names") != [[""]], "the setting")
            expect(site.query("n2", "create table waits ()") is None, "it was acknowledged")
            pair.shell("n1", f"kill -CONT {listeners}")
            pair.write("n2")
            reconnect()
            pair.wait_whole("n2")


def link_wal(pair, node):
    pair.as_owner(node, f"mkdir disk; mv {pair.data}/pg_wal {WAL}; ln -s {WAL} {pair.data}/pg_wal; sync --file-system .")


def add_tablespace(pair, primary):
    for node in pair.site.nodes:
        pair.as_owner(node, f"mkdir -m 700 {SPACE}; sync --file-system .")
    pair.sql(primary, f"create tablespace space location '{SPACE}'", "alter table numbers set tablespace space")


def directories(suite):
    with Pair.up(DEBIAN) as pair:
        site, data = pair.site, pair.data
        with suite.step("a pg_wal that is a mount point is refused, even if it is on the same file system"):
            pair.shell("n1", f"mount --bind {data}/pg_wal {data}/pg_wal")
            pair.shell("n2", f"rmdir {data}")
            site.configure(wal_limit="8MB")
            expect_refusal(pair, "n1", "pg_wal is a mount point")
        with suite.step("a linked pg_wal is accepted, and a node without a data directory gets its copy"):
            pair.shell("n1", f"umount {data}/pg_wal")
            link_wal(pair, "n1")
            pair.shell("n1", "crm resource cleanup db-clone")
            pair.wait_whole("n1")
        with suite.step("a rewind keeps the link, and repairs a tablespace"):
            add_tablespace(pair, "n1")
            pair.lose_diverged("n1")
            site.power_on("n1")
            pair.wait_whole("n2")
            expect([name[-4:] for name in pair.kept("n1")] == ["-wal"], pair.state())
            expect(pair.shell("n1", f"readlink {data}/pg_wal") == f"{WAL}\n", "the link is gone")
        with suite.step("a new copy keeps the link too"):
            in_kept = list(pair.acknowledged)
            pair.outrun("n1")
            pair.shell("n1", "crm node online n1")
            pair.wait_whole("n2")
            expect(pair.shell("n1", f"readlink {data}/pg_wal") == f"{WAL}\n", "the link is gone")
            whole = pair.kept("n1")[-1]
        with suite.step("the rewind of another node does not bring it the tablespace that is kept aside"):
            pair.lose_diverged("n2")
            site.power_on("n2")
            pair.wait_whole("n1")
            expect([name[-4:] for name in pair.kept("n2")] == ["-wal"], pair.state())
            expect("kept" not in (names := pair.shell("n2", f"ls {SPACE}")), names)
        with suite.step("a later repair leaves that tablespace alone, and the kept directory still runs"):
            pair.lose_diverged("n1")
            site.power_on("n1")
            pair.wait_whole("n2")
            expect((rows := pair.rows_in("n1", whole)) == in_kept, f"it has {rows}")


def first_copies_of_linked_wal(suite):
    with Pair.up(DEBIAN) as pair:
        def copy_anew(script):
            pair.shell("n1", "crm -w node standby n2")
            pair.as_owner("n2", script)
            pair.shell("n1", "crm node online n2")
            pair.wait_whole("n1")
            return pair.shell("n2", f"readlink -f {pair.data}/pg_wal").strip()

        link_wal(pair, "n1")
        pair.as_owner("n2", f"mkdir -p {WAL}")
        with suite.step("a first copy has its WAL where the primary has, and nothing is kept aside"):
            pair.begin()
            said = pair.shell("n2", f"readlink {pair.data}/pg_wal; find {HOME} -name '*.kept-*'")
            expect(said.split() == [WAL], said)
        with suite.step("the WAL of a data directory that was moved aside is left alone, and the copy's is on the same disk"):
            in_former = list(pair.acknowledged)
            expect((place := copy_anew(f"mv {pair.data} former")) == f"{WAL}-2", place)
            expect((rows := pair.rows_in("n2", f"{HOME}/former")) == in_former, f"it has {rows}")
        with suite.step("a node without that disk gets its copy all the same, and its log says where the WAL is"):
            expect((place := copy_anew(f"rm -r {pair.data} disk")) == f"{pair.data}/pg_wal", place)
            pair.shell("n2", f"grep 'keeps its WAL in the data directory.*{HOME}/disk here' {LOGS}/keeper.log")
        with suite.step("a copy with a linked pg_wal can take over"):
            expect((place := copy_anew(f"rm -r {pair.data}; mkdir disk")) == WAL, place)
            pair.switch_over("n2")
        with suite.step("if the place is a mount point, the WAL is on that disk, and the log says where"):
            pair.switch_over("n1")
            pair.shell("n1", "crm -w node standby n2")
            pair.shell("n2", f"rm -r {WAL}/*; mount --bind {WAL} {WAL}")
            expect((place := copy_anew(f"rm -r {pair.data}")) == f"{WAL}/pg_wal", place)
            pair.shell("n2", f"grep 'keeps its WAL in {place}' {LOGS}/keeper.log")


def interrupted_exchange(suite):
    """A mount on a directory keeps it from being renamed, and so holds the exchange at that step until the power loss."""
    with Pair.up(DEBIAN, losing_disks=512) as pair:
        site, data = pair.site, pair.data
        link_wal(pair, "n1")
        site.configure(wal_limit="8MB")
        add_tablespace(pair, pair.wait_whole("n1"))
        pair.shell("n1", "crm -w resource move db-clone n2; crm resource clear db-clone")
        for what, held in (("the tablespace", f"{SPACE}/PG_*"), ("the WAL", WAL)):
            with suite.step(f"power is lost when the data directory is put aside and {what} is not; both copies are whole"):
                pair.wait_whole("n2")
                in_kept = list(pair.acknowledged)
                pair.outrun("n1")
                reconnect = pair.faults.strike(Fault.PORT, "n2")
                pair.shell("n1", f"crm -w node online n1; mount --bind {held} {held}")
                reconnect()
                pair.wait(lambda: site.run("n1", "sh", "-c", f"[ -e {data}.exchange -a ! -e {data} ]") is not None, "the exchange")
                time.sleep(1)
                pair.faults.strike(Fault.POWER, "n1")()
                pair.wait_whole("n2")
                expect((rows := pair.rows_in("n1", pair.kept("n1")[-1])) == in_kept, f"the kept copy has {rows}")
                expect(not (left := pair.shell("n1", f"find {HOME} -name '*systole?new' -o -name '*.exchange'")), left)


def full_disks(suite):
    with Pair.up(OWN_FILES, losing_disks=256) as pair:
        site, data = pair.site, pair.data
        pair.as_owner("n1", f"echo \"cluster_name = 'own'\" >>{data}/postgresql.conf; sync --file-system .")
        site.configure()
        pair.wait_whole("n1")
        pair.as_owner("n2", f"sed -i /cluster_name/d {data}/postgresql.conf; sync --file-system .")
        with suite.step("the primary goes on without a replica whose disk is full, which returns once there is room"):
            pair.fill_disk("n2")
            pair.sql("n1", BALLAST.format("ballast", 12), "drop table ballast")
            pair.write("n1")
            expect("promotable" not in site.reports()["n2"], pair.state())
            pair.free_disk("n2")
            pair.shell("n1", "crm resource cleanup db-clone")
            pair.wait_whole("n1")
        with suite.step("a rewind that cannot keep the WAL aside changes nothing, and succeeds once there is room"):
            reconnect = pair.faults.strike(Fault.PORT, "n1")
            pair.sql("n1", "set synchronous_commit = local", "select pg_logical_emit_message(true, '', repeat('x', 4000000))")
            pair.lose_diverged("n1")
            reconnect()
            pair.fill_disk("n1", spare=2)
            site.power_on("n1")
            pair.wait_report("n1", "detail", "space")
            pair.free_disk("n1")
            pair.wait_whole("n2")
            expect([name[-4:] for name in pair.kept("n1")] == ["-wal"], f"{pair.kept('n1')}\n{pair.state()}")
        with suite.step("a rewind fills the disk, and the copy that follows says that it has no room"):
            pair.shell("n1", "crm -w resource move db-clone n1; crm resource clear db-clone")
            pair.lose_diverged(pair.wait_whole("n1"))
            pair.sql("n2", BALLAST.format("ballast", 24))
            pair.fill_disk("n1", spare=8)
            site.power_on("n1")
            pair.wait_report("n1", "detail", "copy")
            expect(site.run("n1", "ls", f"{data}.rewinding"), pair.state())
        with suite.step("after a restart with enough room it gets a copy, and still has its own postgresql.conf"):
            pair.shell("n1", "crm -w node standby n1")
            pair.free_disk("n1")
            pair.shell("n1", "crm node online n1")
            pair.wait_whole("n2")
            expect(site.query("n1", "show cluster_name") == [["own"]], pair.shell("n1", f"cat {data}/postgresql.conf"))
        with suite.step("a primary crashes on a full disk, and no row is lost, whether it recovers or the replica takes over"):
            much_wal = ("do $$ begin for i in 1..100000 loop perform pg_logical_emit_message(true, '', repeat('x', 1000)); "
                        "end loop; end $$")
            # With a full disk it may refuse new connections.
            with site.store.connect("n2") as session, contextlib.suppress(OSError):
                pair.fill_disk("n2")
                session.query(much_wal)
            pair.wait(lambda: site.run("n2", "grep", "PANIC.*No space", f"{LOGS}/server.log"), "its crash")
            time.sleep(5)
            pair.free_disk("n2")
            pair.shell("n1", "crm resource cleanup db-clone")
            pair.wait_whole()


def without_root(suite):
    suite.skip("hardships", "PostgreSQL's own account needs root")


if __name__ == "__main__":
    SCENARIOS = (settings, slow_node, restored_backups, recent_backups, archive, running_servers, asynchronous, directories,
                 first_copies_of_linked_wal, interrupted_exchange, full_disks)
    main("postgresql-hardships", *(SCENARIOS if os.geteuid() == 0 else (without_root,)))

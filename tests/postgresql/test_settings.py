#!/usr/bin/env python3
"""Parameters and settings change without an outage, replication verifies certificates, and an address leads to a replica."""
import concurrent.futures
import itertools
import os
import threading

from lab import write_judge
from lab.harness import expect, main
from lab.postgresql.faults import Fault, is_keeper
from lab.postgresql.installation import HOME, Installation
from lab.postgresql.pair import SMALL_WAL, Pair
from lab.postgresql.site import ADDRESS
from lab.stores import NODE_NAME, PostgreSQL
from lab.writer import Writer

DEBIAN = Installation(segment=1, settings=SMALL_WAL)
MONITORS = 13  # Seconds in which each instance has had a monitor.
READ_ADDRESS = "10.77.0.101"
READ_RESOURCES = (f"primitive db-read-address ocf:heartbeat:IPaddr2 params ip={READ_ADDRESS} op monitor interval=30s",
                  "location reads-on-a-replica db-read-address rule 1000: master-db eq 1000 "
                  "rule -inf: master-db ne 1000 and master-db ne 1010")


def set_parameter(pair, name, value, options=""):
    pair.shell("n1", f"crm_resource -r db -p {name} -v '{value}' {options}; crm_resource --wait")


def parameters(suite):
    with Pair.up(DEBIAN) as pair:
        site = pair.site
        pair.begin()
        before = site.postmasters()

        def expect_unharmed():
            pair.wait_whole("n1")
            expect(site.postmasters() == before and "Failed" not in site.state(), f"a server was restarted\n{pair.state()}")

        with suite.step("wal_limit and disk_timeout are reloaded"):
            for name, value in (("wal_limit", "64MB"), ("disk_timeout", "90s")):
                set_parameter(pair, name, value)
            for node in site.nodes:
                pair.wait_value(node, "show max_slot_wal_keep_size", "64MB")
            expect_unharmed()
        with suite.step("a new replica_timeout takes effect while commits wait"):
            set_parameter(pair, "replica_timeout", "1h")
            reconnect = pair.faults.strike(Fault.PORT, "n2")
            pair.hold(lambda: not pair.commits("n1"), 10, "commits wait for the replica")
            set_parameter(pair, "replica_timeout", "2s")
            pair.write("n1")
        with suite.step("replication changes to strict, to async with a max_lag, and back"):
            set_parameter(pair, "replication", "strict")
            pair.wait(lambda: not pair.commits("n1"), "commits that wait for any replica")
            set_parameter(pair, "replication", "async")
            pair.write("n1")
            reconnect()
            pair.wait_value("n1", "select sync_state from pg_stat_replication where state = 'streaming'", "async")
            set_parameter(pair, "max_lag", "2MB")
            pair.shell("n1", "crm -w resource param db delete max_lag")
            set_parameter(pair, "replication", "sync")
            set_parameter(pair, "replica_timeout", "30s")
            expect_unharmed()
        with suite.step("the replica logs in with a new replication_user"):
            pair.sql("n1", "create role courier replication login password 'secret'")
            for node in site.nodes:
                pair.as_owner(node, f"sed -i s/replicator/replicator,courier/ {pair.etc}/pg_hba.conf; {pair.ctl} reload; "
                                    "echo '*:*:*:courier:secret' >>.pgpass")
            set_parameter(pair, "replication_user", "courier")
            pair.wait_value("n1", "select string_agg(usename, ' ') from pg_stat_replication", "courier")
            expect_unharmed()
        with suite.step("a bad value that was forced stops nothing, even if the keepers are killed, and health names it"):
            set_parameter(pair, "wal_limit", "plenty", "--force")
            pair.wait_finding("n2", "wal_limit", "plenty")
            for node in site.nodes:
                pair.faults.strike(Fault.KEEPER, node)
            pair.hold(lambda: pair.commits("n1") and pair.value("n1", "show max_slot_wal_keep_size") == "64MB", MONITORS,
                      "the old value is in force")
            expect_unharmed()
        with suite.step("a good value then ends the finding"):
            set_parameter(pair, "wal_limit", "128MB")
            pair.wait_value("n1", "show max_slot_wal_keep_size", "128MB")
            pair.wait_healthy()
            expect_unharmed()


def rolling_restarts(suite, size=2):
    with Pair.up(DEBIAN, size=size) as pair:
        site, traffic = pair.site, PostgreSQL(pair.lab, "traffic", patience=None)
        pair.begin()
        pair.sql("n1", "create table traffic (id bigint)")
        for setting, value in (("max_connections", "150"), ("max_connections", "50"), ("wal_buffers", "1MB")):
            with suite.step(f"the status shows that {setting} = {value} needs a restart"):
                for node in site.nodes:
                    pair.set_in_file(node, f"max_connections = 50\n{setting} = {value}")
                pair.wait(lambda: pair.shell("n1", "crm status").count("restart pending") == size, "the pending restarts")
                pair.wait_finding("n1", setting, "--rolling", grade="note")
            with suite.step(f"one command puts it in force on {size} nodes, while a client writes"):
                with Writer(traffic, [ADDRESS], pause=0.05, retry=0.2) as writer:
                    pair.wait(lambda: writer.writes, "the client's first row")
                    pair.lab.exec("n1", "crm", "resource", "restart", "db-clone", "--rolling", check=True, timeout=180)
                    shown = [pair.value(node, f"show {setting}") for node in site.nodes]
                    expect(shown == [value] * size, f"the nodes have {shown}\n{pair.state()}")
                    primary, count = pair.wait_whole(), len(writer.writes)
                    pair.wait(lambda: len(writer.writes) > count, "another row from the client")
                expect(not (lost := write_judge.lost(writer.writes, traffic.rows(primary))), f"{lost} are lost")
                expect((gap := write_judge.longest_gap(writer.writes)) < 15, f"writes paused for {gap:.0f} s")
                pair.sql(primary, "truncate traffic")
                pair.wait(lambda: "restart pending" not in pair.shell("n1", "crm status"), "a status without a pending restart")
                pair.wait_healthy()
                left = pair.shell("n1", "crm configure show type:location")
                expect(not left.strip() and "Failed" not in site.state(), left + pair.state())


def rolling_restarts_of_three(suite):
    rolling_restarts(suite, size=3)


def alter_system_until(pair, node, ended):
    """Each round changes twenty settings, and then looks whether the file has them all. Returns the number of rounds."""
    with pair.site.store.connect(node) as session:
        for number in itertools.count(1):
            wanted = [[f"tally.t{each:02}", str(number)] for each in range(20)]
            for name, value in wanted:
                session.query(f"set {name} = {value}")  # ALTER SYSTEM refuses a name that the session does not know.
                session.query(f"alter system set {name} = {value}")
            found = session.query("select name, setting from pg_file_settings where name like 'tally.%' order by 1")
            expect(found == wanted, f"round {number} has left {found}")
            if ended.is_set():
                return number


def differences(suite):
    with Pair.up(DEBIAN) as pair:
        site = pair.site

        def wait_no_note(word):
            pair.wait(lambda: word not in pair.findings("n1", "note"), f"no note about {word}")

        pair.begin()
        with suite.step("health has no note about the settings that must differ"):
            for node in site.nodes:
                pair.wait_report(node, "checked")
            expect("differ" not in pair.health("n1"), pair.health("n1"))
        with suite.step("it notes a setting and a pg_hba.conf that differ, until they are the same again"):
            rule = f"echo host all nobody 10.77.0.0/24 reject >>{pair.etc}/pg_hba.conf"
            pair.shell("n1", rule)
            pair.set_in_file("n1", "work_mem = 9MB")
            for word in ("work_mem", "pg_hba.conf"):
                pair.wait_finding("n2", word, grade="note")
            pair.wait_healthy()
            pair.shell("n2", f"{rule}; echo '# Comments do not count.' >>{pair.etc}/pg_hba.conf")
            pair.set_in_file("n2", "work_mem = 9MB")
            for word in ("work_mem", "pg_hba.conf"):
                wait_no_note(word)
        with suite.step("each node keeps its own ALTER SYSTEM through a rewind and a new copy, and health notes the difference"):
            own = {"n1": "11MB", "n2": "12MB"}
            for node, value in own.items():
                pair.sql(node, f"alter system set work_mem = '{value}'", "select pg_reload_conf()")
            pair.wait_finding("n2", "work_mem", grade="note")
            set_parameter(pair, "wal_limit", "8MB")
            pair.lose_diverged("n1")
            site.power_on("n1")
            pair.wait_whole("n2")
            pair.outrun("n1")
            pair.shell("n2", "crm node online n1")
            pair.wait_whole("n2")
            expect([name.endswith("-wal") for name in pair.kept("n1")] == [True, False], pair.state())
            expect((found := {node: pair.value(node, "show work_mem") for node in own}) == own, f"they have {found}")
        with suite.step("no ALTER SYSTEM is lost while the replica comes and goes"):
            ended = threading.Event()
            with concurrent.futures.ThreadPoolExecutor(1) as pool:
                altering = pool.submit(alter_system_until, pair, "n2", ended)
                try:
                    for _ in range(6):
                        pair.shell("n2", "crm -w node standby n1")
                        pair.write("n2")
                        pair.shell("n2", "crm node online n1")
                        pair.wait_whole("n2")
                finally:
                    ended.set()
                expect(altering.result() >= 5, "too few were made")
        with suite.step("health names an ALTER SYSTEM that the agent has undone"):
            pair.sql("n2", "alter system set synchronous_commit = off", "select pg_reload_conf()")
            pair.wait_finding("n1", "synchronous_commit", "n2", grade="note")
            pair.wait_value("n2", "show synchronous_commit", "on")
        with suite.step("after ALTER SYSTEM RESET ALL, nothing is acknowledged without the replica, even before the agent acts"):
            keeper = pair.process("n2", is_keeper)
            pair.shell("n2", f"kill -STOP {keeper}")
            reconnect = pair.faults.strike(Fault.PORT, "n1")
            pair.sql("n2", "alter system reset all", "select pg_reload_conf()")
            pair.wait_value("n2", "show work_mem", "9MB")
            expect(not pair.commits("n2"), "a commit was acknowledged")
            reconnect()
            pair.shell("n2", f"kill -CONT {keeper}")
            pair.wait_whole("n2")
        with suite.step("on a replica, it does not end replication"):
            pair.sql("n1", "alter system reset all", "select pg_reload_conf()")
            pair.wait_value("n1", "show work_mem", "9MB")
            pair.wait_whole("n2")
            pair.switch_over("n1")
            pair.wait_healthy()


def make_certificates(pair):
    """Each node gets one for its server and one for the role replicator. The authority `other` has signed nothing."""
    new = "openssl req -x509 -nodes -days 2 -newkey ec -pkeyopt ec_paramgen_curve:P-256"
    leaf = f"{new} -CA ours.crt -CAkey ours.key -addext basicConstraints=CA:false"
    pair.shell("n1", "install -d -o postgres /run/lab/tls")
    pair.as_owner("n1", "cd /run/lab/tls\n"
                  + "".join(f"{new} -subj /CN={name} -keyout {name}.key -out {name}.crt\n" for name in ("ours", "other"))
                  + f"{leaf} -subj /CN=replicator -keyout replicator.key -out replicator.crt\n"
                  + "".join(f"{leaf} -subj /CN={node} -keyout {node}.key -out {node}.crt "
                            f"-addext subjectAltName=DNS:{node},IP:{pair.lab.address(node)}\n" for node in pair.site.nodes))
    for node in pair.site.nodes:
        pair.as_owner(node, f"cd /run/lab/tls; cp ours.crt other.crt replicator.* {HOME}; cp {node}.crt {HOME}/server.crt; "
                            f"cp {node}.key {HOME}/server.key; rm {HOME}/.pgpass; "
                            f"sed -i '/replicator/{{s/^host/hostssl/; s/scram-sha-256/cert/}}' {pair.etc}/pg_hba.conf")
        pair.set_in_file(node, f"ssl = on\nssl_ca_file = '{HOME}/ours.crt'\nssl_cert_file = '{HOME}/server.crt'\n"
                               f"ssl_key_file = '{HOME}/server.key'", reload=False)


def certificates(suite):
    with Pair.up(DEBIAN) as pair:
        site = pair.site
        make_certificates(pair)
        with suite.step("the first copy and the stream use verify-full and a client's certificate, without a password"):
            pair.begin(replication_sslmode="verify-full", replication_sslrootcert=f"{HOME}/ours.crt",
                       replication_sslcert=f"{HOME}/replicator.crt", replication_sslkey=f"{HOME}/replicator.key")
            pair.wait_value("n1", "select client_dn from pg_stat_ssl join pg_stat_replication using (pid)", "/CN=replicator")
        with suite.step("so does a rewind"):
            pair.lose_diverged("n1")
            site.power_on("n1")
            pair.wait_whole("n2")
            expect([name[-4:] for name in pair.kept("n1")] == ["-wal"], pair.state())
            pair.wait_healthy()
        before = site.postmasters()
        with suite.step("with a wrong authority the replica does not stream, and health names the cause"):
            set_parameter(pair, "replication_sslrootcert", f"{HOME}/other.crt")
            pair.wait_finding("n2", "n1", "certificate")
            pair.write("n2")
            expect(pair.value("n2", "select count(*) from pg_stat_replication") == "0", "it streams")
        with suite.step("with the right one it streams again, and no server was restarted"):
            set_parameter(pair, "replication_sslrootcert", f"{HOME}/ours.crt")
            pair.wait_whole("n2")
            expect(site.postmasters() == before, pair.state())


def read_only_address(suite):
    with Pair.up(DEBIAN) as pair:
        site = pair.site

        def wait_reads_on(node):
            pair.wait_value(READ_ADDRESS, f"select {NODE_NAME} from numbers where id = {pair.acknowledged[-1]}", node)

        pair.begin()
        with suite.step("the read-only address is on the replica, also after a switchover"):
            site.cluster.load("n1", *READ_RESOURCES)
            wait_reads_on("n2")
            pair.switch_over("n2")
            wait_reads_on("n1")
        with suite.step("it moves to the primary while the replica runs but is not in sync, and then returns"):
            reconnect = pair.faults.strike(Fault.PORT, "n1")
            pair.write("n2")
            wait_reads_on("n2")
            reconnect()
            pair.wait_whole("n2")
            wait_reads_on("n1")
        with suite.step("it does the same for a replica in standby"):
            pair.shell("n2", "crm -w node standby n1")
            wait_reads_on("n2")
            pair.shell("n2", "crm node online n1")
            pair.wait_whole("n2")
            wait_reads_on("n1")
        with suite.step("after a failover it stays on the survivor, until the former primary is in sync"):
            pair.lose_diverged("n2")
            wait_reads_on("n1")
            site.power_on("n2")
            pair.wait_whole("n1")
            wait_reads_on("n2")
            pair.wait_healthy()
        with suite.step("it stops with the database"):
            pair.shell("n1", "crm -w resource stop db-clone")
            pair.wait(lambda: not site.cluster.holders(READ_ADDRESS), "the address's removal")


def without_root(suite):
    suite.skip("settings", "PostgreSQL's own account needs root")


if __name__ == "__main__":
    SCENARIOS = (parameters, rolling_restarts, rolling_restarts_of_three, differences, certificates, read_only_address)
    main("postgresql-settings", *(SCENARIOS if os.geteuid() == 0 else (without_root,)))

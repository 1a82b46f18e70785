"""PostgreSQL with synchronous streaming replication under Debian's pgsql agent, and a client that uses and watches it."""
import contextlib
import subprocess
import threading

from lab.harness import FENCING, Cluster, expect, wait_for
from lab.packages import postgresql
from lab.paths import TESTS
from lab.stores import Psql
from lab.write_judge import longest_gap, lost
from lab.writer import Writer

PATIENCE = 240
POSTGRES_PACKAGE, POSTGRES = postgresql()
SERVERS = ("n1", "n2")  # n3 only votes.
ADDRESS, REPLICATION_ADDRESS = "10.77.0.100", "10.77.0.101"
PREPARE = "install -d -o postgres -m 700 /srv/pg /srv/pg/data /srv/pg/archive /srv/pg/tmp; install -d -o postgres /run/postgresql"
CREATE = f"""{POSTGRES}/initdb --no-sync --wal-segsize=1 --auth=trust /srv/pg/data
printf "listen_addresses='*'\\nshared_buffers=8MB\\ndynamic_shared_memory_type=mmap\\nwal_keep_size=16MB\\n" \\
  >>/srv/pg/data/postgresql.conf
printf 'host %s postgres 10.77.0.0/24 trust\\n' replication all >>/srv/pg/data/pg_hba.conf"""
JAM = "/run/address-cannot-stop"
ADDRESS_AGENT = f"""#!/bin/sh
# Debian's IPaddr2, whose stop fails while a file exists.
[ "$1" = stop ] && [ -e {JAM} ] && exit 1
exec /usr/lib/ocf/resource.d/heartbeat/IPaddr2 "$@"
"""
FAILING = "/run/failing-actions"
DATABASE_AGENT = f"""#!/bin/sh
# Debian's pgsql, whose actions fail while a file lists them.
grep -qsw "$1" {FAILING} && exit 1
exec /usr/lib/ocf/resource.d/heartbeat/pgsql "$@"
"""
SLOW = " ".join(f"op {action} timeout=120s" for action in ("start", "promote", "demote", "notify"))
STOP = "op stop timeout=120s on-fail=block"
ADDRESS_OPERATIONS = f"op start timeout=120s op monitor interval=3s timeout=60s {STOP}"
RESOURCES = (
    "rsc_defaults resource-stickiness=INFINITY migration-threshold=1",
    f'primitive pg ocf:heartbeat:pgsql params pgdata=/srv/pg/data pgctl={POSTGRES}/pg_ctl psql={POSTGRES}/psql tmpdir=/srv/pg/tmp '
    f'rep_mode=sync node_list="{" ".join(SERVERS)}" master_ip={REPLICATION_ADDRESS} restore_command="cp /srv/pg/archive/%f %p" '
    f"{SLOW} {STOP} op monitor interval=4s timeout=60s op monitor interval=3s timeout=60s role=Promoted",
    "clone pg-clone pg meta promotable=true notify=true clone-max=2",
    f"primitive replication ocf:heartbeat:IPaddr2 params ip={REPLICATION_ADDRESS} cidr_netmask=24 {ADDRESS_OPERATIONS}",
    f"primitive address ocf:test:address params ip={ADDRESS} cidr_netmask=24 {ADDRESS_OPERATIONS}",
    "group addresses replication address",
    "location not-on-n3 pg-clone resource-discovery=never -inf: n3",
    "location no-address-on-n3 addresses resource-discovery=never -inf: n3",
    "location wait-for-the-copy pg-clone -inf: n2",
    "colocation addresses-with-primary inf: addresses pg-clone:Promoted",
    "order promote-first Mandatory: pg-clone:promote addresses:start")


def as_in_the_tutorial(agent="ocf:heartbeat:pgsql"):
    """RESOURCES with the orders of the tutorial's example. As there, a stop that fails gets the node fenced."""
    example = (TESTS.parent / "packaging" / "examples" / "pgsql.crm").read_text().splitlines()
    orders = [line.replace("pgsql-clone", "pg-clone").replace("pg-address", "addresses")
              for line in example if line.startswith("order ")]
    return [line.replace(" on-fail=block", "").replace("ocf:heartbeat:pgsql", agent).replace("test:address", "heartbeat:IPaddr2")
            for line in RESOURCES if not line.startswith("order ")] + orders


def as_postgres(lab, node, script):
    return lab.exec(node, "su", "postgres", "-c", f"set -e; cd /; {script}", check=True, timeout=PATIENCE).stdout.strip()


def set_up(lab, resources):
    """Ends with n1 as the primary, and n2 as its synchronous replica."""
    cluster = Cluster(lab)
    for node in SERVERS:
        lab.exec(node, "install", "-D", "/dev/stdin", "/usr/lib/ocf/resource.d/test/address", input=ADDRESS_AGENT, check=True)
        lab.exec(node, "install", "-D", "/dev/stdin", "/usr/lib/ocf/resource.d/test/pgsql", input=DATABASE_AGENT, check=True)
        lab.exec(node, "sh", "-ec", PREPARE, check=True)
    as_postgres(lab, "n1", CREATE)
    cluster.wait_online(*lab.names, seconds=PATIENCE)
    cluster.load("n1", FENCING.format(nodes=" ".join(lab.names)), *resources)
    cluster.wait_running("address", "n1", seconds=PATIENCE)
    as_postgres(lab, "n1", "psql -c 'create table orders (id integer primary key)'")
    as_postgres(lab, "n2", f"{POSTGRES}/pg_basebackup --no-sync --checkpoint=fast -h {REPLICATION_ADDRESS} -D /srv/pg/data")
    cluster.crm("n1", "configure", "delete", "wait-for-the-copy")
    wait_for(lambda: lab.exec("n1", "crm_attribute", "-N", "n2", "-l", "reboot", "-n", "pg-status", "-Gq").stdout.strip() ==
             "HS:sync", PATIENCE, "n2 in sync", every=1, last=lambda: cluster.text("n1"))
    cluster.idle("n1", PATIENCE)


class Client(Writer):
    """Inserts rows through the address all along, and keeps asking each server itself whether it is a primary."""

    def __init__(self, lab):
        super().__init__(Psql(lab, f"{POSTGRES}/psql", seconds=30), [ADDRESS], pause=0.2)
        self.store.options += " tcp_user_timeout=3000"
        self.lab, self.rounds, self.saw_two_primaries = lab, 0, False
        self.threads.append(threading.Thread(target=self.watch))

    def longest_outage(self):
        return longest_gap(self.writes)

    def is_primary(self, node):
        return self.store.query(node, "select pg_is_in_recovery()") == "f"

    def watch(self):
        while not self.ended.wait(0.2):
            # The first is asked again, because the role may have moved between two questions.
            self.saw_two_primaries |= all(self.is_primary(node) for node in (*SERVERS, SERVERS[0]))
            self.rounds += 1

    def wait(self, condition, what):
        """Fails at once if there have been two primaries."""
        def holds():
            expect(not self.saw_two_primaries, "n1 and n2 were primaries at the same time")
            expect(all(thread.is_alive() for thread in self.threads), "the client has ended")
            return condition()

        wait_for(holds, PATIENCE, what, every=0.5, last=lambda: Cluster(self.lab).text("n3"))

    def expect_service_on(self, node):
        """Waits until the node is the only primary and takes writes at the address, and checks that no write was lost."""
        self.wait(lambda: self.is_primary(node) and Cluster(self.lab).holders(ADDRESS) == [node], f"the service on {node}")
        written, rounds = len(self.writes), self.rounds
        self.wait(lambda: len(self.writes) >= written + 3 and self.rounds >= rounds + 3, "more writes through the address")
        writes = list(self.writes)
        gone = lost(writes, wait_for(lambda: self.store.rows(node), PATIENCE, "the rows", every=1))
        expect(not gone, f"acknowledged rows are lost: {[write.number for write in gone]}")


@contextlib.contextmanager
def database(suite, resources=RESOURCES):
    """Gives (the lab, its client) once the client writes to n1."""
    subprocess.run([TESTS / "testbeds" / "install-packages", POSTGRES_PACKAGE, "resource-agents"], check=True)
    with suite.laboratory(3, token=5000, mode="root") as lab:
        with suite.step("n1 is promoted, and n2 becomes a synchronous replica"):
            set_up(lab, resources)
        with Client(lab) as client:
            with suite.step("the client writes to n1"):
                client.expect_service_on("n1")
            yield lab, client

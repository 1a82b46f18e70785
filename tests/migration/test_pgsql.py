#!/usr/bin/env python3
"""Debian's pgsql agent with synchronous streaming replication, promotable: a failover keeps every committed row."""
import pathlib
import subprocess
import sys

TESTS = pathlib.Path(__file__).resolve().parents[1]
sys.path.insert(0, str(TESTS / "system"))

from harness import FENCING, Cluster, expect, main, wait_for  # noqa: E402
from test_redis import promoted  # noqa: E402

PATIENCE = 240
POSTGRES = "/usr/lib/postgresql/15/bin"
ADDRESS = "10.77.0.100"
PREPARE = "install -d -o postgres -m 700 /srv/pg /srv/pg/data /srv/pg/archive /srv/pg/tmp; install -d -o postgres /run/postgresql"
CREATE = f"""{POSTGRES}/initdb --no-sync --wal-segsize=1 --auth=trust /srv/pg/data
printf "listen_addresses='*'\\nshared_buffers=8MB\\ndynamic_shared_memory_type=mmap\\nwal_keep_size=16MB\\n" \\
  >>/srv/pg/data/postgresql.conf
echo 'host replication postgres 10.77.0.0/24 trust' >>/srv/pg/data/pg_hba.conf"""
SLOW = " ".join(f"op {action} timeout=120s" for action in ("start", "stop", "promote", "demote", "notify"))
RESOURCES = (
    f'primitive pg ocf:heartbeat:pgsql params pgdata=/srv/pg/data pgctl={POSTGRES}/pg_ctl tmpdir=/srv/pg/tmp rep_mode=sync '
    f'node_list="n1 n2" master_ip={ADDRESS} restore_command="cp /srv/pg/archive/%f %p" {SLOW} '
    "op monitor interval=4s timeout=60s op monitor interval=3s timeout=60s role=Promoted",
    "clone pg-clone pg meta promotable=true notify=true clone-max=2",
    f"primitive address ocf:heartbeat:IPaddr2 params ip={ADDRESS} cidr_netmask=24",
    "location not-on-n3 pg-clone resource-discovery=never -inf: n3",
    "location wait-for-the-copy pg-clone -inf: n2",
    "colocation address-with-primary inf: address pg-clone:Promoted",
    "order promote-first Mandatory: pg-clone:promote address:start symmetrical=false")


def as_postgres(lab, node, script):
    return lab.exec(node, "su", "postgres", "-c", f"set -e; cd /; {script}", check=True, timeout=PATIENCE).stdout.strip()


def streaming_failover(suite):
    subprocess.run([TESTS / "testbeds" / "install-packages", "postgresql-15", "resource-agents"], check=True)
    with suite.laboratory(3, token=5000) as lab:
        if lab.lab["mode"] != "root":
            suite.skip("pgsql", "its agent needs su, and each node its own port: run as root")
            return
        cluster = Cluster(lab)
        with suite.step("n1 is promoted"):
            for node in ("n1", "n2"):
                lab.exec(node, "sh", "-ec", PREPARE, check=True)
            as_postgres(lab, "n1", CREATE)
            cluster.wait_online(*lab.names, seconds=PATIENCE)
            cluster.load("n1", FENCING.format(nodes=" ".join(lab.names)), *RESOURCES)
            cluster.wait_running("address", "n1", seconds=PATIENCE)
        with suite.step("n2 becomes a synchronous replica"):
            as_postgres(lab, "n2", f"{POSTGRES}/pg_basebackup --no-sync --checkpoint=fast -h {ADDRESS} -D /srv/pg/data")
            cluster.crm("n1", "configure", "delete", "wait-for-the-copy")
            wait_for(lambda: lab.exec("n1", "crm_attribute", "-N", "n2", "-l", "reboot", "-n", "pg-status", "-Gq").stdout.strip() ==
                     "HS:sync", PATIENCE, "n2 in sync", every=1, last=lambda: cluster.text("n1"))
            as_postgres(lab, "n1", "psql -c 'create table orders as select generate_series(1, 1000) as id'")
        with suite.step("n1 loses power, and n2 is promoted with every row"):
            lab.kill("n1")
            cluster.wait("n2", lambda view: promoted(view) == ["n2"], PATIENCE, "n2 promoted")
            rows = as_postgres(lab, "n2", "psql -qAtc 'insert into orders values (1001)' -c 'select count(*) from orders'")
            expect(rows == "1001", f"the table has {rows} rows")


if __name__ == "__main__":
    main("pgsql", streaming_failover)

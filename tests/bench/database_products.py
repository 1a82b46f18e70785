"""The products of ./dev bench postgresql. Each makes a primary and a replica out of the same database, on n1 and n2."""
import abc
import json
import subprocess
from typing import Any

from lab import packages, products
from lab.benchmarks.two_node_runs import HEAD_START
from lab.client import Lab, LabError
from lab.cluster_view import Cluster, View, wait_for
from lab.fencing.pair import ADDRESS, LAB, NODES, PATIENCE, SERVICE_NET, Fencing, other
from lab.stores import PostgreSQL

PACKAGE, PROGRAMS = packages.postgresql()
DATA = "/srv/pg/data"
FENCING = Fencing(n1=HEAD_START)
_CREATE = f"""
{PROGRAMS}/initdb --auth=trust --data-checksums --no-locale {DATA}
echo "listen_addresses = '*'" >>{DATA}/postgresql.conf
printf 'host %s all 10.77.0.0/16 trust\\n' replication all >>{DATA}/pg_hba.conf
printf 'create role replicator replication login\\ncreate table orders (id integer primary key)\\n' |
  {PROGRAMS}/postgres --single -D {DATA} postgres"""


def addresses(lab: Lab) -> dict[str, str]:
    return {node: lab.address(node, SERVICE_NET) for node in NODES}


def store(lab: Lab) -> PostgreSQL:
    return PostgreSQL(lab, "orders", net=SERVICE_NET)


def as_postgres(lab: Lab, node: str, script: str) -> None:
    lab.exec(node, "runuser", "-u", "postgres", "--", "sh", "-ec", script, check=True, timeout=PATIENCE)


class Database(products.Product, abc.ABC):
    period: int  # Seconds between two of its checks of the primary.
    replication = "sync"  # The replica's sync_state.

    def new_lab(self, name: str, **description: Any) -> Lab:
        """A lab in which nothing runs yet."""
        return self.up(2, name, provider="ring", **LAB, **description)

    def set_up(self, lab: Lab, primary: str) -> None:
        """Returns when the other node could take over."""
        for node in NODES:
            lab.exec(node, "install", "-d", "-o", "postgres", "/srv/pg", "/run/postgresql", check=True)
        as_postgres(lab, primary, _CREATE)
        self._start(lab, primary)
        wait_for(lambda: store(lab).query(primary, "select state, sync_state from pg_stat_replication") ==
                 [["streaming", self.replication]] and self._may_promote(lab, other(primary)),
                 PATIENCE, f"a replica that {self.name} may promote", every=1, last=lambda: lab.log(primary, self.log)[-3000:])

    @abc.abstractmethod
    def _start(self, lab: Lab, primary: str) -> None:
        """`primary` has a stopped database, and the other node has none."""

    @abc.abstractmethod
    def _may_promote(self, lab: Lab, replica: str) -> bool:
        """By the product's own account."""

    @abc.abstractmethod
    def switch_over(self, lab: Lab, primary: str) -> None:
        """With the product's fastest command."""


class _ClusterManager(Database):
    """Both have the same fencing devices, delay, address and constraints."""

    def _configure(self, lab: Lab, *database: str) -> None:
        FENCING.devices(lab)
        cluster = Cluster(lab, every=1)
        cluster.load("n1", *FENCING.lines(), *database,
                     f"primitive db-address ocf:heartbeat:IPaddr2 params ip={ADDRESS} op monitor interval=30s",
                     "colocation address-with-primary inf: db-address db-clone:Promoted",
                     "order promote-before-address Mandatory: db-clone:promote db-address:start symmetrical=false",
                     "order demote-before-address Optional: db-clone:demote db-address:stop symmetrical=false")
        cluster.wait_running("db-address", asking="n1", seconds=PATIENCE)

    def _may_promote(self, lab: Lab, replica: str) -> bool:
        status = View(lab.exec(replica, "crm_mon", "--output-as=xml").stdout).root
        score = status.find(f"./node_attributes/node[@name='{replica}']/attribute[@name='master-db']")
        return score is not None and float(score.attrib["value"]) >= 1000

    def switch_over(self, lab: Lab, primary: str) -> None:
        lab.exec(primary, "crm_resource", "--move", "--resource", "db-clone", "--promoted", "--node", other(primary), check=True)


class Systole(_ClusterManager, products.Systole):
    period = 10

    def _start(self, lab: Lab, primary: str) -> None:
        self.start(lab)
        self._configure(lab, f"primitive db ocf:systole:PostgreSQL params data_directory={DATA} bin_directory={PROGRAMS} "
                        f"op monitor interval={self.period}s role=Promoted op monitor interval={self.period + 1}s",
                        "clone db-clone db meta promotable=true")


class Paf(_ClusterManager, products.Peer):
    """The operations are those of the example in ocf_heartbeat_pgsqlms(7). PAF leaves PostgreSQL's configuration alone, so with
    synchronous replication the last of two nodes would never acknowledge a write."""
    name, period, replication, package_sets = "PAF", 15, "async", ("paf",)

    def _start(self, lab: Lab, primary: str) -> None:
        replica = other(primary)
        as_postgres(lab, primary, f"{PROGRAMS}/pg_ctl -D {DATA} -l /srv/pg/first.log start")
        as_postgres(lab, replica, f"{PROGRAMS}/pg_basebackup --checkpoint=fast -h {addresses(lab)[primary]} -D {DATA}\n"
                                  f"touch {DATA}/standby.signal")
        as_postgres(lab, primary, f"{PROGRAMS}/pg_ctl -D {DATA} stop")
        for node in NODES:  # A replica streams from the floating address, unless it has that address itself.
            as_postgres(lab, node, f"""cd {DATA}
                echo "primary_conninfo = 'host={ADDRESS} user=replicator application_name={node}'" >>postgresql.conf
                for own in {ADDRESS} {addresses(lab)[node]}; do
                  sed -i "1i host replication all $own/32 reject" pg_hba.conf
                done""")
        self.start(lab)
        self._configure(lab, f"primitive db ocf:heartbeat:pgsqlms params pgdata={DATA} bindir={PROGRAMS} "
                        "op start timeout=60s op stop timeout=60s op promote timeout=30s op demote timeout=120s "
                        f"op monitor interval={self.period}s timeout=10s role=Promoted "
                        f"op monitor interval={self.period + 1}s timeout=10s role=Unpromoted op notify timeout=60s",
                        "clone db-clone db meta promotable=true notify=true")
        self.warm_up(lab)


class Patroni(Database):
    """etcd runs on n3."""
    name, period, package_sets = "Patroni", 10, ("patroni",)

    def new_lab(self, name: str, **description: Any) -> Lab:
        return self.up(3, name, provider="ring", nets=LAB["nets"], start=False, daemon=["sh", "/srv/start"], **description)

    def _start(self, lab: Lab, primary: str) -> None:
        etcd = f"{lab.address('n3', SERVICE_NET)}:2379"
        lab.write("n3", "/srv/start", f"exec etcd --data-dir /srv/etcd --enable-v2 --listen-client-urls http://{etcd} "
                                      f"--advertise-client-urls http://{etcd}")
        lab.start("n3")
        wait_for(lambda: self._ask(lab, f"{etcd}/health").returncode == 0, PATIENCE, "etcd", every=0.5, last=lambda: lab.log("n3"))
        for node in (primary, other(primary)):
            address = addresses(lab)[node]
            lab.write(node, "/srv/patroni.yml", json.dumps({
                "scope": "bench", "name": node, "etcd": {"host": etcd}, "watchdog": {"mode": "off"},
                "restapi": {"listen": f"{address}:8008", "connect_address": f"{address}:8008"},
                "bootstrap": {"dcs": {"synchronous_mode": True, "postgresql": {"use_pg_rewind": True}}},
                "postgresql": {"listen": "*:5432", "connect_address": f"{address}:5432", "data_dir": DATA, "bin_dir": PROGRAMS,
                               "pgpass": "/srv/pg/pgpass", "basebackup": {"checkpoint": "fast"},
                               "authentication": {"superuser": {"username": "postgres"},
                                                  "replication": {"username": "replicator"}}}}))
            lab.write(node, "/srv/start", "exec setpriv --reuid postgres --regid postgres --init-groups --reset-env "
                                          "patroni /srv/patroni.yml")
            lab.start(node)
            wait_for(lambda: self._ask(lab, f"{addresses(lab)[primary]}:8008/primary").returncode == 0, PATIENCE,
                     "Patroni's first primary", every=0.5, last=lambda: lab.log(primary)[-3000:])

    @staticmethod
    def _ask(lab: Lab, url: str, *options: str) -> subprocess.CompletedProcess[str]:
        return lab.exec("host", "curl", "--silent", "--fail-with-body", *options, f"http://{url}")

    def _may_promote(self, lab: Lab, replica: str) -> bool:
        return self._ask(lab, f"{addresses(lab)[replica]}:8008/synchronous").returncode == 0

    def switch_over(self, lab: Lab, primary: str) -> None:
        done = self._ask(lab, f"{addresses(lab)[primary]}:8008/switchover", "--data",
                         json.dumps({"leader": primary, "candidate": other(primary)}))
        if done.returncode != 0:
            raise LabError(f"Patroni refused the switchover: {done.stdout}")


OURS, PATRONI, PAF = Systole(), Patroni(), Paf()
PRODUCTS = {product.name.lower(): product for product in (OURS, PATRONI, PAF)}

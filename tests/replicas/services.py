"""Redis, Galera and PostgreSQL under Debian's agents: their files, their configuration, and how a client uses them.

The resources of Redis and Galera have the parameters and meta attributes with which OpenStack runs them.
"""
import pathlib
import subprocess
from collections.abc import Callable, Sequence

from lab import packages, stores
from lab.client import Lab
from lab.paths import ROOT

AGENTS = "/usr/lib/ocf/resource.d/heartbeat"
Shell = Callable[[str], object]  # Runs a script beside a server: in its container, or on its host.


class Service:
    name: str  # Of the primitive.
    user: str
    files: tuple[str, ...]  # For the image.
    folders: dict[str, str]  # Folders of /srv on each host, and where the service sees them.
    every_replica_writes = False
    rejoins = True  # After a crash a replica returns without an administrator.
    starts_alone = False  # One replica becomes the primary before the others exist.
    uses_host_attributes = True  # In a bundle: container-attribute-target=host.
    layers: Sequence[str] = ()

    def settings(self, host: str, hosts: Sequence[str]) -> dict[str, str]:
        """The files to write below /srv."""
        return {}

    def adapt_to_pacemaker(self, layer: str) -> None:
        """Writes the files that differ under Pacemaker into that directory."""

    def make_data(self, lab: Lab, hosts: Sequence[str]) -> None:
        """Before the first start."""

    def resources(self, hosts: Sequence[str], nodes: Sequence[str], parent: str) -> list[str]:
        """`nodes` are those on which the agent runs, and `parent` is the id of the bundle or clone."""
        raise NotImplementedError

    def create_table(self, shell: Shell) -> None:
        """On the first primary."""

    def store(self, lab: Lab) -> stores.Shell:
        raise NotImplementedError


class Redis(Service):
    name = user = "redis"
    starts_alone = True
    files = (f"{AGENTS}/redis", "/usr/bin/redis-server", "/usr/bin/redis-cli", "/usr/bin/redis-check-rdb")
    folders = {"etc": "/etc/redis", "data": "/var/lib/redis", "log": "/var/log/redis"}

    def settings(self, host: str, hosts: Sequence[str]) -> dict[str, str]:
        # Without the append-only file, a primary that is restarted in its place would empty its replicas.
        return {"etc/redis.conf": "protected-mode no\ndir /var/lib/redis\nlogfile /var/log/redis/redis.log\n"
                                  "appendonly yes\nappendfsync always\nrepl-diskless-sync-delay 0\n"}

    def resources(self, hosts: Sequence[str], nodes: Sequence[str], parent: str) -> list[str]:
        return ["primitive redis ocf:heartbeat:redis params wait_last_known_master=true "
                "meta notify=true ordered=true interleave=true "
                "op monitor interval=20s timeout=60s role=Promoted op monitor interval=60s timeout=60s role=Unpromoted "
                "op start timeout=200s op stop timeout=200s op promote timeout=120s op demote timeout=120s op notify timeout=90s"]

    def store(self, lab: Lab) -> stores.Shell:
        return stores.ReplicatedRedis(lab, "redis-cli")


class Galera(Service):
    name, user = "galera", "mysql"
    files = (f"{AGENTS}/galera", "/usr/sbin/mariadbd", "/usr/sbin/mysqld", "/usr/lib/galera/libgalera_smm.so",
             "/usr/share/mysql/**",
             *(f"/usr/bin/{name}" for name in ("mariadb", "mysql", "mariadbd-safe*", "mysqld_safe*", "mariadb-install-db",
                                               "mysql_install_db", "my_print_defaults", "resolveip", "wsrep_sst_common",
                                               "wsrep_sst_rsync", "rsync", "lsof")))
    folders = {"etc": "/etc/mysql", "data": "/var/lib/mysql", "log": "/var/log/mysql"}
    every_replica_writes = True

    def __init__(self) -> None:
        self.layers = [packages.unpacked("galera")]

    def settings(self, host: str, hosts: Sequence[str]) -> dict[str, str]:
        return {"etc/my.cnf": f"""[client]
socket=/run/mysqld/mysqld.sock
[mysqld]
skip-name-resolve
binlog_format=ROW
innodb_autoinc_lock_mode=2
innodb_buffer_pool_size=16M
innodb_log_file_size=8M
innodb_use_native_aio=0
wsrep_on=ON
wsrep_provider=/usr/lib/galera/libgalera_smm.so
wsrep_provider_options=gcache.size=8M
wsrep_cluster_address=gcomm://{",".join(hosts)}
wsrep_node_address={host}
wsrep_sst_method=rsync
"""}

    def resources(self, hosts: Sequence[str], nodes: Sequence[str], parent: str) -> list[str]:
        return [f"primitive galera ocf:heartbeat:galera params enable_creation=true "
                f"wsrep_cluster_address=gcomm://{','.join(hosts)} "
                f'cluster_host_map="{";".join(f"{host}:{host}" for host in hosts)}" meta master-max={len(hosts)} ordered=true '
                "op monitor interval=20s timeout=30s op monitor interval=10s timeout=30s role=Promoted "
                "op monitor interval=30s timeout=30s role=Unpromoted "
                "op start timeout=120s op stop timeout=120s op promote timeout=300s on-fail=block op demote timeout=120s"]

    def create_table(self, shell: Shell) -> None:
        shell("mariadb -e 'create database shop; create table shop.orders (id integer primary key); "
              "create user client; grant all on shop.* to client'")

    def store(self, lab: Lab) -> stores.Shell:
        return stores.Galera(lab, f"{self.layers[0]}/usr/bin/mariadb")


class Postgres(Service):
    name, user = "pgsql", "postgres"
    folders = {"data": "/var/lib/pgsql"}
    rejoins = False  # The agent's lock file keeps a former primary down.
    uses_host_attributes = False  # The agent knows only its own node's name.
    ADDRESS = "10.77.0.101"

    def __init__(self) -> None:
        package, self.bin = packages.postgresql()
        subprocess.run([f"{ROOT}/tests/testbeds/install-packages", package], check=True)
        version = package.removeprefix("postgresql-")
        self.files = (f"{AGENTS}/pgsql", f"/usr/share/postgresql/{version}/timezonesets/*", "/usr/share/zoneinfo/UTC",
                      f"/usr/lib/postgresql/{version}/lib/libpqwalreceiver.so", "/usr/bin/perl",
                      *(f"{self.bin}/{name}" for name in ("postgres", "pg_ctl", "pg_controldata", "psql")))

    def adapt_to_pacemaker(self, layer: str) -> None:
        """The unchanged agent does not work with Pacemaker 2.1.5. Systole runs it unchanged.

        That release takes `crm_attribute -p -v -INFINITY` to name a node FINITY, so the start never ends. And the agent
        misreads its version, and then takes a container's host name for the node's name.
        """
        text = pathlib.Path(f"{AGENTS}/pgsql").read_text()
        agent = pathlib.Path(f"{layer}{AGENTS}/pgsql")
        agent.parent.mkdir(parents=True)
        agent.write_text(text.replace('="-INFINITY"', '="-1000000"').replace("$(ocf_local_nodename ", "$(crm_node -n "))
        agent.chmod(0o755)

    def make_data(self, lab: Lab, hosts: Sequence[str]) -> None:
        script = f"""cd /srv/data; mkdir archive tmp
            TZ=UTC {self.bin}/initdb --no-sync --no-locale --wal-segsize=1 --auth=trust data
            printf '%s\\n' "listen_addresses='*'" shared_buffers=8MB wal_keep_size=16MB "unix_socket_directories='/tmp'" \\
              >>data/postgresql.conf
            printf 'host %s postgres 10.77.0.0/24 trust\\n' replication all >>data/pg_hba.conf"""
        lab.exec(hosts[0], "su", "postgres", "-c", "set -e; " + script, check=True)
        for host in hosts[1:]:
            subprocess.run(["cp", "--archive", lab.disk(hosts[0], "/srv/data"), lab.disk(host, "/srv")], check=True)

    def resources(self, hosts: Sequence[str], nodes: Sequence[str], parent: str) -> list[str]:
        return [f"primitive pgsql ocf:heartbeat:pgsql params pgctl={self.bin}/pg_ctl psql={self.bin}/psql socketdir=/tmp "
                f'rep_mode=sync node_list="{" ".join(nodes)}" master_ip={self.ADDRESS} '
                'restore_command="cp /var/lib/pgsql/archive/%f %p" meta notify=true migration-threshold=1 '
                "op monitor interval=4s op monitor interval=3s role=Promoted",
                f"primitive address ocf:heartbeat:IPaddr2 params ip={self.ADDRESS} cidr_netmask=24 op monitor interval=10s",
                f"colocation address-with-primary inf: address {parent}:Promoted",
                f"order promote-first Mandatory: {parent}:promote address:start symmetrical=false",
                f"order demote-first Optional: {parent}:demote address:stop symmetrical=false"]

    def create_table(self, shell: Shell) -> None:
        shell(f"{self.bin}/psql -h /tmp -U postgres -c 'create table orders (id integer primary key)'")

    def store(self, lab: Lab) -> stores.Shell:
        return stores.Psql(lab, f"{self.bin}/psql")

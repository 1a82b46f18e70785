#!/usr/bin/env python3
"""Debian's drbd, Filesystem and pgsql agents on two virtual servers with IPMI fencing: a failover keeps the data."""
import os
import pathlib
import shutil
import tempfile

from lab.cluster_view import View
from lab.guests.servers import PATIENCE, run, servers
from lab.harness import binaries, expect, main, wait_for
from lab.packages import postgresql
from lab.paths import TESTBEDS

SHARE = "/run/vmlab/share"
PROGRAMS = ("systoled", "systole", "systole-execd", "systole-keygen", "systole-fence-ipmi", "crm", "crm_attribute", "crm_master",
            "crm_mon", "crm_node", "crm_resource", "cibadmin")
FILES = {
    "corosync.conf": "totem {\n version: 2\n cluster_name: data\n token: 10000\n}\n"
                     "quorum {\n provider: corosync_votequorum\n two_node: 1\n}\nnodelist {\n" +
                     "".join(f" node {{\n  name: n{i}\n  nodeid: {i}\n  ring0_addr: 10.77.0.1{i}\n }}\n" for i in (1, 2)) + "}\n",
    "data.res": "resource data {\n protocol C;\n device /dev/drbd0;\n disk /dev/ubda;\n meta-disk internal;\n" +
                "".join(f" on n{i} {{ address 10.77.0.1{i}:7789; }}\n" for i in (1, 2)) + "}\n",
    "systole.service": "[Service]\nType=notify\nExecStart=/opt/bin/systoled\nKillMode=process\nTimeoutSec=infinity\n",
}
# A guest keeps only its local disk over a power loss, so this runs after every boot.
PREPARE = f"""
cp -a {SHARE}/bin /opt/bin
ln -s /opt/bin/systole /opt/bin/crm /usr/local/bin/
install -D {SHARE}/corosync.conf /etc/corosync/corosync.conf
install -m 400 {SHARE}/authkey /etc/corosync/
cp {SHARE}/data.res /etc/drbd.d/
echo 'global {{ usage-count no; }}' >/etc/drbd.d/global_common.conf
cp {SHARE}/systole.service /etc/systemd/system/
getent group haclient || groupadd --system haclient
getent passwd hacluster || useradd --system --gid haclient hacluster
mkdir -p /srv/data
ip link set eth0 gso_max_segs 1  # The guests' driver drops larger frames, which slows replication to 170 KB/s.
systemctl daemon-reload
"""
TRANSITIONS = 3 * PATIENCE  # A failover is a dozen agent calls in a row.
SLOW = "op start timeout=200s op stop timeout=200s"
POSTGRES_PACKAGE, POSTGRES = postgresql()
FORMAT = f"""
drbdadm new-current-uuid --clear-bitmap data/0
drbdadm primary data
dd if={SHARE}/data.img of=/dev/drbd0 bs=1M conv=fsync
drbdadm secondary data
"""
RESOURCES = f"""
primitive bmc-n1 stonith:ipmi params ip=10.77.0.201 username=admin password=secret pcmk_host_list=n1
primitive bmc-n2 stonith:ipmi params ip=10.77.0.202 username=admin password=secret pcmk_host_list=n2
property stonith-action=off stonith-timeout=10s
primitive drbd ocf:linbit:drbd params drbd_resource=data {SLOW} op promote timeout=200s op demote timeout=200s \\
  op notify timeout=200s op monitor interval=29s role=Master timeout=100s op monitor interval=31s role=Slave timeout=100s
ms ms-drbd drbd meta master-max=1 master-node-max=1 clone-max=2 clone-node-max=1 notify=true
primitive fs ocf:heartbeat:Filesystem params device=/dev/drbd0 directory=/srv/data fstype=ext4 {SLOW} \\
  op monitor interval=30s timeout=100s
primitive pg ocf:heartbeat:pgsql params pgdata=/srv/data/pg pgctl={POSTGRES}/pg_ctl socketdir=/run/postgresql {SLOW} \\
  op monitor interval=30s timeout=100s
group database fs pg
colocation database-on-drbd inf: database ms-drbd:Master
order drbd-first Mandatory: ms-drbd:promote database:start
"""


def sql(lab, node, statement):
    return lab.output(node, f'psql -U postgres -qAtc "{statement}"')


def make_image(image):
    """A file system with an empty database. In a guest, initdb takes minutes."""
    with tempfile.TemporaryDirectory() as root:
        shutil.chown(root, "postgres")
        run("runuser", "-u", "postgres", "--", f"{POSTGRES}/initdb", "--no-sync", "--wal-segsize=1", "--auth=trust", "--no-locale",
            f"{root}/pg", cwd="/")
        with open(f"{root}/pg/postgresql.conf", "a", encoding="utf-8") as conf:
            conf.write("shared_buffers=8MB\nmax_wal_size=8MB\nmin_wal_size=2MB\n")
        run("mkfs.ext4", "-q", "-d", root, image, "64M")


def install(lab):
    share = pathlib.Path(os.environ.get("VMLAB_STATE", "/run/vmlab"), lab.name, "share")
    (share / "bin").mkdir()
    for program in PROGRAMS:
        shutil.copy(f"{binaries()}/{program}", share / "bin", follow_symlinks=False)
    for name, text in FILES.items():
        (share / name).write_text(text)
    (share / "authkey").write_bytes(os.urandom(256))
    make_image(share / "data.img")
    lab.on_each(lab.names, PREPARE)


def database_node(lab, asking, among):
    """Waits in the daemon: asking for the status every second would take a guest's one processor from the agents."""
    def settled_on():
        script = f"systole crm_resource --wait --timeout={TRANSITIONS}s; systole crm_mon -1 --output-as=xml 2>/dev/null"
        view = View(lab.vmlab("exec", asking, "--", "bash", "-ec", script, timeout=TRANSITIONS + PATIENCE).stdout)
        return [node for node in view.running_on("pg") if node in among]
    return wait_for(settled_on, TRANSITIONS, f"the database on {' or '.join(among)}", every=2,
                    last=lambda: lab.shell(asking, "systole crm_mon -1", check=False).stdout)[0]


def drbd_failover(suite):
    run(TESTBEDS / "install-packages", "drbd-utils", POSTGRES_PACKAGE, "resource-agents", "e2fsprogs", timeout=None)
    with servers(suite, 2, [], options=("--local-disk", "128M")) as lab:
        with suite.step("a DRBD device gets a file system with a database"):
            install(lab)
            lab.on_each(lab.names, "modprobe drbd; drbdadm create-md --force data; drbdadm up data; drbdadm wait-connect data")
            lab.shell("n1", FORMAT)
            lab.on_each(lab.names, "drbdadm down data")
        with suite.step("the cluster promotes DRBD, mounts it and starts PostgreSQL"):
            lab.on_each(lab.names, "systemctl start systole")
            lab.wait("n1", lambda view: len(view.online) == 2, "both nodes online")
            lab.shell("n1", f"crm configure load update - <<'END'{RESOURCES}END")
            first = database_node(lab, "n1", lab.names)
            second = lab.other(first)
            sql(lab, first, "create table orders as select generate_series(1, 1000) as id")
        with suite.step("standby moves the database with its data"):
            lab.shell(first, f"crm node standby {first}")
            database_node(lab, second, [second])
            sql(lab, second, "insert into orders values (1001)")
            lab.shell(first, f"crm resource meta database set resource-stickiness 1000000; crm node online {first}")
            wait_for(lambda: lab.output(second, "drbdadm dstate data") == "UpToDate/UpToDate", PATIENCE, "DRBD in sync", every=1)
            database_node(lab, first, [second])
            expect(not lab.wait(first, bool, "status").failures, "an action failed")
        with suite.step("the primary loses power after a commit, and the other node has that row"):
            sql(lab, second, "insert into orders values (1002)")
            lab.vmlab("kill", second)
            database_node(lab, first, [first])
            rows = sql(lab, first, "select count(*), max(id) from orders")
            expect(rows == "1002|1002", f"the table has {rows}")


if __name__ == "__main__":
    main("drbd", drbd_failover)

#!/usr/bin/env python3
"""Types the commands of docs/tutorials into virtual servers, and waits for the output that the pages show.

SYSTOLE_PACKAGES=DIRECTORY uses the packages in that directory instead of building them.
"""
import os
import pathlib
import shlex

from lab.guests.servers import NETWORK
from lab.guests.tutorials import LONG, NEW_POSTGRESQL, expect_every_row, fenced_cluster, new_writer, wait_for_writes
from lab.harness import expect, main, wait_for

# The write fails if the lock was lost meanwhile.
LOCK_HOLDER = """
import fcntl, os, time
file = os.open("/mnt/shared/locked", os.O_RDWR | os.O_CREAT | os.O_SYNC)
fcntl.lockf(file, fcntl.LOCK_EX)
open("/run/locked", "w")
while os.path.exists("/run/locked"):
    time.sleep(1)
os.write(file, b"kept")
open("/run/written", "w")
"""


def first_cluster(suite):
    with fenced_cluster(suite, "nginx") as reader:
        reader.follow("first-cluster", first="Add resources", last="Tie resources together")
        reader.examine("address", "nginx")
        reader.follow("first-cluster", first="Lose a node")
        reader.check_the_end("first-cluster", fenced="n1")


def nfs_on_drbd(suite):
    with fenced_cluster(suite, "drbd-utils", "nfs-kernel-server", guests=3) as reader:
        reader.follow("nfs-on-drbd", last="Mount it")
        reader.examine("fs", "nfsd", "export", "nfs-address")
        reader.lab.shell("n3", f"systemd-run --unit=holder /usr/bin/python3 -c {shlex.quote(LOCK_HOLDER)}")
        wait_for(lambda: reader.lab.succeeds("n3", "test -e /run/locked"), LONG, "the client's lock", every=1)
        # Notes whether clients could still reach the server when its unit began to stop.
        reader.lab.shell("n2", "mkdir -p /run/systemd/system/nfs-server.service.d; cd /run/systemd/system/nfs-server.service.d\n"
                               "printf '[Service]\\nExecStop=sh -c \"ip address >>/var/tmp/at-stop\"\\n' >note.conf\n"
                               "systemctl daemon-reload")
        reader.follow("nfs-on-drbd", first="Move the server", last="Reboot the server")
        with suite.step("at the reboot, the NFS server stopped after its address"):
            addresses = reader.lab.output("n2", "cat /var/tmp/at-stop")
            expect(f"{NETWORK}12/" in addresses and f"{NETWORK}101/" not in addresses, addresses)
        reader.follow("nfs-on-drbd", first="Lose the server")
        with suite.step("the client still has the lock that it took before the three moves"):
            reader.lab.shell("n3", "rm /run/locked")
            wait_for(lambda: reader.lab.succeeds("n3", "test -e /run/written"), LONG, "a write under the lock", every=1,
                     last=lambda: reader.lab.log("n3", "holder"))
        reader.check_the_end("nfs-on-drbd", fenced="n1")


def switch_over(suite, reader):
    with new_writer(reader) as writer:
        wait_for_writes(writer)
        reader.follow("postgresql", first="Move the primary on purpose")
        wait_for_writes(writer)
    with suite.step("the switchover has lost no row, and the primary did not wait for a replica that it could not reach"):
        expect_every_row(writer)
        log = reader.type("n2", "cat /var/log/postgresql/postgresql-15-main.log", check=True)
        _, asked, shutdown = log.rpartition("received fast shutdown request")
        expect(asked and "replication timeout" not in shutdown, log[-2000:])


def postgresql(suite):
    if 'VERSION_ID="12"' not in pathlib.Path("/etc/os-release").read_text():
        suite.skip("postgresql", "the page has the paths of Debian 12")
        return
    with fenced_cluster(suite, "postgresql-15") as reader:
        reader.lab.on_each(reader.lab.names, NEW_POSTGRESQL)
        reader.follow("postgresql", last="Use it")
        reader.examine("db-address")
        reader.follow("postgresql", first="Lose the primary", last="Lose the primary")
        switch_over(suite, reader)
        reader.check_the_end("postgresql", fenced="n1")


def mariadb_on_drbd(suite):
    with fenced_cluster(suite, "drbd-utils", "mariadb-server") as reader:
        reader.follow("nfs-on-drbd", last="Mirror the disk")
        reader.follow("mariadb-on-drbd", last="Use it")
        reader.examine("fs", "mariadb", "db-address")
        reader.follow("mariadb-on-drbd", first="Move the server")
        reader.check_the_end("mariadb-on-drbd", fenced="n2")


def needs_root(suite):
    suite.skip("tutorials", "the virtual machines need root")


if __name__ == "__main__":
    main("tutorials", *([first_cluster, nfs_on_drbd, postgresql, mariadb_on_drbd] if os.geteuid() == 0 else [needs_root]))

#!/usr/bin/env python3
"""Rolls with reboots in virtual servers with systemd, on the clusters of two tutorials, while a client writes.

SYSTOLE_PACKAGES=DIRECTORY uses the packages in that directory instead of building them.
"""
import json
import os

from lab.guests.installation import build_packages, follow_readme
from lab.guests.servers import servers
from lab.guests.tutorials import LONG, NEW_POSTGRESQL, expect_every_row, fenced_cluster, new_writer, wait_for_writes
from lab.harness import expect, main, wait_for

# It notes each number only after the server has confirmed it.
NFS_WRITER = """n=0; while [ ! -e /run/enough ]; do n=$((n + 1))
echo $n | dd of=/mnt/shared/numbers oflag=append conv=notrunc,fsync status=none && echo $n >>/run/confirmed; sleep 1; done"""


def roll_all(reader, service):
    lab = reader.lab

    def boots():
        return [lab.output(node, "cat /proc/sys/kernel/random/boot_id") for node in ("n1", "n2")]

    def state():
        said = reader.type("n2", "crm cluster roll --status --output-as=json 2>/dev/null", check=False)
        return json.loads(said) if said.startswith("{") else {"under_way": True}

    def moves():
        [record] = [each for each in json.loads(lab.output("n2", "crm availability --output-as=json"))["resources"]
                    if each["id"] == service]
        return len(record["outages"])

    with reader.suite.step("both nodes run the command and reboot, none is fenced, and the service moves at most twice"):
        wait_for(lambda: lab.succeeds("n1", "crm cluster roll --check"), LONG, "a cluster that is ready", every=5,
                 last=lambda: reader.type("n1", "crm cluster roll --check", check=False))
        before, earlier_moves = boots(), moves()
        print(reader.type("n1", "crm cluster roll --run 'echo once >>/var/tmp/patched' --reboot --no-wait", check=True))
        wait_for(lambda: not (now := state())["under_way"] or now.get("needs_person"), 2 * LONG, "the roll", every=10, last=state)
        expect(not state()["under_way"], f"{state()}\n{lab.log('n1', 'systole-roll')}\n{lab.log('n2', 'systole-roll')}")
        expect(not set(before) & set(boots()) and not lab.power_requests(), lab.power_requests())
        for node in ("n1", "n2"):
            runs = lab.output(node, "cat /var/tmp/patched")
            expect(runs == "once", f"{node} has {runs!r}\n" + lab.output(node, "cat /var/log/systole-roll.log")
                   + "\n" + lab.log(node, "systole-roll"))
            wait_for(lambda: not lab.succeeds(node, "systemctl is-enabled systole-roll"), 60, f"the unit's end on {node}", 2)
        expect(1 <= moves() - earlier_moves <= 2, lab.output("n2", f"crm availability {service}"))


def postgresql(suite):
    with fenced_cluster(suite, "postgresql-15") as reader:
        reader.lab.on_each(reader.lab.names, NEW_POSTGRESQL)
        reader.follow("postgresql", last="Use it")
        with new_writer(reader) as writer:
            wait_for_writes(writer)
            roll_all(reader, "db")
            wait_for_writes(writer)
        with suite.step(f"none of the {len(writer.writes)} acknowledged rows is lost"):
            expect_every_row(writer)


def nfs_on_drbd(suite):
    with fenced_cluster(suite, "drbd-utils", "nfs-kernel-server", guests=3) as reader:
        lab = reader.lab
        reader.follow("nfs-on-drbd", last="Mount it")
        lab.shell("n3", f"cat >/run/writer <<'END'\n{NFS_WRITER}\nEND\nsystemd-run --unit=writer /bin/sh /run/writer")
        wait_for(lambda: lab.succeeds("n3", "test -s /run/confirmed"), LONG, "the first write", every=2)
        roll_all(reader, "nfs-address")
        with suite.step("the server's disk has every write that was confirmed"):
            lab.shell("n3", "touch /run/enough")
            wait_for(lambda: not lab.succeeds("n3", "systemctl is-active writer"), LONG, "the last write", every=2)
            stored = "".join(reader.type(node, "cat /srv/nfs/data/numbers 2>/dev/null", check=False) for node in ("n1", "n2"))
            confirmed = lab.output("n3", "cat /run/confirmed").split()
            expect(stored.split() == confirmed, f"{stored.split()}\n{confirmed}")


def killed_unit(suite):
    with servers(suite, 2, build_packages().values()) as lab:
        follow_readme(suite, lab)
        with suite.step("a drill kills a systemd unit, and the cluster restarts it as predicted"):
            lab.shell("n1", "crm_resource --wait")
            [node] = lab.wait("n1", lambda view: view.running_on("nginx"), "nginx runs").running_on("nginx")
            before = lab.unit(node, "nginx", "MainPID")
            said = lab.output(lab.other(node), "crm -F cluster drill kill nginx")
            expect(": as predicted" in said and lab.unit(node, "nginx", "MainPID") not in (before, "0"), said)
        with suite.step("a report has the kernel's messages"):
            lab.shell(node, "echo 'a disk has failed' >/dev/kmsg; journalctl --sync; crm report -S -d /tmp/report\n"
                            "grep 'a disk has failed' /tmp/report/kernel.log")


def needs_root(suite):
    suite.skip("rolls of servers", "the virtual machines need root")


if __name__ == "__main__":
    main("roll-servers", *([postgresql, nfs_on_drbd, killed_unit] if os.geteuid() == 0 else [needs_root]))

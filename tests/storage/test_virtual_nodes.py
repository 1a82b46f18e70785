#!/usr/bin/env python3
"""docs/guide/virtual-nodes.md with libvirt, sshd and Debian's fence_virsh: the cluster's nodes are QEMU guests."""
import re
import time

from guest_lab import HYPERVISORS, Guests
from lab.fencing.observer import RESOURCE, Observer
from lab.fencing.power_lab import PowerLab, install_devices
from lab.guests.servers import PATIENCE
from lab.harness import Cluster, expect, main, wait_for
from storage_lab import block_with, install_libvirt

GUIDE = "virtual-nodes.md"
KEY = "/etc/corosync/fence_key"
EMPTY = """<domain type="qemu"><name>empty</name><memory unit="MiB">16</memory><os><type arch="x86_64" machine="pc">hvm</type></os>
<features><acpi/></features><pm><suspend-to-mem enabled="yes"/></pm></domain>"""
# Writes to the ACPI register as a guest does that suspends to memory, again and again until the firmware has enabled it.
SLEEP = "until virsh domstate empty | grep pmsuspended; do virsh qemu-monitor-command empty --hmp 'o /h 0x604 0x2400'; done"
ON, FAILED, OFF = 0, 1, 2  # How a fence agent exits after "status".


def check_readings(guests):
    """The guide's warnings depend on these answers of the agent."""
    guests.define("hv1", EMPTY)
    for command, option, wanted in (("virsh start empty --paused", "", ON),
                                    (f"virsh resume empty; {SLEEP}", "", OFF),
                                    ("virsh destroy empty; virsh start empty; virsh managedsave empty", "", OFF),
                                    ("virsh start empty; virsh migrate --live empty qemu+ssh://hv2/system", "", OFF),
                                    ("virsh undefine empty", "", FAILED),
                                    ("virsh -c qemu+ssh://hv2/system dominfo empty", "--missing-as-off", OFF)):
        guests.on("hv1", command)
        read = guests.on("hv1", f"fence_virsh -a hv1 -l root -k {KEY} -n empty -o status {option}", False)
        expect(read.returncode == wanted, f"after {command}, the agent answered {read}")
    guests.on("hv2", "virsh destroy empty")


def guests_are_fenced(suite):
    install_libvirt("fence-agents", "openssh-server", "busybox-static", "cpio", "kmod")
    install_devices()
    with suite.laboratory(2, two_node=True, token=10000, start=False) as lab:
        observer, guests, power = Observer(lab), Guests(lab), PowerLab(lab, feeds=())
        suite.lab, cluster = guests, Cluster(guests, every=2)

        def shell(node, script):
            return guests.exec(node, "sh", "-ec", script, check=True).stdout

        def settle():
            cluster.wait_online(*guests.names, seconds=PATIENCE)
            shell("n1", "crm -w configure property maintenance-mode=false")

        def expect_untouched(before):
            written = len(observer.writes())
            wait_for(lambda: len(observer.writes()) > written + 100, PATIENCE, "the service going on", 0.5)
            cluster.wait_online(*guests.names)
            expect(observer.starts() == before, f"the service was started again: {observer.starts()}")

        def expect_recovery(fail, survivor):
            """Returns the size that the observer's file had before the new copy of the service wrote."""
            holders, began = [node for node, _ in observer.starts()], time.monotonic()
            fail()
            wait_for(lambda: observer.writer() == survivor, PATIENCE, f"the service on {survivor}", 0.2)
            print(f"     the outage took {time.monotonic() - began:.1f} s", flush=True)
            expect([node for node, _ in observer.starts()] == [*holders, survivor], f"the service's starts: {observer.starts()}")
            writes = observer.writes()
            return len("".join(writes[:writes.index(writes[-1])]))

        def stays_paused(hypervisor):
            ends = len(guests.ended())
            size = expect_recovery(lambda: guests.on(hypervisor, "virsh suspend vm-n1"), "n2")
            ended = guests.ended()[ends:]
            expect(ended == [("vm-n1", size)], f"vm-n1 was not destroyed before n2 wrote at byte {size}: {ended}")
            settle()
            expect(not observer.overlaps(), f"the service ran twice: {observer.starts()}")

        with suite.step("two guests form a cluster, and read each other as on"):
            guests.boot(block_with(GUIDE, "ssh-keygen"), KEY)
            cluster.wait_online(*guests.names, seconds=PATIENCE)
            cluster.load("n1", block_with(GUIDE, "primitive hv1"), RESOURCE, "location first writer 1: n1")
            settle()
            shell("n1", block_with(GUIDE, "crm fencing check"))
            wait_for(lambda: observer.writer() == "n1", PATIENCE, "the service on n1", 0.5)
        with suite.step("a guest that is paused briefly keeps its service"):
            starts = observer.starts()
            guests.on("hv1", "virsh suspend vm-n1; sleep 8; virsh resume vm-n1")
            expect_untouched(starts)
            expect(not guests.ended(), f"a guest was fenced: {guests.ended()}")
            health = guests.exec("n2", "sh", "-c", block_with(GUIDE, "crm cluster health")).stdout
            expect(re.search(r"timers .* up to 22\.0 s; the longest .* between it and n1", health), health)
        with suite.step("a guest that stays paused is destroyed before its service starts elsewhere"):
            stays_paused("hv1")
        with suite.step("the service of a destroyed guest starts elsewhere"):
            expect_recovery(lambda: guests.on("hv2", "virsh destroy vm-n2"), "n1")
            settle()
        with suite.step("a guest that reads as off because it has migrated is not fenced for a brief pause"):
            starts = observer.starts()
            guests.on("hv1", "virsh migrate --live vm-n1 qemu+ssh://hv2/system")
            guests.on("hv2", "virsh suspend vm-n1; sleep 15; virsh resume vm-n1")
            expect_untouched(starts)
            guests.on("hv2", "virsh migrate --live vm-n1 qemu+ssh://hv1/system")
        migrate = block_with(GUIDE, "virsh migrate")
        with suite.step("a guest keeps its service through a migration, and is then fenced on its new hypervisor"):
            starts = observer.starts()
            shell("n1", block_with(GUIDE, "crm resource param"))
            settle()
            guests.on("hv1", migrate)
            expect_untouched(starts)
            stays_paused("hv2")
        with suite.step("a paused domain reads as on; one that sleeps, is saved or has migrated away reads as off"):
            check_readings(guests)
        with suite.step("the guest of a dead hypervisor is fenced by the second level"):
            guests.on("hv2", migrate.replace("hv2", "hv1"))
            second_level = block_with(GUIDE, "fencing_topology").replace("192.0.2.", "10.77.0.")
            cluster.load("n1", block_with(GUIDE, "primitive hv1"), second_level)
            settle()
            shell("n1", block_with(GUIDE, "crm fencing check"))
            expect_recovery(lambda: lab.kill(HYPERVISORS["hv2"]), "n1")
            expect(("bmc", HYPERVISORS["hv2"], "off") in power.commands(), f"the BMCs got {power.commands()}")
            expect(not observer.overlaps(), f"the service ran twice: {observer.starts()}")


if __name__ == "__main__":
    main("virtual-nodes", guests_are_fenced)

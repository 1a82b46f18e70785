#!/usr/bin/env python3
"""docs/guide/virtual-machines.md with libvirt and QEMU, without KVM, on two nodes in namespaces."""
from lab.examination import EXAMINE, expect_no_finding
from lab.guests.servers import PATIENCE
from lab.harness import Cluster, expect, main, wait_for
from storage_lab import LIBVIRTD, block_with, install_libvirt

GUIDE = "virtual-machines.md"
# The guest is a boot sector. It notes the time of its boot at BOOTED, and counts timer ticks at TICKS:
# xor ax,ax; mov ds,ax; mov eax,[0x46c]; mov [0x604],eax; sti; again: hlt; inc dword [0x600]; jmp again
PROGRAM, TICKS, BOOTED = bytes.fromhex("31c0 8ed8 66a16c04 66a30406 fb f4 66ff060006 ebf8"), "0x600", "0x604"
DOMAIN = """<domain type="qemu">
<name>tiny</name>
<memory unit="MiB">16</memory><os><type arch="x86_64" machine="pc">hvm</type></os>
<devices><disk type="file"><driver type="raw" cache="none"/><source file="/run/lab/tiny.img"/><target dev="vda"/><readonly/></disk>
<controller type="usb" model="none"/><memballoon model="none"/></devices></domain>
"""


def a_guest_moves(suite):
    install_libvirt("libxml2-utils", "resource-agents")
    with suite.laboratory(2, two_node=True, token=10000) as lab:
        cluster = Cluster(lab)

        def shell(node, script, check=True):
            return lab.exec(node, "sh", "-ec", script, check=check, timeout=PATIENCE)

        def peek(node, address):
            words = shell(node, f"virsh qemu-monitor-command tiny --hmp xp /1wu {address}", False).stdout.split()
            return int(words[1]) if len(words) == 2 else 0

        def expect_moved(source, target):
            ticks = peek(target, TICKS)
            wait_for(lambda: peek(target, TICKS) > ticks, PATIENCE, f"the guest counting on {target}", 0.5)
            expect(peek(target, BOOTED) == booted, "the guest has booted again")
            expect(not shell(source, "virsh list --name").stdout.strip(), f"the guest is still on {source}")

        with suite.step("the cluster starts the guest"):
            image = (PROGRAM.ljust(510, b"\0") + b"\x55\xaa").hex()
            shell("n1", f"python3 -c \"open('/run/lab/tiny.img', 'wb').write(bytes.fromhex('{image}').ljust(1 << 20, bytes(1)))\"")
            for node in lab.names:
                shell(node, f"{LIBVIRTD}echo '{DOMAIN}' >/etc/libvirt/vm.xml")
            for node in lab.names:
                wait_for(lambda: shell(node, "virsh domcapabilities --virttype qemu", False).stdout.strip(), PATIENCE, "libvirt", 1)
            cluster.wait_online(*lab.names)
            # The guest would not shut down when it is asked to.
            resource = block_with(GUIDE, "primitive vm").replace("=ssh", "=tcp force_stop=true")
            cluster.load("n1", f"property stonith-enabled=false\nrsc_defaults resource-stickiness=100\n{resource}")
            wait_for(lambda: peek("n1", TICKS) > 0, PATIENCE, "the guest counting on n1", 1)
            booted = peek("n1", BOOTED)
        with suite.step("the examination of standbys finds nothing"):
            cluster.idle("n1")
            expect_no_finding(shell("n1", EXAMINE, False), "vm")
        with suite.step("a move keeps it running"):
            shell("n1", block_with(GUIDE, "resource move"))
            expect_moved("n1", "n2")
        with suite.step("so does a standby"):
            shell("n1", "crm -w node standby n2")
            expect_moved("n2", "n1")


if __name__ == "__main__":
    main("live-migration", a_guest_moves)

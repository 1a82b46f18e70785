#!/usr/bin/env python3
"""docs/guide/shared-storage.md on three virtual servers: a lost node's locks are given away when it is fenced, and no sooner."""
import time

from lab.examination import EXAMINE, expect_no_finding
from lab.guests.servers import servers
from lab.harness import expect, main
from storage_lab import DISK, PREPARE, SLOW, block_with, configure, everywhere, fence_devices, packages, switched_off, until

GUIDE = "shared-storage.md"
FILE = "/srv/data/file"


def follow_guide(suite, lab):
    with suite.step("Systole starts over Corosync"):
        lab.on_each(lab.names, f"{PREPARE}rm /etc/corosync/corosync.conf; systemctl stop corosync; dpkg -i /root/*.deb\n"
                               f"{block_with(GUIDE, 'systemctl disable')}")
        lab.shell("n1", block_with(GUIDE, "cluster init"))
        lab.on_each(lab.names, "sed -i 's/version: 2/&\\n    token: 10000/' /etc/corosync/corosync.conf")  # Guests are slow.
        lab.shell("n1", "crm cluster reload")
        lab.wait("n1", lambda view: view.online == lab.names, "all nodes online")
    with suite.step("DLM and lvmlockd run on all nodes"):
        configure(lab, SLOW + fence_devices(lab) + block_with(GUIDE, "primitive dlm"))
        everywhere(lab, "lvmlockd")
    with suite.step("a shared volume gets GFS2, and all nodes write to one file"):
        lab.shell("n1", block_with(GUIDE, "vgcreate").replace("/dev/sdb", DISK).replace("-j 3", "-j 3 -J 8"))
        configure(lab, block_with(GUIDE, "primitive volume"))
        view = everywhere(lab, "data")
        for name in lab.names:
            lab.shell(name, f"echo {name} >>{FILE}")
        expect(lab.output("n1", f"xargs <{FILE}") == "n1 n2 n3", "the nodes see different files")
        expect(not view.failures and not lab.power_requests(), f"failed: {view.failures}; fenced: {lab.power_requests()}")
        lab.shell("n1", "systole crm cluster health | grep '^ok  *dlm'")
        expect_no_finding(lab.shell("n1", f"systole {EXAMINE}", check=False))


def lock_holder_is_lost(suite):
    files = [packages()["systole"], packages()["systole-pacemaker"]]
    with servers(suite, 3, files, keep_corosync=True, options=("--shared-disk", "160M")) as lab:
        follow_guide(suite, lab)
        with suite.step("n3 is cut off with the file's lock; while it cannot be fenced, nobody writes, and health says why"):
            lab.shell("n1", "systole crm resource param bmc-n3 set password wrong")
            lab.shell("n3", f"echo last >>{FILE}; sync")
            lab.vmlab("cut", "n3")
            lab.vmlab("exec", "-d", "n1", "--", "sh", "-c", f"echo after >>{FILE}; touch /run/written")
            until(lab, "n2", "systole crm cluster health | grep '^WRONG  *dlm.*fencing of n3'", "a finding about DLM")
            until(lab, "n1", "journalctl -q | grep 'dlm_controld.*fence result 3 .* result [1-9]'", "a refusal by dlm_stonith")
            expect(not lab.succeeds("n1", "test -e /run/written"), "n1 has written")
        with suite.step("without quorum, n3 keeps its mount and fences nobody"):
            lab.wait("n3", lambda view: not view.quorate, "n3 without quorum")
            lab.shell("n3", "grep /srv/data /proc/mounts")
            expect(not lab.power_requests(), f"fenced: {lab.power_requests()}")
        with suite.step("once n3 is fenced, the others go on, and nothing is lost"):
            lab.shell("n1", "systole crm resource param bmc-n3 set password secret")
            until(lab, "n1", "test -e /run/written", "the write on n1")
            time.sleep(10)  # A second request would come after 5 s.
            # A slow BMC gets the command of one fencing more than once, so the fencings are counted in the log.
            fencings = lab.output("n1", "journalctl -q -u systole | grep 'fencing of .* succeeded'").splitlines()
            expect(set(switched_off(lab)) == {"n3"} and len(fencings) == 1, f"fenced: {lab.power_requests()}; {fencings}")
            expect((text := lab.output("n2", f"xargs <{FILE}")) == "n1 n2 n3 last after", text)
            lab.shell("n2", "systole crm cluster health | grep '^ok  *dlm'")
        with suite.step("fsck.gfs2 finds nothing wrong"):
            lab.shell("n1", "systole crm -w resource stop data; fsck.gfs2 -n /dev/shared/data")


if __name__ == "__main__":
    main("gfs2", lock_holder_is_lost)

#!/usr/bin/env python3
"""A mounted GFS2 cluster changes from Debian's Pacemaker to Systole and back, as docs/guide/migration.md says."""
import tempfile

from lab.guests.servers import servers
from lab.harness import expect, main
from storage_lab import (DISK, IDENTITY, PREPARE, SLOW, block_with, configure_pacemaker, dry_run, everywhere, fence_devices,
                         import_cib, keep_corosync, return_to_pacemaker, stop_pacemaker, switched_off, until, with_pacemaker)

GUIDE = "migration.md"
RESOURCES = f"""property no-quorum-policy=freeze load-threshold=10000%
primitive dlm ocf:pacemaker:controld op monitor interval=60s on-fail=fence
primitive data ocf:heartbeat:Filesystem params device={DISK} directory=/srv/data fstype=gfs2 op monitor interval=60s on-fail=fence
group storage dlm data
clone storage-clone storage meta interleave=true
"""
# A process with an open file there would be killed by an unmount, and a new mount would have another id.
HOLD = "cd /srv/data; setsid sleep infinity >/dev/null 2>&1 &"


def start_pacemaker(lab):
    lab.on_each(lab.names, f"{PREPARE}dpkg -i /root/*.deb >/dev/null; systemctl restart corosync; systemctl start pacemaker")
    lab.shell("n1", f"mkfs.gfs2 -O -q -p lock_dlm -t hacluster:data -j 3 -J 8 {DISK}")
    configure_pacemaker(lab, SLOW + fence_devices(lab, "fence_ipmilan", "lanplus=1") + RESOURCES)
    for name in lab.names:
        until(lab, name, "grep /srv/data /proc/mounts", f"GFS2 on {name}")
    lab.on_each(lab.names, HOLD)


def switch(suite, lab):
    with suite.step("the dry run asks to keep Corosync, and then for the link to dlm_stonith"):
        expect("dlm, data need DLM" in (said := dry_run(lab, 1)), said)
        keep_corosync(lab)
        expect("would run /usr/sbin/dlm_stonith" in (said := dry_run(lab, 1)), said)
        lab.on_each(lab.names, block_with(GUIDE, "ln -s"))
        dry_run(lab, 0)
    with suite.step("Systole takes over"):
        stop_pacemaker(lab)
        import_cib(lab)
        lab.shell("n1", "systole crm cluster health | grep '^note  *files.*does not encrypt'")
        expect(not everywhere(lab, "data").failures, "an action failed")


def lose(lab, name):
    lab.shell(name, "echo last >>/srv/data/file; sync")
    lab.vmlab("cut", name)
    lab.shell("n1", "echo after >>/srv/data/file")
    expect(switched_off(lab)[-1:] == [name], f"n1 has written, and these were fenced: {switched_off(lab)}")


def there_and_back(suite):
    with tempfile.TemporaryDirectory() as directory:
        with servers(suite, 3, with_pacemaker(directory), keep_corosync=True, options=("--shared-disk", "128M")) as lab:
            with suite.step("Pacemaker mounts GFS2 on three nodes"):
                start_pacemaker(lab)
                before = {name: lab.output(name, IDENTITY) for name in lab.names}

            def expect_untouched(names):
                for name in names:
                    expect((now := lab.output(name, IDENTITY)) == before[name], f"{name} had {before[name]}, and has {now}")

            switch(suite, lab)
            with suite.step("nothing was remounted or restarted"):
                expect_untouched(lab.names)
                expect(not lab.power_requests(), f"fenced: {lab.power_requests()}")
            with suite.step("the dlm_controld that Pacemaker started hears of Systole's fencing"):
                lose(lab, "n3")
            with suite.step("the return to Pacemaker remounts nothing either"):
                return_to_pacemaker(lab, ["n1", "n2"])
                expect_untouched(["n1", "n2"])
                expect("Failed" not in (said := lab.output("n1", "crm_mon -1")), said)
            with suite.step("our dlm_stonith now asks Pacemaker"):
                lab.shell("n1", "stonith_admin --confirm n3; printf 'node=3\\nfail_time=1000\\n' | /usr/local/sbin/dlm_stonith")


if __name__ == "__main__":
    main("storage-takeover", there_and_back)

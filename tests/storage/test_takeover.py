#!/usr/bin/env python3
"""A mounted GFS2 cluster changes from Debian's Pacemaker to Systole and back, as docs/guide/migration.md says."""
import tempfile

from storage_lab import DISK, PREPARE, SLOW, block_with, configure, everywhere, fence_devices, packages, switched_off, until

from harness import expect, main
from lab.packages import downloaded
from servers import PATIENCE, servers

GUIDE = "migration.md"
RESOURCES = f"""property no-quorum-policy=freeze load-threshold=10000%
primitive dlm ocf:pacemaker:controld op monitor interval=60s on-fail=fence
primitive data ocf:heartbeat:Filesystem params device={DISK} directory=/srv/data fstype=gfs2 op monitor interval=60s on-fail=fence
group storage dlm data
clone storage-clone storage meta interleave=true
"""
# A process with an open file there would be killed by an unmount, and a new mount would have another id.
HOLD = "cd /srv/data; setsid sleep infinity >/dev/null 2>&1 &"
IDENTITY = "grep /srv/data /proc/self/mountinfo; pidof corosync dlm_controld; pgrep -f '^sleep infinity'"
WAIT = f"crm_resource --wait --timeout={PATIENCE}s"


def start_pacemaker(lab):
    lab.on_each(lab.names, f"{PREPARE}dpkg -i /root/*.deb >/dev/null; systemctl restart corosync; systemctl start pacemaker")
    lab.shell("n1", f"mkfs.gfs2 -O -q -p lock_dlm -t hacluster:data -j 3 -J 8 {DISK}")
    until(lab, "n1", "crm_mon -1 | grep 'Online: . n1 n2 n3'", "Pacemaker on all nodes")
    lab.shell("n1", "cibadmin -Q >/root/new.xml")
    configure(lab, SLOW + fence_devices(lab, "fence_ipmilan", "lanplus=1") + RESOURCES, "CIB_file=/root/new.xml systole crm")
    lab.shell("n1", "cibadmin --replace --scope configuration --xml-file /root/new.xml")
    for name in lab.names:
        until(lab, name, "grep /srv/data /proc/mounts", f"GFS2 on {name}")
    lab.on_each(lab.names, HOLD)


def refusal(lab, command):
    done = lab.shell("n1", command, check=False)
    expect(done.returncode == 1, f"{command} exited with {done.returncode}: {done.stdout}")
    return done.stdout


def switch(suite, lab):
    dry_run = "systole crm import pacemaker --dry-run"
    with suite.step("the dry run asks to keep Corosync, and then for the link to dlm_stonith"):
        expect("dlm, data need DLM" in (said := refusal(lab, dry_run)), said)
        lab.on_each(lab.names, f"cat >>/etc/corosync/corosync.conf <<'END'\n{block_with(GUIDE, 'provider: corosync')}END")
        expect("would run /usr/sbin/dlm_stonith" in (said := refusal(lab, dry_run)), said)
        lab.on_each(lab.names, block_with(GUIDE, "ln -s"))
        lab.shell("n1", dry_run)
    with suite.step("Systole takes over"):
        lab.shell("n1", f"crm_attribute -n maintenance-mode -v true; {WAIT}; cibadmin -Q >/root/pacemaker.xml")
        lab.on_each(lab.names, "systemctl disable --now pacemaker")
        lab.on_each(lab.names, "systemctl enable --now systole")
        lab.wait("n1", lambda view: view.online == lab.names, "all nodes online")
        expect("None will be started" in (said := lab.output("n1", "systole crm import pacemaker /root/pacemaker.xml")), said)
        lab.shell("n1", "systole crm -w configure property maintenance-mode=false")
        expect(not everywhere(lab, "data").failures, "an action failed")


def return_to_pacemaker(lab, names):
    lab.shell("n1", "systole crm -w configure property maintenance-mode=true; systole cibadmin -Q >/root/systole.xml")
    for name in names[1:]:
        lab.shell("n1", f"scp -q /root/systole.xml {name}:/root/")
    lab.on_each(names, "systemctl disable --now systole")
    lab.on_each(names, block_with(GUIDE, "install -o hacluster"))
    until(lab, "n1", f"crm_mon -1 | grep 'Online: . {' '.join(names)}'", "Pacemaker on all nodes")
    lab.shell("n1", f"{WAIT}; crm_attribute -n maintenance-mode -v false; {WAIT}")


def lose(lab, name):
    lab.shell(name, "echo last >>/srv/data/file; sync")
    lab.vmlab("cut", name)
    lab.shell("n1", "echo after >>/srv/data/file")
    expect(switched_off(lab)[-1:] == [name], f"n1 has written, and these were fenced: {switched_off(lab)}")


def there_and_back(suite):
    with tempfile.TemporaryDirectory() as directory:
        files = [packages()["systole"], *downloaded(["pacemaker", "pacemaker-cli-utils"], directory)]
        with servers(suite, 3, files, keep_corosync=True, options=("--shared-disk", "128M")) as lab:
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

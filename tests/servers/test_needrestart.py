#!/usr/bin/env python3
"""Debian's needrestart, set to restart without asking as on Ubuntu, after a library under our daemons was replaced.

SYSTOLE_PACKAGES=DIRECTORY uses the packages in that directory instead of building them.
"""
import os

from lab.guests.installation import COROSYNC_CONF, build_packages, files_of, needs_root, scratch_directory
from lab.guests.servers import servers
from lab.harness import expect, main
from lab.packages import downloaded

# The roll and the remote daemon cannot run on this member, so a sleeper stands in for their programs. needrestart sees only units.
OURS = "systole systole-qnetd systole-remote systole-roll required"
PREPARE = f"""
dpkg --install --force-unsafe-io ./*.deb
echo '$nrconf{{restart}} = "a"; $nrconf{{kernelhints}} = 0; $nrconf{{ucodehints}} = 0;' >/etc/needrestart/conf.d/automatic.conf
printf '%s' '{COROSYNC_CONF}' >/etc/corosync/corosync.conf
systole-keygen; systole-qnetd --init
cd /etc/systemd/system
for name in systole-remote systole-roll required other; do
  printf '[Service]\\nExecStart=/bin/sleep infinity\\n' >$name.service
done
systemctl add-requires systole.service required.service
systemctl start {OURS} other
"""
REPLACE = "library=$(realpath /lib/*/libc.so.6); cp -p $library $library.new; mv $library.new $library"
NOTE = "still runs the code of replaced files"


def replaced_library(suite):
    built = build_packages()
    with suite.step("each package with a daemon has the exceptions"):
        for name in ("systole", "systole-qnetd", "systole-remote"):
            expect(f"/etc/needrestart/conf.d/{name}.conf" in files_of(built[name]), name)
    packages = [built["systole"], built["systole-qnetd"], *downloaded(["needrestart"], str(scratch_directory()))]
    with servers(suite, 1, packages) as lab:
        def processes(units):
            found = lab.output("n1", f"systemctl show --value --property=MainPID {units}").split()
            expect("0" not in found, f"{units}: {found}")
            return found

        def health():
            lab.wait("n1", lambda view: view.online == ["n1"], "n1 online")
            return lab.shell("n1", "systole crm cluster health", check=False).stdout

        with suite.step("health notes the replaced library"):
            lab.shell("n1", PREPARE)
            expect(NOTE not in (said := health()), said)
            lab.shell("n1", REPLACE)
            expect(NOTE in (said := health()) and "libc.so.6" in said, said)
        ours, other = processes(OURS), processes("other")
        with suite.step("needrestart restarts another service, but neither ours nor one that Systole requires"):
            said = lab.output("n1", "needrestart")
            expect(processes("other") != other and processes(OURS) == ours, said)
        with suite.step("without the exceptions it restarts them all, which ends the note"):
            said = lab.output("n1", "rm /etc/needrestart/conf.d/systole*.conf; needrestart")
            expect(not set(processes(OURS)) & set(ours), said)
            expect(NOTE not in (said := health()), said)


if __name__ == "__main__":
    main("needrestart", replaced_library if os.geteuid() == 0 else needs_root)

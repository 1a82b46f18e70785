#!/usr/bin/env python3
"""Fencing through shared disks that the daemon reads itself, in virtual machines (docs/guide/fencing-watchdog.md)."""
import os
import time

from lab.guests.sbd_lab import WATCHDOG, Shape, install, sbd_guests
from lab.guests.servers import PATIENCE, run
from lab.guests.watchdog import SHARE, USELESS_SOFTDOG, Guests
from lab.harness import expect, main, wait_for
from lab.paths import ROOT, TESTBEDS

SET_UP_HOST = f"""
cp {SHARE}/systole.service /etc/systemd/system/
ln -sf {SHARE}/bin/systole /usr/bin/systole
echo SYSTOLE_LOG={SHARE}/$(hostname).log >/etc/default/systole
install -d -m 700 /root/.ssh
install -m 600 {SHARE}/key /root/.ssh/id_ed25519
cp {SHARE}/key.pub /root/.ssh/authorized_keys
ssh-keygen -A
echo "n?,10.77.0.* $(cat /etc/ssh/ssh_host_ed25519_key.pub)" >/root/.ssh/known_hosts
systemctl daemon-reload
systemctl start dbus ssh
"""


def said(lab, name, command):
    return lab.shell(name, f"{command} 2>&1", check=False).stdout


def outage_and_fencing(suite):
    install()
    with sbd_guests(suite, Shape(2, 1), "quick") as lab:
        with suite.step("two nodes take slots on a disk that sbd has formatted, and crm fencing check shows it on each"):
            lab.form()
            check = lab.shell("n1", "crm fencing check").stdout
            expect(all(f"disk {lab.disks[0]} on {name}: read by systoled" in check for name in lab.names), check)
            slots = lab.shell("n1", f"sbd {lab.sbd_options()} list").stdout
            expect(sorted(line.split()[1:3] for line in slots.splitlines()) == [["n1", "clear"], ["n2", "clear"]], slots)
        with suite.step("the disk fails on one node and hangs on the other: none is reset, and health says so"):
            lab.set_paths("n1", "fails")
            lab.set_paths("n2", "hangs")
            time.sleep(lab.msgwait)
            expect(lab.living() == lab.names and len(lab.copies()) == 1, f"these nodes run: {lab.living()}")
            health = said(lab, "n1", "crm cluster health")
            expect("on n1: it cannot be read" in health and "on n2: it does not answer" in health, health)
        with suite.step("a member that has lost the disk fails to stop: it is reset before the service moves"):
            victim = lab.holder()
            lab.set_paths(lab.other(victim), "works")
            lab.shell(victim, "touch /run/stuck")
            lab.wait_new_copy(1)
            expect(lab.living() == [lab.other(victim)], f"these nodes run: {lab.living()}")
            lab.expect_never_twice()


def stops_and_starts(suite):
    install()
    with sbd_guests(suite, Shape(2, 1), "stops") as lab:
        lab.form()
        lab.move_to("n2")
        with suite.step("a killed daemon that restarts at once keeps its node and its service"):
            copies = len(lab.copies())
            lab.signal("n2", "KILL")
            lab.start_daemon("n2")
            lab.settle()
            expect(len(lab.copies()) == copies, "the service was restarted")
        with suite.step("a daemon that stops in maintenance leaves its service, and no fencer takes the node for fenced"):
            lab.shell("n1", "crm -w configure property maintenance-mode=true")
            lab.stop_daemon("n2")
            expect("so nothing reads its slot" in (text := said(lab, "n1", "crm fencing check n2")), text)
            for command in ("stonith_admin --reboot n2", f"fence_sbd --devices {lab.disks[0]} -n n2 -o reboot"):
                expect(lab.shell("n1", command, check=False).returncode != 0, f"{command} has succeeded")
            time.sleep(WATCHDOG + 2)
            expect(lab.is_on("n2") and time.time() - lab.copies()[-1][1] < WATCHDOG, "the service has stopped")
        with suite.step("its next daemon takes the slot back, and obeys the message of fence_sbd"):
            lab.start_daemon("n2")
            lab.settle()
            lab.shell("n1", "crm -w configure property maintenance-mode=false")
            lab.shell("n1", f"fence_sbd --devices {lab.disks[0]} -n n2 -o reboot --power-timeout 60")
            expect(not lab.is_on("n2"), "n2 still runs")
            lab.wait_new_copy(copies)
            lab.expect_never_twice()
        with suite.step("a node that boots without its disk waits for it and is not reset; then it clears its slot and joins"):
            lab.disks, disks = ["/dev/mapper/late"], lab.disks
            lab.revive("n2")
            lab.wait_output("n2", "crm status 2>&1", lambda text: "waits for its SBD disks" in text, "n2 says that it waits")
            time.sleep(WATCHDOG + 2)
            lab.shell("n2", f"ln -s {disks[0]} /dev/mapper/late")
            lab.settle()
        with suite.step("a node that has stopped in good order can be fenced, and its next daemon obeys"):
            lab.stop_daemon("n2")
            lab.shell("n1", "stonith_admin --fence n2")
            expect(lab.is_on("n2"), "the watchdog was not disarmed")
            lab.start_daemon("n2")
            wait_for(lambda: not lab.is_on("n2"), PATIENCE, "n2 ends itself", every=1)


def from_the_watchdog_alone(suite):
    install()
    with sbd_guests(suite, Shape(3, 1), "change") as lab:
        lab.form()
        with suite.step("n2 runs the service, and has only the watchdog to fence it"):
            lab.shell("n1", "crm --force -w resource stop pill; crm --force configure delete pill")
            lab.stop_daemon("n2")
            lab.shell("n1", f"crm --force configure property no-quorum-policy=freeze stonith-watchdog-timeout={2 * WATCHDOG}s")
            lab.shell("n2", "rm /run/systole/sbd")  # As if no daemon had read the disks since the boot.
            Guests.start_daemon(lab, "n2", f"SBD_WATCHDOG_DEV=/dev/watchdog SBD_WATCHDOG_TIMEOUT={WATCHDOG}")
            lab.wait_output("n1", "cibadmin -Q", lambda text: 'value="armed ' in text, "n2 arms its watchdog")
            lab.move_to("n2")
        with suite.step("cut off, its daemon crashes and returns with the disks: the promised reset still comes"):
            copies = len(lab.copies())
            lab.vmlab("cut", "n2")
            lab.signal("n2", "KILL")
            lab.start_daemon("n2")
            lab.wait_new_copy(copies)
            expect(lab.living() == ["n1", "n3"], f"these nodes run: {lab.living()}")
            lab.expect_never_twice()


def useless_watchdog(suite):
    install()
    with sbd_guests(suite, Shape(2, 1), "useless") as lab:
        with suite.step("the service runs on n2, whose watchdog counts down and resets nothing"):
            lab.shell("n2", USELESS_SOFTDOG)
            lab.form()
            lab.move_to("n2")
        with suite.step("n2 loses its disk and the ring, and resets itself before the service moves"):
            copies = len(lab.copies())
            lab.set_paths("n2", "fails")
            lab.vmlab("cut", "n2")
            lab.wait_new_copy(copies)
            expect(lab.living() == ["n1"] and lab.own_resets("n2") == 1, f"these nodes run: {lab.living()}")
            lab.expect_never_twice()


def init_and_join(suite):
    install()
    run(TESTBEDS / "install-packages", "openssh-server", "dbus", "systemd", timeout=None)
    with sbd_guests(suite, Shape(2, 2), "init", "--systemd") as lab:
        unit = (ROOT / "packaging/systemd/systole.service.in").read_text()
        (lab.share / "systole.service").write_text(
            unit.replace("@PROGRAMS@", f"{SHARE}/bin").replace("@ENVIRONMENT@", "/etc/default"))
        run("ssh-keygen", "-q", "-t", "ed25519", "-N", "", "-f", lab.share / "key")
        lab.on_each(SET_UP_HOST)
        init = f"crm --force cluster init -y --token 8000 -s '{';'.join(lab.disks)}' -w softdog"
        with suite.step("init formats no disk if one of them holds a file system, even with -y and --force"):
            lab.shell("n1", f"mkfs.ext4 -q {lab.disks[1]}")
            before = lab.shell("n1", f"sha256sum {' '.join(lab.disks)}").stdout
            expect(f"{lab.disks[1]} holds data" in (text := said(lab, "n1", init)), text)
            expect(lab.shell("n1", f"sha256sum {' '.join(lab.disks)}").stdout == before, "a disk was changed")
        with suite.step("init formats a blank disk, raises the msgwait of one that sbd has made, and adds the device"):
            lab.shell("n1", f"sbd -d {lab.disks[1]} -1 {WATCHDOG} -4 {2 * WATCHDOG} create; {init}")
            dump = lab.shell("n1", f"sbd {lab.sbd_options()} dump").stdout
            expect(dump.count("Header version     : 2.1") == 2 and f"(msgwait)  : {2 * WATCHDOG}\n" not in dump, dump)
        with suite.step("join gives the second node the disks and the watchdog, and the timeouts suit the ring's"):
            lab.shell("n2", "crm --force cluster join -y -c n1")
            health = lab.wait_output("n1", "crm cluster health", lambda text: text.count("read by systoled") == 4, "all disks work")
            expect("is reset" not in health, health)
        with suite.step("the device that init has added fences a node"):
            lab.shell("n1", "stonith_admin --reboot n2")
            expect(lab.living() == ["n1"], f"these nodes run: {lab.living()}")


def needs_root(suite):
    suite.skip("fencing through shared disks", "virtual machines need root")


if __name__ == "__main__":
    main("sbd", *([outage_and_fencing, stops_and_starts, from_the_watchdog_alone, useless_watchdog, init_and_join]
                  if os.geteuid() == 0 else [needs_root]))

#!/usr/bin/env python3
"""Clusters that fence with sbd change from Debian's Pacemaker to Systole, as docs/guide/migration.md says."""
import contextlib
import tempfile

from lab.guests.servers import run, servers
from lab.harness import expect, main
from lab.paths import TESTBEDS
from storage_lab import (DISK, IDENTITY, PREPARE, block_with, configure_pacemaker, dry_run, import_cib, keep_corosync,
                         return_to_pacemaker, stop_pacemaker, until, with_pacemaker)

GUIDE = "migration.md"
TIMEOUT = 20  # Of the watchdog. Guests stall for seconds on a busy machine.
SERVICE = "primitive app ocf:heartbeat:Dummy params state=/run/app\nlocation there app 100: n2\n"


@contextlib.contextmanager
def pacemaker_with_sbd(suite, count, prepare, settings, configuration):
    run(TESTBEDS / "install-packages", "sbd", timeout=None)
    with tempfile.TemporaryDirectory() as directory, servers(
            suite, count, with_pacemaker(directory), True, ("--shared-disk", "16M", "--on-reset", "off")) as lab:
        with suite.step("Pacemaker runs a service, with sbd"):
            lab.shell("n1", prepare)
            lab.on_each(lab.names, f"{PREPARE}dpkg -i /root/*.deb >/dev/null; echo '{settings}' >>/etc/default/sbd\n"
                                   "systemctl stop corosync; systemctl enable sbd")
            # Without a disk, sbd resets a node that loses quorum. So it starts only when every Corosync has stopped.
            lab.on_each(lab.names, "systemctl start pacemaker")
            configure_pacemaker(lab, f"op_defaults timeout=200s\n{SERVICE}{configuration}")
            until(lab, "n2", "test -e /run/app", "the service on n2")
        yield lab


def expect_reset_before_recovery(lab):
    lab.vmlab("cut", "n2")
    lab.wait("n1", lambda view: view.running_on("app") not in ([], ["n2"]), "the service on another node")
    expect(lab.vmlab("status", "n2", check=False).returncode != 0, "n2 is still running")
    expect(all(lab.succeeds(name, "true") for name in lab.names if name != "n2"), "another node was reset")


def shared_disk(suite):
    create = f"sbd -d {DISK} -1 {TIMEOUT} -4 {2 * TIMEOUT} create"
    device = f"primitive pill stonith:fence_sbd params devices={DISK} power_timeout=90\nproperty stonith-timeout=120s\n"
    with pacemaker_with_sbd(suite, 3, create, f"SBD_DEVICE={DISK}", device) as lab:
        before = lab.output("n2", IDENTITY)
        with suite.step("the dry run asks to keep Corosync, and to make Systole require sbd"):
            expect("sbd stops with Corosync" in (said := dry_run(lab, 1)), said)
            keep_corosync(lab)
            expect("not required by systole.service" in (said := dry_run(lab, 1)) and "SBD_PACEMAKER=no" in said, said)
            lab.on_each(lab.names, block_with(GUIDE, "SBD_PACEMAKER"))
            dry_run(lab, 0)
        with suite.step("Systole takes over, and neither sbd nor the service restarts"):
            stop_pacemaker(lab)
            import_cib(lab)
            expect((now := lab.output("n2", IDENTITY)) == before, f"n2 had {before}, and has {now}")
        with suite.step("a node that is cut off reads its poison pill, and the service moves"):
            expect_reset_before_recovery(lab)


def watchdog_alone(suite):
    with pacemaker_with_sbd(suite, 3, "true", f"SBD_WATCHDOG_TIMEOUT={TIMEOUT}",
                            f"property stonith-watchdog-timeout={2 * TIMEOUT}s\n") as lab:
        with suite.step("the dry run says that sbd must give up the watchdog"):
            keep_corosync(lab)
            expect("sbd holds the watchdog" in (said := dry_run(lab, 0)), said)
        with suite.step("Systole takes over the service and the watchdogs, and no node is reset"):
            started = lab.output("n2", "stat -c %y /run/app")
            stop_pacemaker(lab)
            lab.on_each(lab.names, block_with(GUIDE, "systemctl disable sbd"))
            import_cib(lab)
            until(lab, "n1", "[ $(systole cibadmin -Q -o status | grep -c 'value=.armed ') = 3 ]", "three armed watchdogs")
            expect(lab.output("n2", "stat -c %y /run/app") == started, "the service was restarted")
        with suite.step("a node that is cut off is reset by its watchdog, and the service moves"):
            expect_reset_before_recovery(lab)
        with suite.step("on the return to Pacemaker, sbd has the watchdog again"):
            lab.on_each(["n1", "n3"], "systemctl enable sbd")
            return_to_pacemaker(lab, ["n1", "n3"])
            lab.on_each(["n1", "n3"], "systemctl is-active sbd pacemaker; crm_attribute -n have-watchdog -G -q | grep true")


if __name__ == "__main__":
    main("storage-sbd", shared_disk, watchdog_alone)

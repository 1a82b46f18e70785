#!/usr/bin/env python3
"""The disks of the rounds: a power loss drops what was not synced, and keeps what was. They can also fall sick."""
import json
import os
import pathlib
import signal
import subprocess

from lab.harness import Suite, expect, main, wait_for

WRITE = """cd "$1"; rm -f new
echo synced >kept; echo synced >overwritten; echo synced >appended; sync kept overwritten appended .
echo latest | dd of=overwritten conv=notrunc status=none; echo latest >>appended; echo latest >new"""
READ = 'cd "$1"; grep -s . kept overwritten appended new'


def unsynced_writes_are_lost(suite: Suite) -> None:
    if os.geteuid() != 0:
        suite.skip("losing disks", "loop devices need root")
        return
    with suite.laboratory(2, mode="root", start=False, losing_disks=64, boot_delay=0, provider="ring") as lab:
        def reset() -> None:
            os.kill(lab.pid("n1"), signal.SIGKILL)  # As when a node reboots itself: the lab does not hear of it.
            wait_for(lambda: not lab.status()["machines"]["n1"]["on"], 10, "the end of n1")

        for how, lose_power in (("a power loss", lambda: lab.kill("n1")), ("a fencing", lambda: lab.power("off", "n1")),
                                ("a reset", reset)):
            for directory in ("/srv", "/var/lib/systole"):
                with suite.step(f"{how} leaves only the synced writes in {directory}, and spares the other node"):
                    for node in lab.names:
                        lab.exec(node, "sh", "-ec", WRITE, "-", directory, check=True)
                    lose_power()
                    lab.start("n1", daemon=False)
                    lost, spared = (lab.exec(node, "sh", "-c", READ, "-", directory).stdout.split() for node in lab.names)
                    expect(lost == ["kept:synced", "overwritten:synced", "appended:synced"], f"n1 has {lost}")
                    expect(spared == ["kept:synced", "overwritten:latest", "appended:synced", "appended:latest", "new:latest"],
                           f"n2 has {spared}")


def _hanging_write(lab) -> subprocess.Popen:
    lab.spoil_disk("n1", "hang")
    writer = lab.spawn("n1", "touch", "/srv/new", stderr=subprocess.DEVNULL)
    wait_for(lambda: lab.exec("n1", "ps", "-C", "touch", "-o", "state=").stdout.strip() == "D", 10, "a write that waits")
    return writer


def disks_fall_sick(suite: Suite) -> None:
    if os.geteuid() != 0:
        suite.skip("sick disks", "loop devices need root")
        return
    description = {"mode": "root", "start": False, "losing_disks": 64, "provider": "ring"}
    with suite.laboratory(2, **description) as lab:
        def error(node: str) -> str:
            return lab.exec(node, "env", "LC_ALL=C", "touch", "/var/lib/systole/new").stderr

        def boot() -> None:
            lab.kill("n1")
            lab.start("n1", daemon=False)

        for kind, message in (("eio", "Input/output error"), ("readonly", "Read-only file system")):
            with suite.step(f"{kind} fails the writes of one node, and returns at a boot for as long as it lasts"):
                lab.spoil_disk("n1", kind, lasting=True)
                expect(message in error("n1") and not error("n2"), error("n1") + error("n2"))
                boot()
                expect(message in error("n1"), "the boot has repaired the disk")
                lab.thaw_disk("n1")
                boot()
                expect(not error("n1"), error("n1"))
        with suite.step("a hanging write completes at the thaw"):
            writer = _hanging_write(lab)
            expect(not error("n2") and writer.poll() is None, "the wrong disk hangs")
            lab.thaw_disk("n1")
            expect(writer.wait(10) == 0, "the write failed")
        with suite.step("a power loss ends a hang"):
            writer = _hanging_write(lab)
            boot()
            writer.wait(10)
            expect(not error("n1"), error("n1"))
    for killed in (False, True):
        title = f"no frozen disk outlives a lab that {'is killed' if killed else 'ends'}"
        with suite.laboratory(1, **description) as lab, suite.step(title):
            writer = _hanging_write(lab)
            if killed:
                os.kill(json.loads(pathlib.Path(lab.directory, "warden.json").read_text())["pid"], signal.SIGKILL)
            else:
                lab.ask("down")
            writer.wait(10)


if __name__ == "__main__":
    main("disks", unsynced_writes_are_lost, disks_fall_sick, needs_programs=False)

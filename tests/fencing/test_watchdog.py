#!/usr/bin/env python3
"""Watchdog and shared-disk fencing in virtual machines (docs/guide/fencing-watchdog.md)."""
import contextlib
import pathlib
import time

from lab.guests.servers import PATIENCE, run
from lab.guests.watchdog import HARDWARE_TIMEOUT, SHARE, USELESS_SOFTDOG, WITH_WATCHDOG, Guests
from lab.harness import expect, main, wait_for
from lab.paths import TESTBEDS, TESTS

DISK = "/dev/vmlab/shared"
SET_UP_SBD = f"""
cp {SHARE}/systole.service /etc/systemd/system/
echo SYSTOLE_LOG={SHARE}/$(hostname).log >/etc/default/systole
cat >>/etc/default/sbd <<END
SBD_DEVICE={DISK}
SBD_PACEMAKER=no
SBD_SYNC_RESOURCE_STARTUP=no
END
systemctl add-requires systole.service sbd.service
systemctl daemon-reload
"""


@contextlib.contextmanager
def guests(suite, count, *options, **description):
    lab = Guests(count, **description)
    try:
        with suite.step(f"{count} guests boot"):
            lab.boot(*options)
        suite.lab = lab
        yield lab
    finally:
        suite.lab = None
        lab.vmlab("down")


def configure(lab, *lines):
    lab.wait_view("n1", lambda view: view.online == lab.names, "all nodes are online")
    lines = ("primitive ticker ocf:test:Ticker meta resource-stickiness=100", *lines)
    lab.shell("n1", "crm configure load update - <<'END'\n" + "\n".join(lines) + "\nEND")


def watchdog(suite):
    with guests(suite, 3) as lab:
        with suite.step("with stonith-watchdog-timeout and no device, nodes arm their watchdogs and the service starts"):
            for name, settings in zip(lab.names, (WITH_WATCHDOG, WITH_WATCHDOG, f"SBD_WATCHDOG_TIMEOUT={HARDWARE_TIMEOUT}")):
                lab.start_daemon(name, settings)
            configure(lab, "property stonith-watchdog-timeout=-1")
            lab.wait_armed(2)
            lab.holder()
            expect("true" in lab.shell("n1", "crm_attribute -n have-watchdog -G -q").stdout, "have-watchdog is not set")
        with suite.step("a node without a watchdog is named by crm cluster health, and is not counted on"):
            lab.wait_output("n1", "crm cluster health", lambda text: "its watchdog can fence n3" in text, "health names n3")
            lab.signal("n3", "KILL")
            wait_for(lambda: "watchdog of n3 cannot be relied on" in lab.log("n1", "systole"), PATIENCE, "fencing fails", every=0.5)
            expect("n3 is confirmed down" not in lab.log("n1", "systole"), "n3 counts as fenced")
            lab.start_daemon("n3")
            lab.wait_armed(3)
        with suite.step("a node that a fence_watchdog resource leaves out disarms its watchdog without a reset"):
            lab.shell("n1", "crm configure primitive dogs stonith:fence_watchdog params pcmk_host_list='n1 n2'")
            wait_for(lambda: "Watchdog disarmed" in lab.log("n3", "systole"), PATIENCE, "n3 disarms", every=0.5)
            lab.expect_no_reset()
            lab.shell("n1", "crm resource param dogs set pcmk_host_list 'n1 n2 n3'")
            lab.wait_armed(3)
        with suite.step("stopping the nodes one by one resets none, though the last has no quorum for a while"):
            lab.stop_daemon("n1")
            lab.stop_daemon("n2")
            lab.expect_no_reset()
            lab.stop_daemon("n3")
        with suite.step("a node that starts without quorum is not reset"):
            lab.start_daemon("n1")
            lab.wait_output("n1", "cibadmin -Q", lambda xml: "stonith-watchdog-timeout" in xml, "n1 runs")
            lab.expect_no_reset()
            lab.start_daemon("n2")
            lab.start_daemon("n3")
            lab.wait_armed(3)
        # The kill comes first, while the kernels remember that their watchdogs were once closed in good order.
        faults = (("its daemon is killed", lambda name: lab.signal(name, "KILL")),
                  ("it is fenced as a healthy member", lambda name: lab.shell(lab.other(name), f"stonith_admin --reboot {name}")),
                  ("its daemon is stopped by SIGSTOP", lambda name: lab.signal(name, "STOP")),
                  ("it is cut off and loses quorum", lambda name: lab.vmlab("cut", name)))
        for sentence, fault in faults:
            with suite.step(f"the holder is reset before the service moves when {sentence}"):
                victim = lab.holder()
                fault(victim)
                lab.expect_takeover(victim, "watchdog")
                lab.power_on(victim)
                lab.start_daemon(victim)
                lab.wait_armed(3)


def useless_watchdog(suite):
    def wait_until_n3_serves():
        lab.wait_armed(3)
        lab.wait_view("n1", lambda view: view.running_on("ticker") == ["n3"], "the service runs on n3")

    with guests(suite, 3) as lab:
        with suite.step("the service runs on n3, whose watchdog counts down and resets nothing"):
            lab.shell("n3", USELESS_SOFTDOG)
            for name in lab.names:
                lab.start_daemon(name)
            configure(lab, "property stonith-watchdog-timeout=-1 no-quorum-policy=freeze", "location on-n3 ticker 1000: n3")
            wait_until_n3_serves()
        with suite.step("a daemon that stops in good order resets nothing"):
            lab.stop_daemon("n3")
            lab.expect_no_reset()
        with suite.step("a killed daemon resets nothing if the next one feeds the watchdog in time"):
            lab.start_daemon("n3", f"SBD_WATCHDOG_DEV=/dev/watchdog SBD_WATCHDOG_TIMEOUT={2 * HARDWARE_TIMEOUT}")
            wait_until_n3_serves()
            lab.signal("n3", "KILL")
            lab.start_daemon("n3")
            time.sleep(HARDWARE_TIMEOUT)
            lab.expect_no_reset()
            openers = lab.shell("n3", "grep -lx watchdog-opener /proc/[0-9]*/comm", check=False).stdout.split()
            expect(len(openers) == 1, f"n3 has these openers: {openers}")
        faults = (("it is cut off", lambda: lab.vmlab("cut", "n3")),
                  ("its daemon is killed", lambda: lab.signal("n3", "KILL")),
                  ("it is fenced as a healthy member", lambda: lab.shell("n1", "stonith_admin --reboot n3")))
        for earlier, (sentence, fault) in enumerate(faults):
            with suite.step(f"n3 resets itself before the service moves when {sentence}"):
                if earlier:
                    lab.power_on("n3")
                    lab.shell("n3", USELESS_SOFTDOG)
                    lab.start_daemon("n3")
                wait_until_n3_serves()
                fault()
                lab.expect_takeover("n3", "watchdog")
                expect(lab.own_resets("n3") == earlier + 1, "something else has reset n3")


def proof(suite):
    def fire(name):
        return lab.shell("n1", f"crm -F fencing check --fire {name} --level watchdog 2>&1", check=False)

    with guests(suite, 3) as lab:
        with suite.step("a watchdog that resets nothing fails its test, and its node keeps the service"):
            lab.shell("n3", USELESS_SOFTDOG)
            for name in lab.names:
                lab.start_daemon(name)
            configure(lab, "property stonith-watchdog-timeout=-1", "location on-n3 ticker 1000: n3")
            lab.wait_armed(3)
            lab.wait_view("n1", lambda view: view.running_on("ticker") == ["n3"], "the service runs on n3")
            expect((done := fire("n3")).returncode != 0, done.stdout)
            lab.expect_no_reset()
            expect(lab.holder() == "n3", "the service has moved")
        with suite.step("it is not relied on until a person says so"):
            lab.wait_output("n2", "crm cluster health", lambda text: "the watchdog of n3 has not reset it" in text, "health")
            expect(lab.shell("n2", "stonith_admin --reboot n3", check=False).returncode != 0, "n3 counts as fenced")
            lab.expect_no_reset()
            lab.shell("n1", "crm fencing cleanup n3")
            lab.wait_output("n2", "crm cluster health", lambda text: "has not reset it" not in text, "the end of the finding")
        with suite.step("a watchdog that works passes, without the daemon's own reset"):
            expect((done := fire("n2")).returncode == 0, done.stdout)
            expect(not lab.is_on("n2") and lab.own_resets("n2") == 0, "the watchdog has not reset n2")


def pretimeout(suite):
    """The ring's timers and n1's timeout are those of crmsh's default profile."""
    with guests(suite, 3, timers="token: 5000\n consensus: 6000") as lab:
        with suite.step("three nodes arm watchdogs that end their hosts 9 s before the timeout"):
            run("gcc", "-shared", "-fPIC", "-o", lab.share / "hpwdt_like.so", TESTS / "fencing/hpwdt_like.c")
            for name, timeout in zip(lab.names, (15, 10, 15)):
                lab.start_daemon(name, f"LD_PRELOAD={SHARE}/hpwdt_like.so SBD_WATCHDOG_DEV=/dev/watchdog "
                                       f"SBD_WATCHDOG_TIMEOUT={timeout}")
            configure(lab, "property stonith-watchdog-timeout=30s", "location on-n3 ticker 1000: n3")
            lab.wait_armed(3)
            lab.wait_view("n1", lambda view: view.running_on("ticker") == ["n3"], "the service runs on n3")
        with suite.step("the loss of one node brings no other down"):
            lab.vmlab("kill", "n3")
            wait_for(lambda: "Waiting for the watchdog to reset n3" in lab.log("n1", "systole") + lab.log("n2", "systole")
                     or not lab.is_on("n1"), PATIENCE, "the others give n3 up", every=1)
            expect(lab.is_on("n1") and lab.is_on("n2"), lab.vmlab("status").stdout)
            lab.expect_takeover("n3", "watchdog")
            expect(lab.is_on("n2"), "n2 was reset")
        with suite.step("only the node that would have had a single second has switched its pretimeout off"):
            dropped = [name for name in lab.names if "Switched the watchdog's pretimeout" in lab.log(name, "systole")]
            expect(dropped == ["n2"], f"these nodes have: {dropped}")


def emulated_hardware(suite):
    """One node, with Linux's real drivers. `noreboot` makes the chipset's watchdog useless, as it is by default before QEMU 8."""
    timeout = 30  # QEMU's guests are slower still.

    def start(driver):
        found = lab.shell("n1", f"modprobe -a lpc_ich {driver}; grep -il {driver} /sys/class/watchdog/*/identity").stdout
        device = pathlib.Path(found).parent.name
        before = lab.log("n1", "systole").count("Watchdog armed")
        lab.start_daemon("n1", f"SBD_WATCHDOG_DEV=/dev/{device} SBD_WATCHDOG_TIMEOUT={timeout}")
        lab.wait_output("n1", "crm_attribute -n stonith-watchdog-timeout -v 90s && echo set", lambda text: "set" in text, "n1 runs")
        wait_for(lambda: lab.log("n1", "systole").count("Watchdog armed") > before, PATIENCE, "n1 arms its watchdog", every=0.5)

    def expect_reset(own_resets):
        lab.signal("n1", "STOP")
        wait_for(lambda: not lab.is_on("n1"), 3 * timeout, "n1 is reset", every=0.5)
        expect(lab.own_resets("n1") == own_resets, lab.vmlab("console", "n1").stdout[-1000:])

    with guests(suite, 1, "--stock", "n1", "--qemu=-machine q35 -global ICH9-LPC.noreboot=true -device i6300esb") as lab:
        with suite.step("i6300esb resets a host whose daemon hangs, before Systole would"):
            start("i6300esb")
            expect_reset(own_resets=0)
        with suite.step("Systole resets such a host if iTCO_wdt does not"):
            lab.power_on("n1")
            start("iTCO_wdt")
            expect_reset(own_resets=1)


def shared_disk(suite):
    run(TESTBEDS / "install-packages", "sbd", "cluster-glue", "fence-agents")
    with guests(suite, 2, "--systemd", "--shared-disk", "16M") as lab:
        with suite.step("systemd starts sbd with Systole, and sbd keeps the watchdog"):
            lab.shell("n1", f"sbd -d {DISK} -1 {HARDWARE_TIMEOUT} -4 {2 * HARDWARE_TIMEOUT} create")
            lab.on_each(SET_UP_SBD + "systemctl start systole\nsystemctl is-active sbd")
            # Of two nodes, n1 has the head start at fencing.
            configure(lab, f"primitive disk stonith:fence_sbd params devices={DISK} power_timeout=50 op start timeout=120s",
                      "location on-n2 ticker 1000: n2")
        with suite.step("fence_sbd resets a holder whose daemon hangs, and the service moves"):
            lab.wait_view("n1", lambda view: view.running_on("ticker") == ["n2"] and view.running_on("disk"), "all runs")
            lab.signal("n2", "STOP")
            lab.expect_takeover("n2", "device disk")
        with suite.step("external/sbd resets a holder that is cut off, and the service moves"):
            lab.power_on("n2")
            lab.shell("n2", SET_UP_SBD + "systemctl start systole")
            lab.shell("n1", "crm configure primitive pill stonith:external/sbd op start timeout=120s\ncrm resource stop disk")
            lab.wait_view("n1", lambda view: view.running_on("ticker") == ["n2"] and view.running_on("pill"), "all runs")
            lab.vmlab("cut", "n2")
            lab.expect_takeover("n2", "device pill")


if __name__ == "__main__":
    main("watchdog", watchdog, useless_watchdog, proof, pretimeout, emulated_hardware, shared_disk)

#!/usr/bin/env python3
"""Resources of class systemd under a real systemd: one virtual machine (tests/testbeds/vmlab) with this build's programs."""
import contextlib
import os
import pathlib
import re
import shutil
import subprocess

from lab.cluster_view import View
from lab.guests.installation import COROSYNC_CONF
from lab.guests.servers import PATIENCE
from lab.harness import LabError, binaries, expect, main, wait_for
from lab.paths import TESTS

SHARE = "/run/vmlab/share"
PROGRAMS = ("systoled", "systole-execd", "systole-unit", "systole-keygen", "systole", "crm", "crm_attribute", "crm_mon",
            "crm_resource", "cibadmin")
SLEEPER = "[Service]\nExecStart=/bin/sleep infinity\n"
# Stays in a transitional state until the test opens the gate.
GATE = "/bin/sh -c 'until rm /run/gate 2>/dev/null; do sleep 0.3; done'"
FILES = {
    "systole.service": f"[Service]\nType=notify\nExecStart=/opt/bin/systoled\nKillMode=process\nTimeoutSec=infinity\n"
                       f"Environment=SYSTOLE_LOG={SHARE}/systole.log\n",
    "web.service": f"[Unit]\nDescription=The web shop\n{SLEEPER}Restart=always\n"
                   "ExecReload=/bin/sh -c 'echo reading the files; test ! -e /run/typo'\n",
    "worker@.service": SLEEPER,
    "gated.service": f"{SLEEPER}ExecStartPre={GATE}\nExecStop={GATE}\nTimeoutSec=infinity\n",
    "broken.service": "[Service]\nType=exec\nExecStart=/no/such/program\n",
    "stubborn.service": "[Service]\nExecStart=/bin/sh -c 'trap \"\" TERM; exec sleep infinity'\n"
                        "TimeoutStopSec=1\nSendSIGKILL=no\n",
    "tick.timer": "[Timer]\nOnActiveSec=1h\n",
    "tick.service": SLEEPER,
    "echo.socket": "[Socket]\nListenStream=/run/echo.sock\n",
    "echo.service": SLEEPER,
    "srv-data.mount": "[Mount]\nWhat=data\nWhere=/srv/data\nType=tmpfs\n",
}
PREPARE = f"""
cp -a {SHARE}/bin /opt/bin
cp {SHARE}/units/* /etc/systemd/system/
ln -s /dev/null /etc/systemd/system/hidden.service
rm -rf /etc/corosync /var/lib/systole
mkdir /etc/corosync
cp {SHARE}/corosync.conf /etc/corosync/
getent group haclient || groupadd --system haclient
getent passwd hacluster || useradd --system --gid haclient hacluster
systole-keygen
systemctl daemon-reload
"""
UNITS = {"web": "web.service", "worker": "worker@a.service", "tick": "tick.timer", "echo": "echo.socket", "data": "srv-data.mount"}


class Guest:
    """The guest n1. Suite.show_logs() uses names, running() and log()."""

    names = ["n1"]

    def __init__(self):
        name = f"units{os.getpid()}"
        self.command = [str(TESTS / "testbeds" / "vmlab"), "--lab", name]
        self.share = pathlib.Path(os.environ.get("VMLAB_STATE", "/run/vmlab"), name, "share")

    def vmlab(self, *words, check=True):
        result = subprocess.run([*self.command, *words], stdin=subprocess.DEVNULL, stdout=subprocess.PIPE,
                                stderr=subprocess.STDOUT, text=True, timeout=2 * PATIENCE)
        if check and result.returncode != 0:
            raise LabError(f"{words[-1]}\nexited with {result.returncode}:\n{result.stdout[-3000:]}")
        return result

    def boot(self):
        self.vmlab("up", "1", "--systemd", "--mem", "768M", "--on-reset", "off", "--timeout", str(PATIENCE))
        for directory in ("bin", "units"):
            (self.share / directory).mkdir()
        for program in PROGRAMS:
            shutil.copy(f"{binaries()}/{program}", self.share / "bin", follow_symlinks=False)
        for name, text in FILES.items():
            (self.share / "units" / name).write_text(text)
        (self.share / "corosync.conf").write_text(COROSYNC_CONF)
        self.shell(PREPARE)

    def shell(self, script, check=True):
        return self.vmlab("exec", "n1", "--", "bash", "-ec", f"PATH=/opt/bin:$PATH\n{script}", check=check)

    def show(self, unit, field):
        return self.shell(f"systemctl show --value --property={field} {unit}").stdout.strip()

    def wait_unit(self, unit, field, value):
        wait_for(lambda: self.show(unit, field) == value, PATIENCE, f"{unit} has {field}={value}", every=0.5)

    def load(self, *lines):
        self.shell("crm -F configure load update - <<'END'\n" + "\n".join(lines) + "\nEND")

    def idle(self):
        self.shell(f"crm_resource --wait --timeout={PATIENCE}s")

    def view(self):
        return View(self.shell("crm_mon -1 --output-as=xml").stdout)

    def logged(self, pattern, since=0):
        return wait_for(lambda: re.search(pattern, self.log()[since:], re.M), PATIENCE, f"a log line like {pattern}", every=0.2)

    def running(self):
        return True

    def log(self, _node="n1", program="systole"):
        with contextlib.suppress(FileNotFoundError):
            return (self.share / f"{program}.log").read_text(errors="replace")
        return ""


def starts_every_kind(suite, guest):
    with suite.step("systoled is a Type=notify service: its API answers once systemctl start has returned"):
        guest.shell("systemctl start systole; crm_resource --list-standards | grep -x systemd")
        guest.wait_unit("systole", "StatusText", "1 member, with quorum, DC n1")
    with suite.step("crm lists and describes units, and refuses one that does not exist"):
        listed = guest.shell("crm ra list systemd").stdout.split()
        expect({"web", "worker@", "tick.timer", "echo.socket", "srv-data.mount"} <= set(listed), listed)
        expect("The web shop" in guest.shell("crm ra info systemd:web").stdout, "crm ra info has no description")
        refused = guest.shell("crm configure primitive typo systemd:wbe", check=False)
        expect(refused.returncode != 0 and "wbe" in refused.stdout, refused.stdout)
    with suite.step("a service, a template instance, a timer, a socket and a mount start, without a D-Bus daemon"):
        agents = {name: f"systemd:{unit}" for name, unit in UNITS.items()} | {"web": "service:web"}
        guest.load("property stonith-enabled=false", f"op_defaults timeout={PATIENCE}s",
                   *(f"primitive {name} {agent} op monitor interval=1h" for name, agent in agents.items()))
        guest.idle()
        view = guest.view()
        expect(all(view.running_on(name) == ["n1"] for name in UNITS) and not view.failures, guest.shell("crm_mon -1").stdout)
        states = guest.shell("systemctl is-active " + " ".join(UNITS.values())).stdout.split()
        expect(states == ["active"] * len(UNITS), states)
        expect(guest.show("web", "Restart") == "no", "systemd would restart web behind the cluster's back")


def seconds_of(clock):
    hours, minutes, seconds = clock.split(":")
    return 3600 * int(hours) + 60 * int(minutes) + float(seconds)


def notices_death(suite, guest, when):
    with suite.step(f"a unit that dies {when} is recovered long before its hourly monitor"):
        since = len(guest.log())
        died = guest.shell("pid=$(systemctl show --value -p MainPID web); date +%T.%N; kill -KILL $pid").stdout
        found = guest.logged(r"(\d+:\d+:[\d.]+) .*monitor of web on n1 failed", since)
        stopped = guest.logged(r"(\d+:\d+:[\d.]+) .*stop of web on n1: rc 0", since)
        guest.logged("start of web on n1: rc 0", since)
        print(f"     noticed after {seconds_of(found[1]) - seconds_of(died):.2f} s, "
              f"stopped after {seconds_of(stopped[1]) - seconds_of(died):.2f} s")
        guest.shell("crm_resource --cleanup -r web")
        guest.idle()


def survives_reloads(suite, guest):
    disturb = "systemctl daemon-reload; systemctl restart dbus; systemctl daemon-reexec; systemctl is-system-running || true"
    with suite.step("a start waits for its job through daemon-reload, a D-Bus restart and daemon-reexec"):
        guest.load("primitive gated systemd:gated op monitor interval=1h")
        guest.wait_unit("gated", "SubState", "start-pre")
        guest.shell(disturb)
        expect("start of gated on n1" not in guest.log(), "the start ended before its job")
        guest.shell("touch /run/gate")
        guest.logged("start of gated on n1: rc 0")
    with suite.step("so does a stop, and it removes the drop-in"):
        guest.shell("crm_resource -r gated --meta -p target-role -v Stopped")
        guest.wait_unit("gated", "SubState", "stop")
        guest.shell(disturb)
        expect("stop of gated on n1" not in guest.log(), "the stop ended before its job")
        guest.shell("touch /run/gate")
        guest.logged("stop of gated on n1: rc 0")
        expect(guest.show("gated", "DropInPaths") == "", "the drop-in is still there")
        expect(not guest.view().failures, guest.shell("crm_mon -1").stdout)


def reloads_and_logs(suite, guest):
    with suite.step("crm resource reload reloads a unit, and fails if the unit cannot reload or its reload fails"):
        guest.shell("crm resource reload web")
        for command, reason in (("touch /run/typo; crm resource reload web", 'has the result "failed"'),
                                ("rm /run/typo; crm resource reload worker", "not applicable")):
            done = guest.shell(command, check=False)
            expect(done.returncode == 1 and reason in done.stdout, done.stdout)
        expect(not guest.view().failures and guest.show("web", "ActiveState") == "active", guest.shell("crm_mon -1").stdout)
    with suite.step("crm resource logs joins the unit's lines in the journal with the cluster's in its file"):
        said = guest.shell("journalctl --sync; crm resource logs web").stdout
        expect(re.search("asked to reload web.*: reading the files.*was reloaded", said, re.S) and "worker" not in said, said)
    with suite.step("so it does if the daemon logs to the journal"):
        restart = f"systemctl daemon-reload; systemctl restart systole; crm cluster wait_for_startup {PATIENCE}s"
        drop_in = "/etc/systemd/system/systole.service.d"
        guest.shell(f"mkdir {drop_in}; printf '[Service]\\nEnvironment=\\n' >{drop_in}/journal.conf; {restart}")
        guest.idle()
        said = guest.shell("since=$(date +%s); crm resource reload web >/dev/null; journalctl --sync\n"
                           "crm resource logs web --since @$since").stdout
        expect(re.search("asked to reload web.*: reading the files.*was reloaded", said, re.S), said)
        expect(said.count("reading the files") == 1 and "WARNING" not in said, said)
        expect((last := guest.shell("crm resource logs web -n 2 --since -1h").stdout).splitlines() == said.splitlines()[-2:], last)
        guest.shell(f"rm -r {drop_in}; {restart}")
        guest.idle()


def reports_bad_units(suite, guest):
    with suite.step("missing and masked units are not installed, and a failed start says why"):
        guest.load("primitive missing systemd:missing", "primitive hidden systemd:hidden", "primitive broken systemd:broken")
        guest.idle()
        for line in ("monitor of missing on n1 failed: rc 5 missing.service is not installed",
                     "monitor of hidden on n1 failed: rc 5 hidden.service is masked",
                     'start of broken on n1 failed: rc 1 .*"exit-code"', "stop of broken on n1: rc 0"):
            guest.logged(line)
        expect(not re.search("stop of (missing|hidden)", guest.log()), "a unit that cannot be loaded was stopped")
    with suite.step("crm_resource --force-* operates a unit; one whose process outlasts systemd's timeout is not stopped"):
        guest.load("primitive stubborn systemd:stubborn meta target-role=Stopped is-managed=false")
        guest.idle()

        def force(action):
            return guest.shell(f"crm_resource -r stubborn --force-{action}", check=False).returncode
        codes = [force("check"), force("start"), force("check")]
        expect(codes == [7, 0, 0], codes)
        pid = guest.show("stubborn", "MainPID")
        expect(force("stop --timeout=8s") != 0, "the stop succeeded although the process lives")
        guest.wait_unit("stubborn", "ActiveState", "failed")
        expect(force("check") == 1, "a unit with a live process is reported as not running")
        guest.shell(f"kill -KILL {pid}")
        expect(force("stop") == 0, "the stop fails although the process is gone")


def expect_stopped_by_cluster(guest, since):
    guest.logged("notice: ended$", since)
    log = guest.log()[since:]
    expect(all(f"stop of {name} on n1: rc 0" in log for name in UNITS) and "failed" not in log, log)


def stops_in_order(suite, guest):
    with suite.step("systemctl stop systole stops the cluster's units, although they are ordered before it"):
        guest.shell("crm -F configure delete missing hidden broken stubborn gated")
        guest.idle()
        since = len(guest.log())
        guest.shell(f"timeout {PATIENCE // 2} systemctl stop systole")
        expect_stopped_by_cluster(guest, since)
        expect(guest.show("web", "Restart") == "always", "web has not got its own settings back")
    with suite.step("at host shutdown the cluster stops its units in its own order, before systemd does"):
        # The cluster finds web running. It has to outlast gated, whose stop waits for the gate.
        guest.shell("systemctl start web systole; crm cluster wait_for_startup 200s")
        guest.load("primitive gated systemd:gated op monitor interval=1h",
                   *(f"order {name}-first Optional: {name} gated" for name in UNITS))
        guest.shell("touch /run/gate")
        guest.idle()
        since = len(guest.log())
        guest.shell("systemctl --no-block start poweroff.target --job-mode=replace-irreversibly")
        guest.wait_unit("gated", "SubState", "stop")
        states = guest.shell("systemctl is-active " + " ".join(UNITS.values()), check=False).stdout.split()
        expect(states == ["active"] * len(UNITS), states)
        guest.shell("touch /run/gate", check=False)
        expect_stopped_by_cluster(guest, since)


def units(suite):
    if os.geteuid() != 0:
        suite.skip("systemd units", "virtual machines need root")
        return
    guest = suite.lab = Guest()
    try:
        with suite.step("a guest boots with systemd"):
            guest.boot()
        starts_every_kind(suite, guest)
        reloads_and_logs(suite, guest)
        notices_death(suite, guest, "of SIGKILL")
        survives_reloads(suite, guest)
        notices_death(suite, guest, "after a daemon-reexec")
        reports_bad_units(suite, guest)
        stops_in_order(suite, guest)
    finally:
        suite.lab = None
        guest.vmlab("down")


if __name__ == "__main__":
    main("systemd-units", units)

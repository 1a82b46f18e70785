"""A cluster of guests that have a watchdog."""
import concurrent.futures
import os
import pathlib
import shutil
import time

from lab.cluster_view import View
from lab.harness import binaries, expect, wait_for
from lab.paths import ROOT, TESTBEDS

from .servers import PATIENCE, run

SHARE = "/run/vmlab/share"
PROGRAMS = ("systoled", "systole-execd", "systole-unit", "systole-keygen", "systole-fence-glue", "systole", "crm", "crm_mon",
            "crm_attribute", "crm_resource", "cibadmin", "stonith_admin")
HARDWARE_TIMEOUT = 10  # Guests stall for seconds on a busy machine.
WITH_WATCHDOG = f"SBD_WATCHDOG_DEV=/dev/watchdog SBD_WATCHDOG_TIMEOUT={HARDWARE_TIMEOUT}"
# While the service runs it makes directories on this machine, which stamps them with one clock for all guests.
AGENT = f"""#!/bin/sh
case $1 in
  meta-data) echo '<resource-agent name="Ticker"><parameters/><actions><action name="monitor"/></actions></resource-agent>' ;;
  start) ticks=$(mktemp -d {SHARE}/ticks/XXXXXX) && mkdir "$ticks/0" || exit 1
    setsid perl -e 'mkdir "$ARGV[0]/" . ++$n, 0755 and select undef, undef, undef, 0.1 while 1' "$ticks" >/dev/null 2>&1 &
    echo $! >/run/ticker ;;
  stop) [ ! -e /run/ticker ] || kill -KILL "$(cat /run/ticker)"; rm -f /run/ticker ;;
  monitor) [ -e /run/ticker ] || exit 7 ;;
esac
"""
PREPARE = f"""
mkdir -p /usr/local/lib/systole /usr/lib/ocf/resource.d/test /etc/corosync
cp -a {SHARE}/bin /usr/local/lib/systole/
install {SHARE}/Ticker /usr/lib/ocf/resource.d/test/
install -m 400 {SHARE}/authkey /etc/corosync/
cp {SHARE}/corosync.conf /etc/corosync/
rm -rf /var/lib/systole
getent group haclient || groupadd --system haclient
getent passwd hacluster || useradd --system --gid haclient hacluster
"""
USELESS_SOFTDOG = "rmmod softdog; modprobe softdog nowayout=0 soft_noboot=1"
RESET_BY_SYSTOLE = "the watchdog has not reset this host"  # On the console.


class Guests:
    """A cluster of guests that stay off after a reset. Suite.show_logs() uses names, running() and log()."""

    def __init__(self, count, timers="token: 6000"):
        self.timers = timers
        self.names = [f"n{number}" for number in range(1, count + 1)]
        name = f"watchdog{os.getpid()}"
        self.command = [TESTBEDS / "vmlab", "--lab", name]
        self.share = pathlib.Path(os.environ.get("VMLAB_STATE", "/run/vmlab"), name, "share")

    def vmlab(self, *words, **options):
        return run(*self.command, *words, **options)

    def boot(self, *options):
        self.vmlab("up", len(self.names), "--mem", "512M", "--on-reset", "off", "--timeout", PATIENCE, *options, timeout=None)
        for directory in ("bin", "ticks"):
            (self.share / directory).mkdir()
        for program in PROGRAMS:
            source = pathlib.Path(binaries(), program)
            if source.is_symlink():
                shutil.copy(source, self.share / "bin", follow_symlinks=False)
            else:  # Each boot copies them, which is slow in a guest.
                run("strip", "-o", self.share / "bin" / program, source)
        nodes = "".join(f" node {{\n  name: {n}\n  nodeid: {n[1:]}\n  ring0_addr: 10.77.0.1{n[1:]}\n }}\n" for n in self.names)
        (self.share / "corosync.conf").write_text(
            f"totem {{\n version: 2\n cluster_name: dogs\n {self.timers}\n}}\n"
            f"quorum {{\n provider: corosync_votequorum\n two_node: {int(len(self.names) == 2)}\n}}\nnodelist {{\n{nodes}}}\n")
        (self.share / "authkey").write_bytes(os.urandom(256))
        (self.share / "Ticker").write_text(AGENT)
        unit = (ROOT / "packaging/systemd/systole.service.in").read_text()
        (self.share / "systole.service").write_text(
            unit.replace("@PROGRAMS@", "/usr/local/lib/systole/bin").replace("@ENVIRONMENT@", "/etc/default"))
        self.on_each(PREPARE)

    def shell(self, name, script, check=True):
        return self.vmlab("exec", name, "--", "bash", "-ec", f"PATH=/usr/local/lib/systole/bin:$PATH\n{script}", check=check)

    def on_each(self, script):
        with concurrent.futures.ThreadPoolExecutor() as pool:
            list(pool.map(lambda name: self.shell(name, script), self.names))

    def start_daemon(self, name, settings=WITH_WATCHDOG):
        self.shell(name, f"{settings} SYSTOLE_LOG={SHARE}/{name}.log setsid systoled >/dev/null 2>&1 &")

    def signal(self, name, signal):
        self.shell(name, f"kill -{signal} $(cat /run/systole/systoled.pid)")

    def stop_daemon(self, name):
        self.signal(name, "TERM")
        self.shell(name, "while [ -e /run/systole/systoled.pid ]; do sleep 0.3; done")

    def power_on(self, name):
        self.vmlab("heal")
        self.vmlab("power", "on", name)
        wait_for(lambda: self.shell(name, ":", check=False).returncode == 0, PATIENCE, f"{name} has booted", every=1)
        self.shell(name, PREPARE)

    def is_on(self, name):
        return self.vmlab("status", name, check=False).returncode == 0

    def own_resets(self, name):
        """How often Systole has reset the guest because its watchdog had not."""
        return self.vmlab("console", name).stdout.count(RESET_BY_SYSTOLE)

    def other(self, name):
        return next(other for other in self.names if other != name)

    def wait_output(self, name, script, condition, what):
        def seen():
            output = self.shell(name, script, check=False).stdout
            return output if condition(output) else None
        return wait_for(seen, PATIENCE, what, every=0.7, last=lambda: self.shell(name, script, check=False).stdout)

    def wait_view(self, name, condition, what):
        return View(self.wait_output(name, "crm_mon -1 --output-as=xml", lambda xml: condition(View(xml)), what))

    def wait_armed(self, count):
        self.wait_output("n1", "cibadmin -Q -o status", lambda xml: xml.count('value="armed ') == count, f"{count} nodes are armed")

    def holder(self):
        view = self.wait_view("n1", lambda view: view.online == self.names and view.running_on("ticker"), "the service runs")
        return view.running_on("ticker")[0]

    def expect_takeover(self, victim, device):
        survivor = self.other(victim)
        self.wait_view(survivor, lambda view: view.running_on("ticker") not in ([], [victim]), "the service has moved")
        expect(not self.is_on(victim), f"{victim} was not reset")
        history = self.shell(survivor, f"stonith_admin --history {victim} --verbose; cat {SHARE}/{survivor}.log").stdout
        expect(any(f"of {victim}" in line and "succeeded" in line and device in line for line in history.splitlines()), history)
        self.expect_one_copy()

    def expect_one_copy(self):
        stamps = [[tick.stat().st_mtime for tick in copy.iterdir()] for copy in (self.share / "ticks").iterdir()]
        spans = sorted((min(times), max(times)) for times in stamps if times)
        expect(len(spans) > 1 and all(a[1] < b[0] for a, b in zip(spans, spans[1:])), f"times of the service's copies: {spans}")

    def expect_no_reset(self):
        time.sleep(HARDWARE_TIMEOUT + 2)
        expect(all(self.is_on(name) for name in self.names), "a node was reset")

    def running(self):
        return True

    def log(self, name, program):
        path = self.share / f"{name}.log"
        return path.read_text(errors="replace") if program == "systole" and path.exists() else ""

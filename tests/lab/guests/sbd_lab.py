"""Virtual machines with softdog and up to three SBD disks, whose paths can fail or hang on each of them."""
import concurrent.futures
import contextlib
import dataclasses
import os
import pathlib
import shutil
import time

from lab.harness import binaries, expect, wait_for
from lab.paths import TESTBEDS

from .servers import PATIENCE, run
from .watchdog import PROGRAMS, SHARE, Guests

# Guests stall for seconds on a busy machine. With these, a node outlives the loss of its disks on either provider.
TOKEN, WATCHDOG, MSGWAIT, MSGWAIT_OVER_COROSYNC = 4000, 8, 24, 33
SECTORS = 8192  # Of each disk. All three lie on the guests' shared one.
# While the service runs it makes directories on this machine, which stamps them with one clock for all guests.
AGENT = f"""#!/bin/sh
case $1 in
  meta-data) echo '<resource-agent name="Ticker"><parameters/><actions><action name="monitor"/></actions></resource-agent>' ;;
  start) ticks=$(mktemp -d {SHARE}/ticks/XXXXXX) && mkdir "$ticks/0" || exit 1
    setsid perl -e 'mkdir "$ARGV[0]/" . ++$n, 0755 and select undef, undef, undef, 0.2 while 1' "$ticks" >/dev/null 2>&1 &
    echo $! >/run/ticker ;;
  stop) [ ! -e /run/stuck ] || exit 1
    [ ! -e /run/ticker ] || kill -KILL "$(cat /run/ticker)"; rm -f /run/ticker ;;
  monitor) [ -e /run/ticker ] || exit 7; [ ! -e /run/stuck ] ;;
esac
"""
PREPARE = f"""
mkdir -p /usr/local/lib/systole /usr/lib/ocf/resource.d/test /etc/corosync
ln -sfn {SHARE}/bin /usr/local/lib/systole/bin
install {SHARE}/Ticker /usr/lib/ocf/resource.d/test/
rm -rf /var/lib/systole /etc/corosync/corosync.conf
getent group haclient || groupadd --system haclient
getent passwd hacluster || useradd --system --gid haclient hacluster
modprobe dm_mod
for disk in 0 1 2; do
  dmsetup --noudevsync create sbd$disk --table "0 {SECTORS} linear /dev/ubdb $((disk * {SECTORS}))"
done
dmsetup mknodes
"""


@dataclasses.dataclass(frozen=True)
class Shape:
    nodes: int
    disks: int
    with_sbd: str = ""  # On this node Debian's sbd reads the slots.
    corosync: bool = False

    def __str__(self):
        return (f"{self.nodes} nodes, {self.disks} disk{'s' * (self.disks > 1)}" + ", over Corosync" * self.corosync +
                (f", sbd on {self.with_sbd}" if self.with_sbd else ""))


class SbdGuests(Guests):
    def __init__(self, shape, label):
        super().__init__(shape.nodes)
        self.shape = shape
        self.command[-1] = f"sbd{label}{os.getpid()}"
        self.share = self.share.parents[1] / self.command[-1] / "share"
        self.disks = [f"/dev/mapper/sbd{number}" for number in range(shape.disks)]
        self.msgwait = MSGWAIT_OVER_COROSYNC if shape.corosync else MSGWAIT

    def boot(self, *options):
        self.vmlab("up", len(self.names), "--mem", "320M", "--on-reset", "off", "--shared-disk", "16M", "--timeout", PATIENCE,
                   *options, timeout=None)
        for directory in ("bin", "ticks"):
            (self.share / directory).mkdir()
        for program in PROGRAMS:
            if (source := pathlib.Path(binaries(), program)).exists():
                shutil.copy(source, self.share / "bin", follow_symlinks=False)
        (self.share / "Ticker").write_text(AGENT)
        self.on_each(PREPARE)

    def form(self):
        """Debian's sbd formats the disks, and the nodes run the service."""
        nodes = "".join(f" node {{\n  name: {n}\n  nodeid: {n[1:]}\n  ring0_addr: 10.77.0.1{n[1:]}\n }}\n" for n in self.names)
        provider = "systole {\n provider: corosync\n}\n" if self.shape.corosync else ""
        (self.share / "corosync.conf").write_text(
            f"totem {{\n version: 2\n cluster_name: disks\n token: {TOKEN}\n token_coefficient: 0\n"
            + " transport: udpu\n" * self.shape.corosync + f"}}\n{provider}"
            f"quorum {{\n provider: corosync_votequorum\n two_node: {int(len(self.names) == 2)}\n}}\nnodelist {{\n{nodes}}}\n")
        (self.share / "authkey").write_bytes(os.urandom(256))
        self.shell("n1", f"sbd {self.sbd_options()} -1 {WATCHDOG} -4 {self.msgwait} create")
        self.each(self.start_stack, self.names)
        self.settle()

    def sbd_options(self):
        return " ".join(f"-d {disk}" for disk in self.disks)

    @staticmethod
    def each(action, names):
        with concurrent.futures.ThreadPoolExecutor() as pool:
            list(pool.map(action, names))

    def start_stack(self, name):
        self.shell(name, f"install -m 400 {SHARE}/authkey /etc/corosync/; cp {SHARE}/corosync.conf /etc/corosync/")
        if self.shape.corosync:
            self.shell(name, "mkdir -p /var/lib/corosync; corosync >/dev/null 2>&1")
        if name == self.shape.with_sbd:
            self.shell(name, f"SBD_PACEMAKER=no SBD_SYNC_RESOURCE_STARTUP=no sbd {self.sbd_options()} -p /run/sbd.pid watch "
                             ">/dev/null 2>&1")
        self.start_daemon(name)

    def start_daemon(self, name, settings=""):
        variable = "SBD_DEVICE" if name == self.shape.with_sbd else "SYSTOLE_SBD_DEVICE"
        super().start_daemon(name, f"SBD_WATCHDOG_DEV=/dev/watchdog {variable}='{';'.join(self.disks)}' {settings}")

    def set_paths(self, name, state, disks=None):
        """`state`: works, fails or hangs."""
        script = ""
        for number in range(self.shape.disks) if disks is None else disks:
            target = "error" if state == "fails" else f"linear /dev/ubdb {number * SECTORS}"
            script += (f"dmsetup --noudevsync suspend --nolockfs sbd{number}\n" if state == "hangs" else
                       f"dmsetup reload sbd{number} --table '0 {SECTORS} {target}'; dmsetup --noudevsync resume sbd{number}\n")
        self.shell(name, script or ":", check=False)

    def living(self):
        return [name for name in self.names if self.is_on(name)]

    def copies(self):
        """The first and the last tick of each copy of the service, oldest first."""
        stamps = [[tick.stat().st_mtime for tick in copy.iterdir()] for copy in (self.share / "ticks").iterdir()]
        return sorted((min(times), max(times)) for times in stamps if times)

    def expect_never_twice(self):
        spans = self.copies()
        expect(all(a[1] < b[0] for a, b in zip(spans, spans[1:])), f"the service has run twice; its copies ticked in {spans}")

    def wait_new_copy(self, count):
        wait_for(lambda: len(self.copies()) > count, PATIENCE, "the service starts elsewhere", every=1)

    def revive(self, name):
        """Whatever has ended on the node runs again."""
        if not self.is_on(name):
            self.vmlab("power", "on", name)
            wait_for(lambda: self.shell(name, ":", check=False).returncode == 0, PATIENCE, f"{name} has booted", every=1)
            self.shell(name, PREPARE)
            self.start_stack(name)
        elif self.shell(name, "pgrep -x systoled", check=False).returncode == 1:  # Otherwise it has just been reset.
            self.start_daemon(name)

    def is_whole(self):
        """The guests keep nothing through a reset, so the configuration may have to be loaded again."""
        self.each(self.revive, self.names)
        done = self.shell("n1", f"""
            crm_mon -1 | grep -q 'Online: . {' '.join(self.names)} '
            cibadmin -Q -o resources | grep -q ticker || crm configure load update - <<'END'
primitive ticker ocf:test:Ticker op monitor interval=3s timeout=100s meta resource-stickiness=100
primitive pill stonith:sbd
op_defaults timeout=100s
property stonith-timeout=120s
END
            cib=$(cibadmin -Q)
            if grep -q 'fail-count-\\|stop-failure-' <<<"$cib"; then
              for node in {' '.join(self.names)}; do crm_attribute -N $node -l forever -n stop-failure-ticker -D; done
              crm_resource --cleanup; exit 1
            fi
            [ $(grep -o 'state=&quot;ok&quot;' <<<"$cib" | wc -l) = {len(self.names) * len(self.disks)} ]
            crm_resource --locate -r ticker | grep -q 'running on'""", check=False)
        return done.returncode == 0

    def settle(self):
        """An order of a cancelled fencing may still reset a node, so the cluster must be whole twice."""
        def twice():
            return self.is_whole() and not time.sleep(WATCHDOG) and len(self.living()) == len(self.names) and self.is_whole()
        wait_for(twice, 2 * PATIENCE, "the cluster is whole", every=2)

    def repair(self):
        self.vmlab("heal")
        self.each(lambda name: self.set_paths(name, "works"), self.living())
        self.settle()

    def move_to(self, name):
        if self.holder() != name:
            self.shell("n1", f"crm_resource --move -r ticker -N {name}")
            self.wait_view("n1", lambda view: view.running_on("ticker") == [name], f"the service runs on {name}")
            self.shell("n1", "crm_resource --clear -r ticker")


def install():
    run(TESTBEDS / "install-packages", "sbd", "fence-agents", "dmsetup", "procps", timeout=None)


@contextlib.contextmanager
def sbd_guests(suite, shape, label, *options):
    lab = SbdGuests(shape, label)
    try:
        with suite.step(f"guests boot: {shape}"):
            lab.boot(*options)
        suite.lab = lab
        yield lab
    finally:
        suite.lab = None
        lab.vmlab("down")

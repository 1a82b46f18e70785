"""Debian 13 with its SELinux policy: as a directory, and as guests in QEMU that enforce it and have an IPMI controller each."""
import contextlib
import os
import pathlib
import shlex
import shutil
import subprocess
import tempfile

from lab import invariants, packages, releases
from lab.client import LabError
from lab.cluster_view import wait_for
from lab.guests.servers import NETWORK, Servers, run
from lab.paths import TESTBEDS

PATIENCE = 600  # Seconds. QEMU emulates the processor.
SOFTWARE = """auditd curl dbus iproute2 libnl-genl-3-200 libpam-runtime linux-image-cloud-amd64 nginx openssh-server
    policycoreutils procps resource-agents selinux-policy-default systemd-sysv udev""".split()
# The policy's modules for that software. With the other 280, a guest needs minutes for each change of the policy.
MODULES = "apache apt base corosync getty hostname mta netutils pacemaker shutdown ssh unconfined unprivuser xdg xserver".split()
PREPARE = f"""
semodule --noreload $(semodule --list-modules | grep -vxE '{"|".join(MODULES)}' | sed 's/^/--disable=/')
cat >/etc/systemd/system/address.service <<'UNIT'
[Service]
Type=oneshot
ExecStart=/bin/sh -c 'ip link set eth0 up && ip address add {NETWORK}1$$(echo %H | tr -d n)/24 dev eth0'
[Install]
WantedBy=multi-user.target
UNIT
systemctl --quiet enable address.service
systemctl --quiet disable nginx.service
systemctl --quiet mask timers.target getty.target e2scrub_reap.service ldconfig.service systemd-logind.service
mkdir -p /etc/systemd/system-generators; ln -s /dev/null /etc/systemd/system-generators/systemd-ssh-generator
sed -i /pam_systemd/d /etc/pam.d/common-session
rm -f /.autorelabel /etc/hostname /etc/resolv.conf /var/lib/man-db/auto-update
printf '127.0.0.1 localhost\\n{NETWORK}11 n1\\n{NETWORK}12 n2\\n' >/etc/hosts
setfiles -F -m -e /proc -e /sys -e /dev -e /run /etc/selinux/default/contexts/files/file_contexts /
"""
# Only the names of Red Hat's types, in place of the reference policy's modules. It shows which block applies, and no more.
RED_HAT_TYPES = "(type cluster_t)" + "".join(
    f"(type {name}) (roletype object_r {name}) (typeattributeset file_type ({name}))"
    for name in ("cluster_exec_t", "cluster_var_lib_t", "cluster_var_run_t", "cluster_unit_file_t"))
# power on|off|status NODE, for the BMCs. A guest that is off stays off.
POWER = """#!/bin/sh
pid=$(cat "${0%/*}/$2.pid")
case $1 in
  status) if grep -qs qemu "/proc/$pid/cmdline"; then echo on; else echo off; fi ;;
  off) kill -KILL "$pid" ;;
  *) exit 1 ;;
esac
"""


def in_root(root, script, **options):
    return run(TESTBEDS / "debian-root", releases.TRIXIE, root, "sh", "-ec", script, timeout=None, **options)


@contextlib.contextmanager
def debian_with(files):
    """A new copy of the system, with `files` in /root."""
    original = pathlib.Path(packages.cache_directory()).with_name("selinux-root")
    in_root(original, f"wanted='{' '.join(SOFTWARE)}'; dpkg --status $wanted >/dev/null 2>&1 && exit\n"
                      "apt-get update; DEBIAN_FRONTEND=noninteractive apt-get install -y --no-install-recommends $wanted\n"
                      "apt-get clean")
    with tempfile.TemporaryDirectory(prefix="systole-selinux-") as directory:
        root = pathlib.Path(directory, "root")
        run("cp", "--archive", original, root)
        for file in files:
            shutil.copy(file, root / "root")
        yield root


class Guests(Servers):
    """n1 and n2, on a bridge in a network namespace of their own. Commands reach them by ssh, as an administrator's do."""

    def __init__(self, directory):
        super().__init__(2, directory)
        self.directory, self.namespace, self.machines = directory, f"selinux{os.getpid()}", []
        self.beside = ["ip", "netns", "exec", self.namespace]

    def start(self, root):
        run(TESTBEDS / "install-packages", "qemu-system-x86", "e2fsprogs", "openssh-client", timeout=None)
        run("ssh-keygen", "-q", "-t", "ed25519", "-N", "", "-f", self.directory / "key")
        run("install", "-D", self.directory / "key.pub", root / "root/.ssh/authorized_keys")
        (self.directory / "known_hosts").write_text("* " + (root / "etc/ssh/ssh_host_ed25519_key.pub").read_text())
        in_root(root, PREPARE)
        run("mke2fs", "-q", "-t", "ext4", "-d", root, self.directory / "disk", "2G")
        run("ip", "netns", "add", self.namespace)
        self.shell("host", "ip link set lo up; ip link add br0 up type bridge\n"
                           f"for host in 1 201 202; do ip address add {NETWORK}$host/24 dev br0; done")
        for name in self.names:
            self.shell("host", f"ip tuntap add {name} mode tap; ip link set {name} master br0 up")
            self.power_on(name, root)
        power = self.directory / "power"
        power.write_text(POWER)
        power.chmod(0o755)
        run(TESTBEDS / "ipmi-bmc", "start", "--dir", self.bmc_directory, "--netns", self.namespace, "--command", power,
            *(f"{name}={self.bmc(name)}" for name in self.names))
        for name in self.names:
            wait_for(lambda: self.succeeds(name, "true"), PATIENCE, f"ssh to {name}", every=3,
                     last=lambda: (self.directory / f"{name}.console").read_text(errors="replace")[-3000:])

    def power_on(self, name, root):
        kernel = ("root=/dev/vda rw console=ttyS0 quiet mitigations=off net.ifnames=0 security=selinux enforcing=1 audit=1 "
                  f"audit_backlog_limit=8192 systemd.hostname={name} systemd.default_timeout_start_sec={PATIENCE}")
        # The policy lets the daemon write to no file that outlasts the guest, so a violation goes through its log to the console.
        kernel += (f" systemd.setenv={invariants.VARIABLE}=/dev/null"
                   " systemd.journald.forward_to_console=1 systemd.journald.max_level_console=crit")
        self.machines.append(subprocess.Popen([
            *self.beside, "qemu-system-x86_64", "-nodefaults", "-display", "none", "-no-reboot", "-m", "1024",
            "-serial", f"file:{self.directory}/{name}.console", "-kernel", root / "vmlinuz", "-initrd", root / "initrd.img",
            "-append", kernel, "-drive", f"file={self.directory}/disk,format=raw,if=virtio,snapshot=on",
            "-device", "virtio-rng-pci", "-netdev", f"tap,id=link,ifname={name},script=no,downscript=no",
            "-device", f"virtio-net-pci,netdev=link,mac=52:54:77:00:00:0{name[1:]},romfile="], stdin=subprocess.DEVNULL))
        (self.directory / f"{name}.pid").write_text(str(self.machines[-1].pid))

    def shell(self, name, script, check=True, timeout=PATIENCE):
        if name == "host":
            return run(*self.beside, "bash", "-ec", script, check=check, timeout=timeout)
        options = {"UserKnownHostsFile": self.directory / "known_hosts", "BatchMode": "yes", "ConnectTimeout": 60,
                   "ControlMaster": "auto", "ControlPath": self.directory / f"{name}.ssh", "ControlPersist": PATIENCE}
        return run(*self.beside, "ssh", "-F", "none", "-i", self.directory / "key", *(f"-o{k}={v}" for k, v in options.items()),
                   f"root@{NETWORK}1{name[1:]}", f"set -e\n{script}", check=check, timeout=timeout)

    def stop(self):
        run(TESTBEDS / "ipmi-bmc", "stop", "--dir", self.bmc_directory, check=False)
        for name in self.names:
            run("ssh", "-F", "none", "-O", "exit", "-S", self.directory / f"{name}.ssh", name, check=False)
        for machine in self.machines:
            machine.kill()
            machine.wait()
        run("ip", "netns", "delete", self.namespace, check=False)
        if violations := invariants.collect(self.directory / f"{name}.console" for name in self.names):
            raise LabError("\n".join(violations))

    def denials(self, name):
        """What the kernel, systemd and D-Bus have denied since the boot."""
        return self.output(name, "grep -aE 'avc: +denied|SELINUX_ERR' /var/log/audit/audit.log || [ $? = 1 ]").splitlines()

    def domains(self, name, program):
        """The SELinux types of the processes of that name."""
        return {label.split(":")[2] for label in self.output(name, f"ps -o label= -C {shlex.quote(program)}").split()}

    def log(self, name, program):
        if program == "corosync":  # There is none, and the denials tell more.
            return self.shell(name, "grep -a denied /var/log/audit/audit.log", check=False).stdout
        return super().log(name, program)


@contextlib.contextmanager
def guests(suite, files):
    with debian_with(files) as root:
        lab = Guests(root.parent)
        try:
            with suite.step("two guests boot Debian 13, and SELinux enforces"):
                lab.start(root)
                lab.on_each(lab.names, '[ "$(getenforce)" = Enforcing ]; systemctl start auditd')
            suite.lab = lab
            yield lab
        finally:
            suite.lab = None
            lab.stop()

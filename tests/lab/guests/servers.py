"""Virtual Debian servers with systemd, root ssh between them and an IPMI controller each (tests/testbeds)."""
import concurrent.futures
import contextlib
import os
import pathlib
import shlex
import shutil
import subprocess
import tempfile

from lab.client import LabError
from lab.cluster_view import View, wait_for
from lab.paths import ROOT, TESTBEDS

NETWORK = "10.77.0."
PATIENCE = 240  # Seconds. Guests are slow, and slower on a busy machine.

# A guest starts as a copy of this machine. This makes it a server that has never been in a cluster and has no package mirror.
PREPARE = """
mount --make-rshared /  # systemd leaves this out if it finds the marks of a container in the root.
mount -t tmpfs -o mode=700 tmpfs /root
rm -rf /usr/sbin/policy-rc.d /var/lib/man-db/auto-update /etc/apt/sources.list /etc/apt/sources.list.d/*
echo 'APT::Get::Assume-Yes "true"; Dpkg::Use-Pty "false";' >/etc/apt/apt.conf.d/90unattended
present=$(dpkg-query -W -f '${db:Status-Status} ${Package}\\n' $UNWANTED 2>/dev/null | sed -n 's/^installed //p')
[ -z "$present" ] || apt-get purge -qq $present  # With what depends on them, such as booth and DLM.
rm -rf /var/lib/systole /var/lib/pacemaker /etc/corosync/authkey
install -d -m 700 /root/.ssh
install -m 600 /run/vmlab/share/key /root/.ssh/id_ed25519
cp /run/vmlab/share/key.pub /root/.ssh/authorized_keys
ssh-keygen -A
echo "n?,10.77.0.* $(cat /etc/ssh/ssh_host_ed25519_key.pub)" >/root/.ssh/known_hosts
find /run/vmlab/share/ -maxdepth 1 -name '*.deb' -exec cp {} /root/ ';'
systemctl start dbus ssh
"""
CLUSTER_PACKAGES = ("systole systole-compat systole-pacemaker systole-qnetd systole-remote crmsh ldirectord "
                    "pacemaker pacemaker-cli-utils pacemaker-common pacemaker-resource-agents")


def run(*command, check=True, timeout=PATIENCE, **options):
    """Runs a command on this machine; the result's stdout has its standard error too."""
    command = [str(word) for word in command]
    result = subprocess.run(command, stdin=subprocess.DEVNULL, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True,
                            timeout=timeout, **options)
    if check and result.returncode != 0:
        raise LabError(f"{shlex.join(command)} exited with {result.returncode}:\n{result.stdout[-3000:]}")
    return result


class Servers:
    """Guests n1, n2, …; the BMC of nK has the address 10.77.0.20K. Suite.show_logs() uses names, running() and log()."""

    def __init__(self, count, directory):
        self.names = [f"n{number}" for number in range(1, count + 1)]
        self.name = f"servers{os.getpid()}"
        self.bmc_directory = f"{directory}/bmc"
        self.vmlab_command = [str(TESTBEDS / "vmlab"), "--lab", self.name]

    def vmlab(self, *words, **options):
        return run(*self.vmlab_command, *words, **options)

    def boot(self, packages, hidden, keep_corosync, options=()):
        hide = [word for directory in hidden for word in ("--hide", directory)]
        self.vmlab("up", len(self.names), "--systemd", "--mem", "512M", "--timeout", PATIENCE, *hide, *options, timeout=None)
        share = pathlib.Path(os.environ.get("VMLAB_STATE", "/run/vmlab"), self.name, "share")
        for package in packages:
            shutil.copy(package, share)
        run("ssh-keygen", "-q", "-t", "ed25519", "-N", "", "-f", share / "key")
        run(TESTBEDS / "ipmi-bmc", "start", "--dir", self.bmc_directory, "--netns", f"vmlab-{self.name}",
            "--command", shlex.join(self.vmlab_command + ["power"]), *(f"{name}={self.bmc(name)}" for name in self.names))
        unwanted = CLUSTER_PACKAGES if keep_corosync else f"{CLUSTER_PACKAGES} corosync"
        self.on_each(self.names, f"UNWANTED='{unwanted}'\n{PREPARE}")

    def bmc(self, name):
        return f"{NETWORK}20{name[1:]}"

    def other(self, name):
        return next(other for other in self.names if other != name)

    def shell(self, name, script, check=True, timeout=PATIENCE):
        """Runs a script as root in /root of a guest, or beside the guests if `name` is "host"."""
        return self.vmlab("exec", name, "--", "bash", "-ec", script, check=check, timeout=timeout)

    def output(self, name, script):
        return self.shell(name, script).stdout.strip()

    def succeeds(self, name, script):
        return self.shell(name, script, check=False).returncode == 0

    def on_each(self, names, script, timeout=PATIENCE):
        with concurrent.futures.ThreadPoolExecutor() as pool:
            list(pool.map(lambda name: self.shell(name, script, timeout=timeout), names))

    def unit(self, name, unit, field):
        return self.output(name, f"systemctl show --value --property={field} {unit}")

    def wait(self, name, condition, what):
        """Waits until `condition(View)` holds as `name` sees the cluster, and returns that View."""
        def seen():
            view = View(self.shell(name, "systole crm_mon -1 --output-as=xml 2>/dev/null", check=False).stdout)
            return view if condition(view) else None
        return wait_for(seen, PATIENCE, what, every=1, last=lambda: self.shell(name, "systole crm_mon -1", check=False).stdout)

    def power_requests(self):
        """What the BMCs have carried out, as (node, "on" or "off" or "cycle")."""
        log = pathlib.Path(self.bmc_directory, "log")
        lines = log.read_text().splitlines() if log.exists() else []
        return [tuple(line.split()[1:3]) for line in lines if line.endswith(" rc=0")]

    def running(self):
        return True

    def log(self, name, program):
        return self.shell(name, f"journalctl --quiet --no-pager --lines=60 --unit={program}", check=False).stdout


@contextlib.contextmanager
def servers(suite, count, packages, keep_corosync=False, options=()):
    """Running servers with the files `packages` in /root. They see this checkout as an empty directory."""
    with tempfile.TemporaryDirectory(prefix="systole-servers-") as directory:
        lab = Servers(count, directory)
        try:
            with suite.step(f"Debian servers with systemd boot ({' '.join(lab.names)}), and cannot see the checkout"):
                lab.boot(packages, [ROOT], keep_corosync, options)
                if lab.succeeds("n1", f"test -e {shlex.quote(str(ROOT))}/dev"):
                    raise LabError(f"n1 sees {ROOT}")
            suite.lab = lab
            yield lab
        finally:
            suite.lab = None
            run(TESTBEDS / "ipmi-bmc", "stop", "--dir", lab.bmc_directory, check=False)
            lab.vmlab("down")

"""Two libvirt guests that run Systole, each on a hypervisor of its own. The hypervisors are the nodes of a lab in namespaces.

QEMU runs without KVM. A guest has Debian's kernel and keeps its files in memory, so it can be saved and migrated.
"""
import glob
import os
import pathlib
import re
import runpy
import shlex
import shutil
import subprocess

from lab.fencing.observer import WRITER
from lab.guests.servers import PATIENCE, run
from lab.harness import LabError, accounts, files, invariants, wait_for
from lab.paths import TESTBEDS
from storage_lab import LIBVIRTD

HYPERVISORS = {"hv1": "n1", "hv2": "n2"}  # Their names in the lab.
ADDRESSES = {"n1": "10.77.0.11", "n2": "10.77.0.12"}
HOSTS = "10.77.0.1 hv1\n10.77.0.2 hv2\n"
# The daemon looks for its fence plugins beside crm_attribute.
PROGRAMS = ["systoled", "systole", "systole-execd", "systole-fence-ipmi", "crm", "crm_attribute", "crm_mon"]
# The observer's file is behind a virtio port, and the daemon's log is the console. Port 7 runs the test's scripts.
INIT = f"""#!/bin/busybox sh
/bin/busybox --install -s /bin
export PATH={files.LAB_BIN}:/usr/sbin:/usr/bin:/bin HOME=/root
mkdir -p /proc /sys /dev /tmp /run/lab /run/systole /var/lib/systole /var/lib/pacemaker /var/log
chown hacluster:haclient /run/systole /var/lib/systole /var/lib/pacemaker
mount -t proc proc /proc; mount -t sysfs sys /sys; mount -t devtmpfs dev /dev; mkdir /dev/pts; mount -t devpts pts /dev/pts
for module in /modules/*; do insmod $module; done
hostname $node; ip link set lo up; ip addr add $address/24 dev eth0; ip link set eth0 up
until [ -e /dev/vport*p1 ]; do sleep 0.1; done
ln -s /dev/vport*p1 /run/lab/writes
{invariants.VARIABLE}=/dev/console systoled &
nc -ll -p 7 -e /serve &
while :; do wait; sleep 1; done
"""
SERVE = '#!/bin/sh\nsh -ec "$(cat)" 2>&1\nprintf "\\n%s" $?\n'
DOMAIN = """<domain type="qemu"><name>vm-{node}</name><memory unit="MiB">512</memory>
<os><type arch="x86_64" machine="pc">hvm</type><kernel>/run/lab/vmlinuz</kernel><initrd>/run/lab/initrd</initrd>
<cmdline>console=ttyS0 quiet mitigations=off cryptomgr.notests node={node} address={address}</cmdline></os>
<features><acpi/></features>
<devices><controller type="usb" model="none"/><memballoon model="none"/>
<rng model="virtio"><backend model="random">/dev/urandom</backend></rng>
<interface type="bridge"><source bridge="br0"/><model type="virtio"/><rom enabled="no"/></interface>
<serial type="file"><source path="/run/lab/{node}.log" append="on"/></serial>
<channel type="file"><source path="/run/lab/writes" append="on"/><target type="virtio" name="writes"/></channel>
</devices></domain>"""
# libvirt's hook records each end of a QEMU process, and how much the observer's file held by then.
HYPERVISOR = f"""
printf '{HOSTS}' >>/etc/hosts
address=$(ip -4 -o addr show eth0 | awk '{{print $4}}')
ip link add br0 address "$(cat /sys/class/net/eth0/address)" type bridge forward_delay 0
ip addr flush eth0; ip link set eth0 master br0; ip addr add "$address" dev br0; ip link set br0 up
mount -t tmpfs -o mode=700 tmpfs /root; cp -a /run/lab/ssh /root/.ssh
mkdir -p /run/sshd /etc/libvirt/hooks
/usr/sbin/sshd -f /dev/null -h /root/.ssh/host_key
printf '%s\\n' '#!/bin/sh' '[ $2 != stopped ] || echo $1 $(stat -c %s /run/lab/writes) >>/run/lab/ended' >/etc/libvirt/hooks/qemu
chmod +x /etc/libvirt/hooks/qemu
{LIBVIRTD}"""


def copy_into(root, *paths):
    """Copies files and directories of this machine to the same paths below `root`."""
    for path in paths:
        target = root / path.lstrip("/")
        target.parent.mkdir(parents=True, exist_ok=True)
        if os.path.isdir(path):
            shutil.copytree(path, target, ignore=shutil.ignore_patterns("config-*", "test"))
        else:
            shutil.copy2(path, target)


def copy_software(root, programs):
    """Debian's fence_virsh with its Python and ssh, Systole's programs, and the libraries of all these."""
    python = os.path.realpath("/usr/bin/python3").replace("/bin/", "/lib/")
    modules = [path for name in ("pexpect", "ptyprocess", "pycurl.*.so")
               for path in glob.glob(f"/usr/lib/python3/dist-packages/{name}")]
    copy_into(root, "/bin/busybox", "/usr/bin/ssh", "/usr/bin/python3", python, *modules)
    copy_into(root, "/usr/sbin/fence_virsh", "/usr/share/fence")
    run("/usr/bin/python3", "-m", "compileall", "-q", root / "usr/share/fence")
    ours = root / files.LAB_BIN.lstrip("/")
    ours.mkdir(parents=True)
    for name in PROGRAMS:
        shutil.copy2(f"{programs}/{name}", ours, follow_symlinks=False)
    needed = run("ldd", "/usr/bin/ssh", "/usr/bin/python3", *ours.iterdir(), *root.rglob("*.so")).stdout
    libraries = set(re.findall(r"(/\S+) \(0x", needed))
    systems = {path for path in libraries if path.startswith(("/lib", "/usr/lib"))}
    copy_into(root, *systems)
    for path in libraries - systems:  # The compiler's. The guest's loader searches only the system's directories.
        (root / "usr/lib").mkdir(exist_ok=True)
        run("strip", "-o", root / "usr/lib" / os.path.basename(path), path)


def copy_kernel(root, vmlinuz):
    vmlab = runpy.run_path(str(TESTBEDS / "vmlab"))
    vmlab["prepare_stock"]()
    stock = vmlab["STOCK"]
    shutil.copy(f"{stock}/vmlinuz", vmlinuz)
    needed = run("modprobe", "-d", stock, "-S", os.listdir(f"{stock}/lib/modules")[0], "--show-depends", "-a",
                 "virtio_pci", "virtio_net", "virtio_console", "virtio_rng").stdout
    (root / "modules").mkdir()
    for number, module in enumerate(dict.fromkeys(re.findall(r"^insmod (\S+)", needed, re.M))):
        shutil.copy(module, root / "modules" / f"{number:02}-{os.path.basename(module)}")


class Guests:
    """The cluster's nodes. Cluster and Suite take it in place of a Lab."""
    names = list(ADDRESSES)

    def __init__(self, lab):
        self.lab = lab
        lab.violation_files += [lab.shared(f"{node}.log") for node in self.names]

    def boot(self, make_key, key):
        """`make_key` is a script that creates the ssh key `key`. The guests get it, and the hypervisors accept it."""
        self.on("hv1", f"""mkdir -m 700 /run/lab/ssh; cd /run/lab/ssh
                           {make_key}
                           cp {key} id_ed25519; cp {key}.pub authorized_keys
                           ssh-keygen -q -t ed25519 -N '' -f host_key; echo "hv? $(cat host_key.pub)" >known_hosts""")
        self._make_image(key)
        pathlib.Path(self.lab.shared("ended")).touch()
        for hypervisor in HYPERVISORS:
            self.on(hypervisor, HYPERVISOR)
        for hypervisor, node in zip(HYPERVISORS, self.names):
            wait_for(lambda: self.on(hypervisor, "virsh domcapabilities --virttype qemu", False).stdout.strip(),
                     PATIENCE, "libvirt", 1)
            self.define(hypervisor, DOMAIN.format(node=node, address=ADDRESSES[node]))
            self.on(hypervisor, f"virsh start vm-{node}")

    def _make_image(self, key):
        shared = pathlib.Path(self.lab.shared(""))
        root = shared / "root"
        copy_software(root, self.lab.lab["bin"])
        copy_kernel(root, shared / "vmlinuz")
        nodes = [{"name": name, "id": number, "addresses": [ADDRESSES[name]]} for number, name in enumerate(self.names, 1)]
        texts = {"/init": (INIT, 0o755), "/serve": (SERVE, 0o755), "/etc/init.d/writer": (WRITER, 0o755),
                 "/etc/hosts": (HOSTS, 0o644),
                 "/root/.ssh/config": ("KexAlgorithms curve25519-sha256\n", 0o644),  # The default is slow without KVM.
                 "/etc/corosync/corosync.conf": (files.corosync_conf({**self.lab.lab, "nodes": nodes, "provider": "ring"}), 0o644),
                 "/etc/corosync/authkey": (os.urandom(256), 0o400), key: ((shared / "ssh/id_ed25519").read_text(), 0o600),
                 "/root/.ssh/known_hosts": ((shared / "ssh/known_hosts").read_text(), 0o644),
                 **{f"/etc/{name}": (text, 0o644) for name, text in accounts.for_node().items()}}
        for path, (text, mode) in texts.items():
            os.makedirs(os.path.dirname(f"{root}{path}"), exist_ok=True)
            files.write(f"{root}{path}", text, mode)
        run("sh", "-ec", "find . | cpio --quiet -o -H newc >../initrd", cwd=root)
        shutil.rmtree(root)

    def on(self, hypervisor, script, check=True):
        return self.lab.exec(HYPERVISORS[hypervisor], "sh", "-ec", script, check=check, timeout=PATIENCE)

    def define(self, hypervisor, domain):
        self.on(hypervisor, f"echo '{domain}' | virsh define /dev/stdin")

    def ended(self):
        """(domain, size of the observer's file) for each QEMU process that has ended, the oldest first."""
        lines = pathlib.Path(self.lab.shared("ended")).read_text().splitlines()
        return [(domain, int(size)) for domain, size in map(str.split, lines)]

    def exec(self, node, *argv, check=False, input=""):
        script = f"printf %s {shlex.quote(input)} | {shlex.join(argv)}"
        answer = self.lab.exec("host", "busybox", "nc", "-w", "5", ADDRESSES[node], "7", input=script, timeout=PATIENCE)
        output, _, status = answer.stdout.rpartition("\n")
        result = subprocess.CompletedProcess(argv, int(status) if status.isdigit() else 255, output, answer.stderr)
        if check and result.returncode != 0:
            raise LabError(f"{node}: {shlex.join(argv)} exited with {result.returncode}:\n{output}{answer.stderr}")
        return result

    def running(self):
        return self.lab.running()

    def down(self):
        self.lab.down()

    def log(self, node, program="systole"):
        path = pathlib.Path(self.lab.shared(f"{node}.log"))
        return path.read_text(errors="replace") if program == "systole" and path.exists() else ""

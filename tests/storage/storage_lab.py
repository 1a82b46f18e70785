"""Three virtual servers with Corosync, Systole's packages and one disk that all see."""
import functools
import os
import pathlib
import re
import shlex

from lab.guests.installation import scratch_directory
from lab.guests.servers import PATIENCE, run
from lab.harness import expect, wait_for
from lab.packages import downloaded
from lab.paths import ROOT, TESTBEDS

DISK = "/dev/ubdb"
COROSYNC_CONF = ("totem {\n version: 2\n cluster_name: hacluster\n token: 10000\n transport: udpu\n}\n"
                 "quorum {\n provider: corosync_votequorum\n}\nlogging {\n to_syslog: yes\n}\nnodelist {\n" +
                 "".join(f" node {{\n  name: n{i}\n  nodeid: {i}\n  ring0_addr: 10.77.0.1{i}\n }}\n" for i in (1, 2, 3)) + "}\n")
# The guests run no udev, and their driver drops large frames.
PREPARE = f"""printf %s {shlex.quote(COROSYNC_CONF)} >/etc/corosync/corosync.conf
echo 'devices {{ types = ["ubd", 16] obtain_device_list_from_udev = 0 }}
activation {{ udev_sync = 0 udev_rules = 0 }}' >/etc/lvm/lvmlocal.conf
modprobe -a dlm gfs2 dm_mod; ln -sfn . /dev/misc; mkdir -p /srv/data; ip link set eth0 gso_max_segs 1
"""
SLOW = "op_defaults timeout=200s\nproperty stonith-action=off\n"
# What a remount or a restart would change.
IDENTITY = """set +e; grep /srv/data /proc/self/mountinfo; pidof corosync dlm_controld; pgrep -f '^sleep infinity'
cat /run/sbd.pid; stat -c %y /run/app; true"""
WAIT = f"crm_resource --wait --timeout={PATIENCE}s"
# Without control groups and a mount namespace, and with plain TCP inside the lab.
LIBVIRTD = """
grep -q ^libvirt-qemu: /etc/passwd || echo libvirt-qemu:x:64055:64055::/:/bin/false >>/etc/passwd
grep -q ^libvirt-qemu: /etc/group || echo libvirt-qemu:x:64055: >>/etc/group
mkdir -p /etc/libvirt; cd /etc/libvirt
printf '%s\\n' 'user="root"' 'group="root"' 'security_driver="none"' 'cgroup_controllers=[]' 'namespaces=[]' \\
  'stdio_handler="file"' dynamic_ownership=0 remember_owner=0 >qemu.conf
printf '%s\\n' listen_tls=0 listen_tcp=1 'auth_tcp="none"' 'auth_unix_rw="none"' \\
  "host_uuid=\\"$(cat /proc/sys/kernel/random/uuid)\\"" >libvirtd.conf
setsid libvirtd --listen >/var/log/libvirtd.log 2>&1 &
"""


def install_libvirt(*more):
    run(TESTBEDS / "install-packages", "libvirt-daemon", "libvirt-daemon-driver-qemu", "libvirt-clients", "qemu-system-x86", *more,
        timeout=None)


@functools.cache
def packages():
    """Of the programs that are built, by name."""
    run(TESTBEDS / "install-packages", "debhelper", "corosync", "dlm-controld", "gfs2-utils", "lvm2", "lvm2-lockd", "psmisc",
        "resource-agents", "fence-agents", "openipmi", "ipmitool", "openssh-server", "dbus", "systemd", timeout=None)
    directory = os.environ.get("SYSTOLE_PACKAGES")
    if not directory:
        directory = scratch_directory()
        # Another script may be making packages too, and both would work in build/packaging.
        run("flock", "--close", ROOT / "build", ROOT / "dev", "package", "--no-build", "--output", directory, timeout=None)
    return {path.name.split("_")[0]: path for path in pathlib.Path(directory).glob("*.deb")}


def guide_blocks(name):
    """The indented blocks of a guide."""
    text = re.sub(r" *\\\n *", " ", (ROOT / "docs" / "guide" / name).read_text())
    return [re.sub(r"^    ", "", block, flags=re.M) for block in re.findall(r"(?:^    .*\n)+", text, re.M)]


def block_with(name, words):
    found = [block for block in guide_blocks(name) if words in block]
    expect(len(found) == 1, f"{name} has {len(found)} blocks with {words}")
    return found[0]


def fence_devices(lab, agent="ipmi", more=""):
    return "".join(f"primitive bmc-{name} stonith:{agent} params ip={lab.bmc(name)} username=admin password=secret cipher=3 {more} "
                   f"pcmk_host_list={name}\n" for name in lab.names)


def configure(lab, text, crm="systole crm"):
    lab.shell("n1", f"{crm} configure load update - <<'END'\n{text}END")


def until(lab, name, script, what):
    wait_for(lambda: lab.succeeds(name, script), PATIENCE, what, every=1)


def everywhere(lab, resource):
    """Waits until a cloned resource has started on all nodes."""
    def started(view):
        return [each for each in view.root.iter("resource")
                if each.get("id") == resource and each.get("role") == "Started" and not each.get("pending")]
    return lab.wait("n1", lambda view: len(started(view)) == len(lab.names), f"{resource} on all nodes")


def switched_off(lab):
    return [node for node, request in lab.power_requests() if request == "off"]


def with_pacemaker(directory):
    return [packages()["systole"], *downloaded(["pacemaker", "pacemaker-cli-utils"], directory)]


def configure_pacemaker(lab, text):
    until(lab, "n1", "crm_mon -1 | grep 'Online: . n1 n2 n3'", "Pacemaker on all nodes")
    lab.shell("n1", "cibadmin -Q >/root/new.xml")
    configure(lab, text, "CIB_file=/root/new.xml systole crm")
    lab.shell("n1", "cibadmin --replace --scope configuration --xml-file /root/new.xml")


def dry_run(lab, status):
    done = lab.shell("n1", "systole crm import pacemaker --dry-run", check=False)
    expect(done.returncode == status, f"the dry run exited with {done.returncode}: {done.stdout}")
    return done.stdout


def keep_corosync(lab):
    lab.on_each(lab.names, block_with("migration.md", "provider: corosync"))


def stop_pacemaker(lab):
    lab.shell("n1", f"crm_attribute -n maintenance-mode -v true; {WAIT}; cibadmin -Q >/root/pacemaker.xml")
    lab.on_each(lab.names, "systemctl disable --now pacemaker")


def import_cib(lab):
    lab.on_each(lab.names, "systemctl enable --now systole")
    lab.wait("n1", lambda view: view.online == lab.names, "all nodes online")
    expect("None will be started" in (said := lab.output("n1", "systole crm import pacemaker /root/pacemaker.xml")), said)
    lab.shell("n1", "systole crm -w configure property maintenance-mode=false")


def return_to_pacemaker(lab, names):
    lab.shell("n1", "systole crm -w configure property maintenance-mode=true; systole cibadmin -Q >/root/systole.xml")
    for name in names[1:]:
        lab.shell("n1", f"scp -q /root/systole.xml {name}:/root/")
    lab.on_each(names, "systemctl disable --now systole")
    lab.on_each(names, block_with("migration.md", "install -o hacluster"))
    until(lab, "n1", f"crm_mon -1 | grep 'Online: . {' '.join(names)}'", "Pacemaker on all nodes")
    lab.shell("n1", f"{WAIT}; crm_attribute -n maintenance-mode -v false; {WAIT}")

"""Three virtual servers with Corosync, Systole's packages and one disk that all see."""
import functools
import os
import pathlib
import re
import shlex
import sys

TESTS = pathlib.Path(__file__).resolve().parents[1]
sys.path[:0] = [str(TESTS / "system"), str(TESTS / "servers")]

from harness import expect, wait_for  # noqa: E402
from servers import PATIENCE, ROOT, TESTBEDS, run  # noqa: E402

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


@functools.cache
def packages():
    """Of the programs that are built, by name."""
    run(TESTBEDS / "install-packages", "debhelper", "corosync", "dlm-controld", "gfs2-utils", "lvm2", "lvm2-lockd", "psmisc",
        "resource-agents", "fence-agents", "openipmi", "ipmitool", "openssh-server", "dbus", "systemd", timeout=None)
    directory = os.environ.get("SYSTOLE_PACKAGES")
    if not directory:
        run(ROOT / "dev", "package", "--no-build", timeout=None)
    return {path.name.split("_")[0]: path for path in pathlib.Path(directory or ROOT / "build" / "packages").glob("*.deb")}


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

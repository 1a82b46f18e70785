"""What the tests of remote nodes, guest nodes and bundles share: agents, an image, and an observer."""
import errno
import io
import os
import pathlib
import subprocess
import tarfile
import threading

from lab.harness import Cluster, expect

PATIENCE = 60
BUSYBOX = "/bin/busybox"
# The service holds a lock that all hosts see, so a second copy is noticed whatever the cluster believes.
SERVICE = """#!/bin/sh
pid=/run/$OCF_RESOURCE_INSTANCE.pid lab=/run/lab/$OCF_RESOURCE_INSTANCE
runs() { [ -s $pid ] && [ "$(cat /proc/$(cat $pid)/comm 2>/dev/null)" = sleep ]; }
case $1 in
start)
  runs && exit 0
  exec 9>>$lab.lock
  flock -w 1 9 || echo twice >>$lab.starts
  echo $OCF_RESKEY_CRM_meta_on_node >>$lab.starts
  setsid sleep 1000 </dev/null >/dev/null 2>&1 &
  echo $! >$pid
  until runs; do sleep 0.01; done ;;
stop) ! runs || kill $(cat $pid); rm -f $pid ;;
monitor) runs || exit 7 ;;
*) exit 3 ;;
esac
"""
# A guest: systole-remote with processes and a /run/guest of its own, behind an address that moves with it.
GUEST = """#!/bin/sh
pid=/run/guest.pid
runs() { [ -s $pid ] && [ "$(cat /proc/$(cat $pid)/comm 2>/dev/null)" = unshare ]; }
case $1 in
start)
  ip address replace 10.77.0.150/24 dev eth0
  rm -rf /run/guest /run/inside.pid
  systole-remote --print-key guest >/run/guest.key
  export SYSTOLE_RUN_DIR=/run/guest PCMK_authkey_location=/run/guest.key
  setsid unshare --pid --fork --kill-child --mount-proc systole-remote </dev/null >>/var/log/guest.log 2>&1 &
  echo $! >$pid
  until runs; do sleep 0.01; done ;;
stop) ! runs || kill -9 $(cat $pid); rm -f $pid; ip address del 10.77.0.150/24 dev eth0 2>/dev/null; exit 0 ;;
monitor) runs || exit 7 ;;
*) exit 3 ;;
esac
"""

# A promotable resource whose primary holds a named pipe open, which Observer sees from outside.
PRIMARY = """#!/bin/sh
mkdir -p $HA_RSCTMP
state=$HA_RSCTMP/primary.state pid=$HA_RSCTMP/primary.pid
leads() { [ -s $pid ] && [ "$(cat /proc/$(cat $pid)/comm 2>/dev/null)" = sleep ]; }
demote() { while leads; do kill $(cat $pid); sleep 0.01; done; rm -f $pid; }
case $1 in
start) touch $state; crm_master -l reboot -v 10 ;;
promote)
  pipe=/run/lab/primaries/$OCF_RESKEY_CRM_meta_on_node
  [ -p $pipe ] || mkfifo $pipe
  exec 9<>$pipe
  setsid sleep 1000 </dev/null >/dev/null 2>&1 &
  echo $! >$pid
  until leads; do sleep 0.01; done ;;
demote) demote ;;
stop) demote; rm -f $state; crm_master -l reboot -D ;;
monitor) [ -e $state ] || exit 7; ! leads || exit 8 ;;
*) exit 3 ;;
esac
"""
# A lab node has no control groups to give away, and crun only wants to see a file system in their place.
PODMAN_SETTINGS = """mount -t tmpfs none /sys/fs/cgroup; mkdir -p /etc/containers
printf '[containers]\\ncgroups="disabled"\\ndefault_ulimits=[]\\n' >/etc/containers/containers.conf
printf '[engine]\\ncgroup_manager="cgroupfs"\\nevents_logger="file"\\n' >>/etc/containers/containers.conf"""
PODMAN = PODMAN_SETTINGS + """
printf '[storage]\\ndriver="vfs"\\ngraphroot="/run/images"\\nrunroot="/run/containers"\\n' >/etc/containers/storage.conf
podman import -q /run/lab/image.tar localhost/tiny"""


class Observer:
    """Looks from outside the lab, every 10 ms, at which hosts have a living primary."""

    def __init__(self, lab):
        self.folder, self.twice, self.seen, self.over = pathlib.Path(lab.shared("primaries")), [], [], threading.Event()
        self.folder.mkdir()
        self.thread = threading.Thread(target=self.watch, daemon=True)
        self.thread.start()

    def now(self):
        def held(path):
            try:
                os.close(os.open(path, os.O_WRONLY | os.O_NONBLOCK))
            except OSError as error:
                expect(error.errno == errno.ENXIO, error)
                return False
            return True
        found = [path for path in self.folder.iterdir() if held(path)]
        return sorted(path.name for path in found if held(path))  # Again, so that a handover does not count as two.

    def watch(self):
        while not self.over.wait(0.01):
            primaries = self.now()
            if len(primaries) > 1:
                self.twice.append(primaries)
            if primaries != (self.seen[-1] if self.seen else []):
                self.seen.append(primaries)

    def check(self):
        expect(self.thread.is_alive() and self.seen, "the observer has seen nothing")
        expect(not self.twice, f"two primaries: {self.seen}")

    def __enter__(self):
        return self

    def __exit__(self, *_):
        self.over.set()
        self.thread.join()


def write_image(path):
    """BusyBox and an agent: no C library, and nothing of Systole."""
    with tarfile.open(path, "w") as image:
        def add(name, kind=tarfile.REGTYPE, content=b"", target=""):
            entry = tarfile.TarInfo(name)
            entry.type, entry.mode, entry.size, entry.linkname = kind, 0o755, len(content), target
            image.addfile(entry, io.BytesIO(content))
        add("bin/busybox", content=pathlib.Path(BUSYBOX).read_bytes())
        for applet in set(subprocess.check_output([BUSYBOX, "--list"], text=True).split()) - {"busybox"}:
            add(f"bin/{applet}", tarfile.SYMTYPE, target="busybox")
        add("usr/lib/ocf/resource.d/trial/Primary", content=PRIMARY.encode())


class Site:
    def __init__(self, lab, podman=False):
        self.lab, self.cluster, self.podman = lab, Cluster(lab), podman
        if podman:
            write_image(lab.shared("image.tar"))
        for name in ("app", "inside"):
            for kind in ("lock", "starts"):
                pathlib.Path(lab.shared(f"{name}.{kind}")).touch()
        for node in lab.names + lab.remotes:
            self.install(node)
        self.cluster.wait_online(*lab.names, seconds=PATIENCE)
        self.cluster.load("n1", "property dc-deadtime=1s")

    def install(self, node):
        self.lab.exec(node, "sh", "-ec", 'd=/usr/lib/ocf/resource.d/trial; mkdir -p $d; printf %s "$1" >$d/Service; '
                      'printf %s "$2" >$d/Guest; printf %s "$3" >$d/Primary; chmod +x $d/*', "sh", SERVICE, GUEST, PRIMARY,
                      check=True)
        if self.podman:
            self.shell(node, PODMAN)

    def starts(self, service="app"):
        found = pathlib.Path(self.lab.shared(f"{service}.starts")).read_text().split()
        expect("twice" not in found, f"{service} was active twice: {found}")
        return found

    def shell(self, node, command):
        return self.lab.exec(node, "sh", "-ec", command, check=True).stdout

    def settled(self, resource, node):
        """The member that holds the connection of `node`, once `resource` runs there and the cluster is idle."""
        self.cluster.wait_running(resource, node, seconds=PATIENCE, asking="n1")
        self.cluster.idle("n1")
        return self.cluster.view("n1").running_on(node)[0] if node not in self.lab.names else node

    def start_remote(self, node):
        """With its own key, in the place of the members' one."""
        self.lab.write(node, "/etc/corosync/remote-key", self.shell("n1", f"systole-remote --print-key {node}"))
        self.lab.start(node)

    def times_fenced(self, node):
        return self.lab.log("n1").count(f"{node} is confirmed down")


def hosts(view, resource):
    """Where the instances of a clone's or bundle's primitive are active."""
    return sorted(node.get("name") for node in view.root.iterfind(f".//resource[@id='{resource}'][@active='true']/node"))


def promoted(view):
    return [node.get("name") for node in view.root.iterfind(".//resource[@role='Promoted']/node")]

#!/usr/bin/env python3
"""Health's check of the keys of remote nodes, and their rotation, with real daemons, OpenSSH and podman.

The remote node r1 runs a service and a replica, the member n2 runs the other replica, and r2 is a guest.
"""
import os
import pathlib
import subprocess
import tempfile

from lab.clusters.remote_site import PATIENCE, Observer, Site, hosts, promoted
from lab.files import LAB_BIN
from lab.harness import FENCING, expect, main, wait_for

KEY = "/etc/corosync/remote-key"
SSHD = "/usr/sbin/sshd"
BUNDLE = ("bundle box podman image=localhost/tiny replicas=2 promoted-max=1 network=host network control-port=3122 "
          "storage storage-mapping source-dir=/run/lab target-dir=/run/lab primitive db")
# A session of ssh finds the key's path in the units' environment file, as on a real host. The client would take any host key.
START_SSH = f"""
mount -t tmpfs -o mode=700 none /root; mkdir -p /root/.ssh /run/sshd /etc/default
echo PCMK_authkey_location={KEY} >/etc/default/systole
install -m 600 /run/lab/ssh /root/.ssh/id_ed25519
echo "* $(cat /run/lab/ssh.pub)" >/root/.ssh/known_hosts
echo StrictHostKeyChecking=no >/root/.ssh/config
{SSHD} -f /dev/null -h /root/.ssh/id_ed25519 -o AuthorizedKeysFile=/run/lab/ssh.pub -o StrictModes=no -o UsePAM=yes \\
  -o PidFile=/run/sshd.pid -o SetEnv=PATH={LAB_BIN}:/usr/sbin:/usr/bin
"""


class KeyedSite(Site):
    def __init__(self, lab):
        super().__init__(lab, podman=True)
        with tempfile.TemporaryDirectory() as folder:
            subprocess.run(["ssh-keygen", "-q", "-t", "ed25519", "-N", "", "-f", f"{folder}/ssh"], check=True)
            for name in ("ssh", "ssh.pub"):
                pathlib.Path(lab.shared(name)).write_bytes(pathlib.Path(folder, name).read_bytes())
        for node in lab.names + lab.remotes:
            self.shell(node, START_SSH)
        for node in lab.names:
            self.shell(node, f"chgrp haclient {KEY}; chmod 640 {KEY}")
        for node in lab.remotes:
            self.start_remote(node)
        self.cluster.load(
            "n1", FENCING.format(nodes="n1 n2 r1"), "op_defaults timeout=60s", "primitive r1 ocf:pacemaker:remote",
            f"primitive vm ocf:pacemaker:Dummy meta remote-node=r2 remote-addr={lab.address('r2')}",
            "primitive app ocf:trial:Service op monitor interval=1s", "location on-r1 app inf: r1",
            "primitive inside ocf:trial:Service op monitor interval=1s", "location on-r2 inside inf: r2",
            "primitive db ocf:trial:Primary op monitor interval=2s role=Promoted op monitor interval=3s", BUNDLE,
            "location not-n1 box -inf: n1", "location not-r2 box -inf: r2", "location vm-home vm inf: n1")
        self.cluster.wait("n1", lambda view: promoted(view) and hosts(view, "db") == ["box-0", "box-1"], 3 * PATIENCE, "replicas")
        self.settled("inside", "r2")
        self.settled("app", "r1")
        self.calm = self.activity()

    def activity(self):
        """Changes when anything is restarted or fenced."""
        containers = [self.shell(node, "podman ps -q") for node in ("n2", "r1")]
        return self.starts("app"), self.starts("inside"), containers, self.lab.log("n1").count("Fence (")

    def expect_undisturbed(self):
        self.shell("n1", "crm_resource --wait")
        view = self.cluster.view("n1")
        expect(self.activity() == self.calm and not view.failures and promoted(view) and view.running_on("app") == ["r1"],
               f"{self.calm}\n{self.activity()}\n{self.cluster.text('n1')}")

    def move_connections(self):
        """Those of r1 and of its replica go to the other member."""
        (holder,) = self.cluster.view("n1").running_on("r1")
        other = "n2" if holder == "n1" else "n1"
        self.shell("n1", f"crm_resource -r r1 -U; crm_resource -r r1 -M -N {other}; crm_resource --wait")
        expect(self.cluster.view("n1").running_on("r1") == [other], self.cluster.text("n1"))

    def health(self):
        """Its lines about the keys."""
        said = self.cluster.crm("n1", "cluster", "health", "--skip=failover", check=False)
        lines = "\n".join(line for line in said.stdout.splitlines() if line.split()[1:2] == ["keys"])
        expect("WRONG" not in lines or said.returncode == 1, said.stdout)
        return lines

    def rotate(self, *options):
        return self.lab.exec("n1", "crm", "cluster", "rotate-key", *options, timeout=400)

    def rotate_until(self, step, *options):
        """Returns the running command when it has announced this step."""
        command = self.lab.spawn("n1", "crm", "cluster", "rotate-key", *options, stdout=subprocess.PIPE,
                                 stderr=subprocess.STDOUT, text=True)
        expect(any(step in line for line in command.stdout), f"it ended before '{step}'")
        return command

    def keys(self):
        return {node: self.shell(node, f"sha256sum {KEY}*") for node in self.lab.names + self.lab.remotes}

    def replica_file(self, host):
        return self.shell(host, "ls /run/systole/bundles/*/authkey").strip()

    def expect_refusal(self, options, words):
        before, said = self.keys(), self.rotate(*options)
        expect(said.returncode == 1 and words in said.stderr and "No key was changed" in said.stderr, said)
        expect(self.keys() == before, self.keys())

    def expect_rotation(self, *options):
        before, said = self.keys(), self.rotate(*options)
        after = self.keys()
        expect(said.returncode == 0 and after["n1"] == after["n2"] and after["n1"].count("\n") == 1, (said, after))
        expect(after["n1"].split()[0] not in before["n1"] and after["r1"] != before["r1"], (before, after))
        expect(self.health().startswith("ok"), self.health())
        return said


def wrong_keys(suite, site):
    def with_other_key(node, path, content, words):
        site.shell(node, f"cat {path} >/run/kept; {content} >{path}")
        lines = site.health()
        site.shell(node, f"cat /run/kept >{path}")
        expect(lines.startswith("WRONG") and words in lines, lines)

    other_node = "printf 'systole-remote-key 1\\n%064d\\n' 0"
    with suite.step("health fails for another key on either member, on a remote node, a guest or a replica"):
        expect(site.health().startswith("ok"), site.health())
        with_other_key("n1", KEY, "head -c 99 /dev/urandom", "n1 has another key for remote nodes than n2")
        with_other_key("n2", KEY, "head -c 99 /dev/urandom", "n2 has another key for remote nodes than n1")
        with_other_key("n2", KEY, "true", "n2 has no key for remote nodes")
        for node in ("r1", "r2"):
            with_other_key(node, KEY, other_node, f"{node} would be fenced or restarted at the next move")
        for host in ("n2", "r1"):
            path = site.replica_file(host)
            with_other_key(host, path, other_node, f"{path.split('/')[-2]} would be fenced or restarted")
        site.expect_undisturbed()


def rotations(suite, site):
    lab = site.lab
    with suite.step("without options the command changes only the ring's key, and says so"):
        before, said = site.keys(), site.rotate()
        expect(said.returncode == 0 and "--remote" in said.stdout + said.stderr and site.keys() == before, said)
    with suite.step("a host that has the node's key, but no known host key, gets no new one"):
        site.shell("n1", "cd /root/.ssh; cp known_hosts all; sed -i 's/^[*]/*,!r1/' known_hosts")
        site.expect_refusal(["--withdraw", "r1"], "Host key verification failed")
        site.shell("n1", "cd /root/.ssh; mv all known_hosts")
    with suite.step("a withdrawal opens each connection again, restarts nothing, and the old key is refused"):
        leaked = site.shell("r1", f"cat {KEY}")
        site.expect_rotation("--withdraw", "r1")
        logs = lab.log("n1") + lab.log("n2")
        expect(all(f"Connecting to {node} again" in logs for node in ("r1", "r2", "box-0", "box-1")), logs[-3000:])
        fresh = site.shell("r1", f"cat {KEY}")
        lab.write("r1", KEY, leaked)
        expect("r1 would be fenced" in site.health(), site.health())
        lab.write("r1", KEY, fresh)
        site.move_connections()
        site.expect_undisturbed()
    for step in ("Making it the key", "Giving r2 its new key", "Removing the old key"):
        with suite.step(f"killed at '{step}', it leaves a cluster whose connections move"):
            lab.end_of(site.rotate_until(step, "--remote"))
            expect("WRONG" not in site.health(), site.health())
            site.move_connections()
            site.expect_undisturbed()
    with suite.step("it completes while a connection moves to and fro"):
        mover = lab.spawn("n1", "sh", "-c", "until [ -e /run/enough ]; do for n in n1 n2; do crm_resource -r r1 -U; "
                          "crm_resource -r r1 -M -N $n; crm_resource --wait; sleep 1; done; done",
                          stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL)
        try:
            site.expect_rotation("--remote")
        finally:
            site.shell("n1", "touch /run/enough")
            mover.wait(PATIENCE)
        site.expect_undisturbed()
    with suite.step("the monitors run again afterwards"):
        site.shell("r2", "kill $(cat /run/inside.pid)")
        wait_for(lambda: len(site.starts("inside")) > len(site.calm[1]), PATIENCE, "the recovery")
        site.shell("n1", "crm_resource --wait; crm resource cleanup inside; crm_resource --wait")


def absent_nodes(suite, site):
    with suite.step("a node that cannot be reached prevents it, unless that is stopped and its key withdrawn"):
        site.shell("r2", "kill $(cat /run/sshd.pid)")
        site.expect_refusal(["--withdraw", "r2"], "Cannot log in")
        site.shell("n1", "crm resource stop inside vm; crm_resource --wait")
        site.expect_refusal(["--remote"], "add --withdraw r2")
        expect("r2 has no valid key" in site.expect_rotation("--withdraw", "r2").stderr, "no warning")
    with suite.step("the member that holds a connection loses power in the middle, and the next run completes the work"):
        site.shell("n1", "crm resource stop box; crm_resource -r r1 -U; crm -w configure location holder r1 10: n2")
        expect(site.settled("app", "r1") == "n2", site.cluster.text("n1"))
        command = site.rotate_until("Making it the key", "--withdraw", "r2")
        site.lab.kill("n2")
        said = command.stdout.read()
        expect(command.wait() == 1 and "Run the command again" in said, said)
        site.cluster.wait("n1", lambda view: "n2" in view.online and site.times_fenced("n2"), PATIENCE, "n2 is back")
        site.install("n2")
        site.shell("n2", START_SSH)
        expect(site.settled("app", "r1") == "n2", site.cluster.text("n1"))
        site.expect_rotation("--withdraw", "r2")
        expect(site.starts("app") == site.calm[0] and not site.times_fenced("r1"), site.starts("app"))
    with suite.step("a member that is down prevents it"):
        site.lab.stop("n2")
        site.cluster.wait("n1", lambda view: "n2" not in view.online, PATIENCE, "n2 has left")
        site.expect_refusal(["--remote"], "n2 would not get it")
        expect(site.starts("app") == site.calm[0], site.starts("app"))


def keys(suite):
    if os.geteuid() != 0 or not os.path.exists(SSHD):
        suite.skip("the keys of remote nodes", "it needs root and openssh-server")
        return
    with suite.laboratory(2, token=5000, two_node=True, remotes=2) as lab, Observer(lab) as observer:
        with suite.step("a remote node, a guest and two replicas run"):
            site = KeyedSite(lab)
        wrong_keys(suite, site)
        rotations(suite, site)
        observer.check()
        absent_nodes(suite, site)


if __name__ == "__main__":
    main("remote-keys", keys)

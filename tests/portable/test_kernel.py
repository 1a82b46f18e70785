#!/usr/bin/env python3
"""The programs on a kernel that lacks the newer system calls, and in a container that forbids them: by a seccomp filter."""
import os
import pathlib
import platform
import re
import socket
import subprocess

from lab import files, process
from lab.harness import FENCING, Cluster, binaries, expect, main, rewrite, wait_for
from old_kernel import STRAY

HERE = pathlib.Path(__file__).resolve().parent

PATIENCE = 90  # Seconds.
STATX = {"x86_64": 332, "aarch64": 291}[platform.machine()]  # It and all later calls came after Linux 4.10.
PIDFD_SEND_SIGNAL, CLONE3, CLOSE_RANGE, FACCESSAT2 = 424, 435, 436, 439
KERNELS = {
    "an old kernel": ("ENOSYS", f"{STATX}-999"),
    "a container": ("EPERM", f"{PIDFD_SEND_SIGNAL}-{CLONE3 - 1},{CLONE3 + 1}-{FACCESSAT2 - 1},{FACCESSAT2 + 1}-999"),
    "a kernel that rejects the arguments of close_range": ("EINVAL", str(CLOSE_RANGE)),
}
LISTER = "#!/bin/sh\nls /proc/self/fd >>{}\n"  # The list has what ls has inherited, and one descriptor of its own.
AGENT = LISTER.format("/run/lab/descriptors") + 'exec /usr/lib/ocf/resource.d/heartbeat/Dummy "$@"\n'
DISK = "quorum {\n  device {\n    model: disk\n    votes: 1\n    disk {\n      device: /run/lab/qdisk\n    }\n  }\n"


def under(error, calls):
    return ["/usr/bin/python3", "-I", "-c", (HERE / "old_kernel.py").read_text(), error, calls]


def run(*command):
    return subprocess.run(command, stdin=subprocess.DEVNULL, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True,
                          timeout=PATIENCE)


def open_files(pid):
    return {int(link.name): os.readlink(link) for link in pathlib.Path(f"/proc/{pid}/fd").iterdir()}


def expect_only_standard_streams(listing):
    numbers = set(pathlib.Path(listing).read_text().split())
    expect(numbers == {"0", "1", "2", "3"}, f"it had {len(numbers)} descriptors: {sorted(numbers, key=int)[:10]}")
    os.unlink(listing)


def cluster_on(suite, kernel):
    launcher = under(*KERNELS[kernel])
    daemon = ["/usr/bin/env", "SBD_WATCHDOG_DEV=/dev/no-watchdog", *launcher, f"{files.LAB_BIN}/systoled"]
    with suite.laboratory(2, daemon=daemon, start=False) as lab:
        cluster, listing = Cluster(lab), lab.shared("descriptors")
        with suite.step(f"on {kernel}, a cluster with a quorum disk forms, and its agents get only the standard streams"):
            run(f"{binaries()}/mkqdisk", "-c", lab.shared("qdisk"), "-l", lab.lab["name"], "-s", "516").check_returncode()
            rewrite(lab, lambda text: re.sub(r" *two_node: 1\n", "", text).replace("quorum {\n", DISK))
            for node in lab.names:
                lab.start(node)
                lab.exec(node, "install", "-D", "/dev/stdin", "/usr/lib/ocf/resource.d/test/lister", input=AGENT, check=True)
            cluster.wait_online(*lab.names, seconds=PATIENCE)
            cluster.load("n1", FENCING.format(nodes="n1 n2"), "primitive app ocf:test:lister", "location there app 10: n2")
            cluster.wait_running("app", "n2", seconds=PATIENCE)
            cluster.idle("n1")
            expect_only_standard_streams(listing)
        with suite.step("the daemon's helpers hold none of its descriptors"):
            pids = {process.name(pid): pid for pid in process.descendants(lab.pid("n1"))}
            expect(STRAY in open_files(pids["systoled"]).values(), "the daemon has no stray descriptor to pass on")
            for name, most in (("watchdog-opener", 1), ("qdisk-opener", 4), ("systole-execd", 10)):
                held = open_files(pids[name])
                expect(len(held) <= most and STRAY not in held.values(), f"{name} has {len(held)} descriptors")
        with suite.step("an agent that a tool runs gets only the standard streams"):
            lab.exec("n2", *launcher, "crm_resource", "--resource", "app", "--force-check", check=True)
            expect_only_standard_streams(listing)
        with suite.step("a node that loses power is fenced, and its resource moves"):
            wait_for(lambda: re.search(r"Total votes: +3", lab.exec("n1", "corosync-quorumtool").stdout), PATIENCE, "three votes")
            lab.kill("n2")
            cluster.wait_running("app", "n1", seconds=PATIENCE, asking="n1")


def clusters(suite):
    for kernel in KERNELS:
        suite.scenario(cluster_on, kernel)


def director_on(suite, kernel):
    with suite.laboratory(1, start=False) as lab:
        lab.start("n1", daemon=False)
        with suite.step(f"on {kernel}, a director keeps no descriptor of its caller, and judges by external checks"):
            lab.exec("n1", "install", "/dev/stdin", "/run/lab/check", check=True,
                     input=LISTER.format("/run/lab/descriptors") + 'sleep 0.1; [ "$3" = 127.0.0.21 ] || exit 7\n')
            pathlib.Path(lab.shared("web.cf")).write_text(
                'logfile="/run/lab/log"\nchecktimeout=60\nvirtual=10.77.0.100:80\n\treal=127.0.0.21 gate\n\treal=127.0.0.22 gate\n'
                '\tchecktype=external\n\tcheckcommand="/run/lab/check"\n')
            director = ["ldirectord", "--dry-run", "/run/lab/web.cf"]
            lab.exec("n1", *under(*KERNELS[kernel]), *director, "start", check=True)
            log = pathlib.Path(lab.shared("log"))
            wait_for(lambda: re.search(r"127\.0\.0\.21.*is up", log.read_text())
                     and re.search(r"127\.0\.0\.22.*Exit status 7", log.read_text()), 30, "both verdicts", last=log.read_text)
            pid = next(pid for pid in process.descendants(lab.pid("n1")) if process.name(pid) == "ldirectord")
            expect(STRAY not in open_files(pid).values(), "the director has a descriptor of its caller")
            lab.exec("n1", *director, "stop", check=True)
            expect_only_standard_streams(lab.shared("descriptors"))


def directors(suite):
    for kernel in KERNELS:
        suite.scenario(director_on, kernel)


def refusals(suite):
    with suite.laboratory(1, start=False, remotes=1) as lab:
        for node in ("n1", "r1"):
            lab.start(node, daemon=False)
        own_key = lab.exec("n1", "systole-remote", "--print-key", "r1", check=True).stdout
        lab.write("r1", "/etc/corosync/remote-key", own_key, 0o600)
        daemons = (("n1", "systoled"), ("r1", "systole-remote"))
        for what, launcher, words in (("Linux 2.6", ["setarch", "--uname-2.6"], "needs Linux 4.18 or later"),
                                      ("a filter that forbids clone3", under("EPERM", str(CLONE3)), "system call clone3"),
                                      ("a filter that forbids faccessat2", under("EPERM", str(FACCESSAT2)), "call faccessat2")):
            with suite.step(f"the daemons that need more refuse {what}, with the exit code that systemd does not retry"):
                for node, daemon in daemons[:1] if "Linux" in what else daemons:
                    ended = lab.exec(node, *launcher, daemon)
                    expect(ended.returncode == 78 and words in ended.stderr, f"{daemon}: {ended.returncode} {ended.stderr}")
    with suite.step("without close_range and without /proc, the process helper refuses to run"):
        ours, theirs = socket.socketpair()
        with ours, theirs:
            ended = subprocess.run(["unshare", "--map-root-user", "--mount", *under("ENOSYS", str(CLOSE_RANGE)), "sh", "-ec",
                                    'mount -t tmpfs none /proc; exec "$0" 3<&0', f"{binaries()}/systole-execd"],
                                   stdin=theirs, capture_output=True, text=True, timeout=PATIENCE)
        expect(ended.returncode == 71 and "cannot close the descriptors" in ended.stderr, ended)


if __name__ == "__main__":
    main("kernel", clusters, directors, refusals)

#!/usr/bin/env python3
"""Files that earlier releases wrote (tests/fixtures) are used by this release's programs."""
import os
import pathlib
import re
import shutil
import subprocess
import tempfile
import time

from lab.clusters.reused_hosts import CIB, configure, expect_only, health
from lab.fencing.switch_lab import SECRETS
from lab.harness import Cluster, Lab, Suite, binaries, expect, main, own_ring, wait_for

FIXTURES = pathlib.Path(__file__).resolve().parents[1] / "fixtures"
PATIENCE = 60
ASK_CONSOLE = """import sys, urllib.request
request = urllib.request.Request("http://127.0.0.1:7630/api/v1/overview", headers={"Authorization": "Bearer " + sys.argv[1]})
print(urllib.request.build_opener(urllib.request.ProxyHandler({})).open(request).status)"""


def replace_key(lab: Lab, node: str, fixture: pathlib.Path) -> None:
    pathlib.Path(lab.disk(node, "/etc/corosync/remote-key")).write_bytes(fixture.read_bytes())


def joined(suite: Suite, cluster: Cluster, stored: pathlib.Path) -> None:
    lab = cluster.lab
    with suite.step("a daemon takes over the attributes of the predecessor that the file `joined` names"):
        lab.exec("n2", "attrd_updater", "--name", "mark", "--update", "kept", check=True)
        state = lab.exec("n2", "cibadmin", "--query", "--xpath", "//node_state[@uname='n2']", "--no-children", check=True).stdout
        incarnation = re.search(r'incarnation="(\d+)"', state)[1]
        record = re.sub(r"\d{10,}", incarnation, (stored / "joined").read_text())
        lab.exec("n2", "sh", "-c", "cat >/run/systole/joined", input=record, check=True)
        lab.kill_daemon("n2")
        wait_for(lambda: not lab.status()["daemons"].get("n2"), PATIENCE, "the end of the daemon")
        lab.start("n2")
        wait_for(lambda: incarnation not in lab.exec("n2", "cat", "/run/systole/joined").stdout, PATIENCE, "the new daemon's join")
        expect('value="kept"' in (said := lab.exec("n2", "attrd_updater", "--name", "mark", "--query").stdout), said)


def api_token(suite: Suite, lab: Lab, stored: pathlib.Path) -> None:
    if not os.path.exists(f"{binaries()}/systole-web"):
        suite.skip("an API token", "this build has no console")
        return
    with suite.step("an API token is listed and accepted"):
        lab.exec("n1", "install", "-d", "-m", "750", "-g", "haclient", "/etc/corosync/web-tokens", check=True)
        uid = lab.exec("n1", "id", "-u", "hacluster", check=True).stdout.strip()  # It differs between machines.
        token = re.sub(r"(?m)^uid \d+", f"uid {uid}", (stored / "web-tokens" / "deploy").read_text())
        lab.exec("n1", "install", "-m", "640", "-g", "haclient", "/dev/stdin", "/etc/corosync/web-tokens/deploy",
                 input=token, check=True)
        made = time.strftime("%Y-%m-%d", time.gmtime(int(token.splitlines()[2])))
        listed = lab.exec("n1", "systole-web", "--list-tokens", check=True).stdout
        expect(re.search(rf"deploy\s+hacluster\s+{made}", listed), listed)
        console = lab.spawn("n1", "systole-web", stderr=subprocess.DEVNULL)
        try:
            def ask() -> subprocess.CompletedProcess[str]:
                return lab.exec("n1", "python3", "-c", ASK_CONSOLE, (stored / "deploy.token").read_text().strip())
            wait_for(lambda: ask().stdout == "200\n", PATIENCE, "an answer of the console", 0.2, last=lambda: ask().stderr)
        finally:
            lab.end_of(console)


def files_of(suite: Suite, stored: pathlib.Path) -> None:
    with suite.laboratory(2, two_node=True, remotes=1, start=False) as lab:
        cluster = Cluster(lab, every=0.1)
        with suite.step("a remote node is reached with its own key, and that key is still derived in the same way"):
            for node in lab.names + lab.remotes:
                replace_key(lab, node, stored / ("r1.key" if node == "r1" else "members.key"))
                lab.start(node)
            cluster.wait_online("n1", "n2", seconds=PATIENCE)
            cluster.load("n1", "property stonith-enabled=false", "location home r1 inf: n1",
                         f"primitive r1 ocf:pacemaker:remote params server={lab.address('r1')}")
            cluster.wait("n1", lambda view: "r1" in view.online, PATIENCE, "r1 online")
            derived = lab.exec("n1", "systole-remote", "--print-key", "r1", check=True).stdout
            expect(derived == (stored / "r1.key").read_text(), derived)
        with suite.step("health accepts those keys, and fails when a member has another"):
            def health() -> str:
                return cluster.crm("n1", "cluster", "health", "--skip=failover", check=False).stdout
            expect(re.search(r"^ok +keys", said := health(), re.M), said)
            replace_key(lab, "n2", stored / "deploy.token")
            expect(re.search(r"^WRONG +keys +n2 has another key .* cannot connect to r1", said := health(), re.M), said)
            replace_key(lab, "n2", stored / "members.key")
        joined(suite, cluster, stored)
        api_token(suite, lab, stored)


def files_of_release_020(suite: Suite) -> None:
    files_of(suite, FIXTURES / "893dac9d")


def files_of_release_030(suite: Suite) -> None:
    files_of(suite, FIXTURES / "7153e374")


def files_of_release_040(suite: Suite) -> None:
    files_of(suite, FIXTURES / "aa109139")


@own_ring("a cluster_name of its own")
def disk_of_release_040(suite: Suite) -> None:
    stored = FIXTURES / "aa109139" / "disk"
    with suite.laboratory(1, start=False) as lab:
        cluster = Cluster(lab, every=0.1)
        with suite.step("a node starts with the configuration and the secret, and takes cib.xml for its own"):
            shutil.copytree(stored, lab.shared("disk"))
            lab.exec("n1", "sh", "-ec", f"umask 077; cd /run/lab/disk; mkdir -p {CIB} {SECRETS}; cp -r secrets/. {SECRETS}; "
                     f"cp state/* /var/lib/systole; cp cib/* {CIB}", check=True)
            configure(lab, ["n1"], "second", ["n1"])
            lab.start("n1")
            cluster.wait_online("n1", seconds=PATIENCE)
            expect_only(cluster, "n1", "web")
            expect((said := lab.exec("n1", "cibsecret", "get", "web", "fake").stdout) == "present-value\n", said)
            expect(f"{CIB}/cib.xml" not in lab.log("n1"), lab.log("n1"))
        with suite.step("health names the configuration that was set aside, and its command brings that back"):
            named = re.search(r'"first".*crm (history reapply \w+)', said := health(cluster, "n1"), re.S)
            expect(named, said)
            cluster.crm("n1", "-F", *named[1].split())
            expect_only(cluster, "n1", "shop")


def agents_of_release_040(suite: Suite) -> None:
    with suite.step("Dummy finds its resource running, and Stateful finds its own promoted"), tempfile.TemporaryDirectory() as run:
        shutil.copytree(FIXTURES / "aa109139" / "resource-agents", run, dirs_exist_ok=True)
        for agent, resource, code in (("Dummy", "web", 0), ("Dummy", "other", 7), ("Stateful", "db", 8)):
            variables = {"PATH": os.defpath, "HA_RSCTMP": run, "HA_VARRUN": run, "OCF_RESOURCE_INSTANCE": resource}
            done = subprocess.run([f"{binaries()}/../resource.d/systole/{agent}", "monitor"], env=variables, text=True,
                                  capture_output=True, check=False)
            expect(done.returncode == code, f"the monitor of {resource} returned {done.returncode}: {done.stderr}")


if __name__ == "__main__":
    main("stored-formats", files_of_release_020, files_of_release_030, files_of_release_040, disk_of_release_040,
         agents_of_release_040)

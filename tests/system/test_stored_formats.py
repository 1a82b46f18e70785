#!/usr/bin/env python3
"""Files that earlier releases wrote (tests/fixtures) are used by this release's programs."""
import bz2
import json
import os
import pathlib
import re
import shlex
import shutil
import subprocess
import tempfile
import time

from lab.clusters.reused_hosts import CIB, configure, expect_only, health
from lab.fencing.switch_lab import SECRETS
from lab.harness import Cluster, Lab, Suite, binaries, expect, main, own_ring, wait_for

FIXTURES = pathlib.Path(__file__).resolve().parents[1] / "fixtures"
RELEASE_050 = FIXTURES / "f1406bde"
LATER_050 = FIXTURES / "04103fd7"
PATIENCE = 60
STOP_ALL = '<nvpair id="stop" name="stop-all-resources" value="true"/></cluster_property_set>'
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


@own_ring("a cluster_name of its own, and remembered voters")
def disk_of_release_050(suite: Suite) -> None:
    with suite.laboratory(1, start=False) as lab:
        cluster = Cluster(lab, every=0.1)

        def wait_output(command: str, *parts: str) -> None:
            def output() -> str:
                return lab.exec("n1", "sh", "-c", command).stdout
            wait_for(lambda: all(map(output().__contains__, parts)), PATIENCE, f"{parts} from {command}", 0.2, last=output)

        with suite.step("a node starts with the configuration, and health has both of its notices"):
            shutil.copytree(RELEASE_050 / "disk", lab.shared("disk"), ignore=shutil.ignore_patterns("availability.set-aside-*"))
            lab.exec("n1", "sh", "-ec", f"umask 077; cd /run/lab/disk; mkdir -p {CIB}; cp state/* /var/lib/systole; cp cib/* {CIB}",
                     check=True)
            configure(lab, ["n1"], "second", ["n1"])
            lab.start("n1")
            cluster.wait_online("n1", seconds=PATIENCE)
            expect_only(cluster, "n1", "web")
            wait_output("crm cluster health", '"first"', "an older cib.xml on n1")
            wait_output("crm history log", "crm configure load")
        with suite.step("the availability record is not set aside a second time"):
            wait_output("crm availability", "web")
            expect(not list(pathlib.Path(lab.disk("n1", "/var/lib/systole")).glob("availability.set-aside-*")), lab.log("n1"))
        with suite.step("the node misses the voters that its corosync.conf does not have"):
            lab.stop("n1")
            shutil.copyfile(RELEASE_050 / "quorum-voters", lab.disk("n1", "/var/lib/systole/quorum-voters"))
            lab.start("n1")
            wait_output("crm cluster health", "It lacks n2, n3")


@own_ring("a cluster_name of its own")
def authors_of_release_050(suite: Suite) -> None:
    with suite.laboratory(1, start=False) as lab, suite.step("the history tells the login of an author from the account"):
        pathlib.Path(lab.shared("journal")).write_bytes(bz2.decompress((LATER_050 / "logins.sqlite.bz2").read_bytes()))
        lab.exec("n1", "install", "-m", "600", "/run/lab/journal", "/var/lib/systole/journal.sqlite", check=True)
        configure(lab, ["n1"], "fixture", ["n1"])
        lab.start("n1")
        cluster = Cluster(lab, every=0.1)
        cluster.wait_online("n1", seconds=PATIENCE)
        versions = json.loads(cluster.crm("n1", "history", "log", "--output-as=json").stdout)["versions"]
        authors = [(each["login"], each["user"]) for each in versions if each.get("login")]
        expect(sorted(authors) == [("alice (SUDO_USER)", "root"), ("nobody", "root")], versions)


def status_of_release_050(suite: Suite) -> None:
    def says(cib: pathlib.Path, command: str, *parts: str) -> str:
        tool, *words = shlex.split(command)
        done = subprocess.run([f"{binaries()}/{tool}", *words], env=os.environ | {"CIB_file": str(cib)}, text=True,
                              capture_output=True, check=False)
        expect(all(part in done.stdout for part in parts), f"{command} lacks one of {parts}:\n{done.stdout}{done.stderr}")
        return done.stdout

    with suite.step("the tools read a request for a restart, a rollout, and a failed check of a device"):
        says(RELEASE_050 / "restarts.xml", "crm status", "web is being restarted on n1",
             "the rollout of shops has halted: the new version has failed on n1. The old version still runs on n2")
        says(RELEASE_050 / "device-check.xml", "crm whatif 'n2 dies'", "the regular check of device spare has failed on n1")
    with suite.step("a resource that has failed many times in a row is started when its pause ends"):
        end = int(re.search(r'"brief_last_failure_0".* restart-at="(\d+)"', (RELEASE_050 / "restarts.xml").read_text())[1])
        for moment in (end - 2, end + 2):
            when = time.strftime("%Y-%m-%dT%H:%M:%SZ", time.gmtime(moment))
            said = says(RELEASE_050 / "restarts.xml", f"crm_simulate --live-check --run --set-datetime {when}")
            expect((start := re.search(r"Start +brief.*", said)) and ("pause" in start[0]) == (moment < end), said)
    with suite.step("the tools read the end of a program, and the timeouts that an agent has advised"):
        says(RELEASE_050 / "ended.xml", "crm status", "Started n1 (ended)")
        with tempfile.NamedTemporaryFile("w") as stopping:  # Both resources are to stop, and only one has advice.
            stopping.write((RELEASE_050 / "ended.xml").read_text().replace("</cluster_property_set>", STOP_ALL, 1))
            stopping.flush()
            says(pathlib.Path(stopping.name), "crm_simulate --live-check --run --save-graph /dev/stdout",
                 'CRM_meta_timeout="30000"', 'CRM_meta_timeout="20000"')
    with suite.step("the tools read failed checks, a failure that clears itself, and the numbers of BGP sessions"):
        says(LATER_050 / "checks.xml", "crm explain deaf", "deaf has failed on n1, and is to stay there; its health check fails")
        says(LATER_050 / "no-carrier.xml", "crm explain vip", "It needs no cleanup")
        says(LATER_050 / "bgp.xml", "crm whatif 'n2 dies'", "no client will reach ip4 on n1", "no client will reach ip6 on n1")
    with suite.step("a primary whose restart has failed does not lose its role to a replica with the same score"):
        end = int(re.search(r'restart-at="(\d+)"', (LATER_050 / "failed-primary.xml").read_text())[1])
        when = time.strftime("%Y-%m-%dT%H:%M:%SZ", time.gmtime(end + 2))
        said = says(LATER_050 / "failed-primary.xml", f"crm_simulate --live-check --run --set-datetime {when}", "-> Promoted n1")
        expect("Promoted n2" not in said, said)
    with suite.step("Process finds the end of its program in a record without a keeper"), tempfile.TemporaryDirectory() as run:
        shutil.copytree(RELEASE_050 / "resource-agents", run, dirs_exist_ok=True)
        variables = {"PATH": os.defpath, "HA_RSCTMP": run, "OCF_RESOURCE_INSTANCE": "job", "OCF_RESKEY_command": "/bin/sleep",
                     "OCF_RESKEY_CRM_meta_interval": "10000"}
        done = subprocess.run([f"{binaries()}/../resource.d/systole/Process", "monitor"], env=variables, text=True,
                              capture_output=True, check=False)
        expect(done.returncode == 7 and "exited with status 0" in done.stderr, done)


if __name__ == "__main__":
    main("stored-formats", files_of_release_020, files_of_release_030, files_of_release_040, disk_of_release_040,
         agents_of_release_040, disk_of_release_050, authors_of_release_050, status_of_release_050)

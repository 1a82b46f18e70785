#!/usr/bin/env python3
"""A health check restarts no server that answers, and makes no start impossible."""
import contextlib
import json
import subprocess
import time

from lab import packages
from lab.clusters.remote_site import Site
from lab.harness import Cluster, expect, files, main, wait_for

PATIENCE = 90
ADDRESS = "10.77.0.100"
WEB = "ocf:systole:Process params command=python3 arguments='-m http.server 8080' start_wait=0 op monitor interval=500ms"
VIP = f"ocf:systole:IPaddr2 params ip={ADDRESS} cidr_netmask=24 op monitor interval=500ms"
# It listens on IPv6 only, and admits me:pw.
HTTPS = """import http.server, socket, ssl
class Guarded(http.server.BaseHTTPRequestHandler):
    def do_GET(self):
        self.send_response(200 if self.headers["Authorization"] == "Basic bWU6cHc=" else 401)
        self.end_headers()
http.server.HTTPServer.address_family = socket.AF_INET6
server = http.server.HTTPServer(("::1", 8443), Guarded)
context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
context.load_cert_chain("/run/lab/cert.pem", "/run/lab/key.pem")
server.socket = context.wrap_socket(server.socket, server_side=True)
server.serve_forever()
"""
# It serves only while it is promoted.
PRIMARY = """#!/bin/sh
case $1 in
start) touch /run/primary.up; crm_master -l reboot -v 10 ;;
promote) setsid python3 -m http.server 8080 >/dev/null 2>&1 & echo $! >/run/primary.pid ;;
demote|stop) [ ! -e /run/primary.pid ] || kill -KILL $(cat /run/primary.pid); rm -f /run/primary.pid
  [ $1 = demote ] || rm -f /run/primary.up ;;
monitor) [ ! -e /run/primary.pid ] || exit 8; [ -e /run/primary.up ] || exit 7 ;;
meta-data) echo '<resource-agent name="primary"><parameters/></resource-agent>' ;;
*) exit 3 ;;
esac
"""


class Bed:
    def __init__(self, lab):
        self.lab, self.cluster = lab, Cluster(lab, every=0.2)
        self.cluster.wait_online(*lab.names, seconds=PATIENCE)
        self.apply("property stonith-enabled=false")

    def shell(self, command, node="n1"):
        return self.lab.exec(node, "sh", "-ec", command, check=True).stdout

    def apply(self, *lines):
        self.cluster.load("n1", *lines)
        self.cluster.idle("n1")

    def set(self, resource, name, value):
        self.cluster.crm("n1", "-w", "resource", "meta", resource, "set", name, value)

    def refused(self, words, resource, name, value):
        done = self.cluster.crm("n1", "resource", "meta", resource, "set", name, value, check=False)
        expect(done.returncode != 0 and words in done.stderr, f"{name}={value} returned {done.returncode}: {done.stderr}")

    def count(self, task, resource):
        return sum(self.lab.log(node).count(f"{task} of {resource} on {node}: rc 0") for node in self.lab.names)

    def health(self):
        return self.cluster.crm("n1", "cluster", "health", check=False).stdout

    def findings(self, kind):
        listed = json.loads(self.cluster.crm("n1", "cluster", "health", "--output-as=json", check=False).stdout)["findings"]
        return [each for each in listed if each["kind"] == kind]

    def wait(self, condition, what):
        wait_for(condition, PATIENCE, what, 0.2, self.health)

    def health_says(self, words):
        self.wait(lambda: words in self.health(), words)

    def passes(self):
        self.wait(lambda: not self.findings("degraded"), "a check that passes")

    def stays(self, resource, starts):
        time.sleep(3)  # Six monitors, of which three would do.
        expect(self.count("start", resource) == starts and "fail-count-" not in self.shell("cibadmin -Q"), self.cluster.text("n1"))


@contextlib.contextmanager
def running_bed(suite, count, **description):
    with suite.laboratory(count, **description) as lab:
        if lab.loopback:
            suite.skip("services with ports of their own", "this host permits no network namespaces")
        yield None if lab.loopback else Bed(lab)


def mariadb(suite):
    try:
        layer = packages.unpacked("galera")
    except packages.PackageError as error:
        suite.skip("the answers of MariaDB", str(error))
        return
    with running_bed(suite, 1, layers=[layer]) as bed:
        if not bed:
            return
        client = "mariadb --no-defaults --socket=/run/my.sock"
        with suite.step("a commit refuses a check whose login MariaDB refuses"):
            bed.shell("mariadb-install-db --no-defaults --user=root --datadir=/run/my --skip-test-db --innodb-log-file-size=8M")
            bed.apply("primitive db ocf:systole:Process params command=/usr/sbin/mariadbd arguments='--no-defaults --user=root "
                      "--datadir=/run/my --socket=/run/my.sock --max-connections=10 --innodb-buffer-pool-size=16M "
                      "--innodb-log-file-size=8M' op monitor interval=500ms")
            bed.wait(lambda: bed.lab.exec("n1", *client.split(), "-e", "create user probe@localhost identified by 'first', "
                                          "app@localhost").returncode == 0, "the server")
            bed.refused("Access denied", "db", "health-check", "mysql://probe@127.0.0.1")
            bed.set("db", "health-check-password", "first")
            bed.set("db", "health-check", "mysql://probe@127.0.0.1")
        with suite.step("with all connections in use it is degraded, and is neither down nor restarted"):
            bed.shell(f"for i in $(seq 14); do setsid {client} -uapp -e 'select sleep(600)' >/dev/null 2>&1 & sleep 0.1; done")
            bed.health_says("finds the server busy: Too many connections")
            bed.stays("db", 1)
            expect(not bed.findings("not-running"), bed.health())
            bed.shell(f"{client} -e 'kill user app'")
            bed.passes()
        with suite.step("a changed password restarts nothing, and fails no start"):
            bed.shell(f"{client} -e \"alter user probe@localhost identified by 'second'\"")
            bed.health_says("is refused by the server: Access denied")
            bed.stays("db", 1)
            bed.cluster.crm("n1", "-w", "resource", "restart", "db")
            bed.stays("db", 2)
        with suite.step("unless the check is strict"):
            bed.cluster.crm("n1", "-F", "resource", "meta", "db", "set", "health-check-strict", "true")
            bed.wait(lambda: "has failed 3 times in a row: Access denied" in bed.lab.log("n1"), "the monitor's failure")


def later_resources(suite):
    with running_bed(suite, 2, two_node=True) as bed:
        if not bed:
            return
        url = f"http://{ADDRESS}:8080/"
        with suite.step("a commit refuses the check of an address before its server, until the check names that server"):
            bed.apply(f"primitive vip {VIP}", f"primitive web {WEB}", "group site vip web", "location home site 10: n1")
            bed.wait(lambda: bed.lab.exec("n1", "bash", "-c", f"</dev/tcp/{ADDRESS}/8080").returncode == 0, "the server")
            bed.refused("health-check-after=web", "vip", "health-check", url)
            bed.set("vip", "health-check-after", "web")
            bed.set("vip", "health-check", url)
        with suite.step("the group then moves, and its check passes"):
            bed.cluster.crm("n1", "-w", "node", "standby", "n1")
            bed.cluster.wait_running("web", "n2")
            bed.passes()
            bed.stays("vip", 2)
        with suite.step("a stop of the server on purpose does not touch the address"):
            bed.cluster.crm("n1", "-w", "resource", "stop", "web")
            bed.stays("vip", 2)
            expect(not bed.findings("degraded"), bed.health())
            bed.cluster.crm("n1", "-w", "resource", "start", "web")
            bed.passes()
        with suite.step("a server that is away for another reason has the address restarted once, and not again"):
            bed.apply("primitive gate ocf:pacemaker:Dummy meta target-role=Stopped", "order gated Mandatory: gate web")
            bed.wait(lambda: bed.count("start", "vip") == 3, "the restart")
            bed.health_says("has not passed yet: Connection refused")
            time.sleep(3)
            expect(bed.count("start", "vip") == 3, bed.cluster.text("n1"))


def other_tools(suite):
    with running_bed(suite, 1) as bed:
        if not bed:
            return

        def put(resource, url, words):
            bed.shell(f"crm_resource -r {resource} --meta -p health-check -v {url}")
            expect(words in bed.health() and words in bed.shell("crm_verify -L 2>&1"), bed.health())

        with suite.step("health and crm_verify name a check that needs a later address, and one on a group"):
            bed.apply(f"primitive app {WEB} op start timeout=3s", f"primitive vip {VIP}", "group shop app vip")
            bed.refused("health-check-after=vip", "app", "health-check", f"http://{ADDRESS}:8080/")
            put("app", f"http://{ADDRESS}:8080/", "asks the address of vip")
            bed.shell("crm_resource -r app --meta -d health-check")
            put("shop", "http://127.0.0.1:1/", "shop: health-check has no effect there")
            bed.shell("crm_resource -r shop --meta -d health-check")
        with suite.step("a start that never passes says that the program was running, and health names the likely cause"):
            bed.shell("crm -F resource meta app set health-check http://127.0.0.1:8081/")
            bed.health_says("it was still running, so raise `op start timeout`")
            bed.health_says("such as vip, set the meta attribute health-check-after=vip")


def slow_start(suite):
    with running_bed(suite, 1) as bed:
        if not bed:
            return
        with suite.step("a program that listens only after 22 s starts without a timeout of its own"):
            bed.apply("primitive app ocf:systole:Process params command=sh arguments=\"-c 'sleep 22; exec python3 -m http.server "
                      "8080'\" op monitor interval=500ms meta health-check=http://127.0.0.1:8080/")
            bed.stays("app", 1)


def promoted_role(suite):
    with running_bed(suite, 2, two_node=True) as bed:
        if not bed:
            return
        files.write(bed.lab.shared("primary"), PRIMARY, 0o755)
        for node in bed.lab.names:
            bed.shell("install -D /run/lab/primary /usr/lib/ocf/resource.d/local/primary", node)
        with suite.step("a commit refuses a check that only the primary passes, until it is limited to that role"):
            bed.apply("primitive db ocf:local:primary op monitor interval=600ms op monitor interval=500ms role=Promoted",
                      "clone all db meta promotable=true", "location lead all role=Promoted 100: n1")
            bed.wait(lambda: bed.lab.exec("n1", "bash", "-c", "</dev/tcp/127.0.0.1/8080").returncode == 0, "the server")
            bed.refused("health-check-role=Promoted", "db", "health-check", "http://127.0.0.1:8080/")
            bed.set("db", "health-check-role", "Promoted")
            bed.set("db", "health-check", "http://127.0.0.1:8080/")
        with suite.step("the clone then starts anew, and the check finds a primary that has stopped serving"):
            bed.cluster.crm("n1", "-w", "resource", "restart", "all")
            bed.wait(lambda: bed.count("promote", "db") == 2, "the promotion")
            bed.passes()
            bed.stays("db", 4)
            bed.shell("kill -KILL $(cat /run/primary.pid); echo 4194304 >/run/primary.pid")
            bed.wait(lambda: "has failed 3 times in a row: Connection refused" in bed.lab.log("n1"), "the monitor's failure")


def https_on_remote(suite):
    with running_bed(suite, 1, remotes=1) as bed:
        if not bed:
            return
        if bed.lab.exec("r1", "sh", "-c", "ip -6 address show lo | grep -q ::1").returncode:
            suite.skip("an HTTPS server on ::1", "this host has no IPv6")
            return
        bed.shell("echo ::1 localhost >>/etc/hosts", "r1")
        with suite.step("a check logs in at the second address of localhost, and health notes the certificate's end"):
            files.write(bed.lab.shared("server.py"), HTTPS, 0o644)
            key, fresh, old = (bed.lab.shared(name) for name in ("key.pem", "fresh.pem", "cert.pem"))
            for words in (f"req -x509 -newkey ed25519 -nodes -subj /CN=test -keyout {key} -out {fresh}",
                          f"x509 -in {fresh} -signkey {key} -days 0 -out {old}"):
                subprocess.run(["openssl", *words.split()], check=True, capture_output=True)
            Site(bed.lab).start_remote("r1")
            bed.apply("primitive r1 ocf:pacemaker:remote", "location far web rule -inf: #uname ne r1",
                      "primitive web ocf:systole:Process params command=python3 arguments=/run/lab/server.py "
                      "op monitor interval=500ms meta health-check=https://me@localhost:8443/ health-check-password=pw")
            bed.health_says("the certificate that the health check of web gets on r1")
            expect([each["grade"] for each in bed.findings("certificate")] == ["note"] and not bed.findings("degraded"),
                   bed.health())
        with suite.step("a refused login degrades it"):
            bed.set("web", "health-check-password", "other")
            bed.health_says("correct the check's user or password")


if __name__ == "__main__":
    main("harmless-checks", mariadb, later_resources, other_tools, slow_start, promoted_role, https_on_remote)

#!/usr/bin/env python3
"""In ordinary bad states, health, explain, what-if and the availability record all say what a client sees."""
import json
import pathlib
import time

from lab.clusters.remote_site import Site
from lab.harness import FENCING, Cluster, expect, files, main, wait_for

PATIENCE = 90
SERVER = """import http.server
class Ok(http.server.BaseHTTPRequestHandler):
    def do_GET(self):
        self.send_response(200)
        self.end_headers()
http.server.HTTPServer(("127.0.0.1", 8080), Ok).serve_forever()
"""
# Each life notes when it begins and ends.
CRASHER = """#!/bin/sh
date +%s.%N >>/run/lab/lives; sleep 0.7; date +%s.%N >>/run/lab/lives; exit 3
"""
SWITCH = """#!/bin/sh
[ ! -e /run/lab/dead ] || { echo "Unable to connect" >&2; exit 1; }
exec /run/lab/power "$@"
"""


class Views:
    def __init__(self, lab):
        self.lab, self.cluster = lab, Cluster(lab, every=0.2)

    def text(self, *words, node="n1"):
        return self.cluster.crm(node, *words, check=False).stdout

    def findings(self, kind, node="n1"):
        listed = json.loads(self.text("cluster", "health", "--output-as=json", node=node))["findings"]
        return [each for each in listed if each["kind"] == kind]

    def is_wrong(self, kind, node="n1"):
        return any(each["grade"] == "wrong" for each in self.findings(kind, node))

    def wait(self, condition, what):
        return wait_for(condition, PATIENCE, what, 0.2, lambda: self.text("cluster", "health"))

    def record(self, resource):
        return json.loads(self.text("availability", resource, "--output-as=json"))["resources"][0]

    def says(self, words, *parts):
        wait_for(lambda: all(map(self.text(*words).__contains__, parts)), PATIENCE, f"{parts}", 0.2, lambda: self.text(*words))


def services(suite):
    with suite.laboratory(2, token=5000, two_node=True) as lab:
        views = Views(lab)
        cluster = views.cluster
        cluster.wait_online(*lab.names, seconds=PATIENCE)
        cluster.load("n1", FENCING.format(nodes="n1 n2"))
        with suite.step("a hung server is down in every view after two failed checks, from the first of them"):
            files.write(lab.shared("server.py"), SERVER, 0o644)
            cluster.load("n1", "primitive web ocf:systole:Process params command=python3 arguments=/run/lab/server.py "
                               "op monitor interval=1s meta health-check=http://127.0.0.1:8080/ health-check-timeout=2s "
                               "health-check-failures=100", "location home web 10: n1")
            cluster.wait_running("web", "n1", seconds=PATIENCE)
            cluster.idle("n1")
            server = lab.exec("n1", "sh", "-c", "grep -l server.p[y] /proc/[0-9]*/cmdline | while read f; do "
                                                "grep -q ^python ${f%cmdline}comm && echo $f; done").stdout.split("/")[2]
            stopped = time.time()
            lab.exec("n1", "kill", "-STOP", server, check=True)
            views.wait(lambda: views.is_wrong("not-running", "n2"), "health to fail")
            views.says(["explain", "web"], "its health check fails", "web has not worked since")
            views.says(["whatif", "n2 standby"], "Down now, and still down then: web")
            outage = views.record("web")["outages"][0]
            expect(-1 < outage["begin"] - stopped < 3, f"stopped at {stopped}: {outage}")
            lab.exec("n1", "kill", "-CONT", server, check=True)
            views.wait(lambda: not views.findings("not-running") and views.record("web")["state"] == "up", "its end")
        with suite.step("a program that keeps crashing is recorded as up only while it lives"):
            files.write(lab.shared("crasher"), CRASHER, 0o755)
            cluster.load("n1", "primitive app ocf:systole:Process params command=/run/lab/crasher start_wait=0 "
                               "op monitor interval=4s", "location own app inf: n1")
            views.says(["explain", "app"], "app has failed 7 times in a row on n1, and is restarted after a pause")
            views.says(["explain", "app"], "app fails again and again on n1")
            views.says(["whatif", "--all-single"], "Failing again and again now: app")
            cluster.crm("n1", "-w", "resource", "stop", "app")
            stamps = [float(line) for line in pathlib.Path(lab.shared("lives")).read_text(encoding="utf-8").split()]
            lived, record = sum(end - begin for begin, end in zip(stamps[::2], stamps[1::2], strict=False)), views.record("app")
            expect(record["unplanned_seconds"] > 7 and record["up_seconds"] < lived + 3, f"it lived for {lived} s: {record}")
        with suite.step("a start that keeps failing is wrong at every look, although its failures expire"):
            cluster.load("n1", "primitive bad ocf:systole:Process params command=sh arguments=\"-c 'sleep 0.5; exit 1'\" "
                               "start_wait=2 op monitor interval=10s meta failure-timeout=1s")
            views.wait(lambda: views.is_wrong("not-running"), "the failure")
            for _ in range(20):
                expect(views.is_wrong("not-running", "n2"), views.text("cluster", "health"))
                time.sleep(0.2)
            views.says(["whatif", "--all-single"], "Not running even now: app bad")
            cluster.crm("n1", "resource", "stop", "bad")
            views.wait(lambda: not views.findings("not-running"), "the end of the fault")


def hosts(suite):
    with suite.laboratory(3, token=3000) as lab:
        views, alerts = Views(lab), pathlib.Path(lab.shared("alerts"))
        cluster = views.cluster
        cluster.wait_online(*lab.names, seconds=PATIENCE)
        files.write(lab.shared("switch"), SWITCH, 0o755)
        files.write(str(alerts), "", 0o666)
        cluster.load("n1", 'primitive power stonith:fence_test params pcmk_host_list="n1 n2 n3" command="/run/lab/switch %a %n"',
                     "primitive app ocf:pacemaker:Dummy params state=/run/app", "location home app 10: n3",
                     "alert log /usr/share/systole/alerts/alert_file meta select-health=only to /run/lab/alerts")
        cluster.wait_running("app", "n3", seconds=PATIENCE)
        with suite.step("a resource without a monitor is a note, whose remedy works"):
            cluster.crm("n1", "-w", *views.findings("unmonitored")[0]["remedy"].split()[1:])
            expect(not views.findings("unmonitored"), views.findings("unmonitored"))
        with suite.step("a second copy is a warning in the log, one alert, and then a note until a cleanup"):
            lab.exec("n2", "touch", "/run/app", check=True)
            cluster.crm("n1", "-w", "resource", "refresh", "app", "n2")
            views.wait(lambda: "app was found active on n2" in alerts.read_text(encoding="utf-8"), "the alert")
            expect("Resource app was found active on n2 while it also ran on n3" in lab.log("n1"), lab.log("n1"))
            expect([each["grade"] for each in views.findings("ran-twice", "n3")] == ["note"], views.findings("ran-twice"))
            cluster.crm("n1", "-w", "resource", "cleanup", "app")
            views.wait(lambda: not views.findings("ran-twice", "n3"), "its end")
            expect(alerts.read_text(encoding="utf-8").count("Problem") == 1, alerts.read_text(encoding="utf-8"))
        with suite.step("every member tells of one host's bad key file, and of its repair"):
            key = "/etc/corosync/authkey"
            lab.exec("n2", "mv", key, f"{key}.away", check=True)
            for node in lab.names:
                found = views.wait(lambda node=node: views.findings("bad-file", node), f"the finding on {node}")
                expect([(each["grade"], each["node"]) for each in found] == [("wrong", "n2")], found)
            lab.exec("n2", "mv", f"{key}.away", key, check=True)
            views.wait(lambda: cluster.crm("n3", "cluster", "health", check=False).returncode == 0, "health to pass")
        with suite.step("after a failed fencing, what-if does not bring the lost node's service back"):
            files.write(lab.shared("dead"), "", 0o644)
            lab.kill("n3")
            views.wait(lambda: views.is_wrong("fencing-failed"), "the failed fencing")
            views.says(["whatif", "n2 standby"], "still down then: app", "n3 cannot be fenced: its last fencing has failed")
            pathlib.Path(lab.shared("dead")).unlink()
            cluster.crm("n1", "-F", "node", "fence", "n3")
            views.wait(lambda: not views.findings("not-running") and not views.findings("fencing-failed"), "the recovery")


def remote(suite):
    with suite.laboratory(2, token=5000, two_node=True, remotes=1) as lab:
        views, far = Views(lab), lab.remotes[0]
        cluster = views.cluster
        with suite.step("the outage on a remote node that hangs begins with its last answer"):
            cluster.wait_online(*lab.names, seconds=PATIENCE)
            Site(lab).start_remote(far)
            cluster.load("n1", FENCING.format(nodes=f"n1 n2 {far}"), "property stonith-early-query=false",
                         f"primitive {far} ocf:pacemaker:remote op monitor interval=2s timeout=6s",
                         "primitive app ocf:pacemaker:Dummy op monitor interval=1s", f"location home app 10: {far}")
            cluster.wait_running("app", far, seconds=PATIENCE)
            cluster.idle("n1")
            frozen = time.time()
            lab.freeze(far)
            outages = views.wait(lambda: views.record("app")["outages"], "the outage")
            expect(outages[-1]["cause"] == "node-lost" and -2.5 < outages[-1]["begin"] - frozen < 1,
                   f"frozen at {frozen}: {outages}")


if __name__ == "__main__":
    main("one-verdict", services, hosts, remote)

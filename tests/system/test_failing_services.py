#!/usr/bin/env python3
"""A program that crashes on one host finds another, and neither a slow action nor a failing instance holds up a recovery."""
import json

from lab.clusters.remote_site import Site
from lab.harness import FENCING, Cluster, expect, files, main, wait_for

PATIENCE = 90
# Each of these fails on a host that has the file /run/broken.
PROGRAM = """#!/bin/sh
[ ! -e /run/broken ] || { sleep 0.3; exit 1; }
exec sleep 3600
"""
SERVER = """#!/bin/sh
[ ! -e /run/broken ] || exec sleep 3600
exec python3 -m http.server --bind 127.0.0.1 8099
"""


def health(cluster):
    return json.loads(cluster.crm("n1", "cluster", "health", "--output-as=json", check=False).stdout)["findings"]


def told(cluster, words):
    return wait_for(lambda: [each for each in health(cluster) if words in each["text"]], PATIENCE, words, 0.3,
                    lambda: health(cluster))[0]


def services(suite):
    with suite.laboratory(2, token=5000, two_node=True, remotes=1) as lab:
        cluster, far = Cluster(lab, every=0.2), lab.remotes[0]
        cluster.wait_online(*lab.names, seconds=PATIENCE)
        Site(lab).start_remote(far)
        for name, text in (("program", PROGRAM), ("server", SERVER)):
            files.write(lab.shared(name), text, 0o755)
        cluster.load("n1", FENCING.format(nodes=f"n1 n2 {far}"), f"primitive {far} ocf:pacemaker:remote op monitor interval=10s")
        with suite.step("a program that crashes on a remote node and on a member ends up on the host that works"):
            for node in (far, "n1"):
                lab.exec(node, "touch", "/run/broken", check=True)
            cluster.load("n1", "primitive app ocf:systole:Process params command=/run/lab/program start_wait=0 "
                               "op monitor interval=1s",
                         f"location first app 30: {far}", "location second app 20: n1")
            note = told(cluster, f"app works on another node, but not on {far}")
            cluster.wait_running("app", "n2", seconds=PATIENCE)
            said = cluster.crm("n1", "explain", "app").stdout
            expect(note["grade"] == "note" and "app has failed there 3 times in a row" in said, said)
        with suite.step("it returns after the advised cleanup"):
            lab.exec(far, "rm", "/run/broken", check=True)
            cluster.crm("n1", *note["remedy"].split("run: crm ")[1].split())
            cluster.wait_running("app", far, seconds=PATIENCE)
        with suite.step("an address starts beside the instance that works, while another still waits for its check"):
            cluster.load("n1", "primitive web ocf:systole:Process params command=/run/lab/server start_wait=0 "
                               "op monitor interval=1s op start timeout=1h meta health-check=http://127.0.0.1:8099/",
                         "clone webs web",
                         "primitive vip ocf:pacemaker:Dummy op monitor interval=1s", "order vip-after Mandatory: webs vip",
                         "colocation vip-with inf: vip webs", "location vip-first vip 20: n1", "location vip-second vip 10: n2")
            cluster.wait_running("vip", "n2", seconds=PATIENCE)
            cluster.crm("n1", "-w", "resource", "ban", "webs", "n1")
        with suite.step("a slow stop holds up only what is connected with it, and health names it"):
            cluster.load("n1", "primitive slow ocf:heartbeat:Delay params startdelay=0 mondelay=0 stopdelay=12 op stop timeout=60s",
                         "primitive base ocf:pacemaker:Dummy params state=/run/base op monitor interval=1s", "group pile base slow",
                         "location pile-home pile 10: n2")
            cluster.wait_running("slow", "n2", seconds=PATIENCE)
            lab.exec("n2", "rm", "/run/base", check=True)
            told(cluster, "base is down: it waits for the stop of slow on n2")
            cluster.crm("n1", "resource", "move", "vip", far)
            cluster.wait_running("vip", far, seconds=PATIENCE)
            said = cluster.crm("n1", "explain", "base").stdout
            expect("The cluster waits for the stop of slow on n2" in said, said)


if __name__ == "__main__":
    main("failing-services", services)

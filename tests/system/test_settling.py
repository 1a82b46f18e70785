#!/usr/bin/env python3
"""The DC finishes what it began, and says so when it cannot.

Real daemons in network namespaces: a node joins during a promotion, and an agent bans itself whenever it starts.
"""
import os
import re
import xml.etree.ElementTree as ET

from lab.harness import FENCING, Cluster, expect, main, wait_for

PATIENCE = 60
# Its promotion lasts until /run/lab/go exists. /run/db holds the monitor's exit code.
SLOW = """#!/bin/sh
case $1 in
start) echo 0 >/run/db; crm_attribute --promotion --update 10 ;;
stop) rm -f /run/db ;;
demote) echo 0 >/run/db ;;
monitor) exit "$(cat /run/db 2>/dev/null || echo 7)" ;;
notify)
    echo "$(hostname) $OCF_RESKEY_CRM_meta_notify_type-$OCF_RESKEY_CRM_meta_notify_operation" \\
        "$OCF_RESKEY_CRM_meta_notify_promote_uname" >>/run/lab/calls ;;
promote)
    echo "$(hostname) promote" >>/run/lab/calls
    until [ -e /run/lab/go ]; do sleep 0.1; done
    echo 8 >/run/db ;;
*) exit 3 ;;
esac
"""
RESTLESS = """#!/bin/sh
case $1 in
start) touch /run/restless; attrd_updater --name busy --update 1 ;;
stop) rm -f /run/restless; attrd_updater --name busy --delete ;;
monitor) [ -e /run/restless ] || exit 7 ;;
*) exit 3 ;;
esac
"""


def install(lab, node):
    for name, text in ("Slow", SLOW), ("Restless", RESTLESS):
        lab.exec(node, "install", "-D", "/dev/stdin", f"/usr/lib/ocf/resource.d/test/{name}",
                 input=text, check=True)


def calls(lab, what):
    """The words of the calls of this kind: the node, the kind, and the nodes to be promoted."""
    if not os.path.exists(lab.shared("calls")):
        return []
    with open(lab.shared("calls"), encoding="utf-8") as lines:
        return sorted(words for words in map(str.split, lines) if words[1] == what)


def wait(lab, node):
    return lab.exec(node, "crm_resource", "--wait", f"--timeout={PATIENCE}s", timeout=PATIENCE + 10)


def promotion_is_announced(suite, lab, cluster):
    with suite.step("a node joins and becomes DC during a promotion"):
        lab.stop("n1")
        cluster.load("n2", FENCING.format(nodes=" ".join(lab.names)),
                     "primitive db ocf:test:Slow op promote timeout=120s",
                     "clone dbs db meta promotable=true notify=true",
                     "location db-off-n1 dbs resource-discovery=never -inf: n1")
        primary = wait_for(lambda: calls(lab, "promote"), PATIENCE, "the promotion")[0][0]
        announced = calls(lab, "pre-promote")
        lab.start("n1")
        cluster.wait("n2", lambda view: view.dc == "n1" and len(view.online) == 3, PATIENCE, "n1 as DC")
    with suite.step("both instances are notified after the promotion, and not again before it"):
        lab.exec("n2", "touch", "/run/lab/go", check=True)
        expect(wait(lab, "n3").returncode == 0, cluster.text("n3"))
        heard = calls(lab, "post-promote")
        expect(heard == [[node, "post-promote", primary] for node in ("n2", "n3")], heard)
        expect(calls(lab, "pre-promote") == announced, calls(lab, "pre-promote"))


def circle_is_reported(suite, lab, cluster):
    with suite.step("plans that undo each other stop with the resource running, and waiting for them fails"):
        cluster.load("n2", "primitive restless ocf:test:Restless",
                     "location on-n2 restless resource-discovery=exclusive 100: n2",
                     "location not-if-busy restless rule -inf: defined busy")
        waited = wait(lab, "n3")
        expect(waited.returncode != 0 and "left work undone" in waited.stderr, waited)
        expect(cluster.view("n3").running_on("restless") == ["n2"], cluster.text("n3"))
    with suite.step("the status and the health check of another node name the cause and the saved input"):
        def health():
            return cluster.crm("n3", "cluster", "health", check=False).stdout
        saved = wait_for(lambda: re.search(r"saved as (\S+) on n1", health()), PATIENCE, "the input", last=health)[1]
        expect(re.search(r"WRONG +plans .*undo each other.*stop of restless on n2", health()), health())
        expect("restless" in lab.exec("n1", "crm_simulate", "--run", "--xml-file", saved, check=True).stdout, saved)
        expect("Work Left Undone:" in cluster.text("n3"), cluster.text("n3"))
        xml = ET.fromstring(lab.exec("n3", "crm_mon", "--output-as=xml").stdout)
        expect("undo each other" in xml.findtext("status/errors/error", ""), ET.tostring(xml))
        expect("undo each other" in lab.log("n1"), "the log does not tell")
    with suite.step("the report ends with its cause"):
        cluster.crm("n3", "-w", "configure", "delete", "not-if-busy")
        expect("Work Left Undone:" not in cluster.text("n3"), cluster.text("n3"))


def settling(suite):
    with suite.laboratory(3, token=5000) as lab:
        if lab.loopback:
            suite.skip("settling", "each node needs its own /usr/lib/ocf/resource.d")
            return
        cluster = Cluster(lab)
        cluster.wait_online(*lab.names, seconds=PATIENCE)
        for node in lab.names:
            install(lab, node)
        promotion_is_announced(suite, lab, cluster)
        circle_is_reported(suite, lab, cluster)


if __name__ == "__main__":
    main("settling", settling)

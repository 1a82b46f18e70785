#!/usr/bin/env python3
"""Quorum and fencing rest neither on one node's corosync.conf nor on one daemon's memory."""
import json
import re
import time

from lab.clusters.ring import reload
from lab.fencing.switch_lab import device, switch_lab
from lab.harness import FENCING, Cluster, expect, main, own_ring, rewrite, wait_for

PATIENCE = 60


def without(*names):
    return lambda text: re.sub(rf"  node \{{[^}}]*name: ({'|'.join(names)})\n[^}}]*\}}\n", "", text)


def health(lab, node):
    return lab.exec(node, "crm", "cluster", "health").stdout


def switched_off(lab):
    return [event["node"] for event in lab.events() if event["what"] == "off"]


@own_ring("remembered voters")
def old_file(suite):
    with suite.laboratory(3, token=3000) as lab:
        cluster = Cluster(lab)
        cluster.wait_online(*lab.names, seconds=PATIENCE)
        cluster.load("n1", FENCING.format(nodes="n1 n2 n3"), "primitive app ocf:pacemaker:Dummy", "location home app 10: n2",
                     "property dc-deadtime=2s")
        cluster.wait_running("app", "n2", seconds=PATIENCE)
        with open(lab.disk("n1", "/etc/corosync/corosync.conf"), encoding="utf-8") as file:
            right = file.read()
        with suite.step("a refused reload says that the file must be put back"):
            rewrite(lab, without("n2", "n3"), ["n1"])
            expect("put the former corosync.conf back" in (refused := reload(lab)).stderr, refused)
        with suite.step("a node that starts with a file which lists only itself has no quorum, and fences nobody"):
            lab.stop("n1")
            lab.start("n1")
            wait_for(lambda: "DC of a partition without quorum" in lab.log("n1"), PATIENCE, "n1 as its own DC")
            cluster.idle("n1", PATIENCE)
            expect("It lacks n2, n3" in (said := health(lab, "n1")), said)
            expect(not switched_off(lab) and not cluster.view("n1").running_on("app"), cluster.text("n1"))
        with suite.step("it does not go on without the others while it hears them"):
            done = lab.exec("n1", "crm", "-F", "cluster", "start-without", "n2", "n3")
            expect(done.returncode != 0 and not switched_off(lab), done)
        with suite.step("nor when it is cut off, and its file has another node id and name, because it asks their switches"):
            lab.stop("n1")
            rewrite(lab, lambda text: re.sub(r"cluster_name: .*", "cluster_name: old", text).replace("nodeid: 1", "nodeid: 7"),
                    ["n1"])
            lab.cut("n1")
            lab.start("n1")
            cluster.wait("n1", lambda view: view.dc, PATIENCE, "a DC")
            done = lab.exec("n1", "crm", "-F", "cluster", "start-without", "n2", "n3")
            expect(done.returncode != 0 and "says that n2 is on" in done.stderr and not switched_off(lab), done)
            lab.heal()
        with suite.step("with the right file it joins again"):
            lab.stop("n1")
            rewrite(lab, lambda _: right, ["n1"])
            lab.start("n1")
            cluster.wait_online(*lab.names, seconds=PATIENCE)
        with suite.step("a stopped cluster that is cut down to one node goes on with the command that its log names"):
            for node in ("n3", "n2", "n1"):
                lab.stop(node)
            lab.kill("n2")
            lab.kill("n3")
            rewrite(lab, without("n2", "n3"), ["n1"])
            lab.start("n1")
            wait_for(lambda: "crm cluster start-without n2 n3" in health(lab, "n1"), PATIENCE, "the advice", every=0.5,
                     last=lambda: health(lab, "n1"))
            expect("run: crm cluster start-without n2 n3" in lab.log("n1"), lab.log("n1")[-2000:])
            cluster.wait("n1", lambda view: view.dc, PATIENCE, "a DC")
            lab.exec("n1", "sh", "-ec", "crm -F node delete n3; crm -F cluster start-without n2 n3", check=True)
            cluster.wait_running("app", "n1", seconds=PATIENCE, asking="n1")
        with suite.step("and its next start needs no command"):
            lab.stop("n1")
            lab.start("n1")
            cluster.wait_running("app", "n1", seconds=PATIENCE, asking="n1")


def owed_on(suite):
    def is_on():
        return lab.power("status", "n3")[1] == "on"

    def lose_n3_and_its_fencer():
        site.wait_online(*lab.names, seconds=PATIENCE)
        site.idle("n1", PATIENCE)
        site.put("off-only.switch")
        seen = {node: len(lab.log(node)) for node in ("n1", "n2")}
        lab.freeze("n3")
        fencer = wait_for(lambda: next((n for n in seen if "has not switched n3 on again" in lab.log(n)[seen[n]:]), None),
                          PATIENCE, "a refused on")
        lab.kill_daemon(fencer)
        return fencer

    with switch_lab(suite) as site:
        lab = site.lab
        site.load("n1", device("switch", "n3"))
        with suite.step("the on of a reboot is sent although the daemon that owed it has crashed"):
            lab.start(lose_n3_and_its_fencer())
            site.drop("off-only.switch")
            wait_for(is_on, PATIENCE, "power for n3", every=0.5, last=lambda: lab.log("n1")[-2000:])
        with suite.step("after a person's confirmation it is not sent, even if the history is cleaned"):
            fencer = lose_n3_and_its_fencer()
            other = "n1" if fencer == "n2" else "n2"
            lab.exec(other, "stonith_admin", "--confirm", "n3", check=True)
            lab.exec(other, "stonith_admin", "--cleanup", "--history", "*", check=True)
            site.drop("off-only.switch")
            lab.start(fencer)
            site.wait_online("n1", "n2", seconds=PATIENCE)
            time.sleep(8)
            expect(not is_on(), lab.log(fencer)[-2000:])


def refused_off(suite):
    with switch_lab(suite) as site:
        lab = site.lab
        site.load("n1", device("switch", "n3", "password='0pen s3same' pcmk_reboot_retries=1"))
        site.idle("n1", PATIENCE)
        with suite.step("health says that the device which has failed reads the node as on, and advises the command that asks"):
            site.put("read-only.switch")
            lab.cut("n3")
            wait_for(lambda: "it reads n3 as on" in health(lab, "n1"), PATIENCE, "the reading", every=0.5,
                     last=lambda: health(lab, "n1"))
            expect("crm cluster start-without n3" in (said := health(lab, "n1")) and "--confirm" not in said, said)
        with suite.step("that command refuses"):
            code, said = site.run("n1", "crm", "-F", "cluster", "start-without", "n3")
            expect(code != 0 and "n3" in said and "UNCLEAN" in site.text("n1"), said)


def two_pdus(suite):
    def finding():
        found = json.loads(lab.exec("n1", "crm", "cluster", "health", "--output-as=json").stdout)["findings"]
        return [each["grade"] for each in found if "no topology says" in each["text"]]

    with suite.laboratory(1) as lab, suite.step("health fails for two PDUs until a topology says whether both must be off"):
        cluster = Cluster(lab)
        cluster.wait_online("n1", seconds=PATIENCE)
        cluster.load("n1", *(f"primitive {name} stonith:pdu params ip=127.0.0.{number} community=x pcmk_host_map=n1:1"
                             for number, name in ((2, "left"), (3, "right"))))
        expect(finding() == ["wrong"], health(lab, "n1"))
        cluster.load("n1", "fencing_topology n1: left,right")
        expect(not finding(), health(lab, "n1"))


if __name__ == "__main__":
    main("remembered", old_file, owed_on, refused_off, two_pdus)

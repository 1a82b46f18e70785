#!/usr/bin/env python3
"""Hosts with a past: the cluster keeps its configuration, and cib.xml means what it means to other tools."""
import contextlib
import os
import pathlib
import re
import sqlite3

from lab.clusters.reused_hosts import CIB, configure, delete, expect_only, health
from lab.harness import Cluster, expect, main, own_ring, wait_for

STATE = "/var/lib/systole"


def start(cluster, *nodes):
    for node in nodes:
        cluster.lab.start(node)
    cluster.wait_online(*nodes)


def stop(lab, *nodes):
    for node in reversed(nodes):
        lab.stop(node)


def add_service(cluster, node, name):
    cluster.load(node, "property stonith-enabled=false", f"primitive {name} ocf:pacemaker:Dummy")
    cluster.wait_running(name, asking=node)


def outages(lab, node, pattern="availability"):
    return b"".join(path.read_bytes() for path in pathlib.Path(lab.disk(node, STATE)).glob(pattern))


@own_ring("a change of the nodelist")
def reused_host(suite):
    with suite.laboratory(3, start=False) as lab:
        cluster = Cluster(lab)
        with suite.step("a host from a cluster of the same name, with later views, does not replace the configuration"):
            configure(lab, ["n3"], "production", ["n3"])
            start(cluster, "n3")
            add_service(cluster, "n3", "toy")
            lab.exec("n3", "cibadmin", "--create", "-o", "nodes", "-X", '<node id="9" uname="former-peer"/>', check=True)
            lab.exec("n3", "stonith_admin", "--confirm", "former-peer", check=True)
            cluster.crm("n3", "node", "delete", "former-peer")
            wait_for(lambda: b"toy" in outages(lab, "n3"), 30, "toy in the availability record")
            stop(lab, "n3")
            start(cluster, "n3")
            stop(lab, "n3")
            configure(lab, ["n1", "n2"], "production", ["n1", "n2"])
            start(cluster, "n1", "n2")
            add_service(cluster, "n1", "shop")
            configure(lab, lab.names, "production", lab.names)
            cluster.crm("n1", "cluster", "reload")
            lab.start("n3")
            cluster.wait_online(*lab.names)
            expect_only(cluster, "n3", "shop")
        with suite.step("its fencing history and availability record are set aside too, and reach no node"):
            wait_for(lambda: b"shop" in outages(lab, "n3"), 30, "the cluster's availability record on n3")
            expect(b"toy" in outages(lab, "n3", "availability.set-aside-*"), "the former availability record is lost")
            stop(lab, "n3")
            with contextlib.closing(sqlite3.connect(lab.disk("n3", f"{STATE}/journal.sqlite"))) as journal:
                kept = [text for key, text in journal.execute("SELECT * FROM record") if "history.set-aside-" in key]
            expect("former-peer" in str(kept), f"the former fencing history is lost: {kept}")
            lab.start("n3")
            cluster.wait_online(*lab.names)
            for node in lab.names:
                history = cluster.crm(node, "fencing", "history").stdout
                expect("former-peer" not in history, history)
                expect(b"toy" not in outages(lab, node), f"{node} has the former availability record")
        with suite.step("health on another node says where the host's configuration is, and its command brings that back"):
            said = health(cluster, "n1")
            named = re.search(r"note .*set aside in (\S+) on n3.*run on n3: crm (history reapply \w+)", said, re.S)
            expect(named, said)
            expect("run this command there" in cluster.crm("n1", *named[2].split(), check=False).stderr, "n1 has no such file")
            cluster.crm("n1", "history", "reapply")
            expect_only(cluster, "n1", "shop")
            cluster.crm("n3", "-F", *named[2].split())
            expect_only(cluster, "n1", "toy")
            expect("set aside" not in health(cluster, "n2") and os.path.exists(lab.disk("n3", named[1])), health(cluster, "n2"))
        with suite.step("two nodes that have lost their journals take the configuration of the third"):
            lab.exec("n1", "sh", "-c", "for i in $(seq 530); do crm_attribute -n note -v $i; done", check=True, timeout=300)
            stop(lab, *lab.names)
            delete(lab, ["n1", "n2"], "/var/lib/systole", "journal*")
            start(cluster, "n1", "n2")
            lab.start("n3")
            cluster.wait_online(*lab.names)
            expect_only(cluster, "n1", "toy")
            expect("changes" not in health(cluster, "n1"), health(cluster, "n1"))


@own_ring("a new cluster_name")
def cib_xml(suite):
    with suite.laboratory(2, start=False) as lab:
        cluster = Cluster(lab)
        configure(lab, lab.names, "first", lab.names)
        start(cluster, *lab.names)
        add_service(cluster, "n1", "shop")
        backup = lab.exec("n1", "cibadmin", "--query", check=True).stdout
        with suite.step("a renamed cluster keeps its configuration"):
            add_service(cluster, "n1", "mistake")
            stop(lab, *lab.names)
            configure(lab, lab.names, "second", lab.names)
            start(cluster, *lab.names)
            expect_only(cluster, "n1", "shop", "mistake")
        with suite.step("a backup that replaces cib.xml on all nodes is loaded before anything starts"):
            stop(lab, *lab.names)
            starts = sum(lab.log(node).count("mistake") for node in lab.names)
            for node in lab.names:
                lab.exec(node, "sh", "-c", f"rm {CIB}/*; umask 077; cat >{CIB}/cib.xml", input=backup, check=True)
            start(cluster, *lab.names)
            expect_only(cluster, "n2", "shop")
            expect(sum(lab.log(node).count("mistake") for node in lab.names) == starts, "the former configuration was acted on")
            expect("via cib.xml" in cluster.crm("n1", "history", "log").stdout, "the history does not show the load")
        with suite.step("health fails until the loss of the newer configuration is dismissed, and its file has that"):
            said = health(cluster, "n2")
            named = re.search(r"WRONG +changes +an older cib.xml on (n\d).*set aside in (\S+) on.*crm (history dismiss \w+)",
                              said, re.S)
            expect(named and "mistake" in lab.exec(named[1], "cat", named[2], check=True).stdout, said)
            cluster.crm("n2", *named[3].split())
            expect("cib.xml" not in health(cluster, "n2"), health(cluster, "n2"))
        with suite.step("a deleted cib.xml costs nothing, and health names the command that starts over"):
            stop(lab, *lab.names)
            delete(lab, lab.names, CIB, "*")
            start(cluster, *lab.names)
            expect_only(cluster, "n1", "shop")
            expect("cibadmin --erase" in health(cluster, "n1"), health(cluster, "n1"))
        with suite.step("with a new name as well, it is a new cluster"):
            stop(lab, *lab.names)
            delete(lab, lab.names, CIB, "*")
            configure(lab, lab.names, "third", lab.names)
            start(cluster, *lab.names)
            expect_only(cluster, "n1")
            wait_for(lambda: "n2 started over" in health(cluster, "n1"), 10, "a note of health", last=lambda: health(cluster, "n1"))


def exported(lab, node):
    return lab.exec(node, "cat", f"{CIB}/cib.xml").stdout


def wait_exported(lab, nodes, text):
    wait_for(lambda: all(text in exported(lab, node) for node in nodes), 30, f"{text} in cib.xml")


def restored_while_running(suite):
    with suite.laboratory(2, token=4000) as lab:
        cluster = Cluster(lab)
        cluster.wait_online(*lab.names)
        add_service(cluster, "n1", "shop")
        wait_exported(lab, lab.names, "shop")
        backup = exported(lab, "n1")
        add_service(cluster, "n1", "later")
        wait_exported(lab, lab.names, "later")
        with suite.step("a cib.xml that is restored on running nodes is set aside, and a power cut does not load it"):
            for node in lab.names:
                lab.exec(node, "sh", "-c", f"cat >{CIB}/cib.xml", input=backup, check=True)
            wait_exported(lab, lab.names, "later")
            wait_for(lambda: "had been replaced or edited" in health(cluster, "n1"), 30, "a note of health")
            for node in lab.names:
                lab.kill(node)
            start(cluster, *lab.names)
            expect_only(cluster, "n1", "shop", "later")


def late_edit(suite):
    with suite.laboratory(3, token=4000) as lab:
        cluster = Cluster(lab)
        cluster.wait_online(*lab.names)
        add_service(cluster, "n1", "shop")

        def edit_on_n3(name):
            path = pathlib.Path(lab.disk("n3", f"{CIB}/cib.xml"))
            added = f'<primitive id="{name}" class="ocf" provider="pacemaker" type="Dummy"/></resources>'
            path.write_text(re.sub(r' epoch="(\d+)"', r' epoch="10\1"', path.read_text().replace("</resources>", added)))

        with suite.step("an edit on one node of a stopped cluster is loaded, and health has nothing to say"):
            stop(lab, *lab.names)
            edit_on_n3("first")
            start(cluster, "n3", "n1")
            expect_only(cluster, "n1", "shop", "first")
            expect("cib.xml" not in health(cluster, "n1"), health(cluster, "n1"))
        with suite.step("an edit on a node that stays down does not replace the changes that were made meanwhile"):
            lab.start("n2")
            cluster.wait_online(*lab.names)
            lab.stop("n3")
            edit_on_n3("second")
            add_service(cluster, "n1", "later")
            stop(lab, "n1", "n2")
            start(cluster, "n3", "n1")
            expect_only(cluster, "n1", "shop", "first", "later")
            wait_for(lambda: re.search("WRONG +changes +cib.xml on n3 had been replaced or edited", health(cluster, "n1")), 30,
                     "a failure of health", last=lambda: health(cluster, "n1"))


if __name__ == "__main__":
    main("reused-hosts", reused_host, cib_xml, restored_while_running, late_edit)

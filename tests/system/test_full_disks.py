#!/usr/bin/env python3
"""Every node's disk is full, and so is /run. Daemons restart and crash, and a node is fenced: no other node or service is lost."""
import os

from lab.clusters.breakage import DISKS, FILLERS, fill
from lab.harness import FENCING, Cluster, expect, main, wait_for


def health(lab):
    return lab.exec("n1", "crm", "cluster", "health")


def wait_for_health(lab, condition, what):
    wait_for(lambda: condition(health(lab)), 30, what, every=0.3, last=lambda: health(lab).stdout)


def large_change(lab):
    return lab.exec("n1", "crm_attribute", "-t", "crm_config", "-n", "mark", "-v", os.urandom(50000).hex())


def full_disks(suite):
    with suite.laboratory(3, state_size="100m") as lab:
        if lab.lab["mode"] != "root":
            return suite.skip("full disks", "it needs root, to resize the nodes' file systems")
        cluster = Cluster(lab)
        cluster.wait_online(*lab.names)
        cluster.load("n1", FENCING.format(nodes=" ".join(lab.names)), "primitive web ocf:pacemaker:Dummy",
                     "location home web 100: n1", "rsc_defaults resource-stickiness=1000")
        cluster.wait_running("web", "n1")
        cluster.idle("n1")
        with suite.step("with all disks full, a node stops and starts again"):
            for node in lab.names:
                fill(lab, node)
            lab.stop("n3")
            fill(lab, "n3")
            lab.start("n3")
            cluster.wait_online(*lab.names)
        with suite.step("the history can be read on the node that has started on a full disk"):
            expect(lab.exec("n3", "crm", "history", "log", check=True).stdout, "it is empty")
        with suite.step("the daemon of the serving node crashes and restarts: nobody is fenced, and the service is not stopped"):
            lab.kill_daemon("n1")
            wait_for(lambda: lab.ask("daemon", node="n1")["daemon"] is None, 10, "the daemon's end")
            fill(lab, "n1")
            lab.start("n1")
            cluster.wait_online(*lab.names)
            cluster.wait_running("web", "n1")
            expect(all(event["what"] != "off" for event in lab.events()), str(lab.events()))
            expect("web_stop_0" not in lab.log("n1"), lab.log("n1")[-3000:])
        with suite.step("a change that no disk takes is an error, and the health check says that the disks are full"):
            # The journal's log has room for some changes.
            wait_for(lambda: "not on the disks of a majority" in large_change(lab).stderr, 60, "a refused change")
            lab.exec("n1", "crm_attribute", "-t", "crm_config", "-n", "mark", "-D")
            wait_for_health(lab, lambda result: "Could not save cib.xml" in result.stdout, "a word on cib.xml")
            text = health(lab).stdout
            for path in DISKS:
                expect(f"the disk of {path} is full" in text, text)
        with suite.step("a node is fenced, and boots with its full disk"):
            lab.exec("n1", "stonith_admin", "--reboot", "n3", check=True)
            cluster.wait_online(*lab.names)
            expect(lab.exec("n3", "test", "-s", FILLERS[0]).returncode == 0, "the boot has emptied the disk")
            cluster.wait_running("web", "n1")
        with suite.step("with room again, the files are written and the health check passes"):
            for node in lab.names:
                command = f"rm -f {' '.join(FILLERS)}; mount -o remount,nr_inodes=10000 /var/lib/systole"
                lab.exec(node, "sh", "-c", command, check=True)
            wait_for_health(lab, lambda result: result.returncode == 0, "a good health check")
            epoch = lab.exec("n1", "cibadmin", "-Q").stdout.split(' epoch="')[1].split('"')[0]
            expect(f' epoch="{epoch}"' in lab.exec("n1", "cat", "/var/lib/pacemaker/cib/cib.xml").stdout, "cib.xml is outdated")
    return None


def history_beside_a_full_disk(suite):
    with suite.laboratory(3, state_size="60m") as lab:
        if lab.lab["mode"] != "root":
            return suite.skip("the history beside a full disk", "it needs root, to resize the nodes' file systems")
        cluster = Cluster(lab)

        def undo_deletes(name):
            said = cluster.crm("n3", "configure", "undo", "--dry-run").stdout
            expect(f"- primitive {name} " in said, said)

        cluster.wait_online(*lab.names)
        cluster.load("n1", "property stonith-enabled=false", "primitive old ocf:pacemaker:Dummy")
        with suite.step("a node whose disk refuses changes undoes the newest one, which another member supplies"):
            lab.stop("n3")
            fill(lab, "n3")
            lab.start("n3")
            cluster.wait_online(*lab.names)
            wait_for(lambda: large_change(lab) and "Could not store" in lab.log("n3"), 60, "a refused change")
            cluster.load("n1", "primitive new ocf:pacemaker:Dummy")
            undo_deletes("new")
        with suite.step("it does so too when its disk has room again"):
            lab.exec("n3", "sh", "-c", f"rm -f {' '.join(FILLERS)}; mount -o remount,nr_inodes=10000 /var/lib/systole", check=True)
            wait_for(lambda: "is sick" not in health(lab).stdout and "is full" not in health(lab).stdout, 60, "a working disk")
            undo_deletes("new")
    return None


if __name__ == "__main__":
    main("full-disks", full_disks, history_beside_a_full_disk)

#!/usr/bin/env python3
"""Heartbeat pairs, imported and run in namespaces: a web server with failback, and ipfail without it."""
import subprocess

from lab.clusters.imported import ADDRESS, PATIENCE, import_and_start, wait_holder, wait_page
from lab.harness import expect, main, wait_for, web
from lab.paths import TESTS

GATEWAY = "10.77.0.200"


def start_pair(lab, settings, *options):
    web.install(lab)
    for node in lab.names:
        lab.write(node, "/etc/ha.d/authkeys", "auth 1\n1 md5 a-secret-of-the-laboratory\n", 0o600)
    lab.write("n1", "/etc/ha.d/ha.cf", "node n1\nnode n2\nudpport 694\n" + settings)
    lab.write("n1", "/etc/ha.d/haresources", f"n1 {ADDRESS} httpd\n")
    return import_and_start(lab, "heartbeat", *(f"/etc/ha.d/{name}" for name in ("ha.cf", "haresources", "authkeys")), *options)


def web_pair(suite):
    with suite.laboratory(2, nets=2, start=False) as lab:
        with suite.step("the address lands on the matching interface of n1, and authkeys is the cluster's key"):
            for node in lab.names:
                lab.write(node, "/etc/corosync/authkey", "")
            cluster = start_pair(lab, "mcast eth0 239.255.77.2 694 1 0\ndeadtime 4\nauto_failback on\n")
            wait_page(lab, "n1")
            expect(f"{ADDRESS}/24" in lab.exec("n1", "ip", "address", "show", "eth0").stdout, "it is not on eth0")
        with suite.step("the group moves when n1 fails, and returns with n1"):
            lab.kill("n1")
            wait_page(lab, "n2")
            lab.start("n1")
            wait_page(lab, "n1")
            wait_holder(cluster, "n1")
        with suite.step("in place of hb_standby, crm node standby hands the group over, and the log says so"):
            logged = len(lab.log("n1"))
            cluster.crm("n1", "node", "standby")
            wait_page(lab, "n2")
            wait_holder(cluster, "n2")
            expect(any("httpd" in line and "n2" in line for line in lab.log("n1")[logged:].splitlines()), lab.log("n1")[logged:])


def ipfail(suite):
    with suite.laboratory(2, nets=2, start=False) as lab:
        def score(node):
            return lab.exec("n2", "crm_attribute", "-t", "status", "-N", node, "-n", "ping-score", "-G", "-q").stdout.strip()
        with suite.step("two links; both nodes reach the gateway, and n1 serves"):
            cluster = start_pair(lab, f"bcast eth0 eth1\ndeadtime 30\nauto_failback off\nping {GATEWAY}\ndeadping 5\n"
                                      "respawn hacluster /usr/lib/heartbeat/ipfail\n",
                                 "--nodes", "n1=10.77.0.1+10.77.1.1,n2=10.77.0.2+10.77.1.2")
            wait_for(lambda: score("n1") == score("n2") == "20000", PATIENCE, "both scores", every=0.5)
            wait_page(lab, "n1")
        with suite.step("n1 loses the gateway's network and hands over, but stays a member by the other link"):
            lab.cut("n1", net=0)
            wait_holder(cluster, "n2")
            wait_page(lab, "n2")
            expect(cluster.view("n2").online == ["n1", "n2"], cluster.text("n2"))
        with suite.step("the group stays on n2 when n1 reaches the gateway again"):
            lab.heal()
            wait_for(lambda: score("n1") == "20000", PATIENCE, "the score of n1", every=0.5)
            cluster.idle("n1")
            expect(cluster.holders(ADDRESS) == ["n2"], cluster.text("n1"))


if __name__ == "__main__":
    subprocess.run([TESTS / "testbeds" / "install-packages", "nginx-light", "curl", "iputils-ping"], check=True)
    main("heartbeat", web_pair, ipfail)

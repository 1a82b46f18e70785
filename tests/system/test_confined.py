#!/usr/bin/env python3
"""Imitations of what SELinux does to the programs that the cluster starts, and to those that call its tools."""
import os
import shutil

from lab.confinement import confined, silenced
from lab.harness import Cluster, accounts, expect, main, wait_for

ADDRESS = "10.77.0.100"
# As dlm_controld_t and drbd_t are: root, in no further group, and bound by the modes of files.
CONFINED_ROOT = ["setpriv", "--bounding-set=-dac_override", "--clear-groups"]
POWERLESS_ROOT = ["setpriv", "--bounding-set=-all", "--clear-groups"]
# It sets its score as DRBD's agent does.
AGENT = f"""#!/bin/sh
state=/run/scored
case $1 in
  meta-data) echo '<resource-agent name="scored"><version>1.1</version><parameters/><actions><action name="promote" timeout="20s"/>
    <action name="demote" timeout="20s"/></actions></resource-agent>' ;;
  start) {" ".join(CONFINED_ROOT)} "$HA_SBIN_DIR/crm_master" -Q -l reboot -v 10 && echo 0 >$state ;;
  promote) echo 8 >$state ;;
  demote) echo 0 >$state ;;
  stop) rm -f $state ;;
  monitor) exit "$(cat $state || echo 7)" ;;
esac
"""


def install(lab, path, text):
    lab.exec("n1", "sh", "-ec", 'mkdir -p "${0%/*}"; cat >"$0.new"; chmod 755 "$0.new"; mv "$0.new" "$0"', path, input=text,
             check=True)


def callers(suite, lab, cluster):
    with suite.step("root reaches the daemon without the capabilities that override a file's mode"):
        for who in (CONFINED_ROOT, POWERLESS_ROOT):
            expect(lab.exec("n1", *who, "cat", "/var/lib/systole/journal.sqlite").returncode == int(who is POWERLESS_ROOT), who)
            expect(lab.exec("n1", *who, "touch", "/run/systole/mine").returncode != 0, "it may write beside the socket")
            lab.exec("n1", *who, "stonith_admin", "-L", check=True)
            lab.exec("n1", *who, "crm_attribute", "-n", "stonith-enabled", "-v", "false", check=True)
            asked = lab.exec("n1", *who, "dlm_stonith", "-n", "3")
            expect(asked.returncode != 0 and "may not connect" not in asked.stderr, asked.stderr)
    with suite.step("an agent that is confined in this way sets its score, and is promoted"):
        install(lab, "/usr/lib/ocf/resource.d/test/scored", AGENT)
        cluster.load("n1", "primitive scored ocf:test:scored", "clone scores scored meta promotable=true")
        wait_for(lambda: lab.exec("n1", "cat", "/run/scored").stdout == "8\n", 20, "the promotion", last=lambda: cluster.text("n1"))
    with suite.step("the group root gives no access, and the group haclient still does"):
        _, group = accounts.cluster_user(accounts.for_node())
        for groups, allowed in ((["--regid=0", "--clear-groups"], False), (["--regid=54321", "--clear-groups"], False),
                                (["--regid=54321", f"--groups={group}"], True)):
            asked = lab.exec("n1", "setpriv", "--reuid=54321", *groups, "cibadmin", "-Q")
            expect(asked.returncode == 0 if allowed else "may not connect" in asked.stderr, f"{groups}: {asked.stderr}")


def shared_address(suite, lab, cluster):
    nft = shutil.which("nft", path="/usr/sbin:/sbin:/usr/bin")

    def in_kernel():
        return lab.exec("n1", "sh", "-c", f"ip address | grep {ADDRESS}; {nft} list tables | grep systole").stdout

    with suite.step("a shared address starts, passes its monitor and stops under a confined nft"):
        install(lab, "/usr/local/sbin/nft", confined(nft))
        cluster.load("n1", f"primitive ip ocf:systole:IPaddr2 params ip={ADDRESS} op monitor interval=5s",
                     "clone ips ip meta globally-unique=true clone-max=2 clone-node-max=2")
        wait_for(lambda: ADDRESS in in_kernel(), 20, "the address")
        cluster.idle("n1")
        expect("table ip" in in_kernel() and not cluster.view("n1").failures, cluster.text("n1"))
        cluster.crm("n1", "-w", "resource", "stop", "ips")
        expect(not in_kernel(), in_kernel())
    with suite.step("if nft's output is lost, the start fails, says so and leaves nothing"):
        install(lab, "/usr/local/sbin/nft", silenced(nft))
        cluster.crm("n1", "resource", "start", "ips")
        wait_for(lambda: "nft printed nothing" in cluster.text("n1"), 20, "the reason", last=lambda: cluster.text("n1"))
        cluster.idle("n1")
        expect(not in_kernel(), in_kernel())


def confinement(suite):
    if os.geteuid() != 0:
        return suite.skip("confined programs", "it takes root to become somebody else")
    with suite.laboratory(1) as lab:
        cluster = Cluster(lab)
        cluster.wait_online("n1")
        callers(suite, lab, cluster)
        if lab.loopback:
            return suite.skip("a shared address", "this host permits no network namespaces")
        shared_address(suite, lab, cluster)


if __name__ == "__main__":
    main("confined", confinement)

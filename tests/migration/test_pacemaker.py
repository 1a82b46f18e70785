#!/usr/bin/env python3
"""From a running Pacemaker and Corosync cluster to Systole and back, as docs/guide/migration.md says. No service restarts."""
import os

from lab.cluster_view import View
from lab.harness import Cluster, expect, main, wait_for
from lab.pacemaker import Pacemaker

PATIENCE = 120
ADDRESS = "10.77.0.100"
# Notes each action that disturbs a service, then runs the agent that it is named after.
RECORDER = """#!/bin/sh
case $1 in start | stop | promote | demote) echo "$(hostname) $OCF_RESOURCE_INSTANCE $1" >>/run/lab/actions ;; esac
exec /usr/lib/{agent} "$@"
"""
# Our Stateful, unlike Pacemaker's, does not set its promotion score when it is probed.
AGENTS = ("ocf/resource.d/heartbeat/IPaddr2", "ocf/resource.d/heartbeat/anything", "ocf/resource.d/pacemaker/Dummy",
          "systole/agents/systole/Stateful")
CONFIGURATION = f"""
primitive fencing stonith:fence_dummy params pcmk_host_list="n1 n2 n3" status_file=/tmp/power op monitor interval=60s
primitive ip ocf:recorded:IPaddr2 params ip={ADDRESS} cidr_netmask=24 op monitor interval=5s
primitive daemon ocf:recorded:anything params binfile=/bin/sleep cmdline_options=9999 op monitor interval=5s
group web ip daemon
primitive helper ocf:recorded:Dummy op monitor interval=5s
clone helpers helper
primitive db ocf:recorded:Stateful op monitor interval=5s role=Promoted op monitor interval=6s role=Unpromoted
clone dbs db meta promotable=true
primitive off ocf:recorded:Dummy meta target-role=Stopped
primitive reach ocf:pacemaker:ping params host_list=127.0.0.1 dampen=5s op monitor interval=10s
clone reaches reach
location connected web rule -inf: not_defined pingd or pingd lt 1
colocation web-with-db inf: web dbs:Promoted
order db-before-web Mandatory: dbs:promote web:start
location away-from-n1 dbs rule role=Promoted -inf: #uname eq n1
rsc_ticket web-here here: web
rsc_ticket off-idle idle: off
node n3 attributes rack=7
rsc_defaults resource-stickiness=100
op_defaults timeout=60s
"""


class RecordedCluster:
    def __init__(self, lab):
        self.lab, self.pacemaker = lab, Pacemaker(lab)
        for node in lab.names:
            lab.exec(node, "mkdir", "/usr/lib/ocf/resource.d/recorded", check=True)
            for agent in AGENTS:
                path = f"/usr/lib/ocf/resource.d/recorded/{os.path.basename(agent)}"
                lab.exec(node, "sh", "-c", 'cat >"$0" && chmod 755 "$0"', path, input=RECORDER.format(agent=agent), check=True)

    def run(self, command, **options):
        done = self.lab.exec("n1", "sh", "-c", command, check=True, timeout=PATIENCE, **options)
        return done.stdout + done.stderr

    def view(self, tools=""):
        return View(self.lab.exec("n1", "sh", "-c", f"{tools}crm_mon --output-as=xml").stdout)

    def services(self, tools=""):
        """Roles and places of all but the fencing device, as the cluster at rest sees them; and what the agents have done."""
        self.run(f"{tools}crm_resource --wait")
        view = self.view(tools)
        expect(not view.failures, f"failed actions: {view.failures}")
        places = sorted((resource.get("id"), resource.get("role"), resource.get("managed"), node.get("name"))
                        for resource in view.root.iter("resource") for node in resource.findall("node")
                        if resource.get("id") != "fencing")
        return places, self.run("cat /run/lab/actions")

    def daemon(self, node):
        return self.lab.exec(node, "pidof", "sleep").stdout


def there_and_back(suite):
    if os.geteuid() != 0:
        suite.skip("migration from Pacemaker", "Pacemaker needs root")
        return
    with suite.laboratory(3, software="pacemaker", start=False, token=10000) as lab:
        site = RecordedCluster(lab)
        with suite.step("Pacemaker runs an address, a daemon, a clone and a promoted resource"):
            site.pacemaker.start()
            site.run("crm_ticket -t here --grant --force && crm_ticket -t idle --grant --force")
            site.run("crm --force configure load update -", input=CONFIGURATION)
            home = Cluster(lab).wait("n1", lambda view: view.running_on("daemon"), PATIENCE, "web running").running_on("daemon")[0]
            before, process = site.services(), site.daemon(home)
            expect(len(before[0]) == 11 and process, f"{before} {process}")

        def expect_untouched(tools):
            expect((now := site.services(tools)) == before, f"before: {before}\n     now: {now}")
            expect(site.daemon(home) == process, "the daemon is another process")
            lab.exec("host", "ping", "-c1", "-W10", ADDRESS, check=True)

        with suite.step("the dry run works beside Pacemaker"):
            expect("can be imported (resources: 7)" in (said := site.run("systole crm import pacemaker --dry-run")), said)
        with suite.step("in maintenance mode, the daemons are swapped"):
            site.run("crm configure property maintenance-mode=true && crm_resource --wait && cibadmin -Q >/root/pacemaker.xml")
            site.pacemaker.stop()
            lab.start("n1")
            lab.start("n2")
            wait_for(lambda: site.view("systole ").online == ["n1", "n2"], PATIENCE, "n1 and n2 online", 0.2)
        with suite.step("the import is refused while a node is missing"):
            refused = lab.exec("n1", "systole", "crm", "import", "pacemaker", "/root/pacemaker.xml")
            expect(refused.returncode == 1 and "Node n3 has not joined" in refused.stderr, refused.stdout + refused.stderr)
            expect(site.view("systole ").resource("ip") is None, "something was imported")
            lab.start("n3")
            wait_for(lambda: site.view("systole ").online == lab.names, PATIENCE, "all nodes online", 0.2)
        with suite.step("Pacemaker's own cib.xml has no status: the primary is kept, and no ticket is guessed"):
            said = site.run("systole crm import pacemaker")
            expect(f"found on {home} gets master-db=100" in said and "Ticket here is not granted" in said, said)
            expect(site.run("systole cibadmin -Q -o status").count('name="pingd"') == 3, f"pingd is still dampened:\n{said}")
            expect("granted" not in site.run("systole crm_ticket --info"), "a ticket was granted")
            site.run("systole cibadmin -Q >/tmp/plan.xml")
            plan = site.run("export CIB_file=/tmp/plan.xml; systole crm_attribute -n maintenance-mode -v false"
                            " && systole crm_simulate -LR --ticket-grant here").split("Transition Summary:")[1]
            expect("db" not in plan, plan)
            site.run(f"systole crm_attribute -p db -N {home} -D")
        with suite.step("with the saved CIB, the import finds all services as they were"):
            expect("None will be started" in (said := site.run("systole crm --force import pacemaker /root/pacemaker.xml")), said)
            expect(site.run("systole crm_attribute -N n3 -n rack -Gq") == "7\n", "the node attribute is lost")
        with suite.step("only the ticket whose service runs is granted again"):
            granted = [site.run(f"systole crm_ticket -t {ticket} -G granted") for ticket in ("here", "idle")]
            expect(granted == ["true\n", "false\n"] and "Ticket idle is not granted" in said, f"{granted}\n{said}")
        with suite.step("after maintenance mode, no service has restarted"):
            site.run("systole crm configure property maintenance-mode=false")
            expect_untouched("systole ")
        with suite.step("back on Pacemaker, with a change made meanwhile, no service has restarted"):
            site.run("systole crm resource meta helper set priority 3 && systole crm configure property maintenance-mode=true")
            site.run("systole crm_resource --wait")
            exported = site.run("systole cibadmin -Q")
            for node in reversed(lab.names):
                lab.stop(node, PATIENCE)
            for node in lab.names:
                site.pacemaker.put_cib(node, exported)
            site.pacemaker.start()
            site.run(f"crm_resource --wait && crm_attribute -p db -N {home} -v 10 && crm_ticket -t here --grant --force")
            wait_for(lambda: site.run("cibadmin -Q -o status").count('name="pingd"') == 3, PATIENCE, "pingd on all nodes", 0.5)
            site.run("crm configure property maintenance-mode=false")
            expect_untouched("")
            expect(site.run("crm_resource -r helper --meta -g priority") == "3\n", "the change is lost")


if __name__ == "__main__":
    main("migration", there_and_back)

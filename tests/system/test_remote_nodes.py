#!/usr/bin/env python3
"""Remote and guest nodes, through the loss of the node, of its connection and of the member that holds it."""
import json
import re
import time

from lab.clusters.remote_site import PATIENCE, Site, hosts, promoted
from lab.harness import FENCING, expect, main, wait_for


def ordinary_work(suite, site):
    lab, cluster = site.lab, site.cluster
    with suite.step("a remote node with a key of its own runs a service, and the primary of a promotable one"):
        expect("is the members' shared key" in lab.log("r1"), lab.log("r1"))
        site.start_remote("r1")
        cluster.load("n1", FENCING.format(nodes="n1 n2 n3 r1"),
                     "primitive r1 ocf:pacemaker:remote op monitor interval=60s timeout=4s", "location through r1 100: n2",
                     "primitive app ocf:trial:Service op monitor interval=1s", "location home app 1000: r1",
                     "primitive db ocf:pacemaker:Stateful op monitor interval=1s role=Promoted op monitor interval=2s",
                     "clone dbs db meta promotable=true notify=true", "location lead dbs rule role=Promoted 1000: #kind eq remote")
        cluster.wait("n1", lambda v: promoted(v) == ["r1"] and v.running_on("app") == ["r1"], PATIENCE, "both run on r1")
        expect(site.settled("app", "r1") == "n2" and not cluster.view("n1").failures, cluster.text("n1"))
    with suite.step("the node list, the fencing check and the survey of single failures have it, and it is not confirmed down"):
        said = site.shell("n1", "crm node show r1; crm fencing check r1; crm whatif --all-single; ! stonith_admin -C r1 2>&1")
        wanted = ("r1(r1): remote\n", "outlet r1)  from n1: on, n2: on, n3: on", "failures of 4 nodes", "is still connected")
        expect(all(text in said for text in wanted), said)
    with suite.step("its programs know their node and set its attributes"):
        said = site.shell("r1", "crm_node -n; attrd_updater -n rack -U 7;"
                                " crm_attribute -l reboot -n rack -G -q; crm_mon -1 | grep -c db")
        expect(said.split()[:2] == ["r1", "7"] and site.shell("n3", "crm_attribute -l reboot -N r1 -n rack -G -q") == "7\n", said)
    with suite.step("they cannot act for another node, change the cluster's options, fence, or read parameters"):
        for command in ("attrd_updater -N n1 -n rack -U 1", "crm_attribute -n maintenance-mode -v true", "stonith_admin -B n1",
                        "crm_resource -C -r app", "crm_standby -N n1 -v on"):
            done = lab.exec("r1", "sh", "-c", command)
            expect(done.returncode != 0 and "the remote node r1 may" in done.stderr, f"{command}: {done.stderr}")
        expect("pcmk_host_list" not in (cib := site.shell("r1", "cibadmin -Q")) and 'id="app"' in cib, cib)
    with suite.step("a secret, with which its resources could not start again, is refused"):
        for resource in ("app", "db"):
            done = cluster.crm("n1", "resource", "secret", resource, "set", "password", "x", check=False)
            expect(done.returncode != 0 and f"{resource} runs on r1" in done.stderr, done.stderr)
        expect("lrm://" not in site.shell("n1", "cibadmin -Q"), "the CIB names a secret")
    with suite.step("a reload there is refused, and the node is named as missing from a resource's log"):
        done = cluster.crm("n1", "resource", "reload", "dbs", check=False)
        expect(done.returncode == 1 and "runs on the remote or guest node r1" in done.stderr and not done.stdout, done)
        expect("r1 could not be asked: it is a remote" in (done := cluster.crm("n1", "resource", "logs", "app")).stderr, done)
    with suite.step("a service that fails there is counted and restarted, and a cleanup forgets that"):
        before = site.starts()
        site.shell("r1", "kill $(cat /run/app.pid)")
        wait_for(lambda: site.starts() == before + ["r1"], PATIENCE, "the restart")
        expect(site.settled("app", "r1") and site.shell("n1", "crm_failcount -G -q -r app -N r1") == "1\n", cluster.text("n1"))
        wait_for(lambda: "failed on r1" in site.shell("n1", "crm availability"), PATIENCE, "the failure on record")
        site.shell("n1", "crm_resource -C -r app -N r1; crm_resource --wait")
        expect(not cluster.view("n1").failures and site.starts() == before + ["r1"], cluster.text("n1"))


def moves(suite, site):
    lab, cluster = site.lab, site.cluster
    before, promotions = site.starts(), lab.log("r1").count("promote of db")

    def undisturbed():
        expect(site.starts() == before and lab.log("r1").count("promote of db") == promotions, lab.log("r1"))
        expect(promoted(view := cluster.view("n1")) == ["r1"] and not view.failures and not site.times_fenced("r1"),
               cluster.text("n1"))

    with suite.step("the connection migrates, and nothing on the node is restarted"):
        site.shell("n1", "crm_resource -r r1 -M -N n3; crm_resource --wait")
        expect(site.settled("app", "r1") == "n3", cluster.text("n1"))
        undisturbed()
    with suite.step("a member that has lost its key cannot take it, which gets nobody fenced, and a probe reports that"):
        site.shell("n1", "mv /etc/corosync/remote-key /run/key; crm_resource -r r1 -M -N n1; crm_resource --wait")
        expect(site.settled("app", "r1") != "n1", cluster.text("n1"))
        site.shell("n1", "crm_resource --refresh -r r1 -N n1; crm_resource --wait")
        expect("has no key for remote nodes" in (said := cluster.crm("n1", "cluster", "health", check=False).stdout), said)
        site.shell("n1", "mv /run/key /etc/corosync/remote-key; crm_resource -r r1 -M -N n3; crm_resource --wait\n"
                         "crm_resource --refresh -r r1 -N n1; crm_resource --wait")
        undisturbed()
    with suite.step("when its member loses power, another one connects, and nothing on the node is restarted"):
        lab.kill("n3")
        cluster.wait("n1", lambda v: v.running_on("r1") in (["n1"], ["n2"]), PATIENCE, "the new connection")
        site.shell("n1", "crm_resource -r r1 -U; crm_resource --wait")
        undisturbed()
        cluster.wait("n1", lambda v: "n3" in v.online, PATIENCE, "n3 is back")
        site.install("n3")
    with suite.step("the node's monitors run again afterwards"):
        site.settled("app", "r1")
        site.shell("r1", "kill $(cat /run/app.pid)")
        wait_for(lambda: site.starts() == before + ["r1"], PATIENCE, "the restart")
        site.shell("n1", "crm_resource --wait; crm_resource -C; crm_resource --wait")


def losses(suite, site):
    lab, cluster = site.lab, site.cluster

    def recovers(lose):
        count, before = site.times_fenced("r1"), site.starts()
        began = time.monotonic()
        lose()
        wait_for(lambda: len(site.starts()) > len(before), PATIENCE, "the service's next start")
        print(f"     started again after {time.monotonic() - began:.1f} s", flush=True)
        expect(site.times_fenced("r1") == count + 1, "r1 was not fenced once before that")
        cluster.wait("n1", lambda v: len(promoted(v)) == 1 and v.running_on("app"), PATIENCE, "a primary")
        lab.heal()
        wait_for(lambda: lab.status()["daemons"].get("r1"), PATIENCE, "r1's boot")
        site.install("r1")
        for member in lab.names:  # It has a new network card.
            site.shell(member, "ip neighbour flush all")
        site.shell("n1", "crm_resource -C -r r1")
        site.settled("app", "r1")

    cluster.load("n1", "primitive r1 ocf:pacemaker:remote params reconnect_interval=10min op monitor interval=60s timeout=4s")
    site.settled("app", "r1")
    with suite.step("what-if predicts that the loss of the node moves its service and its primary"):
        predicted = json.loads(cluster.crm("n1", "whatif", "r1 dies", "--output-as=json").stdout)
        after = {service["id"]: service for service in predicted["service"]}
        expect(after["app"]["after"] in lab.names and after["db"]["promoted-after"] in lab.names, predicted)
        expect("not fenced" not in (said := cluster.crm("n1", "whatif", "r1 dies").stdout) and "not settled" not in said, said)
    with suite.step("health names a remote node that no device can fence"):
        said = site.shell("n1", "cibadmin -Q | sed 's/n3 r1/n3/' >/run/x.xml\n"
                                "CIB_file=/run/x.xml crm whatif 'r1 dies' 2>&1 || true")
        expect("r1 cannot be fenced" in said, said)
        cluster.load("n1", FENCING.format(nodes="n1 n2 n3"))
        expect("no device can fence r1" in (said := cluster.crm("n1", "cluster", "health", check=False).stdout), said)
        cluster.load("n1", FENCING.format(nodes="n1 n2 n3 r1"))
        cluster.idle("n1")
    with suite.step("a node whose daemon dies is fenced before its service starts elsewhere"):
        recovers(lambda: lab.kill_daemon("r1"))
    with suite.step("so is a node that is cut off, and goes on running"):
        recovers(lambda: lab.cut("r1"))
    with suite.step("standby moves its service away, and back"):
        site.shell("r1", "attrd_updater -n standby -U off")
        site.shell("n1", "crm -w node standby r1")
        expect("may not end the standby" in (said := site.shell("r1", "! attrd_updater -n standby -U off 2>&1")), said)
        expect(site.starts()[-1] in lab.names, cluster.text("n1"))
        site.shell("n1", "crm -w node online r1")
        site.settled("app", "r1")
    with suite.step("an administrator's fencing is not repeated, and alerts tell of the node"):
        site.shell("n1", "cd /run/lab\n"
                         "printf '#!/bin/sh\\necho $CRM_alert_kind $CRM_alert_node $CRM_alert_desc >>/run/lab/told' >tell\n"
                         "install -m 666 /dev/null told; chmod 755 tell; crm configure alert tell /run/lab/tell")
        recovers(lambda: site.shell("n1", "stonith_admin --reboot r1"))
        wait_for(lambda: site.shell("n1", "grep ^node /run/lab/told | uniq") == "node r1 lost\nnode r1 member\n", PATIENCE,
                 "alerts")
        expect(site.shell("n1", "stonith_admin -H r1 | grep -c r1") == "3\n", site.shell("n1", "stonith_admin -H r1"))
    with suite.step("a node that shuts down hands its service over, and is not fenced"):
        count = site.times_fenced("r1")
        cluster.load("n1", "primitive r1 ocf:pacemaker:remote op monitor interval=60s timeout=4s op start timeout=2s")
        site.settled("app", "r1")
        expect(lab.stop("r1") == 0, lab.log("r1"))
        cluster.wait_running("app", *lab.names, seconds=PATIENCE, asking="n1")
        cluster.idle("n1")
        expect(site.times_fenced("r1") == count and site.starts()[-1] in lab.names, cluster.text("n1"))
    with suite.step("a wrong key is named, and affects no service"):
        before = site.starts()
        lab.write("r1", "/etc/corosync/remote-key", site.shell("n1", "systole-remote --print-key r2"))
        lab.start("r1")
        site.shell("n1", "crm resource meta app set resource-stickiness INFINITY; crm_resource -C -r r1; crm_resource --wait")
        expect("does not have the key of r1" in cluster.text("n1") and site.starts() == before, cluster.text("n1"))


def unreachable(suite):
    with suite.laboratory(2, token=3000, two_node=True, remotes=1) as lab:
        site = Site(lab)
        with suite.step("a node that has never answered, and has no fencing device, holds up no service"):
            site.cluster.load("n1", FENCING.format(nodes="n1 n2"), "primitive app ocf:trial:Service op monitor interval=1s",
                              "location home app 10: n2")
            site.settled("app", "n2")
            site.cluster.load("n1", "primitive far ocf:pacemaker:remote params server=10.77.0.3 port=9 op start timeout=1s",
                              "primitive inside ocf:trial:Service", "location there inside 100: far",
                              "location drawn app 100: far")
            site.cluster.wait_running("inside", "n1", "n2", seconds=PATIENCE, asking="n1")
            wait_for(lambda: "far could not be fenced" in lab.log("n1"), PATIENCE, "the attempt to fence it")
            expect(site.starts() == ["n2"], lab.log("n1"))
        with suite.step("once it is confirmed to be off, the cluster stops trying to fence it"):
            site.shell("n1", "stonith_admin --confirm far; crm_resource --wait")
            expect(site.times_fenced("far") == 1, lab.log("n1"))


def out_of_reach(suite):
    with suite.laboratory(2, token=3000, two_node=True, remotes=1) as lab:
        site = Site(lab)
        site.start_remote("r1")
        site.cluster.load("n1", FENCING.format(nodes="n1 n2 r1"), "primitive app ocf:trial:Service", "location home app 1000: r1",
                          "primitive r1 ocf:pacemaker:remote op start timeout=2s op monitor interval=60s timeout=4s")
        with suite.step("a node in maintenance can stop its daemon, and is not fenced although its service runs on"):
            site.settled("app", "r1")
            site.shell("n1", "crm -w node maintenance r1")
            expect(lab.stop("r1") == 0, lab.log("r1"))
            wait_for(lambda: len(site.cluster.view("n1").failures) == 2, PATIENCE, "a failed connection from each member")
            site.cluster.idle("n1")
            expect(not site.times_fenced("r1") and site.starts() == ["r1"], site.cluster.text("n1"))
        with suite.step("its next daemon finds the service running"):
            lab.start("r1")
            site.shell("n1", "crm_resource -C -r r1; crm_resource --wait; crm -w node ready r1")
            expect(site.settled("app", "r1") and site.starts() == ["r1"], site.cluster.text("n1"))
        with suite.step("a script cannot end the cluster's maintenance until that daemon is back"):
            site.shell("n1", "crm -w maintenance on")
            expect(lab.stop("r1") == 0, lab.log("r1"))
            wait_for(lambda: "r1" not in site.cluster.view("n1").online, PATIENCE, "the end of the connection")
            refused = site.cluster.crm("n1", "maintenance", "off", check=False)
            expect(refused.returncode != 0 and "--may-fence" in refused.stderr, refused)
            lab.start("r1")
            wait_for(lambda: site.cluster.crm("n1", "maintenance", "off", check=False).returncode == 0, PATIENCE, "its end")
            expect(site.settled("app", "r1") and not site.times_fenced("r1") and site.starts() == ["r1"], site.cluster.text("n1"))
        with suite.step("while it is lost and cannot be fenced, not even a refresh starts its service elsewhere"):
            site.cluster.load("n1", FENCING.format(nodes="n1 n2"))
            site.cluster.idle("n1")
            lab.kill_daemon("r1")
            wait_for(lambda: "r1 could not be fenced" in lab.log("n1"), PATIENCE, "the attempt to fence it")
            site.shell("n1", "crm_resource --refresh")
            seen = lab.log("n1").count("r1 could not be fenced")
            wait_for(lambda: lab.log("n1").count("r1 could not be fenced") >= seen + 2, PATIENCE, "two more attempts")
            expect(site.starts() == ["r1"] and "r1: UNCLEAN" in site.cluster.text("n1"), site.cluster.text("n1"))
        with suite.step("it cannot be deleted until it is confirmed to be off"):
            expect("was lost and not fenced" in (said := site.shell("n1", "! crm node delete r1 2>&1")), said)
            site.shell("n1", "crm -F node clearstate r1")
            site.cluster.wait_running("app", *lab.names, seconds=PATIENCE, asking="n1")


def died_unseen(suite):
    with suite.laboratory(3, token=3000, remotes=1) as lab:
        site = Site(lab)
        site.start_remote("r1")
        site.cluster.load("n1", FENCING.format(nodes="n1 n2 n3 r1"), "primitive r1 ocf:pacemaker:remote",
                          "primitive app ocf:trial:Service op monitor interval=1h on-fail=stop", "location home app 1000: r1",
                          "primitive user ocf:pacemaker:Dummy", "order after Mandatory: app user", "location through r1 100: n3",
                          "location near user 100: n3", "location not-far user -inf: r1", "property stonith-action=off")
        with suite.step("what follows a service that has died unseen is not started after the reconnection"):
            expect(site.settled("app", "r1") == "n3", site.cluster.text("n1"))
            site.shell("r1", "kill $(cat /run/app.pid)")
            lab.kill("n3")
            site.cluster.wait("n1", lambda view: view.failures, PATIENCE, "the failed monitor")
            site.cluster.idle("n1")
            expect(not any(re.search(r"start of user", lab.log(n)) for n in ("n1", "n2")), lab.log("n1"))
            expect(re.search(r"start of user", lab.log("n3")), lab.log("n3"))


def lost_with_its_holder(suite):
    with suite.laboratory(3, token=3000, remotes=1) as lab:
        site = Site(lab)
        site.start_remote("r1")
        site.cluster.load("n1", FENCING.format(nodes="n1 n2 n3 r1"), "primitive app ocf:trial:Service",
                          "primitive r1 ocf:pacemaker:remote params reconnect_interval=1s op start timeout=3s",
                          "location home app 1000: r1", "location through r1 100: n3", "property stonith-action=off")
        with suite.step("a node that dies with its member is fenced, although its failures expire faster than a start times out"):
            expect(site.settled("app", "r1") == "n3", site.cluster.text("n1"))
            lab.kill("n3")
            lab.kill("r1")
            site.cluster.wait_running("app", "n1", "n2", seconds=PATIENCE, asking="n1")
            expect(site.times_fenced("r1") and len(site.starts()) == 2, lab.log("n1"))


def shared_state(suite, site):
    lab, cluster = site.lab, site.cluster

    def agent(script):
        return site.shell("r1", f"export OCF_RESOURCE_INSTANCE=db; exec 2>&1; {script}")

    def findings(member="n1"):
        found = json.loads(cluster.crm(member, "cluster", "health", "--output-as=json", check=False).stdout)["findings"]
        return {(each["kind"], each["grade"]): each["text"] for each in found if each["kind"] in ("refused-call", "lacks-rights")}

    source = "crm_attribute --type crm_config --name db_REPL_INFO -s redis_replication"
    with suite.step("an agent on a remote node writes its service's properties and its peers' attributes, and a load keeps them"):
        site.shell("n1", "crm configure save /run/before.crm")
        said = agent(f"{source} -v n1; {source} -v r1; {source} -Gq; crm_master -N n2 -l reboot -v 3\n"
                     "crm_attribute -N n2 -l forever -n db-data -v LATEST; crm_attribute -N r1 -l forever -n known -v 1\n"
                     "crm_attribute -N r1 -l forever -n known -D -q; crm_attribute -l reboot -n db-empty -v ''\n"
                     "crm_mon -1 --output-as=xml >/dev/null; crm_node -p >/dev/null; crm_failcount -Gq")
        expect(said == "r1\n0\n" and not findings(), (said, findings()))
        expect("crm_attribute on r1 agent=db" in (said := site.shell("n1", "crm history log 3")), said)
        site.shell("n1", "crm configure load replace /run/before.crm")
        said = site.shell("n2", f"{source} -Gq; crm_attribute -N n2 -l forever -n db-data -Gq\n"
                                "crm_attribute -l reboot -n master-db -Gq")
        expect(said == "r1\nLATEST\n3\n", said)
    with suite.step("its delays hold back only its own values, and it cannot read secrets"):
        agent("attrd_updater -n pingd -B 1 -d 60s; attrd_updater -n pingd -U 2; attrd_updater -n standby -Y -d 60s")
        site.shell("n2", "attrd_updater -n pingd -U 3; attrd_updater -n api_token -U hush; crm_attribute -n db_pw -v hush")
        said = site.shell("n2", "cibadmin -Q --xpath \"//nvpair[@name='pingd']\"")
        expect(sorted(re.findall(r'value="(\d)"', said)) == ["1", "3"], said)
        expect("hush" not in (said := agent("cibadmin -Q; ! attrd_updater -N n2 -n api_token")), said)
    with suite.step("an attribute that only a member has had is empty there"):
        site.shell("n2", "attrd_updater -n former -U 1; attrd_updater -n former -D")
        expect((said := agent("attrd_updater -n former")) == 'name="former" host="r1" value=""\n', said)
    with suite.step("a person's refused command is a note, and an agent's is wrong on every member until a cleanup"):
        site.shell("r1", "! crm_standby -N n1 -v on")
        expect(list(findings()) == [("refused-call", "note")], findings())
        agent("! crm_attribute -N n1 -l reboot -n app-ready -v 1")
        for member in lab.names:
            text = findings(member).get(("refused-call", "wrong"), "")
            expect(all(part in text for part in ("on r1", "agent of db", "crm_attribute to set the attribute app-ready")), text)
        expect("no other instance is promoted" in text, text)
        said = cluster.crm("n1", "whatif", *(f"{node} standby" for node in promoted(cluster.view("n1"))), "--output-as=json").stdout
        expect(not any(service.get("promoted-after") for service in json.loads(said)["service"]), said)
        site.shell("n1", "crm_resource --cleanup -N r1")
        wait_for(lambda: not findings(), PATIENCE, "the end of the findings")
    with suite.step("remote-rights=own narrows the node, with a warning, and health passes once the refused value is set"):
        said = site.shell("n1", "crm configure rsc_defaults remote-rights=own 2>&1; crm_verify -L 2>&1")
        expect(said.count("db cannot replicate on r1") == 2, said)
        expect("remote-rights=own" in (said := agent(f"! {source} -v n2; crm_master -l reboot -v 20")), said)
        expect(sorted(findings()) == [("lacks-rights", "wrong"), ("refused-call", "wrong")], findings())
        site.shell("n1", "crm configure rsc_defaults remote-rights=services")
        expect(list(findings()) == [("refused-call", "wrong")], findings())
        agent(f"{source} -v r1")
        wait_for(lambda: not findings(), PATIENCE, "the end of the finding")
    with suite.step("it gains the rights of a resource when a member gives it the transient attribute that a rule asks for"):
        cluster.load("n1", "primitive late ocf:pacemaker:Dummy meta target-role=Stopped",
                     "location tier late rule -inf: not_defined tier")
        site.shell("n1", "crm node attribute n1 set tier 1")
        agent("attrd_updater -n rack -U 1")
        site.shell("n1", "attrd_updater -N r1 -n tier -U 1")
        wait_for(lambda: lab.exec("r1", "attrd_updater", "-N", "n1", "-n", "late-x", "-U", "1").returncode == 0, PATIENCE,
                 "the right")
    with suite.step("it and a member set permanent attributes of peers that were never connected, but of no unknown node"):
        cluster.load("n1", *(f"primitive {name} ocf:pacemaker:Dummy meta remote-node={name}-guest target-role=Stopped"
                             for name in ("far", "near")))
        status = "crm_attribute -l forever -n db-data -N"
        said = agent(f"{status} far-guest -Gq -d none; {status} far-guest -v DISCONNECT; {status} far-guest -Gq")
        said += site.shell("n1", f"{status} near-guest -v LATEST; {status} near-guest -Gq")
        expect(said == "none\nDISCONNECT\nLATEST\n", said)
        agent(f"! {status} nobody -v 1 && ! cibadmin -M -X '<node id=\"x\" uname=\"x\" type=\"remote\"><instance_attributes"
              " id=\"nodes-x\"><nvpair id=\"y\" name=\"db-data\" value=\"1\"/></instance_attributes></node>'")
        expect((said := site.shell("n1", "cibadmin -Q -o nodes")).count('type="remote"') == 3, said)
    with suite.step("a node cannot fill the CIB"):
        said = agent("""value=$(head -c 4096 /dev/zero | tr '\\0' '"'); n=0
                        while [ $n -lt 20 ] && attrd_updater -n q$n -U "$value"; do n=$((n + 1)); done""")
        expect("may not store more than 256 KiB" in said and len(site.shell("n1", "cibadmin -Q")) < 300_000, said)


def agents_rights(suite):
    with suite.laboratory(2, token=3000, two_node=True, remotes=1) as lab:
        site = Site(lab)
        site.start_remote("r1")
        for node in lab.names + lab.remotes:
            site.shell(node, "mkdir -p /run/lab/primaries; cd /usr/lib/ocf/resource.d/trial; cp Primary redis")
        site.shell("n1", """printf '#!/bin/sh\\n[ $1 = on ] || %s -p -n evacuate -N $2 -U yes' $(command -v attrd_updater) \\
                            >/run/lab/nova; chmod 755 /run/lab/nova""")
        site.cluster.load("n1", FENCING.format(nodes="n1 n2 r1"), "primitive app ocf:trial:Service", "location away app -inf: r1",
                          "primitive r1 ocf:pacemaker:remote params reconnect_interval=10min",
                          "primitive db ocf:trial:redis", "clone dbs db meta promotable=true",
                          'primitive nova stonith:fence_test params command="/run/lab/nova %a %n" pcmk_host_list=r1',
                          "fencing_topology r1: fencing,nova")
        site.cluster.wait("n1", lambda v: len(hosts(v, "db")) == 3 and promoted(v), PATIENCE, "three instances")
        site.cluster.idle("n1")
        shared_state(suite, site)
        with suite.step("what a fence agent sets for its target outlasts the fencing, and the node's other attributes do not"):
            lab.kill_daemon("r1")
            wait_for(lambda: site.times_fenced("r1"), PATIENCE, "the fencing")
            site.cluster.idle("n1")
            said = site.shell("n2", "attrd_updater -n evacuate -A; attrd_updater -P . -N r1")
            expect(said == 'name="evacuate" host="r1" value="yes"\n' * 2, said)


def remote_node(suite):
    with suite.laboratory(3, token=3000, remotes=1) as lab:
        site = Site(lab)
        ordinary_work(suite, site)
        moves(suite, site)
        losses(suite, site)


def guest_node(suite):
    with suite.laboratory(3, token=3000, remotes=1) as lab:
        site = Site(lab)
        cluster = site.cluster
        with suite.step("a guest node runs a service"):
            cluster.load("n1", FENCING.format(nodes="n1 n2 n3"), "location host vm resource-discovery=exclusive 100: n2",
                         "location spare vm resource-discovery=exclusive 0: n3",
                         "primitive vm ocf:trial:Guest op monitor interval=60s meta remote-node=guest remote-addr=10.77.0.150",
                         "primitive inside ocf:trial:Service op monitor interval=1s",
                         "location only inside rule -inf: #uname ne guest")
            cluster.wait_running("inside", "guest", seconds=PATIENCE, asking="n1")
            cluster.idle("n1")
        with suite.step("a refresh, and a restart of its host's daemon, leave it running"):
            site.shell("n1", "crm_resource --refresh -N n2; crm_resource --wait; crm_resource --refresh -r vm\n"
                             "crm_resource --wait; crm maintenance on; crm_resource --wait")
            lab.stop("n2")
            lab.start("n2")
            cluster.wait("n1", lambda v: "n2" in v.online, PATIENCE, "n2 is back")
            site.shell("n1", "crm_resource --wait; crm maintenance off; crm_resource --wait")
            cluster.wait_running("inside", "guest", seconds=PATIENCE, asking="n1")
            expect(site.starts("inside") == ["guest"] and lab.log("n2").count("start of vm") == 1, cluster.text("n1"))
        with suite.step("when it dies, its container is restarted once, and then its service, as what-if predicts"):
            expect(re.search(r"inside +restart", said := cluster.crm("n1", "whatif", "guest dies").stdout), said)
            site.shell("n2", "kill -9 $(cat /run/guest.pid)")
            wait_for(lambda: site.starts("inside") == ["guest"] * 2, PATIENCE, "the second start")
            cluster.idle("n1")
            expect(lab.log("n2").count("start of vm") == 2 and not site.times_fenced("n2"), cluster.text("n1"))
        with suite.step("when its host is cut off, that is fenced, and the guest starts on another"):
            lab.cut("n2")
            wait_for(lambda: site.starts("inside") == ["guest"] * 3, PATIENCE, "the third start")
            expect(site.times_fenced("n2") == 1, cluster.text("n1"))
        with suite.step("stopping the container stops the service first"):
            site.shell("n1", "crm resource stop vm; crm_resource --wait")
            expect(lab.log("n1").index("inside_stop_0 on guest") < lab.log("n1").rindex("vm_stop_0"), lab.log("n1"))


if __name__ == "__main__":
    main("remote", remote_node, agents_rights, guest_node, unreachable, out_of_reach, died_unseen, lost_with_its_holder)

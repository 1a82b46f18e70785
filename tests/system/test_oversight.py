#!/usr/bin/env python3
"""Alerts, ACLs and saved scheduler inputs on real daemons (docs/guide/alerts.md, access-control.md, explain.md)."""
import glob
import json
import os
import re

from lab.harness import FENCING, Cluster, accounts, expect, files, main, wait_for

ALERTS = """<alerts>
<alert id="hang" path="/run/lab/hang"><meta_attributes id="hm"><nvpair id="ht" name="timeout" value="2s"/></meta_attributes>
  <select><select_fencing/></select></alert>
<alert id="file" path="/usr/share/systole/alerts/alert_file"><recipient id="log" value="/tmp/alerts.log"/></alert>
<alert id="mail" path="/usr/share/systole/alerts/alert_mail"><select><select_fencing/></select>
  <recipient id="to" value="ops@example.com"/>
  <instance_attributes id="mi"><nvpair id="mc" name="email_client" value="/run/lab/sendmail"/></instance_attributes></alert>
</alerts>"""
ACLS = """<acls><acl_target id="nobody"><role id="operator"/></acl_target><acl_role id="operator">
<acl_permission id="all" kind="read" xpath="/cib"/>
<acl_permission id="roles" kind="write" xpath="//meta_attributes/nvpair[@name='target-role']"/>
<acl_permission id="secrets" kind="deny" xpath="//nvpair[@name='fake']"/></acl_role></acls>"""


def text_of(lab, node, path):
    return lab.exec(node, "cat", path).stdout


def incidents_of_db(lab):
    return re.findall(r"(\w+) \(resource\): .*?db is down.*\[(\w+)\]", text_of(lab, "n2", "/run/lab/health"))


def alerts_and_inputs(suite, lab, cluster):
    with suite.step("the file agent records a start"):
        files.write(lab.shared("hang"), "#!/bin/sh\nexec sleep 600\n", 0o755)
        files.write(lab.shared("sendmail"), '#!/bin/sh\n{ id -un; echo "$@"; cat; } >> /tmp/mail\n', 0o755)
        cluster.wait_online(*lab.names, seconds=90)
        lab.exec("n1", "cibadmin", "--create", "--xml-text", ALERTS, check=True)
        cluster.load("n1", FENCING.format(nodes=" ".join(lab.names)), "location web-on-n1 web 100: n1",
                     "primitive web ocf:pacemaker:Dummy params fake=sesame meta resource-stickiness=1000")
        wait_for(lambda: "Resource web: start on n1: ok" in text_of(lab, "n1", "/tmp/alerts.log"), 60, "the alert",
                 last=lambda: text_of(lab, "n1", "/tmp/alerts.log"))
    with suite.step("a service that cannot run is announced"):
        files.write(lab.shared("health"), "", 0o666)
        cluster.load("n1", "primitive db ocf:pacemaker:Dummy", "location nowhere db rule -inf: defined #uname",
                     "alert health /usr/share/systole/alerts/alert_file meta select-health=only to /run/lab/health")
        wait_for(lambda: incidents_of_db(lab), 60, "the alert", last=lambda: text_of(lab, "n2", "/run/lab/health"))
    with suite.step("a lost DC is reported by file and mail, beside an agent that hangs"):
        wait_for(lambda: "Saved the input of transition" in lab.log("n1"), 30, "a saved input")
        lab.kill("n1")
        home = cluster.wait_running("web", "n2", "n3", seconds=60, asking="n2")
        wait_for(lambda: "Subject: [cluster] Fencing: Operation reboot of n1" in text_of(lab, "n2", "/tmp/mail"), 30, "the mail")
        mail = text_of(lab, "n2", "/tmp/mail")
        expect("ops@example.com" in mail.splitlines()[1], mail)
        expect(os.geteuid() != 0 or mail.startswith("hacluster\n"), mail)
        expect("Node n1 is lost" in text_of(lab, "n2", "/tmp/alerts.log"), "no node alert")
    with suite.step("the hung agent is killed, and health says so"):
        wait_for(lambda: "/run/lab/hang was killed" in cluster.crm("n2", "cluster", "health", check=False).stdout, 30, "health")
    with suite.step("the node that was down explains the move from the input of the DC of that time"):
        cluster.wait_online(*lab.names, seconds=90)
        said = cluster.crm("n1", "explain", "web", "--at", "now").stdout
        expect(".bz2 on n2, which was DC then" in said and f"n1 -> {home}" in said, said)
        stamp = lab.log("n2").splitlines()[-1].split()[:3]
        for time in (stamp, [lab.exec("n1", "env", "TZ=CET-1", "date").stdout.strip()]):
            again = lab.exec("n1", "env", *(() if time is stamp else ("TZ=CET-1",)), "crm", "explain", "--at", *time, "web")
            expect("Fence (reboot) n1" in again.stdout, f"{time}: {again.stdout}{again.stderr}")
        source = json.loads(cluster.crm("n3", "explain", "web", "--at", "now", "--output-as=json").stdout)
        expect("pe-warn-" in json.dumps(source), source)
    with suite.step("crm_simulate reads the input, and only its owner reads it or cib.xml"):
        saved = said.split("Input:")[1].split()[0]
        expect(f"n1 -> {home}" in lab.exec("n2", "crm_simulate", "-R", "-x", saved, check=True).stdout, "another plan")
        wait_for(lambda: "sesame" in text_of(lab, "n2", "/var/lib/pacemaker/cib/cib.xml"), 30, "cib.xml")
        for path in glob.glob(lab.disk("n2", "/var/lib/pacemaker/") + "*/*.*"):
            expect(path.endswith(".new") or os.stat(path).st_mode & 0o077 == 0, f"others can read {path}")


def acls(suite, lab, cluster):
    identities = {"root acting as a user": ["env", "CIB_user=nobody"]}
    if os.geteuid() == 0:
        group = accounts.cluster_user(accounts.for_node())[1]
        identities["a member of haclient"] = ["setpriv", "--reuid=nobody", f"--regid={group}", "--clear-groups"]
    lab.exec("n2", "cibadmin", "--create", "--xml-text", ACLS, check=True)
    cluster.crm("n2", "configure", "property", "enable-acl=true")
    for who, prefix in identities.items():
        with suite.step(f"{who} sees and does what the role allows, and no more"):
            def run(command, before=tuple(prefix)):
                return lab.exec("n2", *before, *command.split())
            for command in ("cibadmin -Q", "crm configure show", "crm status", "crm history log", "crm resource stop web",
                            "crm resource start web"):
                done = run(command)
                expect(done.returncode == 0 and "sesame" not in done.stdout, f"{command}: {done.stdout}{done.stderr}")
            for command in ("crm_resource -r web -p fake -v x", "crm node standby n3", "stonith_admin --reboot n3",
                            "attrd_updater -n terminate -U true", "crm resource cleanup web", "crm explain web --at now",
                            "crm cluster reload"):
                done = run(command)
                expect(done.returncode != 0 and "Permission denied: user nobody" in done.stderr, f"{command}: {done.stderr}")


def health_alerts(suite, lab, cluster):
    with suite.step("a test alert says which agent has failed"):
        cluster.crm("n2", "configure", "alert", "broken", "/bin/false")
        done = cluster.crm("n2", "cluster", "test-alert", "broken", check=False)
        expect(done.returncode == 1 and "FAILED n2: Alert broken failed: /bin/false exited with status 1" in done.stdout, done)
        said = cluster.crm("n2", "cluster", "test-alert", "--all", "file").stdout
        expect(said.splitlines() == [f"ok     {node}: Alert file for recipient log succeeded" for node in lab.names], said)
        expect("Test: Node n3 is member" in text_of(lab, "n3", "/tmp/alerts.log"), "no test alert")
        done = lab.exec("n2", "env", "CIB_user=nobody", "crm", "cluster", "test-alert")
        expect(done.returncode != 0 and "Permission denied" in done.stderr, done)
    with suite.step("the outage, in which the DC was lost, has one beginning and one end"):
        wait_for(lambda: len(incidents_of_db(lab)) > 1, 60, "the end", last=lambda: text_of(lab, "n2", "/run/lab/health"))
        seen = incidents_of_db(lab)
        expect(seen == [("Problem", seen[0][1]), ("Resolved", seen[0][1])], seen)


def oversight(suite):
    with suite.laboratory(3, token=1000) as lab:
        cluster = Cluster(lab)
        alerts_and_inputs(suite, lab, cluster)
        cluster.crm("n2", "configure", "delete", "nowhere")
        acls(suite, lab, cluster)
        health_alerts(suite, lab, cluster)


if __name__ == "__main__":
    main("oversight", oversight)

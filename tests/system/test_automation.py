#!/usr/bin/env python3
"""What scripts and agents ask of a running cluster: configure apply, a declared failure, notifications and a report."""
import json

from lab.harness import Cluster, expect, main, wait_for

CONFIGURATION = """property stonith-enabled=false
primitive web ocf:heartbeat:Dummy params fake=hunter2-hunter2 op monitor interval=10s
primitive copy ocf:heartbeat:Dummy params state=/run/copy-hunter2-hunter2
primitive db ocf:pacemaker:Stateful op monitor interval=9s role=Promoted op monitor interval=11s role=Unpromoted
clone dbs db meta promotable=true
location near web 100: n2
"""
WEAK = """#!/bin/sh
case $1 in start) touch /run/weak ;; stop) rm -f /run/weak ;; monitor) [ -e /run/weak ] && exit 190 || exit 7 ;; *) exit 3 ;; esac
"""
# Stands for ssh, which the lab's nodes lack: it runs the command here.
REMOTE_SHELL = '#!/bin/sh\necho "$2@$3" >>/srv/asked\nexec sh -c "$4"\n'


def shell(lab, command):
    done = lab.exec("n1", "sh", "-ec", command)
    expect(done.returncode == 0, f"{command} ended with {done.returncode}:\n{done.stdout}{done.stderr}")
    return done.stdout


def apply(lab, text, *options):
    return json.loads(lab.exec("n1", "crm", "configure", "apply", "--output-as=json", *options, "-", input=text, check=True).stdout)


def configuration_as_code(suite, lab, cluster):
    with suite.step("a dry run predicts the starts, and the real one does them"):
        predicted = apply(lab, CONFIGURATION, "--dry-run")
        expect(predicted["changed"] and "<primitive" not in shell(lab, "cibadmin -Q"), predicted)
        expect(any(step["resource"] == "web" and step["to"] == "n2" for step in predicted["transition"]), predicted)
        expect(apply(lab, CONFIGURATION)["changes"] == predicted["changes"], "the changes are not the predicted ones")
        cluster.wait("n1", lambda v: v.running_on("web") == ["n2"] and v.root.find(".//*[@role='Promoted']") is not None,
                     30, "all run")
    with suite.step("applying it again makes no new version, also after an agent has written its state"):
        shell(lab, "crm_attribute -N n2 -n data-status -v SYNC; crm_attribute -s db_replication -n db_REPL_INFO -v n1 2>&1")
        before = shell(lab, "cibadmin -Q -n | grep -o ' epoch=\"[0-9]*'")
        again = apply(lab, CONFIGURATION)
        expect(not again["changed"] and len(again["kept"]) == 2, again)
        expect(shell(lab, "cibadmin -Q -n | grep -o ' epoch=\"[0-9]*'") == before, "there is a new version")
    with suite.step("it keeps the stop, the move and the maintenance that commands have set, unless it is told to end them"):
        shell(lab, "crm -w resource stop copy; crm -w resource move web n1; crm maintenance on")
        again = apply(lab, CONFIGURATION + "property maintenance-mode=false\n")
        expect(not again["changed"] and len(again["marked"]) == 3, again)
        # Another tool ends the maintenance, and begins one of its own.
        shell(lab, "for on in false true; do crm_attribute -n maintenance-mode -v $on; crm_resource --wait; done")
        again = apply(lab, CONFIGURATION)
        expect(again["changed"] and len(again["marked"]) == 2 and "maintenance" not in shell(lab, "crm configure show"), again)
        expect(apply(lab, CONFIGURATION, "--end-marked")["marked"] == [], "something is still kept")
        cluster.wait("n1", lambda v: v.running_on("web") == ["n2"] and v.running_on("copy"), 30, "all is as in the file")
    with suite.step("a dry run warns of a new remote node that does not answer"):
        done = lab.exec("n1", "crm", "configure", "apply", "--dry-run", "-", check=True,
                        input=CONFIGURATION + "primitive far ocf:pacemaker:remote params server=127.0.0.1 port=9\n")
        expect("far: Cannot connect to 127.0.0.1 TCP port 9" in done.stderr, done.stderr)


def failures(suite, lab):
    lab.write("n1", "/srv/tell", "#!/bin/sh\necho $CRM_notify_node $CRM_notify_rsc $CRM_notify_task $CRM_notify_rc >>/srv/told\n",
              0o755)
    with suite.step("a resource that is declared failed on another node is recovered, and crm_mon's external agent hears it all"):
        shell(lab, "touch /srv/told; crm_resource --wait; crm_mon -d -p /run/mon.pid -E /srv/tell --output-to /srv/status")
        wait_for(lambda: lab.exec("n1", "test", "-s", "/srv/status").returncode == 0, 30, "crm_mon's first status")
        shell(lab, "crm_resource --fail -r web -N n2; crm_resource --wait")
        expect(shell(lab, "crm_failcount -G -q -r web -N n2; crm_resource -W -Q -r web") == "1\nn2\n", shell(lab, "crm_mon -1f"))
        wanted = "n2 web asyncmon 1\nn2 web stop 0\nn2 web start 0\n"
        wait_for(lambda: shell(lab, "cat /srv/told").startswith(wanted), 30, "the notifications",
                 last=lambda: shell(lab, "cat /srv/told"))
        shell(lab, "kill $(cat /run/mon.pid)")
    with suite.step("a promoted instance that is declared failed is demoted before it is stopped"):
        node = shell(lab, "crm_resource -W -r dbs | sed -n 's/.*: \\(n.\\) Promoted/\\1/p'").strip()
        shell(lab, f"crm_resource --fail -r db:0 -N {node}; crm_resource --wait")
        log = lab.log(node).partition("asyncmon of db")[2]
        expect(0 < log.find(f"demote of db on {node}") < log.find(f"stop of db on {node}"), log)
    with suite.step("a resource cannot be declared failed where it does not run"):
        done = lab.exec("n1", "crm_resource", "--fail", "-r", "web")
        expect(done.returncode != 0 and "web is not running there" in done.stderr, done.stderr)
    with suite.step("crm_mon lists a degraded monitor, which is not counted as a failure"):
        for node in lab.names:
            lab.exec(node, "sh", "-ec", "d=/usr/lib/ocf/resource.d/trial; mkdir -p $d; cat >$d/Weak; chmod +x $d/Weak",
                     input=WEAK, check=True)
        shell(lab, "crm -F configure primitive weak ocf:trial:Weak op monitor interval=2s 2>&1; crm_resource --wait")
        wait_for(lambda: 'op_key="weak_monitor_2000"' in shell(lab, "crm_mon --output-as=xml"), 30, "the degraded monitor")
        expect("returned 'ok (degraded)'" in (said := shell(lab, "crm_mon -1f")) and "weak: migration" not in said, said)


def report(suite, lab):
    lab.write("n1", "/srv/rsh", REMOTE_SHELL, 0o755)
    with suite.step("a report has each node's part, without the secret"):
        shell(lab, "cd /srv; echo fake is hunter2-hunter2 >extra\n"
                   "crm_report -f '1 hour ago' -t now -n n2 -u root -e /srv/rsh -p fake -l /srv/extra -d --dest all 2>&1")
        expect(shell(lab, "cat /srv/asked; cat /srv/all/nodes/n2/logs/_srv_extra") == "root@n2\nfake is ******\n",
               "n2's part is wrong")
    with suite.step("its inputs lead to the decisions that the originals led to"):
        dc = shell(lab, "crmadmin -D -q").strip()
        compared = lab.exec(dc, "sh", "-ec", """cd /srv; crm_report -S -p fake -d one >&2; crm_report --sos-mode --features >&2
            for input in one/pengine/*; do
              crm_simulate -x $input -I clear -R | sed -n '/^Transition Summary/,$p' >ours
              crm_simulate -x /var/lib/pacemaker/${input#one/} -R | sed -n '/^Transition Summary/,$p' | diff - ours >&2
              if grep hunter2 clear >&2; then exit 1; fi
              cat ours
            done""", check=True).stdout
        expect("Recover" in compared, compared)


def forgotten_move(suite, lab):
    def primary():
        return shell(lab, "crm_resource -W -r dbs | sed -n 's/.*: \\(n.\\) Promoted/\\1/p'").strip()

    with suite.step("the move of a primary does not give the role back to its node after a standby"):
        first = primary()
        other = "n2" if first == "n1" else "n1"
        shell(lab, f"crm_resource -r dbs --move --promoted -N {other}; crm_resource --wait")
        expect(primary() == other, shell(lab, "crm_mon -1"))
        shell(lab, f"crm -w node standby {other}; crm -w node online {other}")
        expect(primary() == first and "cli-prefer" not in shell(lab, "crm configure show"), shell(lab, "crm_mon -1"))


def secret_and_shutdown(suite, lab, cluster):
    with suite.step("a secret can be stored without a change of the CIB"):
        said = shell(lab, "cibsecret -C set copy fake hidden >&2; cibsecret -C get copy fake; cibadmin -Q | grep -c lrm:// || true")
        expect(said == "hidden\n0\n", said)
    with suite.step("pacemakerd takes its node out of the cluster"):
        lab.exec("n2", "sh", "-ec", "pacemakerd --shutdown 2>&1", check=True)
        cluster.wait("n1", lambda v: v.online == ["n1"] and v.running_on("web") == ["n1"], 30, "n2 has left")


def automation(suite):
    with suite.laboratory(2, two_node=True) as lab:
        cluster = Cluster(lab)
        cluster.wait_online(*lab.names)
        configuration_as_code(suite, lab, cluster)
        failures(suite, lab)
        report(suite, lab)
        forgotten_move(suite, lab)
        secret_and_shutdown(suite, lab, cluster)


if __name__ == "__main__":
    main("automation", automation)

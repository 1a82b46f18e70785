#!/usr/bin/env python3
"""What an agent writes into the configuration stays when an administrator restores an earlier one."""
from lab.clusters.remote_site import Site
from lab.harness import Cluster, expect, main, wait_for

AGENT = """#!/bin/sh
# Dummy, whose monitor runs a script once.
if [ "$1" = monitor ] && mv /run/order /run/taken 2>/dev/null; then
  sh /run/taken >/run/said 2>&1
  touch /run/done
fi
exec /usr/lib/ocf/resource.d/heartbeat/Dummy "$@"
"""
BACKUP = "/run/backup.crm"
# The ways in which an agent calls the tool, and the agent that the history names. `env -i` hides it as `su -` and sudo do.
CALLS = {"direct": ("{}", "db"),
         "clean": ('env -i PATH="$PATH" {}', "db"),
         "daemon": ("""env -i PATH="$PATH" setsid --fork sh -c 'sleep 0.1; {}; touch /run/later'
                       until rm /run/later 2>/dev/null; do sleep 0.05; done""", "(unknown)"),
         "runuser": ('runuser -u hacluster -- env -i PATH="$PATH" {}', "(unknown)")}


def agent_runs(lab, node, script):
    lab.exec(node, "sh", "-c", "rm -f /run/done; cat >/run/new; mv /run/new /run/order", input=script, check=True)
    wait_for(lambda: lab.exec(node, "test", "-e", "/run/done").returncode == 0, 60, "the agent's next monitor", every=0.1)
    return lab.exec(node, "cat", "/run/said").stdout


def attribute(lab, node, name):
    return lab.exec("n1", "crm_attribute", "-N", node, "-l", "forever", "-n", name, "-Gq").stdout.strip()


def restore(suite):
    with suite.laboratory(3, token=3000) as lab:
        if lab.loopback:
            return suite.skip("agents' state", "it needs mount namespaces")
        cluster = Cluster(lab)
        calls = {name: call for name, call in CALLS.items() if name != "runuser" or lab.lab["mode"] == "root"}

        def agent_sets(value):
            script = "\n".join(call.format(f"crm_attribute -N n3 -l forever -n {name} -v {value}")
                               for name, (call, _) in calls.items())
            said = agent_runs(lab, "n2", script)
            expect(said == "" and all(attribute(lab, "n3", name) == value for name in calls), said)

        def expect_stale():
            expect(all(attribute(lab, "n3", name) == "stale" for name in calls), cluster.crm("n1", "configure", "show").stdout)

        with suite.step("an agent on n2 writes attributes in several ways, and the history on n1 names it"):
            lab.exec("n2", "install", "-D", "/dev/stdin", "/usr/lib/ocf/resource.d/test/writer", input=AGENT, check=True)
            cluster.wait_online(*lab.names, seconds=90)
            cluster.load("n2", "property stonith-enabled=false",
                         "primitive db ocf:test:writer op monitor interval=250ms timeout=60s",
                         "location only-n2 db resource-discovery=never rule -inf: #uname ne n2")
            cluster.wait_running("db", "n2", seconds=60)
            agent_sets("good")
            cluster.crm("n1", "configure", "save", BACKUP)
            cluster.crm("n1", "node", "standby", "n3")
            agent_sets("stale")
            log = cluster.crm("n1", "history", "log", str(len(calls))).stdout.splitlines()
            expect([line.partition("@n2 via crm_attribute agent=")[2].partition(" ")[0] for line in reversed(log)] ==
                   [agent for _, agent in calls.values()], log)
        with suite.step("undo takes back the administrator's standby, and not the agent's writes"):
            cluster.crm("n1", "configure", "undo")
            expect(attribute(lab, "n3", "standby") == "", "n3 is still in standby")
            expect_stale()
        with suite.step("on a node whose journal begins after those writes, a backup is loaded without its old values"):
            lab.stop("n1")
            lab.exec("n1", "sh", "-c", "rm /var/lib/systole/journal.sqlite*", check=True)
            lab.ask("start", node="n1", daemon=True)
            cluster.wait_online(*lab.names, seconds=90)
            cluster.crm("n1", "node", "attribute", "n3", "set", "rack", "7")
            said = cluster.crm("n1", "configure", "load", "replace", BACKUP).stderr
            expect(all(f"attribute {name} of node n3 stays as it is now" in said for name in calls), said)
            expect(attribute(lab, "n3", "rack") == "", "the administrator's attribute was kept")
            expect_stale()
        with suite.step("the administrator can still set such a value"):
            cluster.crm("n1", "node", "attribute", "n3", "set", "direct", "repaired")
            expect(attribute(lab, "n3", "direct") == "repaired", "it was not set")
        with suite.step("an agent's change that a merge has dropped is applied again only if it is named"):
            lab.cut("n3")
            cluster.wait("n3", lambda view: view.online and not view.quorate, 60, "n3 without quorum")
            lab.exec("n3", "env", "OCF_RESOURCE_INSTANCE=db", "crm_attribute", "-N", "n3", "-n", "alone", "-v", "yes", check=True)
            cluster.crm("n1", "node", "attribute", "n3", "set", "rack", "8")
            lab.heal()
            wait_for(lambda: "agent=db" in cluster.crm("n1", "history", "dropped").stdout, 60, "the dropped change", every=0.2)
            listed = cluster.crm("n1", "history", "dropped").stdout
            expect(len(listed.splitlines()) == 1, listed)
            refused = cluster.crm("n1", "history", "reapply", check=False)
            expect("only if you name it" in refused.stderr and attribute(lab, "n3", "alone") == "", refused)
            cluster.crm("n1", "history", "reapply", listed.split()[0])
            expect(attribute(lab, "n3", "alone") == "yes", "it was not applied")
    return None


def replacement(suite):
    with suite.laboratory(2, token=4000) as lab:
        cluster = Cluster(lab)

        def shell(script):
            return lab.exec("n1", "sh", "-ec", f"F=/run/saved.xml; {script}", check=True)

        def agent(*command):
            lab.exec("n2", "env", "OCF_RESOURCE_INSTANCE=db", *command, check=True)

        def expect_kept(script):
            cluster.crm("n1", "node", "attribute", "n2", "set", "rack", "2")
            done = shell(script)
            expect(done.stdout == "" and "This replaces" not in done.stderr and
                   "copy of node n2 stays as it is now" in done.stderr and
                   "crm_attribute --node n2 --name copy --update VALUE" in done.stderr, f"{script}: {done}")
            expect([attribute(lab, "n2", name) for name in ("copy", "rack", "standby")] == ["stale", "1", "on"], script)

        with suite.step("a backup is restored without its old state of agents, however it is sent"):
            cluster.wait_online(*lab.names, seconds=90)
            cluster.load("n1", "property stonith-enabled=false", "primitive db ocf:heartbeat:Dummy", "node n2 attributes rack=1")
            agent("crm_attribute", "-N", "n2", "-n", "copy", "-v", "good")
            shell("crm_resource --wait; cibadmin -Q >$F")
            agent("crm_attribute", "-N", "n2", "-n", "copy", "-v", "stale")
            agent("crm_attribute", "-N", "n2", "-n", "standby", "-v", "on")
            for script in ("cibadmin --replace --force -x $F",
                           "cibadmin --replace --scope configuration -x $F",
                           "CIB_file=$F cibadmin -Q -o nodes | cibadmin --replace -o nodes -p",
                           "cibadmin -Q | crm_diff -o - -n $F | cibadmin --patch --force -p",
                           """sed 's/admin_epoch="0"/admin_epoch="5"/' $F | cibadmin --replace -p"""):
                expect_kept(script)
            expect('admin_epoch="5"' in shell("cibadmin -Q --no-children").stdout, "the raised version was not taken")
            expect("copy of node n2 stays as it is now" in lab.log("n1"), "the daemon's log does not say so")
        with suite.step("an edit of the present version changes that state, as pcs makes it with and without a file"):
            shell("cibadmin -Q | sed s/stale/good/ | cibadmin --replace -o configuration -p")
            expect(attribute(lab, "n2", "copy") == "good", "the edit was not applied")
            shell("cibadmin -Q >$F; CIB_file=$F crm_attribute -N n2 -n copy -v stale\n"
                  "CIB_file=$F crm_attribute -N n2 -n rack -v 3\n"
                  "cibadmin --replace -x $F")
            expect(attribute(lab, "n2", "copy") == "stale", "the file's edit was not applied")


def remote_node(suite):
    with suite.laboratory(1, remotes=1) as lab, suite.step("an agent on a remote node cannot set a property of others"):
        site = Site(lab)
        site.start_remote("r1")
        cluster = site.cluster
        lab.exec("r1", "install", "-D", "/dev/stdin", "/usr/lib/ocf/resource.d/test/writer", input=AGENT, check=True)
        cluster.load("n1", "property stonith-enabled=false", "primitive r1 ocf:pacemaker:remote",
                     "primitive db ocf:test:writer op monitor interval=250ms timeout=60s",
                     "location not-n1 db resource-discovery=never -inf: n1")
        cluster.wait_running("db", "r1", seconds=60)
        before = cluster.crm("n1", "configure", "show").stdout
        said = agent_runs(lab, "r1", "crm_attribute -t crm_config -s replication -n source -v r1")
        expect("Permission denied" in said and cluster.crm("n1", "configure", "show").stdout == before, said)


if __name__ == "__main__":
    main("agent-state", restore, replacement, remote_node)

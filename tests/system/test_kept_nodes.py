#!/usr/bin/env python3
"""No client can take a node on which a service may run out of the scheduler's sight."""
from lab.clusters.remote_site import PATIENCE, Site
from lab.harness import FENCING, expect, main, wait_for

WITHOUT_N2 = "cibadmin -Q >/run/copy.xml; CIB_file=/run/copy.xml cibadmin -D --xpath '//nodes/node[@uname=\"n2\"]'"


def run(site, command):
    done = site.lab.exec("n1", "sh", "-ec", command)
    return done.returncode, done.stdout + done.stderr


def expect_refused(site, commands, why):
    for command in commands:
        code, said = run(site, command)
        expect(code != 0 and why in said, f"{command}: exit code {code}: {said}")


def expect_kept(site, commands, why):
    for command in commands:
        code, said = run(site, command)
        expect(code == 0 and said.count(why) == 1, f"{command}: exit code {code}: {said}")


def member(suite):
    with suite.laboratory(3, token=4000) as lab:
        site = Site(lab)
        site.cluster.load("n1", "property stonith-enabled=false", "primitive app ocf:trial:Service",
                          "location home app rule 100: #uname eq n2")
        site.settled("app", "n2")
        with suite.step("a command that only deletes or renames a member is refused"):
            expect_refused(site, ["crm configure delete n2", "crm -F node delete n2",
                                  "cibadmin -D -X '<node uname=\"n2\"/>'",
                                  "cibadmin -M -X '<node id=\"2\" uname=\"other\"/>'"], "the node is a member")
        with suite.step("an edit, a patch and a shadow that lack it are applied without that part"):
            site.shell("n1", "printf '%s\\n' '#!/bin/sh' 'sed -i \"/^node 2:/d\" $1; echo property edited=1 >>$1' >/etc/edit")
            expect_kept(site, [
                "EDITOR='sh /etc/edit' crm configure edit",
                f"{WITHOUT_N2}; CIB_file=/run/copy.xml crm_attribute -n patched -v 1; cibadmin -Q >/run/now.xml;"
                "crm_diff -u -o /run/now.xml -n /run/copy.xml >/run/patch.xml || true; cibadmin -P --dry-run -x /run/patch.xml",
                "cibadmin -P -x /run/patch.xml",
                "crm_shadow -b -c s >/dev/null; CIB_shadow=s cibadmin -D -X '<node uname=\"n2\"/>';"
                "CIB_shadow=s crm_attribute -n shadowed -v 1; crm_shadow -f -C s"], "entry of node n2 is kept")
            site.shell("n1", "for name in edited patched shadowed; do crm_attribute -G -n $name; done")
        with suite.step("a backup that lacks it is loaded, and the service has run only once"):
            site.shell("n1", f"{WITHOUT_N2}; cibadmin -R -f -x /run/copy.xml; crm configure load xml replace /run/copy.xml")
            expect(site.settled("app", "n2") and site.starts() == ["n2"], site.cluster.text("n1"))
        with suite.step("once it is lost, it can be deleted only after it is confirmed to be off"):
            site.cluster.load("n1", FENCING.format(nodes="n1 n3"), "property stonith-enabled=true")
            site.cluster.idle("n1")
            lab.kill_daemon("n2")
            wait_for(lambda: "n2: UNCLEAN" in site.cluster.text("n1"), PATIENCE, "the loss of n2")
            expect_refused(site, ["crm -F configure delete n2", "cibadmin -D -o status -X '<node_state uname=\"n2\"/>'"],
                           "stonith_admin --confirm n2")
            lab.kill("n2")
            site.shell("n1", "stonith_admin --confirm n2; crm node delete n2")
            site.cluster.wait_running("app", "n1", "n3", asking="n1", seconds=PATIENCE)
            expect(site.cluster.view("n1").configured == ["n1", "n3"] and len(site.starts()) == 2, site.cluster.text("n1"))


def stopped_in_maintenance(suite):
    with suite.laboratory(3, token=4000) as lab:
        site = Site(lab)
        site.cluster.load("n1", FENCING.format(nodes="n1 n2 n3"), "primitive app ocf:trial:Service",
                          "location home app rule 100: #uname eq n2")
        site.settled("app", "n2")
        with suite.step("a node that has left a service running cannot be deleted, by its name or by its id"):
            site.shell("n1", "crm -w node maintenance n2")
            lab.stop("n2")
            wait_for(lambda: "n2: OFFLINE (maintenance)" in site.cluster.text("n1"), PATIENCE, "the departure of n2")
            expect_refused(site, ["crm configure delete n2", "crm -F node delete n2", "crm_node -f -R n2", "crm_node -f -R 2"],
                           "has left resources running")
        with suite.step("a refresh does not hide the service either"):
            expect_refused(site, ["crm resource refresh app n2"], "has left resources running")
            site.shell("n1", "crm resource refresh app; crm resource refresh")
            site.cluster.idle("n1")
            expect(site.starts() == ["n2"], site.cluster.text("n1"))
        with suite.step("once it is confirmed to be off, it can be deleted"):
            lab.kill("n2")
            site.shell("n1", "stonith_admin --confirm n2; crm_node -f -R 2")
            site.cluster.wait_running("app", "n1", "n3", asking="n1", seconds=PATIENCE)
            expect(site.cluster.view("n1").configured == ["n1", "n3"], site.cluster.text("n1"))


def stopped_in_maintenance_without_fencing(suite):
    with suite.laboratory(3, token=4000) as lab:
        site = Site(lab)
        site.cluster.load("n1", "property stonith-enabled=false", "primitive app ocf:trial:Service",
                          "location home app rule 100: #uname eq n2")
        site.settled("app", "n2")

        def leave():
            lab.stop("n2")
            wait_for(lambda: "n2: OFFLINE (maintenance)" in site.cluster.text("n1"), PATIENCE, "the departure of n2")
            site.shell("n1", "crm resource refresh")
            site.cluster.idle("n1")
            expect(site.starts() == ["n2"], site.cluster.text("n1"))

        with suite.step("a service that its node has left running is not started elsewhere, and is found again"):
            site.shell("n1", "crm -w node maintenance n2")
            leave()
            expect_refused(site, ["crm node ready n2"], "started a second time")
            lab.start("n2")
            site.cluster.wait_online(*lab.names, seconds=PATIENCE)
            expect(site.settled("app", "n2") and site.starts() == ["n2"], site.cluster.text("n1"))
        with suite.step("once the node is confirmed to be off, the service is started elsewhere"):
            leave()
            lab.kill("n2")
            site.shell("n1", "crm -F cluster start-without n2")
            site.cluster.wait_running("app", "n1", "n3", asking="n1", seconds=PATIENCE)


def remote_in_maintenance_without_fencing(suite):
    with suite.laboratory(2, token=4000, remotes=1) as lab:
        site = Site(lab)
        site.start_remote("r1")
        site.cluster.load("n1", "property stonith-enabled=false", "primitive app ocf:trial:Service",
                          "primitive r1 ocf:pacemaker:remote op start timeout=3s", "location home app rule 100: #uname eq r1")
        site.settled("app", "r1")

        def leave(begin, end):
            site.shell("n1", begin)
            expect(lab.stop("r1") == 0, lab.log("r1"))
            wait_for(lambda: "r1" not in site.cluster.view("n1").online, PATIENCE, "the end of the connection")
            site.cluster.idle("n1", PATIENCE)
            expect_refused(site, [end], "--may-run-twice")
            expect(site.starts() == ["r1"], site.cluster.text("n1"))

        for begin, end in (("crm -w maintenance on", "crm maintenance off"), ("crm -w node maintenance r1", "crm node ready r1")):
            with suite.step(f"a remote node that is stopped after `{begin}` keeps its service, and is found again"):
                leave(begin, end)
                lab.start("r1")
                site.shell("n1", "crm -w resource cleanup r1")
                wait_for(lambda: run(site, end)[0] == 0, PATIENCE, "the end of the maintenance")
                expect(site.settled("app", "r1") and site.starts() == ["r1"], site.cluster.text("n1"))
        with suite.step("once the node is confirmed to be off, the service is started elsewhere"):
            leave("crm -w node maintenance r1", "crm node ready r1")
            lab.kill("r1")
            site.shell("n1", "crm -F node clearstate r1")
            site.cluster.wait_running("app", *lab.names, asking="n1", seconds=PATIENCE)


def remote(suite):
    with suite.laboratory(2, token=4000, remotes=1) as lab:
        site = Site(lab)
        site.start_remote("r1")
        site.cluster.load("n1", FENCING.format(nodes="n1 n2"), "primitive app ocf:trial:Service op monitor interval=1h",
                          "primitive r1 ocf:pacemaker:remote op start timeout=3s",
                          "location home app rule 100: #uname eq r1")
        site.settled("app", "r1")
        deletions = ["cibadmin -D -X '<node uname=\"r1\"/>'", "cibadmin -D -o status -X '<node_state uname=\"r1\"/>'",
                     "cibadmin -d -f --xpath '//node_state[@uname=\"r1\"]//lrm_resource'"]
        with suite.step("a connected remote node keeps its entry and its status"):
            expect_refused(site, deletions + ["crm_node -f -R r1"], "the node is connected")
        with suite.step("the entry of a monitor can be deleted, by which a roll has it run again"):
            entry = "--xpath '//node_state[@uname=\"r1\"]//lrm_rsc_op[@id=\"app_monitor_3600000\"]'"
            site.cluster.idle("n1", PATIENCE)
            site.shell("n1", f"cibadmin -D {entry}")
            wait_for(lambda: lab.exec("n1", "sh", "-c", f"cibadmin -Q {entry}").returncode == 0, PATIENCE, "the monitor's result")
        with suite.step("a lost one keeps them too, and its service does not start elsewhere when its connection is deleted"):
            lab.kill_daemon("r1")
            wait_for(lambda: "r1 could not be fenced" in lab.log("n1"), PATIENCE, "the attempt to fence it")
            expect_refused(site, deletions, "clearstate r1")
            expect_kept(site, ["cibadmin -d -f --xpath '//primitive[@id=\"r1\"] | //nodes/node[@uname=\"r1\"]'"], "clearstate r1")
            seen = lab.log("n1").count("r1 could not be fenced")
            wait_for(lambda: lab.log("n1").count("r1 could not be fenced") >= seen + 2, PATIENCE, "two more attempts",
                     last=lambda: site.cluster.text("n1"))
            expect(site.starts() == ["r1"], site.cluster.text("n1"))
        with suite.step("it can be deleted once it is confirmed to be off"):
            lab.kill("r1")
            site.shell("n1", "crm -F node clearstate r1")
            site.cluster.wait_running("app", *lab.names, asking="n1", seconds=PATIENCE)
            site.shell("n1", "crm node delete r1")
            expect(len(site.starts()) == 2, site.cluster.text("n1"))


def leaving_remote(suite):
    with suite.laboratory(1, token=4000, remotes=1) as lab, suite.step("crm_node waits for a remote node that is leaving"):
        site = Site(lab)
        site.start_remote("r1")
        site.cluster.load("n1", "property stonith-enabled=false", "primitive r1 ocf:pacemaker:remote",
                          "primitive app ocf:pacemaker:Dummy params op_sleep=2", "location home app rule 100: #uname eq r1")
        site.cluster.wait_running("app", "r1", seconds=PATIENCE)
        site.cluster.idle("n1", PATIENCE)
        site.shell("n1", "cibadmin -D -o resources -X '<primitive id=\"r1\"/>' && crm_node --force --remove r1")
        expect('uname="r1"' not in (left := lab.exec("n1", "cibadmin", "-Q").stdout), left)
        expect(site.cluster.view("n1").running_on("app") == ["n1"], site.cluster.text("n1"))


if __name__ == "__main__":
    main("kept-nodes", member, stopped_in_maintenance, stopped_in_maintenance_without_fencing,
         remote_in_maintenance_without_fencing, remote, leaving_remote)

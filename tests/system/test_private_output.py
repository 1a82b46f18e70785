#!/usr/bin/env python3
"""Other users can read neither the traces of agents nor the output of programs, on members and on remote nodes."""
import contextlib
import os

from lab.clusters.remote_site import PATIENCE, Site
from lab.harness import expect, main, wait_for

SECRET = "PLANTED"
PLACES = "/var/lib/heartbeat /var/log /srv"
EARLIER = ("/var/lib/heartbeat/trace_ra/mysql/my.start.2026-01-02.03:04:05", "/var/log/systole-gone.log",
           "/var/log/systole-gone.log.1", "/var/log/pacemaker/bundles/web-0/systole-remote.log")
DUMMY = "ocf:heartbeat:Dummy"


def readable(site, node, user="1"):
    """The files with the secret that this user can read. The lab itself writes the daemon's log."""
    return set(site.lab.exec(node, "setpriv", "--reuid", user, "--regid", user, "--clear-groups", "grep", "-rls", SECRET,
                             *PLACES.split()).stdout.split()) - {"/var/log/systole.log"}


def plant(site, node, *paths):
    for path in paths:
        site.shell(node, f"umask 022; mkdir -p {os.path.dirname(path)}; echo {SECRET} >{path}")


def expect_private(site, node, *beginnings):
    """Root finds the secret in a file that begins with each, and another user in none."""
    wait_for(lambda: all(any(path.startswith(each) for path in readable(site, node, "0")) for each in beginnings), PATIENCE,
             f"the files {beginnings} on {node}", 0.2, lambda: readable(site, node, "0"))
    expect(not (found := readable(site, node)), f"every user of {node} can read {sorted(found)}")


@contextlib.contextmanager
def site_of(suite):
    with suite.laboratory(1, remotes=1) as lab:
        site = Site(lab)
        site.start_remote("r1")
        site.cluster.load("n1", "property stonith-enabled=false", "primitive r1 ocf:pacemaker:remote")
        site.cluster.wait_running("r1", "n1", seconds=PATIENCE)
        yield site


def on_both(site, name, definition):
    site.cluster.load("n1", f"primitive {name} {definition}", f"clone {name}-clone {name}")
    site.cluster.wait("n1", lambda view: len(view.root.findall(f".//resource[@id='{name}'][@active='true']")) == 2, PATIENCE, name)
    site.cluster.idle("n1")


def traces(suite):
    def traced(name, parameters=""):
        on_both(site, name, f"{DUMMY} params fake={SECRET} op start interval=0 op_params trace_ra=1 {parameters}")

    with site_of(suite) as site:
        with suite.step("a trace in the usual place"):
            traced("usual")
            for node in ("n1", "r1"):
                expect_private(site, node, "/var/lib/heartbeat/trace_ra/Dummy/usual")
        with suite.step("a trace in a chosen directory, whether that is new or has earlier traces"):
            for node in ("n1", "r1"):
                plant(site, node, "/srv/old/Dummy/old.stop.2026-01-02.03:04:05")
            traced("new", "trace_dir=/srv/new")
            traced("old", "trace_dir=/srv/old")
            for node in ("n1", "r1"):
                expect_private(site, node, "/srv/new/Dummy/new", "/srv/old/Dummy/old.stop", "/srv/old/Dummy/old.start")
        with suite.step("a service's own directory stays open, and the trace goes to the usual place"):
            plant(site, "n1", "/srv/shared/Dummy/shared.stop.2026-01-02.03:04:05")
            site.shell("n1", "echo public >/srv/shared/Dummy/service.log; chmod 644 /srv/shared/Dummy/service.log")
            traced("shared", "trace_dir=/srv/shared")
            expect_private(site, "n1", "/var/lib/heartbeat/trace_ra/Dummy/shared")
            site.shell("n1", "setpriv --reuid 1 --regid 1 --clear-groups cat /srv/shared/Dummy/service.log")
            expect("The trace goes to /var/lib/heartbeat/trace_ra" in site.lab.log("n1"), site.lab.log("n1"))
        with suite.step("the traces and debug messages of agents that are run by hand"):
            site.shell("n1", f"""umask 022; crm_resource -r usual --force-check trace_ra=1 trace_dir=/srv/hand
                OCF_TRACE_RA=1 OCF_TRACE_FILE=/srv/named/trace crm_resource -r usual --force-check
                HA_debug=1 HA_DEBUGLOG=/srv/debug systole agent test {DUMMY} --force -n {SECRET} \\
                    -o trace_ra=1 -o trace_dir=/srv/tested""")
            expect_private(site, "n1", "/srv/hand/Dummy/", "/srv/named/trace", "/srv/debug", "/srv/tested/Dummy/")
        if not os.path.exists("/usr/sbin/fence_dummy"):
            return suite.skip("the debug file of a fence agent", "it needs fence-agents")
        with suite.step("the debug file of a fence agent"):
            plant(site, "n1", "/srv/fence-old")
            site.cluster.load("n1", *(f"primitive fence-{age} stonith:fence_dummy params debug_file=/srv/fence-{age} "
                                      "pcmk_host_list=r1" for age in ("old", "new")))
            site.cluster.idle("n1")
            expect_private(site, "n1", "/srv/fence-old")
            expect((mode := site.shell("n1", "stat -c %a /srv/fence-new")) == "640\n", mode)
        return None


def output(suite):
    with site_of(suite) as site, suite.step("a program's output is private, and its own files have the usual mode"):
        for node in ("n1", "r1"):
            site.lab.write(node, "/srv/app", "#!/bin/sh\necho $WORD; true >/srv/own; exec sleep 1000\n", 0o755)
        on_both(site, "app", f"ocf:systole:Process params command=/srv/app environment=WORD={SECRET}")
        for node in ("n1", "r1"):
            expect_private(site, node, "/var/log/systole-app")
            expect((mode := site.shell(node, "stat -c %a /srv/own")) == "644\n", mode)


def earlier_files(suite):
    with site_of(suite) as site, suite.step("a daemon's start hides the files that an earlier release has left"):
        for node in ("r1", "n1"):
            plant(site, node, *EARLIER)
            site.shell(node, "chmod 755 /var/lib/heartbeat/trace_ra")
            expect(readable(site, node) == set(EARLIER), readable(site, node))
            site.lab.stop(node)
            site.lab.start(node)
        site.cluster.wait("n1", lambda view: "r1" in view.online, PATIENCE, "r1 is back")
        for node in ("n1", "r1"):
            expect_private(site, node, *EARLIER)


def unfit_host(suite):
    suite.skip("private output", "it needs root, to act as another user, and resource-agents")


if __name__ == "__main__":
    IS_FIT = os.geteuid() == 0 and os.path.exists("/usr/lib/ocf/resource.d/heartbeat/Dummy")
    main("private-output", *((traces, output, earlier_files) if IS_FIT else (unfit_host,)))

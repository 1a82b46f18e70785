#!/usr/bin/env python3
"""A remote node that still runs Debian's pacemaker-remote is named as such."""
import subprocess

from drop_in import PATIENCE
from lab import packages
from lab.harness import Cluster, expect, main


def other_daemon(suite):
    root = packages.unpacked("pacemaker-remote")
    with suite.laboratory(1, remotes=1) as lab, suite.step("the failed start says which daemon is there"):
        cluster = Cluster(lab)
        cluster.wait_online("n1", seconds=PATIENCE)
        theirs = lab.spawn("r1", *packages.command(root, "/usr/sbin/pacemaker-remoted"), stdout=subprocess.DEVNULL,
                           stderr=subprocess.DEVNULL)
        try:
            cluster.load("n1", "property stonith-enabled=false", "primitive r1 ocf:pacemaker:remote op start timeout=10s")
            cluster.wait("n1", lambda view: view.failures, PATIENCE, "the failed start")
            expect("it runs pacemaker-remote" in cluster.text("n1"), cluster.text("n1"))
        finally:
            lab.end_of(theirs)


if __name__ == "__main__":
    main("pacemaker-remote", other_daemon)

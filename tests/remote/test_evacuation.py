#!/usr/bin/env python3
"""OpenStack's instance HA: a fence agent marks a lost compute node with evacuate=yes, and a resource on a member acts on that."""
import pathlib

from lab.clusters.remote_site import PATIENCE, Site
from lab.harness import FENCING, expect, main, wait_for

# Makes the call of fence_compute, whose Debian 12 package does not run on that release's Python.
NOVA = """#!/bin/sh
[ "$1" = on ] || attrd_updater -p -n evacuate -Q -N "$2" -U yes
"""


def evacuation(suite):
    with suite.laboratory(2, token=3000, two_node=True, remotes=1) as lab:
        site = Site(lab)
        cluster = site.cluster

        def requests(member):
            return lab.exec(member, "attrd_updater", "-n", "evacuate", "-A").stdout

        def all_see(value):
            for member in lab.names:
                wait_for(lambda: f'host="r1" value="{value}"' in requests(member), 10, f"evacuate={value} on {member}",
                         last=lambda: requests(member))

        with suite.step("a compute node runs a service"):
            nova = pathlib.Path(lab.shared("nova"))
            nova.write_text(NOVA)
            nova.chmod(0o755)
            site.start_remote("r1")
            cluster.load("n1", FENCING.format(nodes="n1 n2 r1"), "fencing_topology r1: fencing,fence-nova",
                         'primitive fence-nova stonith:fence_test params command="/run/lab/nova %a %n" pcmk_host_list=r1',
                         "primitive r1 ocf:pacemaker:remote params reconnect_interval=300s op monitor interval=5s timeout=3s",
                         "primitive app ocf:trial:Service", "location compute app 100: r1")
            site.settled("app", "r1")
            site.shell("r1", "attrd_updater -n rack -U 7")
        with suite.step("the request to evacuate outlasts its fencing, and its earlier attributes do not"):
            lab.kill("r1")
            cluster.wait_running("app", *lab.names, seconds=PATIENCE, asking="n1")
            cluster.idle("n1")
            expect(site.times_fenced("r1") == 1, lab.log("n1"))
            all_see("yes")
            expect('"7"' not in (said := lab.exec("n1", "attrd_updater", "-n", "rack", "-A").stdout), said)
        with suite.step("a member records the progress of the evacuation while the node is down"):
            for value in ("n2@1700000000", "no"):
                site.shell("n2", f"attrd_updater -p -n evacuate -N r1 -v {value}")
                all_see(value)


if __name__ == "__main__":
    main("evacuation", evacuation)

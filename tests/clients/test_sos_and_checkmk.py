#!/usr/bin/env python3
"""sos and Checkmk's agent look for Pacemaker's package and processes. They get the cluster's data without those."""
import pathlib
import shlex

from drop_in import PATIENCE, NodeShell
from lab import packages, releases
from lab.harness import expect, main

EXTRAS = pathlib.Path(__file__).resolve().parents[2] / "packaging/sos/systole"


def collectors(suite):
    sos = packages.unpacked("sos", releases.TRIXIE)
    with suite.laboratory(2, software="drop-in", release=releases.TRIXIE, layers=[sos], two_node=True, token=10000) as lab:
        site = NodeShell(lab)
        site.cluster.wait_online(*lab.names, seconds=PATIENCE)
        site.cluster.load("n1", "property stonith-enabled=false", "primitive app ocf:pacemaker:Dummy params passwd=5e5a3e5e")
        site.wait(lambda view: view.running_on("app"), "app to run")
        with suite.step("the socket for which Checkmk's agent looks is there"):  # Debian has no package of that agent.
            site.ok("systemd-tmpfiles --create systole-compat.conf; test -S /var/run/crm/cib_ro")
        with suite.step("sos collects the status and the health by itself, and no secret"):
            site.ok(f"mkdir -p /etc/sos/extras.d; printf %s {shlex.quote(EXTRAS.read_text())} >/etc/sos/extras.d/systole")
            active = site.ok("sos report --list-plugins").partition("currently disabled")[0]
            expect("sos_extras" in active and "pacemaker" not in active, active)
            site.ok("sos report --batch --build --only-plugins sos_extras --tmp-dir /tmp")
            for name, text in (("crm_mon", "app"), ("crm_cluster_health", "quorum"), ("corosync-quorumtool", "Quorate"),
                               ("corosync-cfgtool", "nodeid"), ("stonith_admin", "0 events")):
                said = site.ok(f"cat /tmp/sosreport-*/sos_commands/sos_extras/systole/systole_{name}*")
                expect(text in said and "5e5a3e5e" not in said, said)
        with suite.step("asked to, it runs its plugin for Pacemaker, which gets a report"):
            site.ok("rm -r /tmp/sosreport-*; sos report --batch --build --only-plugins pacemaker --tmp-dir /tmp\n"
                    "grep -rl 'id=\"app\"' /tmp/sosreport-*/sos_commands/pacemaker/crm_report/")


if __name__ == "__main__":
    main("sos-and-checkmk", collectors)

#!/usr/bin/env python3
"""A keepalived pair that release 0.3.0 has imported runs on through an upgrade from the previous release."""
from lab import previous_release
from lab.clusters.imported_pair import PATIENCE, ImportedPair
from lab.harness import expect, main


def start_old(suite, lab):
    pair = ImportedPair(lab)
    with suite.step("the previous release runs the pair"):
        for node in lab.names:
            previous_release.install(lab, node)
            lab.start(node)
        pair.load()
    return pair


def upgrade(pair, node):
    previous_release.install(pair.lab, node, previous=False)
    expect(pair.lab.stop(node, PATIENCE) == 0, f"the daemon on {node} ended with an error")
    pair.lab.start(node)
    pair.cluster.wait_online(*pair.lab.names, seconds=PATIENCE)


def node_by_node(suite):
    with suite.laboratory(2, two_node=True, start=False, daemon=previous_release.DAEMON) as lab:
        pair = start_old(suite, lab)
        with suite.step("the addresses go from one release to the other"):
            upgrade(pair, "n1")
            pair.wait_holders(DB="n1", WEB="n2", GATE="n1")
            upgrade(pair, "n2")
            pair.wait_holders(DB="n1", WEB="n1", GATE="n1")


def in_maintenance(suite):
    with suite.laboratory(2, two_node=True, start=False, daemon=previous_release.DAEMON) as lab:
        pair = start_old(suite, lab)
        with suite.step("the resources that the old agents have started go on under the new ones"):
            pair.shell("crm -w configure property maintenance-mode=true")
            told = pair.log.read_text()
            for node in lab.names:
                upgrade(pair, node)
            pair.shell("crm_resource --wait && crm -w configure property maintenance-mode=false")
            pair.wait_holders(DB="n1", WEB="n2", GATE="n1")
            expect(pair.log.read_text() == told, pair.log.read_text())


if __name__ == "__main__":
    main("imported-pair", node_by_node, in_maintenance)

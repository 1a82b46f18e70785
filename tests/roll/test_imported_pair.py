#!/usr/bin/env python3
"""A roll of an imported keepalived pair, whose nodes listen before they can take the addresses."""
import os
import pathlib

from lab.clusters.imported_pair import ImportedPair
from lab.harness import expect, main
from lab.roll.bed import bed


def listening(suite):
    if os.geteuid() != 0:
        return suite.skip("listening", "sshd needs root")
    with bed(suite, 2) as site:
        lab, pair = site.lab, ImportedPair(site.lab)
        with suite.step("a converted pair runs"):
            pair.load()
            pair.convert()
        with suite.step("a roll takes no node out while the other one listens"):
            pair.shell("crm resource param notify-DB set advert_int 5")
            # The command asks the other node, whose attribute is 1 only after its listening.
            ask = "ssh $([ $(uname -n) = n1 ] && echo n2 || echo n1) attrd_updater -Q -n vrrp-DB >>/run/lab/asked"
            pair.shell(f"crm cluster roll --ignore fencing-disabled --prove 0 --run '{ask}'")
            asked = pathlib.Path(lab.shared("asked")).read_text()
            expect(asked.count('value="1"') == 2, asked)
            expect("listening" not in (status := pair.cluster.text("n1")), status)
            pair.wait_holders(DB="n1", GATE="n1")
            return None


if __name__ == "__main__":
    main("roll-imported-pair", listening)

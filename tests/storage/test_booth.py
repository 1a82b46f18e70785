#!/usr/bin/env python3
"""docs/guide/two-sites.md with Debian's booth: n1 and n2 are a site each, and n3 is the arbitrator."""
import tempfile

from lab.guests.servers import NETWORK, run, servers
from lab.harness import expect, main
from lab.packages import downloaded
from lab.paths import TESTBEDS
from storage_lab import SLOW, block_with, packages, until

GUIDE = "two-sites.md"
SITES = {"n1": "101", "n2": "102"}
RUNS = "test -e /run/db"


def from_guide(words):
    return block_with(GUIDE, words).replace("192.0.2.", NETWORK)


def set_up(lab):
    lab.on_each(lab.names, f"cat >/etc/booth/booth.conf <<'END'\n{from_guide('arbitrator =')}END")
    lab.on_each(SITES, "dpkg -i /root/*.deb; systole crm cluster init -y -n $(hostname)")
    for name, address in SITES.items():
        resources = from_guide("primitive booth-site").replace(f"{NETWORK}101", NETWORK + address)
        lab.shell(name, f"crm configure load update - <<'END'\n{SLOW}property stonith-enabled=false\n{resources}END")
    lab.shell("n3", from_guide("systemctl"))
    for name in SITES:
        until(lab, name, "booth list | grep db", f"booth at the site of {name}")


def a_site_is_cut_off(suite):
    run(TESTBEDS / "install-packages", "booth", timeout=None)
    with tempfile.TemporaryDirectory() as directory:
        files = [packages()["systole"], packages()["systole-pacemaker"], *downloaded(["booth-pacemaker"], directory, alone=True)]
        with servers(suite, 3, files, keep_corosync=True) as lab:
            with suite.step("booth runs at both sites and on the arbitrator"):
                set_up(lab)
            with suite.step("the site with the ticket runs the service, and the other does not"):
                lab.shell("n1", from_guide("booth grant"))
                until(lab, "n1", RUNS, "the service on n1")
                expect(not lab.succeeds("n2", RUNS), "it runs on n2 too")
            with suite.step("the first site is cut off, and has stopped the service before the other starts it"):
                lab.vmlab("cut", "n1")
                until(lab, "n1", f"! {RUNS}", "the end of the service on n1")
                expect(not lab.succeeds("n2", RUNS), "n2 did not wait for that")
                until(lab, "n2", RUNS, "the service on n2")
            with suite.step("the first site returns and leaves the service where it is; a revocation stops it"):
                lab.vmlab("heal")
                until(lab, "n1", f"booth list | grep 'leader: {NETWORK}102'", "the new holder, as n1 sees it")
                expect(not lab.succeeds("n1", RUNS), "it runs on n1 too")
                lab.shell("n2", "booth revoke db")
                until(lab, "n2", f"! {RUNS}", "the end of the service on n2")


if __name__ == "__main__":
    main("booth", a_site_is_cut_off)

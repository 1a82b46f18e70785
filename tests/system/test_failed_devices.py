#!/usr/bin/env python3
"""Fencing devices that refuse, fail and recover. tests/fencing/test_slow_bmcs.py has the delays of real BMCs."""
import os

from lab.fencing.redfish_lab import RedfishLab
from lab.fencing.switch_lab import PASSWORD, SwitchLab, device, switch_lab
from lab.harness import expect, main, own_ring, wait_for

PATIENCE = 90


def health(site, node="n1"):
    return site.run(node, "crm", "cluster", "health")[1]


def await_health(site, phrase, shown=True, node="n1"):
    wait_for(lambda: (phrase in health(site, node)) == shown, PATIENCE, f"health {'with' if shown else 'without'} '{phrase}'",
             every=0.5, last=lambda: health(site, node))


def fencings(site):
    return [(event["action"], event["status"], event["device"]) for event in site.history("n1")]


def slow_bmc(suite):
    with suite.laboratory(3, token=1000) as lab:
        if lab.loopback:
            suite.skip("a slow BMC", "the simulated BMCs need network namespaces")
            return
        site, bmcs = SwitchLab(lab), RedfishLab(lab, "--done", "500", "--lag", "2", "--settle", "6")
        site.wait_online(*lab.names, seconds=PATIENCE)
        with suite.step("a wrong password causes at most two logins from each member, and the right one is used at once"):
            site.load("n1", *bmcs.configuration("ssl_ca_file=/run/lab/bmc.pem off_time=0"))
            site.idle("n1")
            site.crm("n1", "resource", "param", "bmc-n3", "set", "password", "wrong")
            await_health(site, "device bmc-n3 has failed on n1, n2, n3")
            # A member that has heard of the refusal does not try. But they may ask at the same moment.
            expect(bmcs.failed_logins("n3") in (2, 4, 6), f"{bmcs.requests('n3', 0)}")
            site.crm("n1", "resource", "param", "bmc-n3", "set", "password", "secret")
            site.idle("n1")
            expect(site.view("n1").running_on("bmc-n3") and "has failed" not in health(site), health(site))
        with suite.step("a BMC that reports an error, shows the state late and refuses on for a while reboots its node"):
            lab.exec("n1", "stonith_admin", "--reboot", "n3", check=True, timeout=PATIENCE)
            expect(site.switched_off() == ["n3"], f"switched off: {site.switched_off()}")
            wait_for(lambda: lab.power("status", "n3")[1] == "on", PATIENCE, "power for n3", last=lambda: lab.log("n1")[-2000:])
            expect(fencings(site) == [("reboot", "success", "bmc-n3")], f"{fencings(site)}")
            expect(bmcs.requests("n3", 0).count("POST 409") > 2, f"{bmcs.requests('n3', 0)}")


def recovery(suite):
    with switch_lab(suite) as site:
        with suite.step("a device that works again is started, and its finding ends, without any command"):
            site.put("dead.pdu")
            site.load("n1", device("pdu", "n1 n2 n3", f"password='{PASSWORD}' pcmk_monitor_retries=0"))
            await_health(site, "device pdu has failed on n1, n2, n3")
            site.drop("dead.pdu")
            await_health(site, "has failed", shown=False)
            site.wait_running("pdu")
        with suite.step("a corrected secret is used at once"):
            site.load("n1", device("bmc", "n1 n2 n3", "pcmk_monitor_retries=0 meta target-role=Stopped"))
            site.crm("n1", "resource", "secret", "bmc", "set", "password", "wrong")
            site.crm("n1", "resource", "start", "bmc")
            await_health(site, "device bmc has failed on n1, n2, n3")
            site.crm("n1", "resource", "secret", "bmc", "set", "password", PASSWORD)
            site.wait_running("bmc", seconds=12)  # The first pause has 60 s.
        with suite.step("the check ends a failure on the members that read the device, and only there"):
            site.put("dead.bmc")
            site.crm("n1", "resource", "restart", "bmc", check=False)
            await_health(site, "device bmc has failed on n1, n2, n3")
            site.put("dead.bmc.n3")
            site.drop("dead.bmc")
            site.run("n1", "crm", "fencing", "check")
            site.wait_running("bmc", seconds=12)
            await_health(site, "device bmc has failed on n3 ")


def check_and_levels(suite):
    with switch_lab(suite, token=1000) as site:
        lab = site.lab
        site.load("n1", device("bmc", "n1 n2 n3"), device("pdu", "n1 n2 n3", f"password='{PASSWORD}' pcmk_on_retries=1"),
                  "fencing_topology bmc pdu", "property stonith-early-query=false")
        site.idle("n1")
        with suite.step("a device that has only one session passes the check"):
            site.put("single.pdu")
            code, said = site.run("n1", "crm", "fencing", "check", "N3")  # The case does not matter.
            expect(code == 0 and "failed" not in said and os.path.exists(lab.shared("turned-away")), said)
            site.drop("single.pdu")
        with suite.step("--fire --level tests a later level"):
            code, said = site.run("n1", "crm", "-F", "fencing", "check", "--fire", "n3", "--level", "3")
            expect(code != 0 and "no fencing level 3" in said and not site.switched_off(), said)
            site.put("off-only.pdu")
            code, said = site.run("n2", "crm", "-F", "fencing", "check", "--fire", "N3", "--level", "2")
            expect(code == 0 and "pdu fenced n3 from n1" in said, said)
        with suite.step("health on every member says that the node was not switched on again, until it is back"):
            await_health(site, "device pdu has not switched it on again", node="n2")
            lab.power("on", "n3")
            site.wait_online(*lab.names, seconds=PATIENCE)
            for node in lab.names:
                await_health(site, "switched it on again", shown=False, node=node)


@own_ring("the early power query")
def early_query(suite):
    with switch_lab(suite, 2, two_node=True) as site, suite.step("the early power query asks an unknown agent only if it may"):
        site.load("n1", device("pdu", "n1 n2"), "primitive known stonith:fence_test params command=/bin/false "
                  "status_command=/bin/true pcmk_host_list=n1", "fencing_topology n1: known n2: pdu")
        wait_for(lambda: "Early power query is ready for n1" in site.lab.log("n2"), PATIENCE, "a reading of n1")
        await_health(site, "crm resource param pdu set pcmk_early_query true")
        expect("Early power query is ready" not in site.lab.log("n1"), "the unknown agent was asked")
        site.crm("n1", "resource", "param", "pdu", "set", "pcmk_early_query", "true")
        wait_for(lambda: "Early power query is ready for n2" in site.lab.log("n1"), PATIENCE, "a reading of n2")
        expect("pcmk_early_query" not in health(site), health(site))


if __name__ == "__main__":
    main("failed-devices", slow_bmc, recovery, check_and_levels, early_query)

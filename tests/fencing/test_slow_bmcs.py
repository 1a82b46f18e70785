#!/usr/bin/env python3
"""stonith:redfish in a cluster, with the delays that users report of Dell's and HPE's BMCs, and with a wrong password."""
import os
import subprocess
import time

from lab import products
from lab.fencing.redfish_lab import RedfishLab
from lab.fencing.switch_lab import SwitchLab
from lab.harness import expect, main, wait_for
from lab.paths import TESTBEDS

PATIENCE = 90
REBOOTED = [("reboot", "success", [])]


def with_bmcs(suite, quirks, check):
    """`check` gets a cluster of three whose service runs on n3."""
    with suite.laboratory(3, token=3000) as lab:
        if lab.loopback:
            suite.skip("slow BMCs", "the simulated BMCs need network namespaces")
            return
        site, bmcs = SwitchLab(lab), RedfishLab(lab, *quirks.split())
        site.wait_online(*lab.names, seconds=PATIENCE)
        site.load("n1", *bmcs.configuration(), "primitive app ocf:pacemaker:Dummy", "location home app 100: n3")
        site.wait_running("app", "n3", seconds=PATIENCE)
        site.idle("n1")
        check(site)


def fencings(site):
    return [(event["action"], event["status"], event["failed_attempts"]) for event in site.history("n1")]


def has_power(site):
    return site.lab.power("status", "n3")[1] == "on"


def lose_n3(site):
    site.lab.freeze("n3")
    wait_for(lambda: site.view("n1").running_on("app") in (["n1"], ["n2"]), PATIENCE, "the recovery", every=0.5,
             last=lambda: site.text("n1"))


def await_n3(site):
    wait_for(lambda: has_power(site), PATIENCE, "power for n3", every=1, last=lambda: site.lab.log("n1")[-2000:])
    site.wait_online(*site.lab.names, seconds=PATIENCE)
    expect(fencings(site) == REBOOTED, f"{fencings(site)}")


def late_state(suite):
    def check(site):
        lose_n3(site)
        await_n3(site)
    for quirks in ("--lag 30", "--done 500 --lag 3"):
        with suite.step(f"with {quirks}, the first attempt reboots a lost node"):
            with_bmcs(suite, quirks, check)


def refused_on(suite):
    def check(site):
        lose_n3(site)
        expect(not has_power(site), "the recovery has waited for on")
        await_n3(site)
    for seconds in (15, 60):
        with suite.step(f"a BMC that refuses on for {seconds} s gives its node power again, and the recovery does not wait"):
            with_bmcs(suite, f"--settle {seconds}", check)


def kept_off(suite):
    def check(site):
        lose_n3(site)
        site.lab.exec("n2", "stonith_admin", "--fence", "n3", check=True, timeout=PATIENCE)
        expect(not has_power(site), "n3 was on before the test could switch it off")
        time.sleep(35)
        expect(not has_power(site) and "n3 on again: that node is to stay off" in site.lab.log("n1"), site.lab.log("n1")[-2000:])
    with suite.step("a later off ends the repetition"):
        with_bmcs(suite, "--settle 15", check)


def never_on(suite):
    def check(site):
        lose_n3(site)
        wait_for(lambda: "it was repeated for 120 s" in site.run("n2", "crm", "cluster", "health")[1], 180, "the finding", every=5)
    with suite.step("health says when on has failed for two minutes"):
        with_bmcs(suite, "--settle 600", check)


def failed_logins(product, agent):
    """In the 40 s after a password was changed to a wrong one."""
    with product.cluster(f"logins-{agent}", 3000) as cluster:
        lab = cluster.lab
        bmcs = RedfishLab(lab)
        product.load(lab, bmcs.configuration("ssl_insecure=1", agent)[-1:])
        cluster.wait_running("bmc-n3", seconds=PATIENCE)
        lab.exec("n1", "crm_resource", "-r", "bmc-n3", "-p", "password", "-v", "wrong", check=True)
        time.sleep(40)
        return bmcs.failed_logins("n3")


def beside_pacemaker(suite):
    if os.geteuid() != 0:
        suite.skip("a wrong password beside Pacemaker", "Pacemaker needs root")
        return
    subprocess.run([f"{TESTBEDS}/install-packages", "fence-agents"], check=True)
    with suite.step("a wrong password causes no more logins than under Pacemaker"):
        ours, theirs = failed_logins(products.SYSTOLE, "redfish"), failed_logins(products.PEER, "fence_redfish")
        print(f"failed logins: {ours} with stonith:redfish, {theirs} with Pacemaker and fence_redfish")
        expect(0 < ours <= theirs, f"{ours} logins, and {theirs} under Pacemaker")


if __name__ == "__main__":
    main("slow-bmcs", late_state, refused_on, kept_off, never_on, beside_pacemaker)

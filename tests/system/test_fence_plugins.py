#!/usr/bin/env python3
"""stonith:ipmi, stonith:pdu and stonith:redfish in a cluster, against simulated devices. tests/fencing has the longer cases."""
import time

from lab.fencing.power_lab import PowerLab
from lab.fencing.redfish_lab import RedfishLab
from lab.harness import Cluster, expect, main, own_ring, wait_for


def plugins(suite):
    with suite.laboratory(3, token=1000) as lab:
        if lab.loopback:
            suite.skip("fence plugins", "the simulated devices need network namespaces")
            return
        cluster, power = Cluster(lab), PowerLab(lab)
        with suite.step("the tools list and describe the plugins, and refuse a wrong parameter"):
            cluster.wait_online(*lab.names)
            for command in (["crm", "ra", "list", "stonith"], ["stonith_admin", "-I"]):
                types = lab.exec("n1", *command, check=True).stdout.split()
                expect({"ipmi", "pdu", "redfish"} <= set(types) and "glue" not in types, f"{command}: {types}")
            expect("lanplus" in cluster.crm("n1", "ra", "info", "stonith:ipmi").stdout, "crm ra info lacks lanplus")
            expect("community" in lab.exec("n1", "stonith_admin", "-M", "-a", "pdu").stdout, "-M lacks community")
            for parameters, culprit in (("ip=10.77.0.250 comunity=x", "comunity"), ("community=x", "ip")):
                refused = cluster.crm("n1", "configure", "primitive", "bad", "stonith:pdu", "params", *parameters.split(),
                                      check=False)
                expect(refused.returncode != 0 and culprit in refused.stderr, f"{parameters}: {refused.stderr}")
            cluster.crm("n1", "configure", "primitive", "old", "stonith:pdu", "params", "ipaddr=10.77.0.250", "meta",
                        "target-role=Stopped")
            cluster.load("n1", *power.configuration("off_time=0"))
            cluster.idle("n1")
        with suite.step("a BMC reboots its node"):
            lab.exec("n1", "stonith_admin", "--reboot", "n3", check=True)
            wait_for(lambda: power.commands() == [("bmc", "n3", "off"), ("bmc", "n3", "on")], 30, "off and on by the BMC",
                     last=lambda: str(power.commands()))
            cluster.wait_online(*lab.names, seconds=60)
        with suite.step("a node without its BMC is switched off by both PDUs"):
            power.stop_bmc("n2")
            lab.exec("n1", "stonith_admin", "--fence", "n2", check=True, timeout=120)
            expect(lab.power("status", "n2")[1] == "off", f"n2 is on after {power.commands()}")
            expect(not any("secret" in lab.log(node) for node in lab.names), "a log shows the password")


@own_ring("the early power query")
def redfish(suite):
    with suite.laboratory(3, token=60000) as lab:
        if lab.loopback:
            suite.skip("stonith:redfish", "the simulated BMCs need network namespaces")
            return
        cluster, bmcs = Cluster(lab), RedfishLab(lab, "--conflict")
        with suite.step("the early power query accepts Redfish BMCs, whose certificate is verified"):
            cluster.wait_online(*lab.names)
            # The device stays on n2, because its start elsewhere would add requests to those that are counted below.
            cluster.load("n1", *bmcs.configuration("ssl_ca_file=/run/lab/bmc.pem off_time=0"), "location stay bmc-n3 100: n2")
            wait_for(lambda: "Early power query is ready for n3" in lab.log("n1"), 60, "the check of n3")
            cluster.idle("n1")
        with suite.step("a node that loses power is fenced with three requests, without the token timeout, and switched on"):
            began = time.time()
            lab.kill("n3")
            wait_for(lambda: "POST 204" in bmcs.requests("n3", began), 50, "power for n3",
                     last=lambda: str(bmcs.requests("n3", began)))
            expect("Node n3 is silent and reads as off" in lab.log("n1"), "the ring waited for the token")
            # The query, and off with its reading. Then on with the reading before it.
            wanted = ["GET 200", "POST 409", "GET 200", "GET 200", "POST 204"]
            expect(bmcs.requests("n3", began)[:5] == wanted, f"{bmcs.requests('n3', began)}")
            expect(not any("secret" in lab.log(node) for node in lab.names), "a log shows the password")


if __name__ == "__main__":
    main("fence-plugins", plugins, redfish)

#!/usr/bin/env python3
"""Secrets, crm fencing check and the fencing history, with real daemons."""
from lab.fencing.switch_lab import PASSWORD, SECRETS, device, switch_lab
from lab.harness import expect, main


def secret_check_history(suite):
    with switch_lab(suite) as site:
        lab = site.lab
        with suite.step("a secret reaches a fence agent and a resource agent, and no journal or log"):
            site.install_guarded()
            site.load("n1", device("pdu", "n1 n2 n3", "password=lrm:// meta target-role=Stopped"),
                      "primitive app ocf:test:guarded meta target-role=Stopped", "fencing_topology pdu")
            site.crm("n1", "resource", "secret", "pdu", "set", "password", PASSWORD)
            lab.exec("n2", "crm", "resource", "secret", "app", "set", "fake", input=PASSWORD + "\n", check=True)
            site.crm("n1", "resource", "start", "pdu", "app")
            site.wait_running("app", seconds=60)
            site.wait_running("pdu", seconds=60)
            expect(site.run("n3", "crm", "resource", "secret", "app", "show", "fake") == (0, PASSWORD + "\n"), "n3 lacks it")
            expect(not site.traces(PASSWORD), f"the password is in {site.traces(PASSWORD)}")
        with suite.step("health on any node names one that lacks the device's secret"):
            lab.exec("n3", "rm", "-r", f"{SECRETS}/pdu", check=True)
            code, said = site.run("n2", "crm", "cluster", "health")
            expect(code == 1 and "n3 cannot rely on secret password of fencing device pdu" in said, said)
            lab.exec("n1", "cibsecret", "sync", check=True)
            said = site.run("n3", "crm", "cluster", "health")[1]
            notice = {"ring": 6.6, "corosync": 8.0}[lab.lab["provider"]]  # Corosync's token is 650 ms longer for a third node.
            expect("ok     secrets" in said and f"if n1 is lost, at least {notice} s until recovery starts" in said, said)
        with suite.step("the check says from where each node can be fenced"):
            site.put("dead.pdu.n3")
            report = site.check()
            reach = {node["name"]: node["fenceable_from"] for node in report["nodes"]}
            expect(reach == {"n1": ["n2"], "n2": ["n1"], "n3": ["n1", "n2"]} and not report["ok"], str(report))
            site.drop("dead.pdu.n3")
        with suite.step("--fire reboots the node, which then has the history too; a cleanup empties it everywhere"):
            code, said = site.run("n1", "crm", "-F", "fencing", "check", "--fire", "n3")
            expect(code == 0 and "pdu fenced n3" in said and site.switched_off() == ["n3"], said)
            site.wait_online(*lab.names, seconds=90)
            expect([event["target"] for event in site.history("n3")] == ["n3"], str(site.history("n3")))
            site.crm("n2", "fencing", "cleanup")
            expect(not any(site.history(node) for node in lab.names), "an event is left")


if __name__ == "__main__":
    main("fencing-tools", secret_check_history)

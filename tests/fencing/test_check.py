#!/usr/bin/env python3
"""crm fencing check, the fencing history and secrets, when devices, cables and files are wrong."""
import hashlib
import time
from xml.etree import ElementTree

from lab.fencing.switch_lab import PASSWORD, SECRETS, SwitchLab, device, switch_lab
from lab.harness import FENCING, expect, main, own_ring, wait_for

PATIENCE = 90


def says(site, node, command, *phrases, succeeds=None):
    code, said = site.run(node, *command.split())
    expect(all(phrase in said for phrase in phrases) and succeeds in (None, code == 0), f"{command} ended with {code}:\n{said}")
    return said


def check_and_fire(suite):
    with switch_lab(suite) as site:
        with suite.step("the check names a node without a device, one that alone reaches its own, and contradicting timeouts"):
            site.load("n1", device("bmc1", "n1"), device("bmc2", "n2", f"password='{PASSWORD}' power_wait=30 pcmk_off_timeout=10 "
                                                         "pcmk_reboot_timeout=10"))
            site.idle("n1")
            for node in ("n2", "n3"):
                site.put(f"dead.bmc1.{node}")
            says(site, "n2", "crm fencing check", "no device can fence n3", "only n1 itself", "no route to bmc1",
                 "power_wait (30 s) >= its timeout (10 s)", "worst case", succeeds=False)
            expect(not site.switched_off(), f"switched off: {site.switched_off()}")
        with suite.step("stonith_admin --query asks the device"):
            says(site, "n1", "stonith_admin --query bmc1", succeeds=True)
            says(site, "n2", "stonith_admin --query bmc1", "no route to bmc1", succeeds=False)
        with suite.step("--fire needs consent, and another node to watch from"):
            site.load("n1", device("pdu", "n1 n2 n3"), "fencing_topology pdu", "property stonith-action=off")
            site.idle("n1")
            says(site, "n1", "crm fencing check", "No problems found", succeeds=True)
            says(site, "n1", "crm fencing check --fire n2", "n2 was not fenced", succeeds=False)
            says(site, "n1", "crm -F fencing check --fire n1", "another node", succeeds=False)
            says(site, "n1", "crm fencing check n9", "no node n9", succeeds=False)
            expect(not site.switched_off(), f"switched off: {site.switched_off()}")
        with suite.step("--fire catches swapped outlets; the target keeps its resource, and the lost node's outlet is not used"):
            site.load("n1", "primitive app ocf:pacemaker:Dummy", "location home app 100: n2")
            site.wait_running("app", "n2")
            swap_outlets(site)
            says(site, "n1", "crm -F fencing check --fire n2", "took down n3", "swapped", succeeds=False)
            wait_for(lambda: "found miswired" in site.text("n1"), PATIENCE, "a refusal to fence n3", every=0.2)
            expect(site.switched_off() == ["n3"] and site.view("n1").running_on("app") == ["n2"], site.text("n1"))
            for node in ("n1", "n2"):
                says(site, node, "crm cluster health", "n3 went down in place of n2", "crm fencing cleanup n3", succeeds=False)
            says(site, "n1", "crm fencing check", "pdu is not used for n2", "pdu is not used for n3", succeeds=False)
        with suite.step("after the cables are corrected, a cleanup lets the cluster fence the lost node"):
            site.drop("wire.pdu.n2")
            site.drop("wire.pdu.n3")
            says(site, "n2", "crm fencing cleanup n3", succeeds=True)
            wait_for(lambda: "UNCLEAN" not in site.text("n1"), PATIENCE, "the fencing of n3", every=0.2)
            expect(set(site.switched_off()) == {"n3"}, f"switched off: {site.switched_off()}")


def swap_outlets(site):
    site.put("wire.pdu.n2", "n3")
    site.put("wire.pdu.n3", "n2")


@own_ring("the delivery of an outcome before a loss")
def swapped_reboot(suite):
    with switch_lab(suite) as site, suite.step("a node that is rebooted in place of another is cut once, also without --fire"):
        site.load("n1", device("pdu", "n1 n2 n3"))
        site.idle("n1")
        swap_outlets(site)
        says(site, "n1", "stonith_admin --reboot n3", succeeds=True)
        site.wait_online("n1", "n2", seconds=PATIENCE)
        wait_for(lambda: any(event["target"] == "n3" and "miswired" in event["reason"] for event in site.history("n1")), PATIENCE,
                 "a refusal to fence n3 again", every=0.2, last=lambda: site.text("n1"))
        expect(site.switched_off() == ["n2"], f"switched off: {site.switched_off()}")


def swapped_pair(suite):
    with switch_lab(suite, 2, two_node=True, token=1000) as site:
        with suite.step("of two nodes with swapped outlets the tester loses its power, and the target does not cut its own"):
            site.load("n1", device("pdu", "n1 n2"), "primitive app ocf:pacemaker:Dummy", "location home app 100: n2",
                      "primitive db ocf:pacemaker:Dummy", "location near db 100: n1")
            site.wait_running("db", "n1")
            site.idle("n1")
            site.put("wire.pdu.n1", "n2")
            site.put("wire.pdu.n2", "n1")
            says(site, "n1", "crm -F fencing check --fire n2", succeeds=False)
            wait_for(lambda: "n2" in site.switched_off() or "found miswired" in site.lab.log("n2"), PATIENCE,
                     "an attempt to fence n1", every=0.2)
            expect(site.switched_off() == ["n1"], f"switched off: {site.switched_off()}")
            view = site.view("n2")
            expect(view.running_on("app") == ["n2"] and "n2" not in view.running_on("db") and "UNCLEAN" in site.text("n2"),
                   site.text("n2"))
            says(site, "n2", "crm cluster health", "n1 went down in place of n2", "crm fencing cleanup n1", succeeds=False)
        with suite.step("after the cables are corrected and a cleanup, it fences the tester and takes over"):
            site.drop("wire.pdu.n1")
            site.drop("wire.pdu.n2")
            says(site, "n2", "crm fencing cleanup n1", succeeds=True)
            wait_for(lambda: any(event["target"] == "n1" and event["status"] == "success" for event in site.history("n2")),
                     PATIENCE, "the fencing of n1", every=0.2, last=lambda: str(site.history("n2")))
            site.wait_running("db", seconds=PATIENCE, asking="n2")
            expect(set(site.switched_off()) == {"n1"}, f"switched off: {site.switched_off()}")
        with suite.step("with the right cables the same test passes, and no device is blamed"):
            site.wait_online("n1", "n2", seconds=PATIENCE)
            site.idle("n1")
            says(site, "n1", "crm -F fencing check --fire n2", "no other node went down", succeeds=True)
            site.wait_online("n1", "n2", seconds=PATIENCE)
            says(site, "n2", "crm fencing check", "No problems found", succeeds=True)


def empty_outlet(suite):
    with switch_lab(suite) as site, suite.step("--fire catches an outlet with nothing on it, and the node stays"):
        site.load("n1", device("pdu", "n1 n2 n3"))
        site.idle("n1")
        site.put("wire.pdu.n3")
        says(site, "n1", "crm -F fencing check --fire n3", "pdu reported success, but n3 was still running", succeeds=False)
        site.wait_online(*site.lab.names)
        says(site, "n2", "crm cluster health", "does not use pdu for n3", succeeds=False)


def two_nodes(suite):
    with suite.laboratory(2, two_node=True, token=1000) as lab:
        site = SwitchLab(lab)
        site.wait_online(*lab.names, seconds=PATIENCE)
        site.load("n1", FENCING.format(nodes="n1 n2"), "property stonith-head-start=10m stonith-action=off")
        site.idle("n1")
        with suite.step("health and the check give the expected outage of a healthy pair, and succeed"):
            wait_for(lambda: "is down" not in site.run("n2", "crm", "cluster", "health")[1], PATIENCE, "the link", every=0.2)
            for command in ("crm cluster health", "crm fencing check"):
                says(site, "n2", command, "600.0 s for the head start of n1", "not measured yet", succeeds=True)
        with suite.step("every command names the head start that a request waits for"):
            lab.freeze("n1")
            wait_for(lambda: "Pending Fencing Actions" in site.text("n2"), PATIENCE, "a pending request", every=0.2)
            for command in ("crm status", "crm_mon --output-as=xml", "crm fencing history", "stonith_admin -H n1", "crm explain"):
                says(site, "n2", command, "s more for the head start of n1")
            said = says(site, "n2", "crm cluster health", "s more for the head start of n1", succeeds=False)
            expect("--confirm" not in said and "crm cluster start" not in said, said)
        with suite.step("a program's request waits too, and a person's does not"):
            for command in ("stonith_admin --tag drbd --fence n1", "env OCF_RESOURCE_INSTANCE=db stonith_admin --fence n1"):
                says(site, "n2", f"timeout 2 {command}", succeeds=False)
            expect(not site.switched_off(), f"switched off: {site.switched_off()}")
            says(site, "n2", "stonith_admin --fence n1", succeeds=True)
            expect(site.switched_off() == ["n1"], f"switched off: {site.switched_off()}")


def history(suite):
    with switch_lab(suite) as site:
        lab = site.lab
        with suite.step("a failed level shows in history, status and health; --delay delays"):
            site.load("n1", device("bmc", "n1 n2 n3"), device("pdu", "n1 n2 n3"), "fencing_topology bmc pdu")
            site.idle("n1")
            site.put("dead.bmc")
            began = time.monotonic()
            says(site, "n1", "stonith_admin --reboot n3 --delay 4", succeeds=True)
            expect(time.monotonic() - began >= 4, "it did not wait")
            site.drop("dead.bmc")
            site.wait_online(*lab.names, seconds=PATIENCE)
            for command in ("stonith_admin -H *", "crm status", "crm cluster health"):
                expect("client=pdu" not in says(site, "n2", command, "level 1 device bmc failed"), "a device is no client")
            event = ElementTree.fromstring(says(site, "n2", "stonith_admin -H n3 --output-as=xml")).find("list/fence_event")
            expect((event.get("status"), event.get("origin")) == ("success", "n1"), str(event.attrib))
        with suite.step("the history survives the power loss of all nodes"):
            before = site.history("n1")
            for node in lab.names:
                wait_for(lambda n=node: lab.exec(n, "grep", "-rqa", "<event ", "/var/lib/systole").returncode == 0, PATIENCE,
                         f"the event in {node}'s journal", every=0.2)
            for node in lab.names:
                lab.kill(node)
            for node in lab.names:
                lab.start(node)
            site.wait_online(*lab.names, seconds=PATIENCE)
            expect(before and all(before[-1] in site.history(node) for node in lab.names), str(site.history("n1")))
        with suite.step("a node that was away does not bring cleaned events back"):
            site.idle("n1")
            lab.stop("n2")
            says(site, "n1", "stonith_admin --history n3 --cleanup", succeeds=True)
            lab.start("n2")
            site.wait_online(*lab.names, seconds=PATIENCE)
            wait_for(lambda: not any(before[-1] in site.history(node) for node in lab.names), PATIENCE, "a clean history",
                     every=0.2)


def secrets(suite):
    with switch_lab(suite) as site:
        lab = site.lab
        with suite.step("files as Pacemaker's cibsecret writes them work; a node without them does not start the resource"):
            site.install_guarded()
            for name, text in (("fake", PASSWORD), ("fake.sign", hashlib.md5(PASSWORD.encode()).hexdigest())):
                lab.exec("n2", "install", "-D", "-m600", "/dev/stdin", f"{SECRETS}/app/{name}", input=text + "\n", check=True)
            site.load("n1", device("pdu", "n1 n2 n3"),
                      "primitive app ocf:test:guarded params fake=lrm:// op monitor interval=1s", "location here app 100: n1")
            site.wait_running("app", "n2", seconds=PATIENCE)
            says(site, "n2", "crm resource secret app check fake", "on n1: Secret fake of app is missing", succeeds=False)
            says(site, "n2", "cibsecret sync", succeeds=True)
            says(site, "n1", "crm resource secret app check fake", succeeds=True)
            says(site, "n1", f"stat -c %a,%U {SECRETS}/app {SECRETS}/app/fake", "700,root\n600,root")
        with suite.step("a secret that is damaged while the resource runs does not fail its stop"):
            site.crm("n1", "resource", "refresh", "app")
            site.wait_running("app", "n1", seconds=PATIENCE)
            site.idle("n1")
            for node in lab.names:
                lab.exec(node, "sh", "-c", f"echo other >{SECRETS}/app/fake", check=True)
            site.crm("n1", "resource", "stop", "app")
            site.idle("n1")
            expect(not site.view("n1").running_on("app") and not site.switched_off(), site.text("n1"))
            says(site, "n1", "crm resource secret app show fake", "does not match its checksum", succeeds=False)
        with suite.step("it then fails to start on all nodes: health says why, and nobody is fenced"):
            site.crm("n1", "resource", "start", "app")
            wait_for(lambda: "has failed on all nodes" in site.run("n1", "crm", "cluster", "health")[1], PATIENCE,
                     "the finding", every=0.5, last=lambda: site.text("n1"))
            says(site, "n1", "crm cluster health", "Secret fake of app does not match its checksum", succeeds=False)
            site.idle("n1")
            expect(not site.switched_off(), f"switched off: {site.switched_off()}")
        with suite.step("stash, unstash and delete; health names a missing secret; an agent's error does not show one"):
            says(site, "n1", "crm resource secret pdu stash password", "journal", succeeds=True)
            expect(PASSWORD not in says(site, "n1", "crm configure show pdu", "lrm://"), "it is still in the CIB")
            says(site, "n3", "stonith_admin --query pdu", succeeds=True)
            lab.exec("n3", "rm", "-r", f"{SECRETS}/pdu", check=True)
            for node in lab.names:
                says(site, node, "crm cluster health", "WRONG  secrets  n3 cannot rely on secret password of fencing device pdu",
                     "cibsecret sync", succeeds=False)
            says(site, "n1", "crm resource secret pdu unstash password", succeeds=True)
            says(site, "n1", "crm configure show pdu", PASSWORD)
            says(site, "n1", "cibsecret set pdu password -an0ther", succeeds=True)
            says(site, "n3", "stonith_admin --query pdu", "login with *** refused", succeeds=False)
            says(site, "n1", "crm resource secret pdu delete password", succeeds=True)
            says(site, "n3", f"test -e {SECRETS}/pdu", succeeds=False)
            says(site, "n1", "cibsecret -C set .. x y", "not a plain file name", succeeds=False)


if __name__ == "__main__":
    main("fencing-check", check_and_fire, swapped_reboot, swapped_pair, empty_outlet, two_nodes, history, secrets)

#!/usr/bin/env python3
"""The history, the availability record, the tools and the console give the same true cause for a fencing and an outage."""
import json
import os
import time

from lab.harness import expect, files, main, wait_for
from lab.web_console.console_lab import PATIENCE, console_lab

SERVICE = """#!/bin/sh
# An init script whose action fails while /run/lab/fail-RESOURCE-ACTION-NODE exists.
name=${0##*/}
[ "$1" = status ] && [ ! -e "/run/$name" ] && exit 3
[ -e "/run/lab/fail-$name-$1-$(hostname)" ] && exit 4
case $1 in
start) touch "/run/$name" ;;
stop) rm -f "/run/$name" ;;
esac
"""
SWITCH = '#!/bin/sh\n[ ! -e /run/lab/dead ] && exec /run/lab/power "$@"\n'


def install(console, *lines):
    for node in console.lab.names:
        for name in ("fs", "mail"):
            console.lab.write(node, f"/etc/init.d/{name}", SERVICE, 0o755)
    files.write(console.lab.shared("switch"), SWITCH, 0o755)
    console.cluster.load("n1", "primitive fs lsb:fs op monitor interval=1s", "primitive mail lsb:mail op monitor interval=1s",
                         "rsc_defaults resource-stickiness=1000", *lines)


def device(name, hosts):
    return f'primitive {name} stonith:fence_test params command="/run/lab/switch %a %n" pcmk_host_list="{hosts}"'


def ended_incident(client, wanted):
    """The newest incident, once it is over and has an event with that text."""
    def newest():
        return (client.get("/api/v1/incidents")["incidents"] or [{"end": None}])[0]
    return wait_for(lambda: (it := newest())["end"] and any(wanted in event["text"] for event in it["events"]) and it,
                    PATIENCE, f"the end of an incident with '{wanted}'", every=0.3, last=lambda: json.dumps(newest(), indent=1))


def failed_stop(suite):
    with console_lab(suite, fencing=False, token=1000) as console:
        lab, cluster = console.lab, console.cluster
        install(console, device("pdu", "n1 n2 n3"), "location fs-home fs 100: n3", "location mail-home mail 100: n3")
        cluster.wait_running("fs", "n3")
        cluster.wait_running("mail", "n3")
        cluster.idle("n1")
        with suite.step("the console says that a node was fenced because a stop failed, and never that it was lost"):
            for action in ("stop", "status"):
                files.write(lab.shared(f"fail-fs-{action}-n3"), "")
            incident = ended_incident(console.login("alice"), "n3 joined")
            expect(incident["title"].startswith("fs failed on n3") and
                   incident["title"].endswith(" fenced because fs failed to stop"), incident["title"])
            expect("was lost" not in json.dumps(incident), incident)
            expect("n3 was fenced (reboot) because fs failed to stop" in [event["text"] for event in incident["events"]], incident)
        with suite.step("the tools say the same on every node, and health does not blame the links"):
            cluster.wait_online(*lab.names, seconds=PATIENCE)
            for node in lab.names:
                for command, words in ((["fencing", "history"], "cause='fs failed to stop'"),
                                       (["availability", "mail"], " fenced because fs failed to stop")):
                    wait_for(lambda: words in cluster.crm(node, *command).stdout, 10, f"{words} on {node}",
                             last=lambda: cluster.crm(node, *command).stdout)
            health = cluster.crm("n1", "cluster", "health", check=False).stdout
            expect("recently" not in health, health)
        with suite.step("a user who may not read the resource does not learn its name"):
            console.enable_acls()
            cluster.load("n1", "role observer read xpath:/cib deny ref:fs")
            bob = console.login("bob")
            for path in ("history?kind=fencing", "history?kind=node", "availability", "incidents"):
                expect("fs failed" not in (said := json.dumps(bob.get(f"/api/v1/{path}"))), said)
            expect("because a resource failed to stop" in said, said)


def one_device_for_each_of_two(suite):
    with console_lab(suite, 2, fencing=False, token=1000, two_node=True) as console:
        lab, cluster = console.lab, console.cluster
        install(console, device("bmc-n1", "n1"), device("bmc-n2", "n2"), "location not-n1 bmc-n1 -inf: n1",
                "location not-n2 bmc-n2 -inf: n2", "location fs-home fs 100: n2", "property stonith-action=off")
        cluster.wait_running("fs", "n2")
        cluster.idle("n1")
        with suite.step("status says of a failed fencing that a later attempt succeeded"):
            files.write(lab.shared("dead"), "")
            lab.kill("n2")
            wait_for(lambda: "Failed Fencing" in cluster.text("n1"), PATIENCE, "a failed fencing")
            expect("later attempt" not in cluster.text("n1"), cluster.text("n1"))
            os.unlink(lab.shared("dead"))
            cluster.wait_running("fs", "n1", seconds=PATIENCE)
            failures = [line for line in cluster.text("n1").splitlines() if "of n2 failed" in line]
            expect(failures and all(line.endswith("cause='it was lost' (a later attempt from n1 succeeded)") for line in failures),
                   cluster.text("n1"))
        with suite.step("the incident ends although the survivor's device has nowhere to run"):
            incident = ended_incident(console.login("alice"), "n2 was fenced (off) because it was lost")
            expect(incident["title"] == "n2 was lost" and "bmc-n1" not in json.dumps(incident["outages"]), incident)


def loss_of_quorum(suite):
    with console_lab(suite, fencing=False, token=1000) as console:
        lab, cluster = console.lab, console.cluster
        install(console, device("pdu", "n1 n2 n3"), "property stonith-action=off", "location mail-home mail 100: n1")
        cluster.wait_running("mail", "n1")
        cluster.idle("n1")
        with suite.step("a loss of quorum for more than a minute and the recovery from it are one incident"):
            alice = console.login("alice")
            lab.kill("n2")
            ended_incident(alice, "n2 was lost")
            lab.kill("n3")
            time.sleep(65)
            lab.exec("n1", "stonith_admin", "--confirm", "n3", check=True)
            lab.exec("n1", "corosync-quorumtool", "-e", "1", check=True)
            cluster.wait_running("mail", "n1", seconds=PATIENCE)
            cluster.idle("n1")
            incident = ended_incident(alice, "regained quorum")
            expect(incident["title"] == "n2 was lost, and quorum was lost" and incident["end"] - incident["begin"] > 60, incident)
            expect(any(outage["resource"] == "mail" and outage["text"] == "found stopped after the loss of quorum" and
                       outage["unknown_seconds"] > 60 for outage in incident["outages"]), incident)


if __name__ == "__main__":
    main("causes", failed_stop, one_device_for_each_of_two, loss_of_quorum)

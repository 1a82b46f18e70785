#!/usr/bin/env python3
"""Health alerts of real daemons reach a real HTTP server through lost nodes, restarts and its own outage."""
import collections
import os
import shutil
import tempfile
import time

from alert_receivers import AGENTS, Webhook
from lab.harness import FENCING, Cluster, expect, main, wait_for

PATIENCE = 300
FENCING_OFF = "property stonith-enabled=false"  # Loopback nodes have no power switch.


def stories(server, kind):
    """By the incidents' objects, the states that the server has received of each incident."""
    by_id = collections.defaultdict(list)
    for body in list(server.bodies):
        if body["health_kind"] == kind:
            by_id[body["health_object"], body["health_id"]].append(body["health_state"])
    by_object = collections.defaultdict(list)
    for (name, _), states in by_id.items():
        by_object[name].append(" ".join(states))
    return dict(by_object)


def through_faults(suite):
    with Webhook() as server, tempfile.TemporaryDirectory() as directory, suite.laboratory(3, mode="loopback", token=3000) as lab:
        cluster = Cluster(lab, every=0.5)
        os.chmod(directory, 0o755)  # The agent runs as another user, who may not reach this checkout.
        agent = shutil.copy(AGENTS / "alert_webhook", directory)

        def told(kind, wanted):
            wait_for(lambda: stories(server, kind) == wanted, PATIENCE, f"the alerts of {kind}", 0.2,
                     lambda: str(stories(server, kind)))

        def health(node):
            return cluster.crm(node, "cluster", "health", check=False).stdout

        with suite.step("an outage is announced"):
            cluster.wait_online(*lab.names, seconds=PATIENCE)
            cluster.load("n1", FENCING_OFF, "primitive db ocf:pacemaker:Dummy", "location nowhere db rule -inf: defined #uname",
                         f"alert hook {agent} meta select-health=only to {server.url}/hook")
            told("not-running", {"db": ["begin"]})
            told("fencing-disabled", {"": ["begin"]})
            time.sleep(1)  # A call that dies with its node is repeated.
        with suite.step("the node that announces is lost, and another says so"):
            expect("Incident" in lab.log("n3"), "n3 is not the announcer")
            lab.kill("n3")
            told("node-absent", {"n3": ["begin"]})
            expect("is lost" in server.bodies[-1]["text"], server.bodies[-1])
            time.sleep(1)
        with suite.step("the last node says that it has no quorum, and nothing of the node that it has lost"):
            lab.kill("n2")
            told("no-quorum", {"": ["begin"]})
            told("node-absent", {"n3": ["begin"]})
        with suite.step("after a power loss of the whole cluster, what is over ends and what lasts is not repeated"):
            time.sleep(3)  # An alert that was sent within the last second may be repeated.
            lab.kill("n1")
            for node in lab.names:
                lab.start(node)
            told("no-quorum", {"": ["begin end"]})
            told("node-absent", {"n3": ["begin end"]})
            told("not-running", {"db": ["begin"]})
        with suite.step("500 outages begin and end while the receiver fails for a minute, and all arrive"):
            server.status, began = 503, time.monotonic()
            names = [f"r{i}" for i in range(500)]
            cluster.load("n1", *(f"primitive {name} ocf:pacemaker:Dummy" for name in names),
                         "location none /^r[0-9]/ resource-discovery=never rule -inf: defined #uname")
            wait_for(lambda: sum(lab.log(node).count("begins: r") for node in lab.names) == 500, PATIENCE, "500 incidents", 1)
            wait_for(lambda: any("HTTP status 503" in health(node) for node in lab.names), PATIENCE, "health's warning", 1)
            cluster.crm("n1", "configure", "rsc_defaults", "target-role=Stopped")
            time.sleep(max(15, began + 60 - time.monotonic()))
            server.status = 204
            told("not-running", {name: ["begin end"] for name in ["db", *names]})
            wait_for(lambda: not any("HTTP status" in health(node) for node in lab.names), PATIENCE, "the warning's end", 1)
            told("fencing-disabled", {"": ["begin"]})


def refused_and_silent(suite):
    with Webhook() as server, tempfile.TemporaryDirectory() as directory, suite.laboratory(1, mode="loopback") as lab:
        cluster = Cluster(lab, every=0.5)
        os.chmod(directory, 0o755)
        hook = f"alert hook {shutil.copy(AGENTS / 'alert_webhook', directory)} meta select-health=only"
        with suite.step("an alert is silent until the end that health names, and then tells what is still wrong"):
            cluster.wait_online("n1", seconds=PATIENCE)
            end = int(time.time()) + 25
            cluster.load("n1", FENCING_OFF, f"{hook} silent-until={time.strftime('%FT%TZ', time.gmtime(end))} to {server.url}")
            said = cluster.crm("n1", "cluster", "health", check=False).stdout
            expect("is silent until" in said, said)
            wait_for(lambda: server.bodies, PATIENCE, "the alert")
            expect(time.time() >= end and stories(server, "fencing-disabled") == {"": ["begin"]}, server.bodies)
            expect(server.bodies[0]["text"].startswith(f"[{server.bodies[0]['cluster']}] Problem"), server.bodies)
        with suite.step("a test alert shows why the receiver refuses it"):
            server.status, server.explanation = 400, b'{"status": "invalid event",\n "errors": ["no routing key"]}\n'
            done = cluster.crm("n1", "cluster", "test-alert", check=False)
            expect(done.returncode == 1 and '400: {"status": "invalid event", "errors": ["no routing key"]}' in done.stdout, done)


def of_one_host(suite):
    with suite.laboratory(3, token=3000) as lab:
        cluster, log = Cluster(lab, every=0.5), lab.shared("alerts")

        def lines(text):
            with open(log, encoding="utf-8") as file:
                return [line for line in file if text in line]

        def once(*texts):
            for text in texts:
                wait_for(lambda: lines(text), PATIENCE, text, 0.5, lambda: "".join(lines("")))
                expect(len(lines(text)) == 1, lines(""))

        with suite.step("a file that only n1 sees, and a health check that cannot run on n3, are announced"):
            with open(log, "w", encoding="utf-8"):
                os.chmod(log, 0o666)
            cluster.wait_online(*lab.names, seconds=PATIENCE)
            cluster.load("n1", FENCING.format(nodes=" ".join(lab.names)),
                         "alert log /usr/share/systole/alerts/alert_file meta select-health=only to /run/lab/alerts")
            lab.exec("n1", "mv", "/etc/corosync/authkey", "/etc/corosync/away", check=True)
            program = lab.exec("n3", "sh", "-c", 'readlink -f "$(command -v systole)"', check=True).stdout.strip()
            lab.exec("n3", "mount", "--bind", "/bin/false", program, check=True)
            once("Problem on n1 (files)", "Problem on n3 (daemon): Alerts cannot check health on n3")
        with suite.step("both end, and nothing else was announced"):
            lab.exec("n1", "mv", "/etc/corosync/away", "/etc/corosync/authkey", check=True)
            lab.exec("n3", "umount", "--lazy", program, check=True)
            once("Resolved on n1 (files)", "Resolved on n3 (daemon)")
            expect(len(lines("")) == 4, lines(""))


if __name__ == "__main__":
    main("health-alerts", through_faults, refused_and_silent, of_one_host)

#!/usr/bin/env python3
"""The cluster owns restarts, and gives a new version to one instance of a clone at a time."""
import json
import subprocess
import time

from lab.harness import FENCING, Cluster, expect, files, main, wait_for

PATIENCE = 90
# It notes each action that changes its state. A stop lasts while /run/lab/hold exists.
NOTED = """#!/bin/sh
state=/run/noted-${OCF_RESOURCE_INSTANCE}
case $1 in start|stop) echo "$1 $OCF_RESOURCE_INSTANCE" >>/run/lab/events ;; esac
case $1 in
meta-data) echo '<resource-agent name="Noted"><version>1.1</version><parameters><parameter name="v"/></parameters><actions/>
  </resource-agent>' ;;
start) [ ! -e /run/lab/broken ] && touch $state ;;
stop) while [ -e /run/lab/hold ]; do sleep 0.05; done; rm -f $state ;;
monitor) [ -e $state ] || exit 7 ;;
esac
"""
# Its arguments are its version and its port.
# The version "bad" cannot start, "deaf" fails its check, "late" ends after three seconds, and "mute" stops listening after two.
SHOP = """#!/usr/bin/python3
import os, socket, sys, time
version, port = sys.argv[1:]
with open("/run/lab/events", "a") as events:
    print(version, socket.gethostname(), file=events)
if version == "bad" or os.path.exists("/run/lab/broken"):
    sys.exit(3)
server = socket.create_server(("127.0.0.1", int(port)))
if version in ("deaf", "mute"):
    time.sleep(2 if version == "mute" else 0)
    server.close()
    time.sleep(600)
if version == "late":
    import signal
    signal.alarm(3)
while True:
    server.accept()[0].close()
"""


class Site(Cluster):
    def __init__(self, lab):
        super().__init__(lab, every=0.1)
        self.wait_online(*lab.names, seconds=PATIENCE)
        self.load("n1", FENCING.format(nodes=" ".join(lab.names)))
        for node in lab.names:
            lab.exec(node, "install", "-D", "/dev/stdin", "/usr/lib/ocf/resource.d/local/Noted", input=NOTED, check=True)
        files.write(lab.shared("shop"), SHOP, 0o755)
        files.write(lab.shared("events"), "", 0o666)
        self.seen = 0

    def said(self, command, code=0, node="n2"):
        done = self.lab.exec(node, "sh", "-c", command, timeout=PATIENCE)
        expect(code in (None, done.returncode), f"{command} returned {done.returncode}: {done.stdout}{done.stderr}")
        return done.stdout + done.stderr

    def has(self, text, command, code=0):
        expect(text in (said := self.said(command, code)), f"{command} has not said '{text}': {said}")

    def events(self):
        with open(self.lab.shared("events"), encoding="utf-8") as file:
            return file.read().splitlines()[self.seen:]

    def take_events(self):
        events = self.events()
        self.seen += len(events)
        return events

    def did(self, *wanted):
        expect((events := self.take_events()) == list(wanted), f"{events} instead of {wanted}")

    def until(self, condition, what):
        wait_for(condition, PATIENCE, what, 0.1, lambda: self.text("n2"))

    def begin_restart(self):
        """Returns the command, while the stop of `app`, which depends on `db`, is under way."""
        self.said("touch /run/lab/hold")
        command = self.lab.spawn("n2", "sh", "-c", "echo $$ >/run/lab/pid; exec crm resource restart db",
                                 stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True)
        self.until(lambda: "stop app" in self.events(), "the stop of app")
        return command

    def end_restart(self, command):
        self.said("rm /run/lab/hold")
        said = command.communicate(timeout=PATIENCE)[0]
        self.idle("n2")
        return command.returncode, said


RESTARTED = ("stop app", "stop db", "start db", "start app")


def restarts(suite):
    with suite.laboratory(3, token=3000) as lab:
        if lab.loopback:
            return suite.skip("restarts", "each node needs its own /run")
        site = Site(lab)
        site.load("n1", "primitive db ocf:local:Noted params v=1", "primitive app ocf:local:Noted", "group g db app",
                  "location l g inf: n3")
        site.idle("n2")
        site.take_events()
        with suite.step("a restart stops and starts in order, is recorded as planned, and is no change that an undo takes back"):
            site.said("crm -w resource param db set v 2")
            site.did(*RESTARTED)
            site.said("crm -w resource restart db")
            site.did(*RESTARTED)
            site.until(lambda: "root restarted it" in site.said("crm availability db"), "the outage's cause")
            site.said("crm -w configure undo")
            site.did(*RESTARTED)
            site.has("v=1", "crm configure show db")
        with suite.step("it is shown, and goes on when its command is killed"):
            command = site.begin_restart()
            site.has("db is being restarted on n3", "crm status")
            site.has("db is being restarted on n3", "crm cluster health", code=None)
            site.said("kill -KILL $(cat /run/lab/pid)")
            site.end_restart(command)
            site.did(*RESTARTED)
        with suite.step("neither an apply nor a second restart changes it"):
            site.said("crm configure show >/run/lab/all.crm")
            command = site.begin_restart()
            site.said("crm configure apply /run/lab/all.crm")
            second = lab.spawn("n1", "crm_resource", "--restart", "-r", "db")
            site.until(lambda: "asked to restart" in lab.log("n1"), "the second request")
            expect((ended := site.end_restart(command))[0] == 0 and second.wait(PATIENCE) == 0, ended)
            site.did(*RESTARTED)
        with suite.step("a stop by any tool meanwhile holds, and the restart fails"):
            command = site.begin_restart()
            site.said("crm_resource -r db --meta -p target-role -v Stopped")
            expect((ended := site.end_restart(command))[0] == 1, ended)
            site.did("stop app", "stop db")
            site.said("crm -w resource start db")
            site.did("start db", "start app")
        with suite.step("it lapses at a maintenance, and does not happen afterwards"):
            command = site.begin_restart()
            site.said("crm maintenance on")
            expect((ended := site.end_restart(command))[0] == 1 and "has lapsed" in ended[1], ended)
            site.said("crm -w maintenance off")
            site.did("stop app", "start app")
        with suite.step("it needs the right to set the target-role"):
            site.load("n1", "role watcher read xpath:/cib", "acl_target nobody watcher", "property enable-acl=true",
                      """role operator write xpath:"//primitive[@id='db']/meta_attributes" """)
            site.has("may not restart resource db", "CIB_user=nobody crm resource restart db", code=1)
            site.load("n1", "acl_target nobody watcher operator")
            site.has("may not restart resource app", "CIB_user=nobody crm resource restart app", code=1)
            site.said("CIB_user=nobody crm -w resource restart db")
            site.did(*RESTARTED)
        with suite.step("it survives the loss of the DC"):
            command = site.begin_restart()
            lab.power("off", "n1")
            site.until(lambda: site.view("n2").dc == "n2", "a new DC")
            expect((ended := site.end_restart(command))[0] == 0, ended)
            site.did(*RESTARTED)
        with suite.step("the restart of one instance fails if that instance stays down"):
            site.load("n2", "primitive each ocf:local:Noted", "clone all each")
            site.idle("n2")
            site.said("touch /run/lab/broken")
            site.has("has not come back on n3", "crm_resource --restart -r all -N n3", code=1)
            expect("cli-ban" not in site.said("crm configure show"), "a ban is left")
    return None


def shop(version, port=8001):
    return (f"""primitive shop ocf:systole:Process params command=/run/lab/shop arguments="{version} {port}" start_wait=1s """
            f"meta health-check=tcp://127.0.0.1:{port} op monitor interval=1s op start timeout=6s")


def rollouts(suite):
    with suite.laboratory(3, token=3000) as lab:
        if lab.loopback:
            return suite.skip("rollouts", "each node needs its own /run")
        site = Site(lab)

        def deploy(version, port=8001, code=0):
            files.write(lab.shared("shop.crm"), shop(version, port) + "\n", 0o644)
            return site.said("crm -w configure load update /run/lab/shop.crm", code)

        def nodes_of(events):
            return {event.split()[1] for event in events}

        site.load("n1", shop("v1"), "clone shops shop meta rollout-wait=3s")
        site.idle("n2")
        site.take_events()
        with suite.step("a good version reaches one instance after the other, and crm -w follows it"):
            began = time.monotonic()
            said = deploy("v2")
            expect(time.monotonic() - began > 6 and "must work for 3 s" in said, said)
            expect(sorted(events := site.take_events()) == ["v2 n1", "v2 n2", "v2 n3"], events)
            expect(not site.view("n2").failures and "rollout" not in site.text("n2"), site.text("n2"))
        with suite.step("a version that cannot start reaches one instance; crm -w, crm_resource --wait and health fail"):
            expect("has halted" in (said := deploy("bad", 8002, code=1)), said)
            site.has("has halted", "crm_resource --wait", code=1)
            findings = json.loads(site.said("crm cluster health --output-as=json 2>/dev/null", code=1))["findings"]
            expect(any(each["kind"] == "restart" and "gets the new one" in each["text"] for each in findings), findings)
            (first,) = nodes_of(site.take_events())
        with suite.step("the others keep their parameters and their check through a cleanup, a refresh and a maintenance"):
            site.has("has halted", "crm -w resource cleanup shops", code=1)
            site.has("has halted", "crm -w resource refresh shops", code=1)
            site.said("crm -w maintenance on; crm -w maintenance off", code=None)
            time.sleep(5)
            expect(nodes_of(events := site.take_events()) == {first}, events)
            expect(site.view("n2").failures == ["shop_start_0"] and "has halted" in site.text("n2"), site.text("n2"))
        with suite.step("going back repairs that instance, and restarts no other"):
            deploy("v2")
            site.did(f"v2 {first}")
            expect("has halted" in (said := deploy("late", code=1)), said)
            site.said("crm -w configure undo")
            expect(len(nodes_of(events := site.take_events())) == 1 and events[-1].startswith("v2"), events)
            site.said("crm -w resource cleanup shops; crm cluster health")
        with suite.step("the waits also fail for a version that fails its check, although it is tried again and again"):
            expect("has halted" in (said := deploy("deaf", code=1)), said)
            site.has("has halted", "crm_resource --wait", code=1)
            site.said("crm -w configure undo; crm -w resource cleanup shops")
            expect(len(nodes_of(events := site.take_events())) == 1 and events[-1].startswith("v2"), events)
        with suite.step("a version that ceases to answer between two runs of its monitor reaches one instance"):
            files.write(lab.shared("shop.crm"), shop("mute").replace("interval=1s", "interval=1h") + "\n", 0o644)
            site.said("crm configure load update /run/lab/shop.crm")
            site.until(lambda: "failed-checks" in site.said("cibadmin -Q"), "the check at the end of the wait")
            time.sleep(3)
            site.said("crm -w configure undo; crm -w resource cleanup shops")
            expect(len(nodes_of(events := site.take_events())) == 1 and events[-1].startswith("v2"), events)
        with suite.step("--rolling does the same for unchanged parameters, and ends at a failure"):
            site.said("crm resource restart shops --rolling")
            expect(sorted(events := site.take_events()) == ["v2 n1", "v2 n2", "v2 n3"], events)
            site.said("touch /run/lab/broken")
            site.has("has halted", "crm resource restart shops --rolling", code=1)
            site.said("rm /run/lab/broken; crm -w resource cleanup shops")
            time.sleep(5)
            expect(len(nodes_of(events := site.take_events())) == 1, events)
            site.said("crm cluster health")
        with suite.step("a rollout survives the loss of the DC, and stores nothing in the configuration"):
            site.said("crm_resource --restart -r shops -N n3")
            site.take_events()
            site.said("crm resource param shop set arguments 'v3 8001'")
            before = site.said("crm configure show")
            site.until(lambda: "must work for" in site.text("n2"), "the first new instance")
            lab.power("off", "n1")
            site.until(lambda: {"v3 n2", "v3 n3"} <= set(site.events()), "the new version on both nodes")
            expect(site.said("crm configure show") == before, "the configuration has changed")
    return None


if __name__ == "__main__":
    main("deployments", restarts, rollouts)

#!/usr/bin/env python3
"""The agent vrrp-track, and how the tools show and predict the nodes that it or vrrp-notify holds back."""
import contextlib
import json
import os
import re
import shutil
import signal
import subprocess
import tempfile
from pathlib import Path

from lab.clusters.cib_file import cib_file
from lab.clusters.imported_pair import ImportedPair
from lab.harness import expect, main, wait_for
from tools.doc_links import ROOT

PATIENCE = 60
ROUTER = """primitive ip ocf:systole:IPaddr2 params ip=192.0.2.1 op monitor interval=10s
primitive check ocf:systole:vrrp-track params name=up script=/bin/true op monitor interval=1s
clone checks check
primitive notify ocf:systole:vrrp-notify params name=ready fault_attributes=up interfaces=eth0
clone notifiers notify meta promotable=true
location prefers ip 100: n1
location needs-up ip rule -inf: not_defined up or up eq 0
location needs-ready ip rule -inf: not_defined ready or ready eq 0
property stonith-enabled=false
"""


class LoneTracker:
    """The agent without a cluster. Its calls of attrd_updater and vrrp-notify are recorded."""

    def __init__(self, folder):
        self.folder, self.calls = Path(folder), Path(folder, "calls")
        shutil.copy(ROOT / "agents/vrrp/vrrp-track", folder)
        for name in ("attrd_updater", "vrrp-notify"):
            (self.folder / name).write_text(f'#!/bin/sh\nprintf "%s\\n" "$*" >>{self.calls}\n')
            (self.folder / name).chmod(0o755)
        (self.folder / "systole-vrrp").write_text(f'#!/bin/sh\n[ "$*" = "placed up" ] && [ -e {folder}/placed ]\n')
        (self.folder / "systole-vrrp").chmod(0o755)

    def act(self, action, code=0, **parameters):
        self.calls.write_text("")
        own = {f"OCF_RESKEY_{key}": str(value) for key, value in {"name": "up", **parameters}.items()}
        own |= {"HA_RSCTMP": str(self.folder), "PATH": f"{self.folder}:{os.environ['PATH']}"}
        done = subprocess.run([self.folder / "vrrp-track", action], env=own, capture_output=True, timeout=PATIENCE, check=False)
        expect(done.returncode == code, done)
        return self.calls.read_text().splitlines()

    def expect(self, action, calls, **parameters):
        expect((made := self.act(action, **parameters)) == calls, f"{action} {parameters}: {made}")


@contextlib.contextmanager
def lone_tracker():
    with tempfile.TemporaryDirectory() as folder:
        yield LoneTracker(folder)


def runs_and_value(script, operation_seconds):
    with lone_tracker() as tracker:
        told = tracker.act("start", script=f"cd {tracker.folder}; echo >>runs; {script}", timeout=2,
                           CRM_meta_timeout=operation_seconds * 1000)
        return (tracker.folder / "runs").read_text().count("\n"), told[0].removeprefix("tracked up ")


def agent(suite):
    broken = "echo first; echo 'no answer' >&2; echo; exit 3"
    reason = "-p -n up-reason -U the script exited with 3: no answer"
    with suite.step("the notifiers hear of a change before the cluster, and the reason comes last"), lone_tracker() as tracker:
        tracker.expect("start", ["tracked up 1", "-n up -U 1"], script="true")
        tracker.expect("monitor", ["-n up -U 1"], script=broken, fall=2)
        tracker.expect("monitor", ["tracked up 0", "-n up -U 0", reason], script=broken, fall=2)
        tracker.expect("monitor", ["-n up -U 0", reason], script="date; false")
        tracker.expect("monitor", ["tracked up 1", "-n up -U 1", "-n up-reason -D"], script="true")
    with suite.step("a reload keeps the verdict, also one that release 0.3.0 has stored"), lone_tracker() as tracker:
        (tracker.folder / "vrrp-track-default").write_text("1 1\n")
        tracker.expect("reload-agent", ["tracked up 1", "-n up -U 1"], script=broken, init_fail="true")
        tracker.expect("monitor", ["-n up -U 1"], script=broken, fall=2)
        tracker.act("monitor", script=broken, fall=2)
        tracker.expect("reload-agent", ["-n up -U 0", reason], script="true")
        tracker.expect("stop", ["tracked up ", "-n up -D", "-n up-reason -D"], script="true")
    with suite.step("a restart keeps the verdict, unless a probe or another stop comes first"), lone_tracker() as tracker:
        (placed := tracker.folder / "placed").touch()
        tracker.act("start", script=broken)
        tracker.expect("stop", [], script=broken)
        expect("-n up -U 1" not in (told := tracker.act("start", script="true", rise=2)), told)
        expect("-n up -U 1" in (told := tracker.act("monitor", script="true", rise=2)), told)
        tracker.expect("stop", [], script="true")
        tracker.expect("monitor", ["tracked up ", "-n up -D"], code=7, script="true")
        tracker.expect("start", ["tracked up 0", "-n up -U 0"], script="true", init_fail="true")
        tracker.expect("stop", [], script="true")
        placed.unlink()
        tracker.expect("stop", ["tracked up ", "-n up -D"], script="true")
        tracker.expect("start", ["tracked up 1", "-n up -U 1"], script="true")
    with suite.step("a reload applies a file's new weight at once"), lone_tracker() as tracker:
        (path := tracker.folder / "number").write_text("2\n")
        tracker.expect("start", ["tracked up 274", "-n up -U 274"], file=path, weight=10)
        tracker.expect("reload-agent", ["tracked up 234", "-n up -U 234", "-p -n up-reason -U the file holds 2"], file=path,
                       weight=-10)
    with suite.step("the last words are short and plain"):
        for script, words in ((r"printf '\033[31mred\033[0m\ta\377b $(id) *'; false", "exited with 1: red ab $(id) *"),
                              ("printf 'x%.0s' {1..5000}; false", "exited with 1: " + "x" * 200), ("exit 9", "exited with 9"),
                              ("echo waiting; sleep 30", "timed out: waiting")):
            with lone_tracker() as tracker:
                told = tracker.act("start", script=script, timeout=2 if "sleep" in script else PATIENCE)[-1]
                expect(told == f"-p -n up-reason -U the script {words}", told)
    with suite.step("a script whose time ran out in a pause gets one more run, and no other script does"):
        pause = "kill -STOP $PPID; sleep 3; kill -CONT $PPID; sleep 30"  # Its parent keeps the time.
        once = f"[ $(wc -l <runs) = 2 ] || {{ {pause}; }}"
        for script, operation, wanted in ((once, 30, (2, "1")), (pause, 30, (2, "0")), (once, 8, (1, "0"))):
            expect((seen := runs_and_value(script, operation)) == wanted, f"{script} in {operation} s: {seen}")
        for script in ("sleep 30", "trap '' TERM; sleep 30", "exit 124"):  # A stall of this machine is a pause too.
            expect(any(runs_and_value(script, 30) == (1, "0") for _ in range(3)), f"{script} ran twice, or passed")
    with suite.step("a service that the script starts holds nothing up, and can go on writing"), lone_tracker() as tracker:
        service = f"until [ -e {tracker.folder}/go ]; do sleep 0.1; done; seq 100000 && touch {tracker.folder}/done"
        try:
            tracker.expect("start", ["tracked up 1", "-n up -U 1"], script=f"({service}) & echo $! >{tracker.folder}/pid")
            (tracker.folder / "go").touch()
            wait_for((tracker.folder / "done").exists, PATIENCE, "the service's end")
        finally:
            with contextlib.suppress(ProcessLookupError):
                os.kill(int((tracker.folder / "pid").read_text()), signal.SIGKILL)


def answers_on_file(suite):
    back, listened = "ip +moves +n2 -> n1", "notify sets ready to 1 on n1, after it has listened"
    with cib_file() as cib:
        def conditions():
            return [tuple(each.values()) for each in json.loads(cib.run("crm", "status", "json")).get("vrrp", [])]
        with suite.step("what-if gives the address to a node that returns or leaves standby, after its listening"):
            cib.load(ROUTER)
            cib.simulate("--node-up", "n2", "--node-down", "n1")
            for name in ("up", "ready"):
                cib.publish("n2", name, "1")
            cib.simulate()
            cib.run("crm", "whatif", "n1 returns", says=[back, listened])
            cib.run("crm", "node", "standby", "n1")
            cib.simulate("--node-up", "n1")
            cib.run("crm", "whatif", "n1 online", says=[back, listened])
        with suite.step("a node that listens is shown, and can take over"):
            cib.run("crm", "node", "online", "n1")
            cib.simulate()
            cib.publish("n1", "ready", "0")
            expect(conditions() == [("n1", "notify", "listening", "the node attribute up must be set first")], conditions())
            cib.publish("n1", "up", "1")
            cib.run("crm", "status", says=[r"n1 is listening for another MASTER \(notify\)\n"])
            cib.run("crm", "explain", "ip", says=["if notify has finished listening on n1, it is on n1"])
            cib.run("crm", "whatif", "n2 dies", says=[back])
            expect(not re.search(r"n2 dies.*\bip\b", said := cib.run("crm", "whatif", "--all-single")), said)
            expect("WARNING" not in (said := cib.call("crm", "node", "standby", "n2").stderr), said)
            cib.run("crm", "node", "online", "n2")
        with suite.step("a node whose link has failed is in FAULT, and cannot take over"):
            cib.publish("n1", "ready-reason", "eth0 has no carrier")
            expect(conditions() == [("n1", "notify", "fault", "eth0 has no carrier")], conditions())
            said = cib.run("crm", "explain", "ip",
                           says=["in FAULT: eth0 has no carrier", "interfaces that notify watches are up on n1"])
            expect("configure delete needs" not in said, said)
            cib.run("crm", "whatif", "n2 dies", says=["ip +stops"])
            cib.run("crm", "whatif", "--all-single", says=[r"n2 dies.*\bip\b"])
        with suite.step("a notifier that stops takes the address with it"):
            cib.run("crm", "whatif", "notify fails for good on n2", says=["ip +stops"])


def imported_pair(suite):
    with suite.laboratory(2, two_node=True) as lab:
        if lab.loopback:
            return suite.skip("imported_pair", "the nodes have no namespaces of their own")
        pair, words = ImportedPair(lab), "the script exited with 3: service: connection refused"
        with suite.step("health names an import of release 0.3.0, until it is imported again"):
            pair.load()
            pair.convert()
        with suite.step("a changed tracker or notifier moves nothing and runs no script"):
            before = pair.disturbances()
            pair.shell("crm -w resource param service set script 'sleep 0.5; /srv/check service' && "
                       "crm -w resource param link-eth0 set fall 2 && crm -w resource param notify-DB set notify_stop /bin/true")
            expect(pair.disturbances() == before, pair.disturbances())
        with suite.step("a failed weighted script is a note"):
            pair.shell("touch /srv/proxy-broken")
            found = wait_for(lambda: [each for each in pair.findings("vrrp-fault").values() if "refused" in each["text"]], PATIENCE,
                             "it")
            expect([(each["grade"], each["object"]) for each in found] == [("note", "proxy")], found)
            pair.shell("crm cluster health --skip=host --ignore=fencing-disabled; code=$?; rm /srv/proxy-broken; exit $code")
        with suite.step("status, health and explain show both nodes in FAULT, with the script's exit code and last words"):
            for node in lab.names:
                lab.write(node, "/srv/service-broken", "")
            pair.wait_holders(DB="")
            wait_for(lambda: all(f"{node} is in FAULT (service): {words}" in pair.cluster.text("n1") for node in lab.names),
                     PATIENCE, "FAULT in the status", 0.2, lambda: pair.cluster.text("n1"))
            fault, outages = pair.findings("vrrp-fault")["service"], pair.findings("not-running")
            expect(fault["grade"] == "wrong" and words in fault["text"], fault)
            expect(outages["ip-10.77.0.100"]["follows"] == "resource/vrrp-fault/service", outages)
            said = pair.shell("crm explain DB")
            expect(words in said and "what service checks is repaired on n1" in said and "configure delete" not in said, said)
        with suite.step("the repaired node is BACKUP before it is MASTER, and the other still fails health"):
            pair.shell("rm /srv/service-broken")
            wait_for(lambda: pair.scripts("n1", "DB")[-3:] == ["FAULT", "BACKUP", "MASTER"], PATIENCE, "its scripts",
                     last=pair.log.read_text)
            pair.wait_holders(DB="n1")
            done = pair.cluster.crm("n1", "cluster", "health", "--skip=host", "--ignore=fencing-disabled", check=False)
            expect(done.returncode == 1 and "n2 is in FAULT" in done.stdout and "n1 is in FAULT" not in done.stdout, done)
        with suite.step("health fails while a notifier waits for an attribute that no tracker sets"):
            pair.shell("crm -w resource param notify-GATE set fault_attributes track-gone")
            expect(pair.findings("vrrp-fault")["notify-GATE:track-gone"]["grade"] == "wrong", pair.findings("vrrp-fault"))
        with suite.step("the check before a stop of the notifier names the address"):
            done = pair.cluster.crm("n1", "resource", "stop", "notify-DB-clone")
            expect("ip-10.77.0.100 will be stopped" in done.stderr, done)
            pair.wait_holders(DB="")
            return None


if __name__ == "__main__":
    main("trackers", agent, answers_on_file, imported_pair)

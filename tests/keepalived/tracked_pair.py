"""An imported pair with the tracker chk. Its script is slow on n1, the preferred node, so that a missing verdict would show."""
import contextlib
import json

from lab.clusters.imported import ADDRESS, PATIENCE, import_and_start, wait_holder
from lab.harness import expect, wait_for

SCRIPT = "vrrp_script chk {{\nscript /srv/check\ninterval 1\ntimeout 20\n{}\n}}\n"
INSTANCE = """vrrp_instance site {{
    state BACKUP
    interface eth0
    virtual_router_id 7
    priority {priority}
    virtual_ipaddress {{
        10.77.0.100/24
        10.77.0.101/24
        10.77.0.102/24
    }}
    {more}
}}
"""


class TrackedPair:
    FILES = "keepalived /srv/n1.conf /srv/n2.conf --nodes n1,n2"

    def __init__(self, lab):
        self.lab, self.cluster = lab, import_and_start(lab, *self.FILES.split())

    def shell(self, line):
        return self.lab.exec("n1", "bash", "-ec", line, check=True, timeout=PATIENCE).stdout

    def fail(self, node):
        self.lab.write(node, "/srv/broken", "")
        wait_for(lambda: "(chk): the script exited" in self.cluster.text("n1"), PATIENCE, "the failed check", 0.2)

    def rests_on(self, node):
        """A node that listens without a reason, or a timer, may still move the address."""
        def is_calm():
            self.cluster.idle("n1")
            conditions = json.loads(self.shell("crm status json")).get("vrrp", [])
            return all(each["reason"] or each["state"] != "listening" for each in conditions)
        wait_holder(self.cluster, node)
        wait_for(is_calm, PATIENCE, "the end of listening", 0.3, lambda: self.cluster.text("n1"))
        self.cluster.idle("n1")
        expect(self.cluster.holders(ADDRESS) == [node], self.cluster.text("n1"))

    def stops(self):
        return sum(self.lab.log(node).count(f"stop of ip-{ADDRESS}") for node in self.lab.names)

    def predicted_holder(self, command):
        """The command changes a copy of the CIB, on which what-if works out an event that changes nothing."""
        self.shell(f"cibadmin -Q >/srv/copy.xml; CIB_file=/srv/copy.xml {command.replace(' -w', '')}")
        answer = json.loads(self.shell("crm whatif -x /srv/copy.xml --output-as=json quorum regained"))
        return next(each["after"] for each in answer["service"] if each["id"] == f"ip-{ADDRESS}")

    def do(self, command, holder, predicts=True):
        """If the holder is the same as before, the address must not have left it for a moment."""
        before, stops = self.cluster.holders(ADDRESS), self.stops()
        if predicts and "restart" not in command:  # A restart needs a running cluster.
            expect((said := self.predicted_holder(command)) == holder, f"after {command}, what-if expects {said}")
        self.shell(command)
        self.rests_on(holder)
        expect((self.stops() == stops) == (before == [holder]), f"{command}: {self.stops() - stops} stops of the address")

    def findings(self, kind):
        said = self.cluster.crm("n1", "cluster", "health", "--skip=host,failover", "--output-as=json", check=False).stdout
        return [each for each in json.loads(said)["findings"] if each["kind"] == kind]

    def stopped_tracker(self):
        """What health holds against the tracker for not running."""
        return "".join(each["text"] for each in self.findings("vrrp-fault")
                       if (each["object"], each["grade"]) == ("chk:stopped", "wrong"))


@contextlib.contextmanager
def tracked_pair(suite, tracker, more="", head=None):
    """`tracker` goes into the block vrrp_script, and `more` into the instance. `head` defines another kind of tracker."""
    with suite.laboratory(2, start=False) as lab:
        with suite.step(f"a pair starts with {' '.join(f'{tracker} {more}'.split()) or 'a plain tracker'}"):
            for node, priority, seconds in (("n1", 150, 1), ("n2", 100, 0)):
                lab.write(node, "/srv/check", f"#!/bin/sh\nsleep {seconds}\n[ ! -e /srv/broken ]\n", 0o755)
                own = more if head else more + "\ntrack_script {\nchk\n}"
                text = (head or SCRIPT.format(tracker)) + INSTANCE.format(priority=priority, more=own)
                lab.write("n1", f"/srv/{node}.conf", text)
            pair = TrackedPair(lab)
            if "nopreempt" in more:  # n2 has its verdict first.
                pair.shell("crm -w node standby n2; crm node online n2")
            pair.rests_on("n1")
        yield pair

"""A keepalived pair as the import of release 0.3.0 wrote it, with scripts that the test controls."""
import json
import re
from pathlib import Path
from xml.etree import ElementTree

from lab import files
from lab.harness import Cluster, expect, wait_for
from lab.paths import TESTS

PATIENCE = 90
CONFIGURATION = TESTS / "fixtures/7153e374/keepalived-import.crm"
ADDRESSES = {"DB": "10.77.0.100", "WEB": "10.77.0.101", "GATE": "10.77.0.102"}
CHECK = '#!/bin/sh\n[ ! -e "/srv/$1-broken" ] || { echo "$1: connection refused" >&2; exit 3; }\n'
NOTIFY = '#!/bin/sh\necho "$(uname -n) $*" >>/run/lab/notified\n'


class ImportedPair:
    def __init__(self, lab):
        self.lab, self.cluster, self.log = lab, Cluster(lab, 0.2), Path(lab.shared("notified"))

    def load(self):
        """Afterwards WEB, which has nopreempt, is on the node that it does not prefer."""
        files.write(str(self.log), "", 0o666)
        for node in self.lab.names:
            self.lab.write(node, "/srv/check", CHECK, 0o755)
            self.lab.write(node, "/srv/notify", NOTIFY, 0o755)
        self.cluster.wait_online(*self.lab.names, seconds=PATIENCE)
        self.cluster.load("n1", CONFIGURATION.read_text(), "location away WEB -inf: n1")
        self.wait_holders(DB="n1", WEB="n2", GATE="n1")
        self.shell("crm configure delete away")

    def shell(self, line):
        return self.lab.exec("n1", "bash", "-c", line, check=True, timeout=5 * PATIENCE).stdout

    def wait_holders(self, **wanted):
        wait_for(lambda: all(self.cluster.holders(ADDRESSES[group]) == node.split() for group, node in wanted.items()),
                 PATIENCE, f"the addresses at {wanted}", 0.2, lambda: self.cluster.text("n1"))
        self.cluster.idle("n1")

    def scripts(self, node, name):
        return [words[3] for words in map(str.split, self.log.read_text().splitlines()) if (words[0], words[2]) == (node, name)]

    def disturbances(self):
        """This changes when an address is stopped or started, and when a script runs."""
        self.cluster.idle("n1")
        status = ElementTree.fromstring(self.shell("cibadmin -Q -o status"))
        return self.log.read_text(), sorted((op.get("on_node"), op.get("id"), op.get("call-id")) for op in status.iter("lrm_rsc_op")
                                            if re.fullmatch(r"ip-.*_last_0", op.get("id")))

    def findings(self, kind):
        said = self.cluster.crm("n1", "cluster", "health", "--skip=host,failover", "--output-as=json", check=False).stdout
        return {each["object"]: each for each in json.loads(said)["findings"] if each["kind"] == kind}

    def convert(self):
        """Imports the file again, as health advises."""
        wait_for(lambda: self.scripts("n1", "DB")[-1] == "MASTER", PATIENCE, "the script for MASTER")
        found = self.findings("outdated-import")
        expect({group: each["grade"] for group, each in found.items()} == dict.fromkeys(ADDRESSES, "wrong"), found)
        self.lab.write("n1", "/srv/keepalived.conf", CONFIGURATION.with_suffix(".conf").read_text())
        for command in ("crm import keepalived FILE... --nodes NODE,NODE >cluster.crm", "crm configure load update cluster.crm"):
            expect(command in found["DB"]["remedy"], found)
            self.shell("cd /srv && " + command.replace("FILE...", "keepalived.conf").replace("NODE,NODE", "n1,n2"))
        self.cluster.idle("n1")
        wait_for(lambda: "listening" not in self.cluster.text("n1"), PATIENCE, "the end of listening", 0.2)
        self.wait_holders(DB="n1", GATE="n1")
        expect(not self.findings("outdated-import"), self.findings("outdated-import"))
        expect(not self.cluster.view("n1").failures, self.cluster.text("n1"))

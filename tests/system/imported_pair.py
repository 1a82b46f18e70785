"""A keepalived pair as the import of release 0.3.0 wrote it, with scripts that the test controls."""
import json
import re
from pathlib import Path
from xml.etree import ElementTree

from harness import Cluster, expect, wait_for
from lab import files

PATIENCE = 90
CONFIGURATION = Path(__file__).resolve().parents[1] / "fixtures/7153e374/keepalived-import.crm"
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

    def commands(self, before):
        """The command lines that health's remedies have after these words, once each router has one."""
        def offered():
            remedies = [each["remedy"] for each in self.findings("outdated-import").values()]
            return len(remedies) == len(ADDRESSES) and all(before in each for each in remedies) and remedies
        return [each.partition(before)[2]
                for each in wait_for(offered, PATIENCE, before, 0.2, lambda: self.findings("outdated-import"))]

    def convert(self):
        """Pastes the commands of health."""
        wait_for(lambda: self.scripts("n1", "DB")[-1] == "MASTER", PATIENCE, "the script for MASTER")
        before = self.disturbances()
        for words in ("Ask health for the second after this one: ", "the second and last step is: "):
            for line in self.commands(words):
                self.shell(line)
        wait_for(lambda: "listening" not in self.cluster.text("n1"), PATIENCE, "the end of listening", 0.2)
        expect((after := self.disturbances()) == before, f"before: {before}\nafter: {after}")
        expect(not self.findings("outdated-import"), self.findings("outdated-import"))
        expect(not self.cluster.view("n1").failures, self.cluster.text("n1"))

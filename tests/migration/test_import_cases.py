#!/usr/bin/env python3
"""`crm import` on the files in cases/: the text follows each case's rules, loads, and places the resources.

In a case's file `expect`, "+ REGEX" must match the text and "- REGEX" must not, after quotes and continuations are removed.
"""
import itertools
import pathlib
import re
import subprocess
import tempfile

from lab.harness import expect, main
from lab.paths import TESTS
from offline import load, tool

CASES = TESTS / "migration" / "cases"
INPUTS = ("keepalived.conf", "ha.cf", "haresources", "authkeys", "cluster.conf")
# Where a resource starts when all nodes are up; None: nowhere.
PLACES = {"active-active": {"postfix": "east", "named": "west"}, "drbd-continued": {"ip-192.0.2.20": "store1"},
          "fenced-database": {"mysqld": "db2", "fence-db2": "db1"}, "web-on-nfs": {"httpd": "web1.example.org"},
          "director-ipfail": {"director": "lb1"}, "two-node-ipmi": {"daemon": "web2"}, "nested-restricted": {"SQL-Server": None},
          "two-instances-unicast": {"ip-192.0.2.120": "a", "ip-203.0.113.120": "b"}, "tracked-proxy": {"ip-192.0.2.100": "a"},
          "director-old-words": {"ip-192.0.2.110": "a"}, "gateway-sync-group": {"ip-203.0.113.2": "a", "ip-198.51.100.1": "a"}}


def check_rules(case, text):
    plain = re.sub(r"""["']""", "", re.sub(r" \\\n +", " ", text))
    for rule in (case / "expect").read_text().splitlines():
        if rule and not rule.startswith("#"):
            expect(bool(re.search(rule[2:], plain, re.MULTILINE)) == rule.startswith("+"), f"{rule}\n{plain}")


def load_without_problems(text, directory):
    cib, said = load(text, directory, "--force")
    harmless = "unclean|heartbeat:drbddisk is not installed|alert_mail|--force"
    problems = [line for line in said.splitlines() if not re.search(harmless, line)]
    expect(not problems, "\n".join(problems))
    return cib


def every_case(suite):
    for case in sorted(CASES.glob("*/*")):
        with suite.step(f"{case.parent.name}/{case.name}"), tempfile.TemporaryDirectory() as directory:
            command = ["crm", "import", case.parent.name, *(case / name for name in INPUTS if (case / name).exists())]
            check_rules(case, tool(*command).stdout)
            nodes = ["--nodes", "a,b"] if case.parent.name == "keepalived" else []
            text = tool(*command, *nodes, "--corosync-conf", f"{directory}/corosync.conf").stdout
            cib = load_without_problems(text, pathlib.Path(directory))
            names = re.findall(r"^node (\S+)", text, re.MULTILINE)
            expect(re.findall(r"\tname: (\S+)", pathlib.Path(directory, "corosync.conf").read_text()) == names, "other nodes")
            tool("crm_simulate", "-x", cib, "-O", cib, *(f"--node-up={name}" for name in names))
            for name, notifier in itertools.product(names, re.findall(r"params name=(vrrp-\S+)", text)):
                tool("crm_attribute", "-N", name, "-l", "reboot", "-n", notifier, "-v", "1", CIB_file=str(cib))
            plan = tool("crm_simulate", "-x", cib, "-R", "-q", "true").stdout
            starts = dict(re.findall(r"\* Start +(\S+) +\( *(\S+) *\)", plan))
            for resource, node in PLACES.get(case.name, {}).items():
                expect(starts.get(resource) == node, f"{resource} does not start on {node}:\n{plan}")


if __name__ == "__main__":
    subprocess.run([TESTS / "testbeds" / "install-packages", "resource-agents", "fence-agents", "cluster-glue"], check=True)
    main("import-cases", every_case)

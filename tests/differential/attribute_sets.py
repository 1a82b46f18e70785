#!/usr/bin/env python3
"""Draws CIBs whose attribute sets contradict each other, and checks that the import keeps the values of Debian's Pacemaker.

For each seed, both programs must start the same resources with the same parameters and timeouts, and the cluster that Pacemaker has
brought to rest must rest under Systole. The references that the import refuses are deleted as it advises, for Systole only.
"""
import argparse
import copy
import itertools
import os
import pathlib
import random
import re
import subprocess
import sys
import tempfile
import xml.etree.ElementTree as ET

from documents import text_of
from lab.client import binaries
from lab.packages import unpacked
from main import seed_list
from programs import Ours, Reference

EMPTY = """<cib crm_feature_set="3.16.1" validate-with="pacemaker-3.9" admin_epoch="0" epoch="1" num_updates="0"
have-quorum="1" dc-uuid="1">
<configuration><crm_config><cluster_property_set id="fencing"><nvpair id="no-fencing" name="stonith-enabled" value="false"/>
</cluster_property_set></crm_config><nodes><node id="1" uname="n1"/></nodes><resources/><constraints/><rsc_defaults/><op_defaults/>
</configuration>
<status><node_state id="1" uname="n1" in_ccm="true" crmd="online" join="member" expected="member"/></status></cib>"""
DUMMY = {"class": "ocf", "provider": "heartbeat", "type": "Dummy"}
SCORES = [None] * 6 + ["0", "1", "1", "2", "-1", "INFINITY", "INFINITY", "-INFINITY"]
# Each kind of set: its element, and the values of each name.
KINDS = {"parameters": ("instance_attributes", {"fake": "abcd", "state": ["/run/a", "/run/b"]}),
         "meta": ("meta_attributes", {"target-role": ["Started", "Started", "Stopped"]}),
         "operation": ("meta_attributes", {"timeout": ["31s", "32s", "33s"]}),
         "check": ("instance_attributes", {"OCF_CHECK_LEVEL": ["0", "10", "20"]}),
         "node": ("instance_attributes", {"site": "ab"}),
         "utilization": ("utilization", {"cpu": "1234"}),
         "properties": ("cluster_property_set", {"batch-limit": "1234"})}
COMPARED = ("fake", "state", "OCF_CHECK_LEVEL", "CRM_meta_timeout")


class Drawing:
    def __init__(self, seed):
        self.random, self.numbers, self.shared = random.Random(seed), itertools.count(), {kind: [] for kind in KINDS}
        self.cib = ET.fromstring(EMPTY)
        for path, kind in (("crm_config", "properties"), ("nodes/node", "node"), ("nodes/node", "utilization"),
                           ("rsc_defaults", "meta"), ("op_defaults", "operation")):
            self.add_sets(self.cib.find(f"configuration/{path}"), kind)
        resources = self.cib.find("configuration/resources")
        self.template = self.add_resource(resources, "template", DUMMY).get("id")
        for container in (None, None, None, None, "group", "clone"):
            self.add_primitive(self.add_resource(resources, container, {}) if container else resources)
        self.add_sets(self.add_primitive(resources), "utilization")
        ET.SubElement(self.cib.find(".//cluster_property_set"), "nvpair", id="strategy",
                      name="placement-strategy", value="utilization")
        location = self.add(self.cib.find(".//constraints"), "rsc_location", rsc=self.add_primitive(resources).get("id"))
        self.add(self.add(location, "rule", score="-INFINITY"), "expression", attribute="site", operation="eq", value="b")

    def add(self, parent, tag, attributes=None, **more):
        return ET.SubElement(parent, tag, {"id": f"x{next(self.numbers)}", **(attributes or {}), **more})

    def add_rule(self, parent, kind):
        rule = self.add(parent, "rule", score="0")
        if kind == "parameters" and self.random.random() < 0.5:
            self.add(rule, "expression", attribute="#uname", operation="eq", value=self.random.choice(["n1", "n2"]))
        else:
            self.add(rule, "date_expression", operation="gt", start=self.random.choice(["2001-01-01", "2091-01-01"]))

    def add_sets(self, owner, kind):
        tag, names = KINDS[kind]
        earlier = list(self.shared[kind])
        for _ in range(self.random.choice([0, 1, 2, 2, 3, 4])):
            if earlier and self.random.random() < 0.35:
                ET.SubElement(owner, tag, {"id-ref": earlier.pop(self.random.randrange(len(earlier)))})
                continue
            score = self.random.choice(SCORES)
            new = self.add(owner, tag, {"score": score} if score else {})
            self.shared[kind].append(new.get("id"))
            if self.random.random() < 0.3:
                self.add_rule(new, kind)
            for name in self.random.sample(sorted(names), self.random.randint(1, len(names))):
                self.add(new, "nvpair", name=name, value=self.random.choice(names[name]))

    def add_resource(self, parent, tag, attributes):
        resource = self.add(parent, tag, attributes)
        self.add_sets(resource, "parameters")
        self.add_sets(resource, "meta")
        return resource

    def add_primitive(self, parent):
        primitive = self.add_resource(parent, "primitive", self.random.choice([DUMMY, {"template": self.template}]))
        monitor = self.add(ET.SubElement(primitive, "operations"), "op", name="monitor", interval="10s")
        self.add_sets(monitor, "operation")
        self.add_sets(monitor, "check")
        return primitive


def run_import(cib):
    """The CIB with the configuration that `crm import pacemaker` makes of it, outside maintenance mode, and what crm printed."""
    with tempfile.TemporaryDirectory(prefix="systole-sets-") as directory:
        source, target = pathlib.Path(directory, "pacemaker.xml"), pathlib.Path(directory, "systole.xml")
        source.write_text(text_of(cib))
        target.write_text(EMPTY)
        printed = ""
        for command in (["import", "pacemaker", source], ["configure", "property", "maintenance-mode=false"]):
            done = subprocess.run([f"{binaries()}/crm", "-F", *command], env={**os.environ, "CIB_file": str(target)},
                                  capture_output=True, text=True, check=False)
            printed += done.stdout + done.stderr
            if done.returncode:
                raise RuntimeError(printed)
        result = copy.deepcopy(cib)
        result[0] = ET.parse(target).find("configuration")
        return result, printed


def imported(cib):
    """The result for a user who follows the import's advice. A missing or a false refusal then leads to other values."""
    result, printed = run_import(cib)
    ignored = re.findall(r"ignores the reference to (\w+) in (\w+)", printed)
    if not ignored:
        return result
    advised = copy.deepcopy(cib)
    for target, owner in ignored:
        parent = advised.find(f"configuration//*[@id='{owner}']")
        parent.remove(parent.find(f"*[@id-ref='{target}']"))
    return run_import(advised)[0]


def actions(program, cib):
    graph = ET.fromstring(program.graph(text_of(cib)))
    found = {(op.get("operation_key").replace(":0", ""), *(op.find("attributes").get(name) for name in COMPARED))
             for op in graph.iterfind("synapse/action_set/rsc_op") if not op.get("operation_key").endswith("_monitor_0")}
    return found | {("batch-limit", graph.get("batch-limit", "0"))}


def differences(cib, ours, reference):
    """What differs with the import, and whether anything would have differed without it."""
    if reference.version.startswith("Pacemaker 3."):  # The import tells the release by the feature set that its DC writes.
        cib.set("crm_feature_set", "3.20.0")
    expected, rested = actions(reference, cib), reference.simulate(cib, "--simulate")
    found = [f"at the first start: {each}" for each in actions(ours, imported(cib)) ^ expected]
    found += [f"at rest: {each}" for each in actions(ours, imported(rested)) ^ actions(reference, rested)]
    return found, actions(ours, cib) != expected


def main():
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("seeds", nargs="?", type=seed_list, default="1-600", help="a list such as 7,20-30 (default: 1-600)")
    seeds, failed, needed = parser.parse_args().seeds, 0, 0
    ours, reference = Ours(binaries()), Reference(unpacked("pacemaker"), reuse=True)
    for seed in seeds:
        found, differs_without = differences(Drawing(seed).cib, ours, reference)
        print("".join(f"seed {seed}: {line}\n" for line in sorted(found)), end="", flush=True)
        failed, needed = failed + bool(found), needed + differs_without
    reference.kept.report()
    print(f"Without the import, {needed} of {len(seeds)} CIBs would get other values.")
    print(f"{len(seeds) - failed} passed, {failed} failed, 0 skipped")
    return 1 if failed else 0


if __name__ == "__main__":
    sys.exit(main())

#!/usr/bin/env python3
"""Our scheduler beside Pacemaker's, on documents that nobody has published.

    tests/scheduler_peer.py --peer /usr/sbin/crm_simulate --suite FOLDER [--first 1] [--count 500] [--keep FOLDER]

Each document is one of the suite's with one to three things changed: an option, a score, a node's state, a result in
the history, a constraint more or less. Both programs are run, and what they say is compared with the suite's
compare.py, by meaning, on the levels on which they agree about the case as published. The same number gives the same
document. The peer has to be Pacemaker 3.x or another build of Systole; without one, nothing is run, and that is said.

Exit status: 0 if both agree on all documents, 1 if not, 2 if nothing could be compared.
"""
import argparse
import concurrent.futures
import functools
import importlib.util
import json
import os
import pathlib
import random
import re
import shutil
import subprocess
import sys
import tempfile
import xml.etree.ElementTree as ET

ROOT = pathlib.Path(__file__).resolve().parent.parent
LEVELS = ("L1", "L2", "L3", "L4")

OPTIONS = {
    "no-quorum-policy": "stop freeze ignore demote fence", "fencing-enabled": "true false",
    "symmetric-cluster": "true false", "maintenance-mode": "true", "stop-all-resources": "true",
    "stop-removed-resources": "false", "cancel-removed-actions": "false", "start-failure-is-fatal": "false",
    "enable-startup-probes": "false", "startup-fencing": "false", "concurrent-fencing": "true false",
    "placement-strategy": "default utilization minimal balanced", "fencing-action": "reboot off",
    "node-health-strategy": "migrate-on-red only-green progressive", "shutdown-lock": "true",
    "priority-fencing-delay": "10",
}
# What the suite's options are called in the releases that there are.
OLDER_NAMES = {
    "fencing-enabled": "stonith-enabled", "fencing-action": "stonith-action", "fencing-timeout": "stonith-timeout",
    "stop-removed-resources": "stop-orphan-resources", "cancel-removed-actions": "stop-orphan-actions",
}
META = {
    "target-role": "Started Stopped Promoted Unpromoted", "is-managed": "true false", "maintenance": "true",
    "resource-stickiness": "0 1 100 INFINITY -1", "migration-threshold": "1 2", "failure-timeout": "10 1h",
    "multiple-active": "stop_start stop_only block stop_unexpected", "allow-migrate": "true false",
    "priority": "0 5 -5 INFINITY", "requires": "nothing quorum fencing unfencing", "critical": "false",
}
CLONE_META = {
    "interleave": "true false", "ordered": "true false", "notify": "true false", "clone-max": "0 1 2 3",
    "clone-node-max": "1 2", "clone-min": "1 2", "globally-unique": "true false", "promoted-max": "0 1 2",
}
SCORES = ("INFINITY", "-INFINITY", "100", "-100", "1")
NODE_STATES = (("true", "online", "member", "member"), ("false", "offline", "down", "member"),
               ("false", "offline", "down", "down"))


class Mutator:
    """Changes a CIB, each time in the same way for the same number."""

    def __init__(self, root, rng):
        self.root, self.rng = root, rng
        self.parents = {child: parent for parent in root.iter() for child in parent}

    def mutate(self):
        kinds = (self.option, self.meta, self.meta, self.node, self.state, self.result, self.result, self.constraint,
                 self.new_constraint, self.utilization)
        return next((said for said in (self.rng.choice(kinds)() for _ in range(20)) if said), "nothing")

    def any(self, path):
        found = self.root.findall(path)
        return self.rng.choice(found) if found else None

    def resources(self):
        """What a constraint can name: nothing inside of clones and bundles."""
        inside = {"clone", "bundle"}
        return [r for r in self.root.iter() if r.tag in ("primitive", "group", "clone", "bundle")
                and self.parents[r].tag in ("resources", "group")
                and self.parents.get(self.parents[r], r).tag not in inside]

    def put(self, owner, tag, name, value):
        block = owner.find(tag)
        if block is None or block.get("id-ref"):
            block = ET.Element(tag, id=f"{owner.get('id')}-{tag}-new")
            owner.insert(0, block)
        pair = next((p for p in block if p.get("name") == name), None)
        if pair is None:
            pair = ET.SubElement(block, "nvpair", id=f"{block.get('id')}-{len(block)}", name=name)
        pair.set("value", value)
        return f"{owner.get('id')} {name}={value}"

    def from_table(self, table):
        name = self.rng.choice(sorted(table))
        return name, self.rng.choice(table[name].split())

    def option(self):
        config = self.root.find("configuration/crm_config")
        return self.put(config, "cluster_property_set", *self.from_table(OPTIONS)) if config is not None else None

    def meta(self):
        resources = self.resources()
        if not resources:
            return None
        resource = self.rng.choice(resources)
        table = CLONE_META if resource.tag == "clone" and self.rng.random() < 0.7 else META
        return self.put(resource, "meta_attributes", *self.from_table(table))

    def node(self):
        node = self.any("configuration/nodes/node")
        change = self.rng.choice((("standby", "true"), ("maintenance", "true"), ("#health-cpu", "red")))
        return self.put(node, "instance_attributes", *change) if node is not None else None

    def state(self):
        node = self.any("status/node_state")
        if node is None:
            return None
        values = self.rng.choice(NODE_STATES)
        node.attrib.update(zip(("in_ccm", "crmd", "join", "expected"), values))
        return f"{node.get('uname')} {values[1]}"

    def result(self):
        op = self.any("status//lrm_rsc_op")
        if op is None:
            return None
        key = op.get("transition-key") or op.get("transition-magic", "").partition(";")[2]
        status, code = self.rng.choice((("0", "0"), ("0", "7"), ("0", "8"), ("4", "1"), ("4", "5"), ("2", "1"),
                                        ("-1", "193")))
        # The same call is remembered twice where it failed.
        for same in self.parents[op]:
            if (same.get("call-id"), same.get("operation_key")) == (op.get("call-id"), op.get("operation_key")):
                same.attrib.update({"op-status": status, "rc-code": code, "transition-magic": f"{status}:{code};{key}"})
        return f"{op.get('id')} {status}:{code}"

    def constraint(self):
        constraint = self.any("configuration/constraints/*")
        if constraint is None:
            return None
        if constraint.get("score") and self.rng.random() < 0.5:
            constraint.set("score", self.rng.choice(SCORES))
            return f"{constraint.get('id')} score={constraint.get('score')}"
        self.parents[constraint].remove(constraint)
        return f"without {constraint.get('id')}"

    def new_constraint(self):
        constraints = self.root.find("configuration/constraints")
        names = [r.get("id") for r in self.resources()]
        if constraints is None or len(names) < 2:
            return None
        first, second = self.rng.sample(names, 2)
        node = self.any("configuration/nodes/node")
        score = self.rng.choice(SCORES)
        tag, said = self.rng.choice((
            ("rsc_location", {"rsc": first, "node": node.get("uname") if node is not None else "?", "score": score}),
            ("rsc_colocation", {"rsc": first, "with-rsc": second, "score": score}),
            ("rsc_order", {"first": first, "then": second, "kind": self.rng.choice(("Mandatory", "Optional"))})))
        ET.SubElement(constraints, tag, {"id": "constraint-new", **said})
        return f"{tag} {said}"

    def utilization(self):
        for owner in self.root.findall("configuration/nodes/node") + list(self.root.iter("primitive")):
            self.put(owner, "utilization", "cpu", str(self.rng.randrange(1, 8 if owner.tag == "node" else 4)))
        config = self.root.find("configuration/crm_config")
        self.put(config, "cluster_property_set", "placement-strategy", self.rng.choice(("utilization", "balanced")))
        return "utilization"


def document(suite, case, number):
    """The case's document, changed as the number says; unchanged for None."""
    rng = random.Random(number)
    root = ET.parse(suite / "xml" / f"{case['name']}.xml").getroot()
    said = [Mutator(root, rng).mutate() for _ in range(rng.choice((1, 1, 2, 3)))] if number is not None else []
    for pair in root.iter("nvpair"):
        pair.set("name", OLDER_NAMES.get(pair.get("name"), pair.get("name", "")))
    return ET.tostring(root, encoding="unicode"), said


def run(command, xml, folder, name, arguments):
    """The report and the graph of one program; None if it refuses the document."""
    graph = folder / f"{name}.graph"
    environment = dict(os.environ, LC_ALL="C", TZ="UTC", CIB_shadow_dir=str(folder))
    done = subprocess.run([command, "--xml-file", str(xml), "--simulate", "--save-graph", str(graph),
                           *arguments], stdout=subprocess.PIPE, stderr=subprocess.DEVNULL, stdin=subprocess.DEVNULL,
                          env=environment, timeout=120, check=False)
    return (done.stdout.decode("utf-8", "replace"), str(graph)) if done.returncode == 0 else None


def judge(compare, want, have):
    """Levels on which two runs differ, with what differs."""
    theirs, ours = compare.sections_of(want[0]), compare.sections_of(have[0])
    unique = compare.unique_clone_members(theirs)
    graphs = []
    for who, (_, path) in (("peer", want), ("ours", have)):
        try:
            graphs.append(compare.Graph(path, unique))
        except ET.ParseError as error:
            return {"graph": {"missing": [], "extra": [f"{who}'s is no XML: {error}"]}}
    verdicts = {
        "L1": compare.verdict(*(compare.parse_status(s.get("revised", ())) for s in (theirs, ours))),
        "L2": compare.verdict(*(compare.parse_transition(s, unique)[0] for s in (theirs, ours))),
        "L3": compare.verdict(*(g.actions for g in graphs)),
    }
    verdicts["L4"] = compare.compare_order(*graphs, verdicts["L3"]["pass"])
    return {level: verdicts[level] for level in LEVELS if not verdicts[level]["pass"]}


@functools.cache
def comparer(suite):
    """The module compare.py that comes with the cases."""
    spec = importlib.util.spec_from_file_location("compare", suite / "compare.py")
    module = importlib.util.module_from_spec(spec)
    spec.loader.exec_module(module)
    return module


def compare_runs(options, case, xml):
    """Levels on which the two differ on a document; None if the peer refuses it."""
    compare = comparer(options.suite)
    with tempfile.TemporaryDirectory(prefix="scheduler-peer-") as name:
        folder = pathlib.Path(name)
        path = folder / "in.xml"
        path.write_text(xml)
        want = run(options.peer, path, folder, "peer", case.get("args", []))
        if want is None:
            return None
        have = run(options.ours, path, folder, "ours", case.get("args", []))
        return judge(compare, want, have) if have else {"no result": {"missing": [], "extra": []}}


def one(job):
    options, case, number = job
    xml, said = document(options.suite, case, number)
    differs = compare_runs(options, case, xml)
    if differs:
        # Where they differ on the published case already, it is the release that is another one.
        before = compare_runs(options, case, document(options.suite, case, None)[0]) or {}
        differs = {level: verdict for level, verdict in differs.items() if level not in before}
    if differs and options.keep:
        options.keep.mkdir(parents=True, exist_ok=True)
        (options.keep / f"{number}.xml").write_text(xml)
    lines = [f"{number} {case['name']}: {'; '.join(map(str, said))}: {' '.join(differs or ())}"]
    for level, verdict in (differs or {}).items():
        for who, facts in (("peer", verdict["missing"]), ("ours", verdict["extra"])):
            lines += [f"    {level} {who}: {fact}" for fact in list(facts)[:4]]
    return number, None if differs is None else bool(differs), "\n".join(lines)


def main():
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--peer", default="/usr/sbin/crm_simulate")
    parser.add_argument("--ours", default=str(ROOT / "build/release/bin/crm_simulate"))
    parser.add_argument("--suite", type=pathlib.Path, default=os.environ.get("SYSTOLE_SUITE"))
    parser.add_argument("--first", type=int, default=1)
    parser.add_argument("--count", type=int, default=500)
    parser.add_argument("--jobs", type=int, default=os.cpu_count())
    parser.add_argument("--only", default="", help="cases whose name matches")
    parser.add_argument("--keep", type=pathlib.Path, help="folder for the documents on which they differ")
    options = parser.parse_args()
    version = subprocess.run([options.peer, "--version"], capture_output=True, text=True, check=False).stdout \
        if shutil.which(options.peer) else ""
    if not re.match(r"Pacemaker ([3-9]|.*systole)", version) or not options.suite:
        print("Nothing compared: this needs Pacemaker 3's or Systole's crm_simulate (--peer) and the scheduler cases (--suite)")
        return 2
    cases = [c for c in json.loads((options.suite / "cases.json").read_text())["cases"]
             if re.search(options.only, c["name"])]
    jobs = [(options, random.Random(-n).choice(cases), n) for n in range(options.first, options.first + options.count)]
    compared = different = 0
    with concurrent.futures.ProcessPoolExecutor(options.jobs) as pool:
        for _, differs, text in pool.map(one, jobs):
            compared += differs is not None
            different += bool(differs)
            if differs:
                print(text, flush=True)
    print(f"{compared} documents compared, {different} differ; {len(jobs) - compared} refused by the peer")
    return 1 if different else 0 if compared else 2


if __name__ == "__main__":
    sys.exit(main())

"""Runs the tools without a cluster: imports a text, loads it into a file, and simulates what then happens."""
import os
import re
import subprocess
import xml.etree.ElementTree as ElementTree

from lab.harness import binaries, expect


def tool(*words, code=0, **variables):
    own = {"SYSTOLE_AGENTS_DIR": f"{binaries()}/../resource.d"}
    done = subprocess.run([f"{binaries()}/{words[0]}", *map(str, words[1:])], env=os.environ | own | variables, text=True,
                          capture_output=True, stdin=subprocess.DEVNULL, timeout=120)
    expect(done.returncode == code, f"{words} exited with {done.returncode}:\n{done.stderr}")
    return done


def write_program(path, text):
    path.parent.mkdir(exist_ok=True)
    path.write_text(f"#!/bin/sh\n{text}\n")
    path.chmod(0o755)


def load(text, directory, *options):
    """Into an empty CIB, with stand-ins for the scripts that the text names. Returns the CIB and the load's messages."""
    cib, scripts = directory / "cib.xml", directory / "init.d"
    for name in re.findall(r"^primitive \S+ service:(\S+)", text, re.MULTILINE):
        write_program(scripts / name, "exit 3")
    cib.write_text(tool("cibadmin", "--empty").stdout)
    (directory / "text").write_text(text)
    said = tool("crm", *options, "configure", "load", "update", directory / "text", CIB_file=str(cib), SYSTOLE_LSB_DIR=str(scripts))
    return cib, said.stderr


def cluster_conf(nodes, manager, device="", own="", more=""):
    """`device` has the attributes of a <fencedevice>, and `own` those of each node's <device>, with {number}."""
    fence = f"<fence><method name='1'><device name='switch' {own}/></method></fence>" if device else ""
    members = "".join(f"<clusternode name='n{each}'>{fence.format(number=each)}</clusternode>" for each in range(1, nodes + 1))
    devices = f"<fencedevices><fencedevice name='switch' {device}/></fencedevices>" if device else ""
    return f"<cluster name='x'>{more}<clusternodes>{members}</clusternodes>{devices}<rm>{manager}</rm></cluster>"


def domain(name, *nodes, restricted=0):
    members = "".join(f"<failoverdomainnode name='{node}' priority='{rank}'/>" for rank, node in enumerate(nodes, 1))
    return (f"<failoverdomains><failoverdomain name='{name}' ordered='1' restricted='{restricted}'>{members}"
            "</failoverdomain></failoverdomains>")


class Simulated:
    """An imported cluster.conf in crm_simulate. Quorum is never lost."""

    def __init__(self, conf, directory):
        (directory / "cluster.conf").write_text(conf)
        text = tool("crm", "import", "cman", directory / "cluster.conf").stdout
        self.cib, _ = load(text, directory)
        self.happen(*(f"--node-up={name}" for name in re.findall(r"^node (\S+)", text, re.MULTILINE)))

    def happen(self, *events):
        """Runs transitions until the cluster is at rest. Returns the steps of resources, as (action, resource)."""
        steps = []
        for turn in range(8):
            plan = tool("crm_simulate", "-x", self.cib, "-S", "-O", self.cib, "-q", "true", *(() if turn else events)).stdout
            new = re.findall(r"^  \* (Start|Stop|Move|Restart|Recover|Migrate) +(\S+)", plan, re.MULTILINE)
            if turn and not new:
                return [step for step in steps if step[1] != "operator"]
            steps += new
        return expect(False, f"the cluster does not come to rest: {steps}")

    def crm(self, *words):
        tool("crm", *words, CIB_file=str(self.cib))
        return self.happen()

    def places(self):
        """The node of each group that runs whole."""
        status = ElementTree.fromstring(tool("crm_mon", "--output-as=xml", "--inactive", CIB_file=str(self.cib)).stdout)
        nodes = {group.get("id"): {member.find("node").get("name") if member.get("active") == "true" else None for member in group}
                 for group in status.iter("group")}
        return {group: min(names) for group, names in nodes.items() if None not in names}

#!/usr/bin/env python3
"""Our crm and Debian's crmsh make the same CIB of one text, and each loads what the other shows. On files only."""
import difflib
import os
import shutil
import subprocess
import tempfile
from xml.etree import ElementTree

from lab import packages
from lab.harness import binaries, expect, main

INPUTS = os.path.join(os.path.dirname(os.path.dirname(os.path.abspath(__file__))), "inputs", "crm")
TEXTS = ("crmsh-grammar.crm", "backslash.crm", "rule-without-score.crm", "guides.crm")  # The last is also shown.
NAMED = {"primitive", "template", "group", "clone", "master", "bundle", "tag", "node", "alert", "acl_role", "acl_target", "role",
         "resource_ref", "obj_ref", "rsc_location", "rsc_colocation", "rsc_order", "rsc_ticket", "cluster_property_set"}
IN_SEQUENCE = {"group", "resource_set", "rsc_order", "rsc_colocation", "acl_role"}
DEFAULTS = {("boolean-op", "and"), ("sequential", "true")}


def meaning(element, indent=""):
    """The element as lines, without what makes no difference to a cluster."""
    attributes = {name: value for name, value in element.items() if (name, value) not in DEFAULTS}
    if element.tag not in NAMED:
        attributes.pop("id", None)
    if attributes.get("interval") == "0s":
        attributes["interval"] = "0"
    if element.tag == "rsc_order" and "score" in attributes:
        attributes["kind"] = "Optional" if attributes.pop("score") == "0" else "Mandatory"
    if element.tag == "nvpair" and "value" not in attributes and "id-ref" not in attributes:
        return []
    children = [meaning(child, indent + "  ") for child in element]
    if element.tag in IN_SEQUENCE:
        children.sort(key=lambda lines: not lines[0].strip().endswith("_attributes"))
    else:
        children.sort()
    head = " ".join([indent + element.tag, *(f"{name}={value!r}" for name, value in sorted(attributes.items()))])
    return [head, *(line for lines in children for line in lines)]


class Shells:
    def __init__(self, directory):
        self.directory, self.pacemaker, self.crmsh = directory, packages.unpacked("pacemaker"), packages.unpacked("crmsh")
        os.makedirs(f"{directory}/.config/crm")
        with open(f"{directory}/.config/crm/crm.conf", "w", encoding="utf-8") as file:
            file.write(f"[core]\nobscure_pattern =\ncheck_frequency = never\n[path]\ncache = {directory}/cache\n"
                       f"sharedir = {self.crmsh}/usr/share/crmsh\ncrm_dtd_dir = {self.pacemaker}/usr/share/pacemaker\n"
                       f"crm_daemon_dir = {self.pacemaker}/usr/lib/pacemaker\n")

    def run(self, shell, *words):
        environment = {"CIB_file": f"{self.directory}/{shell}.xml", "HOME": self.directory, "LC_ALL": "C.UTF-8",
                       "PATH": f"{self.pacemaker}/usr/sbin:/usr/sbin:/usr/bin:/bin"}
        argv = [f"{binaries()}/crm"]
        if shell == "crmsh":
            environment.update(packages.pacemaker_environment(self.pacemaker),
                               PYTHONPATH=f"{self.crmsh}/usr/lib/python3/dist-packages")
            # It insists on logging to /var/log/crmsh.
            argv = ["unshare", "--mount", "sh", "-c", 'mount -t tmpfs log /var/log && mkdir /var/log/crmsh && exec "$@"', "-",
                    packages.PYTHON, f"{self.crmsh}/usr/sbin/crm"]
        done = subprocess.run([*argv, "-F", "-D", "plain", *words], env=environment, text=True, capture_output=True, check=False,
                              stdin=subprocess.DEVNULL, timeout=180)
        expect(done.returncode == 0, f"{shell} {' '.join(words)} ended with {done.returncode}:\n{done.stderr}")
        return done.stdout

    def load(self, shell, path):
        """The meaning of base.xml with the file loaded."""
        shutil.copy(f"{INPUTS}/base.xml", f"{self.directory}/{shell}.xml")
        self.run(shell, "configure", "load", "update", path)
        return meaning(ElementTree.parse(f"{self.directory}/{shell}.xml").find("configuration"))

    def shown(self, shell):
        text = self.run(shell, "configure", "show")
        if shell == "crmsh":  # It leaves out these two ids, though it prints the references to them.
            text = text.replace("params ip=192.0.2.3 ", "params $vip:ip=192.0.2.3 ")
            text = text.replace("meta resource-stickiness=1\n", "meta $id=vip-meta resource-stickiness=1\n")
        with open(f"{self.directory}/{shell}.crm", "w", encoding="utf-8") as file:
            file.write(text)
        return file.name


def expect_same(theirs, ours):
    expect(theirs == ours, "\n".join(difflib.unified_diff(theirs, ours, "crmsh", "ours", lineterm="")))


def language(suite):
    with tempfile.TemporaryDirectory() as directory:
        shells = Shells(directory)
        for name in TEXTS:
            with suite.step(f"{name} means the same to both"):
                wanted = shells.load("crmsh", f"{INPUTS}/{name}")
                expect_same(wanted, shells.load("ours", f"{INPUTS}/{name}"))
        theirs, ours = shells.shown("crmsh"), shells.shown("ours")
        with suite.step("we load what crmsh shows"):
            expect_same(wanted, shells.load("ours", theirs))
        with suite.step("crmsh loads what we show"):
            expect_same(shells.load("crmsh", ours), wanted)


if __name__ == "__main__":
    main("crm language", language)

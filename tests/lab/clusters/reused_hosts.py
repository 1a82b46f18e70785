"""Moves hosts between clusters, and checks which configuration they have afterwards."""
import glob
import os
import re

from lab.harness import expect

CIB = "/var/lib/pacemaker/cib"


def configure(lab, nodes, name, listed):
    entries = "".join(f"node {{\nname: {n}\nnodeid: {n[1:]}\nring0_addr: {lab.address(n)}\n}}\n" for n in listed)
    for node in nodes:
        lab.write(node, "/etc/corosync/corosync.conf",
                  f"totem {{\ncluster_name: {name}\ntoken: 4000\n}}\nnodelist {{\n{entries}}}\n")


def expect_only(cluster, node, *names):
    for name in names:
        cluster.wait_running(name, asking=node)
    found = re.findall(r"^primitive (\S+)", cluster.crm(node, "configure", "show").stdout, re.M)
    expect(sorted(found) == sorted(names), f"the cluster has {found}")


def health(cluster, node):
    return cluster.crm(node, "cluster", "health", check=False).stdout


def delete(lab, nodes, directory, pattern):
    for node in nodes:
        for path in glob.glob(f"{lab.disk(node, directory)}/{pattern}"):
            os.remove(path)

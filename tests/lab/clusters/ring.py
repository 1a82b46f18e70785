"""Reads and reloads the ring with the tools that have Corosync's names."""
import re


def key(lab, node, name):
    found = re.search(r"= (.*)", lab.exec(node, "corosync-cmapctl", "-g", name).stdout)
    return found[1] if found else None


def counters(lab):
    """Per node: views installed and tokens lost since its start."""
    return {n: (key(lab, n, "stats.ring.views"), key(lab, n, "stats.ring.token_losses")) for n in lab.names}


def links(lab, node):
    """(peer, link) -> connected, as corosync-cfgtool -n says."""
    found, peer = {}, 0
    for line in lab.exec(node, "corosync-cfgtool", "-n").stdout.splitlines():
        if line.startswith("nodeid:"):
            peer = int(line.split()[1])
        elif match := re.match(r"\s+LINK: (\d+) udp .* enabled (\w+)", line):
            found[peer, int(match[1])] = match[2] == "connected"
    return found


def all_links(lab, wanted):
    """Whether each link of each node is as `wanted`: link number -> connected."""
    return all(links(lab, n) == {(p, k): up for p in (1, 2, 3) if f"n{p}" != n for k, up in wanted.items()}
               for n in lab.names)


def reload(lab, node="n1"):
    return lab.exec(node, "corosync-cfgtool", "-R")

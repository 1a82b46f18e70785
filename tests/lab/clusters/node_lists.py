"""corosync.conf without the names of its nodes or without a nodelist, and the votes that result."""
import re

from lab.harness import wait_for

PATIENCE = 60
MULTICAST = """compatibility: whitetank
totem {
\tversion: 2
\tsecauth: on
\tinterface {
\t\tringnumber: 0
\t\tbindnetaddr: 10.77.0.0
\t\tmcastaddr: 239.255.77.1
\t\tmcastport: 5405
\t}
}
service {
\tname: pacemaker
\tver: 0
}
"""


def without_names(text):
    return re.sub(r"(?m)^ *name: .*\n", "", text)


def votes(lab, node):
    """(expected, quorate), or None while the daemon does not answer."""
    said = lab.exec(node, "corosync-quorumtool", "-s").stdout
    expected = re.search(r"Expected votes: +(\d+)", said)
    return expected and (int(expected[1]), bool(re.search(r"Quorate: +Yes", said)))


def wait_votes(lab, node, expected, quorate):
    wait_for(lambda: votes(lab, node) == (expected, quorate), PATIENCE, f"{expected} expected votes on {node}, quorate: {quorate}",
             every=0.2, last=lambda: str(votes(lab, node)))

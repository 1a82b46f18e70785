"""Debian's Corosync and Pacemaker on the nodes of a lab that was built with software="pacemaker" and start=False."""
import os

from . import accounts
from .client import Lab
from .cluster_view import Cluster, wait_for

CIB = "/var/lib/pacemaker/cib/cib.xml"
# Pacemaker runs one action at a time when the load is high, and here the load is that of all nodes. Systole never throttles.
UNTHROTTLED = {"load-threshold": "10000%"}
THROTTLED = "CPU load detected"  # In Pacemaker's log.
# A new cluster would wait 20 s for a DC.
_FIRST_CIB = """<cib validate-with="pacemaker-3.9" admin_epoch="0" epoch="1" num_updates="0"><configuration><crm_config>
<cluster_property_set id="cib-bootstrap-options">
<nvpair id="cib-bootstrap-options-dc-deadtime" name="dc-deadtime" value="5s"/>{more}
</cluster_property_set></crm_config><nodes/><resources/><constraints/></configuration></cib>
"""


class Pacemaker:
    def __init__(self, lab: Lab, properties: dict[str, str] | None = None, environment: dict[str, str] | None = None) -> None:
        """`properties` hold from the first start on. `environment` is added to that of the daemons."""
        self.lab = lab
        self.variables = [f"{name}={value}" for name, value in (environment or {}).items()]
        more = "".join(f'<nvpair id="cib-bootstrap-options-{name}" name="{name}" value="{value}"/>'
                       for name, value in (properties or {}).items())
        for node in lab.names:
            self.put_cib(node, _FIRST_CIB.format(more=more))

    def put_cib(self, node: str, xml: str) -> None:
        """The CIB that the node's Pacemaker starts with."""
        self.lab.exec(node, "rm", "-f", f"{CIB}.sig", check=True)
        self.lab.write(node, CIB, xml, 0o600)
        os.chown(self.lab.disk(node, CIB), *accounts.cluster_user(accounts.for_node()))

    def _spawn(self, node: str, program: str) -> None:
        self.lab.exec(node, "env", *self.variables, "sh", "-c", f"setsid --fork {program} -f >>/var/log/{program}.log 2>&1",
                      check=True)

    def _runs(self, node: str, program: str) -> bool:
        return bool(self.lab.exec(node, "pidof", program).returncode == 0)

    def start(self) -> None:
        """On all nodes; returns when they are online."""
        for node in self.lab.names:
            self._spawn(node, "corosync")
        for node in self.lab.names:
            wait_for(lambda: self.lab.exec(node, "corosync-quorumtool", "-s").returncode == 0, 60, f"quorum on {node}", 0.2)
            self._spawn(node, "pacemakerd")
        Cluster(self.lab, every=1).wait_online(*self.lab.names, seconds=120)

    def stop(self) -> None:
        """As `systemctl stop pacemaker corosync` does, on one node after the other. Outside a maintenance, resources move.

        If a node's request to leave reached the DC just as that left, the node would begin an election and not end in time.
        """
        for program in ("pacemakerd", "corosync"):
            for node in self.lab.names:
                self.lab.exec(node, "sh", "-c", f"kill $(pidof {program})", check=True)  # The node has its own process ids.
                wait_for(lambda: not self._runs(node, program), 120, f"the end of {program} on {node}", 0.2)

"""A Redfish BMC for each node of a lab of ./dev cluster. The BMCs end with the lab.

    bmcs = RedfishLab(lab, "--latency", "1")
    Cluster(lab).load("n1", *bmcs.configuration())
"""
import sys
import time

from .power_lab import HERE, Order, bmc_address
from .redfish_bmc import RESET, make_certificate


class RedfishLab:
    def __init__(self, lab, *quirks):
        """`quirks` are options of redfish_bmc.py."""
        self.lab, self.log = lab, lab.shared("redfish.log")
        certificate, addresses = lab.shared("bmc.pem"), [bmc_address(node) for node in lab.names]
        make_certificate(certificate, *addresses)
        lab.exec("host", "ip", "-batch", "-", input="".join(f"addr add {a}/24 dev eth0\n" for a in addresses), check=True)
        command = [sys.executable, f"{HERE}/redfish_bmc.py", "--cert", certificate, "--command", lab.shared("power"), *quirks]
        with open(self.log, "a", encoding="utf-8") as log:
            self.programs = [lab.spawn("host", *command, "--address", bmc_address(node), node, stdout=log, stderr=log)
                             for node in lab.names]
        end = time.monotonic() + 60
        while sum(line[-1] == "listens" for line in self._lines()) < len(lab.names):
            if time.monotonic() > end:
                raise TimeoutError(f"the BMCs did not start: {self._lines()}")
            time.sleep(0.05)

    def _lines(self):
        with open(self.log, encoding="utf-8") as log:
            return [line.split() for line in log if line.strip()]

    def requests(self, node, since):
        """The method and status of each answer of the node's BMC since that wall-clock second, as "GET 200"."""
        return [f"{words[3][1:]} {words[6]}" for words in self._lines()
                if len(words) == 8 and words[1] == node and float(words[0]) >= since]

    def failed_logins(self, node):
        return sum(request.endswith(" 401") for request in self.requests(node, 0))

    def orders(self, since=0.0):
        """As PowerLab.orders(), with the time of the answer. The log does not tell "on" from "off"."""
        return [Order(float(words[0]), "bmc", words[1], "reset") for words in self._lines()
                if len(words) == 8 and words[4].endswith(RESET) and float(words[0]) >= since]

    def configuration(self, parameters="ssl_ca_file=/run/lab/bmc.pem", agent="redfish"):
        """Lines for the crm shell."""
        return [f"primitive bmc-{node} stonith:{agent} params ip={bmc_address(node)} username=admin password=secret "
                f"pcmk_host_list={node} {parameters} op monitor interval=60s" for node in self.lab.names]

"""Power devices for a lab of ./dev cluster: a BMC for each node, and two PDUs whose outlet i feeds node i.

    with Lab.up(3, name="mine") as lab:
        power = PowerLab(lab)               # The devices end with the lab.
        Cluster(lab).load("n1", *power.configuration())
        power.stop_bmc("n2")
"""
import collections
import itertools
import os
import shlex
import shutil
import subprocess

from lab.paths import TESTBEDS

HERE = os.path.dirname(os.path.abspath(__file__))
PDUS = {"a": "10.77.0.250", "b": "10.77.0.251"}
# A command that a device got: the wall-clock second, "bmc" or the PDU's feed, the node, and "on" or "off".
Order = collections.namedtuple("Order", "time device node action")


def install_devices():
    """Before any namespace is entered: there is no network in one."""
    if not (shutil.which("ipmi_sim") and shutil.which("ipmitool") and os.path.exists("/usr/sbin/snmpd")):
        subprocess.run([f"{TESTBEDS}/install-packages", "openipmi", "ipmitool", "snmpd", "snmp"], check=True)


def bmc_address(node):
    return f"10.77.0.{200 + int(node[1:])}"


class PowerLab:
    def __init__(self, lab, feeds=tuple(PDUS)):
        """`feeds`: the PDUs that there are. With none, the nodes have power that cannot be switched."""
        self.lab = lab
        install_devices()
        addresses = [bmc_address(node) for node in lab.names] + list(PDUS.values())
        lab.exec("host", "ip", "-batch", "-", input="".join(f"addr add {a}/24 dev eth0\n" for a in addresses), check=True)
        self.start_bmc(*lab.names)
        for feed in PDUS:
            if feed in feeds:
                self.start_pdu(feed)
            elif feeds:
                for node in lab.names:
                    self._mark(f"off.{feed}.{node}")

    def __enter__(self):
        return self

    def __exit__(self, *_):
        pass

    def _run(self, program, command, device, *words):
        self.lab.exec("host", f"{TESTBEDS}/{program}", command, "--dir", self.lab.shared(f"device-{device}"), *words, check=True)

    def _mark(self, name, text=""):
        with open(self.lab.shared(name), "w", encoding="utf-8") as file:
            file.write(text)

    def _wiring(self, device):
        return shlex.join([f"{HERE}/wiring.sh", self.lab.shared(""), device])

    def start_bmc(self, *nodes):
        self._run("ipmi-bmc", "start", "bmc", "--command", self._wiring("bmc"), *(f"{node}={bmc_address(node)}" for node in nodes))

    def stop_bmc(self, node):
        self._run("ipmi-bmc", "stop", "bmc", node)

    def silence_bmc(self, node, silent=True):
        """Nothing answers at its address. The host of a stopped BMC still refuses each datagram."""
        self.lab.exec("host", "ip", "addr", "del" if silent else "add", f"{bmc_address(node)}/24", "dev", "eth0", check=True)

    def act_late(self, seconds):
        """The BMCs accept "off" at once, and cut the power so much later, even if the sender has died meanwhile."""
        self._mark("late.bmc", f"{seconds}\n")

    def start_pdu(self, feed):
        self._run("snmp-pdu", "start", feed, "--addr", PDUS[feed], "--command", self._wiring(feed), *self.lab.names)

    def stop_pdu(self, feed):
        self._run("snmp-pdu", "stop", feed)

    def lie(self, device, node, lying=True):
        """The device ("bmc", "a" or "b") accepts commands for the node, and does nothing."""
        path = self.lab.shared(f"lie.{device}.{node}")
        if lying:
            open(path, "w", encoding="utf-8").close()
        else:
            os.remove(path)

    def orders(self, since=0.0):
        """Every Order since that wall-clock second, the oldest first."""
        found = []
        for device in ("bmc", *PDUS):
            path = self.lab.shared(f"device-{device}/log")
            if os.path.exists(path):
                with open(path, encoding="utf-8") as log:
                    found += [Order(float(w[0]), device, w[-3].strip("()"), w[-2]) for w in map(str.split, log)]
        return [order for order in sorted(found) if order.time >= since]

    def commands(self, since=0.0):
        """(device, node, "on" or "off") of every command since that wall-clock second, in order.

        A slow device gets a command again by retransmission; that counts once."""
        return [command for command, _ in itertools.groupby(order[1:] for order in self.orders(since))]

    def configuration(self, parameters=""):
        """Lines for the crm shell: each node's BMC first, and both PDUs if that fails. `parameters` go to all devices."""
        names = self.lab.names
        outlets = ";".join(f"{node}:{number}" for number, node in enumerate(names, 1))
        return [
            *(f"primitive bmc-{node} stonith:ipmi params ip={bmc_address(node)} username=admin password=secret "
              f"pcmk_host_list={node} {parameters} op monitor interval=60s" for node in names),
            *(f'primitive pdu-{feed} stonith:pdu params ip={address} community=private pcmk_host_map="{outlets}" '
              f"{parameters} op monitor interval=60s" for feed, address in PDUS.items()),
            "fencing_topology " + " ".join(f"{node}: bmc-{node} pdu-a,pdu-b" for node in names)]

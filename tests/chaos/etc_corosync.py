"""Writes /etc/corosync on the hosts of a round with a past, and runs the arbitrators that it names."""
import os
import pathlib

from events import Setup
from lab import files
from lab.client import Lab
from lab.clusters.quorum_devices import Qnetd

CONF, KEY = "/etc/corosync/corosync.conf", "/etc/corosync/authkey"
FIRST_PORT = 5413  # Each arbitrator has a port of its own.


class EtcCorosync:
    def __init__(self, lab: Lab) -> None:
        self.lab, self.version = lab, 0
        self.arbitrators: dict[int, Qnetd] = {}

    def _text(self, nodes: list[str], name: str, uuid: str, **more: object) -> str:
        lab = self.lab.lab
        options = lab["options"] | {"totem.config_version": str(self.version)} | ({"totem.cluster_uuid": uuid} if uuid else {})
        listed = [each for each in lab["nodes"] if each["name"] in nodes]
        return str(files.corosync_conf(lab | {"name": name, "nodes": listed, "options": options, **more}))

    def write_alone(self, node: str, name: str, uuid: str) -> None:
        self.lab.write(node, CONF, self._text([node], name, uuid, two_node=False, provider="ring"))

    def write(self, setup: Setup) -> None:
        """On all members. A new member gets the key of n1, which is always one."""
        self.version += 1
        shape = setup.shape
        text = self._text(shape.members, setup.name, setup.uuid, two_node=shape.two_node)
        if shape.arbitrator:
            text = text.replace("quorum {\n", "quorum {\n" + self._device(setup))
        for node in shape.members:
            self.lab.write(node, CONF, text)
        self._give_key(shape.members, pathlib.Path(self.lab.disk("n1", KEY)).read_bytes())

    def _device(self, setup: Setup) -> str:
        port = FIRST_PORT + setup.arbitrator
        if setup.arbitrator not in self.arbitrators:
            self.arbitrators[setup.arbitrator] = Qnetd(self.lab, port)
            self.arbitrators[setup.arbitrator].start()
        self.arbitrators[setup.arbitrator].certify(setup.name)
        return f"  device {{\n model: net\n votes: 1\n net {{\n host: {self.lab.address('host')}\n port: {port}\n }}\n }}\n"

    def _give_key(self, nodes: list[str], key: bytes) -> None:
        for node in nodes:
            self.lab.write(node, KEY, key, 0o400)

    def copy(self, node: str, host: str) -> None:
        self.lab.write(host, CONF, pathlib.Path(self.lab.disk(node, CONF)).read_bytes())
        self._give_key([host], pathlib.Path(self.lab.disk(node, KEY)).read_bytes())

    def replace_key(self, nodes: list[str]) -> None:
        self._give_key(nodes, os.urandom(256))

    def end_arbitrators(self, except_for: Setup | None = None) -> None:
        needed = except_for.arbitrator if except_for and except_for.shape.arbitrator else None
        for number in [number for number in self.arbitrators if number != needed]:
            self.arbitrators.pop(number).kill()

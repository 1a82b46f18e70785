"""A cluster that runs PostgreSQL under ocf:systole:PostgreSQL, with fencing and an address. It needs root.

    with Site.up("mine", 2, Installation(version=17), token=1000) as site:
        site.configure(replication="strict")
        primary = site.wait_ready()
        site.query(ADDRESS, "insert into numbers values (1)")
        site.power_off(primary)
"""
import contextlib
import os
import pathlib
import re
import shutil
import subprocess
from collections.abc import Iterator
from typing import Any

from lab import files
from lab.client import Lab, LabError
from lab.cluster_view import FENCING, Cluster, wait_for
from lab.clusters.quorum_devices import with_arbitrator
from lab.postgresql_connection import Rows
from lab.stores import NODE_NAME, PostgreSQL
from lab.writer import Writer

from .installation import Installation

ADDRESS = "10.77.0.100"
PATIENCE = 120
VALUES = "({}, repeat('x', 500)) returning left(pg_walfile_name(pg_current_wal_lsn()), 8)"
RESOURCES = ("primitive db ocf:systole:PostgreSQL {parameters} op monitor interval=10s role=Promoted op monitor interval=11s",
             "clone db-clone db meta promotable=true",
             f"primitive db-address ocf:heartbeat:IPaddr2 params ip={ADDRESS} op monitor interval=30s",
             "colocation address-with-primary inf: db-address db-clone:Promoted",
             "order promote-before-address Mandatory: db-clone:promote db-address:start symmetrical=false",
             "order demote-before-address Optional: db-clone:demote db-address:stop symmetrical=false")


class Site:
    def __init__(self, lab: Lab, installation: Installation) -> None:
        self.lab, self.installation, self.cluster = lab, installation, Cluster(lab, every=0.2)
        self.nodes: list[str] = lab.names
        self.store = PostgreSQL(lab, "numbers", VALUES, patience=None)  # A late acknowledgement counts like any other.
        self.sync_states = "'sync', 'quorum'"  # Those of a replica that is whole.

    @classmethod
    @contextlib.contextmanager
    def up(cls, name: str, size: int, installation: Installation = Installation(), arbitrator: bool = False,
           agent: str | None = None, **description: Any) -> Iterator["Site"]:
        """The daemons run, and have no resources yet. `agent` replaces the built agent, and `description` is for Lab.up()."""
        unit = ["/bin/bash", "-c", pathlib.Path(__file__).with_name("unit.sh").read_text(), "unit"]
        description = {"two_node": size == 2 and not arbitrator, **description}
        with contextlib.ExitStack() as stack:
            lab = stack.enter_context(Lab.up(size, name=name, mode="root", daemon=unit, layers=installation.layers(),
                                             **description))
            installation.install(lab)
            mounts = installation.mounts()
            if agent:
                shutil.copy(agent, lab.shared("agent"))
                mounts += f"mount --bind /run/lab/agent {files.LAB_AGENTS}/systole/PostgreSQL\n"
            files.write(lab.shared("mounts"), mounts)
            if arbitrator:
                stack.enter_context(with_arbitrator(lab))
            site = cls(lab, installation)
            for node in site.nodes:
                site.power_on(node)
            site.cluster.wait_online(*site.nodes, seconds=PATIENCE)
            yield site

    def configure(self, **parameters: str) -> None:
        if parameters.get("replication") == "async":
            self.sync_states = "'async'"
        pairs = [f"{name}={value}" for name, value in (self.installation.parameters() | parameters).items()]
        lines = [line.format(parameters=" ".join(["params", *pairs]) if pairs else "") for line in RESOURCES]
        self.cluster.load("n1", FENCING.format(nodes=" ".join(self.nodes)), *lines)

    def power_off(self, node: str) -> None:
        """Until power_on(). A fence device may switch the machine on, but it does not boot."""
        pathlib.Path(self.lab.shared(f"may-boot.{node}")).unlink(missing_ok=True)
        self.lab.kill(node)

    def power_on(self, node: str) -> None:
        """It also starts a daemon that Lab.stop() has stopped."""
        files.write(self.lab.shared(f"may-boot.{node}"), "")
        self.lab.start(node)

    def processes(self, node: str) -> dict[int, list[str]]:
        """The command lines on a node, by the process ids that hold there."""
        found = {}
        with contextlib.suppress(LabError, OSError):
            top = f"/proc/{self.lab.pid(node)}/root/proc"
            for pid in filter(str.isdigit, os.listdir(top)):
                with contextlib.suppress(OSError), open(f"{top}/{pid}/cmdline", "rb", buffering=0) as file:
                    found[int(pid)] = file.read(1024).decode(errors="replace").rstrip("\0").split("\0")
        return found

    def run(self, node: str, *argv: str, seconds: float = 10) -> str | None:
        """A command's output, or None if it has failed or the node is off."""
        with contextlib.suppress(LabError, subprocess.TimeoutExpired):
            done = self.lab.exec(node, "timeout", "--signal=KILL", str(seconds), *argv, timeout=seconds + 2)
            return done.stdout if done.returncode == 0 else None
        return None

    # What PostgreSQL says ---------------------------------------------------------------------------------

    def query(self, target: str, statement: str) -> Rows | None:
        return self.store.query(target, statement)

    def writer(self) -> Writer:
        """It writes to each node, and to the address."""
        return Writer(self.store, *([target] for target in (*self.nodes, ADDRESS)), pause=0.05, retry=0.2)

    def primaries(self) -> list[str]:
        return [node for node in self.nodes if self.query(node, "select pg_is_in_recovery()") == [["f"]]]

    def postmasters(self) -> dict[str, Rows | None]:
        """When each node's server was started."""
        return {node: self.query(node, "select pg_postmaster_start_time()") for node in self.nodes}

    def streaming_primary(self) -> str | None:
        """The node that has the address, if it is a primary from which all other nodes stream, and for which they confirm."""
        answer = self.query(ADDRESS, f"select {NODE_NAME}, host(client_addr) from pg_stat_replication "
                            f"where state = 'streaming' and sync_state in ({self.sync_states}) and not pg_is_in_recovery()")
        if not answer:
            return None
        primary = answer[0][0]
        replicas = [node for node in self.nodes if node != primary]
        whole = {address for _, address in answer} == {self.lab.address(node) for node in replicas} and all(
            self.query(node, "select status from pg_stat_wal_receiver") == [["streaming"]] for node in replicas)
        return primary if whole else None

    # What the agent says ----------------------------------------------------------------------------------

    def reports(self, asking: str = "n1") -> dict[str, dict[str, str]]:
        """The fields of each node's report."""
        text = self.run(asking, "attrd_updater", "-Q", "-A", "-n", "db-report") or ""
        return {node: dict(word.split("=", 1) for word in value.split())
                for node, value in re.findall(r'host="([^"]*)" value="([^"]*)"', text)}

    def ready_primary(self) -> str | None:
        """The primary, if all replicas stream and each could take over."""
        if not (primary := self.streaming_primary()):
            return None
        reports = self.reports(primary)
        return primary if all("promotable" in reports.get(node, {}) for node in self.nodes if node != primary) else None

    def wait_ready(self, seconds: float = PATIENCE) -> str:
        return wait_for(self.ready_primary, seconds, "a primary whose replicas could all take over", 0.2, self.state)

    def state(self) -> str:
        """For a person who looks for the cause of a failure."""
        commands = (("crm_mon", "-1", "--inactive", "--show-node-attributes", "--failcounts"),
                    ("attrd_updater", "-Q", "-A", "-n", "db-report"), ("attrd_updater", "-Q", "-A", "-n", "db-pulse"),
                    ("crm_attribute", "-G", "-n", "db-record"))
        return "".join(f"---- {node}\n" + "".join(self.run(node, *command, seconds=3) or f"{command[0]} has no answer\n"
                                                  for command in commands) for node in self.nodes)

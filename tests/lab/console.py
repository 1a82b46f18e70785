"""systole-web on a lab's nodes, with accounts that exist only there, and ports of this machine's loopback that lead to it."""
import contextlib
import os
import pathlib
import secrets
import shutil
import socket
import subprocess
import typing

from . import accounts, files, process
from .client import Lab, LabError
from .cluster_view import wait_for
from .paths import ROOT

PORT = 7630
TOKEN_FILE = "/etc/corosync/metrics.token"
MEMBERS = ("alice", "bob")  # Of haclient.
OUTSIDER = "mallory"
_FIRST_UID = 61000


class Console:
    """Runs systole-web on nodes of `lab`. All accounts have the same password."""

    def __init__(self, lab: Lab, password: str = "", first_port: int = 0) -> None:
        if lab.loopback:
            raise LabError("the console's accounts need a lab with namespaces, which this machine does not allow")
        self.lab, self.password, self.token = lab, password or secrets.token_hex(8), secrets.token_hex(32)
        self._hash = subprocess.run(["openssl", "passwd", "-6", "-stdin"], input=self.password, text=True, check=True,
                                    stdout=subprocess.PIPE).stdout.strip()
        self._listeners = {node: _listen(first_port and first_port + index) for index, node in enumerate(lab.names)}
        self._servers: dict[str, subprocess.Popen[bytes]] = {}
        self._forwarders: dict[str, subprocess.Popen[bytes]] = {}
        for node in lab.names:
            self._write_accounts(node)
            lab.write(node, TOKEN_FILE, self.token + "\n", 0o600)

    def __enter__(self) -> typing.Self:
        return self

    def __exit__(self, *_: object) -> None:
        for node in self.lab.names:
            self.stop(node)
            self._listeners[node].close()

    def port(self, node: str) -> int:
        return int(self._listeners[node].getsockname()[1])

    def url(self, node: str) -> str:
        return f"http://127.0.0.1:{self.port(node)}/"

    def log(self, node: str) -> str:
        return str(self.lab.log(node, "systole-web"))

    def running(self, node: str) -> bool:
        return node in self._servers and self._servers[node].poll() is None

    def pids(self, node: str) -> list[int]:
        """The server, then its login helper."""
        return [pid for pid in process.descendants(self._servers[node].pid) if process.name(pid) == "systole-web"]

    def start(self, node: str, *options: str) -> None:
        """Starts or restarts systole-web on a node. Call it again after the node has booted again."""
        self.stop(node)
        disk = self.lab.disk(node, "/etc/corosync")
        if not os.path.exists(f"{disk}/pam.d"):
            shutil.copytree("/etc/pam.d", f"{disk}/pam.d")
            shutil.copy(f"{ROOT}/packaging/pam/debian", f"{disk}/pam.d/systole-web")
        self.lab.exec(node, "sh", "-ec", "for name in shadow pam.d; do [ /etc/corosync/$name -ef /etc/$name ] || "
                      "mount --no-mtab --bind /etc/corosync/$name /etc/$name; done", check=True)
        earlier = len(self.log(node))
        with open(self.lab.disk(node, "/var/log/systole-web.log"), "ab") as log:
            self._servers[node] = self.lab.spawn(node, "systole-web", "--metrics-token-file", TOKEN_FILE, *options,
                                                 stdin=subprocess.DEVNULL, stdout=log, stderr=log)
            # The listening socket belongs to this machine's network, and the process that accepts on it to the node's.
            source = pathlib.Path(__file__).with_name("forward.py").read_text(encoding="utf-8")
            self._forwarders[node] = self.lab.spawn(node, "python3", "-I", "-c", source, str(PORT),
                                                    stdin=self._listeners[node], stdout=log, stderr=log)
        wait_for(lambda: "Listening on" in self.log(node)[earlier:] or not self.running(node), 60,
                 f"systole-web listening on {node}")
        if not self.running(node):
            raise LabError(f"systole-web did not start on {node}: {self.log(node)[earlier:]}")

    def stop(self, node: str) -> None:
        for children in (self._servers, self._forwarders):
            if node in children:
                self.lab.end_of(children.pop(node))

    def enable_acls(self, node: str = "n1") -> None:
        """alice may change everything; bob may only read."""
        lines = ["role administrator write xpath:/cib", "role observer read xpath:/cib", "acl_target alice administrator",
                 "acl_target bob observer", "property enable-acl=true"]
        self.lab.exec(node, "crm", "-F", "configure", "load", "update", "-", input="\n".join(lines) + "\n", check=True)

    def _write_accounts(self, node: str) -> None:
        texts = accounts.for_node()
        names = (*MEMBERS, OUTSIDER)
        passwd = [line for line in texts["passwd"].decode(errors="replace").splitlines() if line.split(":")[0] not in names]
        passwd += [f"{name}:x:{_FIRST_UID + index}:65534::/nonexistent:/usr/sbin/nologin" for index, name in enumerate(names)]
        groups = [line.split(":") for line in texts["group"].decode(errors="replace").splitlines()]
        group = [":".join([*fields[:3], ",".join(MEMBERS)] if fields[0] == accounts.GROUP else fields) for fields in groups]
        for name, lines in (("passwd", passwd), ("group", group)):  # In place: the node has these files mounted.
            pathlib.Path(self.lab.directory, "nodes", node, name).write_text("\n".join(lines) + "\n", encoding="utf-8")
        shadow = self.lab.disk(node, "/etc/corosync/shadow")
        files.write(shadow, "".join(f"{name}:{self._hash}:19000:0:99999:7:::\n" for name in names), 0o640)
        accounts.give((0, os.stat("/etc/shadow").st_gid), [shadow])


def _listen(port: int) -> socket.socket:
    """On `port` of the loopback address if that is free, and otherwise on any."""
    with contextlib.suppress(OSError):
        return socket.create_server(("127.0.0.1", port), backlog=1024)
    return socket.create_server(("127.0.0.1", 0), backlog=1024)

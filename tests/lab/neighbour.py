"""The lab's client as a neighbour of the nodes: who answers at an address, and which frames speak of it."""
import contextlib
import dataclasses
import pathlib
import socket
import subprocess
from collections.abc import Callable, Iterator
from typing import Any

SERVER = """
import socket, sys
listener = socket.create_server(("::", 7000), family=socket.AF_INET6, dualstack_ipv6=True)
print(flush=True)
while True:
    with listener.accept()[0] as connection:
        connection.sendall(sys.argv[1].encode())
"""
LISTENER = """
import socket, sys
tap = socket.socket(socket.AF_PACKET, socket.SOCK_RAW)
tap.bind(("eth0", 3))
with open(sys.argv[1], "w", buffering=1) as out:
    print(flush=True)
    while True:
        print(tap.recv(96).hex(), file=out)
"""


@dataclasses.dataclass(frozen=True)
class Claim:
    """An ARP packet or a neighbour advertisement that says where an address is."""
    mac: str
    unasked: bool
    router: bool = False


class Neighbour:
    def __init__(self, lab: Any, at_end: Callable[..., object]) -> None:
        self.lab, self.at_end, self.skipped = lab, at_end, 0
        self.run("host", LISTENER, lab.shared("frames"))

    def run(self, node: str, program: str, argument: str) -> None:
        child = self.lab.spawn(node, "python3", "-c", program, argument, stdout=subprocess.PIPE)
        self.at_end(self.lab.end_of, child)
        if not child.stdout.readline():
            raise OSError(f"a helper of the test did not start on {node}")

    def serve_on(self, node: str) -> None:
        self.run(node, SERVER, node)

    def pin(self, address: str, mac: str) -> None:
        self.lab.exec("host", "ip", "neigh", "replace", address, "lladdr", mac, "dev", "eth0", "nud", "permanent", check=True)

    def ask(self, address: str, seconds: int = 10) -> str:
        """The name of the node that answers, or nothing."""
        return str(self.lab.exec("host", "timeout", str(seconds), "bash", "-c", f"cat </dev/tcp/{address}/7000").stdout)

    def frames(self) -> list[bytes]:
        return [bytes.fromhex(line) for line in pathlib.Path(self.lab.shared("frames")).read_text().split("\n")[self.skipped:-1]]

    def forget(self) -> None:
        self.skipped += len(self.frames())

    def claims(self, address: str) -> list[Claim]:
        """Since forget(). Of the two packets of an IPv4 announcement, the request counts as unasked."""
        packed = socket.inet_pton(socket.AF_INET6 if ":" in address else socket.AF_INET, address)
        found = []
        for frame in self.frames():
            if frame[12:14] == b"\x08\x06" and frame[28:32] == packed:
                found.append(Claim(frame[22:28].hex(":"), frame[21] == 1 and frame[38:42] == packed))
            elif frame[12:14] == b"\x86\xdd" and frame[62:78] == packed and (frame[20], frame[54]) == (58, 136):
                found.append(Claim(frame[6:12].hex(":"), not frame[58] & 0x40, bool(frame[58] & 0x80)))
        return found

    def announcements(self, address: str) -> int:
        return sum(claim.unasked for claim in self.claims(address))


@contextlib.contextmanager
def neighbour_of(lab: Any) -> Iterator[Neighbour]:
    with contextlib.ExitStack() as stack:
        neighbour = Neighbour(lab, stack.callback)
        for node in lab.names:
            neighbour.serve_on(node)
        yield neighbour

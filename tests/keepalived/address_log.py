"""Each time that a node's kernel gains or loses an address, however briefly."""
import contextlib
import socket
import struct

from lab import kernel

_RTMGRP_IPV4_IFADDR = 0x10
_CHANGES = {20: "added", 21: "removed"}  # RTM_NEWADDR and RTM_DELADDR.


class AddressLog:
    """For the machine with this first process. Close it when that loses power, because it keeps the machine's network alive."""

    def __init__(self, pid: int) -> None:
        with kernel.in_network_of(pid):
            self.socket = socket.socket(socket.AF_NETLINK, socket.SOCK_RAW | socket.SOCK_NONBLOCK, socket.NETLINK_ROUTE)
        self.socket.bind((0, _RTMGRP_IPV4_IFADDR))
        self.messages: list[bytes] = []
        self.begin = 0  # The index of the first message that is not forgotten.

    def _read(self) -> None:
        with contextlib.suppress(BlockingIOError):
            while True:
                self.messages.append(self.socket.recv(4096))

    def forget(self) -> None:
        self._read()
        self.begin = len(self.messages)

    def changes(self, address: str) -> tuple[str, ...]:
        """Since forget(). The kernel also reports an address that is set while it is there, which is no change."""
        self._read()
        found, last = [], "removed"
        for index, message in enumerate(self.messages):
            change = _CHANGES[struct.unpack_from("H", message, 4)[0]]
            if socket.inet_aton(address) in message and change != last:
                found += [change] * (index >= self.begin)
                last = change
        return tuple(found)

    def close(self) -> None:
        self.socket.close()

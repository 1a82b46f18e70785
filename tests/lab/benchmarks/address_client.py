"""The client of ./dev bench address, which sends echo requests to the address and notes which nodes hold it."""
import contextlib
import dataclasses
import os
import select
import socket
import struct
import threading
import time
from collections.abc import Callable, Iterator

from .address_products import ADDRESS

PACE = 0.001
_ECHO = struct.Struct("!BBHI")  # Type, code, checksum, and a number in the place of identifier and sequence.
_IP_HEADER = 20


@contextlib.contextmanager
def punctual() -> Iterator[None]:
    """This thread wakes on time, however busy the nodes are."""
    os.sched_setscheduler(0, os.SCHED_RR | os.SCHED_RESET_ON_FORK, os.sched_param(1))
    try:
        yield
    finally:
        os.sched_setscheduler(0, os.SCHED_OTHER, os.sched_param(0))


@dataclasses.dataclass
class Request:
    sent: float
    holders: list[str]  # Those that the client could reach.
    answered: bool = False


def seconds_while(requests: list[Request], condition: Callable[[Request], bool]) -> float:
    """Each request stands for the time until the next one."""
    return sum(after.sent - each.sent for each, after in zip(requests, requests[1:]) if condition(each))


class Client:
    """Asks while it is entered. An answer counts only if it comes before the next request."""

    def __init__(self, icmp: socket.socket, holders: Callable[[], list[str]]) -> None:
        self.icmp, self.holders, self.running = icmp, holders, True
        self.requests: list[Request] = []
        self.thread = threading.Thread(target=self._ask)

    def __enter__(self) -> "Client":
        self.thread.start()
        return self

    def __exit__(self, *_: object) -> None:
        self.running = False
        self.thread.join()
        self.icmp.close()

    def served_by(self, node: str, seconds: float) -> bool:
        """Whether that node alone has answered everything for so long."""
        now = time.monotonic()
        for each in reversed(self.requests):
            if not each.answered or each.holders != [node]:
                break
            if each.sent <= now - seconds:
                return True
        return False

    def _ask(self) -> None:
        with punctual():
            while self.running:
                request, number = Request(time.monotonic(), self.holders()), len(self.requests)
                self.icmp.sendto(_ECHO.pack(8, 0, -(0x800 + number) % 0xffff, number), (ADDRESS, 0))
                while select.select([self.icmp], [], [], max(0, request.sent + PACE - time.monotonic()))[0]:
                    kind, _, _, echoed = _ECHO.unpack_from(self.icmp.recv(200), _IP_HEADER)
                    request.answered |= (kind, echoed) == (0, number)
                self.requests.append(request)

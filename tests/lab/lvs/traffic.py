#!/usr/bin/env python3
"""A real server and its clients, for threads of a test or as a program in a guest.

  traffic.py serve NAME            answer on all of PORTS
  traffic.py ask ADDRESS COUNT     count who answers on port 80
  traffic.py talk ADDRESS          send each line of standard input over one connection, and print the answers
"""
import collections
import contextlib
import itertools
import socket
import struct
import sys
import threading
import time
from collections.abc import Callable, Sequence

PORTS = (22, 23, 80, 90, 443, 3306, 8080)
UDP_PORT = 5300
TIMEOUT = 20.0
SocketMaker = Callable[[int, int], socket.socket]


class Server:
    """Answers HTTP with "NAME GOOD", and any other line or datagram with "NAME PEER LINE"."""

    def __init__(self, name: str, make_socket: SocketMaker = socket.socket) -> None:
        self.name, self.make_socket, self.page = name, make_socket, "GOOD"
        self.listeners: dict[int, socket.socket] = {}
        self.connections: set[socket.socket] = set()
        self.start()

    def start(self) -> None:
        for port in {*PORTS, UDP_PORT} - set(self.listeners):
            listener = self.make_socket(socket.AF_INET6, socket.SOCK_DGRAM if port == UDP_PORT else socket.SOCK_STREAM)
            listener.setsockopt(socket.SOL_SOCKET, socket.SO_REUSEADDR, 1)
            listener.bind(("::", port))
            if port != UDP_PORT:
                listener.listen(64)
            self.listeners[port] = listener
            threading.Thread(target=self.echo if port == UDP_PORT else self.accept, args=(listener,), daemon=True).start()

    def stop(self, *ports: int) -> None:
        for port in ports or list(self.listeners):
            with self.listeners.pop(port) as listener, contextlib.suppress(OSError):
                listener.shutdown(socket.SHUT_RDWR)

    def crash(self) -> None:
        """Stops, and resets the open connections."""
        self.stop()
        for connection in list(self.connections):
            with contextlib.suppress(OSError):
                connection.setsockopt(socket.SOL_SOCKET, socket.SO_LINGER, struct.pack("ii", 1, 0))
                connection.shutdown(socket.SHUT_RD)

    def accept(self, listener: socket.socket) -> None:
        with contextlib.suppress(OSError):
            while True:
                threading.Thread(target=self.answer, args=listener.accept(), daemon=True).start()

    def echo(self, listener: socket.socket) -> None:
        with contextlib.suppress(OSError):
            while (received := listener.recvfrom(2000))[0]:
                listener.sendto(self.reply(received[1][0], received[0]), received[1])

    def reply(self, peer: str, line: bytes) -> bytes:
        return f"{self.name} {peer.removeprefix('::ffff:')} ".encode() + line

    def answer(self, connection: socket.socket, peer: tuple[str, int]) -> None:
        self.connections.add(connection)
        with contextlib.suppress(OSError), connection, connection.makefile("rb") as lines, contextlib.ExitStack() as end:
            end.callback(self.connections.discard, connection)
            for line in lines:
                if line.startswith(b"GET "):
                    while lines.readline().strip():
                        pass
                    body = f"{self.name} {self.page}\n"
                    connection.sendall(f"HTTP/1.0 200 OK\r\nContent-Length: {len(body)}\r\n\r\n{body}".encode())
                    return
                connection.sendall(self.reply(peer[0], line))
                if line == b"linger\n":  # The connection ends as slowly as one of a distant client.
                    end.callback(time.sleep, 0.1)


Answer = collections.namedtuple("Answer", "server peer text")


class Connection:
    def __init__(self, address: str, port: int = 80, make_socket: SocketMaker = socket.socket, source: str = "",
                 timeout: float = TIMEOUT, source_port: int = 0) -> None:
        kind = socket.SOCK_DGRAM if port == UDP_PORT else socket.SOCK_STREAM
        self.socket = make_socket(socket.AF_INET6 if ":" in address else socket.AF_INET, kind)
        self.socket.settimeout(timeout)
        self.socket.bind((source, source_port))
        self.socket.connect((address, port))
        self.lines = self.socket.makefile("r")

    def say(self, text: str = "hello") -> Answer:
        self.socket.sendall(text.encode() + b"\n")
        words = self.lines.readline().split()
        if len(words) != 3 or words[2] != text:
            raise ConnectionError(f"the server answered {str(words)[:80]}")
        return Answer(*words)

    def close(self) -> None:
        self.lines.close()
        self.socket.close()


def spread(count: int, connect: Callable[[], Connection]) -> dict[str, int]:
    """Who answers `count` connections, made one after the other; "nobody" counts those that fail."""
    names: collections.Counter[str] = collections.Counter()
    for _ in range(count):
        try:
            with contextlib.closing(connect()) as connection:
                names[connection.say().server] += 1
        except OSError:
            names["nobody"] += 1
    return dict(sorted(names.items()))


class Load:
    """Clients that ask without pause, from each of `sources` in turn. One of them keeps each connection for half a second,
    so that every operation meets a request in progress."""

    def __init__(self, connect: Callable[[str], Connection], sources: Sequence[str]) -> None:
        self.connect, self.sources, self.running = connect, sources, True
        self.answers: collections.Counter[str] = collections.Counter()
        self.failures: list[str] = []
        self.threads = [threading.Thread(target=self.ask, args=[length]) for length in (0, 0.5)]

    def __enter__(self) -> "Load":
        for thread in self.threads:
            thread.start()
        return self

    def __exit__(self, *_: object) -> None:
        self.running = False
        for thread in self.threads:
            thread.join()

    def ask(self, length: float) -> None:
        for source in itertools.takewhile(lambda _: self.running, itertools.cycle(self.sources)):
            try:
                with contextlib.closing(self.connect(source)) as connection:
                    connection.say()
                    time.sleep(length)
                    self.answers[connection.say().server] += 1
            except OSError as error:
                self.failures.append(f"{time.strftime('%T')} from {source}: {error}")


def main(command: str, subject: str, count: str = "1") -> None:
    if command == "serve":
        Server(subject)
        threading.Event().wait()
    elif command == "ask":
        print(", ".join(f"{name}: {times}" for name, times in spread(int(count), lambda: Connection(subject)).items()))
    else:
        connection = Connection(subject, timeout=120)
        print("connected", flush=True)
        for line in sys.stdin:
            print(*connection.say(line.strip()), flush=True)


if __name__ == "__main__":
    main(*sys.argv[1:])

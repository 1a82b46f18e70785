"""A client of PostgreSQL's protocol for simple queries without a password. Starting psql for each row would cost too much."""
import socket
import struct

PORT = 5432
Rows = list[list[str]]


class QueryError(OSError):
    """The server has answered with an error. The connection is of no further use."""


class Connection:
    def __init__(self, sock: socket.socket, address: str) -> None:
        """It notices within 2 s that the server's machine is gone, and otherwise waits as long as `sock.settimeout` allows."""
        self.sock, self.input = sock, sock.makefile("rb")
        try:
            sock.setsockopt(socket.SOL_SOCKET, socket.SO_KEEPALIVE, 1)
            for option, value in ((socket.TCP_KEEPIDLE, 1), (socket.TCP_KEEPINTVL, 1), (socket.TCP_USER_TIMEOUT, 2000)):
                sock.setsockopt(socket.IPPROTO_TCP, option, value)
            sock.settimeout(0.5)
            sock.connect((address, PORT))
            sock.settimeout(5)
            self._send(b"", struct.pack("!HH", 3, 0) + b"user\0postgres\0\0")
            self._answer()
        except OSError:
            self.close()
            raise

    def query(self, statement: str) -> Rows:
        """When this returns, the server has acknowledged the statement. NULL is returned as an empty text."""
        self._send(b"Q", statement.encode() + b"\0")
        return self._answer()

    def close(self) -> None:
        self.input.close()
        self.sock.close()

    def _send(self, kind: bytes, body: bytes) -> None:
        self.sock.sendall(kind + struct.pack("!I", len(body) + 4) + body)

    def _read(self, count: int) -> bytes:
        if len(data := self.input.read(count)) < count:
            raise ConnectionError("the server has closed the connection")
        return data

    def _answer(self) -> Rows:
        rows = []
        while True:
            kind, length = struct.unpack("!cI", self._read(5))
            body = self._read(length - 4)
            if kind == b"Z":
                return rows
            if kind == b"E":
                raise QueryError(next(field[1:] for field in body.split(b"\0") if field[:1] == b"M").decode(errors="replace"))
            if kind == b"D":
                rows.append(_columns(body))


def _columns(body: bytes) -> list[str]:
    values, at = [], 2
    while at < len(body):
        length = max(0, struct.unpack_from("!i", body, at)[0])
        values.append(body[at + 4:at + 4 + length].decode())
        at += 4 + length
    return values

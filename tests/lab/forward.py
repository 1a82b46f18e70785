"""forward.py PORT: relays each connection to the listening socket that is its standard input to PORT on loopback."""
import contextlib
import socket
import sys
import threading


def copy(source: socket.socket, sink: socket.socket) -> None:
    with contextlib.suppress(OSError):
        while data := source.recv(65536):
            sink.sendall(data)
    with contextlib.suppress(OSError):
        sink.shutdown(socket.SHUT_WR)


def relay(client: socket.socket, port: int) -> None:
    with contextlib.suppress(OSError), client, socket.create_connection(("127.0.0.1", port)) as server:
        for each in (client, server):
            each.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
        upstream = threading.Thread(target=copy, args=(client, server))
        upstream.start()
        copy(server, client)
        upstream.join()


if __name__ == "__main__":
    listener = socket.socket(fileno=0)
    while True:
        threading.Thread(target=relay, args=(listener.accept()[0], int(sys.argv[1]))).start()

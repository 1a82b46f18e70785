"""Runs servers for health checks: programs, and functions that answer a connection."""
import contextlib
import os
import socket
import subprocess
import tempfile
import threading
import time

from lab.harness import expect


def until(condition, what, seconds=90):
    end = time.monotonic() + seconds
    while not (value := condition()):
        expect(time.monotonic() < end, f"{what}: not within {seconds} s")
        time.sleep(0.2)
    return value


def listening(address, port):
    with socket.socket() as probe:
        return probe.connect_ex((address, port)) == 0


class ServerBed(contextlib.ExitStack):
    """A directory, and servers on one address of this thread's network namespace."""

    def __init__(self, address="127.0.0.1"):
        super().__init__()
        self.address = address
        self.dir = self.enter_context(tempfile.TemporaryDirectory())
        os.chmod(self.dir, 0o777)
        self.env = os.environ.copy()

    def write(self, name, text):
        with open(f"{self.dir}/{name}", "w", encoding="utf-8") as file:
            file.write(text)
        os.chmod(file.name, 0o755)
        return file.name

    def run(self, *command, **options):
        return subprocess.run(command, check=True, capture_output=True, text=True, cwd=self.dir, env=self.env, **options).stdout

    def start(self, *command, port=None, **options):
        log = self.enter_context(open(f"{self.dir}/{os.path.basename(command[0])}.log", "a+", encoding="utf-8"))
        process = subprocess.Popen(command, stdout=log, stderr=log, cwd=self.dir, env=self.env, **options)
        self.callback(process.wait)
        self.callback(process.terminate)
        process.output = lambda: log.seek(0) or log.read()[-3000:]
        if port:
            until(lambda: process.poll() is not None or listening(self.address, port), command[0])
            expect(process.poll() is None, process.output())
        return process

    def certificate(self, name="test", addresses=()):
        """The files of a self-signed certificate and of its key. The first call for a name makes them."""
        prefix = "" if name == "test" else f"{name}-"
        files = f"{self.dir}/{prefix}cert.pem", f"{self.dir}/{prefix}key.pem"
        if not os.path.exists(files[0]):
            self.run("openssl", "req", "-x509", "-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:P-256", "-nodes", "-subj",
                     f"/CN={name}", "-addext", ",IP:".join([f"subjectAltName=DNS:{name},DNS:www.{name}", *addresses]),
                     "-out", files[0], "-keyout", files[1])
        return files

    def tcp(self, talk, tls=None):
        listener = self.enter_context(socket.create_server((self.address, 0), backlog=512))

        def serve(connection):
            with contextlib.suppress(OSError), (tls.wrap_socket(connection, server_side=True) if tls else connection) as peer:
                talk(peer)

        def accept():
            with contextlib.suppress(OSError):
                while True:
                    threading.Thread(target=serve, args=[listener.accept()[0]], daemon=True).start()
        threading.Thread(target=accept, daemon=True).start()
        return listener.getsockname()[1]

    def udp(self, answer):
        server = self.enter_context(socket.socket(type=socket.SOCK_DGRAM))
        server.bind((self.address, 0))

        def serve():
            with contextlib.suppress(OSError):
                while True:
                    request, peer = server.recvfrom(4096)
                    server.sendto(answer(request), peer)
        threading.Thread(target=serve, daemon=True).start()
        return server.getsockname()[1]


def dialogue(greeting, replies):
    def talk(peer):
        peer.sendall(greeting)
        for line in peer.makefile("rb"):
            peer.sendall(next((reply for start, reply in replies.items() if line.startswith(start)), b""))
    return talk


def answer(text, forever=b"", pause=0.0):
    def talk(peer):
        peer.recv(4096)
        peer.sendall(text)
        while forever:
            peer.sendall(forever)
            time.sleep(pause)
    return talk


def hang(peer):
    while peer.recv(4096):
        pass

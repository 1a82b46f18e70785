"""Simulated power devices on loopback, for tests of the plugins alone and for the benchmark."""
import contextlib
import itertools
import os
import select
import socket
import subprocess
import tempfile
import threading
import time

from lab.paths import TESTBEDS

from .power_lab import install_devices

LOOPBACK = "127.0.0.1"
# power ACTION NAME. While the file "stuck" exists it accepts commands and does nothing.
SWITCH = """#!/bin/sh
cd "${0%/*}"
if [ "$1" = status ]; then read -r state <"$2"; echo "$state"; exit; fi
[ -e stuck ] || { echo "$1 $2" >>history; echo "$1" >"$2.new"; mv "$2.new" "$2"; }
"""


def udp_socket():
    sock = socket.socket(socket.AF_INET, socket.SOCK_DGRAM)
    sock.bind((LOOPBACK, 0))
    return sock


class Device:
    """kind "bmc" powers the one name; kind "pdu" has an outlet for each name."""

    def __init__(self, kind, *names):
        install_devices()
        self.temporary = tempfile.TemporaryDirectory(prefix="systole-device-", ignore_cleanup_errors=True)
        self.directory, self.names = self.temporary.name, names
        self._write("power", SWITCH)
        os.chmod(f"{self.directory}/power", 0o755)
        self.reset()
        with udp_socket() as sock:
            self.port = sock.getsockname()[1]
        self.program = f"{TESTBEDS}/{'ipmi-bmc' if kind == 'bmc' else 'snmp-pdu'}"
        words = [f"{names[0]}={LOOPBACK}:{self.port}"] if kind == "bmc" else ["--port", str(self.port), *names]
        subprocess.run([self.program, "start", "--dir", f"{self.directory}/device", "--command", f"{self.directory}/power", *words],
                       check=True)

    def __enter__(self):
        return self

    def __exit__(self, *_):
        subprocess.run([self.program, "stop", "--dir", f"{self.directory}/device"], check=True)
        self.temporary.cleanup()

    def _write(self, name, text):
        with open(f"{self.directory}/{name}", "w", encoding="utf-8") as file:
            file.write(text)

    def _lines(self, name):
        with open(f"{self.directory}/{name}", encoding="utf-8") as file:
            return file.read().splitlines()

    def reset(self):
        self._write("history", "")
        for name in self.names:
            self._write(name, "on\n")

    def state(self, name):
        return self._lines(name)[0]

    def history(self):
        """The commands so far. A retransmission counts once."""
        return [line for line, _ in itertools.groupby(self._lines("history"))]

    @contextlib.contextmanager
    def stuck(self):
        self._write("stuck", "")
        try:
            yield
        finally:
            os.remove(f"{self.directory}/stuck")


class Server:
    """Answers each datagram with the list of datagrams that answer() returns, on a thread."""

    def __init__(self):
        self.sock, self.stopping = udp_socket(), False
        self.port = self.sock.getsockname()[1]
        self.thread = threading.Thread(target=self._serve)

    def __enter__(self):
        self.thread.start()
        return self

    def __exit__(self, *_):
        self.stopping = True
        self.thread.join()
        self.sock.close()

    def answer(self, request):
        raise NotImplementedError

    def _serve(self):
        while not self.stopping:
            if select.select([self.sock], [], [], 0.05)[0]:
                request, client = self.sock.recvfrom(65536)
                for datagram in self.answer(request):
                    self.sock.sendto(datagram, client)


class Relay(Server):
    """Stands before a device. `change(answers)` gets all answers so far, and returns what is sent for the last one."""

    def __init__(self, port, change=lambda answers: answers[-1:]):
        super().__init__()
        self.device, self.change, self.answers = (LOOPBACK, port), change, []
        self.device_seconds = 0.0
        self.upstream = udp_socket()

    def __exit__(self, *_):
        super().__exit__()
        self.upstream.close()

    def _serve(self):
        client, asked, answered = None, None, 0.0
        while not self.stopping:
            ready = select.select([self.upstream, self.sock], [], [], 0.05)[0]
            if self.upstream in ready:
                self.answers.append(self.upstream.recv(65536))
                now = time.perf_counter()
                self.device_seconds += now - (asked or answered)  # Without `asked`, it answers a retransmission.
                asked, answered = None, now
                for datagram in self.change(self.answers):
                    self.sock.sendto(datagram, client)
            if self.sock in ready:
                request, client = self.sock.recvfrom(65536)
                asked = asked or time.perf_counter()
                self.upstream.sendto(request, self.device)

"""Receivers of alerts on loopback: an HTTP server, and Debian's Alertmanager and snmptrapd."""
import contextlib
import http.server
import json
import os
import pathlib
import socket
import ssl
import subprocess
import tempfile
import threading
import urllib.request

from lab import packages
from lab.harness import wait_for
from lab.paths import ROOT

AGENTS = ROOT / "agents/alerts"


class Webhook(http.server.ThreadingHTTPServer):
    """Keeps the bodies of the requests that it answers with 204, and the path and headers of all."""

    class Handler(http.server.BaseHTTPRequestHandler):
        def do_POST(self):
            body = json.loads(self.rfile.read(int(self.headers["Content-Length"])).decode())
            self.server.requests.append((self.path, self.headers))
            self.server.meanwhile()
            status = self.server.status
            if status == 204:
                self.server.bodies.append(body)
            self.send_response(status)
            self.send_header("Location", "/elsewhere")
            self.end_headers()
            self.wfile.write(b"" if status == 204 else self.server.explanation)

        def log_message(self, *_):
            pass

    def __init__(self, certificate=None):
        super().__init__(("127.0.0.1", 0), self.Handler)
        self.status, self.bodies, self.requests, self.meanwhile = 204, [], [], lambda: None
        self.explanation = b""
        self.url = f"http{'s' if certificate else ''}://127.0.0.1:{self.server_port}"
        if certificate:
            context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
            context.load_cert_chain(certificate)
            self.socket = context.wrap_socket(self.socket, server_side=True)
        threading.Thread(target=self.serve_forever, daemon=True).start()

    def __exit__(self, *_):
        self.shutdown()
        self.server_close()


def free_address(kind):
    with socket.socket(type=kind) as probe:
        probe.bind(("127.0.0.1", 0))
        return f"127.0.0.1:{probe.getsockname()[1]}"


def free_udp_address():
    return free_address(socket.SOCK_DGRAM)


@contextlib.contextmanager
def alertmanager(receiver):
    """Gives the URL of its alerts, and a function that returns the active ones. It notifies the URL `receiver`."""
    address = free_address(socket.SOCK_STREAM)
    url = f"http://{address}/api/v2/alerts"

    def active():
        with contextlib.suppress(OSError), urllib.request.build_opener(urllib.request.ProxyHandler({})).open(url) as answer:
            return json.load(answer)
        return None

    with tempfile.TemporaryDirectory() as directory:
        conf = pathlib.Path(directory, "alertmanager.yml")
        conf.write_text(json.dumps({
            "global": {"resolve_timeout": "5s"},
            "route": {"receiver": "hook", "group_by": ["..."], "group_wait": "1s", "group_interval": "1s"},
            "receivers": [{"name": "hook", "webhook_configs": [{"url": receiver, "send_resolved": True}]}]}), encoding="utf-8")
        root = packages.unpacked("alertmanager")
        # It reads its templates from /usr/share, so it gets the package's in a mount namespace of its own.
        command = ["unshare", "--map-root-user", "--mount", "sh", "-c", 'mount --bind "$0/usr/share" /usr/share && exec "$@"',
                   root, *packages.command(root, "/usr/bin/prometheus-alertmanager")]
        with subprocess.Popen([*command, f"--config.file={conf}", f"--storage.path={directory}", "--log.level=error",
                               f"--web.listen-address={address}", "--cluster.listen-address="]) as daemon:
            try:
                wait_for(lambda: active() is not None, 60, "Alertmanager's start")
                yield url, active
            finally:
                daemon.terminate()


@contextlib.contextmanager
def snmptrapd(configuration):
    """Gives its address, and a function that returns the notifications so far, each as a dict by the MIB's names."""
    address = free_udp_address()
    with tempfile.TemporaryDirectory() as directory:
        conf, log = pathlib.Path(directory, "trapd.conf"), pathlib.Path(directory, "log")
        conf.write_text(configuration, encoding="utf-8")
        log.touch()

        def received():
            lines = [line for line in log.read_text(encoding="utf-8").splitlines() if line.startswith("got\t")]
            return [dict(pair.split(" = ", 1) for pair in line.split("\t")[1:]) for line in lines]

        command = packages.command(packages.unpacked("snmptrapd"), "/usr/sbin/snmptrapd")
        with subprocess.Popen([*command, "-f", "-n", "-X", "-C", "-c", conf, "-Lf", log, "-m", AGENTS / "SYSTOLE-MIB.txt", "-OsQ",
                               "-F", "got\t%v\n", address], env={**os.environ, "SNMP_PERSISTENT_DIR": directory},
                              stderr=subprocess.DEVNULL) as daemon:
            try:
                wait_for(lambda: "NET-SNMP version" in log.read_text(encoding="utf-8"), 30, "snmptrapd's start")
                yield address, received
            finally:
                daemon.terminate()

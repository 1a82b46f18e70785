"""A quorum device for a lab, and a real systole-qnetd on its client's host."""
import contextlib
import os
import re
import shutil
import subprocess

from lab.harness import binaries, rewrite, wait_for

TLS = "/etc/corosync/qdevice/net/tls"


def quorum(lab, node):
    """(quorate, votes, flags), as corosync-quorumtool says."""
    text = lab.exec(node, "corosync-quorumtool", "-s").stdout

    def value(name):
        return (re.search(rf"^{name}:\s+(.*)$", text, re.M) or [None, ""])[1].strip()
    return value("Quorate") == "Yes", int(value("Total votes") or 0), value("Flags").split()


def configure(lab, device):
    """Writes the device into every node's corosync.conf, and starts the nodes."""
    for node in lab.names:
        path = lab.disk(node, "/etc/corosync/corosync.conf")
        with open(path, encoding="utf-8") as file:
            text = file.read()
        lab.write(node, "/etc/corosync/corosync.conf", text.replace("quorum {\n", "quorum {\n  device {\n" + device + "  }\n", 1))
    for node in lab.names:
        lab.start(node)


class Qnetd:
    def __init__(self, lab, port=5403):
        self.lab, self.child, self.port = lab, None, port
        self.folder = f"{lab.directory}/qnetd" + ("" if port == 5403 else f"-{port}")

        def run(*argv):
            subprocess.run([f"{binaries()}/systole-qnetd", *argv, "--folder", f"{self.folder}/tls"], check=True,
                           stdout=subprocess.DEVNULL)
        run("--init")
        run("--sign", lab.lab["name"], "--out", f"{self.folder}/nodes")

    def certify(self, cluster=None):
        """`cluster` is the cluster_name, if that is not the lab's name."""
        if cluster:
            shutil.rmtree(f"{self.folder}/nodes")
            subprocess.run([f"{binaries()}/systole-qnetd", "--sign", cluster, "--out", f"{self.folder}/nodes", "--folder",
                            f"{self.folder}/tls"], check=True, stdout=subprocess.DEVNULL)
        for node in self.lab.names:
            os.makedirs(self.lab.disk(node, TLS), exist_ok=True)
            for name in ("ca.pem", "cert.pem", "key.pem"):
                with open(f"{self.folder}/nodes/{name}", encoding="utf-8") as file:
                    self.lab.write(node, f"{TLS}/{name}", file.read(), 0o600)

    def start(self, programs=None):
        with open(f"{self.folder}/log", "ab") as log:
            self.child = self.lab.spawn("host", f"{programs or binaries()}/systole-qnetd", "--folder", f"{self.folder}/tls",
                                        "--socket", f"{self.folder}/socket", "--state", f"{self.folder}/state/votes",
                                        "--port", str(self.port), stdout=log, stderr=log, stdin=subprocess.DEVNULL)
        wait_for(lambda: "Connected" in self.tool("-s"), 10, "the arbitrator answering its tool", last=self.log)

    def kill(self):
        self.lab.end_of(self.child)

    def tool(self, *options):
        return subprocess.run([f"{binaries()}/systole-qnetd-tool", "-p", f"{self.folder}/socket", *options], text=True,
                              capture_output=True, check=False).stdout

    def log(self):
        with open(f"{self.folder}/log", encoding="utf-8", errors="replace") as file:
            return "".join(file.readlines()[-25:])


@contextlib.contextmanager
def with_arbitrator(lab):
    """For a lab whose daemons have not started. The arbitrator runs on its client's host."""
    qnetd = Qnetd(lab)
    qnetd.certify()
    qnetd.start()
    try:
        device = f"  device {{\n model: net\n votes: 1\n net {{\n host: {lab.address('host')}\n }}\n }}\n"
        rewrite(lab, lambda text: text.replace("quorum {\n", "quorum {\n" + device))
        yield
    finally:
        qnetd.kill()

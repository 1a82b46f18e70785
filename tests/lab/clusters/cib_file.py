"""A configuration that the tools edit in a file."""
import contextlib
import os
import re
import subprocess
import tempfile
from pathlib import Path

from lab.harness import binaries, expect

PATIENCE = 60


class CibFile:
    """Two nodes without a daemon."""

    def __init__(self, folder):
        self.path, self.input = Path(folder, "cib.xml"), Path(folder, "input")
        self.path.write_text('<cib validate-with="pacemaker-3.9" admin_epoch="0" epoch="1" num_updates="0" have-quorum="1">'
                             '<configuration><crm_config/><nodes><node id="1" uname="n1"/><node id="2" uname="n2"/></nodes>'
                             '<resources/><constraints/></configuration><status/></cib>')

    def call(self, tool, *words):
        own = {"CIB_file": str(self.path), "SYSTOLE_AGENTS_DIR": f"{binaries()}/../resource.d"}
        return subprocess.run([f"{binaries()}/{tool}", *words], env=os.environ | own, text=True,
                              stdin=subprocess.DEVNULL, capture_output=True, timeout=PATIENCE, check=False)

    def run(self, *words, says=(), fails=False):
        done = self.call(*words)
        text = done.stdout + done.stderr
        expect(bool(done.returncode) == fails and all(re.search(each, text) for each in says), f"{words}: {says}: {text}")
        return done.stdout

    def translate(self, conf, **expected):
        self.input.write_text(conf)
        return self.run("crm", "import", "keepalived", self.input, "--nodes", "n1,n2", **expected)

    def load(self, text, *options, **expected):
        self.input.write_text(text)
        self.run("crm", *options, "configure", "load", "update", self.input, **expected)

    def simulate(self, *events):
        self.run("crm_simulate", "-x", self.path, "-S", "-O", self.path, *events)

    def publish(self, node, name, value):
        self.run("crm_attribute", "-N", node, "-l", "reboot", "-n", name, "-v", value)


@contextlib.contextmanager
def cib_file():
    with tempfile.TemporaryDirectory() as folder:
        yield CibFile(folder)

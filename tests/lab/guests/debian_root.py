"""A Debian root in which the last commit is built and installed (tests/testbeds/debian-root)."""
import os
import pathlib
import shutil
import subprocess

from lab import packages
from lab.harness import Failed, expect
from lab.paths import ROOT

INSTALL = "tests/testbeds/install-packages"


class Debian:
    """A minimal system with a clone of this repository in /src."""

    def __init__(self, suite, name, release):
        if os.geteuid() != 0:
            suite.skip(name, "a Debian root needs root")
            raise Failed(name)
        self.root = pathlib.Path(packages.cache_directory()).parent / "roots" / name
        self.enter = [ROOT / "tests" / "testbeds" / "debian-root", release, self.root]
        if not os.environ.get("SYSTOLE_KEEP_ROOT"):
            shutil.rmtree(self.root, ignore_errors=True)
        with suite.step(f"Debian {release} is installed in {self.root}"):
            git = ["git", "-C", self.root / "src"]
            for command in ([*self.enter, "mkdir", "-p", "/src"], [*git, "init", "-q"], [*git, "fetch", "-q", ROOT, "HEAD"],
                            [*git, "checkout", "-qf", "FETCH_HEAD"]):
                subprocess.run(command, check=True)

    def run(self, script, status=0):
        """Shows the output as it comes, and returns it."""
        lines = []
        with subprocess.Popen([*self.enter, "bash", "-ec", f"cd /src\n{script}"], stdin=subprocess.DEVNULL, stdout=subprocess.PIPE,
                              stderr=subprocess.STDOUT, text=True, errors="replace") as process:
            for line in process.stdout:
                print(line if line.startswith("[") else f"     {line}", end="", flush=True)
                lines.append(line)
        expect(process.returncode == status, f"exit status {process.returncode} of: {script}")
        return "".join(lines)

"""A Debian root in which the last commit is built and installed (tests/testbeds/debian-root)."""
import os
import pathlib
import shutil
import subprocess

from lab import packages
from lab.harness import Failed, expect
from lab.paths import ROOT

INSTALL = "tests/testbeds/install-packages"
# It tells dpkg of the toolchain that a root has borrowed.
TOOLCHAIN_PACKAGE = """Package: lent-toolchain
Version: 1
Architecture: all
Maintainer: Systole maintainers <maintainers@systole.invalid>
Provides: cmake (= 4.4), g++ (= 4:16)
Description: GCC and CMake from outside Debian"""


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

    def lend_toolchain(self):
        """Debian 12 and 13 have neither GCC 16 nor CMake 4.4, so the root gets a copy of this machine's."""
        def answer(*command):
            return pathlib.Path(subprocess.run(command, capture_output=True, text=True, check=True).stdout.strip()).resolve()

        gcc = answer("g++", "-print-libgcc-file-name").parents[4]  # PREFIX/lib/gcc/TARGET/VERSION/libgcc.a
        cmake = pathlib.Path(shutil.which("cmake")).resolve().parents[1]
        expect(pathlib.Path("/usr") not in (gcc, cmake), "this needs a GCC and a CMake that are installed outside /usr")
        commands = [shutil.which(name) for name in ("c++", "cc", "g++", "gcc", "cmake", "ctest")]
        subprocess.run(["cp", "-a", "--parents", gcc, cmake, *commands, self.root], cwd="/", check=True)
        runtime = answer("g++", "-print-file-name=libstdc++.so.6").parent
        links = "; ".join(f"ln -sf {path} /usr/local/bin/" for path in commands if not path.startswith("/usr/local/bin/"))
        self.run(f"""{links}
            echo {runtime} >/etc/ld.so.conf.d/00-gcc.conf; ldconfig
            mkdir -p /tmp/toolchain/DEBIAN; echo '{TOOLCHAIN_PACKAGE}' >/tmp/toolchain/DEBIAN/control
            dpkg-deb --build /tmp/toolchain; dpkg --install /tmp/toolchain.deb""")
        return self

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

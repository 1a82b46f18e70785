#!/usr/bin/env python3
"""The packaged programs under the oldest libraries of the supported systems, which micromamba fetches from conda-forge.

Each program gets the loader of glibc 2.34 as its interpreter, so the programs that it starts run under that loader too.
"""
import atexit
import functools
import os
import pathlib
import re
import shutil
import sys
import tempfile

import shipped
from lab import packages
from lab.guests.servers import run
from lab.harness import Cluster, Failed, expect, main
from lab.paths import TESTBEDS

# Directory -> what is installed there, and the files that are taken from it. libcurl 7.76 brings an OpenSSL 1.1 of its own.
ENVIRONMENTS = {"base": (["--no-deps", "sysroot_linux-64=2.34", "openssl=3.0.2", "libgcc-ng=11.2.0"],
                         ["libssl.so.3", "libcrypto.so.3", "libgcc_s.so.1"]),
                "curl": (["libcurl=7.76.1"], ["libcurl.so.4"]),
                "systemd": (["libsystemd0=249"], ["libsystemd.so.0"])}
# The supported systems refuse TLS before 1.2. That OpenSSL 1.1 accepts it unless its configuration says otherwise.
TLS_POLICY = """openssl_conf = library
[library]
ssl_conf = ssl
[ssl]
system_default = policy
[policy]
MinProtocol = TLSv1.2
"""
GLIBC = "base/x86_64-conda-linux-gnu/sysroot/lib64"
SUITES = ["system/test_failover.py", "system/test_tools.py", "system/test_ldirectord.py", "system/test_remote_nodes.py",
          "lvs/test_checks.py", "fencing/test_plugins.py", "fencing/test_redfish.py"]


@functools.cache
def old_system():
    """A directory with the libraries, and with bin and resource.d as a build has them."""
    top = pathlib.Path(tempfile.mkdtemp(prefix="systole-old-libraries-", dir="/var/cache"))  # Nodes have their own /tmp.
    atexit.register(shutil.rmtree, top)
    top.chmod(0o755)
    run(TESTBEDS / "install-packages", "patchelf", timeout=None)
    search_path = [top / GLIBC, top / "lib"]
    (top / "lib").mkdir()
    for name, (wanted, files) in ENVIRONMENTS.items():
        run("micromamba", "create", "--quiet", "--yes", "--root-prefix", pathlib.Path(packages.cache_directory()).parent / "conda",
            "--prefix", top / name, "--always-copy", "--override-channels", "--channel", "conda-forge", *wanted, timeout=None)
        for file in files:
            shutil.copy(top / name / "lib" / file, top / "lib")
            run("patchelf", "--force-rpath", "--set-rpath", f"{top / GLIBC}:{top}/lib:{top / name}/lib", top / "lib" / file)
    (top / "curl/ssl/openssl.cnf").write_text(TLS_POLICY)
    for name in ("systole", "systole-qnetd"):
        run("dpkg-deb", "--extract", shipped.package(f"{name}_*.deb"), top)
    (top / "usr/lib/systole/resource.d").symlink_to("agents")
    (top / "usr/lib/systole/alerts").symlink_to(top / "usr/share/systole/alerts")
    for program in programs(top):
        run("patchelf", "--set-interpreter", top / GLIBC / "ld-linux-x86-64.so.2", program)
        run("patchelf", "--force-rpath", "--set-rpath", ":".join(map(str, search_path)), program)
    os.environ["SYSTOLE_BIN"] = str(top / "usr/lib/systole/bin")
    return top


def programs(top):
    files = [path for path in (top / "usr").rglob("*") if path.is_file() and not path.is_symlink()]
    return [path for path in files if path.read_bytes()[:4] == b"\x7fELF"]


def prepared(suite):
    if not shutil.which("micromamba"):
        suite.skip("the programs under glibc 2.34", "micromamba is not installed")
        raise Failed("micromamba")
    return old_system()


def loading(suite):
    top = prepared(suite)
    with suite.step("the loader is that of glibc 2.34, and finds every symbol of every program"):
        expect("version 2.34" in run(top / GLIBC / "ld-linux-x86-64.so.2", "--version").stdout, "another loader")
        expect(len(programs(top)) >= 15, programs(top))
        for program in programs(top):
            said = run(program, env={"LD_TRACE_LOADED_OBJECTS": "1", "LD_WARN": "1", "LD_BIND_NOW": "1"}).stdout
            expect(f"libc.so.6 => {top}" in said and not re.search("not found|undefined|no version", said), f"{program}:\n{said}")
    with suite.step("a running daemon and its helper have only that C library"), suite.laboratory(1) as lab:
        Cluster(lab).wait_online("n1")
        maps = lab.exec("n1", "sh", "-ec", "cd /proc; cat $(pidof -s systoled)/maps $(pidof -s systole-execd)/maps",
                        check=True).stdout
        loaded = set(re.findall(r"/\S*/lib(?:c|crypto)[.-]\S*", maps))
        expect(loaded and all(path.startswith(str(top)) for path in loaded), loaded)


def suite_of(path):
    def scenario(suite):
        prepared(suite)
        with suite.step(f"tests/{path} passes under them"):
            result = run(sys.executable, shipped.ROOT / "tests" / path, check=False, timeout=1800)
            print("     " + result.stdout.splitlines()[-1])
            expect(result.returncode == 0 and "\n0 passed" not in result.stdout, result.stdout[-6000:])
        for what, why in re.findall(r"^skipped: (.*?): (.*)", result.stdout, re.M):
            suite.skip(what, why)
    scenario.__name__ = path
    return scenario


if __name__ == "__main__":
    main("old-libraries", loading, *map(suite_of, SUITES), needs_programs=False)

#!/usr/bin/env python3
"""./dev demo with programs that it has not built."""
import os
import pathlib
import shutil
import subprocess
import tempfile

from lab.client import agents_directory
from lab.harness import Suite, binaries, expect, main
from lab.paths import ROOT

PROGRAMS = ("systole", "systoled", "systole-execd", "crm", "crm_mon", "crm_resource", "crmadmin", "cibadmin")


def install(prefix: pathlib.Path) -> pathlib.Path:
    """Lays the programs out as a package does, and returns their directory. Any attempt to compile fails."""
    programs = prefix / "lib" / "systole" / "bin"
    programs.mkdir(parents=True)
    for name in PROGRAMS:
        shutil.copy(f"{binaries()}/{name}", programs, follow_symlinks=False)
    shutil.copytree(agents_directory(), programs.with_name("agents"))
    (prefix / "sbin").mkdir()
    (prefix / "sbin" / "systole").symlink_to(programs / "systole")
    for name in ("cmake", "g++"):
        (prefix / "sbin" / name).symlink_to("/bin/false")
    return programs


def given_programs(suite: Suite) -> None:
    with tempfile.TemporaryDirectory() as directory:
        prefix = pathlib.Path(directory)
        prefix.chmod(0o755)
        programs = install(prefix)

        def gives(status: int, text: str, *words: str, given: str = "") -> None:
            environment = os.environ | {"PATH": f"{prefix}/sbin:{os.environ['PATH']}", "SYSTOLE_BIN": given}
            done = subprocess.run([ROOT / "dev", "demo", *words], cwd=prefix, env=environment, text=True, check=False,
                                  stdout=subprocess.PIPE, stderr=subprocess.STDOUT)
            expect(done.returncode == status and text in done.stdout, f"exit status {done.returncode}:\n{done.stdout}")

        with suite.step("with --installed the demo compiles nothing, and its service recovers"):
            gives(0, "has booted and is a member again", "--installed")
        with suite.step("missing programs, and two choices of them, are refused"):
            gives(1, f"no program systoled in {prefix}/nowhere", given="nowhere")
            gives(1, f"no program systole-web in {programs}", "--web", "--installed")
            gives(1, "only one of them", "--installed", given=str(programs))
        with suite.step("so are the programs of another release, and those without their agents"):
            (programs / "systoled").write_text("#!/bin/sh\necho Systole 0.4.0\n")
            gives(1, f"{programs} has Systole 0.4.0, but this demo needs Systole ", given=str(programs))
            shutil.rmtree(programs.with_name("agents"))
            gives(1, "agents are missing", "--installed")


if __name__ == "__main__":
    main("demo", given_programs)

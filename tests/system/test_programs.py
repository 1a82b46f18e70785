#!/usr/bin/env python3
"""What the programs answer where no cluster is needed: wrong words, a full disk, other data on what shall become a
quorum disk."""
import os
import re
import subprocess
import tempfile

from lab.harness import binaries, expect, main


def run(name, *words, out=subprocess.PIPE, **environment):
    done = subprocess.run([f"{binaries()}/{name}", *words], stdout=out, stderr=subprocess.PIPE, text=True, check=False, timeout=60,
                          env=os.environ | environment)
    return done.returncode, done.stdout or "", done.stderr


def output(suite):
    with tempfile.TemporaryDirectory() as folder:
        cib = f"{folder}/cib.xml"
        with open(cib, "w", encoding="utf-8") as file:
            file.write("<cib><configuration><crm_config/><nodes/><resources/><constraints/></configuration><status/></cib>")
        with suite.step("what a full disk cut off does not look good"), open("/dev/full", "w", encoding="utf-8") as full:
            for tool in (["cibadmin", "-Q"], ["crm_mon", "-1"], ["systole", "--help"]):
                code, _, errors = run(*tool, out=full, CIB_file=cib)
                expect(code != 0 and "is incomplete" in errors, f"{tool}: {code} {errors}")
        with suite.step("a pipe that closes early is no error"):
            done = subprocess.run(["sh", "-c", f"{binaries()}/cibadmin -Q | true"], env=os.environ | {"CIB_file": cib}, text=True,
                                  capture_output=True, check=False)
            expect(done.stderr == "", done.stderr)


def words(suite):
    with suite.step("a tool that is not there is named"):
        code, _, errors = run("systole", "rin")
        expect(code == 64 and "no tool rin" in errors, errors)
    with suite.step("systole-qnetd --out without --sign starts no server"):
        code, _, errors = run("systole-qnetd", "--out", "/nowhere")
        expect(code == 64 and "--sign" in errors, errors)
    with suite.step("systole-qnetd says that its log cannot be opened"):
        code, _, errors = run("systole-qnetd", "--log", "/dev/null/log")
        expect(code == 1 and "/dev/null/log: Not a directory" in errors and "--log" in errors, errors)
    with suite.step("the simulator runs no other seeds than those that were meant"):
        for mistake, remedy in ((["--trace"], "--seed N"), (["--shrink"], "--seed N"), (["--seed", "-1"], "use a whole number"),
                                (["--seed", "99999999999999999999"], "use a whole number")):
            code, said, errors = run("systole-sim", *mistake)
            expect(code != 0 and remedy in said + errors and "seeds," not in said, f"{mistake}: {code} {said}{errors}")
    with suite.step("every program's manual page bears its name, and its own exit codes"):
        for name in ("systole-keygen", "corosync-keygen", "systole-qnetd", "mkqdisk", "systoled"):
            expect(run(name, "--man")[1].startswith(f".TH {name}".replace("-", "\\-")), run(name, "--man")[1][:60])
        page = run("corosync-quorumtool", "--man")[1]
        expect("2 without quorum" in page and "crm_error" not in page, page[-300:])


def libraries(suite):
    with suite.step("the tools load no library that only the daemons need, because loading is most of their start"):
        dynamic = subprocess.run(["readelf", "-d", f"{binaries()}/systole"], capture_output=True, text=True, check=True).stdout
        needed = set(re.findall(r"NEEDED.*\[lib(.*?)\.so", dynamic))
        allowed = {"bz2", "c", "edit", "fmt", "gcc_s", "m", "ncursesw", "protobuf-lite", "pugixml", "stdc++", "tinfo"}
        expect("c" in needed and needed <= allowed, f"{needed - allowed}")


def quorum_disk(suite):
    with tempfile.TemporaryDirectory() as folder:
        image = f"{folder}/image"
        make = lambda *words: run("mkqdisk", "-c", image, "-l", "c", *words)
        with suite.step("mkqdisk makes no file of a mistyped path, but one that is asked for"):
            code, _, errors = make()
            expect(code != 0 and "--size" in errors and not os.path.exists(image), errors)
            code, said, errors = make("--size", "2048")
            expect(code == 0 and "is the quorum disk of cluster c" in said and os.path.getsize(image) == 2048 << 10, said + errors)
        with suite.step("mkqdisk leaves a filesystem alone, unless it is forced"):
            os.truncate(image, 0)
            os.truncate(image, 8 << 20)
            subprocess.run(["mke2fs", "-q", "-F", image], check=True, env=os.environ | {"PATH": "/usr/sbin:/sbin:" + os.environ["PATH"]})
            with open(image, "rb") as file:
                before = file.read()
            code, said, errors = make()
            with open(image, "rb") as file:
                expect(file.read() == before, "the filesystem was changed")
            expect(code != 0 and "--force" in errors, said + errors)
            expect(make("--force")[0] == 0, "not even forced")


if __name__ == "__main__":
    main("programs", output, words, libraries, quorum_disk)

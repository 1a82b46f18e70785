#!/usr/bin/env python3
"""The test runner itself: what it counts, which files are new, and what a change touches."""
import contextlib
import io
import pathlib
import re
import shutil
import subprocess
import sys
import tempfile

from lab.harness import expect, main
from tools import history, results, suites
from tools.jobs import Job, Runner, Stage

REPORT = """<testsuites><testsuite>
<testcase classname="Suite" name="Passes" status="run"/>
<testcase classname="Suite" name="Fails" status="run"><failure/></testcase>
<testcase classname="Suite" name="Skips" status="run"><skipped message="a_test.cc:7&#x0A;needs root"/></testcase>
</testsuite></testsuites>"""


def python(name, text, count=results.of_command, **more):
    return Job(name, [sys.executable, "-c", text], count, **more)


def run(*stages):
    with tempfile.TemporaryDirectory() as logs, contextlib.redirect_stdout(io.StringIO()) as printed:
        return Runner(pathlib.Path(logs)).run(list(stages)), printed.getvalue()


def counting(suite):
    with suite.step("a skipped case is listed by name, with its reason"):
        write = f"import os; open(os.environ['GTEST_OUTPUT'][4:], 'w').write({REPORT!r})"
        total, printed = run(Stage("unit", lambda: [python("a_test", write, results.of_gtest)]))
        expect(total == results.Counts(1, 1, ["a_test: Suite.Skips: needs root"]), str(total))
        expect(printed.endswith("skipped: a_test: Suite.Skips: needs root\n1 passed, 1 failed, 1 skipped\n"), printed)
    with suite.step("a crash, a hang and a script without a closing line each count as a failure"):
        total, _ = run(Stage("bad", lambda: [
            python("crash", "import os; os.abort()", results.of_gtest),
            python("hang", "import time; time.sleep(600)", timeout=1),
            python("silent", "", results.of_script),
            python("late", "print('2 passed, 0 failed'); exit(1)", results.of_script)]))
        expect((total.passed, total.failed) == (2, 4), str(total))
    with suite.step("what needs a failed build in the other lane does not run, and is named"):
        build = Stage("build", lambda: [python("build", "exit(1)", results.of_build)], background=True)
        total, _ = run(build, Stage("unit", lambda: [python("unit", "")], (build,)))
        expect(total == results.Counts(0, 1, ["unit: build failed"]), str(total))
    with suite.step("jobs run side by side as far as their places allow"):
        with tempfile.TemporaryDirectory() as directory:
            def noting(name, until="true", places=1):
                notes = f"cd {directory}; echo +{name} >>notes; until {until}; do sleep 0.05; done; echo -{name} >>notes"
                return Job(name, ["sh", "-c", notes], timeout=60, places=places)

            run(Stage("all", lambda: [noting("a", "grep -q +b notes"), noting("b", "grep -qe -a notes"), noting("c", places=9),
                                      noting("d")], at_once=3))
            notes = pathlib.Path(directory, "notes").read_text().split()
            expect(notes[2:] == ["-a", "-b", "+c", "-c", "+d", "-d"], notes)
    with suite.step("a known fault passes only while its own checker fails the seed"):
        def passes(line, status):
            judge = [sys.executable, str(pathlib.Path(results.__file__).with_name("known_fault.py")), "L14 stack runs"]
            job = Job("known", [*judge, "sh", "-c", f"echo '{line}'; exit {status}"])
            return run(Stage("sim", lambda: [job]))[0].passed == 1

        known = "seed 7: L14 stack runs: ip is not served"
        expect(passes(known, 1), "the known failure was refused")
        for line, status in (("nothing found", 0), ("seed 7: S21 plans: unsafe", 1), (known, 134)):
            expect(not passes(line, status), f"it passed with '{line}' and status {status}")
    with suite.step("a compiler's warning fails a build"):
        warns = python("build", "print('a.cc:1:2: warning: unused [-Wunused]')", results.of_build)
        expect(run(Stage("build", lambda: [warns]))[0].failed == 1, "it passed")


def without_apt(suite):
    with tempfile.TemporaryDirectory() as directory:
        programs = pathlib.Path(directory)
        for program in pathlib.Path("/usr/bin").iterdir():
            if not program.name.startswith(("apt", "dpkg")) and program.name != "mold":
                (programs / program.name).symlink_to(shutil.which(program.name) if program.name in ("g++", "cmake") else program)

        def configure(**environment):
            return subprocess.run([history.ROOT / "dev", "configure", "no-such-preset"], capture_output=True, text=True,
                                  env={"PATH": directory, **environment})

        with suite.step("without apt, ./dev lists the missing programs and libraries, and stops"):
            done = configure(PKG_CONFIG_LIBDIR=directory)
            expect(done.returncode == 1 and "\n  mold " in done.stderr and "\n  pugixml.pc " in done.stderr, done.stderr)
            expect("ccache" not in done.stderr and "no-such-preset" not in done.stderr, done.stderr)
        with suite.step("when they are there, it goes on to CMake"):
            (programs / "mold").symlink_to("/usr/bin/mold")
            expect("No such configure preset" in (said := configure().stderr), said)


def packaging(suite):
    def text(name):
        return (history.ROOT / name).read_text()

    with suite.step("the Debian changelog and the RPM spec have the project's version"):
        version = re.search(r"project\(systole VERSION (\S+)", text("CMakeLists.txt"))[1]
        expect(text("debian/changelog").startswith(f"systole ({version})"), "debian/changelog")
        expect(re.search(r"^Version: +(.*)", text("packaging/rpm/systole.spec"), re.M)[1] == version, "systole.spec")
    with suite.step("the source package depends on the libraries that ./dev installs"):
        installed = set(re.findall(r"^build +(\S+-dev) ", text("packaging/requirements.txt"), re.M)) - {"dpkg-dev"}
        declared = set(re.findall(r"\S+-dev\b", text("debian/control")))
        expect(declared == installed, f"{declared ^ installed}")


def files(suite):
    with tempfile.TemporaryDirectory() as directory:
        root = pathlib.Path(directory)

        def git(*words):
            subprocess.run(["git", "-c", "user.name=test", "-c", "user.email=test@example.org", *words], cwd=root, check=True,
                           capture_output=True)

        def commit(**texts):
            for name, text in texts.items():
                (root / name).write_text(text)
            git("add", ".")
            git("commit", "-m", "change")

        git("init")
        commit(old="one\n" * 20, kept="two\n" * 20)
        git("tag", "release")
        git("mv", "old", "moved")
        commit(added="three\n")
        commit(moved="rewritten\n")
        (root / "untracked").write_text("four\n")
        with suite.step("a file stays old when it is moved and later rewritten"):
            expect((new := history.new_files("release", root)) == {"added", "untracked"}, str(new))
        with suite.step("a change has both names of a moved file, and untracked files"):
            changed = history.changed_files("release", root)
            expect(changed == {"old", "moved", "added", "untracked"}, str(changed))


def touching(suite):
    with suite.step("a source touches the suites that link its module, a test only its own"):
        origin = suites.Origin("stonith", frozenset({"base", "cib", "stonith"}))
        for file, name, wanted in (("cib/ops/diff.cc", "stonith_test", True), ("cib/ops/diff_test.cc", "stonith_test", False),
                                   ("stonith/devices/agent_test.cc", "stonith_test", True),
                                   ("cli/session/plan.cc", "stonith_test", False),
                                   ("stonith/devices/agent_test.cc", "stonith_fuzz_smoke", False),
                                   ("README.md", "stonith_test", False),
                                   ("tests/corpus/stonith_fuzz/a", "stonith_fuzz_smoke", True),
                                   ("cmake/component.cmake", "stonith_test", True)):
            expect(suites.touches(file, name, origin) == wanted, f"{file} and {name}")


if __name__ == "__main__":
    main("tools", counting, without_apt, packaging, files, touching, needs_programs=False)

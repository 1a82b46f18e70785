#!/usr/bin/env python3
"""./dev test release and ./dev fmt --check, with small jobs and sources in repositories of their own."""
import contextlib
import json
import os
import pathlib
import shutil
import subprocess
import sys
import tempfile

from harness import expect, main, wait_for
import release
from tools.jobs import ROOT
from tools.touched import Scripts

# The command itself, with the jobs a and b in the part "first", and c and its build in the part "second".
COMMAND = """
from release import *
def job(name, count=results.of_script):
    return Job(name, [sys.executable, f"tests/fake/{name}.py"], count)
sys.exit(main(Scripts(ROOT), [Check("first", job("a"), at_once=2), Check("first", job("b"), at_once=2),
                              Check("second", job("c"), (job("make", results.of_build),))]))
"""
# A job notes its name, and runs the shell command in the variable of that name.
JOB = """import os, sys
name = os.path.basename(sys.argv[0])[:-3]
os.execlp("sh", "sh", "-c", f"echo {name} >>../ran; echo 1 passed, 0 failed; " + os.environ.get(name, ""))
"""
ALL = ["a", "b", "c", "make"]


class Repository:
    def __init__(self, directory):
        self.top, self.root, self.said = directory, directory / "main", ""
        self.environment = {"PATH": os.environ["PATH"], "HOME": str(directory), "PYTHONPATH": "tests"}
        (directory / ".gitconfig").write_text("[user]\nname = test\nemail = test@example.org\n")
        shutil.copytree(ROOT / "tests/tools", self.root / "tests/tools")
        self.shell("git init")
        copies = {name: (ROOT / name).read_text() for name in ("tests/run.py", "tests/release.py", ".gitignore")}
        self.first = self.commit({"source": "", **copies, **{f"tests/fake/{name}.py": JOB for name in ALL}})

    def shell(self, command, check=True):
        return subprocess.run(command, shell=True, cwd=self.root, env=self.environment, check=check, capture_output=True, text=True)

    def commit(self, additions):
        for name, text in additions.items():
            (self.root / name).parent.mkdir(parents=True, exist_ok=True)
            with open(self.root / name, "a") as file:
                file.write(text)
        return self.shell("git add . && git commit -qm change && git rev-parse HEAD").stdout[:8]

    def start(self, *arguments, **variables):
        (self.top / "ran").write_text("")
        return subprocess.Popen([sys.executable, "-c", COMMAND, *arguments], cwd=self.root, env=self.environment | variables,
                                stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True)

    def ran(self):
        return sorted((self.top / "ran").read_text().split())

    def gives(self, status, jobs, *arguments, says="", **variables):
        process = self.start(*arguments, **variables)
        self.said = process.communicate()[0]
        expect((process.returncode, self.ran()) == (status, jobs) and says in self.said and "Traceback" not in self.said,
               f"exit status {process.returncode} after {self.ran()}:\n{self.said}")


@contextlib.contextmanager
def repository():
    with tempfile.TemporaryDirectory() as directory:
        yield Repository(pathlib.Path(directory))


def sittings(suite):
    with repository() as repo:
        with suite.step("the status runs nothing, and a wrong part is refused"):
            repo.gives(1, [], "--status", says="NOT passed")
            repo.gives(2, [], "fuzz", says="fuzz is not a part")
        with suite.step("a named part runs its jobs at once, without the builds of others"):
            repo.gives(0, ["a", "b"], "first", says="The selection (first) has passed",
                       a="timeout 60 sh -c 'until grep -q b ../ran; do sleep 0.05; done'")
        with suite.step("a second run is refused, and an interrupted job is neither a pass nor a flake"):
            with repo.start(c="trap 'exit 0' TERM; echo ready >>../ran; sleep 600 & wait") as process:
                try:
                    wait_for(lambda: "ready" in repo.ran(), 60, "the job to begin")
                    repo.gives(1, [], says="already running")
                finally:
                    process.terminate()
                    process.communicate()
            repo.shell("printf '{\"call' >>.git/release-tests/record.jsonl")  # As after a power loss.
            repo.gives(0, ["c", "make"], says="3 passed on this commit and 0 on another. Flakes: 0.")
        with suite.step("the record outlasts build/ and serves another worktree"):
            repo.shell("rm -r build && git worktree add ../other")
            repo.root = repo.top / "other"
            repo.gives(0, [], says=f"The release test has passed for {repo.first}")
        with suite.step("a commit reruns what it touches, and the end names the other commit"):
            head = repo.commit({"tests/fake/a.py": "\n"})
            repo.gives(0, ["a"], says=f"{repo.first}, and not touched since: b second\nThe release test has passed for {head}")
            repo.gives(1, [], "--json", "--exact")
            expect([job["state"] for job in json.loads(repo.said)["parts"]["first"]["jobs"]] == ["passed", "due"], repo.said)
        with suite.step("--exact reruns the others, and a failure then cancels the earlier pass"):
            repo.gives(1, ["b", "c", "make"], "--exact", b="exit 1")
            repo.gives(1, [], "--status", says=f"failed: b on {head}")
        with suite.step("an unknown file touches everything, and a mended failure is no flake"):
            repo.commit({"unknown": ""})
            repo.gives(0, ALL, says="Flakes: 0.")
        with suite.step("a damaged record is an error"):
            repo.shell("echo {} >>../main/.git/release-tests/record.jsonl")
            repo.gives(1, [], says="is damaged")


def false_passes(suite):
    with repository() as repo:
        with suite.step("other programs, a choice of cases and a dirty tree are refused"):
            repo.gives(1, [], says="unset GTEST_FILTER, SYSTOLE_BIN.", SYSTOLE_BIN="bin", GTEST_FILTER="A", SYSTOLE_SUITE="cases")
            repo.shell("touch new")
            repo.gives(1, [], says="?? new")
        with suite.step("nothing is recorded or begun after a change of HEAD or of the tree, even one that was undone"):
            for change in ("touch new", "git commit --allow-empty -m more", "echo more >source; git checkout source"):
                repo.shell("rm -f new")
                repo.gives(1, ["make"], "second", says="changed during a job", make=change)
            expect(not (repo.root / ".git/release-tests/record.jsonl").exists(), "there is a record")
        with suite.step("a job that failed, skipped everything or lacks its build has not passed"):
            repo.gives(1, ["a", "b", "make"], says="not passed: b ran no case", a="echo the cause; exit 1", make="exit 1",
                       b="echo 0 passed, 0 failed, 1 skipped")
        with suite.step("flakes are kept with their logs, and skipped cases with their reasons"):
            repo.gives(0, ALL, b="echo skipped: disks: no root; echo 1 passed, 0 failed, 1 skipped")
            repo.gives(0, [], "--status", says="skipped: b: disks: no root")
            flakes = {line.split()[1]: line.split()[-1] for line in repo.said.splitlines() if line.startswith("flake: ")}
            expect(set(flakes) == {"a", "make"} and "the cause" in pathlib.Path(flakes["a"]).read_text(), repo.said)
        with suite.step("the status of a dirty tree is no pass"):
            repo.shell("echo more >source")
            repo.gives(1, [], "--status", says="uncommitted")


def real_jobs(suite):
    scripts = Scripts(ROOT)
    listed = release.all_checks(scripts)
    checks = {check.job.name: check for check in listed}
    with suite.step("every test script is a job, and each job has a log of its own"):
        missing = {path for path in scripts.paths if "/test_" in path} - {word for check in listed for word in check.job.command}
        expect(not missing and len(checks) == len(listed), f"{missing}; {len(checks)} names for {len(listed)} jobs")
    with suite.step("jobs with guests run alone, and the previous release is built only for those that use it"):
        for name in ("lvs-test_failover", "storage-test_gfs2", "roll-test_servers", *release.ALONE_JOBS):
            expect(checks[name].at_once == 1, name)
        expect([len(checks[name].builds) for name in ("fmt", "web-test_access", "web-test_availability")] == [0, 1, 2], "builds")
    with suite.step("a file touches the jobs that import or may read it"):
        names = failover, guides, roll, unit = "system-test_failover", "system-test_guides", "roll-test_servers", "unit"
        for file, wanted in (("cib/document.cc", names), ("tests/lab/power.sh", names), ("tests/unknown/data", names),
                             ("tests/web/removed.py", names), ("cib/document_test.cc", (unit,)),
                             ("docs/guide/install.md", (guides, roll, unit)), ("tests/tutorials/pages.py", (roll,)),
                             ("tests/roll/systemctl", (roll, unit)), ("tests/web/test_access.py", ())):
            touched = tuple(name for name in names if scripts.possibly_touched(checks[name].job.command, {file}))
            expect(touched == wanted, f"{file} touches {touched}")
    with suite.step("./dev test changed takes a script for its subject and for the helpers in its folder"):
        for file, wanted in (("web/assets.h", True), ("tests/web/console_lab.py", True), ("tests/lab/client.py", False)):
            expect(scripts.likely_touched("tests/web/test_browser.py", {file}) == wanted, file)


def formatting(suite):
    with repository() as repo:
        def passes(additions):
            repo.commit(additions)
            return repo.shell("bash dev fmt --check", check=False).returncode == 0

        with suite.step("the format check remembers only passes, and forgets them with the content or the style"):
            repo.shell(f"sed 's/^formatted_until=.*/formatted_until={repo.first}/' '{ROOT}/dev' >dev")
            expect(passes({"packaging/requirements.txt": "", ".clang-format": "BasedOnStyle: LLVM\n", "a.cc": "int *a;\n"}), "good")
            expect(not passes({"a.cc": "int  b;\n"}) and not passes({"source": "\n"}), "a changed source passed")
            repo.shell("git reset --hard HEAD~2")
            expect(passes({"source": "\n"}) and not passes({".clang-format": "PointerAlignment: Left\n"}), "another style")


if __name__ == "__main__":
    main("release", sittings, false_passes, real_jobs, formatting, needs_programs=False)

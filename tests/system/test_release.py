#!/usr/bin/env python3
"""./dev test release and ./dev fmt --check, with small jobs and sources in repositories of their own."""
import ast
import contextlib
import fnmatch
import io
import json
import os
import pathlib
import re
import shlex
import shutil
import subprocess
import sys
import tempfile
from unittest import mock

from lab.harness import Suite, deadline, expect, main, own_ring, wait_for
import release
import run
from tools import history, touched
from tools.jobs import ROOT
from tools.release_packages import PACKAGES
from tools.release_record import Lane
from tools.touched import Scripts

# The command itself, with the jobs a and b in the part "first", and the campaign c and its build in the part "second".
COMMAND = """
import os
from release import *
os.geteuid = lambda: int(os.environ.get("user", "0"))
def job(name, count=results.of_script):
    return Job(name, [sys.executable, f"tests/fake/{name}.py"], count)
sys.exit(main(Scripts(ROOT), [Check("first", job("a"), lane=Lane[os.environ.get("lane_of_a", "SHARED")], default=True,
                                    has_deadlines=True),
                              Check("first", job("b"), lane=Lane[os.environ.get("lane", "SHARED")], reads_suite=True),
                              Check("second", job("c"), (job("make", results.of_build),), Lane.ALONE, draws_seeds=True)]))
"""
# A job notes its name, and runs the shell command in the variable of that name.
JOB = """import os, sys
name = os.path.basename(sys.argv[0])[:-3]
os.execlp("sh", "sh", "-c", f"echo {name} >>../ran; echo 1 passed, 0 failed; " + os.environ.get(name, ""), *sys.argv)
"""
INSTALLER = "tests/testbeds/install-packages"
INSTALLING = ("install_libvirt", "fenced_cluster")  # These functions pass their arguments on to it.
FAKE_INSTALLER = """#!/bin/sh
echo "$*" >../installed
exit ${apt:-0}
"""
ALL = ["a", "b", "c", "make"]
OWN_PATH = "tests/system/test_release.py"


class Repository:
    def __init__(self, directory):
        self.top, self.root, self.said = directory, directory / "main", ""
        self.environment = {"PATH": os.environ["PATH"], "HOME": str(directory), "PYTHONPATH": "tests", "SYSTOLE_SUITE": "."}
        (directory / ".gitconfig").write_text("[user]\nname = test\nemail = test@example.org\n")
        shutil.copytree(ROOT / "tests/tools", self.root / "tests/tools")
        (self.root / INSTALLER).parent.mkdir()
        (self.root / INSTALLER).touch(0o755)
        self.shell("git init")
        copies = {name: (ROOT / name).read_text() for name in ("tests/run.py", "tests/release.py", ".gitignore")}
        self.first = self.commit({"source": "", "CMakeLists.txt": "project(a VERSION 1)\n", **copies, INSTALLER: FAKE_INSTALLER,
                                  **{f"tests/fake/{name}.py": JOB for name in ALL}})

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
        with suite.step("a new clone goes on from a record that was kept elsewhere"):
            repo.shell("git clone . ../clone && ln -s ../../main/.git/release-tests ../clone/.git")
            repo.root = repo.top / "clone"
            repo.gives(0, [], says=f"The release test has passed for {repo.first}")
            repo.root = repo.top / "other"
        with suite.step("a commit reruns what it touches, and the end names the other commit"):
            head = repo.commit({"tests/fake/a.py": "\n"})
            repo.gives(1, [], "--status", says="due in first: a\n")
            repo.gives(0, ["a"], says=f"{repo.first}, and still valid: b second\nThe release test has passed for {head}")
            repo.gives(1, [], "--json", "--exact")
            expect([job["state"] for job in json.loads(repo.said)["parts"]["first"]["jobs"]] == ["passed", "due"], repo.said)
        with suite.step("--exact reruns the others, and a failure then cancels the earlier pass"):
            repo.gives(1, ["b", "c", "make"], "--exact", b="exit 1")
            repo.gives(1, [], "--status", says=f"failed: b on {head}")
        with suite.step("after a fix in a module, the default jobs are due, and a page concerns none that does not read it"):
            repo.gives(0, ["b"])
            repo.commit({"stonith/shot.cc": "", "docs/guide/fencing.md": ""})
            repo.gives(0, ["a"])
            repo.commit({"docs/guide/fencing.md": "\n"})
            repo.gives(0, [])
        with suite.step("a new version makes everything due, unlike another change of its file"):
            repo.commit({"CMakeLists.txt": "# A comment.\n"})
            repo.gives(0, ["a"])
            repo.shell("sed -i 's/VERSION 1/VERSION 2/' CMakeLists.txt")
            repo.commit({})
            repo.gives(0, ALL)
        with suite.step("an unknown file touches everything, and a mended failure is no flake"):
            repo.commit({"unknown": ""})
            repo.gives(1, ALL, a="exit 1")
            repo.commit({"unknown": "\n"})
            repo.gives(0, ALL, says="Flakes: 1.")
            expect("flake: a" not in repo.said, repo.said)
        with suite.step("a damaged record is an error"):
            repo.shell("echo {} >>../main/.git/release-tests/record.jsonl")
            repo.gives(1, [], says="is damaged")


def overlap(suite):
    with repository() as repo, suite.step("with --overlap the guests run beside the shared lane, and end before a job runs alone"):
        repo.gives(0, ALL, "--overlap", lane="GUESTS", a="timeout 60 sh -c 'until grep -q b ../ran; do sleep 0.05; done'",
                   b="sleep 1; touch ../ended", c="test -e ../ended")


def guests(suite):
    lanes = {"lane": "GUESTS", "lane_of_a": "GUESTS"}
    with repository() as repo:
        with suite.step("no job runs before the packages are installed, and no job may install another"):
            repo.gives(1, [], says="could not be installed", apt="100")
            repo.shell("rm ../installed")
            repo.gives(1, ["a", "b"], "first", says="may not install absent-package.", a="grep -w user-mode-linux ../installed",
                       b=f"{ROOT / INSTALLER} dpkg absent-package")
            repo.gives(0, ["b"], "first", b=f"{ROOT / INSTALLER} dpkg")
        with suite.step("--guests says how many jobs with guests run at once"):
            repo.gives(2, [], "--guests", "0", says="from 1")
            repo.commit({"source": "\n"})
            repo.gives(0, ["a", "b"], "first", "--guests", "1", a="sleep 1; ! grep b ../ran", **lanes)
            repo.commit({"source": "\n"})
            repo.gives(0, ALL, "--guests", "2", a="timeout 60 sh -c 'until grep -q b ../ran; do sleep 0.05; done'",
                       b="sleep 1; touch ../ended", c="test -e ../ended", **lanes)


def packages_named_in(script):
    """The strings that it passes to the installer or to a function that wraps it, and those of its lists of packages."""
    def is_installer(word):
        return isinstance(word, (ast.BinOp, ast.JoinedStr, ast.Name)) and re.search("install-packages|^INSTALL$", ast.unparse(word))

    text = (ROOT / script).read_text()
    for node in ast.walk(ast.parse(text)) if re.search(f"install-packages|{'|'.join(INSTALLING)}", text) else ():
        words = node.args if isinstance(node, ast.Call) else node.elts if isinstance(node, ast.List) else []
        if isinstance(node, ast.Assign) and re.fullmatch(r"(HOST_|STOCK_)?PACKAGES", ast.unparse(node.targets[0])):
            words = node.value.values if isinstance(node.value, ast.Dict) else ast.walk(node.value)
        elif not words or not (is_installer(words[0]) or isinstance(node, ast.Call) and ast.unparse(node.func) in INSTALLING):
            continue
        yield from (name for word in words if isinstance(word, ast.Constant) for name in word.value.split())


def skip_over_corosync():
    with mock.patch.dict(os.environ, SYSTOLE_LAB_PROVIDER="corosync"), contextlib.redirect_stdout(io.StringIO()) as said:
        own_ring("the token")(sittings)(Suite("ring"))
    return said.getvalue()


def false_passes(suite):
    with repository() as repo:
        with suite.step("a run needs root, and the scheduler cases if a due job reads them"):
            repo.gives(1, [], says="run it as root", user="1000")
            for directory in ("", "missing"):
                repo.gives(1, [], says="scheduler cases for b", SYSTOLE_SUITE=directory)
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
            repo.gives(1, ["a", "b", "make"], says="incomplete: b ran no case", a="echo the cause; exit 1", make="exit 1",
                       b="echo 0 passed, 0 failed")
        with suite.step("a job stays due until it skips only by design"):
            ring = f'echo "{skip_over_corosync()}"'
            repo.gives(1, ALL, b=f"{ring}; echo skipped: seed 7: void; echo 1 passed, 0 failed, 2 skipped")
            repo.gives(1, [], "--status", says="incomplete: b skipped seed 7: void\n")
            repo.gives(1, ["b"], b="echo skipped: all: a tool is missing; echo 0 passed, 0 failed, 1 skipped")
            repo.gives(0, ["b"], b=f"{ring}; echo 0 passed, 0 failed, 1 skipped")
            repo.gives(0, [], "--status", says="skipped: b: sittings: it tests the token", user="1000")
        with suite.step("flakes stay listed with their logs, also after a commit that touches them"):
            repo.commit({"source": "\n"})
            repo.gives(1, [], "--status", "--exact", says="Flakes: 2.")
            repo.gives(0, ALL)
            flakes = {line.split()[1]: line.split()[-1] for line in repo.said.splitlines() if line.startswith("flake: ")}
            expect(set(flakes) == {"a", "make"} and "the cause" in pathlib.Path(flakes["a"]).read_text(), repo.said)
        with suite.step("a failed build fails the status until it is repeated, although no job is due"):
            head = repo.commit({"page.md": "\n"})
            repo.gives(1, ["make"], "second", "--exact", make="exit 1")
            repo.gives(1, [], "--status", says=f"failed: make on {head}")
            repo.commit({"page.md": "\n"})
            repo.gives(1, [], "--status", says=f"failed: make on {head}")
            repo.gives(0, ["make"], SYSTOLE_SUITE="")
        with suite.step("the status of a dirty tree is no pass"):
            repo.shell("echo more >source")
            repo.gives(1, [], "--status", says="uncommitted")


def said_of_a_time(seconds):
    with mock.patch.dict(os.environ, SYSTOLE_DEADLINES=""), contextlib.redirect_stdout(io.StringIO()) as said:
        deadline(seconds, 2, "it took")
    return f"echo '{said.getvalue()}'"


def deadlines(suite):
    met, missed = said_of_a_time(1), said_of_a_time(3)
    with repository() as repo:
        def gives(status, jobs, alone, says=""):
            repo.commit({"source": "\n"})
            repo.gives(status, jobs, "first", says=says, a=f'if [ "$SYSTOLE_DEADLINES" ]; then {alone}; else {missed}; fi')

        with suite.step("a job that meets its deadlines runs once"):
            repo.gives(0, ["a", "b"], "first", a=met)
        with suite.step("after a miss it is repeated with its deadlines enforced, and that run decides"):
            gives(0, ["a", "a", "b"], met, "will be repeated alone")
            gives(1, ["a", "a", "b"], "exit 1", "failed: a")
        with suite.step("a miss is no pass, and after an interruption only the repetition is left"):
            gives(143, ["a", "a", "b"], "kill $PPID; exec sleep 600")
            repo.gives(1, [], "first", "--status", says="late: a missed a deadline")
            repo.gives(0, ["a"], "first", a='[ "$SYSTOLE_DEADLINES" ]')


def campaigns(suite):
    with repository() as repo:
        def seed_of(status, ending=""):
            repo.gives(status, ["c", "make"], "second", c=f"echo $* >../arguments; {ending}")
            return int((repo.top / "arguments").read_text().removeprefix("--first "))

        with suite.step("a campaign keeps its seeds through an interruption, a failure, void rounds and a commit"):
            seeds = {seed_of(143, "kill $PPID; exec sleep 600"), seed_of(1, "exit 1"),
                     seed_of(1, "echo 1 passed, 0 failed, 19 skipped")}
            repo.commit({"source": "\n"})
            expect(seeds == {seed_of(0)}, seeds)
        with suite.step("after a pass it gets new seeds, whose failure the earlier pass does not cancel"):
            repo.commit({"source": "\n"})
            failed = seed_of(1, "exit 1")
            repo.shell("git revert --no-edit HEAD")
            expect(failed not in seeds and seed_of(0) == failed, failed)


def real_jobs(suite):
    scripts = Scripts(ROOT)
    listed = release.all_checks(scripts)
    checks = {check.job.name: check for check in listed}
    with suite.step("every test script is a job, and each job has a log of its own"):
        missing = {path for path in scripts.paths if "/test_" in path} - {word for check in listed for word in check.job.command}
        expect(not missing and len(checks) == len(listed), f"{missing}; {len(checks)} names for {len(listed)} jobs")
    with suite.step("the jobs of a divided script run each of its scenarios once"):
        for path in {check.job.command[1] for check in listed if "--scenario" in check.job.command}:
            refusal = subprocess.run([sys.executable, path, "--scenario", "?"], cwd=ROOT, capture_output=True, text=True).stderr
            offered = refusal.partition("there are:")[2].split()
            ran = []
            for choice in (check.job.command[2:] for check in listed
                           if check.job.command[1] == path and not check.job.environment):
                ran += choice[1:] if choice[:1] == ["--scenario"] else [name for name in offered if name not in choice]
            expect(os.geteuid() != 0 or sorted(ran) == sorted(offered), f"{path} has {offered}, and its jobs run {ran}")
    with suite.step("the default parts are within the release test, and no scenario runs twice over one provider"):
        whole = {(check.job.command[1], *check.job.environment) for check in listed if len(check.job.command) == 2}
        expect(not [check for check in listed if "--scenario" in check.job.command
                    and (check.job.command[1], *check.job.environment) in whole], "a scenario runs beside its whole script")
        expect({check.part for check in listed if check.default} == {*run.DEFAULT, "system-long", "sim-long"},
               "a part that every change makes due has no job")
        expect(checks["corosync-test_failover"].job.command[2:] == ["--except", "deaths", "daemon_killed", "device_fails"] and
               not [name for name in checks if name.startswith("corosync-test_corosync_provider")], "over Corosync")
    with suite.step("jobs with guests share the machine with no lab, and the previous release is built only for its users"):
        for name, lane in (("lvs-test_failover", Lane.GUESTS), ("storage-test_gfs2", Lane.GUESTS),
                           ("roll-test_servers", Lane.GUESTS), ("postgresql", Lane.ALONE), ("fencing-test_patience", Lane.ALONE),
                           ("differential", Lane.BACKGROUND), ("system-test_corosync_provider.figures", Lane.SHARED)):
            expect(checks[name].lane is lane, name)
        for pattern in (*release.ALONE, *release.COMPUTING, *release.MANY_GUESTS):
            expect(fnmatch.filter(checks, pattern), f"no job is called {pattern}")
        expect([len(checks[name].builds) for name in ("fmt", "web-test_access", "web-test_availability")] == [0, 1, 2], "builds")
    with suite.step("the jobs that draw seeds or read the scheduler cases are marked"):
        for name, check in checks.items():
            text = "".join((ROOT / word).read_text() for word in check.job.command if word in scripts.paths - {OWN_PATH})
            draws = "campaigns.seeds(" in text or 'add_argument("--first"' in text
            expect(check.draws_seeds == (draws and not {"--first", "--seed"} & {*check.job.command}), name)
            expect(check.reads_suite == ("SYSTOLE_SUITE" in text or name in ("unit", "asan-core", "tsan")), name)
    with suite.step("the packages that the jobs and the test beds install are among those that are installed first"):
        used = {path for path in scripts.paths if not path.startswith(("tests/bench/", "tests/portability/", "tests/tools/"))}
        beds = {f"tests/testbeds/{name}" for name in ("vmlab", "ipmi-bmc", "snmp-pdu")}
        first = {*PACKAGES, *re.findall(r"^\w+ +(\S+)", (ROOT / "packaging/requirements.txt").read_text(), re.M)}
        named = {re.sub(r"^postgresql-\d+$", "postgresql", name): script
                 for script in used | beds for name in packages_named_in(script)}
        expect({"booth", "vsftpd", "snmpd", "kmod"} <= set(named), f"only these were found: {sorted(named)}")
        expect(not (missing := {name: script for name, script in named.items() if name not in first}), missing)
    with suite.step("every script with a deadline has a job that judges it"):
        imported = r"^from lab\.harness import (.*|\([^)]*)\bdeadline\b|harness\.deadline\("
        timed = {path.replace("tests/lab/scenarios/", "tests/system/test_")
                 for path in scripts.paths if re.search(imported, (ROOT / path).read_text(), re.M)}
        judged = {check.job.command[1] for check in listed if check.has_deadlines}
        expect(timed == judged and "tests/system/test_failover.py" in timed, timed ^ judged)
    with suite.step("the table of modules has a row for every file of the product, and names only what exists"):
        files = history.git("ls-files")
        product = [file for file in files if not file.startswith(("tests/", "docs/")) and not file.endswith(".md")]
        expect(not (missing := [file for file in product if not release.is_among(file, touched.PARTS_OF)]), missing)
        for pattern, parts in touched.PARTS_OF.items():
            expect(fnmatch.filter(files, pattern) and set(parts.split()) <= set(release.PARTS) - set(release.ALWAYS_DUE), pattern)
        for command in touched.CHECK_PACKAGED_PAGES + sum(touched.READERS.values(), []):
            expect(any(shlex.join(check.job.command[1:]).startswith(command) for check in listed), command)
    with suite.step("a file makes the jobs due that the tables name, or that import or read it"):
        names = failover, guides, roll, unit, asan, packages, gfs2 = (
            "system-test_failover", "system-test_guides", "roll-test_servers", "unit", "asan-core",
            "servers-test_real_servers.packages", "storage-test_gfs2")
        for file, wanted in (("cib/document.cc", (failover, guides, unit, asan)), ("web/ui/style.css", (failover, guides, unit)),
                             ("agents/postgresql/decision/decision.h", (failover, guides, roll, unit, asan)),
                             ("debian/control", (failover, guides, unit, packages)),
                             ("tests/lab/power.sh", (failover, guides, unit)),
                             ("tests/unknown/data", names), ("tests/web/removed.py", names), ("cib/document_test.cc", (unit, asan)),
                             ("docs/guide/install.md", (guides, packages)), ("docs/design/testing.md", (packages,)),
                             ("docs/guide/shared-storage.md", (guides, packages, gfs2)),
                             ("docs/tutorials/nfs.md", (roll, packages)),
                             ("docs/reference/options.md", (unit, packages)), ("tests/lab/guests/tutorial_pages.py", (roll,)),
                             ("tests/roll/Flagged", (roll, unit, asan)), ("tests/web/test_access.py", ())):
            due = tuple(name for name in names if scripts.made_due(checks[name].subject, {file}))
            expect(due == wanted, f"{file} makes {due} due")
        for name, wanted in (("roll-test_alerts", True), (roll, False)):
            expect(scripts.made_due(checks[name].subject, {"tests/lab/roll/systemctl"}) == wanted, f"the lab's data, and {name}")
    with suite.step("./dev test changed takes a script for its subject and for the helpers that it uses"):
        for file, wanted in (("web/assets.h", True), ("tests/lab/web_console/console_lab.py", True),
                             ("tests/lab/web_console/previews.py", False), ("tests/lab/client.py", False)):
            expect(scripts.likely_touched("tests/web/test_browser.py", {file}) == wanted, file)
        for file, wanted in (("tests/lab/power.sh", True), ("tests/lab/writer.py", True),
                             ("tests/lab/scenarios/failover.py", True), ("tests/lab/web_console/console_lab.py", False)):
            expect(scripts.likely_touched("tests/system/test_failover.py", {file}) == wanted, file)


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
    main("release", sittings, overlap, guests, false_passes, deadlines, campaigns, real_jobs, formatting, needs_programs=False)

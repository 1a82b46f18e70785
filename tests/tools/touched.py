"""Which test scripts a changed file touches.

./dev test changed runs those that are likely to notice a change at once. ./dev test release repeats the parts in its
ALWAYS_DUE, and those that PARTS_OF names.
"""
import ast
import dataclasses
import fnmatch
import pathlib
import re
from typing import Iterator

from .suites import TEST_SOURCES

# By folder of tests/: the files whose change all of its scripts are likely to notice.
# The system tests also stand for the modules that are directly in tests/lab/.
SUBJECTS = {"system": ["tests/lab/power.sh", "tests/lab/fence_bench"],
            "servers": ["tests/testbeds/*", "packaging/*", "debian/*", "cmake/install.cmake"],
            "fencing": ["agents/fence/*"],
            "lvs": ["agents/lvs/*", "balancer/ipvs/*"],
            "web": ["web/*"]}
# The parts of the release test that a changed file makes due again, besides its ALWAYS_DUE. Every matching row counts.
# A file that is in no row, and is neither a page nor a test, makes everything due.
PARTS_OF = {
    "admin/*": "clients web",
    "admin/findings/routing/*": "routed",
    "admin/operations/*": "roll",
    "agents/*": "",
    "agents/alerts/*": "clients",
    "agents/fence/*": "clients fencing",
    "agents/ipaddr/*": "keepalived lvs migration routed",
    "agents/lvs/*": "lvs",
    "agents/postgresql/*": "postgresql roll tutorials",
    "agents/process/*": "chaos",
    "agents/routing/*": "routed",
    "agents/scripts/*": "clients migration storage",
    "agents/shared_address/*": "lvs migration",
    "agents/shims/*": "servers",
    "agents/vrrp/*": "keepalived migration",
    "balancer/*": "lvs",
    "base/*": "tsan portable",
    "cib/*": "chaos clients tsan upgrade",
    "cli/*": "clients",
    "cli/crm/bootstrap/*": "servers",
    "cli/crm/bootstrap/sbd/*": "sbd",
    "cli/crm/import/*": "migration",
    "cli/crm/lvs/*": "lvs",
    "cli/crm/planned/*": "roll",
    "cli/crm/takeover/*": "migration storage",
    "cli/*fencing/*": "fencing",
    "controller/*": "chaos corosync upgrade",
    "controller/alerts/*": "clients",
    "controller/availability/*": "web",
    "controller/fencing/*": "fencing",
    "controller/fencing/sbd_*": "sbd",
    "controller/dc/mark_changes.cc": "replicas",
    "pengine/analysis/prediction/marks.cc": "replicas",
    "pengine/analysis/prediction/primary_moves.cc": "replicas postgresql",
    "controller/remote/*": "replicas",
    "daemon/*": "chaos tsan upgrade",
    "daemon/remote/*": "clients replicas",
    "daemon/watchdog/*": "fencing sbd storage",
    "importers/*": "migration",
    "importers/keepalived/*": "keepalived",
    "ipc/*": "clients tsan upgrade",
    "lrmd/*": "chaos upgrade",
    "membership/*": "chaos tsan unit-long upgrade",
    "membership/corosync/*": "corosync storage",
    "pengine/*": "chaos differential",
    "qdevice/*": "chaos storage tsan upgrade",
    "report/*": "clients web",
    "sim/*": "unit-long",
    "sim/checks/*": "mutants",
    "stonith/*": "chaos fencing upgrade",
    "stonith/sbd/*": "sbd",
    "web/*": "web",
    "CMake*": "portable",
    "cmake/*": "portable servers",
    "debian/*": "portable servers",
    "packaging/*": "portable servers",
    "packaging/examples/*": "tutorials",
    "packaging/examples/routed-*": "routed",
    "packaging/prometheus/*": "web",
    "tests/CMakeLists.txt": "",
    "tests/fixtures/*": "upgrade",
    "tests/inputs/*": "clients lvs migration",
    "tests/inputs/confine": "postgresql",
    "tests/inputs/keepalived/*": "keepalived",
    "tests/lab/fence_bench": "fencing replicas",
    "tests/lab/power.sh": "",
    "tests/testbeds/*": "fencing lvs migration portable roll servers storage tutorials",
    **dict.fromkeys(("dev", ".*", "LICENSE", "NOTICE"), ""),
}
SANITIZED = "asan-core"  # This part is due after a change of any C++ file.
# A script that reads a page names it in a string. These commands read pages without naming them.
READERS = {"docs/guide/*": ["tests/system/test_guides.py"],
           "docs/reference/*": ["tests/system/test_reference_pages.py"],
           "docs/reference/options.md": ["tests/run.py unit"],
           "docs/reference/corosync-conf.md": ["tests/run.py unit"],
           "docs/tutorials/*": ["tests/tutorials/test_tutorials.py", "tests/roll/test_servers.py",
                                "tests/replicas/test_recipes.py"],
           "docs/models/*": ["tests/models.py"]}
CHECK_PACKAGED_PAGES = ["tests/system/test_installation.py", "tests/servers/test_real_servers.py --scenario packages"]
RUNNER = "tests/run.py"  # As a job it runs unit suites, which read the data of other tests.


@dataclasses.dataclass
class Subject:
    """A job of the release test, as far as it decides what touches the job."""
    part: str
    default: bool
    command: list[str]


def strings_of(nodes: list[ast.AST]) -> str:
    """The string literals but for docstrings, each on its own lines."""
    docstrings = {node.value for node in nodes if isinstance(node, ast.Expr)}
    return "\n".join(node.value for node in nodes
                     if isinstance(node, ast.Constant) and isinstance(node.value, str) and node not in docstrings)


def imports_of(nodes: list[ast.AST], script: str) -> Iterator[str]:
    """How the paths of the files that a script imports may end."""
    for node in nodes:
        if not isinstance(node, (ast.Import, ast.ImportFrom)):
            continue
        package, aliases = [], node.names
        if isinstance(node, ast.ImportFrom):
            package = (script.split("/")[:-node.level] if node.level else []) + (node.module.split(".") if node.module else [])
        for alias in aliases:
            path = ""
            for word in package + alias.name.split("."):
                path += f"/{word}"
                yield from (f"{path}.py", f"{path}/__init__.py")


class Scripts:
    """The Python files below tests/, and what they import and name.

    A name that several files have means all of them, unless it is imported and one of them is beside the importer.
    """

    def __init__(self, root: pathlib.Path) -> None:
        self.root = root
        self.paths = {str(path.relative_to(root)) for path in root.glob("tests/**/*.py") if not path.is_symlink()}
        self.strings: dict[str, str] = {}
        self.named: dict[str, set[str]] = {}

    def read(self, script: str) -> None:
        try:
            nodes = list(ast.walk(ast.parse((self.root / script).read_text(), script)))
        except SyntaxError:  # The jobs that use it fail and show the error.
            nodes = []
        self.strings[script] = strings_of(nodes)
        names = re.findall(r"\b\w+\.py\b", self.strings[script])
        if script.startswith((RUNNER, "tests/tools/")):  # The test scripts that these name are jobs of their own.
            names = [name for name in names if not name.startswith("test_")]
        folder, others = script.rpartition("/")[0], self.paths - {script}
        imported = [f"/{folder}{ending}" if folder + ending in others else ending for ending in imports_of(nodes, script)]
        endings = (*imported, *(f"/{name}" for name in names))
        self.named[script] = {path for path in self.paths if f"/{path}".endswith(endings)}

    def used_by(self, command: list[str]) -> set[str]:
        """The scripts in a command, and all that they use, directly or not."""
        used = self.paths.intersection(command)
        waiting = list(used)
        while waiting:
            if (script := waiting.pop()) not in self.named:
                self.read(script)
            waiting += self.named[script] - used
            used |= self.named[script]
        return used

    def mention(self, pattern: str, used: set[str]) -> bool:
        return any(re.search(pattern, self.strings[script], re.M) for script in used)

    def likely_touched(self, script: str, files: set[str]) -> bool:
        folder = script.split("/")[1]
        if folder == "system" and any(re.fullmatch(r"tests/lab/\w+\.py", file) for file in files):
            return True
        return (any(fnmatch.filter(files, pattern) for pattern in SUBJECTS[folder]) or
                any(re.match(rf"tests/({folder}|lab/\w+)/", file) for file in files & self.used_by([script])))

    def made_due(self, job: Subject, files: set[str]) -> bool:
        used = self.used_by(job.command)
        return any(self.touches(file, job, used) for file in files)

    def touches(self, file: str, job: Subject, used: set[str]) -> bool:
        if file.endswith(".md") or file.startswith("docs/"):
            return self.reads(file, job, used)
        if file.startswith("tests/") and file.endswith(".py"):
            return file in used or file not in self.paths  # Who imported a removed file is no longer known.
        if file.endswith((*TEST_SOURCES, "fuzz_smoke.cc")) or file.startswith("tests/corpus/"):
            return RUNNER in used or self.mention(r"^\*?\.cc$|\bcorpus\b", used)
        if rows := [parts for pattern, parts in PARTS_OF.items() if fnmatch.fnmatch(file, pattern)]:
            return job.default or job.part in " ".join(rows).split() or (job.part == SANITIZED and file.endswith((".cc", ".h")))
        folder = re.match(r"tests((?:/lab)?/\w+/)", file)
        if folder and any(path.startswith(folder[0]) for path in self.paths):  # The data of that folder's scripts.
            return (RUNNER in used or any(path.startswith(folder[0]) for path in used) or
                    self.mention(rf"{folder[1]}|(^|/){re.escape(file[folder.end():].split('/')[0])}$", used))
        return True

    def reads(self, page: str, job: Subject, used: set[str]) -> bool:
        commands = [command for pattern, listed in READERS.items() if fnmatch.fnmatch(page, pattern) for command in listed]
        if any(job.command[1:][:len(words)] == words for words in map(str.split, commands + CHECK_PACKAGED_PAGES)):
            return True
        # Only the project's README is typed. The others have its name, but are not what a script means by it.
        name = page if page.endswith("/README.md") else page.rpartition("/")[2]
        return self.mention(rf"(^|/){re.escape(name)}$", {script for script in used if not script.startswith("tests/tools/")})

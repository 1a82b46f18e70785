"""Which test scripts a changed file touches.

./dev test changed runs those that are likely to notice a change. ./dev test release runs all that could.
"""
import ast
import fnmatch
import pathlib
import re
from typing import Iterator

from .suites import TEST_SOURCES

# By folder of tests/: the files whose change all of its scripts are likely to notice.
SUBJECTS = {"system": ["tests/lab/*"],
            "servers": ["tests/testbeds/*", "packaging/*", "debian/*", "cmake/install.cmake"],
            "fencing": ["agents/fence/*"],
            "lvs": ["agents/lvs/*", "balancer/ipvs/*"],
            "web": ["web/*"]}
# Any job may depend on these without naming them.
COMMON = ("tests/lab/", "tests/testbeds/", "tests/fixtures/", "tests/inputs/", "tests/tools/jobs.py", "tests/tools/results.py")
READS_PAGES = r"\.md$|(^|/)docs(/\S*)?$|share/(doc|man)|^package$|build/packages"  # Packages contain the manual.
RUNNER = "tests/run.py"  # As a job it runs unit suites, which read pages and the data of other tests.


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
    """The Python files below tests/, and what they import and name. A name that several files have means all of them."""

    def __init__(self, root: pathlib.Path) -> None:
        self.root = root
        self.paths = {str(path.relative_to(root)) for path in root.glob("tests/**/*.py")}
        self.strings: dict[str, str] = {}
        self.named: dict[str, set[str]] = {}

    def read(self, script: str) -> None:
        try:
            nodes = list(ast.walk(ast.parse((self.root / script).read_text(), script)))
        except SyntaxError:  # The jobs that use it fail and show the error.
            nodes = []
        self.strings[script] = strings_of(nodes)
        names = re.findall(r"\b\w+\.py\b", self.strings[script])
        if script == RUNNER:  # The test scripts that it names are jobs of their own.
            names = [name for name in names if not name.startswith("test_")]
        endings = (*imports_of(nodes, script), *(f"/{name}" for name in names))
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
        return (any(fnmatch.filter(files, pattern) for pattern in SUBJECTS[folder]) or
                any(file.startswith(f"tests/{folder}/") for file in files & self.used_by([script])))

    def possibly_touched(self, command: list[str], files: set[str]) -> bool:
        used = self.used_by(command)
        return any(not used or self.touches(file, used) for file in files)

    def touches(self, file: str, used: set[str]) -> bool:
        if file.startswith(COMMON) and not file.endswith(".md"):
            return True
        if file.endswith(".py"):
            return file in used or file not in self.paths  # Who imported a removed file is no longer known.
        if RUNNER in used:
            return True
        if file.endswith(".md") or file.startswith("docs/"):
            return self.mention(READS_PAGES, used)
        if file.endswith(TEST_SOURCES) or file.startswith("tests/corpus/"):
            return self.mention(r"^\*?\.cc$|\bcorpus\b", used)
        folder = re.match(r"tests(/\w+/)", file)
        if folder and any(path.startswith(folder[0]) for path in self.paths):  # The data of that folder's scripts.
            return (any(path.startswith(folder[0]) for path in used) or
                    self.mention(rf"{folder[1]}|(^|/){re.escape(file.split('/')[2])}$", used))
        return True

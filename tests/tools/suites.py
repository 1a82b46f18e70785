"""The unit suites of a build directory, and which of them a changed file touches."""
import dataclasses
import json
import pathlib
import subprocess

ROOT = pathlib.Path(__file__).resolve().parents[2]
# A change of one of these touches every suite.
BUILD_FILES = ("CMakeLists.txt", "CMakePresets.json", "cmake/")
TEST_SOURCES = ("_test.cc", "_fuzz.cc", "_bench.cc")


@dataclasses.dataclass(frozen=True)
class Suite:
    name: str
    command: tuple[str, ...]


def suites_of(preset: str) -> list[Suite]:
    """The suites that are built. ctest has no command for the others."""
    return [suite for suite in declared(preset) if suite.command]


def declared(preset: str) -> list[Suite]:
    listing = subprocess.run(["ctest", "--test-dir", f"build/{preset}", "--show-only=json-v1"], cwd=ROOT, check=True,
                             capture_output=True).stdout
    return [Suite(test["name"], tuple(test.get("command", ()))) for test in json.loads(listing)["tests"]]


@dataclasses.dataclass(frozen=True)
class Origin:
    """The top-level directory that declares a suite, and those of the libraries and programs that it needs."""
    home: str
    modules: frozenset[str]


def origin_of(preset: str, target: str) -> Origin:
    inputs = subprocess.run(["ninja", "-C", f"build/{preset}", "-t", "inputs", target], cwd=ROOT, check=True,
                            capture_output=True, text=True).stdout.split()
    objects = [name for name in inputs if name.endswith(".o")]
    home = next(name for name in objects if f"/{target}.dir/" in name).split("/")[0]
    return Origin(home, frozenset(name.split("/")[0] for name in objects))


def touches(file: str, suite: str, origin: Origin) -> bool:
    if file.startswith(BUILD_FILES):
        return True
    if suite.endswith("_smoke") and file.startswith(("tests/fuzz_smoke.cc", f"tests/corpus/{suite.removesuffix('_smoke')}/")):
        return True
    module = file.split("/")[0]
    if file.endswith(TEST_SOURCES):
        return module == origin.home and file.endswith("_fuzz.cc") == suite.endswith("_smoke")
    return module in origin.modules and not file.endswith(".md")

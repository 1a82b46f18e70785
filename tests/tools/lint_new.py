"""Lints the files that were created after the first release: clang-tidy, flake8, mypy, shellcheck, tsc and Biome.

Run as  python3 -m tools.lint_new [FILE...]  with tests/ in PYTHONPATH; without names, all such files are checked.
"""
import collections
import concurrent.futures
import json
import os
import pathlib
import re
import shlex
import subprocess
import sys
import tempfile

from . import history, lint_ui, tidy_cache

ROOT = history.ROOT
BUILD = ROOT / "build" / "tidy"
BATCH = 32  # Most of clang-tidy's time goes to the libraries' headers, so it reads several files at once.
DATA = ("tests/corpus/", "tests/fixtures/", "tests/inputs/")


def language_of(name: str) -> str:
    if name.startswith(lint_ui.DIRECTORY):
        return "ui"
    by_suffix = {".cc": "c++", ".h": "c++", ".py": "python", ".sh": "shell"}.get(pathlib.PurePath(name).suffix)
    if by_suffix:
        return by_suffix
    with open(ROOT / name, "rb") as file:
        first = file.readline(200)
    if re.match(rb"#!.*\bpython3?\b", first):
        return "python"
    return "shell" if re.match(rb"#!.*\b(ba|da)?sh\b|# shellcheck shell=", first) else ""


def is_test(name: str) -> bool:
    return name.startswith("tests/") and not name.startswith("tests/tools/")


def complaints(command: list[str]) -> str:
    done = subprocess.run(command, cwd=ROOT, stdin=subprocess.DEVNULL, capture_output=True, text=True)
    return "" if done.returncode == 0 else (done.stdout or done.stderr).strip().replace(f"{ROOT}/", "") or "failed"


def compiler_flags() -> dict[str, tuple[str, ...]]:
    """By source. Configures the tidy preset and generates the headers that sources include."""
    subprocess.run(["./dev", "configure", "tidy"], cwd=ROOT, check=True, stdout=subprocess.DEVNULL)
    targets = subprocess.run(["ninja", "-C", BUILD, "-t", "targets", "all"], check=True, capture_output=True, text=True).stdout
    subprocess.run(["ninja", "-C", BUILD, *re.findall(r"^([^:]*\.pb\.h):", targets, re.M)], check=True, stdout=subprocess.DEVNULL)
    flags = {}
    for entry in json.loads((BUILD / "compile_commands.json").read_text()):
        words = shlex.split(entry["command"])
        flags[os.path.relpath(entry["file"], ROOT)] = tuple(words[1:words.index("-o")])
    return flags


def batches(files: list[str], flags: dict[str, tuple[str, ...]]) -> list[tuple[list[str], tuple[str, ...]]]:
    """Files of one module that have the same flags. A header gets the flags of the source with the nearest path."""
    groups = collections.defaultdict(list)
    for name in files:
        source = name if name in flags else max(sorted(flags), key=lambda other: len(os.path.commonprefix([name, other])))
        groups[name.split("/")[0], flags[source]].append(name)
    return [(names[at:at + BATCH], key[1]) for key, names in groups.items() for at in range(0, len(names), BATCH)]


def tidy(files: list[str], flags: tuple[str, ...]) -> str:
    with tempfile.NamedTemporaryFile("w", suffix=".cc", dir=BUILD) as unit:
        unit.write("".join(f'#include "{name}"  // NOLINT\n' for name in files))
        unit.flush()
        options = ["--quiet", "--checks=-clang-analyzer-*", f"--header-filter=/({'|'.join(map(re.escape, files))})$"]
        passed = tidy_cache.entry_for(unit.name, options, flags)
        if passed and passed.exists():
            return ""
        said = complaints(["clang-tidy-22", *options, unit.name, "--", *flags])
    if len(files) > 1 and "[clang-diagnostic-" in said:  # Two of them may use the same local name.
        said = "\n".join(filter(None, (tidy([name], flags) for name in files)))
    if passed and not said:
        tidy_cache.remember(passed)
    return said


def main(names: list[str]) -> int:
    try:
        new = history.new_files()
    except history.GitError as error:
        print(f"skipped: lint: new files cannot be told from old ones without the history ({error})")
        print("0 passed, 0 failed, 1 skipped")
        return 0
    files = collections.defaultdict(list)
    for name in sorted(new & set(names) if names else new):
        if not name.startswith(DATA):
            files[language_of(name)].append(name)
    typed = [name for name in files["python"] if not is_test(name)]
    with concurrent.futures.ThreadPoolExecutor(len(os.sched_getaffinity(0))) as pool:
        checks = [(command[0], checked, pool.submit(complaints, command + checked)) for command, checked in (
            (["flake8"], files["python"]),
            (["mypy", "--strict", "--scripts-are-modules", "--cache-dir", "build/mypy"], typed),
            (["shellcheck", "--external-sources"], files["shell"])) if checked]
        if files["ui"]:
            checks.append(("tsc, biome", [lint_ui.DIRECTORY], pool.submit(lint_ui.complaints)))
        if files["c++"]:
            checks += [("clang-tidy", batch, pool.submit(tidy, batch, flags))
                       for batch, flags in batches(files["c++"], compiler_flags())]
        failed = 0
        for number, (tool, checked, future) in enumerate(checks, 1):
            said = future.result()
            failed += bool(said)
            print(f"[{number}/{len(checks)}] {'FAIL' if said else 'ok'} {tool} {' '.join(checked)}\n{said}".strip(), flush=True)
    print(f"{len(checks) - failed} passed, {failed} failed")
    return 1 if failed else 0


if __name__ == "__main__":
    os.environ.setdefault("GLIBC_TUNABLES", "glibc.malloc.hugetlb=1:glibc.malloc.top_pad=67108864")  # As for ./dev's compilers.
    sys.exit(main(sys.argv[1:]))

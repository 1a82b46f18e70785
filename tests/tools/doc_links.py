"""Checks that the manual refers only to what a clone has: pages, headings, source paths in backticks, and tests."""
import pathlib
import re
import sys
from typing import Iterator

ROOT = pathlib.Path(__file__).resolve().parents[2]
LINK = re.compile(r"\]\((?!\w+:)([^)#\s]*)(?:#([^)\s]+))?\)")
PATH = re.compile(r"`((\w+)/[\w./-]*(?:/|\.(?:h|cc|py|md|proto|pml|txt)))`")
DEPARTURES = ROOT / "docs/reference/departures.md"


def anchors(page: pathlib.Path) -> set[str]:
    headings = re.findall(r"^#+ (.*)", page.read_text(), re.M)
    return {re.sub(r"[^\w -]", "", heading.lower()).replace(" ", "-") for heading in headings}


def faults_of(page: pathlib.Path) -> Iterator[str]:
    text = page.read_text()
    for name, anchor in LINK.findall(text):
        target = page.parent / name if name else page
        if not target.exists():
            yield f"{name} does not exist"
        elif anchor and anchor not in anchors(target):
            yield f"{name} has no heading #{anchor}"
    for path, top in PATH.findall(text):
        if top != "build" and (ROOT / top).is_dir() and not (ROOT / path).exists():
            yield f"{path} does not exist"


def is_scenario(path: pathlib.Path, name: str) -> bool:
    return path.exists() and f"\ndef {name}(" in path.read_text()


def faults_of_departures(text: str) -> Iterator[str]:
    """Each departure names tests that exist: Suite.Case in C++, or FILE.py::scenario."""
    sources = [path for top in ROOT.iterdir() if top.name != "build" for path in top.glob("**/*_test.cc")]
    cases = {f"{suite}.{case}" for path in sources
             for suite, case in re.findall(r"^TEST(?:_[FP])?\((\w+),\s+(\w+)\)", path.read_text(), re.M)}
    for title, entry in re.findall(r"^\*\*(.+?)\*\*(.*?)(?=\n\n\*\*|\n#|\Z)", text, re.M | re.S):
        tests = re.findall(r"`(.+?)`", entry.partition("\n- Tests:")[2])
        if not tests or "\n- Worst case:" not in entry:
            yield f'"{title}" lacks its worst case or its tests'
        for test in tests:
            path, _, scenario = test.partition("::")
            if not (is_scenario(ROOT / path, scenario) if scenario else test in cases):
                yield f"there is no test {test}"


def main() -> int:
    pages = sorted([*ROOT.glob("*.md"), *ROOT.glob("docs/**/*.md")])
    faults = [f"{page.relative_to(ROOT)}: {fault}" for page in pages for fault in faults_of(page)]
    faults += [f"{DEPARTURES.relative_to(ROOT)}: {fault}" for fault in faults_of_departures(DEPARTURES.read_text())]
    print("\n".join([*faults, f"links: {len(pages)} pages, {len(faults)} problems"]))
    return 1 if faults else 0


if __name__ == "__main__":
    sys.exit(main())

"""Checks that the manual refers only to what a clone has: pages, headings, and source paths in backticks."""
import pathlib
import re
import sys
from typing import Iterator

ROOT = pathlib.Path(__file__).resolve().parents[2]
LINK = re.compile(r"\]\((?!\w+:)([^)#\s]*)(?:#([^)\s]+))?\)")
PATH = re.compile(r"`((\w+)/[\w./-]*(?:/|\.(?:h|cc|py|md|proto|pml|txt)))`")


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


def main() -> int:
    pages = sorted([*ROOT.glob("*.md"), *ROOT.glob("docs/**/*.md")])
    faults = [f"{page.relative_to(ROOT)}: {fault}" for page in pages for fault in faults_of(page)]
    print("\n".join([*faults, f"links: {len(pages)} pages, {len(faults)} problems"]))
    return 1 if faults else 0


if __name__ == "__main__":
    sys.exit(main())

#!/usr/bin/env python3
"""What `cmake --install` puts into an empty DESTDIR: the manual, the manual pages and the programs."""
import atexit
import functools
import os
import pathlib
import re
import shutil
import subprocess
import tempfile

from harness import binaries, expect, main
from tools import doc_links

SOURCE = doc_links.ROOT


@functools.cache
def installation(*components):
    """The directory /usr of these components."""
    root = tempfile.mkdtemp(prefix="systole-installation-")
    atexit.register(shutil.rmtree, root)
    for component in components:
        subprocess.run(["cmake", "--install", os.path.dirname(binaries()), "--prefix", "/usr", "--component", component],
                       env=os.environ | {"DESTDIR": root}, check=True, stdout=subprocess.DEVNULL)
    return pathlib.Path(root, "usr")


def everything():
    return installation("systole", "qnetd", "compat")


def manual(suite):
    top = everything() / "share/doc/systole"
    with suite.step("the whole manual is installed, and only its links differ from the source"):
        for source in (SOURCE / "docs").rglob("*"):
            installed = top / source.relative_to(SOURCE / "docs")
            expect(installed.exists(), f"{installed} is missing")
            if source.suffix == ".md":
                before, after = source.read_text().splitlines(), installed.read_text().splitlines()
                changed = [old for old, new in zip(before, after, strict=True) if old != new and not re.search(r"\[|\]\(", old)]
                expect(not changed, f"{installed}: {changed}")
    with suite.step("every link of the installed manual leads to an installed file and heading"):
        links = [(page, *link) for page in top.rglob("*.md") for link in doc_links.LINK.findall(page.read_text())]
        expect(any(page.name == "overview.md" for page, _, _ in links), "the project's README has no links")
        for page, name, anchor in links:
            target = (page.parent / name).resolve() if name else page
            expect(target.exists() and target.is_relative_to(top), f"{page}: {name} is not in the manual")
            expect(not anchor or anchor in doc_links.anchors(target), f"{page}: {name} has no heading #{anchor}")
    with suite.step("no symbolic link dangles"):
        dangling = [str(path) for path in everything().rglob("*") if not path.exists()]
        expect(not dangling, dangling)


def versions(suite):
    version = re.search(r"project\(systole VERSION (\S+)", (SOURCE / "CMakeLists.txt").read_text())[1]
    with suite.step("every installed program answers --version"):
        for directory in ("sbin", "lib/systole/bin", "lib/pacemaker"):
            programs = sorted((everything() / directory).iterdir())
            expect(programs, f"{directory} is empty")
            for program in programs:
                done = subprocess.run([program, "--version"], stdin=subprocess.DEVNULL, capture_output=True, text=True, timeout=60)
                expect(done.returncode == 0 and version in done.stdout, f"{program}: {done.returncode} {done.stdout}{done.stderr}")


if __name__ == "__main__":
    main("installation", manual, versions)

#!/usr/bin/env python3
"""What `cmake --install` puts into an empty DESTDIR: the manual, the manual pages and the programs."""
import atexit
import collections
import filecmp
import functools
import json
import os
import pathlib
import re
import shutil
import subprocess
import tempfile

from lab.harness import binaries, expect, main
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


def words_of(text):
    return collections.Counter(re.findall(r"[A-Za-z0-9]+", text))


def manual_pages(suite):
    pages = {"crm": "man8/systole-crm.8", "corosync-conf": "man5/systole-corosync.conf.5"}
    for name in ("agents", "fence-plugins", "lvs-agents", "options", "ports-and-files", "quorum"):
        pages[name] = f"man7/systole-{name}.7"
    with suite.step("outside compat, every manual page has a name of Systole's own, so no other package has it"):
        names = [path.name for path in installation("systole", "qnetd", "remote").glob("share/man/*/*")]
        expect(names and all(name.startswith("systole") for name in names), names)
    with suite.step("compat offers the pages of crm and corosync.conf under their usual names"):
        for usual, ours in (("man8/crm.8", pages["crm"]), ("man5/corosync.conf.5", pages["corosync-conf"])):
            expect((everything() / "share/man" / usual).samefile(everything() / "share/man" / ours), usual)
    with suite.step("the page on quorum also has the name that systole-qnetd refers to"):
        link = everything() / "share/man/man7/systole-quorum-devices.7"
        expect(link.samefile(everything() / "share/man" / pages["quorum"]), link)
    if not shutil.which("groff"):
        return suite.skip("the reference as manual pages", "groff is not installed")
    with suite.step("the reference's manual pages format without a warning, and lose no word of the text"):
        for name, path in pages.items():
            done = subprocess.run(["groff", "-k", "-man", "-ww", "-Tutf8", "-P-cbou", "-rLL=2000n", path],
                                  cwd=everything() / "share/man", capture_output=True, text=True, check=True)
            expect(not done.stderr, f"{path}: {done.stderr}")
            source = (SOURCE / f"docs/reference/{name}.md").read_text().partition("<!-- The manual page ends")[0]
            # Without the title, comments, the links' targets and the tables' headers.
            text = re.sub(r"\A# .*|<!--.*-->|\]\([^) ]*\)|^\|.*\n\|---.*", " ", source, flags=re.M)
            lost = words_of(text) - words_of(done.stdout)
            expect(not lost, f"{path} lacks {lost}")
            expect("](" not in done.stdout and "|---" not in done.stdout, f"{path} has Markdown in it")
    return None


def directories_in_pages(suite):
    """A project that has only our options stands for the build, and the reference's text for the pages that are made from it."""
    presets = json.loads((SOURCE / "CMakePresets.json").read_text())["configurePresets"]
    portable = next(preset["cacheVariables"] for preset in presets if preset["name"] == "portable-rpm")
    absolute = {"CMAKE_INSTALL_LIBEXECDIR": "/usr/libexec", "CMAKE_INSTALL_MANDIR": "/usr/share/man",
                "CMAKE_INSTALL_DOCDIR": "/usr/share/doc/packages/systole", "SYSTOLE_ENVIRONMENT_DIR": "/etc/ha-settings"}
    text = (SOURCE / "docs/reference/ports-and-files.md").read_text() + (SOURCE / "packaging/man/systole.8").read_text()

    def page_with(variables):
        with tempfile.TemporaryDirectory() as name:
            top = pathlib.Path(name)
            (top / "CMakeLists.txt").write_text("cmake_minimum_required(VERSION 4.4)\nproject(systole NONE)\n"
                                                f"include({SOURCE}/cmake/options.cmake)\n")
            subprocess.run(["cmake", "-S", top, "-B", top / "build", "-DCMAKE_INSTALL_PREFIX=/usr", "-DCMAKE_INSTALL_LIBDIR=lib",
                            *(f"-D{key}={value}" for key, value in variables.items())], check=True, stdout=subprocess.DEVNULL)
            page = top / "usr/share/man/man7/systole-files.7"
            page.parent.mkdir(parents=True)
            page.write_text(text)
            page.with_name("systole-link.7").symlink_to(page.name)
            subprocess.run(["cmake", f"-DBUILD={top}/build", f"-DROOT={top}", "-P", SOURCE / "packaging/man/set_directories.cmake"],
                           check=True)
            expect(page.with_name("systole-link.7").is_symlink(), "the link has become a file")
            return page.read_text()

    with suite.step("with Debian's directories, a manual page stays as it is"):
        expect(page_with({"SYSTOLE_ENVIRONMENT_DIR": "default"}) == text, "it has changed")
    for title, variables, wanted in (
            ("the portable RPM packages' directories", portable, ["/etc/sysconfig/systole-web", "/usr/lib64/stonith/plugins"]),
            ("absolute directories", absolute, ["/etc/ha\\-settings/sbd", ".IR /usr/share/doc/packages/systole ."])):
        with suite.step(f"with {title}, it names those and not Debian's"):
            page = page_with(variables)
            for path in (*wanted, "/usr/libexec/systole/bin", "/usr/libexec/pacemaker", "/usr/lib/systemd/system"):
                expect(path in page, f"it lacks {path}")
            expect(not (left := re.findall(r"/etc/default\S*|/usr/lib/systole\S*", page)), left)


def versions(suite):
    version = re.search(r"project\(systole VERSION (\S+)", (SOURCE / "CMakeLists.txt").read_text())[1]
    with suite.step("every installed program answers --version"):
        for directory in ("sbin", "lib/systole/bin", "lib/pacemaker"):
            programs = sorted(path for path in (everything() / directory).iterdir() if path.name != "shims")
            expect(programs, f"{directory} is empty")
            for program in programs:
                done = subprocess.run([program, "--version"], stdin=subprocess.DEVNULL, capture_output=True, text=True, timeout=60)
                expect(done.returncode == 0 and version in done.stdout, f"{program}: {done.returncode} {done.stdout}{done.stderr}")


def compilers_library():
    return subprocess.run(["g++", "-print-file-name=libstdc++.so.6"], capture_output=True, text=True, check=True).stdout.strip()


def cpp_library(suite):
    for component in ("systole", "remote", "qnetd"):
        with suite.step(f"the programs of {component} find their C++ library on a host without the compiler"):
            top = installation(component)
            programs = [path for path in (top / "lib/systole").rglob("*")
                        if not path.is_symlink() and path.is_file() and os.access(path, os.X_OK)]
            # Without its cache, the loader searches only the program's own path and the system's directories.
            said = "".join(subprocess.run(["ld.so", "--inhibit-cache", "--list", program], capture_output=True, text=True,
                                          env={"PATH": os.defpath}).stdout for program in programs)
            found = {pathlib.Path(path).resolve() for path in re.findall(r"libstdc\+\+\.so\.6 => (\S+)", said)}
            expect(found and "not found" not in said, said)
            expect(all(filecmp.cmp(path, compilers_library()) for path in found), found)


if __name__ == "__main__":
    main("installation", manual, manual_pages, directories_in_pages, versions, cpp_library)

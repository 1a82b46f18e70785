#!/usr/bin/env python3
"""The reference against the programs. With SYSTOLE_UPDATE_DOCS=1, this rewrites the generated parts of its pages."""
import difflib
import os
import pathlib
import re

from lab.harness import Cluster, binaries, expect, main, own_ring
from tools.doc_links import ROOT
from tools.reference_pages import Generator

REFERENCE = ROOT / "docs/reference"


def generated_parts(suite):
    build = pathlib.Path(binaries()).parent
    generator = Generator(build)
    with suite.step("the generated parts of the reference are current"):
        for page in sorted(REFERENCE.glob("*.md")):
            text = page.read_text()
            wanted = generator.page(text)
            if wanted != text and os.environ.get("SYSTOLE_UPDATE_DOCS"):
                page.write_text(text := wanted)
            difference = "\n".join(difflib.unified_diff(text.splitlines(), wanted.splitlines(), lineterm="", n=0))
            expect(wanted == text, f"{page.name} is out of date: run this test with SYSTOLE_UPDATE_DOCS=1\n{difference}")
    with suite.step("every agent and fence plugin is described"):
        shipped = {path.name for path in build.glob("resource.d/*/*")}
        # The glue adapter has the parameters of whichever plugin it runs.
        shipped |= {path.name.removeprefix("systole-fence-") for path in build.glob("bin/systole-fence-*")} - {"glue"}
        missing = shipped - {name.split(":")[-1] for name in generator.described}
        expect(shipped and not missing, f"no page describes {missing}")


@own_ring("the ports and files")
def ports_and_files(suite):
    page = (REFERENCE / "ports-and-files.md").read_text()
    with suite.laboratory(2) as lab:
        if lab.loopback:
            return suite.skip("ports_and_files", "the nodes have no namespaces of their own")
        with suite.step("a running node listens on the ports that the page names, and on no others"):
            Cluster(lab).wait_online(*lab.names)
            listening = {f"{words[0].upper()} {words[4].rpartition(':')[2]}"
                         for words in map(str.split, lab.exec("n1", "ss", "-Htuln").stdout.splitlines())}
            expect(listening == set(re.findall(r"^\| (\w+ \d+) \| `systoled`", page, re.M)), listening)
        with suite.step("its files are on the page, with their owners and modes"):
            documented = {}
            for paths, owner, mode in re.findall(r"^\| (`/[^|]*) \| ([\w:-]+) \| (\d+) \|", page, re.M):
                for path in re.findall(r"`([^`]+)`", paths):
                    documented[re.sub(r"[A-Z]+", "[^/]+", re.escape(path.rstrip("/")))] = (owner, int(mode, 8))
            directories = ["/run/systole", "/var/lib/systole", "/var/lib/pacemaker/cib", "/var/lib/pacemaker/pengine"]
            found = lab.exec("n1", "find", *directories, "-ignore_readdir_race", "!", "-type", "l", "!", "-name", "*.new",
                             "-printf", r"%p %u:%g %m\n").stdout
            expect("journal.sqlite" in found, found)
            for path, owner, mode in map(str.split, found.splitlines()):
                stated = [value for pattern, value in documented.items() if re.fullmatch(pattern, path)]
                expect((owner, int(mode, 8)) in stated, f"{path} is {owner} {mode}; the page says {stated}")
    return None


if __name__ == "__main__":
    main("reference-pages", generated_parts, ports_and_files)

#!/usr/bin/env python3
"""The command lines of lines/, with our tools and with those of Pacemaker 2.1 and 3.0. Ours must act as one of the two."""
import concurrent.futures
import contextlib
import difflib
import os
import pathlib
import re
import subprocess
import tempfile

import command_lines
from drop_in import PATIENCE
from lab import packages, releases
from lab.harness import Cluster, Failed, Lab, expect, main
from lab.pacemaker import UNTHROTTLED, Pacemaker
from lab.peer_results import LAB, PeerResults

TIMED_OUT = 124  # The exit code of `timeout`.


def outcomes(lines, live, release):
    """Of the Pacemaker in `release`; None: of Systole."""
    with Lab.up(2 if live else 1, name=f"lines-{release}-{os.getpid()}", software="pacemaker" if release else "drop-in",
                release=release, start=live and not release, two_node=live, token=10000) as lab:
        if live and release:
            Pacemaker(lab, UNTHROTTLED).start()
        elif live:
            Cluster(lab).wait_online(*lab.names, seconds=PATIENCE)
        return command_lines.run(lab, lines, live, "crm" if release else "systole crm")


def schema_problems(outputs):
    """By the key of each output that the schemas of neither release accept: what xmllint says of it."""
    with tempfile.TemporaryDirectory() as directory:
        for key, output in outputs.items():
            pathlib.Path(directory, f"{key}.xml").write_text(output)
        said = ""
        for release in releases.ALL:
            schema = f"{packages.unpacked('pacemaker', release)}/usr/share/pacemaker/api/api-result.rng"
            said += subprocess.run(["xmllint", "--noout", "--relaxng", schema, *os.listdir(directory)], cwd=directory,
                                   text=True, capture_output=True, check=False).stderr
    lines = said.splitlines()
    return {key: "\n".join(line for line in lines if line.startswith(f"{key}.xml")) for key in outputs
            if f"{key}.xml validates" not in lines}


def differences(line, ours, theirs):
    """Empty if `ours` is one of `theirs`."""
    if "unknown option" in ours.errors:  # A pipe could hide that, and the references may not know it either.
        return ours.errors
    if line.own_code is not None:
        return "" if ours.code == line.own_code else f"the exit code is {ours.code}: {ours.errors}"
    mine = ours.compared(line)
    # A release that does not know an option is no reference for it.
    if any(mine == other.compared(line) for other in theirs.values()
           if not re.search("Unknown option|unrecognized option", other.errors)):
        return ""
    text = [f"ours said: {ours.errors.strip()}"] if ours.errors else []
    for release, other in theirs.items():
        text += [f"{release}: {other.errors.strip()}",
                 *list(difflib.unified_diff(other.compared(line), mine, n=1, lineterm=""))[2:]]
    return "\n     ".join(text)


def compare(suite, name, live):
    lines = [line for line in command_lines.read(name) if re.search(os.environ.get("SYSTOLE_LINES", ""), line.command)]
    if not lines:
        suite.skip(name, "no line matches SYSTOLE_LINES")
        return
    roots = [packages.unpacked(each, release) for release in releases.ALL for each in ("pacemaker", "crmsh")]
    kept = PeerResults("command-lines", [*roots, LAB, __file__, command_lines.__file__, command_lines.LINES / "cluster.xml"])

    def of_pacemaker(release):
        return kept.get(([line.command for line in lines], live, release), lambda: outcomes(lines, live, release),
                        lambda found: all(each.code != TIMED_OUT for line, each in zip(lines, found) if line.own_code is None))

    with concurrent.futures.ThreadPoolExecutor() as pool:
        peers = pool.map(of_pacemaker, releases.ALL)
        ours, theirs, failed = outcomes(lines, live, None), list(peers), suite.failed
    kept.report()
    invalid = schema_problems({number: outcome.output for number, outcome in enumerate(ours)
                               if lines[number].mark == "x" or outcome.output.lstrip().startswith("<pacemaker-result")})
    for number, line in enumerate(lines):
        with contextlib.suppress(Failed), suite.step(line.command):
            found = differences(line, ours[number], {release: each[number] for release, each in zip(releases.ALL, theirs)})
            expect(not found, found)
            expect(number not in invalid, f"the XML is not valid: {invalid.get(number)}\n{ours[number].output[:600]}")
    if suite.failed > failed:
        kept.forget()


def on_files(suite):
    compare(suite, "files.txt", live=False)


def on_clusters(suite):
    compare(suite, "cluster.txt", live=True)


if __name__ == "__main__":
    main("command-lines", on_files, on_clusters)

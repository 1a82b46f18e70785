#!/usr/bin/env python3
"""Every option in the help of Pacemaker 2.1's and 3.0's tools is one of ours, under the same letter.

It is then either used by a command line of lines/, where its effect is compared with Pacemaker's; or it is refused
with advice, or has no effect for a reason that our help gives. The manual lists the last two kinds.
"""
import contextlib
import dataclasses
import pathlib
import re
import subprocess

import command_lines
from lab import packages, releases
from lab.harness import Failed, binaries, expect, main

PROGRAMS = ("attrd_updater", "cibadmin", "crm_attribute", "crm_diff", "crm_error", "crm_mon", "crm_node", "crm_resource",
            "crm_rule",
            "crm_shadow", "crm_simulate", "crm_ticket", "crm_verify", "crmadmin", "iso8601", "pacemakerd", "stonith_admin")
SCRIPTS = ("cibsecret", "crm_failcount", "crm_report", "crm_standby")  # They have only --help. That of crm_master lists nothing.
OF_EVERY_TOOL = ("--help", "--version", "--verbose", "--quiet", "--output-as", "--output-to")
HERE = pathlib.Path(__file__).resolve().parent
MANUAL = HERE.parents[1] / "docs/reference/pacemaker-tools.md"
# Tests that check the effect of options which cannot be compared.
OTHER_TESTS = (HERE / "test_tools.py", HERE.parent / "system/test_automation.py", HERE.parent / "system/test_fencing_tools.py")


@dataclasses.dataclass
class Option:
    letter: str  # "-x", or empty.
    name: str  # "--name", or empty.
    takes_value: bool
    help: str
    refused: bool = False


def options_in(text):
    found = []
    refused = False
    for match in re.finditer(r"^(\S.*):$|^ {1,6}(?=-)(?:(-[^-\s])(?:, )?)?(--[\w-]+)?([=\[ ][A-Za-z]|[=\[])?\S*\s+(.*)",
                             text, re.M):
        if match[1]:
            refused = match[1] == "Not offered"
        elif match[2] or match[3]:
            found.append(Option(match[2] or "", match[3] or "", (match[4] or "").startswith("="), match[5], refused))
    return found


def theirs(tool, release):
    root = packages.unpacked("pacemaker", release)
    program = f"/usr/sbin/{tool}"
    words = [*packages.command(root, program), "--help-all"] if tool in PROGRAMS else ["bash", root + program, "--help"]
    for asked in (words, [*words[:-1], "--help"]):  # Two of Pacemaker 2.1's programs have only --help.
        if options := options_in(subprocess.run(asked, text=True, capture_output=True, check=False, timeout=60).stdout):
            break
    expect(options, f"{' '.join(words)} lists no option")
    return options


def ours(tool, *words):
    return subprocess.run([f"{binaries()}/systole", tool, *words], text=True, capture_output=True, check=False, timeout=60,
                          env={"CIB_file": str(command_lines.LINES / "cluster.xml")})


def used_with(tool):
    """The options with which the command lines call it; bundled letters one by one."""
    text = "\n".join([*(line.command for name in ("files.txt", "cluster.txt") for line in command_lines.read(name)),
                      *(path.read_text() for path in OTHER_TESTS)])
    used = set()
    for call in re.findall(rf"\b{tool} ((?:'[^'\n]*'|\$\([^)\n]*\)|[^;|&\n])*)", text):
        for word in call.split():
            used |= {word.partition("=")[0]} if word.startswith("--") else {f"-{c}" for c in word[1:] if word.startswith("-")}
    return used


def fault(tool, option, own, used):
    """What is wrong with our form of Pacemaker's option; empty if nothing is."""
    if option.name.startswith("--help") or option.name == "--version":
        # In crm_mon, -h is still Pacemaker 2.1's --as-html.
        asked = [ours(tool, word) for word in (option.letter, option.name) if word and (tool, word) != ("crm_mon", "-h")]
        return "" if all(done.returncode == 0 and done.stdout for done in asked) else "it prints nothing"
    mine = next((each for each in own if (each.name == option.name if option.name else each.letter == option.letter)), None)
    if mine is None:  # Another name of one of ours is not in the help.
        return "" if option.name in used else "it is missing"
    if (option.letter not in ("", mine.letter)
            and not (option.name == "--quiet" and ours(tool, option.letter, "-$").returncode == 0)):
        return f"its letter is {mine.letter or 'missing'}"
    if mine.refused:
        done = ours(tool, mine.name, *["x"] * mine.takes_value)
        if done.returncode != 3 or mine.help not in done.stderr:
            return f"it is not refused with advice: {done.returncode} {done.stderr}"
    if mine.refused or mine.help.startswith("No effect"):
        rows = [row for row in MANUAL.read_text().splitlines() if row.startswith((f"| `{tool}` |", "| all |"))]
        return "" if any(f"`{mine.name}`" in row for row in rows) else "the manual does not list it"
    return "" if mine.name in OF_EVERY_TOOL or {mine.letter, mine.name} & used else "no command line tests it"


def every_option(suite):
    for tool in PROGRAMS + SCRIPTS:
        own, used = options_in(ours(tool, "--help").stdout), used_with(tool)
        for release in releases.ALL:
            with contextlib.suppress(Failed), suite.step(f"{tool} of {release}"):
                faults = [f"{each.letter} {each.name}: {found}" for each in theirs(tool, release)
                          if (found := fault(tool, each, own, used))]
                expect(not faults, "\n     ".join(faults))


if __name__ == "__main__":
    main("options", every_option)

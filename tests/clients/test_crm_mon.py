#!/usr/bin/env python3
"""What monitoring reads of crm_mon's text, in failed states. On files only.

Pacemaker's tools make each state. Each section of our text must then be that of Pacemaker 2.1 or 3.0, and so must the exit code.
A file has no fencing history, so a failed fencing shows only as an unclean node.
"""
import contextlib
import difflib
import os
import pathlib
import re
import shlex
import tempfile

from lab import releases
from lab.file_tools import run
from lab.harness import Failed, expect, main

CIB = pathlib.Path(__file__).resolve().parent / "lines" / "monitored.xml"
HEALTHY = ["crm_simulate -S --node-up n1 --node-up n2 --node-up n3", "crm_simulate -S"]
OPTIONS = ("-1", "-1 -r -f", "-1 -r -n", "-1 -b -o -A -c -L", "-s")
RUN = "crm_simulate -S"
NO_FENCING = "crm_attribute -n stonith-enabled -v false"
STOP_MAIL = "crm_resource -r mail --meta -p target-role -v Stopped"
FATAL = "crm_attribute -t status -N n2 -n 'fail-count-lone#start_0' -v INFINITY"  # As a cluster counts a failed start.
DELETE_LONE = ["""cibadmin -D -X '<rsc_location id="lone-on-n2"/>'""", """cibadmin -D -X '<primitive id="lone"/>'"""]
FAILURE = """cibadmin -M -o status -X '<lrm_rsc_op id="lone_last_failure_0" {}/>'"""
# The commands that lead from a healthy cluster to each state. Of crm_simulate, -S keeps the state after the cluster's reaction.
STATES = {
    "healthy": [],
    "failed monitor": ["crm_simulate -i web_monitor_10000@n1=7"],
    "failed monitor, recovered": [f"{RUN} -i web_monitor_10000@n1=7"],
    "failed start": ["crm_simulate -i lone_start_0@n2=1", FATAL],
    "failed start, moved": ["crm_simulate -i lone_start_0@n2=1", FATAL, RUN],
    "failed start everywhere": [f"{RUN} -i lone_start_0@n1=1 -i lone_start_0@n2=1 -i lone_start_0@n3=1"],
    "failed start in a group": [f"{RUN} -i web_start_0@n1=6"],
    "timed-out start": ["crm_simulate -i lone_start_0@n2=1", FAILURE.format('op-status="2" exec-time="20001"')],
    "start with a reason": ["crm_simulate -i lone_start_0@n2=1", FAILURE.format('exit-reason="No disk"')],
    "start that could not run": ["crm_simulate -i lone_start_0@n2=5", FAILURE.format('op-status="7"')],
    "failed fencing device": ["crm_simulate -i fence_start_0@n3=1"],
    "missing agent": [f"{RUN} -i lone_monitor_0@n1=5"],
    "failed stop": ["crm_simulate -i mail_stop_0@n1=1"],
    "failed stop, blocked": [NO_FENCING, STOP_MAIL, f"{RUN} -i mail_stop_0@n1=1"],
    "failed stop in a group, blocked": [NO_FENCING, f"{RUN} -i web_stop_0@n1=1"],
    "ignored failure": ["""cibadmin -M -X '<op id="web-monitor" on-fail="ignore"/>'""", f"{RUN} -i web_monitor_10000@n1=7"],
    "standby after a failure": ["""cibadmin -M -X '<op id="web-monitor" on-fail="standby"/>'""",
                                "crm_simulate -i web_monitor_10000@n1=7"],
    "active twice": ["crm_simulate -i mail_start_0@n2=0"],
    "unclean node": ["crm_simulate --node-fail n1"],
    "unclean node with failures": [f"{RUN} -i web_monitor_10000@n1=7", "crm_simulate --node-fail n1"],
    "fenced node": [f"{RUN} --node-fail n1"],
    "lost node without fencing": [NO_FENCING, "crm_simulate --node-fail n2"],
    "joining node": [f"{RUN} --node-fail n3",
                     """cibadmin -M -X '<node_state id="3" in_ccm="true" crmd="online" join="pending"/>'"""],
    "no quorum": ["crm_simulate --node-fail n2 --node-fail n3 --quorum 0"],
    "no quorum, stopped": ["crm_attribute -n no-quorum-policy -v stop", f"{RUN} --node-down n3 --quorum 0"],
    "no DC": ["""cibadmin -M -A /cib -X '<cib dc-uuid="0"/>'"""],
    "no DC and a lost node": ["crm_simulate --node-fail n3", """cibadmin -M -A /cib -X '<cib dc-uuid="0"/>'"""],
    "failed instance": ["crm_simulate -i lock_monitor_10000@n2=1"],
    "instance that cannot start": [f"{RUN} -i lock_start_0@n2=1"],
    "blocked instance": [NO_FENCING, f"{RUN} -i lock_stop_0@n2=1"],
    "stopped clone": ["crm_resource -r locks --meta -p target-role -v Stopped", RUN],
    "failed primary": ["crm_simulate -i db_monitor_10000@n1=9"],
    "failed promotion": ["crm_simulate -i db_promote_0@n1=1"],
    "failed replica": ["crm_simulate -i db_monitor_11000@n2=1"],
    "orphan": DELETE_LONE,
    "failed orphan": [NO_FENCING, "crm_simulate -i lone_stop_0@n2=1", *DELETE_LONE],
    "maintenance": ["crm_attribute -n maintenance-mode -v true"],
    "node in maintenance": ["crm_attribute -N n1 -n maintenance -v true"],
    "resources in maintenance": [f"crm_resource -r {each} --meta -p maintenance -v true" for each in ("site", "dbs", "mail")],
    "unmanaged": [f"crm_resource -r {each} --meta -p is-managed -v false" for each in ("site", "dbs", "mail")],
    "failed and unmanaged": ["crm_resource -r mail --meta -p is-managed -v false", "crm_simulate -i mail_monitor_10000@n1=1"],
    "standby with resources": ["crm_attribute -N n1 -n standby -v on"],
    "standby": ["crm_attribute -N n1 -n standby -v on", RUN],
    "offline in standby": ["crm_attribute -N n3 -n standby -v on", RUN, f"{RUN} --node-down n3"],
    "ticket": [f"{RUN} --ticket-grant east", f"{RUN} --ticket-standby east"],
}
OWN_SECTIONS = ("Blocked Resources:",)  # Pacemaker has nothing like them.
# Lines that differ on purpose, as docs/reference/pacemaker-tools.md says.
INTENDED = {"unclean node with failures": "^Failed Resource Actions:|monitor on n1 returned",
            "orphan": "resource instances configured", "failed orphan": "resource instances configured"}
_TIME = re.compile(r"\w{3} \w{3} +\d+ \d\d:\d\d:\d\d \d{4}")


def change(cib, commands):
    for command in commands:
        words = shlex.split(command)
        if words[0] == "crm_simulate":
            words += ["--xml-file", str(cib), "--save-output", f"{cib}.next"]
        done = run(releases.BOOKWORM, words, cib)
        expect(done.returncode == 0, f"{command} ended with {done.returncode}: {done.stderr[-300:]}")
        if words[0] == "crm_simulate":
            os.replace(f"{cib}.next", cib)


def sections(release, options, cib, intended):
    """By each line that is not indented, the lines below it. Times and the width of gaps do not count."""
    done = run(release, ["crm_mon", *options.split()], cib)
    found, lines = {"exit code": [str(done.returncode)]}, []
    for line in _TIME.sub("TIME", done.stdout).splitlines():
        if intended and re.search(intended, line):
            continue
        if line.startswith(" "):
            lines.append(re.sub(r"(?<=\S)\s+", " ", line).rstrip())
        elif line:
            lines = found.setdefault(line, [])
    return found


def differences(options, cib, intended):
    ours, theirs = sections(None, options, cib, intended), {releases.BOOKWORM: sections(releases.BOOKWORM, options, cib, intended)}
    if options != "-s" and ours != theirs[releases.BOOKWORM]:  # Pacemaker 3.0 no longer has -s.
        theirs[releases.TRIXIE] = sections(releases.TRIXIE, options, cib, intended)
    text = []
    for title in sorted(set(ours).union(*theirs.values()) - set(OWN_SECTIONS)):
        if all(ours.get(title) != each.get(title) for each in theirs.values()):
            for release, each in theirs.items():
                old, new = ([title, *side[title]] if title in side else [] for side in (each, ours))
                text += [f"crm_mon {options}, beside {release}:", *list(difflib.unified_diff(old, new, n=1, lineterm=""))[2:]]
    return text


def states(suite):
    with tempfile.TemporaryDirectory() as directory:
        healthy, cib = pathlib.Path(directory, "healthy.xml"), pathlib.Path(directory, "cib.xml")
        healthy.write_bytes(CIB.read_bytes())
        change(healthy, HEALTHY)
        for name, commands in STATES.items():
            with contextlib.suppress(Failed), suite.step(name):
                cib.write_bytes(healthy.read_bytes())
                change(cib, commands)
                expect(not commands or cib.read_bytes() != healthy.read_bytes(), "the commands have changed nothing")
                found = [line for options in OPTIONS for line in differences(options, cib, INTENDED.get(name))]
                expect(not found, "\n     ".join(found))


if __name__ == "__main__":
    main("crm_mon", states)

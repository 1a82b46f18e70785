#!/usr/bin/env python3
"""Runs the commands of docs/guide that a laboratory node can run.

Configuration examples are committed to a copy of the cluster's CIB, so nothing is sent to their example addresses.
"""
import pathlib
import re

from lab.harness import FENCING, Cluster, expect, main

GUIDES = sorted((pathlib.Path(__file__).resolve().parents[2] / "docs" / "guide").glob("*.md"))
STATEMENT = re.compile(r"(primitive|group|clone|bundle|colocation|order|location|fencing_topology|property) ")
LIVE = re.compile(r"(crm (status|cluster (health|status|reload)|ra list|fencing check *(#|$)|history log)|"
                  r"stonith_admin --history|corosync-(quorumtool|cfgtool -s|cmapctl)$|cibadmin --modify|systole agent test ocf:)")
NOT_INSTALLED = re.compile(r"systemd:|ocf:local:|booth-site|stonith:(external/|meatware|fence_sbd)|stonith-watchdog-timeout")


def blocks_of(guide):
    """The indented blocks, each as a list of commands without prompts."""
    text = re.sub(r" *\\\n *", " ", guide.read_text())
    blocks = re.findall(r"(?:^    .*\n)+", text, re.M)
    return [[re.sub(r"^ *(n\d# )?", "", line) for line in block.splitlines()] for block in blocks]


def configuration_script(guide):
    """The guide's configuration examples as a shell script; an example replaces earlier objects of the same name."""
    script = []
    for block in blocks_of(guide):
        if any(NOT_INSTALLED.search(line) for line in block):
            continue
        for line in block:
            if made := re.match(r"crm configure primitive (\S+)", line):
                script.append(f"if crm configure show {made[1]} >/dev/null 2>&1; then crm -F configure delete {made[1]}; fi")
            if line.startswith("crm configure ") and "<<" not in line:  # The statements that follow it are loaded below.
                script.append(line)
        if statements := [line for line in block if STATEMENT.match(line)]:
            script.append("\n".join(["crm configure load update - <<'END'", *statements, "END"]))
    return "\n".join(script)


def live_commands(guide):
    in_tables = re.findall(r"^\| `([^`\[]*)`", guide.read_text(), re.M)
    return [line for line in (*in_tables, *(line for block in blocks_of(guide) for line in block)) if LIVE.match(line)]


def guides(suite):
    with suite.laboratory(3, token=5000) as lab:
        cluster = Cluster(lab)
        with suite.step("a cluster with fencing and the resources that the guides mention"):
            cluster.wait_online(*lab.names, seconds=120)
            cluster.load("n1", FENCING.format(nodes=" ".join(lab.names)), "primitive web ocf:pacemaker:Dummy")
            cluster.idle("n1")
        for guide in GUIDES:
            script, commands = configuration_script(guide), live_commands(guide)
            if not script and not commands:
                continue
            with suite.step(f"the commands of {guide.name} succeed"):
                copy = f"/run/lab/{guide.stem}.xml"
                for text in (f"cd /srv; cibadmin -Q >{copy}; export CIB_file={copy}; crm configure delete --force web\n{script}",
                             *commands):
                    done = lab.exec("n1", "sh", "-ec", text, timeout=120)
                    expect(done.returncode == 0, f"{text}\nexited with {done.returncode}:\n{done.stdout}{done.stderr}")


if __name__ == "__main__":
    main("guides", guides)

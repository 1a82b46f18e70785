"""Ways to break a node: full disks, and a service that fails on it."""
import os

# Corosync itself does not start with a full /run.
DISKS = ["/var/lib/systole"] + ([] if os.environ.get("SYSTOLE_LAB_PROVIDER") == "corosync" else ["/run/systole"])
FILLERS = [f"{disk}/filler" for disk in DISKS]


def fill(lab, node):
    # Without a free inode not even an empty file can be made, as on a full XFS.
    script = ("mount -o remount,size=8m /run; for file in " + " ".join(FILLERS) + "; do cat /dev/zero >$file; done; "
              "cd /var/lib/systole; mount -o remount,nr_inodes=$(df --output=iused . | tail -1 | tr -d ' ') .")
    lab.exec(node, "sh", "-c", script)


DATABASE = """#!/bin/sh
# An init script that fails on the node that /run/lab/broken names, also after a reboot. "status n2" names one action there.
echo "$1 $(hostname)" >>/run/lab/calls
grep -qxe "$(hostname)" -e "$1 $(hostname)" /run/lab/broken 2>/dev/null && exit 4
case $1 in
start) touch "/run/${0##*/}" ;;
stop) rm -f "/run/${0##*/}" ;;
status) [ -e "/run/${0##*/}" ] || exit 3 ;;
esac
"""

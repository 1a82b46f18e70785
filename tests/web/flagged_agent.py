"""A promotable agent, ocf:trial:Flagged, whose actions fail on request."""
import pathlib

AGENT = """#!/bin/sh
name=${OCF_RESOURCE_INSTANCE%%:*}
state=/run/flagged-$name
for flag in /run/lab/fail-$name-$1 /run/lab/fail-$name-$1-$(uname -n); do
  [ -e $flag ] && { [ $1 != monitor ] || [ -e $state ]; } && { echo "ocf-exit-reason:$(cat $flag)" >&2; exit 1; }
done
case $1 in
meta-data) echo '<resource-agent name="Flagged"><version>1.0</version><parameters/><actions/></resource-agent>' ;;
start)
  echo up >$state
  [ -z "$OCF_RESKEY_CRM_meta_promoted_max" ] || [ -e /run/lab/fail-$name-score ] || crm_master -l reboot -v 10 ;;
promote) echo primary >$state ;;
demote) echo up >$state ;;
stop) rm -f $state; [ -z "$OCF_RESKEY_CRM_meta_promoted_max" ] || crm_master -l reboot -D ;;
monitor) [ -e $state ] || exit 7; ! grep -q primary $state || exit 8 ;;
validate-all) ;;
*) exit 3 ;;
esac
"""
DATABASE = ("primitive pg ocf:trial:Flagged op monitor interval=1s role=Promoted op monitor interval=2s",
            "clone db pg meta promotable=true")
SHOP = ("primitive fs ocf:trial:Flagged op monitor interval=1s", "primitive app ocf:trial:Flagged op monitor interval=1s",
        "group shop fs app")


def install(lab, *nodes):
    """It is gone again when a node boots."""
    for node in nodes or lab.names:
        lab.exec(node, "sh", "-ec", 'd=/usr/lib/ocf/resource.d/trial; mkdir -p $d; printf %s "$1" >$d/Flagged; chmod +x $d/Flagged',
                 "sh", AGENT, check=True)


def flag(lab, *words):
    """The file that makes RESOURCE ACTION [NODE] fail; its text is the exit reason. The action `score` sets no promotion score."""
    return pathlib.Path(lab.shared("-".join(("fail", *words))))

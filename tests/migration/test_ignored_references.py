#!/usr/bin/env python3
"""After the import, a clone with an id-ref starts with the parameters that Pacemaker 2.1.5 and 3.0.0 give it. On files only."""
import contextlib
import pathlib
import tempfile
from xml.etree import ElementTree

from lab import releases
from lab.file_tools import run
from lab.harness import Failed, expect, main

PACEMAKERS = {releases.BOOKWORM: ("2.1.5-a3f44794f94", "3.16.2"), releases.TRIXIE: ("3.0.0-3.0.0", "3.20.0")}
CIB = """<cib crm_feature_set="{features}" validate-with="pacemaker-3.9" admin_epoch="0" epoch="1" num_updates="0" have-quorum="1"
dc-uuid="1"><configuration><crm_config><cluster_property_set id="cib-bootstrap-options">
<nvpair id="f" name="stonith-enabled" value="false"/><nvpair id="v" name="dc-version" value="{version}"/></cluster_property_set>
</crm_config><nodes><node id="1" uname="n1"/></nodes><resources>{resources}</resources><constraints/></configuration>
<status><node_state id="1" uname="n1" in_ccm="true" crmd="online" join="member" expected="member"/></status></cib>"""
DUMMY = 'class="ocf" provider="heartbeat" type="Dummy"'
OWNER = f"""<primitive id="owner" {DUMMY}>
<instance_attributes id="set"><nvpair id="pair" name="fake" value="shared"/></instance_attributes>
<instance_attributes id="now"><rule id="true" score="0"><date_expression id="t" operation="gt" start="2001-01-01"/></rule>
</instance_attributes>
<instance_attributes id="later"><rule id="false" score="0"><date_expression id="u" operation="gt" start="2091-01-01"/></rule>
</instance_attributes>
<meta_attributes id="meta"><nvpair id="off" name="target-role" value="Stopped"/></meta_attributes></primitive>"""
OWN = '<nvpair id="own-state" name="state" value="/run/own"/>'
SETS = {
    "a set": '<instance_attributes id-ref="set"/>',
    "a pair": f'<instance_attributes id="own"><nvpair id-ref="pair"/>{OWN}</instance_attributes>',
    "a true rule": f'<instance_attributes id="own"><rule id-ref="true"/>{OWN}</instance_attributes>',
    "a false rule": f'<instance_attributes id="own"><rule id-ref="false"/>{OWN}</instance_attributes>',
    "a rule and a pair": f'<instance_attributes id="own"><rule id-ref="true"/><nvpair id-ref="pair"/>{OWN}</instance_attributes>',
    "a set of meta attributes": '<meta_attributes id-ref="meta"/>',
    "a rule for meta attributes": '<meta_attributes id="own"><rule id-ref="false"/>'
                                  '<nvpair id="own-role" name="target-role" value="Stopped"/></meta_attributes>',
}
USERS = {"clone": f'<clone id="clone"><primitive id="user" {DUMMY}>{{}}</primitive></clone>',
         "template": f'<template id="template" {DUMMY}>{{}}</template><primitive id="user" template="template"/>',
         "cloned group": f'<clone id="clone"><group id="group"><primitive id="user" {DUMMY}>{{}}</primitive></group></clone>'}
# Here the reference leads to another member of the same cloned group.
BESIDE_OWNER = {"member": f'<primitive id="user" {DUMMY}>{{}}</primitive>',
                "member with a template": '<primitive id="user" template="template">{}</primitive>'}


def configurations(sets):
    for place, user in USERS.items():
        yield place, OWNER + user.format(sets)
    owner = OWNER.replace('name="target-role"', 'name="note"')  # It must not keep its group from starting.
    for place, user in BESIDE_OWNER.items():
        yield place, (f'<template id="template" {DUMMY}/>'
                      f'<clone id="clone"><group id="group">{owner}{user.format(sets)}</group></clone>')


def starts(release, cib):
    """The parameters of each start that the scheduler plans."""
    done = run(release, ["crm_simulate", "--run", "--xml-file", str(cib), "--save-graph", f"{cib}.graph"], cib)
    expect(done.returncode == 0, done.stderr)
    return [(op.find("attributes").get("fake"), op.find("attributes").get("state"))
            for op in ElementTree.parse(f"{cib}.graph").iterfind("synapse/action_set/rsc_op[@operation='start']")]


def references(suite):
    with tempfile.TemporaryDirectory() as directory:
        theirs, ours = pathlib.Path(directory, "pacemaker.xml"), pathlib.Path(directory, "systole.xml")
        for release, (version, features) in PACEMAKERS.items():
            for name, sets in SETS.items():
                for place, resources in configurations(sets):
                    with contextlib.suppress(Failed), suite.step(f"{release}: in a {place}, a reference to {name}"):
                        theirs.write_text(CIB.format(version=version, features=features, resources=resources))
                        ours.write_text(CIB.format(version="", features="3.16.1", resources=""))
                        for words in (["import", "pacemaker", str(theirs)], ["configure", "property", "maintenance-mode=false"]):
                            done = run(None, ["crm", *words], ours)
                            expect(done.returncode == 0, done.stdout + done.stderr)
                        wanted, found = starts(release, theirs), starts(None, ours)
                        expect(found == wanted, f"Pacemaker starts {wanted}, and Systole {found}")


if __name__ == "__main__":
    main("ignored references", references)

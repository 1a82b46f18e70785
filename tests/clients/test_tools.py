#!/usr/bin/env python3
"""Our versions of Pacemaker's tools on a running cluster: what they export, restore and refuse."""
import os
import subprocess
import tempfile

from drop_in import drop_in
from lab import packages
from lab.harness import expect, main

CONFIGURATION = """property stonith-enabled=false
primitive a ocf:pacemaker:Dummy params fake=x op monitor interval=10s
primitive b ocf:heartbeat:Dummy op monitor interval=10s
group g a b
primitive s ocf:pacemaker:Stateful op monitor interval=9s role=Promoted op monitor interval=11s role=Unpromoted
clone sc s meta promotable=true
primitive u ocf:pacemaker:Stateful
clone uc u meta promotable=true globally-unique=true clone-max=2 promoted-max=2
location l g 100: n2
"""
# n7 has left, n2 is missing, and n1 has the id that is n2's now.
OLD_NODES = ('<nodes><node id="2" uname="N1"><instance_attributes id="nodes-2"><nvpair id="nodes-2-rack" name="rack" value="7"/>'
             '</instance_attributes></node><node id="7" uname="n7"/></nodes>')


def pacemakers(tool, *words, **variables):
    """Runs a tool of Pacemaker 2.1.5 on this host, on files only."""
    root = packages.unpacked("pacemaker")
    done = subprocess.run([f"{root}/usr/sbin/{tool}", *words], text=True, capture_output=True, check=False, timeout=60,
                          env=packages.pacemaker_environment(root) | variables)
    expect(done.returncode == 0, f"Pacemaker's {tool} ended with {done.returncode}:\n{done.stdout}{done.stderr}")
    return done.stdout


def export(suite, site):
    with tempfile.NamedTemporaryFile("w+", suffix=".xml") as file:
        file.write(site.ok("cibadmin --query"))
        file.flush()
        with suite.step("Pacemaker's crm_verify accepts the exported CIB"):
            pacemakers("crm_verify", "--xml-file", file.name)
        with suite.step("Pacemaker's crm_simulate sees the same state, and nothing to do"):
            said = pacemakers("crm_simulate", "--run", "--xml-file", file.name, CIB_shadow_dir=os.path.dirname(file.name))
            expect("Started n2" in said and "Promoted: [" in said and "*" not in said.split("Transition Summary:")[1], said)
        with suite.step("Pacemaker's cibadmin changes it, and ours takes it back"):
            pacemakers("cibadmin", "--modify", "-o", "resources", "-X", '<group id="g" description="back"/>', CIB_file=file.name)
            site.lab.exec("n1", "cibadmin", "--replace", "--xml-pipe", input=pacemakers("cibadmin", "-Q", CIB_file=file.name),
                          check=True)
            expect(site.cib().find(".//group").get("description") == "back", "the change is missing")


def restore(suite, site):
    with suite.step("replacing the CIB with itself makes no new version"):
        epoch = site.cib().get("epoch")
        site.ok("cibadmin -Q >/tmp/a.xml && cibadmin -R -f -x /tmp/a.xml && crm_resource --wait")
        expect(site.cib().get("epoch") == epoch, f"the epoch was {epoch} and is {site.cib().get('epoch')}")
    with suite.step("a backup with an old node list is restored, and no node is lost or added"):
        backup = site.ok("cibadmin -Q -o configuration")
        backup = backup[:backup.index("<nodes>")] + OLD_NODES + backup[backup.index("</nodes>") + len("</nodes>"):]
        said = site.lab.exec("n1", "cibadmin", "--replace", "--xml-pipe", input=backup, check=True).stderr
        expect(all(f"warning: Node {name} " in said for name in ("N1", "n2", "n7")), said)
        site.ok("crm_resource --wait")
        nodes = [(node.get("id"), node.get("uname")) for node in site.cib().iterfind("configuration/nodes/node")]
        expect(nodes == [("1", "n1"), ("2", "n2")], str(nodes))
        expect(site.ok("crm_attribute -N n1 -n rack -Gq") == "7\n", "n1 has lost its attribute")
        site.wait(lambda view: view.online == ["n1", "n2"] and view.running_on("a") == ["n2"], "both nodes online")


def text(suite, site):
    with suite.step("text that is not UTF-8 is refused by name, and a declared ISO-8859-1 file is converted"):
        for command in (r"attrd_updater -n a -U $'caf\xe9'", r"crm_resource -r a -p fake -v $'caf\xe9'",
                        r"""printf '<group id="g" description="caf\xe9"/>' | cibadmin -M -p"""):
            code, said = site.run(command)
            expect(code in (64, 65) and r'"caf\xe9" is not UTF-8' in said, f"{command} ended with {code}: {said}")
        site.ok(r"""printf '<?xml version="1.0" encoding="ISO-8859-1"?><group id="g" description="caf\xe9"/>' | cibadmin -M -p""")
        expect(site.cib().find(".//group").get("description") == "caf\u00e9", "the description was changed")
    with suite.step("node names are taken in any letter case, and a line break is read back"):
        site.ok(r"attrd_updater -N N2 -n note -U $'one\ntwo'")
        expect((said := site.ok("crm_attribute -N n2 -l reboot -n note -Gq")) == "one\ntwo\n", said)
        expect("on n2" in (said := site.ok("crm_resource --cleanup -r a -N N2")), said)


def tools(suite):
    with drop_in(suite) as site:
        with suite.step("both instances of a globally unique promotable clone are promoted"):
            site.lab.exec("n1", "systole", "crm", "configure", "load", "update", "-", input=CONFIGURATION, check=True)
            site.wait(lambda view: len(view.root.findall(".//resource[@role='Promoted']")) == 3, "s, u:0 and u:1 promoted")
            site.ok("crm_resource --wait")
        export(suite, site)
        restore(suite, site)
        text(suite, site)
        with suite.step("pacemakerd stops the node, and the other one then does not call its controller ok"):
            site.lab.exec("n2", "sh", "-c", "pacemakerd --shutdown", check=True)
            site.wait(lambda view: view.online == ["n1"], "n2 has left")
            code, said = site.run("crmadmin -S n2")
            expect(code == 102 and "ok" not in said, said)


if __name__ == "__main__":
    main("tools", tools)

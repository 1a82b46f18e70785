#!/usr/bin/env python3
"""`crm import` checks its own text: its verdict is that of the load, and it names what the loss of each node costs."""
import contextlib
import json
import pathlib
import subprocess
import tempfile

from lab.clusters.cib_file import cib_file
from lab.harness import expect, main
from lab.paths import TESTS
from offline import cluster_conf, domain, load, tool, write_program

WEB = "<service name='web' {}><ip address='192.0.2.10'/></service>"
TWO_NODES = "<cman two_node='1' expected_votes='1'/>"
SWITCH = "agent='fence_apc' ipaddr='192.0.2.9' login='fencer' passwd='sesame'"
INSTANCE = "vrrp_instance web {{\ninterface eth0\nvirtual_ipaddress {{\n192.0.2.10\n}}\n{}\n}}\n"


@contextlib.contextmanager
def scratch():
    with tempfile.TemporaryDirectory() as directory:
        yield pathlib.Path(directory)


def run(kind, text, *options, code=0, **variables):
    """Returns the text, the messages and the JSON object."""
    with scratch() as directory:
        (directory / "file").write_text(text)
        plain = tool("crm", "import", kind, directory / "file", *options, code=code, **variables)
        whole = tool("crm", "import", kind, directory / "file", *options, "--output-as=json", code=code, **variables)
    result = json.loads(whole.stdout)
    expect(result["configuration"] == plain.stdout and not whole.stderr, whole)
    return plain.stdout, plain.stderr, result


def losses(result):
    return {loss["node"]: [each["service"] for each in loss["not_recovered"]] for loss in result["check"]["failovers"]["losses"]}


def verdicts(suite):
    with suite.step("fence attributes that today's agents lack do not block the load, and each device names its machine"):
        uuid = "42000000-0000-0000-0000-00000000000"
        for device, own, wanted in (
                ("agent='fence_vmware_soap' ipaddr='192.0.2.9' login='u' passwd='p'",
                 f"port='vm{{number}}' uuid='{uuid}{{number}}'", f"n1:{uuid}1;n2:{uuid}2"),
                ("agent='fence_lpar' ipaddr='192.0.2.9' login='u' managed='m'", "partition='p{number}' self='x'", "n1:p1;n2:p2"),
                ("agent='fence_scsi'", "node='n{number}'", 'pcmk_host_list="n1 n2"')):
            text, said, result = run("cman", cluster_conf(2, WEB.format(""), device, own, TWO_NODES))
            expect(wanted in text and " is left out: " in said, text + said)
            expect(said.endswith("INFO: check: the text would load on this host\n"), said)
            expect(result["check"]["load"] == "accepted" and losses(result) == {"n1": [], "n2": []}, result)
            with scratch() as directory:
                load(text, directory)
    with suite.step("a text that the load refuses is printed, with the load's error and exit code 1"), scratch() as directory:
        conf = cluster_conf(3, WEB.format(""), "agent='fence_apc' ipaddr='192.0.2.9'", "port='{number}'")
        text, said, result = run("cman", conf, code=1)
        problem = "switch: required parameter username not defined"
        expect(f"ERROR: check: {problem}" in said and said.splitlines()[-1].startswith("ERROR: "), said)
        expect(result["check"]["load"] == "refused" and result["check"]["failovers"] is None, result)
        (directory / "cib.xml").write_text(tool("cibadmin", "--empty").stdout)
        (directory / "text").write_text(text)
        refused = tool("crm", "configure", "load", "update", directory / "text", code=1, CIB_file=str(directory / "cib.xml"))
        expect(problem in refused.stderr, refused.stderr)
        same, said, result = run("cman", conf, "--no-check")
        expect(same == text and "check:" not in said and result["check"] is None, said)
    with suite.step("an agent that is missing or gives no metadata is named, and the verdict warns"), scratch() as directory:
        write_program(directory / "fence_mute", "exit 1")
        for agent, installed, verdict in (("fence_absent", False, "needs-agents"), ("fence_mute", True, "accepted")):
            _, said, result = run("cman", cluster_conf(3, WEB.format(""), f"agent='{agent}'"), SYSTOLE_FENCE_DIR=str(directory))
            [unchecked] = result["check"]["unchecked_agents"]
            expect((unchecked["agent"], unchecked["installed"]) == (f"stonith:{agent}", installed), result)
            expect(result["check"]["load"] == verdict, result)
            expect("WARNING: check: not checked: switch: " in said and said.splitlines()[-1].startswith("WARNING: "), said)
    with suite.step("a director that cannot start is an error, with and without the check"):
        conf = INSTANCE.format("") + "virtual_server 192.0.2.10 80 {\nreal_server 192.0.2.30 80 {\nBFD_CHECK {\n}\n}\n}\n"
        for options in ((), ("--no-check",)):
            _, said, result = run("keepalived", conf, "--nodes", "a,b", *options, code=1)
            expect("The director cannot start" in said and "runs again" not in said, said)
            expect("error" in [report["kind"] for report in result["reports"]], result)


def parameters(suite):
    def conf(options):
        return INSTANCE.format("").replace("eth0", "enp0s31f6.1202").replace("192.0.2.10", f"192.0.2.10/24 {options}")

    with suite.step("a label is kept, and an interface that this host lacks is no error"):
        text, said, _ = run("keepalived", conf("label vip"), "--nodes", "a,b")
        expect(" label=vip" in text and said.endswith("INFO: check: the text would load on this host\n"), text + said)
    with suite.step("a parameter that our agent refuses is an error, although this host lacks the interface"):
        for options, reason in (("brd everyone", "broadcast"), ("preferred_lft long", "preferred_lft")):
            _, said, result = run("keepalived", conf(options), "--nodes", "a,b", code=1)
            [problem] = result["check"]["problems"]
            expect(problem["object"] == "ip-192.0.2.10" and reason in problem["message"], problem)
            expect(result["check"]["load"] == "accepted" and "would load, but not work" in said.splitlines()[-1], said)
    with suite.step("so is one that only the second node has"):
        route = "virtual_routes {\n@a 198.51.100.0/24 dev eth0 metric 5\n@b 198.51.100.0/24 dev eth0 metric five\n}"
        _, said, _ = run("keepalived", INSTANCE.format(route), "--nodes", "a,b", code=1)
        expect("would not start on b: ocf:systole:Route refuses" in said and "start on a" not in said, said)
    with suite.step("the import and a commit refuse a label that is too long"), cib_file() as cib:
        _, said, result = run("keepalived", conf("label enp0s31f6.1202:vip"), "--nodes", "a,b", code=1)
        expect(result["check"]["load"] == "refused" and "longer than 15 characters" in said, said)
        address = "property stonith-enabled=false\nprimitive ip ocf:systole:IPaddr2 params "
        for wrong in ("nic=enp0s31f6.1202 iflabel=v", "nic=enp0s31f6.1202:v", "label=sixteen--letters", "iflabel=fourteen-chars",
                      "iflabel=v nic=eth0 params 9: rule #uname eq n2 nic=enp0s31f6.1202"):
            cib.load(f"{address} ip=192.0.2.10 {wrong}", fails=True, says=["ip: the label .* is longer than 15 characters"])
        cib.load(f"{address} ip=192.0.2.10 nic=eth0 iflabel=ten-digits")
        cib.run("crm", "resource", "param", "ip", "set", "nic", "bond0", fails=True, says=["longer than 15"])


def side_effects(suite):
    with suite.step("other agents are asked only for metadata, and CIB_file is not used"), scratch() as directory:
        calls = directory / "calls"
        metadata = "echo '<resource-agent name=\"x\"><actions><action name=\"validate-all\"/></actions></resource-agent>'"
        write_program(directory / "fence_spy", f"echo \"fence $*$(cat)\" >>{calls}; {metadata}")
        write_program(directory / "init.d" / "app", f"echo \"script $*\" >>{calls}")
        (directory / "resource.d").mkdir()
        write_program(directory / "resource.d" / "heartbeat" / "mysql", f"echo \"ocf $*\" >>{calls}; {metadata}")
        (directory / "cib.xml").write_text("not a CIB")
        service = "<service name='s'><mysql name='m'/><script name='a' file='/etc/init.d/app'/></service>"
        conf = cluster_conf(3, service, "agent='fence_spy'")
        _, said, _ = run("cman", conf, SYSTOLE_FENCE_DIR=str(directory), SYSTOLE_LSB_DIR=str(directory / "init.d"),
                         OCF_ROOT=str(directory), CIB_file=str(directory / "cib.xml"))
        expect(said.endswith("the text would load on this host\n"), said)
        expect(set(calls.read_text().splitlines()) == {"fence action=metadata", "ocf meta-data"}, calls.read_text())
        expect((directory / "cib.xml").read_text() == "not a CIB", "CIB_file was written")


def lost_nodes(suite):
    def cman(nodes, manager, more=""):
        return run("cman", cluster_conf(nodes, manager, SWITCH, "port='{number}'", more))[1:]

    with suite.step("a service of one node does not survive that node"):
        said, result = cman(3, domain("one", "n2", restricted=1) + WEB.format("domain='one'"))
        expect(losses(result) == {"n1": [], "n2": ["web"], "n3": []}, result)
        expect("WARNING: check: if n2 is lost, web does not recover: " in said, said)
        expect("INFO: check: if n1 is lost, every" in said and "sesame" not in said, said)
    with suite.step("the votes are those of the imported corosync.conf"):
        for more, lost in (("", ["web"]), (TWO_NODES, []), ("<quorumd device='/dev/sdq'/>", [])):
            said, result = cman(2, WEB.format(""), more)
            expect(losses(result) == {"n1": lost, "n2": lost} and ("does not recover" in said) == bool(lost), said)
    with suite.step("a service that finds no node at the start is named once, and one without autostart is not"):
        exclusive = "".join(f"<service name='db{n}' exclusive='1'><ip address='192.0.2.{n}'/></service>" for n in (1, 2, 3))
        said, result = cman(2, exclusive + WEB.format("autostart='0'"), TWO_NODES)
        expect([each["service"] for each in result["check"]["failovers"]["never_start"]] == ["db3"], result)
        expect(losses(result) == {"n1": ["db1"], "n2": ["db2"]} and "with all nodes up, db3 does not start" in said, said)
    with suite.step("without a fence device, recovery waits for a person"):
        _, said, result = run("cman", cluster_conf(3, WEB.format("")))
        expect(all(loss["needs_operator"] for loss in result["check"]["failovers"]["losses"]) and "--confirm n3`" in said, said)
        _, result = cman(3, WEB.format(""))
        expect(not any(loss["needs_operator"] for loss in result["check"]["failovers"]["losses"]), result)
    with suite.step("keepalived's trackers are taken to pass, and without nodes nothing is simulated"):
        conf = "vrrp_script s {\nscript /bin/false\n}\ntrack_file f {\nfile /run/f\n}\n" + INSTANCE.format(
            "track_script {\ns\n}\ntrack_file {\nf weight 2\n}\nnotify_master /bin/true")
        _, said, result = run("keepalived", conf, "--nodes", "a,b")
        expect(losses(result) == {"a": [], "b": []} and not result["check"]["failovers"]["never_start"], said)
        _, said, result = run("keepalived", conf)
        expect("was not simulated: no node is known" in said and result["check"]["failovers"] is None, said)


if __name__ == "__main__":
    subprocess.run([TESTS / "testbeds" / "install-packages", "fence-agents", "cluster-glue"], check=True)
    main("import-check", verdicts, parameters, side_effects, lost_nodes)

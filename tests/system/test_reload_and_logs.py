#!/usr/bin/env python3
"""`crm resource reload` and `crm resource logs` on real daemons. tests/servers/test_systemd_units.py has units and the journal."""
import json
import os
import re
import time

from lab.harness import Cluster, expect, files, main, wait_for

PATIENCE = 90
# Files in /run/lab tell it how to behave on a node. It notes each reload in /run/lab/reloads.
AGENT = """#!/bin/sh
node=$OCF_RESKEY_CRM_meta_on_node state=/run/$OCF_RESOURCE_INSTANCE.state
case $1 in
meta-data) echo '<resource-agent name="Server"><version>1.1</version><parameters>
  <parameter name="port"><content type="string"/></parameter><parameter name="password"><content type="string"/></parameter>
  <parameter name="signal" reloadable="1"><content type="string"/></parameter></parameters><actions>
  <action name="start" timeout="20"/><action name="stop" timeout="20"/><action name="monitor" timeout="20" interval="10"/>
  <action name="promote" timeout="20"/><action name="demote" timeout="20"/>
  <action name="reload" timeout="20"/><action name="reload-agent" timeout="20"/></actions></resource-agent>' ;;
start) while [ -e /run/lab/slow ]; do sleep 0.1; done; echo 0 >$state ;;
stop) rm -f $state ;;
promote) echo 8 >$state ;;
demote) echo 0 >$state ;;
monitor) [ -e $state ] || exit 7; exit $(cat $state) ;;
reload) echo "$OCF_RESOURCE_INSTANCE $node $OCF_RESKEY_CRM_meta_name $OCF_RESKEY_signal" >>/run/lab/reloads
  echo "$OCF_RESOURCE_INSTANCE reads its files, unlike web" >&2
  [ ! -e /run/lab/typo-$node ] || { echo 'ocf-exit-reason:unknown directive "lisen"' >&2; exit 1; }
  [ ! -e /run/lab/fatal-$node ] || rm $state
  [ ! -e /run/lab/hang-$node ] || sleep 600 ;;
esac
"""
PLAIN = AGENT.replace('<action name="reload" timeout="20"/>', "")
INIT_SCRIPT = """#!/bin/sh
case $1 in
start) touch /run/old ;; stop) rm -f /run/old ;; status) [ -e /run/old ] || exit 3 ;; reload) echo old >>/run/lab/reloads ;;
esac
"""
PROGRAM = r"""#!/bin/sh
printf 'hello \033[2J \302\233 \377 world\n'; seq 150; exec sleep 600
"""
ACLS = """<acls>
<acl_target id="viewer"><role id="view"/></acl_target>
<acl_target id="operator"><role id="view"/><role id="operate"/></acl_target>
<acl_role id="view"><acl_permission id="all" kind="read" xpath="/cib"/></acl_role>
<acl_role id="operate">
<acl_permission id="roles" kind="write" xpath="//clone[@id='webs']/meta_attributes/nvpair[@name='target-role']"/>
<acl_permission id="secrets" kind="deny" xpath="//nvpair[@name='password']"/></acl_role></acls>"""


class Site(Cluster):
    def __init__(self, lab):
        super().__init__(lab, every=0.2)
        for node in lab.names:
            for name, text in (("Server", AGENT), ("Plain", PLAIN)):
                lab.exec(node, "install", "-D", "/dev/stdin", f"/usr/lib/ocf/resource.d/trial/{name}", input=text, check=True)
            lab.write(node, "/etc/init.d/old", INIT_SCRIPT, 0o755)
        files.write(lab.shared("program"), PROGRAM, 0o755)
        self.wait_online(*lab.names, seconds=PATIENCE)
        self.load("n1", "property stonith-enabled=false",
                  "primitive web ocf:trial:Server params signal=HUP op monitor interval=1h op reload timeout=3s", "clone webs web",
                  "rsc_template base ocf:trial:Server params password=sesame",
                  "primitive db @base op monitor interval=1h op monitor interval=2h role=Promoted",
                  "clone dbs db meta promotable=true",
                  "primitive plain ocf:trial:Plain", "primitive old lsb:old", "group pair plain old", "location home pair inf: n2",
                  "primitive app ocf:systole:Process params command=/run/lab/program", "location last app inf: n3")
        lab.exec("n1", "crm_attribute", "-N", "n1", "-l", "reboot", "-n", "master-db", "-v", "10", check=True)
        self.idle("n1", PATIENCE)

    def resource(self, words, code=0, says="", user="root"):
        done = self.lab.exec("n1", "env", f"CIB_user={user}", "crm", "resource", *words.split(), timeout=PATIENCE)
        expect(done.returncode == code and says in done.stdout + done.stderr, f"expected {code} and '{says}': {done}")
        return done.stdout

    def reload(self, words, wanted, code=0, says="", user="root"):
        """`wanted` are the reloads that the agents must see."""
        files.write(self.lab.shared("reloads"), "", 0o666)
        self.resource("reload " + words, code, says, user)
        with open(self.lab.shared("reloads"), encoding="utf-8") as file:
            expect((seen := [line.strip() for line in file]) == wanted, seen)

    def lines(self, words):
        return json.loads(self.resource(f"logs {words} --output-as=json"))["lines"]

    def mark(self, name, present=True):
        if present:
            files.write(self.lab.shared(name), "", 0o666)
        else:
            os.remove(self.lab.shared(name))


def web_on(*nodes, signal="HUP"):
    return [f"web {node} reload {signal}" for node in nodes]


def reloads(suite, site):
    with suite.step("a clone reloads in turn, its primary last, and so does an init script"):
        site.reload("webs", web_on("n1", "n2", "n3"), says="web on n3 was reloaded, and its check has passed")
        site.reload("db", ["db n2 reload", "db n3 reload", "db n1 reload"])
        site.reload("old", ["old"])
    with suite.step("a failed reload stops the clone's reload, and causes no recovery"):
        site.mark("typo-n2")
        site.reload("webs", web_on("n1", "n2"), 1, 'web on n2: the reload has failed: unknown directive "lisen"\n'
                    "ERROR: the reload has stopped at web on n2. Reloaded: web on n1. Not reloaded: web on n3")
        site.mark("typo-n2", False)
        site.mark("hang-n2")
        site.reload("web n2", web_on("n2"), 1, "reload timed out after 3s")
        site.mark("hang-n2", False)
        site.idle("n1")
        expect(not site.view("n1").failures and "stop of web" not in site.lab.log("n2"), site.text("n1"))
    with suite.step("a reload fails if the resource dies of it"):
        site.mark("fatal-n2")
        site.reload("web n2", web_on("n2"), 1, "it was reloaded, but its check has not passed: it is not running")
        site.mark("fatal-n2", False)
        site.lab.exec("n2", "sh", "-c", "echo 0 >/run/web.state", check=True)
    with suite.step("it uses a parameter and a health check that were set after the start"):
        site.load("n1", "primitive web ocf:trial:Server params signal=USR1 op monitor interval=1h"
                        " meta health-check=tcp://127.0.0.1:1")
        site.idle("n1")
        site.reload("web n3", web_on("n3", signal="USR1"), 1, "its health check tcp://127.0.0.1:1 has failed")
        site.load("n1", "primitive web ocf:trial:Server params signal=HUP op monitor interval=1h")
        site.idle("n1")
    with suite.step("what cannot be reloaded is refused, and no agent reloads"):
        for words, says in (("plain", "ocf:trial:Plain has no action reload"), ("pair", "name the one to reload: plain, old"),
                            ("old n1", "old is not running on n1"), ("old n9", "there is no node n9"), ("wbe", "wbe")):
            site.reload(words, [], 1, says)
        site.crm("n1", "-w", "resource", "unmanage", "old")
        site.reload("old", [], 1, "it is unmanaged or in maintenance")
        site.mark("slow")
        site.load("n1", "primitive late ocf:trial:Server")
        wait_for(lambda: "Starting" in site.text("n1"), PATIENCE, "the start")
        site.reload("late", [], 1, "a start of it is under way")
        site.mark("slow", False)
        site.idle("n1")


def logs(suite, site):
    with suite.step("the lines of all nodes come in the order of time, and no line of another resource"):
        lines = site.lines("webs -n 2000")
        said = [line["node"] for line in lines if "stderr: web reads its files" in line["text"]]
        expect(said[:5] == ["n1", "n2", "n3", "n1", "n2"], lines)
        expect(any("User root asked to reload web on n2" in line["text"] for line in lines), lines)
        expect(not any("db reads" in line["text"] for line in lines), lines)
    with suite.step("a program's output is there, made harmless, and -n, --since and --until select from it"):
        text = site.resource("logs app -n 200")
        expect(re.search(r"^\d{4}-\d\d-\d\d [\d:]{8}\.\d{3} n3 app: \[output\] info: hello \?\[2J .* world$", text, re.M), text)
        expect(text.isascii() and "start of app on n3: rc 0" in text, text)
        numbers = [int(number) for number in re.findall(r"\[output\] info: (\d+)$", text, re.M)]
        expect(numbers == list(range(1, 151)), numbers)
        site.resource("logs app", says="these are the last 100 lines")
        every = site.lines("web -n 2000")
        expect(site.lines("web -n 3") == every[-3:], every)
        second = every[len(every) // 2]["time_us"] // 10**6
        before, after = site.lines(f"web -n 2000 --until @{second - 1}"), site.lines(f"web -n 2000 --since @{second}")
        expect(before and after and before + after == every, (before, after))
        expect(site.lines("web -n 2000 --since -1h") == every and not site.lines(f"web --until @{int(time.time()) - 3600}"), every)
    with suite.step("bad arguments are refused"):
        for words, says in (("app -n 2001", "from 1 to 2000"), ("app --since soon", "is not a time"), ("app -f", "unknown option"),
                            ("nothing", "there is no resource nothing"), ("", "usage")):
            site.resource("logs " + words, 1, says)


def rights(suite, site):
    with suite.step("a reload needs the right to stop, and the log needs the right to read every parameter"):
        site.lab.exec("n1", "cibadmin", "--create", "--xml-text", ACLS, check=True)
        site.crm("n1", "configure", "property", "enable-acl=true")
        site.reload("webs n2", [], 1, "Permission denied: user viewer may not reload web", "viewer")
        site.reload("old", [], 1, "Permission denied: user operator may not reload old", "operator")
        site.reload("webs n2", web_on("n2"), user="operator")
        site.resource("logs db", says="db reads its files", user="viewer")
        site.resource("logs web", says="web reads its files", user="operator")
        for name in ("db", "dbs"):
            expect(not site.resource(f"logs {name}", 1, "read access to it and to all its parameters", "operator"), "lines")
        site.crm("n1", "-w", "resource", "secret", "late", "set", "password", "sesame")
        site.resource("logs late", 1, "because it has a stashed secret", "viewer")


def absent_node(suite, site):
    with suite.step("a node that is down is named, and the others answer"):
        site.lab.kill("n3")
        site.wait_online("n1", "n2", seconds=PATIENCE)
        site.idle("n1")
        text = site.resource("logs web -n 2000", says="WARNING: n3 could not be asked: it is not a member")
        expect({line.split()[2] for line in text.splitlines()} == {"n1", "n2"}, text)
        nodes = json.loads(site.resource("logs web --output-as=json"))["nodes"]
        expect([(node["name"], node["read"]) for node in nodes] == [("n1", True), ("n2", True), ("n3", False)], nodes)
        site.reload("web n3", [], 1, "web is not running on n3")
        site.reload("webs", web_on("n1", "n2"))


def commands(suite):
    with suite.laboratory(3, token=3000) as lab:
        site = Site(lab)
        for part in (reloads, logs, rights, absent_node):
            part(suite, site)


if __name__ == "__main__":
    main("reload-and-logs", commands)

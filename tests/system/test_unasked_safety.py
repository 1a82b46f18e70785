#!/usr/bin/env python3
"""A cluster that is set up with the fewest words is monitored, waits for slow agents, and shows no password."""
import json
import os

from lab.fencing.redfish_lab import RedfishLab
from lab.harness import FENCING, Cluster, expect, files, main, switched_off, wait_for

PATIENCE = 90
SECRET = "PLANTED"
# Its stop needs longer than the default timeout. It notes the timeout that each action is given.
SLOW = """#!/bin/sh
[ $1 = meta-data ] || echo "$1 $OCF_RESKEY_CRM_meta_timeout" >>/run/lab/timeouts
case $1 in
meta-data) echo '<resource-agent name="Slow"><version>1.1</version><parameters/><actions><action name="start" timeout="1h"/>
  <action name="stop" timeout="2m"/><action name="monitor" timeout="20" interval="10"/></actions></resource-agent>' ;;
start) [ ! -e /run/lab/typo ] || { echo 'unknown directive "lisen", password=PLANTED' >&2; exit 1; }; touch /run/slow ;;
stop) [ ! -e /run/slow ] || sleep $(cat /run/lab/seconds); rm -f /run/slow ;;
monitor) [ -e /run/slow ] || exit 7 ;;
esac
"""
JOB = """#!/bin/sh
echo began >>/run/lab/runs; while [ ! -e /run/lab/end ]; do sleep 0.1; done
code=$(cat /run/lab/end); rm /run/lab/end; exit $code
"""


class Site(Cluster):
    def __init__(self, lab):
        super().__init__(lab, every=0.2)
        self.wait_online(*lab.names, seconds=PATIENCE)

    def said(self, *words, code=0, node="n1", given=None):
        done = self.lab.exec(node, *words, input=given, timeout=PATIENCE)
        expect(code in (None, done.returncode), f"{words} returned {done.returncode}: {done.stdout}{done.stderr}")
        return done.stdout + done.stderr

    def has(self, text, *words, code=0, given=None):
        expect(text in (said := self.said(*words, code=code, given=given)), f"{words} has not said '{text}': {said}")

    def comes(self, text, *words, shown=True):
        wait_for(lambda: (text in self.said(*words, code=None)) == shown, PATIENCE, f"'{text}' to be shown: {shown}", 0.3,
                 lambda: self.said(*words, code=None))

    def shared(self, name):
        with open(self.lab.shared(name), encoding="utf-8") as file:
            return file.read()


def monitors(suite):
    with suite.laboratory(2, token=3000, two_node=True) as lab:
        site = Site(lab)
        site.load("n1", FENCING.format(nodes="n1 n2"))
        with suite.step("a new primitive gets its agent's monitors, one for each role, and the command says so"):
            site.has("op monitor interval=10s", "crm", "configure", "primitive", "plain", "ocf:systole:Dummy")
            site.said("crm", "configure", given="primitive db ocf:systole:Stateful\nclone dbs db meta promotable=true\n")
            shown = site.said("crm", "configure", "show", "db")
            expect(shown.count("op monitor") == 2 and shown.count("role=Promoted") == 1, shown)
            site.idle("n1")
            expect("no monitor" not in (health := site.said("crm", "cluster", "health")), health)
        with suite.step("a monitor that a script adds afterwards takes the place of the advised one of its role"):
            site.said("crm", "configure", given="monitor plain 10s:45s\nmonitor db:Promoted 11s\nmonitor db 10s\n")
            shown = site.said("crm", "configure", "show", "plain", "db")
            expect(shown.count("op monitor") == 3 and "timeout=45s" in shown and "interval=11s role=Promoted" in shown, shown)
        with suite.step("a loaded file, and a primitive under add-advised-monitors=false, are stored as they are written"):
            site.load("n1", "primitive loaded ocf:systole:Dummy", "property add-advised-monitors=false")
            site.said("crm", "configure", "primitive", "bare", "ocf:systole:Dummy")
            expect("op " not in (shown := site.said("crm", "configure", "show", "loaded", "bare")), shown)
        with suite.step("the crash of a program without a monitor is a failure, and it is started again"):
            files.write(lab.shared("job"), JOB, 0o755)
            site.said("crm", "-w", "configure", "primitive", "job", "ocf:systole:Process", "params", "command=/run/lab/job")
            files.write(lab.shared("end"), "3", 0o666)
            wait_for(lambda: site.shared("runs").count("began") == 2, PATIENCE, "the second start")
            site.idle("n1")
            site.has("exited with status 3", "crm", "status")
        with suite.step("its exit with 0 is shown as ended in every view, and restarts nothing"):
            site.said("crm", "-w", "resource", "cleanup", "job")
            files.write(lab.shared("end"), "0", 0o666)
            site.comes("(ended)", "crm", "status")
            site.has("job has ended on", "crm", "explain", "job")
            site.has("job has ended without an error", "crm", "cluster", "health")
            record = json.loads(site.said("crm", "availability", "job", "--output-as=json"))["resources"][0]
            expect(record["state"] == "planned", record)
            site.idle("n1")
            expect(site.shared("runs").count("began") == 2, site.shared("runs"))
        with suite.step("it can be restarted, and with monitor-on-crash=false the cluster does not watch it"):
            site.said("crm", "-w", "resource", "restart", "job")
            site.comes("(ended)", "crm", "status", shown=False)
            site.said("crm", "-w", "resource", "meta", "job", "set", "monitor-on-crash", "false")
            site.has("job counts as running, but it has no monitor", "crm", "cluster", "health")
            expect("job_monitor_300000" not in site.said("cibadmin", "-Q", "-o", "status"), "it is still watched")


def timeouts(suite):
    with suite.laboratory(2, token=3000, two_node=True) as lab:
        site = Site(lab)
        site.load("n1", FENCING.format(nodes="n1 n2"))
        for node in lab.names:
            lab.exec(node, "install", "-D", "/dev/stdin", "/usr/lib/ocf/resource.d/local/Slow", input=SLOW, check=True)
        files.write(lab.shared("seconds"), "22", 0o666)
        with suite.step("the advice applies from the first start on, up to 15 minutes, and is not written into the configuration"):
            said = site.said("crm", "-w", "configure", "primitive", "slow", "ocf:local:Slow")
            expect("start times out after 900s" in said and "stop times out" not in said, said)
            expect("start 900000\n" in site.shared("timeouts"), site.shared("timeouts"))
            expect("op st" not in (shown := site.said("crm", "configure", "show", "slow")), shown)
        with suite.step("a standby waits for a stop that needs longer than 20 s, and fences nobody"):
            site.said("crm", "-w", "node", "standby", site.view("n1").running_on("slow")[0])
            expect("stop 120000\n" in site.shared("timeouts") and not switched_off(lab), site.shared("timeouts"))
            expect(site.view("n1").running_on("slow"), site.text("n1"))
        with suite.step("a configured timeout goes first, also a shorter one in op_defaults"):
            files.write(lab.shared("seconds"), "0", 0o666)
            site.load("n1", "op_defaults timeout=30s")
            site.said("crm", "-w", "resource", "stop", "slow")
            expect(site.shared("timeouts").endswith("stop 30000\n"), site.shared("timeouts"))
        with suite.step("crm -w fails for a start that fails, and shows the agent's last line without its password"):
            files.write(lab.shared("typo"), "", 0o666)
            said = site.said("crm", "-w", "resource", "start", "slow", code=1)
            expect('unknown directive "lisen"' in said and SECRET not in said + site.said("crm", "status"), said)
        with suite.step("it fails when the start is repeated, and for a stop that stops nothing"):
            site.said("crm", "-w", "resource", "start", "slow", code=1)
            site.said("crm", "-w", "configure", "primitive", "held", "ocf:systole:Dummy")
            site.said("crm", "-w", "resource", "unmanage", "held")
            site.has("held still runs", "crm", "-w", "resource", "stop", "held", code=1)
        with suite.step("it also fails for a resource that needs the failed one, and succeeds for another"):
            site.said("crm", "-w", "resource", "stop", "slow")
            site.said("crm", "-w", "resource", "cleanup", "slow")
            site.load("n1", "primitive after ocf:systole:Dummy", "group pair slow after", "tag both after")
            site.has("both does not work", "crm", "-w", "resource", "start", "slow", "both", code=1)
            site.said("crm", "-w", "configure", "primitive", "other", "ocf:systole:Dummy")


def devices(suite):
    with suite.laboratory(3, token=3000) as lab:
        if lab.loopback:
            suite.skip("a dead BMC", "the simulated BMCs need network namespaces")
            return
        site, bmcs = Site(lab), RedfishLab(lab)
        with suite.step("health fails and what-if promises nothing when a BMC without a monitor stops answering"):
            site.load("n1", *(line.partition(" op ")[0] for line in bmcs.configuration()),
                      "primitive app ocf:systole:Dummy op monitor interval=10s", "location home app 10: n3")
            site.wait_running("app", "n3", seconds=PATIENCE)
            site.idle("n1")
            site.said("crm", "cluster", "health")
            where = site.view("n1").running_on("bmc-n3")
            address = bmcs.configuration()[2].split("ip=")[1].split()[0]
            lab.exec("host", "ip", "addr", "del", f"{address}/24", "dev", "eth0", check=True)
            wait_for(lambda: "regular check" in site.said("crm", "cluster", "health", code=None), 2 * PATIENCE, "the finding", 1)
            site.has("has no other way to fence n3", "crm", "cluster", "health", code=1)
            site.has("regular check of device bmc-n3 has failed", "crm", "whatif", "n3 dies", code=None)
            expect(site.view("n1").running_on("bmc-n3") == where and not site.view("n1").failures, site.text("n1"))
        with suite.step("the finding ends when the BMC answers again"):
            lab.exec("host", "ip", "addr", "add", f"{address}/24", "dev", "eth0", check=True)
            site.said("crm", "fencing", "check", node="n2", code=None)
            site.comes("regular check", "crm", "cluster", "health", shown=False)
        with suite.step("a device that needs a person is called unchecked"):
            site.load("n1", "primitive person stonith:meatware params hostlist=n1 meta is-managed=false")
            site.comes("device person is unchecked, because it needs a person", "crm", "cluster", "health")


def passwords(suite):
    def definition(password, port):
        return (f'primitive app ocf:systole:Process params command=sleep arguments="{port} -uroot -p{password}" '
                f'environment="DB_PASSWORD={password} URL=pg://app:{password}@db/x" meta target-role=Stopped\n'
                f"primitive bmc stonith:ipmi params ip=127.0.0.{port} username=admin password={password} pcmk_host_list=n1 "
                "meta target-role=Stopped\n"
                f'primitive cli ocf:systole:Process params command=/bin/redis-cli arguments="-a {password} ping" '
                "meta target-role=Stopped\n"
                f'alert hook /bin/true to "https://hooks.example/{password}"\nproperty stonith-enabled=false\n')

    with suite.laboratory(1) as lab:
        site = Site(lab)
        site.said("crm", "-F", "configure", "load", "update", "-", given=definition(SECRET, 1))
        with suite.step("previews and the history hide old and new passwords in a pipe, and say that one changes"):
            files.write(lab.shared("new.crm"), definition(SECRET + "2", 2), 0o644)
            said = site.said("crm", "configure", "apply", "--dry-run", "--output-as=json", "/run/lab/new.crm", code=None)
            said += site.said("crm", "-F", "configure", "apply", "/run/lab/new.crm")
            said += site.said("crm", "-F", "configure", "undo", "--dry-run")
            for version in json.loads(site.said("crm", "history", "log", "--output-as=json"))["versions"]:
                for form in ([], ["--xml"]):
                    said += site.said("crm", "history", "diff", *form, version["version"], code=None)
            said += site.said("crm", given="cib new trial\nconfigure set bmc.password PLANTED3\nconfigure commit\ncib diff\n")
            expect(SECRET not in said and "127.0.0.2" in said and "A hidden password of this object changes" in said, said)
        with suite.step("show hides them on a terminal, and what programs read stays whole"):
            screen = site.said("script", "-qec", "crm -D plain configure show", "/dev/null")
            expect(SECRET not in screen and "DB_PASSWORD=******" in screen, screen)
            for words in ("crm configure show", "cibadmin -Q", "crm resource param bmc show password"):
                site.has(SECRET + "2", *words.split())
        with suite.step("a text with masks gets its passwords back, and no mask is stored"):
            before = site.said("crm", "configure", "show")
            site.said("crm", "-F", "configure", "load", "update", "-", given=screen.replace("\r", ""))
            site.has("was hidden", "crm", "-F", "configure", "primitive", "copy", "ocf:systole:Process", "params", "command=sleep",
                     "environment=DB_PASSWORD=******", code=1)
            site.has("masked password", "crm", "resource", "param", "bmc", "set", "password", "******", code=1)
            expect(site.said("crm", "configure", "show") == before, site.said("crm", "configure", "show"))


def guards(suite):
    with suite.laboratory(3, token=1000) as lab:
        site = Site(lab)
        site.load("n1", FENCING.format(nodes="n1 n2 n3"), "primitive app ocf:systole:Dummy op monitor interval=10s",
                  "location home app 10: n3")
        site.wait_running("app", "n3", seconds=PATIENCE)
        with suite.step("no command ends a maintenance while a node that has left a service is away, not even with --force"):
            site.said("crm", "-w", "maintenance", "on")
            lab.stop("n3")
            for words in ("maintenance off", "-F configure property maintenance-mode=false"):
                site.has("--may-fence", "crm", *words.split(), code=1)
            site.has("--may-fence", "crm", "configure", code=1, given="property maintenance-mode=false\ncommit --dry-run\n")
            site.said("crm", "configure", "primitive", "unrelated", "ocf:systole:Dummy")
        with suite.step("without fencing, the same guard foresees that the service would run twice"):
            site.load("n1", "property stonith-enabled=false")
            site.has("--may-run-twice", "crm", "--may-fence", "maintenance", "off", code=1)
            site.load("n1", "property stonith-enabled=true")
        if not lab.loopback:
            with suite.step("wait_for_startup fails on that node while it stays alone"):
                lab.cut("n3")
                lab.start("n3")
                site.said("crm", "cluster", "wait_for_startup", "25", node="n3", code=1)
                expect(not switched_off(lab), switched_off(lab))
        with suite.step("the guard's own option ends it"):
            site.said("crm", "--may-fence", "maintenance", "off")
            wait_for(lambda: switched_off(lab) == ["n3"], PATIENCE, "the fencing of n3")


def small_ones(suite):
    with suite.laboratory(2, token=3000, two_node=True) as lab:
        site = Site(lab)
        text = ("primitive a ocf:systole:Dummy\ngroup g a\nprimitive db ocf:systole:Stateful\nclone dbs db meta promotable=true\n"
                "property stonith-enabled=false\n")
        files.write(lab.shared("all.crm"), text, 0o644)
        site.said("crm", "-w", "configure", "apply", "/run/lab/all.crm")
        with suite.step("apply keeps a demotion"):
            site.said("crm", "-w", "resource", "demote", "dbs")
            site.has("`crm resource promote dbs` ends it", "crm", "configure", "apply", "/run/lab/all.crm")
            site.has("target-role=Unpromoted", "crm", "configure", "show", "dbs")
        with suite.step("a move names what it deletes, and when it ends"):
            site.load("n1", "location cli-prefer-a g inf: n1")
            site.idle("n1")
            site.has("cli-prefer-a, which is deleted", "crm", "-w", "resource", "move", "g", "n2")
            site.has("Migration will take effect until: ", "crm_resource", "-r", "g", "--move", "-N", "n1", "--lifetime", "PT1H")
        with suite.step("a mistyped resource, a unit in a utilization and a line feed in a node's name are refused"):
            site.said("crm_failcount", "--delete", "--resource", "typo", code=105)
            site.said("crm_failcount", "--delete", "--resource", "a")
            site.has("counts as 8", "crm", "node", "utilization", "n1", "set", "memory", "8G", code=1)
            site.has("control character", "cibadmin", "-C", "-o", "nodes", "-X", '<node id="9" uname="a&#10;b"/>', code=None)
        with suite.step("health names what has no effect in a configuration that is there already"):
            site.load("n1", "primitive big ocf:systole:Dummy utilization memory=512M",
                      "primitive ip ocf:systole:IPaddr2 params ip=192.0.2.9 send_arp_opts=-A meta target-role=Stopped")
            for phrase in ("memory=512M counts as 512", "send_arp_opts has no effect"):
                site.has(phrase, "crm", "cluster", "health", code=None)
        with suite.step("a date in summer is read with the offset of summer"):
            site.load("n1", "location night big rule -inf: date spec hours=2")
            for day in ("2027-01-01", "2027-07-01"):
                for time, stops in (("01:10", False), ("02:10", True)):
                    said = site.said("env", "TZ=CET-1CEST,M3.5.0,M10.5.0/3", "crm_simulate", "-LR", "-t", f"{day} {time}:00")
                    expect(("Stop       big" in said) == stops, f"{day} {time}: {said}")
        with suite.step("cib.xml is saved although its directory is gone"):
            lab.exec("n1", "rm", "-r", "/var/lib/pacemaker/cib", check=True)
            site.said("crm", "configure", "delete", "night")
            wait_for(lambda: os.path.exists(lab.disk("n1", "/var/lib/pacemaker/cib/cib.xml")), PATIENCE, "cib.xml")
        if lab.loopback:
            return
        with suite.step("IPaddr2 runs its scripts, and one that fails changes nothing"):
            files.write(lab.shared("hook"), '#!/bin/sh\necho "$1 $(ip -o addr | grep -c "$1/")" >>/run/lab/hooks; exit 1\n', 0o755)
            address = lab.address("n1").rpartition(".")[0] + ".199"
            site.said("crm", "-w", "configure", "primitive", "vip", "ocf:systole:IPaddr2", "params", f"ip={address}",
                      "local_start_script=/run/lab/hook", "local_stop_script=/run/lab/hook")
            site.said("crm", "-w", "resource", "stop", "vip")
            expect(site.shared("hooks") == f"{address} 1\n" * 2 and not site.view("n1").failures, site.shared("hooks"))


if __name__ == "__main__":
    main("unasked-safety", monitors, timeouts, devices, passwords, guards, small_ones)

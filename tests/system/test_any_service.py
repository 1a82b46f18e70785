#!/usr/bin/env python3
"""A crash runs the monitor at once, and any resource can have a health check. Members and a remote node."""
import contextlib
import pathlib
import re
import time

from lab.clusters.remote_site import Site
from lab.harness import Cluster, expect, main, wait_for

PATIENCE = 60
# It answers 503 on a node while /run/lab/down or /run/lab/down-NODE exists.
SERVER = """#!/usr/bin/perl
use IO::Socket::INET;
$| = 1;
my $server = IO::Socket::INET->new(LocalPort => $ARGV[0], Listen => 16, ReuseAddr => 1) or die "cannot listen: $!\\n";
chomp(my $node = `uname -n`);
$SIG{PIPE} = 'IGNORE';
$SIG{USR1} = sub { exit 3 };
$SIG{USR2} = sub { exit 143 };
print "listening on $ARGV[0]\\n";
while (1) {
  my $client = $server->accept or next;
  while (<$client>) { last if /^\\r?$/ }
  my $status = -e "/run/lab/down" || -e "/run/lab/down-$node" ? "503 No Backend" : "200 OK";
  print $client "HTTP/1.0 $status\\r\\n\\r\\nserved by $node\\n";
}
"""
# A mail server that takes one password.
POP3 = """#!/usr/bin/perl
use IO::Socket::INET;
my $server = IO::Socket::INET->new(LocalPort => 110, Listen => 16, ReuseAddr => 1) or die;
$SIG{PIPE} = 'IGNORE';
while (my $client = $server->accept) {
  print $client "+OK\\r\\n";
  print $client (/^PASS (?!hunter2\\r)/ ? "-ERR $_" : "+OK\\r\\n") while <$client>;
}
"""
# An agent and an init script in one. Its daemon leaves the session and the environment.
DAEMON = """#!/bin/sh
name=${OCF_RESOURCE_INSTANCE:-script}
pid=/run/$name.pid
runs() { [ -s $pid ] && [ -e /proc/$(cat $pid) ]; }
case $1 in
start) rm -f $pid
  setsid env -i /bin/sh -c "echo \\$\\$ >$pid; exec /run/lab/server ${OCF_RESKEY_port:-8090}" >/run/$name.out 2>&1 &
  until grep -qs listening /run/$name.out; do sleep 0.01; done ;;
stop) while runs; do kill $(cat $pid); sleep 0.01; done; rm -f $pid /run/$name.out ;;
monitor) runs || exit 7 ;;
status) runs || exit 3 ;;
meta-data) echo '<resource-agent name="daemon"><parameters><parameter name="port"/></parameters></resource-agent>' ;;
*) exit 3 ;;
esac
"""
APP = "primitive app ocf:systole:Process params command=/run/lab/server arguments=8080 start_wait=100ms"
URL = "http://127.0.0.1:8080/health"


class Nodes:
    def __init__(self, lab):
        self.lab, self.cluster = lab, Cluster(lab, every=0.1)
        for name, text in (("server", SERVER), ("pop3", POP3), ("daemon", DAEMON)):
            pathlib.Path(lab.shared(name)).write_text(text)
            pathlib.Path(lab.shared(name)).chmod(0o755)
        for node in lab.names + lab.remotes:
            self.shell(node, "install -D /run/lab/daemon /usr/lib/ocf/resource.d/local/daemon")
        self.cluster.wait_online(*lab.names, seconds=PATIENCE)
        self.cluster.load("n1", "property stonith-enabled=false")

    def shell(self, node, command):
        return self.lab.exec(node, "sh", "-ec", command, check=True).stdout

    def apply(self, *lines):
        self.cluster.load("n1", *lines)
        self.cluster.idle("n1")

    def starts(self, resource):
        return sum(self.lab.log(node).count(f"start of {resource} on {node}: rc 0") for node in self.lab.names + self.lab.remotes)

    def wait(self, condition, what):
        return wait_for(condition, PATIENCE, what, 0.1, lambda: self.cluster.text("n1"))

    def program(self, node, resource="app"):
        return self.shell(node, f"cut -d' ' -f4 /run/resource-agents/Process-{resource}").strip()

    def recovers(self, node, resource, command):
        before = self.starts(resource)
        self.shell(node, command)
        self.wait(lambda: self.starts(resource) == before + 1, f"a new start of {resource}")
        self.cluster.idle("n1")
        time.sleep(0.3)  # Watches begin in batches.

    def backend(self, works, node=""):
        sign = pathlib.Path(self.lab.shared(f"down-{node}" if node else "down"))
        sign.unlink() if works else sign.touch()

    def refused(self, words, *command):
        done = self.cluster.crm("n1", *command, check=False)
        expect(done.returncode != 0 and words in done.stderr, f"{command} returned {done.returncode}: {done.stderr}")
        return done.stderr


@contextlib.contextmanager
def running_nodes(suite, count, **description):
    with suite.laboratory(count, **description) as lab:
        if lab.loopback:
            suite.skip("services with ports of their own", "this host permits no network namespaces")
        yield None if lab.loopback else Nodes(lab)


def crashes(suite):
    with running_nodes(suite, 1) as nodes:
        if not nodes:
            return
        lab = nodes.lab
        with suite.step("a Process that ends in any way is restarted long before its next monitor, and the status says why"):
            nodes.apply(f"{APP} op monitor interval=1h")
            nodes.recovers("n1", "app", f"kill -TERM {nodes.program('n1')}")
            nodes.recovers("n1", "app", f"kill -USR1 {nodes.program('n1')}")
            expect("the program exited with status 3. Its last output: listening on 8080" in nodes.cluster.text("n1"),
                   nodes.cluster.text("n1"))
        with suite.step("so is the daemon of an OCF agent or an init script, after a fault, SIGKILL or a failure code"):
            lab.write("n1", "/etc/init.d/script", DAEMON, 0o755)
            nodes.apply("primitive script lsb:script op monitor interval=1h")
            nodes.recovers("n1", "script", "kill -SEGV $(cat /run/script.pid)")
            nodes.apply("primitive own ocf:local:daemon params port=8081 op monitor interval=1h")
            nodes.recovers("n1", "own", "kill -KILL $(cat /run/own.pid)")
            nodes.recovers("n1", "own", "kill -USR1 $(cat /run/own.pid)")
        with suite.step("SIGTERM, its exit code, monitor-on-crash=false and maintenance all wait for the regular monitor"):
            nodes.apply("primitive quiet ocf:local:daemon params port=8082 op monitor interval=1h",
                        "primitive kept ocf:local:daemon params port=8083 op monitor interval=1h")
            nodes.shell("n1", "crm -w resource meta quiet set monitor-on-crash false; crm -w resource maintenance kept on")
            early = lab.log("n1").count("; checking ")
            nodes.shell("n1", "kill -TERM $(cat /run/own.pid); kill -USR2 $(cat /run/script.pid); "
                              "kill -KILL $(cat /run/quiet.pid /run/kept.pid)")
            nodes.recovers("n1", "app", f"kill -KILL {nodes.program('n1')}")
            said = re.findall("; checking (\\S+) now", lab.log("n1"))[early:]
            expect(not {"quiet", "kept"} & set(said) and nodes.starts("quiet") == 1, said)
            expect((nodes.starts("own"), nodes.starts("script")) == (3, 2), lab.log("n1"))
        with suite.step("a Process outlives a restart of the daemon, and is watched again"):
            nodes.shell("n1", "crm -F -w resource stop own script quiet; crm -w maintenance on")
            program, starts = nodes.program("n1"), nodes.starts("app")
            lab.stop("n1")
            lab.start("n1")
            nodes.cluster.wait_online("n1", seconds=PATIENCE)
            nodes.shell("n1", "crm -w maintenance off")
            nodes.cluster.idle("n1")
            expect((nodes.program("n1"), nodes.starts("app")) == (program, starts), nodes.cluster.text("n1"))
            nodes.recovers("n1", "app", f"kill -KILL {program}")
        with suite.step("one that keeps crashing is slowed down"):
            nodes.cluster.load("n1", "primitive brief ocf:systole:Process params command=sleep arguments=0.5 start_wait=0 "
                                     "op monitor interval=1h")
            nodes.wait(lambda: re.search(r"brief has failed \d+ times in a row on n1, and is restarted after a pause",
                                         nodes.cluster.crm("n1", "explain", "brief").stdout), "the pause")


def checks(suite):
    with running_nodes(suite, 2, two_node=True) as nodes:
        if not nodes:
            return
        lab, cluster = nodes.lab, nodes.cluster
        with suite.step("a commit tries a check where the resource runs, and refuses one that fails or is wrong"):
            nodes.apply(f"{APP} op monitor interval=500ms op start timeout=2s", "location far app 10: n2",
                        "primitive before ocf:pacemaker:Dummy", "primitive after ocf:pacemaker:Dummy", "group all before app after")
            cluster.wait_running("app", "n2")
            for words, url in (("does not pass this health check there: Connection refused", "http://127.0.0.1:8081/"),
                               ("it is not a URL", "8080"), ("there is no check \"exec\"", "exec:///bin/true")):
                nodes.refused(words, "resource", "meta", "app", "set", "health-check", url)
            nodes.refused("set it under `meta` of the primitive", "resource", "meta", "all", "set", "health-check", URL)
            nodes.refused("set it under `meta` of the primitive", "configure", "primitive", "other", "ocf:pacemaker:Dummy",
                          "op", "monitor", "interval=10s", f"health-check={URL}")
        with suite.step("it warns of a check on one node's own address, and of a command with arguments"):
            said = cluster.crm("n1", "resource", "meta", "app", "set", "health-check", f"tcp://{lab.address('n2')}:8080").stderr
            said += cluster.crm("n1", "configure", "primitive", "other", "ocf:systole:Process", "params", "command=sleep 5",
                                "meta", "target-role=Stopped").stderr
            expect("write 127.0.0.1" in said and "put the rest into the parameter arguments" in said, said)
        with suite.step("adding and changing a check restarts nothing"):
            program = nodes.program("n2")
            for name, value in (("health-check", URL), ("health-check-expect", "served by n[12]"), ("health-check-failures", "4")):
                cluster.crm("n1", "-w", "resource", "meta", "app", "set", name, value)
            nodes.refused("does not match", "resource", "meta", "app", "set", "health-check-expect", "nonsense")
            expect((nodes.program("n2"), nodes.starts("app"), nodes.starts("after")) == (program, 1, 1), cluster.text("n1"))
        with suite.step("the resource fails at the stated number of checks, and its next start fails on both nodes"):
            nodes.backend(False)
            nodes.wait(lambda: f"start of app on n1 failed: rc 1 its health check {URL} did not pass within 2 s: HTTP status 503"
                       in lab.log("n1"), "a failed start on n1")
            expect(re.findall(r"has failed \((\d) of 4", lab.log("n2")) == ["1", "2", "3"]
                   and f"its health check {URL} has failed 4 times in a row: HTTP status 503" in lab.log("n2"), lab.log("n2"))
        with suite.step("the start is tried again where its group is, which is not moved for that, and what follows it waits"):
            nodes.wait(lambda: lab.log("n1").count("start of app on n1 failed: rc 1") >= 3, "two more tries")
            expect((nodes.starts("before"), nodes.starts("after")) == (2, 1), lab.log("n1"))
        with suite.step("when the backend returns, the service does, without a command and without a stop that failed"):
            nodes.backend(True)
            cluster.wait_running("after", seconds=PATIENCE)
            expect(not any(f"stop of app on {node} failed" in lab.log(node) for node in lab.names), cluster.text("n1"))


def retries(suite):
    with running_nodes(suite, 2, two_node=True) as nodes:
        if not nodes:
            return
        with suite.step("a working service is not moved for a try on the node that it prefers, but goes there when it must"):
            nodes.backend(False, "n2")
            nodes.apply(f"{APP} op monitor interval=1h op start timeout=1s meta health-check={URL}", "location far app 10: n2")
            nodes.cluster.wait_running("app", "n1")
            nodes.cluster.idle("n1")
            expect(nodes.lab.log("n2").count("start of app on n2") == 1 and nodes.starts("app") == 1, nodes.lab.log("n2"))
            nodes.backend(True, "n2")
            nodes.cluster.crm("n1", "-F", "node", "standby", "n1")
            nodes.cluster.wait_running("app", "n2")
        with suite.step("a program that exits at once while its backend is down is tried again too"):
            nodes.backend(False)
            nodes.apply("primitive hasty ocf:systole:Process params command=sh start_wait=3s "
                        "arguments=\"-c 'test ! -e /run/lab/down && exec /run/lab/server 8081'\" "
                        "op monitor interval=1h meta health-check=http://127.0.0.1:8081/")
            expect("hasty_start_0" in nodes.cluster.view("n1").failures, nodes.cluster.text("n1"))
            nodes.backend(True)
            nodes.wait(lambda: nodes.starts("hasty") == 1, "its start")
        with suite.step("a start that waits for its check holds up no recovery, and what follows it still waits"):
            nodes.cluster.idle("n1")
            nodes.cluster.load("n1", "primitive slow ocf:systole:Process params command=sleep arguments=600 start_wait=0 "
                               "op monitor interval=1h op start timeout=1h meta health-check=tcp://127.0.0.1:9",
                               "primitive next ocf:pacemaker:Dummy", "group line slow next")
            nodes.wait(lambda: nodes.lab.exec("n2", "test", "-e", "/run/resource-agents/Process-slow").returncode == 0, "its start")
            program = nodes.program("n2", "slow")
            for starts in (3, 4):
                nodes.shell("n2", f"kill -KILL {nodes.program('n2')}")
                nodes.wait(lambda: nodes.starts("app") == starts, "a recovery")  # pylint: disable=cell-var-from-loop
            expect((nodes.program("n2", "slow"), nodes.starts("next")) == (program, 0), nodes.cluster.text("n1"))
        with suite.step("what follows it also waits while it is unmanaged"):
            nodes.cluster.crm("n1", "resource", "unmanage", "slow")
            time.sleep(1.5)
            expect("start of next" not in nodes.lab.log("n2"), nodes.lab.log("n2"))
            nodes.cluster.crm("n1", "resource", "manage", "slow")
        with suite.step("a stop ends that start at once, and that is no failure"):
            nodes.cluster.crm("n1", "-w", "resource", "stop", "line")
            expect(not any("slow" in failure for failure in nodes.cluster.view("n1").failures) and nodes.starts("next") == 0
                   and "fail-count-slow" not in nodes.shell("n1", "cibadmin -Q"), nodes.cluster.text("n1"))
            nodes.shell("n2", f"test ! -e /proc/{program}")


def passwords(suite):
    with running_nodes(suite, 1) as nodes:
        if not nodes:
            return
        lab, cluster = nodes.lab, nodes.cluster
        with suite.step("the password of a check reaches the server, and neither a message nor the service's environment"):
            nodes.apply("primitive mail ocf:systole:Process params command=/run/lab/pop3 start_wait=0 op monitor interval=500ms "
                        "meta health-check=pop3://monitor@localhost health-check-password=hunter2")
            cluster.wait_running("mail", "n1")
            said = nodes.refused("does not pass", "resource", "meta", "mail", "set", "health-check-password", "hunter3")
            said += nodes.refused("must not have a password", "resource", "meta", "mail", "set", "health-check",
                                  "pop3://monitor:hunter4@localhost")
            said += nodes.shell("n1", "cat /proc/[0-9]*/environ /proc/[0-9]*/cmdline 2>/dev/null || true")
            expect("hunter" not in said + lab.log("n1"), said)
        with suite.step("it can become a secret outside the CIB, which restarts nothing"):
            cluster.crm("n1", "resource", "secret", "mail", "stash", "health-check-password")
            cluster.idle("n1")
            cluster.crm("n1", "-w", "resource", "meta", "mail", "set", "health-check-failures", "1")
            expect("hunter" not in nodes.shell("n1", "cibadmin -Q") and nodes.starts("mail") == 1
                   and not cluster.view("n1").failures, cluster.text("n1"))
        with suite.step("a wrong secret is tried first too"):
            said = nodes.refused("does not pass", "resource", "secret", "mail", "set", "health-check-password", "hunter5")
            expect("hunter" not in said + lab.log("n1"), said + lab.log("n1"))


def remote(suite):
    with running_nodes(suite, 1, remotes=1) as nodes:
        if not nodes:
            return
        with suite.step("on a remote node, a start waits for its check, and crashes are noticed at once"):
            Site(nodes.lab).start_remote("r1")
            nodes.backend(False)
            nodes.cluster.load("n1", "primitive r1 ocf:pacemaker:remote", f"{APP} op monitor interval=1h meta health-check={URL}",
                               "primitive own ocf:local:daemon params port=8081 op monitor interval=1h", "group all app own",
                               "location far all rule -inf: #uname ne r1")
            nodes.wait(lambda: nodes.lab.exec("r1", "test", "-e", "/run/resource-agents/Process-app").returncode == 0, "the start")
            time.sleep(1)
            expect(nodes.starts("app") == 0, nodes.cluster.text("n1"))
            nodes.backend(True)
            nodes.cluster.wait_running("own", "r1")
            nodes.cluster.idle("n1")
            nodes.recovers("r1", "app", f"kill -KILL {nodes.program('r1')}")
            nodes.recovers("r1", "own", "kill -KILL $(cat /run/own.pid)")


if __name__ == "__main__":
    main("any-service", crashes, checks, retries, passwords, remote)

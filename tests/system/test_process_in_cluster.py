#!/usr/bin/env python3
"""What the cluster and its tools do for the program of an ocf:systole:Process."""
import contextlib
import json
import time

from lab.harness import Cluster, expect, main, wait_for

PATIENCE = 60
SLEEPER = "ocf:systole:Process params command=sleep arguments=600 start_wait=0"


class Site:
    def __init__(self, lab):
        self.lab, self.cluster = lab, Cluster(lab, every=0.1)
        self.cluster.wait_online(*lab.names, seconds=PATIENCE)
        self.cluster.load("n1", "property stonith-enabled=false")

    def shell(self, command):
        done = self.lab.exec("n1", "sh", "-ec", command, check=True)
        return done.stdout + done.stderr

    def apply(self, *lines):
        self.cluster.load("n1", *lines)
        self.cluster.idle("n1")

    def wait(self, condition, what):
        return wait_for(condition, PATIENCE, what, 0.1, lambda: self.cluster.text("n1"))

    def program(self, resource):
        return self.shell(f"head -n 1 /run/resource-agents/Process-{resource} 2>/dev/null | cut -d' ' -f4").strip()

    def crash(self, resource):
        time.sleep(0.3)  # Watches begin in batches.
        program = self.program(resource)
        self.shell(f"kill -KILL {program}")
        self.wait(lambda: self.program(resource) not in ("", program), f"a new start of {resource}")
        self.cluster.idle("n1")


@contextlib.contextmanager
def running_site(suite, count=1, **description):
    with suite.laboratory(count, **description) as lab:
        if lab.loopback:
            suite.skip("programs in a cluster", "each node needs its own /run and /var/log")
        yield None if lab.loopback else Site(lab)


def changes(suite):
    with running_site(suite) as site:
        if not site:
            return
        for name, monitor in (("monitored", "op monitor interval=1h"), ("watched", "")):
            with suite.step(f"a {name} program outlives changes of reload_signal, and its crash is still noticed at once"):
                site.apply(f"primitive {name} {SLEEPER} {monitor}")
                expect(bool(monitor) == ("monitor" in site.shell(f"crm configure show {name}")), "it has got a monitor")
                program = site.program(name)
                for change in ("set reload_signal HUP", "delete reload_signal", "set reload_signal USR1"):
                    site.shell(f"crm -w resource param {name} {change}")
                expect(site.program(name) == program and site.lab.log("n1").count(f"reload-agent of {name} on n1: rc 0") == 3,
                       site.lab.log("n1"))
                site.crash(name)
        with suite.step("a new limit restarts the program"):
            program = site.program("watched")
            site.shell("crm -w resource param watched set limit_nofile 2000")
            expect(site.program("watched") != program and " 2000 " in site.shell(f"cat /proc/{site.program('watched')}/limits"),
                   site.cluster.text("n1"))
        with suite.step("a wrong reload_signal is reported when it is set"):
            said = site.cluster.crm("n1", "resource", "param", "watched", "set", "reload_signal", "HOP", check=False).stderr
            expect('reload_signal is "HOP"' in said, said)
        with suite.step("a new value of a secret says that the program keeps the old one until a restart"):
            site.shell("crm -w resource secret monitored set environment PASSWORD=first")
            advice = "crm resource restart monitored"
            expect(advice in site.shell("crm resource secret monitored set environment PASSWORD=second"), "no advice")
            expect(advice not in site.shell("crm resource secret monitored set environment PASSWORD=second"), "for the same value")
            site.shell("crm -w resource stop monitored")
            expect(advice not in site.shell("crm resource secret monitored set environment PASSWORD=third"), "while it is stopped")
        with suite.step("the crash of a new agent's program is noticed at once too"):
            site.shell("mkdir -p /usr/lib/ocf/resource.d/local; systole agent new /usr/lib/ocf/resource.d/local/shop")
            site.apply("primitive shop ocf:local:shop op monitor interval=1h")
            site.crash("shop")


def output(suite):
    with running_site(suite) as site:
        if not site:
            return
        with suite.step("a start that fails by its check quotes the output of a program that still runs"):
            site.cluster.load("n1", "primitive app ocf:systole:Process params command=sh start_wait=0 "
                              "arguments=\"-c 'echo booting; echo ImportError: shop; exec sleep 600'\" "
                              "op start timeout=3s op monitor interval=1h meta health-check=tcp://127.0.0.1:9")
            site.wait(lambda: "its last output: booting | ImportError: shop" in site.cluster.text("n1"), "the reason")
        with suite.step("a report has the log of a program"):
            site.lab.write("n1", "/var/log/systole-old.log", "its only line\n")
            said = site.shell("crm report -S -d /tmp/report; cat /tmp/report/logs/*systole-old.log")
            expect("its only line" in said, said)


def second_copies(suite):
    def strays():
        findings = json.loads(site.cluster.crm("n1", "cluster", "health", "--output-as=json", check=False).stdout)["findings"]
        return [each for each in findings if "no longer exists" in each["text"]]

    def tested(*options):
        return site.lab.exec("n2", "systole", "agent", "test", "ocf:systole:Process", "--no-kill", "-o", "start_wait=0", *options)
    with running_site(suite, 2, two_node=True) as site:
        if not site:
            return
        with suite.step("systole agent test refuses what runs on another node, and starts nothing"):
            site.apply(f"primitive old {SLEEPER}", "location here old inf: n1", f"primitive each {SLEEPER}",
                       "clone all each meta globally-unique=true")
            done = tested("-o", "command=sleep", "-o", "arguments=600")
            expect(done.returncode != 0 and "The cluster runs old with this agent on n1" in done.stderr, done.stderr)
            expect("start succeeds" not in done.stdout, done.stdout)
        with suite.step("it tests another program, and with --force the same one"):
            for options in (("-o", "command=tail", "-o", "arguments=-f /dev/null"),
                            ("-o", "command=sleep", "-o", "arguments=600", "--force")):
                done = tested(*options)
                expect(done.returncode == 0 and "start succeeds" in done.stdout, done.stdout + done.stderr)
        with suite.step("health leaves an orphan to the cluster, but fails for its program after a refresh"):
            program = site.program("old")
            site.shell("crm -w maintenance on; crm -F configure rename old new")
            expect(not strays(), strays())
            site.shell("crm resource refresh; crm -w maintenance off")
            found = site.wait(lambda: strays(), "the finding")
            expect([(each["grade"], each["object"]) for each in found] == [("wrong", "old")], found)
        with suite.step("its remedy ends that program and no other"):
            renamed = site.program("new")
            site.shell(found[0]["remedy"].split(": ", 1)[1] + f"; test ! -e /proc/{program}; test -e /proc/{renamed}")
            expect(not strays(), strays())


if __name__ == "__main__":
    main("process-in-cluster", changes, output, second_copies)

#!/usr/bin/env python3
"""The program ldirectord on a kernel with IPVS: commands, reload, repair, scripts, mail, and Debian's OCF agent.

The real servers are addresses on the guest's loopback interface. Each is healthy while /run/up/ADDRESS exists.
"""
from debian_servers import exim_files
from lab.harness import expect, main
from lab.lvs.balancer_lab import BUILD, balancer_lab, equal, eventually, run, scenarios_in
from lab.paths import TESTBEDS

ONE, TWO, SORRY = "127.0.0.21", "127.0.0.22", "127.0.0.29"
FILE = "/etc/ha.d/web.cf"
PID = "$(cat /var/run/ldirectord.web.cf.pid)"
WEB = f"""logfile="/run/lvs.log"
checkinterval=1
checktimeout=30
quiescent=yes
maintenancedir=/run/maintenance
virtual=10.77.0.100:80
\treal={ONE} gate 2
\treal={TWO} gate 5
\tchecktype=external
\tcheckcommand="/run/check"
"""
PREPARE = f"""mkdir -p /etc/ha.d /run/up /run/maintenance; touch /run/up/{ONE} /run/up/{TWO}; : >/run/lvs.log; : >/run/notes
printf '#!/bin/sh\\ntest -e /run/up/$3\\n' >/run/check
printf '#!/bin/sh\\necho "$*" >>/run/notes\\n' >/run/note
chmod +x /run/check /run/note
"""
SYSLOG = 'module(load="imuxsock")\nlocal3.warning /run/syslog-local3\ndaemon.* /run/syslog-daemon\n'


def prepared(lab, text):
    node = lab.guests["dir1"]
    node.shell(f"ldirectord web.cf stop; ipvsadm -C\n{PREPARE}")
    node.write(FILE, text)
    return node


def exit_code(node, command):
    return node.shell(command, check=False).returncode


def commands(suite, lab):
    node = prepared(lab, WEB)
    foreign = "-A -t 10.77.0.200:80 -s rr"
    with suite.step("start writes the table that --print-table prints, beside a foreign service"):
        node.shell(f"ipvsadm {foreign}; ldirectord web.cf start; ldirectord web.cf status | grep -q \"running with pid: {PID}\"")
        eventually(node.table, sorted([foreign, *node.output("ldirectord --print-table web.cf").splitlines()]))
    with suite.step("a failed server stays out over a reload by SIGHUP, and a wrong file changes nothing"):
        node.shell(f"rm /run/up/{ONE}")
        eventually(node.weights, {ONE: 0, TWO: 5})
        node.write(FILE, WEB + "\tschedular=rr\n")
        equal((exit_code(node, "ldirectord web.cf reload"), exit_code(node, "ldirectord web.cf restart")), (2, 2))
        node.write(FILE, WEB.replace("gate 5", "gate 7"))
        node.shell(f"kill -HUP {PID}")
        eventually(node.weights, {ONE: 0, TWO: 7})
        equal(node.output(f"grep -c '{ONE}.* is down' /run/lvs.log"), "1")
    with suite.step("a changed table is repaired, and the log says so"):
        table = node.table()
        for damage in (f"-e -t 10.77.0.100:80 -r {TWO} -w 1", "-D -t 10.77.0.100:80"):
            node.shell(f"ipvsadm {damage}")
            eventually(node.table, table)
        equal(node.output("grep -c Repaired /run/lvs.log"), "2")
    with suite.step("a file in the maintenance directory takes a server out"):
        node.shell(f"touch /run/up/{ONE} /run/maintenance/{TWO}:80")
        eventually(node.weights, {ONE: 2, TWO: 0})
        node.shell(f"rm /run/maintenance/{TWO}:80")
    with suite.step("after kill -9 the status is 1, and stop removes only its own service"):
        node.shell(f"kill -9 {PID}")
        eventually(lambda: exit_code(node, "ldirectord web.cf status"), 1)
        node.shell("ldirectord web.cf stop; ldirectord web.cf try-restart")
        equal((node.table(), exit_code(node, "ldirectord web.cf status")), ([foreign], 3))


def automatic_reload(suite, lab):
    text = 'autoreload=yes\ncallback="/run/note"\ncleanstop=no\n' + WEB.replace("quiescent=yes\n", "")
    node = prepared(lab, text)
    with suite.step("an edit reloads by itself and runs the callback"):
        node.shell(f"rm /run/up/{ONE}; ldirectord web.cf start")
        node.write(FILE, text.replace("gate 5", "gate 9"))
        eventually(lambda: (node.weights(), node.output("cat /run/notes")), ({TWO: 9}, FILE))
    with suite.step("with cleanstop=no the table outlives the director, and the next one starts from it"):
        equal(node.output("ldirectord web.cf stop; ipvsadm -Sn | wc -l; ldirectord web.cf start; ipvsadm -Sn | wc -l"), "2\n2")
        equal(node.weights(), {TWO: 9})
        node.write(FILE, WEB)
        node.shell("ldirectord web.cf reload; ldirectord web.cf stop")
        equal(node.table(), [])


def fallback_mail_and_syslog(suite, lab):
    alerts = '\temailalert="ops@example.org, dba@example.org"\n\temailalertstatus=running\n'
    text = WEB.replace('"/run/lvs.log"', '"local3"') + alerts
    text += f'\tfallback={SORRY}\n\tfallbackcommand="/run/note"\n\tquiescent=no\n'
    node = prepared(lab, text + "\tsmtp=127.0.0.1\n")

    def mails(protocol, event):
        return node.output(f"grep -lsx -e '-received_protocol {protocol}' /run/exim/spool/input/*-H"
                           f" | xargs -r grep -lx dba@example.org | xargs -r grep -l 'Subject: Real server .* {event}' | wc -l")
    with suite.step("with all servers down the fallback serves, the command runs, Exim gets mail, and rsyslog the warnings"):
        node.shell("mkdir -m 777 /run/exim")
        for name, content in exim_files("/run/exim", "127.0.0.1").items():
            node.write(f"/run/exim/{name}", content)
        node.write("/run/rsyslog.conf", SYSLOG)
        node.shell("chmod +x /run/exim/exim; ln -sf /run/exim/exim /usr/sbin/sendmail; rsyslogd -f /run/rsyslog.conf\n"
                   "/run/exim/exim -bd; ldirectord web.cf start")
        eventually(lambda: (node.weights(), exit_code(node, "ss -Hltn | grep -q :25")), ({ONE: 2, TWO: 5}, 0))
        node.shell("rm /run/up/*")
        eventually(lambda: (node.weights(), node.output("cat /run/notes")), ({SORRY: 1}, "start 10.77.0.100:80 tcp"))
        eventually(lambda: mails("esmtp", "is down"), "2")
        eventually(lambda: node.output("grep -c 'ldirectord\\[[0-9]*\\]: Real server' /run/syslog-local3 || true"), "2")
    with suite.step("without smtp the mail goes to sendmail, and a reload changes the syslog facility"):
        node.write(FILE, text.replace("local3", "daemon"))
        node.shell(f"ldirectord web.cf reload; touch /run/up/{ONE}")
        eventually(lambda: mails("local", "is up"), "1")
        eventually(lambda: exit_code(node, f"grep -q '{ONE}.* is up' /run/syslog-daemon"), 0)


def debian_agent(suite, lab):
    node = prepared(lab, WEB)
    agent = (f"OCF_ROOT=/usr/lib/ocf OCF_RESOURCE_INSTANCE=web OCF_RESKEY_configfile={FILE} "
             f"OCF_RESKEY_ldirectord={BUILD}/bin/ldirectord /usr/lib/ocf/resource.d/heartbeat/ldirectord")
    with suite.step("Debian's ocf:heartbeat:ldirectord starts, monitors and stops it, also after a crash"):
        equal([exit_code(node, f"{agent} {action}") for action in ("monitor", "start", "monitor")], [7, 0, 0])
        expect(node.table(), "the table is empty")
        node.shell(f"kill -9 {PID}")
        eventually(lambda: exit_code(node, f"{agent} monitor"), 7)
        equal([exit_code(node, f"{agent} {action}") for action in ("start", "stop", "monitor")], [0, 0, 7])
        equal(node.table(), [])


def perl_director(suite, lab):
    node = prepared(lab, WEB.replace(" gate", ":80 gate"))  # Without a port, that program gives these servers no weight.
    with suite.step("a director that the Perl program runs counts as failed, and a stop ends it, by command and by agent"):
        for stop in (lambda: node.shell("ldirectord web.cf stop"), lambda: node.agent("ldirectord", "stop", configfile=FILE)):
            node.shell("/usr/sbin/ldirectord web.cf start")
            eventually(node.weights, {ONE: 2, TWO: 5})
            pid = node.output(f"echo {PID}")
            equal(exit_code(node, "ldirectord web.cf status"), 1)
            expect("the Perl program" in node.agent("ldirectord", "monitor", code=1, configfile=FILE), "no reason")
            stop()
            equal((exit_code(node, f"test -e /proc/{pid}/exe"), node.table()), (1, []))
    with suite.step("another process in its pid file is left alone"):
        node.shell("echo $PPID >/var/run/ldirectord.web.cf.pid")
        node.agent("ldirectord", "monitor", code=7, configfile=FILE)


def program(suite):
    run(TESTBEDS / "install-packages", "ipvsadm", "resource-agents", "rsyslog", "ldirectord")
    with balancer_lab("dir1") as lab:
        scenarios_in(suite, lab, commands, automatic_reload, fallback_mail_and_syslog, debian_agent, perl_director)


if __name__ == "__main__":
    main("ldirectord", program)

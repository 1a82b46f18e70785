#!/usr/bin/env python3
"""The check before a disruption, with nginx and a client: whom crm asks, what it warns of, and what it refuses."""
import os
import sys

from lab.cluster_view import FENCING
from lab.harness import expect, main, wait_for
from lab.roll.bed import PATIENCE, bed

# It runs a command on a terminal, and types the answer when it is asked.
ON_TERMINAL = """
import os, pty, sys
pid, terminal = pty.fork()
if pid == 0:
    os.execvp(sys.argv[2], sys.argv[2:])
said = b""
try:
    while text := os.read(terminal, 4096):
        os.write(1, text)
        said += text
        if said.endswith(b"(y/n)? "):
            os.write(terminal, sys.argv[1].encode() + b"\\n")
except OSError:
    pass
sys.exit(os.waitstatus_to_exitcode(os.waitpid(pid, 0)[1]))
"""
# The switch always tells its state, and switches only while this file is absent.
JAMMED = FENCING.format(nodes="n1 n2 n3").replace(' command="', ' command="test ! -e /run/lab/jammed && ')


def on_terminal(site, node, answer, *command):
    return site.lab.exec(node, sys.executable, "-c", ON_TERMINAL, answer, *command, timeout=PATIENCE)


def declined(site, node, command, *phrases):
    done = on_terminal(site, node, "n", "bash", "-mc", f"{command}; exit $?")  # With job control, as at a prompt.
    expect(done.returncode == 1 and all(phrase in done.stdout for phrase in ("(y/n)", *phrases)), f"{command}: {done.stdout}")


def only_warned(site, script):
    done = on_terminal(site, "n1", "n", "bash", "-c", script)
    expect(done.returncode == 0 and "(y/n)" not in done.stdout and "server will be stopped" in done.stdout, done.stdout)
    site.says("n1", "crm -w node online n1")


def questions(suite, site):
    lab = site.lab
    with suite.step("a person is asked before a fencing, and before the last node goes into standby"):
        site.says("n1", "crm -w node standby n2 n3")
        for lifetime in ("forever", "reboot"):
            declined(site, "n1", f"crm node standby n1 {lifetime}", "server will be stopped")
        declined(site, "n1", "crm cluster stop", "without n1, server would stop")
        declined(site, "n1", "crm node fence n2", "powers it off")
        declined(site, "n1", "crm node attribute n2 set terminate true", "n2 will be fenced")
    with suite.step("a person under sudo is asked too, and a script, ssh and Ansible are only warned"):
        standby = "sudo crm node standby n1"
        site.says("n1", "mkdir /srv/sudoers.d && mount --bind /srv/sudoers.d /etc/sudoers.d")
        for own_terminal in ("use_pty", "!use_pty"):
            lab.write("n1", "/srv/sudoers.d/terminal", f"Defaults {own_terminal}, !secure_path, !env_reset, !fqdn\n", 0o440)
            declined(site, "n1", standby, "server will be stopped")
            only_warned(site, f"{standby}; exit $?")
        declined(site, "n1", "sudo crm node fence n2", "powers it off")
        for script in (f"exec {standby}", "crm node standby n1; exit $?", "exec crm node standby n1"):  # ssh -t uses exec.
            only_warned(site, script)
        site.says("n1", "crm -w node online n2 n3; stonith_admin --history '*'", "0 events found")


def stops(suite, site):
    lab = site.lab
    with suite.step("a stop looks at the hosts that stay"):
        with open(lab.disk("n3", "/etc/corosync/corosync.conf"), "r+", encoding="utf-8") as conf:
            size = len(conf.read())
            conf.write("nodelist {\n")
            conf.flush()
            standby = "crm node standby n1 2>&1; crm -w node online n1"
            wait_for(lambda: "n3 stays, and its health says: this node would not start again"
                     in lab.exec("n2", "sh", "-c", standby).stdout, PATIENCE, "n3's finding")
            conf.truncate(size)
    with suite.step("a stop of an idle node that costs quorum is asked about, and a script is warned"):
        site.says("n2", "crm cluster stop")
        site.wait_online("n1", "n3")
        declined(site, "n3", "crm cluster restart", "the remaining nodes will lose quorum", "server would stop")
        site.wait_served("n1")
        site.says("n3", "crm cluster stop", "WARNING: Without n3, the remaining nodes will lose quorum", "cluster stopped")
        site.says("n2", "crm cluster start n2 n3")
        site.wait_online(*lab.names)
        site.wait_served("n1")
        site.idle("n1")


def refusals(suite, site):
    lab = site.lab
    with open(lab.shared("jammed"), "w", encoding="utf-8"):
        lab.cut("n3")
    wait_for(lambda: "n3: UNCLEAN" in site.text("n1") and "WITHOUT quorum" in site.text("n3"), PATIENCE, "the split")
    with suite.step("no move stops a service while a node cannot be fenced"):
        for move in ("crm -F resource move web n2", "crm_resource --move -r web -N n2", "crm_resource --move -r web"):
            site.says("n1", move, "it waits for the fencing of n3", "--may-stop", code=1)
        expect("cli-" not in site.says("n1", "crm configure show"), "a move has left its constraint")
        site.wait_served("n1")
    with suite.step("the side that is cut off cannot confirm that running nodes are off"):
        wait_for(lambda: "says that n1 is on" in lab.exec("n3", "crm", "cluster", "start-without", "--dry-run", "n1", "n2").stdout,
                 PATIENCE, "the switch's answer")
        site.says("n3", "crm -F cluster start-without n1 n2", "probably runs the services", "--ignore-power", code=1)
        declined(site, "n3", "crm node clearstate n1", "says that n1 is on")
        site.wait_served("n1")
    with suite.step("a node that is off is confirmed, and the move then works"):
        lab.kill("n3")
        wait_for(lambda: "says that n3 is off" in lab.exec("n1", "crm", "-F", "-w", "cluster", "start-without", "n3").stdout,
                 PATIENCE, "the confirmation")
        site.says("n1", "crm -w resource move web n2")
        site.wait_served("n2")


def check(suite):
    with bed(suite, 3) as site:
        site.serve("location home web 10: n1", fencing=[JAMMED])
        questions(suite, site)
        stops(suite, site)
        refusals(suite, site)


def without_root(suite):
    suite.skip("the check before a disruption", "sshd needs root")


if __name__ == "__main__":
    main("disruptions", *((check,) if os.geteuid() == 0 else (without_root,)))

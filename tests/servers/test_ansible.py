#!/usr/bin/env python3
"""The Ansible role on servers that have never been in a cluster, with the ansible-core of Debian 12 and of Debian 13.

SYSTOLE_ANSIBLE=PROGRAM runs that ansible-playbook in place of Debian 13's.
"""
import contextlib
import itertools
import json
import os
import re
import shlex
import subprocess

from lab.guests.ansible import BOTH, CONFIGURATION, CURRENT, OLDEST, Control, ansible_playbook, daemons
from lab.guests.installation import build_packages, page, scratch_directory
from lab.guests.servers import NETWORK, PATIENCE, servers
from lab.harness import FENCING, Cluster, expect, main, wait_for
from lab.paths import ROOT

NOBODY = "-"
# Prints the node that answers each request. A request that gets no answer is sent again, so that it cannot outlast a node's turn,
# and only the tenth timeout in a row counts as a failure.
CLIENT = f"""
import time, urllib.request
opener = urllib.request.build_opener(urllib.request.ProxyHandler({{}}))
timeouts = 0
for _ in range(30000):
    try:
        print(opener.open("http://{NETWORK}100/", timeout=2).read().decode().strip(), flush=True)
        timeouts = 0
    except OSError as error:
        timeouts = timeouts + 1 if isinstance(getattr(error, "reason", error), TimeoutError) else 0
        if timeouts % 10 == 0:
            print("{NOBODY}", flush=True)
    time.sleep(0.05)
"""
# The role's last two steps, with the facts that its earlier steps would have set. They need neither packages nor systemd.
LAST_STEPS = """
- hosts: cluster
  gather_facts: false
  tasks:
    - set_fact:
        systole_running: "{{ inventory_hostname not in started }}"
        systole_pending: false
        systole_extra_pending: false
        systole_outdated: false
        systole_to_reload: "{{ inventory_hostname in reloaded }}"
    - command: systole crm cluster health --output-as=json
      register: systole_health
      when: systole_running
      changed_when: false
      failed_when: false
    - import_role: {name: systole, tasks_from: configuration}
    - import_role: {name: systole, tasks_from: outcome}
      when: inventory_hostname == ansible_play_batch[0]
"""
SERVICES = FENCING.format(nodes="n1 n2") + """
primitive disk ocf:pacemaker:Dummy params state=/run/disk op monitor interval=1s
primitive app ocf:pacemaker:Dummy op monitor interval=1s
group both disk app
location near both 100: n1
"""
STARTS, STOPS = ["start of address", "start of nginx"], ["stop of nginx", "stop of address"]


def servers_during(lab, work):
    """Runs `work` beside a client. Returns the nodes that answered in turn. A node appears again after each failed request."""
    answers = scratch_directory() / "answers"
    client = lab.output("host", f"python3 -c '{CLIENT}' >{answers} 2>&1 </dev/null & echo $!")

    def wait_for_an_answer(what):
        seen = len(answers.read_text().split())
        wait_for(lambda: set(answers.read_text().split()[seen:]) & set(lab.names), PATIENCE, what)

    try:
        wait_for(answers.exists, PATIENCE, "the client")
        wait_for_an_answer("an answer before the work")
        work()
        wait_for_an_answer("an answer after the work")
    finally:
        lab.shell("host", f"kill {int(client)}")
    return [name for name, _ in itertools.groupby(answers.read_text().split()) if name != NOBODY]


def actions(lab, name):
    """The starts and stops of the service's resources on a node, also those that failed."""
    journal = lab.output(name, "journalctl -q -u systole -o cat")
    return re.findall(rf"\b((?:start|stop) of (?:address|nginx)) on {name}(?:: rc| failed: rc)", journal)


def last_logged(lab, name, text):
    """When the unit's journal last had `text`. The guests follow this machine's clock."""
    lines = [line for line in lab.output(name, "journalctl -q -u systole -o short-unix").splitlines() if text in line]
    expect(lines, f"{name} has not logged: {text}")
    return float(lines[-1].split()[0])


def set_up(suite, lab, control):
    for release in BOTH:
        with suite.step(f"check mode on bare servers reports changes, and makes none ({release})"):
            changed, said = control.play(release, "--check")
            expect(len(changed) == 3 and all(changed.values()), said)
            expect(not lab.succeeds("n1", "command -v systole || ls /etc/corosync/authkey"), "something was installed")
    install(suite, lab, control, CURRENT)


def install(suite, lab, control, release):
    with suite.step(f"one run makes a cluster that serves the page ({release})"):
        control.play(release)
        view = lab.wait("n1", lambda v: v.online == lab.names and v.running_on("nginx"), "the service runs")
        wait_for(lambda: [page(lab)] == view.running_on("nginx"), PATIENCE, "the page", every=0.5)
        lab.shell("n1", "crm fencing check")
        expect(lab.unit("n3", "nginx", "UnitFileState") == "disabled", "nginx would start at boot")


def run_again(suite, lab, control, release):
    with suite.step(f"a second run changes nothing ({release})"):
        before = daemons(lab), lab.output("n1", "cibadmin -Q -o configuration")
        changed, said = control.play(release)
        expect(changed == dict.fromkeys(lab.names, 0), said)
        expect(before == (daemons(lab), lab.output("n1", "cibadmin -Q -o configuration")), "the cluster has changed")
    with suite.step("a service that was stopped by hand in a maintenance fails no run, whether that changes something or not"):
        holder = lab.wait("n1", lambda v: v.running_on("nginx"), "the service runs").running_on("nginx")[0]
        lab.shell(holder, "crm -w maintenance on; systemctl stop nginx; crm resource refresh nginx")
        wait_for(lambda: not lab.succeeds("n1", "crm cluster health"), PATIENCE, "health fails", every=1)
        changed, said = control.play(release)
        expect(changed == dict.fromkeys(lab.names, 0) and "nginx is down" in said, said)
        with control.configured(CONFIGURATION + "tag spare: nginx\n"):
            changed, said = control.play(release)
        expect(changed["n1"] == 1 and "nginx is down" in said, said)
        lab.shell("n1", "crm -w maintenance off")
        control.play(release)
    with suite.step("check mode shows what a changed configuration would do, and does not do it"):
        with control.configured(CONFIGURATION.replace("web address nginx", "web address nginx meta target-role=Stopped")):
            changed, said = control.play(release, "--check")
        expect(changed == {"n1": 1, "n2": 0, "n3": 0} and "group:web" in said and re.search(r"Stop +nginx", said), said)
        expect(page(lab) in lab.names, "the service was stopped")
    with suite.step("a configuration that the cluster refuses fails the run, and the reason has no password"):
        with control.configured(CONFIGURATION + "primitive odd stonith:fence_ipmilan params password=secret op\n"):
            _, said = control.play(release, fails=True)
        expect("fence_ipmilan params password=******" in said, said)
    with suite.step("a corosync.conf that the cluster refuses fails the run, and the previous one is back"):
        conf = lab.output("n2", "cat /etc/corosync/corosync.conf")
        _, said = control.play(release, fails=True, systole_totem={"token": "soon"})
        expect("has refused the file" in said and "token" in said, said)
        expect(lab.output("n2", "cat /etc/corosync/corosync.conf") == conf, said)


def upgrade(suite, lab, control):
    with suite.step("a node is not restarted if no other can take its service"):
        control.provide("+1")
        before = daemons(lab)
        lab.shell("n1", f"crm node standby n2; crm node standby n3; crm_resource --wait -T {PATIENCE}s")
        _, said = control.play(OLDEST, fails=True, systole_wait_seconds=10)
        expect("address would stop" in said and "nginx would stop" in said and daemons(lab) == before, said)
        lab.shell("n1", f"crm node online n2; crm node online n3; crm_resource --wait -T {PATIENCE}s")
    # The standby has brought the fence devices to n1. With them on n2, the service's way is known: to n3, and then to n2.
    with suite.step("the fence devices are moved away from the service"):
        lab.on_each(lab.names, "loginctl enable-linger root")  # Otherwise each of these logins starts a systemd of its own.
        devices = [f"fence-{name}" for name in lab.names]
        for device in devices:
            lab.shell("n1", f"crm_resource -r {device} --move -N n2 -Q; crm_resource --wait -T {PATIENCE}s;"
                            f" crm_resource -r {device} --clear -Q")
        lab.wait("n1", lambda v: v.running_on("nginx") == ["n1"] and all(v.running_on(device) == ["n2"] for device in devices),
                 "the service is alone on n1")
    with suite.step("a run with newer packages restarts each node, and a client waits only while the service moves"):
        earlier = {name: len(actions(lab, name)) for name in lab.names}
        answered = servers_during(lab, lambda: control.play(CURRENT))
        expect(all(lab.output(name, "dpkg-query -W systole").endswith("+1") for name in lab.names), "a node has the old package")
        expect(all(old != new for old, new in zip(before, daemons(lab))), "a daemon was not restarted")
        expect(not lab.power_requests(), f"fenced: {lab.power_requests()}")
        for left, took in (("n1", "n3"), ("n3", "n2")):
            expect(last_logged(lab, left, "Shutdown requested") < last_logged(lab, took, f"start of nginx on {took}: rc 0") <
                   last_logged(lab, left, "Starting systole.service"), f"nginx did not start on {took} while {left} was stopped")
        done = {name: actions(lab, name)[earlier[name]:] for name in lab.names}
        expect(done == {"n1": STOPS, "n3": STARTS + STOPS, "n2": STARTS}, f"the service did more than move twice: {done}")
        expect(answered == ["n1", "n3", "n2"], f"a request failed outside a move, or the service went another way: {answered}")


def under_systemd(suite, lab):
    with suite.step("the unit also answers to pacemaker.service, and crm does not take it for Pacemaker"):
        lab.shell("n3", "systemctl is-active pacemaker.service; crm cluster stop; crm cluster start; systemctl is-active pacemaker")
        lab.wait("n1", lambda v: v.online == lab.names, "n3 is back")
    with suite.step("a holder that is cut off is fenced, and the journal has that once, as a warning about that node"):
        holder = lab.wait("n1", lambda v: v.running_on("nginx"), "the service runs").running_on("nginx")[0]
        others = [name for name in lab.names if name != holder]
        lab.vmlab("cut", holder)
        wait_for(lambda: page(lab) in others, PATIENCE, "the page of another node", every=0.2)
        expect({node for node, _ in lab.power_requests()} == {holder}, f"fenced: {lab.power_requests()}")
        lines = [line for name in others
                 for line in lab.output(name, f"journalctl -u systole -p warning -o cat SYSTOLE_NODE={holder}").splitlines()]
        expect(lines.count(f"[controller] warning: fencing {holder} (reboot) because it was lost") == 1, lines)
        starts = "".join(lab.output(name, "journalctl -o cat SYSTOLE_RESOURCE=nginx") for name in others)
        expect("start of nginx" in starts and "address" not in starts, starts)
    with suite.step("crm report has the other survivor's part and the scheduler's inputs, and names the node that it lacks"):
        said = lab.output(others[0], "crm report failover; tar -tzf failover.tar.gz")
        expect(f"failover/nodes/{others[1]}/journal.log" in said and "/pengine/pe-" in said, said)
        expect(f"lacks the part of {holder}" in said, said)


@contextlib.contextmanager
def debian_servers(suite):
    build_packages()
    for release in BOTH:
        ansible_playbook(release)
    with servers(suite, 3, []) as lab:
        lab.on_each(lab.names, "hostname >/var/www/html/index.html; systemctl stop nginx; systemctl enable nginx")
        control = Control(lab)
        control.provide()
        yield lab, control


def installation(suite):
    with debian_servers(suite) as (lab, control):
        set_up(suite, lab, control)
        for release in (CURRENT, OLDEST):
            run_again(suite, lab, control, release)
        under_systemd(suite, lab)


def upgrades(suite):
    with debian_servers(suite) as (lab, control):
        install(suite, lab, control, OLDEST)
        upgrade(suite, lab, control)


def play_last_steps(lab, release, configuration, fails=False, reloaded=(), started=()):
    """(whether the run has reported a change, its output). Ansible runs on this machine, and its `systole` is that of n1."""
    directory = scratch_directory()
    words, environment = lab.command("n1", "systole")
    words = ["env", "-i", *(f"{name}={value}" for name, value in environment.items()), *words]
    (directory / "systole").write_text(f'#!/bin/sh\nexec {shlex.join(words)} "$@"\n')
    (directory / "systole").chmod(0o755)
    (directory / "inventory").write_text("[cluster]\nn1\nn2\n")
    (directory / "play.yml").write_text(LAST_STEPS)
    variables = {"systole_configuration": configuration, "systole_wait_seconds": 1 if fails else 60, "reloaded": reloaded,
                 "started": started, "ansible_python_interpreter": "/usr/bin/python3", "ansible_pipelining": True}
    done = subprocess.run([*ansible_playbook(release), "-c", "local", "-i", "inventory", "-e", json.dumps(variables), "play.yml"],
                          env=os.environ | {"PATH": f"{directory}:{os.environ['PATH']}", "ANSIBLE_HOME": str(directory),
                                            "ANSIBLE_ROLES_PATH": str(ROOT / "packaging/ansible/roles")},
                          cwd=directory, stdin=subprocess.DEVNULL, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True)
    expect((done.returncode != 0) == fails and "DEPRECATION" not in done.stdout, done.stdout)
    return bool(re.search(r"changed=[1-9]", done.stdout)), done.stdout


def waiting(suite, release):
    with suite.laboratory(2, two_node=True) as lab:
        cluster = Cluster(lab)
        cluster.wait_online("n1", "n2")
        nowhere = "primitive lost ocf:pacemaker:Dummy\nlocation nowhere lost rule -inf: defined #uname\n"

        def stop_by_hand(maintenance):
            lab.exec("n1", "sh", "-ec", f"crm -w {maintenance}; rm /run/disk; crm -w resource refresh disk", check=True)
            wait_for(lambda: lab.exec("n1", "crm", "cluster", "health").returncode == 1, 60, "health fails", every=0.2)

        def expect_run(configuration, changes, listed, **options):
            changed, said = play_last_steps(lab, release, configuration, **options)
            expect(changed == changes and re.findall(r"(\w+) is down:", said.rpartition("fatal:")[2]) == listed, said)

        with suite.step(f"a run that changes the configuration waits until the services run ({release})"):
            expect_run(SERVICES, True, [])
            expect(cluster.view("n1").running_on("app") == ["n1"], cluster.text("n1"))
        with suite.step("in a maintenance, a run that changes nothing lists a service that was stopped by hand"):
            stop_by_hand("maintenance on")
            expect_run(SERVICES, False, ["disk"])
        with suite.step("so does a run that adds a service, which cannot start yet"):
            services = SERVICES + "primitive new ocf:pacemaker:Dummy\n"
            expect_run(services, True, ["disk", "new"])
        with suite.step("in a node's maintenance, a run fails only for the service that was not down before"):
            cluster.crm("n1", "-w", "maintenance", "off")
            stop_by_hand("node maintenance n1")
            expect_run(services + nowhere, True, ["lost"], fails=True)
        with suite.step("without a maintenance, a run fails for that service only if it has changed something on some host"):
            cluster.crm("n1", "-w", "node", "ready", "n1")
            expect_run(services + nowhere, False, ["lost"])
            expect_run(services + nowhere, False, ["lost"], fails=True, reloaded=["n2"])
            expect_run(services + nowhere, False, ["lost"], fails=True, started=["n2"])


def waiting_with_oldest(suite):
    waiting(suite, OLDEST)


def waiting_with_current(suite):
    waiting(suite, CURRENT)


if __name__ == "__main__":
    main("ansible", waiting_with_oldest, waiting_with_current, installation, upgrades)

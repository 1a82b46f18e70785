#!/usr/bin/env python3
"""A cluster's whole life with Debian's unchanged pcs and pcsd, on three virtual servers with systemd.

Only pcs changes the cluster. Its exit status is not believed: each command's effect is checked with other tools.
SYSTOLE_PACKAGES=DIRECTORY uses the packages in that directory instead of building them.
"""
import os
import re

from lab.guests.installation import build_packages, needs_root, scratch_directory
from lab.guests.servers import NETWORK, PATIENCE, run, servers
from lab.harness import Cluster, expect, main, rewrite, wait_for
from lab.packages import downloaded
from lab.paths import ROOT, TESTBEDS

ADDRESS = f"{NETWORK}100"
CONF = "/etc/corosync/corosync.conf"
LOG, RULE = "/var/log/corosync/corosync.log", "/etc/logrotate.d/corosync"
INSTALL = """
dpkg --purge sbd
dpkg --install --force-unsafe-io ./*.deb
echo hacluster:life-secret | chpasswd
"""
# For the guests' speed. pcs lists all units again and again, and cluster setup has no option for its timeout.
SLOW = 900
ADAPT = f"""
sed -i 's/^default_request_timeout = .*/default_request_timeout = {SLOW}/' /usr/lib/python3/dist-packages/pcs/settings.py
cd /lib/systemd/system
needed=$(systemctl list-units --plain --no-legend --state=active | cut -d' ' -f1)
ls -d *.service *.socket *.timer *.path *.mount | grep -vxF "$needed" |
  grep -vE '^(systole|pcsd|pacemaker|corosync|dbus|systemd-(journal|tmpfiles|reboot|poweroff))' | xargs rm
systemctl daemon-reload
systemctl enable --now pcsd
sync
"""
SETUP = "cluster setup {} n1 addr=10.77.0.11 n2 addr=10.77.0.12 totem token=10000 --start --wait=800"


class Pcs:
    def __init__(self, lab):
        self.lab = lab

    def run(self, command, on, check):
        return self.lab.shell(on, f"pcs {command}", check=check, timeout=SLOW)

    def pcs(self, command, on="n1"):
        """pcs reports some failures only as a warning or in JSON, and exits with 0."""
        said = self.run(command, on, check=True).stdout
        expect(not re.search(r"error|unable|not possible", said, re.I), f"pcs {command}:\n{said}")
        return said

    def refused(self, command, reason):
        done = self.run(command, "n1", check=False)
        expect(done.returncode != 0 and re.search(reason, done.stdout), f"pcs {command}: {done.returncode}\n{done.stdout}")

    def on_all(self, script, names=None):
        return [self.lab.shell(name, f"set +e; {script}", check=False).stdout.strip() for name in names or self.lab.names]

    def expect_on_all(self, script, wanted, names=None):
        said = self.on_all(script, names)
        expect(set(said) == {wanted}, f"{script}: {said}")

    def answers(self):
        return self.lab.succeeds("host", f"ping -c 1 -W 2 {ADDRESS}")

    def serving(self, *members):
        """Waits until these nodes are the members and exactly one has the address, and returns that one."""
        view = self.lab.wait(members[0], lambda seen: seen.online == sorted(members) and seen.running_on("address"),
                             f"{members} online, and the address started")
        holders = [name for name in members if self.lab.succeeds(name, f"ip -o address | grep -w {ADDRESS}")]
        expect(holders == view.running_on("address"), f"{holders} have the address, not {view.running_on('address')}")
        wait_for(self.answers, PATIENCE, "the address answers", every=1)
        return holders[0]

    def expect_votes(self, *members):
        self.expect_on_all("corosync-quorumtool -s | sed -n 's/^Expected votes: *//p'", str(len(members)), members)

    def expect_no_fencing(self):
        expect(not self.lab.power_requests(), f"fenced: {self.lab.power_requests()}")

    def daemons(self):
        return self.on_all("systemctl show --value --property=MainPID systole")

    def add_fencing(self, name):
        self.pcs(f"stonith create fence-{name} fence_ipmilan pcmk_host_list={name} ip={self.lab.bmc(name)} username=admin "
                 "password=secret lanplus=1 cipher=3 op monitor interval=1h timeout=200s")


def setting_up(suite, site):
    lab = site.lab
    with suite.step("host auth"):
        site.pcs("host auth n1 n2 n3 -u hacluster -p life-secret")
        expect(site.pcs("pcsd status n1 n2 n3").count("Online") == 3, "a host does not take the token")
    with suite.step("cluster setup starts two nodes, and the daemon knows all that pcs has written"):
        site.pcs(SETUP.format("first"))
        lab.wait("n1", lambda view: view.online == ["n1", "n2"] and view.quorate, "both online")
        lab.shell("n1", f"grep cluster_uuid {CONF}")
        site.expect_on_all("journalctl -u systole | grep -i 'corosync.conf.*\\(unknown\\|ignored\\|no effect\\)'", "")
    with suite.step("the package has a rule for the log that pcs has asked for"):
        lab.shell("n1", f"test -s {LOG}; grep -F {LOG} {RULE}")


def running_a_service(suite, site):
    with suite.step("a service runs, and cluster status shows the members and their pcsd"):
        site.add_fencing("n1")
        site.add_fencing("n2")
        site.pcs("resource defaults update resource-stickiness=100")
        site.pcs(f"resource create address ocf:heartbeat:IPaddr2 ip={ADDRESS} cidr_netmask=24 "
                 "op monitor interval=1h timeout=200s start timeout=200s stop timeout=200s")
        site.serving("n1", "n2")
        said = site.pcs("cluster status")
        expect("Online: [ n1 n2 ]" in said and "n2: Online" in said, said)


def adding_a_node(suite, site):
    with suite.step("node add reloads the running nodes, and starts the new one"):
        before = site.daemons()[:2]
        site.add_fencing("n3")
        site.pcs("cluster node add n3 addr=10.77.0.13 --start --wait=800")
        site.serving("n1", "n2", "n3")
        site.expect_votes("n1", "n2", "n3")
        expect(site.daemons()[:2] == before, "a daemon was restarted")
        site.expect_no_fencing()


def starting_at_boot(suite, site):
    for command, state in (("enable", "enabled"), ("disable", "disabled"), ("enable", "enabled")):
        with suite.step(f"cluster {command} --all, and health tells whether the node starts at boot"):
            site.pcs(f"cluster {command} --all")
            site.expect_on_all("systemctl is-enabled systole; systemctl is-active systole", f"{state}\nactive")
            said = site.lab.shell("n2", "crm cluster health", check=False).stdout
            expect(("will not start on this node at boot" in said) == (command == "disable"), said)


def changing_the_ring(suite, site):
    lab, before = site.lab, site.daemons()
    links = "corosync-cfgtool -sb | sed -n 's/^LINK ID \\([0-9]\\).*/\\1/p; s/^.status.= //p' | tr n 3 | xargs"
    token = "corosync-cmapctl -g runtime.config.totem.token | sed 's/.* = //'"
    with suite.step("link add"):
        site.pcs("cluster link add n1=10.77.1.11 n2=10.77.1.12 n3=10.77.1.13")
        wait_for(lambda: set(site.on_all(links)) == {"0 333 1 333"}, PATIENCE, "two links", 1, lambda: site.on_all(links))
    with suite.step("link remove"):
        site.pcs("cluster link remove 1")
        site.expect_on_all(links, "0 333")
    with suite.step("config update"):
        site.pcs("cluster config update totem token=11000")
        site.expect_on_all(token, "11000")
    with suite.step("cluster sync copies an edited file, and reload corosync applies it"):
        lab.shell("n1", f"sed -i 's/token: 11000/token: 12000/' {CONF}")
        site.pcs("cluster sync")
        site.expect_on_all(f"grep -c 'token: 12000' {CONF}; {token}", "1\n11000")
        site.pcs("cluster reload corosync")
        site.expect_on_all(token, "12000")
    with suite.step("authkey corosync changes the key in use"):
        old = lab.output("n1", "sha256sum /etc/corosync/authkey")
        site.pcs("cluster authkey corosync")
        keys = set(site.on_all("sha256sum /etc/corosync/authkey"))
        expect(len(keys) == 1 and old not in keys, keys)
        site.expect_on_all("crm cluster health | grep -c 'the key match the running configuration'", "1")
        expect(site.daemons() == before, "a daemon was restarted")


def stopping_a_node(suite, site):
    holder = site.serving("n1", "n2", "n3")
    others = [name for name in site.lab.names if name != holder]
    with suite.step("cluster stop NODE moves the service, and succeeds again on the stopped node"):
        site.pcs(f"cluster stop {holder}", on=others[0])
        site.expect_on_all("systemctl is-active systole", "inactive", [holder])
        site.serving(*others)
        site.pcs("cluster stop", on=holder)
    with suite.step("pcs refuses to stop a second node, which would cost the quorum"):
        site.refused(f"cluster stop {others[0]}", "loss of the quorum")
    with suite.step("cluster start NODE: it joins with the new key"):
        site.pcs(f"cluster start {holder} --wait=800", on=others[0])
        site.serving("n1", "n2", "n3")
        site.expect_no_fencing()


def refusals(suite, site):
    files = (f"cat {CONF} /etc/pacemaker/authkey /etc/default/sbd 2>&1 | sha256sum; find /etc/systemd/system | sort | sha256sum;"
             "cibadmin -Q -o configuration | sha256sum")
    before = site.on_all(files), site.daemons()
    with suite.step("what needs a stopped cluster or other programs is refused, and changes nothing"):
        site.refused("quorum update last_man_standing=1", "corosync is running")
        site.refused("quorum device add model net host=n3 algorithm=lms", "Error")
        site.refused("stonith sbd enable", "sbd query-watchdog: No such file")
        site.pcs("host auth spare addr=10.77.0.13 -u hacluster -p life-secret")
        site.refused("cluster node add-remote spare 10.77.1.13", "pacemaker_remote.* not installed|not installed.*pacemaker_remote")
        expect((site.on_all(files), site.daemons()) == before, "something has changed")
    with suite.step("cluster kill finds no process to kill"):
        site.pcs("cluster kill")
        expect(site.daemons() == before[1], "a daemon has ended")


def restoring_a_backup(suite, site):
    lab = site.lab
    with suite.step("config backup"):
        site.pcs("config backup /root/backup")
        lab.shell("n1", "tar -xOf backup.tar.bz2 cib.xml | grep IPaddr2")
        site.pcs("resource create later ocf:heartbeat:Dummy")
        lab.wait("n1", lambda view: view.running_on("later"), "the later resource runs")
    with suite.step("cluster stop --all stops the service, and fences nobody"):
        site.pcs("cluster stop --all")
        site.expect_on_all(f"systemctl is-active systole; ip -o address | grep -w {ADDRESS}", "inactive")
        site.expect_no_fencing()
    with suite.step("config restore, quorum update and cluster start --all: the backup's resources run, with the new option"):
        site.pcs("config restore /root/backup.tar.bz2")
        site.pcs("quorum update wait_for_all=1")
        site.pcs("cluster start --all --wait=800")
        site.serving("n1", "n2", "n3")
        site.expect_on_all("cibadmin -Q -o resources | grep -c later; corosync-quorumtool -s | grep -c WaitForAll", "0\n1")
        site.expect_no_fencing()


def removing_and_losing_a_node(suite, site):
    lab = site.lab
    with suite.step("node remove: two votes are expected, and the cluster has forgotten the node"):
        site.pcs("cluster node remove n3")
        site.pcs("stonith delete fence-n3")
        holder = site.serving("n1", "n2")
        site.expect_votes("n1", "n2")
        lab.wait("n1", lambda view: view.configured == ["n1", "n2"], "n3 is gone")
        site.expect_on_all(f"systemctl is-active systole; systemctl is-enabled systole; ls {CONF} 2>/dev/null",
                           "inactive\ndisabled", ["n3"])
        site.expect_no_fencing()
    survivor = "n1" if holder == "n2" else "n2"
    with suite.step("the node with the service is lost, and the other fences it and takes over"):
        lab.shell(holder, "sync")
        lab.vmlab("freeze", holder)
        lab.wait(survivor, lambda view: view.running_on("address") == [survivor], "the takeover")
        wait_for(site.answers, PATIENCE, "the address answers", every=1)
        requests = lab.power_requests()
        expect((holder, "off") in requests and all(name == holder for name, _ in requests), requests)
    with suite.step("the fenced node boots and rejoins, because pcs has enabled it"):
        expect(site.serving(survivor, holder) == survivor, "the service has moved")
        lab.shell(holder, "systemctl start pcsd")  # Waits until it has started.


def starting_over(suite, site):
    lab, requests = site.lab, site.lab.power_requests()
    with suite.step("cluster destroy --all stops and disables both nodes"):
        site.pcs("cluster destroy --all --force")
        site.expect_on_all(f"systemctl is-active systole; systemctl is-enabled systole; ls {CONF} 2>/dev/null;"
                           f"ip -o address | grep -w {ADDRESS}", "inactive\ndisabled")
    with suite.step("a new cluster on the same hosts, and on the removed one, is empty and runs a service of its own"):
        site.pcs(SETUP.format("second n3 addr=10.77.0.13"))
        lab.wait("n1", lambda view: view.online == lab.names and view.quorate, "all online")
        site.expect_on_all("cibadmin -Q -o resources | grep -c '<primitive'", "0")
        site.pcs("property set stonith-enabled=false")
        site.pcs("resource create new ocf:heartbeat:Dummy")
        lab.wait("n1", lambda view: view.running_on("new"), "the new resource runs")
        expect(not site.answers() and lab.power_requests() == requests, "the former cluster is at work")


STAGES = (setting_up, running_a_service, adding_a_node, starting_at_boot, changing_the_ring, stopping_a_node, refusals,
          restoring_a_backup, removing_and_losing_a_node, starting_over)


def life(suite):
    built = build_packages()
    packages = [built["systole"], built["systole-compat"], *downloaded(["pcs"], str(scratch_directory()))]
    with servers(suite, 3, packages, options=("--nets", "2", "--root-disk", "768M")) as lab:
        with suite.step("Systole and pcs are installed"):
            lab.on_each(lab.names, INSTALL + ADAPT, timeout=SLOW)
        for stage in STAGES:
            stage(suite, Pcs(lab))


def log_rotation(suite):
    """In namespaces, with the log that pcs asks for."""
    run(TESTBEDS / "install-packages", "logrotate", timeout=None)
    with suite.laboratory(1, start=False) as lab:
        rewrite(lab, lambda text: text.replace("to_logfile: no", f"to_logfile: yes\n  logfile: {LOG}"))
        lab.write("n1", "/srv/rule", (ROOT / "packaging/logrotate.conf").read_text())
        lab.start("n1")
        cluster = Cluster(lab)
        cluster.wait_online("n1")

        def shell(script):
            return lab.exec("n1", "sh", "-ec", script, check=True).stdout

        def logs_a_change():
            shell("crm_attribute --name turn --update $(date +%s%N)")
            return shell(f"cat {LOG}")

        for turn in ("first", "second"):
            with suite.step(f"after the {turn} rotation, the daemon writes to the new file, which others cannot read"):
                shell("logrotate --force --state /srv/state /srv/rule")
                wait_for(logs_a_change, 30, "a line in the new log", every=0.3)
                expect((said := shell(f"stat -c '%U %a' {LOG}")) == "hacluster 640\n", said)
        with suite.step("the old files together have every line"):
            wait_for(lambda: shell(f"zcat {LOG}.2.gz; cat {LOG}.1 {LOG}") == lab.log("n1"), 30, "the lines of standard error")


def rule_changes_hands(suite):
    """dpkg in an empty root, with stand-ins that have only the rule."""
    top = scratch_directory()
    rules = {"corosync": f"{LOG} {{\n  nocreate\n}}\n", "systole-compat": (ROOT / "packaging/logrotate.conf").read_text()}
    for name, rule in rules.items():
        control = (f"Package: {name}\nVersion: 1\nArchitecture: all\nMaintainer: none\nDescription: stand-in\n"
                   + ("" if name == "corosync" else "Conflicts: corosync\n"))
        for path, text in ((RULE[1:], rule), ("DEBIAN/conffiles", f"{RULE}\n"), ("DEBIAN/control", control)):
            (top / name / path).parent.mkdir(parents=True, exist_ok=True)
            (top / name / path).write_text(text)
        run("dpkg-deb", "--build", top / name)
    (top / "root/var/lib/dpkg").mkdir(parents=True)

    def dpkg(*words):
        run("dpkg", f"--root={top}/root", f"--log={top}/log", *words)

    dpkg("--install", top / "corosync.deb")
    for old, new in (("corosync", "systole-compat"), ("systole-compat", "corosync")):
        with suite.step(f"{new} gets the rule's file from a removed {old} without a question, and a purge of that spares it"):
            dpkg("--remove", old)
            dpkg("--install", top / f"{new}.deb")
            dpkg("--purge", old)
            found = {path.name: path.read_text() for path in (top / "root/etc/logrotate.d").iterdir()}
            expect(found == {"corosync": rules[new]}, found)


if __name__ == "__main__":
    main("pcs-life", *([log_rotation, rule_changes_hands, life] if os.geteuid() == 0 else [needs_root]))

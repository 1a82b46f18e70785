#!/usr/bin/env python3
"""Our services under Debian's firewalld, and what health says of ports that it or nftables closes. All inside a lab's nodes."""
import contextlib
import json
import pathlib
import re
import subprocess
import time

from lab import packages
from lab.harness import Cluster, deadline, expect, main, own_ring, rewrite, wait_for
from lab.paths import ROOT

PATIENCE = 90  # Seconds.
TOKEN = 10000  # Milliseconds. A lost node stays a member for that long.
BUS = """<busconfig><type>system</type><listen>unix:path=/run/dbus/system_bus_socket</listen>
<policy context="default"><allow own="*"/><allow send_destination="*"/><allow receive_sender="*"/></policy></busconfig>"""
FIREWALLD = """mkdir -p /run/dbus /run/firewall/zones
printf 'IPv6_rpfilter=no\\n' >/run/firewall/firewalld.conf
dbus-daemon --config-file=/run/lab/bus.conf --fork
exec firewalld --nofork --nopid --system-config /run/firewall --log-file /run/lab/firewalld.log"""
LISTEN = "import socket, sys, time; held = [socket.create_server(('', int(port))) for port in sys.argv[1:]]; time.sleep(3600)"
CONNECT = "import socket, sys; socket.create_connection((sys.argv[1], int(sys.argv[2])), timeout=5)"


def port_notes(lab, node="n1"):
    findings = json.loads(lab.exec(node, "crm", "cluster", "health", "--output-as=json").stdout)["findings"]
    return [each for each in findings if each["area"] == "ports"]


def expect_notes(lab, *patterns, node="n1"):
    notes = port_notes(lab, node)
    expect(len(notes) == len(patterns) and all(re.match(pattern, note["text"]) for pattern, note in zip(patterns, notes)), notes)
    return notes


def timed_notes(lab, limit, what, *patterns):
    began = time.monotonic()
    notes = expect_notes(lab, *patterns)
    deadline(time.monotonic() - began, limit, f"health {what} took")
    return notes


@contextlib.contextmanager
def filtered(lab, node, rule):
    lab.exec(node, "nft", "add table inet test; add chain inet test in { type filter hook input priority 0; }; "
             f"add rule inet test in {rule}", check=True)
    try:
        yield
    finally:
        lab.exec(node, "nft", "delete table inet test", check=True)


def wait_links_down(lab, count):
    wait_for(lambda: lab.exec("n1", "crm", "cluster", "health", "--skip=host").stdout.count(" is down (") == count,
             PATIENCE, f"{count} links that are down", every=0.3)


def expect_silence(lab, seconds):
    end = time.monotonic() + seconds
    while time.monotonic() < end:
        expect_notes(lab)


@own_ring("the TCP port")
def one_link(suite):
    with suite.laboratory(4, token=TOKEN) as lab:
        cluster = Cluster(lab)
        with suite.step("with open ports health says nothing of them, and the daemons accept no connection from it"):
            cluster.wait_online(*lab.names, seconds=PATIENCE)
            wait_for(lambda: lab.exec("n2", "ss", "-Htn", "sport = :5405").stdout, PATIENCE, "the connection from n1")
            before = lab.exec("n2", "nstat", "-asz", "TcpPassiveOpens", check=True).stdout
            for _ in range(5):
                timed_notes(lab, 0.2, "with open ports")
            expect(lab.exec("n2", "nstat", "-asz", "TcpPassiveOpens").stdout == before, "n2 has accepted a connection")
        # n3 is no neighbour of n1 in the ring, so n1 seldom hears from it.
        for verdict, cause, limit in (("reject with icmpx admin-prohibited", "rejects", 0.2), ("reject", "rejects", 0.2),
                                      ("reject with tcp reset", "resets", 1), ("drop", "drops", 1)):
            rule = f"tcp dport 5405 ct state new {verdict}"
            with suite.step(f"the rule '{verdict}' for TCP is named"), filtered(lab, "n3", rule):
                notes = timed_notes(lab, limit, "with a closed port", rf"TCP port 5405 of n3 .* closed .* firewall {cause} it")
                expect("--add-service=systole" in notes[0]["remedy"] and notes[0]["grade"] == "note", notes)
        with suite.step("cuts that come and go close no port"):
            for seconds in (0.05, 0.15, 0.3, 0.6, 1):
                lab.cut("n3")
                health = lab.spawn("n1", "crm", "cluster", "health", stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True)
                time.sleep(seconds)
                lab.heal()
                text = health.communicate(timeout=PATIENCE)[0]
                expect("closed" not in text and " quorum " in text, text)
        with suite.step("nor does a node whose daemon is killed, or that loses power, before or after it leaves the membership"):
            lab.kill_daemon("n3")
            expect_silence(lab, 2)
            lab.start("n3")
            expect_silence(lab, 2)
            cluster.wait_online(*lab.names, seconds=PATIENCE)
            lab.kill("n3")
            while "n3" in cluster.view("n1").online:
                expect_notes(lab)
            expect_silence(lab, 5)
            timed_notes(lab, 0.3, "with a node that is off")
        with suite.step("a node that is kept out by a rule for UDP is named with that port"):
            lab.start("n3", daemon=False)
            with filtered(lab, "n3", "udp dport 5405 drop"):
                lab.start("n3")
                wait_for(lambda: port_notes(lab), PATIENCE, "a note")
                expect_notes(lab, "n3 .* answers on TCP port 5405, but not by UDP.* firewall blocks UDP port 5405")


@own_ring("the TCP port")
def two_links(suite):
    with suite.laboratory(2, nets=2) as lab:
        with suite.step("a pulled cable closes no port, neither at once nor later nor when it is back"):
            Cluster(lab).wait_online(*lab.names, seconds=PATIENCE)
            wait_links_down(lab, 0)
            lab.unplug("n2", 1)
            expect_silence(lab, 5)
            wait_links_down(lab, 1)
            lab.heal()
            expect(not any("is closed" in note["text"] for note in port_notes(lab)), "a port is called closed")
            wait_links_down(lab, 0)
        with suite.step("nor does a daemon that hangs, although its host answers TCP"):
            lab.freeze("n2")
            wait_links_down(lab, 2)
            expect_notes(lab, *[".* Unless its daemon hangs"] * 2)
            lab.thaw("n2")
            wait_links_down(lab, 0)
        for verdict in ("drop", "reject"):
            with suite.step(f"the rule '{verdict}' for the second link's UDP port is named on both nodes"):
                with filtered(lab, "n2", f"udp dport 5406 {verdict}"):
                    wait_links_down(lab, 1)
                    expect_notes(lab, "UDP port 5406 is closed between this node and n2")
                    expect_notes(lab, "UDP port 5406 is closed between this node and n1", node="n2")
                wait_links_down(lab, 0)
                expect_notes(lab)


@own_ring("the TCP port")
def other_port_over_ipv6(suite):
    with suite.laboratory(2, start=False) as lab:
        with suite.step("over IPv6 and on a port of corosync.conf's choice, the remedy names that port"):
            rewrite(lab, lambda text: re.sub(r"10\.77\.0\.(\d)", r"fd77::\1", text).replace(
                "totem {\n", "totem {\n  ip_version: ipv6\n  interface {\n    linknumber: 0\n    mcastport: 6000\n  }\n"))
            for node in lab.names:
                lab.start(node)
            Cluster(lab).wait_online(*lab.names, seconds=PATIENCE)
            expect_notes(lab)
            with filtered(lab, "n2", "tcp dport 6000 ct state new reject with icmpx admin-prohibited"):
                notes = expect_notes(lab, r"TCP port 6000 of n2 .*fd77::2.* rejects it")
            expect("--add-port=6000/tcp" in notes[0]["remedy"], notes)


@own_ring("the TCP port")
def firewalld(suite):
    with suite.laboratory(2, layers=[packages.unpacked("firewalld")]) as lab, contextlib.ExitStack() as stack:
        def start(*command):
            stack.callback(lab.end_of, lab.spawn("n2", *command, stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL))

        def change(*options):
            lab.exec("n2", "firewall-cmd", *options, check=True)

        def reaches(port):
            return lab.exec("n1", "python3", "-c", CONNECT, lab.address("n2"), str(port)).returncode == 0

        def expect_closed(*ports):
            expect_notes(lab, *(f"firewalld on this node does not open {port}" for port in ports), node="n2")
            for port in (5405, 7630):
                expect(reaches(port) != (f"TCP port {port}" in ports), f"health is wrong about TCP port {port}")

        with suite.step("firewalld accepts our services"):
            Cluster(lab).wait_online(*lab.names, seconds=PATIENCE)
            for service in (ROOT / "packaging/firewalld").iterdir():
                lab.exec("n2", "install", "-m", "644", "/dev/stdin", f"/usr/lib/firewalld/services/{service.name}",
                         input=service.read_text(), check=True)
            pathlib.Path(lab.shared("bus.conf")).write_text(BUS)
            start("sh", "-ec", FIREWALLD)
            wait_for(lambda: lab.exec("n2", "firewall-cmd", "--state").returncode == 0, PATIENCE, "firewalld", every=0.5,
                     last=pathlib.Path(lab.shared("firewalld.log")).read_text)
            change("--check-config")
        with suite.step("its default zone closes the ring's ports; the console's is named only when something listens on it"):
            expect_notes(lab, ".* TCP port 5405", ".* UDP port 5405", node="n2")
            start("python3", "-c", LISTEN, "7630", "5403", "3121")
            wait_for(lambda: lab.exec("n2", "ss", "-Hltn", "sport = :3121").stdout, PATIENCE, "the listeners")
            expect_closed("TCP port 5405", "UDP port 5405", "TCP port 7630")
        with suite.step("its service high-availability leaves TCP 5405 and 7630 closed, and both nodes say so"):
            change("--add-service=high-availability")
            expect_closed("TCP port 5405", "TCP port 7630")
            expect_notes(lab, "TCP port 5405 of n2 .* rejects it")
            began = time.monotonic()
            remedy = port_notes(lab, "n2")[0]["remedy"]
            deadline(time.monotonic() - began, 0.3, "health with firewalld took")
        with suite.step("a port that is opened by number, by a rich rule, by a zone or by a policy is not called closed"):
            change("--add-port=5400-5410/tcp")
            expect_closed("TCP port 7630")
            for rule in ('port port="7630" protocol="tcp"', 'service name="systole"', 'protocol value="tcp"', ""):
                rule = f'rule family="ipv4" source address="{lab.address("n1")}" {rule} accept'
                change("--add-rich-rule", rule)
                expect_closed()
                change("--remove-rich-rule", rule)
            for binding in (f"source={lab.address('n1')}", "interface=eth0"):
                change("--zone=trusted", f"--add-{binding}")
                expect_closed()
                change("--zone=trusted", f"--remove-{binding}")
            change("--policy=allow-host-ipv6", "--add-port=7630/tcp")
            expect_closed()
            change("--policy=allow-host-ipv6", "--remove-port=7630/tcp")
        with suite.step("a zone that accepts everything on another interface opens nothing"):
            change("--zone=trusted", "--add-interface=docker0")
            expect_closed("TCP port 7630")
        with suite.step("the services of the arbitrator and of a remote node open their ports"):
            change("--remove-service=high-availability")
            change("--remove-port=5400-5410/tcp")
            for service, port in (("systole-qnetd", 5403), ("systole-remote", 3121)):
                expect(not reaches(port), f"{port} is open already")
                change(f"--add-service={service}")
                expect(reaches(port), f"{port} stays closed")
        with suite.step("health's remedy opens everything, and the nodes stay members"):
            lab.exec("n2", "sh", "-ec", remedy, check=True)
            expect_closed()
            expect_notes(lab)
            expect("left the membership" not in lab.log("n1"), lab.log("n1"))


if __name__ == "__main__":
    main("firewall", one_link, two_links, other_port_over_ipv6, firewalld)

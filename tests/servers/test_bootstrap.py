#!/usr/bin/env python3
"""crm cluster init, join, remove, start and stop on three virtual servers, with real ssh, systemd and daemons.

The guests get this build's programs and the packaged unit; test_real_servers.py covers the packages.
Programs built with AddressSanitizer do not start in these guests.
"""
import os
import pathlib
import re
import shutil

from lab.guests.installation import HOST_PACKAGES
from lab.guests.servers import NETWORK, run, servers
from lab.harness import binaries, expect, main
from lab.paths import ROOT, TESTBEDS

INSTALL = """
install -d /usr/lib/systole
ln -s /run/vmlab/share/bin /usr/lib/systole/bin
ln -s /usr/lib/systole/bin/systole /usr/sbin/systole
cp /run/vmlab/share/systole.service /etc/systemd/system/
printf '[Service]\\nExecStart=/bin/sleep infinity\\n[Install]\\nWantedBy=multi-user.target\\n' >/etc/systemd/system/web.service
getent group haclient || groupadd --system haclient
getent passwd hacluster || useradd --system --gid haclient hacluster
systemctl daemon-reload
"""
# The BMCs record every request, so a node that is fenced fails the test.
RESOURCES = """
primitive fence-{node} stonith:fence_ipmilan params ip={bmc} username=admin password=secret lanplus=1 cipher=3 \
  pcmk_host_list={node} op start timeout=120s
"""
HOST_STATE = """
systemctl is-enabled systole || true
find /etc/corosync /var/lib/systole -type f 2>/dev/null | sort
cat /etc/corosync/corosync.conf 2>/dev/null || true
"""


def install(lab):
    share = pathlib.Path(os.environ.get("VMLAB_STATE", "/run/vmlab"), lab.name, "share")
    (share / "bin").mkdir()
    for program in pathlib.Path(binaries()).glob("systole*"):
        if program.is_symlink() or program.name == "systole-sim":
            continue
        if program.read_bytes().startswith(b"#!"):
            shutil.copy(program, share / "bin")
        else:
            run("strip", "-o", share / "bin" / program.name, program)
    (share / "bin" / "crm_attribute").symlink_to("systole")  # Programs recognise the tools' directory by it.
    unit = (ROOT / "packaging" / "systemd" / "systole.service.in").read_text()
    (share / "systole.service").write_text(
        unit.replace("@PROGRAMS@", "/usr/lib/systole/bin").replace("@ENVIRONMENT@", "/etc/default"))
    lab.on_each(lab.names, INSTALL)


def address(lab, node):
    return lab.output(node, f"getent ahostsv4 {node}").split()[0]


def cluster(lab, node, arguments):
    return lab.output(node, f"systole crm cluster {arguments}")


def refused(lab, node, arguments, *messages):
    result = lab.shell(node, f"systole crm cluster {arguments}", check=False)
    expect(result.returncode == 1 and all(message in result.stdout for message in messages),
           f"exit code {result.returncode}; expected 1 and {messages}:\n{result.stdout}")


def expect_members(lab, names):
    """Exactly `names` are configured and online, with the quorum rules for their number, and nobody was fenced."""
    view = lab.wait(names[0], lambda v: v.online == names, f"{names} are online")
    expect([node.get("name") for node in view.root.findall("nodes/node")] == names, "the CIB has other nodes")
    for name in names:
        status = lab.output(name, "systole corosync-quorumtool -s")
        flags = re.search(r"^Flags: +(.*?) *$", status, re.M)[1]
        expect(flags == ("2Node Quorate WaitForAll" if len(names) == 2 else "Quorate"), status)
        expect(re.search(rf"^Expected votes: +{len(names)}$", status, re.M), status)
    expect(not lab.power_requests(), f"fenced: {lab.power_requests()}")


def holder(lab, node):
    return lab.wait(node, lambda view: view.running_on("web"), "web runs").running_on("web")[0]


def two_nodes(suite, lab, provider):
    with suite.step("init creates a cluster and says that it needs a fencing device"):
        said = cluster(lab, "n1", f"init -y -n web --provider {provider}")
        expect("resources will not start" in said, said)
        expect(lab.output("n1", "stat -c %a /etc/corosync/authkey /etc/corosync/corosync.conf").split() == ["400", "644"], "modes")
        expect_members(lab, ["n1"])
    with suite.step("join says what to do when root's ssh fails"):
        lab.shell("n2", "mv /root/.ssh/id_ed25519 /root/key")
        refused(lab, "n2", "join -y -c n1", "Permission denied", "ssh-copy-id")
        lab.shell("n2", "mv /root/key /root/.ssh/id_ed25519")
    with suite.step("the second node joins, and the cluster has two_node"):
        cluster(lab, "n2", "join -y -c n1")
        expect_members(lab, ["n1", "n2"])
    with suite.step("init and join change nothing when they are run again"):
        before = [lab.output(name, HOST_STATE + "systemctl show -p MainPID systole") for name in ("n1", "n2")]
        cluster(lab, "n1", "init -y -n web")
        cluster(lab, "n2", "join -y -c n1")
        expect(before == [lab.output(name, HOST_STATE + "systemctl show -p MainPID systole") for name in ("n1", "n2")], before)
    with suite.step("with fencing devices, a resource starts"):
        devices = "".join(RESOURCES.format(node=name, bmc=lab.bmc(name)) for name in lab.names)
        lab.shell("n1", f"systole crm configure load update - <<'END'\n{devices}\nprimitive web systemd:web\nEND")
        holder(lab, "n1")


def failed_joins(suite, lab):
    before = [lab.output(name, HOST_STATE) for name in lab.names]
    with suite.step("a host on which a managed unit starts at boot is refused"):
        lab.shell("n3", "systemctl enable web")
        refused(lab, "n3", "join -y -c n1", "systemctl disable web")
        lab.shell("n3", "systemctl disable web")
    with suite.step("a host that the members' datagrams do not reach is refused"):
        lab.shell("n1", f"ip route add {address(lab, 'n3')} via {NETWORK}99 table 7; ip rule add ipproto udp dport 5405 lookup 7")
        refused(lab, "n3", "join -y -c n1", "port 5405")
        lab.shell("n1", "ip rule del lookup 7")
    with suite.step("a join whose daemon does not start is undone on all nodes"):
        lab.shell("n3", "echo SYSTOLE_USER=nobody-has-this-name >/etc/default/systole")
        refused(lab, "n3", "join -y -c n1", "All changes were undone")
        lab.shell("n3", "rm /etc/default/systole")
        after = [lab.output(name, HOST_STATE) for name in lab.names]
        expect(after == before, f"{before}\nbecame\n{after}")
        expect_members(lab, ["n1", "n2"])


def three_nodes(suite, lab):
    with suite.step("the third node joins by a member's address, and two_node goes"):
        cluster(lab, "n3", "join -y -c " + address(lab, "n2"))
        expect_members(lab, lab.names)
    with suite.step("stop --all stops the resource and all daemons"):
        cluster(lab, "n2", "stop --all")
        for name in lab.names:
            expect(lab.unit(name, "systole", "ActiveState") == lab.unit(name, "web", "ActiveState") == "inactive", name)
    with suite.step("start --all brings them back, and fences nobody"):
        cluster(lab, "n3", "start --all")
        holder(lab, "n3")
        expect_members(lab, lab.names)


def corosync_restarts(suite, lab):
    with suite.step("a restart of Corosync, as by its upgrade, moves the resource and fences nobody"):
        first = holder(lab, "n1")
        lab.shell(first, "systemctl restart corosync")
        expect_members(lab, lab.names)
        lab.shell(first, "journalctl -q -u web | grep Stopped")
    with suite.step("health warns of a node on which Systole does not require Corosync"):
        expect("add-requires" not in (said := lab.shell("n1", "systole crm cluster health", check=False).stdout), said)
        lab.shell("n1", "rm /etc/systemd/system/systole.service.requires/corosync.service; systemctl daemon-reload")
        lab.shell("n1", "systole crm cluster health | grep -o 'systemctl add-requires.*' >/run/remedy; sh -e /run/remedy")


def removals(suite, lab, provider):
    first = holder(lab, "n1")
    rest = [name for name in lab.names if name != first]
    with suite.step("the node that runs the resource is removed; the resource moves, and two_node is back"):
        cluster(lab, rest[0], f"remove -y {first}")
        expect_members(lab, rest)
        expect(holder(lab, rest[0]) in rest and lab.unit(first, "web", "ActiveState") == "inactive", "web did not move")
        lab.shell(first, "test ! -e /etc/corosync/authkey && ! systemctl is-enabled systole && ! pidof corosync")
        expect("nothing to remove" in cluster(lab, rest[0], f"remove -y {first}"), "the second run did something")
    with suite.step("a node removes itself, and the last one keeps quorum"):
        cluster(lab, rest[0], f"remove --force {rest[0]}")
        expect_members(lab, rest[1:])
        expect(holder(lab, rest[1]) == rest[1], "web did not move")
    with suite.step("after the last node is removed, init -N makes a new cluster of all three, with an empty CIB"):
        cluster(lab, rest[1], f"remove --force {rest[1]}")
        cluster(lab, "n2", f"init -y -n again -N n1 -N n3 --provider {provider}")
        expect_members(lab, lab.names)
        expect("primitive" not in lab.output("n1", "systole crm configure show"), "the old CIB is back")


def bootstrap(suite, provider="ring"):
    if os.geteuid() != 0:
        suite.skip("bootstrap", "the virtual machines need root")
        return
    run(TESTBEDS / "install-packages", *HOST_PACKAGES, timeout=None)
    with servers(suite, 3, [], keep_corosync=provider == "corosync") as lab:
        install(lab)
        if provider == "corosync":  # As its package leaves it.
            lab.on_each(lab.names, "systemctl enable --now corosync")
        two_nodes(suite, lab, provider)
        failed_joins(suite, lab)
        three_nodes(suite, lab)
        if provider == "corosync":
            corosync_restarts(suite, lab)
        removals(suite, lab, provider)


def over_corosync(suite):
    bootstrap(suite, "corosync")


if __name__ == "__main__":
    main("bootstrap", bootstrap, over_corosync)

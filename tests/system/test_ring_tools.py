#!/usr/bin/env python3
"""The tools that look at the ring, on three real daemons and two networks: what they tell is so."""
import json
import os
import pty
import re
import subprocess

from lab.harness import Cluster, expect, main, own_ring, wait_for


def tool(lab, node, *words, code=0):
    done = lab.exec(node, *words)
    expect(done.returncode == code, f"{' '.join(words)} exited with {done.returncode}:\n{done.stdout}{done.stderr}")
    return done.stdout


def keys(lab, node, *words):
    """key -> (type, value)"""
    found = re.findall(r"^(\S+) \((\w+)\) = (.*)$", tool(lab, node, "corosync-cmapctl", *words), re.M)
    return {key: (kind, value) for key, kind, value in found}


def findings(lab, node):
    """Lines of crm cluster health that are WRONG, and its exit code."""
    done = lab.exec(node, "crm", "cluster", "health")
    return re.findall(r"^WRONG +(.*)", done.stdout, re.M), done.returncode


def corosync_tools(suite, lab):
    with suite.step("corosync-cmapctl has the file's keys, the timers in use and the members"):
        found = keys(lab, "n2")
        for key, value in {"nodelist.local_node_pos": ("u32", "1"), "nodelist.node.2.name": ("str", "n3"),
                           "runtime.members.3.status": ("str", "joined"), "runtime.config.totem.token": ("u32", "3650"),
                           "totem.interface.1.mcastport": ("u16", "5406"), "runtime.votequorum.this_node_id": ("u32", "2"),
                           }.items():
            expect(found.get(key) == value, f"{key} is {found.get(key)}, not {value}")
        address = found["runtime.members.1.ip"][1]
        expect(f"r(0) ip({lab.address('n1', 0)}) r(1) ip({lab.address('n1', 1)}) " == address, address)
        expect(not any(key.startswith("stats.") for key in found), "counters among the settings")
    with suite.step("counters of every link grow"):
        def counted():
            return int(keys(lab, "n1", "-m", "stats")["stats.knet.node3.link1.rx_total_packets"][1])
        before = counted()
        wait_for(lambda: counted() > before, 3, "more packets received over link 1 of node 3")
        stats = keys(lab, "n1", "-m", "stats", "stats.knet.node2.link0")
        least, most = (int(stats[f"stats.knet.node2.link0.latency_{word}"][1]) for word in ("min", "max"))
        expect(0 < least <= most, f"latency from {least} to {most} us")
    with suite.step("a key is not set, and the answer says what to do instead"):
        refused = lab.exec("n1", "corosync-cmapctl", "-s", "totem.token", "u32", "5000")
        expect(refused.returncode == 1 and "crm cluster reload" in refused.stderr, refused.stderr)
    with suite.step("corosync-cfgtool and corosync-quorumtool tell links, peers and members"):
        expect(re.findall(r"status\t= (\S+)", tool(lab, "n2", "corosync-cfgtool", "-sb")) == ["3n3", "3n3"], "a link is not connected")
        expect(tool(lab, "n1", "corosync-cfgtool", "-a", "2") == f"{lab.address('n2', 0)} {lab.address('n2', 1)}\n", "addresses of node 2")
        listed = tool(lab, "n1", "corosync-quorumtool", "-lai")
        expect(f"3          1 {lab.address('n3', 0)}, {lab.address('n3', 1)}\n" in listed, listed)
        refused = lab.exec("n1", "corosync-quorumtool", "-e", "0")
        expect(refused.returncode == 1 and "from 1 to 65535" in refused.stderr, refused.stderr)
        refused = lab.exec("n1", "corosync-quorumtool", "-e", "2")
        expect(refused.returncode == 1 and "CS_ERR_INVALID_PARAM" in refused.stderr, f"-e 2 with three votes: {refused.stderr}")


def key_makers(suite, lab):
    made = lambda: os.path.getsize(lab.disk("n1", "/etc/corosync/made"))
    keygen = lambda name, *words, code=0: tool(lab, "n1", name, "-k", "/etc/corosync/made", *words, code=code)
    with suite.step("corosync-keygen counts bytes, takes them from a file, and replaces a key; systole-keygen counts bits"):
        keygen("corosync-keygen", "-l")
        expect(made() == 256, f"{made()} bytes")
        keygen("corosync-keygen", "-s", "1024", "-r", "/dev/urandom")
        expect(made() == 1024, f"{made()} bytes")
        keygen("corosync-keygen", "-s", "127", code=1)
        keygen("corosync-keygen", "-r", "/etc/hostname", code=1)  # Too short.
        keygen("systole-keygen", code=108)
        os.unlink(lab.disk("n1", "/etc/corosync/made"))
        keygen("systole-keygen", "-s", "1024")
        expect(made() == 128, f"{made()} bytes")


def ring_and_health(suite, lab):
    with suite.step("systole ring on a terminal that nobody knows says to use -1"):
        screen, terminal = pty.openpty()
        live = lab.spawn("n1", "env", "TERM=nosuch", "systole", "ring", stdin=terminal, stdout=terminal, stderr=subprocess.PIPE, text=True)
        said = live.communicate(timeout=20)[1]
        expect(live.returncode != 0 and "use -1" in said, said)
        os.close(screen)
        os.close(terminal)
    with suite.step("systole ring gives the same ring as text, XML and JSON"):
        expect("OPERATIONAL" in tool(lab, "n1", "systole", "ring", "-1"), "not operational")
        expect("<ring " in tool(lab, "n1", "systole", "ring", "--output-as=xml"), "no XML")
        ring = json.loads(tool(lab, "n1", "systole", "ring", "--output-as=json"))
        expect(len(ring["links"][0]["link"]) == 4, ring["links"])
        expect(all(link["up"] and link["latency_us"] > 0 for link in ring["links"][0]["link"]), ring["links"])
    with suite.step("status, health, the log and a report name the release of each member"):
        release = tool(lab, "n1", "systoled", "--version").split()[1]
        members = f"{release} on n1, n2, n3"
        expect(f"Releases:  {members}\n" in (said := tool(lab, "n1", "crm", "cluster", "status")), said)
        expect(re.search(rf"^ok +release +Systole {members}$", said := tool(lab, "n1", "crm", "cluster", "health", code=1), re.M), said)
        nodes = json.loads(tool(lab, "n1", "crm_mon", "-1", "--output-as=json"))["nodes"][0]["node"]
        expect([node["release"] for node in nodes] == [release] * 3, nodes)
        expect("release" not in (said := tool(lab, "n1", "crm_mon", "-1", "--output-as=xml")), said)
        expect(f"Node n3 runs Systole {release} (protocol level 6)" in lab.log("n1"), "the log does not name it")
        said = tool(lab, "n1", "sh", "-c", "crm report -S -d /tmp/report >/dev/null && cat /tmp/report/versions.txt")
        expect(f"Daemon: Systole {release}\nMembers: {members}\n" in said and f"Kernel: Linux {os.uname().release}" in said, said)
    with suite.step("crm cluster health finds nothing wrong but that there is no fencing"):
        wrong, code = findings(lab, "n1")
        expect(code == 1 and len(wrong) == 1 and wrong[0].startswith("fencing"), wrong)
    with suite.step("files with which this node would not start again are found before it is restarted"):
        def spoilt(name, content, said):
            path = lab.disk("n1", f"/etc/corosync/{name}")
            with open(path, "rb") as file:
                whole = file.read()
            os.chmod(path, 0o600)
            with open(path, "wb") as file:
                file.write(content(whole))
            os.chmod(path, 0o400 if name == "authkey" else 0o644)
            text = lab.exec("n1", "crm", "cluster", "health").stdout
            with open(path, "wb") as file:
                file.write(whole)
            expect(re.search(said, text, re.M), text)
        spoilt("corosync.conf", lambda whole: whole + b"nodelist {\n", r"^WRONG +files +this node would not start again: .*corosync.conf")
        spoilt("corosync.conf", lambda whole: whole + b"# Seen.\n", r"^note +files +corosync.conf on this node's disk differs")
        spoilt("authkey", lambda whole: whole[::-1], r"^WRONG +files +the key on this node's disk differs from the key in use")
        spoilt("authkey", lambda whole: whole[:50], r"^WRONG +files +this node would not start again: the cluster key .* is too short")
        expect(len(findings(lab, "n1")[0]) == 1, "the old files are back")
    with suite.step("a cut network is found, by link and node, and found to be mended"):
        lab.cut("n3", net=1)
        wait_for(lambda: [w for w in findings(lab, "n1")[0] if "link 1 to n3 (3) is down" in w], 5, "link 1 to n3 found down")
        expect(re.findall(r"status\t= (\S+)", tool(lab, "n1", "corosync-cfgtool", "-sb", code=1)) == ["n33", "n31"], "cfgtool -sb")
        lab.heal()
        wait_for(lambda: len(findings(lab, "n1")[0]) == 1, 12, "the link well again, its lost beats forgotten", last=lambda: findings(lab, "n1"))
    with suite.step("a lost node is found, and counted when it comes back"):
        lab.kill_daemon("n3")
        wait_for(lambda: [w for w in findings(lab, "n1")[0] if "n3 is lost" in w], 5, "n3 found lost")
        lab.start("n3")
        Cluster(lab).wait_online(*lab.names)
        expect(keys(lab, "n1", "-g", "runtime.members.3.join_count")["runtime.members.3.join_count"] == ("u32", "2"), "joins")
    with suite.step("a node that shut down cleanly is called stopped, not lost"):
        lab.stop("n3")
        wait_for(lambda: [w for w in findings(lab, "n1")[0] if "n3 is stopped" in w], 5, "n3 found stopped")
        lab.start("n3")
        Cluster(lab).wait_online(*lab.names)
    with suite.step("without quorum corosync-quorumtool ends with 2, and health says what is missing"):
        lab.kill_daemon("n2")
        lab.kill_daemon("n3")
        # n3 is killed again within seconds. Linux limits its ICMP errors, so n1 may have to wait for the token.
        wait_for(lambda: lab.exec("n1", "corosync-quorumtool", "-s").returncode == 2, 20, "no quorum")
        wrong, _ = findings(lab, "n1")
        expect([w for w in wrong if w.startswith("quorum   this partition has no quorum: it has 1 of 3 votes")], wrong)
    with suite.step("where the daemon does not run, each tool says so"):
        lab.kill_daemon("n1")
        for words in (["corosync-cmapctl"], ["corosync-quorumtool"], ["corosync-cfgtool", "-s"], ["systole", "ring", "-1"],
                      ["crm", "cluster", "health"]):
            done = lab.exec("n1", *words)
            expect(done.returncode not in (0, 2) and done.stderr, f"{words}: {done.returncode} {done.stdout}")


@own_ring("the figures")
def all_tools(suite):
    with suite.laboratory(3, nets=2) as lab:
        Cluster(lab).wait_online(*lab.names)
        lab.exec("n1", "crm", "configure", "property", "stonith-enabled=false", check=True)
        corosync_tools(suite, lab)
        key_makers(suite, lab)
        ring_and_health(suite, lab)


# Beside the script: what the node has of its own in every kind of lab.
SLOW = """#!/bin/sh
case $1 in
start) touch $0.on ;;
stop) test ! -e $0.on || sleep 12; rm -f $0.on ;;
status) test -e $0.on || exit 3 ;;
esac
"""


def slow_stop(suite):
    with suite.laboratory(1) as lab:
        lab.write("n1", "/etc/init.d/slow", SLOW, 0o755)
        cluster = Cluster(lab)
        cluster.wait_online("n1")
        cluster.load("n1", "property stonith-enabled=false", "primitive s lsb:slow op stop timeout=30s")
        cluster.wait_running("s")
        with suite.step("who stops a node hears every 10 s what it waits for"):
            done = lab.exec("n1", "corosync-cfgtool", "-H")
            expect(done.returncode == 0 and "waits for its resources to stop: s" in done.stderr, f"{done.returncode} {done.stderr}")


if __name__ == "__main__":
    main("ring-tools", all_tools, slow_stop)

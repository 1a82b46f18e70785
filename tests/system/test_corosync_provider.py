#!/usr/bin/env python3
"""The membership port's second implementation: sessions of the other tests, word for word, over
Debian's Corosync (corosync.conf: systole { provider: corosync }); and what is Corosync's there: its nodelist, which
changes while it runs, and its figures, which our tools print as its own do."""
import os
import re
import shutil
import signal
import time

from lab.client import COROSYNC
from lab.clusters.ring import reload
from lab.harness import FENCING, Cluster, expect, main, rewrite, wait_for
from lab.scenarios import bad_input, failover, incidents, reconfigured, two_nodes

os.environ["SYSTOLE_LAB_PROVIDER"] = "corosync"


def without_n4(text):
    return re.sub(r"  node \{[^}]*name: n4[^}]*\}\n", "", text)


def nodes_known(lab, node):
    """Names in the nodelist of the node's daemon."""
    return re.findall(r"^  \* (\w+) \(\d+\)", lab.exec(node, "systole", "ring", "-1").stdout, re.M)


def nodes_come_and_go(suite):
    with suite.laboratory(4, start=False) as lab:
        three = lab.names[:3]
        cluster = Cluster(lab)
        with open(lab.disk("n1", "/etc/corosync/corosync.conf"), encoding="utf-8") as file:
            whole = file.read()
        rewrite(lab, without_n4)
        for node in three:
            lab.start(node)
        cluster.wait_online(*three)
        with suite.step("a node that Corosync's own corosync-cfgtool -R adds is managed"):
            rewrite(lab, lambda _: whole)
            lab.exec("n1", "/usr/sbin/corosync-cfgtool", "-R", check=True)
            wait_for(lambda: all(nodes_known(lab, n) == lab.names for n in three), 10, "n4 in every node's list",
                     last=lambda: lab.exec("n2", "systole", "ring", "-1").stdout)
            lab.start("n4")
            cluster.wait_online(*lab.names)
        with suite.step("our corosync-cfgtool -R has Corosync take a stopped node out of its list, and the daemons follow"):
            lab.stop("n4")
            cluster.wait_online(*three)
            rewrite(lab, without_n4, three)
            done = reload(lab, "n2")
            expect(done.returncode == 0 and done.stdout == "Reloading corosync.conf...\nDone\n", done.stdout + done.stderr)
            wait_for(lambda: all(nodes_known(lab, n) == three for n in three), 10, "n4 in no list")
            left = lab.exec("n3", "/usr/sbin/corosync-cmapctl", "nodelist.").stdout
            expect("n1" in left and "n4" not in left, left)
        with suite.step("one that is taken out while it runs is cut off by Corosync, fenced, and known to be down"):
            cluster.load("n1", FENCING.format(nodes=" ".join(lab.names)))
            rewrite(lab, lambda _: whole)
            expect(reload(lab).returncode == 0, "the reload failed")
            lab.start("n4")
            cluster.wait_online(*lab.names)
            rewrite(lab, without_n4)
            reload(lab)
            down = lambda v: v.online == three and v.root.find("./nodes/node[@name='n4'][@unclean='false']") is not None
            cluster.wait("n1", down, 60, "n4 down, and clean")
            wait_for(lambda: all(nodes_known(lab, n) == three for n in three), 10, "n4 in no list")


# What differs between any two calls, and the view's id, which is the group's.
PASSING = re.compile(r"^(Date|Ring ID): .*$", re.M)
SAME = ("corosync-quorumtool -s", "corosync-quorumtool -p", "corosync-quorumtool -l", "corosync-quorumtool -lai",
        "corosync-cfgtool -s", "corosync-cfgtool -sb", "corosync-cfgtool -n", "corosync-cfgtool -a 2",
        "corosync-cmapctl totem.", "corosync-cmapctl nodelist.", "corosync-cmapctl runtime.votequorum",
        "corosync-cmapctl runtime.config.totem", "corosync-cmapctl -g totem.cluster_name", "corosync-cmapctl -g nix")


def figures(suite):
    options = {"quorum.last_man_standing": "1", "quorum.wait_for_all": "1", "quorum.auto_tie_breaker": "1"}
    with suite.laboratory(3, nets=2, options=options) as lab:
        Cluster(lab).wait_online(*lab.names)

        def outputs(line):
            words = line.split()
            both = [lab.exec("n1", *words), lab.exec("n1", "/usr/sbin/" + words[0], *words[1:])]
            return [(done.returncode, PASSING.sub("", done.stdout)) for done in both]

        for line in SAME:
            with suite.step(f"{line} prints what Corosync's prints"):
                wait_for(lambda: len(set(outputs(line))) == 1, 5, "the same output",  # pylint: disable=cell-var-from-loop
                         last=lambda: "\n".join(map(str, outputs(line))))  # pylint: disable=cell-var-from-loop
        with suite.step("the same counters are there, and systole ring invents none"):
            names = [set(re.findall(r"^\S+", text, re.M)) for _, text in outputs("corosync-cmapctl -m stats stats.knet.")]
            expect(names[0] and names[0] == names[1], f"{names[0] ^ names[1]}")
            text = lab.exec("n1", "systole", "ring", "-1").stdout
            expect("timeout 3650 ms" in text and "Loop:" not in text and "Key:" not in text, text)
        with suite.step("a Corosync that is dead is what crm cluster health names"):
            lab.exec("n1", "sh", "-c", "kill -9 $(cat /run/corosync.pid)", check=True)
            health = lambda: lab.exec("n1", "crm", "cluster", "health").stdout
            wait_for(lambda: "Corosync, the membership provider, is not running" in health(), 10, "that Corosync is dead", last=health)
            expect("GATHER" not in health(), health())
            expect("lost quorum: the membership no longer confirms its votes" in lab.log("n1"), lab.log("n1")[-500:])


def waiting_ended(suite):
    with suite.laboratory(3, options={"quorum.wait_for_all": "1"}, start=False) as lab:
        cluster = Cluster(lab)
        status = lambda: lab.exec("n1", "corosync-quorumtool", "-s").stdout
        waits = lambda: "= 1" in lab.exec("n1", "corosync-cmapctl", "-g", "runtime.votequorum.wait_for_all_status").stdout
        unblock = lambda: lab.exec("n1", "corosync-cmapctl", "-s", "quorum.cancel_wait_for_all", "u8", "1")
        with suite.step("one of three nodes that ends the waiting for all gets no quorum by it"):
            lab.start("n1")
            wait_for(waits, 20, "n1 waiting for the others", last=status)
            done = unblock()
            expect(done.returncode == 0 and not done.stdout + done.stderr, done.stdout + done.stderr)
            time.sleep(1)
            expect("Quorate:          No" in status() and waits(), status())
            expect("root asked to cancel wait_for_all" in lab.log("n1"), lab.log("n1")[-2000:])
        with suite.step("two do, when they end it"):
            lab.start("n2")
            wait_for(lambda: "Total votes:      2" in status(), 20, "two nodes together", last=status)
            expect("Quorate:          No" in status() and waits(), status())
            expect(unblock().returncode == 0, "refused")
            wait_for(lambda: "Quorate:          Yes" in status() and not waits(), 5, "quorum of two nodes", last=status)
            cluster.wait("n2", lambda v: v.quorate, 5, "quorum, as n2 sees it")


def waiting_ended_in_our_ring(suite):
    os.environ["SYSTOLE_LAB_PROVIDER"] = "ring"
    try:
        waiting_ended(suite)
    finally:
        os.environ["SYSTOLE_LAB_PROVIDER"] = "corosync"


def lone_changes(suite):
    """n2's daemon stands still while n1 leaves, so its next view no longer has the vote of n1's Corosync."""
    with suite.laboratory(2, two_node=True, token=1000) as lab:
        cluster = Cluster(lab)

        def mark(node, *words):
            return lab.exec(node, "crm_attribute", "-n", "mark", *words, check=True).stdout.strip()

        with suite.step("a change after the other of two nodes has shut down outranks several that were made without quorum"):
            cluster.wait_online(*lab.names)
            cluster.load("n1", "property shutdown-escalation=500ms")
            cluster.idle("n1")
            lab.ask("signal", node="n2", number=int(signal.SIGSTOP))
            lab.stop("n1")
            wait_for(lambda: "Total votes:      1" in lab.exec("n2", "/usr/sbin/corosync-quorumtool", "-s").stdout, 20,
                     "a ring without n1")
            lab.ask("signal", node="n2", number=int(signal.SIGCONT))
            cluster.wait("n2", lambda v: v.online == ["n2"] and v.quorate, 20, "n2 alone")
            mark("n2", "-v", "with quorum")
            lab.stop("n2")
            lab.start("n1")
            wait_for(lambda: lab.exec("n1", "crm_attribute", "-n", "mark", "-v", "without").returncode == 0, 30, "a change on n1")
            for value in ("still without", "and again"):
                mark("n1", "-v", value)
            lab.start("n2")
            cluster.wait_online(*lab.names)
            values = [mark(node, "-G", "-q") for node in lab.names]
            expect(values == ["with quorum"] * 2, f"the nodes have {values}")


def few_daemons(suite):
    """A daemon that is killed leaves its Corosync running, and so its vote."""
    with suite.laboratory(3, token=1000) as lab:
        cluster = Cluster(lab)

        def mark(node, *words):
            return lab.exec(node, "crm_attribute", "-n", "mark", *words, check=True).stdout.strip()

        with suite.step("a majority's change outranks later ones of a lone daemon that had quorum without it"):
            cluster.wait_online(*lab.names)
            lab.kill_daemon("n2")
            cluster.wait("n1", lambda v: "n2" not in v.online, 20, "a view without n2")
            mark("n1", "-v", "majority")
            for node in ("n1", "n3"):
                lab.kill_daemon(node)
            lab.start("n2")
            cluster.wait("n2", lambda v: v.online == ["n2"] and v.quorate, 30, "n2 alone with quorum")
            for value in ("alone", "still alone", "and again"):
                mark("n2", "-v", value)
            for node in ("n1", "n3"):
                lab.start(node)
            cluster.wait_online(*lab.names, seconds=60)
            values = [mark(node, "-G", "-q") for node in lab.names]
            expect(values == ["majority"] * 3, f"the nodes have {values}")
            wait_for(lambda: "root@n2" in cluster.crm("n1", "history", "dropped", check=False).stdout, 10, "n2's dropped changes")


def a_daemon_hangs(suite):
    """The daemon stands still, and its Corosync keeps it in the group."""
    with suite.laboratory(3, token=1000) as lab:
        cluster = Cluster(lab)
        cluster.wait_online(*lab.names)
        with suite.step("n2's daemon hangs: the others go on, and n3, which restarts, has a view and quorum with n1"):
            lab.ask("signal", node="n2", number=int(signal.SIGSTOP))
            cluster.wait("n1", lambda v: "n2" not in v.online, 20, "a view without n2")
            lab.kill_daemon("n3")
            wait_for(lambda: lab.ask("daemon", node="n3")["daemon"] is None, 5, "the daemon's end")
            lab.start("n3")
            for node in ("n1", "n3"):
                cluster.wait(node, lambda v: v.quorate and {"n1", "n3"} <= set(v.online), 20, "n1 and n3 online with quorum")
        with suite.step("it goes on: it joins anew, and hears what the others say"):
            lab.ask("signal", node="n2", number=int(signal.SIGCONT))
            cluster.wait_online(*lab.names)
            cluster.crm("n1", "node", "attribute", "n1", "set", "heard", "yes")
            wait_for(lambda: "yes" in cluster.crm("n2", "node", "attribute", "n1", "show", "heard", check=False).stdout, 10,
                     "what n1 said, on n2")


def corosync_hangs(suite):
    """Corosync stands still and is not dead: who waits for it cannot hear that quorum is gone."""
    with suite.laboratory(3, token=1000) as lab:
        cluster = Cluster(lab)
        cluster.wait_online(*lab.names)
        engine = lab.exec("n1", "pidof", "corosync", check=True).stdout.strip()
        with suite.step("n1's Corosync hangs: its daemon says that it has no quorum"):
            lab.exec("n1", "kill", "-STOP", engine, check=True)
            wait_for(lambda: "partition has lost quorum" in lab.log("n1").partition("The membership thread has not responded")[2], 12,
                     "a word of the log", last=lambda: lab.log("n1")[-500:])
            expect("lost quorum: the membership no longer confirms its votes" in lab.log("n1"), lab.log("n1")[-500:])
        with suite.step("it goes on in time: quorum is back, with all nodes"):
            lab.exec("n1", "kill", "-CONT", engine, check=True)
            wait_for(lambda: "Quorate:          Yes" in lab.exec("n1", "corosync-quorumtool", "-s").stdout, 40, "quorum again")
            cluster.wait_online(*lab.names)
        with suite.step("it is silent for 20 s, as in a long synchronisation: the daemon stays, fails health, and rejoins"):
            daemon = lab.ask("daemon", node="n1")["daemon"]
            lab.exec("n1", "sh", "-c", """setsid corosync-quorumtool -m >/run/quorum 2>&1 &
                setsid corosync-cmapctl -m stats -t stats.srp.orf_token_rx >/run/keys 2>&1 &
                until test -s /run/quorum -a -s /run/keys; do sleep 0.1; done""", check=True)
            lab.exec("n1", "kill", "-STOP", engine, check=True)
            time.sleep(20)
            health = lab.exec("n1", "crm", "cluster", "health")
            expect(health.returncode != 0 and re.search(r"^WRONG +ring.*Corosync", health.stdout, re.M), health)
            expect("to members are up" not in health.stdout, health)
            for command in ("corosync-cmapctl", "corosync-cfgtool -s", "corosync-quorumtool", "systole ring -1",
                            "crm cluster status"):
                done = lab.exec("n1", *command.split())
                expect(done.returncode != 0 and "does not answer" in done.stderr, done)
            lab.exec("n1", "kill", "-CONT", engine, check=True)
            wait_for(lambda: "Quorate:          Yes" in lab.exec("n1", "corosync-quorumtool", "-s").stdout, 40, "quorum again")
            cluster.wait_online(*lab.names)
            expect(lab.ask("daemon", node="n1")["daemon"] == daemon, lab.log("n1")[-1000:])
            lab.exec("n1", "corosync-cmapctl", "-g", "totem.cluster_name", check=True)
        with suite.step("the tools that watch have outlasted the silence"):
            wait_for(lambda: "Quorate:          Yes" in lab.exec("n1", "cat", "/run/quorum").stdout.partition("does not answer")[2],
                     10, "quorum after the silence")
            keys = lab.exec("n1", "cat", "/run/keys").stdout
            expect("delete>" not in keys, keys)
            wait_for(lambda: lab.exec("n1", "cat", "/run/keys").stdout != keys, 10, "a further change of the key")
        with suite.step("it hangs for good: the others fence n1, and take its resource over"):
            cluster.load("n2", FENCING.format(nodes=" ".join(lab.names)), "primitive app ocf:pacemaker:Dummy",
                         "location there app 100: n1", "location next app 50: n2", "property stonith-action=off")
            cluster.wait_running("app", "n1", asking="n2")
            lab.exec("n1", "kill", "-STOP", engine, check=True)
            cluster.wait_running("app", "n2", asking="n2", seconds=60)
            expect([event["node"] for event in lab.events() if event["what"] == "off"] == ["n1"], lab.events())


def every_corosync_is_silent(suite):
    """A long synchronisation makes Corosync silent on all members at once."""
    with suite.laboratory(3, token=3000) as lab:
        cluster = Cluster(lab)
        cluster.wait_online(*lab.names)
        cluster.load("n1", FENCING.format(nodes=" ".join(lab.names)), "primitive app ocf:pacemaker:Dummy op monitor interval=2s",
                     "location there app 100: n2")
        cluster.wait_running("app", "n2")
        engines = {node: lab.exec(node, "pidof", "corosync", check=True).stdout.strip() for node in lab.names}

        def holders():
            return [n for n in lab.names if lab.exec(n, "test", "-e", "/run/resource-agents/Dummy-app.state").returncode == 0]

        with suite.step("every Corosync is silent for 20 s: all nodes give up quorum, and the resource keeps running"):
            for node, engine in engines.items():
                lab.exec(node, "kill", "-STOP", engine, check=True)
            time.sleep(20)
            for node in lab.names:
                expect("this node gives up quorum" in lab.log(node), lab.log(node)[-1000:])
            expect(holders() == ["n2"], holders())
        with suite.step("they answer again: the resource is left alone, and no node is fenced"):
            for node, engine in engines.items():
                lab.exec(node, "kill", "-CONT", engine, check=True)
            wait_for(lambda: all("This partition has quorum" in log or "(with quorum)" in log for log in
                                 (lab.log(node).partition("gives up quorum")[2] for node in lab.names)), 40, "quorum on all nodes")
            cluster.wait_online(*lab.names)
            cluster.idle("n1")
            expect(holders() == ["n2"] and "stop of app on n2" not in lab.log("n2"), lab.log("n2")[-1000:])
            expect(not lab.events(), lab.events())


def the_first_corosync_wakes(suite):
    with suite.laboratory(3, token=3000) as lab:
        cluster = Cluster(lab)
        cluster.wait_online(*lab.names)
        cluster.load("n1", FENCING.format(nodes=" ".join(lab.names)).replace("params ", "params pcmk_delay_base=60s "),
                     "primitive app ocf:pacemaker:Dummy", "location there app 100: n2")
        cluster.wait_running("app", "n2")
        with suite.step("n1's Corosync wakes before n1 is fenced, and n1 is the DC again: n2 keeps its resource"):
            signal_corosync(lab, "n1", "STOP")
            cluster.wait("n2", lambda v: "n1" not in v.online, 40, "a view without n1")
            wait_for(lambda: "this node gives up quorum" in lab.log("n1"), 40, "n1's doubt")
            signal_corosync(lab, "n1", "CONT")
            cluster.wait("n2", lambda v: v.online == lab.names and v.quorate, 60, "all nodes, with quorum")
            cluster.idle("n1")
            expect("stop of app" not in lab.log("n2"), "n2 has stopped its resource")
            expect(not lab.events(), lab.events())


def silence_without_fencing(suite):
    with suite.laboratory(3, token=3000) as lab:
        cluster = Cluster(lab)
        cluster.wait_online(*lab.names)
        cluster.load("n1", "property stonith-enabled=false", "primitive app ocf:pacemaker:Dummy", "location there app 100: n2",
                     "primitive own ocf:pacemaker:Dummy", "location here own 100: n1")
        cluster.wait_running("app", "n2")
        cluster.wait_running("own", "n1")
        with suite.step("n1's Corosync hangs, and there is no fencing: n1 stops its resource"):
            signal_corosync(lab, "n1", "STOP")
            cluster.wait("n2", lambda v: "n1" not in v.online, 40, "a view without n1")
            wait_for(lambda: "stop of own on n1: rc 0" in lab.log("n1"), 40, "the stop", last=lambda: lab.log("n1")[-1000:])
        with suite.step("it wakes, and n1 is the DC again: n2, which never lost quorum, keeps its resource"):
            signal_corosync(lab, "n1", "CONT")
            wait_for(lambda: lab.log("n1").count("start of own on n1: rc 0") == 2, 60, "the resource's return")
            cluster.idle("n1")
            expect("stop of app" not in lab.log("n2"), lab.log("n1")[-3000:])


# Its stop waits while /run/hold-NAME exists. Like real agents, it changes its promotion score when it is demoted.
RECORDER = """#!/bin/sh
state=/run/state-$OCF_RESOURCE_INSTANCE
case $1 in
  meta-data) echo '<resource-agent name="Recorder"><parameters/><actions/></resource-agent>'; exit ;;
  monitor) exit "$(cat "$state" 2>/dev/null || echo 7)" ;;
esac
echo "$OCF_RESOURCE_INSTANCE $1" >>/run/calls
case $1 in
  start|demote) echo 0 >"$state"; [ -z "$OCF_RESKEY_CRM_meta_clone_max" ] || crm_attribute -p -v 10 ;;
  promote) echo 8 >"$state" ;;
  stop) while [ -e "/run/hold-$OCF_RESOURCE_INSTANCE" ]; do sleep 0.1; done; rm -f "$state" ;;
esac
"""
STACK_DOWN = ["db stop", "fs stop", "address stop", "disk demote", "disk stop"]
STACK_UP = ["disk start", "disk promote", "address start", "fs start", "db start"]


def signal_corosync(lab, node, name):
    lab.exec(node, "sh", "-c", f"kill -{name} $(cat /run/corosync.pid)", check=True)


def start_corosync(lab, node):
    lab.exec(node, "sh", "-c", f"setsid --fork {' '.join(COROSYNC)} >>/var/log/corosync.log 2>&1", check=True)


def take_calls(lab, expected):
    """Waits until the agents on n1 have had exactly these calls since the last time."""
    def calls():
        return lab.exec("n1", "cat", "/run/calls").stdout.splitlines()

    wait_for(lambda: calls() == expected, 60, f"the calls {expected}", last=calls)
    lab.exec("n1", "rm", "-f", "/run/calls", check=True)


def start_stack(lab):
    """A group on a promoted disk, which can run only on n1."""
    cluster = Cluster(lab)
    cluster.wait_online(*lab.names)
    for node in lab.names:
        lab.exec(node, "install", "-D", "/dev/stdin", "/usr/lib/ocf/resource.d/local/Recorder", input=RECORDER, check=True)
    cluster.load("n1", "property stonith-enabled=false", "op_defaults timeout=120s",
                 *(f"primitive {name} ocf:local:Recorder" for name in ("disk", "address", "fs", "db")),
                 "clone disks disk meta promotable=true", "group service address fs db",
                 "location only disks rule -inf: #uname ne n1",
                 "colocation together inf: service disks:Promoted", "order disk-first Mandatory: disks:promote service:start")
    take_calls(lab, STACK_UP)
    cluster.idle("n1")
    return cluster


def corosync_dies(suite):
    with suite.laboratory(3, token=3000) as lab:
        start_stack(lab)
        with suite.step("n1's Corosync is killed: n1 applies no-quorum-policy, in order and with a demotion"):
            signal_corosync(lab, "n1", "KILL")
            take_calls(lab, STACK_DOWN)
            expect("Could not demote" not in lab.log("n1"), lab.log("n1")[-2000:])
        with suite.step("Corosync is back: the cluster knows of the stops, and starts the resources again"):
            start_corosync(lab, "n1")
            take_calls(lab, STACK_UP)


def a_lone_corosync_dies(suite):
    """The members stay the same, so no new view tells the daemon of it."""
    with suite.laboratory(1) as lab:
        cluster = start_stack(lab)
        with suite.step("Corosync is back in the middle of the stops: nothing is started on top of the one that is under way"):
            lab.exec("n1", "touch", "/run/hold-fs", check=True)
            signal_corosync(lab, "n1", "KILL")
            take_calls(lab, STACK_DOWN[:2])
            known = len(lab.log("n1"))
            start_corosync(lab, "n1")
            wait_for(lambda: "fs_stop_0 on n1" in lab.log("n1")[known:], 30, "a DC that waits for the stop")
            take_calls(lab, [])
            lab.exec("n1", "rm", "/run/hold-fs", check=True)
            take_calls(lab, STACK_UP[-2:])
        with suite.step("with no-quorum-policy=freeze the resources run on, and a stop of the daemon ends them in order"):
            cluster.load("n1", "property no-quorum-policy=freeze")
            cluster.idle("n1")
            signal_corosync(lab, "n1", "KILL")
            wait_for(lambda: "has applied no-quorum-policy" in lab.log("n1"), 30, "the policy")
            take_calls(lab, [])
            expect(lab.stop("n1") == 0, lab.log("n1")[-2000:])
            take_calls(lab, STACK_DOWN)


def corosync_has_another_file(suite):
    """As after Debian has started it with its sample file."""
    with suite.laboratory(3, start=False) as lab:
        with open(lab.disk("n1", "/etc/corosync/corosync.conf"), encoding="utf-8") as file:
            whole = file.read()
        rewrite(lab, lambda text: re.sub(r"  node \{[^}]*name: n[23][^}]*\}\n", "", text))
        lab.start("n1")
        Cluster(lab).wait_online("n1")
        with suite.step("a daemon of three nodes takes no quorum from a Corosync that knows only one"):
            lab.kill_daemon("n1")  # Its Corosync goes on.
            wait_for(lambda: lab.ask("daemon", node="n1")["daemon"] is None, 5, "the daemon's end")
            rewrite(lab, lambda _: whole)
            lab.start("n1")
            wait_for(lambda: "runs with fewer nodes" in lab.log("n1"), 10, "a refusal", last=lambda: lab.log("n1")[-1000:])
            expect(not Cluster(lab).view("n1").quorate, "it has quorum")


def corosync_starts_slowly(suite):
    """It reads its key after uidgid.d. The key is a FIFO, which the shell can open only once Corosync has got that far."""
    sentence = "a Corosync that is slow to start admits a daemon that starts for the first time"
    if os.geteuid() != 0:
        return suite.skip(sentence, "without root, the daemon keeps its user and needs no admission")
    with suite.laboratory(1, start=False) as lab:
        with suite.step(sentence):
            lab.exec("n1", "sh", "-ec", f"""cd /etc/corosync; mkfifo /run/key
                sed '/^totem/a keyfile: /run/key' corosync.conf >slow.conf
                setsid --fork {' '.join(COROSYNC)} -c $PWD/slow.conf >/var/log/corosync.log 2>&1
                exec 3>/run/key
                setsid --fork systoled >/var/log/systole.log 2>&1 3>&-
                until grep -q 'for Corosync' /var/log/systole.log; do sleep 0.1; done
                sleep 3; cat authkey >&3""", check=True)
            Cluster(lab).wait_online("n1")


def corosync_is_asked_to_end(suite):
    with suite.laboratory(2, two_node=True, token=1000, start=False) as lab:
        lab.start("n1")
        # The lab would end a Corosync that it has started as soon as the daemon ends.
        lab.exec("n2", "sh", "-ec", f"""setsid --fork {' '.join(COROSYNC)} >/var/log/corosync.log 2>&1
            setsid --fork systoled >/var/log/systole.log 2>&1""", check=True)
        cluster = Cluster(lab)
        cluster.wait_online(*lab.names)

        def is_refused(node, *options):
            """The tool exits with 0 either way."""
            done = lab.exec(node, "/usr/sbin/corosync-cfgtool", "-H", *options)
            return "Could not shutdown" in done.stdout + done.stderr

        def wait_for_its_end(node):
            wait_for(lambda: lab.exec(node, "/usr/sbin/corosync-cfgtool", "-s").returncode != 0, 20, "Corosync's end")

        with suite.step("the daemon refuses Corosync's corosync-cfgtool -H each time, and its node stays a member"):
            expect(is_refused("n2") and is_refused("n2"), "it was not refused")
            wait_for(lambda: lab.log("n2").count("Refused to let Corosync shut down") == 2, 10, "both refusals in the log")
            expect(cluster.view("n1").online == lab.names, cluster.text("n1"))
        with suite.step("after crm cluster stop, Corosync ends when it is asked"):
            cluster.crm("n2", "cluster", "stop")
            expect(not is_refused("n2"), "it was refused")
            wait_for_its_end("n2")
            wait_for(lambda: "shut down by sysadmin" in lab.exec("n2", "cat", "/var/log/corosync.log").stdout, 10,
                     "the request in Corosync's log")
        with suite.step("with --force, as in its systemd unit, it ends under a running daemon"):
            expect(not is_refused("n1", "--force"), "it was refused")
            wait_for_its_end("n1")
            expect("Refused to let" not in lab.log("n1"), lab.log("n1")[-1000:])


def libraries(suite):
    with suite.laboratory(1, start=False) as lab:
        with suite.step("the daemon is not linked to Corosync's libraries, and names one that it cannot load"):
            linked = lab.exec("n1", "sh", "-c", "ldd $(command -v systoled)", check=True).stdout
            expect("libc.so" in linked and not re.search("libcpg|libcmap|libcfg|quorum|libqb", linked), linked)
            done = lab.exec("n1", "sh", "-c", "cd /tmp; touch libcpg.so.4; LD_LIBRARY_PATH=/tmp timeout 20 systoled")
            expect(done.returncode == 78 and "libcpg.so.4" in done.stdout + done.stderr, f"{done.returncode} {done.stderr}")


def absent(suite):
    suite.skip("the sessions over Corosync", "the package corosync is not installed")


if __name__ == "__main__":
    SCENARIOS = (two_nodes.session, failover.deaths, failover.daemon_killed, failover.device_fails,
                 reconfigured.while_it_runs, reconfigured.while_the_daemon_is_away, bad_input.people, bad_input.agents,
                 bad_input.full_disk, incidents.death_match, nodes_come_and_go, figures,
                 waiting_ended, waiting_ended_in_our_ring, lone_changes, few_daemons, a_daemon_hangs, corosync_hangs,
                 every_corosync_is_silent, the_first_corosync_wakes, silence_without_fencing, corosync_dies,
                 a_lone_corosync_dies, corosync_has_another_file, corosync_starts_slowly, corosync_is_asked_to_end, libraries)
    main("over-corosync", *(SCENARIOS if shutil.which("corosync", path="/usr/sbin:/usr/bin") else (absent,)))

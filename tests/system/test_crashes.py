#!/usr/bin/env python3
"""Daemons that crash during a resource action, or again and again, beside a service that outlives its agent."""
import time

from lab.harness import FENCING, Cluster, expect, main, switched_off, wait_for

# Like a database. It leaves its agent's process group, and answers only after its recovery. When it is told to stop, it
# stops answering at once and goes on writing. Each copy notes its beginning and its end in a file that all nodes share.
DATABASE = r"""#!/bin/sh
log=/run/lab/db.log
case $1 in
  start)
    setsid sh -c 'trap "rm -f /run/db.up; sleep $2; echo end $(uname -n) >>$3; exit" TERM
      echo begin $(uname -n) >>$3; sleep $1 & wait; touch /run/db.up; while :; do sleep 1 & wait; done' \
      dbd RECOVERY FLUSH $log </dev/null >/dev/null 2>&1 &
    echo $! >/run/db.pid
    until [ -e /run/db.up ]; do sleep 0.1; done ;;
  stop)
    pid=$(cat /run/db.pid) || exit 0
    [ -e /run/db.told ] || { touch /run/db.told; kill $pid; }
    while [ -e /proc/$pid/cwd ]; do sleep 0.1; done
    rm -f /run/db.pid /run/db.told ;;
  status) [ -e /run/db.up ] || exit 3 ;;
esac
"""
# It needs longer than the daemon's restart.
SLOW_FENCING = ('primitive fencing stonith:fence_test params command="/run/lab/power %a %n" pcmk_host_list="n1 n2 n3" '
                'pcmk_delay_base=3s')
SERVICE = ("primitive db lsb:db op monitor interval=10s op start timeout=60s op stop timeout=60s", "location home db 100: n1")


def install(lab, recovery=0, flush=0):
    for node in lab.names:
        lab.write(node, "/etc/init.d/db", DATABASE.replace("RECOVERY", str(recovery)).replace("FLUSH", str(flush)), 0o755)
    cluster = Cluster(lab)
    cluster.wait_online(*lab.names, seconds=60)
    return cluster


def copies(lab):
    return lab.exec("n2", "cat", "/run/lab/db.log").stdout.splitlines()


def has(lab, node, path):
    return lab.exec(node, "test", "-e", path).returncode == 0


def crash(lab, node):
    lab.kill_daemon(node)
    time.sleep(1)  # RestartSec
    lab.start(node)


def during_a_start(suite):
    with suite.laboratory(3, token=2000) as lab:
        cluster = install(lab, recovery=4)
        with suite.step("a daemon that crashed during a start stays out of the cluster, and tells its tools why"):
            cluster.load("n2", SLOW_FENCING, *SERVICE)
            wait_for(lambda: copies(lab), 20, "the start on n1")
            cluster.crm("n2", "node", "standby", "n1")
            crash(lab, "n1")
            wait_for(lambda: "crashed before the start of db" in cluster.text("n1"), 2, "the reason",
                     last=lambda: cluster.text("n1"))
            stop = cluster.crm("n1", "cluster", "stop", check=False)
            expect(stop.returncode != 0 and "stays out of the cluster" in stop.stderr, stop.stdout + stop.stderr)
        with suite.step("its node is fenced once, and only then does the service start elsewhere"):
            wait_for(lambda: len(copies(lab)) > 1, 20, "a second start")
            expect(switched_off(lab) == ["n1"], f"switched off: {switched_off(lab)}")
            cluster.wait_online(*lab.names)
            expect(switched_off(lab) == ["n1"], f"switched off: {switched_off(lab)}")


def during_a_stop_without_fencing(suite):
    with suite.laboratory(2, token=2000, two_node=True) as lab:
        cluster = install(lab, flush=4)

        def health():
            return cluster.crm("n2", "cluster", "health", check=False).stdout

        with suite.step("without fencing, a stop that was interrupted is repeated before the service starts elsewhere"):
            cluster.load("n2", "property stonith-enabled=false", *SERVICE)
            cluster.wait_running("db", "n1")
            cluster.crm("n2", "node", "standby", "n1")
            wait_for(lambda: has(lab, "n1", "/run/db.told"), 20, "the stop on n1")
            crash(lab, "n1")
            cluster.wait_running("db", "n2")
            expect(copies(lab) == ["begin n1", "end n1", "begin n2"], copies(lab))
            expect("db stop on n1 was interrupted (the daemon ended before the stop had succeeded" in cluster.text("n2"),
                   cluster.text("n2"))
        with suite.step("the health check fails for a crash loop that nothing ends, and passes it after an orderly restart"):
            for _ in range(2):
                crash(lab, "n1")
                cluster.wait_online(*lab.names)
            wait_for(lambda: "WRONG  nodes    the daemon of n1 is in a crash loop" in health(), 10, "the finding", last=health)
            lab.stop("n1")
            lab.start("n1")
            cluster.wait_online(*lab.names)
            expect("crash loop" not in health(), health())
            expect(copies(lab) == ["begin n1", "end n1", "begin n2"], copies(lab))


def cleanup_during_the_repeated_stop(suite):
    with suite.laboratory(2, token=2000, two_node=True) as lab:
        cluster = install(lab, flush=6)
        with suite.step("a cleanup during the stop that follows a crash does not keep the service down"):
            cluster.load("n2", "property stonith-enabled=false", *SERVICE)
            cluster.wait_running("db", "n1")
            cluster.crm("n2", "node", "standby", "n1")
            wait_for(lambda: has(lab, "n1", "/run/db.told"), 20, "the stop on n1")
            stops = sum(lab.log(node).count("info: db_stop_0 on n1") for node in lab.names)
            crash(lab, "n1")
            wait_for(lambda: sum(lab.log(node).count("info: db_stop_0 on n1") for node in lab.names) > stops, 20, "a second stop")
            lab.exec("n2", "crm_resource", "--cleanup", check=True)
            cluster.wait_running("db", "n2", seconds=40, asking="n2")
            expect(copies(lab) == ["begin n1", "end n1", "begin n2"], copies(lab))


def with_turns(suite):
    with suite.laboratory(2, token=10000, two_node=True) as lab:  # A node that stands still for a quarter of that skips a turn.
        cluster = install(lab)
        with suite.step("the first of two nodes that take turns fences a crashed daemon at once, and announces no wait"):
            cluster.load("n1", FENCING.format(nodes="n1 n2"), "property stonith-head-start=turns", *SERVICE)
            cluster.wait_running("db", "n1")
            cluster.idle("n1")
            before = len(lab.log("n1"))
            lab.kill_daemon("n2")
            wait_for(lambda: switched_off(lab) == ["n2"], 60, "the fencing of n2")
            log = lab.log("n1")[before:]
            expect("Not waiting for the daemon of n2" in log and "Delaying" not in log, log)


def fenced_from_storage(suite):
    with suite.laboratory(3, token=2000) as lab:
        cluster = install(lab)
        with suite.step("a node that was fenced from its storage meanwhile stops its services, and is not unfenced"):
            for node in lab.names:
                lab.write(node, "/srv/fabric", '#!/bin/sh\necho "$1 $2" >>/run/lab/db.log\n', 0o755)
            cluster.load("n2", 'primitive fabric stonith:fence_test params command="/srv/fabric %a %n" '
                         'pcmk_host_list="n1 n2 n3" meta provides=unfencing', "property stonith-action=off", *SERVICE)
            cluster.wait_running("db", "n1")
            cluster.idle("n2")
            lab.kill_daemon("n1")
            cluster.wait_running("db", "n2", "n3", seconds=30, asking="n2")
            before = len(copies(lab))
            lab.start("n1")
            wait_for(lambda: not lab.status()["daemons"].get("n1"), 30, "the end of the daemon on n1", last=lambda: lab.log("n1"))
            since = copies(lab)[before:]
            expect("end n1" in since and "on n1" not in since, since)
        with suite.step("it joins when its daemon is started again"):
            lab.start("n1")
            cluster.wait_online(*lab.names)
            wait_for(lambda: "on n1" in copies(lab)[before:], 20, "the unfencing of n1")
        with suite.step("a node whose first daemon was only paused is not unfenced either"):
            cluster.crm("n2", "resource", "move", "db", "n3", "force")
            cluster.wait_running("db", "n3")
            cluster.idle("n2")
            lab.freeze("n3")
            wait_for(lambda: "off n3" in copies(lab)[before:] and "begin" in copies(lab)[-1], 30, "the start elsewhere")
            before = len(copies(lab))
            lab.thaw("n3")
            wait_for(lambda: not lab.status()["daemons"].get("n3"), 30, "the end of the daemon on n3", last=lambda: lab.log("n3"))
            since = copies(lab)[before:]
            expect("end n3" in since and "on n3" not in since, since)


def fenced_from_storage_while_alone(suite):
    with suite.laboratory(3, token=1000) as lab:
        cluster = install(lab)
        with suite.step("nor is a node unfenced whose new daemon has meanwhile been a cluster of its own"):
            for node in lab.names:
                lab.write(node, "/srv/fabric", '#!/bin/sh\necho "$1 $2" >>/run/lab/db.log\n', 0o755)
            cluster.load("n2", 'primitive fabric stonith:fence_test params command="/srv/fabric %a %n" '
                         'pcmk_host_list="n1 n2 n3" meta provides=unfencing',
                         "property stonith-action=off no-quorum-policy=freeze dc-deadtime=1s", *SERVICE)
            cluster.wait_running("db", "n1")
            cluster.idle("n2")
            lab.cut("n1")
            crash(lab, "n1")
            cluster.wait_running("db", "n2", "n3", seconds=30, asking="n2")
            wait_for(lambda: "Started n1" in cluster.text("n1"), 20, "the probe on n1", last=lambda: cluster.text("n1"))
            before = len(copies(lab))
            lab.heal()
            wait_for(lambda: not lab.status()["daemons"].get("n1"), 30, "the end of the daemon on n1", last=lambda: lab.log("n1"))
            since = copies(lab)[before:]
            expect("end n1" in since and "on n1" not in since, since)


def loop_over_corosync(suite):
    with suite.laboratory(3, token=2000, provider="corosync") as lab:
        cluster = install(lab)
        with suite.step("over Corosync, two crashes of an idle daemon cost nothing, and the third gets its node fenced"):
            cluster.load("n2", SLOW_FENCING, *SERVICE)
            cluster.wait_running("db", "n1")
            # Without n3 the quorum needs the vote of n1, which Corosync keeps while the daemon is away.
            cluster.crm("n3", "cluster", "stop")
            lab.kill("n3")
            for _ in range(2):
                cluster.idle("n2")
                crash(lab, "n1")
                cluster.wait_online("n1", "n2")
            cluster.idle("n2")
            expect(not switched_off(lab) and copies(lab) == ["begin n1"], f"{switched_off(lab)} {copies(lab)}")
            crash(lab, "n1")
            wait_for(lambda: len(copies(lab)) > 1, 20, "a second start")
            expect(switched_off(lab) == ["n1"], f"switched off: {switched_off(lab)}")


if __name__ == "__main__":
    main("crashes", during_a_start, during_a_stop_without_fencing, cleanup_during_the_repeated_stop, with_turns,
         fenced_from_storage, fenced_from_storage_while_alone, loop_over_corosync)

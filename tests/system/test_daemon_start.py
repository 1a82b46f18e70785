#!/usr/bin/env python3
"""What can disturb a daemon while it starts."""
import os
import pathlib
import signal

from lab.harness import FENCING, Cluster, expect, main, own_ring, rewrite, wait_for

# Runs the daemon with a standard error that is a full pipe, which nobody reads.
WITH_FULL_PIPE = """import fcntl, os
reader, writer = os.pipe()
os.set_inheritable(reader, True)
os.write(writer, bytes(fcntl.fcntl(writer, fcntl.F_GETPIPE_SZ)))
os.dup2(writer, 2)
os.execvp("systoled", ["systoled"])
"""


def daemon_of(lab, node):
    return lab.ask("daemon", node=node)


def signal_during_start(lab, node, number):
    """For one read, corosync.conf is a named pipe. So the daemon is held in its start until it has got the signal."""
    conf = pathlib.Path(lab.disk(node, "/etc/corosync/corosync.conf"))
    text = conf.read_text(encoding="utf-8")
    conf.unlink()
    os.mkfifo(conf)
    lab.start(node)
    with conf.open("w", encoding="utf-8") as pipe:
        lab.write(node, "/etc/corosync/corosync.conf", text)
        lab.ask("signal", node=node, number=int(number))
        pipe.write(text)


@own_ring("the start")
def early_signals(suite):
    with suite.laboratory(3, token=4000) as lab:
        cluster = Cluster(lab)
        cluster.wait_online(*lab.names, seconds=60)
        cluster.load("n2", FENCING.format(nodes=" ".join(lab.names)))
        cluster.idle("n2")
        with suite.step("a daemon that is stopped while it starts ends with status 0"):
            lab.stop("n1")
            signal_during_start(lab, "n1", signal.SIGTERM)
            wait_for(lambda: not daemon_of(lab, "n1")["daemon"], 60, "the end of the daemon")
            expect(daemon_of(lab, "n1")["exit"] == 0, daemon_of(lab, "n1"))
            cluster.idle("n2")
        with suite.step("a reload during the start does not end it, and no node was fenced"):
            signal_during_start(lab, "n1", signal.SIGHUP)
            cluster.wait_online(*lab.names)
            expect(not [event for event in lab.events() if event["what"] == "off"], lab.events())


@own_ring("the start")
def name_server_is_down(suite):
    with suite.laboratory(1, token=4000, start=False) as lab:
        def status_with(sources):
            lab.exec("n1", "sh", "-ec", "cd /etc; rm -f resolv.conf nsswitch.conf; echo nameserver 127.0.0.1 >resolv.conf; "
                     f"echo hosts: {sources} >nsswitch.conf", check=True)
            return lab.exec("n1", "systoled").returncode

        lab.start("n1", daemon=False)
        rewrite(lab, lambda text: text.replace(lab.address("n1"), "ring.test"))
        with suite.step("an unknown name is an error in the configuration, and a silent name server one that systemd retries"):
            expect((found := [status_with("files"), status_with("files dns")]) == [78, 102], found)
        with suite.step("the daemon starts when the name resolves"):
            lab.start("n1")
            lab.exec("n1", "sh", "-ec", f"echo {lab.address('n1')} ring.test >>/etc/hosts", check=True)
            wait_for(lambda: lab.start("n1") and Cluster(lab).view("n1"), 60, "the daemon's answer", every=0.2)


def standard_error_is_blocked(suite):
    with suite.laboratory(1, token=4000, daemon=["python3", "-c", WITH_FULL_PIPE]) as lab:
        with suite.step("a daemon whose standard error is blocked starts and stops"):
            Cluster(lab).wait_online("n1", seconds=60)
            expect((status := lab.stop("n1")) == 0, status)


if __name__ == "__main__":
    main("daemon-start", early_signals, name_server_is_down, standard_error_is_blocked)

#!/usr/bin/env python3
"""What can disturb a daemon while it starts."""
import os
import pathlib
import signal

from harness import FENCING, Cluster, expect, main, own_ring, wait_for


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


if __name__ == "__main__":
    main("daemon-start", early_signals)

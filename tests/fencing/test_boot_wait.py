#!/usr/bin/env python3
"""An orderly stop while the DC waits for a node that has not booted yet."""
from lab.harness import FENCING, Cluster, expect, main, wait_for

PATIENCE = 30


def leave_during_the_wait(suite, count, leaver, **description):
    with suite.laboratory(count, token=1000, **description) as lab, \
            suite.step(f"{leaver} of {count} nodes runs nothing, and leaves without waiting for the last one to boot"):
        cluster = Cluster(lab)
        cluster.wait_online(*lab.names)
        cluster.load("n1", FENCING.format(nodes=" ".join(lab.names)), "primitive app ocf:pacemaker:Dummy",
                     "property dc-deadtime=1h")
        cluster.idle("n1")
        for node in lab.names:
            lab.kill(node)
        *early, late = lab.names
        lab.start(late, daemon=False)
        for node in early:
            lab.start(node)
        if count == 2:
            wait_for(lambda: lab.exec("n1", "corosync-cmapctl", "-s", "quorum.cancel_wait_for_all", "u8", "1").returncode == 0,
                     PATIENCE, "the end of wait_for_all")
        wait_for(lambda: f"for {late} to boot" in lab.log("n1"), PATIENCE, "the DC's wait")
        before = len(lab.events())
        expect(lab.stop(leaver, seconds=PATIENCE) == 0, "the daemon failed")
        expect(all(event["what"] != "off" for event in lab.events()[before:]), str(lab.events()))


def dc_of_two(suite):
    leave_during_the_wait(suite, 2, "n1", two_node=True)


def dc_of_three(suite):
    leave_during_the_wait(suite, 3, "n1")


def another_of_three(suite):
    leave_during_the_wait(suite, 3, "n2")


if __name__ == "__main__":
    main("boot-wait", dc_of_two, dc_of_three, another_of_three)

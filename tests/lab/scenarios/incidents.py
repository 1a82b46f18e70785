"""Two nodes that try to fence each other, and the service that other incidents use too."""
import time

from lab.harness import FENCING, Cluster, Watch, deadline, expect, files, switched_off, wait_for

VIP = "10.77.0.100"
# The lab's power switch, but off takes two seconds, and while the nodes' network is frozen its commands hang in there too.
SLOW_POWER = """#!/bin/sh
if [ "$1" = off ]; then touch "/run/lab/asked.$2"; sleep 2; fi
while [ -e /run/lab/frozen ]; do sleep 0.1; done
exec /run/lab/power "$@"
"""


def serve(cluster, nodes, *more, slow=False):
    """Fencing, and an address that stays where it is."""
    files.write(cluster.lab.shared("slow-power"), SLOW_POWER, 0o755)
    fencing = FENCING.replace("/run/lab/power %a", "/run/lab/slow-power %a") if slow else FENCING
    cluster.wait_online(*nodes)
    cluster.load(nodes[0], fencing.format(nodes=" ".join(cluster.lab.names)),
                 f"primitive vip ocf:systole:IPaddr2 params ip={VIP} op monitor interval=5s",
                 "rsc_defaults resource-stickiness=100", *more)
    cluster.wait_running("vip", asking=nodes[0])
    cluster.idle(nodes[0])


def one_holder(cluster, *, least=1):
    """The address is never on two nodes."""
    holders = cluster.holders(VIP)
    expect(least <= len(holders) <= 1, f"the address is on {holders}")
    return holders


def death_match(suite):
    """Two nodes, each able to shoot, lose sight of each other; the one that comes back alone must not go on with it."""
    with suite.laboratory(2, token=1000, two_node=True) as lab, Watch(lab, VIP) as ping:
        cluster = Cluster(lab)
        with suite.step("two nodes serve an address"):
            serve(cluster, lab.names, "property dc-deadtime=2s")
        for what, cut in (("the network between them", lambda: lab.cut("n1", "n2")), ("n1's cable", lambda: lab.cut("n1")),
                          ("n2's cable", lambda: lab.cut("n2"))):
            with suite.step(f"{what} is cut: one is shot, comes back alone, and shoots nobody"):
                began = time.time()
                cut()
                shot = wait_for(lambda since=began: switched_off(lab, since), 10, "a shot")[0]

                def alone(since=began, node=shot):
                    return any(v.members == [node] and not v.quorate for v in cluster.views(node, since))
                wait_for(alone, 15, f"{shot} back, alone and without quorum", last=lambda: lab.log("n1")[-2000:])
                time.sleep(4)  # Twice the time after which a DC may act.
                expect(switched_off(lab, began) == [shot], f"switched off: {switched_off(lab, began)}")
                expect(one_holder(cluster) != [shot], f"the address is on {shot}")
                if "between" in what:
                    deadline(ping.outage(began)[0], 5, "the address was silent for")
                lab.heal()
                cluster.wait_online(*lab.names, seconds=40)
                cluster.idle("n1")
                expect(switched_off(lab, began) == [shot], f"switched off after all: {switched_off(lab, began)}")

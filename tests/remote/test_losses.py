#!/usr/bin/env python3
"""A promotable resource on a remote node, on a guest node and in a bundle, each through the loss of that node, of its
connection and of the member that holds it. An observer outside the lab never sees two primaries."""
import time

from lab.clusters.remote_site import Observer, Site, promoted
from lab.harness import FENCING, expect, main, wait_for

PATIENCE = 120
DB = "primitive db ocf:trial:Primary op monitor interval=1s role=Promoted op monitor interval=2s"
CLONE = "clone dbs db meta promotable=true"
# Ends the connections that are open now, and lets later ones pass.
RESET = """nft add table inet cut; nft add chain inet cut out '{ type filter hook output priority 0; }'
for port in $(ss -Htn dport = 3121 | sed -E 's/^[^:]*:([0-9]+) .*/\\1/'); do
  nft add rule inet cut out tcp sport $port reject with tcp reset
done"""


class Trial:
    def __init__(self, suite, site, observer):
        self.suite, self.site, self.observer, self.cluster = suite, site, observer, site.cluster

    def settle(self, wanted):
        """Until the primary is on one of the nodes `wanted`, for the cluster and for the observer."""
        def agreed(view):
            return len(view.online) >= 3 and promoted(view) == self.observer.now() != [] and promoted(view)[0] in wanted
        self.cluster.wait("n1", agreed, PATIENCE, f"a primary on {wanted}")
        self.cluster.idle("n1")
        expect(agreed(self.cluster.view("n1")), self.cluster.text("n1"))
        self.observer.check()
        return self.observer.now()[0]

    def replaced(self, lose):
        seen, began = len(self.observer.seen), time.monotonic()
        lose()
        wait_for(lambda: any(self.observer.seen[seen:]), PATIENCE, "the next primary", last=lambda: self.cluster.text("n1"))
        print(f"     promoted again after {time.monotonic() - began:.1f} s", flush=True)
        self.observer.check()

    def booted(self, host):
        lab = self.site.lab
        lab.heal()
        wait_for(lambda: lab.status()["daemons"].get(host), PATIENCE, f"the boot of {host}")
        self.site.install(host)
        for node in lab.names:  # It has a new network card.
            self.site.shell(node, "ip neighbour flush all")
        self.cluster.wait("n1", lambda v: set(lab.names) <= set(v.online), PATIENCE, "all members")  # Or a refresh is refused.
        self.site.shell("n1", "crm_resource --refresh")

    def holder(self, node):
        return self.cluster.view("n1").running_on(node)[0]


def remote_node(suite):
    with suite.laboratory(3, token=3000, remotes=1) as lab, Observer(lab) as observer:
        site = Site(lab)
        trial = Trial(suite, site, observer)
        with suite.step("remote node: it runs the primary"):
            site.start_remote("r1")
            site.cluster.load("n1", FENCING.format(nodes="n1 n2 n3 r1"), DB, CLONE, "location through r1 100: n2",
                              "primitive r1 ocf:pacemaker:remote params reconnect_interval=10min "
                              "op monitor interval=60s timeout=4s",
                              "location lead dbs rule role=Promoted 1000: #uname eq r1")
            trial.settle(["r1"])
        for what, lose in (("the node", lambda: lab.kill("r1")), ("its connection", lambda: site.shell(trial.holder("r1"), RESET))):
            with suite.step(f"remote node: after the loss of {what} it is fenced, and a member is promoted"):
                fenced = site.times_fenced("r1")
                trial.replaced(lose)
                expect(site.times_fenced("r1") == fenced + 1, lab.log("n1"))
                trial.booted("r1")
                trial.settle(["r1"])
        with suite.step("remote node: after the loss of the holder its primary goes on"):
            seen, fenced, holder = len(observer.seen), site.times_fenced("r1"), trial.holder("r1")
            expect(holder == "n2", holder)
            lab.kill(holder)
            site.cluster.wait("n1", lambda v: v.running_on("r1") in (["n1"], ["n3"]), PATIENCE, "the new connection")
            trial.booted(holder)
            trial.settle(["r1"])
            expect(len(observer.seen) == seen and site.times_fenced("r1") == fenced, observer.seen)


def guest_losses(trial, title, nodes, kill, host_of):
    site = trial.site
    with trial.suite.step(f"{title}: after the loss of the node there is one primary again"):
        leader = trial.settle(nodes)
        trial.replaced(lambda: kill(leader))
    with trial.suite.step(f"{title}: after the loss of its connection it is stopped before the next promotion"):
        leader = trial.settle(nodes)
        trial.replaced(lambda: site.shell(host_of(leader), RESET))
        expect(not any(map(site.times_fenced, site.lab.names)), site.lab.log("n1"))
    with trial.suite.step(f"{title}: when its host, which holds the connection, is cut off, that is fenced first"):
        host = host_of(trial.settle(nodes))
        trial.replaced(lambda: site.lab.cut(host))
        expect(site.times_fenced(host) == 1, site.lab.log("n1"))
        trial.booted(host)
        trial.settle(nodes)


def guest_node(suite):
    with suite.laboratory(3, token=3000, remotes=1) as lab, Observer(lab) as observer:
        site = Site(lab)
        trial = Trial(suite, site, observer)
        site.cluster.load("n1", FENCING.format(nodes="n1 n2 n3"), "location host vm resource-discovery=never -inf: n1", DB, CLONE,
                          "primitive vm ocf:trial:Guest op monitor interval=60s meta remote-node=guest remote-addr=10.77.0.150",
                          "location lead dbs rule role=Promoted 1000: #uname eq guest")
        guest_losses(trial, "guest node", ["guest"], lambda _: site.shell(trial.holder("vm"), "kill -9 $(cat /run/guest.pid)"),
                     lambda _: trial.holder("vm"))


def bundle(suite):
    with suite.laboratory(3, token=3000, remotes=1) as lab, Observer(lab) as observer:
        site = Site(lab, podman=True)
        trial = Trial(suite, site, observer)
        site.cluster.load("n1", FENCING.format(nodes="n1 n2 n3"), "op_defaults timeout=60s", DB,
                          "bundle box podman image=localhost/tiny replicas=2 promoted-max=1 "
                          "network ip-range-start=10.77.0.50 host-netmask=24 "
                          "storage storage-mapping source-dir=/run/lab target-dir=/run/lab primitive db",
                          "location off box -inf: n1")

        def host_of(node):
            return trial.holder(f"box-podman-{node[-1]}")

        guest_losses(trial, "bundle", ["box-0", "box-1"],
                     lambda node: site.shell(host_of(node), f"podman kill box-podman-{node[-1]}"), host_of)


if __name__ == "__main__":
    main("losses", remote_node, guest_node, bundle)

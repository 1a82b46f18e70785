#!/usr/bin/env python3
"""An imported preempt_delay holds back only the move away from a healthy holder. The addresses have a virtual MAC."""
import contextlib
import time

from lab.clusters.imported import ADDRESS, PATIENCE, import_and_start, wait_holder
from lab.harness import expect, main, wait_for
from lab.neighbour import neighbour_of

MAC = "00:00:5e:00:01:07"
ENDLESS = 1000  # Far above PATIENCE: a move that waits for it fails the test.
CONF = """track_file fault {{
    file /srv/fault
    weight 0
}}
track_file bonus {{
    file /srv/bonus
}}
vrrp_instance site {{
    interface eth0
    virtual_router_id 7
    priority {priority}
    preempt_delay {delay}
    use_vmac
    track_file {{
        fault
        bonus
    }}
    virtual_ipaddress {{
        10.77.0.100/24
        10.77.0.101/24
        10.77.0.102/24
        10.77.0.103/24
    }}
}}
"""


class Pair:
    def __init__(self, lab, client, delays, conf):
        self.lab, self.client = lab, client
        for node, priority, delay in zip(lab.names, (101, 100), delays):
            lab.write("n1", f"/srv/{node}.conf", conf.format(priority=priority, delay=delay))
        self.set("n1", "fault", 1)
        client.pin(ADDRESS, MAC)
        self.cluster = import_and_start(lab, "keepalived", "/srv/n1.conf", "/srv/n2.conf", "--nodes", "n1,n2")

    def set(self, node, name, value):
        self.lab.write(node, f"/srv/{name}", f"{value}\n")

    def wait_server(self, node):
        wait_holder(self.cluster, node)
        expect(self.client.ask(ADDRESS) == node, f"{node} does not answer")

    def wait_timer(self, node):
        self.cluster.wait_running("site-delay", node, seconds=PATIENCE, asking=node)
        self.cluster.idle(node)

    def wait_attribute(self, node, name, value):
        wait_for(lambda: f'value="{value}"' in self.lab.exec(node, "attrd_updater", "-Q", "-n", name).stdout, PATIENCE, name, 0.2)

    def restart_daemon(self, node):
        self.lab.kill_daemon(node)
        self.lab.start(node)
        self.cluster.wait_online(*self.lab.names, seconds=PATIENCE)

    @contextlib.contextmanager
    def undisturbed(self, node):
        """An interface that was made again would have another index."""
        def index():
            self.cluster.idle(node)
            return self.lab.exec(node, "ip", "-o", "link", "show", "vrrp.7", check=True).stdout.partition(":")[0]
        before = index()
        yield
        expect(index() == before and self.cluster.holders(ADDRESS) == [node], self.cluster.text(node))
        expect(self.client.ask(ADDRESS) == node and not self.cluster.view(node).failures, self.cluster.text(node))


@contextlib.contextmanager
def pair_with(suite, *delays, conf=CONF):
    with suite.laboratory(2, start=False) as lab, neighbour_of(lab) as client:
        yield Pair(lab, client, delays, conf)


def long_absence(suite, pair, holder):
    with suite.step("the holder's daemon stays away until the other node has tried to take over"), pair.undisturbed(holder):
        other, = set(pair.lab.names) - {holder}
        pair.lab.kill_daemon(holder)
        wait_for(lambda: "is already in use" in pair.lab.log(other), PATIENCE, "a refused start", 0.3)
        expect(pair.client.ask(ADDRESS) == holder, "the refused start has taken the traffic")
        pair.lab.start(holder)
        pair.cluster.wait_online(*pair.lab.names, seconds=PATIENCE)
        pair.cluster.wait(holder, lambda view: not view.failures, PATIENCE, "the failure to expire")
        pair.wait_timer("n1")


def restarts(suite, pair, holder):
    for node in pair.lab.names:
        with suite.step(f"the daemon of {node} is killed and restarts: {holder} keeps the address"), pair.undisturbed(holder):
            pair.restart_daemon(node)
            pair.wait_timer("n1")
    long_absence(suite, pair, holder)
    for words in ([], ["--node", "n1"], ["--node", "n2"], ["--resource", "site"], ["--resource", "site-delay"],
                  ["--force", "--resource", f"ip-{ADDRESS}"]):
        with suite.step(f"a reprobe of {words[-1] if words else 'everything'} moves nothing"), pair.undisturbed(holder):
            pair.lab.exec("n1", "crm_resource", "--refresh", *words, check=True)
            pair.wait_timer("n1")


def during_the_delay(suite):
    with pair_with(suite, ENDLESS, ENDLESS) as pair:
        with suite.step("the first start does not wait"):
            pair.wait_server("n2")
        with suite.step("the better node recovers, and waits"), pair.undisturbed("n2"):
            pair.set("n1", "fault", 0)
            pair.wait_timer("n1")
        restarts(suite, pair, "n2")
        with suite.step("the holder's tracker fails: the other node does not wait, whichever it is"):
            for holder, other in (("n2", "n1"), ("n1", "n2")):
                pair.set(holder, "fault", 1)
                pair.wait_server(other)
                pair.set(holder, "fault", 0)
            pair.wait_timer("n1")
        with suite.step("an administrator's move does not wait"):
            for node in ("n1", "n2"):
                pair.cluster.crm("n1", "-w", "resource", "move", "site", node)
                pair.wait_server(node)
            pair.cluster.crm("n1", "-w", "resource", "clear", "site")
            pair.wait_server("n2")
        with suite.step("the holder loses its power: the other node does not wait"):
            pair.lab.kill("n2")
            pair.wait_server("n1")


def after_the_delay(suite):
    delay = 5
    with pair_with(suite, delay, 0) as pair:
        def expect_late_return(cause):
            began = time.monotonic()
            cause()
            wait_holder(pair.cluster, "n1")
            expect(time.monotonic() - began >= delay, "it returned early")
        with suite.step("the address returns after the delay, which begins at the end of a fault"):
            pair.wait_server("n2")
            expect_late_return(lambda: pair.set("n1", "fault", 0))
        restarts(suite, pair, "n1")
        for holder in ("n1", "n2"):
            with suite.step(f"with equal priorities {holder} keeps the address"), pair.undisturbed(holder):
                pair.set("n1", "bonus", -1)
                pair.wait_attribute("n1", "track-bonus", 253)
                pair.cluster.idle("n1")
                expect(pair.cluster.view("n1").running_on("site-delay") == [holder], pair.cluster.text("n1"))
            with suite.step("a lead of one point moves it, after the delay of the node that leads"):
                if holder == "n1":
                    pair.set("n1", "bonus", -2)
                    pair.wait_server("n2")
                else:
                    expect_late_return(lambda: pair.set("n1", "bonus", 0))
        for event, leave in (("an orderly stop", pair.lab.stop), ("a power loss", pair.lab.kill)):
            with suite.step(f"the delay begins again after {event}"):
                leave("n1")
                pair.wait_server("n2")
                expect_late_return(lambda: pair.lab.start("n1"))
        with suite.step("a cut gives both nodes the MAC; after it the client reaches the one that keeps it"):
            pair.client.serve_on("n1")
            pair.lab.cut("n1")
            wait_holder(pair.cluster, "n1", "n2")
            expect(pair.client.ask(ADDRESS) == "n2", "n2 does not answer")
            pair.lab.heal()
            pair.cluster.wait_online("n1", "n2", seconds=PATIENCE)
            pair.wait_timer("n1")
            pair.wait_server("n1")


def slow_tracker(suite):
    """The probe of the tracker, which brings its attribute back, ends long after those of the addresses."""
    conf = 'vrrp_script slow {{\nscript "/bin/sleep 3"\ninterval 20\n}}\n'
    conf += CONF.replace("use_vmac", "use_vmac\ntrack_script {{\nslow\n}}")
    with pair_with(suite, ENDLESS, ENDLESS, conf=conf) as pair:
        with suite.step("the worse node holds the address"):
            pair.wait_server("n2")
            pair.wait_attribute("n2", "track-slow", 1)
            pair.set("n1", "fault", 0)
            pair.wait_timer("n1")
        long_absence(suite, pair, "n2")


if __name__ == "__main__":
    main("preempt-delay", during_the_delay, after_the_delay, slow_tracker)

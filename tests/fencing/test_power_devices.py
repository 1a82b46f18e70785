#!/usr/bin/env python3
"""Three nodes, each behind a BMC and two outlets: whatever fails, the service never runs twice."""
import time

from lab.fencing.observer import RESOURCE, Observer
from lab.fencing.power_lab import PowerLab
from lab.harness import Cluster, expect, main, wait_for


class PoweredCluster:
    """With no-quorum-policy=freeze a node that is cut off goes on writing, so only fencing prevents a second copy."""

    def __init__(self, lab):
        self.lab, self.cluster, self.power, self.observer = lab, Cluster(lab), PowerLab(lab), Observer(lab)
        self.cluster.wait_online(*lab.names, seconds=60)
        self.cluster.load("n1", *self.power.configuration("power_timeout=2 off_time=0.2"), RESOURCE,
                          "property no-quorum-policy=freeze")
        self.settle()

    def settle(self):
        self.lab.heal()
        self.cluster.wait_online(*self.lab.names, seconds=90)
        self.cluster.idle("n1")
        self.holder = self.cluster.wait_running("writer", seconds=60)
        self.survivor = next(node for node in self.lab.names if node != self.holder)
        wait_for(lambda: self.observer.writer() == self.holder, 30, f"writes from {self.holder}")
        self.began = time.time()

    def switched(self, action):
        """The devices that got this command since the cluster settled. None may concern another node."""
        commands = self.power.commands(self.began)
        expect(all(node == self.holder for _, node, _ in commands), f"another node was switched: {commands}")
        return {device for device, _, what in commands if what == action}

    def recover(self):
        """Waits until the service has moved and the old holder has power again."""
        wait_for(lambda: self.observer.writer() != self.holder, 90, "writes from another node",
                 last=lambda: self.cluster.text(self.survivor))
        events = [event["what"] for event in self.lab.events() if event["time"] >= self.began and event.get("node") == self.holder]
        expect("off" in events, f"the service moved, but {self.holder} never lost power: {events}")
        wait_for(lambda: self.lab.power("status", self.holder)[1] == "on", 60, f"power for {self.holder}")
        expect(not self.observer.overlaps(), f"two copies were active: {self.observer.overlaps()}")


def failures(suite):
    with suite.laboratory(3, token=2000) as lab:
        with suite.step("three BMCs, two PDUs and a topology are accepted"):
            site = PoweredCluster(lab)
        for what, hurt in (("is cut off", lab.cut), ("freezes", lab.freeze)):
            with suite.step(f"the holder {what}: its BMC fences it, and the service moves"):
                hurt(site.holder)
                site.recover()
                expect(site.switched("off") == {"bmc"}, f"switched off by {site.switched('off')}")
                site.settle()
        with suite.step("the holder's BMC is dead: both outlets go off before either comes on"):
            site.power.stop_bmc(site.holder)
            lab.cut(site.holder)
            site.recover()
            wait_for(lambda: site.switched("on") == {"a", "b"}, 60, "both outlets on again")
            order = [action for _, _, action in site.power.commands(site.began)]
            expect(site.switched("off") == {"a", "b"} and "off" not in order[order.index("on"):],
                   f"{site.power.commands(site.began)}")
            site.power.start_bmc(site.holder)
            site.settle()
            expect(not site.observer.overlaps(), f"two copies were active: {site.observer.overlaps()}")


def lies(suite):
    with suite.laboratory(3, token=2000) as lab:
        with suite.step("a BMC says ok and leaves the node on: the PDUs fence it"):
            site = PoweredCluster(lab)
            site.power.lie("bmc", site.holder)
            lab.cut(site.holder)
            site.recover()
            expect(site.switched("off") == {"bmc", "a", "b"}, f"switched off by {site.switched('off')}")
            wait_for(lambda: {"a", "b"} <= site.switched("on"), 60, "both outlets on again")
            site.power.lie("bmc", site.holder, False)
            site.settle()
        with suite.step("the BMC is dead and one PDU lies: nothing is recovered, and the log names the outlet"):
            site.power.stop_bmc(site.holder)
            site.power.lie("b", site.holder)
            lab.cut(site.holder)
            complaint = f"outlet {site.holder[1:]} is still on"
            wait_for(lambda: any(complaint in lab.log(node) for node in lab.names), 60, f'"{complaint}" in a log')
            site.cluster.wait(site.survivor, lambda view: view.root.find(".//fence_event[@status='failed']") is not None, 90,
                              "a failed fencing in the history")
            expect("UNCLEAN" in site.cluster.text(site.survivor), site.cluster.text(site.survivor))
            expect(site.observer.writer() == site.holder and not site.observer.overlaps(), "the service was started elsewhere")
        with suite.step("a false confirmation by hand does start a second copy, and the observer sees it"):
            lab.exec(site.survivor, "stonith_admin", "--confirm", site.holder, check=True)
            wait_for(lambda: site.holder in site.observer.overlaps(), 60, "two active copies")


if __name__ == "__main__":
    main("power-devices", failures, lies)

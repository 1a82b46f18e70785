"""Which nodes a cluster had no reason to fence.

One fault pays for one fencing: a node is healthy unless something has harmed it since it last booted. A full disk, a lost
link of two, a killed service and an agent that fails in anything but a stop do no such harm. A fencing can have to wait for
quorum or for a device, so harm expires only when the whole cluster has been calm for a while.
"""
import collections
import math

from plan import BOOT, Fault
from records import Record, What
from shapes import Shape

HARMFUL = (Fault.POWER, Fault.HANG, Fault.ISOLATION, Fault.CUT, Fault.ONE_WAY, Fault.CRASH, Fault.CONTROLLER, Fault.EXECUTOR)
JOINING = 10  # Seconds from the start of a node's daemons in which the others may not know of it yet.
EXPIRY = 60  # Seconds of calm after which no earlier harm is a reason to fence.
OBSTACLES = (Fault.HANG, Fault.ISOLATION, Fault.CUT, Fault.ONE_WAY, Fault.SLOW_DEVICE, Fault.FAILING_DEVICE)
DISTURBANCES = (What.STRUCK, What.MENDED, What.SABOTAGED, What.ON, What.LAUNCHED, What.EXITED)


class Health:
    def __init__(self, shape: Shape) -> None:
        self.shape = shape
        self.harmed: set[str] = set()
        self.lasting: collections.Counter[str] = collections.Counter()  # Harmful faults that have not been mended yet.
        self.obstacles = 0  # Those that have not been mended yet.
        self.disturbed = -math.inf
        self.off: set[str] = set()
        self.booting: set[str] = set()
        self.booted = dict.fromkeys(shape.nodes, -math.inf)
        # Until when a node is away because of an orderly restart.
        self.away = dict.fromkeys(shape.nodes, -math.inf)

    def _victims(self, record: Record) -> list[str]:
        fault = Fault(record.subject)
        if fault is Fault.ISOLATION and self.shape.two_node:
            return self.shape.members  # Neither can tell which of them is cut off.
        if fault in (Fault.CUT, Fault.ONE_WAY):
            ends = [record.node, record.detail]
            return [node for node in ends if node not in self.shape.members] or ends  # No member is fenced for a remote node.
        return [record.node] if fault in HARMFUL else []

    def _calm(self, now: float) -> bool:
        return not self.obstacles and not self.off and math.inf not in self.away.values() and now > self.disturbed + EXPIRY

    def apply(self, record: Record) -> None:
        node, what = record.node, record.what
        if self._calm(record.time):
            self.harmed.clear()
        if what in DISTURBANCES:
            self.disturbed = record.time
        if what is What.LAUNCHED and node in self.booting:  # The boot may have been slow.
            self.booting.remove(node)
            self.booted[node] = record.time - BOOT
        if what is What.EXITED and record.subject == "0":
            self.away[node] = math.inf
        elif what is What.LAUNCHED and self.away[node] == math.inf:
            self.away[node] = record.time + JOINING
        elif what in (What.STRUCK, What.MENDED):
            if Fault(record.subject) in OBSTACLES:
                self.obstacles += 1 if what is What.STRUCK else -1
            for victim in self._victims(record):
                self.harmed.update([victim] if what is What.STRUCK else [])
                if Fault(record.subject) in (Fault.ISOLATION, Fault.CUT, Fault.ONE_WAY):  # Only these outlast a boot.
                    self.lasting[victim] += 1 if what is What.STRUCK else -1
        elif what is What.SABOTAGED and record.detail == "stop":
            self.harmed.add(node)
        elif what in (What.OFF, What.FENCED):
            self.off.add(node)
        elif what is What.ON and node in self.off:
            self.off.remove(node)
            self.booting.add(node)
            self.booted[node] = record.time
            if not self.lasting[node]:
                self.harmed.discard(node)

    def _unwell(self, node: str, now: float) -> bool:
        return (node in self.harmed and not self._calm(now)) or node in self.off or now < self.booted[node] + BOOT + JOINING

    def healthy(self, node: str, now: float) -> bool:
        """A node that has left in order is healthy while all others are there to remember that."""
        forgotten = now < self.away[node] and any(self._unwell(other, now) or now < self.away[other]
                                                  for other in self.shape.members if other != node)
        return not self._unwell(node, now) and not forgotten

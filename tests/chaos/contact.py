"""Which members may have been without a majority, as far as the faults tell. In doubt a member counts as cut off."""
import collections
import math

from plan import Fault
from records import Record, What
from shapes import Shape

SEPARATING = (Fault.HANG, Fault.ISOLATION, Fault.CUT, Fault.ONE_WAY)
REJOINING = 15  # Seconds from the end of a fault, or from the start of a daemon, until the node is surely a member again.
STAYING_OUT = 40  # The same for a daemon that has crashed. It may wait to be fenced: docs/reference/fencer.md.


class Contact:
    def __init__(self, shape: Shape) -> None:
        self.members = shape.members
        self.separations: collections.Counter[str] = collections.Counter()
        self.down: dict[str, float] = {}  # The nodes without a daemon, each with the seconds that its next one needs to join.
        self.back = dict.fromkeys(shape.nodes, -math.inf)

    def apply(self, record: Record) -> None:
        node, what = record.node, record.what
        if what in (What.STRUCK, What.MENDED) and Fault(record.subject) in SEPARATING:
            ends = {node, record.detail or node}
            for end in ends if ends <= set(self.members) else ():
                self.separations[end] += 1 if what is What.STRUCK else -1
                self.back[end] = max(self.back[end], record.time + REJOINING)
        elif what in (What.OFF, What.FENCED) or (what is What.STRUCK and record.subject == Fault.RESTART.value):
            self.down[node] = REJOINING
        elif what is What.EXITED:
            self.down[node] = REJOINING if record.subject == "0" else STAYING_OUT
        elif what is What.LAUNCHED and node in self.down:
            self.back[node] = record.time + self.down.pop(node)

    def has_majority(self, node: str, now: float) -> bool:
        together = [each for each in self.members if not self.separations[each] and each not in self.down and now > self.back[each]]
        return node in together and 2 * len(together) > len(self.members)

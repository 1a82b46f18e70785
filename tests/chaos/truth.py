"""What really runs where, as it follows from the records. The cluster's own opinion has no part in it."""
import collections
import dataclasses

from plan import Fault
from records import ADDRESS, APP, CACHE, DB, STATES, STORE, Record, What
from shapes import EVERY_SHAPE


@dataclasses.dataclass
class Copy:
    """One service on one node, from its first record until it ends or the node loses power. A hang does not end it."""
    since: float
    state: What = What.RECOVERING
    leads: bool = False  # It may write as a primary: from the beginning of its promotion to the end of its demotion.
    monitored: float = 0


class Truth:
    def __init__(self, nodes: list[str]) -> None:
        self.nodes = nodes
        self.copies: dict[str, dict[str, Copy]] = collections.defaultdict(dict)  # By resource and node.
        self.has_app = False  # A round that has the program begins only when it has served.
        self.off: set[str] = set()
        self.frozen: set[str] = set()
        self.isolations: collections.Counter[str] = collections.Counter()
        self.lacks: dict[str, dict[str, str]] = {}  # The path that is missing, by drawn service and node.

    def apply(self, record: Record) -> None:
        node, what = record.node, record.what
        if what in (What.OFF, What.FENCED):
            self.off.add(node)
            self.frozen.discard(node)
            for copies in self.copies.values():
                copies.pop(node, None)
        elif what is What.RESHAPED:
            self.nodes = EVERY_SHAPE[record.subject].nodes
        elif what is What.ON:
            self.off.discard(node)
        elif what in (What.STRUCK, What.MENDED) and record.subject == Fault.ISOLATION.value:
            self.isolations[node] += 1 if what is What.STRUCK else -1
        elif what in (What.STRUCK, What.MENDED) and record.subject == Fault.UNREADY.value:
            name, path = record.detail.split()
            if what is What.STRUCK:
                self.lacks.setdefault(name, {})[node] = path
            else:
                self.lacks.pop(name, None)  # All nodes are mended at once.
        elif node in self.off:
            pass  # The switch records its order a moment before the node is dead.
        elif what is What.FROZEN:
            self.frozen.add(node)
        elif what is What.THAWED:
            self.frozen.discard(node)
        elif what is What.ENDED:
            self.copies[record.subject].pop(node, None)
        elif what in STATES:
            copy = self.copies[record.subject].setdefault(node, Copy(record.time))
            copy.state = what
            self.has_app |= record.subject == APP
            copy.leads = what in (What.PROMOTING, What.PRIMARY) or (copy.leads and what is not What.SERVING)
        elif what is What.MONITORED and node in self.copies[record.subject]:
            self.copies[record.subject][node].monitored = record.time

    def awake(self, node: str) -> bool:
        return node not in self.off and node not in self.frozen

    def hosts(self, *resources: str) -> list[str]:
        """The nodes that have a copy of one of these, in any state."""
        return sorted({node for resource in resources for node in self.copies[resource]})

    def leaders(self, resource: str = STORE) -> list[str]:
        return sorted(node for node, copy in self.copies[resource].items() if copy.leads)

    def answering(self, resource: str, *states: What) -> set[str]:
        """The nodes on which a client would get an answer from it."""
        return {node for node, copy in self.copies[resource].items()
                if copy.state in (states or (What.SERVING, What.PRIMARY)) and self.awake(node) and not self.isolations[node]}

    def unserved(self) -> list[str]:
        """Which of the group, the primary, the clone and the program no client can use."""
        served = {DB: self.answering(ADDRESS) & self.answering(DB), STORE: self.answering(STORE, What.PRIMARY),
                  CACHE: self.answering(CACHE), **({APP: self.answering(APP)} if self.has_app else {})}
        return [resource for resource, nodes in served.items() if not nodes]

    def lacking(self) -> list[str]:
        """All that is missing from a whole cluster, in which the clones run on every node."""
        names = {DB: "the group", STORE: "the primary", CACHE: "the clone", APP: "the program"}
        return [names[resource] for resource in self.unserved()] + [
            f"{resource} on {node}" for resource in (STORE, CACHE) for node in self.nodes if node not in self.answering(resource)]

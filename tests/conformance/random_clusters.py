"""Seeded random clusters for crm_simulate: a configuration whose nodes are online, and things that happen to it."""
import random
import xml.etree.ElementTree as ET

MONITOR_MS = 10_000
LOCATION_SCORES = ("1", "5", "50", "100", "200", "1000", "INFINITY", "-INFINITY", "-INFINITY", "-10", "-100")
COLOCATION_SCORES = ("INFINITY", "INFINITY", "INFINITY", "-INFINITY", "10", "100", "500", "500000", "-10", "-100")


def put(owner: ET.Element, tag: str, name: str, value: object) -> None:
    """Sets a name and value in the owner's set of this kind."""
    block = owner.find(tag)
    if block is None:
        block = ET.Element(tag, id=f"{owner.get('id', owner.tag)}-{tag}")
        owner.insert(0, block)
    pair = block.find(f"nvpair[@name='{name}']")
    if pair is None:
        pair = ET.SubElement(block, "nvpair", id=f"{block.get('id')}-{len(block)}", name=name)
    pair.set("value", str(value))


def section(cib: ET.Element, path: str) -> ET.Element:
    found = cib.find(path)
    assert found is not None, path
    return found


class RandomCluster:
    """The same seed gives the same cluster and the same events."""

    def __init__(self, seed: int) -> None:
        self.random = random.Random(seed)
        self.nodes = [f"n{number}" for number in range(1, self.random.randint(2, 5) + 1)]
        self.uses_capacity = self.chance(0.25)
        self.primitives: list[str] = []  # But those of unique clones, whose histories have other names.
        self.tops: list[str] = []
        self.members: list[str] = []  # Of groups that are not cloned.
        self.promotable: dict[str, list[str]] = {}  # The primitives in each promotable clone.
        self.serial = 0

    def chance(self, probability: float) -> bool:
        return self.random.random() < probability

    def name(self, prefix: str) -> str:
        self.serial += 1
        return f"{prefix}{self.serial}"

    def document(self) -> ET.Element:
        cib = ET.Element("cib", {"validate-with": "pacemaker-3.7", "crm_feature_set": "3.16.0", "admin_epoch": "0", "epoch": "1",
                                 "num_updates": "0", "have-quorum": "1", "dc-uuid": "n1"})
        configuration = ET.SubElement(cib, "configuration")
        for tag in ("crm_config", "nodes", "resources", "constraints", "rsc_defaults"):
            ET.SubElement(configuration, tag)
        ET.SubElement(cib, "status")
        self.add_properties(cib)
        for _ in range(self.random.randint(2, 7)):
            self.add_resource(cib)
        for node in self.nodes:
            self.add_node(cib, node)
        for _ in range(self.random.randint(0, 2 * len(self.tops))):
            self.add_constraint(cib)
        return cib

    def add_properties(self, cib: ET.Element) -> None:
        properties = section(cib, "configuration/crm_config")
        put(properties, "cluster_property_set", "stonith-enabled", "false")
        if self.uses_capacity:
            strategy = self.random.choice(("utilization", "balanced", "minimal"))
            put(properties, "cluster_property_set", "placement-strategy", strategy)
        defaults = section(cib, "configuration/rsc_defaults")
        put(defaults, "meta_attributes", "migration-threshold", self.random.choice((1, 2, "INFINITY")))
        if self.chance(0.6):
            put(defaults, "meta_attributes", "resource-stickiness", self.random.choice((0, 1, 10, 100, "INFINITY")))

    def add_node(self, cib: ET.Element, name: str) -> None:
        node = ET.SubElement(section(cib, "configuration/nodes"), "node", id=name, uname=name)
        put(node, "instance_attributes", "rack", self.random.randint(1, 2))
        for primitives in self.promotable.values():
            if self.chance(0.85):
                put(node, "instance_attributes", f"master-{primitives[0]}", self.random.choice((5, 10, 10, 100, 1000)))
        if self.uses_capacity:
            put(node, "utilization", "cpu", self.random.randint(2, 12))
            put(node, "utilization", "memory", self.random.randint(4, 16))
        ET.SubElement(section(cib, "status"), "node_state", id=name, uname=name, in_ccm="true", crmd="online", join="member",
                      expected="member")

    def add_primitive(self, parent: ET.Element) -> ET.Element:
        name = self.name("p")
        primitive = ET.SubElement(parent, "primitive", {"id": name, "class": "ocf", "provider": "pacemaker", "type": "Stateful"})
        operations = ET.SubElement(primitive, "operations")
        ET.SubElement(operations, "op", id=f"{name}-monitor", name="monitor", interval=f"{MONITOR_MS}ms")
        if self.uses_capacity:
            put(primitive, "utilization", "cpu", self.random.randint(0, 3))
            put(primitive, "utilization", "memory", self.random.randint(0, 3))
        if self.chance(0.05):
            put(primitive, "meta_attributes", "critical", "false")
        self.primitives.append(name)
        return primitive

    def add_group(self, parent: ET.Element) -> ET.Element:
        group = ET.SubElement(parent, "group", id=self.name("g"))
        for _ in range(self.random.randint(2, 3)):
            self.add_primitive(group)
        return group

    def add_clone(self, parent: ET.Element) -> ET.Element:
        clone = ET.SubElement(parent, "clone", id=self.name("c"))
        first = len(self.primitives)
        (self.add_group if self.chance(0.2) else self.add_primitive)(clone)
        if self.chance(0.3):
            put(clone, "meta_attributes", "clone-max", self.random.randint(1, len(self.nodes)))
        if self.chance(0.4):
            put(clone, "meta_attributes", "interleave", "true")
        if self.chance(0.45):
            put(clone, "meta_attributes", "promotable", "true")
            put(clone, "meta_attributes", "promoted-max", self.random.choice((1, 1, 1, 2)))
            self.promotable[clone.attrib["id"]] = self.primitives[first:]
        elif self.chance(0.2):
            put(clone, "meta_attributes", "globally-unique", "true")
            put(clone, "meta_attributes", "clone-node-max", self.random.randint(1, 3))
            del self.primitives[first:]
        return clone

    def add_resource(self, cib: ET.Element) -> None:
        add = self.random.choice((self.add_primitive, self.add_primitive, self.add_group, self.add_clone))
        resource = add(section(cib, "configuration/resources"))
        self.tops.append(resource.attrib["id"])
        if resource.tag == "group":
            self.members += [member.attrib["id"] for member in resource.findall("primitive")]
        if self.chance(0.15):
            put(resource, "meta_attributes", "priority", self.random.randint(1, 3))
        if self.chance(0.15):
            put(resource, "meta_attributes", "resource-stickiness", self.random.choice((0, 50, 1000)))

    def named(self, top: str) -> str:
        """Mostly the resource itself, sometimes a member of any group."""
        return self.random.choice(self.members) if self.members and self.chance(0.1) else top

    def add_constraint(self, cib: ET.Element) -> None:
        constraints = section(cib, "configuration/constraints")
        # The later resource depends on the earlier in an order of their own, so that loops are rare.
        ranked = sorted(self.tops, key=lambda name: int(name[1:]) * 7 % 11)
        primary, dependent = (self.named(ranked[index]) for index in sorted(self.random.sample(range(len(ranked)), 2)))
        kind = self.random.random()
        if kind < 0.45 or primary == dependent:
            ET.SubElement(constraints, "rsc_location", id=self.name("l"), rsc=self.named(self.random.choice(self.tops)),
                          node=self.random.choice(self.nodes), score=self.random.choice(LOCATION_SCORES))
        elif kind < 0.9:
            self.add_colocation(constraints, dependent, primary)
        else:
            ET.SubElement(constraints, "rsc_order", id=self.name("o"), first=primary, then=dependent)

    def add_colocation(self, constraints: ET.Element, dependent: str, primary: str) -> None:
        colocation = ET.SubElement(constraints, "rsc_colocation", {"id": self.name("k"), "rsc": dependent, "with-rsc": primary,
                                                                   "score": self.random.choice(COLOCATION_SCORES)})
        for name, attribute in ((dependent, "rsc-role"), (primary, "with-rsc-role")):
            if name in self.promotable and self.chance(0.6):
                colocation.set(attribute, self.random.choice(("Promoted", "Promoted", "Promoted", "Unpromoted")))
        if self.chance(0.07):
            colocation.set("node-attribute", "rack")
        if self.chance(0.07):
            colocation.set("influence", "false")

    def disturb(self, cib: ET.Element) -> list[str]:
        """Changes the document, or returns options with which crm_simulate does."""
        kind = self.random.random()
        if kind < 0.35 and self.primitives:
            return ["--op-inject", f"{self.random.choice(self.primitives)}_monitor_{MONITOR_MS}@{self.random.choice(self.nodes)}=7"]
        if kind < 0.6:
            node = self.random.choice(cib.findall("configuration/nodes/node"))
            put(node, "instance_attributes", "standby", self.random.choice(("true", "true", "false")))
        elif kind < 0.7:
            for pair in cib.findall("configuration/nodes/node/instance_attributes/nvpair[@name='standby']"):
                pair.set("value", "false")
        elif kind < 0.8:
            resource = self.random.choice(cib.findall("configuration/resources/*"))
            put(resource, "meta_attributes", *self.random.choice((("target-role", "Stopped"), ("is-managed", "false"))))
        else:
            self.add_constraint(cib)
        return []

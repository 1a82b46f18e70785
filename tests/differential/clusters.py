"""Seeded clusters of the shapes that people configure.

Reports name clusters by their seeds, so a seed must keep its cluster: do not add, remove or reorder a random draw here.
What is new goes into situations.py, with a random stream of its own.
"""
import dataclasses
import hashlib
import random
import xml.etree.ElementTree as ET

from documents import BANNED, INFINITY, add, add_pairs

PREFIXES = {"clone": "c", "promotable": "db", "cloned-group": "cg", "primitive": "p", "group": "g"}
PROMOTION_SCORES = [[1001, 1000, 990, 980, 970], [10000] * 5, [150, 100, -1, 100, 5], [10, 5, 5, 5, 5]]
EVENTS = ["loss"] * 4 + ["standby"] * 4 + ["monitor"] * 4 + [
    "start", "stop", "ban", "disable", "ping", "return", "shutdown", "parameter"]


@dataclasses.dataclass
class Member:
    id: str
    use: int
    on_fail: str | None = None
    meta: dict = dataclasses.field(default_factory=dict)


@dataclasses.dataclass
class Resource:
    id: str
    kind: str
    members: list[Member]
    meta: dict = dataclasses.field(default_factory=dict)
    scores: dict = dataclasses.field(default_factory=dict)  # For promotion, by node.

    @property
    def cloned(self):
        return self.kind not in ("primitive", "group")

    @property
    def promotable(self):
        return self.kind == "promotable"


@dataclasses.dataclass
class Event:
    kind: str
    resource: str
    member: str
    pick: int  # Chooses the node, and the exit status of a monitor.


class Cluster:
    """`document()` has every node online and nothing started. `event` and `stuck_event` are what is to happen later, the
    second one after `stuck_member` was taken out of the cluster's hands in the way that `stuck_how` names."""

    def __init__(self, seed):
        self.seed, self.random = seed, random.Random(seed)
        self.nodes = [f"n{number + 1}" for number in range(self.choice([2, 2, 3, 3, 3, 4, 5]))]
        self.properties, self.defaults, self.capacity = {"stonith-enabled": "true"}, {}, {}
        self.constraints, self.rules = ET.Element("constraints"), set()
        self.draw_options()
        kinds = [self.choice(["clone", "clone", "promotable", "promotable", "cloned-group"])
                 for _ in range(self.choice([0, 1, 1, 2, 2, 3]))]
        kinds += [self.choice(["primitive", "primitive", "group"]) for _ in range(self.random.randint(2, 5))]
        self.resources = [self.draw_resource(PREFIXES[kind] + str(number), kind) for number, kind in enumerate(kinds)]
        self.shuffled = self.chance(.5)  # People do not always define first what the rest depends on.
        self.draw_constraints()
        self.draw_events()

    def chance(self, probability):
        return self.random.random() < probability

    def choice(self, values):
        return self.random.choice(values)

    @property
    def uncloned(self):
        return [resource for resource in self.resources if not resource.cloned]

    def draw_options(self):
        if stickiness := self.choice([None, None, 1, 100, 100, 1000, INFINITY]):
            self.defaults["resource-stickiness"] = stickiness
        if self.chance(.4):
            self.defaults["migration-threshold"] = self.choice([1, 1, 3])
        if self.chance(.25):
            self.properties["placement-strategy"] = self.choice(["utilization", "balanced", "balanced", "minimal"])
            self.capacity = {node: self.choice([6, 8, 8, 12, 16]) for node in self.nodes}

    def draw_member(self, name, alone=False):
        member = Member(name, self.choice([0, 1, 1, 2, 4]) if self.capacity else 0)
        if self.chance(.08):
            member.on_fail = self.choice(["stop", "fence", "standby", "block", "ignore"])
        if alone and self.chance(.25):
            member.meta["allow-migrate"] = "true"
        return member

    def draw_resource(self, name, kind):
        if kind == "primitive":
            members = [self.draw_member(name, alone=True)]
        else:
            count = self.random.randint(2, 4) if "group" in kind else 1
            members = [self.draw_member(name + letter) for letter in "abcd"[:count]]
        resource = Resource(name, kind, members)
        if resource.cloned:
            self.draw_clone_options(resource)
        if self.chance(.12):
            resource.meta["priority"] = self.choice([1, 10, 100])
        if self.chance(.12):
            resource.meta["resource-stickiness"] = self.choice([0, 50, 5000, INFINITY])
        return resource

    def draw_clone_options(self, clone):
        for member in clone.members:
            member.use = min(member.use, 1)
        clone.meta["interleave"] = self.choice(["true", "true", "true", "false"])
        if self.chance(.2):
            clone.meta["clone-max"] = max(2, len(self.nodes) - 1)
        if self.chance(.1):
            clone.meta["ordered"] = "true"
        if clone.promotable:
            clone.meta.update(promotable="true", notify=self.choice(["true", "false"]))
            clone.scores = dict(zip(self.random.sample(self.nodes, len(self.nodes)), self.choice(PROMOTION_SCORES)))
            if self.chance(.1):
                clone.members[0].on_fail = "demote"

    def constrain(self, tag, *sets, **attributes):
        """Each set is (members, whether it is sequential)."""
        name = f"k{len(self.constraints)}"
        constraint = add(self.constraints, tag, id=name, **attributes)
        for number, (members, sequential) in enumerate(sets):
            block = add(constraint, "resource_set", id=f"{name}s{number}", sequential=None if sequential else "false")
            for member in members:
                add(block, "resource_ref", id=member)
        return constraint

    def draw_constraints(self):
        in_set = []
        if len(self.uncloned) >= 3 and self.chance(.35):
            in_set = [resource.id for resource in self.uncloned[:self.random.randint(3, len(self.uncloned))]]
            self.draw_sets(in_set)
        for number, resource in enumerate(self.resources):
            if number and resource.id not in in_set[1:] and self.chance(.7):
                for other in self.random.sample(self.resources[:number], min(number, self.choice([1, 1, 1, 2]))):
                    self.draw_dependency(resource, other)
            self.draw_locations(resource)

    def draw_sets(self, names):
        style = self.choice(["chain", "chain", "fan", "apart", "order", "serialize"])
        if style == "chain":
            self.constrain("rsc_order", (names, True), kind="Mandatory")
            self.constrain("rsc_colocation", (names, True), score=INFINITY)
        elif style == "fan":
            self.constrain("rsc_order", (names[:1], True), (names[1:], False), kind="Mandatory")
            self.constrain("rsc_colocation", (names[1:], False), (names[:1], True), score=INFINITY)
        elif style == "apart":
            self.constrain("rsc_colocation", (names, True), score=self.choice(["-100", "-5000", BANNED]))
        elif style == "order":
            self.constrain("rsc_order", (names[:-1], False), (names[-1:], True), kind=self.choice(["Mandatory", "Optional"]))
        else:
            self.constrain("rsc_order", (names, True), kind="Serialize")

    def draw_dependency(self, resource, other):
        role = "Promoted" if other.promotable and self.chance(.85) else None
        own_role = role if resource.promotable else None
        style = self.choice(["both"] * 6 + ["with", "order", "near", "apart"])
        if resource.cloned and style in ("near", "apart"):
            style = "both"

        def colocate(scores):
            self.constrain("rsc_colocation", rsc=resource.id, with__rsc=other.id, score=self.choice(scores),
                           with__rsc__role=role, rsc__role=own_role)

        if style in ("both", "with"):
            colocate([INFINITY] * 5 + ["2000"])
        if style in ("both", "order"):
            self.constrain("rsc_order", first=other.id, then=resource.id, kind=self.choice(["Mandatory"] * 4 + ["Optional"]),
                           first__action="promote" if role else "start", then__action="promote" if own_role else "start",
                           symmetrical="false" if self.chance(.08) else None)
        if style == "near":
            colocate(["50", "500"])
        if style == "apart" and (role or not other.cloned):
            colocate(["-5000", "-100", BANNED])

    def draw_locations(self, resource):
        role = "Promoted" if resource.promotable and self.chance(.7) else None
        if self.chance(.35) and (role or not resource.cloned):
            self.constrain("rsc_location", rsc=resource.id, node=self.choice(self.nodes),
                           score=self.choice(["50", "100", "200", "1000", INFINITY]), role=role)
        if self.chance(.1) and len(self.nodes) > 2:
            self.constrain("rsc_location", rsc=resource.id, node=self.choice(self.nodes), score=BANNED)
        if self.chance(.15):
            self.add_rule(resource, self.choice(["ping", "ping", "site", "ping-score"]), role)

    def add_rule(self, resource, style, role):
        self.rules.add(style)
        location = self.constrain("rsc_location", rsc=resource.id)
        name = location.get("id")
        if style == "ping":
            rule = add(location, "rule", id=name + "r", score=BANNED, boolean__op="or", role=role)
            add(rule, "expression", id=name + "a", attribute="pingd", operation="not_defined")
            add(rule, "expression", id=name + "b", attribute="pingd", operation="lte", value="0", type="number")
        elif style == "site":
            rule = add(location, "rule", id=name + "r", score="300", role=role)
            add(rule, "expression", id=name + "a", attribute="site", operation="eq", value="a")
        else:
            rule = add(location, "rule", id=name + "r", score__attribute="pingd", role=role)
            add(rule, "expression", id=name + "a", attribute="pingd", operation="defined")

    def draw_events(self):
        target = self.choice(self.resources)
        self.event = Event(self.choice(EVENTS), target.id, self.choice(target.members).id, self.random.randrange(60))
        stuck = self.choice(self.uncloned)
        self.stuck_how = self.choice(["blocked", "blocked", "unmanaged", "maintenance"])
        self.stuck_member = self.choice(stuck.members).id
        kind, pick = self.choice(["standby", "standby", "ban", "ban", "loss"]), self.random.randrange(60)
        target = self.choice([resource for resource in self.resources if resource.promotable] or self.resources)
        self.stuck_event = Event(kind, target.id, target.members[0].id, pick)

    def document(self):
        cib = ET.Element("cib", {"crm_feature_set": "3.16.1", "validate-with": "pacemaker-3.9", "admin_epoch": "0", "epoch": "1",
                                 "num_updates": "0", "have-quorum": "1", "dc-uuid": "1"})
        configuration, status = add(cib, "configuration"), add(cib, "status")
        add_pairs(add(configuration, "crm_config"), "cluster_property_set", "options", self.properties)
        nodes, resources = add(configuration, "nodes"), add(configuration, "resources")
        configuration.append(self.constraints)
        if self.defaults:
            add_pairs(add(configuration, "rsc_defaults"), "meta_attributes", "defaults", self.defaults)
        for number, name in enumerate(self.nodes, 1):
            self.write_node(nodes, status, number, name)
        add(resources, "primitive", id="fence", class_="stonith", type="fence_dummy")
        listed = list(self.resources)
        if self.shuffled:
            listed.sort(key=lambda resource: hashlib.sha256(f"{self.seed}{resource.id}".encode()).digest())
        for resource in listed:
            write_resource(resources, resource)
        return cib

    def write_node(self, nodes, status, number, name):
        node = add(nodes, "node", id=number, uname=name)
        if "site" in self.rules:
            add_pairs(node, "instance_attributes", f"{name}-attributes", {"site": "ab"[number % 2]})
        if self.capacity:
            add_pairs(node, "utilization", f"{name}-capacity", {"cpu": self.capacity[name]})
        if self.event.kind == "return" and name == self.nodes[self.event.pick % len(self.nodes)]:
            add_pairs(node, "instance_attributes", f"{name}-away", {"standby": "on"})
        state = add(status, "node_state", id=number, uname=name, in_ccm="true", crmd="online", join="member", expected="member")
        values = {"pingd": 1000} if self.rules - {"site"} else {}
        values.update({"master-" + clone.members[0].id: clone.scores[name] for clone in self.resources if clone.promotable})
        add_pairs(add(state, "transient_attributes", id=number), "instance_attributes", f"status-{number}", values)


def write_resource(parent, resource):
    alone = resource.kind == "primitive"
    if not alone:
        parent = add(parent, "clone" if resource.cloned else "group", id=resource.id)
        add_pairs(parent, "meta_attributes", resource.id + "-meta", resource.meta)
    if resource.kind == "cloned-group":
        parent = add(parent, "group", id=resource.id + "-group")
    for member in resource.members:
        element = add(parent, "primitive", id=member.id, class_="ocf", provider="pacemaker",
                      type="Stateful" if resource.promotable else "Dummy")
        add_pairs(element, "meta_attributes", member.id + "-meta", member.meta | (resource.meta if alone else {}))
        add_pairs(element, "utilization", member.id + "-use", {"cpu": member.use} if member.use else {})
        operations = add(element, "operations")
        add(operations, "op", id=member.id + "-monitor", name="monitor", interval="10s",
            on__fail=None if member.on_fail == "demote" else member.on_fail)
        if resource.promotable:
            add(operations, "op", id=member.id + "-promoted", name="monitor", interval="9s", role="Promoted",
                on__fail=member.on_fail)

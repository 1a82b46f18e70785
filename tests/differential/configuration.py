"""Reads what the CIB of a situation asks for. It knows only what clusters.py and the events write."""
import dataclasses
import itertools

from documents import INFINITY, values_of

MANDATORY = 1_000_000


def number(score):
    return int(str(score).replace(INFINITY, str(MANDATORY)))


@dataclasses.dataclass
class Resource:
    id: str
    members: list[str]
    cloned: bool
    meta: dict[str, str]


@dataclasses.dataclass
class Location:
    resource: str
    role: str | None
    node: str
    score: int


@dataclasses.dataclass
class Colocation:
    dependent: str
    primary: str
    score: int
    dependent_role: str | None = None
    primary_role: str | None = None


@dataclasses.dataclass
class Order:
    first: str
    then: str
    mandatory: bool
    symmetrical: bool
    first_task: str = "start"
    then_task: str = "start"


def sets_of(constraint):
    """(the neighbours within sequential sets, the pairs from each set to the next, the sets)"""
    sets = [[reference.get("id") for reference in block] for block in constraint]
    within = [pair for block, names in zip(constraint, sets) if block.get("sequential") != "false"
              for pair in itertools.pairwise(names)]
    return within, [pair for one, following in itertools.pairwise(sets) for pair in itertools.product(one, following)], sets


def read_orders(constraint):
    kind = constraint.get("kind")
    strength = kind == "Mandatory", kind != "Serialize" and constraint.get("symmetrical") != "false"
    if constraint.get("first"):
        return [Order(constraint.get("first"), constraint.get("then"), *strength, constraint.get("first-action"),
                      constraint.get("then-action"))]
    within, between, _ = sets_of(constraint)
    return [Order(first, then, *strength) for first, then in within + between]


def read_colocations(constraint):
    score = number(constraint.get("score"))
    if constraint.get("rsc"):
        return [Colocation(constraint.get("rsc"), constraint.get("with-rsc"), score, constraint.get("rsc-role"),
                           constraint.get("with-rsc-role"))]
    within, between, sets = sets_of(constraint)
    if score < 0:
        within = [pair for names in sets for pair in itertools.combinations(names, 2)]
    return [Colocation(later, earlier, score) for earlier, later in within] + [Colocation(*pair, score) for pair in between]


def holds(expression, attributes):
    value, operation = attributes.get(expression.get("attribute")), expression.get("operation")
    if value is None:
        return operation == "not_defined"
    if operation == "lte":
        return int(value) <= int(expression.get("value"))
    return operation == "defined" or (operation == "eq" and value == expression.get("value"))


def read_locations(constraint, attributes):
    resource, rule = constraint.get("rsc"), constraint.find("rule")
    if rule is None:
        return [Location(resource, constraint.get("role"), constraint.get("node"), number(constraint.get("score")))]
    return [Location(resource, rule.get("role"), node, number(rule.get("score") or values[rule.get("score-attribute")]))
            for node, values in attributes.items() if any(holds(expression, values) for expression in rule)]


class Configuration:
    def __init__(self, cib):
        defaults = values_of(cib, "configuration/rsc_defaults/meta_attributes")
        self.resources, self.owner, self.meta, self.use = {}, {}, {}, {}
        for top in cib.find("configuration/resources"):
            resource = Resource(top.get("id"), [], top.tag == "clone", defaults | values_of(top, "meta_attributes"))
            self.resources[resource.id] = resource
            for element in top.iter("primitive"):
                member = element.get("id")
                resource.members.append(member)
                self.owner[member], self.meta[member] = resource, resource.meta | values_of(element, "meta_attributes")
                self.use[member] = int(values_of(element, "utilization").get("cpu", 0))
        self.attributes = {node.get("uname"): values_of(node, "instance_attributes") for node in cib.iter("node")}
        for state in cib.iter("node_state"):
            self.attributes[state.get("uname")] |= values_of(state, "transient_attributes/instance_attributes")
        self.capacity = {}
        if "placement-strategy" in values_of(cib, "configuration/crm_config/*"):
            self.capacity = {node.get("uname"): int(values_of(node, "utilization").get("cpu", 0)) for node in cib.iter("node")}
        self.orders = [order for element in cib.iter("rsc_order") for order in read_orders(element)]
        self.colocations = [colocation for element in cib.iter("rsc_colocation") for colocation in read_colocations(element)]
        self.locations = [location for element in cib.iter("rsc_location") for location in read_locations(element, self.attributes)]

    def where(self, roles, resource, role=None, member=0):
        """The nodes on which one member of a top-level resource is active, or has the given role."""
        wanted = self.resources[resource].members[member]
        return {node for (name, node), has in roles.items() if name == wanted and role in (None, has)}

    def parts(self):
        """Sets of primitives such that nothing in one set has a bearing on what may run in another."""
        links = [(order.first, order.then) for order in self.orders] + [(c.dependent, c.primary) for c in self.colocations]
        if self.capacity:
            links += itertools.pairwise(name for name in self.resources if name != "fence")
        part_of = {name: frozenset([name]) for name in self.resources}
        for one, other in links:
            joined = part_of[one] | part_of[other]
            part_of.update(dict.fromkeys(joined, joined))
        return [{member for name in part for member in self.resources[name].members} for part in dict.fromkeys(part_of.values())]

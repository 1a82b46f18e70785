"""What Pacemaker's manual demands of a state and of the way to it. Nothing here is taken from either scheduler."""
import typing

import history
from configuration import MANDATORY, number

OPPOSITE = {"start": "stop", "promote": "demote"}


class Breach(typing.NamedTuple):
    member: str  # A primitive that it concerns.
    rule: str

    def __repr__(self):
        return f"{self.member} {self.rule}"


def duplicates(configuration, roles):
    for resource in configuration.resources.values():
        for index, member in enumerate(resource.members):
            if len(configuration.where(roles, resource.id, "Promoted" if resource.cloned else None, index)) > 1:
                yield Breach(member, "is promoted twice" if resource.cloned else "is active twice")


def broken_constraints(configuration, roles):
    def where(resource, role=None, member=0):
        return configuration.where(roles, resource, role, member)

    def breach(resource, rule):
        return Breach(configuration.resources[resource].members[0], rule)

    for resource in configuration.resources.values():
        for index in range(1, len(resource.members)):
            if where(resource.id, member=index) - where(resource.id, member=index - 1):
                yield breach(resource.id, "is in a group with a gap")
    for colocation in configuration.colocations:
        dependent = where(colocation.dependent, colocation.dependent_role)
        primary = where(colocation.primary, colocation.primary_role)
        whole_primary = primary & where(colocation.primary, colocation.primary_role, -1)  # A group runs when all of it does.
        if colocation.score == MANDATORY and dependent - whole_primary:
            yield breach(colocation.dependent, f"is not with {colocation.primary}")
        if colocation.score == -MANDATORY and dependent & primary:
            yield breach(colocation.dependent, f"is with {colocation.primary}")
    for order in configuration.orders:
        if order.mandatory and order.symmetrical and order.then_task == "start" and where(order.then):
            if not where(order.first, "Promoted" if order.first_task == "promote" else None, -1):
                yield breach(order.then, f"runs without {order.first}")
    for node, capacity in configuration.capacity.items():
        if sum(configuration.use[member] for member, host in roles if host == node) > capacity:
            yield Breach(next(member for member, use in configuration.use.items() if use), f"and others overload {node}")


def banned(configuration, roles):
    for location in configuration.locations:
        if location.score == -MANDATORY and location.node in configuration.where(roles, location.resource, location.role):
            yield Breach(configuration.resources[location.resource].members[0], f"is banned from {location.node}")


def misplaced(configuration, failures, roles):
    """What is active where a node's state, its own options or a failure forbid it."""
    closed = {failure.node for failure in failures if failure.on_fail == "standby"}
    closed |= {node for node, values in configuration.attributes.items() if values.get("standby") == "on" or "shutdown" in values}
    for member, node in roles:
        meta, cloned = configuration.meta[member], configuration.owner[member].cloned
        own = [failure for failure in failures if failure.resource == member and (failure.node == node or not cloned)]
        count = sum(number(value) for name, value in configuration.attributes[node].items()
                    if name.startswith(f"fail-count-{member}#"))
        if node in closed:
            yield Breach(member, f"is on {node}, which is to be empty")
        if meta.get("target-role") == "Stopped" or any(failure.on_fail == "stop" for failure in own):
            yield Breach(member, "is to be stopped")
        if count >= number(meta.get("migration-threshold", MANDATORY)) and not any(f.on_fail == "ignore" for f in own):
            yield Breach(member, f"has failed too often on {node}")


def is_unmanaged(meta):
    return meta.get("is-managed") == "false" or meta.get("maintenance") == "true"


def stuck(configuration, cib):
    """The active instances that the cluster is to leave alone."""
    blocked = {(failure.resource, failure.node) for failure in history.failures(cib)
               if failure.on_fail == "block" and failure.is_latest}
    return {key for key in history.roles(cib) if key in blocked or is_unmanaged(configuration.meta[key[0]])}


def held(configuration, roles, instances):
    """The changes that would have to wait for a stop of these instances: ("stop" or "demote", member, node)."""
    found, waiting = set(), [("stop", *instance) for instance in instances]
    while waiting:
        task, member, node = change = waiting.pop()
        if change in found:
            continue
        found.add(change)
        owner = configuration.owner[member]
        if task == "stop":
            waiting += [("stop", earlier, node) for earlier in owner.members[:owner.members.index(member)]]
        else:
            waiting.append(("stop", member, node))
        for order in configuration.orders:
            if order.mandatory and order.symmetrical and order.then == owner.id and OPPOSITE[order.then_task] == task:
                first, promoted = configuration.resources[order.first], order.first_task == "promote"
                waiting += [(OPPOSITE[order.first_task], name, host) for (name, host), role in roles.items()
                            if name in first.members and (role == "Promoted" if promoted else host == node or not first.cloned)]
    return found


def trespasses(configuration, changes, left_alone, waiting):
    for change in (change for change in changes if change.resource):
        if is_unmanaged(configuration.meta[change.resource]) or change[1:] in left_alone:
            yield Breach(change.resource, "is not left alone")
        elif change in waiting:
            yield Breach(change.resource, "goes before what is ordered after it has stopped")


def breaches(configuration, cib, course):
    """All that is wrong with the course that a program takes from `cib`, and with its end."""
    failures, end = history.failures(cib), course.cibs[-1]
    roles = history.roles(end)
    unrecovered = [Breach(failure.resource, f"is not recovered on {failure.node}") for failure in history.failures(end)
                   if failure.is_latest and failure.on_fail not in ("ignore", "block")]
    fenced = {change.node for change in course.changes if change.task == "fence"}
    left_alone = {instance for instance in stuck(configuration, cib) if instance[1] not in fenced}
    waiting = held(configuration, history.roles(cib), left_alone)
    immobile = {member for _, member, _ in waiting}
    overstaying = [*banned(configuration, roles), *misplaced(configuration, failures, roles), *unrecovered]
    return {*duplicates(configuration, roles), *broken_constraints(configuration, roles),
            *trespasses(configuration, course.changes, left_alone, waiting),
            *(breach for breach in overstaying if breach.member not in immobile)}


def must_precede(configuration, first, then):
    """Whether the configuration itself asks that one change waits for another."""
    if first.task == "fence":
        return then.task in ("start", "promote") and then.resource != "fence"
    if "fence" in (then.task, first.resource, then.resource):
        return False
    one, other = configuration.owner[first.resource], configuration.owner[then.resource]
    tasks, same_node = (first.task, then.task), first.node == then.node
    if one is other:
        return same_node or not one.cloned or tasks == ("demote", "promote")
    makes_room = same_node and tasks == ("stop", "start")
    if makes_room and configuration.capacity and configuration.use[first.resource] and configuration.use[then.resource]:
        return True
    if one.cloned and other.cloned and not same_node:
        return False
    for order in configuration.orders:
        if (order.first, order.then, order.first_task, order.then_task) == (one.id, other.id, *tasks):
            return True
        if order.symmetrical and (order.then, order.first) == (one.id, other.id):
            if (OPPOSITE[order.then_task], OPPOSITE[order.first_task]) == tasks:
                return True
    return makes_room and any(c.score == -MANDATORY and not c.primary_role and {c.dependent, c.primary} == {one.id, other.id}
                              for c in configuration.colocations)


def preferences_met(configuration, before, roles, members):
    """The sum of the stickiness, promotion scores, locations and colocations that a state meets for some primitives."""
    def where(resource, role):
        return configuration.where(roles, resource, role) if configuration.resources[resource].members[0] in members else set()

    total = 0
    for (member, node), role in roles.items():
        if member in members and (member, node) in before:
            total += number(configuration.meta[member].get("resource-stickiness", int(configuration.owner[member].cloned)))
        if member in members and role == "Promoted":
            total += number(configuration.attributes[node].get(f"master-{member}", 0))
    total += sum(location.score for location in configuration.locations if location.node in where(location.resource, location.role))
    return total + sum(c.score * len(where(c.dependent, c.dependent_role) & where(c.primary, c.primary_role))
                       for c in configuration.colocations)


def is_restarted_by_order(configuration, member, changes, before):
    """Whether a mandatory order, perhaps through others, puts this primitive after something that starts or is promoted."""
    for order in configuration.orders:
        if not (order.mandatory and order.symmetrical and order.then == configuration.owner[member].id):
            continue
        first = configuration.resources[order.first]
        stays = any(name == first.members[0] and not {("stop", name, node), ("fence", "", node)} & changes for name, node in before)
        if first.cloned and order.first_task == "start" and stays:
            continue
        if any(change.task == order.first_task and change.resource in first.members for change in changes):
            return True
        if not first.cloned and is_restarted_by_order(configuration, first.members[-1], changes, before):
            return True
    return False

"""Compares the notifications of two plans by meaning: who is told what, when, and with which lists."""
import collections

import rules

PREFIX = "CRM_meta_notify_"
ROUNDS = [f"{when}-{task}" for task in ("demote", "stop", "start", "promote") for when in ("pre", "post")]
# Lists of instances that have a list of their nodes, in the same order.
PLACED = ("active", "promoted", "master", "unpromoted", "slave", "start", "stop", "promote", "demote")


def lists_of(step):
    """The numbers of a clone's instances are arbitrary, and so is the order within a list."""
    def words(name):
        return [word.split(":")[0] for word in step.attributes.get(PREFIX + name, "").split()]

    lists = {name: sorted(words(name)) for name in ("inactive_resource", "available_uname", "all_uname")}
    for name in PLACED:
        resources, nodes = words(f"{name}_resource"), words(f"{name}_uname")
        lists[name] = sorted(map("@".join, zip(resources, nodes))) if len(resources) == len(nodes) else [resources, nodes]
    return lists


def lists_by_manual(configuration, clone, before, plan):
    """The instances as they are before the plan, and what it does to them. Fencing stops and demotes too."""
    def placed(keys):
        return sorted(f"{member}@{node}" for member, node in keys if member in clone.members)

    fenced = {change.node for change in plan.changes if change.task == "fence"}
    promoted = {key for key, role in before.items() if role == "Promoted"}
    unpromoted = before.keys() - promoted if clone.meta.get("promotable") == "true" else ()
    ended = {"stop": {key for key in before if key[1] in fenced}, "demote": {key for key in promoted if key[1] in fenced}}
    lists = {task: placed({change[1:] for change in plan.changes if change.task == task} | ended.get(task, set()))
             for task in ("start", "stop", "promote", "demote")}
    instances = collections.Counter(clone.members * int(clone.meta.get("clone-max", len(configuration.attributes))))
    inactive = instances - collections.Counter(member for member, _ in before)
    return lists | {"active": placed(before), "inactive_resource": sorted(inactive.elements()), "promoted": placed(promoted),
                    "master": placed(promoted), "unpromoted": placed(unpromoted), "slave": placed(unpromoted)}


def is_owed(by_manual, notification):
    """Only what happens is announced, and only to instances that are active."""
    moment, instance = ROUNDS.index(notification.task), f"{notification.resource}@{notification.node}"
    has_stopped = instance in by_manual["stop"] and moment >= ROUNDS.index("post-stop")
    has_started = instance in by_manual["start"] and moment >= ROUNDS.index("post-start")
    is_active = has_started or (instance in by_manual["active"] and not has_stopped)
    return is_active and bool(by_manual[notification.task.split("-")[1]])


def wrong_lists(by_manual, actions, ours, theirs):
    """The first action with a list that is neither the reference's nor true, and what is wrong with it."""
    for action in sorted(actions):
        mine, wanted = (lists_of(plan.steps[plan.key_of(action)]) for plan in (ours, theirs))
        if wrong := [name for name in mine if mine[name] not in (wanted[name], by_manual.get(name))]:
            return [action, *(f"{name} is {mine[name]}, not {wanted[name]}" for name in wrong)]
    return None


def must_precede(configuration, plan, first, then):
    """Rounds keep their places among the actions of their clone, and what waits for an action waits for the round after it."""
    if first.task == "fence":
        return then.task in ("post-stop", "post-demote")
    if then.task == "fence":
        return False
    if configuration.owner[first.resource] is configuration.owner[then.resource]:
        return True
    return first.task.startswith("post-") and not then.is_notification and any(
        (change, then) in plan.orders and rules.must_precede(configuration, change, then)
        for change in plan.changes if change == (first.task.removeprefix("post-"), first.resource, first.node))


def differences(configuration, before, ours, theirs):
    """(kind, details) for each difference in the notifications of a clone that both plans change in the same way."""
    for clone in configuration.resources.values():
        def own(actions):
            return {action for action in actions if action.resource in clone.members}

        if clone.meta.get("notify") != "true" or own(ours.changes) != own(theirs.changes):
            continue
        by_manual = lists_by_manual(configuration, clone, before, ours)
        if missing := [action for action in own(theirs.notifications - ours.notifications) if is_owed(by_manual, action)]:
            yield "notification-missing", sorted(missing)
        if extra := own(ours.notifications - theirs.notifications):
            yield "notification-added", sorted(extra)
        common = (ours.changes & theirs.changes) | (ours.notifications & theirs.notifications)
        if wrong := wrong_lists(by_manual, own(common), ours, theirs):
            yield "notification-lists", wrong
        rounds = own(ours.notifications)
        if unordered := sorted(pair for pair in theirs.orders - ours.orders if common.issuperset(pair) and rounds & set(pair)
                               and must_precede(configuration, theirs, *pair)):
            yield "notification-order", unordered[:3]

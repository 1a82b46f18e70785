"""What happens to a cluster from outside. Each function changes a CIB, and returns the event in words."""
import history
from documents import BANNED, add, node_state, primitive, put, remove, unused_id, values_of

SHUTDOWN_TIME = "1772625000"
KINDS = ["loss"] * 3 + ["standby"] * 3 + ["monitor"] * 3 + ["ban", "ban", "disable", "ping", "shutdown", "parameter"]


def online(cib):
    return sorted(state.get("uname") for state in cib.iter("node_state") if state.get("crmd") == "online")


def place_of(cib, event):
    """(the node of an event, the role of its resource there or None). It is mostly where the resource is promoted."""
    roles = {node: role for (member, node), role in history.roles(cib).items() if member == event.member and node in online(cib)}
    promoted = sorted(node for node in roles if roles[node] == "Promoted")
    nodes = promoted if promoted and event.pick % 4 else sorted(roles) or online(cib)
    node = nodes[event.pick % len(nodes)]
    return node, roles.get(node)


def monitor_status(event):
    return history.NOT_RUNNING if event.pick % 3 else history.FAILED


def happen(cib, event, node=None):
    """Returns None if the event cannot happen in this state."""
    if not online(cib):
        return None
    node, role = (node, None) if node else place_of(cib, event)
    state, name = node_state(cib, node), unused_id(cib)
    if event.kind == "monitor":
        if not role:
            return None
        history.Transition(cib).fail(history.monitor_step(event.member, node, role == "Promoted"), monitor_status(event))
    elif event.kind == "loss":
        history.take_offline(state, "member")
    elif event.kind == "standby":
        put(cib.find(f".//node[@uname='{node}']"), "instance_attributes", "standby", "on", name)
    elif event.kind == "shutdown":
        put(state.find("transient_attributes"), "instance_attributes", "shutdown", SHUTDOWN_TIME, name)
    elif event.kind == "return":
        cib.find(".//nvpair[@name='standby']").set("value", "off")
    elif event.kind == "ping":
        for pair in state.findall(".//nvpair[@name='pingd']"):
            pair.set("value", "0")
    elif event.kind == "ban":
        add(cib.find(".//constraints"), "rsc_location", id=name, rsc=event.resource, node=node, score=BANNED,
            role="Promoted" if role == "Promoted" else None)
    elif event.kind == "disable":
        put(primitive(cib, event.member), "meta_attributes", "target-role", "Stopped", name)
    elif event.kind == "parameter":
        old = values_of(primitive(cib, event.member), "instance_attributes").get("state")
        put(primitive(cib, event.member), "instance_attributes", "state", f"{old}-again" if old else "/run/changed", name)
    elif event.kind == "undo":
        undo(cib)
        return "the administrator takes it back"
    else:
        raise ValueError(f"there is no event {event.kind}")
    return f"{event.kind} {event.member} {node}"


def undo(cib):
    """Ends every standby, and lifts the bans and target roles that events have set."""
    remove(cib, lambda element: element.tag == "rsc_location" and element.get("id").startswith("event"))
    for pair in cib.iter("nvpair"):
        pair.set("value", {"standby": "off", "target-role": "Started"}.get(pair.get("name"), pair.get("value")))


def set_on_fail(cib, step, policy):
    task, resource, _ = step.action
    operation = history.operation(cib, resource, task, step.interval)
    if operation is None:
        operation = add(primitive(cib, resource).find("operations"), "op", id=f"{resource}-{task}", name=task, interval="0")
    operation.attrib.pop("on-fail", None)
    if policy:
        operation.set("on-fail", policy)
    return f"{step.action} fails" + (f" with on-fail={policy}" if policy else "")

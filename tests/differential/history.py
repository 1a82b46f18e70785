"""The status section: records the results of actions as a running cluster does, and reads what they mean."""
import copy
import dataclasses
import hashlib

from documents import INFINITY, add, child, node_state, primitive, put, remove, values_of
from plans import Action, Step

BEGINNING = 1772620000  # Before the time at which the programs plan.
DC = "00000000-0000-0000-0000-000000000001"
MIGRATION = ("migrate_to", "migrate_from")
RECORDED = ("start", "stop", "promote", "demote", "monitor", *MIGRATION)
MOST_PLANS = 6
FAILED, NOT_RUNNING = 1, 7


def digest(step):
    """Of the agent's parameters; that of a recurring operation covers its timeout too."""
    names = [name for name in step.attributes
             if not name.lower().startswith("crm_") or (name == "CRM_meta_timeout" and step.interval)]
    listed = "".join(f' {name}="{step.attributes[name]}"' for name in sorted(names))
    return hashlib.md5(f" <parameters{listed}/>\n".encode()).hexdigest()


def monitor_step(resource, node, promoted):
    return Step(Action("monitor", resource, node), {"CRM_meta_interval": 9000 if promoted else 10000, "CRM_meta_timeout": 20000,
                                                    "CRM_meta_op_target_rc": 8 if promoted else 0}, [])


def take_offline(state, expected):
    state.attrib.update(in_ccm="false", crmd="offline", join="down", expected=expected)
    remove(state, lambda element: element.tag == "transient_attributes")


def clear_failures(state, resource):
    counts = (f"fail-count-{resource}#", f"last-failure-{resource}#")
    remove(state, lambda element: element.get("name", "").startswith(counts) or element.get("id") == f"{resource}_last_failure_0")


class Transition:
    """Writes the results of one transition into a CIB."""

    def __init__(self, cib):
        self.cib = cib
        entries = list(cib.iter("lrm_rsc_op"))
        self.number = 1 + max([0] + [int(entry.get("transition-key").split(":")[1]) for entry in entries])
        self.time = max((int(entry.get("last-rc-change")) for entry in entries), default=BEGINNING)
        self.call = max((int(entry.get("call-id")) for entry in entries), default=0)

    def run(self, steps):
        for step in steps:
            if step.action:
                self.succeed(step)

    def succeed(self, step):
        task, resource, node = step.action
        state = node_state(self.cib, node)
        if task in ("fence", "do_shutdown"):
            take_offline(state, "down")
            remove(state, lambda element: element.tag == "lrm")
        elif task == "cancel":
            remove(state, lambda element: element.get("id") == f"{resource}_monitor_{step.interval}")
        elif task == "clear_failcount":
            clear_failures(state, resource)
        elif task in RECORDED:
            self.record(step, f"{task}_{step.interval}" if step.interval or task in MIGRATION else "last_0")
        elif not step.action.is_notification:
            raise ValueError(f"the test cannot carry out {step.action}")

    def fail(self, step, status=FAILED):
        task, resource, node = step.action
        if task in MIGRATION:
            self.record(step, f"{task}_0", status)
            return
        self.record(step, "last_failure_0", status, also=None if step.interval else "last_0")
        state = node_state(self.cib, node)
        attributes, name = child(state, "transient_attributes", id=state.get("id")), f"{resource}#{task}_{step.interval}"
        count = int(values_of(attributes, "instance_attributes").get(f"fail-count-{name}", "0").replace(INFINITY, "1000000"))
        for prefix, value in (("fail-count", INFINITY if task in ("start", "stop") else count + 1), ("last-failure", self.time)):
            block = child(attributes, "instance_attributes", id=f"status-{state.get('id')}")
            child(block, "nvpair", id=f"{node}-{prefix}-{name.replace('#', '.')}", name=f"{prefix}-{name}")
            put(attributes, "instance_attributes", f"{prefix}-{name}", value)

    def record(self, step, suffix, status=None, also=None):
        task, resource, node = step.action
        state, agent = node_state(self.cib, node), primitive(self.cib, resource)
        history = child(child(child(state, "lrm", id=state.get("id")), "lrm_resources"), "lrm_resource", id=resource,
                        class_=agent.get("class"), provider=agent.get("provider"), type=agent.get("type"))
        expected = int(step.attributes.get("CRM_meta_op_target_rc", 0))
        status = expected if status is None else status
        self.time, self.call = self.time + 1, self.call + 1
        key = f"{self.call}:{self.number}:{expected}:{DC}"
        for name in (f"{resource}_{ending}" for ending in (suffix, also) if ending):
            remove(history, lambda entry: entry.get("id") == name)
            add(history, "lrm_rsc_op", id=name, operation_key=f"{resource}_{task}_{step.interval}", operation=task,
                crm_feature_set=self.cib.get("crm_feature_set"), transition__key=key, transition__magic=f"0:{status};{key}",
                call__id=self.call, rc__code=status, op__status=0, interval=step.interval, last__rc__change=self.time,
                op__digest=digest(step), migrate_source=step.attributes.get("CRM_meta_migrate_source"),
                migrate_target=step.attributes.get("CRM_meta_migrate_target"))


def after(cib, plan):
    """A copy of the CIB in which all actions of the plan have succeeded."""
    cib = copy.deepcopy(cib)
    Transition(cib).run(plan.steps[key] for key in plan.earlier)
    return cib


class Course:
    """What a program does with a CIB until nothing is left to do, if all actions succeed."""

    def __init__(self, program, cib):
        self.plans, self.cibs, self.settles = [], [], False
        while len(self.plans) < MOST_PLANS and not self.settles:
            plan = program.plan(cib)
            cib, self.settles = after(cib, plan) if plan.steps else cib, plan.is_idle
            self.plans.append(plan)
            self.cibs.append(cib)
        self.changes = [change for plan in self.plans for change in sorted(plan.changes)]


@dataclasses.dataclass(frozen=True)
class Failure:
    resource: str
    node: str
    task: str
    on_fail: str
    is_latest: bool  # Nothing was done to the resource on that node since.


def has_fencing(cib):
    return values_of(cib, "configuration/crm_config/*").get("stonith-enabled") != "false"


def operation(cib, resource, task, interval):
    """The <op> that configures an action, or None."""
    return primitive(cib, resource).find(f"operations/op[@name='{task}'][@interval='{f'{interval // 1000}s' if interval else 0}']")


def on_fail(cib, resource, entry):
    """What is to follow if the entry is a failure; else None."""
    task = entry.get("operation")
    if entry.get("rc-code") == entry.get("transition-key").split(":")[2] and not entry.get("id").endswith("_last_failure_0"):
        return None
    configured = operation(cib, resource, task, int(entry.get("interval")))
    policy = None if configured is None else configured.get("on-fail")
    # A node cannot be emptied of what does not stop, and nothing here has a container.
    if task == "stop" and policy in (None, "standby", "restart-container"):
        return "fence" if has_fencing(cib) else "block"
    return "stop" if policy == "fence" and not has_fencing(cib) else policy or "restart"


def histories(cib):
    """(resource, node, its entries from the oldest on). Without fencing, what a lost node did no longer counts."""
    for state in cib.iter("node_state"):
        if state.get("crmd") == "online" or has_fencing(cib):
            for history in state.iter("lrm_resource"):
                entries = sorted(history, key=lambda entry: int(entry.get("call-id")))
                yield history.get("id"), state.get("uname"), [entry for entry in entries if entry.get("operation") in RECORDED]


def failures(cib):
    return [Failure(resource, node, entry.get("operation"), policy,
                    not any(later.get("interval") == "0" and later.get("call-id") != entry.get("call-id")
                            for later in entries[number:]))
            for resource, node, entries in histories(cib) for number, entry in enumerate(entries)
            if (policy := on_fail(cib, resource, entry))]


def roles(cib):
    """{(resource, node): "Started" or "Promoted"} for all that is active, or may be after a failure or in a migration."""
    found, latest, departures = {}, {}, []
    for resource, node, entries in histories(cib):
        for entry in (entry for entry in entries if entry.get("interval") == "0"):
            task, worked = entry.get("operation"), on_fail(cib, resource, entry) in (None, "ignore")
            latest[resource, node] = int(entry.get("last-rc-change"))
            if task == "monitor" or (task == "stop" and worked):  # No probe here finds anything.
                found.pop((resource, node), None)
            elif task == "stop":
                found.setdefault((resource, node), "Started")
            else:
                found[resource, node] = "Promoted" if task == "promote" or (task == "demote" and not worked) else "Started"
            if task == "migrate_to":
                departures.append((resource, entry.get("migrate_target"), latest[resource, node]))
    for resource, target, time in departures:
        if latest.get((resource, target), time) < time:
            found[resource, target] = "Started"
    return found

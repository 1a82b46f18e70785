"""Reads a transition graph, so that those of two programs can be compared by meaning."""
import dataclasses
import functools
import typing
import xml.etree.ElementTree as ET

CHANGES = ("start", "stop", "promote", "demote", "migrate_to", "migrate_from", "fence")


class Action(typing.NamedTuple):
    """The instances of a clone are told apart by their nodes only. A notification has a task such as "pre-start"."""
    task: str
    resource: str
    node: str

    def __repr__(self):
        return " ".join(filter(None, self))

    @property
    def is_notification(self):
        return self.task.startswith(("pre-", "post-"))


@dataclasses.dataclass
class Step:
    action: Action | None  # None for a pseudo event.
    attributes: dict[str, str]
    inputs: list[str]

    @property
    def interval(self):
        return int(self.attributes.get("CRM_meta_interval", 0))


def read_step(synapse):
    event = synapse.find("action_set")[0]
    attributes = {name: value for block in event.findall("attributes") for name, value in block.items()}
    task, primitive = event.get("operation"), event.find("primitive")
    if task == "notify" and event.tag == "rsc_op":
        task = f"{attributes['CRM_meta_notify_type']}-{attributes['CRM_meta_notify_operation']}"
    resource = "" if primitive is None else primitive.get("id").split(":")[0]
    action = None if event.tag == "pseudo_event" else Action("fence" if task == "stonith" else task, resource, event.get("on_node"))
    return event.get("id"), Step(action, attributes, [trigger[0].get("id") for trigger in synapse.findall("inputs/trigger")])


class Plan:
    def __init__(self, graph):
        self.steps = dict(read_step(synapse) for synapse in ET.fromstring(graph))
        real = [step for step in self.steps.values() if step.action]
        self.changes = {step.action for step in real if step.action.task in CHANGES}
        self.notifications = {step.action for step in real if step.action.is_notification}
        self.monitors = {(step.action, step.interval) for step in real if step.action.task == "monitor" and step.interval}
        self.is_idle = not self.changes and not any(step.action.task == "monitor" and not step.interval for step in real)

    @functools.cached_property
    def earlier(self):
        """For each step that can run, all that it waits for. The keys are in an order in which the steps can run."""
        found, waiting = {}, sorted(self.steps, key=int)
        while ready := [key for key in waiting if all(first in found for first in self.steps[key].inputs)]:
            for key in ready:
                inputs = self.steps[key].inputs
                found[key] = set(inputs).union(*(found[first] for first in inputs))
            waiting = [key for key in waiting if key not in found]
        return found

    @property
    def can_finish(self):
        return len(self.earlier) == len(self.steps)

    @functools.cached_property
    def orders(self):
        """All pairs of changes and notifications of which the second waits for the first."""
        compared = self.changes | self.notifications
        names = {key: step.action for key, step in self.steps.items() if step.action in compared}
        return {(names[first], names[then]) for then in names for first in self.earlier.get(then, ()) if first in names}

    def key_of(self, action):
        return next(key for key, step in self.steps.items() if step.action == action)

    def before(self, key, chosen):
        """Steps that may have run when the step `key` begins: all that it waits for, and of the unrelated ones those that
        `chosen()` lets pass."""
        done = {}
        for other, waits in self.earlier.items():
            if other in self.earlier[key] or (other != key and waits <= done.keys() and chosen()):
                done[other] = self.steps[other]
        return list(done.values())

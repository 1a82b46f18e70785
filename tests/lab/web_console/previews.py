"""Compares the preview of an action with what the cluster then does."""
import re
import xml.etree.ElementTree as ET

from lab.harness import FENCING, expect, wait_for

from .console_lab import PATIENCE

ENDS_PROMOTED = re.compile(r"\bPromoted( \S+)? \)")


def device(nodes):
    """It leaves its target off, as a preview assumes."""
    return FENCING.format(nodes=nodes).replace(" op ", " pcmk_reboot_action=off op ")


def configured(name):
    return name.partition(":")[0]


class Judge:
    """Takes actions in the console of n1, and learns their effect from crm_mon and from the histories in the CIB."""

    def __init__(self, console):
        self.cluster, self.alice = console.cluster, console.login("alice")

    def roles(self):
        """Whether it is promoted, by resource and node."""
        return {(configured(resource.get("id")), node.get("name")): resource.get("role") == "Promoted"
                for resource in self.cluster.view("n1").root.iterfind("resources//resource") for node in resource.iterfind("node")}

    def operations(self):
        status = ET.fromstring(self.cluster.lab.exec("n1", "cibadmin", "-Q", "-o", "status", check=True).stdout)
        return {(configured(history.get("id")), op.get("transition-key")) for history in status.iter("lrm_resource")
                for op in history if op.get("operation") in ("start", "stop", "promote", "demote")}

    def check(self, action, *announced, assumes=None, unsure=()):
        """`announced`: steps that must be in the preview, in this order. `unsure`: resources that it cannot know about."""
        before, earlier = self.roles(), self.operations()
        preview = self.alice.act(action)
        steps = [step for step in preview["transition"] if step["resource"] and not step["blocked"]]
        story = "\n".join([str(action), *(step["text"] for step in preview["transition"]), *preview["warnings"]])
        off = action["node"] if action["action"] == "confirm-off" else None
        predicted = {place: role for place, role in before.items() if place[1] != off}
        for step in steps:
            predicted.pop((configured(step["resource"]), step["from"]), None)
        for step in steps:
            if step["action"] != "Stop":
                predicted[configured(step["resource"]), step["to"]] = bool(ENDS_PROMOTED.search(step["text"]))
        # crm_mon does not list the connections to guests.
        listed = {configured(each.get("id")) for each in self.cluster.view("n1").root.iterfind("resources//resource")}
        judged = (listed | {name for name, _ in before}) - set(unsure)

        def differences():
            return sorted(each for each in set(self.roles().items()) ^ set(predicted.items()) if each[0][0] in judged)

        wait_for(lambda: not differences(), PATIENCE, "the state that was predicted", every=0.2,
                 last=lambda: f"{story}\ndifferences: {differences()}\n{self.cluster.text('n1')}")
        self.cluster.idle("n1")
        expect(not differences(), f"{story}\nlater: {differences()}")
        touched = {name for name, _ in self.operations() - earlier}
        touched |= {name for (name, _), _ in set(predicted.items()) - set(before.items())}
        touched |= {name for name, node in before.keys() - predicted.keys() if node != off}
        expect(touched & judged == {configured(step["resource"]) for step in steps} & judged, f"{story}\ntouched: {touched}")
        told = [f"{step['action']} {configured(step['resource'])}" for step in steps]
        expect(list(dict.fromkeys(each for each in told if each in announced)) == list(announced), story)
        assumptions = " ".join(preview["assumptions"])
        expect(assumes in assumptions if assumes else not assumptions, f"{story}\nassumptions: {assumptions}")
        return preview


def on(verb, resource, **more):
    return {"action": verb, "resource": resource, **more}


def of_node(verb, node):
    return {"action": verb, "node": node}

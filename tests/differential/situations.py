"""The situations in which the two programs are compared. The reference leads up to each, so none depends on Systole.

Each kind of situation draws from a random stream of its own, so a new kind changes no other.
"""
import copy
import dataclasses
import random
import xml.etree.ElementTree as ET

import events
import history
from clusters import Cluster, Event
from documents import INFINITY, add, add_pairs, primitive, put
from plans import Action, Step
from programs import ProgramError

ON_FAIL = [None, "ignore", "block", "stop", "restart", "standby", "fence", "restart-container"]
AFTER_MIGRATION = [None] * 4 + ["undo", "undo", "loss", "standby"]


@dataclasses.dataclass
class Situation:
    name: str
    cib: ET.Element
    story: str = ""


class Situations:
    def __init__(self, seed, reference):
        self.seed, self.reference, self.cluster = seed, reference, Cluster(seed)
        self.left_out = []  # Why some situations could not be reached.

    def __iter__(self):
        cold = self.cluster.document()
        yield Situation("cold", cold)
        try:
            settled = self.settle(cold)
        except ProgramError as error:
            self.left_out.append(f"all but the cold start: {error}")
            return
        yield Situation("settled", settled)
        for kind in (self.one_event, self.stuck, self.failed_monitor, self.failed_action, self.failed_stop, self.two_events,
                     self.migration):
            try:
                yield from kind(copy.deepcopy(settled), random.Random(f"{self.seed} {kind.__name__}"))
            except ProgramError as error:
                self.left_out.append(f"{kind.__name__}: {error}")

    def settle(self, cib):
        for _ in range(history.MOST_PLANS):
            cib = self.reference.simulate(cib, "--simulate")
            if self.reference.plan(cib).is_idle:
                return cib
        raise ProgramError("the reference never settles")

    def inject(self, cib, event):
        """Has the reference record a failed operation. Returns (the CIB, the failure in words), or (None, None)."""
        node, role = events.place_of(cib, event)
        if not role:
            return None, None
        failure = f"{event.member}_{event.kind}_0@{node}={history.FAILED}"
        if event.kind == "monitor":
            interval = history.monitor_step(event.member, node, role == "Promoted").interval
            failure = f"{event.member}_monitor_{interval}@{node}={events.monitor_status(event)}"
        cib = self.reference.simulate(cib, "--op-inject", failure)
        for entries in cib.iter("lrm_resource"):  # A cluster records the digest of the parameters with a failure too.
            digests = {entry.get("interval"): entry.get("op-digest") for entry in entries if entry.get("op-digest")}
            for entry in entries:
                if not entry.get("op-digest") and entry.get("interval") in digests:
                    entry.set("op-digest", digests[entry.get("interval")])
        for pair in cib.iter("nvpair"):  # A cluster counts a failed start or stop as INFINITY.
            if pair.get("name").startswith("fail-count-") and event.kind != "monitor":
                pair.set("value", INFINITY)
        return cib, failure

    def one_event(self, cib, _draw):
        event = self.cluster.event
        cib, story = self.inject(cib, event) if event.kind in ("monitor", "start", "stop") else (cib, events.happen(cib, event))
        if story:
            yield Situation("event", cib, story)

    def stuck(self, cib, _draw):
        """An event while one resource is blocked by a failed stop, or is left alone at the administrator's wish."""
        how, member, event = self.cluster.stuck_how, self.cluster.stuck_member, self.cluster.stuck_event
        if how == "blocked":
            add(primitive(cib, member).find("operations"), "op", id="stuck", name="stop", interval="0", on__fail="block")
            cib, _ = self.inject(cib, dataclasses.replace(event, kind="stop", member=member))
        else:
            add_pairs(primitive(cib, member), "meta_attributes", "stuck",
                      {"is-managed": "false"} if how == "unmanaged" else {"maintenance": "true"})
        if cib is not None:
            yield Situation("stuck", cib, f"{member} {how}, {events.happen(cib, event)}")

    def draw_event(self, draw, kinds):
        resource = draw.choice(self.cluster.resources + [clone for clone in self.cluster.resources if clone.promotable] * 2)
        return Event(draw.choice(kinds), resource.id, draw.choice(resource.members).id, draw.randrange(60))

    @staticmethod
    def maybe_notify(cib, draw):
        if draw.random() < .5:
            for clone in cib.iter("clone"):
                put(clone, "meta_attributes", "notify", "true", f"{clone.get('id')}-notifies")

    def maybe_event(self, cib, draw):
        """Half of the time, one more event. Returns the end of a story."""
        story = draw.random() < .5 and events.happen(cib, self.draw_event(draw, ["standby", "ban", "loss", "undo"]))
        return f", {story}" if story else ""

    def failed_monitor(self, cib, draw):
        self.maybe_notify(cib, draw)
        event = self.draw_event(draw, ["monitor"])
        node, role = events.place_of(cib, event)
        if role:
            step = history.monitor_step(event.member, node, role == "Promoted")
            story = events.set_on_fail(cib, step, draw.choice(ON_FAIL + ["demote"] * 2 * (role == "Promoted")))
            events.happen(cib, event)
            yield Situation("failed-monitor", cib, story + self.maybe_event(cib, draw))

    def fail_in_plan(self, cib, draw, tasks, policies):
        """An event sets the cluster to work, and one action of the plan fails. Returns the story, or None."""
        self.maybe_notify(cib, draw)
        cause = events.happen(cib, self.draw_event(draw, ["standby", "ban", "monitor"]))
        plan = self.reference.plan(cib)
        candidates = sorted(action for action in plan.changes if action.task in tasks and action.resource != "fence")
        if not candidates:
            return None
        task = draw.choice(sorted({action.task for action in candidates}))
        key = plan.key_of(draw.choice([action for action in candidates if action.task == task]))
        transition = history.Transition(cib)
        transition.run(plan.before(key, lambda: draw.random() < .8))
        transition.fail(plan.steps[key])
        return f"{cause}, {events.set_on_fail(cib, plan.steps[key], draw.choice(policies + ['demote'] * 2 * (task == 'promote')))}"

    def failed_action(self, cib, draw):
        if story := self.fail_in_plan(cib, draw, ("start", "promote", "demote"), ON_FAIL):
            yield Situation("failed-action", cib, story)

    def failed_stop(self, cib, draw):
        fencing = draw.random() < .6
        if not fencing:
            put(cib.find(".//crm_config"), "cluster_property_set", "stonith-enabled", "false")
        if story := self.fail_in_plan(cib, draw, ("stop",), ON_FAIL + [None, None, "block"]):
            yield Situation("failed-stop", cib, ("" if fencing else "no fencing, ") + story + self.maybe_event(cib, draw))

    def two_events(self, cib, draw):
        """The second event comes in the middle of the transition that follows the first, or after the cluster has settled."""
        self.maybe_notify(cib, draw)
        first = events.happen(cib, self.draw_event(draw, events.KINDS))
        if not first:
            return
        yield Situation("first", cib, first)
        plan = self.reference.plan(cib)
        if not plan.changes:
            return
        halfway, next_action = copy.deepcopy(cib), draw.choice(sorted(plan.changes))
        history.Transition(halfway).run(plan.before(plan.key_of(next_action), lambda: draw.random() < .8))
        if second := events.happen(halfway, self.draw_event(draw, events.KINDS + ["undo"] * 4)):
            yield Situation("interrupted", halfway, f"{first}, and before {next_action}: {second}")
        settled = history.Course(self.reference, cib).cibs[-1]
        if second := events.happen(settled, self.draw_event(draw, events.KINDS + ["undo"] * 4)):
            yield Situation("second", settled, f"{first}, later {second}")

    def migration(self, cib, draw):
        """A live migration that has got to some point, perhaps to a node on which the resource has been before."""
        active = {resource for resource, _ in history.roles(cib)}
        machines = [resource.id for resource in self.cluster.resources if resource.kind == "primitive" and resource.id in active]
        if not machines:
            return
        machine = draw.choice(machines)
        put(primitive(cib, machine), "meta_attributes", "allow-migrate", "true", "migrates")
        draw.shuffle(cib.find("status"))
        story = events.happen(cib, Event(draw.choice(["ban", "standby"]), machine, machine, 0))
        yield Situation("migration-due", copy.deepcopy(cib), story)
        plan = self.reference.plan(cib)
        halves = {action.task: action for action in plan.changes if action.resource == machine}
        if "migrate_to" not in halves:
            return
        source, target = halves["migrate_to"].node, halves["migrate_from"].node
        if draw.random() < .5:
            migrate(cib, machine, source, target)
            migrate(cib, machine, target, source)
            story = f"there and back, {story}"
        task, fails = draw.choice([("migrate_to", True), ("migrate_from", True)] + [("migrate_from", False), ("stop", False)] * 2)
        key, transition = plan.key_of(halves[task]), history.Transition(cib)
        transition.run(plan.before(key, lambda: draw.random() < .8))
        if fails:
            transition.fail(plan.steps[key])
        story += f", {halves[task]} {'fails' if fails else 'is next'}"
        if kind := draw.choice(AFTER_MIGRATION):
            story += ", " + events.happen(cib, Event(kind, machine, machine, 0), draw.choice([source, target]))
        yield Situation("migration", cib, story)


def migrate(cib, machine, source, target):
    """Records a whole live migration."""
    route = {"CRM_meta_migrate_source": source, "CRM_meta_migrate_target": target}
    history.Transition(cib).run([Step(Action("migrate_to", machine, source), route, []),
                                 Step(Action("migrate_from", machine, target), route, []),
                                 Step(Action("stop", machine, source), {}, []), history.monitor_step(machine, target, False)])

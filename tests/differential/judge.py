"""Judges the difference between what Systole and the reference do with one CIB.

Systole goes on until it has settled. If the first plans differ, or its later ones change anything, so does the reference,
and the two courses are compared.
A difference is harmful unless its kind is in HARMLESS.
"""
import collections
import dataclasses

import history
import notifications
import rules
from configuration import Configuration, number
from programs import ProgramError, UnsafePlan

HARMLESS = {
    "reference-fails": "The reference cannot finish its plan or never settles, and Systole settles without a duplicate.",
    "reference-breaks-rule": "The reference breaks a rule of the manual that Systole keeps.",
    "more-services-run": "Systole runs more, and breaks no further rule.",
    "other-services-run": "Not everything can run, and what Systole leaves out has no higher priority.",
    "restart-by-order": "A mandatory order asks for the restart that only Systole makes.",
    "move-by-preference": "The move that only Systole makes meets higher scores, stickiness included.",
    "fewer-stops": "Systole interrupts less, and breaks no further rule.",
    "other-stops": "Each program interrupts something that the other spares, and the same services run.",
    "other-node": "The same services are interrupted and run, within the same rules, on other nodes.",
    "same-end": "The same services are interrupted, and the end is the same.",
}


@dataclasses.dataclass
class Difference:
    kind: str
    details: object = ""

    @property
    def is_harmful(self):
        return self.kind not in HARMLESS


@dataclasses.dataclass
class Verdict:
    same_changes: bool | None  # None if the reference has no plan to compare with.
    differences: list[Difference]


class Outcome:
    """What a course means for one part of the cluster."""

    def __init__(self, configuration, course, breaches, before, members):
        def own(roles):
            return {key: role for key, role in roles.items() if key[0] in members}

        self.changes = {change for change in course.changes if change.resource in members or change.task == "fence"}
        self.breaches = {breach for breach in breaches if breach.member in members}
        self.roles = own(history.roles(course.cibs[-1]))
        self.services, self.services_at_once = services(self.roles), services(own(history.roles(course.cibs[0])))
        migrated = {(change.resource, change.node) for change in self.changes if change.task == "migrate_to"}
        for change in self.changes:  # The rest of a migration that had begun interrupts nothing.
            hosts = {key for key in before if key[0] == change.resource}
            if change.task == "migrate_from" and len(hosts) > 1:
                migrated |= hosts
        # What is not cloned is interrupted once, even if it has to be stopped on both sides of a migration.
        ended = {(member, task, node if configuration.owner[member].cloned else None) for task, member, node in self.changes
                 if task in ("stop", "demote") and (member, node) in before.keys() - migrated}
        self.interruptions = collections.Counter((member, task) for member, task, _ in ended)


def services(roles):
    return collections.Counter([(member, "Started") for member, _ in roles]
                               + [(member, role) for (member, _), role in roles.items() if role == "Promoted"])


def listed(counter):
    return sorted(" ".join(key) for key in counter)


def compare_outcomes(configuration, before, members, ours, theirs):
    """The most serious difference in one part of the cluster, or None."""
    def priority(some):
        return max(number(configuration.meta[member].get("priority", 0)) for member, _ in some)

    def preferences(outcome):
        return rules.preferences_met(configuration, before, outcome.roles, members)

    def promotion_scores(outcome):
        return sum(number(configuration.attributes[node].get(f"master-{member}", 0))
                   for (member, node), role in outcome.roles.items() if role == "Promoted")

    if ours.breaches - theirs.breaches:
        return Difference("rule-broken", sorted(ours.breaches - theirs.breaches))
    if theirs.breaches - ours.breaches:
        return Difference("reference-breaks-rule", sorted(theirs.breaches - ours.breaches))
    fewer, more = theirs.services - ours.services, ours.services - theirs.services
    if fewer and more and priority(fewer) <= priority(more):
        return Difference("other-services-run", f"{listed(more)} instead of {listed(fewer)}")
    if fewer or more:
        return Difference("service-down" if fewer else "more-services-run", listed(fewer or more))
    if before and (late := theirs.services_at_once - ours.services_at_once):
        return Difference("down-until-next-plan", listed(late))
    extra, spared = ours.interruptions - theirs.interruptions, theirs.interruptions - ours.interruptions
    if extra and spared:
        return Difference("other-stops", f"{listed(extra)} instead of {listed(spared)}")
    if spared:
        return Difference("fewer-stops", listed(spared))
    if extra and all(rules.is_restarted_by_order(configuration, member, theirs.changes, before) for member, _ in extra):
        return Difference("restart-by-order", listed(extra))
    if extra:
        return Difference("move-by-preference" if preferences(ours) > preferences(theirs) else "needless-stop", listed(extra))
    if promotion_scores(ours) < promotion_scores(theirs) and preferences(ours) < preferences(theirs):
        return Difference("worse-replica", sorted(ours.changes ^ theirs.changes)[:6])
    if ours.changes != theirs.changes:
        return Difference("same-end" if ours.roles == theirs.roles else "other-node", sorted(ours.changes ^ theirs.changes)[:6])
    return None


def compare_courses(configuration, cib, ours, theirs):
    fenced = [sorted({change.node for change in course.changes if change.task == "fence"}) for course in (ours, theirs)]
    if fenced[0] != fenced[1]:
        return [Difference("fencing-differs", f"{fenced[0]} instead of {fenced[1]}")]
    before, found = history.roles(cib), []
    breaches = [rules.breaches(configuration, cib, course) for course in (ours, theirs)]
    for members in configuration.parts():
        if members != {"fence"}:  # A fencing device works wherever it is placed.
            outcomes = [Outcome(configuration, course, own, before, members) for course, own in zip((ours, theirs), breaches)]
            found.append(compare_outcomes(configuration, before, members, *outcomes))
    return list(filter(None, found))


def compare_plans(configuration, cib, ours, theirs):
    """Differences that lie in the first plans themselves."""
    common = ours.changes & theirs.changes
    if missing := sorted(pair for pair in theirs.orders - ours.orders
                         if common.issuperset(pair) and rules.must_precede(configuration, *pair)):
        yield Difference("order-missing", missing[:3])
    if ours.changes == theirs.changes and theirs.monitors - ours.monitors:
        yield Difference("monitor-missing", sorted(theirs.monitors - ours.monitors))
    for kind, details in notifications.differences(configuration, history.roles(cib), ours, theirs):
        yield Difference(kind, details)


def own_faults(configuration, cib, course):
    """What is wrong whatever the reference does."""
    if not course.settles:
        return [Difference("never-settles", course.changes[-4:])]
    twice = {breach for state in course.cibs for breach in rules.duplicates(configuration, history.roles(state))}
    if twice:  # Those that were there before may need two plans, or the administrator.
        twice -= set(rules.duplicates(configuration, history.roles(cib)))
        if not rules.stuck(configuration, cib):
            twice.update(rules.duplicates(configuration, history.roles(course.cibs[-1])))
    return [Difference("active-twice", sorted(twice))] if twice else []


def attempt(work, *arguments):
    """For the reference, whose failures are no faults of ours."""
    try:
        return work(*arguments)
    except ProgramError:
        return None


def judge(cib, ours, reference):
    configuration, theirs = Configuration(cib), attempt(reference.plan, cib)
    verdict = Verdict(False if theirs else None, [])
    try:
        course = history.Course(ours, cib)
    except ProgramError as error:
        verdict.differences.append(Difference("unsafe-plan" if isinstance(error, UnsafePlan) else "error", error))
        return verdict
    if theirs:
        verdict.same_changes = course.plans[0].changes == theirs.changes
        verdict.differences += compare_plans(configuration, cib, course.plans[0], theirs)
    if faults := own_faults(configuration, cib, course):
        verdict.differences += faults
    elif not verdict.same_changes or any(plan.changes for plan in course.plans[1:]):
        their_course = attempt(history.Course, reference, cib)
        if their_course and their_course.settles:
            verdict.differences += compare_courses(configuration, cib, course, their_course)
        else:
            verdict.differences.append(Difference("reference-fails"))
    return verdict

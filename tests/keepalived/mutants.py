"""Known mistakes, which are put back by editing what the import has written."""
import dataclasses
import re
from collections.abc import Callable

from lab.client import LabError

from .judge import Difference, Kind, Scene
from .plan import Act, Fault, Plan, Setup, Step

_RULE = r"^location [^\n]*(?:\\\n[^\n]*)?\bnot_defined vrrp-[^\n]*\n"
_NAME = r"\bname=\"?vrrp-[\w.-]+\"?"


def _without(pattern: str, text: str) -> str:
    edited, count = re.subn(pattern, "", text, flags=re.M)
    if not count:
        raise LabError(f"the import has written nothing that matches {pattern}")
    return edited


@dataclasses.dataclass(frozen=True)
class Mutant:
    edit: Callable[[str], str]
    occasion: Callable[[Setup, Step], bool]  # Whether the mistake can show in a step of the preferred node, with no other fault.
    sign: Callable[[Difference], bool]

    def _may_show(self, setup: Setup, step: Step) -> bool:
        return step.node == setup.preferred and not step.others and self.occasion(setup, step)

    def may_show_in(self, plan: Plan) -> bool:
        setup = plan.setup
        return any(self._may_show(setup := setup.after(step), step) for step in plan.steps)

    def shows(self, scene: Scene, difference: Difference) -> bool:
        return self._may_show(scene.setup, scene.step) and self.sign(difference)


MUTANTS = {
    # A node that recovers goes from FAULT straight to MASTER.
    "no-backup": Mutant(lambda text: _without(_NAME, _without(_RULE, text)),
                        lambda setup, step: setup.preempt and (step.act, step.fault) == (Act.END, Fault.TRACKER),
                        lambda found: (found.kind, found.theirs, found.ours) == (Kind.STATES, ("BACKUP", "MASTER"), ("MASTER",))),
    # A node that boots takes the address without listening, and keeps it in spite of nopreempt.
    "no-listening": Mutant(lambda text: _without(_RULE, text),
                           lambda setup, step: not setup.preempt and step.act is Act.SLOW_BOOT,
                           lambda found: found.kind is Kind.HOLDERS)}

"""Known mistakes, which are put back by editing what the import has written."""
import dataclasses
import itertools
import pathlib
import re
import subprocess
from collections.abc import Callable

from judge import Difference, Kind, Scene
from lab.client import Lab, LabError
from plan import NODES, Act, Fault, Plan, Setup, Step

_RULE = r"^location [^\n]*(?:\\\n[^\n]*)?\bnot_defined vrrp-[^\n]*\n"
_NEW_PARAMETER = (r"\b(?:name=vrrp-[\w.-]+|(?:advert_int|interfaces|weight_attributes|notify_master_rx_lower_pri\w*)="
                  r"(?:\"[^\"]*\"|\S+))")


def _without(pattern: str, text: str) -> str:
    edited, count = re.subn(pattern, "", text, flags=re.M)
    if not count:
        raise LabError(f"the import has written nothing that matches {pattern}")
    return edited


def _without_listening(_: Lab, text: str) -> str:
    return _without(_RULE, text)


def _with_released_notifier(lab: Lab, text: str) -> str:
    """The agent of release 0.3.0, which leaves FAULT only at a monitor."""
    agent = subprocess.run(["git", "show", "7153e374:agents/vrrp/vrrp-notify"], cwd=pathlib.Path(__file__).parent,
                           check=True, capture_output=True, text=True).stdout
    for node in NODES:
        lab.exec(node, "install", "-D", "/dev/stdin", "/usr/lib/ocf/resource.d/released/vrrp-notify", input=agent, check=True)
    return _without(_NEW_PARAMETER, _without(_RULE, text)).replace("ocf:systole:vrrp-notify", "ocf:released:vrrp-notify")


@dataclasses.dataclass(frozen=True)
class Mutant:
    edit: Callable[[Lab, str], str]
    occasion: Callable[[Setup, Step], bool]  # Whether the mistake can show in a step of the preferred node, with no other fault.
    sign: Callable[[Difference], bool]

    def _may_show(self, setup: Setup, step: Step) -> bool:
        return step.node == setup.preferred and not step.others and self.occasion(setup, step)

    def may_show_in(self, plan: Plan) -> bool:
        setups = list(itertools.accumulate(plan.steps, Setup.after, initial=plan.setup))
        return any(map(self._may_show, setups[1:], plan.steps))

    def shows(self, scene: Scene, difference: Difference) -> bool:
        return self._may_show(scene.setup, scene.step) and self.sign(difference)


MUTANTS = {
    # A node that recovers goes from FAULT straight to MASTER.
    "no-backup": Mutant(_with_released_notifier,
                        lambda setup, step: setup.preempt and (step.act, step.fault) == (Act.END, Fault.TRACKER),
                        lambda found: (found.kind, found.theirs, found.ours) == (Kind.STATES, ("BACKUP", "MASTER"), ("MASTER",))),
    # A node that boots takes the address without listening, and keeps it in spite of nopreempt.
    "no-listening": Mutant(_without_listening,
                           lambda setup, step: not setup.preempt and step.act is Act.SLOW_BOOT,
                           lambda found: found.kind is Kind.HOLDERS)}

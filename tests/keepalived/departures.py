"""The differences that are accepted. docs/reference/departures.md has an entry for each, which names its rule."""
from collections.abc import Callable

from judge import Difference, Kind, Scene, differences, winner_of_split
from plan import Act, Fault, other


def winner_restarts_address(scene: Scene, difference: Difference) -> bool:
    """The cluster stops an address that it finds on both nodes, and starts it on the winner."""
    return (difference.kind is Kind.MOVES and difference.series is not None and difference.series.node == winner_of_split(scene)
            and (difference.theirs, difference.ours) == ((), ("removed", "added")))


def hanging_holder_stays(scene: Scene, difference: Difference) -> bool:
    """While the holder's kernel answers for the address, the other node does not take it. Systole must then do nothing at all."""
    step = scene.step
    if step.fault is not Fault.HANG or not scene.held_before("ours") == scene.ours.holders["A"] == (step.node,):
        return False
    if difference.kind is Kind.HOLDERS:
        return difference.ours == (step.node,) and (step.act is Act.BEGIN or difference.theirs == (other(step.node),))
    return difference.kind in (Kind.STATES, Kind.MOVES) and not difference.ours


RULES: tuple[Callable[[Scene, Difference], bool], ...] = (winner_restarts_address, hanging_holder_stays)


def rule_for(scene: Scene, difference: Difference) -> str | None:
    return next((rule.__name__ for rule in RULES if rule(scene, difference)), None)


def faults_of(scene: Scene) -> list[Difference]:
    return [each for each in differences(scene) if not rule_for(scene, each)]

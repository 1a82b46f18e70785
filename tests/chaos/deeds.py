"""The chores of a round as they were really done, and the harm that each has announced."""
import dataclasses
import math
import re

from chores import ROLLS, UNDONE_BY, Chore, Ending
from configuration import TOPS
from records import ADDRESS, DB, Record, What

SERVICE_NAMED = {ADDRESS: DB, **{name: service for service, top in TOPS.items() for name in (service, top)}}


@dataclasses.dataclass(frozen=True)
class Deed:
    chore: Chore
    node: str  # "-" if it names none.
    resource: str
    begin: float
    end: float
    ending: Ending
    told: tuple[str, ...]  # The lines of its standard error.
    undone: float  # When the command that undoes it has ended. For a chore that has no such command, it is `end`.

    def _warned(self, phrase: str) -> set[str]:
        """The words before the phrase in its warnings. A command that was refused has done nothing, and announces nothing."""
        pattern = re.compile(rf"WARNING: (?:[Ww]ithout [^,]*, )?(.*?)\b(?:{phrase})")
        found = map(pattern.match, self.told if self.ending is not Ending.REFUSED else ())
        return {word for each in found if each for word in ["", *re.findall(r"[\w-]+", each[1])]}

    @property
    def stopped(self) -> set[str]:
        """The services whose outage it has announced. A loss of quorum stands for all of them."""
        if self._warned("will lose quorum"):
            return set(TOPS)
        words = self._warned("will be stopped|would stop|(?:will|would) have no primary|may stay stopped")
        return {SERVICE_NAMED[word] for word in words if word in SERVICE_NAMED}

    @property
    def fenced(self) -> set[str]:
        """The nodes whose fencing it has asked for or announced."""
        asked = self.chore in (Chore.FENCE, Chore.DRILL) and self.node != "-"
        return {word for word in self._warned("will be fenced") if re.fullmatch(r"n\d+", word)} | ({self.node} if asked else set())

    def __str__(self) -> str:
        return " ".join(filter(None, [self.chore.value, self.resource, self.node.strip("-")]))


def deeds(records: list[Record]) -> list[Deed]:
    found = []
    of_chores = [each for each in records if each.what in (What.UNDERTAKEN, What.TOLD, What.FINISHED)]
    for index, began in enumerate(of_chores):
        if began.what is What.UNDERTAKEN:
            chore, later = Chore(began.subject), [each for each in of_chores[index + 1:] if each.node == began.node]
            own = [each for each in later if each.subject == began.subject]
            last = next((each for each in own if each.what is What.FINISHED), None)
            end, ending = (last.time, Ending(last.detail)) if last else (math.inf, Ending.UNKNOWN)
            undone = end
            if chore in UNDONE_BY and ending is not Ending.REFUSED:
                undone = next((each.time for each in later if (each.what, each.subject, each.detail) == (
                    What.FINISHED, UNDONE_BY[chore].value, Ending.DONE.value)), math.inf)
            told = tuple(each.detail for each in own if each.what is What.TOLD and each.time <= end)
            found.append(Deed(chore, began.node, began.detail, began.time, end, ending, told, undone))
    return found


def rolls(every: list[Deed]) -> list[Deed]:
    return [deed for deed in every if deed.chore in ROLLS]


def all_undone(every: list[Deed], time: float) -> float:
    """The first moment from `time` on at which no chore is under way or in force."""
    for deed in every:
        if deed.begin <= time:
            time = max(time, deed.undone)
    return time

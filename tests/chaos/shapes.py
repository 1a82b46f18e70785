"""The clusters that the rounds run on."""
import dataclasses


@dataclasses.dataclass(frozen=True)
class Shape:
    name: str
    size: int
    links: int = 1
    provider: str = "ring"
    arbitrator: bool = False
    remote: bool = False

    @property
    def members(self) -> list[str]:
        return [f"n{number}" for number in range(1, self.size + 1)]

    @property
    def nodes(self) -> list[str]:
        """All that run services."""
        return self.members + ["r1"] * self.remote

    @property
    def two_node(self) -> bool:
        """Each of the two members has quorum without the other."""
        return self.size == 2 and not self.arbitrator


SHAPES = {shape.name: shape for shape in (
    Shape("two", 2),
    Shape("two-links", 2, links=2),
    Shape("two-arbitrator", 2, arbitrator=True),
    Shape("two-corosync", 2, provider="corosync"),
    Shape("three", 3),
    Shape("three-links", 3, links=2),
    Shape("three-corosync", 3, provider="corosync"),
    Shape("three-remote", 3, remote=True),
    Shape("five", 5),
)}
EVERY_SHAPE = SHAPES | {"four": Shape("four", 4)}  # A cluster of five has this one after it has lost a node for good.

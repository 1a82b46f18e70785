"""Real faults of the product that the drawn services meet. Each is an expected failure until it is mended; then delete it here.

A function yields the times of the violations that its fault explains, and must explain nothing else.
"""
from collections.abc import Callable, Iterator

from records import Record
from shapes import Shape

# By name: the offence as the judge calls it, and the function.
KNOWN_FAULTS: dict[str, tuple[str, Callable[[Shape, list[Record]], Iterator[float]]]] = {}

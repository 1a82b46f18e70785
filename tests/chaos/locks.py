"""The kernel's file locks tell which processes of node/app live, whatever has ended them and whatever the agent believes.

All nodes share two folders. Each copy locks a file of its own in `copies`, and all its processes inherit that lock. Only the main
process holds the file in `mains` that is named after its node. A node that hangs keeps its locks, and one without power has none.
"""
import contextlib
import fcntl
import pathlib
from collections.abc import Iterator

FOLDERS = ("copies", "mains")


@contextlib.contextmanager
def main_has_ended(folder: pathlib.Path, node: str) -> Iterator[bool]:
    """If so, no successor serves on that node before the context is left."""
    with open(folder / "mains" / node, "rb") as file:
        try:
            fcntl.flock(file, fcntl.LOCK_SH | fcntl.LOCK_NB)
            free = True
        except BlockingIOError:
            free = False
        try:
            yield free
        finally:
            fcntl.flock(file, fcntl.LOCK_UN)  # A child that another thread has just forked may still have the descriptor.

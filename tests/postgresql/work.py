"""Notices a promotion, a rewind or a copy by its process. They last only tenths of a second, which a report may not show."""
import enum
import os
import time

from lab.client import LabError
from lab.postgresql.site import Site

_HARMLESS = {"-V", "--version", "--dry-run"}  # With these options a tool changes nothing.


class Work(enum.Enum):
    PROMOTION = "promotion"
    REWIND = "rewind"
    COPY = "copy"

    def is_done_by(self, argv: list[str]) -> bool:
        program = os.path.basename(argv[0])
        if self is Work.PROMOTION:
            return program == "PostgreSQL" and argv[1:] == ["promote"]
        return program == ("pg_rewind" if self is Work.REWIND else "pg_basebackup") and not _HARMLESS & set(argv)

    def goes_on(self, site: Site, node: str) -> bool:
        return any(map(self.is_done_by, site.processes(node).values()))


class Lookout:
    """It reads a node's command lines only shortly after its list of processes has changed, and so can look very often."""

    def __init__(self, site: Site, work: Work) -> None:
        self.site, self.work = site, work
        self.lists: dict[str, list[str]] = {}
        self.changed = dict.fromkeys(site.nodes, 0.0)
        self.unreachable_until = dict.fromkeys(site.nodes, 0.0)

    def worker(self) -> str | None:
        now = time.monotonic()
        for node in (node for node in self.site.nodes if self.unreachable_until[node] < now):
            try:
                listed = os.listdir(f"/proc/{self.site.lab.pid(node)}/root/proc")
            except (LabError, OSError):
                self.unreachable_until[node] = now + 0.2
                continue
            if listed != self.lists.get(node):
                self.lists[node], self.changed[node] = listed, now
            if now < self.changed[node] + 0.05 and self.work.goes_on(self.site, node):
                return node
        return None

"""Collects a running round's records from its three sources: the nodes, the lab's warden, and the test."""
import dataclasses
import json
import time

from lab.client import Lab
from records import Record, What

_EVENTS = {"kill": What.OFF, "start": What.ON, "freeze": What.FROZEN, "thaw": What.THAWED}


class Tail:
    """The whole lines that have been added to a file."""

    def __init__(self, path: str) -> None:
        self.file, self.rest = open(path, "rb", buffering=0), b""

    def lines(self) -> list[str]:
        *whole, self.rest = (self.rest + self.file.read()).split(b"\n")
        return [line.decode() for line in whole]


def _of_warden(line: str) -> list[Record]:
    event = json.loads(line)
    if event["what"] == "power" and event["action"] != "on":
        return [Record(event["time"], event["node"], What.FENCED, event["by"])]
    return [Record(event["time"], event["node"], _EVENTS[event["what"]])] if event["what"] in _EVENTS else []


class Journal:
    def __init__(self, lab: Lab) -> None:
        self.nodes, self.warden = Tail(lab.shared("chaos/records")), Tail(f"{lab.directory}/events.jsonl")
        self.records: list[Record] = []
        self.own: list[Record] = []

    def note(self, node: str, what: What, subject: str = "", detail: str = "") -> None:
        self.own.append(Record(time.time(), node, what, subject, detail))

    def note_stalls(self, stalls: list[tuple[float, float]]) -> None:
        """Each is noted once, however often it is given."""
        noted = {record.time for record in self.records + self.own if record.what is What.STALLED}
        self.own += [Record(begin, "-", What.STALLED, f"{end - begin:.2f}") for begin, end in stalls if begin not in noted]

    def news(self) -> list[Record]:
        new = [*map(Record.parse, self.nodes.lines()), *(each for line in self.warden.lines() for each in _of_warden(line))]
        new, self.own = sorted(new + self.own, key=lambda record: record.time), []
        first = len(self.records)
        for record in new:
            self.records.append(Record(record.time, record.node, What.OFF) if self._is_reboot(record) else record)
        return self.records[first:]

    def _is_reboot(self, record: Record) -> bool:
        """The stand-in for systemd reboots with the power switch. After an update, no daemon runs that could fence the node."""
        if record.what is not What.FENCED or record.subject != record.node:
            return False
        last = [each.what for each in self.records
                if each.node == record.node and each.what in (What.LAUNCHED, What.HALTED, What.UPDATED)]
        return last[-2:] == [What.HALTED, What.UPDATED]

    def origin(self) -> float:
        """When the faults began, or else the first record."""
        return next((record.time for record in self.records if record.what is What.OPENED),
                    self.records[0].time if self.records else 0)

    def so_far(self) -> list[Record]:
        """In order, with times that count from the origin."""
        origin = self.origin()
        return sorted((dataclasses.replace(record, time=record.time - origin) for record in self.records),
                      key=lambda record: record.time)

    def close(self) -> None:
        self.nodes.file.close()
        self.warden.file.close()

"""The product's views of the drawn services: the commands that give them, and what their outputs say."""
import dataclasses
import json
import re
import xml.etree.ElementTree as ET
from collections.abc import Callable, Iterable, Sequence
from typing import Any

from commands import HEALTH
from products import HERE
from records import CACHE
from services import Design

Reading = dict[str, Any]  # It goes into a record as JSON.
JSON = "--output-as=json"
STATUS, EXPLAIN, BEFORE, FINDINGS, RECORD, METRICS = "status", "explain", "what-if", "health", "availability", "metrics"
NOT_READY = "not-ready"
OF_STANDBYS = (NOT_READY, "file-differs")  # Kinds of findings.
WORKING_ROLES = ("Started", "Unpromoted", "Promoted")


@dataclasses.dataclass(frozen=True)
class View:
    name: str
    argv: Sequence[str]
    parse: Callable[[str], Reading]

    def read(self, output: str) -> Reading | None:
        """None if that is no answer."""
        try:
            return self.parse(output)
        except (ValueError, KeyError, ET.ParseError):
            return None


def places(on: Iterable[str], primary: Iterable[str]) -> dict[str, list[str]]:
    """Where a service works, and where it does so as the primary."""
    return {"on": sorted(on), "primary": sorted(primary)}


def of_status(output: str, names: Iterable[str]) -> Reading:
    """The status keeps Pacemaker's words, in which a failed, a pending and a lost instance still have their role."""
    root = ET.fromstring(output)
    lost = {node.get("name") for node in root.iterfind("nodes/node[@unclean='true']")}
    if (resources := root.find("resources")) is None:
        raise ValueError("the status has no resources")
    working = [(each.attrib["id"].partition(":")[0], node.attrib["name"], each.attrib["role"])
               for each in resources.iter("resource") for node in each.iterfind("node")
               if each.get("role") in WORKING_ROLES and each.get("failed") != "true"
               and each.get("pending") in (None, "Monitoring") and node.get("name") not in lost]
    return {name: places((node for own, node, _ in working if own == name),
                         (node for own, node, role in working if (own, role) == (name, "Promoted"))) for name in names}


def of_explain(output: str, name: str) -> Reading:
    working = [each for each in json.loads(output)["instance"] if each["state"] == "working"]
    return {name: places((each["from"] for each in working), (each["from"] for each in working if each["role"] == "Promoted"))}


def of_whatif(output: str, names: Iterable[str], when: str) -> Reading:
    """`when` is "before" or "after". A service that what-if calls failing is left out, because nothing is claimed of it."""
    answer = json.loads(output)
    listed, failing = {each["id"]: each for each in answer["service"]}, {each["id"] for each in answer.get("failing", [])}
    return {name: {**places(listed[name][when].split(), listed[name][f"promoted-{when}"].split()), "fate": listed[name]["fate"]}
            for name in names if name not in failing}


def of_health(output: str) -> Reading:
    """The findings about standbys are kept apart, so that none of them counts as the report of an outage."""
    found = [[each["grade"], each["kind"], each["object"], each["text"]] for each in json.loads(output)["findings"]
             if each["grade"] == "wrong" or (each["grade"] == "note" and each["area"] == "resource")]
    return {"findings": [each[:3] for each in found if each[1] not in OF_STANDBYS],
            "standbys": [each for each in found if each[1] in OF_STANDBYS]}


def of_availability(output: str, names: Iterable[str], origin: float) -> Reading:
    """Its times count from `origin`, as those of the judge's records do."""
    def row(each: Reading) -> Reading:
        outages = [[round(time - origin, 3) for time in (outage["begin"], outage["end"] or answer["until"])]
                   for outage in each["outages"]]
        return {"up": each["state"] == "up", "down": round(each["unplanned_seconds"] + each["planned_seconds"], 3),
                "unknown": each["unknown_seconds"], "outages": outages,
                "since": round(answer["since"] - origin, 3), "until": round(answer["until"] - origin, 3)}
    answer = json.loads(output)
    listed = {each["id"]: each for each in answer["resources"]}
    return {name: row(listed[name]) for name in names}


def of_metrics(output: str, names: Iterable[str]) -> Reading:
    values = dict(re.findall(r'^systole_resource_up\{resource="([^"]+)"\} (\d)', output, re.M))
    return {name: {"up": values[name] == "1"} for name in names}


def prediction(design: Design, event: str, when: str = "after") -> View:
    return View(BEFORE, ["crm", "whatif", "--all", event, JSON], lambda output: of_whatif(output, design.services, when))


def every_view(design: Design, since: int, origin: float) -> list[View]:
    """`since` begins the period of the availability, in Unix seconds. What-if tells its "before" for any event."""
    def explain(name: str) -> View:
        return View(EXPLAIN, ["crm", "explain", name, JSON], lambda output: of_explain(output, name))
    names = design.services
    return [View(STATUS, ["crm_mon", "-1", "--inactive", "--output-as=xml"], lambda output: of_status(output, names)),
            View(FINDINGS, HEALTH, of_health), prediction(design, f"{CACHE} stops", "before"),
            View(RECORD, ["crm", "availability", "--since", f"@{since}", JSON],
                 lambda output: of_availability(output, names, origin)),
            View(METRICS, [f"{HERE}/scrape"], lambda output: of_metrics(output, names)), *map(explain, names)]

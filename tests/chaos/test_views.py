#!/usr/bin/env python3
"""The rules about drawn services, on made-up records. Each must fire, and must spare its innocent neighbour."""
import dataclasses
import json
import xml.etree.ElementTree as ET
from unittest import mock

import views
from agreement import REST
from configuration import configuration
from draw import KINDS
from draw_services import DRAWN_SHAPES, SENDING, TRIALS, draw_with_services
from judge import Evidence, Offence, Verdict, judge
from known_faults import KNOWN_FAULTS
from lab.harness import Suite, expect, main
from plan import OF_SERVICES, Fault
from records import Record
from services import Agent, Check, Constraint, Design, Form, Need, Service, Unit
from shapes import SHAPES

PROGRAM, WEB, SCRIPT, CLONE, STORE = NAMES = [f"drawn-{name}" for name in ("program", "web", "script", "clone", "store")]
DESIGN = Design((Unit(PROGRAM, Form.SINGLE, (Service(PROGRAM, Agent.PROCESS, 1, 10),)),
                 Unit(WEB, Form.SINGLE, (Service(WEB, Agent.PROCESS, 2, 10, Check(5, 3)),)),
                 Unit(SCRIPT, Form.SINGLE, (Service(SCRIPT, Agent.SCRIPT, 3, 10),)),
                 Unit("drawn-clones", Form.CLONE, (Service(CLONE, Agent.PROCESS, 4, 3, Check(2, 5)),)),
                 Unit("drawn-stores", Form.PROMOTABLE, (Service(STORE, Agent.SCRIPT, 5, 3),))))
WHOLE = [*(f"-9 n1 serving {name}" for name in NAMES), f"-9 n2 serving {CLONE}", f"-9 n2 serving {STORE}",
         f"-8 n1 primary {STORE}", "0 - opened"]


def verdict(*story: str, ties: tuple[Constraint, ...] = (), shape: str = "two") -> Verdict:
    """All services run on n1, and the clones on n2 too."""
    records = sorted(map(Record.parse, [*WHOLE, *story]), key=lambda record: record.time)
    return judge(Evidence(SHAPES[shape], records, {}, None, 0, dataclasses.replace(DESIGN, constraints=ties)), finished=False)


def check(suite: Suite, title: str, offence: Offence | None, *story: str, ties: tuple[Constraint, ...] = (),
          shape: str = "two") -> None:
    with suite.step(f"{title}: {offence.value if offence else 'no violation'}"):
        found = verdict(*story, ties=ties, shape=shape)
        expect(found.offences == ([offence] if offence else []) and not found.expected, found)


def seen(view: str, reading: object, at: float = 50) -> str:
    return f"{at} n2 viewed {view} {json.dumps(reading)}"


def on(name: str, nodes: str, primary: str = "", fate: str = "moves") -> dict[str, object]:
    return {name: {**views.places(nodes.split(), primary.split()), "fate": fate}}


def places(suite: Suite) -> None:
    false, dead = Offence.FALSE_VIEW, f"10 n1 ended {PROGRAM}"
    for view in (views.STATUS, views.EXPLAIN, views.BEFORE):
        check(suite, f"{view} is right", None, dead, seen(view, on(PROGRAM, "") | on(CLONE, "n1 n2") | on(STORE, "n1 n2", "n1")))
        check(suite, f"{view} shows a dead program", false, dead, seen(view, on(PROGRAM, "n1")))
    for title, story in (("a hung server", f"10 n1 hung {WEB}"), ("a service on a node without power", "10 n1 off")):
        check(suite, f"the status shows {title}", false, story, seen(views.STATUS, on(WEB, "n1")))
    for title, reading in (("has the wrong node", on(WEB, "n2")), ("lacks an instance", on(CLONE, "n1")),
                           ("has the wrong primary", on(STORE, "n1 n2", "n2")), ("gives no answer", None)):
        check(suite, f"the status {title}", false, seen(views.STATUS, reading))
    check(suite, "the metrics call a dead program up", false, dead, seen(views.METRICS, {PROGRAM: {"up": True}}))
    check(suite, "the metrics call a working program down", false, seen(views.METRICS, {PROGRAM: {"up": False}}))
    check(suite, "replicas without a primary are down", None, f"9 n1 serving {STORE}", seen(views.METRICS, {STORE: {"up": False}}))
    check(suite, "a stall has taken the rest away", None, dead, "46 - stalled 3", seen(views.STATUS, on(PROGRAM, "n1")))
    check(suite, "a stall was long before the look", false, dead, "30 - stalled 3", seen(views.STATUS, on(PROGRAM, "n1")))
    check(suite, "the cluster never rests", false, "50 - restless")


def findings(suite: Suite) -> None:
    def health(*found: str) -> str:
        return seen(views.FINDINGS, {"findings": [each.split() for each in found], "standbys": []})
    false, dead = Offence.FALSE_VIEW, f"10 n1 ended {PROGRAM}"
    check(suite, "health names a dead program", None, dead, health(f"wrong not-running {PROGRAM}"))
    check(suite, "health fails only for something else", false, dead, health("wrong node-absent n2"))
    check(suite, "health has only a note", false, dead, health(f"note not-running {PROGRAM}"))
    check(suite, "health calls a working program down", false, health(f"note not-running {PROGRAM}"))
    check(suite, "health remembers the crash loop of a working program", None, health(f"wrong crash-loop {PROGRAM}"))
    check(suite, "health passes during a stop", None, f"9 - asked stop {PROGRAM}", dead, health())
    check(suite, "health passes after the stop was undone", false, f"9 - asked stop {PROGRAM}", dead,
          f"20 - settled stop {PROGRAM}", health())
    hang = (f"10 n1 hung {WEB}", f"56 n1 began {WEB} stop")
    check(suite, "health passes before two checks must have failed", None, *hang, "41 n2 passed 0.1")
    check(suite, "health passes after that", Offence.FALSE_VERDICT, *hang, "43 n2 passed 0.1")
    check(suite, "health fails after that", None, *hang, f"43 n2 failed 0.1 not-running:{WEB} | text")
    check(suite, "health passes during the recovery", None, *hang, "57 n2 passed 0.1")
    check(suite, "health passes while another instance answers", None, f"10 n1 hung {CLONE}", "43 n2 passed 0.1", "60 - closed")


def downtimes(suite: Suite) -> None:
    def record(name: str, *outages: tuple[float, float], down: float | None = None, unknown: float = 0) -> str:
        seconds = sum(end - begin for begin, end in outages) if down is None else down
        row = {"up": True, "down": seconds, "unknown": unknown, "outages": outages, "since": 0, "until": 100}
        return seen(views.RECORD, {name: row}, 100)

    def outage(name: str, how: str, begin: int = 10, end: int = 50) -> tuple[str, ...]:
        return f"{begin} n1 {how} {name}", f"{end} n1 serving {name}"
    wrong, crash, hang = Offence.WRONG_DOWNTIME, outage(PROGRAM, "ended"), outage(WEB, "hung")
    check(suite, "a program's end is recorded at once", None, *crash, record(PROGRAM, (10.1, 51)))
    check(suite, "a program's end is recorded by the regular monitor", wrong, *crash, record(PROGRAM, (18, 51)))
    check(suite, "a script's monitor finds the end", None, *outage(SCRIPT, "ended"), record(SCRIPT, (20, 50)))
    check(suite, "a script's stop is recorded an interval late", wrong, *outage(SCRIPT, "draining"), record(SCRIPT, (20, 50)))
    check(suite, "a hang is dated from the first failed check", None, *hang, record(WEB, (20, 51)))
    check(suite, "a hang is dated from a check that was under way", None, *hang, record(WEB, (5, 51)))
    check(suite, "a hang is dated from the end of the first failed check", wrong, *hang, record(WEB, (25, 50)))
    check(suite, "a hang is dated from the third failed check", wrong, *hang, record(WEB, (49, 51)))
    check(suite, "a stall has delayed the report", None, *crash, "10 - stalled 3", record(PROGRAM, (13.5, 50)))
    check(suite, "the outage's time is unknown", None, *crash, record(PROGRAM, unknown=40))
    check(suite, "the sum is not that of the outages", wrong, *crash, record(PROGRAM, (10, 50), down=20))
    check(suite, "a working program has an outage", wrong, record(PROGRAM, (10, 11)))
    check(suite, "an outage lasts beyond the program's return", wrong, *crash, record(PROGRAM, (10, 60)))
    check(suite, "one outage is too long, and another is missing", wrong, *crash, *outage(PROGRAM, "ended", 70, 76),
          record(PROGRAM, (9, 53)))
    check(suite, "a clone is up by its other instance", None, *outage(CLONE, "ended"), record(CLONE))
    check(suite, "replicas do not make up for a primary", wrong, f"10 n1 serving {STORE}", f"50 n2 primary {STORE}", record(STORE))


def predictions(suite: Suite) -> None:
    def loss(promised: object, *story: str) -> tuple[str, ...]:
        return f"5 n2 predicted power-loss {json.dumps(promised)}", "10 n1 off", *story, "50 n1 held power-loss"
    broken = Offence.BROKEN_PREDICTION
    check(suite, "a promised service runs, on whatever node", None, *loss(on(WEB, "n3"), f"20 n2 serving {WEB}"))
    check(suite, "a promised service is down", broken, *loss(on(WEB, "n2")))
    check(suite, "it returns only after the repair", broken, *loss(on(WEB, "n2"), f"60 n2 serving {WEB}"))
    check(suite, "a service that was given up is down", None, *loss(on(WEB, "")))
    check(suite, "a promised primary is missing", broken, *loss(on(STORE, "n2", "n2")))
    check(suite, "only a replica was promised", None, *loss(on(STORE, "n2")))
    check(suite, "what-if gives no answer", broken, *loss(None))
    loop = (f"5 n2 predicted crashing-program {json.dumps(on(PROGRAM, 'n2') | on(WEB, 'n1', fate='untouched'))}",
            f"6 n1 struck crashing-program {PROGRAM}", f"10 n1 ended {PROGRAM}", f"11 n1 began {PROGRAM} start",
            "50 n1 held crashing-program")
    moved = f"20 n2 serving {PROGRAM}"
    with suite.step("a crash loop that stays on its node breaks the prediction, and leaves the program down"):
        expect(verdict(*loop).offences == [broken, Offence.LEFT_DOWN], verdict(*loop))
    check(suite, "the program has left the crash loop's node", None, *loop, moved)
    check(suite, "a bystander is down beside the crash loop", broken, *loop, moved, f"20 n1 ended {WEB}")
    with (suite.step("a known fault excuses only its own offence"),
          mock.patch.dict(KNOWN_FAULTS, known=(broken.value, lambda _shape, _records: iter([50.0])))):
        found = verdict(*loop)
        expect(found.offences == [Offence.LEFT_DOWN] and [name for name, _ in found.expected] == ["known"], found)


def broken_hosts(suite: Suite) -> None:
    def broken(name: str, *story: str) -> tuple[str, ...]:
        return f"5 n1 struck host-fails-check {name}", f"6 n1 failing {name}", *story, "80 n1 held host-fails-check"

    def beside(own: str, other: str, **more: str) -> tuple[Constraint, ...]:
        return Constraint("rsc_colocation", {"rsc": own, "with-rsc": other, "score": "INFINITY", **more}),

    def banned(name: str) -> tuple[Constraint, ...]:
        return Constraint("rsc_location", {"rsc": name, "node": "n2", "score": "-INFINITY"}),
    down = Offence.LEFT_DOWN
    check(suite, "a service leaves its broken host", None, *broken(WEB, f"20 n1 ended {WEB}", f"21 n2 serving {WEB}"))
    check(suite, "it stays there", down, *broken(WEB))
    check(suite, "it stays, although its clone runs on the other node", down, *broken(WEB), ties=beside(WEB, "drawn-clones"))
    check(suite, "its clone does not run there", None, f"1 n2 ended {CLONE}", *broken(WEB), ties=beside(WEB, "drawn-clones"))
    check(suite, "it is banned from the other node", None, *broken(WEB), ties=banned(WEB))
    check(suite, "what must be with it is banned there", None, *broken(WEB), ties=beside(SCRIPT, WEB) + banned(SCRIPT))
    check(suite, "another service is banned there", down, *broken(WEB), ties=banned(SCRIPT))
    check(suite, "it must be with a primary", None, *broken(WEB), ties=beside(WEB, "drawn-stores", **{"with-rsc-role": "Promoted"}))
    check(suite, "the other instance of a clone serves on", None, *broken(CLONE))
    check(suite, "the other instance is stopped too", down, *broken(CLONE, f"20 n2 ended {CLONE}"))


def unready_standbys(suite: Suite) -> None:
    """These have a third node."""
    def judged(title: str, offence: Offence | None, *story: str, ties: tuple[Constraint, ...] = ()) -> None:
        check(suite, title, offence, *(f"-9 {node} serving cache" for node in ("n1", "n2", "n3")), *story, ties=ties, shape="three")

    def lack(*nodes: str, name: str = WEB) -> list[str]:
        return [f"4 {node} struck unready-standby {name} /srv/file" for node in nodes]

    def health(grade: str = "", *nodes: str, name: str = WEB, kind: str = "not-ready") -> str:
        found = [[grade, kind, name, f"it has a standby that is not ready: on {node}, /srv/file is missing"] for node in nodes]
        return seen(views.FINDINGS, {"findings": [], "standbys": found})

    def ban(name: str) -> Constraint:
        return Constraint("rsc_location", {"rsc": name, "node": "n3", "score": "-INFINITY"})

    def loss(promised: object, *story: str) -> tuple[str, ...]:
        return f"5 n2 predicted power-loss {json.dumps(promised)}", "10 n1 off", *story, "50 n1 held power-loss"
    false, broken, moved = Offence.FALSE_VIEW, Offence.BROKEN_PREDICTION, f"20 n3 serving {WEB}"
    judged("health notes one unready standby of two", None, *lack("n2"), health("note", "n2"))
    judged("it fails for that", false, *lack("n2"), health("wrong", "n2"))
    judged("it is silent", false, *lack("n2"), health())
    judged("it names the other node", false, *lack("n2"), health("note", "n3"))
    judged("it fails for two of two", None, *lack("n2", "n3"), health("wrong", "n2", "n3"))
    judged("it only notes them", false, *lack("n2", "n3"), health("note", "n2", "n3"))
    judged("it fails while the ready one is off", None, *lack("n2"), "9 n3 off", health("wrong", "n2"))
    judged("it fails if the ready one is banned", None, *lack("n2"), health("wrong", "n2"), ties=(ban(WEB),))
    for title, offence, own, other in (("follows", None, WEB, SCRIPT), ("is followed by", false, SCRIPT, WEB)):
        judged(f"it fails for a service that {title} a banned one", offence, *lack("n2"), health("wrong", "n2"),
               ties=(ban(SCRIPT), Constraint("rsc_colocation", {"rsc": own, "with-rsc": other, "score": "INFINITY"})))
    judged("it names a banned node", false, *lack("n3"), health("note", "n3"), ties=(ban(WEB),))
    judged("it notes the only standby of two instances", None, *lack("n3", name=CLONE), health("note", "n3", name=CLONE))
    judged("it names a node that was mended", false, *lack("n2"), f"9 n2 mended unready-standby {WEB} /srv/file",
           health("note", "n2"))
    judged("it finds a difference between equal nodes", false, health("note", "n2", kind="file-differs"))
    judged("what-if sends the service to the ready node", None, *lack("n2"), *loss(on(WEB, "n3"), moved))
    judged("it sends it to the unready one", broken, *lack("n2"), *loss(on(WEB, "n2"), moved))
    judged("it gives it up, although it survives", broken, *lack("n2"), *loss(on(WEB, ""), moved))
    judged("it gives it up rightly", None, *lack("n2", "n3"), *loss(on(WEB, "")))
    judged("it leaves it out", broken, *lack("n2", "n3"), *loss({}))
    host = (f"5 n1 struck broken-host {WEB}", f"6 n1 ended {WEB}", "80 n1 held broken-host")
    judged("a service on a broken host has no ready node", None, *lack("n2", "n3"), *host)
    judged("it has one, and stays down", Offence.LEFT_DOWN, *lack("n2"), *host)


def bystanders(suite: Suite) -> None:
    def during(fault: str, name: str, *story: str, node: str = "n2") -> tuple[str, ...]:
        return f"5 {node} struck {fault} {name}", *story, f"80 {node} mended {fault} {name}"

    def stops(node: str, name: str, count: int) -> list[str]:
        return [f"{10 * number} {node} began {name} stop" for number in range(1, count + 1)]
    spread, host, backend, demotion = Offence.SPREAD_FAILURE, "host-fails-check", "backend-fails-check", f"20 n1 demoting {STORE}"
    check(suite, "a primary is demoted for a failing check", spread, *during(backend, WEB, demotion))
    check(suite, "a primary is demoted for its failing replica", spread, *during(host, STORE, demotion))
    check(suite, "a primary that fails its own check is demoted", None, *during(host, STORE, demotion, node="n1"))
    check(suite, "a primary is demoted after the repair", None, *during(backend, WEB), f"90 n1 demoting {STORE}")
    check(suite, "a primary follows a start that its agent has failed", None, *during("broken-host", WEB, demotion))
    check(suite, "a primary needs the failing service", None, *during(backend, WEB, demotion),
          ties=(Constraint("rsc_order", {"first": WEB, "then": "drawn-stores"}),))
    check(suite, "a failing instance restarts a service, and then moves it", None, *during(host, CLONE, *stops("n2", WEB, 2)))
    check(suite, "it stops that a third time", spread, *during(host, CLONE, *stops("n2", WEB, 3)))
    check(suite, "a crashing instance may do that", None, *during("crashing-program", CLONE, *stops("n2", WEB, 3)))
    check(suite, "but not a fourth time", spread, *during("crashing-program", CLONE, *stops("n2", WEB, 4)))
    failed_start = stops("n2", CLONE, 2)
    check(suite, "a service moves after the failed start", None, *during(host, CLONE, *failed_start, f"25 n1 began {WEB} stop"))
    check(suite, "it is stopped for a later start", spread, *during(host, CLONE, *failed_start, f"75 n1 began {WEB} stop"))
    check(suite, "the failing instance itself is stopped again and again", None, *during(host, CLONE, *stops("n2", CLONE, 6)))
    check(suite, "a healthy instance is", spread, *during(host, CLONE, *stops("n1", CLONE, 3)))
    check(suite, "the failing instance was the only one", None, f"1 n1 ended {CLONE}", *during(host, CLONE, *stops("n2", WEB, 6)))


def safety(suite: Suite) -> None:
    check(suite, "a program starts beside its hung copy", Offence.TWO_COPIES, f"5 n1 hung {WEB}", f"9 n2 serving {WEB}")
    check(suite, "a program starts after its copy has ended", None, f"5 n1 ended {WEB}", f"9 n2 serving {WEB}")
    check(suite, "a replica is promoted beside a primary", Offence.TWO_PRIMARIES, f"9 n2 promoting {STORE}")
    usual = [*(f"-9 {node} serving {name}" for node in ("n1", "n2") for name in ("store", "cache")), "-8 n1 primary store",
             "-9 n1 serving db", "-9 n1 serving address", "50 - restored"]
    check(suite, "all is back after the repair", None, *usual)
    check(suite, "a drawn service is not", Offence.LEFT_DOWN, *usual, f"9 n1 ended {WEB}")


def outputs(suite: Suite) -> None:
    with suite.step("in the status, an instance that has failed, is starting or is on a lost node does not work"):
        instances = (("n1", 'role="Promoted"'), ("n2", 'role="Unpromoted"'), ("n3", 'role="Promoted" failed="true"'),
                     ("n4", 'role="Started" pending="Starting"'), ("n5", 'role="Promoted"'))
        listed = "".join(f'<resource id="db" {words}><node name="{node}"/></resource>' for node, words in instances)
        status = f'<r><nodes><node name="n5" unclean="true"/></nodes><resources><clone>{listed}</clone></resources></r>'
        expect(views.of_status(status, ["db"]) == {"db": views.places(["n1", "n2"], ["n1"])}, views.of_status(status, ["db"]))
    with suite.step("in explain, only the state tells whether an instance works"):
        output = json.dumps({"instance": [{"from": "n1", "state": "starting", "role": "Started"},
                                          {"from": "n2", "state": "working", "role": "Started"}, {"state": "stopped"}]})
        expect(views.of_explain(output, "db") == {"db": views.places(["n2"], [])}, views.of_explain(output, "db"))
    with suite.step("what-if claims nothing of a service that it calls failing, but does of the others"):
        rows = [{"id": name, "fate": "untouched", "before": "n1", "promoted-before": ""} for name in ("db", "web")]
        read = views.of_whatif(json.dumps({"service": rows, "failing": [{"id": "db"}]}), ["db", "web"], "before")
        expect(read == on("web", "n1", fate="untouched"), read)
    with suite.step("an empty output is no answer of any view, and neither is one that lacks the services"):
        expect(all(view.read("") is None for view in views.every_view(DESIGN, 0, 0)), "it is")
        expect(views.prediction(DESIGN, "n1 dies").read('{"service": []}') is None, "it is")


def plans(suite: Suite) -> None:
    drawn = [draw_with_services(seed) for seed in range(200)]
    texts = [configuration(plan, {}, {}, "") for plan in drawn]
    with suite.step("a seed always gives the same plan, and the other modes draw none of the new faults"):
        expect(drawn[:40] == [draw_with_services(seed) for seed in range(40)], "the plans differ")
        expect(not {fault.value for fault in (*OF_SERVICES, Fault.UNREADY)} & KINDS.keys(), "they do")
    with suite.step("the seed of the default part still suspends a lone program, whose third failed check is far too late"):
        plan = draw_with_services(4, only=Fault.HUNG_SERVER.value)
        name, = (step.resource for step in plan.trials)
        hung = plan.design.services[name]
        expect((plan.design.unit_of(name).form, hung.agent, hung.check) == (Form.SINGLE, Agent.PROCESS, Check(2, 3)), plan)
    with suite.step("each fault meets each shape and each form of service, and hits only what it can hit"):
        met = {(step.act, each) for plan in drawn for step in plan.trials
               for each in (plan.shape.name, plan.design.unit_of(step.resource).form)}
        missing = {(act, each) for act in TRIALS for each in (*DRAWN_SHAPES, *Form)} - met
        expect(missing == {(Fault.ISOLATION, "two"), (Fault.CRASHING_PROGRAM, Form.PROMOTABLE)}, missing)
        expect(all(TRIALS[step.act](plan.design.services[step.resource]) for plan in drawn for step in plan.trials), "it does not")
    with suite.step("a crashing program's monitor leaves a pause that holds a rest and a look, also if it has a check"):
        crashing = [plan.design.services[step.resource] for plan in drawn for step in plan.trials
                    if step.act is Fault.CRASHING_PROGRAM]
        expect(all(each.interval > 2 * REST for each in crashing) and any(each.check for each in crashing), crashing)
    with suite.step("each lack is drawn before each fault that moves a service, and the services with a lack have files"):
        unready = [draw_with_services(seed, only=Fault.UNREADY.value) for seed in range(100)]
        lacks = {(step.act, step.lack.need, step.lack.everywhere) for plan in unready for step in plan.trials}
        expect(len(lacks) == len(SENDING) * len(Need) * 2, lacks)
        hit = [plan.design.services[step.resource] for plan in drawn for step in plan.trials if step.lack]
        expect(len(hit) >= 20 and all(each.has_files for each in hit), hit)
    with suite.step("the configurations have each feature, and no id twice"):
        roots = list(map(ET.fromstring, texts))
        for path in ("clone/group", "group/primitive[@type='IPaddr2']", "clone/primitive[@type='Process']",
                     "clone/primitive//nvpair[@name='health-check']", "rsc_colocation[@with-rsc-role='Promoted']",
                     "rsc_order[@first-action='promote']", "rsc_location[@score='-INFINITY']"):
            expect(any(root.find(f".//{path}") is not None for root in roots), path)
        for root in roots:
            ids = [each.attrib["id"] for each in root.iterfind(".//*[@id]")]
            expect(len(ids) == len(set(ids)), ids)


if __name__ == "__main__":
    main("chaos-views", places, findings, downtimes, predictions, broken_hosts, unready_standbys, bystanders, safety, outputs,
         plans, needs_programs=False)

"""Runs a case of agent_cases.py under Pacemaker or Systole, and reads what fence_record has received."""
import contextlib
import os
import pathlib
import subprocess
import time
import uuid
from dataclasses import dataclass
from xml.sax.saxutils import quoteattr

from lab.harness import Cluster, Lab, expect, files, wait_for
from lab.pacemaker import UNTHROTTLED, Pacemaker

# The daemons are started with these. Nothing connects to the proxy.
INHERITED = {"https_proxy": "http://127.0.0.1:9", "SBD_DEVICE": "/dev/disk/by-id/shared", "AWS_PROFILE": "a b"}
QUIET = {"stdout": subprocess.DEVNULL, "stderr": subprocess.DEVNULL}
PROPERTIES = {**UNTHROTTLED, "startup-fencing": "false", "stonith-timeout": "30s"}
NODES = """<nodes><node id="3" uname="n3"/><node id="4" uname="n4"/><node id="1" uname="n1">
<instance_attributes id="n1-a"><nvpair id="n1-rack" name="rack" value="7"/></instance_attributes></node></nodes>"""


@dataclass
class Call:
    time: float
    device: str
    action: str
    lines: list[str]  # The rest of its standard input, sorted.
    environment: dict[str, str]


@dataclass
class Outcome:
    started: bool
    fenced: bool
    asked: float  # When stonith_admin was run.
    calls: list[Call]


def summary(case, outcome):
    """The calls of each device: with a topology in the order of their first use, or else by name. A call shows the lines that
    are not the device's own parameters, and with a minus those that it lacks. How often a list is read does not count."""
    own = {each.name: [f"{name}={value}" for name, value in each.parameters.items() if not name.startswith(("pcmk_", "action"))]
           for each in case.devices}

    def shown(call):
        if call.action == "ended":
            return call.action
        added = [line for line in call.lines if line not in own[call.device]]
        lacking = ["-" + line for line in own[call.device] if line not in call.lines]
        return f"{call.action}({' '.join(added + lacking)})"

    lists = [call for call in outcome.calls if call.action in ("list", "names")]
    calls = [call for call in outcome.calls if call not in lists]
    order = dict.fromkeys([call.device for call in calls if case.levels and call.action != "monitor"] + sorted(own))
    parts = sorted({shown(call) for call in lists})
    parts += [f"{name}: " + " ".join(shown(call) for call in calls if call.device == name) for name in order]
    ends = ("started" if outcome.started else "not started", "fenced" if outcome.fenced else "not fenced")
    return f"{' | '.join(parts)} => {', '.join(ends)}"


def expect_environment(outcome):
    wanted = {**INHERITED, "PCMK_service": "pacemaker-fenced", "LC_ALL": "C"}
    for call in outcome.calls:
        expect(wanted.items() <= call.environment.items(), f"{call.action} had the environment {call.environment}")


def _lab_name():
    return f"agent-input-{uuid.uuid4().hex[:8]}"


def _pairs(tag, owner, values):
    pairs = "".join(f'<nvpair id="{owner}-{tag}-{name}" name="{name}" value={quoteattr(value)}/>' for name, value in values.items())
    return f'<{tag} id="{owner}-{tag}">{pairs}</{tag}>'


class Fencer:
    def __init__(self, lab, agents):
        self.lab, self.agents, self.cluster, self.cases = lab, agents, Cluster(lab, every=0.2), 0
        os.mkdir(lab.shared("record"))
        self.record = pathlib.Path(lab.shared("record/calls"))
        self.record.touch()
        lab.write("n1", "/srv/fence_record", pathlib.Path(__file__).with_name("fence_record").read_text(), 0o755)

    def install(self, cases):
        for agent in {device.agent for case in cases for device in case.devices}:
            self.lab.exec("n1", "cp", "/srv/fence_record", f"{self.agents}/{agent}", check=True)

    def _configure(self, case, ids):
        resources = "".join(
            f'<primitive id="{ids[each.name]}" class="stonith" type="{each.agent}">'
            f'{_pairs("instance_attributes", ids[each.name], {"name": ids[each.name], **each.parameters})}'
            f'{_pairs("meta_attributes", ids[each.name], each.meta)}</primitive>' for each in case.devices)
        levels = "".join(f'<fencing-level id="level-{self.cases}-{i}" {text.format(**ids)}/>' for i, text in enumerate(case.levels))
        xml = (f'<configuration><crm_config>{_pairs("cluster_property_set", "options", PROPERTIES)}</crm_config>{NODES}'
               f'<resources>{resources}</resources><constraints/><fencing-topology>{levels}</fencing-topology></configuration>')
        self.lab.exec("n1", "cibadmin", "--replace", "--scope", "configuration", "--xml-pipe", input=xml, check=True)

    def _calls(self, ids):
        names, calls = {value: name for name, value in ids.items()}, []
        for line in self.record.read_text().splitlines():
            when, _, text, environment = line.split("\t")
            lines = text.split("|")
            last = dict(each.partition("=")[::2] for each in lines)
            if last.get("name") in names:
                calls.append(Call(float(when), names[last["name"]], last["action"],
                                  sorted(each for each in lines if not each.startswith(("name=", "action="))),
                                  dict(each.partition("=")[::2] for each in environment.split("|") if each)))
        return calls

    def _wait_for_rest(self, ids, seconds):
        """Power is given back, and lists are read, after the answer."""
        def rests():
            before = len(self._calls(ids))
            time.sleep(seconds)
            return len(self._calls(ids)) == before
        wait_for(rests, 60, "the last call of the agent")

    def run(self, case):
        self.cases += 1
        ids = {each.name: f"{each.name}-{self.cases}" for each in case.devices}
        self._configure(case, ids)

        def tried(view):
            return all(view.running_on(each) or view.root.find(f"./failures/failure[@op_key='{each}_start_0']") is not None
                       for each in ids.values())

        self.cluster.wait("n1", tried, 60, "the start of the devices")
        failed = [failure.get("op_key") for failure in self.cluster.view("n1").root.findall("./failures/failure")]
        troubled = any(each.parameters.get(name, "").startswith("list") for each in case.devices for name in ("fail", "slow"))
        self._wait_for_rest(ids, 5 if troubled else 0.3)
        asked = time.time()
        commands = []
        for words in filter(None, case.command.split(",")):
            if commands:  # They overlap, and still reach the device in this order.
                wait_for(lambda: self._calls(ids)[-1].time > asked, 60, "the call for the first command")
            commands.append(self.lab.spawn("n1", "stonith_admin", *words.split(), "--timeout", "30", **QUIET))
        fenced = all([command.wait(120) == 0 for command in commands])
        self._wait_for_rest(ids, 3 if any("slow" in each.parameters for each in case.devices) else 0.5)
        return Outcome(not any(f"{each}_start_0" in failed for each in ids.values()), fenced, asked, self._calls(ids))


@contextlib.contextmanager
def pacemaker(cases):
    with Lab.up(1, name=_lab_name(), software="pacemaker", start=False, token=10000) as lab:
        fencer = Fencer(lab, "/usr/sbin")
        fencer.install(cases)
        Pacemaker(lab, PROPERTIES, INHERITED).start()
        yield fencer


@contextlib.contextmanager
def systole(cases):
    variables = [f"{name}={value}" for name, value in {**INHERITED, "SYSTOLE_FENCE_DIR": "/srv"}.items()]
    with Lab.up(1, name=_lab_name(), daemon=["/usr/bin/env", *variables, f"{files.LAB_BIN}/systoled"]) as lab:
        fencer = Fencer(lab, "/srv")
        fencer.install(cases)
        fencer.cluster.wait_online("n1")
        yield fencer

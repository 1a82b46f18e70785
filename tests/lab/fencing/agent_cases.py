"""The configurations in which test_agent_input.py compares two fencers. n1 is the member; n3 and n4 are nodes that are down."""
from dataclasses import dataclass, field

# Without `status` there is nothing to read back, so both fencers should make the very same calls.
PLAIN = "fence_record_port_reboot"
POWER = PLAIN + "_status"
LISTING = PLAIN + "_list"
FABRIC = "fence_record_port"
KEYS = "fence_record_port_keys"


@dataclass
class Device:
    name: str
    agent: str
    parameters: dict[str, str]
    meta: dict[str, str]


@dataclass
class Difference:
    """A deliberate one. Where the summary of Pacemaker's calls has `pacemaker`, that of Systole's has `systole`."""
    title: str  # As in the table of docs/reference/fencer.md, which gives the reason.
    pacemaker: str
    systole: str


@dataclass
class Case:
    title: str
    devices: list[Device]
    command: str = "-B n3"  # Of stonith_admin; several, separated by commas, overlap. Empty: only the start is compared.
    levels: list[str] = field(default_factory=list)  # The attributes of each fencing-level, with {a} for the device a.
    waits: float = 0  # The least delay of the fencing.
    differs: list[Difference] = field(default_factory=list)


def device(name="a", agent=PLAIN, meta=None, **parameters):
    """A device for n3, unless a parameter says which nodes it fences. None leaves a parameter out."""
    if not {"pcmk_host_map", "pcmk_host_check"} & set(parameters):
        parameters.setdefault("pcmk_host_list", "n3")
    return Device(name, agent, {key: str(value) for key, value in parameters.items() if value is not None}, meta or {})


def one(title, command="-B n3", waits=0, differs=(), **description):
    return Case(title, [device(**description)], command, waits=waits, differs=list(differs))


def level(index, devices, target='target="n3"'):
    return f'{target} index="{index}" devices="{",".join("{" + name + "}" for name in devices)}"'


BY_PATTERN, BY_ATTRIBUTE = 'target-pattern="^n[34]$"', 'target-attribute="rack" target-value="7"'
UNFENCES = {"provides": "unfencing"}
N3 = "(nodename=n3 port=n3)"
REBOOT, OFF, ON, STATUS = (action + N3 for action in ("reboot", "off", "on", "status"))
READ_BACK = Difference("Off", OFF, f"{OFF} {STATUS}")


def one_more(call):
    return [Difference("Retries", call, f"{call} {call}")]


def asked_once(call):
    return [Difference("Host check by status", f"{call} {call}", call)]


TARGETS = [
    one("a reboot", ip="192.0.2.1", password="a b=c $x"),
    one("off", "-F n3"),
    one("on", "-U n3"),
    one("an empty parameter", ip=""),
    one("a host list with commas and blanks", pcmk_host_list="n4, N3 n5"),
    one("a host list with semicolons", pcmk_host_list="n4;n3"),
    one("a host list without the target", pcmk_host_list="n4"),
    one("a host map", pcmk_host_map="n4:1;n3:2,3"),
    one("a host map with blanks and equals signs", pcmk_host_map="n4=1 n3=2"),
    one("a host map in capitals", pcmk_host_map="N3:Two"),
    one("a host map with an escaped blank", pcmk_host_map=r"n4:VM\ one;n3:VM\ two"),
    one("a host map with other escapes", pcmk_host_map=r"n3:a\;b\:c\=d;n4:1"),
    one("a host map with an escaped backslash", pcmk_host_map=r"n3:a\\b;n4:1",
        differs=[Difference("Special characters in a host map", "port=ab", r"port=a\b")]),
    one("a host map with a colon in a port", pcmk_host_map="n3:fc1:2;n4:1",
        differs=[Difference("Special characters in a host map", "=> started, not fenced",
                            "reboot(nodename=n3 port=fc1:2) => started, fenced")]),
    one("a host map and a host list", pcmk_host_map="n4:1", pcmk_host_list="n3"),
    one("an agent that takes plug", agent="fence_record_plug_reboot", pcmk_host_map="n3:2"),
    one("an agent that takes plug and port", agent="fence_record_plug_port_reboot", pcmk_host_map="n3:2"),
    one("an agent that takes neither", agent="fence_record_reboot"),
    one("pcmk_host_argument", pcmk_host_argument="outlet", pcmk_host_map="n3:2"),
    one("pcmk_host_argument=none", pcmk_host_argument="none"),
    one("pcmk_host_argument=nodename", pcmk_host_argument="nodename", pcmk_host_map="n3:2"),
    one("a configured port", port=5),
    one("port=dynamic", port="dynamic",
        differs=[Difference("An outlet named `dynamic`", "monitor() reboot(nodename=n3)",
                            "monitor(-port=dynamic) reboot(nodename=n3 port=n3 -port=dynamic)")]),
    one("a configured plug", agent="fence_record_plug_port_reboot", plug=5,
        differs=[Difference("A configured `plug`", " port=n3", "")]),
    one("a configured nodename", nodename="other"),
    one("a configured nodename on a device of two nodes", nodename="n4", pcmk_host_list="n3 n4",
        differs=[Difference("A configured `nodename`", "(port=n3)", "(nodename=n3 port=n3 -nodename=n4)")]),
    one("pcmk_host_check=none", pcmk_host_check="none"),
    one("pcmk_host_check=static-list", pcmk_host_check="static-list", pcmk_host_list="n3", agent=LISTING, lists="n4"),
    one("pcmk_host_check=dynamic-list", pcmk_host_check="dynamic-list", agent=LISTING, pcmk_host_map="n3:vm", lists="vm"),
    one("pcmk_host_check=status", pcmk_host_check="status", pcmk_status_action="probe", pcmk_host_map="n3:2",
        differs=asked_once("probe(nodename=n3 port=2)")),
    one("an agent that lists the target", agent=LISTING, pcmk_host_list=None),
    one("an agent that lists it in capitals", agent=LISTING, pcmk_host_list=None, lists="N3"),
    one("an agent that does not list it", agent=LISTING, pcmk_host_list=None, lists="n4"),
    one("a list of 5,000 machines", agent=LISTING, pcmk_host_list=None, count=5000),
    one("an agent with status and no list", "-F n3", agent=POWER, pcmk_host_list=None,
        differs=[Difference("Host check by status", f"{STATUS} {STATUS} ", ""), READ_BACK]),
    one("an agent with neither", pcmk_host_list=None),
]

ACTIONS = [
    one("a reboot by an agent with status", agent=POWER, differs=[Difference("Reboot", REBOOT, f"{OFF} {STATUS} {ON}")]),
    one("off by an agent with status", "-F n3", agent=POWER, differs=[READ_BACK]),
    one("a reboot by an agent without reboot", agent=FABRIC),
    one("action=off", action="off"),
    one("action=off for an agent with status", agent=POWER, action="off", differs=[READ_BACK]),
    one("action=reboot, and off is asked for", "-F n3", action="reboot"),
    one("action=cycle", action="cycle"),
    one("action=cycle, and off is asked for", "-F n3", action="cycle"),
    one("action=cycle, and on is asked for", "-U n3", action="cycle"),
    one("action=on", "-F n3", action="on", differs=[Difference("An `action` that fences nothing", ON, OFF)]),
    one("an empty action", action=""),
    one("action=off and pcmk_reboot_action", action="off", pcmk_reboot_action="cycle"),
    one("action=cycle and pcmk_off_action", "-F n3", action="cycle", pcmk_off_action="halt"),
    one("option=off", option="off",
        differs=[Difference("The parameter `option`", f"monitor() {REBOOT}",
                            "monitor(-option=off) reboot(nodename=n3 port=n3 -option=off)")]),
    one("pcmk_reboot_action", pcmk_reboot_action="cycle"),
    one("pcmk_reboot_action=off", pcmk_reboot_action="off", pcmk_off_action="halt"),
    one("pcmk_off_action", "-F n3", pcmk_off_action="halt"),
    one("pcmk_on_action", "-U n3", pcmk_on_action="enable"),
    one("pcmk_monitor_action", "", pcmk_monitor_action="check"),
    one("pcmk_list_action", agent=LISTING, pcmk_host_list=None, pcmk_list_action="names"),
]

RETRIES = [
    one("a reboot that keeps failing", fail="reboot:9", differs=one_more(REBOOT)),
    one("pcmk_reboot_retries=0", fail="reboot:9", pcmk_reboot_retries=0),
    one("pcmk_reboot_retries=1", fail="reboot:9", pcmk_reboot_retries=1, differs=one_more(REBOOT)),
    one("pcmk_off_retries=3", "-F n3", fail="off:9", pcmk_off_retries=3, differs=one_more(OFF)),
    one("pcmk_on_retries=3", "-U n3", fail="on:2", pcmk_on_retries=3),
    one("a start that fails once", "", fail="monitor:1"),
    one("a start that keeps failing", "", fail="monitor:9", differs=one_more("monitor()")),
    one("pcmk_monitor_retries=4", "", fail="monitor:3", pcmk_monitor_retries=4),
    one("pcmk_monitor_retries=0", "", fail="monitor:1", pcmk_monitor_retries=0),
    one("pcmk_list_retries=3", agent=LISTING, pcmk_host_list=None, fail="list:2", pcmk_list_retries=3, lists="n4"),
    one("pcmk_status_retries=3", pcmk_host_check="status", fail="status:2", pcmk_status_retries=3, differs=asked_once(STATUS)),
]

TIMES = [
    one("pcmk_reboot_timeout", slow="reboot", pcmk_reboot_timeout="2s"),
    one("pcmk_off_timeout", "-F n3", slow="off", pcmk_off_timeout="2s"),
    one("pcmk_on_timeout", "-U n3", slow="on", pcmk_on_timeout="2s"),
    one("pcmk_monitor_timeout", "", slow="monitor", pcmk_monitor_timeout="2s"),
    one("pcmk_status_timeout", pcmk_host_check="status", slow="status", pcmk_status_timeout="2s"),
    one("pcmk_list_timeout", agent=LISTING, pcmk_host_list=None, slow="list", pcmk_list_timeout="2s",
        differs=[Difference("A list that cannot be read", "=> started, not fenced", f"{REBOOT} => started, fenced")]),
    one("pcmk_early_query", pcmk_early_query="true",
        differs=[Difference("The parameter `pcmk_early_query`",
                            "monitor(pcmk_early_query=true) reboot(nodename=n3 pcmk_early_query=true port=n3)",
                            f"monitor() {REBOOT}")]),
    one("pcmk_delay_base", waits=2, pcmk_delay_base="2s"),
    one("pcmk_delay_base by node", waits=2, pcmk_delay_base="n4:0s;n3:2s"),
    one("pcmk_delay_base by node in capitals", waits=2, pcmk_delay_base="N3:2s"),
    one("pcmk_delay_max", waits=2, pcmk_delay_base="2s", pcmk_delay_max="3s"),
    one("one action at a time", "-B n3,-B n4", slow="reboot", pcmk_host_list="n3 n4"),
    one("pcmk_action_limit=2", "-B n3,-B n4", slow="reboot", pcmk_host_list="n3 n4", pcmk_action_limit=2),
]

A, B, C = device("a"), device("b"), device("c")
BROKEN = device("a", fail="reboot:9", pcmk_reboot_retries=0)
TOPOLOGIES = [
    Case("a level by name", [A, B], levels=[level(1, "b")]),
    Case("a level by pattern", [A, B], levels=[level(1, "b", BY_PATTERN)]),
    Case("a level by attribute", [device(name, pcmk_host_list="n1") for name in "ab"], "-U n1", [level(1, "b", BY_ATTRIBUTE)]),
    Case("levels by name and by pattern", [A, B, C], levels=[level(1, "c"), level(1, "b", BY_PATTERN)]),
    Case("a second level", [BROKEN, B, C], levels=[level(1, "a"), level(3, "c")]),
    Case("a level whose device has another host", [device("a", pcmk_host_list="n4"), B], levels=[level(1, "a"), level(2, "b")]),
    Case("a reboot by two devices", [A, B], levels=[level(1, "ba")]),
    Case("off by two devices", [A, B], "-F n3", [level(1, "ab")]),
    Case("two devices with renamed actions", [device("a", pcmk_off_action="halt", pcmk_on_action="enable"), B],
         levels=[level(1, "ab")]),
    Case("two devices, one with action=off", [device("a", action="off"), B], levels=[level(1, "ab")]),
    Case("two devices, one without reboot", [device("a", FABRIC), B], levels=[level(1, "ab")],
         differs=[Difference("A device without `reboot` in a level", f"{OFF} {ON}", OFF)]),
    Case("two devices, of which the second fails", [A, device("b", fail="off:9", pcmk_off_retries=0), C],
         levels=[level(1, "ab"), level(2, "c")], differs=[Difference("A level that fails halfway", OFF, f"{OFF} {ON}")]),
]

UNFENCING = [
    one("a start with provides=unfencing", "", meta=UNFENCES, pcmk_host_list="n1 n3"),
    one("unfencing on the target", "-U n1", agent=KEYS, pcmk_host_map="n1:1;n3:3"),
    one("unfencing of a target that is down", "-U n3", agent=KEYS),
    one("a reboot by a device that unfences", agent=KEYS, meta=UNFENCES, pcmk_host_list="n1 n3"),
    Case("a reboot by a level with a device that unfences", [device("a", KEYS), B], levels=[level(1, "ab")]),
    Case("unfencing by two devices", [device(name, KEYS, pcmk_host_list="n1") for name in "ab"], "-U n1"),
    Case("unfencing by a level", [A, B, C], "-U n3", [level(1, "bc")]),
    Case("unfencing by a level and another device", [device("a", KEYS, pcmk_host_list="n1"), device("b", pcmk_host_list="n1")],
         "-U n1", [level(1, "b", 'target="n1"')]),
]

CASES = TARGETS + ACTIONS + RETRIES + TIMES + TOPOLOGIES + UNFENCING

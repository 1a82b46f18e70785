"""The cluster's configuration for a plan. It is the same XML for both products."""
from plan import ACTION_TIMEOUT, MONITOR_INTERVAL, MONITOR_TIMEOUT, ROLLOUT_WAIT, Plan
from records import ADDRESS, APP, CACHE, DB, DRAWN, FOREIGN, STORE
from services import Agent, Design, Form, Need, Service, Unit

SERVICE_ADDRESS = "10.77.0.100"
TOPS = {DB: "group", STORE: "stores", CACHE: "caches", APP: APP}  # What commands name.
TICKS = 5  # Of node/server, in a second.


def _pairs(tag: str, owner: str, values: dict[str, object]) -> str:
    pairs = "".join(f'<nvpair id="{owner}-{name}" name="{name}" value="{value}"/>' for name, value in values.items())
    return f'<{tag} id="{owner}-{tag}">{pairs}</{tag}>'


def _primitive(name: str, agent: str, parameters: dict[str, object], *operations: str, meta: str = "") -> str:
    kind, *provider, program = agent.split(":")
    listed = "".join(f'<op id="{name}-op{number}" {text}/>' for number, text in enumerate(operations))
    return (f'<primitive id="{name}" class="{kind}" type="{program}"' + "".join(f' provider="{each}"' for each in provider) + ">"
            + _pairs("instance_attributes", name, parameters) + meta + f"<operations>{listed}</operations></primitive>")


def _monitor(interval: float = MONITOR_INTERVAL, more: str = "") -> str:
    return f'name="monitor" interval="{round(interval * 1000)}ms" timeout="{MONITOR_TIMEOUT}s" {more}'


def _service(name: str, recovery: float, drain: float, promotion: float = 0, *operations: str,
             interval: float = MONITOR_INTERVAL) -> str:
    times = {"recovery": recovery, "drain": drain, "promotion": promotion}
    return _primitive(name, "ocf:chaos:Service", {key: round(seconds * TICKS) for key, seconds in times.items()},
                      _monitor(interval), *operations)


def _app(plan: Plan) -> str:
    if not plan.app:
        return ""
    return _primitive(APP, "ocf:systole:Process", {"command": "/run/lab/chaos/app", "arguments": plan.app.linger}, _monitor())


def _rollouts(plan: Plan) -> str:
    if not plan.restarts:
        return ""
    meta = {"rollout": str(plan.restarts.in_turns).lower(), "rollout-wait": f"{ROLLOUT_WAIT}s"}
    return _pairs("meta_attributes", TOPS[CACHE], meta)


def _drawn_service(service: Service, unit: Unit) -> str:
    times = {"recovery": service.recovery * TICKS, "drain": service.drain * TICKS, "promotion": TICKS, "port": service.port}
    parameters: dict[Agent, dict[str, object]] = {
        Agent.ADDRESS: {"ip": service.address}, Agent.SCRIPT: {**times},
        Agent.PROCESS: {"command": "/run/lab/chaos/responder", "arguments": " ".join(map(str, [service.name, *times.values()]))}}
    if service.has_files:
        parameters[Agent.PROCESS] = {"command": service.path(Need.PROGRAM), "directory": service.path(Need.DIRECTORY),
                                     "arguments": f"{parameters[Agent.PROCESS]['arguments']} {service.path(Need.FILE)}"}
    meta = dict(unit.meta) if unit.name == service.name else {}
    if service.check:
        meta |= {"health-check": f"http://127.0.0.1:{service.port}/", "health-check-timeout": f"{service.check.timeout}s",
                 "health-check-failures": service.check.failures}
    promoted = [_monitor(service.interval - 1, 'role="Promoted"')] * (unit.form is Form.PROMOTABLE)
    return _primitive(service.name, service.agent.value, parameters[service.agent], _monitor(service.interval), *promoted,
                      meta=_pairs("meta_attributes", service.name, meta) * bool(meta))


def _drawn_unit(unit: Unit) -> str:
    members, meta = "".join(_drawn_service(each, unit) for each in unit.members), _pairs("meta_attributes", unit.name, unit.meta)
    if unit.form is Form.SINGLE:
        return f'<group id="{unit.name}">{meta}{members}</group>' if len(unit.members) > 1 else members
    inner = f'<group id="{unit.name}-group">{members}</group>' if len(unit.members) > 1 else members
    return f'<clone id="{unit.name}">{meta}{inner}</clone>'


def _drawn_constraints(design: Design) -> str:
    return "".join(f'<{each.tag} id="{DRAWN}constraint{number}"'
                   + "".join(f' {name}="{value}"' for name, value in each.attributes.items()) + "/>"
                   for number, each in enumerate(design.constraints))


def resources(plan: Plan, device: dict[str, object]) -> str:
    """`device` has further parameters for the fence device."""
    address = _primitive(ADDRESS, "ocf:chaos:Address", {"ip": SERVICE_ADDRESS}, _monitor())
    interval = dict.fromkeys(TOPS, MONITOR_INTERVAL) | plan.intervals
    db = _service(DB, plan.recovery, plan.drain, interval=interval[DB])
    store = _service(STORE, 1, 1, plan.promotion, _monitor(MONITOR_INTERVAL - 1, 'role="Promoted"'), interval=interval[STORE])
    promotable = _pairs("meta_attributes", TOPS[STORE], {"promotable": "true", "notify": "true"})
    remote = _primitive("r1", "ocf:pacemaker:remote", {"server": "r1"}, _monitor()) if plan.shape.remote else ""
    switch = {"pcmk_host_list": " ".join(plan.hosts.nodes), "pcmk_early_query": "true", **device}
    return (_primitive("fencing", "stonith:fence_chaos", switch) + remote
            + f'<group id="{TOPS[DB]}">{address}{db}</group>'
            + f'<clone id="{TOPS[STORE]}">{promotable}{store}</clone>'
            + f'<clone id="{TOPS[CACHE]}">{_rollouts(plan)}{_service(CACHE, 0.2, 0.2, interval=interval[CACHE])}</clone>'
            + _app(plan) + "".join(map(_drawn_unit, plan.design.units)))


def health_alert(agent: str) -> str:
    return (f'<alerts><alert id="health" path="{agent}">' + _pairs("meta_attributes", "health", {"select-health": "only"})
            + "</alert></alerts>")


def configuration(plan: Plan, properties: dict[str, str], device: dict[str, object], alerts: str) -> str:
    """`properties` and `device` are what a product needs to be the other's equal. Services stay where a fault has put them."""
    # A device that fails is tried until the repair, and a node waits as long for a DC as the lab's Pacemaker does.
    common = {"stonith-max-attempts": 100, "dc-deadtime": "5s"} | ({} if plan.examines else {"examine-standbys": "false"})
    return ("<configuration><crm_config>" + _pairs("cluster_property_set", "chaos", common | properties) + "</crm_config>"
            + f"<resources>{resources(plan, device)}</resources><constraints>"
            + f'<rsc_location id="group-home" rsc="{TOPS[DB]}" node="{plan.group_home}" score="50"/>'
            + f'<rsc_location id="primary-home" rsc="{TOPS[STORE]}" role="Promoted" node="{plan.primary_home}" score="5"/>'
            + f'<rsc_location id="app-home" rsc="{APP}" node="{plan.group_home}" score="50"/>' * bool(plan.app)
            + _drawn_constraints(plan.design)
            + "</constraints><rsc_defaults>" + _pairs("meta_attributes", "defaults", {"resource-stickiness": 100})
            + "</rsc_defaults><op_defaults>" + _pairs("meta_attributes", "operations", {"timeout": f"{ACTION_TIMEOUT}s"})
            + f"</op_defaults>{alerts}</configuration>")


def trial_configuration(admin_epoch: int) -> str:
    """Of another cluster. Its service would start at once wherever this configuration wins, because fencing is off."""
    return (f'<cib admin_epoch="{admin_epoch}"><configuration><crm_config>'
            + _pairs("cluster_property_set", FOREIGN, {"stonith-enabled": "false"})
            + f"</crm_config><resources>{_service(f'{FOREIGN}-toy', 0.2, 0.2)}</resources></configuration></cib>")

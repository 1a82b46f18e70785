"""The files that both products get: a keepalived.conf for each node, and its scripts."""
from plan import HIGH, LOW, Fault, Setup

NOTE, CHECK, TRACE = "/srv/note", "/srv/check", "trace"
ADDRESSES = {"A": "10.77.0.100", "B": "10.77.1.100"}  # By instance.
BROKEN = {Fault.TRACKER: "/srv/service-broken", Fault.WEIGHT: "/srv/weighted-broken"}
LOWER_HEARD = "notify_master_rx_lower_pri"
CHECK_TEXT = '#!/bin/sh\n[ ! -e "$1" ]\n'
_HOOKS = ("notify", "notify_master", "notify_backup", "notify_fault", "notify_stop")


def instances(setup: Setup) -> list[str]:
    return list(ADDRESSES)[:1 + setup.sync_group]


def note_text(setup: Setup) -> str:
    """The notify script. judge.scripts_in() reads what it writes."""
    return f"""#!/bin/bash
began=$EPOCHREALTIME
[[ $1 = B ]] && own={ADDRESSES["B"]} || own={ADDRESSES["A"]}
[[ $(</proc/net/fib_trie) = *" $own"* ]] && address=held || address=absent
echo "begin $began $HOSTNAME $address $*" >>/run/lab/{TRACE}
{f"sleep {setup.script_seconds}" if setup.script_seconds else ""}
echo "end $began $HOSTNAME $EPOCHREALTIME" >>/run/lab/{TRACE}
"""


def _block(title: str, *lines: str) -> str:
    return "\n".join([f"{title} {{", *(f"    {line}" for each in lines for line in each.splitlines()), "}", ""])


def keepalived_conf(setup: Setup, node: str) -> str:
    """The scripts' arguments differ by node and by revision, and so does a tracker's timeout by revision."""
    def hooks(owner: str, *more: str) -> list[str]:
        return [f'{hook} "{NOTE} {owner} {hook} {node}-{setup.revision}"' for hook in (*_HOOKS, *more)]

    def tracker(name: str, fault: Fault, *more: str) -> str:
        return _block(f"vrrp_script {name}", f'script "{CHECK} {BROKEN[fault]}"', "interval 1", f"timeout {5 + setup.revision}",
                      *more)

    text = _block("global_defs", "script_user root") + tracker("service", Fault.TRACKER)
    if setup.weight:
        text += tracker("weighted", Fault.WEIGHT, f"weight {setup.weight}")
    tracked = _block("track_script", "service", "weighted" * bool(setup.weight))
    if setup.sync_group:
        text += _block("vrrp_sync_group G", _block("group", *instances(setup)), tracked,
                       "sync_group_tracking_weight" * bool(setup.weight), *hooks("G"))
    preferred = node == setup.preferred
    for network, name in enumerate(instances(setup)):
        text += _block(f"vrrp_instance {name}", f"state {'MASTER' if preferred and setup.state_master else 'BACKUP'}",
                       f"interface eth{network}", f"virtual_router_id {7 + network}", f"priority {HIGH if preferred else LOW}",
                       f"advert_int {setup.advert_int}", "" if setup.preempt
                       or (setup.backup_preempts and not preferred) else "nopreempt",
                       _block("virtual_ipaddress", f"{ADDRESSES[name]}/24"), "" if setup.sync_group else tracked,
                       *hooks(name, LOWER_HEARD))
    return text

"""The keepalived.conf of ./dev bench address, and how each product is run with it."""
import dataclasses
import shlex

from lab.products import Product

NODES = HOLDER, BACKUP = "n1", "n2"
PRIORITIES = {HOLDER: 150, BACKUP: 100}
ADDRESS = "10.77.0.100"
INTERVALS = {"default": 1.0, "fast": 0.1}  # Seconds between advertisements.
SCRIPT_INTERVAL = 1.0
FILE = "/srv/keepalived.conf"
CHECK, CHECKED, BROKEN = "/srv/check", "/run/checked", "/run/broken"
CHECK_TEXT = f"#!/bin/sh\n[ ! -e {BROKEN} ] && echo >{CHECKED}\n"
NOTIFY, NOTIFY_SECONDS = "/srv/notify", 10
NOTIFY_TEXT = f"#!/bin/sh\nsleep {NOTIFY_SECONDS}\n"
_TIMERS = {"default": "", "fast": "version 3\n    advert_int 0.1"}  # Version 2 knows only whole seconds.
_INSTANCE = """global_defs {{
    script_user root
    {sync}
}}
vrrp_script check {{
    script {check}
}}
vrrp_instance site {{
    interface eth0
    virtual_router_id 7
    @n1 priority {n1}
    @n2 priority {n2}
    {timers}
    {notify}
    track_script {{
        check
    }}
    virtual_ipaddress {{
        {address}/24
    }}
}}
"""


def keepalived_conf(timers: str, virtual_servers: str = "", notifies: bool = False) -> str:
    sync = "lvs_sync_daemon eth0 id 7" if virtual_servers else ""
    return _INSTANCE.format(sync=sync, check=CHECK, timers=_TIMERS[timers], notify=f"notify {NOTIFY}" if notifies else "",
                            address=ADDRESS, **PRIORITIES) + virtual_servers


def import_command(addresses: list[str]) -> str:
    """Writes corosync.conf, and the configuration that LOAD reads."""
    nodes = ",".join(f"{node}={address}" for node, address in zip(NODES, addresses))
    return (f"crm --force import keepalived {FILE} --nodes {shlex.quote(nodes)} "
            "--corosync-conf /etc/corosync/corosync.conf >/srv/imported")


LOAD = "crm configure load update /srv/imported"


@dataclasses.dataclass(frozen=True)
class AddressKeeper(Product):
    name: str
    command: tuple[str, ...]
    # RestartSec of its systemd unit. Debian's unit for keepalived has no restart, and sends SIGTERM to what is left.
    restart_after: float | None
    takeover: str  # Matches the backup's log once each time that it gives the holder up or takes the address.
    package_sets = ("keepalived",)


SYSTOLE = AddressKeeper("Systole", ("systoled",), 1.0, r"(?s)left the membership.*?(?:: n1 n2 \(|\Z)|start of ip-")
KEEPALIVED = AddressKeeper("keepalived", ("keepalived", "--dont-fork", "--log-console", "--no-syslog", "-f", FILE), None,
                           "Entering MASTER STATE")
PRODUCTS = SYSTOLE, KEEPALIVED

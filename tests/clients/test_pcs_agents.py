#!/usr/bin/env python3
"""pcs takes every agent and fence plugin that Systole ships, and finds one agent for a bare type."""
import contextlib
import pathlib
import shlex
from xml.etree import ElementTree

from drop_in import drop_in
from lab import releases
from lab.harness import Failed, binaries, expect, main

BUILD = pathlib.Path(binaries()).parent
OCF_AGENTS = sorted(f"ocf:{path.parent.name}:{path.name}" for path in BUILD.glob("resource.d/*/*"))
PLUGINS = sorted({path.name.removeprefix("systole-fence-") for path in BUILD.glob("bin/systole-fence-*")} - {"glue"})
DEVICES = [*PLUGINS, "sbd", "fence_watchdog"]
# pcs checks only the versions of OCF that it knows, and so this program names the schema itself.
VALIDATE = """import subprocess, sys
from lxml import etree
for agent in sys.argv[1:]:
    document = etree.fromstring(subprocess.check_output(["crm_resource", "--show-metadata", agent]))
    schema = etree.RelaxNG(file=f"/usr/share/pcs/data/ocf-{document.findtext('version', '1.0').strip()}.rng")
    print(agent, "is valid" if schema.validate(document) else schema.error_log)
"""
SECRETS = {"stonith:ipmi": ("password", "hexadecimal_kg"), "stonith:redfish": ("passwd",),
           "stonith:pdu": ("community", "password", "snmp_priv_passwd"), "ocf:systole:LVS": ("check_password", "check_secret")}
BARE_TYPES = {"IPaddr2 ip=10.77.0.120": "heartbeat", "Route destination=192.0.2.0/24 device=lo": "heartbeat",
              "ping host_list=127.0.0.1": "pacemaker", "controld": "pacemaker", "ifspeed iface=lo": "pacemaker",
              "Process command=sleep": "systole"}


def required_parameters(site, agent):
    described = ElementTree.fromstring(site.ok(f"crm_resource --show-metadata {agent}"))
    return " ".join(f"{each.get('name')}=1" for each in described.iter("parameter")
                    if each.get("required") == "1" and each.get("deprecated") != "1")


def describe_and_create(site, agent):
    level, name = ("stonith", agent.removeprefix("stonith:")) if agent.startswith("stonith:") else ("resource", agent)
    expect("options:" in (said := site.ok(f"pcs {level} describe {name}")), said)
    if name == "ocf:pacemaker:remote":  # pcs wants `cluster node add-remote` for it.
        return
    # pcs allows a watchdog's device only this id.
    resource = "watchdog" if name == "fence_watchdog" else "made"
    site.ok(f"cibadmin -Q >/tmp/cib.xml; pcs -f /tmp/cib.xml {level} create {resource} {name} {required_parameters(site, agent)}\n"
            f"""grep 'type="{name.rpartition(':')[2]}"' /tmp/cib.xml""")


def with_pcs(suite, release):
    with drop_in(suite, release=release) as site:
        agents = [*OCF_AGENTS, *(f"stonith:{name}" for name in DEVICES)]
        with contextlib.suppress(Failed), suite.step(f"{release}: all metadata follows the schemas of OCF that pcs has"):
            every = [*agents, "stonith:fence_test"]
            said = site.ok(shlex.join(["/usr/bin/python3", "-c", VALIDATE, *every]))
            expect(PLUGINS and OCF_AGENTS and said.splitlines() == [f"{agent} is valid" for agent in every], said)
        # The scripts are the same under both providers.
        for agent in (each for each in agents if each.replace(":systole:", ":pacemaker:") not in set(agents) - {each}):
            with contextlib.suppress(Failed), suite.step(f"{release}: pcs describes and creates {agent}"):
                describe_and_create(site, agent)
        for number, (words, provider) in enumerate(BARE_TYPES.items()):
            with contextlib.suppress(Failed), suite.step(f"{release}: {words.split()[0]} is the agent of {provider}"):
                site.ok(f"pcs resource create bare{number} {words} --disabled")
                expect(site.cib().find(f".//primitive[@id='bare{number}']").get("provider") == provider, "it has another")
        with suite.step(f"{release}: the agents that pcs does not list run under their full names, and our shell lists them"):
            site.ok("pcs property set stonith-enabled=false; pcs resource create d ocf:systole:Dummy --wait=60 &&"
                    "pcs resource create ip ocf:systole:IPaddr2 ip=10.77.0.121 cidr_netmask=24 --wait=60")
            site.wait(lambda view: view.running_on("d") and view.running_on("ip"), "both to run")
            expect({"Dummy", "IPaddr2", "ping"} <= set((said := site.ok("systole crm ra list ocf systole")).split()), said)
        with suite.step(f"{release}: pcs sets secrets without --force, and our shell hides them on a terminal"):
            for number, (agent, names) in enumerate(SECRETS.items()):
                level, name = ("stonith", agent[8:]) if agent.startswith("stonith:") else ("resource", agent)
                site.ok(f"pcs {level} create s{number} {name} {required_parameters(site, agent)} --disabled && "
                        f"pcs {level} update s{number} " + " ".join(f"{each}=5e5a3e5e" for each in names))
            count = sum(map(len, SECRETS.values()))
            expect(site.ok("systole crm configure show").count("5e5a3e5e") == count, "a secret was not set")
            said = site.ok("PAGER=cat script -qec 'systole crm configure show' /dev/null")
            expect("5e5a3e5e" not in said and said.count("******") >= count, said)


def pcs_0_11(suite):
    with_pcs(suite, releases.BOOKWORM)


def pcs_0_12(suite):
    with_pcs(suite, releases.TRIXIE)


if __name__ == "__main__":
    main("pcs-agents", pcs_0_11, pcs_0_12)

#!/usr/bin/env python3
"""./dev bench fencing: a verified "off", and "status", by our plugins and by Debian's agents on the same simulated devices.

A relay before the device measures the time from each request to its answer. That is the device's time; the rest,
from the start of the program to its exit, is the agent's own. The Redfish BMC measures its time itself, without the TLS
handshake, and our plugin has the session of an earlier call. All figures are medians of this run.
"""
import argparse
import contextlib
import json
import os
import statistics
import subprocess
import sys
import tempfile
import time

from lab.client import binaries, end_orderly
from lab.fencing.devices import LOOPBACK, Device, Relay
from lab.fencing.redfish_bmc import RedfishBmc, make_certificate
from lab.paths import TESTBEDS

IPMI = "lanplus=1 cipher=3 username=admin password=secret"
V3 = "snmp_version=3 username=admin password=authsecret snmp_sec_level=authPriv snmp_auth_prot=SHA snmp_priv_prot=AES"
REDFISH = "username=admin password=secret ssl_insecure=1"
# Title, device, plugin, Debian's agent, options of both, action, and the factor to reach.
CASES = [
    ("ipmi off", "bmc", "ipmi", "fence_ipmilan", IPMI, "off", 10),
    ("ipmi off, power_wait=0", "bmc", "ipmi", "fence_ipmilan", f"{IPMI} power_wait=0", "off", None),
    ("ipmi status", "bmc", "ipmi", "fence_ipmilan", IPMI, "status", None),
    ("pdu off", "pdu", "pdu", "fence_apc_snmp", "plug=1", "off", 5),
    ("pdu off, SNMPv3", "pdu", "pdu", "fence_apc_snmp", f"plug=1 {V3} snmp_priv_passwd=privsecret", "off", None),
    ("pdu status", "pdu", "pdu", "fence_apc_snmp", "plug=1", "status", None),
    ("redfish off", "redfish", "redfish", "fence_redfish", REDFISH, "off", None),
    ("redfish status", "redfish", "redfish", "fence_redfish", REDFISH, "status", None),
]


def timed(program, port, options, action):
    """The seconds that a successful call takes."""
    lines = f"action={action} ip={LOOPBACK} ipport={port} {options}".split()
    environment = {name: value for name, value in os.environ.items() if not name.lower().endswith("_proxy")}
    began = time.perf_counter()
    result = subprocess.run([program], input="\n".join(lines) + "\n", text=True, capture_output=True, check=False, env=environment)
    total = time.perf_counter() - began
    if result.returncode != 0:
        sys.exit(f"{program} {action} exited with {result.returncode}:\n{result.stderr}")
    return total


@contextlib.contextmanager
def udp_device(kind):
    """Gives a function that runs an agent. That returns its seconds, the device's part of them, and whether the power is on."""
    def run(program, options, action):
        device.reset()
        with Relay(device.port) as relay:
            return timed(program, relay.port, options, action), relay.device_seconds, device.state("n1") == "on"

    with Device(kind, "n1") as device:
        yield run


@contextlib.contextmanager
def redfish_device():
    """As udp_device."""
    def run(program, options, action):
        bmc.power.on = True
        if program.endswith("systole-fence-redfish"):
            options += f" state_dir={directory}/state"
            timed(program, bmc.port, options, "status")
        bmc.busy_seconds = 0.0
        return timed(program, bmc.port, options, action), bmc.busy_seconds, bmc.power.on

    with tempfile.TemporaryDirectory(prefix="systole-device-") as directory:
        make_certificate(f"{directory}/bmc.pem", LOOPBACK)
        with RedfishBmc(f"{directory}/bmc.pem") as bmc:
            yield run


def once(program, run, options, action):
    """(the agent's own milliseconds, the device's)"""
    total, waited, on = run(program, options, action)
    if on == (action == "off"):
        sys.exit(f"n1 is {'on' if on else 'off'} after {program} {action}")
    return (total - waited) * 1000, waited * 1000


def measure(case, runs):
    title, kind, plugin, peer, options, action, goal = case
    programs = {"systole": f"{binaries()}/systole-fence-{plugin}", "peer": f"/usr/sbin/{peer}"}
    samples = {side: [] for side in programs}
    with redfish_device() if kind == "redfish" else udp_device(kind) as run:
        for _ in range(runs):
            for side, program in programs.items():
                samples[side].append(once(program, run, options, action))
    row = {"case": title, "peer": peer, "runs": runs, "goal": goal}
    for side, pairs in samples.items():
        row[f"{side}_ms"], row[f"{side}_device_ms"] = (round(statistics.median(column), 2) for column in zip(*pairs))
    return row | {"factor": round(row["peer_ms"] / row["systole_ms"], 1)}


def main():
    arguments = argparse.ArgumentParser(prog="./dev bench fencing", description=__doc__)
    arguments.add_argument("--runs", type=int, default=9, metavar="N", help="runs of each agent in each case (default: 9)")
    arguments.add_argument("--json", metavar="FILE", help="also write the figures to FILE")
    options = arguments.parse_args()
    if options.runs < 1:
        arguments.error("--runs must be 1 or more")
    end_orderly()
    subprocess.run([f"{TESTBEDS}/install-packages", "fence-agents", "ipmitool", "snmp"], check=True)
    print(f"{'milliseconds':24}{'Systole':>9}{'+ device':>10}{'Debian':>10}{'+ device':>10}{'factor':>8}  Debian's agent")
    rows = []
    for case in CASES:
        rows.append(row := measure(case, options.runs))
        verdict = f", goal {row['goal']}: {'met' if row['factor'] >= row['goal'] else 'MISSED'}" if row["goal"] else ""
        print(f"{row['case']:24}{row['systole_ms']:9.1f}{row['systole_device_ms']:10.1f}{row['peer_ms']:10.1f}"
              f"{row['peer_device_ms']:10.1f}{row['factor']:8.1f}  {row['peer']}{verdict}", flush=True)
    print("By default fence_ipmilan waits 2 s after the command (power_wait); the second row leaves that out.")
    if options.json:
        with open(options.json, "w", encoding="utf-8") as file:
            json.dump({"processors": os.cpu_count(), "results": rows}, file, indent=1)


if __name__ == "__main__":
    main()

#!/usr/bin/env python3
"""Our ocf:pacemaker agents beside Pacemaker's, which they replace under running resources when a package is removed."""
import pathlib
import shlex

from drop_in import drop_in
from lab import packages, releases
from lab.files import LAB_AGENTS
from lab.harness import expect, main

OURS = f"{LAB_AGENTS}/pacemaker"
# It answers as the file that is named as the drive.
SMARTCTL = '#!/bin/sh\nfor last; do :; done\necho "SMART support is: Enabled"; cat "$last"\n'
ATA = ("SMART overall-health self-assessment test result: {}\n"
       "194 Temperature_Celsius 0x0022 036 045 000 Old_age Always - {} (Min/Max 20/45)\n")
# Prints the value that an agent would publish.
RECORDER = '#!/bin/sh\nwhile [ $# -gt 0 ]; do case $1 in -[BUv]) echo "$2" >/tmp/published ;; esac; shift; done\n'
PARAMETERS = {"ClusterMon": "", "Dummy": "", "HealthCPU": "", "HealthIOWait": "", "Stateful": "", "SysInfo": "", "attribute": "",
              "HealthSMART": "smartctl=/tmp/bin/smartctl drives=/dev/shm/drive", "ifspeed": "iface=lo",
              "ping": "host_list=127.0.0.1"}
# Laid out as /sys/class/net is. The bridge's root is aa; state 3 is forwarding.
INTERFACES = """mount -t tmpfs net /sys/class/net; cd /sys/class/net
nic() { mkdir $1; echo $2 >$1/speed; echo ${3:-up} >$1/operstate; echo ${4:-1} >$1/carrier; }
bond() { nic $1 7; mkdir $1/bonding; echo $2 >$1/bonding/mode; echo fast slow down >$1/bonding/slaves
         echo slow >$1/bonding/active_slave; }
port() { mkdir $1/brport; ln -s ../../$1/brport br/brif/$1; echo $2 >$1/brport/state; echo $3 >$1/brport/designated_bridge; }
nic eth0 2500; nic fast 10000; nic slow 100; nic down 1000 down; nic unplugged 1000 up 0; nic virtio -1
bond lacp '802.3ad 4'; bond backup 'active-backup 1'
nic br 7; mkdir br/bridge br/brif; echo aa >br/bridge/root_id; echo 1 >br/bridge/stp_state
port lacp 3 aa; port slow 3 aa; port eth0 4 aa; port fast 3 bb
nic vlan 7; echo DEVTYPE=vlan >vlan/uevent; ln -s ../lacp vlan/lower_lacp
"""
SPEEDS = {"iface=fast": 10000, "iface=fast weight_base=10": 100, "iface=down": 0, "iface=unplugged": 0, "iface=absent": 0,
          "iface=virtio": -1, "iface=lacp": 8080, "iface=backup": 100, "iface=br": 8180, "ip=10.77.0.200": 2500,
          "iface=br bridge_ports='fast eth0'": 10000}


def call(directory, agent, action, parameters=""):
    variables = shlex.join(f"OCF_RESKEY_{word}" for word in shlex.split(parameters))
    return (f"env PATH=$PATH:/tmp/bin OCF_ROOT=/usr/lib/ocf OCF_RESOURCE_INSTANCE=r {variables} "
            f"{directory}/{agent} {action} >>/tmp/said 2>&1")


def published(site, directory, agent, parameters, before=""):
    script = (f"{before}\nexport PATH=/tmp/bin:$PATH HA_SBIN_DIR=/tmp/bin; rm -f /tmp/published\n"
              f"{call(directory, agent, 'start', parameters)}; {call(directory, agent, 'monitor', parameters)}; cat /tmp/published")
    return site.ok(shlex.join(["unshare", "--mount", "bash", "-ec", script])).strip()


def write_drive(site, name, report):
    site.ok(f"printf %s {shlex.quote(report)} >/dev/shm/{name}")


def beside(suite, release):
    theirs = f"{packages.unpacked('pacemaker', release)}/usr/lib/ocf/resource.d/pacemaker"
    with drop_in(suite) as site:
        site.ok(f"mkdir -p /tmp/bin /run/resource-agents; cd /tmp/bin; printf %s {shlex.quote(SMARTCTL)} >smartctl\n"
                f"printf %s {shlex.quote(RECORDER)} >attrd_updater; chmod +x *")
        write_drive(site, "drive", ATA.format("PASSED", 36))
        with suite.step(f"{release}: we have each of Pacemaker's agents, with all of its parameters"):
            # o2cb needs a daemon that no current system has.
            for agent in sorted({path.name for path in pathlib.Path(theirs).iterdir()} - {"o2cb"}):
                names = [set(site.ok(f"OCF_ROOT=/usr/lib/ocf {directory}/{agent} meta-data | grep -o '<parameter name=\"[^\"]*'")
                             .splitlines()) for directory in (theirs, OURS)]
                expect(names[0] <= names[1], f"{agent} lacks {names[0] - names[1]}")
        for agent, parameters in PARAMETERS.items():
            with suite.step(f"{release}: our {agent} monitors and stops what Pacemaker's has started"):
                steps = [(theirs, "start", 0), (OURS, "monitor", 0), (OURS, "stop", 0), (OURS, "monitor", 7),
                         (theirs, "monitor", 7)]
                if agent == "Stateful":
                    steps[2:2] = [(theirs, "promote", 0), (OURS, "monitor", 8), (OURS, "demote", 0)]
                for directory, action, wanted in steps:
                    code, said = site.run(f"{call(directory, agent, action, parameters)}; code=$?\n"
                                          "sleep 0.2; cat /tmp/said; exit $code")  # crm_mon writes its id late.
                    expect(code == wanted, f"{directory}/{agent} {action} returned {code}: {said}")
        with suite.step(f"{release}: a state file that Pacemaker's agent has left beside ours does not outlast a stop"):
            for agent in ("Dummy", "HealthCPU", "Stateful", "ping"):
                actions = [(OURS, "start"), (theirs, "start"), (OURS, "stop"), (OURS, "monitor")]
                code, _ = site.run("\n".join(call(directory, agent, action, PARAMETERS[agent]) for directory, action in actions))
                expect(code == 7, f"the monitor of {agent} returned {code}")
        with suite.step(f"{release}: both ifspeed give the same speeds for ports, bonds and bridges"):
            for parameters, speed in SPEEDS.items():
                values = [published(site, directory, "ifspeed", parameters, INTERFACES) for directory in (theirs, OURS)]
                expect(values == [str(speed)] * 2, f"{parameters}: {values}, not {speed}")
            expect(published(site, OURS, "ifspeed", "iface=vlan", INTERFACES) == "8080", "a VLAN has another speed than its bond")
        with suite.step(f"{release}: both HealthSMART give the same colors at each limit"):
            for verdict, degrees, color in (("PASSED", -1, "red"), ("PASSED", 0, "yellow"), ("PASSED", 4, "yellow"),
                                            ("PASSED", 5, "green"), ("PASSED", 55, "green"), ("PASSED", 56, "yellow"),
                                            ("PASSED", 60, "yellow"), ("PASSED", 61, "red"), ("FAILED!", 36, "red")):
                write_drive(site, "drive", ATA.format(verdict, degrees))
                values = [published(site, directory, "HealthSMART", PARAMETERS["HealthSMART"]) for directory in (theirs, OURS)]
                expect(values == [color] * 2, f"{verdict} at {degrees}: {values}, not {color}")
        ours_alone(suite, site)


def ours_alone(suite, site):
    with suite.step("HealthSMART reads SCSI and NVMe drives too, and the worst drive counts"):
        write_drive(site, "scsi", "SMART Health Status: OK\nCurrent Drive Temperature:     30 C\n")
        write_drive(site, "nvme", "SMART overall-health self-assessment test result: PASSED\nTemperature:      58 Celsius\n")
        write_drive(site, "dying", "SMART Health Status: FAILURE PREDICTION THRESHOLD EXCEEDED [asc=5d, ascq=0]\n")
        for names, color in ((["scsi"], "green"), (["nvme", "scsi"], "yellow"), (["dying", "nvme"], "red")):
            drives = " ".join(f"/dev/shm/{name}" for name in names)
            value = published(site, OURS, "HealthSMART", f"smartctl=/tmp/bin/smartctl drives='{drives}'")
            expect(value == color, f"{drives}: {value}")
    with suite.step("HealthIOWait compares the share of waiting with its limits"):
        for waited, color in ((10, "green"), (11, "yellow"), (15, "yellow"), (16, "red")):
            # The agent's pause between its two readings lets 100 ticks pass.
            site.ok(f"printf '#!/bin/sh\\necho cpu 100 0 0 {200 - waited} {100 + waited} 0 0 0 >/tmp/stat' >/tmp/bin/sleep\n"
                    "chmod +x /tmp/bin/sleep; touch /run/HealthIoWait-r.state; echo cpu 100 0 0 100 100 0 0 0 >/tmp/stat")
            script = ("mount --bind /tmp/stat /proc/stat; rm /tmp/published; PATH=/tmp/bin:$PATH\n"
                      + call(OURS, "HealthIOWait", "monitor"))
            value = site.ok(shlex.join(["unshare", "--mount", "bash", "-ec", script]) + "; rm /tmp/bin/sleep; cat /tmp/published")
            expect(value.strip() == color, f"{waited} %: {value}")
    with suite.step("ClusterMon runs as another user with quoted options, and does not kill a stranger in its pid file"):
        parameters = """user=hacluster extra_options='--html-title "Two words"'"""
        site.ok(f"set -e; rm -f /tmp/ClusterMon_r.html; {call(OURS, 'ClusterMon', 'start', parameters)}\n"
                "grep 'Two words' /tmp/ClusterMon_r.html; ps -o user= -p $(cat /tmp/ClusterMon_r.pid) | grep haclust\n"
                f"{call(OURS, 'ClusterMon', 'stop')}; echo $$ >/tmp/ClusterMon_r.pid; {call(OURS, 'ClusterMon', 'stop')}")
    with suite.step("bad parameters fail the start with a reason, but neither the probe nor the stop"):
        for agent, parameters, code in (("ifspeed", "", 6), ("ifspeed", "iface=lo weight_base=x", 6),
                                        ("ifspeed", "ip=192.0.2.1", 1),
                                        ("HealthIOWait", "red_limit=x", 6), ("HealthSMART", "smartctl=/absent", 5),
                                        ("HealthSMART", "smartctl=/bin/true devices='sat sat'", 2), ("ClusterMon", "update=x", 6),
                                        ("ClusterMon", "user=absent", 2), ("ClusterMon", "extra_options=--absent", 1),
                                        ("ClusterMon", "htmlfile=/absent/page", 1)):
            said = site.ok(": >/tmp/said; " + "".join(f"{call(OURS, agent, action, parameters)}; echo $?; "
                                                      for action in ("stop", "monitor", "start", "stop")) + "cat /tmp/said")
            expect(said.split()[:4] == ["0", "7", str(code), "0"] and "ocf-exit-reason:" in said, f"{agent} {parameters}: {said}")


def pacemaker_2(suite):
    beside(suite, releases.BOOKWORM)


def pacemaker_3(suite):
    beside(suite, releases.TRIXIE)


if __name__ == "__main__":
    main("replaced-agents", pacemaker_2, pacemaker_3)

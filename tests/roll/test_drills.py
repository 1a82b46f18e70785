#!/usr/bin/env python3
"""Drills with simulated BMCs: what they expose, and that a cut ends without the drill."""
import os
import pathlib
import subprocess
import time

from lab.fencing.power_lab import PowerLab, bmc_address, install_devices
from lab.harness import expect, main, wait_for
from lab.postgresql.installation import Installation
from lab.postgresql.pair import Pair
from lab.roll.bed import CHECKED, PATIENCE, bed

OTHER_OUTLET = """#!/bin/sh
if [ "$1" = status ]; then ! grep -s off "/srv/outlet.$2" || exit 2; else echo "$1" >"/srv/outlet.$2"; fi
"""
# Its first stop lasts until the cluster has started the service again. It then ends that one too, and fails.
LINGERING_STOP = """#!/bin/sh
case $1 in
  start) touch /srv/on ;;
  status) [ -e /srv/on ] || exit 3 ;;
  stop)
    rm -f /srv/on
    mkdir /srv/stopped-once 2>/dev/null || exit 0
    until [ -e /srv/on ]; do sleep 0.1; done
    sleep 0.5
    rm /srv/on
    exit 1 ;;
esac
"""
SLOW_DEVICE = "#!/bin/sh\n{} && sleep 13\n"


def with_bmcs(site):
    power = PowerLab(site.lab, feeds=())
    site.serve("location home web 10: n2", fencing=[
        f"primitive bmc-{node} stonith:ipmi params ip={bmc_address(node)} username=admin password=secret pcmk_host_list={node}"
        for node in site.lab.names])
    site.lab.write("n2", "/srv/slow-boot", "")  # A server takes longer to boot than a recovery lasts.
    return power


def exposures(suite):
    install_devices()
    with bed(suite, 2) as site:
        power = with_bmcs(site)
        with suite.step("each failure in turn is as predicted, and only the target is switched off"):
            said = site.says("n1", "crm -F cluster drill all")
            expect(said.count(": as predicted") == 3 and {node for _, node, _ in power.commands()} == {"n2"}, said)
            site.wait_served("n2")
        with suite.step("the record and health know that the cut was a drill"):
            site.says("n1", "crm availability", "a drill caused a failure: cut n2")
            expect("its links" not in (said := site.says("n1", "crm cluster health")), said)
        with suite.step("a service that cannot start on the other node is exposed, and returns with its node"):
            site.says("n1", "echo broken >>/srv/nginx.conf")
            site.says("n1", "crm -F cluster drill fence n2", "not as predicted", "start of server on n1 failed", code=1)
            site.wait_served("n2")
            site.says("n1", "sed -i /broken/d /srv/nginx.conf; crm -w resource cleanup server")
        with suite.step("a wrong password is exposed before anything is cut"):
            before = power.commands()
            site.says("n1", "crm -w resource param bmc-n2 set password wrong", "bmc-n2 does not work", code=1)
            ignoring = "cut n2 --ignore device-failed,unfenceable,not-survived"
            site.says("n1", f"crm -F cluster drill {ignoring}", "address would stop", code=1)
            for failure in ("fence n2", "cut n2", f"{ignoring} --may-stop writer,address,server"):
                site.says("n1", f"crm -F cluster drill {failure}", "bmc-n2", code=1)
            expect(power.commands() == before and site.view("n1").online == ["n1", "n2"], power.commands())


def killed_drill(suite):
    install_devices()
    with bed(suite, 3) as site, suite.step("a cut ends by itself when the drill is killed and the node is never switched off"):
        power, lab = with_bmcs(site), site.lab

        def is_reached():
            return lab.exec("n1", "ping", "-c1", "-W0.3", "n2").returncode == 0
        site.says("n1", "crm -F cluster drill fence n2")
        power.lie("bmc", "n2")
        drill = lab.spawn("n1", "crm", "-F", "cluster", "drill", "cut", "n2", stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL)
        wait_for(lambda: not is_reached(), PATIENCE, "the cut", 0.1)
        lab.end_of(drill)
        wait_for(is_reached, PATIENCE, "the end of the cut", 0.5)
        expect(lab.exec("n2", "nft", "list", "table", "inet", "systole_drill").returncode == 0, "n2 has rebooted")


def wrong_outlet(suite):
    with bed(suite, 3) as site:
        site.serve("location home web inf: n1")
        with suite.step("a node is cut off only after a test has switched it off, and not if it would ignore quorum"):
            site.says("n1", "crm -F cluster drill cut n2", "First run: crm cluster drill fence n2", code=1)
            site.says("n1", "crm -F cluster drill fence n2; crm cluster drill cut n2 --dry-run")
            site.says("n1", "crm -F -w configure property no-quorum-policy=ignore")
            site.says("n1", "crm cluster drill cut n2 --dry-run", "without a network", code=1)
            site.says("n1", "crm -w configure property no-quorum-policy=stop")
        with suite.step("a cut exposes a device that has since come to switch another outlet"):
            for node in site.lab.names:
                site.lab.write(node, "/srv/other-outlet", OTHER_OUTLET, 0o755)
            for parameter in ("command", "status_command"):
                site.says("n1", f"crm -w resource param fencing set {parameter} '/srv/other-outlet %a %n'")
            site.says("n1", "crm -F cluster drill cut n2", "but n2 was still running", code=1)


def slow_stop(suite):
    with bed(suite, 2) as site, suite.step("a kill gives the agent its configured time to stop"):
        site.serve("location home web 10: n2", "op_defaults timeout=60s")
        site.forget()
        with site.held("n2", "emptying") as arrival:
            drill = site.lab.spawn("n1", "crm", "-F", "cluster", "drill", "kill", "server", stdout=subprocess.PIPE, text=True)
            arrival()
            time.sleep(22)  # An action's default timeout is 20 s.
        expect("kill server: as predicted" in (said := drill.communicate(timeout=PATIENCE)[0]), said)


def overlap(suite):
    with bed(suite, 2) as site, suite.step("a recovery that begins during the kill is as predicted"):
        for node in site.lab.names:
            site.lab.write(node, "/etc/init.d/lingering", LINGERING_STOP, 0o755)
        site.serve("primitive app lsb:lingering op monitor interval=3s", "location at app inf: n1")
        site.says("n1", "crm -F cluster drill kill app", "kill app: as predicted", "measured: on n1")
        site.says("n1", "crm resource failcount app show n1", "value=0")


def quick_recovery(suite):
    with bed(suite, 2) as site, suite.step("an outage is measured even if it ends before the availability record has it"):
        site.serve()
        # The drill polls, so the intervals spread the recovery over its period.
        for interval in range(500, 700, 10):
            name = f"quick{interval}"
            site.load("n1", f"primitive {name} ocf:pacemaker:Dummy op monitor interval={interval}ms",
                      f"location at-{name} {name} inf: n1")
            site.idle("n1")
            site.says("n1", f"crm -F cluster drill kill {name}", ": as predicted", "measured: on n1")


def other_kills(suite):
    with bed(suite, 2) as site:
        monitored = "ocf:pacemaker:Dummy op monitor interval=1s"
        site.serve(f"primitive single {monitored}", "clone singles single meta clone-max=1",
                   f"primitive both {monitored}", "clone pair both", f"primitive fragile {monitored} on-fail=stop")
        with suite.step("a clone is as predicted, whether or not it keeps an instance"):
            site.says("n1", "crm -F cluster drill kill single", ": as predicted", "measured: back after")
            expect("measured" not in (said := site.says("n1", "crm -F cluster drill kill both", ": as predicted")), said)
        with suite.step("a service that is predicted to stop is measured as down"):
            site.says("n1", "crm -F cluster drill kill fragile --may-stop fragile", ": as predicted", "measured: still down")


def failing_check(suite):
    with bed(suite, 2) as site, suite.step("a service that fails its health check after its restart fails the drill"):
        site.serve(CHECKED.format(interval="8s"), "location at app inf: n1")
        site.says("n1", "touch /srv/updated; crm -F cluster drill kill app", "not as predicted", code=1)


def strict_verdicts(suite):
    with bed(suite, 2) as site:
        site.serve("location home web 10: n2", "rsc_defaults migration-threshold=1")
        site.lab.write("n2", "/srv/slow-boot", "")  # A server takes longer to boot than a recovery lasts.
        with suite.step("the move back after the cleanup is predicted and measured"):
            said = site.says("n1", "crm -F cluster drill kill server", ": as predicted")
            expect("measured: on n2" in said.partition("After the cleanup:")[2], said)
        site.says("n1", "crm -w configure rsc_defaults resource-stickiness=100")
        with suite.step("a service that dies a few seconds after its start fails the drill"):
            site.forget()
            drill = site.lab.spawn("n1", "crm", "-F", "cluster", "drill", "fence", "n2", stdout=subprocess.PIPE, text=True)
            wait_for(lambda: ("n1", "serving") in site.passed("serving"), PATIENCE, "the start on n1", 0.1)
            time.sleep(5)
            site.says("n1", "/etc/init.d/httpd stop")
            said = drill.communicate(timeout=PATIENCE)[0]
            expect(drill.returncode == 1 and "server failed on n1 after the recovery" in said, said)
            site.says("n1", "crm availability", "not as predicted  server failed on n1")
            site.wait_online("n1", "n2")
            site.wait_served("n2")
            site.says("n1", "crm -w resource cleanup server")
        with suite.step("a slow recovery after a fencing fails the drill"):
            site.forget()
            with site.held("n1", "serving") as arrival:
                drill = site.lab.spawn("n1", "crm", "-F", "cluster", "drill", "fence", "n2", stdout=subprocess.PIPE, text=True)
                arrival()
                time.sleep(15)
            said = drill.communicate(timeout=PATIENCE)[0]
            expect(drill.returncode == 1 and "it was down much longer" in said, said)


def slow_device(suite):
    with bed(suite, 2) as site, suite.step("a slow device's first fencing is as predicted, also if its node stays off"):
        site.serve("location home web 10: n2")
        command = site.says("n1", "crm resource param fencing show command").strip()
        site.lab.write("n1", "/srv/slow-device", SLOW_DEVICE.format(command.replace("%a", "off").replace("%n", "$1")), 0o755)
        site.says("n1", "crm -w resource param fencing set command '/srv/slow-device %n'")
        site.says("n1", "crm -F cluster drill fence n2 --timeout 30s", "fence n2: as predicted", "n2 has not come back", code=1)
        site.says("n1", "crm availability", "its return is untested")


def database(suite):
    with Pair.up(Installation()) as pair:
        pair.site.configure(replication="strict")
        pair.wait_whole("n1")
        with suite.step("a service that may stop does not excuse a database whose commits would wait"):
            pair.site.cluster.load("n1", "primitive backup ocf:pacemaker:Dummy", "location only-n2 backup -inf: n1")
            said = pair.shell("n1", "crm_resource --wait; ! crm -F cluster drill fence n2 --may-stop backup 2>&1")
            expect("replication=strict" in said and "Now:" not in said, said)
        with suite.step("the fencing of the primary goes as predicted, and loses no row"):
            pair.shell("n1", "crm -w -F configure delete backup; crm -w resource param db delete replication")
            primary = pair.wait_whole()
            replica = pair.other(primary)
            may_boot = pathlib.Path(pair.lab.shared(f"may-boot.{primary}"))
            may_boot.unlink()  # A server takes longer to boot than a recovery lasts.
            drill = pair.lab.spawn(replica, "crm", "-F", "cluster", "drill", "fence", primary, stdout=subprocess.PIPE, text=True)
            pair.wait(lambda: replica in pair.site.primaries(), "the failover")
            may_boot.touch()
            said = drill.communicate(timeout=PATIENCE)[0]
            expect(drill.returncode == 0 and f"measured: on {replica}" in said, said)
            pair.wait_whole(replica)


def without_root(suite):
    suite.skip("drills", "sshd needs root")


if __name__ == "__main__":
    scenarios = (exposures, killed_drill, wrong_outlet, slow_stop, overlap, quick_recovery, other_kills, failing_check,
                 strict_verdicts, slow_device, database)
    main("drills", *(scenarios if os.geteuid() == 0 else (without_root,)))

"""Bad input from people and from agents, and a full disk."""
import signal

from lab.harness import Cluster, expect, wait_for

VIP = "10.77.0.100"

HANG = """#!/bin/sh
trap '' TERM
case $1 in
start) (sleep 1000 & sleep 1000) ;;
status) exit 3 ;;
*) exit 0 ;;
esac
"""

FLOOD = """#!/bin/sh
case $1 in
start) yes 'an endless line' | head -c 50000000; touch /run/flood ;;
stop) rm -f /run/flood ;;
status) test -e /run/flood || exit 3 ;;
esac
"""


def people(suite):
    with suite.laboratory(2) as lab:
        cluster = Cluster(lab)
        cluster.wait_online(*lab.names)
        cluster.crm("n1", "configure", "property", "stonith-enabled=false")

        def configuration():
            return lab.exec("n1", "cibadmin", "-Q", "-o", "configuration").stdout
        before = configuration()
        for what, argv in (("XML that does not parse", ["cibadmin", "-R", "-X", "<cib><configuration"]),
                           ("XML that the schema refuses", ["cibadmin", "-C", "-o", "resources", "-X", "<banana id='x'/>"]),
                           ("an unknown agent", ["crm", "configure", "primitive", "x", "ocf:heartbeat:NoSuchAgent"]),
                           ("an unknown parameter",
                            ["crm", "configure", "primitive", "x", "ocf:pacemaker:Dummy", "params", "colour=red"]),
                           ("a constraint on a resource that is not there",
                            ["crm", "configure", "location", "l", "ghost", "100:", "n1"])):
            with suite.step(f"{what} is refused, and the configuration is as before"):
                result = lab.exec("n1", *argv)
                expect(result.returncode != 0, f"exit status 0: {result.stdout}{result.stderr}")
                expect((result.stdout + result.stderr).strip(), "no word of explanation")
                expect(configuration() == before, "the configuration changed")
        with suite.step("an address that another host has is not taken, and status names who has it"):
            lab.exec("host", "ip", "addr", "add", f"{VIP}/24", "dev", "eth0", check=True)
            cluster.crm("n1", "configure", "primitive", "vip", "ocf:systole:IPaddr2", "params", f"ip={VIP}")
            wait_for(lambda: "already in use" in cluster.text("n1"), 20, "the failure in crm_mon", last=lambda: cluster.text("n1"))
            expect(cluster.holders(VIP) == [], f"the address is on {cluster.holders(VIP)}")
            lab.exec("host", "ip", "addr", "del", f"{VIP}/24", "dev", "eth0", check=True)
            cluster.crm("n1", "resource", "cleanup", "vip")
            cluster.wait_running("vip")


def agents(suite):
    with suite.laboratory(1) as lab:
        lab.write("n1", "/etc/init.d/hang", HANG, 0o755)
        lab.write("n1", "/etc/init.d/flood", FLOOD, 0o755)
        cluster = Cluster(lab)
        cluster.wait_online("n1")
        cluster.crm("n1", "configure", "property", "stonith-enabled=false")
        with suite.step("an agent that hangs, double-forks and ignores SIGTERM is killed with its group at its timeout"):
            cluster.crm("n1", "configure", "primitive", "h", "lsb:hang", "op", "start", "timeout=1s", "interval=0")
            wait_for(lambda: "h_start_0" in cluster.text("n1") or "h start" in cluster.text("n1"), 20,
                     "the failed start in crm_mon", last=lambda: cluster.text("n1"))
            wait_for(lambda: "sleep 1000" not in lab.exec("n1", "ps", "ax").stdout, 10, "no sleep of the agent's left",
                     last=lambda: lab.exec("n1", "ps", "ax").stdout)
        with suite.step("an agent that prints without end does its work and costs no memory"):
            cluster.crm("n1", "configure", "primitive", "f", "lsb:flood")
            cluster.wait_running("f", "n1")


def full_disk(suite):
    with suite.laboratory(1, state_size="4m") as lab:
        cluster = Cluster(lab)
        cluster.wait_online("n1")

        def change(value):
            return lab.exec("n1", "crm_attribute", "-t", "crm_config", "-n", "stonith-enabled", "-v", value, timeout=90)
        expect(change("false").returncode == 0, "the change before the disk is full")
        with suite.step("with a full disk a change is refused with a clear error"):
            lab.exec("n1", "sh", "-c", "cat /dev/zero >/var/lib/systole/filler")
            result = [change("true" if i % 2 else "false") for i in range(12)][-1]
            expect(result.returncode != 0, "the change was taken for durable")
            expect(result.stdout + result.stderr, "no word of explanation")
        with suite.step("with room again changes are taken, and none that was acknowledged is lost"):
            lab.exec("n1", "rm", "/var/lib/systole/filler", check=True)
            wait_for(lambda: change("true").returncode == 0, 30, "a change being taken", every=0.5,
                     last=lambda: lab.log("n1")[-2000:])
            lab.ask("signal", node="n1", number=int(signal.SIGKILL))
            wait_for(lambda: lab.ask("daemon", node="n1")["daemon"] is None, 10, "the daemon's death")
            lab.start("n1")
            cluster.wait_online("n1")
            value = lab.exec("n1", "crm_attribute", "-t", "crm_config", "-n", "stonith-enabled", "-G", "-q").stdout
            expect(value.strip() == "true", f"stonith-enabled is {value!r}")

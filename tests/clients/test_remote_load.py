#!/usr/bin/env python3
"""A remote node keeps its connection under load: with 2,000 resources, on a slow link, and among strangers."""
import contextlib
import os
import pathlib
import re
import signal
import subprocess
import time
from collections.abc import Iterator

from lab import process
from lab.client import Lab
from lab.harness import FENCING, Cluster, Suite, expect, main, wait_for

RESOURCES, PATIENCE = 2000, 300
MOST_SECONDS, MOST_GROWTH_MIB = 120, 64  # Of one burst of calls, and of a daemon's peak memory in it.
# They read or delete one attribute. Each has its output and its exit status.
SMALL_CALLS = {
    "crm_attribute -N r1 -n standby -G -q -d off": "off\n0",
    "crm_attribute -N R1 -n shelf -G": "scope=nodes  name=shelf value=3\n0",
    "crm_attribute -l reboot -n rack -G": "scope=status  name=rack value=7\n0",
    "crm_attribute -n dc-deadtime -G -q": "1s\n0",
    "crm_attribute -t rsc_defaults -n priority -G -q 2>/dev/null": "105",
    "crm_attribute -N nobody -n shelf -G 2>/dev/null": "105",
    "crm_master -r db -l reboot -G -q -d 0": "0\n0",
    "crm_master -r db -l reboot -D": "0",
    "crm_master -r db -D": "0",
    "crm_standby -G -q": "off\n0",
    "crm_failcount -r app -G -q": "0\n0",
    "attrd_updater -n rack -Q": 'name="rack" host="r1" value="7"\n0',
    "attrd_updater -n rack -Q -A": 'name="rack" host="r1" value="7"\n0',
    "attrd_updater -n missing -Q 2>/dev/null": "78",
    "crm_node -n": "r1\n0",
}
# So many connections to r1, each of which sends the same few bytes or nothing, and is left open for a while.
STRANGERS = """import collections, socket, sys, time
held = collections.deque(maxlen=300)
for _ in range(int(sys.argv[2])):
    held.append(socket.create_connection((sys.argv[1], 3121), 10))
    held[-1].sendall(b"\\x16\\x03"[:int(sys.argv[3])])
    time.sleep(0.002)
"""


class Load:
    def __init__(self, lab: Lab) -> None:
        self.lab, self.cluster = lab, Cluster(lab, every=0.5)

    def shell(self, node: str, command: str) -> str:
        return self.lab.exec(node, "sh", "-ec", command, check=True, timeout=PATIENCE).stdout

    def begin(self, resources: int) -> None:
        lab = self.lab
        for node in lab.names:
            lab.start(node)
        self.cluster.wait_online(*lab.names, seconds=PATIENCE)
        lab.write("r1", "/etc/corosync/remote-key", self.shell("n1", "systole-remote --print-key r1"))
        lab.start("r1")
        self.cluster.load("n1", FENCING.format(nodes="n1 n2 r1"), "property dc-deadtime=1s", "location through r1 100: n1",
                          "primitive r1 ocf:pacemaker:remote op monitor interval=60s timeout=5s",
                          "primitive app ocf:pacemaker:Dummy", "location home app inf: r1",
                          *(f"primitive s{number} ocf:pacemaker:Dummy meta target-role=Stopped" for number in range(resources)))
        self.cluster.idle("n1", seconds=PATIENCE)
        self.shell("n1", "crm_attribute -N r1 -n shelf -v 3")
        self.shell("r1", "attrd_updater -n rack -U 7")

    def daemon(self, node: str) -> pathlib.Path:
        folders = (pathlib.Path(f"/proc/{pid}") for pid in process.in_pid_namespace(self.lab.pid(node)))
        for folder in folders:
            with contextlib.suppress(OSError):
                if (folder / "comm").read_text().strip() in ("systoled", "systole-remote"):
                    return folder
        raise AssertionError(f"{node} has no daemon")

    def peak_mib(self, node: str) -> float:
        return int(re.findall(r"VmHWM:\s+(\d+)", (self.daemon(node) / "status").read_text())[0]) / 1024

    def received(self) -> int:
        """The bytes that have ever come to r1."""
        return int(re.findall(r"eth0: *(\d+)", (self.daemon("r1") / "net/dev").read_text())[0])

    @contextlib.contextmanager
    def capped(self) -> Iterator[None]:
        nodes, began = ("n1", "r1"), time.monotonic()
        for node in nodes:
            (self.daemon(node) / "clear_refs").write_text("5")  # Resets the peak.
        before = {node: self.peak_mib(node) for node in nodes}
        yield
        took, grown = time.monotonic() - began, {node: round(self.peak_mib(node) - before[node]) for node in nodes}
        print(f"     {took:.1f} s; peak memory has grown by {grown} MiB", flush=True)
        self.expect_undisturbed()
        expect(took < MOST_SECONDS and max(grown.values()) < MOST_GROWTH_MIB, "that is above the cap")

    def at_once(self, count: int, command: str) -> list[str]:
        return self.shell("r1", f"for i in $(seq {count}); do ({command}) 2>&1 & done; wait").splitlines()

    @contextlib.contextmanager
    def slow_link(self, bytes_per_second: int) -> Iterator[None]:
        """From n1 to r1 only."""
        self.shell("n1", f"""tc qdisc add dev eth0 root handle 1: htb
            tc class add dev eth0 parent 1: classid 1:1 htb rate {8 * bytes_per_second}bit
            tc qdisc add dev eth0 parent 1:1 tbf rate {8 * bytes_per_second}bit burst 70k latency 200ms
            tc filter add dev eth0 parent 1: protocol ip u32 match ip dport 3121 0xffff flowid 1:1""")
        yield
        self.shell("n1", "tc qdisc del dev eth0 root")

    def expect_undisturbed(self) -> None:
        lost = [line for node in self.lab.names for line in self.lab.log(node).splitlines() if "Lost the connection" in line]
        expect(not lost and not [event for event in self.lab.events() if event["what"] == "power"], f"r1 was lost: {lost}")


@contextlib.contextmanager
def loaded(suite: Suite, resources: int = RESOURCES) -> Iterator[Load]:
    with suite.laboratory(2, token=10000, two_node=True, remotes=1, start=False) as lab:
        load = Load(lab)
        with suite.step(f"a remote node is probed for {resources} resources"):
            load.begin(resources)
        yield load


def bursts(suite: Suite, load: Load) -> None:
    whole = "cibadmin -Q | grep -c '<primitive id=\"s'"
    with suite.step("the tools read single attributes, and are sent a few kilobytes for each"):
        for command, wanted in SMALL_CALLS.items():
            before = load.received()
            said = load.shell("r1", f"set +e; {command}; echo $?").strip()
            expect(said == wanted, f"{command}: {said!r}")
            expect(load.received() - before < 20_000, f"{command}: {load.received() - before} bytes")
    with suite.step("64 programs read an attribute at once"), load.capped():
        expect((said := load.at_once(64, "crm_attribute -N r1 -n standby -G -q -d off")) == ["off"] * 64, said)
    with suite.step("32 programs read the whole CIB at once"), load.capped():
        expect((said := load.at_once(32, whole)) == [str(RESOURCES)] * 32, said)
    size = int(load.shell("r1", "cibadmin -Q | wc -c"))
    with suite.step(f"one answer of {size} bytes takes three times the monitor's timeout"), load.slow_link(size // 15):
        began = time.monotonic()
        reader = load.lab.spawn("r1", "sh", "-c", whole, stdout=subprocess.PIPE, text=True)
        before = load.received()
        wait_for(lambda: load.received() - before > size // 20, PATIENCE, "the answer's beginning")
        expect(load.shell("r1", "crm_attribute -l reboot -n rack -G -q") == "7\n", "another value")
        load.shell("n1", "crm_resource -r app -m -p target-role -v Stopped")
        wait_for(lambda: "stop of app on r1: rc 0" in load.lab.log("r1"), PATIENCE, "the stop")
        expect(reader.poll() is None, "a small answer or an order has waited for the large answer")
        said = reader.communicate(timeout=PATIENCE)[0]
        load.expect_undisturbed()
        expect(said == f"{RESOURCES}\n" and time.monotonic() - began > 10, f"{said} after {time.monotonic() - began:.0f} s")
    with suite.step("another member takes the connection over, with the node's whole history"):
        load.shell("n1", "crm_resource -r r1 -M -N n2")
        load.cluster.wait_running("r1", "n2", seconds=PATIENCE, asking="n1")
        load.cluster.idle("n1", seconds=PATIENCE)
        expect(load.lab.log("r1").count("monitor of s1 on r1") == 1, "it was probed again")
        load.expect_undisturbed()


def this_release(suite: Suite) -> None:
    with loaded(suite) as load:
        bursts(suite, load)
        with suite.step("a daemon that hangs while it is sent an answer is still found"), load.slow_link(200_000):
            load.shell("n1", "crm_resource -r r1 -M -N n1; crm_resource --wait")
            before = load.received()
            reader = load.lab.spawn("r1", "cibadmin", "-Q", stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL)
            wait_for(lambda: load.received() - before > 200_000, PATIENCE, "the answer's beginning")
            os.kill(int(load.daemon("r1").name), signal.SIGSTOP)
            wait_for(lambda: "it has not answered for 5 s" in load.lab.log("n1"), 60, "the loss of the connection")
            load.lab.end_of(reader)


def strangers_of_this_release(suite: Suite) -> None:
    with loaded(suite, resources=0) as load:
        lab = load.lab
        for member, sent, kind in (("n2", 0, "send nothing"), ("n1", 2, "begin a handshake")):
            with suite.step(f"a member with a slow link connects among hundreds of callers that {kind}"), load.capped():
                lab.slow(member, 100)
                callers = lab.spawn("host", "python3", "-c", STRANGERS, lab.address("r1"), "10000", str(sent))
                wait_for(lambda: len(list((load.daemon("r1") / "fd").iterdir())) > 100 or callers.poll() is not None, PATIENCE,
                         "the callers")
                load.shell("n1", f"crm_resource -r r1 -M -N {member}; crm_resource --wait")
                expect(callers.poll() is None, "the member got through only when the callers had ended")
                lab.end_of(callers)
                lab.heal()
                expect(load.cluster.view("n1").running_on("r1") == [member], load.cluster.text("n1"))
        with suite.step("the log has only a few of them"):
            expect(0 < (lines := lab.log("r1").count("Closed ")) < 50, f"{lines} lines")


if __name__ == "__main__":
    main("remote-load", this_release, strangers_of_this_release)

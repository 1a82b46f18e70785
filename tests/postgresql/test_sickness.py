#!/usr/bin/env python3
"""The agent with real PostgreSQL on disks that hang, fail or turn read-only, and the cases in which its remedy must not act."""
import contextlib
import os
import re
import time

import health
from lab import write_judge
from lab.harness import expect, main, wait_for
from lab.postgresql.faults import Fault, is_keeper
from lab.postgresql.installation import HOME, Installation
from lab.postgresql.pair import SMALL_WAL, Pair

SHORT = {"disk_timeout": "20s"}
BEYOND_SHORT = 35  # Seconds after which that limit would have acted.


class Ward(Pair):
    def begin(self, **parameters):
        self.site.configure(**parameters)
        expect(self.site.wait_ready() == "n1", "n1 is not the primary")

    def await_writes(self, *nodes):
        now = time.monotonic()
        wait_for(lambda: sum(each.through_address and each.node in nodes for each in self.clients.since(now)) >= 3, 150,
                 f"writes on {' or '.join(nodes)}", 0.1, self.state)

    def await_complaint(self, node, text):
        wait_for(lambda: text in health.complaints(self.site, node), 60, f"health on {node} says: {text}", 1,
                 lambda: health.complaints(self.site, node) + self.state())

    def await_whole(self):
        primary = self.site.wait_ready()
        self.await_writes(primary)
        writes, rows = list(self.clients.writes), self.site.store.rows
        self.wait(lambda: not write_judge.missing_rows(writes, {node: rows(node) or () for node in self.site.nodes}),
                  "every acknowledged row on every node")
        expect(not write_judge.two_writers(writes), "two nodes have acknowledged writes at once")
        self.wait(lambda: health.ask(self.site, primary).writable, "a status that says writable")
        return primary

    def fenced(self):
        return [event["node"] for event in self.lab.events() if event["what"] == "off"]

    def epoch(self, node):
        return int(re.search(r' epoch="(\d+)"', self.shell(node, "cibadmin -Q"))[1])

    @contextlib.contextmanager
    def truthful(self, *nodes):
        with health.asking(self.site, list(nodes)) as answers:
            yield
        expect(not (found := health.contradictions(answers, list(self.clients.writes))), f"{found}")

    @contextlib.contextmanager
    def unharmed(self):
        """No server is restarted, no node is fenced, and the cluster becomes whole without a command."""
        before = self.await_whole(), self.site.postmasters(), self.fenced()
        yield
        after = self.await_whole(), self.site.postmasters(), self.fenced()
        expect(after == before, f"{before} has become {after}\n{self.state()}")

    @contextlib.contextmanager
    def hanging(self, node):
        self.lab.spoil_disk(node, "hang")
        try:
            yield
        finally:
            self.lab.thaw_disk(node)


@contextlib.contextmanager
def new_ward(**description):
    with (Ward.up(Installation(segment=1, settings=SMALL_WAL), token=4000, losing_disks=400, **description) as ward,
          ward.site.writer() as ward.clients):
        yield ward


def fail_disks(suite, **description):
    with new_ward(**description) as ward:
        ward.begin()
        for fault in (Fault.READ_ONLY, Fault.EIO):
            for role in ("primary", "replica"):
                primary = ward.await_whole()
                sick = primary if role == "primary" else ward.other(primary)
                healthy = [node for node in ward.site.nodes if node != sick]
                epoch, fenced = ward.epoch(primary), ward.fenced()
                with suite.step(f"the {role} has a {fault.value}, and writes return"), ward.truthful(*healthy):
                    repair = ward.faults.strike(fault, sick)
                    ward.await_writes(*healthy)
                with suite.step("the status shows that copy as stopped, the history has few changes, and nobody is fenced"):
                    ward.wait(lambda: f"{sick}: stopped, not in sync" in ward.shell(healthy[0], "crm status"), "that status")
                    expect(ward.epoch(healthy[0]) <= epoch + 4 and ward.fenced() == fenced, ward.state())
                with suite.step("after a reboot it has every row"):
                    repair()
                    ward.await_whole()


def failed_disks(suite):
    fail_disks(suite)


def failed_disks_with_arbitrator(suite):
    fail_disks(suite, arbitrator=True)


def failed_disks_of_three(suite):
    fail_disks(suite, size=3)


def hanging_primary(suite):
    with new_ward() as ward:
        ward.begin()
        with suite.step("a snapshot freezes the primary's disk for 30 s; health says so, and nothing is stopped"):
            with ward.unharmed(), ward.truthful("n1", "n2"), ward.hanging("n1"):
                time.sleep(30)
                ward.await_complaint("n2", "n1 has a disk that hangs")
        with suite.step("the disk hangs for good, and the replica takes over after the limit"), ward.truthful("n2"):
            began = time.monotonic()
            ward.lab.spoil_disk("n1", "hang", lasting=True)
            ward.await_writes("n2")
            expect(time.monotonic() > began + 60, "it was before the limit")
        with suite.step("when the disk is back, that node has every row, and was fenced only once"):
            time.sleep(20)
            ward.lab.thaw_disk("n1")
            ward.shell("n2", "crm resource cleanup db-clone")
            expect(ward.await_whole() == "n2" and ward.fenced() == ["n1"], f"{ward.fenced()}\n{ward.state()}")


def separate_disks(suite):
    """The data of n1 is on the disk of a spare node, and its WAL on its own."""
    with new_ward(size=3) as ward:
        ward.site.nodes = ["n1", "n2"]
        number, parent = os.stat(ward.lab.disk("n3", "/srv")).st_dev, os.path.dirname(ward.data)
        device = os.path.basename(os.path.realpath(f"/sys/dev/block/{os.major(number)}:{os.minor(number)}"))
        mount, bind = f"mount /dev/{device} {HOME}/disk", f"mount --bind {HOME}/disk/data {parent}"
        ward.shell("n1", f"""crm node standby n3; cd {HOME}; mv {ward.data}/pg_wal .; ln -s {HOME}/pg_wal {ward.data}
                   mkdir disk; {mount}; cp -a {parent} disk/data; {bind}; sync --file-system . disk
                   echo 'if [ "$(uname -n)" = n1 ]; then {mount}; {bind}; fi' >>/run/lab/mounts""")
        ward.begin(**SHORT)
        with suite.step("only the disk of the primary's data hangs, and health names it"):
            with ward.unharmed(), ward.truthful("n2"), ward.hanging("n3"):
                time.sleep(17)
                ward.await_complaint("n2", f"n1 has a disk that hangs ({ward.data})")
        with suite.step("the disk of its WAL hangs; health names it, and the replica takes over"), ward.truthful("n2"):
            ward.lab.spoil_disk("n1", "hang")
            ward.await_complaint("n2", f"n1 has a disk that hangs ({HOME}/pg_wal)")
            ward.await_writes("n2")
            ward.await_whole()
        with suite.step("a start on a disk that hangs is refused, and the node is not fenced again"):
            ward.shell("n2", "crm -w node standby n1")
            with ward.hanging("n3"):
                ward.shell("n2", "crm node online n1")
                ward.wait(lambda: "the database's disk hangs" in ward.shell("n2", "crm_mon -1 --show-detail"), "the refusal")
                ward.shell("n2", "crm_resource --wait")
            ward.shell("n2", "crm resource cleanup db-clone")
            expect(ward.await_whole() == "n2" and ward.fenced() == ["n1"], f"{ward.fenced()}\n{ward.state()}")


def hanging_replica(suite):
    with new_ward(options={"quorum.wait_for_all": "0"}) as ward:
        ward.begin()
        with ward.unharmed(), ward.truthful("n1"), ward.hanging("n2"):
            with suite.step("the replica's disk hangs, and the primary goes on without waiting for the cluster's minute"):
                ward.await_writes("n1")
                expect((gap := write_judge.longest_gap(ward.clients.writes)) < 30, f"writes paused for {gap:.0f} s")
            with suite.step("health names that disk, and the monitors leave the replica alone"):
                ward.await_complaint("n1", "n2 has a disk that hangs")
                time.sleep(50)
        with suite.step("a replica that could not store its removal is not promoted when it restarts alone"):
            ward.lab.spoil_disk("n2", "hang")
            ward.await_writes("n1")
            for node in ward.site.nodes:
                ward.site.power_off(node)
            ward.site.power_on("n2")
            ward.wait_report("n2", "obstacle", "unheard")
            expect(not ward.site.primaries(), ward.state())
            ward.site.power_on("n1")
            expect(ward.await_whole() == "n1", ward.state())


def switchover_to_hanging_disk(suite):
    with new_ward() as ward:
        def is_being_promoted(node):
            return any(argv[1:] == ["promote"] for argv in ward.site.processes(node).values())

        def order(node, command):
            """It takes effect at once, but ends only when every member's disk has the change."""
            ward.shell(node, f"{command} >/dev/null 2>&1 &")

        ward.begin()
        ward.await_whole()
        with suite.step("a move to a replica whose disk has just begun to hang ends with the same primary, and nothing fails"):
            timeline, started = ward.timeline("n1"), ward.site.postmasters()["n1"]
            with ward.hanging("n2"):
                order("n1", "crm resource move db-clone n2")
                ward.wait(lambda: ward.site.query("n1", "select pg_postmaster_start_time()") not in (None, started), "its return")
                ward.await_writes("n1")
                expect(ward.timeline("n1") == timeline and not is_being_promoted("n2"), ward.state())
                order("n1", "crm resource clear db-clone")
                ward.wait(lambda: "cli-" not in ward.shell("n1", "cibadmin -Q -o constraints"), "the end of the move")
            expect(ward.await_whole() == "n1" and not ward.fenced() and "Failed" not in ward.site.state(), ward.state())
        with suite.step("after a standby of the primary, that replica is promoted only when its disk is back"):
            with ward.hanging("n2"):
                order("n1", "crm node standby n1")
                ward.await_complaint("n1", "n2 has a disk that hangs")
                ward.wait(lambda: ward.site.reports("n1")["n1"].get("state", "stopped") == "stopped", "the stop on n1")
                ward.hold(lambda: not is_being_promoted("n2"), 3, "no promotion begins on n2")
            ward.await_writes("n2")
            ward.shell("n2", "crm node online n1")
            expect(ward.await_whole() == "n2" and not ward.fenced() and "Failed" not in ward.site.state(), ward.state())
        with suite.step("a short hang only delays a switchover"):
            with ward.hanging("n1"):
                order("n2", "crm resource move db-clone n1")
                ward.wait(lambda: any(argv[1:] == ["demote"] for argv in ward.site.processes("n2").values()), "the demotion")
                time.sleep(2)
                expect(ward.value("n2", "select pg_is_in_recovery()") == "f", "the primary has not waited for that disk")
            ward.await_writes("n1")
            expect(ward.await_whole() == "n1", ward.state())


def common_stall(suite):
    with new_ward() as ward:
        ward.begin()
        for first, last in (("n2", "n1"), ("n1", "n2")):
            with suite.step(f"all disks stall for two minutes, and that of {first} returns 10 s earlier; nothing is stopped"):
                with ward.unharmed(), ward.truthful("n1", "n2"), ward.hanging(last):
                    with ward.hanging(first):
                        time.sleep(120)
                    time.sleep(10)


def no_remedy(suite):
    with new_ward() as ward:
        ward.begin(**SHORT)

        def hang():
            with ward.truthful("n1", "n2"), ward.hanging("n1"):
                time.sleep(BEYOND_SHORT)

        with suite.step("a primary whose disk hangs stays if it is the only good copy"), ward.unharmed():
            reconnect = ward.faults.strike(Fault.PORT, "n2")
            ward.await_writes("n1")
            hang()
            reconnect()
        with suite.step("it stays if a constraint forbids the replica's promotion"), ward.unharmed():
            ward.shell("n1", "crm_resource --ban -r db-clone --promoted -N n2")
            hang()
            ward.shell("n1", "crm resource clear db-clone")
        with suite.step("it stays with sick-node-remedy=false"), ward.unharmed():
            ward.shell("n1", "crm_attribute --force -n sick-node-remedy -v false")
            hang()


def full_disk(suite):
    with new_ward() as ward:
        ward.begin(**SHORT)
        ward.sql("n1", *["select pg_logical_emit_message(false, '', ''), pg_switch_wal()"] * 4, "checkpoint")
        with ward.unharmed():
            with suite.step("a primary with a full disk is not replaced"):
                ward.fill_disk("n1")
                time.sleep(BEYOND_SHORT)
                expect(ward.site.primaries() == ["n1"], ward.state())
            with suite.step("health fails, and names the full disk"):
                ward.wait_finding("n2", "n1", "full")
            with suite.step("it cannot store the loss of its replica; health says so, and the retries add nothing to the history"):
                epoch = ward.epoch("n1")
                reconnect = ward.faults.strike(Fault.PORT, "n2")
                ward.site.query("n1", "select pg_logical_emit_message(true, '', '')")
                ward.await_complaint("n2", "writes to db wait: n1 cannot record that it goes on without n2")
                time.sleep(5)
                expect(ward.epoch("n1") == epoch + 1, f"{epoch} has become {ward.epoch('n1')}")
            ward.free_disk("n1")
            reconnect()
        with suite.step("if its replica goes into standby, the status agrees with a commit, and writes return with the room"):
            ward.fill_disk("n1")
            ward.shell("n1", "crm -w node standby n2")
            ward.wait(lambda: ward.commits("n1") == ward.is_called_writable("n2"), "a status that agrees with a commit")
            ward.hold(lambda: ward.commits("n1") == ward.is_called_writable("n2"), 10, "the status agrees with a commit")
            ward.wait_finding("n2", "n1", "full")
            ward.free_disk("n1")
            ward.await_writes("n1")
            ward.shell("n1", "crm node online n2")
            expect(ward.await_whole() == "n1", ward.state())


def unconfirmed_record(suite):
    with new_ward(two_node=False) as ward:
        ward.begin()
        with suite.step("where only a majority has quorum, a repeated record counts no more than the first"), ward.unharmed():
            epoch = ward.epoch("n1")
            with ward.truthful("n1"), ward.hanging("n2"):
                began = time.monotonic()
                ward.await_complaint("n1", "n1 cannot record that it goes on without n2")
                time.sleep(12)
                expect(not ward.clients.since(began) and ward.epoch("n1") == epoch + 1, ward.state())


def failed_promotion(suite):
    with new_ward() as ward:
        ward.begin()
        ward.await_whole()
        with suite.step("the primary's copy is unreadable, and the replica is promoted although its first promotion fails"):
            ward.shell("n2", f"mkdir {ward.data}/systole.record.new")
            repair = ward.faults.strike(Fault.EIO, "n1")
            life = ward.site.reports("n2")["n2"]["life"]
            ward.wait(lambda: ward.site.reports("n2")["n2"]["life"] != life, "the restart after the failed promotion")
            ward.shell("n2", f"rmdir {ward.data}/systole.record.new")
            ward.await_writes("n2")
            repair()
            ward.await_whole()


def idle_primary(suite):
    with new_ward() as ward:
        ward.clients.close()
        ward.begin()
        ward.wait_whole("n1")
        with suite.step("a primary whose disk turns read-only is replaced before a client writes"):
            repair = ward.faults.strike(Fault.READ_ONLY, "n1")
            ward.wait(lambda: ward.site.primaries() == ["n2"], "the failover")
            repair()
            ward.wait_whole("n2")


def old_reports(suite):
    with new_ward() as ward:
        ward.begin()
        with suite.step("a copy whose keeper is stuck is shown as unknown, until it is replaced"), ward.unharmed():
            ward.shell("n1", "crm -w resource maintenance db-clone on")
            ward.shell("n2", f"kill -STOP {ward.process('n2', is_keeper)}")
            ward.wait(lambda: "n2: unknown" in ward.shell("n1", "crm status"), "the status")
            ward.await_complaint("n1", "n2 has stopped reporting")
            ward.shell("n1", "crm -w resource maintenance db-clone off")
            ward.wait(lambda: not health.complaints(ward.site, "n1"), "health")
        with suite.step("the agent of an idle database leaves the CIB alone, so one that was saved can be put back"):
            ward.clients.close()
            ward.sql("n1", "alter system set autovacuum = off", "select pg_reload_conf()")  # New WAL changes the report.
            put_back = "cibadmin -Q >/tmp/saved && sleep 8 && cibadmin --replace -x /tmp/saved"
            ward.wait(lambda: ward.site.run("n1", "sh", "-c", put_back, seconds=30) is not None, "a replacement")
        with suite.step("a stop leaves no process of the agent"):
            ward.shell("n1", "crm -w resource stop db-clone")
            left = [argv for node in ward.site.nodes for argv in ward.site.processes(node).values() if "PostgreSQL" in argv[0]]
            expect(not left, f"{left}")


def without_root(suite):
    suite.skip("sickness", "loop devices need root")


if __name__ == "__main__":
    SCENARIOS = (failed_disks, failed_disks_with_arbitrator, failed_disks_of_three, hanging_primary, separate_disks,
                 hanging_replica, switchover_to_hanging_disk, common_stall, no_remedy, full_disk, unconfirmed_record,
                 failed_promotion, idle_primary, old_reports)
    main("postgresql-sickness", *(SCENARIOS if os.geteuid() == 0 else (without_root,)))

"""The stories of an administrator's work. As in stories.py, each begins in a whole cluster, and may leave faults."""
import random
import subprocess
import time

import health
from administrator import GRACE, Administrator
from copies import OUTSIDE, Copy
from lab.client import LabError
from lab.postgresql.archiver import Archiver
from lab.postgresql.faults import Fault
from lab.postgresql.installation import HOME, LOGS
from lab.write_judge import Offence, stale_writers
from plan import Task
from rollbacks import Rollback
from stories import HANDOVERS, Teller

TYPOS = ("log_min_duration_statment = 500", "work_mem = 8 MB")  # For each of them, PostgreSQL refuses a whole reload.
WATCH = 8  # Seconds in which a cluster without a primary would have promoted a node, if it were to.


class TaskTeller(Teller):
    def __init__(self, administrator: Administrator, primary: str, dice: random.Random) -> None:
        super().__init__(administrator.game, primary, dice)
        self.administrator, self.backups, self.data = administrator, administrator.backups, self.site.installation.data

    def perform(self, task: Task) -> None:
        self.game.note(f"== {task.value}")
        {Task.RESTORE: self.restore, Task.RESTORE_TEST: self.restore_test, Task.OUTSIDER: self.outsider,
         Task.BACKLOG: self.backlog, Task.SNAPSHOT: self.snapshot, Task.TYPO: self.typo, Task.RECONFIGURE: self.reconfigure,
         Task.REPORT: self.report, Task.SLOTS: self.slots}[task]()

    def _crm(self, *words: str) -> None:
        self.administrator.crm(self.primary, *words)

    def _await_rows(self) -> None:
        self.game.expect_service([self.primary], "before the next step")

    def _replace_primary(self, fault: Fault) -> None:
        """The fault ends once a replica has taken over."""
        mend = self._strike(fault, self.primary)
        if self._can_serve(fault, self.primary):
            self.game.expect_service(self.replicas, f"after the {fault.value} ({self.primary})")
        else:
            self.game.wait(lambda: set(self.site.primaries()) & set(self.replicas), every=0.3)
        mend()

    def _expect_complaint(self, words: str, what: str) -> None:
        """Health fails with these words."""
        if not self.game.wait(lambda: any(words in (health.advice(self.site, node) or "") for node in self.site.primaries()),
                              GRACE, every=1):
            self.administrator.offend(Offence.FALSE_HEALTH, f"for {GRACE} s, health has not told of {what}")

    # Restores ---------------------------------------------------------------------------------------------

    def restore(self) -> None:
        """One of the guide's two procedures. A fault may strike while the replicas get their new copies."""
        node = self._restore_from_archive() if self.dice.random() < 0.75 else self._restore_without_archive()
        if self.game.expect_service([node], "after the restore") and self.dice.random() < 0.4:
            self._strike(self.dice.choice([Fault.POWER, Fault.BLACKOUT, Fault.KEEPER]), self.dice.choice(self.site.nodes))
            self._pause(4)

    def _restore_from_archive(self) -> str:
        administrator = self.administrator
        if self.dice.random() < 0.4:
            administrator.back_up(self.dice.choice([self.primary, self.replica]), self.primary)
            self._await_rows()
            administrator.mark(self.primary)
        to_the_end, number = self.dice.random() < 0.35, self.dice.randrange(len(administrator.marks))
        mark = administrator.marks[number]
        backup = self.dice.choice(administrator.usable if to_the_end else mark.backups)
        self._await_rows()  # A recovery to a point in time ends at the first commit after it.
        self._crm("-w", "resource", "maintenance", "db-clone", "on")
        self._by_hand("stop")
        if not to_the_end:
            self.game.rollbacks.append(Rollback(mark.earliest, mark.latest, time.monotonic()))
            administrator.usable, administrator.marks = list(mark.backups), administrator.marks[:number]
        self.game.note(f"{self.primary}: {backup.name} is restored to {'the end' if to_the_end else mark.text}")
        self.backups.restore(backup, self.primary, self.data, None if to_the_end else mark.text)
        self._by_hand("start")
        if not self.game.wait(lambda: self.primary in self.site.primaries(), every=0.3):
            raise LabError(f"the recovery on {self.primary} does not end")
        self._pause(3)
        self._crm("node", "status-attr", self.primary, "set", "db-chosen", "true")
        self._pause(3)
        self._crm("resource", "maintenance", "db-clone", "off")
        return self.primary

    def _by_hand(self, action: str) -> None:
        installation = self.site.installation
        self.backups.as_owner(self.primary, f"pg_ctlcluster {installation.version} main {action}" if installation.debian
                              else f"pg_ctl -D {self.data} -l {LOGS}/server.log {action}")

    def _restore_without_archive(self) -> str:
        earliest, node = time.monotonic(), self.dice.choice(self.site.nodes)
        backup = self.administrator.back_up(self.dice.choice([self.primary, self.replica]), self.primary, Archiver.PLAIN)
        latest = time.monotonic()
        self.administrator.fill_segments(self.primary, self.dice.choice([0, 2]))
        self._await_rows()
        self._crm("-w", "resource", "stop", "db-clone")
        self.game.rollbacks.append(Rollback(earliest, latest, time.monotonic()))
        self.game.note(f"{node}: its data is replaced by {backup.name}")
        self.backups.as_owner(node, f"cd {self.data}; find . -mindepth 1 -delete; cp -a {backup.name}/. .; sync --file-system .")
        self._crm("node", "status-attr", node, "set", "db-chosen", "true")
        self._crm("resource", "start", "db-clone")
        return node

    # Copies beside the cluster ----------------------------------------------------------------------------

    def restore_test(self) -> None:
        """A replica's backup is started as it is. That replica's stream breaks for a moment, and the primary is lost soon after."""
        machine = self.dice.choice([OUTSIDE, self.replica])
        self.game.note(f"{machine}: a backup of {self.replica} is started")
        copy = Copy(self.backups, machine, self.replica, follows=False)
        self.administrator.with_story.callback(copy.stop)
        [[receiver]] = self.administrator.sql(self.replica, "select pid from pg_stat_wal_receiver")
        self.game.note(f"{self.replica}: its stream breaks")
        self.site.run(self.replica, "kill", "-STOP", receiver)
        self.administrator.sql(self.primary, "select pg_terminate_backend(pid) from pg_stat_replication "
                                             f"where client_addr = '{self.site.lab.address(self.replica)}'")
        self._expect_no_slot(copy, 1.5)
        self.site.run(self.replica, "kill", "-CONT", receiver)
        self._pause(2)
        power_on = self._strike(Fault.POWER, self.primary)
        self.game.wait(self.site.primaries, WATCH, every=0.3)  # The replica may have left the record meanwhile.
        self._pause(2)
        power_on()

    def _expect_no_slot(self, copy: Copy, seconds: float) -> None:
        if slot := self.game.wait(copy.slot, seconds, every=0.3):
            self.administrator.offend(Offence.IMPOSTOR, f"the copy on {copy.machine} streams through the slot {slot}")

    def outsider(self) -> None:
        """An outside replica is copied from a primary that has been a replica, and that must become one again."""
        self._replace_primary(Fault.MOVE)
        if not (primary := self.game.recover()):
            return
        self.game.note(f"an outside replica is copied from {primary}")
        copy = self.administrator.start_outside_replica()
        TaskTeller(self.administrator, primary, self.dice)._replace_primary(self.dice.choice([Fault.STANDBY, Fault.POWER]))
        self._expect_no_slot(copy, 1)

    # The archive ------------------------------------------------------------------------------------------

    def backlog(self) -> None:
        """The primary leaves with WAL that it has not archived. That may hold up neither its successor nor its repair."""
        seconds, fault = self.dice.choice([2, 2, None]), self.dice.choice([*HANDOVERS, Fault.MOVE, Fault.POWER, Fault.POWER])
        self.game.note("the archive is slow" if seconds else "the archive fails")
        self.administrator.hold_up_archive(self.primary, seconds, self.dice.randint(8, 16))
        if fault is Fault.POWER and self.dice.random() < 0.5:  # It will need a rewind, and has whole segments past the fork.
            reconnect = self._strike(Fault.PORT, self.primary)
            self.administrator.fill_segments(self.primary, 2)
            power_on = self.game.faults.strike(Fault.POWER, self.primary)
            reconnect()
            self.game.wait(self.site.primaries, 30, every=0.3)
            power_on()
        else:
            self._replace_primary(fault)
        if self.dice.random() < 0.25:
            self._pause(4)
            self._strike(self.dice.choice([Fault.POWER, Fault.KEEPER, Fault.BLACKOUT]), self.primary)
        if not (primary := self.game.recover()):
            return
        self.administrator.fill_segments(primary, 3)
        for node in (primary, *self.site.nodes):  # The former primary now recycles its old segments.
            self.site.query(node, "checkpoint")
        if not seconds:
            self._expect_complaint("archive", "the failing archive")

    # Snapshots --------------------------------------------------------------------------------------------

    def snapshot(self) -> None:
        """A node's disk goes back to a snapshot. Another node has the later rows, and is present when the cluster decides."""
        node, how = self.dice.choice([self.primary, self.primary, self.replica]), self.dice.choice(["alone", "banned", "blackout"])
        stored = self.dice.choice([self.site.installation.stored_data, "/srv/postgresql"])
        disk, saved = self.site.lab.disk(node, stored), self.site.lab.shared(f"snapshot-{time.monotonic_ns()}")
        self.administrator.may_dismiss = node == self.primary
        banned = how == "banned" and node == self.primary
        for replica in self.replicas if banned else ():
            self.site.lab.exec(self.primary, "crm_resource", "--ban", "-r", "db-clone", "--promoted", "-N", replica, check=True)
        self.game.note(f"{node}: a snapshot of {stored.replace('/srv/postgresql', HOME)}{', and the others are banned' * banned}")
        self.site.lab.spoil_disk(node, "hang")
        try:
            subprocess.run(["cp", "--archive", disk, saved], check=True)
        finally:
            self.site.lab.thaw_disk(node)
        if not self.game.recover():  # On a busy machine, a replica can leave the record while its disk is frozen.
            return
        self.administrator.fill_segments(self.primary, self.dice.choice([0, 0, 3]))
        self._await_rows()
        power_on = self._strike(Fault.BLACKOUT if how == "blackout" else Fault.POWER, node)
        if how != "blackout":
            self._await_fencing(node)
        self.game.note(f"{node}: the snapshot is restored")
        subprocess.run(["sh", "-ec", 'find "$1" -mindepth 1 -delete; cp --archive "$2/." "$1"; sync --file-system "$1"', "restore",
                        disk, saved], check=True)
        since = time.monotonic()
        power_on()
        self.game.wait(lambda: self.site.cluster.view(node).online == self.site.nodes, every=0.5)
        if banned:
            self.game.wait(self.site.primaries, WATCH, every=0.5)
            self._pause(2)
            self.game.violations += stale_writers(self.game.clients.since(since), [node], since)
            self._crm("resource", "clear", "db-clone")
        self._choose_if_advised(node)

    def _await_fencing(self, node: str) -> None:
        """A fence device switches the node's disk too, which must not happen while the snapshot is written to it."""
        others = [each for each in self.site.nodes if each != node]

        def is_fenced() -> bool:
            view = self.site.cluster.view(others[0])
            return view.online == others and view.root.find("./nodes/node[@unclean='true']") is None

        if not self.game.wait(is_fenced, every=0.5):
            raise LabError(f"{node} is not fenced")

    def _choose_if_advised(self, asked: str) -> None:
        """Only if health repeats that advice while all nodes are present."""
        last = None
        for _ in range(8):
            if self.game.wait(self.site.primaries, WATCH, every=0.5):
                return
            said = health.advice(self.site, asked) or ""
            self.game.note(f"health: {said}")
            if (node := health.advised_node(said, "db-chosen")) and node == last:
                self.administrator.crm(asked, "node", "status-attr", node, "set", "db-chosen", "true")
                return
            last = node

    # Settings ---------------------------------------------------------------------------------------------

    def typo(self) -> None:
        """A node refuses its reloads, and then the roles change. Commits may wait, but health must say so."""
        node, line = self.dice.choice([self.primary, self.replica]), self.dice.choice(TYPOS)
        self.game.note(f"{node}: its configuration gets the line {line}")
        self.administrator.configure(**{node: line})
        if self.dice.random() < 0.6:
            self._expect_complaint("refuses every reload", f"the mistake in the configuration of {node}")
        victim = self.dice.choice([self.primary, self.replica])
        mend = self._strike(self.dice.choice([Fault.STANDBY, Fault.POWER]), victim)
        since = time.monotonic() + 4  # The fault has taken effect by then.
        with self.game.judging_health([each for each in self.site.nodes if each != victim]):
            self.game.wait(lambda: self.game.clients.since(since), health.LAG + 6)
        if self.dice.random() < 0.4:
            mend()
            self._pause(6)
        self.game.note(f"{node}: the line is removed")
        self.administrator.configure()
        self.game.faults.mend_all()
        self.game.wait(self.game.idle, 20, every=0.5)  # A start may still fail for that line.
        self.administrator.configure()
        self.game.faults.undoing.append(("resource", "cleanup", "db-clone"))

    def reconfigure(self) -> None:
        """Parameters and settings change without a restart. Then one that needs it is put in force by a rolling restart."""
        administrator, before = self.administrator, self.site.postmasters()
        if self.dice.random() < 0.5:
            self._crm("--force", "resource", "param", "db", "set", "replica_timeout", "soon")
            self._expect_complaint("replica_timeout", "the mistyped parameter")
            self._crm("resource", "param", "db", "set", "replica_timeout", "5s")
        administrator.change_parameter(self.primary, self.dice)
        self._change_setting("lock_timeout", f"{self.dice.randint(2, 50)}min")
        self.game.wait(self.game.idle, every=0.5)
        self._expect_settings()
        if (after := self.site.postmasters()) != before:
            administrator.offend(Offence.SETTING, f"the servers had started at {before}, and now at {after}")
        if self.dice.random() < 0.5:  # It only rises, because a restore by hand would refuse a lower value than the WAL has.
            self._change_setting("max_connections", str(int(administrator.settings.get("max_connections", 100)) + 10))
        else:
            self._change_setting("shared_buffers", "9MB" if administrator.settings.get("shared_buffers") != "9MB" else "7MB")
        self._crm("resource", "restart", "db-clone", "--rolling")
        self._expect_settings()

    def _change_setting(self, name: str, value: str) -> None:
        self.game.note(f"{name} is set to {value} on all nodes")
        self.administrator.settings[name] = value
        self.administrator.configure()

    def _expect_settings(self) -> None:
        def wrong() -> list[str]:
            return [f"{name} is {found and found[0][0]} on {node}, and not {value}"
                    for name, value in self.administrator.settings.items() for node in self.site.nodes
                    if (found := self.site.query(node, f"show {name}")) != [[value]]]

        if not self.game.wait(lambda: not wrong(), GRACE, every=0.5):
            self.administrator.offend(Offence.SETTING, "; ".join(wrong()))

    # Users' queries and slots -----------------------------------------------------------------------------

    def report(self) -> None:
        """Long queries block the replay on every replica, and one of these must take over."""
        self.administrator.block_replay(self.primary, self.replicas)
        self.administrator.fill_segments(self.primary, 2)
        self._pause(4)
        self._replace_primary(self.dice.choice([Fault.POWER, *HANDOVERS]))

    def slots(self) -> None:
        """The primary becomes a replica without a rewind, and so keeps a user's slot and those of the other replicas."""
        self.administrator.create_slot(self.primary)
        self.game.pause(1.5)  # The replicas' feedback reaches their slots.
        self._replace_primary(self.dice.choice(HANDOVERS))

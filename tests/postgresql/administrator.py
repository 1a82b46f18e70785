"""The administrator of a round: the chores that go on during its stories, and what is judged once each story is over."""
import contextlib
import dataclasses
import itertools
import random
import re
import time
from collections.abc import Callable, Iterable

import health
from copies import OUTSIDE, Copy
from game import PATIENCE, Game
from lab import files
from lab.client import LabError
from lab.postgresql.archiver import Archiver
from lab.postgresql.backups import Backup, Backups
from lab.postgresql.faults import is_postmaster
from lab.postgresql.site import ADDRESS
from lab.write_judge import Offence, Violation
from plan import OWN_SETTINGS, Chore, Story, Task
from rollbacks import archive_faults

GRACE = 25  # Seconds for which health may pass while a commit or vacuum fails. The agent examines a server every 10 s.
_REPORT = "select pg_sleep(3600) from reports"
_PARAMETERS = (("replica_timeout", "4s"), ("replica_timeout", "6s"), ("replication_sslmode", "disable"))
# A slot can hold back the vacuum of ordinary tables, or only that of catalogs such as pg_largeobject.
_CHAFF = "insert into chaff values (1); delete from chaff; select lo_unlink(lo_from_bytea(0, 'chaff'))"
_CHAFF_SIZE = "select pg_relation_size('chaff') + pg_relation_size('pg_largeobject')"


@dataclasses.dataclass(frozen=True)
class Mark:
    """A point in time to which the database can be restored."""
    text: str  # As PostgreSQL has told it, between these two times on the clients' clock.
    earliest: float
    latest: float
    backups: tuple[Backup, ...]  # They were complete by then.


class Administrator:
    def __init__(self, game: Game) -> None:
        self.game, self.site, self.backups = game, game.site, Backups(game.site)
        self.usable: list[Backup] = []  # The archive leads from each of them to the present database. The oldest is first.
        self.marks: list[Mark] = []
        self.settings: dict[str, str] = {}  # In every node's file.
        self.altered: dict[str, str] = {}  # The work_mem that ALTER SYSTEM has given each node.
        self.may_dismiss = False  # This story destroys WAL that may not have been archived.
        self.with_faults = contextlib.ExitStack()  # These chores end with the story's faults.
        self.with_story = contextlib.ExitStack()  # These last until the story has been judged.
        self._numbers = itertools.count(1)
        self._archive_is_judged = False

    def close(self) -> None:
        """The lab is about to end, and the logs are to show what the story has left."""
        self.with_story.close()

    def offend(self, offence: Offence, text: str) -> None:
        self.game.note(f"{offence.value}: {text}")
        self.game.violations.append(Violation(offence, text))

    def sql(self, target: str, statement: str) -> list[list[str]]:
        """For a cluster without faults, in which it must succeed."""
        with self.site.store.connect(target) as connection:
            connection.sock.settimeout(PATIENCE)
            return connection.query(statement)

    def crm(self, node: str, *words: str) -> None:
        self.game.note(f"crm {' '.join(words)}")
        self.site.lab.exec(node, "crm", *words, check=True, timeout=2 * PATIENCE)

    def take_office(self, primary: str) -> None:
        for node in self.site.nodes:  # The link lets the file be changed while the node is off.
            self.site.lab.exec(node, "sh", "-ec", f"ln -s /run/lab/settings.{node} {OWN_SETTINGS}; sync --file-system /srv",
                               check=True)
        self.configure()
        self.sql(primary, "create table chaff (id int); create table reports as select 1 as id")
        self.back_up(primary, primary)

    def prepare(self, story: Story | Task, chores: Iterable[Chore], primary: str, dice: random.Random) -> None:
        if story in (Task.RESTORE, Task.SNAPSHOT):  # Afterwards, a hole from an earlier story might no longer matter.
            self.judge_archive(primary)
        self.mark(primary)
        self.may_dismiss = self._archive_is_judged = False
        replica = dice.choice([node for node in self.site.nodes if node != primary])
        actions: dict[Chore, Callable[[], object]] = {
            Chore.BACKUP: lambda: self._begin_backup(dice.choice([primary, replica]), primary),
            Chore.SLOW_ARCHIVE: lambda: self.hold_up_archive(primary, 2, dice.randint(2, 6)),
            Chore.FAILING_ARCHIVE: lambda: self.hold_up_archive(primary, None, dice.randint(2, 6)),
            Chore.OUTSIDE_REPLICA: self.start_outside_replica,
            Chore.LONG_QUERY: lambda: self.block_replay(primary, [replica]),
            Chore.SLOT: lambda: self.create_slot(primary),
            Chore.SETTING: self._alter_system,
            Chore.PARAMETER: lambda: self.change_parameter(primary, dice)}
        # A backup would be over by the time that another chore has begun.
        for chore in sorted(chores, key=lambda each: each is Chore.BACKUP):
            self.game.note(f"chore: {chore.value}")
            actions[chore]()
        if story in (Story.COPY, Task.RESTORE):  # They remove a postgresql.auto.conf.
            self.altered.clear()

    # Chores -----------------------------------------------------------------------------------------------

    def back_up(self, node: str, primary: str, tool: Archiver | None = None) -> Backup:
        """It has every row that was acknowledged before."""
        [[end]] = self.sql(primary, "select pg_current_wal_flush_lsn()")
        caught_up = f"select not pg_is_in_recovery() or pg_last_wal_replay_lsn() >= '{end}'"
        if not self.game.wait(lambda: self.site.query(node, caught_up) == [["t"]]):
            raise LabError(f"{node} does not replay up to {end}")
        self.usable.append(self.backups.take(node, tool if node == primary else Archiver.PLAIN))
        self.game.note(f"{node}: backup {self.usable[-1].name}")
        return self.usable[-1]

    def mark(self, primary: str) -> None:
        earliest, [[text]] = time.monotonic(), self.sql(primary, "select now()")
        self.marks.append(Mark(text, earliest, time.monotonic(), tuple(self.usable)))

    def _begin_backup(self, node: str, primary: str) -> None:
        child = self.backups.begin(node, self.backups.archiver if node == primary else Archiver.PLAIN)
        self.with_story.callback(self.site.lab.end_of, child)

    def hold_up_archive(self, primary: str, seconds: float | None, segments: int) -> None:
        """Each file takes so many seconds, or fails. So many segments are then waiting."""
        if seconds:
            self.backups.slow_down(seconds)
        else:
            self.backups.fail()
        self.with_faults.callback(self.backups.mend)
        self.fill_segments(primary, segments)

    def fill_segments(self, primary: str, count: int) -> None:
        for _ in range(count):
            self.game.clients.hurry(0.05)
            self.game.pause(0.06)
            self.backups.switch(primary)

    def start_outside_replica(self) -> Copy:
        copy = Copy(self.backups, OUTSIDE, ADDRESS, follows=True)
        self.with_story.callback(copy.stop)
        return copy

    def block_replay(self, primary: str, replicas: list[str]) -> None:
        """A query that outlasts its client reads a table on each of them, and the primary then locks that table."""
        running = f"from pg_stat_activity where query = '{_REPORT}'"

        def has_ended(node: str) -> bool:
            return (self.site.query(node, f"select pg_terminate_backend(pid) {running}") is not None
                    or not any(map(is_postmaster, self.site.processes(node).values())))

        def begins(node: str) -> bool:
            with contextlib.suppress(OSError), self.site.store.connect(node) as connection:
                connection.sock.settimeout(0.1)
                connection.query(_REPORT)
            return bool(self.site.query(node, f"select 1 {running} and wait_event = 'PgSleep'"))

        for replica in replicas:
            if not self.game.wait(lambda: begins(replica)):
                raise LabError(f"{replica} does not run a query")
        self.with_faults.callback(lambda: self.game.wait(lambda: all([has_ended(node) for node in replicas]), every=0.5))
        self.sql(primary, f"alter table reports add column column_{next(self._numbers)} int")

    def create_slot(self, primary: str) -> None:
        """Nobody reads it."""
        self.sql(primary, f"select pg_create_logical_replication_slot('users_{next(self._numbers)}', 'pgoutput')")

    def _alter_system(self) -> None:
        for node in self.site.nodes:
            self.altered[node] = f"{4096 + next(self._numbers)}kB"
            self.sql(node, f"alter system set work_mem = '{self.altered[node]}'")
            self.sql(node, "select pg_reload_conf()")

    def change_parameter(self, node: str, dice: random.Random) -> None:
        name, value = dice.choice(_PARAMETERS)
        self.crm(node, "resource", "param", "db", "set", name, value)

    def configure(self, **more: str) -> None:
        """Writes the settings on all nodes, with a further line on those that are named, and reloads where it can."""
        lines = "".join(f"{name} = '{value}'\n" for name, value in self.settings.items())
        for node in self.site.nodes:
            files.write(self.site.lab.shared(f"settings.{node}"), f"{lines}{more.get(node, '')}\n")
        for node in self.site.nodes:
            self.site.query(node, "select pg_reload_conf()")

    # After a story ----------------------------------------------------------------------------------------

    def recover(self) -> str | None:
        """As Game.recover(). The cluster must become whole before the administrator does anything that health advises."""
        if any(each.offence is Offence.UNSETTLED for each in self.game.violations):
            return None  # The story has waited in vain already.
        self.game.faults.mend_all()
        self.with_faults.close()
        if not (primary := self.game.recover()):
            return None
        self.backups.switch(primary)  # An archiver that has failed would otherwise sleep for a minute.
        self._drop_slots(primary, "users_.*")  # Their readers are gone. Those on a replica are left until health names them.
        self._settle(primary)
        self._judge_settings()
        self.with_story.close()
        if self.game.violations:
            return None
        if not (primary := self.game.wait(self.site.ready_primary, every=0.4)):
            self.offend(Offence.UNSETTLED, "after the administrator has followed the advice of health")
        return primary

    def _settle(self, primary: str) -> None:
        """Health must come to pass, and then a commit must complete, and vacuum must remove what that has deleted."""
        said: str | None = None
        failed_at, committed = time.monotonic(), False

        def is_decided() -> bool:
            nonlocal said, failed_at, committed
            before, said = said, health.advice(self.site, primary)
            if said != "":
                if said != before:
                    self.game.note(f"health: {said}")
                self._follow(said or "", primary)
                failed_at = time.monotonic()
                return False
            committed = committed or self.site.query(ADDRESS, _CHAFF) is not None
            return (committed and self._vacuum()) or time.monotonic() > failed_at + GRACE

        self.game.wait(is_decided, every=1)
        if said != "":
            self.offend(Offence.UNHEALTHY, said or "it does not answer")
        elif not committed:
            self.offend(Offence.FALSE_HEALTH, f"it has passed for {GRACE} s, and no commit completes")
        elif not self._vacuum():
            slots = "select slot_name, xmin, catalog_xmin from pg_replication_slots"
            self.offend(Offence.BLOAT, f"the slots are { {node: self.site.query(node, slots) for node in self.site.nodes} }")
        else:
            self.game.note("health passes, and vacuum removes dead rows")

    def _vacuum(self) -> bool:
        """Vacuum shortens a table to nothing once it has removed all of its rows."""
        self.site.query(ADDRESS, "vacuum chaff, pg_largeobject")
        return self.site.query(ADDRESS, _CHAFF_SIZE) == [["0"]]

    def _follow(self, advice: str, primary: str) -> None:
        """Only what may be needed after a story that has done no harm."""
        if names := re.findall(r"\busers_\d+", advice):
            for node in self.site.nodes:
                self._drop_slots(node, "|".join(names))
        if not (advised := health.advised_node(advice, "db-dismiss-holes")):
            return
        gaps = set(re.findall(r"[0-9A-F]{8}\.history", advice))
        if self.may_dismiss:
            self.may_dismiss = False
            self.usable, self.marks = [], []
            self.back_up(primary, primary)
        # Without restore_command, the agent cannot see that the archive has a history file. The old backups must still work.
        elif "\n" in advice or not gaps or not gaps <= self.backups.archived():
            return
        self.crm(primary, "node", "status-attr", advised, "set", "db-dismiss-holes", "true")

    def _drop_slots(self, node: str, pattern: str) -> None:
        for [name, _] in self.site.query(node, "select slot_name, pg_drop_replication_slot(slot_name) from pg_replication_slots "
                                               f"where slot_name ~ '^({pattern})$'") or []:
            self.game.note(f"{node}: the slot {name} is dropped")

    def _judge_settings(self) -> None:
        for node, value in self.altered.items():
            if (found := self.sql(node, "show work_mem")) != [[value]]:
                self.offend(Offence.SETTING, f"ALTER SYSTEM has set work_mem to {value} on {node}, and it is {found[0][0]}")

    def judge_archive(self, primary: str) -> None:
        """Health has passed, so the oldest backup must lead to every row that the database owes."""
        if self._archive_is_judged:
            return
        writes = list(self.game.clients.writes)
        try:
            self.backups.flush(primary)
            faults = archive_faults(writes, self.game.rollbacks, self.backups.rows(self.usable[0], primary))
        except LabError as error:
            faults = [Violation(Offence.HOLE, str(error))]
        self.game.note(f"the backup {self.usable[0].name} is recovered through the archive")
        self.game.violations += faults
        self._archive_is_judged = True

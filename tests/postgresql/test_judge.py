#!/usr/bin/env python3
"""The plans of the rounds, and their judge on real servers that are promoted by hand at the wrong time."""
import contextlib
import os
import threading

from game import Game
from health import Answer, advised_node, contradictions
from lab.harness import Suite, expect, main
from lab.postgresql.archiver import Archiver
from lab.postgresql.faults import Fault
from lab.postgresql.site import ADDRESS, Site
from lab.write_judge import Offence, Write
from plan import Chore, Shape, Story, Task, draw, draw_with_administrator
from rollbacks import Rollback, archive_faults, owed, undone


def plans(suite: Suite) -> None:
    with suite.step("100 seeds have each shape with each version, and each story on each shape"):
        drawn = [draw(seed) for seed in range(100)]
        expect(len({(plan.shape, plan.installation.version) for plan in drawn}) == 2 * len(Shape), "a version is missing")
        expect(len({(plan.shape, story) for plan in drawn for story in plan.stories}) == len(Shape) * len(Story), "one is missing")
    with suite.step("a seed without an administrator has the stories that it had before there was one"):
        expect((title := draw(17).title()) == "seed 17 (two-eager, PostgreSQL 17: rewind, sick, stall)", title)
    with suite.step("60 seeds with an administrator have each task and each archiver with each version, and each chore"):
        for first in (0, 10**6):
            drawn = [draw_with_administrator(first + seed) for seed in range(60)]
            pairs = {(plan.installation.version, each) for plan in drawn for each in (*plan.stories, plan.installation.archiver)}
            expect(not (missing := {(version, each) for version in (15, 17) for each in (*Task, *Archiver)} - pairs), f"{missing}")
            expect({chore for plan in drawn for chores in plan.chores for chore in chores} == set(Chore), "a chore is missing")


def restores(suite: Suite) -> None:
    writes = [Write(second, second, second + 0.5, "n1") for second in range(30)]
    rollback, kept = Rollback(earliest=10.2, latest=11.2, stopped=19.2), {*range(10), *range(20, 30)}
    with suite.step("a restore gives up the rows from its point in time to the stop, and no others"):
        expect(owed(writes, []) == writes, "rows are excused without a restore")
        expect({write.number for write in owed(writes, [rollback])} == kept, f"{owed(writes, [rollback])}")
        both = {write.number for write in owed(writes, [rollback, Rollback(5, 5, 24.7)])}
        expect(both == {*range(5), *range(25, 30)}, f"a second restore to an earlier point leaves {both}")
    with suite.step("a row that was under way at that point or at the stop may be there, and one in between may not"):
        for number in range(10, 20):
            found = [each.offence for each in undone(writes, [rollback], {"n1": kept, "n2": kept | {number}})]
            expect(found == ([] if number in (10, 11, 19) else [Offence.UNDONE]), f"row {number} gives {found}")
    with suite.step("a recovery that ends early, or that follows the timeline that was given up, shows a fault of the archive"):
        expect(not archive_faults(writes, [rollback], kept), "a whole archive is refused")
        for rollbacks, rows in (([], set(range(29))), ([rollback], set(range(10))), ([rollback], set(range(30)))):
            expect({each.offence for each in archive_faults(writes, rollbacks, rows)} == {Offence.HOLE}, f"{rows} passes")


def advice(suite: Suite) -> None:
    with suite.step("the administrator follows a command only if health names one node for it"):
        command = "crm node status-attr {} set db-chosen true. "
        for nodes, wanted in ((["n2"], "n2"), (["n2", "n2"], "n2"), (["n1", "n2"], None), (["NODE"], None), ([], None)):
            text = "choose a copy: " + "".join(map(command.format, nodes))
            expect(advised_node(text, "db-chosen") == wanted and not advised_node(text, "db-dismiss-holes"), text)


def false_health(suite: Suite) -> None:
    with suite.step("health and the status may lag behind the clients for 15 s, and no longer"):
        writes = [Write(second, second, second, "n1") for second in range(100)]
        for moment, passes, writable, wrong in ((50, True, True, False), (50, False, True, False), (50, False, False, True),
                                                (110, True, True, False), (110, False, False, False), (120, True, False, True),
                                                (120, False, True, True), (120, False, False, False)):
            answer = Answer("n1", moment, moment + 1, passes, writable)
            expect(bool(contradictions([answer], writes)) == wrong, f"{answer}")


def promoted_by_hand(suite: Suite) -> None:
    if os.geteuid() != 0:
        suite.skip("promoted by hand", "its lab needs root")
        return
    plan = next(plan for plan in map(draw, range(100)) if not plan.installation.debian)
    programs, data = plan.installation.bin, plan.installation.data
    with (Site.up(f"judge-{os.getpid()}", 2, plan.installation, losing_disks=512, provider="ring") as site,
          contextlib.closing(Game(site, plan, threading.Event())) as game):
        def as_postgres(node: str, script: str) -> None:
            site.lab.exec(node, "su", "postgres", "-c", f"export PATH={programs}:$PATH PGDATA={data}; set -e; {script}", check=True)

        def await_writes(node: str) -> None:
            count = len(game.clients.writes)
            expect(game.wait(lambda: sum(write.node == node for write in game.clients.writes[count:]) > 5), f"none by {node}")

        def offences() -> set[Offence]:
            game.violations.clear()
            game.judge_writes(site.nodes, seconds=2)
            return {each.offence for each in game.violations}

        start = "pg_ctl start -l /var/log/postgresql/server.log"
        with suite.step("a primary with a synchronous replica passes, and an asynchronous one does not count as whole"):
            as_postgres("n1", start)
            site.lab.exec("n1", "ip", "address", "add", f"{ADDRESS}/24", "dev", "eth0", check=True)
            as_postgres("n2", f"pg_basebackup -R -c fast -h n1 -U replicator -D $PGDATA; {start}")
            expect(game.wait(lambda: site.query("n1", "select state from pg_stat_replication") == [["streaming"]]), "no replica")
            expect(not site.streaming_primary(), "an asynchronous replica counts")
            as_postgres("n1", "psql -c \"alter system set synchronous_standby_names = '*'\"; pg_ctl reload")
            expect(game.wait(site.streaming_primary) == "n1", "n2 does not stream")
            await_writes("n1")
            expect(game.wait(lambda: not offences()), f"{game.violations}")
        with suite.step("behind a cut port the primary goes on alone, and the replica's missing rows are found"):
            game.faults.strike(Fault.PORT, "n1")
            as_postgres("n1", "psql -c 'alter system reset synchronous_standby_names'; pg_ctl reload")
            await_writes("n1")
            expect(offences() == {Offence.LOST}, f"{game.violations}")
        with suite.step("the replica is promoted too, and the two writers are found"):
            as_postgres("n2", "pg_ctl promote")
            await_writes("n2")
            await_writes("n1")
            expect(offences() == {Offence.LOST, Offence.TWO_WRITERS}, f"{game.violations}")
        with suite.step("after a power loss PostgreSQL has its synced commits, and lacks those that it did not sync"):
            game.clients.close()
            site.query("n2", "insert into numbers values (-1)")
            as_postgres("n2", "psql -c 'alter system set fsync = off'; pg_ctl reload")
            expect(game.wait(lambda: site.query("n2", "show fsync") == [["off"]]), "fsync stays on")
            expect(site.query("n2", "insert into numbers values (-2)") == [], "the row is refused")
            game.faults.strike(Fault.POWER, "n2")()
            expect(game.wait(lambda: site.run("n2", "ls", "/run/booted") is not None), "n2 does not boot")
            as_postgres("n2", start)
            expect((rows := site.query("n2", "select id from numbers where id < 0")) == [["-1"]], f"it has {rows}")


if __name__ == "__main__":
    main("judge", plans, restores, advice, false_health, promoted_by_hand)

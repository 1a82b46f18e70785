#!/usr/bin/env python3
"""The plans of the rounds, and their judge on real servers that are promoted by hand at the wrong time."""
import contextlib
import os
import pathlib
import sys
import threading

TESTS = pathlib.Path(__file__).resolve().parents[1]
sys.path[:1] = [str(TESTS), str(TESTS / "system")]

from harness import Suite, expect, main  # noqa: E402
from lab.write_judge import Offence, Write  # noqa: E402
from postgresql.faults import Fault  # noqa: E402
from postgresql.game import Game  # noqa: E402
from postgresql.health import Answer, contradictions  # noqa: E402
from postgresql.plan import Shape, Story, draw  # noqa: E402
from postgresql.site import ADDRESS, Site  # noqa: E402


def plans(suite: Suite) -> None:
    with suite.step("100 seeds have each shape with each version, and each story on each shape"):
        drawn = [draw(seed) for seed in range(100)]
        expect(len({(plan.shape, plan.installation.version) for plan in drawn}) == 2 * len(Shape), "a version is missing")
        expect(len({(plan.shape, story) for plan in drawn for story in plan.stories}) == len(Shape) * len(Story), "one is missing")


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
    main("judge", plans, false_health, promoted_by_hand)

#!/usr/bin/env python3
"""After each kind of interrupted promotion, a restore with PostgreSQL's defaults has every row.

tests/system/test_postgresql.py has the simplest kind, in which the node fails before its server is promoted.
"""
import os

from lab.harness import expect, main
from lab.postgresql.archiver import TOP, Archiver
from lab.postgresql.archiving import FAIL, up
from lab.postgresql.faults import Fault
from lab.postgresql.old_agent import install_agent

REFUSALS = "select count(*) from pg_stat_archiver where last_failed_wal like '%.history'"


def stored(pair, name, node="n1"):
    return pair.shell(node, f"cat {TOP}/wal/{name}")


def set_restore_command(pair, node):
    pair.set_in_file(node, f"restore_command = '{Archiver.PLAIN.restore_command(pair.data)}'")


def wait_gap(pair, node, name):
    pair.wait_finding(node, "archive", name, "base backup", f"{node} set db-dismiss-holes")


def bring_back(pair, node, primary):
    pair.site.power_on(node)
    pair.wait_whole(primary)


def unarchived_history(suite):
    with up() as pair:
        pair.begin_with_trap()
        with suite.step("the server is promoted, and its node fails before it has archived the history file"):
            pair.hinder("n2", FAIL)
            name = pair.halt_promotion("n2", server_goes_on=True)
            pair.site.power_off("n2")
            pair.take_over("n1", name)
            pair.expect_complete_alone("n1")
        with suite.step("that node returns with its own file of that name, and archives as the next primary"):
            pair.backups.mend()
            bring_back(pair, "n2", "n1")
            pair.switch_over("n2")
            pair.expect_complete("n2")


def followed_timeline(suite):
    with up() as pair:
        pair.begin()
        pair.switch_over("n2")
        with suite.step("the replica has followed a timeline whose history file is lost with its primary"):
            pair.hinder("n1", FAIL)
            pair.switch_over("n1")
            name = f"{pair.timeline('n1'):08X}.history"
            real = pair.shell("n1", f"cat {pair.data}/pg_wal/{name}")
            pair.site.power_off("n1")
            pair.take_over("n2", name)
            pair.expect_complete_alone("n2")
            expect((found := stored(pair, name, "n2")) == real, f"the archive has {found!r}, and not {real!r}")


def archived_history(suite):
    with up() as pair:
        pair.begin_with_trap()

        def interrupt():
            name = pair.halt_promotion("n2", server_goes_on=True)
            pair.wait_archived({name})
            real = stored(pair, name)
            pair.site.power_off("n2")
            pair.take_over("n1", name)
            return name, real

        with suite.step("the archive has the absent node's history file and refuses the placeholder, which holds up nothing"):
            name, real = interrupt()
            wait_gap(pair, "n1", name)
            pair.expect_all_rows("n1")
            expect(pair.value("n1", REFUSALS) == "0" and stored(pair, name) == real, pair.state())
        with suite.step("the agent cannot tell why it is refused, so the finding outlasts a switchover until it is dismissed"):
            bring_back(pair, "n2", "n1")
            pair.switch_over("n2")
            wait_gap(pair, "n2", name)
            pair.shell("n2", "crm node status-attr n2 set db-dismiss-holes true")
            pair.wait_healthy()
            pair.switch_over("n1")
            pair.expect_complete("n1")
        with suite.step("with restore_command the agent finds such a file, and leaves it alone although cp would overwrite it"):
            set_restore_command(pair, "n1")
            pair.shell("n1", f"printf '#!/bin/sh\\ncp $1 {TOP}/wal/$2.tmp && mv {TOP}/wal/$2.tmp {TOP}/wal/$2\\n' >{TOP}/store")
            name, real = interrupt()
            pair.expect_complete_alone("n1")
            expect(stored(pair, name) == real, f"{name} is overwritten")


def blackouts(suite):
    with up(losing_disks=512) as pair:
        pair.begin_with_trap()
        primary = "n1"
        with suite.step("two promotions are cut short by blackouts while the archive fails, and health names both gaps"):
            pair.backups.flush(primary)
            pair.backups.fail()
            names = []
            for server_goes_on in (False, True):
                names.append(pair.halt_promotion(pair.other(primary), server_goes_on))
                pair.faults.strike(Fault.BLACKOUT, primary)()
                primary = pair.wait_whole()
            for name in names:
                wait_gap(pair, primary, name)
        with suite.step("they are closed when the archive works again"):
            pair.backups.mend()
            pair.take_over(primary, names[-1])
            pair.expect_complete(primary)


def chosen_copy(suite):
    with up() as pair:
        pair.begin_with_trap()
        with suite.step("a person chooses the other copy, and the agent does not risk the absent node's history file"):
            name = pair.halt_promotion("n2")
            pair.shell("n1", "crm node standby n1")
            pair.site.power_off("n2")
            pair.shell("n1", "crm_resource --wait; crm node status-attr n1 set db-chosen true; crm node online n1")
            pair.take_over("n1", name)
            pair.backups.flush("n1")
            wait_gap(pair, "n1", name)
            pair.hold(lambda: name not in pair.backups.archived(), 3, f"{name} is not archived")
        with suite.step("restore_command shows that there is none, and the gap is closed"):
            set_restore_command(pair, "n1")
            pair.expect_complete_alone("n1")


def with_pgbackrest(suite):
    with up(Archiver.PGBACKREST) as pair:
        pair.begin_with_trap()
        for server_goes_on in (False, True):
            with suite.step(f"pgBackRest restores all if the lost node has archived {'its' if server_goes_on else 'no'} file"):
                name = pair.halt_promotion("n2", server_goes_on)
                if server_goes_on:
                    pair.wait_archived({name})
                pair.site.power_off("n2")
                pair.take_over("n1", name)
                pair.expect_complete_alone("n1")
                bring_back(pair, "n2", "n1")


def gap_of_the_previous_release(suite):
    with up() as pair:
        for node in pair.site.nodes:
            install_agent(pair, node, previous=True)
        pair.begin_with_trap()
        for node in pair.site.nodes:
            set_restore_command(pair, node)
        with suite.step("the previous release's agent leaves a gap"):
            name = pair.halt_promotion("n2")
            pair.site.power_off("n2")
            pair.take_over("n1", name)
            bring_back(pair, "n2", "n1")
            pair.backups.flush("n1")
            expect(name not in pair.backups.archived(), f"the archive has {name}")
        with suite.step("the primary's agent is upgraded, and health asks for a base backup while the gap cannot be closed"):
            pair.hinder("n1", FAIL)
            install_agent(pair, "n1", previous=False)
            pair.faults.strike(Fault.KEEPER, "n1")
            wait_gap(pair, "n1", name)
        with suite.step("the gap is closed when the archive works"):
            pair.backups.mend()
            pair.expect_complete(pair.wait_whole("n1"))
        with suite.step("the old agent takes over with the new one's record, and hands back"):
            pair.switch_over("n2")
            pair.switch_over("n1")
            pair.expect_complete("n1")


def followed_timeline_of_the_previous_release(suite):
    with up() as pair:
        for node in pair.site.nodes:
            install_agent(pair, node, previous=True)
        pair.begin()
        pair.switch_over("n2")
        with suite.step("the previous release's agent loses the history file of a timeline that the replica has followed"):
            pair.hinder("n1", FAIL)
            pair.switch_over("n1")
            name = f"{pair.timeline('n1'):08X}.history"
            pair.site.power_off("n1")
            pair.take_over("n2", name)
            pair.backups.flush("n2")
            expect(name not in pair.backups.archived(), f"the archive has {name}")
        with suite.step("the upgraded agent archives it, and a restore has every row"):
            set_restore_command(pair, "n2")
            install_agent(pair, "n2", previous=False)
            pair.faults.strike(Fault.KEEPER, "n2")
            pair.wait_archived({name})
            pair.expect_complete_alone("n2")


def without_root(suite):
    suite.skip("timelines", "PostgreSQL's own account needs root")


if __name__ == "__main__":
    SCENARIOS = (unarchived_history, followed_timeline, archived_history, blackouts, chosen_copy, with_pgbackrest,
                 gap_of_the_previous_release, followed_timeline_of_the_previous_release)
    main("postgresql-timelines", *(SCENARIOS if os.geteuid() == 0 else (without_root,)))

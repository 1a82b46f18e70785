#!/usr/bin/env python3
"""The WAL archive has no holes, although archive_command is slow, fails or hangs while the primary changes."""
import os
import re

from lab.harness import expect, main
from lab.postgresql.archiver import FOLDER, TOP, Archiver
from lab.postgresql.archiving import FAIL, HANG, up
from lab.postgresql.faults import Fault, is_keeper
from lab.postgresql.installation import LOGS


def planned_changes(suite):
    with up() as pair:
        pair.begin()
        backups = pair.backups
        with suite.step("a slow archive does not hold up a switchover, and health fails until the former primary has caught up"):
            pair.hinder("n1", "sleep 2")
            owed = pair.fill_segments("n1", 25)
            pair.switch_over("n2")
            pair.wait_finding("n2", "archive", "n1")
            expect(len(owed - backups.archived()) >= 10, "the switchover has waited for the archive")
            backups.mend()
            pair.wait_healthy()
            expect(owed <= backups.archived(), f"health passes without {sorted(owed - backups.archived())}")
            pair.expect_complete("n2")
        with suite.step("health fails while the primary's archive_command fails"):
            pair.hinder("n2", FAIL)
            owed = pair.fill_segments("n2", 3)
            pair.wait_finding("n1", "archive", "n2")
        with suite.step("what it owes after a switchover outlasts its checkpoints and its restart, and arrives after the repair"):
            pair.switch_over("n1")
            for _ in range(3):
                pair.fill_segments("n1", 4)
                pair.sql("n1", "checkpoint")
                pair.sql("n2", "checkpoint")
            pair.shell("n1", "crm -w node standby n2; crm node online n2")
            pair.wait_whole("n1")
            pair.wait_finding("n1", "archive", "n2")
            backups.mend()
            pair.wait_archived(owed)
            pair.expect_complete("n1")
        with suite.step("a hanging archive_command holds up no standby, and the node archives the rest while it is in standby"):
            pair.hinder("n1", HANG)
            owed = pair.fill_segments("n1", 3)
            pair.shell("n2", "timeout 10 crm -w node standby n1")
            pair.wait_primary("n2")
            pair.wait_finding("n2", "archive", "n1")
            backups.mend()
            pair.wait_archived(owed)
            pair.shell("n2", "crm node online n1")
            pair.wait_whole("n2")
            pair.expect_complete("n2")
        with suite.step("a primary that is stopped and promoted again archives what it had left"):
            pair.hinder("n2", FAIL)
            owed = pair.fill_segments("n2", 3)
            pair.shell("n2", "crm -w resource restart db-clone")
            primary = pair.wait_whole()
            pair.wait_finding("n2", "archive")
            backups.mend()
            pair.wait_archived(owed)
            pair.expect_complete(primary)
            expect(not any(map(pair.kept, pair.site.nodes)) and "Failed" not in pair.site.state(), pair.state())


def slow_last_command(suite):
    """The command refuses a second time, and there is no restore_command."""
    with up() as pair:
        for node in pair.site.nodes:
            pair.override(node, f"archive_command = 'sh {TOP}/gate && test ! -f {TOP}/wal/%f && cp %p {TOP}/wal/%f'")
        pair.begin()
        for node, outcome, ending in (("n1", "succeeds", "true"), ("n2", "fails", FAIL)):
            with suite.step(f"a command that {outcome} only after the switchover leaves a complete archive, and health passes"):
                pair.hinder(node, f"touch {TOP}/begun.{node}; {HANG}; {ending}")
                owed = pair.fill_segments(node, 2)
                pair.wait(lambda: os.path.exists(pair.lab.shared(f"{FOLDER}/begun.{node}")), "the command")
                pair.switch_over(pair.other(node))
                expect(not owed & pair.backups.archived(), "the command has not waited")
                pair.backups.mend()
                pair.wait_archived(owed)
                pair.expect_complete(pair.other(node))


def repairs(suite):
    with up(losing_disks=512) as pair:
        site = pair.site
        pair.begin(wal_limit="8MB")
        with suite.step("the primary loses power with unarchived segments, and health says so while it is away"):
            pair.hinder("n1", FAIL)
            owed = pair.fill_segments("n1", 3)
            pair.lose_with_segments_of_its_own("n1")
            pair.wait_finding("n2", "archive", "n1")
        with suite.step("it is rewound although its archive still fails, and loses power again"):
            site.power_on("n1")
            pair.wait_whole("n2")
            expect([name[-4:] for name in pair.kept("n1")] == ["-wal"], pair.state())
            pair.faults.strike(Fault.POWER, "n1")()
            pair.wait_whole("n2")
            pair.wait_finding("n2", "archive", "n1")
        with suite.step("after the repair it archives what it owes, and nothing past the fork"):
            pair.backups.mend()
            pair.wait_archived(owed)
            pair.expect_complete("n2")
            pair.expect_nothing_past_the_fork("n2")
        with suite.step("nothing past the fork is archived either if the archive works when the former primary returns"):
            pair.hinder("n2", FAIL)
            pair.fill_segments("n2", 3)
            pair.lose_with_segments_of_its_own("n2")
            pair.backups.mend()
            site.power_on("n2")
            pair.wait_whole("n1")
            pair.expect_complete("n1")
            pair.expect_nothing_past_the_fork("n1")
        with suite.step("unarchived segments outlast a new copy, and the removal of what it has put aside"):
            pair.hinder("n1", FAIL)
            owed = pair.fill_segments("n1", 3)
            pair.switch_over("n2")
            pair.outrun("n1")
            pair.shell("n1", "crm node online n1")
            pair.wait_whole("n2")
            expect(not pair.kept("n1")[-1].endswith("-wal"), f"it has no new copy\n{pair.state()}")
            pair.shell("n1", f"rm -r {pair.data}.kept-*")
            pair.backups.mend()
            pair.wait_archived(owed)
            pair.expect_complete("n2")


def holes(suite):
    with up() as pair:
        site = pair.site
        pair.begin()
        with suite.step("a former primary returns with an empty data directory, and health names the hole"):
            pair.hinder("n1", FAIL)
            gone = pair.fill_segments("n1", 3)
            pair.write("n1")  # Else the replica may lack the last switch, and the next timeline replaces that segment.
            site.power_off("n1")
            pair.wait_primary("n2")
            pair.faults.empty("n1")
            pair.backups.mend()
            site.power_on("n1")
            pair.wait_whole("n2")
            finding = pair.wait_finding("n1", "archive", "base backup", "db-dismiss-holes")
            first, last = re.findall("[0-9A-F]{24}", finding)[:2]
            expect(first <= min(gone) and max(gone) <= last, f"{sorted(gone)} are missing: {finding}")
        with suite.step("the finding outlasts a switchover and a restart"):
            pair.switch_over("n1")
            pair.shell("n1", "crm -w resource restart db-clone")
            primary = pair.wait_whole()
            pair.wait_finding("n2", "archive", "base backup", first)
        with suite.step("once it is dismissed it stays away, and a new backup recovers every row"):
            pair.backup = pair.backups.take(primary)
            pair.shell(primary, f"crm node status-attr {primary} set db-dismiss-holes true")
            pair.wait_healthy()
            pair.switch_over(pair.other(primary))
            pair.expect_complete(pair.other(primary))
        with suite.step("that dismissal does not cover the next hole"):
            primary, successor = pair.other(primary), primary
            pair.switch_over(successor)
            pair.hinder(successor, FAIL)
            pair.fill_segments(successor, 2)
            site.power_off(successor)
            pair.wait_primary(primary)
            pair.faults.empty(successor)
            site.power_on(successor)
            pair.wait_whole(primary)
            pair.wait_finding(primary, "archive", "base backup", "db-dismiss-holes")


def holes_that_are_none(suite):
    with up() as pair:
        site = pair.site
        for node in site.nodes:
            pair.set_in_file(node, f"restore_command = '{Archiver.PLAIN.restore_command(pair.data)}'", reload=False)
        pair.begin()

        def stop_keeper(node):
            """The cluster hears no more of what that primary archives."""
            pair.shell(node, f"kill -STOP {pair.process(node, is_keeper)}")

        with suite.step("a lost primary had archived more than it had told, and the finding ends without that node"):
            stop_keeper("n1")
            pair.wait_archived(pair.fill_segments("n1", 3))
            pair.write("n1")
            site.power_off("n1")
            pair.wait_primary("n2")
            expect("n1:" in pair.shell("n2", f"grep promoting {LOGS}/keeper.log").split("debts=")[-1], "there was no debt")
            pair.wait_report("n2", "state", "primary")
            pair.expect_complete_alone("n2")
            site.power_on("n1")
            pair.wait_whole("n2")
        with suite.step("of an emptied primary's segments, health names those from one that another database has archived"):
            stop_keeper("n2")
            segments = sorted(pair.fill_segments("n2", 4))
            pair.write("n2")
            pair.wait_archived(set(segments))
            cut = f"{TOP}/wal/{segments[2]}"
            pair.shell("n2", f"cp -p {cut} {TOP}/whole; truncate -s 8192 {cut}")
            foreign = f"{TOP}/wal/{segments[1]}"  # It gets another system identifier.
            pair.shell("n2", f"cp -p {foreign} {TOP}/own; printf 'stranger' | dd of={foreign} bs=8 seek=3 conv=notrunc")
            site.power_off("n2")
            pair.faults.empty("n2")
            pair.wait_primary("n1")
            site.power_on("n2")
            pair.wait_whole("n1")
            pair.wait_finding("n1", f"has a hole: {segments[1]} to {segments[3]}")
        with suite.step("when that one is replaced, it names those from the first that is not whole in the archive"):
            pair.shell("n1", f"mv {TOP}/own {foreign}")
            pair.wait_finding("n1", f"has a hole: {segments[2]} to {segments[3]}")
        with suite.step("when the archive has them all, health passes without a dismissal"):
            pair.shell("n1", f"mv {TOP}/whole {cut}")
            pair.expect_complete("n1")


def without_archive_mode(suite):
    with up() as pair:
        def restart(mode):
            for node in pair.site.nodes:
                pair.override(node, f"archive_mode = {mode}")
            pair.shell("n1", "crm -w resource restart db-clone")
            pair.wait_whole("n1")

        def dismiss():
            pair.backup = pair.backups.take("n1")
            pair.shell("n1", "crm node status-attr n1 set db-dismiss-holes true")
            pair.expect_complete("n1")

        pair.override("n2", "archive_mode = off")
        pair.begin()
        with suite.step("a primary without archive_mode leaves a hole, which health still names when the setting is corrected"):
            pair.switch_over("n2")
            gone = pair.fill_segments("n2", 3)
            pair.write("n2")
            pair.switch_over("n1")
            restart("on")
            pair.wait(lambda: "archive_mode on for" not in pair.findings("n1", "wrong"), "equal settings")
            finding = pair.wait_finding("n1", "has a hole", "n2 (without archive_mode)", "db-dismiss-holes")
            expect(re.findall("[0-9A-F]{24}", finding)[:2] == [min(gone), max(gone)], f"{sorted(gone)} are missing: {finding}")
            expect(not gone & pair.backups.archived(), "the hole is none")
            dismiss()
        with suite.step("health passes while no node archives"):
            timeline = pair.timeline("n1")
            restart("off")
            gone = pair.fill_segments("n1", 3)
            pair.wait_healthy()
        with suite.step("it names the hole when archiving goes on, although the timeline is the same"):
            restart("on")
            expect(pair.timeline("n1") == timeline, "the restart has begun a timeline")
            pair.wait_finding("n1", "has a hole", f"{min(gone)} and later segments", "n1 (without archive_mode)")
            dismiss()


def with_pgbackrest(suite, asynchronous=False):
    with up(Archiver.PGBACKREST) as pair:
        if asynchronous:  # It needs a spool of its own, because each restore test empties the common one.
            with open(pair.lab.shared(f"{FOLDER}/pgbackrest.conf"), "a", encoding="utf-8") as file:
                file.write("[global:archive-push]\narchive-async=y\nspool-path=/run/postgresql/push-spool\n")
        pair.begin()
        with suite.step(f"a former primary archives through pgBackRest{' with archive-async' * asynchronous} after a switchover"):
            pair.hinder("n1", FAIL)
            owed = pair.fill_segments("n1", 3)
            pair.switch_over("n2")
            pair.backups.mend()
            pair.wait_archived(owed)
            pair.expect_complete("n2")
        with suite.step("it does so in standby"):
            pair.hinder("n2", FAIL)
            owed = pair.fill_segments("n2", 3)
            pair.shell("n1", "crm -w node standby n2")
            pair.backups.mend()
            pair.wait_archived(owed)
            pair.shell("n1", "crm node online n2")
            pair.expect_complete(pair.wait_whole("n1"))
        with suite.step("it does so after a power loss and a rewind, and archives nothing past the fork"):
            pair.hinder("n1", FAIL)
            owed = pair.fill_segments("n1", 3)
            pair.lose_with_segments_of_its_own("n1")
            pair.backups.mend()
            pair.site.power_on("n1")
            pair.wait_archived(owed)
            pair.expect_complete(pair.wait_whole("n2"))
            pair.expect_nothing_past_the_fork("n2")


def with_asynchronous_pgbackrest(suite):
    with_pgbackrest(suite, asynchronous=True)


def without_root(suite):
    suite.skip("archive", "PostgreSQL's own account needs root")


if __name__ == "__main__":
    SCENARIOS = (planned_changes, slow_last_command, repairs, holes, holes_that_are_none, without_archive_mode,
                 with_pgbackrest, with_asynchronous_pgbackrest)
    main("postgresql-archive", *(SCENARIOS if os.geteuid() == 0 else (without_root,)))

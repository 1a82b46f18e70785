"""A pair that archives its WAL, and has a base backup from its beginning."""
import re

from lab import files
from lab.harness import expect

from .archiver import FOLDER, TOP, Archiver
from .backups import Backups
from .faults import Fault
from .installation import Installation
from .pair import SMALL_WAL, Pair

SEGMENT = 1 << 20
FAIL, HANG = "echo 'the archive is out of reach' >&2; exit 1", f"while [ -s {TOP}/gate ]; do sleep 0.2; done"
_BIN, _TRAP, _TRAPPED = f"{TOP}/bin", f"{TOP}/trap", f"{TOP}/trapped"


class Archiving(Pair):
    def begin(self, **parameters):
        super().begin(**parameters)
        self.backups = Backups(self.site)
        self.backup = self.backups.take("n1")

    def hinder(self, node, script):
        """The node runs this before it archives a file, until backups.mend()."""
        self.backups.flush(self.wait(self.site.primaries, "a primary")[0])
        files.write(self.lab.shared(f"{FOLDER}/gate"), f'if [ "$(uname -n)" = {node} ]; then {script}; fi\n')

    def override(self, node, line):
        """For the next start. What set_in_file() writes comes before the archive's settings."""
        self.lab.exec(node, "sh", "-ec", f"cat >>{self.etc}/postgresql.conf", input=line + "\n", check=True)

    def begin_with_trap(self):
        """The agent gets a pg_ctl with which halt_promotion() works."""
        real = self.site.installation.bin
        self.shell("n1", f"mkdir -m 755 {_BIN}; ln -s {real}/* {_BIN}; rm {_BIN}/pg_ctl")
        files.write(self.lab.shared(f"{FOLDER}/bin/pg_ctl"), f"""#!/bin/sh
            [ "$1" = promote ] && [ -e {_TRAP}."$(uname -n)" ] || exec {real}/pg_ctl "$@"
            echo $PPID >{_TRAPPED}
            exec sleep 600\n""", 0o755)
        self.begin(data_directory=self.data, bin_directory=_BIN, config_file=f"{self.etc}/postgresql.conf")

    def halt_promotion(self, node, server_goes_on=False):
        """Begins a switchover, and stops the node's agent when it has recorded its timeline. Returns that history file's name."""
        name = f"{self.timeline(self.other(node)) + 1:08X}.history"
        self.shell(node, f"touch {_TRAP}.{node}; crm resource move db-clone {node}")
        agent = self.wait(lambda: self.site.run(node, "cat", _TRAPPED), f"the promotion of {node}")
        self.shell(node, f"kill -STOP {agent.strip()}; rm {_TRAP}.{node} {_TRAPPED}; crm resource clear db-clone")
        if server_goes_on:
            self.as_owner(node, f"pg_ctl promote -D {self.data}")
        return name

    def take_over(self, primary, skipped):
        """The node becomes the primary on a timeline after that history file's, and gets rows in several segments."""
        self.wait_primary(primary)
        expect(self.timeline(primary) > int(skipped[:8], 16), f"{skipped} is not of a former timeline\n{self.state()}")
        self.wait_report(primary, "state", "primary")
        self.fill_segments(primary, 3)

    def fill_segments(self, primary, count):
        """Each gets a row. Returns their names."""
        names = set()
        for _ in range(count):
            self.write(primary)
            names.add(self.backups.switch(primary))
        return names

    def wait_archived(self, names):
        self.wait(lambda: names <= self.backups.archived(), f"{min(names)} to {max(names)} in the archive")

    def expect_complete(self, primary):
        self.wait_healthy(primary)
        self.expect_all_rows(primary)

    def expect_complete_alone(self, primary):
        """Health fails for the absent node, but must stop complaining of the archive."""
        self.wait(lambda: "archive" not in self.findings(primary, "wrong"), "an archive of which health does not complain")
        self.expect_all_rows(primary)

    def expect_all_rows(self, primary):
        self.backups.flush(primary)
        rows = self.backups.rows(self.backup, primary)
        expect(rows == set(self.acknowledged), f"a restore has {sorted(rows)}, and not {self.acknowledged}")

    def expect_nothing_past_the_fork(self, primary):
        history = self.shell(primary, f"cat {self.data}/pg_wal/{self.timeline(primary):08X}.history")
        timeline, high, low = re.findall(r"^(\d+)\t(\w+)/(\w+)", history, re.M)[-1]
        fork = f"{int(timeline):08X}{int(high, 16):08X}{int(low, 16) // SEGMENT:08X}"
        past = [name for name in self.backups.archived() if len(name) == len(fork) and name[:8] == fork[:8] and name >= fork]
        expect(not past, f"the fork is in {fork}, and the archive has {past}")

    def lose_with_segments_of_its_own(self, primary):
        """It loses power with whole segments that the replica has not got."""
        reconnect = self.faults.strike(Fault.PORT, primary)
        for number in (-1, -2, -3):
            self.sql(primary, "set synchronous_commit = local", f"insert into numbers values ({number})", "select pg_switch_wal()")
        self.site.power_off(primary)
        reconnect()
        self.wait_primary(self.other(primary))


def up(archiver=Archiver.PLAIN, **description):
    return Archiving.up(Installation(segment=1, settings=SMALL_WAL, archiver=archiver), **description)

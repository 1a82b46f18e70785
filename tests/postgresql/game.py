"""A running round: its site, its clients and its faults, and the checks after each story."""
import collections
import contextlib
import datetime
import pathlib
import shutil
import threading
import time
from collections.abc import Callable, Iterator
from typing import TypeVar

import health
from lab import write_judge as judge
from lab.client import LabError
from lab.postgresql.archiver import FOLDER
from lab.postgresql.backups import Backups
from lab.postgresql.faults import Faults
from lab.postgresql.site import Site
from lab.write_judge import Offence, Violation
from plan import Plan
from rollbacks import Rollback, owed, undone
from work import Work

PATIENCE = 90  # Seconds. It only ends a wait that would last for ever.
T = TypeVar("T")


class Game:
    def __init__(self, site: Site, plan: Plan, interrupted: threading.Event) -> None:
        self.site, self.plan, self.interrupted = site, plan, interrupted
        self.journal: list[str] = []
        self.violations: list[Violation] = []
        self.hits: collections.Counter[Work] = collections.Counter()  # The sudden faults that struck during such work.
        self.faults, self.clients = Faults(site, self.note), site.writer().start()
        self.rollbacks: list[Rollback] = []
        self.tended = 0.0

    def close(self) -> None:
        self.clients.close()

    def note(self, text: str) -> None:
        self.journal.append(f"{datetime.datetime.now():%H:%M:%S.%f} {text}")

    def wait(self, condition: Callable[[], T], seconds: float = PATIENCE, every: float = 0.1) -> T:
        """The condition's first true value, or its last."""
        end = time.monotonic() + seconds
        while not (value := condition()) and (now := time.monotonic()) < end:
            if now > self.tended + 0.5:
                self.tended = now
                self.faults.tend()
            if self.interrupted.wait(min(every, end - now)):
                raise LabError("the test was interrupted")
        return value

    def pause(self, seconds: float) -> None:
        self.wait(lambda: False, seconds)

    def expect_service(self, nodes: list[str], what: str) -> bool:
        """One of these nodes acknowledges writes through the address from now on."""
        now = time.monotonic()
        served = self.wait(lambda: sum(each.through_address and each.node in nodes for each in self.clients.since(now)) >= 3)
        if served:
            self.note(f"writes are acknowledged {what}")
        else:
            self.violations.append(Violation(Offence.NO_SERVICE, f"none by {' or '.join(nodes)} within {PATIENCE} s {what}"))
            self.note(f"no writes are acknowledged {what}\n{self.site.state()}")
        return served

    @contextlib.contextmanager
    def judging_health(self, nodes: list[str]) -> Iterator[None]:
        """Meanwhile, these nodes must say of the database what the clients see."""
        with health.asking(self.site, nodes) as answers:
            yield
        self.note(f"health has answered {len(answers)} times")
        self.violations += health.contradictions(answers, list(self.clients.writes))

    def recover(self) -> str | None:
        """Ends all faults, and judges the round so far. Returns the primary if the next story can begin."""
        self.faults.mend_all()
        began = time.monotonic()

        def whole() -> bool:
            """The primary's own client must write too, since only such a client would see a second primary."""
            ways = {write.through_address for write in self.clients.since(max(began, time.monotonic() - 1))}
            return bool(self.faults.take_commands_back() and not self.faults.to_start and ways == {False, True}
                        and self.site.streaming_primary())

        def ready() -> str | None:
            return self.site.ready_primary() if whole() and self.idle() else None

        primary = self.wait(ready, every=0.4)
        if not primary and not whole():
            self.violations.append(Violation(Offence.UNSETTLED, f"{PATIENCE} s after the last fault has ended"))
        self.judge_writes(self.site.nodes if primary else self.site.primaries())
        if not primary and not self.violations:
            raise LabError(f"all replicas stream, but after {PATIENCE} s the cluster still acts, or not each could take over")
        self.note(f"{len(self.clients.writes)} rows are acknowledged, and the primary is {primary}")
        return None if self.violations else primary

    def idle(self) -> bool:
        """So that a story's first fault is the only one. A killed daemon, for one, may still be fenced."""
        return (self.site.run("n1", "crm_resource", "--wait", "--timeout=1s") is not None
                and self.site.cluster.view("n1").online == self.site.nodes)

    def judge_writes(self, nodes: list[str], seconds: float = 20) -> None:
        """A replica gets so many seconds to replay what it has received."""
        self.clients.check()
        writes, rows = list(self.clients.writes), {}
        wanted = owed(writes, self.rollbacks)

        def complete() -> bool:
            rows.update({node: numbers for node in nodes if (numbers := self.site.store.rows(node)) is not None})
            return len(rows) == len(nodes) and not judge.missing_rows(wanted, rows)

        self.wait(complete, seconds, every=0.2)
        self.violations += judge.missing_rows(wanted, rows) + undone(writes, self.rollbacks, rows) + judge.two_writers(writes)
        self.violations += [Violation(Offence.UNSETTLED, f"{node} does not return its rows") for node in nodes if node not in rows]

    def keep_logs(self, folder: pathlib.Path) -> None:
        lab, offset = self.site.lab, time.time() - time.monotonic()
        folder.mkdir(parents=True)
        (folder / "journal").write_text("\n".join([str(self.plan), *self.journal, ""]))
        (folder / "writes").write_text("".join(
            f"{write.number} {write.node} timeline {write.timeline} sent "
            f"{datetime.datetime.fromtimestamp(write.sent + offset):%H:%M:%S.%f} took {write.acknowledged - write.sent:.3f}\n"
            for write in list(self.clients.writes)))
        shutil.copy(f"{lab.directory}/events.jsonl", folder)
        (folder / "state").write_text(self.site.state())
        data = self.site.installation.data
        if self.site.installation.archiver:
            stored = pathlib.Path(lab.shared(FOLDER))
            (folder / "archive").write_text("\n".join([*sorted(Backups(self.site).archived()), ""]))
            for path in stored.glob("*.log"):
                shutil.copy(path, folder)
        for node in self.site.nodes:
            (folder / node).mkdir()
            for path in pathlib.Path(lab.disk(node, "/var/log")).rglob("*.log"):
                shutil.copy(path, folder / node)
            with contextlib.suppress(OSError):
                shutil.copytree(lab.disk(node, "/var/lib/pacemaker/pengine"), folder / node / "pengine")
            (folder / node / "files").write_text(self.site.run(node, "sh", "-c", (
                f"exec 2>&1; ps -ef; ls -ld {data}*; ls -l {data}.unarchived; cd {data}; ls -l . pg_wal pg_wal/archive_status; "
                f"{self.site.installation.bin}/pg_controldata .; "
                "tail -n 50 systole.record postgresql.auto.conf pg_wal/*.history; true")) or "")

"""The stories of a round. Each begins in a whole cluster, and the game ends the faults that it leaves."""
import random
import time

from game import Game
from lab.client import LabError
from lab.postgresql.faults import SICKNESS, Fault, Mend, is_postmaster
from lab.write_judge import Offence, Violation, stale_writers
from plan import DISK_TIMEOUT, Shape, Story
from work import Lookout, Work

ON_ONE_NODE = [fault for fault in Fault if fault not in (Fault.BLACKOUT, Fault.STOP, *SICKNESS)]
HANDOVERS = (Fault.MOVE, Fault.STANDBY, Fault.SHUTDOWN)
AMBUSHES = (*[Fault.POWER] * 4, *[Fault.BLACKOUT, Fault.KEEPER] * 2, *ON_ONE_NODE, *SICKNESS)
SUDDEN = (Fault.POWER, Fault.BLACKOUT, Fault.FREEZE)  # The others take a command, by whose end the work may be over.
WATCH = 20  # Seconds for which a stale replica with quorum is watched. A daemon that is alone holds changes for up to 15.


class Teller:
    def __init__(self, game: Game, primary: str, dice: random.Random) -> None:
        self.game, self.site, self.primary, self.dice = game, game.site, primary, dice
        self.replicas = [node for node in self.site.nodes if node != primary]
        self.replica = dice.choice(self.replicas)

    def tell(self, story: Story) -> None:
        self.game.note(f"== {story.value}")
        {Story.SINGLE: self.single, Story.OVERLAP: self.overlap, Story.BLACKOUT: self.blackout, Story.FULL_STOP: self.full_stop,
         Story.PROMOTION: self.promotion, Story.REWIND: self.rewind, Story.COPY: self.copy, Story.OUTRUN: self.outrun,
         Story.STALE: self.stale, Story.SICK: self.sick, Story.STALL: self.stall}[story]()

    def single(self) -> None:
        """Writes must resume while one fault lasts."""
        fault = self.dice.choice([Fault.POWER, *ON_ONE_NODE])
        node = self.primary if fault is Fault.MOVE or self.dice.random() < 0.65 else self.replica
        self._strike(fault, node)
        if self._can_serve(fault, node):
            servers = self.replicas if node == self.primary and fault in HANDOVERS else self.site.nodes
            self.game.expect_service(servers, f"after the {fault.value} ({node})")
        self._pause(8)

    def _can_serve(self, fault: Fault, node: str) -> bool:
        shape = self.game.plan.shape
        if self.game.plan.strict and (shape is not Shape.THREE or (fault, node) == (Fault.PORT, self.primary)):
            return False  # No replica may be left.
        if shape is Shape.TWO_EAGER and fault is Fault.ISOLATION:
            return False  # The nodes fence each other in turn.
        return fault is not Fault.UNPLUGGED or shape not in (Shape.TWO, Shape.TWO_EAGER)  # The unplugged node may fence first.

    def sick(self) -> None:
        """Writes must resume while one disk stays sick."""
        fault, node = self.dice.choice(list(SICKNESS)), self.dice.choice([self.primary, self.replica])
        started = self.site.query(self.primary, "select pg_postmaster_start_time()")
        self._strike(fault, node)
        with self.game.judging_health(healthy := [each for each in self.site.nodes if each != node]):
            if self._can_serve(fault, node):
                self.game.expect_service(healthy, f"with a {fault.value} ({node})")
            else:
                self.game.pause(20)
            self._pause(8)
        if node != self.primary and self.site.query(self.primary, "select pg_postmaster_start_time()") != started:
            self.game.violations.append(Violation(Offence.HARM, f"the healthy primary was stopped for the disk of {node}"))

    def stall(self) -> None:
        """One disk hangs for less than the limit, or all hang for longer and return one by one. Nothing may be stopped."""
        nodes = self.dice.sample(self.site.nodes, self.dice.choice([1, len(self.site.nodes)]))
        before = self.site.postmasters()
        mends = [self._strike(Fault.HANG, node) for node in nodes]
        with self.game.judging_health(self.site.nodes):
            self.game.pause(DISK_TIMEOUT - 3 if len(nodes) == 1 else 2 * DISK_TIMEOUT)
            for mend in mends:
                mend()
                self._pause(5)
            self.game.expect_service([self.primary], "after the stall")
        if (after := self.site.postmasters()) != before:
            self.game.violations.append(Violation(Offence.HARM, f"the servers had started at {before}, and now at {after}"))

    def overlap(self) -> None:
        """Faults begin and end in any order."""
        mends: list[Mend] = []
        for _ in range(self.dice.randint(2, 4)):
            mends.append(self._strike(self.dice.choice([Fault.POWER, Fault.PORT, *Fault]), self.dice.choice(self.site.nodes)))
            self._pause(9)
            if self.dice.random() < 0.4:
                mends.pop(self.dice.randrange(len(mends)))()
                self._pause(4)

    def blackout(self) -> None:
        self._all_down_and_up(Fault.POWER)

    def full_stop(self) -> None:
        if self.dice.random() < 0.3:
            self._strike(Fault.STOP, self.primary)
            self._pause(4)
        else:
            self._all_down_and_up(Fault.SHUTDOWN)

    def _all_down_and_up(self, fault: Fault) -> None:
        """At once, or so slowly that the last node goes on alone and the first comes back alone."""
        longest, mends = self.dice.choice([0, 8]), []
        self._hurry()
        for node in self.dice.sample(self.site.nodes, len(self.site.nodes)):
            mends.append(self.game.faults.strike(fault, node))
            self._pause(longest)
        self.game.wait(lambda: not self.site.primaries(), 20, every=0.3)
        for mend in self.dice.sample(mends, len(mends)):
            mend()
            self._pause(8)

    def promotion(self) -> None:
        mend = self._strike(self.dice.choice([Fault.POWER, Fault.POWER, Fault.POSTMASTER, *HANDOVERS]), self.primary)
        self._ambush(Work.PROMOTION, mend)

    def rewind(self) -> None:
        """The primary is lost with commits that no replica has got."""
        reconnect = self._strike(Fault.PORT, self.primary)
        self.game.pause(0.3)
        power_on = self.game.faults.strike(Fault.POWER, self.primary)
        reconnect()
        self.game.wait(self.site.primaries, 30, every=0.3)
        self._pause(2)
        power_on()
        self._ambush(Work.REWIND)

    def copy(self) -> None:
        """A replica is emptied while it is off or in standby."""
        mend = self._strike(fault := self.dice.choice([Fault.POWER, Fault.STANDBY]), self.replica)
        if fault is Fault.STANDBY and not self.game.wait(self._replica_has_stopped, every=0.2):
            raise LabError(f"PostgreSQL does not stop on {self.replica}, which is in standby")
        self.game.faults.empty(self.replica)
        self._pause(5)
        mend()
        self._ambush(Work.COPY)

    def _replica_has_stopped(self) -> bool:
        return not any(map(is_postmaster, self.site.processes(self.replica).values()))

    def outrun(self) -> None:
        """The primary writes more WAL than it keeps for an absent replica."""
        mend = self._strike(self.dice.choice([Fault.POWER, Fault.STANDBY, Fault.PORT]), self.replica)
        self.game.pause(self.dice.choice([1, 8]))
        for _ in range(3):
            self.site.query(self.primary, "select pg_logical_emit_message(false, '', ''), pg_switch_wal();" * 8 + "checkpoint")
        mend()
        self._ambush(Work.COPY)

    def stale(self) -> None:
        """A replica is lost, and the primary goes on alone and is lost too. The stale replicas get quorum, and must wait."""
        game, alone = self.game, self.game.plan.shape in (Shape.TWO_EAGER, Shape.TWO_ARBITRATOR)
        fault = Fault.POWER if alone and self.dice.random() < 0.7 else self.dice.choice([Fault.SHUTDOWN, Fault.POWER, None])
        rejoins = fault is None or not alone
        if rejoins:  # It needs the primary for its quorum, and must not catch up meanwhile.
            self._strike(Fault.PORT, self.primary)
        bring_back = self._strike(fault, self.replica) if fault else lambda: None
        if fault is Fault.SHUTDOWN:
            game.wait(self._replica_has_stopped, every=0.2)
        if not game.expect_service([self.primary], "without a replica"):
            return
        since = time.monotonic()
        if rejoins:
            bring_back()
            game.wait(lambda: self.site.cluster.view(self.primary).online == self.site.nodes, every=0.5)
        self._pause(3)
        self._strike(Fault.POWER, self.primary)
        bring_back()
        if not game.wait(self._replica_decides, every=0.5):
            raise LabError(f"{self.replica} gets no quorum without {self.primary}")
        game.note(f"{self.replica} has quorum without {self.primary}")
        game.pause(WATCH)
        game.violations += stale_writers(game.clients.since(since), self.replicas, since)

    def _replica_decides(self) -> bool:
        view = self.site.cluster.view(self.replica)
        fenced = view.root.find("./nodes/node[@unclean='true']") is None
        return view.quorate and view.online == self.replicas and fenced

    def _ambush(self, work: Work, end_cause: Mend = lambda: None) -> None:
        """A fault strikes the node that does this work, or another. Sometimes the next attempt is struck too."""
        for seconds in (30, 10)[:self.dice.choice([1, 1, 2])]:
            fault, shift = self.dice.choice(AMBUSHES), self.dice.choice([0, 0, 0, 1, -1])
            delay = self.dice.uniform(0, self.dice.choice([0.01, 0.05, 0.3]))
            if not (worker := self.game.wait(Lookout(self.site, work).worker, seconds, every=0.01)):
                self.game.note(f"no {work.value} was seen")
                return
            time.sleep(delay)
            during = work.goes_on(self.site, worker)
            self.game.hits[work] += during and fault in SUDDEN
            self.game.note(f"{worker}: {delay:.3f} s after its {work.value} began, it {'goes on' if during else 'has ended'}")
            nodes = self.site.nodes
            mend = self.game.faults.strike(fault, nodes[(nodes.index(worker) + shift) % len(nodes)])
            self._pause(7)
            for each in self.dice.sample([end_cause, mend], 2):
                each()

    def _hurry(self) -> None:
        self.game.clients.hurry(0.3)
        time.sleep(0.15)

    def _strike(self, fault: Fault, node: str) -> Mend:
        self._hurry()
        return self.game.faults.strike(fault, node)

    def _pause(self, longest: float) -> None:
        """Short pauses are the more frequent."""
        self.game.pause(longest * self.dice.random() ** 2)

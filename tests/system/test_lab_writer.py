#!/usr/bin/env python3
"""The lab's writing client on a made-up store, and its judge on written histories."""
import contextlib
import threading
from collections.abc import Iterator
from unittest import mock

from lab import write_judge as judge
from lab.harness import LabError, Suite, expect, main, wait_for
from lab.stores import Session, Store
from lab.write_judge import Write
from lab.writer import Writer


def history(*writes: tuple[float, float, str, int]) -> list[Write]:
    return [Write(number, *write) for number, write in enumerate(writes, 1)]


def written_histories(suite: Suite) -> None:
    there_and_back = history((0, 1, "n1", 1), (2, 3, "n2", 2), (4, 7, "n1", 3))
    with suite.step("a row that one node lacks is found, and a row that was never acknowledged is allowed"):
        expect(not judge.missing_rows(there_and_back, {"n1": {1, 2, 3}, "n2": {1, 2, 3, 4}}), "a complete copy is blamed")
        found = judge.missing_rows(there_and_back, {"n1": {1, 2, 3}, "n2": {1, 3, 4}})
        expect(len(found) == 1 and found[0].text.startswith("n2 lacks 1, from row 2"), f"{found}")
    with suite.step("a failover and back is no overlap, nor is an acknowledgement that arrives late"):
        expect(not judge.two_writers(there_and_back), "a failover is blamed")
        expect(not judge.two_writers(history((0, 1, "n1", 1), (2, 9, "n1", 1), (3, 4, "n2", 2), (5, 6, "n2", 2))), "it is blamed")
    with suite.step("a former primary that acknowledges one new write is found, whatever the timelines"):
        for timeline in (1, 2):
            expect(judge.two_writers(history((0, 1, "n1", 1), (2, 3, "n2", timeline), (4, 5, "n1", 1))), "it is not found")
    with suite.step("a stale node is blamed only for what it acknowledges afterwards"):
        expect(judge.stale_writers(there_and_back, ["n2"], 1.5) and not judge.stale_writers(there_and_back, ["n2"], 3.5), "wrong")
    with suite.step("the longest gap lies between acknowledgements in any order, or reaches to an end of the observation"):
        gaps = [judge.longest_gap(there_and_back[::-1], *ends) for ends in ((), (-4, 8), (0, 13))]
        expect(gaps == [4, 5, 6] and judge.longest_gap([], 1, 3) == 2, gaps)


class Servers(Store):
    """Only the primary takes rows, and no other server gets them."""

    def __init__(self) -> None:
        self.primary, self.stored = "n1", {"n1": set[int](), "n2": set[int]()}

    @contextlib.contextmanager
    def session(self, server: str) -> Iterator[Session]:
        def write(number: int) -> int:
            stored = self.stored[server]
            if server != self.primary:
                raise ConnectionError("read-only")
            stored.add(number)
            return 0
        yield Session(server, write)

    def rows(self, server: str) -> set[int]:
        return self.stored[server]


def made_up_store(suite: Suite) -> None:
    store = Servers()
    with suite.step("the writer follows the primary, records just what was acknowledged, and the judge finds the rows left behind"):
        with Writer(store, ["n1", "n2"], pause=0.001) as writer:
            for store.primary in ("n1", "n2"):
                wait_for(lambda: sum(write.node == store.primary for write in list(writer.writes)) >= 3, 60, "three writes")
        recorded = {node: {write.number for write in writer.writes if write.node == node} for node in store.stored}
        expect(recorded == store.stored, f"{recorded} are recorded, and {store.stored} are stored")
        expect({(write.node, write.session) for write in writer.writes} == {("n1", 1), ("n2", 2)}, writer.writes)
        expect({write.number for write in judge.lost(writer.writes, store.rows("n2"))} == store.rows("n1"), writer.writes)
    with suite.step("a writer that has crashed fails its test"), mock.patch.object(threading, "excepthook"):
        said = ""
        try:
            with Writer(store, ["n9"], pause=0.001) as writer:
                writer.threads[0].join(60)
        except LabError as error:
            said = str(error)
        expect(said == "the client of n9 has crashed", said)


if __name__ == "__main__":
    main("lab-writer", written_histories, made_up_store, needs_programs=False)

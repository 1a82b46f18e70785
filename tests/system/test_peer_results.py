#!/usr/bin/env python3
"""A peer's result is reused only if it is complete and none of its inputs has changed."""
import contextlib
import io
import os
import pathlib
import shutil
import tempfile
from collections.abc import Iterator
from unittest import mock

from lab import peer_results
from lab.harness import LabError, Suite, expect, main
from lab.peer_results import PeerResults


class Peer:
    """Its result is the number of its run."""

    def __init__(self, directory: pathlib.Path) -> None:
        self.runs, self.package, self.script = 0, directory / "package", directory / "script.py"
        (self.package / "bin").mkdir(parents=True)
        (self.package / "bin/program").write_text("1")
        self.script.write_text("1")

    def run(self) -> int:
        self.runs += 1
        return self.runs

    def results(self) -> PeerResults:
        return PeerResults("peer", [self.package, self.script])

    def expect_one_run(self, question: str = "a") -> None:
        wanted = self.runs + 1
        found = [self.results().get(question, self.run) for _ in range(2)]
        expect(found == [wanted, wanted], f"the results are those of the runs {found}, and not of run {wanted}")


@contextlib.contextmanager
def new_peer() -> Iterator[Peer]:
    with tempfile.TemporaryDirectory() as directory, mock.patch.dict(os.environ, XDG_CACHE_HOME=directory), \
            mock.patch("subprocess.check_output", return_value=b"library 1"):  # Another job may install packages meanwhile.
        yield Peer(pathlib.Path(directory))


def changed_inputs(suite: Suite) -> None:
    with new_peer() as peer:
        with suite.step("the peer runs once for each question, and the output tells of the reuse"):
            peer.expect_one_run()
            peer.expect_one_run("b")
            results = peer.results()
            expect([results.get(question, peer.run) for question in "abc"] == [1, 2, 3], f"it has run {peer.runs} times")
            with contextlib.redirect_stdout(io.StringIO()) as said:
                results.report()
            expect("2 of the peer's 3 results were reused" in said.getvalue(), said.getvalue())
        with suite.step("a changed, added or renamed file makes it run again"):
            for path in (peer.script, peer.package / "bin/program", peer.package / "bin/new"):
                path.write_text("2")
                peer.expect_one_run()
            (peer.package / "bin/new").rename(peer.package / "bin/newer")
            peer.expect_one_run()
        with suite.step("so does another version of a package of the host"):
            with mock.patch("subprocess.check_output", return_value=b"library 2"):
                peer.expect_one_run()
        with suite.step("a copy of the inputs in another checkout does not"):
            peer.package = shutil.copytree(peer.package, peer.package.parent / "elsewhere/package")
            runs = peer.runs
            expect(peer.results().get("a", peer.run) < runs, "it has run again")


def unsound_results(suite: Suite) -> None:
    with new_peer() as peer:
        with suite.step("nothing is kept of a run that fails or is incomplete"):
            with contextlib.suppress(LabError):
                peer.results().get("a", mock.Mock(side_effect=LabError))
            expect(peer.results().get("a", peer.run, lambda _: False) == 1, "the caller did not get the incomplete result")
            peer.expect_one_run()
        with suite.step("the peer runs again after a failed comparison"):
            results = peer.results()
            results.get("a", peer.run)
            results.forget()
            peer.expect_one_run()
        with suite.step("and in place of a damaged result"):
            [path] = results.directory.iterdir()
            for length in (20, 0):
                os.truncate(path, length)
                peer.expect_one_run()
        with suite.step("results for other inputs are deleted only when they have long been unused"):
            peer.script.write_text("2")
            peer.results()
            expect(path.exists(), "a recent result is gone")
            os.utime(results.directory, (0, results.directory.stat().st_mtime - peer_results.UNUSED_SECONDS - 1))
            peer.results()
            expect(not results.directory.exists(), "the old result is still there")


if __name__ == "__main__":
    main("peer-results", changed_inputs, unsound_results, needs_programs=False)

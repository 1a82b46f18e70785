"""Keeps what a peer such as Pacemaker did, so that its half of a comparison runs only when one of its inputs has changed.

It is for comparisons of behaviour in which the peer's result does not depend on our programs. Times are compared in one run.
"""
import contextlib
import gzip
import hashlib
import os
import pathlib
import pickle
import shutil
import subprocess
import tempfile
import time
import zlib
from collections.abc import Callable, Iterable
from typing import TypeVar

from . import packages

LAB = pathlib.Path(__file__).resolve().parent
UNUSED_SECONDS = 30 * 24 * 3600  # Results for other inputs are deleted when no run has used them for so long.
Result = TypeVar("Result")


def _host() -> bytes:
    """The peer runs on this host's kernel, and with its libraries, agents and utilities."""
    return os.uname().release.encode() + subprocess.check_output(["dpkg-query", "--show"])


def _digest(inputs: Iterable[str | pathlib.Path]) -> str:
    """Of the host and of the inputs' contents. It is the same in every checkout."""
    digest = hashlib.sha256(_host())
    for top in (pathlib.Path(each).resolve(strict=True) for each in inputs):
        for path in (top, *sorted(top.rglob("*"))):
            if "__pycache__" not in path.parts and (path.is_symlink() or path.is_file()):
                content = os.fsencode(os.readlink(path)) if path.is_symlink() else path.read_bytes()
                digest.update(os.fsencode(path.relative_to(top.parent)) + b"\0" + hashlib.sha256(content).digest())
    return digest.hexdigest()


class PeerResults:
    def __init__(self, name: str, inputs: Iterable[str | pathlib.Path]) -> None:
        """`inputs` are the files and directories that decide the results: the peer's unpacked packages, and the test's code."""
        self.directory = pathlib.Path(packages.cache_directory()).with_name("peer-results") / name / _digest(inputs)
        self.directory.mkdir(parents=True, exist_ok=True)
        os.utime(self.directory)
        for other in self.directory.parent.iterdir():
            with contextlib.suppress(FileNotFoundError):  # Another run is deleting it too.
                if other.stat().st_mtime < time.time() - UNUSED_SECONDS:
                    shutil.rmtree(other)
        self.asked: list[pathlib.Path] = []
        self.reused: list[pathlib.Path] = []

    def get(self, question: object, run: Callable[[], Result], complete: Callable[[Result], bool] = lambda _: True) -> Result:
        """The kept result, or else that of `run`. The repr of `question` must name all that the inputs leave open.

        A result is kept only if `run` returns, and `complete` accepts it.
        """
        path = self.directory / hashlib.sha256(repr(question).encode()).hexdigest()
        self.asked.append(path)
        with contextlib.suppress(OSError, EOFError, zlib.error):  # It is missing, or a power loss has damaged it.
            kept: Result = pickle.loads(gzip.decompress(path.read_bytes()))
            self.reused.append(path)
            return kept
        result = run()
        if complete(result):
            with tempfile.NamedTemporaryFile(dir=self.directory, suffix=".new", delete=False) as file:
                file.write(gzip.compress(pickle.dumps(result), 3))
            os.replace(file.name, path)
        return result

    def forget(self) -> None:
        """Deletes the results that were asked for. A comparison that fails calls it, because the peer may have been at fault."""
        for path in self.asked:
            path.unlink(missing_ok=True)

    def report(self, reused: int | None = None, asked: int | None = None) -> None:
        """Prints how many results were reused. A caller whose workers are processes adds up their numbers."""
        reused, asked = len(self.reused) if reused is None else reused, len(self.asked) if asked is None else asked
        print(f"     {reused} of the peer's {asked} results were reused from {self.directory.parent}", flush=True)

"""Holds a program up at the moment when it opens a file for writing."""
import contextlib
import fcntl
import os
import signal
from typing import Callable, Iterator


@contextlib.contextmanager
def writers_held(path: str) -> Iterator[Callable[[], bool]]:
    """Yields a function that says whether a writer waits. The kernel lets it go on after fs.lease-break-time."""
    file = os.open(path, os.O_RDONLY | os.O_CREAT, 0o600)
    try:
        fcntl.fcntl(file, fcntl.F_SETSIG, signal.SIGURG)  # It is ignored, whereas SIGIO would end this process.
        fcntl.fcntl(file, fcntl.F_SETLEASE, fcntl.F_RDLCK)
        yield lambda: fcntl.fcntl(file, fcntl.F_GETLEASE) == fcntl.F_UNLCK
    finally:
        os.close(file)

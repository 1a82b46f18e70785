"""A client that writes numbered rows to a store all the time, and records which were acknowledged, when and by whom."""
import contextlib
import itertools
import threading
import time
from collections.abc import Sequence

from .client import LabError
from .stores import Session, Store
from .write_judge import Write


class Writer:
    """It writes from start() until close(), or as a context.

    Each route is a sequence of servers, and has a thread. That stays with a server while it acknowledges, and otherwise tries
    the next one, as a proxy would. It waits `pause` seconds between two statements, and `retry` seconds after a failure.
    """

    def __init__(self, store: Store, *routes: Sequence[str], pause: float, retry: float | None = None) -> None:
        self.store, self.writes = store, list[Write]()
        self._pause, self._retry, self._hurry_until = pause, pause if retry is None else retry, 0.0
        self._numbers, self._session_numbers, self.ended = itertools.count(1), itertools.count(1), threading.Event()
        self._sessions: dict[int, Session] = {}  # The latest of each thread.
        self._crashed: list[str] = []
        self.threads = [threading.Thread(target=self._keep_writing, args=[route], daemon=True) for route in routes]

    def start(self) -> "Writer":
        for thread in self.threads:
            thread.start()
        return self

    __enter__ = start

    def close(self) -> None:
        self.ended.set()
        for session in list(self._sessions.values()):
            with contextlib.suppress(OSError):
                session.abort()
        for thread in filter(threading.Thread.is_alive, self.threads):
            thread.join()

    def __exit__(self, error: object, *_: object) -> None:
        self.close()
        if not error:
            self.check()

    def check(self) -> None:
        """Raises LabError if a thread has crashed, because the judge would not see what its servers acknowledge."""
        if self._crashed:
            raise LabError(f"the client of {' and '.join(self._crashed)} has crashed")

    def hurry(self, seconds: float) -> None:
        """It writes without pauses for so long, so that a fault meets commits that are under way."""
        self._hurry_until = time.monotonic() + seconds

    def since(self, moment: float) -> list[Write]:
        """The acknowledged writes that were sent after that moment of time.monotonic()."""
        return [write for write in list(self.writes) if write.sent > moment]

    def _keep_writing(self, route: Sequence[str]) -> None:
        try:
            for server in itertools.cycle(route):
                with contextlib.suppress(OSError), self.store.session(server) as session:
                    self._sessions[threading.get_ident()] = session
                    self._write(session, next(self._session_numbers))
                if self.ended.wait(self._retry):
                    return
        except Exception:
            self._crashed.extend(route)
            raise

    def _write(self, session: Session, session_number: int) -> None:
        while not self.ended.is_set() and session.is_replica():
            if session.through_address:
                return  # The address may move on.
            self.ended.wait(self._pause)
        while not self.ended.is_set():
            number, sent = next(self._numbers), time.monotonic()
            timeline = session.write(number)
            self.writes.append(Write(number, sent, time.monotonic(), session.node, timeline, session.through_address,
                                     session_number))
            self.ended.wait(0.001 if sent < self._hurry_until else self._pause)

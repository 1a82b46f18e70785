"""Notices when this machine does not run the test: it is paused or overloaded, or its disk holds a write back."""
import tempfile
import threading
import time

BEAT = 0.1


class StallWatch:
    def __init__(self, directory: str) -> None:
        """`directory` is on the labs' disk."""
        self.file = tempfile.TemporaryFile(dir=directory, buffering=0)
        self.stalls: list[tuple[float, float]] = []  # Wall-clock seconds, as in the records.
        self.last = time.time()
        threading.Thread(target=self._watch, daemon=True).start()

    def _watch(self) -> None:
        while True:
            time.sleep(BEAT)
            self.file.write(b".")
            now = time.time()
            if abs(now - self.last) > 3 * BEAT:  # A clock that was set back spoils the records too.
                self.stalls.append((min(self.last, now), max(self.last, now)))
            self.last = now

    def since(self, moment: float) -> list[tuple[float, float]]:
        return [(begin, end) for begin, end in self.stalls if end >= moment]

    def longest(self, since: float) -> float:
        """Also one that the thread has not yet woken from."""
        return max(end - begin for begin, end in [(self.last, time.time()), *self.stalls] if end >= since)

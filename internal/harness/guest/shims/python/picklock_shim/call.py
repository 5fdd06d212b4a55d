"""One call to a lock, as the lock sees it."""

from collections.abc import Callable

from . import host, scheduler


class Call:
    """The argument of lock, try_lock, rlock and extend."""

    def __init__(self, number: int, method: str = "new", wait: int = -1) -> None:
        self.number = number
        self.method, _, self.index = method.partition(":")
        self.cancelled = False
        self.interrupt: Callable[[], object] = lambda: None
        self.stop: Callable[[], object] | None = None  # a leader loop's own way, which replaces the interruption
        self._machine, self._wait, self._timed = scheduler.machine, wait, False

    @property
    def wait(self) -> float | None:
        """How long the caller waits, in seconds; None means no limit."""
        self._timed = True
        return None if self._wait < 0 else self._wait / 1e6

    def lost(self, *_: object) -> None:
        """Reports that the hold is gone."""
        self._machine.send(f"lost {self.number}")

    def until(self, deadline: float) -> None:
        """Reports when the hold ends, as a value of time.time() or of time.monotonic()."""
        spans = (int(deadline * 1e6) - now for now in (self._machine.wall, self._machine.monotonic))
        self._machine.send(f"until {self.number} {min(spans, key=abs)}")

    def token(self, number: int) -> None:
        """Reports the fencing token of the hold."""
        self._machine.send(f"token {self.number} {int(number)}")

    def cancel(self, why: str) -> None:
        if why != "deadline" or not self._timed:
            self.cancelled = True
            (self.stop or self.interrupt)()

    def finish(self, result: str, text: str = "") -> None:
        open_calls.of(self._machine).pop(self.number, None)
        self._machine.send(f"return {self.number} {result} {host.encode(text)}")


open_calls: scheduler.Local[dict[int, Call]] = scheduler.Local(dict)
"""The calls that have not returned, by number."""

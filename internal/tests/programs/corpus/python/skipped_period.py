"""A job that runs once a minute. Its key holds the minute's number and expires with it."""

import time
from typing import Any

import redis


class Job:
    """Loses the minute if the old key expires between the first SET and the swap."""

    lease, every, longest = 60, 60, 0.1

    def __init__(self, m: Any) -> None:
        self.work = m.work
        self.db: Any = redis.Redis.from_url(m.url, socket_timeout=2)

    def has_won(self, old: bytes | None, minute: int) -> bool:
        return old is not None and int(old) < minute

    def run(self) -> None:
        minute, elapsed = divmod(int(time.time() * 1000), 60_000)
        rest = 60_000 - elapsed
        created = self.db.set("tick", minute, nx=True, px=rest)
        if not created:
            if int(self.db.get("tick") or 0) >= minute:
                return
            old = self.db.set("tick", minute, px=rest, get=True)
            if not self.has_won(old, minute):
                return
        self.work()


class Repaired(Job):
    def has_won(self, old: bytes | None, minute: int) -> bool:
        return old is None or int(old) < minute

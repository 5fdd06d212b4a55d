"""The defect data/stale/unlocked-write, and its repair."""

from picklock import JobMachine
from redis import Redis


def broken(r: Redis, m: JobMachine) -> None:
    with r.lock("report", timeout=30, blocking=False):
        if m.store.get("paid"):
            return
        m.work()
        m.store.update("charges", lambda n: n + 1, 0)
    m.store.put("paid", True)  # the next holder can read before this


def repaired(r: Redis, m: JobMachine) -> None:
    with r.lock("report", timeout=30, blocking=False):
        if not m.store.get("paid"):
            m.work()
            m.store.update("charges", lambda n: n + 1, 0)
            m.store.put("paid", True)

"""The defect data/stale/unlocked-read, and its repair."""

from picklock import JobMachine
from redis import Redis


def broken(r: Redis, m: JobMachine) -> None:
    if not m.store.get("paid"):  # a rival can pay right after this
        with r.lock("report", timeout=30, blocking=False):
            m.work()
            m.store.update("charges", lambda n: n + 1, 0)
            m.store.put("paid", True)


def repaired(r: Redis, m: JobMachine) -> None:
    with r.lock("report", timeout=30, blocking=False):
        if not m.store.get("paid"):
            m.work()
            m.store.update("charges", lambda n: n + 1, 0)
            m.store.put("paid", True)

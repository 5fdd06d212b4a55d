"""The defect overlap/unlocked/error, and its repair."""

from contextlib import suppress

from picklock import JobMachine
from redis import Redis, RedisError


def broken(r: Redis, m: JobMachine) -> None:
    lock = r.lock("report", timeout=30)
    with suppress(RedisError):  # goes on without the lock
        if not lock.acquire(blocking=False):
            return
    try:
        m.work()
    finally:
        lock.release()


def repaired(r: Redis, m: JobMachine) -> None:
    lock = r.lock("report", timeout=30)
    if lock.acquire(blocking=False):
        try:
            m.work()
        finally:
            lock.release()

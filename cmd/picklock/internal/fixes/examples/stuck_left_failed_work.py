"""The defect stuck/left/failed-work, and its repair."""

from picklock import JobMachine
from redis import Redis


def broken(r: Redis, m: JobMachine) -> None:
    lock = r.lock("report", timeout=30)
    if lock.acquire(blocking=False):
        m.work()
        lock.release()  # an exception skips this


def repaired(r: Redis, m: JobMachine) -> None:
    lock = r.lock("report", timeout=30)
    if lock.acquire(blocking=False):
        try:
            m.work()
        finally:
            lock.release()

"""The defect overlap/unlocked/refused, and its repair."""

from picklock import JobMachine
from redis import Redis


def broken(r: Redis, m: JobMachine) -> None:
    lock = r.lock("report", timeout=30)
    lock.acquire(blocking=False)  # a refusal is False, and no error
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

"""The defect overlap/deleted/skip, and its repair."""

from picklock import JobMachine
from redis import Redis


def broken(r: Redis, m: JobMachine) -> None:
    lock = r.lock("report", timeout=30)
    try:
        if lock.acquire(blocking=False):
            m.work()
    finally:
        r.delete("report")  # also after a refusal


def repaired(r: Redis, m: JobMachine) -> None:
    lock = r.lock("report", timeout=30)
    if lock.acquire(blocking=False):
        try:
            m.work()
        finally:
            lock.release()

"""The defect overlap/outlived/not-renewed, and its repair."""

from picklock import JobMachine
from redis import Redis


def broken(r: Redis, m: JobMachine) -> None:
    with r.lock("report", timeout=3, blocking=False):
        m.work()  # takes up to 10 s


def repaired(r: Redis, m: JobMachine) -> None:
    with r.lock("report", timeout=30, blocking=False):
        m.work()

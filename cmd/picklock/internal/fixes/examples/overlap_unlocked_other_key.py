"""The defect overlap/unlocked/other-key, and its repair."""

from picklock import JobMachine
from redis import Redis


def broken(r: Redis, m: JobMachine) -> None:
    with r.lock(f"report:{m.name}", timeout=30, blocking=False):  # one lock for each host
        m.work()


def repaired(r: Redis, m: JobMachine) -> None:
    with r.lock("report", timeout=30, blocking=False):
        m.work()

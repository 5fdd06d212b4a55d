"""The defect overlap/unlocked/released, and its repair."""

from threading import Thread

from picklock import JobMachine
from redis import Redis


def broken(r: Redis, m: JobMachine) -> None:
    with r.lock("report", timeout=30, blocking=False):
        worker = Thread(target=m.work)
        worker.start()
    worker.join()  # the lock is free already


def repaired(r: Redis, m: JobMachine) -> None:
    with r.lock("report", timeout=30, blocking=False):
        worker = Thread(target=m.work)
        worker.start()
        worker.join()

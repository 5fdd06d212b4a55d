"""Tests a job that takes a Redis lock: picklock run --in job.py. Replace nightly with an import of your own job."""

from collections.abc import Callable
from typing import TYPE_CHECKING

import redis

if TYPE_CHECKING:
    import picklock


def nightly(client: redis.Redis, charge: Callable[[], object]) -> None:
    # To see a counterexample, use timeout=10 here.
    with client.lock("nightly", timeout=60, blocking_timeout=5):
        charge()


class Job:
    lease = 60  # seconds: the TTL that the job gives its lock
    longest = 20  # seconds: how long the work can take
    strict = "unknown-lock-keys"  # fail if the lock is not found; m.lock_keys("lock:*") then names it

    def __init__(self, m: picklock.JobMachine) -> None:
        self.client = redis.Redis.from_url(m.url, socket_timeout=2)
        self.work = m.work  # stands in for the work that the lock protects

    def run(self) -> None:
        nightly(self.client, self.work)

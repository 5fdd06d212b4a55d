"""Correct jobs and leader loops on redis-py's Lock, with threads and with asyncio."""

from __future__ import annotations

import asyncio
import contextlib
import threading
import time
from typing import TYPE_CHECKING

import redis
import redis.asyncio

if TYPE_CHECKING:
    from picklock import JobMachine

LEASE = 10


class Job:
    """Its work is well within the lease."""

    lease, longest = LEASE, 4

    def __init__(self, m: JobMachine) -> None:
        self.m = m
        self.client = redis.Redis.from_url(m.url, socket_timeout=1)

    def run(self) -> None:
        with self.client.lock("report", timeout=LEASE, blocking_timeout=5, sleep=0.5):
            self.m.work()


class Asyncio(Job):
    """Enters the work several times at once."""

    def __init__(self, m: JobMachine) -> None:
        self.m = m
        self.client = redis.asyncio.Redis.from_url(m.url, socket_timeout=1)

    async def run(self) -> None:  # type: ignore[override]
        async with self.client.lock("report", timeout=LEASE, blocking_timeout=5, sleep=0.5):
            await asyncio.gather(self.m.work("east"), self.m.work("west"), return_exceptions=True)


class Watchdog(Job):
    """Renews in a thread, which stops the work at the first renewal that fails."""

    longest, stops = 25, True

    def run(self) -> None:
        mutex = self.client.lock("report", timeout=LEASE, thread_local=False)
        if not mutex.acquire(blocking=False):
            return
        over = threading.Event()

        def renew() -> None:
            with contextlib.suppress(redis.RedisError):
                while not over.wait(LEASE / 4):
                    mutex.reacquire()
            over.set()

        watchdog = threading.Thread(target=renew)
        watchdog.start()
        try:
            self.m.work(stop=over)
        finally:
            over.set()
            watchdog.join()
            mutex.release()


class Leader:
    """Renews before each duty, and resigns when it is stopped."""

    lease, within = LEASE, 3 * LEASE

    def __init__(self, m: JobMachine) -> None:
        self.duty, self.stopped = m.duty, threading.Event()
        self.mutex = redis.Redis.from_url(m.url, socket_timeout=1).lock("leader", timeout=LEASE)

    def run(self) -> None:
        while not self.stopped.wait(LEASE / 4):
            asked = time.monotonic()
            with contextlib.suppress(redis.RedisError):
                leads = self.mutex.reacquire() if self.mutex.owned() else self.mutex.acquire(blocking=False)
                if leads and time.monotonic() < asked + LEASE / 2:
                    self.duty()
        with contextlib.suppress(redis.RedisError):
            self.mutex.release()

    def stop(self) -> None:
        self.stopped.set()

"""A job that runs without the lock after its wait has timed out.

Job       fails without a fault: the third in the queue waits too long and goes ahead.
Repaired  passes. A call that ends without the work is a skip, also if it throws.
"""

from __future__ import annotations

from collections.abc import Callable
from typing import TYPE_CHECKING

import redis

if TYPE_CHECKING:
    from picklock import JobMachine


def close_books(client: redis.Redis, post_entries: Callable[[], object]) -> None:
    mutex = client.lock("books", timeout=2, blocking_timeout=1, sleep=0.2)
    mine = mutex.acquire()
    try:
        post_entries()
    finally:
        if mine:
            mutex.release()


def close_books_repaired(client: redis.Redis, post_entries: Callable[[], object]) -> None:
    with client.lock("books", timeout=2, blocking_timeout=1, sleep=0.2):
        post_entries()


class Job:
    lease, longest = 2, 1.3
    function = staticmethod(close_books)

    def __init__(self, m: JobMachine) -> None:
        self.client, self.work = redis.Redis.from_url(m.url, socket_timeout=0.5), m.work

    def run(self) -> None:
        self.function(self.client, self.work)


class Repaired(Job):
    function = staticmethod(close_books_repaired)

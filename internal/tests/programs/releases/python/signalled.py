"""The lock of python-redis-lock, whose waiters block on a list."""

from __future__ import annotations

import math
from typing import TYPE_CHECKING

import redis
import redis_lock

if TYPE_CHECKING:
    from picklock import Call, Machine


class Lock:
    def __init__(self, m: Machine) -> None:
        self.lease = math.ceil(m.lease)
        # A waiter blocks for up to a lease, which the socket's timeout must allow.
        client = redis.StrictRedis(m.host, m.port, socket_timeout=self.lease + 2)
        self.mutex = redis_lock.Lock(client, m.key, expire=self.lease)

    def lock(self, call: Call) -> bool:
        # A timeout must be whole seconds, and at most the lease.
        timeout = None if call.wait is None else max(1, min(math.ceil(call.wait), self.lease))
        return bool(self.mutex.acquire(timeout=timeout))

    def unlock(self) -> None:
        self.mutex.release()

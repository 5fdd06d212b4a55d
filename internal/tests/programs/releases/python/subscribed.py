"""The Redis lock of portalocker, which is held by a subscription."""

from __future__ import annotations

from typing import TYPE_CHECKING

import portalocker
import redis

if TYPE_CHECKING:
    from picklock import Call, Machine


class Lock:
    renews = True

    def __init__(self, m: Machine) -> None:
        client = redis.Redis(m.host, m.port, socket_timeout=2, decode_responses=True)
        self.mutex = portalocker.RedisLock(m.key, connection=client, unavailable_timeout=m.lease)

    def lock(self, call: Call) -> bool:
        try:
            self.mutex.acquire(timeout=3600 if call.wait is None else call.wait)
        except portalocker.AlreadyLocked:
            return False
        return True

    def unlock(self) -> None:
        self.mutex.release()

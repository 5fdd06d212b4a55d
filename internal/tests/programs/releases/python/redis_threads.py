"""The lock of redis-py. Releases before 4.2 have no asyncio client."""

from __future__ import annotations

from typing import TYPE_CHECKING

import redis

if TYPE_CHECKING:
    from picklock import Call, Machine


class Lock:
    def __init__(self, m: Machine) -> None:
        self.mutex = redis.Redis(m.host, m.port, socket_timeout=2).lock(m.key, timeout=m.lease)

    def lock(self, call: Call) -> bool:
        return bool(self.mutex.acquire(blocking_timeout=call.wait))

    def unlock(self) -> None:
        self.mutex.release()

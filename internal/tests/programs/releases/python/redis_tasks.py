"""The asyncio lock of redis-py, shared by the tasks of a process."""

from __future__ import annotations

from typing import TYPE_CHECKING

import redis.asyncio

if TYPE_CHECKING:
    from picklock import Call, Machine


class Lock:
    shared_handle = True

    def __init__(self, m: Machine) -> None:
        self.mutex = redis.asyncio.Redis(host=m.host, port=m.port, socket_timeout=2).lock(m.key, timeout=m.lease)

    async def lock(self, call: Call) -> bool:
        return bool(await self.mutex.acquire(blocking_timeout=call.wait))

    async def unlock(self) -> None:
        await self.mutex.release()

"""An asyncio job whose work takes longer than its lease.

Job       fails without a fault: it never renews the lease.
Repaired  passes. It declares stops, so not even a partition may cause an overlap.
"""

from __future__ import annotations

import asyncio
import contextlib
import time
import uuid
from collections.abc import Awaitable, Callable
from typing import TYPE_CHECKING

import redis.asyncio as redis

if TYPE_CHECKING:
    from picklock import JobMachine

IF_MINE = """if redis.call('get', KEYS[1]) ~= ARGV[1] then return 0 end
return redis.call(ARGV[2], KEYS[1], unpack(ARGV, 3))"""


async def export(client: redis.Redis, write_archive: Callable[[], Awaitable[None]]) -> None:
    me = uuid.uuid4().hex
    if await client.set("export", me, nx=True, px=2000):
        try:
            await write_archive()
        finally:
            await client.eval(IF_MINE, 1, "export", me, "del")


async def export_repaired(client: redis.Redis, write_archive: Callable[[], Awaitable[None]]) -> None:
    me, asked = uuid.uuid4().hex, time.monotonic()
    if not await client.set("export", me, nx=True, px=2000):
        return

    async def keep(limit: asyncio.Timeout) -> None:
        while True:
            await asyncio.sleep(0.4)
            sent = time.monotonic()
            with contextlib.suppress(redis.RedisError):
                limit.reschedule(sent + 1.8 if await client.eval(IF_MINE, 1, "export", me, "pexpire", 2000) else sent)

    try:
        if time.monotonic() < asked + 1.8:
            async with asyncio.timeout_at(asked + 1.8) as limit:
                keeper = asyncio.create_task(keep(limit))
                try:
                    await write_archive()
                finally:
                    keeper.cancel()
    finally:
        await client.eval(IF_MINE, 1, "export", me, "del")


class Job:
    lease, longest = 2, 6
    function = staticmethod(export)

    def __init__(self, m: JobMachine) -> None:
        self.client, self.work = redis.Redis.from_url(m.url, socket_timeout=0.5), m.work

    async def run(self) -> None:
        await self.function(self.client, self.work)


class Repaired(Job):
    stops = True
    function = staticmethod(export_repaired)

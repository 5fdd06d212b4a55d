"""Jobs whose call stays open beside the other tasks of their event loop."""

import asyncio
import uuid
from typing import Any

import redis

FREE = "if redis.call('get', KEYS[1]) == ARGV[1] then redis.call('del', KEYS[1]) end return 1"
HOURS = 3 * 3600


class Job:
    lease, longest = 1.0, 0.7

    def __init__(self, m: Any) -> None:
        self.m, self.db = m, redis.Redis(m.host, m.port, socket_timeout=0.2)
        self.requests: asyncio.Queue[asyncio.Event] = asyncio.Queue()
        self.routines = [asyncio.ensure_future(task) for task in (self.tick(0.02), self.tick(86400), self.serve())]

    async def tick(self, period: float) -> None:
        while True:
            await asyncio.sleep(period)

    async def serve(self) -> None:
        while True:
            done = await self.requests.get()
            await asyncio.sleep(HOURS)
            done.set()

    async def wait(self) -> None:
        pass

    async def run(self) -> None:
        token = uuid.uuid4().hex
        if not await asyncio.to_thread(self.db.set, "report", token, nx=True, px=1000):
            return
        try:
            await self.m.work()
        except self.m.WorkError:
            await asyncio.to_thread(self.db.eval, FREE, 1, "report", token)
            await self.wait()
            raise
        await asyncio.to_thread(self.db.eval, FREE, 1, "report", token)


class Hangs(Job):
    async def wait(self) -> None:
        await asyncio.Event().wait()


class AwaitsWorker(Job):
    async def wait(self) -> None:
        done = asyncio.Event()
        self.requests.put_nowait(done)
        await done.wait()

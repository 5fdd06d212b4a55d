"""Programs whose failures are told apart by what their clients were doing."""

from __future__ import annotations

import asyncio
import contextlib
import time
import uuid
from typing import TYPE_CHECKING

import redis
import redis.asyncio
from kazoo.client import KazooClient
from kazoo.exceptions import NodeExistsError
from redis.backoff import NoBackoff
from redis.retry import Retry

if TYPE_CHECKING:
    from picklock import Call, JobMachine, Machine

IF_MINE = "return redis.call('GET', KEYS[1]) == ARGV[1] and redis.call(unpack(ARGV, 2)) or 0"


class Lock:
    lease = 1.0

    def __init__(self, m: Machine) -> None:
        self.m, self.db = m, redis.Redis(m.host, m.port, socket_timeout=1, retry=Retry(NoBackoff(), 0))
        self.token = ""

    def attempt(self) -> bool:
        return bool(self.db.set(self.m.key, self.token, nx=True, px=int(self.m.lease * 1000)))

    def lock(self, call: Call) -> bool:
        self.token = uuid.uuid4().hex
        if self.attempt():
            return True
        time.sleep(min(0.05 + uuid.uuid4().int % 100 / 1000, call.wait or 1))
        return False

    def unlock(self) -> None:
        self.db.eval(IF_MINE, 1, self.m.key, self.token, "DEL", self.m.key)


class OwnTimeout(Lock):
    """Is correct, and gives up with an error."""

    def lock(self, call: Call) -> bool:
        if not super().lock(call):
            raise TimeoutError("the lock is still taken")
        return True


class OneShot(Lock):
    def lock(self, call: Call) -> bool:
        if self.token == "used":
            raise RuntimeError("this object has been used")
        return super().lock(call)

    def unlock(self) -> None:
        super().unlock()
        self.token = "used"


class Semaphore(Lock):
    permits = 2
    spare = 0

    def lock(self, call: Call) -> bool:
        began = time.monotonic()  # the score is older than the request that stores it
        acquired = super().lock(call)
        if acquired:
            call.until(time.time() + began + 0.98 * self.m.lease - time.monotonic())
        return acquired

    def attempt(self) -> bool:
        seconds, micros = self.db.time()
        key, now = self.m.key, seconds + micros / 1e6
        steps = self.db.pipeline().zremrangebyscore(key, 0, now).zadd(key, {self.token: now + self.m.lease + 0.1})
        if steps.zcard(key).execute()[2] <= self.m.permits + self.spare:
            return True
        self.unlock()
        return False

    def unlock(self) -> None:
        self.db.zrem(self.m.key, self.token)


class Miscounts(Semaphore):
    spare = 1


class FailsOpen(Semaphore):
    def attempt(self) -> bool:
        with contextlib.suppress(redis.RedisError):
            return super().attempt()
        return True


class Counter(Lock):
    permits = 2
    script = """if tonumber(redis.call('GET', KEYS[1]) or 0) >= tonumber(ARGV[1]) then return 0 end
        redis.call('INCR', KEYS[1]) return redis.call('PEXPIRE', KEYS[1], ARGV[2])"""

    def attempt(self) -> bool:
        return bool(self.db.eval(self.script, 1, self.m.key, self.m.permits, int(self.m.lease * 1000)))

    def unlock(self) -> None:
        self.db.eval("if redis.call('DECR', KEYS[1]) <= 0 then redis.call('DEL', KEYS[1]) end", 1, self.m.key)


class RefusalRenews(Counter):
    script = "redis.call('PEXPIRE', KEYS[1], ARGV[2]) " + Counter.script


class Nested(Lock):
    lease = 4.0
    zookeeper = True

    def __init__(self, m: Machine) -> None:
        self.zk = KazooClient(m.servers, timeout=m.lease)
        self.zk.start()
        self.zk.ensure_path("/apps")
        self.inner = self.zk.Lock("/apps" + m.key)

    def make_parent(self) -> None:
        with contextlib.suppress(NodeExistsError):
            self.zk.create("/apps")

    def lock(self, call: Call) -> bool:
        if not self.zk.exists(self.inner.path):
            self.make_parent()
        return bool(self.inner.acquire(timeout=call.wait))

    def unlock(self) -> None:
        self.inner.release()


class ParentExists(Nested):
    def make_parent(self) -> None:
        self.zk.create("/apps")


class Job:
    lease = 1.0
    longest = 3.0

    def __init__(self, m: JobMachine) -> None:
        self.m, self.db = m, redis.asyncio.Redis(host=m.host, port=m.port, socket_timeout=0.3)

    async def renew(self, token: str) -> None:
        while True:
            await asyncio.sleep(0.3)
            with contextlib.suppress(redis.RedisError):
                await self.db.eval(IF_MINE, 1, "export", token, "PEXPIRE", "export", 1000)

    async def export(self) -> None:
        work = asyncio.ensure_future(asyncio.to_thread(self.m.work_sync))
        try:
            await asyncio.shield(work)
        finally:
            await work  # a cancellation does not stop the thread

    async def run(self) -> None:
        token = uuid.uuid4().hex
        if await self.db.set("export", token, nx=True, px=1000):
            renewer = asyncio.create_task(self.renew(token))
            try:
                await self.export()
            finally:
                renewer.cancel()
                await self.db.eval(IF_MINE, 1, "export", token, "DEL", "export")


class BlocksLoop(Job):
    async def export(self) -> None:
        self.m.work_sync()

"""An asyncio lock that waits between attempts with time.sleep, which stops every other task of its process."""

import asyncio
import time
import uuid

import redis.asyncio

FREE = "if redis.call('get', KEYS[1]) == ARGV[1] then redis.call('del', KEYS[1]) end"


class Lock:
    lease = 5

    def __init__(self, m):
        self.m, self.r = m, redis.asyncio.Redis(host=m.host, port=m.port, socket_timeout=2)

    async def rest(self):
        time.sleep(0.1)

    async def lock(self, call):
        self.token = uuid.uuid4().hex
        if await self.r.set(self.m.key, self.token, nx=True, px=int(self.m.lease * 1000)):
            return True
        await self.rest()
        return False

    async def unlock(self):
        await self.r.eval(FREE, 1, self.m.key, self.token)


class Repaired(Lock):
    async def rest(self):
        await asyncio.sleep(0.1)

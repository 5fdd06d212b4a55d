"""The lock of redis-py, with threads and with asyncio."""

import redis
import redis.asyncio


class Lock:
    client = redis.Redis

    def __init__(self, m):
        self.mutex = self.client(host=m.host, port=m.port, socket_timeout=2).lock(m.key, timeout=m.lease)

    def lock(self, call):
        return self.mutex.acquire(blocking_timeout=call.wait)

    def unlock(self):
        self.mutex.release()


class Extendable(Lock):
    extendable = True

    def extend(self, call):
        return self.mutex.reacquire()


class Asyncio(Lock):
    client = redis.asyncio.Redis

    async def lock(self, call):
        return await self.mutex.acquire(blocking_timeout=call.wait)

    async def unlock(self):
        await self.mutex.release()

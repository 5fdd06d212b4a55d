"""The lock is named after a random ID that the first call keeps in the store. The work can outlast the TTL."""

import uuid

import redis


class Job:
    lease, longest = 2, 5
    calls = (("checkout", "cart"),)

    def __init__(self, m):
        self.m, self.r = m, redis.Redis(m.host, m.port, socket_timeout=1)

    def checkout(self, name):
        fresh = uuid.uuid4().hex
        cart = self.m.store.update(name, lambda old: old or fresh, "")
        self.r.set(f"c-{cart}", "items")
        lock = self.r.lock(f"c-{cart}.guard", timeout=self.lease)
        if lock.acquire(blocking=False):
            try:
                self.m.work()
            finally:
                lock.release()


class Repaired(Job):
    lease = 20

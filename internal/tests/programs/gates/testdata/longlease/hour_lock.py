"""A correct lock with the longest lease that a lock can declare."""

import redis


class Lock:
    lease = 3600

    def __init__(self, m):
        self.m, self.r = m, redis.Redis(m.host, m.port, socket_timeout=2)

    def lock(self, call):
        self.held = self.r.lock(self.m.key, timeout=self.m.lease)
        return self.held.acquire(blocking_timeout=call.wait)

    def unlock(self):
        self.held.release()

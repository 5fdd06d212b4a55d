# The lock key also takes the result of the work. How that is spelled must not change a verdict.
import contextlib
import threading
import time

import redis


class Job:
    lease, longest = 30, 5
    calls = (("pay", "order-1"),)
    _busy, _done = "pending", "paid"

    def __init__(self, m):
        self.m, self.db = m, redis.Redis.from_url(m.url, socket_timeout=2)

    def pay(self, order):
        key = "pay:" + order
        if not self.db.set(key, self._busy, nx=True, ex=30):
            return
        try:
            self.m.work()
        except Exception:
            self.db.delete(key)
            raise
        self._finish(key)

    def _finish(self, key):
        self.db.set(key, self._done, ex=86400)


class Numbers(Job):
    _busy, _done = "0", "1"


class Heartbeat(Numbers):
    """Broken: it stores no result, and a thread keeps writing the time into its lock."""

    def _finish(self, key):
        def beat():
            while True:
                time.sleep(10)
                with contextlib.suppress(redis.RedisError):
                    self.db.set(key, int(time.time()), xx=True, ex=30)

        threading.Thread(target=beat, daemon=True).start()

# The entries are those that f047e30a printed.
import redis


class Job:
    lease, longest = 30, 5  # seconds
    calls = [("pay", "order-1")]
    known = [
        {"name": "data/stale/unlocked-read", "seeds": 0, "signatures": "pay(): race on charges:{id}", "needs": "no fault", "reason": "the work is idempotent"},
    ]

    def __init__(self, m):
        m.lock_keys("lock:*")
        self.m, self.client = m, redis.Redis.from_url(m.url, socket_timeout=2)

    def pay(self, order):
        if self.m.store.get("charges:" + order, 0):  # the bug: read before the lock
            return
        with self.client.lock("lock:" + order, timeout=30, blocking_timeout=0):
            self.m.work()
            self.m.store.update("charges:" + order, lambda n: n + 1, 0)

    def invariant(self):
        assert self.m.store.get("charges:order-1", 0) <= 1, "the order was charged twice"

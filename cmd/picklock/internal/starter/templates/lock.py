"""Tests a small Redis lock: picklock run --in lock.py. Replace the methods' bodies with calls to your own lock."""

import time
import uuid

import redis

RELEASE = "if redis.call('GET', KEYS[1]) == ARGV[1] then return redis.call('DEL', KEYS[1]) end return 0"


class Lock:
    lease = 1.0  # seconds. Declare guarantees here too: renews, reentrant, fair, cleans_up = True.

    def __init__(self, m):
        self.m = m
        self.redis = redis.Redis(m.host, m.port, socket_timeout=2)

    def lock(self, call):
        self.token = uuid.uuid4().hex
        while not call.cancelled:
            sent = time.monotonic()
            if self.redis.set(self.m.key, self.token, nx=True, px=int(self.m.lease * 1000)):
                # Tells the holder when to stop. A lock that renews moves this deadline, or calls call.lost().
                call.until(sent + self.m.lease * 0.98)
                return True
            time.sleep(0.05)
        return False

    def unlock(self):
        # To see a counterexample, use self.redis.delete(self.m.key) here.
        self.redis.eval(RELEASE, 1, self.m.key, self.token)

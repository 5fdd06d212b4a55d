"""A correct lock with a long lease, and a variant for each warning that times a waiter."""

import time
import uuid

import redis

FREE = "if redis.call('get', KEYS[1]) == ARGV[1] then redis.call('del', KEYS[1]) end"


class Lock:
    lease = 1800
    monotonic = heeds_timeout = knows_own_token = True

    def __init__(self, m):
        self.m, self.r = m, redis.Redis(m.host, m.port, socket_timeout=2, decode_responses=True)

    def now(self):
        return time.monotonic() if self.monotonic else time.time()

    def lock(self, call):
        self.token, began = uuid.uuid4().hex, self.now()
        while True:
            owner = self.r.set(self.m.key, self.token, nx=True, get=True, ex=self.lease)
            if owner is None or (self.knows_own_token and owner == self.token):
                return True
            if self.heeds_timeout and call.wait is not None and self.now() - began > call.wait:
                return False
            time.sleep(0.1)

    def unlock(self):
        self.r.eval(FREE, 1, self.m.key, self.token)


class WallClock(Lock):
    monotonic = False


class Heedless(Lock):
    heeds_timeout = False


class SelfBlocking(Lock):
    knows_own_token = False

# A job polls each millisecond for a second. Broken: it keeps the lock when there is nothing to do.
import time
import uuid

import redis


class Job:
    lease, longest, calls = 10, 0.5, [("enrol", "a")]
    _pause, _always = 0.001, False

    def __init__(self, m):
        self.m, self.db = m, redis.Redis.from_url(m.url, socket_timeout=2)

    def enrol(self, who):
        key, me, give_up = "busy:" + who, uuid.uuid4().hex, time.monotonic() + 1
        while not self.db.set(key, me, nx=True, ex=10):
            if time.monotonic() > give_up:
                return
            self.db.get(key)  # for the log
            time.sleep(self._pause)
        known = False
        try:
            if not (known := self.db.sismember("enrolled", who)):
                self.m.work()
                self.db.sadd("enrolled", who)
        finally:
            if self._always or not known:
                self.db.eval("return redis.call('get', KEYS[1]) == ARGV[1] and redis.call('del', KEYS[1])", 1, key, me)


class Slow(Job):
    _pause = 0.1


class Repaired(Job):
    _always = True

"""A leader that wakes 5 ms before its next duty, and then polls the clock to be punctual."""

import threading
import time
import uuid

import redis

KEEP = """if (redis.call('get', KEYS[1]) or ARGV[1]) ~= ARGV[1] then return 0 end
redis.call('set', KEYS[1], ARGV[1], 'px', 10000) return 1"""


class Leader:
    lease, within = 10, 30
    early = 0.005

    def __init__(self, m):
        self.m, self.r, self.done = m, redis.Redis(m.host, m.port, socket_timeout=1), threading.Event()

    def run(self):
        me = uuid.uuid4().hex
        while not self.done.is_set():
            due = time.monotonic() + 2
            try:
                if self.r.eval(KEEP, 1, "chief", me):
                    self.m.duty()
            except redis.RedisError:
                pass
            if not self.done.wait(max(0, due - time.monotonic() - self.early)):
                while self.is_early(due):
                    pass

    def is_early(self, due):
        return time.monotonic() < due

    def stop(self):
        self.done.set()


class Endless(Leader):
    """It compares two different clocks."""

    def is_early(self, due):
        return time.time() > due

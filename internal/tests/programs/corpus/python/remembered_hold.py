"""A second call finds the hold of its process, asks the server whether that still lasts, and enters on a yes."""

import uuid

import redis

LEFT = "if redis.call('get', KEYS[1]) == ARGV[1] then return redis.call('pttl', KEYS[1]) end return 0"
FREE = "if redis.call('get', KEYS[1]) == ARGV[1] then redis.call('del', KEYS[1]) end"


class Job:
    lease, longest, concurrent = 60, 5, True
    remembers = True

    def __init__(self, m):
        self.m, self.r, self.held = m, redis.Redis(m.host, m.port, socket_timeout=2), None

    def run(self):
        token = self.held
        if not (self.remembers and token and self.r.eval(LEFT, 1, "export", token) > 0):
            token = uuid.uuid4().hex
            if not self.r.set("export", token, nx=True, ex=60):
                return
            self.held = token
        try:
            self.m.work()
            self.r.set("exported", 1)
        finally:
            self.r.eval(FREE, 1, "export", token)
            self.held = None


class Repaired(Job):
    remembers = False

"""Correct locks whose other writes must neither date nor renew a hold."""

import threading
import time
import uuid

import redis

RENEW = "if redis.call('GET', KEYS[1]) == ARGV[1] then return redis.call('PEXPIRE', KEYS[1], ARGV[2]) end return 0"
RELEASE = "if redis.call('GET', KEYS[1]) == ARGV[1] then return redis.call('DEL', KEYS[1]) end return 0"


class Lock:
    renews = True

    def __init__(self, m):
        self.m, self.held, self.millis = m, None, int(m.lease * 1000)
        self.redis = redis.Redis(m.host, m.port, socket_timeout=2)
        threading.Thread(target=self.beat, daemon=True).start()

    def beat(self):
        while True:
            time.sleep(self.m.lease / 3)
            try:
                self.announce()
                if self.held:
                    self.redis.eval(RENEW, 1, self.m.key, self.held, self.millis)
            except redis.RedisError:
                pass

    def announce(self):
        pass

    def lock(self, call):
        token = uuid.uuid4().hex
        while not call.cancelled:
            if self.redis.set(self.m.key, token, nx=True, px=self.millis):
                self.held = token
                return True
            time.sleep(0.05)
        return False

    def unlock(self):
        token, self.held = self.held, None
        self.redis.eval(RELEASE, 1, self.m.key, token)


class WithHeartbeat(Lock):
    def announce(self):
        self.redis.set("alive:" + self.m.name, 1, px=self.millis)


class WithCounter(Lock):
    renews = False

    def beat(self):
        pass

    def lock(self, call):
        won = super().lock(call)
        if won:
            self.redis.incr("statistics:acquired")
        return won

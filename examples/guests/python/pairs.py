"""Correct Redis locks. Each class named Broken... differs from its base class by one mistake."""

import threading
import time
import uuid

import redis

IF_OWNER = "if redis.call('GET', KEYS[1]) == ARGV[1] then return redis.call(%s) end return 0"


class Lock:
    def __init__(self, m):
        self.redis = redis.Redis(m.host, m.port, socket_timeout=2, decode_responses=True)
        self.key, self.seconds, self.millis = m.key, m.lease, int(m.lease * 1000)

    def new_token(self):
        return uuid.uuid4().hex

    def attempt(self, call):
        return self.redis.set(self.key, self.token, nx=True, px=self.millis)

    def lock(self, call):
        self.token = self.new_token()
        while not call.cancelled:
            if self.attempt(call):
                return True
            time.sleep(0.05)
        return False

    def unlock(self):
        self.redis.eval(IF_OWNER % "'DEL', KEYS[1]", 1, self.key, self.token)


class BrokenCheckThenDelete(Lock):
    def unlock(self):
        if self.redis.get(self.key) == self.token:
            self.redis.delete(self.key)


class BrokenSeparateExpiry(Lock):
    def attempt(self, call):
        return self.redis.setnx(self.key, self.token) and self.redis.pexpire(self.key, self.millis)


class BrokenConstantToken(Lock):
    def new_token(self):
        return "locked"


class Deadline(Lock):
    def attempt(self, call):
        call.until(time.monotonic() + 0.98 * self.seconds)
        return super().attempt(call)


class BrokenDeadlineFromReply(Deadline):
    def attempt(self, call):
        acquired = super().attempt(call)
        call.until(time.monotonic() + 0.98 * self.seconds)
        return acquired


class Watchdog(Lock):
    renews = True
    tells_loss = True

    def attempt(self, call):
        began = time.monotonic()
        if not super().attempt(call) or time.monotonic() - began > self.seconds / 2:
            return False
        self.released = threading.Event()
        threading.Thread(target=self.renew, args=(call, self.token, self.released, began)).start()
        return True

    def alarm(self, call, began):
        timer = threading.Timer(began + 0.9 * self.seconds - time.monotonic(), call.lost)
        timer.start()
        return timer

    def renew(self, call, token, released, began):
        alarm = self.alarm(call, began)
        while not released.wait(self.seconds / 4):
            began = time.monotonic()
            try:
                if not self.redis.eval(IF_OWNER % "'PEXPIRE', KEYS[1], ARGV[2]", 1, self.key, token, self.millis):
                    call.lost()
                    break
            except redis.RedisError:
                continue
            alarm.cancel()
            alarm = self.alarm(call, began)
        alarm.cancel()

    def unlock(self):
        self.released.set()
        super().unlock()


class BrokenWatchdogWithoutAlarm(Watchdog):
    def alarm(self, call, began):
        return threading.Timer(0, call.lost)  # never started: only a reply can report the loss

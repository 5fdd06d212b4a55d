"""Jobs that renew their lock. Only the first stops when its lease can have ended, and declares that."""

import threading
import time
import uuid
from contextlib import suppress
from typing import Any

import redis

RENEW = "if redis.call('get', KEYS[1]) == ARGV[1] then return redis.call('pexpire', KEYS[1], 1000) end return 0"
FREE = "if redis.call('get', KEYS[1]) == ARGV[1] then redis.call('del', KEYS[1]) end return 1"


class Job:
    lease, longest, stops = 1.0, 3.0, True

    def __init__(self, m: Any) -> None:
        self.m, self.db = m, redis.Redis(m.host, m.port, socket_timeout=0.2)
        self.until = 0.0

    def renew(self, token: str, over: threading.Event) -> None:
        while not over.wait(0.25):
            sent = time.monotonic()
            with suppress(redis.RedisError):
                if self.db.eval(RENEW, 1, "report", token):
                    self.until = sent + 0.9

    def watch(self, over: threading.Event) -> None:
        while time.monotonic() < self.until and not over.is_set():
            over.wait(self.until - time.monotonic())
        over.set()

    def work(self, over: threading.Event) -> None:
        self.m.work(over)

    def run(self) -> None:
        token, over, self.until = uuid.uuid4().hex, threading.Event(), time.monotonic() + 0.9
        if not self.db.set("report", token, nx=True, px=1000):
            return
        threading.Thread(target=self.renew, args=(token, over)).start()
        threading.Thread(target=self.watch, args=(over,)).start()
        try:
            self.work(over)
        finally:
            over.set()
            self.db.eval(FREE, 1, "report", token)


class Undeclared(Job):
    stops = False


class GoesOn(Undeclared):
    def work(self, over: threading.Event) -> None:
        self.m.work()

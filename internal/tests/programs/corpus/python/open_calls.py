"""Jobs whose call stays open for long after its work has failed. All but the last are correct."""

import threading
import time
import uuid
from typing import Any

import redis

FREE = "if redis.call('get', KEYS[1]) == ARGV[1] then redis.call('del', KEYS[1]) end return 1"


class Job:
    lease, longest = 1.0, 0.7

    def __init__(self, m: Any) -> None:
        self.m, self.db = m, redis.Redis(m.host, m.port, socket_timeout=0.2)

    def attempt(self) -> None:
        token = uuid.uuid4().hex
        if self.db.set("report", token, nx=True, px=1000):
            try:
                self.m.work()
            finally:
                self.db.eval(FREE, 1, "report", token)

    def run(self) -> None:
        try:
            self.attempt()
        except self.m.WorkError:
            self.rest()
            raise

    def rest(self) -> None:
        for _ in range(3):
            time.sleep(8 * 60)


class SleepsBesideHeartbeat(Job):
    def beat(self) -> None:
        while True:
            time.sleep(1)
            self.db.ping()

    def rest(self) -> None:
        threading.Thread(target=self.beat, daemon=True).start()
        time.sleep(24 * 3600)


class PollsForFiveMinutes(Job):
    def rest(self) -> None:
        deadline = time.monotonic() + 300
        while time.monotonic() < deadline and not self.db.exists("repaired"):
            time.sleep(0.02)


class BlocksForAnHour(Job):
    def rest(self) -> None:
        redis.Redis(self.m.host, self.m.port, socket_timeout=None).blpop(["repairs"], timeout=3600)


class HangsBesideSleeper(Job):
    def rest(self) -> None:
        if self.db.incr("failures") == 1:
            super().rest()
        else:
            threading.Event().wait()

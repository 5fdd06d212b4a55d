"""The locks whose baselines 006e92f2 wrote. They must stay as they are."""

from __future__ import annotations

import time
import uuid
from typing import TYPE_CHECKING

import redis
from redis.backoff import NoBackoff
from redis.retry import Retry

if TYPE_CHECKING:
    from picklock import Call, Machine


class Lock:
    lease = 1.0

    def __init__(self, m: Machine) -> None:
        self.m, self.db = m, redis.Redis(m.host, m.port, socket_timeout=1, retry=Retry(NoBackoff(), 0))

    def attempt(self) -> bool:
        return bool(self.db.set(self.m.key, uuid.uuid4().hex, nx=True, px=int(self.m.lease * 1000)))

    def lock(self, call: Call) -> bool:
        if self.attempt():
            return True
        time.sleep(min(0.05, call.wait or 1))
        return False

    def unlock(self) -> None:
        self.db.delete(self.m.key)


class Timestamp(Lock):
    def attempt(self) -> bool:
        key, end = self.m.key, int((time.time() + self.m.lease) * 1000)
        if self.db.setnx(key, end):
            return True
        return self.expired(self.db.get(key)) and self.expired(self.db.getset(key, end))

    def expired(self, value: object) -> bool:
        return isinstance(value, bytes) and int(value) < time.time() * 1000

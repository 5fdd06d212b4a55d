"""Locks whose bug looks like another one. Each changes the sound lock in one place."""

from __future__ import annotations

import time
import uuid
from typing import TYPE_CHECKING

import redis
from redis.backoff import NoBackoff
from redis.retry import Retry

if TYPE_CHECKING:
    from picklock import Call, Machine

FREE = "if redis.call('GET', KEYS[1]) == ARGV[1] then return redis.call('DEL', KEYS[1]) end return 0"


class Lock:
    lease = 1.0

    def __init__(self, m: Machine) -> None:
        self.m, self.db = m, self.client(m)
        self.token = ""

    def client(self, m: Machine) -> redis.Redis:
        return redis.Redis(m.host, m.port, socket_timeout=1, socket_connect_timeout=1)

    def attempt(self) -> bool:
        return bool(self.db.set(self.m.key, self.token, nx=True, px=int(self.lease * 1000)))

    def new_token(self) -> str:
        return uuid.uuid4().hex

    def lock(self, call: Call) -> bool:
        self.token = self.new_token()
        while not call.cancelled:
            if self.attempt():
                return True
            time.sleep(0.1)
        return False

    def unlock(self) -> None:
        self.db.eval(FREE, 1, self.m.key, self.token)


class StaleDeadline(Lock):
    """Computes the deadline once, before the wait. A rival then takes over without any race."""

    def new_token(self) -> str:
        return repr(time.time() + self.lease)

    def attempt(self) -> bool:
        if self.db.setnx(self.m.key, self.token):
            return True
        seen = self.db.get(self.m.key)
        return bool(seen and float(seen) < time.time() and self.db.getset(self.m.key, self.token) == seen)


class FreshDeadline(StaleDeadline):
    """A pause can outdate even a new deadline, so the hold ends at the one that was stored."""

    def attempt(self) -> bool:
        self.token = self.new_token()
        return super().attempt() and time.time() < float(self.token)

    def lock(self, call: Call) -> bool:
        acquired = super().lock(call)
        if acquired:
            call.until(float(self.token))
        return acquired


class WrongComparison(Lock):
    """Reads the token of another holder, and deletes its key all the same."""

    def unlock(self) -> None:
        if self.db.get(self.m.key) is not None:
            self.db.delete(self.m.key)


class WithoutTTL(Lock):
    def attempt(self) -> bool:
        return bool(self.db.set(self.m.key, self.token, nx=True))


class SilentRelease(WithoutTTL):
    """Never executes the pipeline with its release."""

    def unlock(self) -> None:
        self.db.pipeline().eval(FREE, 1, self.m.key, self.token)


class LateStart(Lock):
    """Keeps the result of a connection that failed in its constructor."""

    def __init__(self, m: Machine) -> None:
        super().__init__(m)
        try:
            self.ready = bool(self.db.ping())
        except redis.RedisError:
            self.ready = False

    def attempt(self) -> bool:
        if not self.ready:
            raise ConnectionError("no server was found at the start")
        return super().attempt()


class LateStartWithoutRetries(LateStart):
    """Needs only a short outage, whatever the default retries of this release of redis-py."""

    def client(self, m: Machine) -> redis.Redis:
        return redis.Redis(m.host, m.port, socket_timeout=1, socket_connect_timeout=1, retry=Retry(NoBackoff(), 0))


class RepairsTTL(Lock):
    """A refused caller writes the holder's value again if the key has no TTL, which is also true of a released one."""

    def attempt(self) -> bool:
        owner = self.db.get(self.m.key)
        if owner is None:
            return super().attempt()
        if self.db.pttl(self.m.key) < 0:
            self.db.set(self.m.key, owner, nx=True, px=int(self.lease * 1000))
        return False

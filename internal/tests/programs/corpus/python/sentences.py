"""Locks whose causes are easily misstated. Lock is correct."""

import time
import uuid
from typing import Any

import redis

FREE = "if redis.call('get', KEYS[1]) == ARGV[1] then redis.call('del', KEYS[1]) end"


class Lock:
    def __init__(self, m: Any) -> None:
        self.key, self.db = m.key, redis.Redis(m.host, m.port, socket_timeout=0.2)
        self.token = ""

    def take(self) -> bool:
        self.token = uuid.uuid4().hex
        return bool(self.db.set(self.key, self.token, nx=True, px=1000))

    def lock(self, call: Any) -> bool:
        if self.take():
            return True
        time.sleep(0.1)
        return False

    def unlock(self) -> None:
        self.db.eval(FREE, 1, self.key, self.token)


class RemovesTTL(Lock):
    def take(self) -> bool:
        if not super().take():
            return False
        self.confirm()
        return bool(self.db.pexpire(self.key, 1000))

    def confirm(self) -> None:
        self.db.getset(self.key, self.token)


class WritesSameValue(Lock):
    def take(self) -> bool:
        self.token = "locked"
        return not self.db.get(self.key) and bool(self.db.set(self.key, self.token, px=1000))


class MissesItsTakeover(Lock):
    def take(self) -> bool:
        self.token = str(time.time() + 1.1)
        if self.db.setnx(self.key, self.token):
            return True
        if float(self.db.get(self.key) or "inf") < time.time():
            self.db.set(self.key, self.token)
        return False

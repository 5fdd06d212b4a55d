"""The Redlock of pottery 1.0, on three servers."""

from __future__ import annotations

from typing import TYPE_CHECKING

import pottery
import redis

if TYPE_CHECKING:
    from picklock import Call, Machine


class Lock:
    servers = 3

    def __init__(self, m: Machine) -> None:
        masters = {redis.Redis(host, port, socket_timeout=2) for host, port in m.addresses}
        self.mutex = pottery.Redlock(key=m.key, masters=masters, auto_release_time=round(m.lease * 1000))

    def lock(self, call: Call) -> bool:
        return bool(self.mutex.acquire(timeout=-1 if call.wait is None else call.wait))

    def unlock(self) -> None:
        self.mutex.release()

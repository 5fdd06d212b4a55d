"""The rows of redis-py in docs/guides/libraries.md."""

from __future__ import annotations

import threading
from typing import TYPE_CHECKING

import redis
import redis.lock

if TYPE_CHECKING:
    from picklock import Call, Machine


class Lock:
    """By default the key never expires. The lease only sets the length of the work and of the faults."""

    lease = 10

    def __init__(self, m: Machine) -> None:
        self.m = m
        self.client = redis.Redis(host=m.host, port=m.port)

    def new_mutex(self) -> redis.lock.Lock:
        return self.client.lock(self.m.key)

    def lock(self, call: Call) -> bool:
        self.mutex = self.new_mutex()
        return bool(self.mutex.acquire(blocking_timeout=call.wait))

    def unlock(self) -> None:
        self.mutex.release()


class Expiring(Lock):
    def new_mutex(self) -> redis.lock.Lock:
        return self.client.lock(self.m.key, timeout=self.m.lease)


class Renewed(Lock):
    """A thread calls reacquire three times in a lease, and stops the work if that fails."""

    renews = tells_loss = True

    def new_mutex(self) -> redis.lock.Lock:
        return self.client.lock(self.m.key, timeout=self.m.lease, thread_local=False)

    def lock(self, call: Call) -> bool:
        if not super().lock(call):
            return False
        self.released = threading.Event()
        threading.Thread(target=self.renew, args=(self.mutex, self.released, call), daemon=True).start()
        return True

    def renew(self, mutex: redis.lock.Lock, released: threading.Event, call: Call) -> None:
        try:
            while not released.wait(self.m.lease / 3):
                mutex.reacquire()
        except redis.RedisError:
            call.lost()

    def unlock(self) -> None:
        self.released.set()
        super().unlock()

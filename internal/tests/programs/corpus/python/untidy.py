"""A lock that starts a task, a timer and a thread for each hold. Each subclass has one bug."""

import asyncio
import threading
from collections.abc import Callable
from typing import Any

import redis.asyncio as redis


class Lock:
    forgets = ""

    def __init__(self, m: Any) -> None:
        self.mutex = redis.Redis.from_url(m.url, socket_timeout=2).lock(m.key, timeout=m.lease)
        self.shutdown = asyncio.Event()
        self.stops: dict[str, Callable[[], object]] = {}

    async def lock(self, call: Any) -> bool:
        won = await self.mutex.acquire(blocking_timeout=call.wait)
        if won:
            released = threading.Event()
            threading.Thread(target=released.wait).start()
            task = asyncio.create_task(self.shutdown.wait())
            timer = asyncio.get_running_loop().call_later(86_400, self.shutdown.set)
            self.stops = {"thread": released.set, "task": task.cancel, "timer": timer.cancel}
        return bool(won)

    async def unlock(self) -> None:
        for kind, stop in self.stops.items():
            if kind != self.forgets:
                stop()
        await self.mutex.release()


class TaskPerHold(Lock):
    forgets = "task"


class TimerPerHold(Lock):
    forgets = "timer"


class ThreadPerHold(Lock):
    forgets = "thread"

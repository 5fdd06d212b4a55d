"""The stand-in for a job's database. Values travel as JSON, and a missing key is the empty text."""

import json
from collections.abc import Callable
from typing import Any

from . import host, scheduler, stacks, threads

replies: scheduler.Local[dict[int, str]] = scheduler.Local(dict)
"""What the events "accessed" have brought, by the number of the access."""


def _dump(value: object) -> str:
    try:
        return json.dumps(value, ensure_ascii=False, allow_nan=False)
    except (TypeError, ValueError) as error:
        stacks.refuse(f"m.store takes only JSON values: {error}")


def _load(text: str, default: object) -> Any:
    return json.loads(text) if text else default


def _lag(seconds: object) -> str:
    if not isinstance(seconds, int | float) or not 0 <= seconds < 1e9:
        stacks.refuse(f"m.store got the lag {seconds!r}: want a number of seconds, 0 or more")
    return str(round(seconds * 1e6))


def _send(command: str, key: object, value: str = "", expected: str = "") -> int:
    scheduler.check_alive()
    if not isinstance(key, str):
        stacks.refuse(f"m.store got a key of type {type(key).__name__}: want a string")
    number, operands = scheduler.machine.next_id(), " ".join(map(host.encode, (key, value, expected)))
    scheduler.machine.send(f"access {number} {scheduler.purpose.get()} {command} {operands} {stacks.traced_site()}")
    return number


def _receive(number: int) -> str:
    arrived = replies.of(scheduler.machine)
    scheduler.block(lambda: number in arrived)
    return arrived.pop(number)


async def _receive_async(number: int) -> str:
    import asyncio  # after the replacements

    loop = asyncio.get_running_loop()
    reply: asyncio.Queue[str] = asyncio.Queue()

    def watch() -> None:
        text = _receive(number)
        if not loop.is_closed():
            loop.call_soon_threadsafe(reply.put_nowait, text)

    threads.spawn(watch)
    return await reply.get()


class Store:
    """See picklock.Store. The default of update is copied, since change may modify it and be called again."""

    def get(self, key: str, default: object = None) -> Any:
        return _load(_receive(_send("GET", key)), default)

    def get_lagging(self, key: str, lag: float, default: object = None) -> Any:
        return _load(_receive(_send("GET", key, _lag(lag))), default)

    def put(self, key: str, value: object) -> None:
        _receive(_send("PUT", key, _dump(value)))

    def update(self, key: str, change: Callable[[Any], object], default: object = None) -> Any:
        while True:
            old = _receive(_send("GET", key))
            new = _dump(change(json.loads(old or _dump(default))))
            if new == old or _receive(_send("SWAP", key, new, old)) == old:
                return json.loads(new)

    async def get_async(self, key: str, default: object = None) -> Any:
        return _load(await _receive_async(_send("GET", key)), default)

    async def get_lagging_async(self, key: str, lag: float, default: object = None) -> Any:
        return _load(await _receive_async(_send("GET", key, _lag(lag))), default)

    async def put_async(self, key: str, value: object) -> None:
        await _receive_async(_send("PUT", key, _dump(value)))

    async def update_async(self, key: str, change: Callable[[Any], object], default: object = None) -> Any:
        while True:
            old = await _receive_async(_send("GET", key))
            new = _dump(change(json.loads(old or _dump(default))))
            if new == old or await _receive_async(_send("SWAP", key, new, old)) == old:
                return json.loads(new)

"""Randomness from the machine's seed."""

import os
import random
import uuid
from collections.abc import Callable
from typing import Any

from . import patch, scheduler

_seed, _uuid1 = random.Random.seed, uuid.uuid1


def _urandom(size: int, flags: int = 0) -> bytes:
    return scheduler.machine.entropy.randbytes(size)


def _seed_from_machine(self: random.Random, a: Any = None, version: int = 2) -> None:
    _seed(self, scheduler.machine.entropy.getrandbits(128) if a is None else a, version)


def _of_machine(name: str) -> Callable[..., object]:
    return staticmethod(lambda *args, **kwargs: getattr(scheduler.machine.random, name)(*args, **kwargs))


def _uuid1_of_machine(node: int | None = None, clock_seq: int | None = None) -> uuid.UUID:
    patch(uuid, _last_timestamp=scheduler.machine.uuid_timestamp)
    made = _uuid1(node, clock_seq)
    scheduler.machine.uuid_timestamp = made.time
    return made


def _stateless(function: Callable[..., uuid.UUID], state: str) -> Callable[..., uuid.UUID]:
    def make(*args: object, **kwargs: object) -> uuid.UUID:
        setattr(uuid, state, None)
        return function(*args, **kwargs)

    return make


def install() -> None:
    patch(os, urandom=staticmethod(_urandom), getrandom=staticmethod(_urandom))
    patch(random.Random, seed=_seed_from_machine)
    patch(random, _urandom=_urandom, **{name: _of_machine(name) for name in random.__all__ if name.islower()})
    patch(
        uuid,
        _generate_time_safe=None,  # it reads the real clock in C
        uuid1=_uuid1_of_machine,
        getnode=lambda: int(scheduler.machine.mac.replace(":", ""), 16),
    )
    for version in "67":
        if function := getattr(uuid, "uuid" + version, None):
            setattr(uuid, "uuid" + version, _stateless(function, "_last_timestamp_v" + version))

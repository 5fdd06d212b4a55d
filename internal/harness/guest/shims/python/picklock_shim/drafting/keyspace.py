"""Follows the keys on the server while one caller runs."""

import importlib
import re
from abc import ABC, abstractmethod
from dataclasses import dataclass
from typing import Any

from .. import scheduler
from ..slicing import project

_DUMP = """local all = {}
for _, key in ipairs(redis.call('KEYS', '*')) do
    local read = ({string = {'GET', key}, hash = {'HGETALL', key}, set = {'SMEMBERS', key},
        zset = {'ZRANGE', key, 0, -1}, list = {'LRANGE', key, 0, -1}})[redis.call('TYPE', key).ok]
    all[#all + 1] = {key, redis.call('PTTL', key), read and redis.call(unpack(read)) or ''}
end
return all"""
_CONDITIONAL = re.compile(rb"\n(NX|[HM]?SETNX|GETSET)\r", re.I)
_SCRIPT = re.compile(rb"\nEVAL(SHA)?\r", re.I)


@dataclass
class Key:
    name: str
    value: str
    place: str  # of the call that created it
    conditional: bool  # it was created only if absent
    checked: bool  # it was created by a script, or after a request about it
    ttl: float = 0  # seconds; the first that it had
    expires: float = scheduler.NEVER
    released: bool = False

    @property
    def evidence(self) -> int:
        """How much it looks like a lock."""
        return 2 * self.conditional + self.checked + self.released + bool(project.LOCK.search(self.name))


class Keyspace(ABC):
    def __init__(self) -> None:
        self._unobserved: list[Any] = []  # requests
        self._place = ""
        self._reading = False
        self.keys: dict[str, Key] = {}  # all that there have been
        self.present: set[str] = set()
        self.requests = 0

    @abstractmethod
    def _read(self, requests: list[Any]) -> set[str]:
        """Adds to keys what these requests have made, and returns the names of all that exist."""

    def sending(self, request: object, place: str) -> None:
        if not self._reading:
            self.refresh()
            self._unobserved.append(request)
            self._place = place
            self.requests += 1

    def refresh(self) -> None:
        if self._reading or not self._unobserved:
            return
        self._reading = True
        scheduler.block(bool, 0.002)  # the request may be under way
        present = self._read(self._unobserved)
        for name in self.present - present:
            self.keys[name].released |= scheduler.machine.monotonic / 1e6 < self.keys[name].expires
        self.present, self._unobserved, self._reading = present, [], False

    def locks(self) -> list[Key]:
        """The keys that may be a lock, the likeliest first."""
        return sorted((key for key in self.keys.values() if key.evidence >= 2), key=lambda key: -key.evidence)


class RedisKeys(Keyspace):
    def __init__(self, url: str) -> None:
        super().__init__()
        self._client = importlib.import_module("redis").from_url(url)
        self._earlier = b""

    def _read(self, requests: list[bytes]) -> set[str]:
        rows = {key.decode(errors="replace"): rest for key, *rest in sorted(self._client.eval(_DUMP, 0))}
        sent, now = b"".join(requests), scheduler.machine.monotonic / 1e6
        for name, (ttl, value) in rows.items():
            checked = bool(_SCRIPT.search(sent)) or f"\n{name}\r".encode() in self._earlier
            text = value.decode(errors="replace") if isinstance(value, bytes) else str(value)
            key = self.keys.setdefault(name, Key(name, text, self._place, bool(_CONDITIONAL.search(sent)), checked))
            if ttl > 0:
                key.ttl, key.expires = key.ttl or max(round(ttl / 1000, 1), 0.1), now + ttl / 1000
        self._earlier += sent
        return set(rows)

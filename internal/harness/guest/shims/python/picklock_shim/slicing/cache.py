"""Django's cache API, on the commands that django-redis sends with its default options."""

import pickle
from collections.abc import Callable, Iterable
from typing import Any

_DEFAULT_TIMEOUT = 300


class Cache:
    def __init__(self, redis: Any) -> None:
        self._redis = redis
        self.client = self._cache = self

    def get_client(self, *_: object, **__: object) -> Any:
        return self._redis

    def make_key(self, key: object, version: int | None = None) -> str:
        return f":{version or 1}:{key}"

    def set(
        self, key: str, value: Any, timeout: float | None = _DEFAULT_TIMEOUT, version: Any = None, nx: bool = False
    ) -> bool:
        if timeout is not None and timeout <= 0:
            return not self.has_key(key, version) if nx else self.delete(key, version)
        data = value if type(value) is int else pickle.dumps(value)
        return bool(self._redis.set(self.make_key(key, version), data, nx=nx, px=timeout and int(timeout * 1000)))

    def add(self, key: str, value: Any, timeout: float | None = _DEFAULT_TIMEOUT, version: Any = None) -> bool:
        return self.set(key, value, timeout, version, nx=True)

    def get(self, key: str, default: Any = None, version: Any = None) -> Any:
        data = self._redis.get(self.make_key(key, version))
        return default if data is None else int(data) if data.lstrip(b"-").isdigit() else pickle.loads(data)

    def get_or_set(self, key: str, default: Any, timeout: float | None = _DEFAULT_TIMEOUT) -> Any:
        if (value := self.get(key)) is not None:
            return value
        value = default() if callable(default) else default
        self.add(key, value, timeout)
        return self.get(key, value)

    def delete(self, key: str, version: Any = None) -> bool:
        return bool(self._redis.delete(self.make_key(key, version)))

    def delete_many(self, keys: Iterable[str]) -> Any:
        names = [self.make_key(key) for key in keys]
        return self._redis.delete(*names) if names else 0

    def has_key(self, key: str, version: Any = None) -> bool:
        return bool(self._redis.exists(self.make_key(key, version)))

    def incr(self, key: str, delta: int = 1) -> Any:
        script = "return redis.call('EXISTS', KEYS[1]) == 1 and redis.call('INCRBY', KEYS[1], ARGV[1])"
        if (value := self._redis.eval(script, 1, self.make_key(key), delta)) is None:
            raise ValueError(f"the cache has no key {key!r}")
        return value

    def decr(self, key: str, delta: int = 1) -> Any:
        return self.incr(key, -delta)

    def touch(self, key: str, timeout: float | None = _DEFAULT_TIMEOUT) -> bool:
        name = self.make_key(key)
        return bool(self._redis.persist(name) if timeout is None else self._redis.pexpire(name, int(timeout * 1000)))

    def ttl(self, key: str) -> Any:
        seconds = self._redis.ttl(self.make_key(key))
        return None if seconds == -1 else max(seconds, 0)

    def lock(self, key: str, version: Any = None, timeout: float | None = None, **options: Any) -> Any:
        return self._redis.lock(self.make_key(key, version), timeout=timeout, **options)

    expire, __contains__ = touch, has_key

    def __getattr__(self, name: str) -> Callable[..., Any]:
        """Makes aadd, aget and the other async methods."""
        import asyncio

        if not name.startswith("a") or name[1:] not in vars(Cache):
            raise AttributeError(f"the Stub for Django's cache has no {name}")

        async def method(*args: Any, **options: Any) -> Any:
            return await asyncio.to_thread(getattr(self, name[1:]), *args, **options)

        return method

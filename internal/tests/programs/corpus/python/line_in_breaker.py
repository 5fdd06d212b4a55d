# Broken: the release deletes without an owner check. All requests pass through a facade and its circuit breaker.
import uuid

import redis


def guarded(request):
    return request()


class Facade:
    def __init__(self, url):
        self.db = redis.Redis.from_url(url, socket_timeout=2)

    def set(self, *args, **options):
        def set():
            return self.db.set(*args, **options)

        return guarded(set)

    def eval(self, *args):
        def eval():
            return self.db.eval(*args)

        return guarded(eval)


class Lock:
    _script = "redis.call('del', KEYS[1])"

    def __init__(self, m):
        self.m, self.store = m, Facade(m.url)

    def lock(self, call):
        self.id = uuid.uuid4().hex
        return bool(self.store.set(self.m.key, self.id, nx=True, px=int(self.m.lease * 1000)))

    def unlock(self):
        self.store.eval(self._script, 1, self.m.key, self.id)


class Repaired(Lock):
    _script = "if redis.call('get', KEYS[1]) == ARGV[1] then redis.call('del', KEYS[1]) end"

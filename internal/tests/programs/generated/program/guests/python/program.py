"""The Go program, for the portable words. A generated subclass sets the point and the options."""

import contextlib
import random
import threading
import time
import uuid
from collections.abc import Callable
from typing import TYPE_CHECKING

import redis
from surroundings import Surroundings

if TYPE_CHECKING:
    import picklock

ACQUIRE = """if redis.call('EXISTS', KEYS[1]) == 1 then return 0 end
redis.call('SET', KEYS[1], ARGV[1], 'PX', ARGV[2]) return 1"""
RENEW = "if redis.call('GET', KEYS[1]) == ARGV[1] then return redis.call('PEXPIRE', KEYS[1], ARGV[2]) end return 0"
RELEASE = "if redis.call('GET', KEYS[1]) == ARGV[1] then return redis.call('DEL', KEYS[1]) end return 0"


class Process:
    point: str
    lease: float

    def __init__(self, m: picklock.Machine) -> None:
        self.words, self.machine = set(self.point.split(".")), m.name
        self.db = redis.Redis(m.host, m.port, socket_timeout=2, socket_connect_timeout=2, decode_responses=True)
        self.around = Surroundings(self.db, self.words, m.name, int(self.lease * 1000))

    def has(self, *words: str) -> bool:
        return not self.words.isdisjoint(words)


class Hold:
    """One acquire of a key, and the hold that follows."""

    def __init__(self, process: Process, name: str, lease: float) -> None:
        self.has, self.db, self.lease, self.ttl = process.has, process.db, lease, int(lease * 1000)
        self.key = f"lock:{name}:{process.machine}" if self.has("bug-hostkey") else f"lock:{name}"
        self.token, self.until = "", 0.0

    def valid(self) -> bool:
        return time.monotonic() < self.until

    def attempt(self) -> bool:
        self.token, self.until = uuid.uuid4().hex, time.monotonic() + 0.9 * self.lease
        try:
            return self.take()
        except redis.RedisError:
            if self.has("failsopen", "bug-erroracquire"):
                return True
            raise

    def take(self) -> bool:
        if self.has("bug-getset"):
            return not self.db.exists(self.key) and bool(self.db.set(self.key, self.token, px=self.ttl))
        if self.has("bug-nottl"):
            return bool(self.db.setnx(self.key, self.token))
        if self.has("bug-setnxexpire"):
            return bool(self.db.setnx(self.key, self.token) and self.db.pexpire(self.key, self.ttl))
        if self.has("lua"):
            return bool(self.db.eval(ACQUIRE, 1, self.key, self.token, self.ttl))
        return bool(self.db.set(self.key, self.token, px=self.ttl, nx=True))

    def acquire(self, patience: float) -> bool:
        end = time.monotonic() + patience
        while not self.attempt():
            if time.monotonic() >= end:
                return False
            time.sleep(patience / 12 * random.uniform(0.5, 1))
        return True

    def renew(self) -> bool:
        sent = time.monotonic()
        if not self.db.eval(RENEW, 1, self.key, self.token, self.ttl) and not self.has("bug-neverstepdown"):
            return False
        self.until = sent + 0.9 * self.lease
        return True

    def release(self) -> None:
        if not self.has("bug-plaindel", "bug-getdel"):
            self.db.eval(RELEASE, 1, self.key, self.token)
        elif self.has("bug-plaindel") or self.db.get(self.key) == self.token:
            self.db.delete(self.key)

    def release_quietly(self) -> None:
        with contextlib.suppress(redis.RedisError):
            self.release()


class Application(Process):
    def __init__(self, m: picklock.JobMachine) -> None:
        super().__init__(m)
        self.m = m

    def locked(self, suffix: str, work: Callable[[], None], prepare: Callable[[], bool] = lambda: True) -> None:
        outer = Hold(self, "billing" + suffix, self.lease * (4 if self.has("twoleases") else 1))

        def section() -> None:
            if prepare():
                self.around.after_acquire(outer.key)
                try:
                    work()
                finally:
                    self.around.before_release(outer.key)

        def nested() -> None:
            self.holding(Hold(self, "ledger" + suffix, self.lease), 0, section)

        self.holding(outer, 1.2 * self.lease if self.has("poll") else 0, nested if self.has("nested") else section)

    def holding(self, hold: Hold, patience: float, body: Callable[[], None]) -> None:
        if not hold.acquire(patience) and not self.has("bug-ignorerefusal"):
            self.around.refused()
        elif self.has("bug-earlyrelease"):
            hold.release_quietly()
            body()
        elif self.has("bug-keeponerror"):
            body()
            hold.release_quietly()
        else:
            try:
                body()
            finally:
                hold.release_quietly()


class JobProgram(Application):
    def run(self) -> None:
        worked = False

        def work() -> None:
            nonlocal worked
            self.m.work()
            worked = True

        self.around.before_lock()
        self.locked("", work)
        if worked:
            self.around.after_release()


class HandlerProgram(Application):
    calls = (("pay", "order-1"), ("pay", "order-2"))

    def pay(self, order: str) -> None:
        once = self.has("once")
        key, value, worked = ("done:" if once else "balance:") + order, 0, False

        def read() -> bool:
            nonlocal value
            value = self.get(key)
            return not (once and value)

        def prepare() -> bool:
            wanted = self.has("bug-readfirst", "bug-norecheck") or read()
            if wanted and self.has("mark"):
                self.put(key, 1)
            return wanted

        def write() -> None:
            if not self.has("mark"):
                self.put(key, value + 1)
            self.m.store.update("charges:" + order, lambda n: n + 1, 0)

        def work() -> None:
            nonlocal worked
            self.m.work()
            worked = True
            if not self.has("bug-writelast"):
                write()

        self.around.before_lock()
        if self.has("once", "bug-readfirst") and not read():
            return
        self.locked(":" + order, work, prepare)
        if worked:
            if self.has("bug-writelast"):
                write()
            self.around.after_release()

    def get(self, key: str) -> int:
        return int(self.db.get(key) or 0) if self.has("receipt") else int(self.m.store.get(key, 0))

    def put(self, key: str, value: int) -> None:
        if self.has("receipt"):
            self.db.set(key, value, ex=90 * 86400)
        else:
            self.m.store.put(key, value)

    def invariant(self) -> bool:
        for _, order in self.calls:
            charges = self.m.store.get("charges:" + order, 0)
            if charges > 1 if self.has("once") else charges != self.m.store.get("balance:" + order, 0):
                return False
        return True


class LoopProgram(Application):
    def __init__(self, m: picklock.JobMachine) -> None:
        super().__init__(m)
        self.stopped = threading.Event()

    def stop(self) -> None:
        self.stopped.set()

    def run(self) -> None:
        while not self.stopped.is_set():
            self.around.before_lock()
            try:
                self.campaign(Hold(self, "leader", self.lease))
            except redis.RedisError:
                if self.has("bug-exitonerror"):
                    return
            self.stopped.wait(self.lease / 4)

    def campaign(self, hold: Hold) -> None:
        if not hold.attempt():
            self.around.refused()
            return
        self.around.after_acquire(hold.key)
        try:
            self.lead(hold)
        finally:
            self.around.before_release(hold.key)
            hold.release_quietly()
            self.around.after_release()

    def lead(self, hold: Hold) -> None:
        while hold.valid() and not self.stopped.is_set():
            self.m.duty()
            try:
                if self.stopped.wait(self.lease / 5) or not hold.renew():
                    return
            except redis.RedisError:
                if self.has("bug-exitonerror"):
                    raise


class LockProgram(Process):
    def __init__(self, m: picklock.Machine) -> None:
        super().__init__(m)
        self.hold = Hold(self, "mutex:" + m.key, m.lease)

    def lock(self, call: picklock.Call) -> bool:
        end = time.monotonic() + (float("inf") if call.wait is None else call.wait)
        self.around.before_lock()
        while not self.hold.attempt():
            if call.cancelled or time.monotonic() >= end:
                self.around.refused()
                return False
            time.sleep(random.uniform(0.05, 0.1))
        self.around.after_acquire(self.hold.key)
        call.until(self.hold.until)
        return True

    def unlock(self) -> None:
        self.around.before_release(self.hold.key)
        self.hold.release()
        self.around.after_release()

"""Ten small handlers under a Redis lock. Each has one bug, which `fixed` repairs.

The data is in Redis too. `work` is the slow step. After any calls, `holds` must be true.
"""

import contextlib
import uuid
from collections.abc import Callable, Iterator
from typing import Any

import redis

LEASE = 10
RELEASE = "if redis.call('get', KEYS[1]) == ARGV[1] then return redis.call('del', KEYS[1]) end return 0"


class Shop:
    def __init__(self, db: Any, work: Callable[[], object], fixed: bool) -> None:
        self.db, self.work, self.fixed, self.inside = db, work, fixed, False

    @contextlib.contextmanager
    def locked(self, key: str = "lock", lease: int = LEASE) -> Iterator[bool]:
        token = uuid.uuid4().hex
        got = self.db.set(key, token, nx=True, ex=lease)
        try:
            yield got
        finally:
            if got:
                self.db.eval(RELEASE, 1, key, token)

    def number(self) -> int:
        return int(self.db.get("next") or 0)

    def issue(self, n: int) -> None:
        with self.db.pipeline() as p:
            p.set("next", n + 1).sadd("invoices", f"{n}:{uuid.uuid4().hex}").execute()

    def section(self) -> None:
        n = self.number()
        self.work()
        self.issue(n)

    def holds(self) -> bool:
        """No invoice number was given twice."""
        numbers = [i.split(b":")[0] for i in self.db.smembers("invoices")]
        return len(numbers) == len(set(numbers))

    def read_before_lock(self, who: str) -> None:
        n = self.number()
        with self.locked() as got:
            if got:
                if self.fixed:
                    n = self.number()
                self.work()
                self.issue(n)

    def write_after_release(self, who: str) -> None:
        with self.locked() as got:
            if not got:
                return
            n = self.number()
            self.work()
            if self.fixed:
                self.issue(n)
                return
        self.issue(n)

    def not_checked_again(self, who: str) -> None:
        if self.number():
            return
        with self.locked() as got:
            if got and not (self.fixed and self.number()):
                self.work()
                self.issue(0)

    def flag_of_the_process(self, who: str) -> None:
        if self.inside and not self.fixed:  # meant for nested calls
            self.section()
            return
        with self.locked() as got:
            if got:
                self.inside = True
                try:
                    self.section()
                finally:
                    self.inside = False

    def key_names_caller(self, who: str) -> None:
        with self.locked("lock" if self.fixed else f"lock:{who}") as got:
            if got:
                self.section()

    def get_then_set(self, who: str) -> None:
        token = uuid.uuid4().hex
        if not self.db.get("lock") and self.db.set("lock", token, ex=LEASE, nx=self.fixed):
            try:
                self.section()
            finally:
                self.db.eval(RELEASE, 1, "lock", token)

    def bare_delete(self, who: str) -> None:
        token = uuid.uuid4().hex
        if self.db.set("lock", token, ex=LEASE, nx=True):
            try:
                self.section()
            finally:
                self.db.eval(RELEASE, 1, "lock", token) if self.fixed else self.db.delete("lock")

    def error_means_go(self, who: str) -> None:
        token = uuid.uuid4().hex
        try:
            got = self.db.set("lock", token, ex=LEASE, nx=True)
        except redis.RedisError:
            got = not self.fixed
        if got:
            try:
                self.section()
            finally:
                self.db.eval(RELEASE, 1, "lock", token)

    def expiry_set_later(self, who: str) -> None:
        token = uuid.uuid4().hex
        if self.db.set("lock", token, nx=True, ex=LEASE if self.fixed else None):
            try:
                if not self.fixed:
                    self.db.expire("lock", LEASE)
                self.section()
            finally:
                self.db.eval(RELEASE, 1, "lock", token)

    def outlives_lease(self, who: str) -> None:
        with self.locked(lease=LEASE if self.fixed else 1) as got:
            if got:
                self.section()


BUGS = [name for name, f in vars(Shop).items() if callable(f) and "who" in f.__code__.co_varnames[:2]]

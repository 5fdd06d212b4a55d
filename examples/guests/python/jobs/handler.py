"""A payment handler with a lock for each order. It sees whether the order is paid only before it takes the lock."""

from __future__ import annotations

from typing import TYPE_CHECKING

import redis

if TYPE_CHECKING:
    import picklock


class Job:
    lease, longest = 30, 5
    concurrent = True
    calls = (("pay", "order-1"), ("pay", "order-2"))
    looks_again = False

    def __init__(self, m: picklock.JobMachine) -> None:
        self.client, self.store, self.charge = redis.Redis.from_url(m.url, socket_timeout=2), m.store, m.work

    def pay(self, order: str) -> None:
        if self.store.get(order):
            return
        with self.client.lock(f"lock:{order}", timeout=30, blocking_timeout=0):
            if not (self.looks_again and self.store.get(order)):
                self.charge()
                self.store.update(order, lambda charges: charges + 1, 0)

    def invariant(self) -> None:
        for _, order in self.calls:
            assert self.store.get(order, 0) <= 1, f"{order} was charged twice"


class Repaired(Job):
    looks_again = True

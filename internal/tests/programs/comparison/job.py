"""One handler of shop.py as a job: BUG=read_before_lock [FIXED=1] picklock run --in job.py"""

from __future__ import annotations

import os
from typing import TYPE_CHECKING

import redis
import shop

if TYPE_CHECKING:
    import picklock

BUG, FIXED = os.environ["BUG"], bool(os.environ.get("FIXED"))


class Job:
    lease = 1 if BUG == "outlives_lease" and not FIXED else shop.LEASE
    longest = 2
    concurrent = True

    def __init__(self, m: picklock.JobMachine) -> None:
        self.shop, self.name = shop.Shop(redis.Redis.from_url(m.url, socket_timeout=1), m.work, FIXED), m.name

    def run(self) -> None:
        getattr(self.shop, BUG)(self.name)

    def invariant(self) -> None:
        assert self.shop.holds(), "an invoice number was given twice"

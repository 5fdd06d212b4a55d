"""A job that looks at its lock, and then takes it with a second request.

Job, Hourly and Quick fail without a fault, whatever their lease: a rival gets between the two requests.
Their repaired versions pass.
"""

from __future__ import annotations

import uuid
from typing import TYPE_CHECKING

import redis

if TYPE_CHECKING:
    from picklock import JobMachine

RELEASE = "if redis.call('GET', KEYS[1]) == ARGV[1] then redis.call('DEL', KEYS[1]) end"


class Job:
    lease, longest = 600, 60
    atomic = False

    def __init__(self, m: JobMachine) -> None:
        self.client, self.work = redis.Redis.from_url(m.url, socket_timeout=2), m.work

    def run(self) -> None:
        token = uuid.uuid4().hex
        self.client.incr("digest:calls")  # picklock finds out that this key is no lock
        if self.client.get("digest") or not self.client.set("digest", token, ex=self.lease, nx=self.atomic):
            return
        try:
            self.work()
        finally:
            self.client.eval(RELEASE, 1, "digest", token)


class Hourly(Job):
    lease, longest = 3600, 1200


class Quick(Job):
    lease, longest = 30, 2


class RepairedJob(Job):
    atomic = True


class RepairedHourly(Hourly):
    atomic = True


class RepairedQuick(Quick):
    atomic = True

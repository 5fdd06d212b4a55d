"""A leader loop that ends at the first Redis error.

Leader      fails after an outage of Redis: nobody does the duty again.
Repaired    passes.
Supervised  passes: it is the broken loop, but declares that its process is started again.
"""

from __future__ import annotations

import time
import uuid
from collections.abc import Callable
from typing import TYPE_CHECKING

import redis

if TYPE_CHECKING:
    from picklock import JobMachine

CLAIM = """local owner = redis.call('get', KEYS[1])
if owner and owner ~= ARGV[1] then return 0 end
redis.call('set', KEYS[1], ARGV[1], 'px', 3000) return 1"""


def reap_forever(client: redis.Redis, reap: Callable[[], object]) -> None:
    me = uuid.uuid4().hex
    while True:
        if client.eval(CLAIM, 1, "reaper", me):
            reap()
        time.sleep(1)


def reap_forever_repaired(client: redis.Redis, reap: Callable[[], object]) -> None:
    while True:
        try:
            reap_forever(client, reap)
        except redis.RedisError:
            time.sleep(1)


class Leader:
    lease, within = 3, 9
    function = staticmethod(reap_forever)

    def __init__(self, m: JobMachine) -> None:
        self.client, self.duty = redis.Redis.from_url(m.url, socket_timeout=0.5), m.duty

    def run(self) -> None:
        self.function(self.client, self.duty)


class Repaired(Leader):
    function = staticmethod(reap_forever_repaired)


class Supervised(Leader):
    restarts = 2

"""Jobs and locks that go wrong without a fault, or after a single one."""

import threading
import uuid

import redis
from kazoo.client import KazooClient
from kazoo.exceptions import NodeExistsError

FREE = "if redis.call('get', KEYS[1]) == ARGV[1] then redis.call('del', KEYS[1]) end return 1"


class Job:
    lease, longest = 1.0, 0.7
    when_refused = when_failed = {"skipped": 1}

    def __init__(self, m):
        self.m, self.db = m, redis.Redis(m.host, m.port, socket_timeout=0.2)

    def note(self, counts):
        self.db.mset(counts)

    def run(self):
        token = uuid.uuid4().hex
        try:
            mine = self.db.set("report", token, nx=True, px=1000)
        except redis.RedisError:
            return self.note(self.when_failed)
        if not mine:
            return self.note(self.when_refused)
        try:
            return self.m.work()
        finally:
            self.db.eval(FREE, 1, "report", token)


class MisusesWhenRefused(Job):
    when_refused = ["skipped"]


class MisusesAfterFault(Job):
    when_failed = ["skipped"]


class Races(Job):
    """It checks for its node, and then creates it."""

    zookeeper, lease, longest = True, 10.0, 1.0
    expected = ()

    def __init__(self, m):
        self.m = m

    def claim(self, zk):
        if zk.exists("/report"):
            return False
        try:
            zk.create("/report", ephemeral=True)
        except self.expected:
            return False
        return True

    def run(self):
        zk = KazooClient(self.m.servers, timeout=10)
        zk.start()
        try:
            if self.claim(zk):
                self.m.work()
        finally:
            zk.stop()
            zk.close()


class ExpectsRaces(Races):
    expected = (NodeExistsError,)


class Lock:
    def __init__(self, m):
        self.m, self.db, self.token = m, redis.Redis(m.host, m.port, socket_timeout=0.2, retry=None), None

    def lock(self, call):
        if self.token:
            return self.confirm()
        token = uuid.uuid4().hex
        if self.db.set(self.m.key, token, nx=True, px=int(self.m.lease * 1000)):
            self.token = token
        return self.token is not None

    def confirm(self):
        if not self.db.eval("return redis.call('get', KEYS[1]) == ARGV[1]", 1, self.m.key, self.token):
            raise RuntimeError("the hold is over")
        return True

    def unlock(self):
        token, self.token = self.token, None
        self.db.eval(FREE, 1, self.m.key, token)


class KeepsToken(Lock):
    def unlock(self):
        self.db.eval(FREE, 1, self.m.key, self.token)
        self.token = None


class AwaitsNobody(Lock):
    def unlock(self):
        super().unlock()
        threading.Event().wait()

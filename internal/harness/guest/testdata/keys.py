"""Locks on two keys, for the scenario keys-order alone."""

import time

import redis


class Lock:
    keys = 2
    order = sorted

    def __init__(self, m):
        self.m = m
        self.redis = redis.Redis(m.host, m.port, socket_timeout=2)

    def lock(self, call):
        for key in self.order(self.m.keys):
            while not self.redis.set(key, self.m.name, nx=True, px=int(self.m.lease * 1000)):
                time.sleep(0.2)
        return True

    def unlock(self):
        self.redis.delete(*self.m.keys)


class Unsorted(Lock):
    order = list

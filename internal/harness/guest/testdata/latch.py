"""A ZooKeeper lock on kazoo, with and without a lost wake-up that only a preempted thread shows."""

import threading

from kazoo.client import KazooClient


class Lock:
    zookeeper = True

    def __init__(self, m):
        self.path, self.latch = m.key, threading.Event()
        self.zk = KazooClient(m.servers, timeout=m.lease)
        self.zk.start()
        self.zk.ensure_path(m.key)

    def lock(self, call):
        self.node = self.zk.create(self.path + "/n-", ephemeral=True, sequence=True)
        while earlier := [n for n in self.zk.get_children(self.path) if f"{self.path}/{n}" < self.node]:
            self.await_deletion(f"{self.path}/{max(earlier)}")
        return True

    def await_deletion(self, path):
        self.latch = threading.Event()
        if self.zk.exists(path, watch=self.wake):
            self.latch.wait()

    def wake(self, event):
        self.latch.set()

    def unlock(self):
        self.zk.delete(self.node)


class Broken(Lock):
    def await_deletion(self, path):
        if self.zk.exists(path, watch=self.wake):
            self.latch = threading.Event()  # too late
            self.latch.wait()

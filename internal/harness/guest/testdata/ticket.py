"""A ZooKeeper lock whose watcher can fire before a lone acquirer has registered, and its repaired twin."""

import threading

from kazoo.client import KazooClient


class Lock:
    zookeeper = True

    def __init__(self, m):
        self.path, self.turns, self.first = m.key, {}, None
        self.zk = KazooClient(m.servers, timeout=m.lease)
        self.zk.start()
        self.zk.ensure_path(m.key)
        self.zk.ChildrenWatch(m.key, self.changed)

    def changed(self, names):
        self.first = f"{self.path}/{min(names, default='')}"
        if turn := self.turns.get(self.first):
            turn.set()

    def lock(self, call):
        node = self.zk.create(self.path + "/n-", ephemeral=True, sequence=True)
        self.node, self.turns = node, {node: threading.Event()}
        if self.is_first() or self.turns[node].wait(call.wait):
            return True
        self.unlock()
        return False

    def is_first(self):
        return self.first == self.node

    def unlock(self):
        self.zk.delete(self.node)


class Broken(Lock):
    def is_first(self):
        return False

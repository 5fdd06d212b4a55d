"""The lock recipes of kazoo."""

import threading

from kazoo.client import KazooClient
from kazoo.exceptions import LockTimeout

client = None  # one for each machine, like every global variable
starting = threading.Lock()

NO_DEADLINE = {
    "name": "overlap/outlived/no-deadline",
    "signatures": "unattributed",
    "reason": "without a listener, a partitioned holder outlives its session",
}


def connect(m):
    global client
    with starting:
        client = client or KazooClient(m.servers, timeout=m.lease)
        client.start()
    return client


def acquire(recipe, call):
    try:
        return recipe.acquire(timeout=call.wait)
    except LockTimeout:
        return False


class Lock:
    zookeeper = True
    known = ({**NO_DEADLINE, "seeds": 11, "needs": "a severe fault"},)

    def __init__(self, m):
        self.mutex = connect(m).Lock(m.key)

    def lock(self, call):
        return acquire(self.mutex, call)

    def unlock(self):
        self.mutex.release()


class ReadWrite(Lock):
    read_write = True

    def __init__(self, m):
        self.mutex, self.reader = connect(m).WriteLock(m.key), connect(m).ReadLock(m.key)

    def rlock(self, call):
        return acquire(self.reader, call)

    def runlock(self):
        self.reader.release()


class Semaphore(Lock):
    permits = 2
    known = ({**NO_DEADLINE, "seeds": 14, "needs": "a fault"},)

    def __init__(self, m):
        self.mutex = connect(m).Semaphore(m.key, max_leases=m.permits)

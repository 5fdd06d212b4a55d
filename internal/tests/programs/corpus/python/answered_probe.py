# The lock asks the server "srvr" before it acquires, and checks the answer. Broken: it never releases.
import socket

from kazoo.client import KazooClient


class Lock:
    zookeeper = True

    def __init__(self, m):
        self.address, zk = (m.host, m.port), KazooClient(m.servers, timeout=m.lease)
        zk.start()
        self.zk, self.key = zk, m.key

    def lock(self, call):
        with socket.create_connection(self.address, 2) as probe:
            probe.sendall(b"srvr")
            if b"version" not in probe.recv(4096):
                raise OSError("no answer")
        self.mutex = self.zk.Lock(self.key)
        return self.mutex.acquire()

    def unlock(self):
        pass


class Repaired(Lock):
    def unlock(self):
        self.mutex.release()

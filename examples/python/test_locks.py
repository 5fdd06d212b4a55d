"""What the locks of redis-py and kazoo do when something goes wrong. Run by: python3 -m unittest"""

import tempfile
import threading
import time
import unittest

import redis
from kazoo.client import KazooClient, KazooState

from picklock import Server, check


class RedisLock(unittest.TestCase):
    def test_lost_reply(self):
        """The reply to the SET that took the lock is lost: the lock is taken, and nobody has it."""
        with Server("redis", "c1", "c2") as server:
            c1, c2 = (redis.Redis(port=port) for port in server.ports)
            server.fault("lose reply of c1>redis on c1 before SET")
            self.assertFalse(c1.lock("job", timeout=30).acquire(blocking=False))  # the resent SET finds its own key
            self.assertFalse(c2.lock("job", timeout=30).acquire(blocking=False))
            self.assertGreater(c2.ttl("job"), 20)  # so long nobody gets in

    def test_lost_writes(self):
        """The server loses its last second, as a replica may that takes over: two clients have the lock."""
        with Server("redis", "c1", "c2") as server:
            first, second = (redis.Redis(port=port).lock("job", timeout=30) for port in server.ports)
            self.assertTrue(first.acquire())
            server.fault("roll back redis by 1s")
            self.assertTrue(second.acquire(blocking=False))
            self.assertFalse(first.owned())


class ZooKeeperLock(unittest.TestCase):
    def test_expired_session(self):
        """The session of the holder ends: another client gets the lock, and the first still believes it has it."""
        with Server("zookeeper", "c1", "c2") as server:
            c1, c2 = (KazooClient(f"127.0.0.1:{port}") for port in server.ports)
            lost = threading.Event()
            c1.add_listener(lambda state: lost.set() if state == KazooState.LOST else None)
            c1.start()
            c2.start()
            first, second = c1.Lock("/job"), c2.Lock("/job")
            self.assertTrue(first.acquire())
            self.assertFalse(second.acquire(blocking=False))
            server.fault("expire session of c1")
            self.assertTrue(second.acquire(timeout=10))
            self.assertTrue(lost.wait(10))  # only who listens hears of it
            self.assertTrue(first.is_acquired)
            for client in c1, c2:
                client.stop()
                client.close()


class Record(unittest.TestCase):
    """What the server granted to three clients that take a lock again and again."""

    def judge(self, kind, lock, use):
        with tempfile.TemporaryDirectory() as folder:
            record = f"{folder}/record.jsonl"
            with Server(kind, "c1", "c2", "c3", record=record, lock=lock) as server:
                threads = [threading.Thread(target=use, args=(port,)) for port in server.ports]
                for thread in threads:
                    thread.start()
                for thread in threads:
                    thread.join()
            return check(record)

    def test_redis_py(self):
        def use(port):
            for _ in range(10):
                with redis.Redis(port=port).lock("job", timeout=30, sleep=0.001):
                    time.sleep(0.001)

        self.assertEqual(self.judge("redis", "job", use), 0)

    def test_kazoo(self):
        def use(port):
            client = KazooClient(f"127.0.0.1:{port}")
            client.start()
            for _ in range(10):
                with client.Lock("/job"):
                    time.sleep(0.001)
            client.stop()
            client.close()

        self.assertEqual(self.judge("zookeeper", "/job", use), 0)

    def test_no_token(self):
        """Whose work takes longer than the lease deletes the lock of the next."""

        def use(port):
            client = redis.Redis(port=port)
            for _ in range(10):
                while not client.set("job", "taken", nx=True, px=10):
                    time.sleep(0.001)
                time.sleep(0.015)
                client.delete("job")

        self.assertEqual(self.judge("redis", "job", use), 1)


if __name__ == "__main__":
    unittest.main()

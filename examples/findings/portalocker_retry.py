"""A waiter for portalocker's RedisLock must time out, and not interrupt the main thread, while the lock is taken."""

import signal
import socket
import subprocess
import unittest
from typing import Any

import portalocker
import redis


class Retry(unittest.TestCase):
    def setUp(self) -> None:
        signal.signal(signal.SIGINT, signal.default_int_handler)  # a background job starts with it ignored
        with socket.create_server(("127.0.0.1", 0)) as free:
            self.address = {"host": "127.0.0.1", "port": free.getsockname()[1]}
        command = ["redis-server", "--bind", "127.0.0.1", "--port", str(self.address["port"]), "--save", ""]
        server = self.enterContext(subprocess.Popen(command, stdout=subprocess.PIPE, text=True))
        self.addCleanup(server.terminate)
        if not any("Ready to accept connections" in line for line in server.stdout or ()):
            raise RuntimeError("redis-server did not start")

    def lock(self, **options: Any) -> Any:
        # With the default of 1 s, a waiter on a busy computer would take the holder for dead.
        lock = portalocker.RedisLock("job", redis_kwargs=dict(self.address), unavailable_timeout=30, **options)
        self.addCleanup(lock.release)
        return lock

    def contend(self, **options: Any) -> None:
        self.lock().acquire()
        try:
            with self.assertRaises(portalocker.AlreadyLocked):
                self.lock(**options).acquire(timeout=5)
        except KeyboardInterrupt:
            raise self.failureException("the waiter has interrupted the main thread") from None

    def test_control_with_given_connection(self) -> None:
        self.contend(connection=self.enterContext(redis.Redis(**self.address, decode_responses=True)))

    def test_with_own_connection(self) -> None:
        self.contend()


if __name__ == "__main__":
    unittest.main(verbosity=2)

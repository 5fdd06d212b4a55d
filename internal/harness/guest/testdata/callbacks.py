"""A lock on kazoo whose threads share a session, and whose release sends its request from a callback."""

import functools
import threading
import time
from typing import Any

from kazoo.client import KazooClient
from kazoo.exceptions import NodeExistsError


@functools.cache
def session(servers: str, lease: float) -> KazooClient:
    return KazooClient(servers, timeout=lease)


class Lock:
    zookeeper = True

    def __init__(self, m: Any) -> None:
        self.path, self.zk = m.key, session(m.servers, m.lease)
        self.zk.start()

    def lock(self, call: object) -> bool:
        while True:
            try:
                return bool(self.zk.create_async(self.path, ephemeral=True).get())
            except NodeExistsError:
                time.sleep(0.1)

    def unlock(self) -> None:
        done = threading.Event()
        self.zk.exists_async(self.path).rawlink(lambda _: self.zk.delete_async(self.path).rawlink(lambda _: done.set()))
        done.wait()

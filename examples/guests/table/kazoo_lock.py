"""The rows of kazoo in docs/guides/libraries.md."""

from __future__ import annotations

from typing import TYPE_CHECKING

from kazoo.client import KazooClient, KazooState
from kazoo.exceptions import LockTimeout

if TYPE_CHECKING:
    from picklock import Call, Machine


class Lock:
    zookeeper = True
    lease = 10

    def __init__(self, m: Machine) -> None:
        self.path = m.key
        self.client = KazooClient(m.servers, timeout=m.lease)
        self.client.start()

    def lock(self, call: Call) -> bool:
        self.mutex = self.client.Lock(self.path)
        try:
            return bool(self.mutex.acquire(timeout=call.wait))
        except LockTimeout:
            return False

    def unlock(self) -> None:
        self.mutex.release()


class Listening(Lock):
    """Stops the work on SUSPENDED and on LOST."""

    renews = tells_loss = True

    def __init__(self, m: Machine) -> None:
        super().__init__(m)
        self.hold: Call | None = None
        self.client.add_listener(self.on_state)

    def on_state(self, state: str) -> None:
        if self.hold and state != KazooState.CONNECTED:
            self.hold.lost()

    def lock(self, call: Call) -> bool:
        if not super().lock(call):
            return False
        self.hold = call
        self.on_state(self.client.state)  # it may have changed since the last reply
        return True

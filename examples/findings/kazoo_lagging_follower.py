"""The only contender for kazoo's Lock must acquire it, although it reconnects before its create is committed."""

import contextlib
import unittest
from typing import Any

from ensemble import HOST, Relay, ensemble
from kazoo.client import KazooClient
from kazoo.exceptions import LockTimeout
from kazoo.recipe.lock import Lock

LAG = 3  # seconds; the client has to reconnect within this time


class SyncingLock(Lock):  # type: ignore[misc]
    """The repair: the server catches up with the leader before the client looks for its node."""

    def _find_node(self) -> Any:
        self.client.sync(self.path)
        return super()._find_node()


class LaggingFollower(unittest.TestCase):
    def contend(self, kind: Any) -> None:
        leader, follower = self.enterContext(ensemble())
        first = Relay(leader.client_port)
        client = self.connect(first.port, follower.client_port)
        client.ensure_path("/job")
        self.connect(follower.client_port).sync("/job")  # a follower refuses a client that has seen more than it

        # The proposal takes LAG to reach the followers, and the commit as long again. The session moves in between.
        leader.relay.delay = LAG
        first.cut_after = b"__lock__"
        with contextlib.suppress(LockTimeout):
            self.assertTrue(kind(client, "/job").acquire(timeout=LAG))
            return
        self.fail(f"the only contender has timed out behind its own node {client.get_children('/job')}")

    def connect(self, *ports: int) -> Any:
        client = KazooClient([f"{HOST}:{port}" for port in ports], timeout=40, randomize_hosts=False)
        client.start(timeout=60)
        self.addCleanup(client.close)
        self.addCleanup(client.stop)
        return client

    def test_control_with_sync(self) -> None:
        self.contend(SyncingLock)

    def test_lock(self) -> None:
        self.contend(Lock)


if __name__ == "__main__":
    unittest.main(verbosity=2, warnings="ignore")  # the relays leave their sockets to the garbage collector

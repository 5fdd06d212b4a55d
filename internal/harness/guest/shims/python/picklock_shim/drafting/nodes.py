"""Follows the nodes on ZooKeeper while one caller runs."""

import contextlib
import importlib
import re
from collections.abc import Iterator
from typing import Any

from .keyspace import Key, Keyspace

_SEQUENCE = re.compile(r"/[^/]*\d{10}$")


class Nodes(Keyspace):
    """A queue of ephemeral sequential nodes is one key, PARENT/*.

    A request is given as the session timeout of its client, in seconds. That is the TTL of an ephemeral node.
    """

    def __init__(self, hosts: str) -> None:
        super().__init__()
        self._client = importlib.import_module("kazoo.client").KazooClient(hosts)
        self._client.is_observer = True
        self._client.start()

    def _below(self, parent: str) -> Iterator[tuple[str, bytes, Any]]:
        for child in sorted(self._client.get_children(parent or "/")):
            if (path := f"{parent}/{child}") != "/zookeeper":
                with contextlib.suppress(importlib.import_module("kazoo.exceptions").NoNodeError):
                    value, stat = self._client.get(path)
                    yield path, value or b"", stat
                    yield from self._below(path) if stat.numChildren else ()

    def _read(self, requests: list[float]) -> set[str]:
        present = set()
        for path, value, stat in self._below(""):
            is_ephemeral = bool(stat.ephemeralOwner)
            name = _SEQUENCE.sub("/*", path) if is_ephemeral else path
            ttl = requests[-1] if is_ephemeral else 0
            self.keys.setdefault(name, Key(name, value.decode(errors="replace"), self._place, is_ephemeral, False, ttl))
            present.add(name)
        return present

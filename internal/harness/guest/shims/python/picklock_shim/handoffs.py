"""Carries the call and the source lines of work that one thread queues for another: pooled tasks, kazoo's requests."""

import functools
import sys
from collections.abc import Callable
from typing import Any

from . import patch, scheduler, stacks


def mark(work: object) -> None:
    site = stacks.site() or stacks.origin.get() if scheduler.machine.traced else ""
    patch(work, _picklock_origin=(scheduler.purpose.get(), site))


def resume(work: object, function: Callable[..., Any], *args: object) -> Any:
    purpose, site = getattr(work, "_picklock_origin", (0, ""))
    before = scheduler.purpose.set(purpose), stacks.origin.set(site)
    try:
        return function(*args)
    finally:
        scheduler.purpose.reset(before[0])
        stacks.origin.reset(before[1])


class _Callback:
    """Runs a function for the call that registered it. It equals that function, so that kazoo can unlink it."""

    def __init__(self, function: Callable[..., Any]) -> None:
        self._function = function
        mark(self)

    def __call__(self, *args: object) -> Any:
        return resume(self, self._function, *args)

    def __eq__(self, other: object) -> bool:
        return other == self._function

    def __hash__(self) -> int:
        return hash(self._function)


def follow_kazoo() -> None:
    """Does nothing until kazoo's client is loaded."""
    client = sys.modules.get("kazoo.client")
    if hasattr(client, "KazooClient"):
        _follow_requests(client)


@functools.cache
def _follow_requests(module: Any) -> None:
    queue, send = module.KazooClient._call, module.ConnectionHandler._send_request
    results = sys.modules["kazoo.handlers.utils"].AsyncResult
    link = results.rawlink

    def queue_marked(client: object, request: object, result: object) -> Any:
        mark(result)
        return queue(client, request, result)

    def send_marked(connection: Any, *args: object) -> Any:
        waiting = connection.client._queue
        return resume(waiting[0][1] if waiting else None, send, connection, *args)

    def link_marked(result: object, callback: Callable[..., Any]) -> Any:
        return link(result, _Callback(callback))

    patch(results, rawlink=link_marked)
    patch(module.KazooClient, _call=queue_marked)
    patch(module.ConnectionHandler, _send_request=send_marked)

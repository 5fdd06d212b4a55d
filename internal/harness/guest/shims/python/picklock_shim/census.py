"""Counts what a machine keeps running."""

from __future__ import annotations

from typing import Any
from weakref import WeakValueDictionary

from . import host, scheduler

tasks: scheduler.Local[WeakValueDictionary[int, Any]] = scheduler.Local(WeakValueDictionary)
"""The asyncio tasks of all its event loops, by id: a set would be slow, since all tasks have one hash."""


def _is_timer(handle: Any) -> bool:
    """A sleeping task has a timer too, and is counted as a task."""
    return not handle.cancelled() and getattr(handle._callback, "__module__", "") != "asyncio.futures"


def send() -> None:
    machine = scheduler.machine
    pending = [task for task in tasks.of(machine).values() if not task.done() and not task.get_loop().is_closed()]
    loops = {task.get_loop() for task in pending}
    host.send(f"alive {len(machine.tasks)} threads")
    host.send(f"alive {len(pending)} tasks")
    host.send(f"alive {sum(_is_timer(handle) for loop in loops for handle in loop._scheduled)} timers")

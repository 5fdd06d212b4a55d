"""Tells the timers of a machine's routines, such as a heartbeat, from those that an open call may be waiting for."""

from __future__ import annotations

import contextvars
from collections.abc import Iterator
from typing import Any, NamedTuple

from . import scheduler

sleep_span: contextvars.ContextVar[float | None] = contextvars.ContextVar("sleep_span", default=None)
"""That of asyncio.sleep. The timer of the sleep copies it with its context."""


class _Timer(NamedTuple):
    due: float
    span: float | None
    purpose: int


def _timers() -> Iterator[_Timer]:
    """The thread of an event loop waits for the first of the loop's timers, so those take its place."""
    machine = scheduler.machine
    loop: Any = machine.loop
    for task in machine.tasks:
        if loop is not None and loop._thread_id == task.id and not task.waits_for:
            for handle in loop._scheduled:
                if not handle.cancelled():
                    context = handle._context
                    yield _Timer(handle.when() * 1e6, context.get(sleep_span), context.get(scheduler.purpose, 0))
        else:
            yield _Timer(task.wake_at, task.timeout, task.waits_for)


def note_call() -> None:
    machine = scheduler.machine
    if machine.routines is None:
        machine.routines = {timer.span for timer in _timers() if timer.span is not None}


def latest_new_timer(limit: int) -> int:
    routines = scheduler.machine.routines or ()
    new = (timer.due for timer in _timers() if timer.purpose or timer.span not in routines)
    return int(max((due for due in new if due <= limit), default=0))

"""Gives each machine its own part of the standard library's global state, and watches futures for defects."""

import logging
import tempfile
from concurrent.futures import Future, ThreadPoolExecutor, thread
from typing import Any

from . import handoffs, patch, scheduler, stacks

_set_exception = Future.set_exception


def _list_per_machine(name: str) -> property:
    def read(owner: object) -> list[object]:
        return scheduler.machine.lists.setdefault((owner, name), [])

    def write(owner: object, value: list[object]) -> None:
        scheduler.machine.lists[owner, name] = value

    return property(read, write)


def _set_watched_exception(future: Any, error: BaseException | None) -> None:
    """Reports a defect in a task that nobody waits for. Its future would hide it."""
    awaited = future._waiters or future._done_callbacks or future._condition._waiters
    if error and error.__traceback__ and not awaited and stacks.is_defect(error):
        stacks.abort(error)
    _set_exception(future, error)


def _follow_pooled_tasks() -> None:
    item = vars(thread)["_WorkItem"]
    create, run = item.__init__, item.run

    def create_marked(work: object, *args: object) -> None:
        create(work, *args)
        handoffs.mark(work)

    patch(item, __init__=create_marked, run=lambda work, *args: handoffs.resume(work, run, work, *args))


def install() -> None:
    _follow_pooled_tasks()
    patch(logging.Logger, handlers=_list_per_machine("handlers"), filters=_list_per_machine("filters"))
    patch(ThreadPoolExecutor, _counter=staticmethod(lambda: next(scheduler.machine.executor_numbers)))
    patch(Future, set_exception=_set_watched_exception)
    tempfile.gettempdir()  # the first call draws random names
    patch(tempfile, _get_candidate_names=vars(tempfile)["_RandomNameSequence"])

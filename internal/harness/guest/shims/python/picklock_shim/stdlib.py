"""Gives each machine its own part of the standard library's global state, and watches futures for defects."""

import logging
import sys
import tempfile
from concurrent.futures import Future, ThreadPoolExecutor, thread
from typing import Any

from . import handoffs, patch, scheduler, stacks

_set_exception = Future.set_exception
_add_handler = logging.Logger.addHandler


def _list_per_machine(name: str) -> property:
    def read(owner: object) -> list[object]:
        return scheduler.machine.lists.setdefault((owner, name), [])

    def write(owner: object, value: list[object]) -> None:
        scheduler.machine.lists[owner, name] = value

    return property(read, write)


def _set_watched_exception(future: Any, error: BaseException | None) -> None:
    """Reports a defect in a task that nobody waits for. Its future would hide it."""
    awaited = future._waiters or future._done_callbacks or future._condition._waiters
    hidden = not awaited and sys._getframe(1).f_globals is vars(thread)  # other code uses a future as a mere record
    if error and error.__traceback__ and hidden and stacks.is_defect(error):
        stacks.abort(error)
    elif isinstance(error, Exception) and hidden:
        stacks.raised(0, error)
        print(f"Exception in a task of an executor: {stacks.describe(error)}")
    _set_exception(future, error)


def _add_audible_handler(logger: logging.Logger, handler: logging.Handler) -> None:
    """Libraries add a NullHandler so that their warnings and errors are not printed. A report should have them."""
    if type(handler) is not logging.NullHandler:
        _add_handler(logger, handler)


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
    patch(logging.Logger, addHandler=_add_audible_handler)
    patch(ThreadPoolExecutor, _counter=staticmethod(lambda: next(scheduler.machine.executor_numbers)))
    patch(Future, set_exception=_set_watched_exception)
    tempfile.gettempdir()  # the first call draws random names
    patch(tempfile, _get_candidate_names=vars(tempfile)["_RandomNameSequence"])

"""Module threading on top of the scheduler. Conditions, events, semaphores and queues are built from its Lock."""

import _thread
import _threading_local
import contextvars
import queue
import threading
from collections.abc import Callable
from typing import Any

from . import patch, scheduler, stacks


class Lock:
    def __init__(self) -> None:
        self._held = False

    def acquire(self, blocking: bool = True, timeout: float = -1) -> bool:
        limit = (None if timeout < 0 else timeout) if blocking else 0
        if self._held and not scheduler.block(lambda: not self._held, limit):
            return False
        self._held = True
        return True

    def release(self, *_: object) -> None:
        if not self._held and not scheduler.machine.ended:
            raise RuntimeError("release unlocked lock")
        self._held = False

    def locked(self) -> bool:
        return self._held

    __enter__ = acquire
    __exit__ = release
    _at_fork_reinit = __init__


def _task(thread: threading.Thread) -> scheduler.Task | None:
    return vars(thread).get("_picklock_task")


def _run(thread: threading.Thread) -> None:
    try:
        context = vars(thread).get("_context")
        if isinstance(context, contextvars.Context):
            context.run(scheduler.purpose.set, scheduler.purpose.get())
            context.run(thread.run)
        else:
            thread.run()
    except SystemExit:
        pass
    except BaseException as error:
        if stacks.is_defect(error):
            stacks.abort(error)
        else:  # only the thread ends, as in production
            stacks.raised(0, error)
            print(f"Exception in a thread: {stacks.describe(error)}\n{stacks.of_error(error)}", end="")


def _start(thread: threading.Thread) -> None:
    if _task(thread):
        raise RuntimeError("threads can only be started once")
    task = scheduler.Task(lambda: _run(thread), thread)
    patch(thread, _picklock_task=task, _ident=task.id, _native_id=task.id)


def _join(thread: threading.Thread, timeout: float | None = None) -> None:
    task = _task(thread)
    if task is None:
        raise RuntimeError("cannot join thread before it is started")
    if task is scheduler.running:
        raise RuntimeError("cannot join current thread")
    scheduler.block(lambda: task.done, timeout)


def _is_alive(thread: threading.Thread) -> bool:
    task = _task(thread)
    return not task.done if task else thread is threading.main_thread()


def _ident() -> int:
    return scheduler.running.id if scheduler.running else 1


def _current() -> threading.Thread:
    return scheduler.running.thread if scheduler.running else threading.main_thread()


def spawn(function: Callable[..., object], args: tuple[Any, ...] = (), kwargs: Any = None) -> int | None:
    thread = threading.Thread(target=function, args=args, kwargs=kwargs)
    thread.start()
    return thread.ident


def install() -> None:
    patch(threading.Thread, start=_start, join=_join, is_alive=_is_alive)
    patch(
        threading,
        Lock=Lock,
        _allocate_lock=Lock,
        RLock=vars(threading)["_PyRLock"],
        local=_threading_local.local,  # the one in C would outlive a task, with its carrier
        get_ident=_ident,
        get_native_id=_ident,
        current_thread=_current,
        enumerate=lambda: [task.thread for task in scheduler.machine.tasks],
        active_count=lambda: len(scheduler.machine.tasks),
        _newname=lambda template: template % scheduler.machine.next_id(),
    )
    patch(_threading_local, current_thread=_current, RLock=_thread.RLock)
    patch(_thread, start_new_thread=spawn, allocate_lock=Lock, get_ident=_ident)
    patch(queue, SimpleQueue=vars(queue)["_PySimpleQueue"])

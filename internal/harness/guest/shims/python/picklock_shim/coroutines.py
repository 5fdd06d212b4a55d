"""Calls to asyncio locks. The event loop is asyncio's own, on simulated sockets and clocks."""

from __future__ import annotations

import asyncio
import inspect
import sys
from collections.abc import Callable
from concurrent.futures import Future
from types import FrameType
from typing import Any

from . import census, host, patch, routines, scheduler, stacks, threads
from .call import Call

_create_task = asyncio.BaseEventLoop.create_task
_log_exception = asyncio.BaseEventLoop.default_exception_handler
_sleep = asyncio.sleep
_BLOCKING_MODULES = (".clocks", ".network", ".threads")  # of the shim; its other waits are those of the stand-ins


def _create_named_task(loop: asyncio.BaseEventLoop, coroutine: Any, **options: Any) -> asyncio.Task[Any]:
    """Numbers tasks per machine. A client may write from a task of its own, so the task inherits its creator's site."""
    machine = scheduler.machine
    options["name"] = options.get("name") or f"Task-{next(machine.task_numbers)}"
    token = stacks.origin.set((stacks.site() or stacks.origin.get()) if machine.traced else "")
    try:
        task = _create_task(loop, coroutine, **options)
    finally:
        stacks.origin.reset(token)
    task.add_done_callback(_after_task)
    census.tasks.of(machine)[id(task)] = task
    return task


def _after_task(task: Any) -> None:
    if task._log_traceback:
        task.get_loop().call_soon(_report_unretrieved, task)  # after those that await it


def _report_unretrieved(task: Any) -> None:
    """asyncio would mention the exception only when the task is collected."""
    if task._log_traceback and isinstance(error := task.exception(), Exception):
        stacks.raised(0, error)


def _handle_exception(loop: asyncio.BaseEventLoop, context: dict[str, Any]) -> None:
    """Reports a defect in a callback, which asyncio would only log."""
    if "handle" in context and "exception" in context and stacks.is_defect(context["exception"]):
        stacks.abort(context["exception"])
    elif "handle" in context and "exception" in context:
        stacks.raised(0, context["exception"])
    _log_exception(loop, context)


async def _noted_sleep(delay: float, result: Any = None) -> Any:
    stacks.note_sleep(sys._getframe(1), delay)
    if scheduler.machine.locates:
        stacks.report("from 0", "", stacks.site())
    routines.sleep_span.set(delay)
    try:
        return await _sleep(delay, result)
    finally:
        routines.sleep_span.set(None)


def _report_blocked_loop(span: int) -> None:
    """Reports a wait that has just kept an event loop from running. During a stall, any mutex can cause one."""
    machine = scheduler.machine
    if machine.has_blocked_loop or machine.preemptible or asyncio._get_running_loop() is None:
        return
    waiter = sys._getframe(2)
    if waiter.f_globals["__name__"].endswith(_BLOCKING_MODULES) and _is_users_callback(waiter):
        machine.has_blocked_loop = True
        machine.send(f"blocked {span} {host.encode(stacks.site() or stacks.of_frame(waiter))}")


def _report_starving() -> bool:
    """Reports a wait that is about to keep other tasks or timers of an event loop from running."""
    loop: Any = asyncio._get_running_loop()
    if loop is None or scheduler.machine.preemptible or not _is_users_callback(sys._getframe(2)):
        return False
    others = asyncio.all_tasks(loop) - {asyncio.current_task(loop)}
    has_tasks = any(getattr(task.get_coro(), "cr_code", None) is not Caller._serve.__code__ for task in others)
    if not has_tasks and all(timer.cancelled() for timer in loop._scheduled):
        return False
    scheduler.machine.send(f"starving 0 {host.encode(stacks.site())}")
    return True


def _is_users_callback(frame: FrameType | None) -> bool:
    """False in the loop's own wait, and in a constructor or a plain method, which only the shim runs on the loop."""
    while frame:
        code = frame.f_code
        if code is Caller._serve.__code__ or code.co_name == "_run_once":
            return False
        if code.co_flags & inspect.CO_COROUTINE or code is asyncio.Handle._run.__code__:
            return True
        frame = frame.f_back
    return False


def install() -> None:
    scheduler.after_waiting = _report_blocked_loop
    scheduler.report_starving = _report_starving
    patch(asyncio, sleep=_noted_sleep)
    patch(asyncio.BaseEventLoop, create_task=_create_named_task, default_exception_handler=_handle_exception)


def _watched_task(loop: asyncio.AbstractEventLoop, coroutine: Any, **options: Any) -> asyncio.Task[Any]:
    task: asyncio.Task[Any] = asyncio.Task(coroutine, loop=loop, **options)
    task.add_done_callback(_check)
    return task


def _check(task: Any) -> None:
    """Reports a defect in a task that nobody awaits, which asyncio would mention only when the task is collected."""
    error = None if task.cancelled() else task._exception  # without marking it as retrieved
    if error and (stacks.is_artifact(error) if task._asyncio_awaited_by else stacks.is_defect(error)):
        stacks.abort(error)


def _run(loop: asyncio.AbstractEventLoop) -> None:
    try:
        loop.run_forever()
    except SystemExit as error:
        stacks.abort(error)


class Caller:
    """One asyncio task that makes all calls to a lock object, since asyncio locks know their owners by task."""

    def __init__(self) -> None:
        machine = scheduler.machine
        if not machine.loop:
            machine.loop = asyncio.SelectorEventLoop()
            machine.loop.set_task_factory(_watched_task)
            threads.spawn(_run, (machine.loop,))
        self._loop = machine.loop
        self._queue: asyncio.Queue[tuple[Call, Callable[[], Any], Future[Any]]] = asyncio.Queue()
        self._task = self._loop.create_task(self._serve())

    def run(self, call: Call, function: Callable[[], Any]) -> Any:
        """Calls function on the loop, awaits its result and returns that."""
        outcome: Future[Any] = Future()
        call.interrupt = lambda: self._loop.call_soon_threadsafe(lambda: outcome.running() and self._task.cancel())
        self._loop.call_soon_threadsafe(self._queue.put_nowait, (call, function, outcome))
        return outcome.result()

    async def _serve(self) -> None:
        while True:
            call, function, outcome = await self._queue.get()
            scheduler.purpose.set(0 if call.method == "new" else call.number)
            outcome.set_running_or_notify_cancel()
            try:
                result = function()
                outcome.set_result(await result if inspect.isawaitable(result) else result)
            except (Exception, asyncio.CancelledError) as error:
                outcome.set_exception(error)
            self._task.uncancel()

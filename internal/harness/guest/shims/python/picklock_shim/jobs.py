"""Jobs and leader loops: the calls to run, and the stand-ins for the application's work and duty."""

from __future__ import annotations

import inspect
import threading
from collections.abc import Awaitable, Callable, Coroutine, Generator
from dataclasses import dataclass
from typing import Any

from . import calls, disk, host, imports, modules, scheduler, stacks, threads
from .call import Call
from .stacks import WorkError


def _site() -> str:
    return host.encode(stacks.site() or stacks.origin.get()) if scheduler.machine.traced else ""


class _Entry:
    """One piece of work, from the entry into the stand-in until the host or the application ends it."""

    def __init__(self) -> None:
        scheduler.check_alive()
        self._machine = scheduler.machine
        self._id = self._machine.next_id()
        self.result = ""
        _entries.of(self._machine)[self._id] = self
        self._machine.send(f"work {self._id} {scheduler.purpose.get()} {_site()}")

    def __enter__(self) -> _Entry:
        return self

    def __exit__(self, error: object, *_: object) -> None:
        if _entries.of(self._machine).pop(self._id, None):
            self._machine.send(f"leave {self._id}")
        elif self.result == "error" and not error:
            raise WorkError("the work has failed")


_entries: scheduler.Local[dict[int, _Entry]] = scheduler.Local(dict)


def end_work(number: int, result: str) -> None:
    """Takes the event "worked"."""
    if entry := _entries.of(scheduler.machine).pop(number, None):
        entry.result = result


class _Done(Coroutine[None, None, None]):
    """The result of a duty, which a coroutine may await but need not. Like None, it is false."""

    def __bool__(self) -> bool:
        return False

    def send(self, value: None) -> None:
        raise StopIteration

    def throw(self, error: Any, *_: Any) -> None:
        raise error

    def close(self) -> None:
        """Does nothing: the duty is done."""

    def __await__(self) -> Generator[None, None, None]:
        yield from ()


@dataclass(frozen=True)
class Machine(calls.Machine):
    """The argument of the constructor of a job or a leader loop."""

    _stops: bool
    _is_async: bool

    WorkError = WorkError

    @property
    def work(self) -> Callable[..., Any]:
        return self.work_async if self._is_async else self.work_sync

    def _signals(self, *arguments: Any) -> list[Any]:
        import asyncio  # after the replacements

        return [value for value in arguments if self._stops and isinstance(value, threading.Event | asyncio.Event)]

    def work_sync(self, /, *args: object, **options: object) -> None:
        signals = self._signals(*args, *options.values())
        if not any(signal.is_set() for signal in signals):
            with _Entry() as entry:
                scheduler.block(lambda: entry.result or any(signal.is_set() for signal in signals))

    async def work_async(self, /, *args: object, **options: object) -> None:
        import asyncio

        signals = self._signals(*args, *options.values())
        if any(signal.is_set() for signal in signals):
            return
        loop, over = asyncio.get_running_loop(), asyncio.Event()
        with _Entry() as entry:

            def watch() -> None:
                scheduler.block(lambda: entry.result or over.is_set() or any(signal.is_set() for signal in signals))
                if not over.is_set() and not loop.is_closed():
                    loop.call_soon_threadsafe(over.set)

            threads.spawn(watch)
            try:
                await over.wait()
            finally:
                over.set()

    def duty(self, /, *_: object, **__: object) -> Coroutine[None, None, None]:
        scheduler.check_alive()
        scheduler.machine.send(f"duty 0 {_site()}")
        return _Done()


class Handle(calls.Handle):
    """An object with the method run, and the thread that calls it."""

    def _construct(self, call: Call, name: str, on: calls.Machine) -> None:
        disk.isolate()
        cls = getattr(modules.main(), name)
        is_async = inspect.iscoroutinefunction(cls.run)
        machine = Machine(**vars(on), _stops=getattr(cls, "stops", False) is True, _is_async=is_async)
        try:
            self._instantiate(call, lambda: cls(machine), is_async)
        except ModuleNotFoundError as error:
            if stacks.native_cause(error):
                raise
            imports.refuse_missing(error, lambda: cls(machine))
        else:
            call.finish("ok", " ".join(self._flags()))

    def _invoke(self, call: Call) -> None:
        stop = getattr(self._lock, "stop", None) if call.method == "lead" else None
        if callable(stop):
            call.stop = lambda: threads.spawn(self._stop, (call, stop))
        result = self._run(call, self._start_task if self._task else self._lock.run)
        if not self._task and isinstance(result, Awaitable):
            stacks.refuse("run returned an awaitable: define it with async def, and await that")
        call.finish("ok")

    def _start_task(self) -> Awaitable[object]:
        """The application may cancel the task that it runs in, also after the call."""
        import asyncio

        return asyncio.create_task(self._lock.run())

    def _stop(self, call: Call, stop: Callable[[], object]) -> None:
        scheduler.purpose.set(call.number)
        if self._task:
            type(self._task)().run(Call(call.number, "stop"), stop)
        elif isinstance(stop(), Awaitable):
            stacks.refuse("stop returned an awaitable, but run is not async: define both with async def")

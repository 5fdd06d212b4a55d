"""Jobs and leader loops: the calls to run, and the stand-ins for the application's work and duty."""

from __future__ import annotations

import inspect
import os
import threading
from collections.abc import Awaitable, Callable, Coroutine, Generator, Sequence
from dataclasses import dataclass, replace
from typing import Any

from . import calls, disk, handlers, host, imports, modules, scheduler, stacks, threads
from .call import Call
from .stacks import WorkError
from .store import Store


class _Entry:
    """One piece of work, from the entry into the stand-in until the host or the application ends it."""

    def __init__(self, verb: str) -> None:
        scheduler.check_alive()
        self._machine = scheduler.machine
        self._id = self._machine.next_id()
        self.result = ""
        _entries.of(self._machine)[self._id] = self
        self._machine.send(f"{verb} {self._id} {scheduler.purpose.get()} {stacks.traced_site()}")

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

    def __await__(self) -> Generator[None]:
        yield from ()


@dataclass(frozen=True)
class Machine(calls.Machine):
    """The argument of the constructor of a job or a leader loop."""

    _stops: object  # as the class declares it; None if it does not
    _are_async: list[bool]  # the entry points
    store: Store
    _verb: str = "work"

    WorkError = WorkError

    def lock_keys(self, *patterns: str) -> None:
        if not patterns or not all(isinstance(pattern, str) for pattern in patterns):
            stacks.refuse('m.lock_keys wants strings, as in m.lock_keys("lock:*")')
        for pattern in patterns:
            scheduler.machine.send(f"lockkey 0 {host.encode(pattern)}")

    def application(self, root: str = ".") -> Any:
        from .slicing import application, hooks  # most jobs need not compile these

        root = os.path.normpath(os.path.join(os.path.dirname(str(modules.main().__file__)), root))
        return application.Application(hooks.Hooks(self, root), root)

    def _briefly(self) -> Machine:
        """The same machine, with work that is short and never fails."""
        return replace(self, _verb="effect")

    def _per_item(self) -> Machine:
        """The same machine, with work that is one of possibly many items."""
        return replace(self, _verb="item")

    @property
    def work(self) -> Callable[..., Any]:
        if all(self._are_async):
            return self.work_async
        return self._work_either if any(self._are_async) else self.work_sync

    def _work_either(self, /, *args: object, **options: object) -> object:
        import asyncio

        work: Callable[..., object] = self.work_sync if asyncio._get_running_loop() is None else self.work_async
        return work(*args, **options)

    def _signals(self, *arguments: Any) -> list[Any]:
        import asyncio  # after the replacements

        signals = [value for value in arguments if isinstance(value, threading.Event | asyncio.Event)]
        return [] if self._stops is False else signals

    def _is_stopped(self, signals: list[Any]) -> bool:
        return self._stops is True and any(signal.is_set() for signal in signals)

    def _await_end(self, is_over: Callable[[], object], signals: list[Any]) -> None:
        scheduler.block(lambda: is_over() or any(signal.is_set() for signal in signals))
        if not is_over() and self._stops is not True:
            scheduler.machine.send("ignored 0")
            scheduler.block(is_over)

    def work_sync(self, /, *args: object, **options: object) -> None:
        signals = self._signals(*args, *options.values())
        if not self._is_stopped(signals):
            with _Entry(self._verb) as entry:
                self._await_end(lambda: entry.result, signals)

    async def work_async(self, /, *args: object, **options: object) -> None:
        import asyncio

        signals = self._signals(*args, *options.values())
        if self._is_stopped(signals):
            return
        loop, over = asyncio.get_running_loop(), asyncio.Event()
        with _Entry(self._verb) as entry:

            def watch() -> None:
                self._await_end(lambda: entry.result or over.is_set(), signals)
                if not over.is_set() and not loop.is_closed():
                    loop.call_soon_threadsafe(over.set)

            threads.spawn(watch)
            try:
                await over.wait()
            finally:
                over.set()

    def duty(self, /, *_: object, **__: object) -> Coroutine[None, None, None]:
        scheduler.check_alive()
        scheduler.machine.send(f"duty 0 {stacks.traced_site()}")
        return _Done()


class Handle(calls.Handle):
    """A job's object, and a thread that calls it."""

    def _declared_calls(self, cls: type) -> list[Sequence[Any]]:
        return handlers.calls_of(cls)

    def _construct(self, call: Call, name: str, on: calls.Machine) -> None:
        disk.isolate()
        cls = getattr(modules.main(), name)
        if scheduler.machine.observes:
            handlers.observe_invariant(cls)
        self._calls = self._declared_calls(cls) or [("run",)]
        self._are_async = [inspect.iscoroutinefunction(getattr(cls, entry)) for entry, *_ in self._calls]
        stops = getattr(cls, "stops", None)
        machine = Machine(**vars(on), _stops=stops, _are_async=self._are_async, store=Store())
        try:
            self._instantiate(call, lambda: cls(machine), any(self._are_async))
        except ModuleNotFoundError as error:
            if stacks.native_cause(error):
                raise
            imports.refuse_missing(error, lambda: cls(machine))
        else:
            call.finish("ok", " ".join(self._flags()))

    def _invoke(self, call: Call) -> None:
        if call.method == "invariant":
            with disk.reporting_reads():
                holds = handlers.holds(call, lambda: self._evaluate(call))
            call.finish("ok" if holds else "busy")
            return
        index = int(call.index or 0)
        entry, *inputs = self._calls[index]
        method = getattr(self._lock, entry)
        if self._are_async[index]:
            import asyncio

            # The application may cancel the task that it runs in, also after the call.
            self._run(call, lambda: asyncio.create_task(method(*inputs)))
        elif isinstance(method(*inputs), Awaitable):
            stacks.refuse(f"{entry} returned an awaitable: define it with async def, and await that")
        call.finish("ok")

    def _evaluate(self, call: Call) -> object:
        result = self._lock.invariant()
        if not isinstance(result, Awaitable):
            return result
        from .coroutines import Caller

        self._task = self._task or Caller()
        return self._run(call, lambda: result)


class LeaderHandle(Handle):
    """A leader loop's object, and the thread that runs it."""

    def _declared_calls(self, cls: type) -> list[Sequence[Any]]:
        return []

    def _invoke(self, call: Call) -> None:
        if callable(stop := getattr(self._lock, "stop", None)):
            call.stop = lambda: threads.spawn(self._stop, (call, stop))
        super()._invoke(call)

    def _stop(self, call: Call, stop: Callable[[], object]) -> None:
        scheduler.purpose.set(call.number)
        if self._task:
            type(self._task)().run(Call(call.number, "stop"), stop)
        elif isinstance(stop(), Awaitable):
            stacks.refuse("stop returned an awaitable, but run is not async: define both with async def")

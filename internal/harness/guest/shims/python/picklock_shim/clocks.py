"""Modules time and datetime on the machine's clocks."""

import ctypes
import datetime
import gc
import queue
import sys
import threading
import time
from collections.abc import Callable

from . import patch, scheduler, stacks

_SHORTEST_SLEEP = 1e-4  # seconds; sleep(0) in a loop must let time pass

# A loop that polls the clock lets time pass, by the rule of sim/polling.go.
_FREE_READINGS, _READINGS, _GROWTH = 10_000, 1000, 100


def _count_reading() -> None:
    if task := scheduler.running:
        task.readings += 1
        if task.readings >= _READINGS and (scheduler.machine.has_polled or task.readings >= _FREE_READINGS):
            _sleep_in_poll(task)


def _sleep_in_poll(task: scheduler.Task) -> None:
    machine, waited = scheduler.machine, task.polled
    if waited > max(machine.lease, 1):
        stacks.stop("abort 0 spin-loop", "a loop has polled the clock for longer than the lease")
    span = max(0.001, waited / _GROWTH)
    machine.has_polled = True
    scheduler.block(bool, span)
    task.polled = waited + span


def _wall() -> float:
    _count_reading()
    return scheduler.machine.wall / 1e6


def _monotonic() -> float:
    _count_reading()
    return scheduler.machine.monotonic / 1e6


def _nanoseconds(clock: int) -> int:
    _count_reading()
    is_wall = clock in (time.CLOCK_REALTIME, getattr(time, "CLOCK_TAI", None))
    return 1000 * (scheduler.machine.wall if is_wall else scheduler.machine.monotonic)


def _sleep(seconds: float) -> None:
    if seconds < 0:
        raise ValueError("sleep length must be non-negative")
    stacks.note_sleep(sys._getframe(1), seconds)
    scheduler.block(bool, seconds or _SHORTEST_SLEEP)


def _defaulting(function: Callable[[object], object], default: Callable[[], object]) -> Callable[..., object]:
    return lambda when=None: function(default() if when is None else when)


def _now(cls: type[datetime.datetime], tz: datetime.tzinfo | None = None) -> datetime.datetime:
    return cls.fromtimestamp(_wall(), tz)


def _utcnow(cls: type[datetime.datetime]) -> datetime.datetime:
    return _now(cls, datetime.UTC).replace(tzinfo=None)


def _today(cls: type[datetime.date]) -> datetime.date:
    return cls.fromtimestamp(_wall())


def _patch_builtin(cls: type, **methods: Callable[..., object]) -> None:
    """Replaces class methods of an immutable type. A subclass in its place would break isinstance and pickle."""
    gc.get_referents(vars(cls))[0].update({name: classmethod(method) for name, method in methods.items()})
    ctypes.pythonapi.PyType_Modified(ctypes.py_object(cls))


def install() -> None:
    strftime = time.strftime
    functions: dict[str, Callable[..., object]] = {
        "time": _wall,
        "time_ns": lambda: _nanoseconds(time.CLOCK_REALTIME),
        "clock_gettime": lambda clock: _nanoseconds(clock) / 1e9,
        "clock_gettime_ns": _nanoseconds,
        "sleep": _sleep,
        "asctime": _defaulting(vars(time)["asctime"], lambda: time.localtime()),
        "strftime": lambda layout, when=None: strftime(layout, when or time.localtime()),
    }
    for name in ("monotonic", "perf_counter", "process_time", "thread_time"):
        functions[name] = _monotonic
        functions[name + "_ns"] = lambda: _nanoseconds(time.CLOCK_MONOTONIC)
    for name in ("gmtime", "localtime", "ctime"):
        functions[name] = _defaulting(getattr(time, name), _wall)
    # Like the built-in functions, these must not bind when they are class attributes.
    patch(time, **{name: staticmethod(function) for name, function in functions.items()})
    patch(threading, _time=_monotonic)
    patch(queue, time=_monotonic)
    _patch_builtin(datetime.datetime, now=_now, utcnow=_utcnow)
    _patch_builtin(datetime.date, today=_today)

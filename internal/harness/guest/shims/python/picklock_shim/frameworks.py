"""Spares each machine the import of a large framework.

A machine borrows a loaded copy, which no other machine has meanwhile, and which is first put back as it was loaded.
To the application that is as if its first import of the framework had loaded all of those modules.

The host first has a guest record what a short run imports, sets and replaces. A copy has only the modules that load
without touching any of the application's settings, replacements or code.
"""

import contextlib
import functools
import gc
import importlib
import os
import posix
import random
import sys
import threading
from collections.abc import Callable, Iterator
from importlib.machinery import ModuleSpec
from types import ModuleType
from typing import Any, NoReturn

from . import copies, disk, modules, patch, pristine, replacements, scheduler, snapshot, stacks

_MODE, _, _NAMES = os.environ.get("PICKLOCK_FRAMEWORKS", "").partition(":")
_PACKAGES = frozenset(_NAMES.split(","))
_NOTES = f"{copies.SCRATCH}/frameworks"
_MOST_COPIES = 12  # further machines import the framework themselves

_bootstrap: Any = sys.modules["_frozen_importlib"]
_notes: dict[str, dict[str, None]] = {"module": {}, "loads": {}, "variable": {}, "replaced": {}}  # ordered sets
_displaced: list[object] = []
_building = False


def _note(kind: str, name: str) -> None:
    """Tells later guests. The file is a real one."""
    if name not in _notes[kind]:
        _notes[kind][name] = None
        with open(posix.open(_NOTES, os.O_WRONLY | os.O_CREAT | os.O_APPEND, 0o600), "a") as file:
            print(kind, os.fsencode(name).hex(), file=file)


def _customizations() -> Iterator[tuple[str, str]]:
    """What the running machine has that a new one has not."""
    yield "variable", "DJANGO_SETTINGS_MODULE"  # settings.configure() overrides it
    yield from (("variable", name) for name in modules.changed_variables())
    yield from (("replaced", name) for name in replacements.names())


def _record(load: Callable[[ModuleSpec], Any], spec: ModuleSpec) -> Any:
    if spec.name.partition(".")[0] in _PACKAGES:
        _note("module", spec.name)
    for kind, name in _customizations():
        _note(kind, name)
    return load(spec)


class _Dependent(BaseException):
    """Ends the import of a module that depends on the application."""


class _Environment(dict[bytes, bytes]):
    def __getitem__(self, name: bytes) -> bytes:
        if os.fsdecode(name) in _notes["variable"]:
            raise _Dependent
        return super().__getitem__(name)

    def __iter__(self, *_: object) -> NoReturn:
        raise _Dependent

    __setitem__ = __delitem__ = __iter__


class _Entropy(random.Random):
    """Counts what imports draw, so that a machine that skips them gets the same numbers afterwards."""

    words = 0

    def getrandbits(self, bits: int, /) -> int:
        self.words += (bits + 31) // 32
        return super().getrandbits(bits)


@contextlib.contextmanager
def _offstage() -> Iterator[scheduler.Machine]:
    """Runs code on a machine of no run. Any wait there raises Killed."""
    machine, task, nobody = scheduler.machine, scheduler.running, scheduler.nobody()
    modules.switch(machine, nobody)
    scheduler.machine, scheduler.running = nobody, None
    try:
        yield nobody
    finally:
        modules.switch(nobody, machine)
        scheduler.machine, scheduler.running = machine, task


def _import_all(names: list[str]) -> list[str]:
    """Returns the names of the modules that have loaded."""
    global _building
    disk.isolate()
    vars(os.environ)["_data"] = vars(os.environb)["_data"] = _Environment(os.environb)
    for name in _notes["replaced"]:
        sys.modules.pop(name, None)
        scheduler.machine.module_names.add(name)
        replacements.add(name, None, {})
    _building = True
    with modules.constructing(), snapshot.restorable():
        for name in names:
            with contextlib.suppress(BaseException):  # each machine imports it, and meets any error itself
                importlib.import_module(name)
    _building = False
    return [name for name in names if name in sys.modules]


def _snapshot(own: dict[str, ModuleType]) -> snapshot.Snapshot:
    import logging  # after the replacements

    shared = {name: module for name, module in sys.modules.items() if name not in own}
    namespaces = [vars(module) for module in shared.values() if issubclass(type(module), ModuleType)]
    foreign = {*map(id, (*shared.values(), *namespaces, *gc.get_referents(*namespaces))), *pristine.covered()}
    common = (logging.Logger, threading.Thread, scheduler.Machine, scheduler.Task, ModuleSpec)

    def is_foreign(value: Any) -> bool:
        return str(value.__module__) in shared if issubclass(type(value), type) else issubclass(type(value), common)

    return snapshot.Snapshot(own.values(), foreign, is_foreign)


class _Copy:
    def __init__(self) -> None:
        with _offstage() as builder:
            self._entropy = builder.entropy = _Entropy(0)
            _import_all(list(_notes["loads"]))
            self.modules = {name: module for name, module in sys.modules.items() if name in builder.module_names}
            self._snapshot = _snapshot(self.modules)
        self._lists, self.borrower = builder.lists, builder
        gc.freeze()  # or each full collection would visit the copy

    def lend(self, machine: scheduler.Machine) -> None:
        _displaced.append(self._snapshot.restore())
        self.borrower = machine
        machine.entropy.getrandbits(32 * self._entropy.words)
        for key, handlers in self._lists.items():
            machine.lists.setdefault(key, []).extend(handlers)
        modules.borrowed().update(self.modules)
        sys.modules.update(self.modules)


@functools.cache
def _copies() -> list[_Copy]:
    if not _notes["loads"]:  # a failed import leaves traces, so this attempt is thrown away
        with _offstage():
            for name in _import_all(list(_notes["module"])):
                _note("loads", name)
    return [_Copy()]


def _borrow() -> bool:
    machine, pool = scheduler.machine, _copies()
    if any(name not in _notes[kind] for kind, name in _customizations()):
        return False
    free = next((copy for copy in pool if copy.borrower.ended), None)
    if not free and len(pool) < _MOST_COPIES:
        pool.append(free := _Copy())
    if free:
        free.lend(machine)
    return free is not None


def _reuse(load: Callable[[ModuleSpec], Any], spec: ModuleSpec) -> Any:
    is_local = spec.has_location and stacks.is_own(str(spec.origin)) and not stacks.installed_name(spec.origin)
    if is_local or spec.loader is replacements.loader:
        if _building:
            raise _Dependent
    elif not _building and not modules.borrowed() and not modules.is_shared(spec.name):
        offered = _copies()[0].modules.keys()
        if spec.name in offered and offered.isdisjoint(scheduler.machine.module_names) and _borrow():
            return sys.modules[spec.name]
    return load(spec)


def forget() -> None:
    """Drops what ended machines had left in the copies. Finalizers run, so no machine may have a copy."""
    _displaced.clear()


def install() -> None:
    if _MODE:
        with contextlib.suppress(FileNotFoundError), open(_NOTES) as file:
            for kind, name in map(str.split, file):
                _notes[kind][os.fsdecode(bytes.fromhex(name))] = None
        hook = _record if _MODE == "record" else _reuse
        patch(_bootstrap, _load_unlocked=functools.partial(hook, _bootstrap._load_unlocked))

"""Puts the shared packages back, after each run, as they were when they were loaded.

It covers what can be reached from their modules through classes, objects and containers. The standard library, closures
and native code are out of its reach.
"""

import contextlib
import gc
import sys
from collections import OrderedDict, defaultdict, deque
from collections.abc import Iterable, Iterator
from types import ModuleType
from typing import Any

from . import threads

_MAPPINGS = (dict, defaultdict, OrderedDict)
_SEQUENCES = (list, deque)

_packages: set[str] = set()
_seen: dict[int, object] = {}  # by ID; the value keeps that in use


class _Part:
    """A container or the attributes of a class, with a copy."""

    def __init__(self, owner: Any) -> None:
        self.owner = owner
        self.live: Any = gc.get_referents(vars(owner))[0] if isinstance(owner, type) else owner
        self.saved = self.live.copy()

    def changed(self) -> bool:
        try:
            return bool(self.live != self.saved)
        except Exception:  # a new value that cannot be compared
            return True

    def restore(self) -> None:
        if isinstance(self.live, _MAPPINGS):
            self._restore_entries()
        else:
            self.live.clear()
            (self.live.update if isinstance(self.live, set) else self.live.extend)(self.saved)

    def _restore_entries(self) -> None:
        is_class = isinstance(self.owner, type)
        for key, value in list(self.live.items()):
            if issubclass(type(value), ModuleType) and key not in self.saved:  # its import will not bind it again
                self.saved[key] = value
            elif key not in self.saved:
                type.__delattr__(self.owner, key) if is_class else self.live.pop(key)
        for key, value in self.saved.items():
            if key not in self.live or self.live[key] is not value:
                type.__setattr__(self.owner, key, value) if is_class else self.live.update({key: value})


_parts: list[_Part] = []


def _is_covered(cls: type) -> bool:
    return cls is threads.Lock or str(cls.__module__).partition(".")[0] in _packages


def _contents(value: Any) -> Iterable[Any]:
    """Saves a value if it can change, and lists what it refers to."""
    kind = type(value)
    if kind in _MAPPINGS or (issubclass(kind, type) and _is_covered(value)):
        _parts.append(_Part(value))
        return [inner for key, inner in _parts[-1].saved.items() if not (type(key) is str and key == "__builtins__")]
    if kind in (*_SEQUENCES, set):
        _parts.append(_Part(value))
        return list(value)
    if kind is tuple:
        return list(value)
    if _is_covered(kind) and not issubclass(kind, type):
        with contextlib.suppress(AttributeError):  # it has slots
            return [object.__getattribute__(value, "__dict__")]
    return ()


def _save(pending: list[Any]) -> None:
    while pending:
        value = pending.pop()
        if id(value) not in _seen:
            _seen[id(value)] = value
            pending.extend(_contents(value))


@contextlib.contextmanager
def loading() -> Iterator[None]:
    """Makes what an import adds and changes part of the state to which runs return."""
    before = set(sys.modules)
    untouched = [part for part in _parts if not part.changed()]
    try:
        yield
    finally:
        ours = {*sys.stdlib_module_names, __package__}
        names = [name for name in sys.modules.keys() - before if name.partition(".")[0] not in ours]
        modules = [vars(module) for name in sorted(names) if type(module := sys.modules[name]) is ModuleType]
        _packages.update(name.partition(".")[0] for name in names)
        _seen.update({id(common): common for common in (sys.modules, sys.path, sys.meta_path, sys.argv)})
        changed = [part for part in untouched if part.changed()]
        for part in changed:
            part.saved = part.live.copy()
        _save(modules)
        for part in changed:
            _save(list(part.saved.values() if isinstance(part.saved, dict) else part.saved))


def covered() -> Iterable[int]:
    """The IDs of the objects of the shared packages."""
    return _seen.keys()


def restore() -> None:
    for part in _parts:
        if part.changed():
            part.restore()

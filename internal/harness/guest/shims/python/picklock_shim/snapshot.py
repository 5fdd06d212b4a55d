"""Saves all objects that a set of modules owns, and puts them back.

It follows the garbage collector's references, so it also reaches closures, slots and caches. It compares by identity,
because == would wake a framework's lazy objects.
"""

import _abc  # type: ignore[import-not-found]
import contextlib
import ctypes
import functools
import gc
import itertools
import operator
import random
from abc import ABC, ABCMeta, get_cache_token
from collections import OrderedDict, deque
from collections.abc import Callable, Collection, Iterable, Iterator
from types import CellType, CodeType, FrameType, FunctionType, MemberDescriptorType
from typing import Any, cast

from . import patch

_GROUP = 128  # objects that are compared at once
_ABSENT = object()
_AbstractState = type(vars(ABC)["_abc_impl"])  # its sets are valid only with a version that native code keeps
_LEAVES = {str, int, bool, float, bytes, type(None), CodeType, FrameType, _AbstractState}
_Cache: Any = functools._lru_cache_wrapper
# A proxy may define __dict__ as that of its target.
_generic_dict = ctypes.PYFUNCTYPE(ctypes.py_object, ctypes.c_void_p, ctypes.c_void_p)(
    ("PyObject_GenericGetDict", ctypes.pythonapi)
)
_flatten = itertools.chain.from_iterable


class _Count:
    """Stands in for itertools.count."""

    def __init__(self, start: float = 0, step: float = 1) -> None:
        self._next, self._step = start, step

    def __iter__(self) -> _Count:
        return self

    def __next__(self) -> float:
        value, self._next = self._next, self._next + self._step
        return value


@contextlib.contextmanager
def restorable() -> Iterator[None]:
    """Counters and caches that are made meanwhile keep their state where a snapshot can reach it."""
    count = itertools.count
    patch(itertools, count=_Count)
    patch(functools, _lru_cache_wrapper=lambda function, size, *rest: _Cache(function, size and None, *rest))
    try:
        yield
    finally:
        patch(itertools, count=count)
        patch(functools, _lru_cache_wrapper=_Cache)


def _same(now: Iterable[object], saved: Iterable[object]) -> bool:
    return all(map(operator.is_, now, saved, strict=False))


class _Container:
    """A dictionary, list, set or deque. The methods of its base class bypass those of a subclass."""

    __slots__ = ("base", "owner", "saved", "views")

    def __init__(self, owner: Any, base: Any) -> None:
        self.owner, self.base = owner, base
        self.views: list[Collection[Any]] = (
            [base.keys(owner), base.values(owner)] if issubclass(base, dict) else [owner]
        )
        self.saved = [tuple(view) for view in self.views]

    def restore_if_changed(self, displaced: list[object]) -> None:
        if len(self.views[0]) != len(self.saved[0]) or not all(map(_same, self.views, self.saved, strict=True)):
            displaced.extend(_flatten(self.views))
            self.restore()

    def restore(self) -> None:
        self.base.clear(self.owner)
        if issubclass(self.base, dict):
            for key, value in zip(*self.saved, strict=True):
                self.base.__setitem__(self.owner, key, value)
        else:
            (set.update if self.base is set else self.base.extend)(self.owner, self.saved[0])


class _Class(_Container):
    __slots__ = ()

    def __init__(self, cls: type, attributes: dict[str, Any]) -> None:
        super().__init__(attributes, dict)
        self.base = cls

    def restore(self) -> None:
        """Goes through the class, which has caches of its own."""
        saved = dict(zip(*self.saved, strict=True))
        for name in self.owner.keys() - saved.keys():
            type.__delattr__(self.base, name)
        for name, value in saved.items():
            if self.owner.get(name, _ABSENT) is not value:
                type.__setattr__(self.base, name, value)


class _Containers:
    """Most objects never change, so they are compared in groups, without a Python call for each."""

    def __init__(self, members: list[_Container]) -> None:
        self._members = members
        self._views = [view for member in members for view in member.views]
        self._filled = [view for view in self._views if len(view)]
        self._sizes, self._saved = list(map(len, self._views)), list(_flatten(self._filled))

    def restore(self, displaced: list[object]) -> None:
        if list(map(len, self._views)) == self._sizes and _same(_flatten(self._filled), self._saved):
            return
        for member in self._members:
            member.restore_if_changed(displaced)


class _EmptyDictionaries:
    """Most are those of functions."""

    def __init__(self, dictionaries: list[dict[object, object]]) -> None:
        self._dictionaries = dictionaries

    def restore(self, displaced: list[object]) -> None:
        for filled in filter(None, self._dictionaries):
            displaced.append(filled.copy())
            filled.clear()


@functools.cache
def _slots(cls: type) -> list[Any]:
    if cls is CellType:
        return [vars(cls)["cell_contents"]]
    members = (member for base in cls.__mro__ if "__slots__" in vars(base) for member in vars(base).values())
    return [each for each in members if type(each) is MemberDescriptorType and each.__objclass__ in cls.__mro__]


def _read(slot: Any, owner: object) -> object:
    try:
        return slot.__get__(owner)
    except AttributeError, ValueError:
        return _ABSENT


class _Records:
    """Cells and objects with slots."""

    def __init__(self, owners: list[object]) -> None:
        self._owners, self._referents = owners, gc.get_referents(*owners)
        self._saved = [(slot, owner, _read(slot, owner)) for owner in owners for slot in _slots(cast(Any, type(owner)))]

    def restore(self, displaced: list[object]) -> None:
        referents = gc.get_referents(*self._owners)
        if len(referents) == len(self._referents) and _same(referents, self._referents):
            return
        displaced.append(referents)
        for slot, owner, value in self._saved:
            if _read(slot, owner) is not value:
                slot.__delete__(owner) if value is _ABSENT else slot.__set__(owner, value)


class _Functions:
    """The code and the defaults of functions. Each assignment raises an audit event, so nothing is compared."""

    def __init__(self, functions: list[FunctionType]) -> None:
        self.saved: dict[tuple[FunctionType, str], object] = {}
        self.members = frozenset(functions)
        _function_groups.append(self)

    def restore(self, displaced: list[object]) -> None:
        for (function, name), value in self.saved.items():
            displaced.append(getattr(function, name))
            setattr(function, name, value)


_function_groups: list[_Functions] = []


def before_assignment(owner: object, name: str, *_: object) -> None:
    """Takes the audit events object.__setattr__ and object.__delattr__."""
    if type(owner) is FunctionType:
        for group in _function_groups:
            if owner in group.members:
                group.saved.setdefault((owner, name), getattr(owner, name))


def _registered(cls: ABCMeta) -> list[type]:
    return [member for reference in _abc._get_dump(cls)[0] if (member := reference()) is not None]


class _Registries:
    """The virtual subclasses of abstract classes, which native code keeps."""

    def __init__(self, classes: list[ABCMeta]) -> None:
        self._saved, self._token = [(cls, _registered(cls)) for cls in classes], get_cache_token()

    def restore(self, displaced: list[object]) -> None:
        if self._token == get_cache_token():  # no class at all has been registered
            return
        if changed := [(cls, saved) for cls, saved in self._saved if len(_registered(cls)) != len(saved)]:
            for cls, _ in changed:
                _abc._reset_registry(cls)
            for cls, _ in self._saved:  # a superclass has cached its answer too
                _abc._reset_caches(cls)
            for cls, saved in changed:
                for member in saved:
                    ABCMeta.register(cls, member)
        self._token = get_cache_token()


@functools.cache
def _container_base(cls: type) -> type | None:
    return next((base for base in (OrderedDict, dict, list, set, deque) if issubclass(cls, base)), None)


class Snapshot:
    """Covers what can be reached from roots, except through the IDs in foreign or a value that is_foreign."""

    def __init__(self, roots: Iterable[object], foreign: set[int], is_foreign: Callable[[Any], bool]) -> None:
        self._containers: list[_Container] = []
        self._empty: list[dict[object, object]] = []
        self._records: list[object] = []
        self._generators: list[tuple[random.Random, Any]] = []
        self._functions: list[FunctionType] = []
        self._abstract: list[ABCMeta] = []
        pending, seen = list(roots), set(foreign)
        while pending:
            value = pending.pop()
            if type(value) not in _LEAVES and (address := id(value)) not in seen:
                seen.add(address)
                if type(value) is dict and not value:
                    self._empty.append(value)
                elif not is_foreign(value):
                    pending.extend(self._save(value))
        self._groups: list[_EmptyDictionaries | _Containers | _Records | _Functions | _Registries] = [
            _EmptyDictionaries(self._empty),
            *(_Containers(self._containers[i : i + _GROUP]) for i in range(0, len(self._containers), _GROUP)),
            *(_Records(self._records[i : i + _GROUP]) for i in range(0, len(self._records), _GROUP)),
            _Functions(self._functions),
            _Registries(self._abstract),
        ]

    def _save(self, value: Any) -> list[Any]:
        """Returns what the value refers to."""
        cls: Any = type(value)
        if cls is FunctionType:  # attributes that it gets later need a dictionary now
            self._functions.append(value)
            return [value.__dict__, value.__closure__, value.__defaults__, value.__kwdefaults__]
        if issubclass(cls, type):
            attributes = gc.get_referents(vars(value))[0]
            self._containers.append(_Class(value, attributes))
            if issubclass(cls, ABCMeta) and "_abc_impl" in attributes:
                self._abstract.append(value)
            return [cls, *value.__bases__, *attributes.values()]
        if cls is _Cache and value.cache_info().maxsize:  # its dictionary belongs to a list in C
            return [value.__wrapped__]
        if base := _container_base(cls):
            self._containers.append(_Container(value, base))
        elif cls is random.Random:
            self._generators.append((value, value.getstate()))
        if _slots(cls):
            self._records.append(value)
        return (
            [_generic_dict(id(value), None), *gc.get_referents(value)]
            if cls.__dictoffset__
            else gc.get_referents(value)
        )

    def restore(self) -> list[object]:
        """Returns the values that it has displaced. Their finalizers may change the objects again."""
        displaced: list[object] = []
        for group in self._groups:
            group.restore(displaced)
        for generator, state in self._generators:
            generator.setstate(state)
        return displaced

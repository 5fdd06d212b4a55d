"""Gives objects one hash in place of their addresses, so that the order of a set of them repeats.

A counter would not do: an object of a shared package takes its number in whichever run needs it first. The hash is put
into the type's slot, since a __hash__ attribute would hide that of a later base class, and confuse dataclasses.
"""

import builtins
import ctypes
import importlib
import threading
from typing import Any

from . import patch

_PY_TP_HASH = 59

_build_class = builtins.__build_class__
_constant = ctypes.PYFUNCTYPE(ctypes.c_ssize_t, ctypes.c_void_p)(lambda _: 1)
_get_slot = ctypes.PYFUNCTYPE(ctypes.c_void_p, ctypes.py_object, ctypes.c_int)(("PyType_GetSlot", ctypes.pythonapi))
_CONSTANT = ctypes.cast(_constant, ctypes.c_void_p).value
_BY_ADDRESS = _get_slot(object, _PY_TP_HASH)
_OFFSET = list((ctypes.c_void_p * 24).from_address(id(object))).index(_BY_ADDRESS) * ctypes.sizeof(ctypes.c_void_p)


def _equalize(cls: type) -> None:
    slot = ctypes.c_void_p.from_address(id(cls) + _OFFSET)
    if slot.value == _BY_ADDRESS and not issubclass(cls, type):  # Python keeps large tables of classes
        slot.value = _CONSTANT


def _build_equalized(*args: Any, **keywords: Any) -> Any:
    cls = _build_class(*args, **keywords)
    if issubclass(type(cls), type):
        _equalize(cls)
    return cls


def install() -> None:
    patch(builtins, __build_class__=_build_equalized)
    asyncio = importlib.import_module("asyncio")
    for cls in (threading.Thread, asyncio.Future, asyncio.Task):  # older than the replacement, or written in C
        _equalize(cls)

"""Finds the dictionaries that have been written, by their version numbers (PEP 509) and without reading their entries.

From Python 3.13 on, not every write changes the version, so callers have to compare the entries.
"""

import ctypes
import itertools
import operator
import sys
from collections import OrderedDict
from collections.abc import Iterator
from typing import Generic, TypeVar

_T = TypeVar("_T")

_WORD = 8
_OFFSET = object.__basicsize__ + _WORD  # ma_version_tag follows the object's header and ma_used
_AVAILABLE = sys.hexversion < 0x030D0000 and ctypes.sizeof(ctypes.c_void_p) == _WORD


def has_version(container: object) -> bool:
    """An OrderedDict can be reordered without a new version."""
    return _AVAILABLE and issubclass(type(container), dict) and not issubclass(type(container), OrderedDict)


class Watch(Generic[_T]):
    """Takes pairs of a dictionary that has_version and an item to report for it."""

    def __init__(self, pairs: list[tuple[object, _T]]) -> None:
        self._pairs = pairs  # keeps the addresses valid
        addresses = [id(dictionary) + _OFFSET for dictionary, _ in pairs]
        low, high = min(addresses, default=_WORD), max(addresses, default=_WORD)
        self._words = memoryview((ctypes.c_char * (high - low + _WORD)).from_address(low)).cast("B").cast("Q")
        self._indexes = [(address - low) // _WORD for address in addresses]
        self._seen = list(self._versions())

    def _versions(self) -> Iterator[int]:
        return map(operator.getitem, itertools.repeat(self._words), self._indexes)

    def written(self) -> Iterator[_T]:
        """Yields the items whose dictionaries have been written since the watch began or last yielded them."""
        for i in itertools.compress(range(len(self._seen)), map(operator.ne, self._versions(), self._seen)):
            self._seen[i] = self._words[self._indexes[i]]
            yield self._pairs[i][1]

"""Caches the bytecode of source files that have no valid .pyc, since a guest must not write one beside them.

Entries are named by the hash of their source. Those of the shim and its imports go to the user's cache. Later ones go
to the command's scratch directory, because the guest is confined by then.
"""

import _imp
import contextlib
import importlib.util
import marshal
import os
import posix
import sys
from importlib.machinery import SourceFileLoader
from io import FileIO
from types import CodeType
from typing import Any

from . import patch

_TEMPORARY = f"{os.path.dirname(os.path.dirname(__file__))}-bytecode"
_INTERPRETER = f"{sys.version} {sys.flags.optimize}\n".encode()
_CHECKSUM_SIZE = 8

_compile: Any = SourceFileLoader.source_to_code
_directory = os.environ.pop("PICKLOCK_BYTECODE", "") or _TEMPORARY


def _read(entry: str) -> bytes:
    """Returns nothing for a damaged or incomplete entry. Module posix bypasses the machine's private files."""
    with contextlib.suppress(OSError), FileIO(posix.open(entry, os.O_RDONLY), "rb") as file:
        checksum, data = file.read(_CHECKSUM_SIZE), file.read()
        if checksum == importlib.util.source_hash(data):
            return data
    return b""


def _write(entry: str, data: bytes) -> None:
    flags = os.O_WRONLY | os.O_CREAT | os.O_TRUNC
    with contextlib.suppress(OSError), FileIO(posix.open(entry, flags, 0o600), "wb") as file:
        file.write(importlib.util.source_hash(data) + data)


def _source_to_code(loader: SourceFileLoader, source: object, path: object, *args: object, **options: object) -> Any:
    if not isinstance(source, bytes) or not isinstance(path, str) or options:
        return _compile(loader, source, path, *args, **options)
    entry = f"{_directory}/{importlib.util.source_hash(_INTERPRETER + source).hex()}"
    if not (data := _read(entry)):
        _write(entry, data := marshal.dumps(_compile(loader, source, path, *args)))
    code: CodeType = marshal.loads(data)  # even if just compiled: marshalling can reorder a constant set
    vars(_imp)["_fix_co_filename"](code, path)
    return code


def leave_user_cache() -> None:
    global _directory
    _directory = _TEMPORARY


def install() -> None:
    os.makedirs(_TEMPORARY, exist_ok=True)
    patch(SourceFileLoader, source_to_code=_source_to_code)

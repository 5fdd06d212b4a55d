"""Gives a machine its own files. It reads the real ones until it changes them, and then works on private copies.

The copies are in a directory of the machine. Paths stay as they are, so they are equal on all machines and in all runs.
"""

import builtins
import contextlib
import fcntl
import io
import itertools
import os
import pathlib
import time
from collections.abc import Callable, Iterator
from typing import Any

from . import patch, scheduler, stacks

DIRECTORY = "/picklock"
"""Is empty on each new machine. For a lock, only this is private."""

_COPIES = f"{pathlib.Path(__file__).parents[2]}/files-{os.getpid()}"
_DEVICES = ("/dev/", "/proc/", "/sys/")
_WRITES = os.O_WRONLY | os.O_RDWR | os.O_CREAT | os.O_TRUNC
_REAL_TIMES = 1.5e9  # a later time is not from a simulated clock
_FLOCK_POLL = 0.01  # seconds

_numbers = itertools.count()
_translating = False  # the file operations of this module are real


class _Disk:
    def __init__(self) -> None:
        self.root = f"{_COPIES}/{next(_numbers)}"
        self.scope = DIRECTORY + "/"
        self.removed = [DIRECTORY + "/"]  # no real file shows at or below these
        self.modified: dict[str, float] = {}  # on the machine's clock

    def _name(self, path: Any) -> str:
        """The absolute form of a path that is private; otherwise empty."""
        if not isinstance(path, str | bytes | os.PathLike) or not path:
            return ""
        name = os.path.abspath(os.fsdecode(path))
        if (name + "/").startswith(DIRECTORY + "/"):
            os.makedirs(self.root + DIRECTORY, exist_ok=True)
        return name if (name + "/").startswith(self.scope) and not name.startswith(_DEVICES) else ""

    def shows(self, name: str) -> bool:
        return not (name + "/").startswith(tuple(self.removed))

    def read(self, path: Any) -> Any:
        name = self._name(path)
        return self.root + name if name and (os.path.lexists(self.root + name) or not self.shows(name)) else path

    def write(self, path: Any) -> Any:
        import shutil  # not before install, or rmtree would work through descriptors

        name = self._name(path)
        if not name:
            return path
        copy, directory = self.root + name, name if os.path.isdir(name) else os.path.dirname(name)
        if self.shows(directory) and os.path.isdir(directory):
            os.makedirs(self.root + directory, exist_ok=True)
        if self.shows(name) and os.path.isfile(name) and not os.path.lexists(copy):
            shutil.copy(name, copy)
        return copy

    def move(self, path: Any) -> Any:
        """Prepares a file or a whole directory for being removed or renamed."""
        copy = self.write(path)
        if name := self._name(path):
            if os.path.isdir(copy):
                for entry in self.entries(name):
                    self.move(os.path.join(name, entry))
            if self.shows(name) and os.path.lexists(name):
                self.removed.append(name + "/")
        return copy

    def entries(self, path: Any) -> list[str]:
        name = self._name(path)
        real = os.listdir(name) if self.shows(name) and os.path.isdir(name) else []
        return sorted({*os.listdir(self.root + name), *(entry for entry in real if self.shows(f"{name}/{entry}"))})


_disks = scheduler.Local(_Disk)


def isolate() -> None:
    """Makes all files of the running machine private."""
    _disks.of(scheduler.machine).scope = "/"


def discard() -> None:
    """Removes the files of all machines."""
    import shutil

    with _real_files():
        shutil.rmtree(_COPIES, ignore_errors=True)


@contextlib.contextmanager
def _real_files() -> Iterator[_Disk]:
    global _translating
    disk, _translating = _disks.of(scheduler.machine), True
    try:
        yield disk
    except OSError as error:
        for attribute in ("filename", "filename2"):
            if isinstance(path := getattr(error, attribute), str):
                setattr(error, attribute, path.removeprefix(disk.root))
        raise
    finally:
        _translating = False


def _translated(real: Callable[..., Any], *uses: Callable[[_Disk, Any], Any]) -> Callable[..., Any]:
    """Wraps a function whose first arguments are paths, with one use for each."""
    changes = any(use is not _Disk.read for use in uses)

    def function(*args: Any, **options: Any) -> Any:
        if _translating:
            return real(*args, **options)
        args = (*args, *(options.pop(key) for key in ("path", "src", "dst", "database") if key in options))
        if any(key.endswith("dir_fd") and value is not None for key, value in options.items()):
            if changes and _disks.of(scheduler.machine).scope == "/":
                stacks.unsupported("changing a file through dir_fd")
            return real(*args, **options)
        with _real_files() as disk:
            paths = [use(disk, path) for use, path in zip(uses, args, strict=False)]
            result = real(*paths, *args[len(paths) :], **options)
            if changes:
                disk.modified[str(paths[-1])] = time.time()
            return result

    return function


def _is_copy(path: object) -> bool:
    return isinstance(path, str) and path.startswith(_COPIES)


def _dated(stat: Callable[..., os.stat_result]) -> Callable[..., os.stat_result]:
    """A file lock compares the time of its file with the clock."""

    def function(path: Any, **options: Any) -> os.stat_result:
        found = stat(path, **options)
        if not _is_copy(path) or found.st_mtime < _REAL_TIMES:
            return found
        modified = _disks.of(scheduler.machine).modified.get(path, 0)
        os.utime(path, (modified, modified), follow_symlinks=False)
        return stat(path, **options)

    return function


class _Entry:
    """Stands in for os.DirEntry."""

    def __init__(self, directory: str, name: str) -> None:
        self.name, self.path = name, os.path.join(directory, name)

    def __fspath__(self) -> str:
        return self.path

    def is_dir(self, *, follow_symlinks: bool = True) -> bool:
        return os.path.isdir(self.path) and (follow_symlinks or not self.is_symlink())

    def is_file(self, *, follow_symlinks: bool = True) -> bool:
        return os.path.isfile(self.path) and (follow_symlinks or not self.is_symlink())

    def is_symlink(self) -> bool:
        return os.path.islink(self.path)

    def is_junction(self) -> bool:
        return False

    def stat(self, *, follow_symlinks: bool = True) -> os.stat_result:
        return os.stat(self.path, follow_symlinks=follow_symlinks)


class _Entries(contextlib.AbstractContextManager["_Entries"]):
    """Stands in for the result of os.scandir."""

    def __init__(self, directory: Any, names: list[str]) -> None:
        self._rest = (_Entry(os.fsdecode(directory), name) for name in names)

    def __iter__(self) -> "_Entries":
        return self

    def __next__(self) -> _Entry:
        return next(self._rest)

    def close(self, *_: object) -> None:
        self._rest.close()

    __exit__ = close


def _merged(real: Callable[[Any], Any], present: Callable[[Any, list[str]], Any]) -> Callable[..., Any]:
    def function(path: Any = ".") -> Any:
        if not _translating:
            with _real_files() as disk:
                if _is_copy(disk.read(path)):
                    return present(path, disk.entries(path))
        return real(path)

    return function


def _waiting(flock: Callable[[Any, int], None]) -> Callable[[Any, int], None]:
    """A real wait would stop the thread that has the file lock too."""

    def function(file: Any, operation: int) -> None:
        while not operation & fcntl.LOCK_NB:
            with contextlib.suppress(BlockingIOError):
                return flock(file, operation | fcntl.LOCK_NB)
            time.sleep(_FLOCK_POLL)
        return flock(file, operation)

    return function


def install() -> None:
    read, write, move = _Disk.read, _Disk.write, _Disk.move
    real_open: Any = io.open
    open_to_read, open_to_write = _translated(os.open, read), _translated(os.open, write)

    def open_descriptor(path: Any, flags: int, mode: int = 0o777, **options: Any) -> Any:
        return (open_to_write if flags & _WRITES else open_to_read)(path, flags, mode, **options)

    def open_file(*args: Any, opener: Any = None, **options: Any) -> Any:
        return real_open(*args, opener=opener or (lambda path, flags: os.open(path, flags, 0o666)), **options)

    functions = {
        "open": open_descriptor,
        "listdir": _merged(os.listdir, lambda _, names: names),
        "scandir": _merged(os.scandir, _Entries),
        "link": _translated(os.link, write, write),
        "symlink": _translated(os.symlink, lambda _, target: target, write),
        **{name: _translated(_dated(getattr(os, name)), read) for name in ("stat", "lstat")},
        **{name: _translated(getattr(os, name), read) for name in ("access", "readlink")},
        **{name: _translated(getattr(os, name), write) for name in ("chmod", "chown", "mkdir", "truncate", "utime")},
        **{name: _translated(getattr(os, name), move) for name in ("remove", "rmdir", "unlink")},
        **{name: _translated(getattr(os, name), move, write) for name in ("rename", "replace")},
    }
    if hasattr(os, "listxattr"):  # shutil.copy2 asks
        functions["listxattr"] = _translated(os.listxattr, read)
    unbound = {name: staticmethod(function) for name, function in functions.items()}  # like the built-in functions
    patch(os, **unbound)
    if accessor := vars(pathlib).get("_NormalAccessor"):  # Python 3.10
        patch(accessor, **unbound | {"open": staticmethod(open_file)})
    for module in (builtins, io):
        patch(module, open=staticmethod(open_file))
    patch(fcntl, flock=_waiting(fcntl.flock))
    with contextlib.suppress(ImportError):
        import _sqlite3

        patch(_sqlite3, connect=_translated(_sqlite3.connect, _database))


def _database(disk: _Disk, path: Any) -> Any:
    return path if str(path).startswith((":memory:", "file:")) else disk.write(path)

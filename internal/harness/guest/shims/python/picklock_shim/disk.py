"""Has Python's file functions use the running machine's files. What they miss, the host's confinement refuses."""

import contextlib
import fcntl
import importlib
import io
import os
import shutil
import sys
import time
from collections.abc import Callable, Iterator
from types import FunctionType
from typing import Any

from . import copies, patch, scheduler
from .copies import Disk

_WRITES = os.O_WRONLY | os.O_RDWR | os.O_CREAT | os.O_TRUNC
_REAL_TIMES = 1.5e9  # a later time is not from a simulated clock
_FLOCK_POLL = 0.01  # seconds

_translating = False  # the file operations of this module are real
_disks = scheduler.Local(Disk)
_chdir, _RealFileIO = os.chdir, io.FileIO


def isolate() -> None:
    """Makes all files of the running machine private."""
    disk = _disks.of(scheduler.machine)
    disk.scope = "/"
    disk.report("root", disk.root)


@contextlib.contextmanager
def reporting_reads() -> Iterator[None]:
    """Tells the host which files the running machine reads meanwhile, and which it has open for reading."""
    with _real_files() as disk:
        disk.reports_reads = True
        readable = (name for descriptor, name in disk.opened.items() if _can_read(descriptor, disk.read(name)))
        for name in sorted({*readable, *disk.dbm_files}):
            disk.note_read(name, "open")
    try:
        yield
    finally:
        disk.reports_reads = False


def _can_read(descriptor: int, place: str) -> bool:
    try:
        is_readable = fcntl.fcntl(descriptor, fcntl.F_GETFL) & os.O_ACCMODE != os.O_WRONLY
        return is_readable and os.path.samestat(os.fstat(descriptor), os.stat(place))
    except OSError:  # it has been closed
        return False


def _note_read(path: Any, kind: str) -> None:
    if _disks.of(scheduler.machine).reports_reads and not _translating:
        with _real_files() as disk:
            disk.note_read(path, kind)


def discard() -> None:
    """Removes the files of all machines."""
    with _real_files():
        shutil.rmtree(copies.ROOT, ignore_errors=True)


@contextlib.contextmanager
def _real_files() -> Iterator[Disk]:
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


def switch(old: scheduler.Machine, new: scheduler.Machine) -> None:
    if _disks.of(old).real_cwd != _disks.of(new).real_cwd:
        with contextlib.suppress(FileNotFoundError):  # the machine has removed it
            _chdir(_disks.of(new).real_cwd)


def _change_directory(path: Any) -> None:
    with _real_files() as disk:
        name = disk.absolute(disk.opened.get(path, path))
        place = disk.read(name)
        if os.path.isdir(place) and os.path.isdir(name):  # imports and native code see only the real files
            place = name
        _chdir(place)
        disk.cwd, disk.real_cwd = name, place


def _below(directory: int | None, path: Any) -> Any:
    if directory is None:
        return path
    known = _disks.of(scheduler.machine).opened.get(directory, f"/dev/fd/{directory}")
    return os.path.join(known, os.fsdecode(path))


def _translated(real: Callable[..., Any], *uses: Callable[..., Any], follow: bool = True) -> Callable[..., Any]:
    """Wraps a function whose first arguments are paths, with one use for each. follow is its way with a final link."""
    changes = any(use is not Disk.read for use in uses)

    def function(*args: Any, **options: Any) -> Any:
        if _translating:
            return real(*args, **options)
        given = [*args, *(options.pop(key) for key in ("path", "src", "dst", "database") if key in options)]
        for key, position in (("src_dir_fd", 0), ("dst_dir_fd", 1), ("dir_fd", len(uses) - 1)):
            if key in options:
                given[position] = _below(options.pop(key), given[position])
        with _real_files() as disk:
            follows = options.get("follow_symlinks", follow)
            paths = [use(disk, path, follows) for use, path in zip(uses, given, strict=False)]
            if given and not changes:
                disk.note_read(given[0], "entry", follows)
            result = real(*paths, *given[len(paths) :], **options)
            if changes:
                disk.modified[str(paths[-1])] = time.time()
            return result

    return function


def _is_copy(path: object) -> bool:
    return isinstance(path, str) and path.startswith(copies.ROOT)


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

    def __iter__(self) -> _Entries:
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
                path = disk.opened.get(path, path) if isinstance(path, int) else path
                disk.note_read(path, "contents")
                if disk.read(path) is not path:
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


def _opening(real: Callable[..., int]) -> Callable[..., int]:
    to_read, to_write = _translated(real, Disk.read), _translated(real, Disk.write)

    def function(path: Any, flags: int, mode: int = 0o777, *, dir_fd: int | None = None) -> int:
        if flags & os.O_ACCMODE != os.O_WRONLY:
            _note_read(_below(dir_fd, path), "contents")
        descriptor: int = (to_write if flags & _WRITES else to_read)(path, flags, mode, dir_fd=dir_fd)
        disk = _disks.of(scheduler.machine)
        disk.opened[descriptor] = disk.absolute(_below(dir_fd, path))
        return descriptor

    return function


def _tracing(connect: Callable[..., Any]) -> Callable[..., Any]:
    """SQLite reads its file in native code, so each statement counts as a read."""

    def function(*args: Any, **options: Any) -> Any:
        disk = _disks.of(scheduler.machine)
        disk.last_sqlite = ""
        connection = connect(*args, **options)
        if name := disk.last_sqlite:
            connection.set_trace_callback(lambda _: _note_read(name, "contents"))
        return connection

    return function


def _opener(path: Any, flags: int) -> int:
    return os.open(path, flags, 0o666)


class _FileIOType(type(io.FileIO)):  # type: ignore[misc]
    def __instancecheck__(cls, instance: object) -> bool:
        return type.__instancecheck__(_RealFileIO if cls is FileIO else cls, instance)


class FileIO(io.FileIO, metaclass=_FileIOType):
    def __init__(self, file: Any, mode: str = "r", closefd: bool = True, opener: Any = None) -> None:
        super().__init__(file, mode, closefd, opener or _opener)


def _os_functions() -> dict[str, Callable[..., Any]]:
    read, write, move = Disk.read, Disk.write, Disk.move

    def each(names: str, *uses: Callable[..., Any], follow: bool = True) -> dict[str, Callable[..., Any]]:
        return {name: _translated(vars(os)[name], *uses, follow=follow) for name in names.split() if name in vars(os)}

    return {
        "open": _opening(os.open),
        "listdir": _merged(os.listdir, lambda _, names: names),
        "scandir": _merged(os.scandir, _Entries),
        "chdir": _change_directory,
        "fchdir": _change_directory,
        "getcwd": lambda: _disks.of(scheduler.machine).cwd,
        "getcwdb": lambda: os.fsencode(os.getcwd()),
        "stat": _translated(_dated(os.stat), read),
        "lstat": _translated(_dated(os.lstat), read, follow=False),
        **each("access getxattr listxattr statvfs", read),
        **each("readlink", read, follow=False),
        **each("chmod chown removexattr setxattr truncate utime", write),
        **each("lchmod lchown mkdir mkfifo mknod", write, follow=False),
        **each("link", write, write, follow=False),
        **each("symlink", lambda _, target, __: target, write, follow=False),
        **each("remove rmdir unlink", move, follow=False),
        **each("rename replace", move, write, follow=False),
    }


def _rebind(replacements: dict[int, Any]) -> None:
    """Replaces objects, by ID, also where the modules that start-up code has imported keep their own references."""
    for name, module in list(sys.modules.items()):
        if name in ("posix", "_io", __name__):  # imports and this module use the real functions
            continue
        members = list(getattr(module, "__dict__", {}).values())
        for owner in [module, *(each for each in members if type(each) is type and each.__module__ == name)]:
            for attribute, value in list(getattr(owner, "__dict__", {}).items()):
                plain = value.__func__ if type(value) is staticmethod else value
                if new := replacements.get(id(plain)):  # like a built-in function, it must not bind as a method
                    setattr(owner, attribute, new if isinstance(new, type) else staticmethod(new))
                elif type(plain) is FunctionType and plain.__defaults__:
                    plain.__defaults__ = tuple(replacements.get(id(each), each) for each in plain.__defaults__)


def install() -> None:
    real_open: Any = io.open

    def open_file(*args: Any, opener: Any = None, **options: Any) -> Any:
        return real_open(*args, opener=opener or _opener, **options)

    replacements = {id(vars(os)[name]): function for name, function in _os_functions().items()}
    databases = ("_sqlite3", "connect", Disk.sqlite), ("_dbm", "open", Disk.dbm), ("_gdbm", "open", Disk.dbm)
    for module, name, use in databases:
        with contextlib.suppress(ImportError):
            real = getattr(importlib.import_module(module), name)
            function = _translated(real, use)
            replacements[id(real)] = _tracing(function) if use is Disk.sqlite else function
    _rebind(replacements | {id(real_open): open_file, id(io.FileIO): FileIO})
    patch(fcntl, flock=_waiting(fcntl.flock))
    os.putenv("SQLITE_TMPDIR", copies.SCRATCH)  # for large sorts

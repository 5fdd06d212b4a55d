"""The files of one machine: the real ones until it changes them, and then private copies.

The copies are in a directory of the machine. Paths stay as they are, so they are equal on all machines and in all runs.
The methods that take a path return the one to use in its place. They need the real functions of module os.
"""

import itertools
import os
import pathlib
import shutil
import urllib.parse
from typing import Any

from . import host, scheduler

DIRECTORY = "/picklock"
"""Is empty on each new machine. Only this is private until the machine is isolated."""

SCRATCH = str(pathlib.Path(__file__).parents[2])
"""What a confined guest may write. All guests of a command share it."""

ROOT = f"{SCRATCH}/files-{os.getpid()}"
FIRST_DIRECTORY = os.getcwd()

_MAX_LINKS = 40
_numbers = itertools.count()


def _is_device(name: str) -> bool:
    return name.startswith(("/dev/", "/proc/", "/sys/")) and not name.startswith("/dev/shm/")


class Disk:
    def __init__(self) -> None:
        self.root = f"{ROOT}/{next(_numbers)}"
        self.scope = DIRECTORY + "/"
        self.removed = [DIRECTORY + "/"]  # no real file shows at or below these
        self.modified: dict[str, float] = {}  # on the machine's clock
        self.opened: dict[int, str] = {}  # the paths of descriptors
        self.cwd = self.real_cwd = FIRST_DIRECTORY
        self.reports_reads = False  # while the invariant is evaluated
        self.dbm_files: set[str] = set()
        self.last_sqlite = ""  # the database that the latest connection has opened
        self._written = False

    def absolute(self, path: Any) -> str:
        return os.path.normpath(os.path.join(self.cwd, os.fsdecode(path)))

    def _name(self, path: Any, follow: bool = True) -> str:
        """The absolute form of a path that is private; otherwise empty."""
        if not isinstance(path, str | bytes | os.PathLike) or not path:
            return ""
        name = self.absolute(path)
        if (name + "/").startswith(DIRECTORY + "/"):
            os.makedirs(self.root + DIRECTORY, exist_ok=True)
        if self._written and self.scope == "/":
            name = self._without_links(name, follow)
        return name if (name + "/").startswith(self.scope) and not _is_device(name) else ""

    def _without_links(self, name: str, follow: bool) -> str:
        """The kernel would follow a private link to a real file."""
        resolved, rest, links = "/", name.split("/"), 0
        while rest:
            step = os.path.normpath(os.path.join(resolved, rest.pop(0)))
            place = self._place(step)
            if (rest or follow) and links < _MAX_LINKS and not _is_device(step) and os.path.islink(place):
                rest[:0] = os.path.join(resolved, os.readlink(place)).split("/")
                step, links = "/", links + 1
            resolved = step
        return resolved

    def resolved(self, path: Any, follow: bool = True) -> str:
        """The name by which the host knows a file."""
        return self._without_links(self.absolute(path), follow)

    def note_read(self, path: Any, kind: str, follow: bool = True) -> None:
        if self.reports_reads and isinstance(path, str | bytes | os.PathLike):
            scheduler.machine.send(f"read 0 {kind} {host.encode(self.resolved(path, follow))}")

    def report(self, what: str, name: str) -> None:
        """Sends the action "file". The host follows only the files of isolated machines."""
        if self.scope == "/":
            scheduler.machine.send(f"file 0 {what} {host.encode(name)}")

    def _shows(self, name: str) -> bool:
        return not (name + "/").startswith(tuple(self.removed))

    def _place(self, name: str) -> str:
        is_copied = self._written and os.path.lexists(self.root + name)
        return self.root + name if is_copied or not self._shows(name) else name

    def read(self, path: Any, follow: bool = True) -> Any:
        name = self._name(path, follow)
        place = name and self._place(name)
        return path if not name or (place == self.absolute(path) and self.cwd == self.real_cwd) else place

    def write(self, path: Any, follow: bool = True) -> Any:
        self._written = True
        name = self._name(path, follow)
        if not name:
            return path
        copy, is_link = self.root + name, os.path.islink(name)
        for directory in (os.path.dirname(name), name):
            if self._shows(directory) and os.path.isdir(directory) and not os.path.islink(directory):
                os.makedirs(self.root + directory, exist_ok=True)
        if self._shows(name) and (is_link or os.path.isfile(name)) and not os.path.lexists(copy):
            shutil.copy(name, copy, follow_symlinks=False)
        return copy

    def move(self, path: Any, follow: bool = False) -> Any:
        """Prepares a file or a whole directory for being removed or renamed."""
        copy = self.write(path, follow)
        if name := self._name(path, follow):
            if os.path.isdir(copy) and not os.path.islink(copy):
                for entry in self.entries(name):
                    self.move(os.path.join(name, entry))
            if self._shows(name) and os.path.lexists(name):
                self.removed.append(name + "/")
                self.report("removed", name)
        return copy

    def sqlite(self, path: Any, follow: bool = True) -> Any:
        """SQLite also takes URIs, and keeps recent transactions in a second file."""
        text = os.fsdecode(path)
        if text.startswith("file:"):
            uri = urllib.parse.urlsplit(text)
            if "mode=memory" in uri.query:
                return path
            return f"file:{urllib.parse.quote(self.sqlite(urllib.parse.unquote(uri.path)), '/:')}?{uri.query}"
        if text in ("", ":memory:"):
            return path
        if self.scope == "/":
            self.last_sqlite = self.resolved(text)
            self.report("database", self.last_sqlite)
        return self._with_companions(text, "-wal", "-journal")

    def dbm(self, path: Any, follow: bool = True) -> Any:
        text, suffixes = os.fsdecode(path), (".db", ".dir", ".pag")
        for suffix in ("", *suffixes):
            self.dbm_files.add(name := self.resolved(text + suffix))
            self.report("database", name)
            self.note_read(name, "contents")
        return self._with_companions(text, *suffixes)

    def _with_companions(self, path: str, *suffixes: str) -> Any:
        for suffix in suffixes:
            self.move(path + suffix)  # native code may remove the copy, which must not come back
        return self.write(path)

    def entries(self, path: Any) -> list[str]:
        name = self._name(path)
        real = os.listdir(name) if self._shows(name) and os.path.isdir(name) else []
        return sorted({*os.listdir(self._place(name)), *(entry for entry in real if self._shows(f"{name}/{entry}"))})

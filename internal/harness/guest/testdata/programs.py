"""Small programs that must print the same with and without the shim. Each runs in a directory of its own."""

import asyncio
import contextvars
import dbm
import glob
import io
import logging
import os
import queue
import shelve
import shutil
import sqlite3
import sys
import tarfile
import tempfile
import threading
import zipfile
from concurrent.futures import Future, ThreadPoolExecutor
from pathlib import Path


def tree():
    return sorted((str(path), path.is_file() and path.read_text()) for path in Path().rglob("*"))


def case_glob():
    Path("sub/new.txt").write_text("new")
    os.remove("sub/old.txt")
    return tree(), glob.glob("*/*.txt"), list(Path().glob("sub/new.txt")), list(os.walk("sub"))


def case_temporary():
    with tempfile.TemporaryDirectory() as name, tempfile.TemporaryFile() as file:
        Path(name, "a/b").mkdir(parents=True)
        Path(name, "a/b/c").touch()
        inside = os.listdir(name), file.write(b"x")
    with tempfile.NamedTemporaryFile("w", buffering=1) as named:
        named.write("line\n")
        return inside, os.path.exists(name), Path(named.name).read_text()


def case_chdir():
    os.mkdir("new")
    os.chdir("new")
    Path("file").write_text(Path("../data").read_text())
    inside = Path.cwd().name, os.listdir(), os.listdir("../sub")
    os.chdir("..")
    return inside, tree()


def case_trees():
    shutil.copytree("sub", "copy")
    shutil.move("data", "copy")
    shutil.rmtree("sub")
    return tree()


def case_links():
    os.symlink(os.path.abspath("data"), "absolute")
    os.symlink("sub", "relative")
    Path("absolute").write_text("through the link")
    seen = Path("relative/old.txt").read_text(), os.readlink("relative"), os.path.islink("absolute")
    os.remove("relative")
    return seen, tree()


def case_descriptors():
    directory = os.open("sub", os.O_RDONLY)
    os.rename("old.txt", "renamed", src_dir_fd=directory, dst_dir_fd=directory)
    names = os.listdir(directory)
    os.close(directory)
    with io.FileIO("data", "a") as raw, open("data", "rb") as buffered:
        return names, raw.write(b"!"), isinstance(buffered.raw, io.FileIO), isinstance(raw, io.RawIOBase), tree()


def case_sqlite():
    with sqlite3.connect("file:a%20b.db?mode=rwc", uri=True) as db:
        db.executescript("pragma journal_mode=wal; create table t(x); insert into t values (1)")
    sqlite3.connect("file::memory:", uri=True).execute("create table t(x)")
    return sqlite3.connect(Path("a b.db")).execute("select * from t").fetchall(), sorted(os.listdir())


def case_shelve():
    with shelve.open("shelf") as shelf:
        shelf["key"] = [1]
    with shelve.open("shelf", "r") as shelf:
        return dict(shelf), dbm.whichdb("shelf")


def case_archives():
    with tarfile.open("a.tar", "w") as tar, zipfile.ZipFile("a.zip", "w") as archive:
        tar.add("sub")
        archive.writestr("data", "unpacked")
    shutil.unpack_archive("a.zip")
    return tarfile.is_tarfile("a.tar"), Path("data").read_text()


def case_logging():
    log = logging.getLogger("program")
    log.addHandler(logging.FileHandler("data"))
    log.error("appended")
    return tree()


def case_streams():
    return [(os.isatty(stream.fileno()), stream.isatty()) for stream in (sys.stdin, sys.stdout, sys.stderr)]


def case_recorded_exception():
    future = Future()
    try:
        error = KeyError("again")
        raise error from error
    except KeyError as caught:
        future.set_exception(caught)
    return future.exception()


def case_thread_context():
    variable, seen = contextvars.ContextVar("variable", default="unset"), queue.Queue()
    variable.set("set")
    options = {"context": contextvars.copy_context()} if sys.version_info >= (3, 14) else {}
    threading.Thread(target=lambda: seen.put(variable.get()), **options).start()
    return seen.get()


def case_executor():
    with ThreadPoolExecutor(2) as pool:
        return list(pool.map(abs, [-1, -2])), pool.submit(int, "x").exception()


def case_asyncio():
    async def main():
        late = asyncio.wait_for(asyncio.Event().wait(), 0.001)
        return await asyncio.gather(late, asyncio.to_thread(int, "7"), return_exceptions=True)

    return asyncio.run(main())


class Job:
    lease, longest = 1, 1

    def __init__(self, m):
        pass

    def run(self):
        root = os.getcwd()
        for name in sorted(os.listdir()):
            os.chdir(os.path.join(root, name))
            print(name, repr(globals()[name]()))


if __name__ == "__main__":
    Job(None).run()

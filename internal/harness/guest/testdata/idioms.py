"""The Python cases of TestIdioms, as functions named after the lock's key."""

import asyncio
import contextlib
import dataclasses
import ipaddress
import logging
import platform
import signal
import socket
import sys
import tempfile
import threading
import time
import uuid
from concurrent.futures import ThreadPoolExecutor

sys.stdout.reconfigure(line_buffering=True)
log = logging.getLogger("app")
log.addHandler(logging.StreamHandler())


class LazyProxy:
    @property
    def __class__(self):
        raise RuntimeError("not configured")


settings = LazyProxy()


def request(*words):
    return (f"*{len(words)}\r\n" + "".join(f"${len(word)}\r\n{word}\r\n" for word in words)).encode()


def names(m):
    async def task_name():
        return asyncio.current_task().get_name()

    print(asyncio.run(task_name()), ThreadPoolExecutor().submit(threading.current_thread).result().name)
    print(tempfile.mktemp())


def logs(m):
    log.warning("once")
    sys.stdout.buffer.write(b"bytes\n")


def identity(m):
    print(ipaddress.ip_address(socket.gethostbyname(socket.gethostname())), platform.uname().node, platform.platform())


def addresses(m):
    with socket.socket(socket.AF_INET, socket.SOCK_DGRAM) as probe:
        probe.connect((m.host, 9))
        print(probe.getsockname()[0], socket.gethostbyname_ex(socket.gethostname()), f"{uuid.getnode():012x}")
        probe.send(b"")


def sets(m):
    class Plain:
        __slots__ = ()

    class Text(Plain, str):
        pass

    @dataclasses.dataclass(unsafe_hash=True)
    class Value:
        n: int

    async def task():
        return asyncio.current_task()

    for make in (Plain, threading.Thread, lambda: asyncio.run(task())):
        objects = [make() for _ in range(8)]
        print(*(objects.index(o) for o in set(objects)))
    print(Text("a") in {"a"}, hash(Value(1)) != hash(Value(2)))


def signals(m):
    asyncio.new_event_loop().add_signal_handler(signal.SIGTERM, print)


def dropped(m):
    connection = socket.create_connection((m.host, m.port))
    connection.sendall(request("SUBSCRIBE", m.name))
    connection.recv(99)
    connection = socket.create_connection((m.host, m.port))
    time.sleep(0.1)
    connection.sendall(request("PUBLISH", m.name, "hello"))
    print(connection.recv(99).decode().strip())


def future(m):
    ThreadPoolExecutor().submit(lambda: m.name == "c1" and m.missing)


def handled(m):
    with contextlib.suppress(AttributeError):
        ThreadPoolExecutor().submit(lambda: m.missing).result()


def callback(m):
    loop = asyncio.new_event_loop()
    loop.call_soon(lambda: m.name == "c1" and m.missing)
    loop.run_until_complete(asyncio.sleep(0))


def delegated(m):
    async def send():
        loop = asyncio.get_running_loop()
        await loop.create_task(loop.sock_sendall(connection, request("INCR", "store")))

    connection = socket.create_connection((m.host, m.port))
    threading.Thread(target=asyncio.run, args=[send()]).start()
    time.sleep(0.1)


class Lock:
    def __init__(self, m):
        self.m = m
        self.fair = m.key == "misplaced"
        if m.key == "misspelled":
            self.tryLock = self.lock
        if m.key == "constructor":
            raise OSError("no luck")

    def lock(self, call):
        globals()[self.m.key](self.m)
        return True

    def unlock(self):
        pass

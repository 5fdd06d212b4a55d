"""The cases of TestConformance, as functions named after the lock's key."""

import _socket
import asyncio
import contextlib
import datetime
import os
import platform
import queue
import random
import secrets
import socket
import ssl
import subprocess
import sys
import threading
import time
import uuid
from concurrent.futures import ThreadPoolExecutor

count = 0


def case_elapsed(m, call):
    clocks = [time.time, time.monotonic, time.perf_counter, lambda: time.monotonic_ns() / 1e9]
    clocks.append(lambda: time.clock_gettime(time.CLOCK_MONOTONIC))
    before = [clock() for clock in clocks]
    time.sleep(0.5)
    threading.Event().wait(0.5)
    asyncio.run(asyncio.sleep(0.5))
    with contextlib.suppress(queue.Empty):
        queue.SimpleQueue().get(timeout=0.5)
    for clock, began in zip(clocks, before, strict=True):
        print(round((clock() - began) * 100) * 10)


def case_wall(m, call):
    dates = [datetime.datetime.now(), datetime.datetime.today(), datetime.datetime.now(datetime.UTC)]
    times = [time.time(), time.time_ns() / 1e9, time.mktime(time.gmtime()), time.clock_gettime(time.CLOCK_REALTIME)]
    for seconds in times + [date.timestamp() for date in dates]:
        print(int(seconds) % 86400 // 10 * 10)


def case_timers(m, call):
    threading.Timer(0.2, print, ["second"]).start()
    never = threading.Timer(0.25, print, ["never"])
    never.start()
    with ThreadPoolExecutor() as pool:
        pool.submit(lambda: (time.sleep(0.3), print("third")))
        pool.submit(lambda: (time.sleep(0.1), print("first"), never.cancel()))


def case_globals(m, call):
    import counter

    global count
    count += 1
    counter.count += 1
    print(count, counter.count)


def case_random(m, call):
    generators = [random, random.Random(), random.SystemRandom()]
    print(*(g.random() for g in generators), os.urandom(8), secrets.token_hex(), uuid.uuid1(), uuid.uuid4(), sep="\n")


def case_identity(m, call):
    print(os.getpid(), socket.gethostname(), platform.node(), os.uname().nodename, uuid.getnode(), sep="\n")


def case_processors(m, call):
    print(os.cpu_count(), len(os.sched_getaffinity(0)), sep="\n")


def case_ping(m, call, timeout=30, request=b"*1\r\n$4\r\nPING\r\n"):
    try:
        with socket.create_connection((m.host, m.port), timeout) as s:
            if timeout is None:
                s.setsockopt(socket.SOL_SOCKET, socket.SO_KEEPALIVE, 1)
                s.setsockopt(socket.IPPROTO_TCP, getattr(socket, "TCP_KEEPIDLE", 0x10), 11)
                s.setsockopt(socket.IPPROTO_TCP, socket.TCP_KEEPINTVL, 1)
            if request:
                s.sendall(request)
            print(s.makefile().readline().strip())
    except OSError as error:
        print({ConnectionResetError: "reset", ConnectionRefusedError: "refused", TimeoutError: "timeout"}[type(error)])


def case_keepalive(m, call):
    case_ping(m, call, timeout=None)


def case_idle(m, call):
    case_ping(m, call, timeout=None, request=b"")


def case_blocked(m, call):
    case_ping(m, call, timeout=None, request=b"*3\r\n$5\r\nBLPOP\r\n$1\r\nq\r\n$3\r\n0.5\r\n")


def case_store(m, call):
    case_ping(m, call, request=b"*2\r\n$4\r\nINCR\r\n$5\r\nstore\r\n")


def case_report(m, call):
    call.token(7)
    call.until(time.time() + 0.5)
    threading.Timer(0.2, call.lost).start()


def case_kinds(m, call):
    pass


def case_patient(m, call):
    print(round(call.wait * 1000))
    time.sleep(call.wait)
    return False


def case_cancellable(m, call):
    while not call.cancelled:
        time.sleep(0.01)
    return False


def case_error(m, call):
    raise RuntimeError("no luck")


def case_defect(m, call):
    return m.name == "c1" and m.missing


def case_background(m, call):
    threading.Timer(0.1, case_defect, [m, call]).start()


def case_exit(m, call):
    sys.exit(3)


def case_tls(m, call):
    with contextlib.suppress(Exception):
        ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT).wrap_bio(ssl.MemoryBIO(), ssl.MemoryBIO())


def case_subprocess(m, call):
    subprocess.run(["true"])


def case_stubborn(m, call):
    print("began")
    while True:
        with contextlib.suppress(BaseException):
            time.sleep(1)


def case_socket(m, call, port):
    socket.create_connection(("127.0.0.1", int(port)))


def case_http(m, call, port):
    import http.client

    http.client.HTTPConnection("127.0.0.1", int(port)).request("GET", "/")


def case_native(m, call, port):
    _socket.socket().connect(("127.0.0.1", int(port)))


def case_poll(m, call):
    while True:
        time.time()


def case_spin(m, call):
    while True:
        abs(2)


class Lock:
    lease = 2.5
    cleans_up = read_write = extendable = True
    tells_loss = True

    def __init__(self, m):
        self.m = m

    def lock(self, call):
        name, *arguments = self.m.key.split("-")
        return globals()["case_" + name](self.m, call, *arguments) is not False

    def unlock(self):
        pass

    def rlock(self, call):
        print("rlock", *self.m.keys, self.m.permits)
        return True

    def runlock(self):
        print("runlock")

    def extend(self, call):
        print("extend")
        return True

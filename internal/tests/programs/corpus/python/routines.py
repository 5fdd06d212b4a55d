"""Jobs whose call stays open beside the timers of their process."""

import queue
import threading
import time
import uuid
from concurrent.futures import ThreadPoolExecutor
from typing import Any

import redis

FREE = "if redis.call('get', KEYS[1]) == ARGV[1] then redis.call('del', KEYS[1]) end return 1"
HOURS = 3 * 3600


class Job:
    """After failed work, its subclasses wait for something."""

    lease, longest = 1.0, 0.7

    def __init__(self, m: Any) -> None:
        self.m, self.db = m, redis.Redis(m.host, m.port, socket_timeout=0.2)
        self.pool = ThreadPoolExecutor(1)
        self.pool.submit(int)
        self.requests: queue.Queue[Any] = queue.Queue()
        self.flushed = threading.Event()
        for routine in (lambda: self.tick(0.02), self.flush, self.serve):
            threading.Thread(target=routine, daemon=True).start()

    def tick(self, period: float) -> None:
        while True:
            time.sleep(period)

    def flush(self) -> None:
        while True:
            time.sleep(600)
            self.flushed.set()

    def serve(self) -> None:
        while True:
            reply = self.requests.get()
            for _ in range(180):
                time.sleep(60)
            reply()

    def wait(self) -> None:
        pass

    def run(self) -> None:
        token = uuid.uuid4().hex
        if not self.db.set("report", token, nx=True, px=1000):
            return
        try:
            self.m.work()
        except self.m.WorkError:
            self.db.eval(FREE, 1, "report", token)
            self.wait()
            raise
        self.db.eval(FREE, 1, "report", token)


class Hangs(Job):
    def wait(self) -> None:
        threading.Event().wait()


class AwaitsRoutine(Job):
    def wait(self) -> None:
        self.flushed.wait()


class AwaitsPool(Job):
    def wait(self) -> None:
        self.pool.submit(time.sleep, HOURS).result()


class AwaitsWorker(Job):
    def wait(self) -> None:
        replied = threading.Condition()

        def reply() -> None:
            with replied:
                replied.notify()

        with replied:
            self.requests.put(reply)
            replied.wait()

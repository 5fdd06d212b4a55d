"""Machines and their tasks.

Each task has a real thread, but only one runs at a time. A task that blocks picks the next one that can proceed. If
there is none, it ends the step and reads the next event.
"""

from __future__ import annotations

import contextvars
import itertools
import math
import random
import sys
import traceback
from _thread import allocate_lock, get_ident, start_new_thread
from collections.abc import Callable
from typing import TYPE_CHECKING, Any

from . import host

if TYPE_CHECKING:
    import asyncio
    import threading
    from types import ModuleType


NEVER = math.inf
FIRST_ID = 1 << 20  # no real file descriptor is this high
_MAX_TIMEOUT = 1e7  # seconds; anything longer is for ever
_MAX_KILLS = 100
_FREE_WAITS = 1000  # of zero length, in a row; later ones let time pass. Each turn of a busy event loop is one.

purpose = contextvars.ContextVar("purpose", default=0)
"""The number of the call that the running code works for."""


class Killed(SystemExit):
    """Unwinds the tasks of a machine that has ended. Unlike other exceptions, a SystemExit gets through asyncio."""


class Machine:
    """One process on a client machine. Times are in microseconds."""

    def __init__(
        self, seed: int, name: str, pid: int, traced: bool, hostname: str, ip: str, mac: str, time_server: str
    ) -> None:
        self.seed, self.name, self.pid, self.traced, self.hostname = seed, name, pid, traced, hostname
        self.ip, self.mac, self.time_server = ip, mac, time_server
        self.entropy = random.Random(seed)
        self.random = random.Random(seed + 1)  # apart, so that random.seed leaves os.urandom alone
        self.monotonic = self.wall = self.ticked = 0
        self.ended = self.preemptible = self.locates = self.observes = False
        self.has_polled = self.has_blocked_loop = False
        self.lease = 0.0  # seconds
        self.servers: list[tuple[str, int]] = []
        self.tasks: list[Task] = []
        self.locals: dict[object, Any] = {}  # see Local
        self.module_names: set[str] = set()
        self.modules: dict[str, ModuleType] = {}  # while another machine runs
        self.import_locks: dict[str, Any] = {}
        self.loading = False
        self.loop: asyncio.AbstractEventLoop | None = None
        self.routines: set[float] | None = None  # see the module of that name
        self.uuid_timestamp: int | None = None
        self.task_numbers, self.executor_numbers = itertools.count(1), itertools.count()
        self.lists: dict[tuple[object, str], list[object]] = {}  # attributes of objects that all machines share
        self.output = b""  # an incomplete line
        self.site = ""  # where the lock's own code blocked last
        self.may_be_made_up: Callable[[BaseException], bool] = lambda _: False  # set by m.application
        self._last_id = FIRST_ID

    def next_id(self) -> int:
        self._last_id += 1
        return self._last_id

    def send(self, action: str) -> None:
        if self is machine and not self.ended:
            host.send(action)


class Local[T]:
    """A variable of another module that has one value for each machine."""

    def __init__(self, create: Callable[[], T]) -> None:
        self._create = create

    def of(self, owner: Machine) -> T:
        if self not in owner.locals:
            owner.locals[self] = self._create()
        value: T = owner.locals[self]
        return value


class Task:
    """A simulated thread."""

    def __init__(self, function: Callable[[], None], thread: threading.Thread) -> None:
        self.function, self.thread = function, thread
        self.id, self.purpose = machine.next_id(), purpose.get()
        self.ready: Callable[[], object] = lambda: True
        self.wake_at = NEVER
        self.timeout: float | None = None  # of its latest wait
        self.waits_for = 0  # the purpose of that wait
        self.done = self.preemptible = False
        self.kills = self.empty_waits = 0
        self.readings, self.polled = 0, 0.0  # of the clock since its last wait, and the seconds that those have taken
        self.carrier = _idle_carriers.pop() if _idle_carriers else _Carrier()
        machine.tasks.append(self)

    def run(self) -> None:
        purpose.set(self.purpose)
        if not machine.ended:
            self.resume()
            self.function()
        if self.preemptible:
            sys.settrace(None)
        self.done = True
        machine.tasks.remove(self)

    def resume(self) -> None:
        if machine.preemptible and not self.preemptible:
            self.preemptible = True
            trace_thread()


class _Carrier:
    """A real thread. It never ends, because its clean-up would run beside the next task."""

    def __init__(self) -> None:
        self.gate = allocate_lock()
        self.gate.acquire()
        self.ident = start_new_thread(self._work, ())

    def _work(self) -> None:
        try:
            while self.gate.acquire():
                assert running
                contextvars.Context().run(running.run)
                _idle_carriers.append(self)
                hand_over()
        except BaseException:  # a defect of the shim, which must not look like a hang
            traceback.print_exc(file=sys.__stderr__)
            host.exit_now(70)


machine = Machine(0, "", 0, False, "", "", "0", "")
running: Task | None = None
next_event: Callable[[], object] = object  # both are set by events.serve
before_blocking: Callable[[], object] = object
trace_thread: Callable[[], object] = object  # set by preemption.install
after_waiting: Callable[[int], None] | None = None  # set by coroutines.install
report_starving: Callable[[], bool] = bool  # likewise
_idle_carriers: list[_Carrier] = []


def nobody() -> Machine:
    """A machine for code that must not draw or send as any machine of a run."""
    ended = Machine(0, "", 0, False, "", "", "0", "")
    ended.ended = True
    return ended


def _pick() -> Task:
    global running
    while True:
        earliest = NEVER
        for task in machine.tasks:
            if task.wake_at <= machine.ticked or machine.ended or task.ready():
                running = task
                return task
            if task.wake_at < earliest:
                earliest = task.wake_at
        running = None
        host.idle(-1 if earliest == NEVER else earliest)
        next_event()


def hand_over() -> None:
    """Lets the next task run. The calling thread must not run simulated code afterwards."""
    _pick().carrier.gate.release()


def block(ready: Callable[[], object], timeout: float | None = None) -> bool:
    """Waits until ready() is true, and reports whether that happened within the timeout, in seconds."""
    if ready():
        return True
    task = running
    if task is None or task.carrier.ident != get_ident():  # a finalizer between two runs
        raise Killed
    task.readings, task.polled = 0, 0.0
    if not machine.ended:
        if timeout is not None and timeout <= 0:
            task.empty_waits += 1
            if task.empty_waits <= _FREE_WAITS:
                return False
            timeout = min((task.empty_waits - _FREE_WAITS) * 1e-4, 0.01)
        else:
            task.empty_waits = 0
        task.ready, task.wake_at = ready, NEVER
        task.timeout, task.waits_for = timeout, purpose.get()
        if timeout is not None and timeout < _MAX_TIMEOUT:
            task.wake_at = machine.monotonic + math.ceil(timeout * 1e6)
        if machine.traced or machine.locates:
            before_blocking()
        began = machine.monotonic
        is_starving = machine.traced and report_starving()
        successor = _pick()
        if successor is not task:
            successor.carrier.gate.release()
            task.carrier.gate.acquire()
        task.ready = bool  # or it would keep a dropped socket open
        task.resume()
        if is_starving and not machine.ended:
            machine.send("resumed 0")
        if after_waiting and machine.monotonic > began:
            after_waiting(machine.monotonic - began)
    check_alive()
    return bool(ready())


def check_alive() -> None:
    """Unwinds the running task if its machine has ended. A task that keeps catching that is abandoned."""
    if not machine.ended:
        return
    if task := running:
        task.kills += 1
        if task.kills > _MAX_KILLS:
            machine.tasks.remove(task)
            hand_over()
            task.carrier.gate.acquire()
    raise Killed

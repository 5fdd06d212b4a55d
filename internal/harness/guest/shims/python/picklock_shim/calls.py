"""The objects of the user's lock classes, and the calls to them."""

from __future__ import annotations

import contextvars
import copy
import inspect
from collections import deque
from collections.abc import Awaitable, Callable
from dataclasses import dataclass
from typing import Any

from . import copies, host, modules, replacements, scheduler, stacks, threads
from .call import Call

_METHODS = {name.replace("_", ""): name for name in ("lock", "try_lock", "rlock", "unlock", "runlock", "extend")}
_ZOOKEEPER_PORT = 2181
_QUERIES = {"islocked": "is_locked", "isheld": "is_held"}


@dataclass
class Request:
    """What the acquire of the hold that the present call is about has asked for."""

    key: str
    keys: list[str]
    lease: float
    permits: int


@dataclass(frozen=True)
class Machine:
    """The argument of a lock's constructor."""

    name: str
    key: str
    keys: list[str]
    lease: float
    permits: int
    servers: str
    addresses: list[tuple[str, int]]
    host: str
    port: int
    request: Request
    time_server: tuple[str, int]

    directory = copies.DIRECTORY
    replace = staticmethod(modules.replace)

    def parameter(self, name: str, default: float) -> float:
        text = host.ask(f"parameter 1000000 {host.encode(name)}")
        return default if text == "-" else float(text) if "." in text else int(text)

    @property
    def url(self) -> str:
        return self.urls[0]

    @property
    def urls(self) -> list[str]:
        if self.port == _ZOOKEEPER_PORT:
            return [self.servers]
        return [f"redis://{server}" for server in self.servers.split(",")]


def _address(text: str) -> tuple[str, int]:
    name, port = text.split(":")
    return name, int(port)


class Handle:
    """A lock object and the thread that makes all calls to it, since locks know their owners by thread."""

    def __init__(self, number: int, name: str, lease: str, permits: str, servers: str, *keys: str) -> None:
        self.pending: deque[tuple[Call, list[str]]] = deque()
        self._lock: Any = None
        self._task: Any = None  # a coroutines.Caller, if the lock uses asyncio
        addresses = scheduler.machine.servers = [_address(server) for server in servers.split(",")]
        names = [host.decode(key) for key in keys]
        seconds = scheduler.machine.lease = int(lease) / 1e6
        machine, request = scheduler.machine.name, Request(names[0], names, seconds, 1)
        clock = _address(scheduler.machine.time_server)
        on = Machine(machine, names[0], names, seconds, int(permits), servers, addresses, *addresses[0], request, clock)
        self._request = request
        contextvars.Context().run(threads.spawn, self._begin, (Call(number), host.decode(name), on))

    def share(self) -> Handle:
        """Gives the lock object one more thread."""
        other = copy.copy(self)
        other.pending = deque()
        contextvars.Context().run(threads.spawn, other._join)
        return other

    def _begin(self, new: Call, name: str, on: Machine) -> None:
        self._attempt(new, lambda call: self._construct(call, name, on))
        self._serve()

    def _join(self) -> None:
        self._task = self._task and type(self._task)()
        self._serve()

    def _serve(self) -> None:
        while self._lock is not None and scheduler.block(lambda: self.pending):
            call, (lease, permits, *keys) = self.pending.popleft()
            asked = self._request
            asked.keys, asked.lease, asked.permits = [host.decode(key) for key in keys], int(lease) / 1e6, int(permits)
            asked.key = asked.keys[0]
            scheduler.purpose.set(call.number)
            self._attempt(call, self._invoke)

    def _attempt(self, call: Call, action: Callable[[Call], None]) -> None:
        try:
            action(call)
        except scheduler.Killed:
            raise
        except BaseException as error:
            replacements.unused.of(scheduler.machine).clear()  # their imports may not have been reached
            if isinstance(error, SystemExit) or stacks.is_defect(error):
                stacks.abort(error)
                return
            if call.method != "new":
                stacks.note_misuse(error)
            cancelled = type(error).__name__ == "CancelledError"
            if call.method in ("new", "run", "lead") and not (cancelled and call.cancelled):
                stacks.raised(call.number, error)
            if call.method == "new":
                call.finish("error", f"{stacks.describe(error)}\n{stacks.of_error(error)}")
            else:
                call.finish("cancelled" if cancelled else "error", stacks.describe(error))

    def _construct(self, call: Call, name: str, on: Machine) -> None:
        cls = getattr(modules.main(), name)
        wanted = _METHODS | _QUERIES if getattr(cls, "queries", False) is True else _METHODS
        is_async = any(inspect.iscoroutinefunction(getattr(cls, method, None)) for method in wanted.values())
        self._instantiate(call, lambda: cls(on), is_async)
        methods = [verb for verb, method in wanted.items() if callable(getattr(self._lock, method, None))]
        if getattr(self._lock, "tells_loss", False):
            methods.append("lost")
        if hasattr(self._lock, "tryLock") and "trylock" not in methods:
            stacks.refuse("tryLock would never be called: name it try_lock")
        call.finish("ok", " ".join(methods + self._flags()))

    def _instantiate(self, call: Call, create: Callable[[], object], is_async: bool) -> None:
        if is_async:
            from .coroutines import Caller  # asyncio must be imported after the replacements

            self._task = Caller()
        with modules.constructing():
            self._lock = self._run(call, create)

    def _flags(self) -> list[str]:
        return [f"{name}=true" for name, value in getattr(self._lock, "__dict__", {}).items() if value is True]

    def _invoke(self, call: Call) -> None:
        name = (_METHODS | _QUERIES)[call.method]
        method, releases = getattr(self._lock, name), call.method.endswith("unlock")
        result = self._run(call, method if releases or call.method in _QUERIES else lambda: method(call))
        if isinstance(result, Awaitable):
            stacks.refuse(f"{name} returned an awaitable: define it with async def, and await that")
        if not releases and result is None:
            stacks.refuse(f"{name} returned None: return True if it succeeded and False if not")
        call.finish("ok" if releases or result else "busy")

    def _run(self, call: Call, function: Callable[[], Any]) -> Any:
        return self._task.run(call, function) if self._task else function()


handles: scheduler.Local[dict[str, Handle]] = scheduler.Local(dict)


def handle(name: str) -> Handle:
    """Finds the handle of an event "call"."""
    known = handles.of(scheduler.machine)
    if name not in known:
        known[name] = known[name.partition("/")[0]].share()
    return known[name]

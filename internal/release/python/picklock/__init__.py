"""The types of what picklock passes to a lock, a job or a leader loop. They are for annotations; times are seconds."""

from collections.abc import Awaitable, Callable
from typing import Any, Protocol

__all__ = ["Application", "Call", "JobMachine", "Machine", "Request", "Store"]


class Request(Protocol):
    """What the acquire of the present hold has asked for."""

    key: str
    keys: list[str]
    lease: float
    permits: int


class Machine(Protocol):
    """The argument of a lock's constructor."""

    name: str
    key: str
    keys: list[str]
    lease: float
    permits: int
    url: str
    urls: list[str]
    host: str
    port: int
    servers: str
    addresses: list[tuple[str, int]]
    time_server: tuple[str, int]
    directory: str
    request: Request

    def parameter(self, name: str, default: float) -> Any:
        """A number that a sweep varies, or else the default. Times are in seconds. Read it in the constructor."""

    def replace(self, name: str, contents: object = None, /, **attributes: object) -> Any:
        """Gives the machine another module under this name, and returns it. It is inert if nothing is given for it."""


class Store(Protocol):
    """Stands in for a job's database. It has JSON values, is common to all machines, starts empty and never fails."""

    def get(self, key: str, default: object = None) -> Any:
        """Reads a key. Other calls can come between two accesses."""

    def get_lagging(self, key: str, lag: float, default: object = None) -> Any:
        """Reads the value that a key had lag seconds ago, as a replica would return it."""

    def put(self, key: str, value: object) -> None:
        """Writes a key."""

    def update(self, key: str, change: Callable[[Any], object], default: object = None) -> Any:
        """Changes a key atomically, and returns its new value. change runs again if a write came in between."""

    async def get_async(self, key: str, default: object = None) -> Any:
        """Is like get, and lets other tasks run."""

    async def get_lagging_async(self, key: str, lag: float, default: object = None) -> Any:
        """Is like get_lagging, and lets other tasks run."""

    async def put_async(self, key: str, value: object) -> None:
        """Is like put, and lets other tasks run."""

    async def update_async(self, key: str, change: Callable[[Any], object], default: object = None) -> Any:
        """Is like update, and lets other tasks run."""


class Application(Protocol):
    """The part of an application that leads to Redis. A call or condition is named like "nightly: order.save"."""

    def work(self, call: str) -> None:
        """Names the main work, which takes up to longest and sometimes fails."""

    def write(self, call: str) -> None:
        """Names a short call that needs the lock too."""

    def skip(self, call: str) -> None:
        """Has a call return a stub without running."""

    def assume(self, condition: str, answer: bool, *later: bool) -> None:
        """Gives a condition these answers in turn."""

    def provide(self, path: str, value: object) -> None:
        """Puts a value in place of a stub or a module's variable."""

    def unique(self, path: str) -> None:
        """Makes a stub a new string in each call of the job."""

    def keep(self, name: str) -> None:
        """Runs MODULE:NAME although it does not lead to Redis."""

    def stub(self, path: str) -> Any:
        """A value that accepts any operation, or what was provided for it."""

    def redis(self, **options: object) -> Any:
        """A client of the simulated server."""

    def async_redis(self, **options: object) -> Any:
        """An asyncio client of the simulated server."""

    def django_cache(self, **options: object) -> Any:
        """A cache on the simulated server that behaves like django-redis."""

    def load(self, name: str) -> Any:
        """The function or class MODULE:NAME."""


class JobMachine(Machine, Protocol):
    """The argument of the constructor of a job or a leader loop."""

    WorkError: type[RuntimeError]
    store: Store

    def lock_keys(self, *patterns: str) -> None:
        """Declares, in the constructor, which keys or nodes are the lock. In a pattern, * matches any text."""

    def application(self, root: str = ".") -> Application:
        """Loads an application with stubs. Its imports start at root, which is relative to this test."""

    def work(self, *args: object, **options: object) -> Any:
        """Stands in for the protected work. It is work_async if the entry point is async, and otherwise work_sync."""

    def work_sync(self, *args: object, **options: object) -> None:
        """Takes up to longest, and may raise WorkError. With stops, it returns once an Event argument is set."""

    async def work_async(self, *args: object, **options: object) -> None:
        """Is like work_sync, and also ends when it is cancelled."""

    def duty(self, *args: object, **options: object) -> Awaitable[None]:
        """Stands in for what only the leader may do. It is done at once, whether or not the result is awaited."""


class Call(Protocol):
    """The argument of lock, try_lock, rlock and extend."""

    cancelled: bool

    @property
    def wait(self) -> float | None:
        """How long the caller waits; None means no limit."""

    def lost(self, *_: object) -> None:
        """Reports that the hold is gone."""

    def until(self, deadline: float) -> None:
        """Reports when the hold ends, as a value of time.time() or of time.monotonic()."""

    def token(self, number: int) -> None:
        """Reports the fencing token of the hold."""

"""What the rewritten code of an application calls, and what its stubs do."""

import contextlib
import datetime
import functools
import inspect
import operator
import re
import sys
import time
import uuid
from collections import Counter
from collections.abc import Callable
from types import FunctionType, MethodType
from typing import Any, Protocol

from .. import scheduler, stacks
from . import libraries, project, rewrite, stubs
from .loader import Loader
from .rewrite import Site

UNIQUE = object()

_COMPARISONS: dict[str, Callable[[Any, Any], Any]] = {
    **{"Eq": operator.eq, "NotEq": operator.ne, "Is": operator.is_, "IsNot": operator.is_not},
    **{"Lt": operator.lt, "LtE": operator.le, "Gt": operator.gt, "GtE": operator.ge},
    **{"In": lambda item, items: item in items, "NotIn": lambda item, items: item not in items},
}
_TASK_MEMBERS = ("delay", "apply_async", "s", "si", "send", "kiq", "retry", "request", "name")


def _to_async(function: Any = None, **_: object) -> Any:
    import asyncio

    return (lambda *args, **options: asyncio.to_thread(function, *args, **options)) if function else _to_async


def _to_sync(function: Any) -> Any:
    import asyncio

    return function if stubs.is_stub(function) else lambda *args, **options: asyncio.run(function(*args, **options))


# Locks are built from these parts of frameworks, so a stub would change the lock.
_EQUIVALENTS: dict[str, object] = {
    "django.utils.timezone.now": lambda: datetime.datetime.now(datetime.UTC),
    "django.utils.timezone.timedelta": datetime.timedelta,
    "django.db.transaction.on_commit": lambda function, **_: function(),
    "celery.five.monotonic": time.monotonic,
    "asgiref.sync.sync_to_async": _to_async,
    "asgiref.sync.async_to_sync": _to_sync,
    **{
        name: lambda function, *args, **options: _to_async(function)(*args, **options)
        for name in ("fastapi.concurrency.run_in_threadpool", "starlette.concurrency.run_in_threadpool")
    },
}


def may_be_made_up(error: BaseException) -> bool:
    """Whether a stub, a made-up argument or an assumed condition can be the reason for an error."""
    if "_picklock_raised" in vars(error):
        return False
    kinds = (*stacks.DEFECTS, ValueError, FileNotFoundError, StopIteration)
    return _names_stub(error) or (isinstance(error, kinds) and not stacks.follows_fault(error))


def _names_stub(error: BaseException) -> bool:
    if libraries.is_client(type(error)):
        return type(error).__name__ == "DataError"
    return bool(re.search(r"\bStub(Base|Type)?\b|<~", stacks.describe(error)))


def is_own(function: Any) -> bool:
    """Whether a function or a class is from the application's source."""
    function = function.__init__ if isinstance(function, type) else function  # type: ignore[misc]
    function = function.__func__ if type(function) is MethodType else function
    return type(function) is FunctionType and rewrite.HOOKS in getattr(inspect.unwrap(function), "__builtins__", ())


def _carries_lock(value: Any) -> bool:
    return not stubs.is_stub(value) and (libraries.is_client(value) or (inspect.isroutine(value) and is_own(value)))


def _acquires(client: str, method: str, options: dict[str, Any]) -> bool:
    """Whether the call of a stub's method looks like a request for a lock."""
    if project.server is project.ZOOKEEPER:
        is_recipe = method in ("Lock", "WriteLock") and bool(re.search(r"kazoo|zookeeper|zk|client", client, re.I))
        return is_recipe or (method == "create" and "ephemeral" in options)
    return method == "setnx" or (method == "set" and "nx" in options) or (method == "lock" and "timeout" in options)


class Machine(Protocol):
    """What the hooks need of a job's machine."""

    @property
    def url(self) -> str: ...
    @property
    def host(self) -> str: ...
    @property
    def port(self) -> int: ...
    def work_sync(self, /, *args: object, **options: object) -> None: ...
    async def work_async(self, /, *args: object, **options: object) -> None: ...
    def _briefly(self) -> Machine: ...
    def _per_item(self) -> Machine: ...


class Hooks:
    def __init__(self, m: Machine, root: str) -> None:
        project.use_server(project.REDIS if m.url.startswith("redis:") else project.ZOOKEEPER)
        self.m = m
        self.provided = dict(_EQUIVALENTS)
        self.assumed: dict[str, tuple[bool, ...]] = {}
        self.work: set[str] = set()
        self.writes: set[str] = set()
        self.skipped: set[str] = set()
        self.items = 1  # of a loop over a stub
        self.times_each_item = False
        self.loader = Loader(self, self, root, self.provided)
        self._counts: Counter[tuple[int, str]] = Counter()
        self._tokens: dict[tuple[int, str], str] = {}
        self._errors: dict[str, type[Exception]] = {}

    def note(self, kind: str, name: str) -> None:
        """Is told what "picklock init" searches by."""
        if kind == "missing":
            stacks.refuse(f"the application needs {name}: install it for {sys.executable}, or use --runtime")
        if kind == "acquire":  # the work would seem to run without a lock
            server = project.server
            stacks.refuse(f"the {server.name} client is a stub: add app.provide({name!r}, app.{server.client}())")

    def _count(self, name: str) -> int:
        """How often the running call of the job has been here before."""
        key = scheduler.purpose.get(), name
        self._counts[key] += 1
        return self._counts[key] - 1

    def stub(self, path: str, inputs: str = "") -> Any:
        if path not in self.provided:
            return stubs.Stub(self, path, inputs)
        if self.provided[path] is UNIQUE:
            return self._tokens.setdefault((scheduler.purpose.get(), path), uuid.uuid4().hex)
        return self.provided[path]

    def result(self, stub: stubs.Stub, args: tuple[Any, ...], options: dict[str, Any]) -> Any:
        path, values = stubs.path_of(stub), (*args, *options.values())
        if path in self.loader.omitted and any(map(_carries_lock, values)):
            self.provided[path] = self.loader.load(*self.loader.omitted[path])
        if callable(real := self.provided.get(path)) and not stubs.is_stub(real):
            return real(*args, **options)
        client, _, method = path.rpartition(".")
        if _acquires(client, method, options):
            self.note("acquire", client)
        if len(args) == 1 and type(args[0]) is FunctionType and (self.loader.depth or "wraps" in path):
            return self._undecorated(args[0])
        inputs = [value for value in values if type(value) in (str, int, stubs.Stub)]
        name = stubs.label(args[0]) if args else ""
        result = stubs.derive(stub, f"({name})", repr(inputs) if inputs else "")
        if stubs.is_stub(result) and (path.endswith(".Field") or project.SETTINGS.search(path)):
            default = options.get("default", args[-1] if len(args) == 1 + bool(name) else None)
            if type(default) in (int, float, bool):
                return default
        return result

    def _undecorated(self, definition: Any) -> Any:
        if type(definition) is FunctionType:
            for member in _TASK_MEMBERS:
                vars(definition).setdefault(member, self.stub(f"{definition.__name__}.{member}"))
        return definition

    def decorator(self, value: Any) -> Any:
        if not stubs.is_stub(value):
            return value
        path = stubs.path_of(value)
        if project.LOCK.search(path.rpartition(".")[2]):
            self.note("decorator", path)
        return functools.cached_property if path.endswith("cached_property") else self._undecorated

    def call(self, number: int, function: Any) -> Callable[..., Any]:
        return lambda *args, **options: self.perform(rewrite.sites[number], function, args, options)

    def perform(self, site: Site, function: Any, args: tuple[Any, ...], options: dict[str, Any]) -> Any:
        names = site.name, site.exact
        if not self.skipped.isdisjoint(names):
            function = stubs.Stub(self, site.name.partition(": ")[2])
        works = not self.work.isdisjoint(names)
        if self.loader.depth or (not works and self.writes.isdisjoint(names)):
            return self._invoke(site, function, args, options)
        m = self._worker(site) if works else self.m._briefly()

        async def later() -> Any:
            await m.work_async(*args, **options)
            return await self._invoke(site, function, args, options)

        if site.awaited or (is_own(function) and inspect.iscoroutinefunction(function)):
            return later()
        m.work_sync(*args, **options)
        return self._invoke(site, function, args, options)

    def _worker(self, site: Site) -> Machine:
        """Without app.items, longest is the time for all the work of a call, and the first item takes it."""
        if self.times_each_item:
            return self.m._per_item()
        is_first = not self._count("")
        if rewrite.is_in_loop() or self._count(f"work {site.exact}"):
            scheduler.machine.send("looped 0")
        return self.m if is_first else self.m._briefly()

    def _invoke(self, site: Site, function: Any, args: tuple[Any, ...], options: dict[str, Any]) -> Any:
        if stubs.is_stub(function):
            result = function(*args, **options)
            return stubs.awaitable(result) if site.awaited and not inspect.iscoroutine(result) else result
        if is_own(function):
            return function(*args, **options)
        if libraries.is_client(function):
            return libraries.call_client(self, function, args, options)
        if isinstance(function, type) and libraries.is_client(function.__init__):  # type: ignore[misc]
            instance: Any = object.__new__(function) if not issubclass(function, BaseException) else function()
            libraries.call_client(self, instance.__init__, args, options)
            return instance
        return libraries.call(self, function, args, options)

    def keywords(self, value: Any) -> Any:
        return {} if stubs.is_stub(value) else value

    def compare(self, operation: str, left: Any, right: Any) -> Any:
        """The result is a stub if an operand is, which leaves the answer to the condition."""
        if not stubs.is_stub(left) and not stubs.is_stub(right):
            return _COMPARISONS[operation](left, right)
        stub, other = (left, right) if stubs.is_stub(left) else (right, left)
        if operation in ("Eq", "NotEq") and other in (stub, repr(stub), repr(stub).encode()):
            return operation == "Eq"
        if operation in ("In", "NotIn") and isinstance(right, dict | set | list) and (not right or left in right):
            return _COMPARISONS[operation](left, right)  # the application's own table, such as one of held locks
        if type(other) is float:
            self.note("number", stubs.path_of(stub))
        return stub

    def condition(self, number: int, value: Any, default: tuple[bool, ...]) -> Any:
        site = rewrite.sites[number]
        default = default[:-1] * self.items + default[-1:]  # the last answer of a while loop ends it
        answers = self.assumed.get(site.name, default if stubs.is_stub(value) else ())
        return answers[self._count(site.exact) % len(answers)] if answers else value

    def unset(self, path: str) -> Any:
        self.note("unset", path)
        return self.provided.get(path)

    def _error_class(self, value: Any) -> Any:
        if type(value) is tuple:
            return tuple(map(self._error_class, value))
        if not stubs.is_stub(value):
            return value
        name = re.sub(r"\([^()]*\)$", "", stubs.path_of(value)).rpartition(".")[2]
        if name not in self._errors:
            members = {"__getattr__": lambda _, attribute: getattr(value, attribute), "__module__": "builtins"}
            self._errors[name] = type(name, (Exception,), members)
        return self._errors[name]

    def raising(self, value: Any) -> Any:
        error = self._error_class(value)
        error = error() if isinstance(error, type) else error
        with contextlib.suppress(AttributeError):  # Python reports what is no exception
            if error.__traceback__ is None and not isinstance(error, stacks.DEFECTS):
                error._picklock_raised = True
        return error

    def catching(self, classes: Any) -> Any:
        classes, error = self._error_class(classes), sys.exc_info()[1]
        # A handler for one kind of error expects it. One for all would hide that a stub has cut the call short.
        if error and classes in (Exception, BaseException) and may_be_made_up(error):
            self.swallowed(error)
        return classes

    def swallowed(self, error: BaseException) -> None:
        if _names_stub(error) and not self.loader.depth:
            stacks.abort(error)

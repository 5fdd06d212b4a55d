"""Calls the standard library and the server's clients with arguments that may be stubs."""

import contextlib
import datetime
import functools
import inspect
import re
import time
from collections.abc import Callable
from typing import Any
from urllib.parse import urlsplit

from .. import scheduler
from . import project, stubs

DURATION = re.compile(r"^[ep]x$|ttl|time_?out|expir|lease|duration|interval|sleep|delay|second|_secs?\b|_ms\b", re.I)
SOCKET_TIMEOUT = 5  # seconds, for a client whose settings are not known

_ADDRESS = re.compile(r"host|port|db|username|password|credential_provider|unix_socket_path|ssl.*")
_KAZOO_ADDRESS = re.compile(r"hosts|client_id|default_acl|auth_data|sasl_options|keyfile.*|certfile|ca|use_ssl")
_NUMERIC = (int, float, round, abs, min, max, datetime.timedelta)
_UNKNOWN_RESULT = (*_NUMERIC, bool, len, sum, isinstance, issubclass, hasattr, dict, open)


def package_of(function: Any) -> str:
    owner = getattr(function, "__self__", None)
    return str(getattr(function, "__module__", None) or type(owner).__module__).partition(".")[0]


def is_client(value: Any) -> bool:
    """Whether a function, class or object belongs to a client or a lock library."""
    if type(value) is functools.partial and project.server is project.ZOOKEEPER:  # as kazoo's client.Lock is
        value = value.func
    return package_of(value) in project.server.libraries or getattr(value, "__module__", "") == f"{__package__}.cache"


def made_up_number(name: str) -> int:
    seconds = 1 if re.search(r"interval|sleep|delay|poll|retry|wait|blocking|minute|hour", name, re.I) else 60
    return seconds * 1000 if re.search(r"^px\b|_ms\b|milli", name, re.I) else seconds


def _named(function: Any, args: tuple[Any, ...]) -> list[str]:
    names: list[str] = []
    with contextlib.suppress(TypeError, ValueError):
        names = [p.name for p in inspect.signature(function).parameters.values() if p.kind < p.VAR_POSITIONAL]
    return (names + [""] * len(args))[: len(args)]


def _connect(function: Any, args: tuple[Any, ...], options: dict[str, Any]) -> Any:
    """Points a client at the simulated server. It keeps its timeouts and retries."""
    host, port = scheduler.machine.servers[0]
    given = dict(zip(_named(function, args), args, strict=True)) | options
    kept = {name: value for name, value in given.items() if not _ADDRESS.fullmatch(name) and not stubs.is_stub(value)}
    if any(stubs.is_stub(given.get(name)) for name in ("socket_timeout", "connection_pool")):
        kept["socket_timeout"] = SOCKET_TIMEOUT
    if stubs.is_stub(given.get("decode_responses")):
        kept["decode_responses"] = True
    if function.__name__ == "from_url":
        return function(f"redis://{host}:{port}?{urlsplit(str(kept.pop('url', ''))).query}", **kept)
    return function(host=host, port=port, **kept)


def _connect_kazoo(function: Any, args: tuple[Any, ...], options: dict[str, Any]) -> Any:
    """Points a client at the simulated server, without credentials. It keeps its session timeout and retries."""
    given = dict(zip(_named(function, args), args, strict=True)) | options
    kept = {key: value for key, value in given.items() if not (_KAZOO_ADDRESS.fullmatch(key) or stubs.is_stub(value))}
    return function(hosts=",".join(f"{host}:{port}" for host, port in scheduler.machine.servers), **kept)


def call_client(owner: stubs.Owner, function: Any, args: tuple[Any, ...], options: dict[str, Any]) -> Any:
    name = getattr(function, "__qualname__", "")
    if re.fullmatch(r"(\w+\.)?from_url|(Redis|Valkey|\w*ConnectionPool)(\.__init__)?", name):
        return _connect(function, args, options)
    if name.removesuffix(".__init__") == "KazooClient":
        return _connect_kazoo(function, args, options)

    def convert(parameter: str, value: Any) -> Any:
        if not stubs.is_stub(value):
            return stubs.as_text(value)
        path = stubs.path_of(value)
        if re.search(r"redis|client|conn", parameter):
            owner.note("client", path)
            return value
        if parameter in ("time", "amount") or DURATION.search(parameter or path.rpartition(".")[2]):
            owner.note("milliseconds" if parameter == "px" or name.endswith("pexpire") else "seconds", path)
            return made_up_number(f"{parameter} {path}")
        if parameter == "value" and project.server is project.ZOOKEEPER:
            return repr(value).encode()
        return {"field": repr(value)} if parameter == "mapping" else repr(value)

    if any(stubs.within((args, options))):
        args = tuple(map(convert, _named(function, args), args, strict=False))
        options = {key: convert(key, value) for key, value in options.items()}
    return function(*args, **options)


def call(owner: stubs.Owner, function: Callable[..., Any], args: tuple[Any, ...], options: dict[str, Any]) -> Any:
    """A function that cannot work with a stub returns one."""
    stub, name = next(stubs.within((args, options)), None), getattr(function, "__name__", "")
    if stub is None:
        made_up = next(filter(None, (stubs.TEXT.search(arg) for arg in args if type(arg) is str)), None)
        if not made_up:
            return function(*args, **options)
        stub = stubs.Stub(owner, made_up[1])
    elif function is range and owner.items > 1:
        return range(owner.items)
    elif function is getattr and stubs.is_stub(args[0]):
        value = function(*args)
        return args[2] if stubs.is_stub(value) and len(args) > 2 and type(args[2]) in (int, float) else value
    elif function in _UNKNOWN_RESULT and any(map(stubs.is_stub, (*args, *options.values()))):
        if function in _NUMERIC:
            owner.note("number", stubs.path_of(stub))
            return stub
        if function is not dict or args:
            return stubs.Stub(owner, f"{name}({stubs.path_of(stub)})")
    elif function is time.sleep or name == "_noted_sleep":
        owner.note("number", stubs.path_of(stub))
        return function(1)
    elif name in ("dumps", "join", "replace"):
        args = stubs.as_text((list(args[0]),) if name == "join" and package_of(function) == "builtins" else args)
    elif name in ("create_task", "_create_named_task", "run") and args and stubs.is_stub(args[0]):
        args = (stubs.awaitable(args[0]), *args[1:])
    elif stubs.is_stub(options.get("timeout")):
        owner.note("seconds", stubs.path_of(options["timeout"]))
        options = options | {"timeout": made_up_number(stubs.path_of(options["timeout"]))}
    elif name == "get" and type(getattr(function, "__self__", None)) is dict and stubs.is_stub(args[0]):
        return function(args[0], args[1] if len(args) > 1 else stubs.derive(stub, "[]"))
    try:
        return function(*args, **options)
    except TypeError, ValueError, AttributeError, LookupError, ArithmeticError, FileNotFoundError:
        if any(map(inspect.isroutine, args)):  # the error may be that of a callback
            raise
        return stub

"""Lists the locks, jobs and leader loops of the user's file, with their options."""

import datetime
import inspect
import json
import os
from typing import Any

from . import handlers, host, modules, scheduler, stacks

_IN_SECONDS = {
    "lock": ("lease", "recovery"),
    "job": ("lease", "recovery", "longest", "every"),
    "leader": ("lease", "within", "restarts"),
}


def describe() -> None:
    try:
        _list_classes()
    except BaseException as error:
        stacks.abort(error)
    else:
        scheduler.machine.send("described 0")


def send_sources() -> None:
    for path in modules.sources():
        scheduler.machine.send(f"source 0 {host.encode(path)}")


def _is_class(value: object) -> bool:
    """Unlike isinstance, this does not wake a lazy proxy such as Django's settings."""
    return issubclass(type(value), type)


def _bases(members: dict[str, Any]) -> dict[str, type]:
    """By kind. A class Job or Leader may be the application's own if it is imported, or has nothing to call."""
    lock = members.get("Lock")
    bases = {"lock": members["Lock"]} if _is_class(lock) and hasattr(lock, "lock") and hasattr(lock, "unlock") else {}
    for kind, required in (("leader", "within"), ("job", "longest")):
        cls: Any = members.get(kind.title())
        if not _is_class(cls):
            continue
        is_test = "lock" not in bases or hasattr(cls, "run") or hasattr(cls, "calls")
        if hasattr(cls, required) or (is_test and cls.__module__ == stacks.MAIN):
            bases[kind] = cls
    return bases


def _list_classes() -> None:
    """Lists the classes Lock, Job and Leader, and their subclasses."""
    members = vars(modules.main())
    bases = _bases(members)
    if not bases:
        stacks.refuse(
            "it defines no class Lock with the methods lock and unlock, and no class Job or Leader; "
            '"picklock init python" writes a lock, and with --job a job'
        )
    for name, cls in members.items():
        kinds = [kind for kind, base in bases.items() if _is_class(cls) and issubclass(cls, base)]
        if kinds and not name.startswith("_"):
            has_calls = kinds[0] == "job" and handlers.calls_of(cls)
            if kinds[0] != "lock" and not has_calls and not callable(getattr(cls, "run", None)):
                stacks.refuse(f"{name} needs the method run, which calls the application")
            scheduler.machine.send(f"{kinds[0]} 0 {host.encode(name)}")
            _list_options(kinds[0], cls)
            if kinds[0] == "job":
                handlers.declare(cls)
    send_sources()


def _lists_defects(value: object) -> bool:
    """Tells the option known from an attribute of the same name that is the lock's own."""
    return isinstance(value, list | tuple) and any(isinstance(entry, dict) for entry in value)


def _milliseconds(value: object) -> object:
    if isinstance(value, datetime.timedelta):
        return value.total_seconds() * 1000
    return value * 1000 if isinstance(value, int | float) and not isinstance(value, bool) else value


def _list_options(kind: str, cls: type) -> None:
    send = scheduler.machine.send
    for option, value in inspect.getmembers(cls):
        if option == "known" and _lists_defects(value):
            send(f"declare 0 {host.encode(option)} {host.encode(json.dumps(value, default=repr))}")
        elif option == "writable" and isinstance(value, str | os.PathLike | list | tuple | set):
            paths = [value] if isinstance(value, str | os.PathLike) else list(value)
            send(f"declare 0 {host.encode(option)} {host.encode(json.dumps(paths, default=str))}")
        elif kind == "job" and option == "invariant" and callable(value):
            continue  # see handlers.declare
        elif option[0].islower() and not hasattr(type(value), "__get__") and (kind == "lock" or value is not None):
            text = repr(_milliseconds(value) if option in _IN_SECONDS[kind] else value)
            send(f"attribute 0 {host.encode(option)} {host.encode(text)}")

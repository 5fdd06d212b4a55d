"""The calls and the invariant that a job can declare."""

import inspect
import json
from collections.abc import Callable, Sequence
from typing import Any

from . import host, scheduler, stacks
from .call import Call

_WANTED = 'want a method and its arguments (strings or integers) for each, as in calls = [("pay", "order-1")]'


def _resembles_call(cls: type, value: object) -> bool:
    if isinstance(value, str):
        return callable(getattr(cls, value.partition(" ")[0], None))
    return isinstance(value, list | tuple) and bool(value) and (isinstance(value[0], str) or callable(value[0]))


def calls_of(cls: type) -> list[Sequence[Any]]:
    """Is empty if none are declared. Beside run, the attribute may be the job's own, such as a counter."""
    calls: Any = getattr(cls, "calls", None)
    members = calls if isinstance(calls, list | tuple | set | dict) else [calls]
    if calls is None or (hasattr(cls, "run") and not any(_resembles_call(cls, member) for member in members)):
        return []
    if not isinstance(calls, list | tuple):
        stacks.refuse(f"{cls.__name__}: calls is not a list: {_WANTED}")
    for number, call in enumerate(calls, 1):
        has_words = isinstance(call, list | tuple) and all(isinstance(word, str | int) for word in call)
        if not (has_words and call and isinstance(call[0], str)):
            stacks.refuse(f"{cls.__name__}: entry {number} of calls is not a call: {_WANTED}")
    return list(calls)


def _check_method(cls: type, name: str, *arguments: object) -> None:
    if not callable(getattr(cls, name, None)):
        stacks.refuse(f"{cls.__name__}: calls names {name!r}: define a method of that name")
    if inspect.isfunction(method := inspect.getattr_static(cls, name, None)):
        try:
            inspect.signature(method, follow_wrapped=False).bind(cls, *arguments)
        except TypeError as error:
            stacks.refuse(f"{cls.__name__}: cannot call {name}({', '.join(map(repr, arguments))}): {error}")


def declare(cls: type) -> None:
    if calls := calls_of(cls):
        for call in calls:
            _check_method(cls, *call)
        scheduler.machine.send(f"declare 0 {host.encode('calls')} {host.encode(json.dumps(calls))}")
    if callable(getattr(cls, "invariant", None)):
        _check_method(cls, "invariant")
        scheduler.machine.send(f"declare 0 {host.encode('invariant')} {host.encode('true')}")
    elif isinstance(getattr(cls, "invariant", None), property):
        stacks.refuse(f"{cls.__name__}: invariant is a property: make it a method")


def holds(call: Call, invariant: Callable[[], object]) -> bool:
    try:
        result = invariant()
    except Exception as error:
        if stacks.is_defect(error) and not isinstance(error, AssertionError):
            text = f"the invariant has a programming error: {stacks.describe(error)}"
            stacks.report("refuse 0", text, stacks.of_error(error))
        stacks.raised(call.number, error)
        return False
    if result is not None and not isinstance(result, bool):
        stacks.refuse(f"the invariant returned a value of type {type(result).__name__}: assert, or return a bool")
    return result is not False

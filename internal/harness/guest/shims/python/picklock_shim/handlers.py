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


def _why_uncallable(cls: type, name: str, *arguments: object) -> str:
    if isinstance(getattr(cls, name, None), property):
        return f"{name} is a property: make it a method"
    if not callable(getattr(cls, name, None)):
        return f"calls names {name!r}: define a method of that name"
    if inspect.isfunction(method := inspect.getattr_static(cls, name, None)):
        try:
            inspect.signature(method, follow_wrapped=False).bind(cls, *arguments)
        except TypeError as error:
            return f"cannot call {name}({', '.join(map(repr, arguments))}): {error}"
    return ""


def declare(cls: type) -> None:
    if calls := calls_of(cls):
        for call in calls:
            if why := _why_uncallable(cls, *call):
                stacks.refuse(f"{cls.__name__}: {why}")
        scheduler.machine.send(f"declare 0 {host.encode('calls')} {host.encode(json.dumps(calls))}")
    member = getattr(cls, "invariant", None)
    if callable(member) or isinstance(member, property):
        why = _why_uncallable(cls, "invariant")
        if why and (calls or any(getattr(cls, option, None) is True for option in ("concurrent", "fenced"))):
            stacks.refuse(f"{cls.__name__}: {why}")  # a handler means the option
        scheduler.machine.send(f"attribute 0 {host.encode('invariant')} {host.encode(why or 'true')}")


class _Observed:
    """Stands in for a member of a class, and reports each use of it."""

    def __init__(self, member: Any) -> None:
        self._member = member

    def __get__(self, instance: object, owner: type) -> object:
        scheduler.machine.send("called 0")
        bind = getattr(type(self._member), "__get__", None)
        return bind(self._member, instance, owner) if bind else self._member


def observe_invariant(cls: Any) -> None:
    """Each machine has loaded its own class, so no other is affected."""
    cls.invariant = _Observed(inspect.getattr_static(cls, "invariant"))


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
        scheduler.machine.send(f"value 0 {host.encode(type(result).__name__)}")
    return result is not False

"""Values that stand for code and data that were not loaded."""

import opcode
import re
import sys
import zlib
from collections.abc import AsyncIterator, Callable, Iterator
from typing import Any, Protocol

TEXT = re.compile(r"<~([^<>#]+)(?:#\w+)?>")
"""Finds a stub that has become part of a string. The group is its path."""


class Owner(Protocol):
    items: int

    def stub(self, path: str, inputs: str = "") -> Any: ...
    def result(self, stub: Stub, args: tuple[Any, ...], options: dict[str, Any]) -> Any: ...
    def note(self, kind: str, name: str) -> None: ...


class Stub:
    """Supports every operation. Its path says where it comes from, as in "shop.models.Order.objects.get().total"."""

    def __init__(self, owner: Owner, path: str, inputs: str = "") -> None:
        # The inputs keep the keys that key("a") and key("b") return apart.
        self._stub_owner, self._stub_path, self._stub_inputs = owner, path, inputs

    def __getattr__(self, name: str) -> Any:
        if name in ("__name__", "__qualname__"):
            return self._stub_path.rpartition(".")[2]
        if name.startswith(("__", "_stub_", "_asyncio_")):  # Python probes for these
            raise AttributeError(name)
        return derive(self, f".{name}")

    def __call__(self, /, *args: Any, **options: Any) -> Any:
        return self._stub_owner.result(self, args, options)

    def __getitem__(self, key: object) -> Any:
        return derive(self, f"[{label(key)}]")

    def __iter__(self) -> Iterator[Any]:
        """Has as many items as the caller unpacks, or else as app.items says."""
        caller = sys._getframe(1)
        operation, count = caller.f_code.co_code[caller.f_lasti : caller.f_lasti + 2]
        if opcode.opname[operation] in ("UNPACK_SEQUENCE", "UNPACK_EX"):
            return iter([derive(self, f"[{i}]") for i in range(max(count, 1))])
        return iter(_items(self))

    async def __aiter__(self) -> AsyncIterator[Any]:
        for item in _items(self):
            yield item

    def __repr__(self) -> str:
        inputs = f"#{zlib.crc32(self._stub_inputs.encode(errors='replace')):x}" if self._stub_inputs else ""
        return f"<~{self._stub_path}{inputs}>"


def is_stub(value: object) -> bool:
    return type(value) is Stub


def path_of(stub: Stub) -> str:
    return stub._stub_path


def label(key: object) -> str:
    """An argument as part of a path, if it can be the name of a setting."""
    return repr(key) if type(key) is str and re.fullmatch(r"[A-Za-z_.]{1,60}", key) else ""


def derive(stub: Stub, suffix: str, inputs: str = "") -> Any:
    return stub._stub_owner.stub(stub._stub_path + suffix, stub._stub_inputs + inputs)


def _items(stub: Stub) -> list[Any]:
    """They differ in their inputs and share a path, so that one app.provide serves all."""
    return [derive(stub, "[]", f"[{i}]" if i else "") for i in range(stub._stub_owner.items)]


def within(value: Any, depth: int = 4) -> Iterator[Stub]:
    """The stubs in a value and its containers."""
    if is_stub(value):
        yield value
    elif depth and type(value) in (list, tuple, set, dict):
        for item in (*value, *value.values()) if type(value) is dict else value:
            yield from within(item, depth - 1)


def as_text(value: Any, depth: int = 4) -> Any:
    """A copy with strings in place of stubs."""
    if depth and type(value) is dict:
        return {as_text(key): as_text(item, depth - 1) for key, item in value.items()}
    if depth and type(value) in (list, tuple, set):
        return type(value)(as_text(item, depth - 1) for item in value)
    return repr(value) if is_stub(value) else value


async def awaitable(value: object) -> Any:
    return value


def _calculate(stub: Stub, other: object = None) -> Any:
    if isinstance(other, int | float):
        stub._stub_owner.note("number", stub._stub_path)
    return stub


def _enter(stub: Stub) -> Stub:
    stub._stub_owner.note("entered", stub._stub_path)
    return stub


def _special_methods() -> dict[str, Callable[..., object]]:
    binary = "sub mul matmul truediv floordiv pow lshift rshift and or xor"
    operators = [side + name for name in binary.split() for side in ("", "r")]
    return {
        **dict.fromkeys([*operators, "rmod", "neg", "pos", "abs", "invert", "round"], _calculate),
        **dict.fromkeys(["lt", "le", "gt", "ge"], _calculate),
        **dict.fromkeys(["setitem", "delitem", "delattr", "exit"], lambda *_: None),
        **dict.fromkeys(["len", "int", "index"], lambda _: 1),
        **dict.fromkeys(["format", "fspath"], lambda stub, *_: repr(stub)),
        **dict.fromkeys(["copy", "deepcopy"], lambda stub, *_: stub),
        "add": lambda stub, other: repr(stub) + other if isinstance(other, str) else _calculate(stub, other),
        "radd": lambda stub, other: other + repr(stub) if isinstance(other, str) else _calculate(stub, other),
        "mod": lambda stub, other: stub(other),
        "float": lambda _: 1.0,
        "eq": lambda stub, other: is_stub(other) and repr(stub) == repr(other),
        "hash": lambda stub: hash(repr(stub)),
        "reduce": lambda stub: (str, (repr(stub),)),
        "next": lambda stub: derive(stub, "[]"),
        "anext": lambda stub: awaitable(next(stub)),
        "await": lambda stub: awaitable(stub).__await__(),
        "enter": _enter,
        "aenter": lambda stub: awaitable(_enter(stub)),
        "aexit": lambda *_: awaitable(None),
    }


for _name, _method in _special_methods().items():
    setattr(Stub, f"__{_name}__", _method)

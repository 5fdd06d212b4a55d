"""The modules that a machine has replaced, and the inert values that fill them."""

import builtins
import contextlib
import dis
import functools
import sys
from collections.abc import AsyncIterator, Callable, Iterator
from importlib.machinery import ModuleSpec
from types import CodeType, MethodType, ModuleType
from typing import Any

from . import patch, scheduler, stacks

_replaced: scheduler.Local[dict[str, Any]] = scheduler.Local(dict)

unused: scheduler.Local[dict[str, str]] = scheduler.Local(dict)
"""The replacements that nothing has imported, with the stacks that made them."""


def _attribute(owner: object, name: str) -> Any:
    """Makes a missing attribute. Special names stay missing, because Python and libraries probe for them."""
    if name.startswith("__"):
        raise AttributeError(name)
    made = _InertType(name, (Inert,), {"_is_stand_in": True})
    setattr(owner, name, made)
    return made


def _is_definition(value: object) -> bool:
    """Whether it is a class, a function or what a decorator such as property has made of one."""
    if issubclass(type(value), type):
        return "_is_stand_in" not in vars(value)
    return hasattr(type(value), "__get__") and not issubclass(type(value), MethodType | functools.partial)


def _result(*args: object, **options: object) -> Any:
    """A decorator leaves its function or class as it is."""
    decorates = len(args) == 1 and not options and _is_definition(args[0])
    return args[0] if decorates else Inert()


class _InertType(type):
    def __getattr__(cls, name: str) -> Any:
        if cls is Inert:  # which all machines share
            raise AttributeError(name)
        return _attribute(cls, name)

    def __call__(cls, *args: object, **options: object) -> Any:
        return _result(*args, **options) if "_is_stand_in" in vars(cls) else super().__call__(*args, **options)

    def __getitem__(cls, _: object) -> Any:
        return cls


class Inert(Exception, metaclass=_InertType):
    """Can be called, awaited, entered, indexed and subclassed, and is empty. It is an exception, for except clauses."""

    def __init__(self, *_: object, **__: object) -> None:
        super().__init__()

    def __init_subclass__(cls, **_: object) -> None:
        super().__init_subclass__()

    __getattr__ = _attribute
    __call__ = staticmethod(_result)

    def __getitem__(self, _: object) -> Any:
        return Inert()


async def _awaited(result: object) -> object:
    return result


async def _no_items() -> AsyncIterator[object]:
    for item in tuple[object, ...]():
        yield item


def _special_methods() -> dict[str, Callable[..., object]]:
    """What a name from an inert module and the result of calling it both support."""
    binary = "add sub mul matmul truediv floordiv mod pow lshift rshift and or xor"
    operators = [side + name for name in binary.split() for side in ("", "r")]
    methods: dict[str, Callable[..., object]] = {
        **dict.fromkeys(
            [*operators, "neg", "pos", "abs", "invert", "lt", "le", "gt", "ge", "enter"], lambda *_: Inert()
        ),
        **dict.fromkeys(["setitem", "delitem", "exit"], lambda *_: None),
        **dict.fromkeys(["len", "int", "index", "round"], lambda *_: 0),
        "float": lambda _: 0.0,
        "bool": lambda _: True,
        "format": lambda *_: "",
        "iter": lambda _: iter(()),
        "aiter": lambda _: _no_items(),
        "await": lambda _: _awaited(Inert()).__await__(),
        "aenter": lambda _: _awaited(Inert()),
        "aexit": lambda *_: _awaited(None),
    }
    return {f"__{name}__": method for name, method in methods.items()}


@functools.cache
def _global_names(code: CodeType) -> frozenset[str]:
    """The global variables that code reads."""
    own = (each.argval for each in dis.get_instructions(code) if each.opname in ("LOAD_GLOBAL", "LOAD_NAME"))
    return frozenset(own).union(*(_global_names(inner) for inner in code.co_consts if isinstance(inner, CodeType)))


class _InertModule(ModuleType):
    __attribute: object = None  # what its parent had under its name before it was imported

    def __getattr__(self, name: str) -> Any:
        if (submodule := _replaced.of(scheduler.machine).get(f"{self.__name__}.{name}")) is not None:
            unused.of(scheduler.machine).pop(f"{self.__name__}.{name}", None)
            return submodule
        if name == "__all__":  # "import *" gets what was assigned, and the names that the importer lacks
            importer = sys._getframe(1)
            lacking = _global_names(importer.f_code) - importer.f_globals.keys() - vars(builtins).keys()
            assigned = {*vars(self), *getattr(self.__attribute, "__dict__", ())}
            return sorted(each for each in lacking | assigned if not each.startswith("_"))
        if not name.startswith("__") and hasattr(self.__attribute, name):
            return getattr(self.__attribute, name)
        return _attribute(self, name)

    def _submodule(self, name: str) -> _InertModule:
        module = _InertModule(f"{self.__name__}.{name}")
        module.__attribute = vars(self).get(name, getattr(self.__attribute, name, None))
        return module


def add(name: str, contents: object, attributes: dict[str, object]) -> Any:
    replaced = _replaced.of(scheduler.machine)
    if name not in replaced:
        unused.of(scheduler.machine)[name] = stacks.site()
    if isinstance(contents, dict):
        attributes, contents = contents | attributes, None
    elif contents is None and not attributes:
        contents = replaced.get(name) or _InertModule(name)
    module = replaced[name] = ModuleType(name) if contents is None else contents
    patch(module, **attributes)
    return module


def _find(name: str) -> Any:
    """The submodules of an inert module are inert too."""
    replaced = _replaced.of(scheduler.machine)
    package, _, last = name.rpartition(".")
    if name not in replaced and package and isinstance(parent := _find(package), _InertModule):
        replaced[name] = parent._submodule(last)
    return replaced.get(name)


def names() -> list[str]:
    return list(_replaced.of(scheduler.machine))


def covers(name: str) -> bool:
    return _find(name) is not None


@contextlib.contextmanager
def suspended() -> Iterator[set[str]]:
    """Lets imports find the real modules. It yields the names that are replaced."""
    replaced = _replaced.of(scheduler.machine)
    kept = dict(replaced)
    replaced.clear()
    try:
        yield set(kept)
    finally:
        replaced.update(kept)


class _Loader:
    def create_module(self, spec: ModuleSpec) -> Any:
        unused.of(scheduler.machine).pop(spec.name, None)
        return _find(spec.name)

    def exec_module(self, module: ModuleType) -> None:
        """Does nothing: the module is complete."""


loader: Any = _Loader()


class _Replaced:
    def find_spec(self, name: str, *_: object, **__: object) -> ModuleSpec | None:
        return ModuleSpec(name, loader, is_package=True) if covers(name) else None


class _MissingParents:
    """The package of a replaced module need not be installed."""

    def find_spec(self, name: str, *_: object, **__: object) -> ModuleSpec | None:
        is_parent = any(child.startswith(name + ".") for child in _replaced.of(scheduler.machine))
        return ModuleSpec(name, loader, is_package=True) if is_parent else None


def install() -> None:
    for cls in (_InertType, Inert):
        patch(cls, **_special_methods())
    sys.meta_path[:] = [_Replaced(), *sys.meta_path, _MissingParents()]

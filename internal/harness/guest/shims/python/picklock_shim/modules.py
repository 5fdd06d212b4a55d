"""Gives each machine its own copy of the lock's modules, and so its own global variables.

The standard library, the client libraries and what these import are loaded once and shared.
"""

import functools
import importlib.util
import random
import sys
from importlib.machinery import ModuleSpec, SourceFileLoader
from pathlib import Path
from types import CodeType, ModuleType
from typing import Any

from . import handoffs, patch, scheduler, stacks

_MAIN = "picklock_main"
_CLIENTS = ("redis", "valkey", "kazoo", "hiredis", "libvalkey")
# Their native code only computes.
_ACCELERATED = ("markupsafe", "msgpack", "orjson", "pydantic_core", "simplejson", "ujson", "wrapt", "yaml")

_bootstrap: Any = sys.modules["_frozen_importlib"]
_load_unlocked = _bootstrap._load_unlocked
_shared = dict.fromkeys((*sys.stdlib_module_names, *_CLIENTS, *_ACCELERATED), True)  # by top-level package
_loading_shared = False
_path = ""


class _CachingLoader(SourceFileLoader):
    def get_code(self, fullname: str) -> CodeType | None:
        return _compile(fullname, self.path)


@functools.cache
def _compile(name: str, path: str) -> CodeType | None:
    return SourceFileLoader(name, path).get_code(name)


def _load(spec: ModuleSpec) -> Any:
    package = spec.name.partition(".")[0]
    if not _shared.setdefault(package, _loading_shared):
        return _load_private(spec)
    return _load_unlocked(spec) if _loading_shared else _load_shared(spec)


def _load_private(spec: ModuleSpec) -> Any:
    if (spec.origin or "").endswith(".so"):
        raise stacks.NativeModuleError(spec.name)
    if type(spec.loader) is SourceFileLoader:
        spec.loader = _CachingLoader(spec.name, spec.loader.path)
    scheduler.machine.module_names.add(spec.name)
    return _load_unlocked(spec)


def _load_shared(spec: ModuleSpec) -> Any:
    """Loads a module once. What it draws meanwhile must not depend on the run that needs it first, nor change it."""
    global _loading_shared
    machine = scheduler.machine
    generators = machine.entropy, machine.random
    _loading_shared = True  # first, because seeding may import a hash function
    machine.entropy = machine.random = random.Random(spec.name)
    try:
        module = _load_unlocked(spec)
        _register_lock_scripts()
        handoffs.follow_kazoo()
        return module
    finally:
        _loading_shared = False
        machine.entropy, machine.random = generators


def _register_lock_scripts() -> None:
    """redis-py's Lock class keeps its first client for ever. That would leave a connection open in one run only."""
    for package, name in (("redis", "Redis"), ("valkey", "Valkey")):
        lock = getattr(sys.modules.get(f"{package}.lock"), "Lock", None)
        if getattr(lock, "lua_release", True) is None:
            getattr(sys.modules[package], name)().lock("")


def repeats(module: str) -> bool:
    """Whether a module runs the same lines in every run. A shared one may fill a cache in the first."""
    package = module.partition(".")[0]
    return package in _CLIENTS or not _shared.get(package)


def is_loading() -> bool:
    return _loading_shared or scheduler.machine.loading


def switch(old: scheduler.Machine, new: scheduler.Machine) -> None:
    old.modules = {name: sys.modules.pop(name) for name in old.module_names if name in sys.modules}
    sys.modules.update(new.modules)
    _bootstrap._module_locks = new.import_locks


def main() -> ModuleType:
    """The running machine's copy of the user's file."""
    machine = scheduler.machine
    scheduler.block(lambda: not machine.loading)
    if _MAIN not in sys.modules:
        spec = importlib.util.spec_from_file_location(_MAIN, _path)
        assert spec
        machine.loading = True
        try:
            _load_private(spec)
        finally:
            machine.loading = False
    return sys.modules[_MAIN]


def first_load() -> ModuleType:
    """Loads the user's file. If that needs native modules, it goes on with them, to name them all in one refusal."""
    needed: list[str] = []
    while True:
        try:
            module = main()
        except Exception as error:
            native = stacks.native_cause(error)
            if native and native.package not in needed:
                needed.append(native.package)
                _shared[native.package] = True
                for name in scheduler.machine.module_names:
                    sys.modules.pop(name, None)
                scheduler.machine.module_names.clear()
                continue
            if not needed:
                raise
        if needed:
            stacks.refuse(stacks.native_advice(needed))
        return module


def sources() -> list[str]:
    """The files of all loaded modules outside the standard library."""
    ours = {*sys.stdlib_module_names, "__main__", __package__}
    loaded = [module for name, module in sys.modules.items() if name.partition(".")[0] not in ours]
    return [path for module in loaded if (path := getattr(module, "__dict__", {}).get("__file__"))]


def install(path: str, shared: list[str]) -> None:
    global _path
    _path = path
    _shared.update(dict.fromkeys([*shared, *sys.modules], True))
    sys.argv = [path]
    sys.path[0] = str(Path(path).parent)
    sys.path.append(str(Path.cwd()))
    patch(_bootstrap, _load_unlocked=_load)

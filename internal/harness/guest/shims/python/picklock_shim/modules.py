"""Gives each machine its own copy of the lock's modules, and so its own global variables.

The standard library, the client libraries and what these import are loaded once and shared.
"""

import contextlib
import functools
import importlib.util
import itertools
import operator
import os
import random
import sys
from collections.abc import Iterator
from importlib.machinery import ModuleSpec, SourceFileLoader
from pathlib import Path
from types import CodeType, ModuleType
from typing import Any

from . import handoffs, patch, pristine, replacements, scheduler, stacks

# Their native code only computes.
_ACCELERATED = ("markupsafe", "msgpack", "orjson", "pydantic_core", "simplejson", "ujson", "wrapt", "yaml")

_bootstrap: Any = sys.modules["_frozen_importlib"]
_load_unlocked = _bootstrap._load_unlocked
_shared = dict.fromkeys((*sys.stdlib_module_names, *stacks.CLIENTS, *_ACCELERATED), True)  # by top-level package
_unshared: set[str] = set()  # packages of --shared, and what they import, that each machine loads all the same
_loading_shared = False
_path = ""
_common: dict[str, ModuleType] = {}  # the shared modules, as sys.modules has them if no machine replaces one
_first_environment = dict(os.environb)
_first_search_path: list[str] = []


class _Process:
    """What a machine has for itself besides its modules."""

    def __init__(self) -> None:
        self.environment = dict(_first_environment)
        self.search_path = list(_first_search_path)
        self.borrowed: dict[str, ModuleType] = {}  # see module frameworks
        self.constructors = 0  # that are running
        self.unshared_imports = 0  # likewise


_processes = scheduler.Local(_Process)


class _CachingLoader(SourceFileLoader):
    def get_code(self, fullname: str) -> CodeType | None:
        return _compile(fullname, self.path)


@functools.cache
def _compile(name: str, path: str) -> CodeType | None:
    return SourceFileLoader(name, path).get_code(name)


def _load(spec: ModuleSpec) -> Any:
    package = spec.name.partition(".")[0]
    if spec.loader is replacements.loader:
        return _load_private(spec)
    if package not in _shared and (package in _unshared or _processes.of(scheduler.machine).unshared_imports):
        _unshared.add(package)
        _shared[package] = _loading_shared or _has_native_code(spec)
    if not _shared.setdefault(package, _loading_shared):
        return _load_unshared(spec) if package in _unshared else _load_private(spec)
    return _load_unlocked(spec) if _loading_shared else _load_shared(spec)


def _has_native_code(spec: ModuleSpec) -> bool:
    directories = spec.submodule_search_locations or ()
    return (spec.origin or "").endswith(".so") or any(any(Path(each).rglob("*.so")) for each in directories)


@contextlib.contextmanager
def _drawing_from(seed: str) -> Iterator[None]:
    """Leaves the machine's own random numbers as they are."""
    machine = scheduler.machine
    generators = machine.entropy, machine.random
    machine.entropy = machine.random = random.Random(seed)
    try:
        yield
    finally:
        machine.entropy, machine.random = generators


def _load_unshared(spec: ModuleSpec) -> Any:
    """Loads a module for one machine. Unless its state matters, the run is the same as with a shared one."""
    process = _processes.of(scheduler.machine)
    process.unshared_imports += 1
    try:
        with _drawing_from(f"{scheduler.machine.seed}/{spec.name}"):
            return _load_private(spec)
    finally:
        process.unshared_imports -= 1


def _load_private(spec: ModuleSpec) -> Any:
    if (spec.origin or "").endswith(".so"):
        source = Path(str(spec.origin)).with_suffix("").with_suffix(".py")  # Cython and mypyc leave it beside theirs
        if not source.is_file():
            raise stacks.NativeModuleError(spec.name)
        spec.origin, spec.loader = str(source), SourceFileLoader(spec.name, str(source))
    if type(spec.loader) is SourceFileLoader:
        spec.loader = _CachingLoader(spec.name, spec.loader.path)
    scheduler.machine.module_names.add(spec.name)
    return _load_unlocked(spec)


def _load_shared(spec: ModuleSpec) -> Any:
    """Loads a module once. What it draws meanwhile must not depend on the run that needs it first, nor change it."""
    global _loading_shared
    _loading_shared = True  # first, because seeding may import a hash function
    try:
        with _drawing_from(spec.name), pristine.loading():
            with _without_replacements():
                module = _load_unlocked(spec)
            _register_lock_scripts()
            handoffs.follow_kazoo()
        return module
    finally:
        _loading_shared = False


@contextlib.contextmanager
def _without_replacements() -> Iterator[None]:
    """A shared module must not keep what belongs to one machine."""
    with replacements.suspended() as names:
        hidden = _take_out(names)
        before = set(sys.modules)
        try:
            yield
        finally:
            added = sys.modules.keys() - before - (scheduler.machine.module_names - names)
            _common.update({name: sys.modules[name] for name in added})
            sys.modules.update(hidden)


def _register_lock_scripts() -> None:
    """redis-py's Lock class keeps its first client for ever. That would leave a connection open in one run only."""
    for package, name in (("redis", "Redis"), ("valkey", "Valkey")):
        lock = getattr(sys.modules.get(f"{package}.lock"), "Lock", None)
        if getattr(lock, "lua_release", True) is None:
            getattr(sys.modules[package], name)().lock("")


def repeats(module: str) -> bool:
    """Whether a module runs the same lines in every run. A shared one may fill a cache in the first."""
    package = module.partition(".")[0]
    return package in stacks.CLIENTS or not _shared.get(package)


def is_shared(module: str) -> bool:
    """Whether a module that is imported now is for all machines."""
    return _loading_shared or _shared.get(module.partition(".")[0], False)


def changed_variables() -> list[str]:
    changes = _processes.of(scheduler.machine).environment.items() ^ _first_environment.items()
    return sorted(os.fsdecode(name) for name, _ in changes)


def is_loading() -> bool:
    return _loading_shared or scheduler.machine.loading


def is_constructing() -> bool:
    return _processes.of(scheduler.machine).constructors > 0


def _take_out(names: set[str]) -> dict[str, ModuleType]:
    taken = {name: sys.modules.pop(name) for name in names if name in sys.modules}
    for name in names & _common.keys():
        sys.modules[name] = _common[name]
    return taken


def _claim_entries(machine: scheduler.Machine) -> None:
    known = _common | _processes.of(machine).borrowed
    expected = map(known.get, sys.modules, itertools.repeat(known))
    differs = map(operator.is_not, sys.modules.values(), expected, strict=False)
    machine.module_names.update(itertools.compress(sys.modules, differs))


def borrowed() -> dict[str, ModuleType]:
    """The running machine's modules that it has not loaded itself. All machines that have some have the same names."""
    return _processes.of(scheduler.machine).borrowed


@contextlib.contextmanager
def constructing() -> Iterator[None]:
    """What is put into sys.modules meanwhile belongs to the machine. To look for that at every switch is too slow."""
    machine = scheduler.machine
    _processes.of(machine).constructors += 1
    try:
        yield
    finally:
        _processes.of(machine).constructors -= 1
        _claim_entries(machine)


def switch(old: scheduler.Machine, new: scheduler.Machine) -> None:
    leaving, entering = _processes.of(old), _processes.of(new)
    if leaving.constructors:
        _claim_entries(old)
    old.modules = _take_out(old.module_names)
    if leaving.borrowed and not entering.borrowed:
        _take_out(set(leaving.borrowed))
    sys.modules.update(entering.borrowed)
    sys.modules.update(new.modules)
    _bootstrap._module_locks = new.import_locks
    leaving.search_path, sys.path = sys.path, entering.search_path
    vars(os.environ)["_data"] = vars(os.environb)["_data"] = entering.environment


def replace(name: str, contents: object = None, /, **attributes: object) -> Any:
    """Gives the machine another module under this name, and returns it. It is inert if nothing is given for it."""
    if not isinstance(name, str) or not all(part.isidentifier() for part in name.split(".")):
        stacks.refuse(f'm.replace({name!r}): want the full name of a module, such as "app.db"')
    package = name.partition(".")[0]
    if name != package and _shared.get(package) and not replacements.covers(package):
        stacks.refuse(
            f'm.replace("{name}"): {package} is loaded once for all machines; replace the module that uses it'
        )
    if name in sys.modules and name not in _common and not replacements.covers(name):
        stacks.refuse(f'm.replace("{name}") comes after its import: import the application in the constructor')
    scheduler.machine.module_names.add(name)
    sys.modules.pop(name, None)
    return replacements.add(name, contents, attributes)


def main() -> ModuleType:
    """The running machine's copy of the user's file."""
    machine = scheduler.machine
    scheduler.block(lambda: not machine.loading)
    if stacks.MAIN not in sys.modules:
        spec = importlib.util.spec_from_file_location(stacks.MAIN, _path)
        assert spec
        machine.loading = True
        try:
            with constructing():
                _load_private(spec)
        finally:
            machine.loading = False
    return sys.modules[stacks.MAIN]


def first_load() -> ModuleType:
    """Loads the user's file. If that needs native modules, it goes on with them, to name them all in one refusal."""
    needed: list[stacks.NativeModuleError] = []
    while True:
        try:
            module = main()
        except Exception as error:
            native = stacks.native_cause(error)
            if native and not _shared.get(native.package):
                needed.append(native)
                _shared[native.package] = True
                _take_out(scheduler.machine.module_names)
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


def install(path: str, shared: list[str], unshared: bool) -> None:
    global _path
    _path = path
    # Django registers models and reads settings while it loads, so its state cannot be common.
    _unshared.update(shared if unshared or "django" in shared else [])
    _shared.update(dict.fromkeys([*(name for name in shared if name not in _unshared), *sys.modules], True))
    sys.argv = [path]
    sys.path[0] = str(Path(path).parent)
    sys.path.append(str(Path.cwd()))
    _first_search_path.extend(sys.path)
    _common.update(sys.modules)
    replacements.install()
    patch(_bootstrap, _load_unlocked=_load)

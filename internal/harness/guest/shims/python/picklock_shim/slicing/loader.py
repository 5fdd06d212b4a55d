"""Loads a project name by name, so that only the statements that a function depends on are run."""

import ast
import builtins
import importlib
import sys
from collections.abc import Callable, Sequence
from types import ModuleType
from typing import Any

from .. import modules, replacements, scheduler, stacks
from . import project, rewrite, stubs

_MOST_PRELOADED = 30  # names; others are defined when they are first used
_IMPORT_HOOKS = ("__path__", "__dir__")  # they would change how Python treats the module


class _Builtins(dict[str, Any]):
    """Python looks here for a global that the module does not have yet."""

    define: Callable[[str], Any]

    def __missing__(self, name: str) -> Any:
        return self.define(name)


class Loader:
    def __init__(self, owner: stubs.Owner, hooks: object, root: str, provided: dict[str, Any]) -> None:
        self._owner, self._hooks, self._root, self._provided = owner, hooks, root, provided
        self._modules: dict[str, ModuleType] = {}
        self._executed: set[tuple[str, int]] = set()
        self._importing: set[project.Name] = set()
        self.kept: set[str] = set()
        self.omitted: dict[str, project.Name] = {}  # by the paths of their stubs
        self.depth = 0  # of top-level statements that are running

    def load(self, module: str, name: str) -> Any:
        """Also defines what the name refers to, since an import would have run that before the first call."""
        self.kept.add(f"{module}.{name}")
        if self.omitted.pop(f"{module}.{name}", None):
            vars(self._module(module)).pop(name, None)
        pending = [(module, name)]
        for each in pending:
            if not stubs.is_stub(getattr(self._module(each[0]), each[1])) and len(pending) < _MOST_PRELOADED:
                others = project.references(self._root, each)
                pending += [other for other in others if other not in pending and project.statements(self._root, other)]
        return getattr(self._module(module), name)

    def _module(self, name: str) -> Any:
        if replacements.covers(name):
            return importlib.import_module(name)
        if name not in self._modules:
            module = self._modules[name] = ModuleType(name)
            vars(module)["__getattr__"] = lambda attribute: self._attribute(name, attribute)
            if source := project.source(self._root, name):
                fallback = _Builtins(__import__=self._import, __build_class__=self._build_class)
                shadowed = {*fallback, *source.bindings, *source.imports}
                fallback.update({key: value for key, value in vars(builtins).items() if key not in shadowed})
                fallback[rewrite.HOOKS], fallback.define = self._hooks, lambda key: self._global(name, source, key)
                vars(module).update(__file__=source.path, __package__=source.package, __builtins__=fallback)
                if not modules.is_shared(name):  # dataclasses and pickle look a class's module up
                    sys.modules[name] = module
                    scheduler.machine.module_names.add(name)
        return self._modules[name]

    def _imported(self, name: str) -> Any:
        package = name.partition(".")[0]
        if project.is_library(name) and (modules.is_shared(name) or not project.source(self._root, package)):
            try:
                return importlib.import_module(name)
            except ImportError:
                if package in project.server.libraries:
                    self._owner.note("missing", package)
        elif package == "aioredis":  # which has become part of redis-py
            return self._imported("redis.asyncio")
        return self._module(name)

    def _import(
        self, name: str, scope: Any = None, _: object = None, fromlist: Sequence[str] | None = (), level: int = 0
    ) -> Any:
        if isinstance(fromlist, list):  # from native code, such as strptime
            return builtins.__import__(name)
        if level and (source := project.source(self._root, scope["__name__"])):
            name = source.absolute(name, level)
        module = self._imported(name)
        for member in fromlist or ():
            if member != "*" and not hasattr(module, member):
                self._imported(f"{name}.{member}")
        return module if fromlist else self._imported(name.partition(".")[0])

    def _attribute(self, module: str, name: str) -> Any:
        source, path = project.source(self._root, module), f"{module}.{name}".lstrip(".")
        is_defined = source and (name in source.bindings or name in source.imports) and name not in _IMPORT_HOOKS
        if name.startswith("__") and name != "__version__" and not is_defined:  # Python probes for these
            raise AttributeError(name)
        if source and (module, name) not in self._importing:
            origin = project.resolve(self._root, module, name)
            if origin and origin != (path, ""):
                return self._global(module, source, name)
        if project.exists(self._root, path) or replacements.covers(path):
            return self._module(path)
        return self._owner.stub(path)

    def _global(self, module: str, source: project.Source, name: str) -> Any:
        scope, path = vars(self._modules[module]), f"{module}.{name}"
        if path in self._provided:
            return self._owner.stub(path)
        origin = source.imports.get(name) or project.resolve(self._root, module, name)
        if origin and origin != (module, name):
            self._importing.add((module, name))
            try:
                scope[name] = self._member(source, *origin)
            finally:
                self._importing.discard((module, name))
        elif not origin and not source.stars:
            raise KeyError(name)
        if name in source.bindings and path not in self.kept and not project.is_kept(self._root, (module, name)):
            self.omitted[path] = module, name
        else:
            for index in source.bindings.get(name, []):
                self._execute(module, source, index)
        if name not in scope or (stubs.is_stub(scope[name]) and stubs.path_of(scope[name]).endswith("()")):
            scope[name] = self._owner.stub(path)
        return scope[name]

    def _member(self, source: project.Source, module: str, name: str) -> Any:
        if not name:
            for submodule in source.submodules:
                if submodule.startswith(f"{module}.") and project.is_library(module):
                    if not project.is_library(submodule):
                        return self._module(module)
                    self._imported(submodule)
            return self._imported(module)
        imported = self._imported(module)
        return getattr(imported, name) if hasattr(imported, name) else self._imported(f"{module}.{name}")

    def _execute(self, module: str, source: project.Source, index: int) -> None:
        """What a failed statement would have defined becomes a stub, unless a fault has made it fail."""
        if (module, index) in self._executed:
            return
        self._executed.add((module, index))
        self.depth += 1
        try:
            exec(rewrite.compiled(source.path, module, index), vars(self._modules[module]))
        except Exception as error:
            if isinstance(error, SyntaxError) or stacks.follows_fault(error):
                self._executed.discard((module, index))
                raise
            statement = source.body[index]
            is_client = not isinstance(statement, ast.ClassDef) and project.server.words.search(ast.unparse(statement))
            kind = "needed" if is_client else "unloaded"
            self._owner.note(kind, f"{source.path}:{statement.lineno} ({stacks.describe(error)})")
        finally:
            self.depth -= 1

    def _build_class(self, body: Any, name: str, *bases: Any, **options: Any) -> Any:
        """A class that inherits from a stub has a stub for each attribute that it lacks."""
        real = [base for base in bases if not stubs.is_stub(base)]
        if len(real) == len(bases) and not stubs.is_stub(options.get("metaclass")):
            return builtins.__build_class__(body, name, *bases, **options)

        def missing(_: object, attribute: str) -> Any:
            if attribute.startswith(("__", "_is_", "_abc_", "_asyncio_")):
                raise AttributeError(attribute)
            return self._owner.stub(f"{name}.{attribute}")

        members: dict[str, Any] = {
            "__getattr__": missing,
            "__init__": lambda instance, *_, **fields: instance.__dict__.update(fields),
            "__class_getitem__": lambda cls, _: cls,
        }
        # super() does not fall back on __getattr__.
        members |= {each: missing(None, each) for each in body.__code__.co_names if not each.startswith("_")}
        is_error = any(word in f"{name}{bases}" for word in ("Error", "Exception"))
        metaclass = next((type(base) for base in real if isinstance(base, type) and type(base) is not type), type)
        lenient = type("StubType", (metaclass,), {"__getattr__": missing})
        base = lenient("StubBase", (Exception,) if is_error else (), members)
        return builtins.__build_class__(body, name, *(each for each in real if each not in base.__mro__), base)

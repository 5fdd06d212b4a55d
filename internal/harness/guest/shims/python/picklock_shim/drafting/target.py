"""Finds the function that the user has named, and makes up its arguments."""

import ast
import difflib
import re
from collections.abc import Iterator
from dataclasses import dataclass
from pathlib import Path

from ..slicing import project
from . import clients

Function = ast.FunctionDef | ast.AsyncFunctionDef

_ROUTE = re.compile(r"(\w+\.)*(route|get|post|put|patch|delete|api_view)\(")
_LITERALS = {"int": "1", "float": "1.0", "bool": "False"}


class TargetError(Exception):
    """Says in one line why no draft can be written."""


@dataclass(frozen=True)
class Target:
    label: str  # FILE:FUNCTION
    root: str  # where its imports start
    path: str
    lines: range
    loaded: str  # MODULE:NAME of the function or its class
    access: str  # the source that leads from that to the function
    arguments: tuple[str, ...]
    is_async: bool
    is_generator: bool
    is_route: bool  # a web framework calls it
    server: project.Server
    other_clients: tuple[str, ...]  # the packages that it uses for a server, and that will be stubs


def _root(path: Path, tree: ast.Module) -> Path:
    """The directory from which most of the file's imports can be found. It is within the file's repository."""
    nodes = list(ast.walk(tree))
    imported = [alias.name for node in nodes if isinstance(node, ast.Import) for alias in node.names]
    imported += [node.module or "" for node in nodes if isinstance(node, ast.ImportFrom) and not node.level]
    levels = max((node.level for node in nodes if isinstance(node, ast.ImportFrom)), default=0)
    parents = list(path.parents)
    repository = next((p for p in parents if (p / ".git").is_dir()), parents[-1])  # a submodule has a file
    # A repository that is itself a package is imported from above.
    top = next((p for p in (repository, *repository.parents) if not (p / "__init__.py").exists()), repository)
    parents = parents[: parents.index(top) + 1]
    candidates = [p for p in parents[levels:] if "." not in str(path.parent.relative_to(p)).strip(".")] or parents

    def fit(directory: Path) -> tuple[int, bool]:
        found = sum(project.exists(str(directory), name) for name in imported if not project.is_library(name))
        return found, not (directory / "__init__.py").exists()

    return max(candidates, key=fit)


def _functions(body: list[ast.stmt], prefix: str = "") -> Iterator[tuple[str, Function]]:
    for node in body:
        if isinstance(node, Function):
            yield prefix + node.name, node
        elif isinstance(node, ast.ClassDef) and not prefix:
            yield from _functions(node.body, f"{node.name}.")
        elif isinstance(node, ast.If | ast.Try):
            yield from _functions(node.body + node.orelse, prefix)


def _value(root: str, module: str, name: str, annotation: ast.expr | None, depth: int) -> str:
    hint = re.sub(r"^(Optional|Annotated)\[|[,\] ].*|['\"]", "", ast.unparse(annotation)) if annotation else ""
    if hint in _LITERALS and (hint == "bool" or not re.search(r"ttl|time|expir|lease|second", name)):
        return _LITERALS[hint]
    cls = project.resolve(root, module, hint) if hint else None
    if cls and depth < 2 and _wraps_client(root, cls):
        return f'app.load("{":".join(cls)}")({", ".join(_constructor(root, cls, depth + 1))})'
    return f'app.stub("{name}")'


def _wraps_client(root: str, cls: project.Name) -> bool:
    """An interface has no code to run, so it stays a stub."""
    for node in project.statements(root, cls):
        if isinstance(node, ast.ClassDef) and not re.search(r"Protocol|Model", str([*map(ast.unparse, node.bases)])):
            return project.leads_to_server(root, cls, 0) and "abstractmethod" not in ast.unparse(node)
    return False


def _arguments(root: str, module: str, function: Function, depth: int = 0) -> list[str]:
    a, texts = function.args, []
    positional = a.posonlyargs + a.args
    defaults = [*[None] * (len(positional) - len(a.defaults)), *a.defaults, *a.kw_defaults]
    for parameter, default in zip(positional + a.kwonlyargs, defaults, strict=True):
        # A framework fills in a default such as Depends(get_db), and an optional client is there in production.
        is_client = default and ast.unparse(default) == "None" and project.server.words.search(ast.unparse(parameter))
        if default is None or isinstance(default, ast.Call) or is_client:
            keyword = "" if default is None and parameter in positional else f"{parameter.arg}="
            texts.append(keyword + _value(root, module, parameter.arg, parameter.annotation, depth))
    return texts


def _constructor(root: str, cls: project.Name, depth: int = 0) -> list[str]:
    node = next((each for each in project.statements(root, cls) if isinstance(each, ast.ClassDef)), None)
    if not node:
        return []
    if initializer := dict(_functions(node.body)).get("__init__"):
        return _arguments(root, cls[0], initializer, depth)[1:]
    bases = (project.resolve(root, cls[0], ast.unparse(base).partition("[")[0]) for base in node.bases)
    inherited = next(filter(None, (_constructor(root, base, depth) for base in bases if base and base != cls)), [])
    fields = [each for each in node.body if isinstance(each, ast.AnnAssign) and not each.value and node.decorator_list]
    named = {ast.unparse(each.target): each.annotation for each in fields}
    return inherited + [f"{name}={_value(root, cls[0], name, hint, depth)}" for name, hint in named.items()]


def _yields(node: ast.AST) -> bool:
    children = (child for child in ast.iter_child_nodes(node) if not isinstance(child, project.Definition))
    return isinstance(node, ast.Yield | ast.YieldFrom) or any(map(_yields, children))


def _is_route(function: Function) -> bool:
    has_route = any(_ROUTE.match(ast.unparse(each)) for each in function.decorator_list)
    return has_route or any(each.arg == "request" for each in function.args.args)


def find(file: str, name: str) -> Target:
    path = Path(file).resolve()
    tree = ast.parse(path.read_bytes(), file)
    functions = dict(_functions(tree.body))
    if name not in functions:
        close = [each for each in functions if name in each.split(".")] or difflib.get_close_matches(name, functions)
        advice = f"did you mean {' or '.join(close[:3])}?" if close else "name a top-level function, or CLASS.METHOD"
        raise TargetError(f"{file} defines no function {name}; {advice}")
    function, root = functions[name], _root(path, tree)
    decorators = " ".join(map(ast.unparse, function.decorator_list))
    if "contextmanager" in decorators:
        raise TargetError(f"{name} is a context manager: name a function that does its work inside it")
    module = ".".join(path.relative_to(root).with_suffix("").parts).removesuffix(".__init__")
    top, dot, method = name.partition(".")
    server, other_clients = clients.used_by(str(root), (module, top))
    project.use_server(server)
    arguments, access = _arguments(str(root), module, function), dot + method
    if method and "staticmethod" not in decorators:
        arguments = arguments[1:]
        if "classmethod" not in decorators:
            access = f"({', '.join(_constructor(str(root), (module, top)))}){access}"
    return Target(
        label=f"{file}:{name}",
        root=str(root),
        path=str(path),
        lines=range(function.lineno, (function.end_lineno or 0) + 1),
        loaded=f"{module}:{top}",
        access=access,
        arguments=tuple(arguments),
        is_async=isinstance(function, ast.AsyncFunctionDef),
        is_generator=_yields(function),
        is_route=_is_route(function),
        server=server,
        other_clients=other_clients,
    )

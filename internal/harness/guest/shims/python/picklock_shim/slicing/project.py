"""Reads a project's source without running it, to tell which definitions lead to the server."""

import ast
import functools
import os
import re
import sys
from collections.abc import Iterator
from dataclasses import dataclass, field
from pathlib import Path

LOCK = re.compile(r"(?<![bcBC])(lock|LOCK)|Lock|(?i:mutex|(?<![a-z])lease)")
SETTINGS = re.compile(r"(^|[._/])(settings?|config\w*|conf|cfg|constants?|consts?|env)($|[._/(\[])", re.I)
TELEMETRY = re.compile(
    r"(^|[._])(log|logger|getlogger|logging|structlog|loguru|logfire|sentry|metrics?|statsd|span|tracer?|stdout|stderr"
    r"|opentelemetry|prometheus|labels|observe|gettext|capture_exception|capture_message)($|[._(])",
    re.I,
)

_HELPERS = ("async_timeout", "attr", "attrs", "backoff", "dateutil", "pytz", "six", "tenacity", "typing_extensions")
_EXTERNAL = re.compile(r"(subprocess|multiprocessing|sqlite3|(smtp|ftp|imap|pop)lib|urllib\.request|http\.client)\b")
_COMMAND = re.compile(r"nx|setnx|setex|getset|p?expire|evalsha|register_script|_?caches?|acquire|release")
_DEPTH = 4  # of references; nearly all of a large project leads to Redis in the end

Definition = ast.FunctionDef | ast.AsyncFunctionDef | ast.ClassDef
Name = tuple[str, str]  # a module, and a name in it or ""


@dataclass(frozen=True)
class Server:
    name: str
    words: re.Pattern[str]  # in the names that an application gives its client
    libraries: tuple[str, ...]  # the client that picklock uses itself comes first
    client: str  # the method of Application that makes one


REDIS = Server(
    "Redis",
    re.compile(r"redis(?!t[r])|valkey", re.I),
    ("redis", "valkey", "redis_lock", "redlock", "aioredlock", "pottery", "sherlock", "walrus"),
    "redis",
)
ZOOKEEPER = Server(
    "ZooKeeper", re.compile(r"kazoo|zookeeper|(?<![a-z])zk(client)?(?![a-z])", re.I), ("kazoo",), "zookeeper"
)

server = REDIS
"""The simulated server. The clients of any other are stubs."""


def use_server(wanted: Server) -> None:
    global server
    if wanted is not server:
        server = wanted
        for cached in (leads_to_server, _is_self_contained, is_kept):
            cached.cache_clear()


def is_library(module: str) -> bool:
    """Whether a module is imported as usual, if it is installed."""
    package = module.partition(".")[0]
    is_known = package in sys.stdlib_module_names or package in server.libraries + _HELPERS
    return is_known and not _EXTERNAL.match(module)


@dataclass
class Source:
    """A module's top level."""

    path: str
    package: str
    body: list[ast.stmt]
    bindings: dict[str, list[int]] = field(default_factory=dict)  # the statements that assign or change a name
    imports: dict[str, Name] = field(default_factory=dict)  # those inside functions too
    stars: list[str] = field(default_factory=list)
    submodules: list[str] = field(default_factory=list)  # as in "import redis.asyncio"

    def absolute(self, module: str | None, level: int) -> str:
        base = self.package.split(".")[: self.package.count(".") + 2 - level] if level else []
        return ".".join(filter(None, [*base, module]))

    def statements(self, name: str) -> list[ast.stmt]:
        return [self.body[i] for i in self.bindings.get(name, [])]


def _bound(node: ast.AST) -> Iterator[str]:
    if isinstance(node, Definition):
        yield node.name
    elif isinstance(node, ast.Name) and isinstance(node.ctx, ast.Store):
        yield node.id
    elif isinstance(node, ast.alias):
        yield node.asname or node.name.partition(".")[0]
    elif not isinstance(node, ast.comprehension):
        for child in ast.iter_child_nodes(node):
            yield from _bound(child)


def _changed(statement: ast.stmt) -> str:
    """The variable of a statement such as client.connect() or table["a"] = 1."""
    node = statement.targets[0] if isinstance(statement, ast.Assign) else getattr(statement, "value", None)
    while isinstance(node, ast.Call | ast.Attribute | ast.Subscript):
        node = node.func if isinstance(node, ast.Call) else node.value
    return node.id if isinstance(node, ast.Name) else ""


@functools.cache
def files(root: str) -> list[str]:
    found: list[str] = []
    for directory, below, names in os.walk(root):
        below[:] = sorted(each for each in below if "." not in each and each not in ("node_modules", "venv"))
        found += [os.path.join(directory, name) for name in sorted(names) if name.endswith(".py")]
    return found


@functools.cache
def exists(root: str, module: str) -> bool:
    base = os.path.join(root, *module.split("."))
    return os.path.isdir(base) or os.path.isfile(base + ".py")


@functools.cache
def source(root: str, module: str) -> Source | None:
    base = os.path.join(root, *module.split("."))
    path = next(filter(os.path.isfile, (os.path.join(base, "__init__.py"), base + ".py")), None)
    if not path:
        return None
    tree = ast.parse(Path(path).read_bytes(), path)
    found = Source(path, module if path.endswith("/__init__.py") else module.rpartition(".")[0], tree.body)
    for node in ast.walk(tree):
        for alias in node.names if isinstance(node, ast.Import | ast.ImportFrom) else ():
            name = next(_bound(alias))
            if not isinstance(node, ast.ImportFrom):
                found.imports.setdefault(name, (alias.name if alias.asname else name, ""))
                found.submodules.append(alias.name)
            elif name == "*":
                found.stars.append(found.absolute(node.module, node.level))
            else:
                found.imports.setdefault(name, (found.absolute(node.module, node.level), alias.name))
    for i, statement in enumerate(tree.body):
        if not isinstance(statement, ast.Import | ast.ImportFrom):
            for name in dict.fromkeys(_bound(statement)) or {_changed(statement)} & found.bindings.keys():
                found.bindings.setdefault(name, []).append(i)
    return found


def resolve(root: str, module: str, dotted: str, depth: int = 12) -> Name | None:
    """Follows imports to where a name is defined, or to where they leave the project."""
    name, _, rest = dotted.partition(".")
    if not name or not depth or not exists(root, module):
        return module, name
    found = source(root, module)
    if found and found.imports.get(name, (module, name)) != (module, name):
        origin, original = found.imports[name]
        return resolve(root, origin, f"{original}.{rest}".strip("."), depth - 1)
    if found and name in found.bindings:
        return module, name
    if exists(root, f"{module}.{name}"):
        return resolve(root, f"{module}.{name}", rest, depth - 1)
    stars = [star for star in found.stars if exists(root, star)] if found and depth > 6 else []
    return next(filter(None, (resolve(root, star, dotted, depth - 1) for star in stars)), None)


def statements(root: str, name: Name) -> list[ast.stmt]:
    found = source(root, name[0])
    return found.statements(name[1]) if found else []


def _read(node: ast.AST) -> Iterator[str]:
    """The dotted names that code evaluates."""
    inner, attributes = node, ""
    while isinstance(inner, ast.Attribute):
        attributes, inner = f".{inner.attr}{attributes}", inner.value
    if isinstance(inner, ast.Name):
        yield inner.id + attributes
    annotation = getattr(inner, "annotation", None) or getattr(inner, "returns", None)
    for child in ast.iter_child_nodes(inner):
        if child is not annotation:
            yield from _read(child)


@functools.cache
def references(root: str, name: Name) -> list[Name]:
    read = dict.fromkeys(dotted for statement in statements(root, name) for dotted in _read(statement))
    return [each for each in dict.fromkeys(resolve(root, name[0], dotted) for dotted in read) if each and each != name]


def _is_incidental(name: Name) -> bool:
    return bool(SETTINGS.search(".".join(name)) or TELEMETRY.search(".".join(name)))


def words(root: str, name: Name) -> set[str]:
    """The identifiers in a name and in its definition."""
    nodes = [node for statement in statements(root, name) for node in ast.walk(statement)]
    return {getattr(node, kind, None) or "" for node in nodes for kind in ("id", "attr", "arg")} | {*name}


def reachable(root: str, name: Name) -> list[Name]:
    """A name, and those that it leads to other than through settings and logging."""
    found = [name]
    for _ in range(_DEPTH):
        others = (other for each in found for other in references(root, each) if not _is_incidental(other))
        found = list(dict.fromkeys([*found, *others]))
    return found


@functools.cache
def leads_to_server(root: str, name: Name, depth: int = _DEPTH) -> bool:
    if depth:
        others = (each for each in references(root, name) if not _is_incidental(each))
        return leads_to_server(root, name, 0) or any(leads_to_server(root, each, depth - 1) for each in others)
    return any(server.words.search(word) or LOCK.search(word) or _COMMAND.fullmatch(word) for word in words(root, name))


@functools.cache
def _is_self_contained(root: str, name: Name, depth: int = _DEPTH) -> bool:
    """Whether it needs only Python and settings, like a function that builds a key."""
    if not statements(root, name):
        return is_library(".".join(name))
    others = (each for each in references(root, name) if not _is_incidental(each))
    return all(depth and _is_self_contained(root, each, depth - 1) for each in others)


@functools.cache
def is_kept(root: str, name: Name) -> bool:
    """Whether a name of the project gets its real definition. Variables do, since a stub's result is a stub."""
    definition = next((each for each in statements(root, name) if isinstance(each, Definition)), None)
    if not definition or SETTINGS.search(".".join(name)):
        return True
    if isinstance(definition, ast.ClassDef):
        lineage = " ".join([definition.name, *map(ast.unparse, definition.bases)])
        if re.search(r"Error|Exception|Settings", lineage):
            return True
    return leads_to_server(root, name) or (_is_self_contained(root, name) and not TELEMETRY.search(".".join(name)))

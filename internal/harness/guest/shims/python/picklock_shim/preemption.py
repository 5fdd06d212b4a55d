"""Stalls threads between the lines of the lock's own code.

A line is a preemption point if it can touch what another thread changes: it writes an attribute, an item or a global,
reads one that its file writes outside of constructors, or synchronizes. Only the threads of a machine that has a stall
fault are traced.
"""

import ast
import functools
import re
import sys
from collections.abc import Iterator
from pathlib import Path
from types import FrameType
from typing import Any

from . import host, modules, scheduler, stacks

_CONSTRUCTORS = ("__init__", "__new__", "__post_init__")
# The methods of locks, events, conditions, queues, threads and futures, and those that change a container.
_METHODS = re.compile(
    r"acquire|release|locked|set|clear|is_set|wait|wait_for|notify|notify_all|put|(put|get)_nowait|start|join|is_alive"
    r"|cancel|done|set_result|set_exception|append|add|remove|discard|pop|popleft|setdefault"
)
_LOCK_FILE = re.compile(r"(?<![bcBC])lock|Lock|[Mm]utex|[Ss]emaphore")


def _bodies(node: ast.AST, shared: bool = False) -> Iterator[ast.AST]:
    """The nodes inside functions that threads can run side by side. A coroutine switches only where it awaits."""
    for child in ast.iter_child_nodes(node):
        if shared:
            yield child
        if isinstance(child, ast.FunctionDef | ast.Lambda):
            yield from _bodies(child, getattr(child, "name", "") not in _CONSTRUCTORS)
        else:
            yield from _bodies(child, shared and not isinstance(child, ast.AsyncFunctionDef))


def _variable(node: ast.AST) -> str | None:
    return f".{node.attr}" if isinstance(node, ast.Attribute) else node.id if isinstance(node, ast.Name) else None


def _is_write(node: ast.AST) -> bool:
    return isinstance(node, ast.Attribute | ast.Subscript) and not isinstance(node.ctx, ast.Load)


def _synchronizes(node: ast.AST) -> bool:
    if isinstance(node, ast.Call) and isinstance(node.func, ast.Attribute):
        return not isinstance(node.func.value, ast.Constant) and bool(_METHODS.fullmatch(node.func.attr))
    return isinstance(node, ast.With)


def _lines(source: bytes) -> frozenset[int]:
    tree = ast.parse(source)
    nodes = list(_bodies(tree))
    changed = {name for n in ast.walk(tree) if isinstance(n, ast.Global | ast.Nonlocal) for name in n.names}
    for node in filter(_is_write, nodes):
        name = _variable(node.value if isinstance(node, ast.Subscript) else node)
        changed.update([name] if name else [])
    points = (n for n in nodes if _is_write(n) or _synchronizes(n) or _variable(n) in changed)
    return frozenset(getattr(n, "lineno", 0) for n in points)


@functools.cache
def _points(path: str, module: str) -> frozenset[int]:
    """Of installed packages only the files of locks count. Others would use up the numbers of a fault's sites."""
    installed = stacks.installed_name(path)
    if not stacks.is_own(path) or not modules.repeats(module) or (installed and not _LOCK_FILE.search(installed)):
        return frozenset()
    try:
        return _lines(Path(path).read_bytes())
    except OSError, SyntaxError, ValueError:  # generated code has no source
        return frozenset()


def _points_of(frame: FrameType) -> frozenset[int]:
    return _points(frame.f_code.co_filename, frame.f_globals.get("__name__", ""))


def _on_call(frame: FrameType, *_: object) -> Any:
    return _on_line if _points_of(frame) else None


def _on_line(frame: FrameType, event: str, _: object) -> Any:
    machine = scheduler.machine
    running = scheduler.running and not machine.ended and not modules.is_loading()
    if event == "line" and running and frame.f_lineno in _points_of(frame):
        span = int(host.ask(f"point {frame.f_lineno} {host.encode(stacks.marked(frame.f_code.co_filename))}"))
        if span:
            scheduler.block(bool, span / 1e6)
    return _on_line


def _trace_thread() -> None:
    """Also traces the functions that the running thread is already in."""
    sys.settrace(_on_call)
    frame: FrameType | None = sys._getframe()
    while frame:
        frame.f_trace = _on_call(frame)
        frame = frame.f_back


def install() -> None:
    scheduler.trace_thread = _trace_thread

"""Compiles an application's statements so that their calls, conditions and exceptions pass through hooks."""

import __future__

import ast
import contextlib
import functools
import re
import sys
import traceback
from collections import Counter
from dataclasses import dataclass
from pathlib import Path
from types import CodeType
from typing import Any

from . import project

HOOKS = "__picklock__"

_READ_THEIR_FRAME = ("super", "locals", "globals", "vars", "dir", "eval", "exec")
_AWAIT_THEIR_ARGUMENTS = re.compile(r"\b(gather|wait_for|shield|create_task|ensure_future|asyncio\.run|\w+_complete)$")
_USUALLY_FALSE = (ast.Is, ast.Eq, ast.Lt, ast.LtE, ast.NotIn)  # as in a guard clause
_CLIENT = re.compile(r"redis|valkey|kazoo|zookeeper|zk$|client|conn|\br$", re.I)


@dataclass(frozen=True)
class Site:
    """A call or a condition. Its name, such as "nightly: order.save", survives edits that move it."""

    name: str
    ordinal: int  # among the sites of that name
    path: str
    line: int
    awaited: bool = False
    discarded: bool = False  # the result of the call

    @property
    def exact(self) -> str:
        return f"{self.name} #{self.ordinal}"


sites: list[Site] = []

_COMPREHENSIONS = ast.ListComp | ast.SetComp | ast.DictComp | ast.GeneratorExp
_loop_lines: set[tuple[str, int]] = set()


def _note_loops(path: str, statement: ast.stmt) -> None:
    for node in ast.walk(statement):
        body: list[Any] = node.body if isinstance(node, ast.For | ast.AsyncFor | ast.While) else []
        for part in [node] if isinstance(node, _COMPREHENSIONS) else body:
            _loop_lines.update((path, line) for line in range(part.lineno, (part.end_lineno or 0) + 1))


def is_in_loop() -> bool:
    """Whether the running call, or one that led to it, is in a loop of the application."""
    return any((frame.f_code.co_filename, line) in _loop_lines for frame, line in traceback.walk_stack(sys._getframe()))


def _callee(node: ast.expr) -> str:
    if isinstance(node, ast.Attribute):
        return f"{_callee(node.value)}.{node.attr}"
    return f"{_callee(node.func)}()" if isinstance(node, ast.Call) else ast.unparse(node)


def _hook(name: str, at: ast.AST, *args: Any) -> ast.expr:
    function = ast.Attribute(ast.Name(HOOKS, ast.Load()), name, ast.Load())
    call = ast.Call(function, [arg if isinstance(arg, ast.expr) else ast.Constant(arg) for arg in args], [])
    call.lineno = call.end_lineno = vars(at)["lineno"]
    call.col_offset = call.end_col_offset = 0
    return call


class _Rewriter(ast.NodeTransformer):
    def __init__(self, path: str, module: str) -> None:
        self._path, self._scope, self._owner = path, module, module
        self._counts: Counter[str] = Counter()

    def _site(self, node: ast.expr, text: str) -> int:
        name, marks = f"{self._scope}: {text}", vars(node)
        self._counts[name] += 1
        sites.append(Site(name, self._counts[name], self._path, node.lineno, "awaited" in marks, "discarded" in marks))
        return len(sites) - 1

    def _definition(self, node: ast.FunctionDef | ast.AsyncFunctionDef | ast.ClassDef) -> ast.AST:
        outer = self._scope, self._owner
        self._scope = node.name
        if isinstance(node, ast.ClassDef):
            self._owner += f".{node.name}"
        self.generic_visit(node)
        self._scope, self._owner = outer
        node.decorator_list = [_hook("decorator", each, each) for each in node.decorator_list]
        return node

    visit_FunctionDef = visit_AsyncFunctionDef = visit_ClassDef = _definition

    def visit_Expr(self, node: ast.Expr) -> ast.AST:
        vars(node.value.value if isinstance(node.value, ast.Await) else node.value)["discarded"] = True
        return self.generic_visit(node)

    def visit_Await(self, node: ast.Await) -> ast.AST:
        vars(node.value)["awaited"] = True
        return self.generic_visit(node)

    def visit_Call(self, node: ast.Call) -> ast.AST:
        callee = _callee(node.func)
        if _AWAIT_THEIR_ARGUMENTS.search(callee):
            for argument in node.args if callee.endswith("gather") else node.args[:1]:
                each = getattr(argument.value, "elt", argument) if isinstance(argument, ast.Starred) else argument
                vars(each)["awaited"] = True
        self.generic_visit(node)
        if callee not in _READ_THEIR_FRAME:
            node.func = _hook("call", node, self._site(node, callee), node.func)
        for keyword in node.keywords:
            if keyword.arg is None:
                keyword.value = _hook("keywords", node, keyword.value)
        return node

    def visit_Compare(self, node: ast.Compare) -> ast.AST:
        self.generic_visit(node)
        if len(node.ops) > 1:
            return node
        return _hook("compare", node, type(node.ops[0]).__name__, node.left, node.comparators[0])

    def _condition(self, node: ast.expr, enters: bool | None) -> ast.expr:
        """enters is the answer that enters a while loop, or None outside the test of one."""
        if isinstance(node, ast.BoolOp):
            node.values = [self._condition(value, enters) for value in node.values]
            return node
        if isinstance(node, ast.UnaryOp) and isinstance(node.op, ast.Not):
            node.operand = self._condition(node.operand, None if enters is None else not enters)
            return node
        unlikely = isinstance(node, ast.Compare) and isinstance(node.ops[0], _USUALLY_FALSE)
        answers = (not unlikely,) if enters is None else (enters, not enters)
        text = _callee(node.value if isinstance(node, ast.Await) else node)
        if isinstance(node, ast.Call) and len(ast.unparse(node)) < 60:
            text = ast.unparse(node)
        return _hook("condition", node, self._site(node, text), self.visit(node), answers)

    def _branch(self, node: ast.If | ast.IfExp | ast.While) -> ast.AST:
        test = self._condition(node.test, True if isinstance(node, ast.While) else None)
        node.test = ast.Constant(None)
        self.generic_visit(node)
        node.test = test
        return node

    visit_If = visit_IfExp = visit_While = _branch

    def visit_Raise(self, node: ast.Raise) -> ast.AST:
        self.generic_visit(node)
        node.exc = node.exc and _hook("raising", node, node.exc)
        return node

    def visit_ExceptHandler(self, node: ast.ExceptHandler) -> ast.AST:
        self.generic_visit(node)
        node.type = _hook("catching", node, node.type or ast.Name("BaseException", ast.Load()))
        return node

    def _assignment(self, node: ast.Assign | ast.AnnAssign) -> ast.AST:
        """A client that the application connects at start-up begins as None."""
        target = node.targets[0] if isinstance(node, ast.Assign) else node.target
        is_initial = self._scope == "__init__" or f".{self._owner}".endswith(f".{self._scope}")
        if is_initial and isinstance(node.value, ast.Constant) and node.value.value is None:
            text = ast.unparse(node).removesuffix(" = None")
            if _CLIENT.search(text):
                node.value = _hook("unset", node, f"{self._owner}.{ast.unparse(target).removeprefix('self.')}")
            return node
        return self.generic_visit(node)

    visit_Assign = visit_AnnAssign = _assignment


@functools.cache
def _body(path: str) -> list[ast.stmt]:
    return ast.parse(Path(path).read_bytes(), path).body


@functools.cache
def compiled(path: str, module: str, index: int) -> CodeType:
    """One top-level statement. Annotations are not evaluated."""
    _note_loops(path, _body(path)[index])
    tree = ast.fix_missing_locations(ast.Module([_Rewriter(path, module).visit(_body(path)[index])], []))
    code: CodeType = compile(tree, path, "exec", __future__.annotations.compiler_flag, dont_inherit=True)
    return code


@functools.cache
def has_site(root: str, name: str) -> bool:
    """Whether the project has a site of that name. The file may be one that is loaded only during a call."""
    definition = re.compile(rb"def\s+%s\b" % re.escape(name.partition(":")[0].encode()))
    for path in project.files(root):
        with contextlib.suppress(OSError, SyntaxError, ValueError):
            if definition.search(text := Path(path).read_bytes()):
                first = len(sites)
                _Rewriter(path, "").visit(ast.parse(text))
                if any(name in (site.name, site.exact) for site in sites[first:]):
                    return True
    return False

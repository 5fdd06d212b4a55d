"""Proposes changes to a draft, from what its trial has recorded."""

import ast
import contextlib
import functools
import os
import re
from collections.abc import Iterator
from dataclasses import replace
from pathlib import Path

from ..slicing import libraries, project, stubs
from . import effects, stublocks
from .adapter import Draft, Line, quoted
from .trial import Condition, Trial, place

_COMMANDS = re.compile(r"a?(get|set|add|delete|touch)|setex|exists|p?expire|p?ttl|incr|eval|pipeline|ping|lock|hset")
_DATA_READS = re.compile(r"h?m?get|hgetall|smembers|[lz]range\w*|[lrs]pop|keys|scan_iter|get_children")
_SWITCH = re.compile(r"enable|disable|redis|settings|config|environ|getenv|running|connected|initiali[sz]ed", re.I)
_ADDRESS = re.compile(r"\w*(?:REDIS|VALKEY|BROKER|CACHE)\w*?(URL|URI|DSN|HOST|PORT)(?:NAME)?")


def _number(node: ast.expr) -> float | None:
    """The value of 5 * 60, or the default in int(os.getenv("TTL", "300"))."""
    if isinstance(node, ast.Call):
        given = [keyword.value for keyword in node.keywords if keyword.arg == "default"] + node.args[::-1]
        return _number(given[0]) if given and "timedelta" not in ast.unparse(node.func) else None
    if isinstance(node, ast.BinOp) and (left := _number(node.left)) and (right := _number(node.right)):
        return {"Mult": left * right, "Add": left + right, "Sub": left - right}.get(type(node.op).__name__)
    if isinstance(node, ast.Constant) and re.fullmatch(r"\d+(\.\d+)?", text := str(node.value)):
        return float(text) if "." in text else int(text)
    return None


@functools.cache
def _settings(root: str) -> dict[str, tuple[float, str]]:
    """The numbers in the project's settings files, with their places."""
    found: dict[str, tuple[float, str]] = {}
    for path in project.files(root):
        if project.SETTINGS.search(name := path.removeprefix(root)) and "test" not in name:
            with contextlib.suppress(OSError, SyntaxError, ValueError):
                for node in ast.walk(ast.parse(Path(path).read_bytes())):
                    if isinstance(node, ast.Assign | ast.AnnAssign) and node.value and (value := _number(node.value)):
                        target = node.targets[0] if isinstance(node, ast.Assign) else node.target
                        found.setdefault(ast.unparse(target), (value, place(path, node.lineno)))
    return found


def _last_name(path: str) -> str:
    return str(["", *re.findall(r"\w+", path)][-1])


def _is_setting(path: str) -> bool:
    """Unlike a duration in the application's data, one in its settings or arguments can be part of the lock."""
    return "()" not in path or bool(project.SETTINGS.search(path) or project.LOCK.search(path))


def _numbers(trial: Trial) -> Iterator[Line]:
    for kind, path in trial.caller.notes:
        if kind in ("number", "seconds", "milliseconds"):
            name = _last_name(path)
            if setting := _settings(trial.draft.target.root).get(name):
                yield Line("app.provide", path, str(setting[0]), f"from {setting[1]}")
            elif kind != "number" or (libraries.DURATION.search(name) and _is_setting(path)):
                number = libraries.made_up_number(f"px {name}" if kind == "milliseconds" else name)
                yield Line("app.provide", path, str(number), "made up")


def _tokens(trial: Trial) -> Iterator[Line]:
    """A token that is equal on all machines would be a defect of the draft."""
    if project.server is project.ZOOKEEPER:  # the session owns the node
        return
    inputs = stubs.TEXT.findall(" ".join(trial.keyspace.keys))
    for key in trial.keyspace.locks():
        for path in stubs.TEXT.findall(key.value) if key.conditional or key is trial.lock else ():
            if path not in inputs:  # two calls must ask for the same lock
                yield Line("app.unique", path, comment="is in the lock's value, so taken to differ in each call")


def _variables(trial: Trial) -> Iterator[Line]:
    errors = " ".join([trial.caller.problem, *trial.caller.noted("needed")])
    required = re.findall(r"KeyError: '([A-Z][A-Z0-9_]+)'", errors)
    for name in required + trial.caller.noted("variable"):
        if address := _ADDRESS.fullmatch(name):
            yield Line("os.environ", name, {"HOST": "m.host", "PORT": "str(m.port)"}.get(address[1], "m.url"))
        elif name in required and name not in os.environ:
            number = libraries.made_up_number(name) if libraries.DURATION.search(name) else 1
            yield Line("os.environ", name, quoted(str(number)), "made up")


def _client(path: str, is_async: bool) -> Line:
    value = "app.async_redis()" if is_async and project.server is project.REDIS else f"app.{project.server.client}()"
    return Line("app.provide", path, value, "pass the options of your own client")


def _clients(trial: Trial) -> Iterator[Line]:
    """A stub that is used like a client of the server is one."""
    is_async = trial.draft.target.is_async
    for call in trial.caller.calls:
        owner, _, method = call.path.rpartition(".")
        name, is_command = _last_name(re.sub(r"'.*?'", "", owner)), _COMMANDS.fullmatch(method)
        is_django = re.fullmatch(r"django\.core\.cache\.cache(s\[[^]]*\])?", owner)
        if project.server is project.REDIS and (is_django or (name.endswith("cache") and method == "add")):
            yield Line("app.provide", owner, "app.django_cache()", "the cache is taken to be Redis")
        elif owner in trial.caller.noted("acquire") or (
            is_command and project.server.words.search(name + call.site.name.partition(": ")[2])
        ):
            yield _client(owner, call.site.awaited or (is_async and method in ("lock", "pipeline")))
            return  # later stubs may be the replies of this one
    yield from (_client(path, is_async) for path in trial.caller.noted("client"))


def required(trial: Trial) -> list[Line]:
    """Changes that are made whether or not the call then gets further."""
    for propose in (_variables, _clients, _numbers, _tokens):
        if lines := [line for line in propose(trial) if not trial.draft.has(line.name)]:
            return lines
    return []


def opposite(condition: Condition, once: bool = False) -> Line:
    site, answer = condition.site, condition.answer
    value = f"{answer}, {not answer}" if once else str(not answer)
    return Line("app.assume", site.name, value, place(site.path, site.line) + ", in turn" * once)


def _other_clients(trial: Trial) -> Iterator[Line]:
    for guess in trial.draft.guesses:
        if guess.value.endswith("redis()"):
            yield replace(guess, value=guess.value.replace("()", "(decode_responses=True)"))
            yield _client(guess.name, "async" not in guess.value)
    if not trial.lock:
        for path in trial.caller.noted("unset"):
            yield _client(path, trial.draft.target.is_async)


def _conditions(trial: Trial) -> Iterator[Line]:
    caller = trial.caller
    for condition in reversed(caller.conditions):
        if not caller.returned and not caller.problem and (condition.is_stub or condition.is_loop):
            yield opposite(condition, once=True)
        is_switch = not trial.lock and _SWITCH.search(condition.site.name.partition(": ")[2])
        if condition.is_loop and is_switch:
            yield opposite(replace(condition, answer=not condition.answer), once=True)
        elif not condition.is_loop and (condition.is_stub or is_switch):
            yield opposite(condition)


def _is_part_of_lock(site: str) -> bool:
    return bool(project.LOCK.search(site.partition(": ")[2]) or re.search(r"acquire|release|renew|extend", site))


def _empty_reads(trial: Trial) -> Iterator[Line]:
    """A function may need data on the server to reach its lock or its work, and the simulated server has none."""
    locks = [key.name for key in trial.keyspace.locks()]
    for call in reversed(trial.caller.calls):
        reads = call.kind == "client" and _DATA_READS.fullmatch(call.site.name.rpartition(".")[2])
        if reads and not _is_part_of_lock(" ".join([call.site.name, *call.words])) and not call.names(locks):
            at = place(call.site.path, call.site.line)
            comment = f"{at} reads data that the simulated {project.server.name} does not have"
            yield Line("app.skip", call.site.exact, comment=comment)


def _skips(trial: Trial) -> Iterator[Line]:
    """The calls that lead to the problem. One that is part of the lock must run."""
    for at in trial.caller.stack:
        for call in reversed(trial.caller.calls):
            is_lock = call.kind == "client" or _is_part_of_lock(call.site.name)
            if place(call.site.path, call.site.line) == at and not is_lock and not call.path:
                yield Line("app.skip", call.site.name, comment=f"{at} cannot run on stubs")


def optional(trial: Trial) -> Iterator[Draft]:
    """Drafts with one change each, the most promising first."""
    draft, arguments = trial.draft, trial.draft.target.arguments
    if "argument" in trial.caller.problem:  # a decorator passes one itself, or takes one
        choices = [arguments[:i] + arguments[i + 1 :] for i in range(len(arguments))]
        for choice in [*choices, ('app.stub("self")', *arguments)]:
            yield replace(draft, target=replace(draft.target, arguments=choice))
    reads = () if effects.has_work(trial) else _empty_reads(trial)
    lines = (*stublocks.owners(trial), *_skips(trial), *_conditions(trial), *reads)
    new = (line for line in lines if not draft.has(line.name))
    yield from map(draft.adding, dict.fromkeys((*_other_clients(trial), *new)))

"""Runs a draft once, and records what the application does."""

import asyncio
import os
import re
import sys
import traceback
from dataclasses import dataclass
from types import SimpleNamespace
from typing import Any

from .. import jobs, scheduler, stacks, threads
from ..slicing import hooks, libraries, project, rewrite, stubs
from ..slicing.application import Application
from ..slicing.rewrite import Site
from . import adapter
from .keyspace import Key, Keyspace, RedisKeys
from .nodes import Nodes

_MOST_STEPS = 20_000
_MOST_REQUESTS = 300
_LONGEST_CALL = 3600  # seconds
_LONGEST_WAIT = 10  # of a rival
_DELEGATES = re.compile(r"(to_thread|run_in_executor|run_in_threadpool|submit|sync_to_async\(\))$")


@dataclass(eq=False)
class Call:
    site: Site
    kind: str  # stub, client, own or library
    path: str  # of a stub
    words: list[str]  # its keywords, and its first argument if that is a string
    present: frozenset[str]  # the keys when it began
    created: frozenset[str]  # by then
    callers: list[Call]  # of the application's functions, the outermost first
    in_loop: bool
    requests: bool = False  # it has sent some

    def names(self, keys: list[str]) -> bool:
        """Whether it is about one of these keys, to which a cache may have added a prefix."""
        return any(f":{key}".endswith(f":{word}") for key in keys for word in self.words[-1:])


@dataclass
class Condition:
    site: Site
    answer: bool
    is_stub: bool
    is_loop: bool


def place(path: str, line: int) -> str:
    return f"{os.path.relpath(path)}:{line}"


def _frames() -> list[tuple[str, int]]:
    return [(frame.f_code.co_filename, line) for frame, line in traceback.walk_stack(sys._getframe())]


def _places(stack: str) -> list[str]:
    return [place(path, int(line)) for path, line in re.findall(r"(?m)^ +(.+):(\d+)$", stack)]


class Caller(hooks.Hooks):
    """One process that calls the function."""

    def __init__(self, m: jobs.Machine, draft: adapter.Draft, keyspace: Keyspace, freezes_at: int = -1) -> None:
        super().__init__(m, draft.target.root)
        self._draft, self._keyspace, self._freezes_at, self._steps = draft, keyspace, freezes_at, 0
        self._entered: dict[tuple[str, int], Call] = {}
        self.calls: list[Call] = []
        self.conditions: list[Condition] = []
        self.notes: dict[tuple[str, str], None] = {}
        self.stack: list[str] = []  # the places that led to the problem, the innermost first
        self.problem = ""  # the first error that the draft may have caused
        self.raised = ""  # the application's own
        self.returned = self.stopped = False

    def play(self, seconds: float) -> None:
        threads.spawn(self._main)
        scheduler.block(lambda: self.returned or self.stopped, seconds)
        self.stopped = True

    def _main(self) -> None:
        scope: dict[str, Any] = {"__name__": "draft"}
        exec(adapter.render(self._draft, adapter.Findings()), scope)
        app = Application(self, self._draft.target.root)
        m = SimpleNamespace(url=self.m.url, host=self.m.host, port=self.m.port, application=lambda *_: app)

        async def run() -> None:
            await scope["Job"](m).run()

        try:
            asyncio.run(run()) if self._draft.target.is_async else scope["Job"](m).run()
        except (Exception, SystemExit, asyncio.CancelledError) as error:
            scheduler.check_alive()
            if hooks.may_be_made_up(error):
                self.swallowed(error)
            else:
                self.raised, self.stack = stacks.describe(error), self.stack or _places(stacks.of_error(error))
        self._keyspace.refresh()
        self.returned = True

    def fail(self, text: str, stack: str) -> None:
        if not self.problem and not self.stopped and not scheduler.machine.ended:
            self.stack = _places(stack)
            self.problem = f"{text} ({self.stack[0]})" if self.stack else text

    def swallowed(self, error: BaseException) -> None:
        if not self.loader.depth:
            self.fail(stacks.describe(error), stacks.of_error(error) + stacks.site())

    def note(self, kind: str, name: str) -> None:
        self.notes[kind, name] = None

    def _step(self) -> None:
        self._steps += 1
        if self.stopped or self._steps > _MOST_STEPS or self._keyspace.requests > _MOST_REQUESTS:
            self.stopped = True
            scheduler.block(bool)

    def condition(self, number: int, value: Any, default: tuple[bool, ...]) -> Any:
        self._step()
        answer = bool(super().condition(number, value, default))
        if not self.loader.depth:
            self.conditions.append(Condition(rewrite.sites[number], answer, stubs.is_stub(value), len(default) > 1))
        return answer

    def perform(self, site: Site, function: Any, args: tuple[Any, ...], options: dict[str, Any]) -> Any:
        self.stopped |= len(self.calls) == self._freezes_at
        self._step()
        path = stubs.path_of(function) if stubs.is_stub(function) else ""
        if path.endswith(".register_script"):
            self.note("client", path.rpartition(".")[0])
        if function in (os.getenv, os.environ.get) and args and args[1:] in ((), ("",), (None,)):
            self.note("variable", str(args[0]))
        if not self.loader.depth:
            self._keyspace.refresh()
            kind = "own" if hooks.is_own(function) else "client" if libraries.is_client(function) else "library"
            if path or (site.name in self.skipped and kind != "client") or _DELEGATES.search(site.name):
                kind = "stub"
            words = [*options, *(str(arg) for arg in args[:1] if type(arg) in (str, stubs.Stub))]
            keys = frozenset(self._keyspace.present), frozenset(self._keyspace.keys)
            outer = [frame for frame in reversed(_frames()) if frame != (site.path, site.line)]
            callers = [self._entered[frame] for frame in outer if frame in self._entered]
            self.calls.append(Call(site, kind, path, words, *keys, callers, rewrite.is_in_loop()))
            if kind == "own":
                self._entered[site.path, site.line] = self.calls[-1]
        return super().perform(site, function, args, options)

    def sending(self, request: object) -> None:
        frames = _frames()
        for call in self.calls:
            call.requests |= (call.site.path, call.site.line) in frames
        own = [frame for frame in frames if stacks.is_own(frame[0]) and not stacks.installed_name(frame[0])]
        own += [(call.site.path, call.site.line) for call in self.calls[-1:]]
        self._keyspace.sending(request, place(*own[0]) if own else "")

    def noted(self, *kinds: str) -> list[str]:
        return [name for kind, name in self.notes if kind in kinds]


class Trial:
    """With freezes_at, the first caller stops before its call of that index, and a rival runs."""

    def __init__(self, draft: adapter.Draft, freezes_at: int = -1) -> None:
        self.draft, self._freezes_at = draft, freezes_at

    def play(self, m: jobs.Machine) -> None:
        self.keyspace = Nodes(m.url) if self.draft.target.server is project.ZOOKEEPER else RedisKeys(m.url)
        self.began = scheduler.machine.wall / 1e6
        self.caller = Caller(m, self.draft, self.keyspace, self._freezes_at)
        self.caller.play(_LONGEST_CALL)
        if self._freezes_at >= 0:
            self.keyspace.refresh()
            scheduler.machine.pid += 1
            scheduler.machine.hostname += "-rival"
            self.caller = Caller(m, self.draft, self.keyspace)
            self.caller.play(min([_LONGEST_WAIT, *(key.ttl / 2 for key in self.keyspace.locks() if key.ttl)]))

    @property
    def lock(self) -> Key | None:
        return next(iter(self.keyspace.locks()), None)

    def reached(self) -> set[str]:
        """The sites that it has passed, except for logging."""
        sites = [call.site for call in self.caller.calls] + [each.site for each in self.caller.conditions]
        return {site.exact for site in sites if not project.TELEMETRY.search(site.name.partition(": ")[2])}

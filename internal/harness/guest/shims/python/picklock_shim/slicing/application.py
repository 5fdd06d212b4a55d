"""The object that m.application returns. docs/guides/python.md describes it."""

import importlib
import os
from typing import Any

from .. import scheduler, stacks
from . import hooks, libraries, project, rewrite
from .cache import Cache

_MOST_ITEMS = 100


class Application:
    def __init__(self, behavior: hooks.Hooks, root: str) -> None:
        self._hooks, self._root = behavior, root
        scheduler.machine.may_be_made_up = hooks.may_be_made_up
        scheduler.machine.send("stubbed 0")

    def work(self, call: str) -> None:
        self._hooks.work.add(self._checked(call))

    def items(self, count: int) -> None:
        if type(count) is not int or not 1 <= count <= _MOST_ITEMS:
            stacks.refuse(f"app.items({count!r}): want 1 to {_MOST_ITEMS}; for more items, raise longest in proportion")
        self._hooks.items, self._hooks.times_each_item = count, True

    def write(self, call: str) -> None:
        self._hooks.writes.add(self._checked(call))

    def skip(self, call: str) -> None:
        self._hooks.skipped.add(self._checked(call))

    def assume(self, condition: str, answer: bool, *later: bool) -> None:
        self._hooks.assumed[self._checked(condition)] = (answer, *later)

    def provide(self, path: str, value: object) -> None:
        self._hooks.provided[path] = value

    def unique(self, path: str) -> None:
        self.provide(path, hooks.UNIQUE)

    def keep(self, name: str) -> None:
        self._hooks.loader.kept.add(".".join(self._defined(name)))

    def stub(self, path: str) -> Any:
        return self._hooks.stub(path)

    def redis(self, **options: object) -> Any:
        return self._client("redis", options)

    def async_redis(self, **options: object) -> Any:
        return self._client("redis.asyncio", options)

    def zookeeper(self, **options: object) -> Any:
        client = importlib.import_module("kazoo.client").KazooClient(self._hooks.m.url, **options)
        client.start()
        return client

    def django_cache(self, **options: object) -> Any:
        return Cache(self.redis(**options))

    def load(self, name: str) -> Any:
        return self._hooks.loader.load(*self._defined(name))

    def _client(self, module: str, options: dict[str, object]) -> Any:
        options = {"socket_timeout": libraries.SOCKET_TIMEOUT, **options}
        return importlib.import_module(module).from_url(self._hooks.m.url, **options)

    def _defined(self, name: str) -> project.Name:
        module, _, member = name.partition(":")
        if not project.statements(self._root, (module, member)):
            where = os.path.relpath(self._root)
            stacks.refuse(f'{name!r} is not defined below "{where}": want MODULE:NAME, such as "app.tasks:nightly"')
        return module, member

    def _checked(self, site: str) -> str:
        """A name that an edit has outdated would otherwise switch its check off."""
        function, _, text = str(site).partition(": ")
        if not text:
            stacks.refuse(f'{site!r}: want a function and a call or condition in it, such as "nightly: order.save"')
        if not rewrite.has_site(self._root, site):
            stacks.refuse(f"no function {function} of the application has {text!r}: correct or delete that line")
        return site

"""The job that the host calls once in each run, until it reports the draft. Its state outlives the runs."""

import functools
import importlib.util
import inspect
import json
import os
import sys
from collections.abc import Generator
from typing import Any

from .. import host, jobs, network, patch, scheduler, stacks
from ..slicing import project
from . import adapter, findings, target
from .search import Search
from .trial import Trial


@functools.cache
def _target() -> target.Target | str:
    """The function, or why no draft can be written."""
    file, _, function = os.environ["PICKLOCK_DRAFT"].rpartition(":")
    try:
        found = target.find(file, function)
    except target.TargetError as error:
        return str(error)
    except (SyntaxError, ValueError, OSError) as error:
        return f"Python {sys.version.split()[0]} cannot read it: {error}; correct that, or use --runtime"
    if importlib.util.find_spec(client := found.server.libraries[0]):
        return found
    if others := [name for name in found.other_clients if name != "kazoo"]:
        return (
            f"{function} uses {' and '.join(others)}, but a draft needs redis-py or kazoo; "
            '"picklock init python --job" writes a test to fill in'
        )
    missing = f"{client}, which is not installed for {sys.executable}"
    return f"a draft for {found.server.name} needs {missing}: install it, or use --runtime"


def needs_zookeeper() -> bool:
    found = _target()
    return not isinstance(found, str) and found.server is project.ZOOKEEPER


def _import_failure() -> str:
    """Why the client library cannot be imported, or else an empty text."""
    found = _target()
    if isinstance(found, str):
        return ""
    client = "kazoo.client" if needs_zookeeper() else found.server.libraries[0]
    try:
        importlib.import_module(client)
    except Exception as error:
        return f"a draft needs {client}, which cannot be imported: {stacks.explain(error)}"
    return ""


def _plan() -> Generator[Trial, None, dict[str, object]]:
    if isinstance(function := _target(), str):
        return {"Error": function}
    draft, search = adapter.Draft(function), Search()
    winner = yield from search.winner(draft)
    rival = yield from search.rival(winner)
    looped = yield from search.with_items(winner, (rival or winner).draft)
    found = findings.conclude(winner, rival, looped)
    text = adapter.render((looped or rival or winner).draft, found)
    return {"Text": text, "Summary": found.summary, "Notes": found.notes, "HasWork": bool(found.work)}


_trials = _plan()
_trial: Trial | None = None
_send, _report = network.Socket.send, stacks.report


def _watched_send(socket: network.Socket, data: Any, flags: int = 0) -> int:
    if _trial and socket._address and not scheduler.machine.ended:
        _trial.caller.sending(bytes(data))
    return _send(socket, data, flags)


def _watch_kazoo() -> None:
    """A thread of kazoo writes the requests. Only where they are queued does the stack show who has made them."""
    client_class = importlib.import_module("kazoo.client").KazooClient
    queue = inspect.unwrap(client_class._call)

    @functools.wraps(queue)
    def watched(client: Any, request: Any, result: Any) -> Any:
        if _trial and not scheduler.machine.ended and not getattr(client, "is_observer", False):
            _trial.caller.sending(client._session_timeout / 1000)
        return queue(client, request, result)

    patch(client_class, _call=watched)


def _watched_report(action: str, text: str, stack: str) -> None:
    if _trial and action.startswith(("refuse", "abort")):
        _trial.caller.fail(text.partition(";")[0], stack)
    elif _trial and action.startswith("from") and text:
        _trial.caller.fail("a connection to another server", stack)
    _report(action, text, stack)


def _finish(answer: dict[str, object]) -> None:
    scheduler.machine.send(f"drafted 0 {host.encode(json.dumps(answer))}")


def run(m: jobs.Machine) -> None:
    global _trial
    if failure := _import_failure():
        _finish({"Error": failure})
        return
    if needs_zookeeper():
        _watch_kazoo()
    else:
        patch(network.Socket, send=_watched_send)
    patch(stacks, report=_watched_report)
    try:
        _trial = next(_trials)
    except StopIteration as end:
        _finish(end.value)
    except Exception as error:
        _finish({"Error": f"internal error, please report it: {stacks.describe(error)}"})
    else:
        _trial.play(m)
        stacks.refuse("the trial is over")  # this also ends the application's threads

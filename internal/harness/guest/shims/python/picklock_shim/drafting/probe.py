"""The job that the host calls once in each run, until it reports the draft. Its state outlives the runs."""

import importlib.util
import json
import os
import sys
from collections.abc import Generator
from typing import Any

from .. import host, jobs, network, patch, scheduler, stacks
from . import adapter, findings, target
from .search import Search
from .trial import Trial


def _plan() -> Generator[Trial, None, dict[str, object]]:
    file, _, function = os.environ["PICKLOCK_DRAFT"].rpartition(":")
    try:
        draft, search = adapter.Draft(target.find(file, function)), Search()
    except target.TargetError as error:
        return {"Error": str(error)}
    except (SyntaxError, ValueError, OSError) as error:
        return {"Error": f"Python {sys.version.split()[0]} cannot read it: {error}; correct that, or use --runtime"}
    if not importlib.util.find_spec("redis"):
        return {"Error": f"redis is not installed for {sys.executable}: install it, or use --runtime"}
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


def _watched_report(action: str, text: str, stack: str) -> None:
    if _trial and action.startswith(("refuse", "abort")):
        _trial.caller.fail(text.partition(";")[0], stack)
    elif _trial and action.startswith("from") and text:
        _trial.caller.fail("a connection to another server", stack)
    _report(action, text, stack)


def run(m: jobs.Machine) -> None:
    global _trial
    patch(network.Socket, send=_watched_send)
    patch(stacks, report=_watched_report)
    try:
        _trial = next(_trials)
    except StopIteration as end:
        scheduler.machine.send(f"drafted 0 {host.encode(json.dumps(end.value))}")
    except Exception as error:
        failure = {"Error": f"internal error, please report it: {stacks.describe(error)}"}
        scheduler.machine.send(f"drafted 0 {host.encode(json.dumps(failure))}")
    else:
        _trial.play(m)
        stacks.refuse("the trial is over")  # this also ends the application's threads

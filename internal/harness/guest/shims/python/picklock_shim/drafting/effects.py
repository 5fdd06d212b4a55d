"""Tells which of a caller's calls are its work."""

import re

from ..slicing import project
from .trial import Call, Trial

_WRITES = re.compile(
    r"(^|_)a?(save|create|update|upsert|delete|send|sync|charge|pay|commit|insert|write|publish|process|run|import|delay"
    r"|apply|post|put|patch|add|remove|clean|cleanup|purge|generate|rebuild|enqueue|dispatch|mark|push|upload)($|_)"
)
_READS = re.compile(
    r"_*a?(get|is|has|list|find|load|read|filter|exclude|all|first|last|one|count|exists|select|query|where|order|limit"
    r"|values|items|keys|scalars?|fetchall|fetchone|format|strip|split|lower|upper|isoformat|json|dict|model|to|now"
    r"|close|dispose|disconnect|rollback|refresh_from|raise|append|extend|sleep|retry|cancel)($|_)|_*[A-Z]"
)
_LOGS = re.compile(r"debug|info|warn|warning|error|exception|critical|inc|dec|update_state")
_SERVER_WRITES = re.compile(
    r"[hm]?set(ex)?|hmset|h?(in|de)cr\w*|[lr]push|[lr]pop|[szx]add|[slz]rem|hdel|delete|publish|create"
)
_PROCESS_CONTROL = re.compile(r"os\.(fork|_exit|wait\w*)|threading\._shutdown")
_FILE_WRITES = re.compile(r"write(_text|_bytes|lines|rows?)?|dump|unlink|rmtree")

WRITE = 3


def weight(call: Call, locks: list[str]) -> int:
    """How likely a call is the work. From WRITE on, it is taken to change something; with 0 it is never the work."""
    callee = call.site.name.partition(": ")[2]
    name = callee.rpartition(".")[2]
    if project.TELEMETRY.search(f"{callee}.{call.path}") or _LOGS.fullmatch(name) or project.LOCK.search(callee):
        return 0
    if _PROCESS_CONTROL.fullmatch(callee):
        return 0
    if call.kind == "client":
        if call.callers and re.search(r"acquire|release|unlock", call.site.name):  # the lock's own records
            return 0
        return WRITE if _SERVER_WRITES.fullmatch(name) and not call.names(locks) and "nx" not in call.words else 0
    if call.kind == "library":
        return WRITE if _FILE_WRITES.fullmatch(name) else int(name in ("sleep", "print"))
    if call.kind == "own":
        acts = call.site.discarded or _WRITES.search(name)
        return 0 if call.requests or _READS.match(name) else 2 if acts else 1
    if _READS.match(name) and "_or_create" not in name:
        return 1
    return WRITE + 1 if _WRITES.search(name) or call.site.discarded else 2


def after_acquire(trial: Trial) -> list[tuple[Call, int]]:
    """The calls that may be work, with their weights. A site that also runs before the acquire needs no lock."""
    if not (lock := trial.lock):
        return []
    before = {call.site.exact for call in trial.caller.calls if lock.name not in call.created}
    weighted = [(call, weight(call, [lock.name])) for call in trial.caller.calls if call.site.exact not in before]
    return [(call, weight) for call, weight in weighted if weight]


def has_work(trial: Trial) -> bool:
    return any(weight > 1 for _, weight in after_acquire(trial))


def is_follow_up(call: Call, lock: str) -> bool:
    """A task is enqueued after the release on purpose: it may need the lock itself."""
    return lock not in call.present and bool(re.search(r"\.(delay|apply_async|enqueue\w*|send_task)$", call.site.name))


def outermost(write: Call, work: Call, lock: str) -> Call:
    """The call of the helper that a write is in. Other paths may use that helper without the lock, and rightly so."""
    alike = (each for each in write.callers if (lock in each.present) == (lock in write.present))
    return next((each for each in alike if lock in each.created and each not in work.callers), write)


def main(trial: Trial, candidates: list[tuple[Call, int]]) -> Call | None:
    """The call that is taken to last long and to fail at times."""

    def rank(candidate: tuple[Call, int]) -> tuple[int, ...]:
        call, weight = candidate
        is_bookkeeping = re.search(r"\.(add|commit|flush|save)$|status|progress", call.site.name)
        held = bool(trial.lock and trial.lock.name in call.present)
        return weight > 1, held, call.site.awaited, call.kind != "client", not is_bookkeeping, weight

    return max(candidates, key=rank)[0] if candidates else None

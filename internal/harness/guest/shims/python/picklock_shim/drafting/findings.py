"""Concludes the lease, the lock key and the work from the trials of a winner and its rival."""

import fnmatch
import os
import re
import sys

from ..slicing import project, rewrite, stubs
from . import effects, stublocks
from .adapter import Findings, Line
from .keyspace import Key
from .target import Target
from .trial import Call, Trial, place

_USUAL_LEASE = 60
_LONGEST_LEASE = 7 * 24 * 3600  # as on the host


def _pattern(key: Key, trial: Trial) -> str:
    """Arguments and dates in the key may change. Empty if a pattern for those would match the job's data too."""
    pattern = re.sub(r"\*+", "*", re.sub(rf"{stubs.TEXT.pattern}|(?<!^:)\b[0-9a-f]*\d[-0-9a-f]*|\d\d+", "*", key.name))
    others = [name for name in trial.keyspace.keys if name != key.name]
    return "" if not re.search(r"[^\W\d]", pattern) or fnmatch.filter(others, pattern.replace("[", "[[]")) else pattern


def _lease(trial: Trial) -> tuple[float, str]:
    lock = trial.lock
    if lock and lock.ttl and project.server is project.ZOOKEEPER:
        return min(lock.ttl, _LONGEST_LEASE), "GUESS: seconds of the session timeout; compare it with production"
    if lock and lock.ttl:
        made_up = any(guess.comment == "made up" and guess.value != '"1"' for guess in trial.draft.guesses)
        doubt = "; GUESS: it may follow from a made-up number below" * made_up
        return min(lock.ttl, _LONGEST_LEASE), f"seconds: the TTL that {lock.place} sets{doubt}"
    if lock and re.fullmatch(r"\d+(\.\d+)?", lock.value):
        for unit in (1, 1000):
            if 1 <= (span := float(lock.value) / unit - trial.began) <= _LONGEST_LEASE:
                return round(span), f"GUESS: seconds until the time that {lock.place} stores in the lock"
    return _USUAL_LEASE, "GUESS: no TTL was seen. State the seconds after which a dead holder's lock should be free"


def _line(function: str, call: Call, lock: Key) -> Line:
    site = call.site
    is_ambiguous = any(each.name == site.name and each.path == site.path and each.ordinal > 1 for each in rewrite.sites)
    comment = place(site.path, site.line) + ", after the release" * (lock.name not in call.present)
    return Line(function, site.exact if is_ambiguous else site.name, comment=comment)


def _add_work(found: Findings, winner: Trial, rival: Trial | None, lock: Key) -> None:
    candidates, shared = effects.after_acquire(winner), rival.reached() if rival else set()
    own = [(call, weight) for call, weight in candidates if call.site.exact not in shared]
    # A rival may share the winner's cleanup. If it shares all that matters, it has ignored its refusal.
    main = effects.main(winner, own if any(weight > 1 for _, weight in own) else candidates)
    if not main:
        found.notes.append("the call took the lock and did no work; name a function that does both, or name the work")
        return
    if main.site.exact in shared:
        found.notes.append("a second caller did the work too, while the first held the lock")
    writes = [call for call, weight in own if weight >= effects.WRITE]
    writes = [effects.outermost(call, main, lock.name) for call in writes if not effects.is_follow_up(call, lock.name)]
    # If the job keeps several keys, only what follows all of them is done once in a period.
    kept = {key.name for key in winner.keyspace.locks() if key.conditional and not key.released} & main.created
    writes = [call for call in writes if call.site != main.site and (lock.released or kept <= call.created)]
    found.work = [_line("app.work", main, lock), *dict.fromkeys(_line("app.write", call, lock) for call in writes)]
    found.summary += [f"{line.function[4:]}: {line.name.partition(': ')[2]} ({line.comment})" for line in found.work]
    held = [key for key in winner.keyspace.locks() if key.conditional and key.released and key.name in main.present]
    patterns = {_pattern(key, winner): key.place for key in (lock, *held)}
    if "" not in patterns and project.server is project.REDIS:  # or the suite finds them by experiment
        found.keys = [Line("m.lock_keys", pattern, comment=f"taken at {at}") for pattern, at in patterns.items()]


def _progress(trial: Trial) -> str:
    caller, target = trial.caller, trial.draft.target
    sites = [call.site for call in caller.calls] + [each.site for each in caller.conditions]
    lines = [site.line for site in sites if site.path == target.path and site.line in target.lines]
    reached = place(target.path, max(lines, default=target.lines.start))
    traffic = ("used " if trial.keyspace.requests else "sent nothing to ") + target.server.name
    return (
        f"no lock was taken: the call got as far as {reached} and {traffic}; lead it on with app.provide or app.assume"
    )


def _is_handler(target: Target, lock_name: str) -> bool:
    """A handler serves a web request, or has a lock for each of its inputs."""
    return target.is_route or (bool(target.arguments) and "*" in lock_name)


def conclude(winner: Trial, rival: Trial | None, looped: Trial | None) -> Findings:
    """looped is the trial with several items in each loop, if the draft gets those."""
    found, lock, caller, (lease, origin) = Findings(), winner.lock, (looped or winner).caller, _lease(winner)
    main = effects.main(winner, effects.after_acquire(winner))
    work = "one item of the work" if main and main.in_loop else "the work"
    found.options = [
        ("picklock_draft = True", "it cannot pass: delete this line when you have checked each GUESS"),
        (f"lease = {lease:g}", origin),
        ("longest = None", f"FILL IN: how many seconds {work} can take in production"),
    ]
    on_redis = project.server is project.REDIS
    found.options += [] if on_redis else [("zookeeper = True", "")]
    if lock:
        timed, untimed = ("TTL", "no TTL") if on_redis else ("session timeout", "not ephemeral")
        expiry = f"{timed} {lock.ttl:g} s" if lock.ttl else untimed
        found.summary.append(f"lock: {lock.name} ({lock.place}), {expiry}")
        _add_work(found, winner, rival, lock)
        if main and main.in_loop and not looped:
            found.notes.append("a loop over a stub has one item: with more, the call failed or took a lock for each")
        if lock.ttl and not lock.released and on_redis:
            advice = "GUESS: the call keeps its lock, so it runs once in this time. Delete this if it should release"
            kept = [key.ttl for key in winner.keyspace.locks() if key.conditional and not key.released]
            found.options.append((f"every = {max([lease, *kept]):.10g}", advice))
    else:
        unloaded = caller.noted("needed", "unloaded")
        found.notes.append(_progress(winner))
        found.notes += stublocks.notes(winner)
        found.notes += [f"the decorator {name} is a stub, and takes no lock" for name in caller.noted("decorator")]
        found.notes += [f"not loaded: {text.removeprefix(os.getcwd() + '/')}" for text in unloaded[:3]]
    has_period = any(option.startswith("every") for option, _ in found.options)
    if not has_period and not _is_handler(winner.draft.target, lock.name if lock else ""):
        question = "FILL IN: must the work run at most once in a period? If so, its seconds, such as 86400; else 0"
        found.options.append(("every = None", question))
    for name in winner.draft.target.other_clients:
        advice = "" if lock else '; if it has the lock, "picklock init python --job" writes a test to fill in'
        found.notes.append(f"the function uses {name}, which a draft does not run{advice}")
    found.notes += [f"{name} is not installed for {sys.executable}" for name in caller.noted("missing")]
    if any(guess.function == "app.skip" and guess.name.endswith("fork") for guess in winner.draft.guesses):
        found.notes.append("fork is not simulated, so the draft runs either the parent's branch or the child's")
    if caller.problem or caller.raised:
        found.notes.append(f"the call met {caller.problem or caller.raised}")
    elif not caller.returned:
        found.notes.append("the call did not return; if it is a leader loop, test it with a class Leader")
    if rival and rival.caller.problem and not caller.problem:
        found.notes.append(f"a refused call met {rival.caller.problem}")
    if found.work and not found.keys:
        found.options.append(
            ('strict = "unknown-lock-keys"', "fail if the lock is not found; m.lock_keys then names it")
        )
    return found

"""Changes one guess at a time for as long as the call gets further. Each generator yields the trials that it needs."""

from collections.abc import Generator
from dataclasses import replace

from . import effects, guesses
from .adapter import Draft
from .trial import Trial

_MOST_TRIALS = 300
_ENOUGH_TRIALS = 40  # once a draft runs cleanly
_MOST_ROUNDS = 8  # of required changes
_MOST_CHOICES = 40  # for one step
_ITEMS = 3


def _milestones(trial: Trial) -> tuple[bool, ...]:
    caller, lock = trial.caller, trial.lock
    if not lock:
        return (False,)
    return True, effects.has_work(trial), caller.returned and not caller.problem, lock.released, not caller.raised


def _score(trial: Trial) -> tuple[tuple[bool, ...], int]:
    return _milestones(trial), len(trial.reached()) - 2 * bool(trial.caller.problem or trial.caller.raised)


class Search:
    def __init__(self) -> None:
        self._tried: dict[Draft, Trial] = {}

    def _evaluate(self, draft: Draft) -> Generator[Trial, None, Trial]:
        for _ in range(_MOST_ROUNDS):
            if draft not in self._tried:
                self._tried[draft] = Trial(draft)
                yield self._tried[draft]
            trial = self._tried[draft]
            draft = draft.adding(*guesses.required(trial))
        return trial

    def winner(self, draft: Draft) -> Generator[Trial, None, Trial]:
        """Best-first search. A trial that reaches new code is followed up even if it is worse, as behind two guards."""
        best = yield from self._evaluate(draft)
        frontier, covered = [best], best.reached()
        while frontier and len(self._tried) < (_ENOUGH_TRIALS if all(_milestones(best)) else _MOST_TRIALS):
            base = max(frontier, key=_score)
            frontier.remove(base)
            for changed in list(guesses.optional(base))[:_MOST_CHOICES]:
                trial = yield from self._evaluate(changed)
                if _score(trial) > _score(base) or not trial.reached() <= covered:
                    frontier.append(trial)
                covered |= trial.reached()
                best = max(best, trial, key=_score)
                if _milestones(trial) > _milestones(base):
                    break
        return (yield from self._shorten(best))

    def _shorten(self, best: Trial) -> Generator[Trial, None, Trial]:
        """Drops the guesses that neither the lock nor a write needs."""

        def achieved(trial: Trial) -> set[str]:
            found = effects.after_acquire(trial)
            main = effects.main(trial, found)
            wanted = {call.site.exact for call, weight in found if weight >= effects.WRITE or call is main}
            return wanted or trial.reached()

        for guess in reversed(best.draft.guesses):
            others = tuple(each for each in best.draft.guesses if each != guess)
            trial = yield from self._evaluate(replace(best.draft, guesses=others))
            is_shorter = len(trial.draft.guesses) < len(best.draft.guesses)
            if is_shorter and _milestones(trial) >= _milestones(best) and achieved(trial) >= achieved(best):
                best = trial
        return best

    def with_items(self, winner: Trial, draft: Draft) -> Generator[Trial, None, Trial | None]:
        """Gives the loops over stubs several items, unless the call then fails or takes a lock for each.

        Callers may hold the locks of different items at once, which the test of a job would report as an overlap.
        """

        def locks(trial: Trial) -> int:
            return sum(key.place == winner.lock.place for key in trial.keyspace.locks()) if winner.lock else 0

        yield (trial := Trial(replace(draft, items=_ITEMS)))
        main = effects.main(winner, effects.after_acquire(winner))
        works = not main or main.site.exact in trial.reached()
        fits = works and _milestones(trial) >= _milestones(winner) and locks(trial) == locks(winner)
        return trial if fits else None

    def rival(self, winner: Trial) -> Generator[Trial, None, Trial | None]:
        """Calls the function while the winner holds the lock. No made-up condition may be what lets the rival in."""
        main, lock = effects.main(winner, effects.after_acquire(winner)), winner.lock
        held = [i for i, call in enumerate(winner.caller.calls) if lock and lock.name in call.present]
        if not main or not held:
            return None
        at = next((i for i in held if winner.caller.calls[i] is main), held[0])

        def flaws(trial: Trial) -> tuple[bool, ...]:
            assert lock
            key = trial.keyspace.keys.get(lock.name)
            return main.site.exact in trial.reached(), bool(key and key.released), bool(trial.caller.problem)

        best = Trial(winner.draft, at)
        yield best
        if lines := guesses.required(best):
            yield (best := Trial(best.draft.adding(*lines), at))
        for draft in list(guesses.optional(best))[:_MOST_CHOICES]:
            if any(flaws(best)):
                alone = yield from self._evaluate(draft)
                calls = [call.site for call in alone.caller.calls]
                if _milestones(alone) >= _milestones(winner) and {main.site, winner.caller.calls[at].site} <= {*calls}:
                    yield (trial := Trial(alone.draft, calls.index(winner.caller.calls[at].site)))
                    best = min(best, trial, key=flaws)
        return best

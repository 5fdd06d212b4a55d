package runner

import (
	"slices"
	"strconv"

	"github.com/picklock-dev/picklock/checker/history"
	"github.com/picklock-dev/picklock/sim/redis"
)

// This file is about a lock key that also takes the result of the work, as a cache entry or an idempotency key does.

// markResults sets history.KeyState.Result. A job that always has work must not be kept out by a result either.
func (w writeWatcher) markResults(machine *redis.Machine, server int, by *client, effect *history.Effect) {
	if !w.run.policy.options.MaySkip || !w.run.footprint.known() {
		return
	}
	worked := by != nil && by.function != nil && by.function.workSucceeded
	for i, k := range effect.Keys {
		if k.Aside {
			continue
		}
		key, after := serverKey{server, k.Key}, machine.Values(k.Key)
		effect.Keys[i].Result = worked && addsData(w.values[key], after)
		w.values[key] = after
	}
}

// addsData reports whether a key has a new member or value. A number that has changed is a hold count or a deadline.
func addsData(before, after []redis.Member) bool {
	return slices.ContainsFunc(after, func(m redis.Member) bool {
		return m != redis.Member{} && !slices.ContainsFunc(before, func(old redis.Member) bool {
			return old.Name == m.Name && (old.Value == m.Value || isNumber(old.Value) && isNumber(m.Value))
		})
	})
}

func isNumber(text string) bool {
	_, err := strconv.ParseFloat(text, 64)
	return err == nil
}

// resultKeys lists the lock keys that have got a result.
func resultKeys(events []history.Event) (all []string) {
	for i := range events {
		if events[i].Effect == nil {
			continue
		}
		for _, k := range events[i].Effect.Keys {
			if k.Result && !slices.Contains(all, k.Key) {
				all = append(all, k.Key)
			}
		}
	}
	return all
}

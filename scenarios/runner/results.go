package runner

import (
	"slices"
	"strings"

	"github.com/picklock-dev/picklock/checker/history"
	"github.com/picklock-dev/picklock/sim/redis"
)

// This file is about a lock key that also takes the result of the work, as a cache entry or an idempotency key does.

// keyContent is what the latest write left in such a key.
type keyContent struct {
	members  []redis.Member
	isResult bool
	// lateRewrite is that write if it replaced a value after the call of lateWriter had returned.
	lateRewrite *history.KeyState
	lateWriter  *client
}

// markResults sets history.KeyState.Result. A job that always has work must not be kept out by a result either.
//
// A result is what a call stores after its work, be it "paid" or 1. It may do that in the background, but only once:
// a value that is replaced again and again is the deadline of a renewer that was not stopped.
func (w writeWatcher) markResults(machine *redis.Machine, server int, by *client, write history.Event, inCall bool) {
	if !w.run.policy.options.MaySkip || !w.run.footprint.known() {
		return
	}
	worked := by.function != nil && by.function.workSucceeded
	for i := range write.Effect.Keys {
		state := &write.Effect.Keys[i]
		if state.Aside {
			continue
		}
		key := serverKey{server, state.Key}
		before, after := w.values[key], keyContent{members: machine.Values(state.Key)}
		added, replaced := compareMembers(before.members, after.members)
		replaced = replaced && !adjustsNumber(write.Command)
		state.Result = worked && !state.Gone && (added || replaced || before.isResult)
		switch {
		case inCall || added || state.Gone:
		case !replaced:
			after.lateRewrite, after.lateWriter = before.lateRewrite, before.lateWriter
			state.Result = false
		case before.lateWriter == by:
			before.lateRewrite.Result, state.Result = false, false
			fallthrough
		default:
			after.lateRewrite, after.lateWriter = state, by
		}
		after.isResult = state.Result
		w.values[key] = after
	}
}

// compareMembers reports whether a key has a new member, and whether an old one has a new value.
func compareMembers(before, after []redis.Member) (added, replaced bool) {
	for _, m := range after {
		if m == (redis.Member{}) || slices.Contains(before, m) {
			continue
		}
		known := slices.ContainsFunc(before, func(old redis.Member) bool { return old.Name == m.Name })
		added, replaced = added || !known, replaced || known
	}
	return added, replaced
}

// adjustsNumber reports whether a command changes a counter or a score, which is a hold count or a deadline.
func adjustsNumber(command string) bool {
	return strings.Contains(command, "INCR") || strings.HasPrefix(command, "DECR") || command == "ZADD"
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

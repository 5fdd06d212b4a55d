package redislock

import (
	"context"
	"fmt"
	"time"

	"github.com/jonboulle/clockwork"

	"github.com/picklock-dev/picklock/impl"
	"github.com/picklock-dev/picklock/impl/internal/polling"
)

// GetSet is the published reentrant lock on SETNX, GET and GETSET: its server commands, their order and its
// questions to the time server are those of the Java original, faults included. It must not be used to protect
// anything; [Repaired] is the lock to use.
//
// FAULTS.md has its faults, step by step.
//
// Three things are not as published, since they could not be. Lock fails at its first statement there, because it
// converts a time unit that is null; here it does what it is meant to. Unlock and Held fail with a null pointer when
// there is no record; here Unlock returns an error that wraps impl.ErrNotOwner and Held returns false. The sum of start
// and waiting period cannot overflow here. An interrupt is the end of the context: Lock and TryLockFor also look at it
// between two rounds, where the original would have gone on.
//
// The published client of the time server is a fault of its own (R34), and used only with the knob time-published. It
// connects at the first question here, there when the lock is made.
//
// With the knob clock=local, the lock reads its machine's clock wherever it would ask the time server. Nothing else
// changes, so comparing the two shows what the time server is good for. That lock needs neither Environment.TimeServer
// nor Environment.Dial.
//
// The original polls without a pause, and so does this lock by default. The knob retry adds a fixed pause between two
// rounds, retry-max makes it double, and jitter shortens it at random. Only jitter needs Environment.Random.
type GetSet struct {
	redis impl.Redis
	time  impl.TimeSource
	clock clockwork.Clock
	key   any // a string, as commands take it
	owner impl.Owner
	lease int64 // milliseconds

	polling polling.Policy

	// locked is the flag of the published lock: set by a success, cleared by a failure, left alone by Unlock.
	locked bool
}

var getSetPolling = polling.Options{Retry: "0s", RetryMax: "0s", Jitter: "0%", Longest: time.Hour}

func getSetEntry() impl.Entry {
	return impl.Entry{
		Name:       "redis/getset",
		Backend:    "redis",
		About:      "the GETSET lock: reentrant, built on SETNX, GET, GETSET and a time server; its bugs are preserved",
		Guarantees: impl.Guarantees{Reentrant: true},
		TimeServer: true,
		Knobs: append([]impl.Knob{
			{Name: impl.ClockKnob, Default: "server", About: "local: read the machine's own clock in place of the time " +
				"server, and change nothing else"},
			{Name: "time-timeout", Default: "2s", About: "the timeout of a request to the time server"},
			{Name: "time-published", Default: "off", About: "on: use the original time client, which keeps one " +
				"connection and never reconnects; when that closes, it returns the local time once"},
		}, getSetPolling.Knobs()...),
		New: func(env impl.Environment, s impl.Settings) (impl.Lock, error) { return NewGetSet(env, s) },
	}
}

// Deprecated: NewGetSet makes a handle on the published lock, which keeps its bugs for study. Use [New].
func NewGetSet(env impl.Environment, settings impl.Settings) (*GetSet, error) { //nolint:revive // deprecated
	entry := getSetEntry()
	entry.TimeServer = entry.AsksTimeServer(settings.Knobs)
	if err := checkSettings(entry, env, settings); err != nil {
		return nil, err
	}
	policy, err := getSetPolling.Read(entry, env, settings)
	if err != nil {
		return nil, err
	}
	source, err := timeSourceOf(entry, env, settings)
	if err != nil {
		return nil, err
	}
	return &GetSet{
		redis: env.Redis, time: source, clock: env.Clock, polling: policy,
		key: settings.Name, owner: settings.Owner, lease: settings.Lease.Milliseconds(),
	}, nil
}

// Lock blocks until the lock is held, ctx ends or a server cannot be asked.
func (l *GetSet) Lock(ctx context.Context) error {
	_, err := l.acquire(ctx, false, 0)
	return err
}

// TryLockFor keeps trying until wait has passed on the machine's wall clock: a step of that clock lengthens or
// shortens the wait, down to no attempt at all.
func (l *GetSet) TryLockFor(ctx context.Context, wait time.Duration) (bool, error) {
	return l.acquire(ctx, true, wait.Milliseconds())
}

// acquire is the loop of Lock and TryLockFor. It starts over whenever a round settles nothing.
func (l *GetSet) acquire(ctx context.Context, timed bool, wait int64) (bool, error) {
	end := l.clock.Now().UnixMilli() + wait
	for pause := l.polling.First; !timed || end >= l.clock.Now().UnixMilli(); pause = l.polling.After(pause) {
		if err := ctx.Err(); err != nil {
			return false, err
		}
		mine, err := l.newRecord(ctx)
		if err != nil {
			return false, err
		}
		if set, err := l.setIfAbsent(ctx, mine); set || err != nil {
			return l.succeed(set, err)
		}
		current, present, err := l.read(ctx)
		if err != nil {
			return false, err
		}
		if present { // otherwise it was deleted this very moment
			done, err := l.contend(ctx, current, mine)
			if done || err != nil {
				return l.succeed(done, err)
			}
		}
		err = l.rest(ctx, pause, timed, end)
		if err != nil {
			return false, err
		}
	}
	l.locked = false
	return false, nil
}

// rest pauses between two rounds, but not beyond the end of a timed wait, in Unix milliseconds.
func (l *GetSet) rest(ctx context.Context, pause time.Duration, timed bool, end int64) error {
	if pause == 0 { // as published: no timer, and no further reading of the clock
		return nil
	}
	pause, err := l.polling.Draw(pause)
	if err != nil {
		return fmt.Errorf("redislock: lock %q: %w", l.key, err)
	}
	if timed {
		pause = min(pause, time.UnixMilli(end).Sub(l.clock.Now()))
	}
	if pause <= 0 {
		return nil
	}
	return impl.Sleep(ctx, l.clock, pause)
}

// TryLock makes one attempt, with one more SETNX when the record vanishes under it. The record made at the start is
// used for all of it.
func (l *GetSet) TryLock(ctx context.Context) (bool, error) {
	mine, err := l.newRecord(ctx)
	if err != nil {
		return false, err
	}
	if set, err := l.setIfAbsent(ctx, mine); set || err != nil {
		return l.succeed(set, err)
	}
	current, present, err := l.read(ctx)
	if err != nil {
		return false, err
	}
	var done bool
	if present {
		done, err = l.contend(ctx, current, mine)
	} else {
		done, err = l.setIfAbsent(ctx, mine)
	}
	if err != nil {
		return false, err
	}
	l.locked = done
	return done, nil
}

// succeed sets the flag for a success and passes an error through, which leaves the flag alone as an exception does.
func (l *GetSet) succeed(done bool, err error) (bool, error) {
	if err != nil {
		return false, err
	}
	l.locked = done
	return done, nil
}

// contend deals with a record that is there: takes it over when it has expired, enters again when it is the own.
func (l *GetSet) contend(ctx context.Context, current Record, mine string) (bool, error) {
	expired, err := l.expired(ctx, current)
	if err != nil {
		return false, err
	}
	if expired {
		return l.takeOver(ctx, mine)
	}
	if current.Owner() != l.owner {
		return false, nil
	}
	now, err := l.time.Millis(ctx)
	if err != nil {
		return false, err
	}
	current.Expires = now + l.lease + 1
	current.Count++
	return true, l.write(ctx, current)
}

// takeOver writes the own record and then looks at what it replaced. When that was alive the attempt has failed, but
// the record now names the loser: this is where the published lock breaks first.
func (l *GetSet) takeOver(ctx context.Context, mine string) (bool, error) {
	reply, err := l.send(ctx, "GETSET", l.key, mine)
	if err != nil {
		return false, err
	}
	replaced, present, err := decode("GETSET", reply)
	if !present || err != nil {
		return false, err
	}
	return l.expired(ctx, replaced)
}

// Unlock gives up one level. A hold that has expired is left alone and reported as unlocked. Without a record, or
// with somebody else's, the error wraps impl.ErrNotOwner.
func (l *GetSet) Unlock(ctx context.Context) error {
	current, present, err := l.read(ctx)
	if err != nil {
		return err
	}
	if !present {
		return fmt.Errorf("redislock: unlock %q by %v: no record: %w", l.key, l.owner, impl.ErrNotOwner)
	}
	if expired, err := l.expired(ctx, current); expired || err != nil {
		return err
	}
	if current.Owner() != l.owner {
		return fmt.Errorf("redislock: unlock %q by %v: held by %v: %w", l.key, l.owner, current.Owner(), impl.ErrNotOwner)
	}
	if current.Count == 1 {
		_, err := l.send(ctx, "DEL", l.key)
		return err
	}
	current.Count-- // also from zero and below, which then never comes to one
	return l.write(ctx, current)
}

// IsLocked reports whether the lock is held, by anybody, as long as this handle's last attempt was a success.
func (l *GetSet) IsLocked(ctx context.Context) (bool, error) {
	if !l.locked {
		return false, nil
	}
	current, present, err := l.read(ctx)
	if !present || err != nil {
		return false, err
	}
	expired, err := l.expired(ctx, current)
	return !expired && err == nil, err
}

// Held reports whether the record names this owner, be it expired or not.
func (l *GetSet) Held(ctx context.Context) (bool, error) {
	current, present, err := l.read(ctx)
	return present && current.Owner() == l.owner, err
}

// newRecord asks for the time and renders the record of a first level.
func (l *GetSet) newRecord(ctx context.Context) (string, error) {
	now, err := l.time.Millis(ctx)
	if err != nil {
		return "", err
	}
	return newRecord(l.owner, now+l.lease+1).String(), nil
}

// expired judges a record by the lock's source of time.
func (l *GetSet) expired(ctx context.Context, record Record) (bool, error) {
	now, err := l.time.Millis(ctx)
	return err == nil && record.Expires < now, err
}

func (l *GetSet) setIfAbsent(ctx context.Context, record string) (bool, error) {
	reply, err := l.send(ctx, "SETNX", l.key, record)
	if err != nil {
		return false, err
	}
	set, ok := reply.(int64)
	if !ok {
		return false, fmt.Errorf("redislock: unexpected reply to SETNX: %T where a number was due", reply)
	}
	return set == 1, nil
}

func (l *GetSet) read(ctx context.Context) (record Record, present bool, err error) {
	reply, err := l.send(ctx, "GET", l.key)
	if err != nil {
		return Record{}, false, err
	}
	return decode("GET", reply)
}

func (l *GetSet) write(ctx context.Context, record Record) error {
	_, err := l.send(ctx, "SET", l.key, record.String())
	return err
}

// send sends one command on the lock's key.
func (l *GetSet) send(ctx context.Context, command ...any) (any, error) {
	reply, err := l.redis.Do(ctx, command...)
	if err != nil {
		return nil, fmt.Errorf("redislock: %s %q: %w", command[0], l.key, err)
	}
	return reply, nil
}

// decode reads a reply that is a record or nil.
func decode(command string, reply any) (record Record, present bool, err error) {
	value, present, err := text(command, reply)
	if !present || err != nil {
		return Record{}, false, err
	}
	record, err = ParseRecord(value)
	return record, err == nil, err
}

package zklock

import (
	"context"
	"fmt"
	"time"

	"github.com/go-zookeeper/zk"

	"github.com/picklock-dev/picklock/impl"
	"github.com/picklock-dev/picklock/impl/internal/locker"
	"github.com/picklock-dev/picklock/impl/internal/polling"
)

// Polling is the simple lock that the published fair lock was written to improve on: whoever makes the one ephemeral
// node holds, and everybody else tries again after a pause. It is here for the comparison of spinning and herd with
// watch and queue.
//
// Its faults (FAULTS.md numbers them): nobody is told that a session has ended, and the unlock of who has lost its
// session deletes the node of the next holder; a node whose creation was executed and not answered blocks everybody,
// its own maker included, until the session ends; who polls luckily overtakes.
type Polling struct {
	place
	policy  polling.Policy
	monitor monitor
	held    bool // the monitor guards it
}

var pollingOptions = polling.Options{
	RetryName: "interval", Retry: "100ms", RetryMax: "0s", Jitter: "0%", Shortest: time.Millisecond, Longest: longest,
}

func pollingEntry() impl.Entry {
	return impl.Entry{
		Name:    "zk/polling",
		Backend: "zookeeper",
		About:   "a single ephemeral node, which waiters try to create at a fixed interval",
		Knobs:   append([]impl.Knob{nodeKnob, aclKnob}, pollingOptions.Knobs()...),
		New:     func(env impl.Environment, s impl.Settings) (impl.Lock, error) { return NewPolling(env, s) },
	}
}

// Deprecated: NewPolling makes a handle on the polling lock, which keeps its bugs for study. Use [Connect].
func NewPolling(env impl.Environment, settings impl.Settings) (*Polling, error) { //nolint:revive // deprecated
	p, _, err := newPlace(pollingEntry(), env, settings, locker.NeedGo|locker.NeedClock)
	if err != nil {
		return nil, err
	}
	policy, err := pollingOptions.Read(pollingEntry(), env, settings)
	if err != nil {
		return nil, err
	}
	return &Polling{place: p, policy: policy, monitor: newMonitor()}, nil
}

// Lock tries until the lock is held, ctx ends, or a request fails.
func (l *Polling) Lock(ctx context.Context) error {
	_, err := l.poll(ctx, false, 0)
	return err
}

// TryLock makes one attempt.
func (l *Polling) TryLock(ctx context.Context) (bool, error) { return l.poll(ctx, true, 0) }

// TryLockFor tries until wait is over, and then once more.
func (l *Polling) TryLockFor(ctx context.Context, wait time.Duration) (bool, error) {
	return l.poll(ctx, true, wait)
}

func (l *Polling) poll(ctx context.Context, limited bool, wait time.Duration) (bool, error) {
	if err := l.monitor.enter(ctx); err != nil {
		return false, err
	}
	defer l.monitor.leave()
	if l.held {
		return false, fmt.Errorf("zklock: lock %q: %w", l.prefix, impl.ErrHeld)
	}
	end := impl.End(l.clock, limited, wait)
	for pause := l.policy.First; ; pause = l.policy.After(pause) {
		made, err := await(ctx, &l.place, l.attempt)
		if made || err != nil {
			l.held = made
			return made, l.wrap("lock", err)
		}
		drawn, err := l.policy.Draw(pause)
		if err != nil {
			return false, l.wrap("lock", err)
		}
		due, err := impl.Rest(ctx, l.clock, drawn, end)
		if !due || err != nil {
			return false, l.wrap("lock", err)
		}
	}
}

// attempt tries to make the node, and the directory where it is missing.
func (l *Polling) attempt() (bool, error) {
	for range maxDirectories {
		_, err := l.zookeeper.Create(l.prefix, nil, zk.FlagEphemeral, l.acl)
		switch err {
		case zk.ErrNodeExists:
			return false, nil
		case zk.ErrNoNode:
			if err := l.makeDirectory(); err != nil {
				return false, err
			}
		default:
			return err == nil, err
		}
	}
	return false, zk.ErrNoNode
}

// Unlock deletes the node, whose ever it is by now. After an error that leaves the result unknown it may be called
// again.
func (l *Polling) Unlock(ctx context.Context) error {
	if err := l.monitor.enter(ctx); err != nil {
		return err
	}
	defer l.monitor.leave()
	if !l.held {
		return fmt.Errorf("zklock: unlock %q: nothing is held: %w", l.prefix, impl.ErrNotOwner)
	}
	err := awaitDone(ctx, &l.place, func() error { return l.zookeeper.Delete(l.prefix, -1) })
	l.held = err != nil && err != zk.ErrNoNode
	if err == zk.ErrNoNode {
		return fmt.Errorf("zklock: unlock %q: no node: %w", l.prefix, impl.ErrLost)
	}
	return l.wrap("unlock", err)
}

func (l *Polling) wrap(what string, err error) error {
	if err == nil {
		return nil
	}
	return fmt.Errorf("zklock: %s %q: %w", what, l.prefix, err)
}
